//! One question of the tab, with its progress or its answer.

use coordinator_checker::{CheckStatus, CheckVerdict};
use coordinator_engine::{scenario::Link, simulate::simulate};
use coordinator_explain::{
    rule_sheet::Demonstration,
    story::{Cause, Explanation},
};
use yew::prelude::*;

use crate::{
    routes,
    run::model::{
        labels,
        preset::{Answer, Offer, ShortAnswer},
        safety::{Halt, Progress, Row, Session, Update},
    },
    widgets::verdict_table::claims,
};

/// Renders a question, with `notes` below its answer. `states` counts those of its current search,
/// and `watch` plays the run with the given link.
pub(super) fn view(
    row: &Row,
    notes: Html,
    states: u32,
    updates: UseReducerDispatcher<Session>,
    watch: &Callback<String>,
) -> Html {
    let title = row.question.title();
    let (class, word) = tag(row);
    let is_final = row.progress == Progress::Done;

    html! {
        <div class={classes!("safety-question", is_final.then_some("is-final"))} role="group" aria-label={title}>
            <h3 aria-live="polite" aria-atomic="true">{ title }{ " " }<span class={classes!("tag", class)}>{ word }</span></h3>
            if let Some(found) = &row.answer {
                { answer(found, watch) }
            }
            { notes }
            { progress(row, states, updates) }
        </div>
    }
}

/// Returns the class and the words of a question's tag. Only an unqualified pass of the full case
/// is green.
fn tag(row: &Row) -> (&'static str, String) {
    let Some(answer) = &row.answer else {
        let word = match row.progress {
            Progress::Halted(Halt::Stopped) => "Stopped",
            Progress::Halted(Halt::Failed(_)) => "Could not run",
            Progress::Searching(_) | Progress::Done => "Searching…",
        };
        return ("", word.into());
    };

    let label = answer.short.name().to_owned();
    let is_yes_or_no = matches!(answer.short, ShortAnswer::Yes | ShortAnswer::No);
    match answer.verdict {
        CheckVerdict::Fail if answer.short == ShortAnswer::No => ("violation", label),
        CheckVerdict::Fail => ("blocked", label),
        CheckVerdict::Pass if answer.has_warning && is_yes_or_no => {
            ("doubt", format!("{label}, with a warning"))
        }
        CheckVerdict::Pass if answer.has_warning => ("doubt", label),
        CheckVerdict::Pass if answer.smaller_case.is_some() => {
            ("", format!("{label}, in a smaller case"))
        }
        CheckVerdict::Pass => ("commit", label),
        _ => ("", label),
    }
}

fn answer(answer: &Answer, watch: &Callback<String>) -> Html {
    let class =
        classes!("safety-answer", (answer.verdict == CheckVerdict::Fail).then_some("is-problem"));
    let is_qualified = answer.verdict.status() == CheckStatus::Fine && !answer.is_plain_pass();
    html! {
        <>
            <p {class}>{ labels::capitalized(&answer.statement) }</p>
            { claims(answer.claims()) }
            if let Some(link) = answer.link.clone() {
                <Outcome {link} watch={watch.clone()} />
            }
            for remark in &answer.remarks {
                <p class={(!is_qualified).then_some("about")}>{ remark }</p>
            }
        </>
    }
}

#[derive(PartialEq, Properties)]
struct OutcomeProps {
    link: String,
    watch: Callback<String>,
}

/// Renders the outcome of an example, and another example if a changed rule plays no part in the
/// first. It is a component, so that playback does not simulate the example again.
#[component]
fn Outcome(OutcomeProps { link, watch }: &OutcomeProps) -> Html {
    let button = |words: &'static str, link: String| {
        html! { <button type="button" class="plain" onclick={watch.reform(move |_| link.clone())}>{ words }</button> }
    };
    let Ok(example) = routes::link::parse(link) else {
        return button("Watch it happen", link.clone());
    };
    let trace = simulate(&example.scenario).with_shop_names();
    let Explanation { outcome, cause, .. } = Explanation::of(&trace);

    html! {
        <>
            <p class="safety-example">{ "In one run: " }{ outcome }</p>
            { button("Watch it happen", link.clone()) }
            if cause.iter().any(Cause::is_about_right_rules) {
                <p class="safety-example">{ "That run fails under the right rules too, so it does not show the harm of the changed rule." }</p>
                if let Some(shown) = Demonstration::of(&trace) {
                    { button("Watch the harm of the changed rule", Link::new(shown.scenario).to_string()) }
                }
            }
        </>
    }
}

/// Renders the state of the search. A single button starts a smaller case or repeats a stored
/// search, stops the search and continues it, so that it retains the focus.
fn progress(row: &Row, states: u32, updates: UseReducerDispatcher<Session>) -> Html {
    let offer = row.answer.as_ref().and_then(|answer| answer.offer.as_ref());
    let (words, action) = match &row.progress {
        Progress::Done => match offer {
            Some(offer) => (offer.sentence(), Offer::ACTION),
            None if row.stored.is_empty() => return html! {},
            None => (String::new(), "Search again"),
        },
        Progress::Searching(search) => {
            let words = format!("Trying every order of events with {}.", search.description);
            (words, "Stop")
        }
        Progress::Halted(Halt::Stopped) => {
            ("The search was stopped before it had settled the question.".into(), "Continue")
        }
        Progress::Halted(Halt::Failed(why)) => (labels::sentence(why), "Try again"),
    };

    let (question, running) = (row.question, row.search());
    let offered = offer.map(|offer| offer.search.clone());
    let is_stored = row.progress == Progress::Done && !row.stored.is_empty();
    let stored = is_stored.then(|| row.stored.clone());
    let onclick = move |_| {
        let repeat = stored.clone().map(Update::Repeated);
        let accept = offered.clone().map(Update::Accepted).or(repeat);
        let stop = running.clone().map(|search| Update::Halted(search, Halt::Stopped));
        updates.dispatch(accept.or(stop).unwrap_or(Update::Resumed(question)));
    };
    html! {
        <>
            <p class="about" hidden={words.is_empty()}>{ &words }</p>
            <p class="safety-progress">
                <button type="button" class="plain" {onclick}>{ action }</button>
                if is_stored {
                    <span class="about">{ "Computed in advance" }</span>
                } else if states > 1 {
                    <span class="about">{ format!("{} states", labels::grouped(states.into())) }</span>
                }
            </p>
        </>
    }
}
