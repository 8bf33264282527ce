//! Requests for crash maps.

use coordinator_engine::{
    scenario::{Link, Scenario},
    simulate::simulate,
};
use coordinator_explain::story::{CrashMap, MovedCrash};

use crate::{
    job_queue::parse_scenario,
    messages::{Reply, Request},
};

/// Returns the request for the map of the process with this short name.
pub fn request(run: &Scenario, process: &str, restart: bool) -> Request {
    Request::CrashMap { link: Link::new(run.clone()).code(), process: process.into(), restart }
}

/// Returns the request for the map that [moves](MovedCrash) the only crash of a run.
pub fn request_moved(run: &Scenario) -> Request {
    Request::MovedCrashMap { link: Link::new(run.clone()).code() }
}

/// Answers a [`Request::CrashMap`].
pub(crate) fn answer(link: &str, process: &str, restart: bool) -> Result<Reply, String> {
    let trace = simulate(&parse_scenario(link)?).with_shop_names();
    encode(&CrashMap::of(&trace, process, restart).map_err(|error| error.to_string())?)
}

/// Answers a [`Request::MovedCrashMap`].
pub(crate) fn answer_moved(link: &str) -> Result<Reply, String> {
    let trace = simulate(&parse_scenario(link)?).with_shop_names();
    let moved = MovedCrash::of(&trace).ok_or("the run must have exactly one crash")?;
    encode(&moved.map().map_err(|error| error.to_string())?)
}

fn encode(map: &CrashMap) -> Result<Reply, String> {
    Ok(Reply::CrashMap { json: serde_json::to_string(map).map_err(|error| error.to_string())? })
}

#[cfg(test)]
mod tests {
    use coordinator_engine::scenario::first_run;
    use coordinator_explain::story::Ending;

    use super::*;
    use crate::JobQueue;

    fn reply(process: &str, restart: bool) -> Reply {
        let request = request(&first_run(), process, restart);
        JobQueue::default().hear(1, request, 0.0).expect("it is answered at once").1
    }

    #[test]
    fn only_a_coordinator_that_stays_down_blocks() {
        for restart in [false, true] {
            let Reply::CrashMap { json } = reply("C", restart) else { panic!("there is a map") };
            let map: CrashMap = serde_json::from_str(&json).expect("it is a map");
            assert_eq!(map.moments.iter().any(|it| it.result == Ending::Blocked), !restart);
        }
        assert!(matches!(reply("p9", false), Reply::Failed(why) if why.contains("p9")));
    }
}
