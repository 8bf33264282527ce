//! The leader of a group, which runs the rules of two-phase commit and replicates their records.

use alloc::vec::Vec;

use super::{
    Clause, Cx, Log, Message, Out, Record,
    Replication::{Alive, Settled, Store},
    Wait,
    options::Mistake,
    peers,
};
use crate::{
    protocol::{
        Configuration, Context, Effect, Hooks, Input, Machine, MessageInfo, Note, Outbox, Phase,
        ProcessId, ProcessSet, Protocol, Status, Timer, TimerKind, tally::Tally,
    },
    two_phase::{self, Node, TwoPhase},
};

/// The volatile state of a leader.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Leader {
    /// The group's process in two-phase commit. A new leader has none until it has stored its log.
    process: Option<Node>,
    /// The rule that waits for a majority to store the log.
    waiting: Option<Reaction>,
}

/// The rest of a rule of two-phase commit, and the state that follows it.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Reaction {
    process: Node,
    actions: Vec<Action>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
enum Action {
    Cite(u8),
    Force(two_phase::Record),
    Append(two_phase::Record),
    /// An effect that the leader carries out by itself.
    Own(Effect<Message, Record>),
}

/// Calls `rules` with the context of the running replica's group.
fn as_group<T>(cx: Cx<'_>, rules: impl FnOnce(Context<'_, TwoPhase>) -> T) -> T {
    let config = two_phase::Config::of(&const { &TwoPhase::INFO }.defaults());
    rules(Context { me: cx.setup.group_of(cx.me), setup: cx.setup, config: &config })
}

/// Returns the process that restarts from a log, and the effects of the restart.
fn restarted(cx: Cx<'_>, log: &Log) -> (Node, Outbox<TwoPhase>) {
    let mut out = Outbox::default();
    (as_group(cx, |cx| TwoPhase::boot(cx, &log.records, &mut out)), out)
}

/// Returns whether a successor would find nothing to do in a log.
fn is_finished(cx: Cx<'_>, log: &Log) -> bool {
    restarted(cx, log).1.drain().next().is_none()
}

/// Converts a timer of two-phase commit, which has the same place in both tables.
fn own_timer(timer: Wait) -> two_phase::Wait {
    two_phase::Wait::at(timer.place()).expect("the rules of two-phase commit have armed the timer")
}

impl Reaction {
    /// Addresses the effects of a rule to replicas. `asker` sent the rule's input, if it is a message.
    fn new(cx: Cx<'_>, process: Node, mut out: Outbox<TwoPhase>, asker: Option<ProcessId>) -> Self {
        let citations = out.citations().to_vec();
        let mut citations = citations.into_iter().peekable();
        let (mut actions, mut done) = (Vec::new(), 0);
        for effect in out.drain() {
            while let Some(citation) = citations.next_if(|it| it.first_effect <= done) {
                actions.push(Action::Cite(citation.clause));
            }
            done += u16::from(effect.takes_time());

            match effect {
                Effect::Send { to, message, again } => {
                    let is_retry = again || message.phase() == Phase::Recovery;
                    let message = Message::Between(message);
                    let send =
                        |to| Action::Own(Effect::Send { to, message: message.clone(), again });
                    actions.extend(receivers(cx, to, asker, is_retry).into_iter().map(send));
                }
                Effect::Force(record) => actions.push(Action::Force(record)),
                Effect::Append(record) => actions.push(Action::Append(record)),
                Effect::Perform(work) => actions.push(Action::Own(Effect::Perform(work))),
                Effect::Arm(timer) => actions.push(Action::Own(Effect::Arm(timer))),
                Effect::Disarm(kind) => actions.push(Action::Own(Effect::Disarm(kind))),
                Effect::Note(note) => actions.push(Action::Own(Effect::Note(note))),
            }
        }
        actions.extend(citations.map(|citation| Action::Cite(citation.clause)));
        Self { process, actions }
    }
}

/// Returns the replicas that get a message for a group: the one that has asked, or all three for a
/// retry, since the leader may have changed, or else the first leader.
fn receivers(cx: Cx<'_>, group: ProcessId, asker: Option<ProcessId>, is_retry: bool) -> ProcessSet {
    match asker.filter(|asker| cx.setup.group_of(*asker) == group) {
        Some(asker) => ProcessSet::one(asker),
        None if is_retry => cx.setup.replicas_of(group),
        None => ProcessSet::one(group),
    }
}

impl Leader {
    /// Returns the leader of term 1, before the transaction begins.
    pub(super) fn first(cx: Cx<'_>, log: &Log) -> Self {
        Self { process: Some(restarted(cx, log).0), waiting: None }
    }

    /// Paxos 3 and VR 4.2: a new leader has its log stored under its own term, even if it is empty.
    /// From then on, no longer log of an earlier term can be adopted. It then continues as after a
    /// restart.
    pub(super) fn elected(cx: Cx<'_>, log: &Log, out: &mut Out) -> Self {
        let (process, restart) = restarted(cx, log);
        let mut reaction = Reaction::new(cx, process, restart, None);
        reaction.actions.insert(0, Action::Own(Effect::Note(Note::Leads { term: log.term })));

        out.force(Record::Log { log: log.clone(), leader: cx.me });
        replicate(cx, log, out);
        Self { process: None, waiting: Some(reaction) }
    }

