//! The roles of a pasted function's calls, and the choice of the function.

use std::rc::Rc;

use coordinator_saga::paste::Row;
use yew::prelude::*;

use super::{
    check::Machine,
    emit,
    findings::FindingsProps,
    pasted::Pasted,
    state::{Action, Pane},
};
use crate::{run::model::labels, widgets::controls::field::SelectField};

#[derive(PartialEq, Properties)]
pub(super) struct CallsProps {
    pub(super) pasted: Rc<Pasted>,
    /// Whether the rows belong to an earlier text or another function.
    pub(super) is_stale: bool,
    pub(super) dispatch: Callback<Action>,
}

/// Renders a drop-down list for each role, and the button that confirms them all.
#[component]
pub(super) fn Calls(CallsProps { pasted, is_stale, dispatch }: &CallsProps) -> Html {
    // A row stays in its list when its role changes, so that it keeps the focus.
    let first = use_memo(pasted.survey.clone(), |_| pasted.rows.clone());
    let is_folded = |row: &Row| {
        let is_same = |it: &&Row| {
            (&it.label, it.line, it.options.first()) == (&row.label, row.line, row.options.first())
        };
        first.iter().find(is_same).unwrap_or(row).is_minor
    };
    let (minor, major): (Vec<_>, Vec<_>) =
        pasted.rows.iter().enumerate().partition(|it| is_folded(it.1));

    let list = |rows: &[(usize, &Row)]| {
        html! { <ul>{ for rows.iter().map(|it| row(format!("saga-role-{}", it.0), it.1, dispatch)) }</ul> }
    };
    let about = if pasted.is_confirmed() {
        "You have confirmed these roles. They are saved with the text."
    } else {
        "Proposed from the code. To finish the check, correct them and confirm below the list."
    };

    html! {
        <section class="saga-calls" aria-labelledby="saga-calls" tabindex="-1" inert={*is_stale}>
            <h2 id="saga-calls">{ "What its calls do" }</h2>
            <p class="about">{ about }</p>
            { list(&major) }
            if !minor.is_empty() {
                <details>
                    <summary>{ labels::count(minor.len(), "more row that rarely needs a change", "more rows that rarely need a change") }</summary>
                    { list(&minor) }
                </details>
            }
            <div class="saga-actions">
                if !pasted.is_confirmed() {
                    <button type="button" onclick={emit(dispatch, Action::ConfirmRoles)}>{ "These are right" }</button>
                }
                <button type="button" class="saga-close" onclick={emit(dispatch, Action::ShowDetail(None))}>{ "Close" }</button>
            </div>
        </section>
    }
}

const fn is_in_doubt(row: &Row) -> bool {
    row.is_doubtful && !row.is_confirmed
}

fn row(id: String, row: &Row, dispatch: &Callback<Action>) -> Html {
    let own = Rc::new(row.clone());
    let choices: Vec<AttrValue> = row.options.iter().map(|it| it.clone().into()).collect();
    let onchange = dispatch.reform(move |option| Action::ChooseRole(own.clone(), option));
    html! {
        <li class={classes!(is_in_doubt(row).then_some("is-doubtful"))}>
            <label for={id.clone()}>
                <code>{ breakable(&row.label) }</code>{ " " }
                if let Some(path) = &row.path {
                    <code>{ breakable(path) }</code>{ " " }
                }
                <small>{ format!("line {}", row.line) }</small>
                if is_in_doubt(row) {
                    { " " }<b>{ "Check this" }</b>
                }
            </label>
            <SelectField {id} {choices} chosen={row.selected} {onchange} />
        </li>
    }
}

/// Renders a name with a line break opportunity after each dot and slash.
pub(super) fn breakable(name: &str) -> Html {
    name.split_inclusive(['.', '/']).map(|part| html! { <>{ part }<wbr /></> }).collect()
}

/// Renders the choice in the head of a column: another role for its step, or another call that
/// undoes it.
pub(super) fn of_step(props: &FindingsProps, column: usize, step: &str) -> Option<Html> {
    let rows = &props.pasted()?.rows;
    let own = Rc::new(rows.iter().find(|row| row.label == step)?.clone());
    let roles = own.options.iter().enumerate();
    let roles = roles.map(|(option, name)| (name.clone(), Action::ChooseRole(own.clone(), option)));

    let undoes = format!("Undoes {step}");
    let compensations = rows.iter().filter(|row| !row.is_minor).filter_map(|row| {
        let option = row.options.iter().position(|name| *name == undoes)?;
        let name = format!("Is undone by {}", row.label);
        Some((name, Action::ChooseRole(Rc::new(row.clone()), option)))
    });

    let (names, actions): (Vec<String>, Vec<Action>) = roles.chain(compensations).unzip();
    let choices: Vec<AttrValue> = names.into_iter().map(AttrValue::from).collect();
    let dispatch = props.dispatch.clone();
    let onchange = Callback::from(move |index: usize| {
        if let Some(action) = actions.get(index) {
            dispatch.emit(action.clone());
        }
    });

    let id = format!("saga-column-{column}");
    Some(html! {
        <>
            <label class="visually-hidden" for={id.clone()}>{ format!("Role of {step}") }</label>
            <SelectField {id} {choices} chosen={own.selected} {onchange} />
        </>
    })
}

