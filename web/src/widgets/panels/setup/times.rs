//! The environment of the run: latencies, local times and timeouts in ticks, and the random seed.

use coordinator_engine::scenario::{Environment, Latency, Slow};
use coordinator_protocols::num::bounded;
use yew::prelude::*;

use crate::widgets::controls::{
    choices::Choices,
    field::{field, number_field},
    latency::{latency_fields, slow_fields},
    term::term,
};

/// Renders the environment and seed fields.
pub(crate) fn times(props: &Choices) -> Html {
    let scenario = props.run.scenario();
    let environment = scenario.environment;
    let seed = props.try_edit("seed", |draft, seed: u32| draft.seed = seed);
    html! {
        <section>
            <h2>{ "Time, in " }{ term("run", "ticks") }</h2>
            { latency(props, environment.latency) }
            { slow(props, environment.slow) }
            { number(props, "force-ticks", "Forced write time", environment.force_ticks.into(), 0, 1_000,
                |environment, ticks| environment.force_ticks = short(ticks)) }
            { number(props, "work-ticks", "Local prepare time", environment.work_ticks.into(), 0, 1_000,
                |environment, ticks| environment.work_ticks = short(ticks)) }
            { number(props, "timeout-ticks", "Timeout", environment.timeout_ticks.into(), 1, 10_000,
                |environment, ticks| environment.timeout_ticks = short(ticks)) }
            if environment.timeout_ticks == usual_timeout(environment.latency) {
                <p class="remark">{ "The timeout follows the latency until you change it." }</p>
            }
            { number(props, "patience-ticks", "Ticks without progress before the run ends",
                environment.patience_ticks, 1, 1_000_000, |environment, ticks| environment.patience_ticks = ticks) }
            { field(
                ("seed", "Random seed"),
                "",
                props.error_at("seed"),
                number_field("seed", scenario.seed, (0, u32::MAX), seed),
            ) }
        </section>
    }
}

/// Returns the default timeout, in proportion to a latency that is longer than the default. A
/// shorter latency keeps the default, because writes and local work take as long as before.
fn usual_timeout(latency: Latency) -> u16 {
    let longest = |latency| match latency {
        Latency::Constant(ticks) | Latency::Uniform(_, ticks) | Latency::Exponential(ticks) => {
            ticks
        }
    };

    let default = Environment::default();
    let hops = default.timeout_ticks / longest(default.latency);
    longest(latency).saturating_mul(hops).max(default.timeout_ticks)
}

/// Sets the latency. An untouched timeout follows it, and so does an untouched patience, or the run
/// could end before its first timeout.
fn set_latency(environment: &mut Environment, latency: Latency) {
    let default = Environment::default();
    let timeouts = default.patience_ticks / u32::from(default.timeout_ticks);
    let [old, new] = [environment.latency, latency].map(usual_timeout);

    environment.latency = latency;
    if environment.timeout_ticks == old {
        environment.timeout_ticks = new;
        if environment.patience_ticks == timeouts * u32::from(old) {
            environment.patience_ticks = timeouts * u32::from(new);
        }
    }
}

fn latency(props: &Choices, latency: Latency) -> Html {
    latency_fields(latency, &|id| props.error_at(id), &|id| {
        props.try_edit(id, |draft, latency| set_latency(&mut draft.environment, latency))
    })
}

fn slow(props: &Choices, slow: Option<Slow>) -> Html {
    let setup = &props.run.trace.setup;
    let names = setup.workers().into_iter().map(|id| setup.display_name(id).to_owned().into());
    slow_fields(slow, names, &|id| props.error_at(id), &|id| {
        props.try_edit(id, |draft, slow| draft.environment.slow = slow)
    })
}

fn number(
    props: &Choices,
    id: &'static str,
    name: &'static str,
    value: u32,
    least: u32,
    greatest: u32,
    set: impl Fn(&mut Environment, u32) + 'static,
) -> Html {
    let onchange = props.try_edit(id, move |draft, number| set(&mut draft.environment, number));
    field((id, name), "", props.error_at(id), number_field(id, value, (least, greatest), onchange))
}

/// Narrows a tick count, which the field has already bounded.
fn short(ticks: u32) -> u16 {
    bounded(ticks)
}

#[cfg(test)]
mod tests {
    use coordinator_engine::{event::Event, scenario::Scenario, simulate::simulate};

    use super::*;

    fn with_latency(mut environment: Environment, ticks: u16) -> Environment {
        set_latency(&mut environment, Latency::Constant(ticks));
        environment
    }

    #[test]
    fn only_an_untouched_timeout_follows_the_latency() {
        let default = Environment::default();
        let far = with_latency(default, 30);
        assert_eq!((far.timeout_ticks, far.patience_ticks), (180, 1_800));
        assert_eq!(with_latency(far, 10), default);
        assert_eq!(with_latency(far, 1).timeout_ticks, 60);

        let touched = with_latency(Environment { timeout_ticks: 60, ..far }, 40);
        assert_eq!((touched.timeout_ticks, touched.patience_ticks), (60, 1_800));
        assert_eq!(with_latency(Environment { patience_ticks: 99, ..far }, 40).patience_ticks, 99);
    }

    #[test]
    fn no_constant_latency_makes_a_run_without_faults_time_out() {
        let commits = ["2pc", "3pc", "3pc-quorum", "paxos-commit"];
        for protocol in commits.into_iter().chain(["saga-orchestrated", "saga-choreographed"]) {
            for ticks in [1, 11, 30, 1_000] {
                let scenario = Scenario::from_text(&format!("protocol: {protocol}")).unwrap();
                let mut draft = scenario.draft();
                draft.environment = with_latency(draft.environment, ticks);

                let events = simulate(&draft.build().unwrap()).events;
                let times_out = events.iter().any(|event| matches!(event, Event::TimedOut { .. }));
                assert!(!times_out, "{protocol} with a latency of {ticks}");
            }
        }
    }
}
