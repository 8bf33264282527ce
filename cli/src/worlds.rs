//! Adapts the reference model to stateright, which sees only the enabled actions and their
//! successor states.

use std::fmt::{self, Debug, Formatter};

use coordinator_engine::explore::{
    Query, QueryError,
    reference_model::{ReferenceModel, State, Step},
};
use coordinator_protocols::protocol::Runnable;
use stateright::{Model, Property};

/// A stateright model of all schedules of a query.
#[derive(Clone)]
pub(crate) struct Worlds<P: Runnable>(pub(crate) ReferenceModel<P>);

/// An enabled action with its cached successor state.
#[derive(Clone, PartialEq)]
pub(crate) struct Successor<P: Runnable> {
    pub(crate) step: Step<P>,
    pub(crate) to: State<P>,
}

impl<P: Runnable> Debug for Successor<P> {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        self.step.fmt(f)
    }
}

impl<P: Runnable> Worlds<P> {
    pub(crate) fn new(query: &Query) -> Result<Self, QueryError> {
        ReferenceModel::new(query).map(Self)
    }
}

impl<P: Runnable> Model for Worlds<P> {
    type State = State<P>;
    type Action = Successor<P>;

    fn init_states(&self) -> Vec<Self::State> {
        vec![self.0.initial()]
    }

    fn actions(&self, state: &Self::State, actions: &mut Vec<Self::Action>) {
        let successors = self.0.successors(state).into_iter();
        actions.extend(successors.map(|(step, to)| Successor { step, to }));
    }

    fn next_state(&self, _: &Self::State, successor: Self::Action) -> Option<Self::State> {
        Some(successor.to)
    }

    fn properties(&self) -> Vec<Property<Self>> {
        vec![Property::always("goal", |model: &Self, state| !model.0.reaches_goal(state))]
    }
}
