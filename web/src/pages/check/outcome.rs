//! Displays the progress or result of a search, with its bounds.

use coordinator_engine::{
    analysis::verdict::{Blocking, Promise, Verdict},
    explore::{Goal, Scope},
};
use coordinator_explain::{
    preset::differences,
    report::{NoteKind, NoteReport, SearchResult},
};
use coordinator_worker::messages::{self, Checked, SmallerCase};
use yew::prelude::*;

use super::{
    figures::{figures, rounded},
    witness::{open_in_play, play, witness},
};
use crate::{
    hooks::{use_address, use_search::SearchHandle},
    run::{
        model::{
            labels,
            run::Run,
            search_state::{SearchState, Stage},
        },
        store::Dispatch,
    },
    widgets::{
        check_notes::check_notes,
        controls::notices::quoting,
        controls::{
            icon::{Icon, icon},
            term::term,
        },
        smaller_cases::{largest_case, smaller_cases},
        verdict_table::{Counterexamples, UNSETTLED, claims, headline_style, verdict_table},
    },
};

/// Renders the progress or result of a search. `is_current` is whether the form still matches it,
/// and `smaller` is the alternative to offer if it takes too long.
pub(crate) fn outcome(
    search: &SearchHandle,
    run: &Run,
    is_current: bool,
    smaller: Option<&SmallerCase>,
    dispatch: &Dispatch,
) -> Html {
    let is_safety =
        search.state.asked.as_ref().is_some_and(|(_, settings)| settings.goal == Goal::Safety);

    match &search.state.stage {
        Stage::Idle => idle(),
        Stage::Running(so_far) => html! {
            <>
                if let Some((_, settings)) = &search.state.asked {
                    <p class="about">{ format!("Goal: {}.", settings.goal.name()) }</p>
                }
                if !is_current {
                    <p class="about">
                        { "The form has changed since this search started. Stop and restart the search to use the new settings." }
                    </p>
                }
                <h2 class="answer">
                    { match so_far {
                        Some(figures) if figures.backwards && !is_safety => {
                            "Checking which waiting processes can still finish…"
                        }
                        _ => "Searching every order of events…",
                    } }
                </h2>
                { scope(&search.state) }
                { smaller_cases(&search.state.cases, true, &runs(dispatch)) }
                { smaller.map(|case| offer(search, case)) }
                { figures(&so_far.unwrap_or_default()) }
                <p class="about">{ "These counters cover only the current search. They reset when the checker switches to another search method or problem size." }</p>
            </>
        },
        Stage::Failed(why) => html! {
            <>
                { answer("wrong", Icon::Warning, "The check could not run") }
                <p role="alert">{ quoting(&labels::sentence(why)) }</p>
                { smaller_cases(&search.state.cases, false, &runs(dispatch)) }
            </>
        },
        Stage::Done(checked) => html! {
            <>
                { done(search, run, checked, is_current, smaller, dispatch) }
                { figures(&checked.figures) }
            </>
        },
    }
}

/// Returns the progress or result as text for the live region.
pub(crate) fn said(search: &SearchState) -> String {
    let case = largest_case(&search.cases);
    match &search.stage {
        Stage::Idle => String::new(),
        Stage::Running(_) => match (case, search.most_states) {
            (Some(case), _) => format!("{case} Now checking the next size up."),
            (None, 0) => "Searching.".into(),
            (None, states) => {
                let states = labels::grouped(rounded(states).into());
                format!("Searched more than {states} states so far.")
            }
        },
        Stage::Failed(why) => labels::sentence(why),
        Stage::Done(checked) => {
            let result = search.result().unwrap_or_default();
            let case = case.map_or_default(|case| format!(" {case}"));
            let more = if search.is_too_large() { " You can try a smaller case." } else { "" };
            format!("{result} {}{case}{more}", checked.report.covered)
        }
    }
}

pub(super) fn runs(dispatch: &Dispatch) -> Counterexamples {
    Counterexamples { url: use_address::of_link, play: play(dispatch) }
}

fn idle() -> Html {
    html! {
        <>
            <h2 class="answer">{ "Ask a question, and get a yes or a no" }</h2>
            <p>
                { "Play shows a single run. The model checker explores " }{ term("schedule", "every schedule") }
                { ": all orders of messages, log writes and timeouts, with a fault at any step." }
            </p>
            <p>
                { "If it finds a problem, you get a short run to replay. Otherwise the answer states the size and the faults \
                    that it covers. To set those yourself, open Advanced and press Start." }
            </p>
        </>
    }
}

/// The length of an answer above which a smaller font is used.
const LONG_ANSWER: usize = 120;

pub(super) fn answer(class: &'static str, shape: Icon, sentence: &str) -> Html {
    let long = (sentence.chars().count() > LONG_ANSWER).then_some("is-long");
    html! {
        <h2 class={classes!("answer", class)}>
            <span class="answer-mark">{ icon(shape) }</span>
            <span class={long}>{ sentence.to_owned() }</span>
        </h2>
    }
}