    /// Applies the rules of two-phase commit to an input. As during a forced write, the process takes
    /// no input while a record is being stored. Every message that can arrive then is sent again.
    pub(super) fn serve(
        &mut self,
        cx: Cx<'_>,
        log: &mut Log,
        input: Input<two_phase::Message, Wait>,
        out: &mut Out,
    ) {
        let (Some(mut process), None) = (self.process.clone(), &self.waiting) else {
            return out.ignore(Clause::Busy);
        };

        let (input, asker) = match input {
            Input::Start => (Input::Start, None),
            Input::Message { from, message } => {
                (Input::Message { from: cx.setup.group_of(from), message }, Some(from))
            }
            Input::Finished { work, outcome } => (Input::Finished { work, outcome }, None),
            Input::Timeout(Timer { kind, attempt }) => {
                (Input::Timeout(Timer { kind: own_timer(kind), attempt }), None)
            }
        };
        let mut effects = Outbox::default();
        as_group(cx, |cx| TwoPhase::step(cx, &mut process, input, &mut effects));

        let length = log.records.len();
        self.carry_out(cx, log, Reaction::new(cx, process, effects, asker), out);
        if log.records.len() > length {
            self.settle(cx, log, out);
        }
    }

    /// Spanner 4.2.1: a record is written through Paxos, and everything that follows it in its rule
    /// waits until it is chosen.
    fn carry_out(&mut self, cx: Cx<'_>, log: &mut Log, reaction: Reaction, out: &mut Out) {
        let Reaction { process, actions } = reaction;
        let mut actions = actions.into_iter();
        while let Some(action) = actions.next() {
            match action {
                Action::Cite(clause) => out.ignore(clause),
                Action::Own(effect) => out.effects_mut().push(effect),
                Action::Append(record) => {
                    log.records.push(record);
                    out.append(Record::Log { log: log.clone(), leader: cx.me });
                }
                Action::Force(record) => {
                    let is_vote = record == two_phase::Record::Prepared;
                    log.records.push(record);
                    out.force(Record::Log { log: log.clone(), leader: cx.me });

                    let rest = Reaction { process, actions: actions.collect() };
                    if is_vote && cx.config.makes(Mistake::YesBeforeChosen) {
                        self.carry_out(cx, log, rest, out.cite(Clause::Replicate));
                        return out.broadcast(peers(cx), &Store(log.clone()).in_term(log.term));
                    }
                    self.waiting = Some(rest);
                    return replicate(cx, log, out.cite(Clause::Replicate));
                }
            }
        }
        self.process = Some(process);
    }

    /// Paxos 2.2: the leader and one follower are a majority, so the log is chosen.
    pub(super) fn count(&mut self, cx: Cx<'_>, log: &mut Log, stored: &Log, out: &mut Out) {
        if let Some(reaction) = self.waiting.take_if(|_| stored == log) {
            out.cite(Clause::Chosen).disarm(Wait::Copy);
            self.carry_out(cx, log, reaction, out);
            self.settle(cx, log, out);
        }
    }

    /// Tells the followers if they need no longer watch over the transaction.
    fn settle(&self, cx: Cx<'_>, log: &Log, out: &mut Out) {
        if self.is_settled(cx, log) {
            out.cite(Clause::Settle).broadcast(peers(cx), &Settled(log.clone()).in_term(log.term));
        }
    }

    /// Returns whether the leader waits for a majority to store its log.
    pub(super) const fn is_waiting(&self) -> bool {
        self.waiting.is_some()
    }

    fn is_settled(&self, cx: Cx<'_>, log: &Log) -> bool {
        self.waiting.is_none() && is_finished(cx, log)
    }

    /// Answers a replica that doubts whether there is a leader.
    pub(super) fn reassure(&self, cx: Cx<'_>, log: &Log, to: ProcessId, out: &mut Out) {
        let answer = if self.is_settled(cx, log) { Settled(log.clone()) } else { Alive };
        out.cite(Clause::Reassure).repeat(ProcessSet::one(to), &answer.in_term(log.term));
    }

    /// Returns the status of the group's process, unless the leader has yet to store its log.
    pub(super) fn status(&self, cx: Cx<'_>) -> Option<Status> {
        self.process.as_ref().map(|process| as_group(cx, |cx| TwoPhase::status(cx, process)))
    }

    /// Returns every replica of the groups that a timer of two-phase commit waits for.
    pub(super) fn awaits(&self, cx: Cx<'_>, timer: Wait) -> ProcessSet {
        let groups = |process| as_group(cx, |cx| TwoPhase::awaits(cx, process, own_timer(timer)));
        cx.setup.with_replicas(self.process.as_ref().map_or(ProcessSet::EMPTY, groups))
    }

    pub(super) fn tally(&self, cx: Cx<'_>, awaited: ProcessSet) -> Option<Tally> {
        let process = self.process.as_ref().filter(|_| self.waiting.is_none())?;
        as_group(cx, |cx| TwoPhase::tally(cx, process, awaited))
    }

    pub(super) fn forget_display(&mut self) {
        let next = self.waiting.as_mut().map(|reaction| &mut reaction.process);
        self.process.iter_mut().chain(next).for_each(TwoPhase::forget_display);
    }
}

/// Asks the followers to store the log that the leader has just forced.
fn replicate(cx: Cx<'_>, log: &Log, out: &mut Out) {
    out.broadcast(peers(cx), &Store(log.clone()).in_term(log.term));
    out.arm(Wait::Copy);
}
