//! The store's functions that depend on every protocol and library run.
//!
//! They are called through function pointers, which keeps them out of the first load.

use std::fmt::{self, Debug, Formatter};

use coordinator_engine::{
    scenario::{Draft, Link, Scenario},
    simulate::{Edited, is_recorded, simulate},
    trace::Trace,
};

use super::{Action, Edit, State, ViewChange};
use crate::{
    routes::{Route, twin::TwinPlace},
    run::model::{
        run::Run,
        system::{Change, Family, Variants, changed},
    },
};

/// The function table. A state without it does not link in these functions.
pub struct Acts {
    /// Applies an action that creates a new run.
    pub(super) apply: fn(&mut State, Edit),
    /// See [`State::address`].
    pub(super) address: fn(&State) -> String,
    /// See [`State::code`].
    pub(super) code: fn(&State) -> String,
    /// See [`Variants::of`].
    pub(crate) variants: fn(&Run, Family) -> Variants,
    /// See [`change`].
    pub(crate) change: fn(&Run, Change) -> Option<Action>,
    /// See [`Run::find_firings`].
    pub(super) find_firings: fn(&Run),
    /// See [`without_faults`].
    pub(crate) without_faults: fn(&Scenario) -> Option<Trace>,
}

impl Acts {
    /// The functions, which refuse an edit that a recording does not cover.
    pub const ALL: &'static Self = &Self {
        apply: State::act_if_recorded,
        address,
        code,
        variants: Variants::of,
        change,
        find_firings: Run::find_firings,
        without_faults,
    };
    /// Like [`Self::ALL`], for a page that checks edits itself because it can record the missing
    /// replies.
    pub(crate) const UNGUARDED: &'static Self = &Self { apply: State::act, ..*Self::ALL };
}

fn address(state: &State) -> String {
    let kept = state.kept();
    let run = kept.link().address_as(kept.run.entry);
    let query = if state.screen.has_query() {
        let settings = state.settings.clone().fitting(state.run.scenario().info());
        settings.query()
    } else {
        state.twin_place().or(state.asked_twin).map_or_default(TwinPlace::query)
    };
    Route { screen: state.screen, run, query }.to_string()
}

fn code(state: &State) -> String {
    Link::new(state.run.scenario().clone()).code()
}

/// Returns the action that changes the system of a run, or reports why that is impossible.
fn change(run: &Run, change: Change) -> Option<Action> {
    let Edited { draft, left_out } = changed(run, change)?;
    Some(match draft.build() {
        Ok(scenario) if matches!(change, Change::Family(_)) => {
            Action::Edit(Edit::Replace(Box::new(scenario), left_out.into()))
        }
        Ok(scenario) => Action::Edit(Edit::Change(Box::new(scenario), left_out.into())),
        Err(invalid) => Action::View(ViewChange::Complain(
            format!("Cannot apply this change: {invalid}.").into(),
        )),
    })
}

/// Simulates a run without its interventions. Returns `None` if its recording does not cover that.
pub(crate) fn without_faults(scenario: &Scenario) -> Option<Trace> {
    let calm = Draft { interventions: Vec::new(), ..scenario.draft() }.build().ok()?;
    is_recorded(&calm).then(|| simulate(&calm))
}

/// A state never changes its table, so all values are equal.
impl PartialEq for Acts {
    fn eq(&self, _: &Self) -> bool {
        true
    }
}

impl Eq for Acts {}

impl Debug for Acts {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        f.write_str("Acts")
    }
}