/// Renders the choice between the functions of a file: buttons until one is chosen, and then a
/// drop-down list.
pub(super) fn functions(props: &FindingsProps) -> Option<Html> {
    let pasted = props.pasted().filter(|it| it.functions().count() > 1)?;
    let label = |(name, line)| format!("{name}, line {line}");
    let Some(chosen) = pasted.functions().position(|it| Some(it.0) == pasted.survey.function())
    else {
        let buttons = pasted.functions();
        let buttons =
            buttons.map(|it| props.button(&label(it), "", Action::SelectFunction(it.0.into())));
        return Some(html! {
            <div class="saga-card saga-question" role="group" aria-label="Functions">
                <p>{ "This file has several functions. Choose the one that runs the whole saga." }</p>
                <div class="saga-actions">{ for buttons }</div>
            </div>
        });
    };

    let choices: Vec<AttrValue> = pasted.functions().map(|it| label(it).into()).collect();
    let names: Vec<String> = pasted.functions().map(|it| it.0.into()).collect();
    let onchange = props.dispatch.reform(move |it: usize| {
        Action::SelectFunction(names.get(it).cloned().unwrap_or_default())
    });
    Some(html! {
        <div class="saga-function">
            <label for="saga-function">{ "Function" }</label>
            <SelectField id="saga-function" {choices} {chosen} {onchange} />
        </div>
    })
}

/// Renders the roles that the headline asks about.
pub(super) fn question(props: &FindingsProps, machine: &Machine) -> Option<Html> {
    let doubts = Some(props.pasted()?.doubts(machine)).filter(|doubts| !doubts.is_empty())?;
    let kept: Vec<Rc<Row>> = doubts.iter().copied().cloned().map(Rc::new).collect();
    let dispatch = props.dispatch.clone();
    let onclick = Callback::from(move |_| {
        for row in &kept {
            dispatch.emit(Action::ChooseRole(row.clone(), row.selected));
        }
    });

    let rows = doubts.iter().enumerate();
    let rows =
        rows.map(|(index, doubt)| row(format!("saga-doubt-{index}"), doubt, &props.dispatch));
    Some(html! {
        <div class="saga-card saga-question saga-doubts" role="group" aria-label="Guessed roles">
            <p>{ "Some harmful rows below rest on these guesses. Correct any that are wrong." }</p>
            // A list that the user has changed must not be reused for the next call.
            <div><ul key={doubts.len()}>{ for rows }</ul></div>
            <div class="saga-actions"><button type="button" {onclick}>{ "Keep these roles" }</button></div>
        </div>
    })
}

/// Renders the calls that are taken for a query or for clean-up, because a wrong guess of this kind
/// hides a defect.
pub(super) fn guesses(props: &FindingsProps) -> Option<Html> {
    let guess =
        |row: &Row| Some(format!("{} ({}, line {})", row.label, row.harmless_as?, row.line));
    let guesses: Vec<String> = props.pasted()?.rows.iter().filter_map(guess).collect();
    (!guesses.is_empty()).then(|| html! {
        <p class="about">{ format!("Taken to leave nothing to undo: {}.", guesses.join(", ")) }</p>
    })
}

/// Renders the note that the result rests on roles that the user has not confirmed.
pub(super) fn caveat(props: &FindingsProps) -> Option<Html> {
    let pasted = props.pasted().filter(|pasted| !pasted.is_confirmed())?;
    let doubts = pasted.rows.iter().filter(|row| is_in_doubt(row)).count();
    Some(html! {
        <p class="saga-caveat">
            <span>
                { "This result rests on proposed roles." }
                if doubts > 0 {
                    { format!(" {} weak evidence.", labels::count(doubts, "has", "have")) }
                }
            </span>
            { props.button("Review the roles", "plain", Action::Front(Pane::Calls)) }
            // A weak proposal must be seen before it is confirmed.
            if doubts == 0 {
                { props.button("Confirm them", "plain", Action::ConfirmRoles) }
            }
        </p>
    })
}
