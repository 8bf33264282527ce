//! How a shard executes a statement at each isolation level: what it waits for, when it fails, and
//! what it reads.

use super::{
    super::{Cx, Message, Out, Request, Timestamp, Wait, locks::Wish, options::Deadlock},
    Branch, Shard,
};
use crate::protocol::{Decision, Level, Note, ProcessId, ProcessSet, Timer};

impl Shard {
    /// Handles a request, which carries its transaction's start timestamp if there is a timestamp
    /// service.
    pub(super) fn asked(
        &mut self,
        cx: Cx<'_>,
        wish: Wish,
        start: Option<Timestamp>,
        out: &mut Out,
    ) {
        let Wish { client, request } = wish;
        let of_another_life = request.life.is_some_and(|life| life != self.life());

        match self.branch(client) {
            Branch::Preparing | Branch::Ready | Branch::Ended(Decision::Commit) => {}
            Branch::Ended(Decision::Abort) => out.send(client, Message::No),
            Branch::Absent if request.life.is_some() => self.refuse(cx, client, out),
            Branch::Waiting | Branch::Active { .. } if of_another_life => {
                self.refuse(cx, client, out);
            }
            Branch::Waiting => out.arm(heard_again(client)),
            // The answer was lost. Reading again could return a version that no note reports.
            Branch::Active { place, by } if request.place == place => {
                out.arm(heard_again(client));
                out.repeat(ProcessSet::one(client), &self.answer(request, by));
            }
            // The client has moved on, and ignores any answer. Links replay the one that the
            // locking store sends.
            Branch::Active { place, .. } if request.place < place => {
                out.arm(heard_again(client));
                if !cx.level.is_multiversion() {
                    let answer = self.answer(request, self.returned(cx, wish));
                    out.repeat(ProcessSet::one(client), &answer);
                }
            }
            branch @ (Branch::Absent | Branch::Active { .. }) => {
                self.log_incarnation(out);
                if branch == Branch::Absent && cx.level.has_snapshots() {
                    self.snapshots.start(client, start);
                }
                self.admit(cx, wish, out);
            }
        }
    }

    /// BHG 3.5: an operation waits for its lock. Under wait-die (RSL78), it dies rather than wait
    /// for an older transaction.
    fn admit(&mut self, cx: Cx<'_>, wish: Wish, out: &mut Out) {
        let client = wish.client;
        if self.is_outdated(wish) {
            return self.give_up(cx, client, Message::Conflict, out);
        }

        let others = self.in_the_way(cx, wish);
        if others.is_empty() {
            return self.carry_out(cx, wish, out);
        }

        let all_younger = others.into_iter().all(|other| client < other);
        if cx.locking.deadlock == Deadlock::WaitDie && !all_younger {
            return self.give_up(cx, client, Message::Die, out);
        }

        self.set(client, Branch::Waiting);
        out.note(Note::Waits { transaction: client.0, key: wish.key() });
        self.locks.wait(wish);
        out.arm(Wait::Word(client));
    }

    /// Fails the waiting operations that a commit has outdated, and carries out those that need not
    /// wait any more.
    pub(super) fn serve(&mut self, cx: Cx<'_>, out: &mut Out) {
        if let Some(wish) = self.locks.first_waiting(|wish| self.is_outdated(wish)) {
            // This serves the others in turn.
            return self.give_up(cx, wish.client, Message::Conflict, out);
        }

        while let Some(wish) = self.locks.first_waiting(|wish| self.in_the_way(cx, wish).is_empty())
        {
            self.locks.stop_waiting(wish.client);
            self.carry_out(cx, wish, out);
        }
    }

    /// PG, the first updater wins: returns whether an operation needs the lock on a key that has a
    /// committed version outside its snapshot.
    fn is_outdated(&self, wish: Wish) -> bool {
        let is_later = |writer| self.snapshots.is_later(writer, wish.client);
        wish.is_exclusive() && self.store.latest(wish.key(), is_later).is_some()
    }

    /// Returns the transactions that an operation must wait for.
    fn in_the_way(&self, cx: Cx<'_>, wish: Wish) -> ProcessSet {
        if cx.takes_lock(wish) {
            return self.locks.in_the_way(wish, |other| cx.takes_lock(other));
        }
        if cx.level != Level::Snapshot || cx.skips_read_wait {
            return ProcessSet::EMPTY;
        }

        // PD 2.2: a prepared writer may already have a commit timestamp, which is later than its
        // start.
        let may_precede = |writer| {
            self.branch(writer) == Branch::Ready
                && self.snapshots.started(writer) < self.snapshots.started(wish.client)
        };
        self.store.latest(wish.key(), may_precede).into_iter().collect()
    }

    fn carry_out(&mut self, cx: Cx<'_>, wish: Wish, out: &mut Out) {
        let Wish { client, request } = wish;
        let key = wish.key();
        if cx.takes_lock(wish) {
            self.locks.take(wish);
        }

        let by = self.returned(cx, wish);
        if request.operation.reads() {
            let of = self.version(cx, wish).map(|writer| writer.0);
            out.note(Note::Read { transaction: client.0, key, of });
        }
        if request.operation.writes() {
            self.store.write(key, client);
            out.note(Note::Wrote { transaction: client.0, key });
        }

        self.set(client, Branch::Active { place: request.place, by });
        out.send(client, self.answer(request, by));
        out.arm(Wait::Word(client));
    }

    /// Returns the writer that the answer to an operation names. The answer to a write or an update
    /// names none.
    fn returned(&self, cx: Cx<'_>, wish: Wish) -> Option<ProcessId> {
        if wish.request.operation.writes() { None } else { self.version(cx, wish) }
    }

    /// Returns the writer of the version that an operation sees, or `None` for the initial version.
    fn version(&self, cx: Cx<'_>, wish: Wish) -> Option<ProcessId> {
        let is_visible = |writer| {
            let is_committed = self.branch(writer) == Branch::Ended(Decision::Commit);
            !cx.level.is_multiversion()
                || writer == wish.client
                || is_committed && !self.snapshots.is_later(writer, wish.client)
        };
        self.store.latest(wish.key(), is_visible)
    }

    fn answer(&self, Request { place, operation, .. }: Request, by: Option<ProcessId>) -> Message {
        Message::Done { place, operation, life: self.life(), by }
    }
}

impl Cx<'_> {
    /// Returns whether the level makes an operation take a lock.
    fn takes_lock(self, wish: Wish) -> bool {
        self.level == Level::Serialisable || self.level.is_multiversion() && wish.is_exclusive()
    }
}

/// Returns a timer long enough that the shard does not abandon a client between retries, which back
/// off.
fn heard_again(client: ProcessId) -> Timer<Wait> {
    Timer::from(Wait::Word(client)).again().again()
}
