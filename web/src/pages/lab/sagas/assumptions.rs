//! The editable table of assumptions.

use std::rc::Rc;

use coordinator_saga::{Assumption, AssumptionRow, Format, TaskRole};
use yew::prelude::*;

use super::{check::Check, emit, findings::prose, state::Action};
use crate::{pages::lab::files_menu::download, widgets::controls::field::SelectField};

const IDEMPOTENCE: [(Option<bool>, &str); 3] =
    [(None, "Unknown"), (Some(true), "Yes"), (Some(false), "No")];

#[derive(PartialEq, Properties)]
pub(super) struct AssumptionTableProps {
    pub(super) check: Rc<Check>,
    /// The name of the assumptions file.
    pub(super) file: String,
    /// Whether the user has changed or loaded any assumptions.
    pub(super) has_saved: bool,
    pub(super) dispatch: Callback<Action>,
}

/// Renders the assumptions about the selected state machine.
#[component]
pub(super) fn AssumptionTable(props: &AssumptionTableProps) -> Html {
    let AssumptionTableProps { check, file, has_saved, dispatch } = props;
    let rows = check.machine().map_or(&[][..], |it| &it.report.assumptions);
    let about = match (rows.is_empty(), check.format) {
        (false, _) => {
            "The definition does not say which task undoes which, so this was inferred. \
             Correct any row, and the saga is checked again."
        }
        (true, Some(Format::Saga)) => {
            "A saga file declares the role of every step, so nothing is inferred."
        }
        (true, _) => "The assumptions appear here once the definition can be read.",
    };
    let download = {
        let (check, file) = (check.clone(), file.clone());
        dispatch.reform(move |_: MouseEvent| {
            download(&file, &check.all_assumptions().unwrap_or_default()).into()
        })
    };
    html! {
        <div class="saga-assumptions">
            <p>{ about }</p>
            if !rows.is_empty() {
                <table aria-label="Assumptions">
                    <thead><tr>for name in ["Task", "Role", "Idempotent"] { <th scope="col">{ name }</th> }</tr></thead>
                    for (index, row) in rows.iter().enumerate() {
                        { Editor { index, row, rows, dispatch }.view() }
                    }
                </table>
                <p class="about">{ "Keep " }<code>{ file }</code>
                    { " beside your definition, where the CLI reads it. To load it here, drop it on the page." }</p>
            }
            <div class="actions">
                if !rows.is_empty() {
                    <button type="button" onclick={download}>{ "Save the assumptions" }</button>
                }
                if *has_saved {
                    <button type="button" onclick={emit(dispatch, Action::ResetAssumptions)}>
                        { "Reset to inferred" }
                    </button>
                }
            </div>
        </div>
    }
}

/// The controls of one row.
struct Editor<'a> {
    index: usize,
    row: &'a AssumptionRow,
    rows: &'a [AssumptionRow],
    dispatch: &'a Callback<Action>,
}

