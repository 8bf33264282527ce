//! The form that starts the full check of the program, or a single search with chosen faults.

use std::rc::Rc;

use coordinator_engine::{
    explore::{Budget, Condition, Goal, MAX_PROCESSES, SearchSettings, Timing},
    fault::{BUDGET_KINDS, BudgetInfo},
    scenario::Scenario,
};
use coordinator_protocols::num::bounded;
use coordinator_worker::messages::Request;
use yew::prelude::*;

use super::defaults::first_search;
use crate::{
    hooks::use_job::JobHandle,
    run::model::{labels, search_state::supported},
    widgets::{controls::field::SelectField, system_row::size_field},
};

/// The maximum number of faults of each kind.
const MAX_FAULTS: u8 = 3;
/// The timing models and their labels.
const TIMINGS: [(Timing, &str); 2] =
    [(Timing::Synchronous, "synchronous"), (Timing::Asynchronous, "asynchronous")];

/// The settings of a single search, as a form edits them.
pub(crate) struct Form<'a> {
    pub(crate) settings: &'a SearchSettings,
    /// A run of the protocol, which determines the goals and the sizes on offer.
    pub(crate) run: &'a Scenario,
    pub(crate) on_change: Callback<SearchSettings>,
    /// Starts the single search, or is `None` if that is not possible now.
    pub(crate) on_search: Option<Callback<MouseEvent>>,
    /// The number of participants, which runs and checks share.
    pub(crate) size: u8,
    pub(crate) on_resize: Callback<u8>,
    /// Shows why a typed size was refused.
    pub(crate) on_error: Callback<Rc<str>>,
}

/// Renders the `button` that submits the form, the size, and the folded single search.
pub(crate) fn form(fields: &Form<'_>, onsubmit: Callback<SubmitEvent>, button: Html) -> Html {
    let is_unbounded = fields.settings.budget.unbounded;
    // An unbounded check always includes some kinds, so they need no field.
    let included = Budget { unbounded: is_unbounded, ..Budget::NONE }.with_counts();
    let kinds = BUDGET_KINDS.iter().filter(|info| included.count(info.kind) == 0);

    html! {
        <form {onsubmit}>
            { button }
            { size(fields) }
            <Fold has_choices={*fields.settings != first_search()}>
                <div>
                    { goal(fields) }
                    { switch(fields, UNBOUNDED_SWITCH) }
                    if is_unbounded {
                        <p class="asked any-faults about">
                            { "Any number of crashes, recoveries, lost and duplicated messages, partitions and timeouts" }
                        </p>
                    } else {
                        { timing(fields) }
                    }
                    <>{ for kinds.map(|info| faults(fields, info)) }</>
                    if !is_unbounded { { for SWITCHES.map(|it| switch(fields, it)) } }
                    <button type="button" disabled={fields.on_search.is_none()} onclick={fields.on_search.clone()}>
                        { "Search with these faults" }
                    </button>
                </div>
            </Fold>
        </form>
    }
}

#[derive(PartialEq, Properties)]
struct FoldProps {
    /// Whether the settings differ from the defaults.
    has_choices: bool,
    children: Html,
}

/// Folds the single search. It opens to show the settings of a link or an earlier visit, and only
/// the user closes it.
#[component]
fn Fold(props: &FoldProps) -> Html {
    let had_choices = use_mut_ref(|| false);
    *had_choices.borrow_mut() |= props.has_choices;
    let open = *had_choices.borrow();
    html! {
        <details class="more" {open}>
            <summary>{ "Choose the faults" }</summary>
            { props.children.clone() }
        </details>
    }
}

/// Returns a submit handler that starts or stops the job.
pub(crate) fn on_submit<R: Request>(
    request: Option<&R>,
    job: &JobHandle<R>,
) -> Callback<SubmitEvent> {
    let (request, job) = (request.cloned(), job.clone());
    Callback::from(move |event: SubmitEvent| {
        event.prevent_default();
        match &request {
            _ if job.job.is_running() => job.stop(),
            Some(request) => job.start(request),
            None => {}
        }
    })
}

/// Renders the progress of a grade beside its button, because the verdict below may be out of view.
pub(crate) fn grade_progress(words: Option<Html>) -> Html {
    html! { <div class="grade-progress" aria-live="polite">{ words }</div> }
}

/// Renders the button that starts or stops the job.
pub(crate) fn start_button<R: Request>(request: Option<&R>, job: &JobHandle<R>) -> Html {
    let is_running = job.job.is_running();
    html! {
        <button type="submit" class={(!is_running).then_some("primary")} disabled={!is_running && request.is_none()}>
            { if is_running { "Stop" } else { "Check" } }
        </button>
    }
}

/// Renders the number of participants.
fn size(fields: &Form<'_>) -> Html {
    let noun = fields.run.info().family.info().participant;
    let Form { size, run, on_resize, on_error, .. } = fields;
    let (least, most) = searchable_sizes(run);
    // A link may have a larger size, which the user must be able to step down from.
    let sizes = (least, most.max(size.saturating_sub(1)));
    html! { <div class="system">{ size_field(*size, sizes, noun, on_resize, on_error) }</div> }
}

/// Returns the least and the greatest number of participants with which a protocol can be checked.
fn searchable_sizes(run: &Scenario) -> (u8, u8) {
    let (least, most) = run.info().participants;
    let others = run.setup().processes.len().saturating_sub(run.votes.len());
    (least, most.min(bounded(MAX_PROCESSES.saturating_sub(others))).max(least))
}

