//! A client: runs one transaction, an operation at a time, and then coordinates its commit.

use alloc::{format, vec, vec::Vec};

use super::{
    Cx, Message, Out, Record, Request, Timestamp, Wait, operations, options::Deadlock, shard_of,
};
use crate::{
    protocol::{
        Decision, Fact, FactValue, Input, Operation, OutcomeStatus, ProcessId, ProcessSet, Status,
        Timer,
        tally::{Tally, TallyKind},
    },
    vocabulary::store::Point,
};

/// The volatile state of a client.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Client {
    state: State,
    /// The number of completed operations.
    done: u8,
    /// The incarnation in which each shard executed its operations.
    lives: Vec<(ProcessId, u8)>,
    /// The writer of the value last read from each key.
    saw: Vec<(u8, Option<ProcessId>)>,
    yes: ProcessSet,
    /// The shards whose acknowledgement of the commit is missing.
    silent: ProcessSet,
    start: Option<Timestamp>,
    commit: Option<Timestamp>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
enum State {
    /// Knows of no transaction: has not begun, or lost it in a crash, which aborts it.
    Unknown,
    /// Waits for a timestamp, before the first operation or after the last vote.
    Stamping(Point),
    /// Asks for one operation after the other.
    Running,
    /// Has asked for votes, and waits for them.
    Wait,
    /// Has decided commit, and waits for acknowledgements.
    Commit,
    End(Decision),
}

impl Client {
    /// R* 3, restart: without a commit record the transaction is aborted, and no shard is told.
    pub(super) fn boot(log: &[Record], out: &mut Out) -> Self {
        let mut this = Self::new(State::Unknown);
        for record in log {
            match *record {
                Record::Commit(shards, commit) => {
                    this = Self { silent: shards, commit, ..Self::new(State::Commit) };
                }
                Record::End => {
                    this = Self { commit: this.commit, ..Self::new(State::End(Decision::Commit)) };
                }
                _ => {}
            }
        }

        if this.state == State::Commit {
            out.repeat(this.silent, &Message::Commit(this.commit));
            out.arm(Wait::Acks);
        }

        this
    }

    const fn new(state: State) -> Self {
        Self {
            state,
            done: 0,
            lives: vec![],
            saw: vec![],
            yes: ProcessSet::EMPTY,
            silent: ProcessSet::EMPTY,
            start: None,
            commit: None,
        }
    }

    pub(super) fn step(&mut self, cx: Cx<'_>, input: Input<Message, Wait>, out: &mut Out) {
        match (self.state, input) {
            (State::Unknown, Input::Start) => match cx.setup.timestamp_service() {
                Some(service) => self.request_timestamp(service, Point::Start, out),
                None => self.next(cx, out),
            },
            (State::Running, Input::Timeout(timer)) => self.no_answer(cx, timer, out),
            (State::Wait | State::Stamping(_), Input::Timeout(_)) => {
                self.abort(cx, ProcessSet::EMPTY, out);
            }
            (State::Commit, Input::Timeout(timer)) => {
                out.repeat(self.silent, &Message::Commit(self.commit));
                out.arm(timer.again());
            }
            (_, Input::Message { from, message }) => self.receive(cx, from, &message, out),
            _ => {}
        }
    }

    /// Discards what no later input depends on.
    pub(super) fn forget_display(&mut self) {
        self.saw.clear();
        if matches!(self.state, State::Commit | State::End(_)) {
            *self = Self { silent: self.silent, commit: self.commit, ..Self::new(self.state) };
        }
    }

