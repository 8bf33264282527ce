//! The data that a process has at stake, derived from its state in the run.

use coordinator_engine::{
    analysis::saga_progress::{Backward, Forward, Row},
    event::Event,
};
use coordinator_explain::story::has_usual_steps;
use coordinator_protocols::protocol::{
    Decision, FactValue, OutcomeStatus, ProcessId, ProtocolFamily, WorkOutcome,
};

use super::{at_cursor::AtCursor, labels, run::Run};
use crate::routes;

/// One of the shop's databases.
struct Database {
    name: &'static str,
    /// The row that a transaction changes, with its value before and after.
    row: [&'static str; 3],
    step: Effect,
}

/// The effect of a saga's step on one of the shop's databases.
pub(crate) struct Effect {
    pub(crate) label: &'static str,
    /// The amount of one step.
    pub(crate) amount: Amount,
    /// The past participles of the step and its compensation.
    pub(crate) done: &'static str,
    pub(crate) undone: &'static str,
}

#[derive(Clone, Copy)]
pub(crate) enum Amount {
    Count(u32),
    Dollars(u32),
}

impl Amount {
    /// Formats the amount of a number of steps.
    pub(crate) fn of(self, steps: u32) -> String {
        match self {
            Self::Count(each) => (each * steps).to_string(),
            Self::Dollars(each) => format!("${}", each * steps),
        }
    }
}

const SHOP: [Database; 5] = [
    Database {
        name: "Inventory",
        row: ["In stock", "5", "4"],
        step: Effect {
            label: "Items",
            amount: Amount::Count(1),
            done: "reserved",
            undone: "released",
        },
    },
    Database {
        name: "Payment",
        row: ["Balance", "$100", "$70"],
        step: Effect {
            label: "Card",
            amount: Amount::Dollars(30),
            done: "charged",
            undone: "refunded",
        },
    },
    Database {
        name: "Shipping",
        row: ["Parcels", "0", "1"],
        step: Effect {
            label: "Parcels",
            amount: Amount::Count(1),
            done: "shipped",
            undone: "recalled",
        },
    },
    Database {
        name: "Loyalty",
        row: ["Points", "0", "30"],
        step: Effect {
            label: "Points",
            amount: Amount::Count(30),
            done: "credited",
            undone: "deducted",
        },
    },
    Database {
        name: "Invoicing",
        row: ["Invoices", "0", "1"],
        step: Effect {
            label: "Invoices",
            amount: Amount::Count(1),
            done: "issued",
            undone: "voided",
        },
    },
];

/// A value that the run may change.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Stake {
    pub(crate) label: String,
    pub(crate) value: String,
    /// Whether a change has taken effect and has not been undone.
    pub(crate) is_changed: bool,
}

/// Returns whether a run's participants are the shop's databases.
pub(crate) fn is_shop(run: &Run) -> bool {
    !run.is_design() && run.trace.setup.workers().into_iter().all(|id| database(run, id).is_some())
}

/// Returns what a service's step does, if the service is one of the shop's.
pub(crate) fn effect(run: &Run, id: ProcessId) -> Option<&'static Effect> {
    database(run, id).map(|database| &database.step)
}

fn database(run: &Run, id: ProcessId) -> Option<&'static Database> {
    if routes::lab::is_workflow(run.scenario()) || !has_usual_steps(run.trace.of_groups()) {
        return None;
    }
    SHOP.iter().find(|database| database.name == run.trace.setup.group_name(id))
}

/// Returns the decision that a process has, or last had before it finished or restarted.
pub(crate) fn decision(at: &AtCursor, id: ProcessId) -> Option<Decision> {
    for event in at.run.trace.of_groups().events_until(at.cursor).iter().rev() {
        if let Event::Changed { process, status, .. } = event
            && *process == id
        {
            match status.outcome_status {
                OutcomeStatus::Decided(decision) => return Some(decision),
                OutcomeStatus::InDoubt => return None,
                OutcomeStatus::Undecided | OutcomeStatus::NotInvolved => {}
            }
        }
    }
    None
}

impl Stake {
    /// Returns the stake of a process, or `None` if it holds no data that the run describes.
    pub(crate) fn of(at: &AtCursor, id: ProcessId) -> Option<Self> {
        let place = at.run.vote_place(id)?;
        match (at.run.scenario().info().family, database(&at.run, id)) {
            (ProtocolFamily::AtomicCommit, database) => Some(Self::row(at, id, place, database?)),
            (ProtocolFamily::Saga, database) => Self::steps(at, id, database),
            (ProtocolFamily::Transactions, _) => Self::keys(at, id),
            (ProtocolFamily::Design, _) => None,
        }
    }

