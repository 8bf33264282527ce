//! The crash map of a running program.

use coordinator_engine::{
    scenario::{Draft, Link, Scenario},
    simulate::simulate,
};
use coordinator_explain::story::CrashMap;

use super::sentence;
use crate::{Error, Session};

/// Returns the map of a process in the recorded run of a link.
pub(super) fn of_recorded(
    session: &Session,
    link: &str,
    process: &str,
    restart: bool,
) -> Result<CrashMap, Error> {
    let run = session.resume(&Link::parse(link).map_err(sentence)?.scenario)?;
    CrashMap::of(&simulate(&run).with_shop_names(), process, restart).map_err(sentence)
}

impl Session {
    /// Returns a recorded run with this program in place of its recording, so that it can be
    /// replayed with other faults.
    ///
    /// # Errors
    /// If the session fails, or the program does not repeat the recorded run.
    pub fn resume(&self, recorded: &Scenario) -> Result<Scenario, Error> {
        let run = Draft { program: Some(self.program().clone()), ..recorded.draft() }.build().ok();
        let run = run.filter(|run| simulate(run).events == simulate(recorded).events);
        self.check()?;
        run.ok_or_else(|| {
            Error("This run is of another program, or of another version of it. Run the program again.".into())
        })
    }
}
