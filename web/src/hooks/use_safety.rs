//! Runs the searches of the tab "Is it safe?" while that tab is open.

use std::{cell::RefCell, rc::Rc};

use coordinator_worker::messages::{Reply, request};
use yew::prelude::*;

use super::use_job::LongJob;
use crate::run::model::{
    preset::Search,
    run::Run,
    safety::{Halt, Report, Row, Session, Update},
};

thread_local! {
    /// The session while the tab is closed. State in the root component would add its code to the
    /// first load.
    static KEPT: RefCell<Session> = RefCell::default();
}

/// The answers about a run, and the handle that updates them.
pub(crate) struct Safety {
    pub(crate) session: UseReducerHandle<Session>,
    pub(crate) report: Rc<Report>,
    /// The number of states in the current search of each row.
    pub(crate) states: [u32; 2],
}

/// Asks both preset questions about `run`. A search ends as soon as no answer needs it, or the
/// component is removed.
#[hook]
pub(crate) fn use_safety(run: &Rc<Run>) -> Safety {
    let session = use_reducer_eq(|| KEPT.with_borrow(Session::clone));
    use_effect_with((*session).clone(), |session| KEPT.set(session.clone()));

    let report = use_memo(((*session).clone(), run.clone()), |(session, run)| session.report(run));
    let safety = use_row_search(&report.rows[0], session.dispatcher());
    let blocking = use_row_search(&report.rows[1], session.dispatcher());

    Safety { session, report, states: [safety, blocking] }
}

/// Runs the search that a row needs, and returns its number of states.
#[hook]
fn use_row_search(row: &Row, updates: UseReducerDispatcher<Session>) -> u32 {
    let states = use_state_eq(|| 0);
    let counter = states.setter();
    use_effect_with(row.search(), move |next| {
        counter.set(0);
        let job = next.clone().map(|search| start(search, updates, counter));
        move || drop(job)
    });

    *states
}

/// Starts a search, which runs until it finishes or the job is dropped.
fn start(
    search: Search,
    updates: UseReducerDispatcher<Session>,
    states: UseStateSetter<u32>,
) -> LongJob {
    let request = request::Check { link: search.link.clone(), settings: search.settings.clone() };
    let job = LongJob::default();
    job.start(request, move |reply| match reply {
        Reply::Progress(figures) => states.set(figures.states),
        Reply::Partial(_) => {}
        Reply::Done(checked) => updates.dispatch(Update::Finished(search.clone(), checked.into())),
        Reply::Failed(why) => updates.dispatch(Update::Halted(search.clone(), Halt::Failed(why))),
    });
    job
}
