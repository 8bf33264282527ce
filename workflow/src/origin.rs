//! The relation between the states of a model and their source.

use alloc::{collections::BTreeMap, format, string::String, vec::Vec};

use crate::{StateId, Workflow};

/// The part of the source that a state, and the task that it calls, stand for.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[expect(clippy::struct_excessive_bools, reason = "the markers are independent")]
pub struct Origin {
    /// The name in the source, which all copies of a state share.
    pub name: String,
    /// The item of each enclosing loop or Map state, outermost first and counted from 1.
    pub items: Vec<u32>,
    /// Whether the task is a compensation that is called without the id of its step.
    pub lacks_id: bool,
    /// Whether the task stands for waiting for a signal.
    pub awaits_signal: bool,
    /// Whether the task is a call in pasted code, whose role is chosen rather than declared.
    pub is_stand_in: bool,
    /// Whether each call of the task adds to a number or a list, even if there is nothing to undo.
    pub accumulates: bool,
    /// Whether code declares the task as a compensation, even if it undoes no request.
    pub is_compensation: bool,
    /// The compensation that code declares for this step, even if no run calls it.
    pub compensation: Option<String>,
    /// The value, as code, if the state stands for a result of a call.
    pub result: Option<String>,
}

impl Origin {
    /// Creates the origin of an ordinary state.
    pub fn new(name: &str, items: impl IntoIterator<Item = u32>) -> Self {
        Self { name: name.into(), items: items.into_iter().collect(), ..Self::default() }
    }
}

impl Workflow {
    /// Returns the name of a state, with the [result](Origin::result) that it stands for.
    pub(crate) fn label(&self, state: StateId) -> String {
        let name = &self.state(state).name;
        let result = self.origins().and_then(|all| all.get(&state)?.result.as_ref());
        result.map_or_else(|| name.clone(), |result| format!("{name} ({result})"))
    }
}

/// The origins of a workflow. They affect no run and links omit them, so they do not affect
/// equality either.
#[derive(Clone, Debug, Default, Eq)]
pub(crate) struct Origins(pub(crate) Option<BTreeMap<StateId, Origin>>);

impl PartialEq for Origins {
    fn eq(&self, _: &Self) -> bool {
        true
    }
}
