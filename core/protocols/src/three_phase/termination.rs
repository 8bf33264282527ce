//! The termination protocol. An elected participant collects the others' states and applies rules
//! TR1 to TR4.

use super::{
    Clause, Cx, Message, Out, View, Wait,
    election::{Lead, Stage, other_participants},
    options::Mistake,
    participant::{Part, Participant, State},
};
use crate::protocol::{Decision, ProcessId, ProcessSet};

impl Participant {
    /// Takes over: asks every other participant for its state.
    pub(super) fn lead(&mut self, cx: Cx<'_>, view: View, out: &mut Out) {
        out.cite(Clause::EndSilence);
        let nobody = ProcessSet::EMPTY;
        let lead = Lead { view, stage: Stage::Asking { uncertain: nobody, committable: nobody } };
        self.part = Part::Leads(lead);
        out.disarm(Wait::Decision);

        let others = other_participants(cx);
        if others.is_empty() {
            return self.conclude(cx, out);
        }

        out.broadcast(others, &Message::StateRequest(view));
        out.arm(Wait::Answers);
    }

    /// Handles a reply to this coordinator, ignoring replies to earlier ones.
    pub(super) fn receive_as_leader(
        &mut self,
        cx: Cx<'_>,
        from: ProcessId,
        message: &Message,
        out: &mut Out,
    ) {
        let Part::Leads(Lead { view, stage }) = &mut self.part else {
            return;
        };

        match (stage, message) {
            (Stage::Asking { uncertain, .. }, Message::Uncertain(asked)) if asked == view => {
                uncertain.insert(from);
            }
            (Stage::Asking { committable, .. }, Message::PreCommitted(asked)) if asked == view => {
                committable.insert(from);
            }
            (Stage::Preparing { silent }, Message::Ack(asked)) if asked == view => {
                silent.remove(from);
            }
            _ => return,
        }

        if let Part::Leads(lead) = self.part
            && lead.missing(cx).is_empty()
        {
            self.conclude(cx, out);
        }
    }

    /// Applies TR3 or TR4 once every participant has replied or is presumed to have failed. TR1 and
    /// TR2 apply earlier, because a participant that has decided replies with its decision.
    pub(super) fn conclude(&mut self, cx: Cx<'_>, out: &mut Out) {
        let Part::Leads(lead) = &mut self.part else {
            return;
        };

        // TR4, second half: every uncertain participant has become committable or has failed.
        let Stage::Asking { uncertain, committable } = lead.stage else {
            out.cite(Clause::LeaderCommits);
            return self.announce(cx, Decision::Commit, out);
        };

        // TR3: all who answered are uncertain.
        if committable.is_empty() && self.state == State::Ready {
            out.cite(Clause::LeaderAborts);
            return self.announce(cx, Decision::Abort, out);
        }

        // TR4: a participant is in PRECOMMITTED.
        out.cite(Clause::LeaderPreCommits);
        if cx.config.makes(Mistake::LeaderSkipsPreCommit) {
            return self.announce(cx, Decision::Commit, out);
        }

        let view = lead.view;
        lead.stage = Stage::Preparing { silent: uncertain };
        if self.state == State::Ready {
            self.enter_pre_committed(cx, out);
        }

        if uncertain.is_empty() {
            out.cite(Clause::LeaderCommits);
            return self.announce(cx, Decision::Commit, out);
        }
        out.broadcast(uncertain, &Message::PreCommit(view));
        out.arm(Wait::Answers);
    }
}
