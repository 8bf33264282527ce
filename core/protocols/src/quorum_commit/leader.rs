//! The leader, which polls the other sites, moves a quorum to PC or PA, and decides.

use super::{
    Clause, Cx, Lean, Message, Out, Stand, Wait, is_quorum, others,
    poll::{Lead, Poll},
    site::{Part, Site, State},
};
use crate::protocol::{ProcessId, ProcessSet, Timer};

impl Site {
    /// Sk82 and KD98, termination: leads the election just called. If the site made an attempt in
    /// this election before a crash, it repeats that attempt, so that an election never has two.
    pub(super) fn lead(&mut self, cx: Cx<'_>, stand: Stand, out: &mut Out) {
        if let Stand { lean: Some(lean), attempt } = stand
            && attempt == self.election
        {
            out.cite(Clause::RepeatAttempt);
            return self.propose(cx, lean, ProcessSet::one(cx.me), others(cx), out);
        }

        let mut poll = Poll::default();
        poll.note(cx.me, stand);
        self.part = Part::Leads(Lead::Asking(poll));

        self.promise(cx, out);
        out.broadcast(others(cx), &Message::StateRequest(self.election));
        out.arm(Wait::Answers);
    }

    /// Handles a reply, ignoring those to earlier elections. Decides once a quorum has
    /// acknowledged.
    pub(super) fn receive_as_leader(
        &mut self,
        cx: Cx<'_>,
        stand: Stand,
        from: ProcessId,
        message: &Message,
        out: &mut Out,
    ) {
        let election = self.election;
        let Part::Leads(lead) = &mut self.part else {
            return;
        };

        match (lead, message) {
            (Lead::Asking(poll), Message::State(told, asked)) if *asked == election => {
                poll.note(from, *told);
                let poll = *poll;
                if Lead::Asking(poll).missing(cx).is_empty() {
                    self.conclude(cx, stand, poll, out);
                }
            }
            (Lead::Preparing { lean, with }, Message::Ack(told, asked))
                if (told, *asked) == (lean, election) =>
            {
                with.insert(from);
                let decision = lean.decision();
                if is_quorum(cx, with.len()) {
                    out.cite(Clause::Decide);
                    self.announce(cx, decision, out);
                }
            }
            _ => {}
        }
    }

    /// Proceeds without the silent sites, or asks again if too few have replied.
    pub(super) fn time_out_as_leader(
        &mut self,
        cx: Cx<'_>,
        lead: Lead,
        timer: Timer<Wait>,
        out: &mut Out,
    ) {
        let request = match lead {
            Lead::Asking(poll) if poll.verdict(cx).is_some() => {
                if let State::Voted(stand) = self.state {
                    self.conclude(cx, stand, poll, out);
                }
                return;
            }
            Lead::Asking(_) => Message::StateRequest(self.election),
            Lead::Preparing { lean, .. } => Message::Prepare(lean, self.election),
        };

        out.cite(Clause::AskAgain);
        out.repeat(lead.missing(cx), &request);
        out.arm(timer.again());
    }

    /// Applies the termination rules to the reported states.
    fn conclude(&mut self, cx: Cx<'_>, stand: Stand, poll: Poll, out: &mut Out) {
        let Some(lean) = poll.verdict(cx) else {
            return;
        };

        out.cite(match lean {
            Lean::Commit => Clause::ProposeCommit,
            Lean::Abort => Clause::ProposeAbort,
        });

        // Q3PC: sites that already lean this way count towards the quorum, and only sites in W can
        // join them.
        let (mut with, to) = match (cx.config.is_e3pc(), lean) {
            (true, _) => (ProcessSet::EMPTY, poll.heard()),
            (false, Lean::Commit) => (poll.pc, poll.w),
            (false, Lean::Abort) => (poll.pa, poll.w),
        };

        let free = cx.config.is_e3pc() || stand.lean.is_none();
        if free && !is_quorum(cx, with.len()) {
            self.lean(cx, stand, lean, out);
            with.insert(cx.me);
        }

        self.propose(cx, lean, with, to, out);
    }

    /// Sends PRE-COMMIT or PRE-ABORT, unless a quorum is already in that state.
    pub(super) fn propose(
        &mut self,
        cx: Cx<'_>,
        lean: Lean,
        with: ProcessSet,
        to: ProcessSet,
        out: &mut Out,
    ) {
        if is_quorum(cx, with.len()) {
            out.cite(Clause::Decide);
            return self.announce(cx, lean.decision(), out);
        }

        self.part = Part::Leads(Lead::Preparing { lean, with });
        out.broadcast(to.without(ProcessSet::one(cx.me)), &Message::Prepare(lean, self.election));
        out.arm(Wait::Answers);
    }
}
