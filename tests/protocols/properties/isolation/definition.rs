//! Snapshot isolation as Berenson et al. define it (SIGMOD 1995, section 4.2), decided by trying every order of start
//! and commit points. It uses nothing from the core.

/// The number of keys that a history may use.
pub(super) const KEYS: usize = 4;

/// The last writer of each key, or `None` for its initial value.
pub(super) type State = [Option<usize>; KEYS];

/// A statement that has returned to its client.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Access {
    /// A read of a key, and the writer of the value that it returned.
    Read(usize, Option<usize>),
    Write(usize),
}

impl Access {
    pub(super) const fn key(self) -> usize {
        match self {
            Self::Read(key, _) | Self::Write(key) => key,
        }
    }
}

#[derive(Clone, Debug, Default)]
pub(super) struct Transaction {
    pub(super) accesses: Vec<Access>,
    pub(super) is_committed: bool,
    /// The transactions that must commit before this one starts.
    pub(super) after: Vec<usize>,
}

#[derive(Clone, Debug, Default)]
pub(super) struct History {
    pub(super) transactions: Vec<Transaction>,
    /// The last writer of each key whose final value is known.
    pub(super) last: Vec<(usize, Option<usize>)>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Stage {
    Unstarted,
    /// Holds the keys that other transactions have committed since this one started.
    Running([bool; KEYS]),
    Ended,
}

impl History {
    /// Returns whether the transactions have start and commit points such that each reads the committed state at its
    /// start plus its own writes, and no two overlapping ones both commit a write of one key.
    ///
    /// A transaction that does not commit must read from a snapshot too.
    pub(super) fn is_snapshot_isolated(&self) -> bool {
        self.can_finish(&vec![Stage::Unstarted; self.transactions.len()], [None; KEYS])
    }

    fn can_finish(&self, stages: &[Stage], state: State) -> bool {
        if stages.iter().all(|it| *it == Stage::Ended) {
            return self.last.iter().all(|(key, writer)| state[*key] == *writer);
        }
        (0..stages.len()).any(|id| {
            let next = self.advance(id, stages.to_vec(), state);
            next.is_some_and(|(stages, state)| self.can_finish(&stages, state))
        })
    }

    /// Places the next point of a transaction, if the definition allows it here.
    fn advance(
        &self,
        id: usize,
        mut stages: Vec<Stage>,
        mut state: State,
    ) -> Option<(Vec<Stage>, State)> {
        let own = &self.transactions[id];
        match stages[id] {
            Stage::Ended => return None,
            Stage::Unstarted => {
                let is_due = own.after.iter().all(|other| stages[*other] == Stage::Ended);
                if !is_due || !own.reads_from(id, state) {
                    return None;
                }
                let writes = own.is_committed && own.written().next().is_some();
                stages[id] = if writes { Stage::Running([false; KEYS]) } else { Stage::Ended };
            }
            Stage::Running(changed) => {
                if own.written().any(|key| changed[key]) {
                    return None;
                }
                stages[id] = Stage::Ended;
                for key in own.written() {
                    state[key] = Some(id);
                    for stage in &mut stages {
                        if let Stage::Running(changed) = stage {
                            changed[key] = true;
                        }
                    }
                }
            }
        }
        Some((stages, state))
    }

    /// Returns the history without its real-time order.
    pub(super) fn untimed(&self) -> Self {
        let mut this = self.clone();
        this.transactions.iter_mut().for_each(|it| it.after.clear());
        this
    }

    /// Returns the part of the history that concerns some of the keys.
    pub(super) fn only(mut self, is_kept: impl Fn(usize) -> bool) -> Self {
        for transaction in &mut self.transactions {
            transaction.accesses.retain(|access| is_kept(access.key()));
        }
        self.last.retain(|(key, _)| is_kept(*key));
        self
    }
}

impl Transaction {
    pub(super) fn written(&self) -> impl Iterator<Item = usize> {
        self.accesses.iter().filter(|it| matches!(it, Access::Write(_))).map(|it| it.key())
    }

    fn reads_from(&self, id: usize, mut snapshot: State) -> bool {
        self.accesses.iter().all(|access| match *access {
            Access::Read(key, writer) => snapshot[key] == writer,
            Access::Write(key) => {
                snapshot[key] = Some(id);
                true
            }
        })
    }
}

#[test]
fn the_snapshot_isolation_oracle_allows_write_skew_and_no_other_anomaly() {
    use Access::{Read, Write};
    let allows = |all: [(&[Access], bool); 2]| {
        let transactions = all.map(|(accesses, is_committed)| Transaction {
            accesses: accesses.to_vec(),
            is_committed,
            after: vec![],
        });
        History { transactions: transactions.into(), last: vec![] }.is_snapshot_isolated()
    };
    let (deposit, transfer) = ([Read(0, None), Write(0)], [Write(0), Write(1)]);
    assert!(allows([(&[Read(1, None), Write(0)], true), (&[Read(0, None), Write(1)], true)]));
    assert!(allows([(&deposit, true), (&deposit, false)]));
    assert!(!allows([(&deposit, true), (&deposit, true)]), "lost update");
    assert!(!allows([(&transfer, true), (&[Read(0, Some(0)), Read(1, None)], true)]), "read skew");
    assert!(!allows([(&transfer, false), (&[Read(0, Some(0))], true)]), "dirty read");
    assert!(!allows([(&[Write(0), Read(0, None)], true), (&[], true)]), "own write");
}
