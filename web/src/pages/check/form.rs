//! The form of a model check: goal, fault budget, timing, and the protocol.

use std::rc::Rc;

use coordinator_engine::{
    explore::{Goal, Grain, Scope, SearchSettings, Timing},
    fault::{BUDGET_KINDS, Budget, BudgetInfo},
    registry::ProtocolId,
    scenario::Draft,
};
use coordinator_protocols::num::bounded;
use wasm_bindgen::JsCast;
use web_sys::HtmlInputElement;
use yew::prelude::*;

use super::{advanced::Advanced, shards::use_default_shards};
use crate::{
    hooks::use_goal_words::{GoalWords, use_goal_words},
    platform::worker::WorkerHandle,
    routes::variants::offered,
    run::{
        model::{labels, run::Run},
        store::{Dispatch, ViewChange},
    },
    widgets::{
        controls::{
            choices::{Choices, Wrong, use_wrong},
            field::{NumberInput, SelectField, field, number_field},
            term::term,
            text_field::{Submitted, TextField, TextKind},
        },
        panels::setup::{options, participants, variant, votes},
    },
};

/// Switches to the first variant of `protocol`, discarding the previous options. A new script
/// starts on one shard.
fn in_first_variant(draft: &Draft, protocol: ProtocolId) -> Draft {
    let mut carried = draft.carried_to(protocol);
    if protocol.info().script.is_some() && draft.info().script.is_none() {
        carried.votes.truncate(1);
    }
    let first = offered(protocol.info()).next();
    let options = first.map_or(carried.options, |variant| protocol.info().options_of(variant));
    Draft { options, ..carried }
}

/// The properties of a [`CheckForm`].
#[derive(Clone, PartialEq, Properties)]
pub(crate) struct CheckFormProps {
    /// The run that supplies the protocol, options and votes.
    pub(crate) run: Rc<Run>,
    /// The settings.
    pub(crate) settings: SearchSettings,
    /// Whether the advanced settings are shown.
    pub(crate) advanced_open: UseStateHandle<bool>,
    /// The run's link code, without interventions.
    pub(crate) code: Rc<String>,
    /// Parses goals that are expressions.
    pub(crate) worker: WorkerHandle,
    /// The action dispatcher.
    pub(crate) dispatch: Dispatch,
}

/// Renders the search form.
#[component]
pub(crate) fn CheckForm(props: &CheckFormProps) -> Html {
    let CheckFormProps { run, settings, code, worker, dispatch, .. } = props;
    let (wrong, say) = use_wrong((run.clone(), Some(settings.clone())));
    let words = use_goal_words(worker, code, settings);
    let choices = use_default_shards(Choices::new(run, (wrong.clone(), say.clone()), dispatch));

    let is_unbounded = settings.budget.unbounded;
    let is_offered =
        |goal: &Goal| !is_unbounded || matches!(goal, Goal::Safety | Goal::Expression(_));
    let goals = Goal::offered(run.scenario().info()).into_iter().filter(is_offered).collect();
    let settings = settings.clone();
    let ask = Asking { settings, goals, dispatch: dispatch.clone(), wrong, say };

    html! {
        <form class="setup" onsubmit={|event: SubmitEvent| event.prevent_default()}>
            <section>
                <h2>{ "Protocol" }</h2>
                { variant(&choices, in_first_variant) }
                { participants(&choices) }
            </section>
            <Advanced open={props.advanced_open.clone()}>
                <section>{ searched_votes(&ask, &choices) }</section>
                { query_section(&ask, words) }
                { faults(&ask) }
                if !is_unbounded {
                    { schedules(&ask) }
                }
                <section>
                    <h2>{ format!("{} options", run.protocol()) }</h2>
                    { options(&choices) }
                </section>
            </Advanced>
        </form>
    }
}

/// The settings that the form edits, and the means to change them or report invalid input.
struct Asking {
    settings: SearchSettings,
    /// The named goals that apply to the protocol.
    goals: Vec<Goal>,
    dispatch: Dispatch,
    wrong: Option<Wrong>,
    say: Callback<Option<Wrong>>,
}

