//! The end of a run: its outcome, the cause, its fix or safeguard, and what to try next.

mod actions;
mod alternatives;
mod retry;
mod script;
mod terms;

use std::{rc::Rc, task::Poll};

use coordinator_engine::trace::Trace;
use coordinator_explain::story::{Alternatives, Cause, Ending, Explanation, Fix, Retry, Safeguard};
use coordinator_protocols::protocol::Decision;
use yew::prelude::*;

use crate::{
    hooks::{use_fix::use_fix, use_safeguard::use_safeguard, use_twins::use_twins},
    run::{
        model::{early_copy::EarlyCopy, labels, run::Run},
        store::{Dispatch, Move},
    },
    widgets::{rich_text::with_whole_amounts, twins, window::show_picture},
};
pub(super) use actions::leave;
use terms::Terms;

/// The styles, bundled with this code to keep them out of the first load.
const STYLE: &str = include_str!("conclusion.css");

/// The colour and the words for a kind of outcome.
pub(crate) struct Look {
    pub(crate) class: &'static str,
    /// The outcome of a run, such as `blocked`.
    pub(crate) word: &'static str,
    /// The result of a crash.
    pub(crate) prospect: Prospect,
    /// A symbol for places that are too narrow for a word.
    pub(crate) sign: &'static str,
}

