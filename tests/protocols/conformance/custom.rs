//! Protocols from another crate, which enter a scenario through `ProtocolId::custom`.

mod identity;
mod invalid;
mod search;
mod twisted;

use coordinator_engine::{
    registry::ProtocolId,
    scenario::{Draft, Scenario},
};
use coordinator_explain::job::{Job, JobBuilder};

use twisted::{Twist, Twisted};

fn handle<T: Twist>() -> ProtocolId {
    ProtocolId::custom::<Twisted<T>>().expect("its metadata is valid")
}

fn scenario<T: Twist>(participants: u8) -> Scenario {
    Draft::new(handle::<T>(), participants).build().expect("its processes are valid")
}

/// Returns a check with settings such as `crashes=1 goal=blocked`.
fn check(scenario: Scenario, settings: &str) -> JobBuilder {
    let settings = settings.split_whitespace().filter_map(|it| it.split_once('='));
    settings.fold(Job::check(scenario).crashes(0), |job, (name, value)| {
        job.set(name, value).expect(name)
    })
}

fn finished(check: &JobBuilder) -> Job {
    let mut job = check.start().expect("the settings are valid");
    job.finish();
    job
}
