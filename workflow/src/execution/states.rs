//! Follows the states of a [`Definition`].

use alloc::{format, string::String, vec::Vec};

use super::{Cause, Ending, Event, Execution, History, interpreter::Progress};
use crate::{
    Branch, Completion, Definition, Interruption, Kind, StateId, Workflow,
    control::{Control, Properties},
};

impl Control for Definition {
    fn start(&self, workflow: &Workflow, execution: &mut Execution, events: &mut Vec<Event>) {
        execution.run(workflow, events, |it| it.enter(Some(self.start)));
    }

    fn default_branch(
        &self,
        workflow: &Workflow,
        state: StateId,
        possible: &[u8],
        is_first_visit: bool,
    ) -> Option<u8> {
        let targets = workflow.state(state).kind.successors();
        let flow = &workflow.flow;
        possible.iter().copied().min_by_key(|branch| {
            let next = targets[usize::from(*branch)];
            let merit = is_first_visit.then(|| (flow.completes(next), flow.ahead(next).len()));
            (core::cmp::Reverse(merit), flow.distance(next), !flow.completes(next))
        })
    }

    fn may_interrupt(
        &self,
        workflow: &Workflow,
        execution: &Execution,
        interruption: Interruption,
    ) -> bool {
        let Some(interrupt) = self.interrupt(interruption) else { return false };
        let is_ignored = interrupt.handler.is_some()
            && (!(execution.history.called & workflow.pivots()).is_empty()
                || execution.history.causes.iter().any(|it| matches!(it, Cause::Interrupt(_))));
        !is_ignored
            && execution.calls(workflow).iter().any(|task| workflow.task(task).interruptible)
    }

    fn interrupt(
        &self,
        workflow: &Workflow,
        execution: &mut Execution,
        interruption: Interruption,
        events: &mut Vec<Event>,
    ) {
        events.extend(execution.calls(workflow).iter().map(Event::Abandoned));
        execution.history.causes.push(Cause::Interrupt(interruption));
        let handler = self.interrupt(interruption).and_then(|it| it.handler);
        execution.run(workflow, events, |interpreter| {
            handler.map_or(Progress::Raised(""), |handler| interpreter.enter(Some(handler)))
        });
    }

    fn completion(&self, workflow: &Workflow, execution: &Execution) -> Option<Completion> {
        let History { ahead, called, succeeded, rolled_back, replaced, causes, .. } =
            &execution.history;
        let required = (*ahead | *called) - workflow.optional() - *replaced;
        let is_abandoned = |cause: &Cause| match cause {
            Cause::Failure { .. } => false,
            Cause::Choice { .. } => true,
            Cause::Interrupt(it) => *it == Interruption::Cancellation,
        };

        let is_done = match execution.ending {
            Some(Ending::Succeeded) => true,
            Some(Ending::Failed) => {
                (required - *succeeded).is_empty()
                    && !execution.history.is_undecided
                    && !causes.iter().any(is_abandoned)
            }
            Some(Ending::Endless) | None => false,
        };
        (is_done && (*rolled_back & required).is_empty())
            .then_some(Completion { required, replaced: *replaced })
    }

    fn has_choices(&self) -> bool {
        self.states.iter().any(|state| match &state.kind {
            Kind::Choice { branches } => match &branches[..] {
                [_] => false,
                [Branch { guard: Some(one), .. }, Branch { guard: Some(other), .. }] => {
                    one.task != other.task || one.started == other.started
                }
                _ => true,
            },
            _ => false,
        })
    }

    fn describe_choice(&self, choice: &str, next: &str) -> String {
        format!("{choice} chooses {next}")
    }

    fn properties(&self) -> Properties {
        Properties {
            is_partial: false,
            survives_crash: true,
            crash: None,
            usual_branch: None,
            choices_block_tasks: false,
            observes_order: false,
            declares_outcome: false,
        }
    }
}
