//! Checks the limits and references of reactions, which may come from anyone's link.

use alloc::format;

use super::{End, Input, Reaction, Reactions, Target};
use crate::{Definition, Failure, Invalid, Kind, TaskId};

/// The maximum length of a kit's name.
const MAX_KIT: usize = 32;

impl Reactions {
    /// Checks that the reactions belong to a definition, and cannot loop.
    pub(crate) fn validate(&self, definition: &Definition) -> Result<(), Invalid> {
        let (count, limit) = (self.nodes.len(), Self::MAX_NODES);
        if count == 0 || count > limit {
            return Err(Invalid::whole(format!(
                "the saga has {count} different reactions, but the limit is {limit}: check a part of it, or allow fewer failures"
            )));
        }

        let choice = self.choice.and_then(|it| definition.states.get(usize::from(it.0)));
        let branches = match choice.map(|it| &it.kind) {
            Some(Kind::Choice { branches }) => branches.len(),
            _ => 0,
        };

        let mut failures = definition.tasks.iter().flat_map(|it| &it.failures);
        let mut nodes = self.nodes.iter().enumerate();
        let is_valid = self.kit.len() <= MAX_KIT
            && !failures.any(Failure::hangs)
            && self.recovery.iter().all(|it| exists(definition, *it))
            && self.effects.iter().all(|it| it.is_valid(definition.tasks.len()))
            && nodes.all(|(index, node)| node.is_valid(definition, index, branches));
        let invalid = || Invalid::whole("a reaction refers to something that does not exist");
        is_valid.then_some(()).ok_or_else(invalid)
    }
}

fn exists(definition: &Definition, task: TaskId) -> bool {
    usize::from(task.0) < definition.tasks.len()
}

impl Reaction {
    fn is_valid(&self, definition: &Definition, index: usize, branches: usize) -> bool {
        let exists = |task: &TaskId| exists(definition, *task);
        let is_edge = |(input, target): &(Input, Target)| match input {
            Input::Failure(task, _) => exists(task),
            _ if *target == Target::Retry => false,
            Input::Success(task) => exists(task),
            Input::Branch(branch) | Input::Detour(branch) => usize::from(*branch) < branches,
            Input::Cancellation => true,
        };
        let is_end = |end: &End| {
            usize::from(end.state().0) < definition.states.len()
                && match end {
                    End::Succeeded(_, required, replaced) => {
                        required.iter().chain(replaced).all(exists)
                    }
                    _ => true,
                }
        };

        self.abandons.iter().chain(self.calls.iter().map(|(task, _)| task)).all(exists)
            && self.edges.iter().all(is_edge)
            && self.successors().all(|next| next < index)
            && self.limits.len() <= definition.tasks.len()
            && self.limits.iter().all(|(step, limit)| exists(step) && *limit > 0)
            && self.lost_reply.iter().all(exists)
            && self.end.iter().all(is_end)
    }
}