/// Renders the goal selector.
fn goal(fields: &Form<'_>) -> Html {
    let has_name = |goal: &Goal| !matches!(goal, Goal::Reached(Condition::State(_)));
    let is_offered = |goal: &Goal| {
        has_name(goal)
            && (!fields.settings.budget.unbounded
                || matches!(goal, Goal::Safety | Goal::Expression(_)))
    };

    let mut goals: Vec<Goal> =
        Goal::offered(fields.run.info()).into_iter().filter(is_offered).collect();
    // A restored goal may belong to a program that has not run yet, and whose kind is unknown.
    if !goals.contains(&fields.settings.goal) {
        goals.push(fields.settings.goal.clone());
    }
    let chosen = goals.iter().position(|goal| *goal == fields.settings.goal).unwrap_or(0);
    let choices: Vec<AttrValue> = goals.iter().map(|goal| goal.name().into()).collect();
    let onchange = ask(fields, move |settings, place: usize| {
        settings.goal = goals.get(place).cloned().unwrap_or(Goal::Violated);
    });

    html! {
        <div class="asked goal">
            <label for="lab-goal">{ "Look for" }</label>
            <SelectField id="lab-goal" {choices} {chosen} {onchange} />
        </div>
    }
}

/// Renders the selector of the timing model, which determines when timers may fire.
fn timing(fields: &Form<'_>) -> Html {
    let choices: Vec<AttrValue> = TIMINGS.iter().map(|(_, name)| (*name).into()).collect();
    let chosen = TIMINGS.iter().position(|it| it.0 == fields.settings.timing).unwrap_or(0);
    let onchange = ask(fields, |settings, place: usize| {
        settings.timing = TIMINGS.get(place).map_or(Timing::Synchronous, |(timing, _)| *timing);
    });
    html! {
        <div class="asked timing"
            title="With asynchronous timing, a timeout can occur when a process is slow but has not crashed">
            <label for="lab-timing">{ "Timing" }</label>
            <SelectField id="lab-timing" {choices} {chosen} {onchange} />
        </div>
    }
}

/// A yes-or-no setting of the fault budget: its id, its label, an explanation and its field.
type Switch = (&'static str, &'static str, &'static str, fn(&mut Budget) -> &mut bool);

const UNBOUNDED_SWITCH: Switch = (
    "lab-unbounded",
    "Any number of faults (safety only)",
    "Checks safety without a limit on the number of faults, and does not check blocking",
    |it| &mut it.unbounded,
);

const SWITCHES: [Switch; 2] = [
    (
        "lab-partial-cuts",
        "Partial partitions",
        "Partitions may be one-way, and may overlap",
        |it| &mut it.partial_cuts,
    ),
    ("lab-total-failure", "Total failure", "All processes may be down at once", |it| {
        &mut it.total_failure
    }),
];

fn switch(fields: &Form<'_>, (id, label, title, field): Switch) -> Html {
    let choices = vec![AttrValue::from("no"), AttrValue::from("yes")];
    let mut budget = fields.settings.budget;
    let chosen = usize::from(*field(&mut budget));
    let onchange =
        ask(fields, move |settings, place: usize| *field(&mut settings.budget) = place == 1);

    html! {
        <div class="asked" {title}>
            <label for={id}>{ label }</label>
            <SelectField {id} {choices} {chosen} {onchange} />
        </div>
    }
}

/// Renders the budget field for one kind of fault.
fn faults(fields: &Form<'_>, info: &BudgetInfo) -> Html {
    let id = AttrValue::from(format!("lab-{}", info.id));
    let count = fields.settings.budget.count(info.kind);
    let choices: Vec<AttrValue> = if fields.settings.budget.unbounded {
        vec!["0".into(), "any".into()]
    } else {
        (0..=MAX_FAULTS.max(count)).map(|count| count.to_string().into()).collect()
    };
    let chosen = usize::from(count).min(choices.len() - 1);

    let kind = info.kind;
    let onchange = ask(fields, move |settings, count: usize| {
        if let Some(allowed) = settings.budget.count_mut(kind) {
            *allowed = bounded(count);
        }
    });

    html! {
        <div class="asked" key={info.id} title={info.about}>
            <label for={id.clone()}>{ labels::capitalized(info.many) }</label>
            <SelectField {id} {choices} {chosen} {onchange} />
        </div>
    }
}

fn ask<T: 'static>(
    fields: &Form<'_>,
    change: impl Fn(&mut SearchSettings, T) + 'static,
) -> Callback<T> {
    let (settings, on_change) = (fields.settings.clone(), fields.on_change.clone());
    Callback::from(move |value| {
        let mut settings = settings.clone();
        change(&mut settings, value);
        on_change.emit(supported(settings));
    })
}

#[cfg(test)]
mod tests {
    use coordinator_engine::{
        program::Program,
        scenario::{Draft, Link},
    };
    use coordinator_lab::TEMPLATES;
    use coordinator_worker::{
        JobQueue,
        messages::{Reply, request},
    };

    use super::*;

    #[test]
    fn the_greatest_size_is_the_last_that_a_search_accepts() {
        let program = Program::parse(TEMPLATES[0].source).unwrap();
        let run = |size| Draft::of_program(&program, size).build().unwrap();
        let is_refused = |size| {
            let mut settings = SearchSettings { states: Some(1), ..first_search() };
            settings.budget.all_votes = false;
            let request = request::Check { link: Link::new(run(size)).code(), settings };
            matches!(JobQueue::replies(request).last(), Some(Reply::Failed(why)) if why.contains("processes"))
        };

        let (_, most) = searchable_sizes(&run(3));
        assert_eq!([most, most + 1].map(is_refused), [false, true]);
    }
}
