//! Describes a pair of twins by what their observers have not seen.

use alloc::{format, string::String, vec::Vec};

use coordinator_engine::{analysis::help::Help, scenario::Link, simulate::simulate, trace::Trace};
use coordinator_protocols::protocol::ProcessSet;

use super::{
    Twin, Twins,
    doubt::{Doubt, Unknown},
};
use crate::story::{
    cause::unseen,
    facts::saga,
    words::{agree, definite_subject, group},
};

/// Describes the twins of a run. The answer to the doubt is no in the first, and yes in the second.
pub(super) fn twins(original: &Trace, doubt: Doubt, runs: [Trace; 2]) -> Twins {
    let Doubt { observers, horizon, unknown } = doubt;
    let setup = &original.setup;
    let has_original = runs.iter().any(|run| run.scenario == original.scenario);
    let which = if has_original { "these two runs apart" } else { "your run from these two" };
    let cannot_tell = format!("{} cannot tell {which}", definite_subject(setup, observers));

    let (question, sentence, conclusion) = match unknown {
        Unknown::Decision => (
            agree(
                original.blocked_at(original.len()).union(observers),
                "Why can't it just decide?",
                "Why can't they just decide?",
            ),
            cannot_tell + agree(observers, ".", ", even by asking each other."),
            consequence(original, observers),
        ),
        Unknown::Effect(step) => (
            "Did it happen?",
            format!("When {} times out, {cannot_tell}.", saga::call(original, step, false)),
            "Either guess can be wrong, so a retry or a compensation must be safe in both runs."
                .into(),
        ),
    };

    Twins {
        question: question.into(),
        sentence,
        observers: observers.into_iter().map(|id| setup.name(id).into()).collect(),
        tick: horizon.0,
        // The search does not determine who is blocked in a run, and a cause depends on that.
        runs: runs.map(|run| twin(original, doubt, &simulate(&run.scenario).named_like(original))),
        conclusion,
        hidden: setup.ids().filter(|id| !observers.contains(*id)).collect(),
    }
}

/// Says that the observers may not guess the decision, and who could spare them the wait.
fn consequence(original: &Trace, observers: ProcessSet) -> String {
    let waiting = observers.intersection(original.blocked_at(original.len()));
    let help = Help::all(original, original.len(), waiting);
    let duty = if help.iter().any(Help::is_real) { "may not decide alone" } else { "must wait" };

    let mut sentences: Vec<String> = help.iter().map(|help| help.words(original)).collect();
    let who = group(&original.setup, observers);
    let who = agree(observers, &who, "they");
    sentences.insert(0, format!("Either guess can be wrong, so {who} {duty}"));
    format!("A decision is final, even if nobody has heard of it. {}.", sentences.join(". "))
}

fn twin(original: &Trace, doubt: Doubt, run: &Trace) -> Twin {
    let setup = &run.setup;
    let cursor = doubt.cursor(run);
    let holds = doubt.answer(run) == Some(true);

    let unit = if setup.is_shop() { "order" } else { "transaction" };
    let call = |step| saga::call(run, step, false);
    let (guess, fact) = match (doubt.unknown, holds) {
        (Unknown::Decision, false) => ("Commit anyway?", format!("the {unit} is already aborted")),
        (Unknown::Decision, true) => ("Abort anyway?", format!("the {unit} is already committed")),
        (Unknown::Effect(step), false) => {
            ("Assume that it worked?", format!("{} has not taken effect", call(step)))
        }
        (Unknown::Effect(step), true) => {
            ("Assume that it failed?", format!("{} has taken effect", call(step)))
        }
    };

    let who = definite_subject(setup, doubt.observers);
    let (which, caption) = if run.scenario == original.scenario {
        ("your", format!("{who} cannot know that in your run {fact}."))
    } else {
        ("another possible", format!("{who} saw the same as in your run, but in this one {fact}."))
    };

    let mut sentences = unseen::sentences(run, doubt.observers, cursor);
    sentences.insert(0, format!("That is wrong in {which} run, where {fact}."));

    let link =
        Link { cursor: Some(cursor), check: Some(run.digest()), ..Link::new(run.scenario.clone()) };
    Twin {
        guess: guess.into(),
        sentence: sentences.join(" "),
        link: link.address(),
        caption,
        scenario: link.scenario,
        cursor,
    }
}