    /// Returns the row that an atomic commit changes in one of the shop's databases.
    fn row(at: &AtCursor, id: ProcessId, place: usize, database: &Database) -> Self {
        let [label, before, after] = database.row;
        let view = at.group_view(id);
        let harm = at.consequences().iter().find(|harm| harm.process == id);
        let writes = at.run.scenario().votes[place] == WorkOutcome::Done
            && harm.is_none_or(|harm| harm.text != "lost its changes");

        let decision = decision(at, id);
        // A crash discards a change unless the process has prepared.
        let is_pending =
            view.status.outcome_status == OutcomeStatus::InDoubt || (view.up && view.status.locks);
        let is_changed = writes && decision == Some(Decision::Commit);
        let value = match decision {
            _ if is_changed => after.into(),
            None if writes && is_pending => format!("{before} → {after}"),
            _ => before.into(),
        };
        Self { label: label.into(), value, is_changed }
    }

    /// Returns the net effect of a service's saga steps and compensations.
    fn steps(at: &AtCursor, id: ProcessId, database: Option<&Database>) -> Option<Self> {
        let rows = || at.sagas().iter().flat_map(|saga| &saga.rows).filter(|row| row.service == id);
        let counts = |row: &Row| {
            let done = if let Forward::Done(times) = row.forward { times } else { 0 };
            let undone = if let Backward::Done(times) = row.backward { times } else { 0 };
            (u32::from(done), u32::from(undone))
        };

        // A service outside the shop has no amounts, so its latest step stands for it.
        let Some(Database { step: Effect { label, amount, done, undone }, .. }) = database else {
            let row =
                rows().rfind(|row| row.forward != Forward::Waiting).or_else(|| rows().next())?;
            let (done, undone) = counts(row);
            let value = match row.forward {
                _ if done > undone => "applied",
                _ if done > 0 => "undone",
                Forward::Refused => "refused",
                _ => "not applied",
            };
            return Some(Self {
                label: at.run.trace.setup.message_label(&row.name).into_owned(),
                value: value.into(),
                is_changed: done > undone,
            });
        };

        let (times, undos) = rows().map(counts).fold((0, 0), |a, b| (a.0 + b.0, a.1 + b.1));
        let value = match (times, undos) {
            _ if times > undos => format!("{} {done}", amount.of(times - undos)),
            (_, 1..) => format!("{} {undone}", amount.of(undos)),
            _ => format!("not {done}"),
        };
        Some(Self { label: (*label).into(), value, is_changed: times > undos })
    }

    /// Returns the last writer of each key of a shard.
    fn keys(at: &AtCursor, id: ProcessId) -> Option<Self> {
        if at.run.scenario().program.is_some() {
            return None;
        }

        let facts = at.snapshot.processes[id.index()].status.facts.iter();
        let keys = facts.filter(|fact| !fact.name.contains(' '));
        let writes = keys.filter_map(|fact| match &fact.value {
            FactValue::Processes(by) => {
                Some(format!("{} by {}", fact.name, labels::names(&at.run.trace.setup, *by)))
            }
            _ => None,
        });

        let value = writes.collect::<Vec<_>>().join(", ");
        let value = if value.is_empty() { "nothing".into() } else { value };
        Some(Self { label: "Written".into(), value, is_changed: false })
    }
}

#[cfg(test)]
mod tests {
    use std::rc::Rc;

    use coordinator_engine::scenario::entry;

    use super::*;

    fn values(id: &str, cursor: u32) -> Vec<String> {
        let run = Rc::new(Run::of(&entry(id).expect("it is in the library").scenario()));
        let at = AtCursor::new(&run, cursor.min(run.end()));
        run.trace.setup.ids().filter_map(|id| Stake::of(&at, id)).map(|it| it.value).collect()
    }

    #[test]
    fn rows_follow_each_participants_own_decision() {
        assert_eq!(values("2pc-commit", 22), ["5 → 4", "$100 → $70", "0 → 1"]);
        assert_eq!(values("2pc-commit", u32::MAX), ["4", "$70", "1"]);
        assert_eq!(values("2pc-abort", u32::MAX), ["5", "$100", "0"]);
        assert_eq!(values("2pc-coordinator-crash", u32::MAX), ["5 → 4", "$100 → $70", "0 → 1"]);
        assert_eq!(values("3pc-split-brain", u32::MAX), ["4", "$100", "0"]);
    }

    #[test]
    fn a_saga_shows_what_took_effect() {
        assert_eq!(values("saga-refused", u32::MAX), ["1 released", "not charged", "not shipped"]);
        let half_done = values("course-19-3-4-as-taught", u32::MAX);
        assert_eq!(half_done, ["1 reserved", "$30 charged", "not shipped"]);
    }
}
