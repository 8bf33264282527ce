//! The end of a run: its outcome, the cause, and what to try next.

use std::rc::Rc;

use coordinator_core::{
    protocol::Decision,
    scenario::{FIRST, Fault, Link},
    story::{Cause, Ending},
};
use yew::prelude::*;

use crate::{
    platform::{focus, media::reduced_motion},
    routes,
    run::{
        model::{labels, next_actions, run::Run},
        store::{Action, Dispatch},
    },
};

/// The styles, bundled with this code to keep them out of the first load.
const STYLE: &str = include_str!("conclusion.css");

/// The colour and the words for a kind of outcome.
pub(crate) struct Look {
    pub(crate) class: &'static str,
    /// The outcome of a run, such as `blocked`.
    pub(crate) word: &'static str,
    /// The result of a crash, such as `Would block`.
    pub(crate) verb: &'static str,
    /// A symbol for places that are too narrow for a word.
    pub(crate) sign: &'static str,
}

impl Look {
    pub(crate) fn of(run: &Run, ending: Ending) -> Self {
        let info = run.scenario().info();
        let saga = info.family.info().has_steps;
        let (class, word, verb, sign) = match ending {
            Ending::Committed => (
                "commit",
                info.past_tense(Decision::Commit),
                if saga { "Would complete" } else { "Would commit" },
                "✓",
            ),
            Ending::Aborted => (
                "abort",
                info.past_tense(Decision::Abort),
                if saga { "Would roll back" } else { "Would abort" },
                "–",
            ),
            Ending::Blocked => ("blocked", "blocked", "Would block", "!"),
            Ending::Violated => ("violation", "went wrong", "Would go wrong", "✕"),
            Ending::Parked => ("doubt", "parked", "Would park", "?"),
            Ending::Undecided => ("doubt", "unfinished", "Would not finish", "?"),
            Ending::ReadOnly => ("abort", "read-only", "Read-only", "–"),
            Ending::Mixed => ("abort", "finished", "Mixed", "±"),
            _ => ("doubt", "unknown", "Unknown", "?"),
        };
        Self { class, word, verb, sign }
    }
}

/// The next actions that a conclusion offers.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) enum Offer {
    #[default]
    Nothing,
    /// Playback from the start, and all repairs.
    Replay,
    /// Repairs, a first fault, another protocol and the lesson.
    Everything,
}

#[derive(Clone, PartialEq, Properties)]
pub(crate) struct ConclusionProps {
    pub(crate) run: Rc<Run>,
    pub(crate) dispatch: Dispatch,
    #[prop_or_default]
    pub(crate) offer: Offer,
    /// Whether the cause is hidden until the user asks for it.
    #[prop_or_default]
    pub(crate) folded: bool,
    /// Shows a line of the run's source, if that is on the page.
    #[prop_or_default]
    pub(crate) on_line: Option<Callback<u32>>,
}

/// Renders the outcome of a run, its cause, and the next actions.
#[component]
pub(crate) fn Conclusion(props: &ConclusionProps) -> Html {
    let explanation = props.run.explanation();
    let Look { class, word, .. } = Look::of(&props.run, explanation.result);
    let tag = html! { <span class={classes!("tag", class)}>{ labels::capitalized(word) }</span> };
    let (asides, events): (Vec<_>, Vec<_>) =
        explanation.cause.iter().partition(|it| it.is_counterfactual());
    let causes = html! {
        <>
            <ol>{ for events.into_iter().map(|it| cause(it, props)) }</ol>
            for aside in asides { <p class="about">{ &aside.sentence }</p> }
        </>
    };
    html! {
        <div class={classes!("conclusion", format!("is-{class}"), props.folded.then_some("is-folded"))} role="group" aria-label="Outcome">
            <style>{ STYLE }</style>
            if props.folded {
                <details>
                    <summary>{ tag }{ " " }<b>{ &explanation.outcome }</b>{ " " }<u>{ "Why?" }</u></summary>
                    { causes }
                </details>
            } else {
                { tag }
                <p class="conclusion-outcome">{ &explanation.outcome }</p>
                { causes }
            }
            { actions(props) }
        </div>
    }
}

/// Renders only the outcome, for a screen without controls.
pub(crate) fn outcome(run: &Run) -> Html {
    let explanation = run.explanation();
    html! { <p class={classes!("tag", "ending", Look::of(run, explanation.result).class)}>{ &explanation.outcome }</p> }
}

fn cause(cause: &Cause, props: &ConclusionProps) -> Html {
    let line = cause.line.zip(props.on_line.clone());
    // The player hides step numbers by default, so only the accessible name has one.
    let label = line.is_none().then(|| format!("Show step {}", cause.step));
    let place = line.as_ref().map_or_else(|| "Show".into(), |(line, _)| format!("Line {line}"));
    let (dispatch, step) = (props.dispatch.clone(), cause.step);
    let onclick = move |_| {
        dispatch.dispatch(Action::Seek(step));
        if let Some((line, on_line)) = &line {
            on_line.emit(*line);
        }
    };
    html! { <li>{ &cause.sentence }{ " " }<button type="button" class="plain" aria-label={label} {onclick}>{ place }</button></li> }
}

fn actions(ConclusionProps { run, dispatch, offer, .. }: &ConclusionProps) -> Html {
    if *offer == Offer::Nothing {
        return html! {};
    }
    let play = !reduced_motion();
    let mut all: Vec<_> = next_actions::repairs_at(run, run.end())
        .into_iter()
        .map(|(label, fault)| (label, Action::InjectAt { cursor: run.end(), fault, play }))
        .collect();
    if *offer == Offer::Replay {
        let link = Link::new(run.scenario().clone()).into();
        all.insert(0, ("Watch this run".into(), Action::Open { link, play }));
    }
    let mut lesson = None;
    if *offer == Offer::Everything {
        all.extend(next_actions::first_crash(run).map(|(id, cursor)| {
            let label = format!("Now crash {}", run.trace.setup.display_name(id));
            (label, Action::InjectAt { cursor, fault: Fault::Crash(id), play })
        }));
        let other = next_actions::in_another_protocol(run);
        all.extend(
            other.map(|(label, run)| (label, Action::Open { link: Link::new(run).into(), play })),
        );
        // The first run's lesson is the start of the course, which the page already links to.
        let is_first = run.entry.is_some_and(|it| it.id == FIRST.id);
        lesson = if is_first {
            Some(("Check your own saga", routes::saga::home()))
        } else if routes::lab::is_workflow(run.scenario()) {
            let url = routes::lab::of(&Link::new(run.scenario().clone()));
            url.map(|url| ("Open the findings", url))
        } else {
            next_actions::lesson(run).map(|url| ("Open the lesson", url))
        };
    }
    let button = |(nth, (label, action)): (usize, (String, Action))| {
        let dispatch = dispatch.clone();
        let onclick = move |event: MouseEvent| {
            // The conclusion is about to be removed, so move the focus to the player that it belongs to.
            let player = event.target_unchecked_into::<web_sys::Element>().closest(".player, body");
            let button =
                player.ok().flatten().and_then(|it| it.query_selector(".play-button").ok()?);
            button.inspect(|it| _ = focus::give(it));
            dispatch.dispatch(action.clone());
        };
        html! { <button type="button" class={(nth == 0).then_some("primary")} {onclick}>{ label }</button> }
    };
    html! {
        <div class="actions">
            { for all.into_iter().enumerate().map(button) }
            if let Some((words, href)) = lesson {
                <a {href}>{ words }</a>
            }
        </div>
    }
}