    pub(super) fn status(&self, cx: Cx<'_>) -> Status {
        let (state, outcome_status) = match self.state {
            State::Stamping(Point::Start) | State::Running => ("RUNNING", OutcomeStatus::Undecided),
            State::Wait | State::Stamping(Point::Commit) => ("WAIT", OutcomeStatus::Undecided),
            State::Commit => ("COMMIT", OutcomeStatus::Decided(Decision::Commit)),
            State::End(Decision::Commit) => ("COMMITTED", OutcomeStatus::Decided(Decision::Commit)),
            State::Unknown | State::End(Decision::Abort) => {
                ("ABORTED", OutcomeStatus::Decided(Decision::Abort))
            }
        };

        let mut facts = vec![];
        for (name, time) in [("start timestamp", self.start), ("commit timestamp", self.commit)] {
            facts.extend(time.map(|time| Fact::new(name, FactValue::Number(time.into()))));
        }
        for (key, by) in &self.saw {
            let name = format!("saw {}", cx.setup.key_name(*key)).into();
            facts.push(Fact { name, value: super::store::written_by(*by) });
        }

        let missing = match self.state {
            State::Wait => self.asked(cx).without(self.yes),
            _ => ProcessSet::EMPTY,
        };
        for (name, processes) in [("votes missing", missing), ("ACKs missing", self.silent)] {
            if !processes.is_empty() {
                facts.push(Fact::new(name, FactValue::Processes(processes)));
            }
        }

        Status { state: state.into(), outcome_status, locks: false, facts }
    }

    /// Returns the processes whose replies a timer waits for.
    pub(super) fn awaits(&self, cx: Cx<'_>, timer: Wait) -> ProcessSet {
        match timer {
            Wait::Answer if matches!(self.state, State::Stamping(_)) => {
                cx.setup.timestamp_service().into_iter().collect()
            }
            Wait::Answer => self.request(cx).map(|(shard, _)| shard).into_iter().collect(),
            Wait::Votes => self.asked(cx).without(self.yes),
            Wait::Acks => self.silent,
            Wait::Word(_) | Wait::Decision(_) => ProcessSet::EMPTY,
        }
    }

    /// Returns the votes or acknowledgements that the client is collecting.
    pub(super) fn tally(&self, cx: Cx<'_>) -> Option<Tally> {
        if self.state == State::Wait && self.silent.is_empty() {
            return Tally::lacking(TallyKind::Votes, self.asked(cx).without(self.yes));
        }
        Tally::lacking(TallyKind::Acks, self.silent)
    }

    fn receive(&mut self, cx: Cx<'_>, from: ProcessId, message: &Message, out: &mut Out) {
        match (self.state, message) {
            (State::Running, Message::Done { place, operation, life, by })
                if *place == self.done =>
            {
                self.done(cx, from, *operation, *life, *by, out);
            }
            (State::Stamping(Point::Start), Message::Timestamp(Point::Start, time)) => {
                self.start = Some(*time);
                self.next(cx, out);
            }
            (State::Stamping(Point::Commit), Message::Timestamp(Point::Commit, time)) => {
                self.commit = Some(*time);
                out.disarm(Wait::Answer);
                self.commit(cx, out);
            }
            (State::Running, Message::Conflict)
            | (State::Running | State::Wait, Message::Die | Message::No) => {
                self.abort(cx, ProcessSet::one(from), out);
            }
            (State::Wait, Message::Yes) => {
                self.yes.insert(from);
                if self.asked(cx).without(self.yes).is_empty() {
                    self.voted(cx, out);
                }
            }
            (State::Commit, Message::Ack) => self.acknowledged(from, out),
            (State::Commit | State::End(Decision::Commit), Message::Inquiry) => {
                out.send(from, Message::Commit(self.commit));
            }
            (State::Unknown | State::End(Decision::Abort), Message::Inquiry) => {
                out.send(from, Message::Abort);
            }
            _ => {}
        }
    }

    /// Handles a completed operation. A shard in a new incarnation has forgotten earlier
    /// operations.
    fn done(
        &mut self,
        cx: Cx<'_>,
        from: ProcessId,
        operation: Operation,
        life: u8,
        by: Option<ProcessId>,
        out: &mut Out,
    ) {
        match self.life(from) {
            Some(known) if known != life => return self.abort(cx, ProcessSet::EMPTY, out),
            Some(_) => {}
            None => self.lives.push((from, life)),
        }

        if !operation.writes() {
            self.saw.retain(|(key, _)| *key != operation.object);
            self.saw.push((operation.object, by));
        }

        self.done += 1;
        self.next(cx, out);
    }

