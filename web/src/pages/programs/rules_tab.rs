//! The Rules tab of a task: its result, its context, its checklist and its hints.

use std::rc::Rc;

use coordinator_learn::program_task::ProgramTask;
use coordinator_program::CheckOutcome;
use web_sys::Element;
use yew::prelude::*;

use super::{
    Store, broken_rule, checklist,
    folds::use_folds,
    grading::own_baseline,
    jobs::Jobs,
    on,
    requests::Checks,
    state::{Action, State, Tab},
    task_result::{self, with_code},
};
use crate::{
    editor::{part::Part, task::use_hints},
    platform::focus,
    widgets::rich_text::rich,
};

/// The properties of the [`RulesTab`].
#[derive(Clone, PartialEq, Properties)]
pub(super) struct RulesTabProps {
    pub(super) state: Store,
    pub(super) task: Rc<ProgramTask>,
    pub(super) jobs: Jobs,
}

/// Renders the content of the tab.
#[component]
pub(super) fn RulesTab(props: &RulesTabProps) -> Html {
    let RulesTabProps { state, task, jobs } = props;
    let has_baseline = *use_memo((), |()| own_baseline(state).is_some());

    let report = state.report();
    let failure = report.and_then(|report| report.failure());
    let rule = report.and_then(|report| report.broken_rule.as_ref());
    let cause = rule.map(|rule| &rule.rule).or_else(|| failure?.because.as_ref());
    let (revealed, reveal) = use_hints(failure.map(|it| (it.name.clone(), cause.cloned())));
    let hints = failure.map_or_default(|failure| hints(failure, revealed, reveal));
    use_result_in_view(state, revealed);
    let folds = use_folds(state);

    // A control that opens a run is hidden with this tab, so the run takes over its focus.
    use_effect_with(state.tab, |tab| {
        let is_hidden = |element: Element| element.matches("[hidden] *").unwrap_or(false);
        if *tab == Tab::Run && (focus::is_lost() || focus::active().is_some_and(is_hidden)) {
            focus::give_first("#task-run-panel");
        }
    });

    // On a phone, the run begins below the header and the editor.
    use_effect_with(state.front == Part::Run, |is_in_front| {
        if *is_in_front {
            focus::show_first(".task-pane");
        }
    });

    let check_harder = {
        let (state, jobs) = (state.clone(), jobs.clone());
        Callback::from(move |_| jobs.judge(&state, Checks::Thorough))
    };
    let has_line = report.is_some_and(|it| it.first_line().is_some());

    html! {
        <div class={classes!("checklist", state.has_stale_marks().then_some("is-stale"))}>
            <div class="task-result">{ task_result::summary(state, check_harder) }</div>
            if !has_line && let Some(rule) = rule {
                { broken_rule::note(state, rule, false, hints.clone()) }
            }
            if let Some(checklist) = state.checklist() {
                <details class="task-context">
                    <summary>{ "What is supplied, and what can fail" }</summary>
                    <div class="purpose">{ rich(&checklist.context) }</div>
                </details>
                { checklist::lines(state, task.number, checklist, &folds, &hints) }
            }
            { task_result::whole_runs(state, task, hints) }
            if has_baseline && let Some(number) = task.baseline {
                { baseline_switch(state, number) }
            }
        </div>
    }
}

/// Scrolls the tab to a new result or hint.
#[hook]
fn use_result_in_view(state: &State, hints: usize) {
    let is_shown = state.tab == Tab::Rules && state.current_report().is_some();
    let result = (state.is_superseded, state.judged.clone(), state.chosen_line.clone());
    use_effect_with((result, hints), move |_| {
        if !is_shown {
            return;
        }
        // The user may have closed the fold since the last check.
        for fold in focus::stops(".checklist details:has(.is-open)") {
            fold.set_attribute("open", "").expect("the name is valid");
        }
        let has_failure = !focus::stops(".checklist .is-open").is_empty();
        focus::show_first(if has_failure { ".checklist .is-open" } else { ".task-result" });
        // An open line that is taller than the panel would show only its end.
        focus::show_first(".checklist .is-open > .line-text");
        focus::show_first(".checklist .hints > :last-child");
    });
}

/// Renders the button that reveals a failure's hints, and those that it has revealed.
fn hints(failure: &CheckOutcome, revealed: usize, reveal: Callback<MouseEvent>) -> Html {
    let hints = failure.hints.iter().flat_map(|hint| [&hint.nudge, &hint.point, &hint.act]);
    let hints: Vec<_> = hints.flatten().collect();
    let label = match revealed {
        0 => "Show a hint",
        _ if revealed < hints.len() => "Another hint",
        _ => "No more hints",
    };

    html! {
        if !hints.is_empty() {
            <button type="button" class="plain" aria-disabled={(revealed >= hints.len()).to_string()} onclick={reveal}>
                { label }
            </button>
            <ol class="hints" aria-label="Hints" aria-live="polite">
                for hint in hints.iter().take(revealed) {
                    <li>{ with_code(hint) }</li>
                }
            </ol>
        }
    }
}

/// Renders the choice of the program for the baseline checks, so that an unfinished earlier task
/// blocks nobody.
fn baseline_switch(state: &Store, task: u8) -> Html {
    let checked = state.uses_own_baseline;
    html! {
        <label class="own-baseline">
            <input type="checkbox" {checked} onchange={on(state, Action::UseOwnBaseline(!checked))} />
            { format!("Use my solution of task {task} as the baseline") }
        </label>
    }
}
