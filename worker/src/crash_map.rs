//! Requests for crash maps.
//!
//! [`Request`] is released and cannot gain a variant, so a map is written like an export, in a format of its own.

use coordinator_core::{
    scenario::{Link, Scenario},
    simulate::simulate,
    story::{CrashMap, MovedCrash},
};

use crate::messages::{Reply, Request};

const STAYS_DOWN: &str = "crash-map/";
const RESTARTS: &str = "restart-map/";
const MOVED: &str = "moved-crash-map";

/// Returns the request for the map of the process with this short name. The reply is the map as JSON.
pub fn request(run: &Scenario, process: &str, restart: bool) -> Request {
    let format = format!("{}{process}", if restart { RESTARTS } else { STAYS_DOWN });
    Request::Write { link: Link::new(run.clone()).code(), format }
}

/// Returns the request for the map that [moves](MovedCrash) the only crash of a run. The reply is the map as JSON.
pub fn request_moved(run: &Scenario) -> Request {
    Request::Write { link: Link::new(run.clone()).code(), format: MOVED.into() }
}

/// Computes a map, or returns `None` if `format` does not name one.
pub(crate) fn answer(run: &Scenario, format: &str) -> Option<Result<Reply, String>> {
    let trace = || simulate(run).with_shop_names();
    let map = if format == MOVED {
        let Some(moved) = MovedCrash::of(&trace()) else {
            return Some(Err("the run must have exactly one crash".into()));
        };
        moved.map()
    } else {
        let process = format.strip_prefix(STAYS_DOWN).or_else(|| format.strip_prefix(RESTARTS))?;
        CrashMap::of(&trace(), process, format.starts_with(RESTARTS))
    };
    let json = |map| serde_json::to_string(&map).map_err(|error| error.to_string());
    Some(map.map_err(|error| error.to_string()).and_then(json).map(Reply::Written))
}

#[cfg(test)]
mod tests {
    use coordinator_core::{scenario::first_run, story::Ending};

    use super::*;
    use crate::JobQueue;

    fn reply(process: &str, restart: bool) -> Reply {
        let request = request(&first_run(), process, restart);
        JobQueue::default().hear(1, request, 0.0).expect("it is answered at once").1
    }

    #[test]
    fn only_a_coordinator_that_stays_down_blocks() {
        for restart in [false, true] {
            let Reply::Written(json) = reply("C", restart) else { panic!("there is a map") };
            let map: CrashMap = serde_json::from_str(&json).expect("it is a map");
            assert_eq!(map.moments.iter().any(|it| it.result == Ending::Blocked), !restart);
        }
        assert!(matches!(reply("p9", false), Reply::Failed(why) if why.contains("p9")));
    }
}