    /// Asks for the next operation; after the last, for votes (BHG 7.4).
    fn next(&mut self, cx: Cx<'_>, out: &mut Out) {
        if let Some((shard, request)) = self.request(cx) {
            self.state = State::Running;
            out.send(shard, request);
            out.arm(Wait::Answer);
            return;
        }

        out.disarm(Wait::Answer);
        self.state = State::Wait;
        for (shard, life) in &self.lives {
            out.send(*shard, Message::VoteRequest(*life));
        }
        out.arm(Wait::Votes);
    }

    /// BHG 3.4: under the policy "timeout" this may be a deadlock. Under wait-die it can only be a
    /// failure, or a lock that is held for long.
    fn no_answer(&mut self, cx: Cx<'_>, timer: Timer<Wait>, out: &mut Out) {
        if cx.locking.deadlock == Deadlock::Timeout {
            return self.abort(cx, ProcessSet::EMPTY, out);
        }

        if let Some((shard, request)) = self.request(cx) {
            out.repeat(ProcessSet::one(shard), &request);
            out.arm(timer.again());
        }
    }

    fn request_timestamp(&mut self, service: ProcessId, point: Point, out: &mut Out) {
        self.state = State::Stamping(point);
        out.send(service, Message::TimestampRequest(point));
        out.arm(Wait::Answer);
    }

    /// PD 2.2: the commit timestamp is taken once every write is prepared. Without writes, there is
    /// nothing to date.
    fn voted(&mut self, cx: Cx<'_>, out: &mut Out) {
        out.disarm(Wait::Votes);

        let writes = operations(cx.setup, cx.me).iter().any(|operation| operation.writes());
        match cx.setup.timestamp_service() {
            Some(service) if writes => self.request_timestamp(service, Point::Commit, out),
            _ => self.commit(cx, out),
        }
    }

    /// R* 3: the commit record is on disk before COMMIT leaves.
    fn commit(&mut self, cx: Cx<'_>, out: &mut Out) {
        let shards = self.asked(cx);
        out.force(Record::Commit(shards, self.commit));

        self.state = State::Commit;
        self.silent = shards;
        out.broadcast(shards, &Message::Commit(self.commit));
        out.arm(Wait::Acks);
    }

    fn acknowledged(&mut self, from: ProcessId, out: &mut Out) {
        if self.silent.remove(from) && self.silent.is_empty() {
            out.disarm(Wait::Acks);
            out.append(Record::End);
            self.state = State::End(Decision::Commit);
        }
    }

    /// R* 3, presumed abort: nothing is written or acknowledged. A shard that has aborted its part
    /// is not told.
    fn abort(&mut self, cx: Cx<'_>, undone: ProcessSet, out: &mut Out) {
        out.disarm(Wait::Answer);
        out.disarm(Wait::Votes);
        out.broadcast(self.asked(cx).without(undone), &Message::Abort);
        self.state = State::End(Decision::Abort);
    }

    fn life(&self, shard: ProcessId) -> Option<u8> {
        self.lives.iter().find(|(known, _)| *known == shard).map(|(_, life)| *life)
    }

    /// Returns the shard and the request of the pending operation.
    fn request(&self, cx: Cx<'_>) -> Option<(ProcessId, Message)> {
        let operation = *operations(cx.setup, cx.me).get(usize::from(self.done))?;
        let shard = shard_of(cx.setup, operation.object);
        let request = Request { place: self.done, operation, life: self.life(shard) };
        Some((shard, Message::Request(request, self.start)))
    }

    /// Returns every shard that was asked for an operation so far.
    fn asked(&self, cx: Cx<'_>) -> ProcessSet {
        if self.state == State::Stamping(Point::Start) {
            return ProcessSet::EMPTY;
        }

        let operations = operations(cx.setup, cx.me).iter().take(usize::from(self.done) + 1);
        operations.map(|operation| shard_of(cx.setup, operation.object)).collect()
    }
}
