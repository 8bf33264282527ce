//! Builds the worker requests for the current program and collects source annotations from the
//! replies.

use coordinator_engine::{
    explore::{Budget, SearchSettings},
    program::Program,
    scenario::{Draft, Link},
};
use coordinator_learn::stage::PARTICIPANTS;
use coordinator_protocols::protocol::ProtocolFamily;
use coordinator_worker::messages::{Remark, Reply, Request};

use super::state::State;
use crate::{
    editor::defaults::full_check,
    run::model::{job::Job, search_state::is_same_search},
};

/// The available worker requests. There are none if the source has errors.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Requests {
    /// The full check.
    pub(crate) check: Option<Request>,
    /// The single search that the user has configured.
    pub(crate) search: Option<Request>,
    /// The last of those two, if the text, size and settings are unchanged. The run may have other
    /// faults and votes by now.
    pub(crate) checked: Option<Request>,
    /// The check against the open stage.
    pub(crate) stage: Option<Request>,
    /// The analysis of unnecessary log writes.
    pub(crate) writes: Option<Request>,
}

impl Requests {
    /// Builds the requests for the current state.
    pub(crate) fn new(state: &State, last_check: Option<&Request>) -> Self {
        let Some(program) = &state.document.program else { return Self::default() };
        if !state.is_followed() {
            return Self::default();
        }

        let stage = state.open_stage();
        let link = Link::new(state.checked_run().clone()).code();
        Self {
            check: Some(Request::Check { link: link.clone(), settings: full_check() }),
            search: Some(Request::Check { link, settings: state.settings.clone() }),
            checked: last_check.filter(|request| still_applies(request, state)).cloned(),
            stage: stage.map(|stage| Request::Judge {
                text: program.text().into(),
                checks: stage.checks.clone(),
                mistakes: stage.mistakes.clone(),
            }),
            writes: writes(program, state),
        }
    }

    /// Returns the remarks from the latest replies that match the current source.
    pub(crate) fn remarks(&self, check: &Job, stage: &Job, writes: &Job) -> Vec<Remark> {
        let answers = [
            check.answer(self.checked.as_ref()),
            stage.answer(self.stage.as_ref()),
            writes.answer(self.writes.as_ref()),
        ];
        let of = |reply: &Reply| match reply {
            Reply::Checked(checked) => checked.remarks.clone(),
            Reply::Judged(judged) => judged.remarks.clone(),
            Reply::Weighed(weighed) => weighed.remarks.clone(),
            _ => vec![],
        };

        let mut remarks: Vec<Remark> = answers.into_iter().flatten().flat_map(of).collect();
        remarks.sort_by_key(|remark| remark.start);
        remarks
    }
}

fn still_applies(request: &Request, state: &State) -> bool {
    let Request::Check { link, settings } = request else { return false };
    (*settings == state.settings || *settings == full_check())
        && Link::parse(link)
            .is_ok_and(|link| is_same_search(&link.scenario, state.checked_run(), settings))
}

/// Builds the request that analyses the log writes. It uses the size and the faults of the stage,
/// or else those of the form, with one crash and one recovery if there are no faults. Work failures
/// do not count, because on their own they never make a process read its log.
fn writes(program: &Program, state: &State) -> Option<Request> {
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
    Some(Request::Writes { link, settings: SearchSettings { budget, ..settings } })
}
