//! Finds a run in which a mistake violates a property.

use alloc::{
    format,
    string::{String, ToString},
    vec,
    vec::Vec,
};

use coordinator_engine::{
    scenario::{
        Draft, Entry, Environment, Fault, Intervention, MessageRef, Notes, Scenario, Trigger, entry,
    },
    simulate::{Edited, edited, simulate_patiently},
    trace::Trace,
};
use coordinator_protocols::protocol::{OptionKind, WorkOutcome};

use super::{RuleSheet, ends_within, wording_of};
use crate::story::{Conclusion, after_comma, circumstances, is_safe_when_corrected, repaired_runs};

/// The largest run whose own size is tried. The harm is easier to see in a small one.
const MAX_PARTICIPANTS: usize = 5;
/// The limit on the steps of a run that is tried.
const MAX_STEPS: u32 = 1_000;
/// The limit on the messages whose loss is tried.
const MAX_LOSSES: usize = 12;

/// A run that shows the harm of another run's mistake, as a replay has confirmed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Demonstration {
    /// The run, which violates a property.
    pub scenario: Scenario,
    /// The harm, after an “if” that names every vote and fault of the run.
    pub sentence: String,
    /// A sentence that lists the settings that differ from those of the other run, if any do.
    pub notice: Option<String>,
}

impl Demonstration {
    /// Returns the run itself with its faults repaired, if the mistake then does harm, and otherwise
    /// [`RuleSheet::violation`]. Returns `None` if the run has no mistake or no sheet, or shows the
    /// harm at least as well.
    pub fn of(trace: &Trace) -> Option<Self> {
        example_of(&trace.scenario)?;
        let own = Conclusion::of(trace);
        let is_to_blame = own.is_violated() && is_safe_when_corrected(trace);
        if is_to_blame && own.has_visible_harm() {
            return None;
        }

        let is_clearer = |other: &Trace| {
            let other = Conclusion::of(other);
            if is_to_blame { other.has_visible_harm() } else { other.is_violated() }
        };
        for (_, replay) in repaired_runs(trace) {
            if is_clearer(&replay) && is_safe_when_corrected(&replay) {
                return Some(Self::new(replay, trace));
            }
        }

        let broken = broken_run(&trace.scenario).filter(is_clearer)?;
        if broken.events == trace.events {
            return None;
        }
        Some(Self::new(broken.named_like(trace), trace))
    }

    fn new(broken: Trace, own: &Trace) -> Self {
        let changes = changed_settings(&own.scenario, &broken).join("; ");
        let system =
            |Trace { scenario: run, .. }: &Trace| (run.options, run.votes.len(), timing(run));
        let condition = match (system(&broken) == system(own), circumstances(&broken)) {
            (true, Some(circumstances)) => format!("If {circumstances}"),
            (true, None) => "Even without a fault".into(),
            (false, Some(circumstances)) => format!("With other settings, if {circumstances}"),
            (false, None) => "With other settings, and even without a fault".into(),
        };

        let mut harm = Conclusion::of(&broken).harm();
        if harm == Conclusion::of(own).harm() {
            harm = "The harm is the same.".into();
        }

        Self {
            sentence: after_comma(&condition, &broken.setup, &harm),
            notice: (!changes.is_empty())
                .then(|| format!("This run has other settings than yours: {changes}.")),
            scenario: broken.scenario,
        }
    }
}

impl RuleSheet {
    /// Returns a run in which the mistake of `run` violates a property, as a replay has confirmed.
    /// Returns `None` if `run` makes no mistake, or has no sheet.
    ///
    /// The faults are those of the mistake's example in the library, or one lost message. A run
    /// whose harm shows in the data is preferred, and then one with the settings of `run`.
    pub fn violation(run: &Scenario) -> Option<Scenario> {
        broken_run(run).map(|broken| broken.scenario)
    }
}

/// Returns the library's example of a run's mistake.
fn example_of(run: &Draft) -> Option<Scenario> {
    let wording = wording_of(run, &run.options)?;
    let mistake = wording.lines().find_map(|line| line.made_mistake())?;
    entry(mistake.example).and_then(Entry::built_in_scenario)
}

