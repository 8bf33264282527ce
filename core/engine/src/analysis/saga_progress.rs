//! Reports the progress of each saga step and its compensation.

mod events;
mod keys;
mod plan;
mod stock;

use alloc::{
    borrow::{Cow, ToOwned},
    vec::Vec,
};

use coordinator_protocols::{
    protocol::{Decision, Note, Phase, ProcessId, ProtocolFamily, Work},
    vocabulary::saga::ids,
};
use coordinator_workflow::Workflow;

use super::workflow_progress::called;
use crate::{event::Event, program::SetupExt, scenario::Scenario, trace::Trace};
pub use events::{Choreography, Delivery, SagaEvent};
pub use keys::{Key, KeyState, keys};
pub use plan::{PlanStep, Reply, Request};
pub use stock::Stock;

/// The progress of a saga at one point in a run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SagaProgress {
    /// The process that leads the saga or stores its last event.
    pub leader: ProcessId,
    /// The state of the saga.
    pub state: SagaState,
    /// The steps, in order.
    pub rows: Vec<Row>,
}

/// The state of a saga.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum SagaState {
    /// The saga has not ended.
    Open,
    /// The saga completed or was compensated.
    Ended(Decision),
    /// The saga was handed to an operator.
    Parked,
}

/// A step and its compensation.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Row {
    /// The service that executes the step.
    pub service: ProcessId,
    /// The name of the step.
    pub name: Cow<'static, str>,
    /// The name of the compensation.
    pub compensation: Cow<'static, str>,
    /// Whether the step can be rolled back.
    pub kind: Kind,
    /// The progress of the step.
    pub forward: Forward,
    /// The progress of the compensation.
    pub backward: Backward,
}

/// The role of a step in a rollback (Richardson 2018, section 4.3).
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Kind {
    /// The step can be undone.
    Compensatable,
    /// The step cannot be undone, and after it the saga only goes forward.
    Pivot,
    /// The step is retried until it succeeds.
    Retriable,
}

impl Kind {
    /// Returns the name of the kind.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Compensatable => "compensatable",
            Self::Pivot => "pivot",
            Self::Retriable => "retriable",
        }
    }

    /// Returns the kind of a step, counted from 0. Protocols that distinguish kinds set them with
    /// two options.
    fn of(scenario: &Scenario, step: u8) -> Self {
        let pivot = option(scenario, ids::PIVOT);
        let retriable = option(scenario, ids::RETRIABLE_FROM);
        match step + 1 {
            step if step == pivot => Self::Pivot,
            step if retriable != 0 && step >= retriable => Self::Retriable,
            _ => Self::Compensatable,
        }
    }
}

/// The progress of a step.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Forward {
    /// Not requested.
    Waiting,
    /// Requested, with no known effect yet.
    Asked,
    /// Applied this many times.
    Done(u8),
    /// The step has had no effect and never will.
    Refused,
}

/// The progress of a compensation.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Backward {
    /// Not requested.
    Waiting,
    /// The command has been sent, and its result is not known yet.
    Asked,
    /// Applied this many times.
    Done(u8),
    /// The step was marked as compensated without anything being undone.
    Nothing,
}

impl Backward {
    fn undone_so_far(self) -> u8 {
        match self {
            Self::Done(times) => times,
            Self::Waiting | Self::Asked | Self::Nothing => 0,
        }
    }
}

/// Returns the progress of each saga at a cursor. Empty for other protocol families.
///
/// ```
/// use coordinator_engine::{analysis::saga_progress, scenario, simulate::simulate};
///
/// let trace = simulate(&scenario::entry("saga-refused").expect("it is in the library").scenario());
/// let [saga] = &saga_progress::at(&trace, trace.len())[..] else { panic!("one saga runs") };
/// assert_eq!(saga.rows[0].backward, saga_progress::Backward::Done(1));
/// assert_eq!(saga.rows[1].forward, saga_progress::Forward::Refused);
/// ```
pub fn at(trace: &Trace, cursor: u32) -> Vec<SagaProgress> {
    if let Some(workflow) = trace.setup.workflow() {
        return Vec::from([of_workflow(workflow, trace, cursor)]);
    }

    let mut views = initial_progress(trace);
    for event in trace.events_until(cursor) {
        apply_event(&mut views, event);
    }
    views
}

