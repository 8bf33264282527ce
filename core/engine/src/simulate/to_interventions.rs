//! Converts a list of actions to a scenario. Only actions that the scheduler would not take by
//! itself become interventions.

use alloc::vec::Vec;

use super::Simulation;
use crate::{
    event::MessageId,
    program::RunKind,
    scenario::{Draft, Fault, Intervention, Invalid, Notes, Scenario, Trigger},
    trace::MessageView,
    world::Action,
};

/// Returns a scenario that replays `actions`, starting with [`Action::Begin`], and then continues
/// normally. The interventions of `scenario` and any impossible actions are dropped.
///
/// # Errors
/// If the actions need more interventions than a scenario allows, or it runs a design.
pub fn steer(scenario: &Scenario, actions: &[Action]) -> Result<Scenario, Invalid> {
    match scenario.kind() {
        RunKind::BuiltIn
        | RunKind::Custom
        | RunKind::Lab(_)
        | RunKind::External(_)
        | RunKind::Workflow(_) => {}
        RunKind::Design(_) => {
            return Err(Invalid::Combination(
                "the order of a design's steps cannot be set by actions",
            ));
        }
    }

    // The notes describe the original run, so they are dropped.
    let alone = Draft { interventions: Vec::new(), notes: Notes::default(), ..scenario.draft() };
    let calm = alone.build()?;
    let interventions = Simulation::new(&calm).steered(actions);
    Draft { interventions, ..calm.draft() }.build()
}

impl Simulation<'_> {
    fn steered(mut self, actions: &[Action]) -> Vec<Intervention> {
        let mut found = Vec::new();
        for action in actions {
            self.force(action, &mut found);
        }
        found
    }

    /// Takes an action, and adds an intervention to `found` unless it was next anyway. Returns
    /// whether it was possible.
    pub(super) fn force(&mut self, action: &Action, found: &mut Vec<Intervention>) -> bool {
        let before = self.trace.len();
        if self.next_action().as_ref() == Some(action) {
            // An entry that is obsolete, or waits for a busy process, takes no step.
            while self.trace.len() == before {
                self.execute_next();
            }
            return true;
        }

        let fault = self.intervention(action);
        let done = self.step(Some(0), action).is_ok();
        if done && let Some(fault) = fault {
            found.push(Intervention { trigger: Trigger::Step(before), fault });
        }
        done
    }

    /// Returns the next action on the agenda.
    pub(super) fn next_action(&self) -> Option<Action> {
        let mut ahead = self.scheduler.clone();
        while let Some(due) = ahead.take() {
            match self.action(due) {
                None => {}
                Some((Some(busy), _)) if self.world.node(busy).next_effect().is_some() => {
                    ahead.wait(busy, due);
                }
                Some((_, next)) => return Some(next),
            }
        }
        None
    }

    /// Returns the fault that performs an action, if there is one.
    fn intervention(&self, action: &Action) -> Option<Fault> {
        let named =
            |id: &MessageId| self.trace.messages.get(id.index()).map(MessageView::named).ok_or(());
        Some(match action {
            Action::Begin => return None,
            Action::Advance(id) => Fault::Advance(*id),
            Action::Deliver(message) => Fault::Deliver(named(message).ok()?),
            Action::Finish(id, ..) => Fault::Finish(*id),
            Action::Fire(process, timer) => Fault::Fire { process: *process, timer: *timer },
            Action::Fault(fault) => fault.try_map_message(named).ok()?,
        })
    }
}
