//! Requests for crash maps.

use coordinator_engine::simulate::simulate;
use coordinator_explain::story::{CrashMap, MovedCrash};
use serde::{Deserialize, Serialize};

use crate::{
    job_queue::parse_scenario,
    messages::{Json, request},
};

/// The crash that a map is about.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Crash {
    /// One more crash.
    Added {
        /// The short name of the process.
        process: String,
        /// Whether the process restarts.
        restart: bool,
    },
    /// The only crash of the run, which the map [moves](MovedCrash) to every other moment.
    Moved,
}

pub(crate) fn answer(request: request::CrashMap) -> Result<Json<CrashMap>, String> {
    let trace = simulate(&parse_scenario(&request.link)?).with_shop_names();
    let map = match request.crash {
        Crash::Added { process, restart } => CrashMap::of(&trace, &process, restart),
        Crash::Moved => MovedCrash::of(&trace).ok_or("the run must have exactly one crash")?.map(),
    };
    map.map(Json).map_err(|error| error.to_string())
}

#[cfg(test)]
mod tests {
    use coordinator_engine::scenario::{Link, first_run};
    use coordinator_explain::story::Ending;

    use super::*;
    use crate::{JobQueue, messages::Reply};

    fn reply(process: &str, restart: bool) -> Reply<request::CrashMap> {
        let crash = Crash::Added { process: process.into(), restart };
        JobQueue::replies(request::CrashMap { link: Link::new(first_run()).code(), crash })
            .remove(0)
    }

    #[test]
    fn only_a_coordinator_that_stays_down_blocks() {
        for restart in [false, true] {
            let Reply::Done(Json(map)) = reply("C", restart) else { panic!("there is a map") };
            assert_eq!(map.moments.iter().any(|it| it.result == Ending::Blocked), !restart);
        }
        assert!(matches!(reply("p9", false), Reply::Failed(why) if why.contains("p9")));
    }
}