/// Returns one row for each step of a workflow. Notes refer to tasks by index, so every task has a
/// row at first, and the rows of the tasks that are not steps are removed at the end.
fn of_workflow(workflow: &Workflow, trace: &Trace, cursor: u32) -> SagaProgress {
    let row = |task| {
        let compensation = workflow.opposites(task).iter().next();
        let kind = match compensation {
            _ if workflow.pivots().contains(task) => Kind::Pivot,
            Some(_) => Kind::Compensatable,
            None => Kind::Retriable,
        };
        Row {
            service: ProcessId(workflow.service_of(task) + 1),
            name: workflow.task(task).name.clone().into(),
            compensation: compensation
                .map_or("no compensation", |it| &workflow.task(it).name)
                .to_owned()
                .into(),
            kind,
            forward: Forward::Waiting,
            backward: Backward::Waiting,
        }
    };
    let rows = workflow.task_ids().map(row).collect();
    let mut views = [SagaProgress { leader: ProcessId(0), state: SagaState::Open, rows }];

    for event in trace.events_until(cursor) {
        match (event, called(trace, event)) {
            (Event::Noted { note: Note::Ended { .. }, .. }, _)
                if views[0].state == SagaState::Parked => {}
            (Event::Noted { note, .. }, _) => apply_note(&mut views, *note),
            (_, Some(task)) if workflow.steps().contains(task) => {
                views[0].rows[usize::from(task.0)].ask_forward();
            }
            (_, Some(task)) => {
                for step in workflow.opposites(task).iter() {
                    views[0].rows[usize::from(step.0)].ask_backward();
                }
            }
            (_, None) => {}
        }
    }

    let [mut view] = views;
    let mut tasks = workflow.task_ids();
    view.rows.retain(|_| tasks.next().is_some_and(|task| workflow.steps().contains(task)));
    view
}

/// Returns the value of an option, or 0 if the protocol has no such option.
fn option(scenario: &Scenario, id: &str) -> u8 {
    scenario.info().option(id).map_or(0, |place| scenario.options.get(place))
}

/// Returns whether the mistake with this catalogue id is enabled.
fn makes(scenario: &Scenario, id: &str) -> bool {
    scenario.protocol.mistakes(scenario.options).any(|mistake| mistake.id == id)
}

fn initial_progress(trace: &Trace) -> Vec<SagaProgress> {
    let scenario = &trace.scenario;
    if scenario.info().family != ProtocolFamily::Saga {
        return Vec::new();
    }

    let rows: Vec<Row> = (0..)
        .zip(trace.setup.workers())
        .map(|(step, service)| {
            let (name, compensation) = scenario.protocol.step_names(&scenario.options, step);
            let (forward, backward) = (Forward::Waiting, Backward::Waiting);
            let kind = Kind::of(scenario, step);
            Row { service, name, compensation, kind, forward, backward }
        })
        .collect();

    let view = |leader| SagaProgress { leader, state: SagaState::Open, rows: rows.clone() };
    trace.setup.leaders().into_iter().map(view).collect()
}

fn apply_event(views: &mut [SagaProgress], event: &Event) {
    match event {
        Event::Noted { note, .. } => apply_note(views, *note),
        // The sender of a command identifies the saga, because each saga has its own leader.
        Event::Sent { from, to, phase, .. } => {
            if let Some(view) = views.iter_mut().find(|view| view.leader == *from) {
                let row = view.rows.iter_mut().find(|row| row.service == *to);
                match (row, phase) {
                    (Some(row), Phase::Forward) => row.ask_forward(),
                    (Some(row), Phase::Compensation) => row.ask_backward(),
                    _ => {}
                }
            }
        }
        // Without an orchestrator, a step counts as requested when its service starts working on
        // it.
        Event::WorkBegan { work, .. } => {
            if let [view] = views {
                match work {
                    Work::Step(step) => row(view, *step).map(Row::ask_forward),
                    Work::Compensate(step) => row(view, *step).map(Row::ask_backward),
                    Work::Prepare => None,
                };
            }
        }
        _ => {}
    }
}

fn apply_note(views: &mut [SagaProgress], note: Note) {
    match note {
        Note::Applied { saga, step } => {
            if let Some(row) = saga_mut(views, saga).and_then(|view| row(view, step)) {
                row.forward = Forward::Done(match row.forward {
                    Forward::Done(times) => times.saturating_add(1),
                    Forward::Waiting | Forward::Asked | Forward::Refused => 1,
                });
            }
        }
        Note::Compensated { saga, step } => {
            if let Some(row) = saga_mut(views, saga).and_then(|view| row(view, step)) {
                row.backward = Backward::Done(row.backward.undone_so_far().saturating_add(1));
            }
        }
        Note::Settled { saga, step } => {
            if let Some(row) = saga_mut(views, saga).and_then(|view| row(view, step))
                && row.backward.undone_so_far() == 0
            {
                row.backward = Backward::Nothing;
            }
        }
        Note::Refused { saga, step } => {
            if let Some(row) = saga_mut(views, saga).and_then(|view| row(view, step)) {
                row.forward = Forward::Refused;
            }
        }
        Note::Parked { saga } => {
            if let Some(view) = saga_mut(views, saga) {
                view.state = SagaState::Parked;
            }
        }
        Note::Ended { transaction, decision } => {
            if let Some(view) = saga_mut(views, transaction) {
                view.state = SagaState::Ended(decision);
            }
        }
        Note::Keeps
        | Note::Leads { .. }
        | Note::StepsDown
        | Note::Forgot { .. }
        | Note::Marked { .. }
        | Note::Unmarked { .. }
        | Note::Read { .. }
        | Note::Wrote { .. }
        | Note::Waits { .. }
        | Note::Undid { .. }
        | Note::Broken { .. } => {}
    }
}