/// The predicted result of a crash.
#[derive(Clone, Copy)]
pub(crate) enum Prospect {
    /// A verb that follows “Would”, such as `block`.
    Would(&'static str),
    /// A whole phrase.
    Is(&'static str),
}

impl Prospect {
    /// Returns the words in full, and for a narrow place.
    pub(crate) fn words(self) -> (String, &'static str) {
        match self {
            Self::Would(verb) => (format!("Would {verb}"), verb),
            Self::Is(phrase) => (phrase.into(), phrase),
        }
    }
}

impl Look {
    /// Returns the look of a run's own outcome. A store without locks can have an anomaly and still
    /// commit.
    pub(crate) fn of_run(run: &Run) -> Self {
        if run.explanation().model_limit().is_some() {
            return Self { word: "model limit", ..Self::of(run, Ending::Undecided) };
        }

        let Explanation { result, anomaly, .. } = run.explanation();
        let is_anomaly = anomaly.is_some() && *result != Ending::Violated;
        let result = if retry::completes(run) { Ending::Committed } else { *result };
        Self::of(run, if is_anomaly { Ending::Anomaly } else { result })
    }

    pub(crate) fn of(run: &Run, ending: Ending) -> Self {
        use Prospect::{Is, Would};
        let info = run.scenario().info();
        let is_saga = info.family.info().has_steps;
        let (class, word, prospect, sign) = match ending {
            Ending::Committed => (
                "commit",
                info.past_tense(Decision::Commit),
                Would(if is_saga { "complete" } else { "commit" }),
                "✓",
            ),
            Ending::Aborted => (
                "abort",
                info.past_tense(Decision::Abort),
                Would(if is_saga { "roll back" } else { "abort" }),
                "–",
            ),
            Ending::Blocked => ("blocked", "blocked", Would("block"), "!"),
            Ending::Holds => ("commit", "rules hold", Is("Rules hold"), "✓"),
            Ending::Violated if run.is_design() => {
                ("violation", "rule broken", Is("Rule broken"), "✕")
            }
            Ending::Violated => ("violation", "went wrong", Would("go wrong"), "✕"),
            Ending::Anomaly => ("violation", "anomaly", Would("go wrong"), "✕"),
            Ending::Parked => ("doubt", "parked", Would("park"), "?"),
            Ending::Undecided => ("doubt", "unfinished", Would("not finish"), "?"),
            Ending::ReadOnly => ("abort", "read-only", Is("Read-only"), "–"),
            Ending::Mixed => ("abort", "finished", Is("Mixed"), "±"),
            _ => ("doubt", "unknown", Is("Unknown"), "?"),
        };
        Self { class, word, prospect, sign }
    }
}

/// The next actions that a conclusion offers.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) enum Offer {
    #[default]
    Nothing,
    /// Playback from the start, and all repairs.
    Replay,
    /// The fix, with a link that opens it in Play. This needs no worker.
    Fix,
    /// A retry, the fix or the safeguard, repairs, a first fault, another protocol and the lesson.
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
    /// Whether the conclusion stands under the picture, as in Play's narrow layout.
    #[prop_or_default]
    pub(crate) narrow: bool,
    /// Whether the tag is left out, because the page shows it elsewhere.
    #[prop_or_default]
    pub(crate) untagged: bool,
    /// Shows a line of the run's source, if that is on the page.
    #[prop_or_default]
    pub(crate) on_line: Option<Callback<u32>>,
}

/// Renders the outcome of a run, its cause, its fix or safeguard, and the next actions.
#[component]
pub(crate) fn Conclusion(props: &ConclusionProps) -> Html {
    let ConclusionProps { run, offer, folded, narrow, .. } = props;
    let offers_everything = *offer == Offer::Everything;
    let alternatives = use_analysis(run, *offer != Offer::Nothing, Alternatives::of);
    let retry = use_analysis(run, offers_everything, Retry::of);

    let search = use_safeguard(run, offers_everything);
    let safeguard = search.output().and_then(Option::as_ref);

    // A fixed run can still be blocked. It then shows what the fix saved, rather than another fix.
    // The fix for a store without locks is one of the alternatives.
    let offers_fix = offers_everything || *offer == Offer::Fix;
    let fix_search = use_fix(run, offers_fix && safeguard.is_none() && alternatives.is_none());
    let fix = match &fix_search {
        Poll::Ready(found) => found.as_deref(),
        Poll::Pending => None,
    };

    let warning = use_analysis(run, offers_everything, remark);
    let question = match use_twins(run, offers_everything) {
        Poll::Ready(Some(pair)) => twins::question(&pair, &props.dispatch),
        _ => html! {},
    };

    let explanation = run.explanation();
    let class = Look::of_run(run).class;
    let tag = if props.untagged { Html::default() } else { outcome_tag(run) };
    let terms = Terms::new(run, *offer == Offer::Fix);

    let (mut asides, events): (Vec<_>, Vec<_>) =
        explanation.cause.iter().partition(|cause| cause.is_counterfactual());
    // One replay is enough to think about, and that of a mistake's fix says more.
    let has_levels = explanation.anomaly.is_some() && alternatives.is_some();
    let fixes_mistake = fix.is_some_and(|fix| fix.variant().is_none());
    if has_levels || fixes_mistake {
        asides.clear();
    }

    let causes: Html = events.into_iter().map(|event| cause(event, props, &terms)).collect();
    let reasons = html! {
        <>
            // Chromium misnumbers a list that gains items at its start, so each run gets a new one.
            <ol key={run.digest}>{ causes }</ol>
            for aside in asides { <p class="about">{ &aside.sentence }</p> }
            if let Some(fix) = fix {
                { fix_section(props, fix, &terms) }
            } else if let Some(safeguard) = safeguard {
                <div class="conclusion-fix">
                    <b>{ "What saved it" }</b>
                    <p class="conclusion-safeguard">{ terms.explained(&safeguard.sentence) }</p>
                </div>
            } else if let Some(warning) = &*warning {
                <p class="conclusion-remark" role="note">{ terms.explained(warning) }</p>
            }
            if let Some(all) = &*alternatives {
                { alternatives::section(props, all) }
            }
        </>
    };

    let is_pending = search.is_running() || fix_search.is_pending();
    let class = classes!(
        "conclusion",
        format!("is-{class}"),
        folded.then_some("is-folded"),
        narrow.then_some("is-stacked"),
        is_pending.then_some("is-pending")
    );

    let outcome = with_whole_amounts(&explanation.outcome);
    let fix = if fix_search.is_pending() { Poll::Pending } else { Poll::Ready(fix) };
    let actions =
        actions::actions(props, fix, safeguard, (*alternatives).as_ref(), (*retry).as_ref());
    // The home page has nothing to explain, so its invitation to break the run comes first.
    let (invitation, actions) =
        if *narrow && run.is_home() { (Some(actions), None) } else { (None, Some(actions)) };

    html! {
        <div {class} role="group" aria-label="Outcome">
            <style>{ STYLE }</style>
            if *folded {
                <details>
                    <summary>{ tag }{ " " }<b>{ outcome }</b>{ " " }<u>{ "Why?" }</u></summary>
                    { reasons }
                </details>
                { script::remarks(props) }
            } else {
                <div class="conclusion-verdict">{ tag }{ " " }<p class="conclusion-outcome">{ outcome }</p></div>
                { invitation }
                { script::remarks(props) }
                <div class="conclusion-reasons">{ reasons }</div>
            }
            { question }
            { actions }
        </div>
    }
}

/// Warns of a mistake that has done no harm yet, and of a copy that came too early to do any.
fn remark(trace: &Trace) -> Option<String> {
    let early = EarlyCopy::of(trace).map(|copy| copy.sentence);
    Safeguard::observed(trace).into_iter().chain(early).reduce(|all, next| format!("{all} {next}"))
}

/// Renders the outcome of a run as a coloured word.
pub(crate) fn outcome_tag(run: &Run) -> Html {
    let Look { class, word, .. } = Look::of_run(run);
    let word = run.explanation().anomaly_label().unwrap_or_else(|| labels::capitalized(word));
    html! { <span class={classes!("tag", class)}>{ word }</span> }
}

/// Returns what `analyse` finds in a run, if it is wanted. It is computed once for each run.
#[hook]
fn use_analysis<T: 'static>(
    run: &Rc<Run>,
    is_wanted: bool,
    analyse: fn(&Trace) -> Option<T>,
) -> Rc<Option<T>> {
    let dependencies = (run.clone(), is_wanted);
    use_memo(dependencies, |_| if is_wanted { analyse(&run.trace) } else { None })
}