fn broken_run(run: &Draft) -> Option<Trace> {
    let example = example_of(run)?;
    let systems = systems(run, &example);
    let adapted = |system: &Draft| adapted(&example, system.clone());
    let (nearest, others) = systems.split_first()?;
    let candidates = adapted(nearest)
        .into_iter()
        .chain(with_one_loss(nearest).into_iter().filter_map(played))
        .chain(others.iter().filter_map(adapted));

    let mut without_visible_harm = None;
    for candidate in candidates {
        let conclusion = Conclusion::of(&candidate);
        let is_visible = conclusion.has_visible_harm();
        let is_better = is_visible || (conclusion.is_violated() && without_visible_harm.is_none());
        if is_better && (candidate.scenario == example || is_safe_when_corrected(&candidate)) {
            if is_visible {
                return Some(candidate);
            }
            without_visible_harm = Some(candidate);
        }
    }
    without_visible_harm
}

/// Returns the settings to try, from those of a run to those of its mistake's example. All have the
/// example's votes.
fn systems(run: &Draft, example: &Scenario) -> Vec<Draft> {
    let mut votes = example.votes.clone();
    if run.votes.len() <= MAX_PARTICIPANTS {
        votes.resize(run.votes.len(), WorkOutcome::Done);
    }

    let resized = Draft { votes, ..example.draft() };
    let own = Draft { options: run.options, notes: Notes::default(), ..resized.clone() };
    let mut systems = vec![
        Draft { environment: run.environment, seed: run.seed, ..own.clone() },
        own.clone(),
        Draft { votes: example.votes.clone(), ..own },
        resized,
        example.draft(),
    ];
    systems.dedup();
    systems
}

/// Plays an example with other settings, if all its faults carry over.
fn adapted(example: &Scenario, system: Draft) -> Option<Trace> {
    if system == **example {
        return played(system);
    }
    if !ends_within(system.clone(), MAX_STEPS) {
        return None;
    }

    let Edited { draft, left_out } = edited(example, |draft| *draft = system);
    if left_out.is_empty() { played(draft) } else { None }
}

/// Returns the runs of a system that each lose one of its last messages, which carry the outcome.
fn with_one_loss(system: &Draft) -> Vec<Draft> {
    let Some(calm) = played(Draft { interventions: Vec::new(), ..system.clone() }) else {
        return Vec::new();
    };

    let messages = calm.messages.iter().rev().filter(|sent| !sent.local && !sent.again);
    let losses = messages.take(MAX_LOSSES).filter_map(|sent| {
        let message = calm.labelled(calm.message(MessageRef::new(sent.from, sent.to, sent.nth))?);
        Some(Intervention { trigger: Trigger::Sent(message), fault: Fault::Drop(message) })
    });
    losses.map(|loss| Draft { interventions: vec![loss], ..system.clone() }).collect()
}

/// Simulates a run, if it is valid and short, and all its faults happen.
fn played(run: Draft) -> Option<Trace> {
    if !ends_within(run.clone(), MAX_STEPS) {
        return None;
    }
    let (trace, _) = simulate_patiently(&run.build().ok()?);
    trace.refused.is_empty().then_some(trace)
}

/// Returns a clause for each setting of `shown` that differs from `own`.
fn changed_settings(own: &Draft, shown: &Trace) -> Vec<String> {
    let run = &shown.scenario;
    let mut changes = Vec::new();
    if run.votes.len() != own.votes.len() {
        changes.push(format!("N is {}", run.votes.len()));
    }

    for (place, option) in run.info().options.iter().enumerate() {
        let value = run.options.get(place);
        if value != own.options.get(place) {
            let name = match option.kind {
                OptionKind::Choice(choices) => format!("“{}”", choices[usize::from(value)].name),
                OptionKind::Number { .. } => value.to_string(),
            };
            changes.push(format!("“{}” is {name}", option.name));
        }
    }

    let has_steps = run.info().family.info().has_steps;
    for (place, (id, vote)) in shown.setup.workers().into_iter().zip(&run.votes).enumerate() {
        if vote != own.votes.get(place).unwrap_or(&WorkOutcome::Done) {
            let plan = match vote {
                WorkOutcome::Done if has_steps => "succeed",
                WorkOutcome::Done => "vote YES",
                WorkOutcome::Refused if has_steps => "refuse",
                WorkOutcome::Refused => "vote NO",
                WorkOutcome::ReadOnly => "vote READ",
                WorkOutcome::Failed => "fail",
            };
            changes.push(format!("{} is set to {plan}", shown.setup.display_name(id)));
        }
    }

    if timing(run) != timing(own) {
        changes.push("the timing differs".into());
    }
    changes
}

/// Returns the settings that time a run's events. Patience only decides how long the simulation goes on.
fn timing(run: &Draft) -> (Environment, u32) {
    (Environment { patience_ticks: 0, ..run.environment }, run.seed)
}