fn saga_mut(views: &mut [SagaProgress], saga: u8) -> Option<&mut SagaProgress> {
    views.get_mut(usize::from(saga))
}

fn row(view: &mut SagaProgress, step: u8) -> Option<&mut Row> {
    view.rows.get_mut(usize::from(step))
}

impl Row {
    fn ask_forward(&mut self) {
        if self.forward == Forward::Waiting {
            self.forward = Forward::Asked;
        }
    }

    fn ask_backward(&mut self) {
        if self.backward == Backward::Waiting {
            self.backward = Backward::Asked;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{scenario::entry, simulate::simulate};

    fn table(id: &str) -> Vec<Vec<(Forward, Backward)>> {
        let trace = simulate(&entry(id).expect("it is in the library").scenario());
        let views = at(&trace, trace.len());
        let cells = |view: &SagaProgress| {
            view.rows.iter().map(|row| (row.forward, row.backward)).collect::<Vec<_>>()
        };
        views.iter().map(cells).collect()
    }

    #[test]
    fn a_saga_is_read_as_it_ended() {
        use Backward::Waiting as NotAsked;
        use Forward::{Done, Refused, Waiting};
        assert_eq!(table("saga-completed"), [[(Done(1), NotAsked); 3]]);
        let undone = (Done(1), Backward::Done(1));
        let refused = (Refused, NotAsked);
        assert_eq!(table("saga-refused"), [[undone, refused, (Waiting, NotAsked)]]);
        assert_eq!(table("saga-events-refused"), [[undone, refused, (Waiting, NotAsked)]]);
        assert_eq!(table("saga-late-step")[0][0], (Forward::Asked, Backward::Nothing));
        assert_eq!(table("m17-no-tombstone")[0][0], (Done(1), Backward::Nothing));
        assert_eq!(table("m14-refunded-twice")[0][1], (Done(1), Backward::Done(2)));
        assert_eq!(table("2pc-commit"), Vec::<Vec<_>>::new());
    }

    #[test]
    fn each_customer_has_a_saga_of_its_own() {
        let trace = simulate(&entry("checkout-last-item").expect("it is there").scenario());
        let views = at(&trace, trace.len());
        let states: Vec<_> = views.iter().map(|view| view.state).collect();
        assert_eq!(states, [Decision::Abort, Decision::Commit].map(SagaState::Ended));
        assert_eq!(views[1].rows[1].name, "ChargePayment");
        assert_eq!(views[1].rows[1].compensation, "RefundPayment");
        assert_eq!(views[0].rows[0].backward, Backward::Done(1));
        assert_eq!(views[0].rows[1].forward, Forward::Refused);
        assert!(views[1].rows.iter().all(|row| row.forward == Forward::Done(1)));
    }

    #[test]
    fn a_step_is_of_the_kind_that_its_options_say() {
        use Kind::{Compensatable, Pivot, Retriable};
        let kinds = |id: &str| {
            let trace = simulate(&entry(id).expect("it is in the library").scenario());
            at(&trace, 0)[0].rows.iter().map(|row| row.kind).collect::<Vec<_>>()
        };
        assert_eq!(kinds("saga-completed"), [Compensatable; 3]);
        assert_eq!(kinds("m23-after-the-pivot"), [Compensatable, Pivot, Retriable]);
    }

    #[test]
    fn a_saga_moves_with_the_cursor() {
        let trace = simulate(&entry("saga-dead-letter").expect("it is there").scenario());
        let first = &at(&trace, 0)[0];
        assert_eq!((first.state, first.rows[0].forward), (SagaState::Open, Forward::Waiting));
        let asked = &at(&trace, 3)[0];
        assert_eq!(asked.rows[0].forward, Forward::Asked);
        let last = &at(&trace, trace.len())[0];
        assert_eq!((last.state, last.rows[0].backward), (SagaState::Parked, Backward::Asked));
    }
}