/// Renders the two rules of a fix, and what its replay shows.
fn fix_section(
    ConclusionProps { run, offer, .. }: &ConclusionProps,
    fix: &Fix,
    terms: &Terms,
) -> Html {
    // Blocking is the known price of 2PC rather than a wrong rule. Its button already names the
    // alternative.
    let is_2pc = run.scenario().info().id == "2pc";
    if is_2pc && fix.variant().is_some() && run.explanation().result == Ending::Blocked {
        return html! {};
    }

    html! {
        <div class="conclusion-fix">
            <b>{ fix.variant().map_or_else(|| "The fix".into(), |name| format!("The fix: {name}")) }</b>
            <div class="conclusion-rules">
                <p><b>{ "Wrong: " }</b>{ terms.explained(&fix.wrong) }</p>
                <p><b>{ "Right: " }</b>{ terms.explained(&fix.right) }</p>
            </div>
            <p class="about">{ &fix.sentence }</p>
            if *offer == Offer::Fix {
                { actions::link_to(run, fix) }
            }
        </div>
    }
}

fn cause(cause: &Cause, props: &ConclusionProps, terms: &Terms) -> Html {
    let line = cause.line.zip(props.on_line.clone());
    // The player hides step numbers by default, so only the accessible name has one.
    let (place, label) = match &line {
        Some((line, _)) => (format!("Line {line}"), None),
        None => ("Show".into(), Some(format!("Show step {}", cause.step))),
    };

    let dispatch = props.dispatch.clone();
    let step = cause.step;
    let onclick = move |_| {
        dispatch.dispatch(Move::Seek(step));
        show_picture();
        if let Some((line, on_line)) = &line {
            on_line.emit(*line);
        }
    };

    let sentence = terms.explained(&cause.sentence);
    html! {
        <li>
            if cause.is_harmful() {
                <b>{ sentence }</b>
                if let Some(allowed) = &props.run.explanation().allowed { { " " }{ terms.explained(allowed) } }
            } else {
                { sentence }
            }
            { " " }<button type="button" class="plain" aria-label={label} {onclick}>{ place }</button>
        </li>
    }
}
