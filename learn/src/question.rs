//! Generates the question that a learner answers before the checker runs. It uses only the query,
//! so its wording cannot reveal the result.

use coordinator_engine::{
    explore::{Goal, Grain, Query, Timing},
    scenario::Scenario,
};
use coordinator_explain::report::goal_in_words;
use coordinator_protocols::protocol::OptionKind;

use crate::blocks::Prove;

impl Prove {
    /// Returns a question whose answer is yes if the search finds a run.
    pub fn question(query: &Query) -> String {
        match &query.goal {
            Goal::Violated if has_concurrent_sagas(&query.scenario) => {
                "Can any correctness property be violated, including isolation?".into()
            }
            Goal::Violated => "Can any correctness property be violated?".into(),
            Goal::Safety => "Can a safety property be violated?".into(),
            Goal::Blocked => "Can a process end up blocked?".into(),
            Goal::Undecided => {
                "Can a process stay undecided after every failure is repaired?".into()
            }
            Goal::Decided(decision) => format!("Can any process {}?", decision.name()),
            goal => format!(
                "Can this happen: {}?",
                goal_in_words(query).unwrap_or_else(|_| goal.name())
            ),
        }
    }

    /// Returns the assumptions of the question, as labels and values.
    pub fn assumptions(query: &Query) -> Vec<(&'static str, String)> {
        let (scenario, budget) = (&query.scenario, &query.budget);
        let info = scenario.info();
        let mut rows = protocol(scenario);

        let votes: Vec<_> = scenario.votes.iter().map(|vote| info.outcome(*vote)).collect();
        let (label, any) = if info.family.info().has_steps {
            ("Services", "any service may refuse its step")
        } else {
            ("Participants", "any combination of votes")
        };
        let which = if budget.all_votes { any.into() } else { votes.join(", ") };
        rows.push((label, format!("{} ({which})", votes.len())));

        rows.push(("Faults", if budget.has_faults() { budget.to_string() } else { "none".into() }));
        if query.grain == Grain::Step {
            rows.push((
                "Crashes",
                "never while a process is handling a message, timeout or other input".into(),
            ));
        }
        if query.timing == Timing::Asynchronous {
            rows.push(("Timing", "a timeout can fire while a message is still in flight".into()));
        }

        rows
    }
}

fn has_concurrent_sagas(scenario: &Scenario) -> bool {
    scenario.info().option("sagas").is_some_and(|option| scenario.options.get(option) > 1)
}

/// Returns the variant, and the options that differ from its defaults.
fn protocol(scenario: &Scenario) -> Vec<(&'static str, String)> {
    let info = scenario.info();
    let variant = info.variant_of(&scenario.options);
    let defaults = info.options_of(variant);
    let mut rows = vec![("Protocol", variant.name.to_owned())];

    for (option, (value, default)) in
        info.options.iter().zip(scenario.options.values().zip(defaults.values()))
    {
        match option.kind {
            _ if value == default => {}
            OptionKind::Choice(choices) => {
                // The word "mistake" would answer the question.
                let label = if option.id == "mistake" { "Change" } else { option.name };
                rows.push((label, choices[usize::from(value)].name.into()));
            }
            OptionKind::Number { .. } => rows.push((option.name, value.to_string())),
        }
    }
    rows
}