impl Asking {
    /// Returns a callback that applies a control's value to the settings.
    fn edit<T: 'static>(&self, change: impl Fn(&mut SearchSettings, T) + 'static) -> Callback<T> {
        let (settings, dispatch) = (self.settings.clone(), self.dispatch.clone());
        Callback::from(move |value| {
            let mut settings = SearchSettings { scope: Scope::Single, ..settings.clone() };
            change(&mut settings, value);
            dispatch.dispatch(ViewChange::Ask(settings));
        })
    }

    /// Returns the error of the control `id`, if its input is invalid.
    fn error_at(&self, id: &str) -> Option<AttrValue> {
        let wrong = self.wrong.as_ref().filter(|wrong| wrong.control == id);
        wrong.map(|wrong| wrong.why.clone())
    }

    /// Renders a number field with a label and description.
    fn number(
        &self,
        (id, name, about): (&'static str, impl Into<AttrValue>, &'static str),
        value: u32,
        bounds: (u32, u32),
        change: impl Fn(&mut SearchSettings, u32) + 'static,
    ) -> Html {
        let (edit, say) = (self.edit(change), self.say.clone());
        let onchange = Callback::from(move |number: Result<u32, String>| match number {
            Ok(number) => edit.emit(number),
            Err(why) => {
                say.emit(Some(Wrong { control: id.into(), why: labels::sentence(&why).into() }));
            }
        });

        let error = self.error_at(id);
        field((id, name), about, error, number_field(id, value, bounds, onchange))
    }

    /// Renders a choice between the values in `all`.
    fn choice<T: Copy + PartialEq + 'static, const N: usize>(
        &self,
        id: &'static str,
        value: T,
        all: [(T, &'static str); N],
        change: impl Fn(&mut SearchSettings, T) + 'static,
    ) -> Html {
        let chosen = all.iter().position(|(one, _)| *one == value).unwrap_or(0);
        let choices: Vec<_> = all.iter().map(|(_, name)| AttrValue::from(*name)).collect();
        let onchange =
            self.edit(move |settings, place: usize| change(settings, all[place.min(N - 1)].0));
        html! { <SelectField {id} {choices} {chosen} {onchange} /> }
    }

    /// Renders a checkbox. Its glossary link is separate, so that clicking the label only toggles
    /// it.
    fn tick(
        &self,
        (id, words): (&'static str, impl Into<AttrValue>),
        hint: Html,
        is_checked: bool,
        change: impl Fn(&mut SearchSettings, bool) + 'static,
    ) -> Html {
        let onchange = self.edit(change).reform(|event: Event| {
            let input =
                event.target().and_then(|target| target.dyn_into::<HtmlInputElement>().ok());
            input.is_some_and(|input| input.checked())
        });

        html! {
            <div class="tick">
                <label for={id}>
                    <input type="checkbox" {id} checked={is_checked} {onchange} />
                    <span>{ Into::<AttrValue>::into(words) }</span>
                </label>
                <small>{ hint }</small>
            </div>
        }
    }
}

/// Chooses between all votes and the run's own, which can then be edited.
fn searched_votes(ask: &Asking, choices: &Choices) -> Html {
    let all_votes = ask.settings.budget.all_votes;
    let scopes = [(true, "every combination"), (false, "this run’s votes")];
    html! {
        <>
            { field(("votes", "Votes"), "The votes that the search tries (for a saga, the step results)", None,
                ask.choice("votes", all_votes, scopes, |settings, all_votes| settings.budget.all_votes = all_votes)) }
            if !all_votes {
                { votes(choices) }
            }
        </>
    }
}

/// The initial goal expression, which is valid for every protocol.
const FIRST_EXPRESSION: &str = "decided(commit) and down";

/// Renders the goal selector: the named goals, followed by a custom expression.
fn goals(ask: &Asking) -> Html {
    let goals = ask.goals.clone();
    let place = goals.iter().position(|goal| *goal == ask.settings.goal);
    let chosen = place.unwrap_or(goals.len());
    let names = goals.iter().map(|goal| goal.name().into());
    let expression =
        (!ask.settings.budget.unbounded || place.is_none()).then(|| "an expression".into());
    let choices: Vec<AttrValue> = names.chain(expression).collect();

    let onchange = ask.edit(move |settings, place: usize| {
        let first = || Goal::of_text(FIRST_EXPRESSION);
        settings.goal = goals.get(place).cloned().unwrap_or_else(first);
    });
    html! { <SelectField id="goal" {choices} {chosen} {onchange} /> }
}

/// Renders the expression field with its description or error.
fn expression(ask: &Asking, words: Option<GoalWords>) -> Html {
    let text = match &ask.settings.goal {
        goal @ Goal::Expression(text) if !ask.goals.contains(goal) => text,
        _ => return html! {},
    };

    let edit = ask.edit(|settings, text: String| settings.goal = Goal::of_text(&text));
    let onsubmit = edit.reform(Submitted::accept);
    let (description, error) = match words {
        None => (None, None),
        Some(Err(_)) if text.is_empty() => {
            (None, Some(format!("Enter an expression, such as `{FIRST_EXPRESSION}`.").into()))
        }
        Some(Ok(description)) => (Some(description), None),
        Some(Err(why)) => (None, Some(labels::sentence(&why).into())),
    };
    let control = html! { <TextField id="expression" kind={TextKind::Expression} value={text.to_string()} {onsubmit} /> };

    html! {
        <>
            { field(("expression", "Expression"),
                "Combine conditions using and, or, not and parentheses. Example: blocked(p1) and up(C)",
                error, control) }
            if let Some(description) = description {
                <p class="about">{ format!("Looks for a state in which {description}.") }</p>
            }
        </>
    }
}

fn query_section(ask: &Asking, words: Option<GoalWords>) -> Html {
    let SearchSettings { states, refusals, .. } = ask.settings;
    let is_changed = states.is_some() || refusals.is_some();
    html! {
        <section>
            <h2>{ term("goal", "Query") }</h2>
            { field(("goal", "Goal"), "What the search looks for", None,
                goals(ask)) }
            { expression(ask, words) }
            { ask.number(("memory", "Memory limit (MiB)", "The search stops when it reaches this limit"),
                ask.settings.memory, SearchSettings::MEMORY, |settings, memory| settings.memory = memory) }
            <details class="more-faults">
                <summary>{ if is_changed { "More search options (changed)" } else { "More search options" } }</summary>
                { optional_number(ask, ("states", "State limit", "The maximum number of states of each search"), states) }
                // This page checks no programs. Refusals from a URL are shown, so that they can be cleared.
                if let Some(refusals) = refusals {
                    { optional_number(ask, ("refusals", "Refusals", "The number of times that a program's work is refused before it succeeds"), Some(refusals.into())) }
                }
            </details>
        </section>
    }
}

/// Renders the field of a setting that is empty by default.
fn optional_number(
    ask: &Asking,
    (id, name, about): (&'static str, &'static str, &'static str),
    value: Option<u32>,
) -> Html {
    let (dispatch, say, settings) = (ask.dispatch.clone(), ask.say.clone(), ask.settings.clone());
    let onchange = Callback::from(move |event: Event| {
        let text = event.target_unchecked_into::<HtmlInputElement>().value();
        let mut settings = settings.clone();
        let why =
            settings.set(id, text.trim()).err().map(|it| labels::sentence(&it.why.to_string()));
        if why.is_none() {
            dispatch.dispatch(ViewChange::Ask(settings));
        }
        say.emit(why.map(|why| Wrong { control: id.into(), why: why.into() }));
    });

    let value = value.map_or_default(|value| value.to_string());
    let input = html! { <NumberInput {id} {value} min="0" {onchange} /> };
    field((id, name), about, ask.error_at(id), input)
}

/// Returns the kinds of fault that are shown by default, which an unbounded check always includes,
/// and the others.
fn usual_and_rare() -> (Vec<BudgetInfo>, Vec<BudgetInfo>) {
    let included = Budget { unbounded: true, ..Budget::NONE }.with_counts();
    BUDGET_KINDS.iter().partition(|info| included.count(info.kind) > 0)
}

fn faults(ask: &Asking) -> Html {
    let is_unbounded = ask.settings.budget.unbounded;
    let set_unbounded = |settings: &mut SearchSettings, is_checked| {
        settings.budget.unbounded = is_checked;
        if is_checked {
            settings.goal = Goal::Safety;
        }
    };

    html! {
        <section>
            <h2>{ term("fault-budget", "Fault budget") }</h2>
            { ask.tick(("unbounded", "Any number of faults (safety only)"), html! {}, is_unbounded, set_unbounded) }
            if is_unbounded { { unbounded_faults(ask) } } else { { counted_faults(ask) } }
        </section>
    }
}

/// Renders the faults of an unbounded check, in which each of the less common kinds is either
/// unlimited or absent.
fn unbounded_faults(ask: &Asking) -> Html {
    let budget = &ask.settings.budget;
    let kind = |&info: &BudgetInfo| {
        let words = (info.id, format!("Any number of {}", info.many));
        ask.tick(words, html! {}, budget.count(info.kind) > 0, move |settings, is_checked| {
            if let Some(count) = settings.budget.count_mut(info.kind) {
                *count = is_checked.into();
            }
        })
    };

    let rare = usual_and_rare().1;
    html! {
        <>
            <p class="about">
                { "The check covers any number of crashes, recoveries, lost and duplicated messages, partitions and \
                    timeouts, with asynchronous timing. It does not check whether a process can be blocked." }
            </p>
            <details class="more-faults">
                <summary>{ labels::more_faults(budget, &rare) }</summary>
                { for rare.iter().map(kind) }
            </details>
        </>
    }
}

fn counted_faults(ask: &Asking) -> Html {
    let count = |&info: &BudgetInfo| {
        let value = ask.settings.budget.count(info.kind);
        let words = (info.id, labels::capitalized(info.many), info.about);
        let bounds = (0, SearchSettings::MOST_FAULTS.into());
        ask.number(words, value.into(), bounds, move |settings, number| {
            if let Some(count) = settings.budget.count_mut(info.kind) {
                *count = bounded(number);
            }
        })
    };

    let (usual, rare) = usual_and_rare();
    html! {
        <>
            <div class="counts">{ for usual.iter().map(&count) }</div>
            <details class="more-faults">
                <summary>{ labels::more_faults(&ask.settings.budget, &rare) }</summary>
                <div class="counts">{ for rare.iter().map(&count) }</div>
                { ask.tick(("partial-cuts", "Partial partitions"),
                    html! { <>{ term("network-partition", "partitions") }{ " may be one-way, and may overlap" }</> },
                    ask.settings.budget.partial_cuts, |settings, is_checked| settings.budget.partial_cuts = is_checked) }
            </details>
            { ask.tick(("total-failure", "All processes may be down at once"), term("total-failure", "total failure"),
                ask.settings.budget.total_failure, |settings, is_checked| settings.budget.total_failure = is_checked) }
        </>
    }
}

fn schedules(ask: &Asking) -> Html {
    let SearchSettings { budget, timing, grain, symmetry, .. } = ask.settings.clone();
    let timings = [(Timing::Synchronous, "synchronous"), (Timing::Asynchronous, "asynchronous")];
    let grains = [(Grain::Effect, "at any write or send"), (Grain::Step, "only between inputs")];
    let timeouts: [(Option<u8>, &str); 6] = [
        (None, "any number"),
        (Some(0), "0"),
        (Some(1), "1"),
        (Some(2), "2"),
        (Some(3), "3"),
        (Some(4), "4"),
    ];

    html! {
        <section>
            <h2>{ term("schedule", "Schedules") }</h2>
            { field(("timing", "Timing"), "When timers may fire", None,
                ask.choice("timing", timing, timings, |settings, timing| settings.timing = timing)) }
            <p class="about">
                { match timing {
                    Timing::Synchronous => {
                        "A timer fires only when the expected message can no longer arrive: \
                         the sender is down or unreachable, and nothing is in flight."
                    }
                    Timing::Asynchronous => {
                        "A running timer may fire at any moment, so a slow process \
                         is indistinguishable from a crashed one."
                    }
                } }
            </p>
            { field(("timeouts", "Timeouts"), "How many timers may fire", None,
                ask.choice("timeouts", budget.timeouts, timeouts, |settings, timeouts| {
                    settings.budget.timeouts = timeouts;
                })) }
            { field(("grain", "Crash granularity"), "The points at which a process may crash", None,
                ask.choice("grain", grain, grains, |settings, grain| settings.grain = grain)) }
            { ask.tick(("symmetry", "Symmetry reduction"),
                html! { <>{ term("symmetry-reduction", "treats identical participants as interchangeable") }
                    { "; unavailable when checking for blocking" }</> }, symmetry,
                |settings, is_checked| settings.symmetry = is_checked) }
        </section>
    }
}