fn done(
    search: &SearchHandle,
    run: &Run,
    checked: &Checked,
    is_current: bool,
    smaller: Option<&SmallerCase>,
    dispatch: &Dispatch,
) -> Html {
    let report = &checked.report;

    let skips = search.state.searched.as_ref().is_some_and(|(_, settings)| settings.skip > 0);
    let is_partial = search.state.holds_for_less() || (skips && report.link.is_none());
    let defect = is_current.then(|| undetected_defect(run, checked)).flatten();
    // A level that keeps a weak promise is not simply safe.
    let is_pass = checked.verdict == Some(messages::Verdict::Pass);
    let is_weak_pass = is_pass
        && matches!(report.goal, Goal::Violated | Goal::Safety)
        && Promise::of(&run.trace.setup).is_some();
    let is_settled = is_current && !is_partial && !is_weak_pass && defect.is_none();
    let (class, shape) = if is_settled { headline_style(checked) } else { UNSETTLED };

    let runs = runs(dispatch);
    let table = verdict_table(checked, &runs);

    html! {
        <>
            { answer(class, shape, &checked.headline()) }
            { claims(&report.claims) }
            if let Some(defect) = defect {
                <p class="scope">{ defect }{ " To find the problem, change the faults, timing or goal in the form." }</p>
            }
            if !is_current {
                <p class="scope">{ "The form has changed since this check. Press Start to check again." }</p>
            }
            if is_pass && checked.scope == Scope::Single {
                <p class="about">
                    { "This was a single search, with only the faults that you chose. “Is it safe?” runs the full check." }
                </p>
            }
            { scope(&search.state) }
            { notes(checked, dispatch) }
            { smaller_cases(&search.state.cases, false, &runs) }
            { smaller.map(|case| offer(search, case)) }
            if let Some(link) = &report.link {
                { witness(search, checked, link, table, dispatch) }
            } else {
                { table }
            }
            <p class="covered about">{ &report.covered }</p>
        </>
    }
}

/// Renders the notes of a result. The caveat in the headline, and the script on one database, each
/// have a button.
fn notes(checked: &Checked, dispatch: &Dispatch) -> Html {
    let is_headline = |note: &NoteReport| Some(note) == checked.deciding_caveat.as_ref();
    let (featured, others): (Vec<_>, Vec<_>) = (checked.notes.iter().cloned())
        .partition(|note| is_headline(note) || note.kind == NoteKind::OneShard);

    let offer = |note: &NoteReport| {
        let (words, label) = if is_headline(note) {
            (note.why.as_ref()?, "Play the run")
        } else {
            (&note.sentence, "Open on one database")
        };
        let onclick = open_in_play(note.link.as_ref()?, dispatch);
        Some(html! {
            <>
                <p role="note">{ words }</p>
                <div class="actions"><button type="button" {onclick}>{ label }</button></div>
            </>
        })
    };
    html! { <>{ for featured.iter().filter_map(offer) }{ check_notes(&others, &runs(dispatch)) }</> }
}

/// Describes a known defect that lies outside the bounds of a passing search, which must then not
/// look like a pass.
fn undetected_defect(run: &Run, checked: &Checked) -> Option<String> {
    let report = &checked.report;
    let is_about_blocking = report.goal == Goal::Blocked;
    if report.result != SearchResult::None
        || checked.deciding_caveat.is_some()
        || !(is_about_blocking || matches!(report.goal, Goal::Safety | Goal::Violated))
    {
        return None;
    }

    let verdict = Verdict::at(&run.trace, run.end());
    if is_about_blocking {
        if matches!(verdict.blocking, Blocking::Blocked { .. }) {
            return Some(
                "The current run blocks, but it is outside the bounds of this check.".into(),
            );
        }
        let title = verdict.violated()?.title();
        return Some(format!(
            "The current run violates “{title}”, which this check does not look for."
        ));
    }

    if let Some(property) = verdict.violated() {
        let title = property.title();
        return Some(format!(
            "The current run violates “{title}”, but that run is outside the bounds of this check."
        ));
    }

    let scenario = run.scenario();
    scenario.protocol.makes_mistake(scenario.options).then(|| {
        "A known implementation mistake is enabled, but this check found no violation.".into()
    })
}

/// Renders the differences between the smaller case, if any, and the original query.
fn scope(search: &SearchState) -> Html {
    if search.changes.is_empty() {
        return html! {};
    }

    let words = match &search.stage {
        Stage::Done(_) if search.holds_for_less() => "This result applies only to a smaller case",
        Stage::Done(_) => "Searched a smaller case",
        _ => "Searching a smaller case",
    };
    html! { <p class="scope">{ format!("{words}, with {}.", search.differences()) }</p> }
}

/// Renders the offer to search a smaller case.
fn offer(search: &SearchHandle, case: &SmallerCase) -> Html {
    let onclick = {
        let (search, case) = (search.clone(), case.clone());
        Callback::from(move |_: MouseEvent| search.reduce(case.clone()))
    };
    html! {
        <div class="smaller-case">
            <button type="button" {onclick}>{ "Search a smaller case" }</button>
            <p class="about">{ format!("Repeats the search with {}.", differences(&case.changes)) }</p>
        </div>
    }
}