impl Editor<'_> {
    fn view(&self) -> Html {
        let AssumptionRow { task, line, assumption, reason, is_inferred } = self.row;
        let onclick = emit(self.dispatch, Action::ShowLine(*line));
        html! {
            <tbody key={task.clone()} class={(!is_inferred).then_some("is-changed")}>
                <tr>
                    <th scope="row"><button type="button" class="plain" title={format!("Go to line {line}")} {onclick}>
                        { breakable(task) }
                    </button></th>
                    <td>{ self.role() }</td>
                    <td>{ self.idempotence() }</td>
                </tr>
                <tr>
                    <td colspan="3">
                        if assumption.role == TaskRole::Compensation {
                            { self.undoes() }
                        }
                        { self.refusals() }
                        if !reason.is_empty() {
                            <p class="about">{ prose(reason) }</p>
                        }
                    </td>
                </tr>
            </tbody>
        }
    }

    /// Returns a callback that changes this row's assumption.
    fn change<T: 'static>(&self, edit: impl Fn(&mut Assumption, T) + 'static) -> Callback<T> {
        let AssumptionRow { task, assumption, .. } = self.row.clone();
        self.dispatch.reform(move |value| {
            let mut assumption = assumption.clone();
            edit(&mut assumption, value);
            Action::Assume(task.clone(), assumption)
        })
    }

    fn select(
        &self,
        name: &str,
        choices: Vec<AttrValue>,
        chosen: Option<usize>,
        onchange: Callback<usize>,
    ) -> Html {
        let id = format!("saga-{}-{}", name.to_lowercase(), self.index);
        html! {
            <>
                <label class="visually-hidden" for={id.clone()}>{ format!("{name}: {}", self.row.task) }</label>
                <SelectField {id} {choices} chosen={chosen.unwrap_or(0)} {onchange} />
            </>
        }
    }

    /// Returns the names of the other tasks that a compensation can undo.
    fn steps(&self) -> impl Iterator<Item = &String> {
        let steps = self.rows.iter().filter(|it| it.assumption.role.is_step());
        steps.map(|it| &it.task).filter(|task| **task != self.row.task)
    }

    fn role(&self) -> Html {
        let AssumptionRow { assumption, .. } = self.row;
        // A compensation must undo something. It starts with a step that has no compensation yet.
        let is_undone =
            |step: &&String| self.rows.iter().any(|it| it.assumption.undoes.contains(step));
        let first = self.steps().min_by_key(is_undone).cloned();
        let is_possible = |role: &TaskRole| {
            *role != TaskRole::Compensation || first.is_some() || *role == assumption.role
        };
        let roles: Vec<TaskRole> = TaskRole::ALL.into_iter().filter(is_possible).collect();
        let choices = roles.iter().map(|role| role_name(*role).into()).collect();
        let chosen = roles.iter().position(|role| *role == assumption.role);
        let onchange = self.change(move |it, index: usize| {
            it.role = roles.get(index).copied().unwrap_or(it.role);
            it.undoes =
                first.iter().filter(|_| it.role == TaskRole::Compensation).cloned().collect();
        });
        self.select("Role", choices, chosen, onchange)
    }

    fn idempotence(&self) -> Html {
        let chosen = IDEMPOTENCE.iter().position(|it| it.0 == self.row.assumption.idempotent);
        let onchange = self
            .change(|it, index: usize| it.idempotent = IDEMPOTENCE.get(index).and_then(|it| it.0));
        self.select(
            "Idempotent",
            IDEMPOTENCE.iter().map(|it| it.1.into()).collect(),
            chosen,
            onchange,
        )
    }

    /// Renders how the task reports a refusal, if anything is assumed about that.
    fn refusals(&self) -> Html {
        let Assumption { refusals, result_checked, role, .. } = &self.row.assumption;
        let onchange = self.change(|it, _: Event| it.result_checked = !it.result_checked);
        html! {
            <>
                if !refusals.is_empty() {
                    <p>{ "Has no effect if it raises " }<b>{ refusals.join(", ") }</b></p>
                }
                if *result_checked || (role.is_step() && !self.row.is_inferred) {
                    <label class="tick">
                        <input type="checkbox" checked={*result_checked} {onchange} />
                        { "The next Choice tests for a refusal" }
                    </label>
                }
            </>
        }
    }

    fn undoes(&self) -> Html {
        let undoes = &self.row.assumption.undoes;
        // A name that is no longer a step stays in the list, so that it can be removed.
        let others = undoes.iter().filter(|name| self.steps().all(|step| step != *name));
        let choice = |step: &String| {
            let (checked, name) = (undoes.contains(step), step.clone());
            let onchange = self.change(move |it, _: Event| {
                it.undoes.retain(|other| *other != name);
                it.undoes.extend((!checked).then(|| name.clone()));
            });
            html! {
                <label key={step.clone()}>
                    <input type="checkbox" {checked} disabled={checked && undoes.len() == 1} {onchange} />{ step }
                </label>
            }
        };
        html! {
            <details class="saga-undoes">
                <summary>{ "Undoes " }<b>{ undoes.join(", ") }</b></summary>
                <div role="group" aria-label={format!("Steps that {} undoes", self.row.task)}>
                    { for self.steps().chain(others).map(choice) }
                </div>
            </details>
        }
    }
}

/// Renders a name with a line break opportunity before each word, as in `Reserve` and `Stock`.
fn breakable(name: &str) -> Html {
    let (mut parts, mut start, mut previous) = (Vec::new(), 0, ' ');
    for (at, letter) in name.char_indices() {
        if (previous.is_lowercase() && letter.is_uppercase()) || ":_./".contains(previous) {
            parts.push(html! { <>{ &name[start..at] }<wbr /></> });
            start = at;
        }
        previous = letter;
    }
    html! { <>{ for parts }{ &name[start..] }</> }
}

const fn role_name(role: TaskRole) -> &'static str {
    match role {
        TaskRole::Step => "Step",
        TaskRole::Pivot => "Pivot",
        TaskRole::Optional => "Optional step",
        TaskRole::Compensation => "Compensation",
        TaskRole::NoEffect => "No effect",
        TaskRole::Handover => "Handover",
    }
}
