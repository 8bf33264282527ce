//! Builds the worker requests for the current program and collects source annotations from the
//! replies.

use coordinator_engine::{
    explore::{Budget, SearchSettings},
    program::Program,
    scenario::{Draft, Link},
};
use coordinator_learn::stage::PARTICIPANTS;
use coordinator_protocols::protocol::ProtocolFamily;
use coordinator_worker::messages::{Remark, request};

use super::state::State;
use crate::{
    editor::defaults::full_check,
    run::model::{job::Job, search_state::is_same_search},
};

/// The available worker requests. There are none if the source has errors.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Requests {
    /// The full check.
    pub(crate) check: Option<request::Check>,
    /// The single search that the user has configured.
    pub(crate) search: Option<request::Check>,
    /// The last of those two, if the text, size and settings are unchanged. The run may have other
    /// faults and votes by now.
    pub(crate) checked: Option<request::Check>,
    /// The check against the open stage.
    pub(crate) stage: Option<request::Judge>,
    /// The analysis of unnecessary log writes.
    pub(crate) writes: Option<request::Writes>,
}

impl Requests {
    /// Builds the requests for the current state.
    pub(crate) fn new(state: &State, last_check: Option<&request::Check>) -> Self {
        let Some(program) = &state.parsed.program else { return Self::default() };
        if !state.is_followed() {
            return Self::default();
        }

        let stage = state.open_stage();
        let link = Link::new(state.checked_run().clone()).code();
        Self {
            check: Some(request::Check { link: link.clone(), settings: full_check() }),
            search: Some(request::Check { link, settings: state.settings.clone() }),
            checked: last_check.filter(|request| still_applies(request, state)).cloned(),
            stage: stage.map(|stage| request::Judge {
                text: program.text().into(),
                checks: stage.checks.clone(),
                mistakes: stage.mistakes.clone(),
            }),
            writes: writes(program, state),
        }
    }

    /// Returns the remarks from the latest replies that match the current source.
    pub(crate) fn remarks(
        &self,
        check: &Job<request::Check>,
        stage: &Job<request::Judge>,
        writes: &Job<request::Writes>,
    ) -> Vec<Remark> {
        let lists = [
            check.answer(self.checked.as_ref()).map(|checked| &checked.remarks),
            stage.answer(self.stage.as_ref()).map(|judged| &judged.remarks),
            writes.answer(self.writes.as_ref()).map(|weighed| &weighed.remarks),
        ];
        let mut remarks: Vec<Remark> = lists.into_iter().flatten().flatten().cloned().collect();
        remarks.sort_by_key(|remark| remark.start);
        remarks
    }
}

fn still_applies(request: &request::Check, state: &State) -> bool {
    let request::Check { link, settings } = request;
    (*settings == state.settings || *settings == full_check())
        && Link::parse(link)
            .is_ok_and(|link| is_same_search(&link.scenario, state.checked_run(), settings))
}

/// Builds the request that analyses the log writes. It uses the size and the faults of the stage,
/// or else those of the form, with one crash and one recovery if there are no faults. Work failures
/// do not count, because on their own they never make a process read its log.
fn writes(program: &Program, state: &State) -> Option<request::Writes> {
    let check = state.open_stage().and_then(|stage| stage.checks.last());
    let settings = if let Some(check) = check {
        SearchSettings::of_query(&check.query)
    } else {
        // A saga writes some of its records only after a failed step.
        let mut settings = state.settings.clone();
        let least = u8::from(program.info().family == ProtocolFamily::Saga);
        settings.budget.work_failures = settings.budget.work_failures.max(least);
        settings
    };

    // A write may be needed only for termination, which an unbounded search cannot check.
    let budget = match (Budget { all_votes: true, unbounded: false, ..settings.budget }) {
        budget if (Budget { work_failures: 0, ..budget }).can_fail() => budget,
        budget => Budget { crashes: 1, recoveries: 1, ..budget },
    };

    let size = if check.is_some() { PARTICIPANTS } else { state.setup().size };
    let run = Draft::of_program(program, size).build().ok()?;
    let link = Link::new(run).code();
    Some(request::Writes { link, settings: SearchSettings { budget, ..settings } })
}
