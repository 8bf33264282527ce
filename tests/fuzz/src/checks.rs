//! The checks that several targets share.

use std::{fmt::Display, hint::black_box};

use coordinator_engine::{
    analysis::{narrate, verdict::Verdict},
    scenario::{Fault, Link, Scenario, Trigger},
    simulate::simulate,
};
use coordinator_explain::export::Format;

/// The step after which every process is crashed. A valid scenario can take 200,000 steps, which is too slow to fuzz.
const LAST_STEP: u32 = 150;

/// The maximum number of participants in a scenario that is simulated.
const MAX_PARTICIPANTS: usize = 8;

/// Returns the parsed value, or checks that the error has a message.
pub(crate) fn accepted<T>(result: Result<T, impl Display>) -> Option<T> {
    result.inspect_err(|error| assert_ne!(error.to_string(), "")).ok()
}

/// Checks that every format preserves a scenario, and then plays it.
pub(crate) fn save_and_play(scenario: &Scenario) {
    let (text, json) = (scenario.to_text(), scenario.to_json());
    assert_eq!(Scenario::from_text(&text).as_ref(), Ok(scenario), "{text}");
    assert_eq!(Scenario::from_json(&json).as_ref(), Ok(scenario), "{json}");
    let link = Link::new(scenario.clone());
    if let Some(address) = link.shareable() {
        assert_eq!(Link::parse(&address), Ok(link), "{address}");
    }
    play(scenario);
}

/// Simulates the start of a scenario, and renders its verdict and one export.
pub(crate) fn play(scenario: &Scenario) {
    let Some(scenario) = shortened(scenario) else { return };
    let trace = simulate(&scenario);
    for property in Verdict::at(&trace, trace.len()).properties {
        assert_ne!(property.reason.sentence(&trace), "");
    }
    black_box((narrate::faults(&trace), narrate::without_effect(&trace), narrate::end(&trace)));
    black_box(Format::ALL[trace.len() as usize % Format::ALL.len()].write(&trace));
}

/// Returns the scenario with a crash of every process after [`LAST_STEP`], or `None` if it is too large to simulate.
pub(crate) fn shortened(scenario: &Scenario) -> Option<Scenario> {
    let is_late = |trigger: &Trigger| matches!(trigger, Trigger::Step(step) if *step > LAST_STEP);
    let mut draft = scenario.draft();
    draft.interventions.retain(|intervention| !is_late(&intervention.trigger));
    for process in scenario.setup().ids() {
        draft = draft.with(Trigger::Step(LAST_STEP), Fault::Crash(process));
    }
    draft.build().ok().filter(|scenario| scenario.votes.len() <= MAX_PARTICIPANTS)
}
