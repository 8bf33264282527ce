//! The editor for the transactions of a key-value store.

use std::rc::Rc;

use coordinator_engine::{
    analysis::script_warning::ScriptWarning, program::Workload, simulate::edited,
};
use coordinator_worker::messages::request;
use yew::prelude::*;

use crate::{
    platform::{focus, media::reduced_motion, worker::WorkerHandle},
    run::{
        model::{panel::Column, run::Run},
        store::{Action, Dispatch, Edit, Move, Transport, ViewChange},
    },
    widgets::{
        controls::{
            choices::{Change, Choices, use_wrong},
            field::field,
            footer::manual_section_link,
            text_field::{Submitted, TextField, TextKind, rows, use_typed},
        },
        window::show_picture,
    },
};

/// An example of each construct that only the built-in stores take, and its meaning.
const SYNTAX: [(&str, &str); 6] = [
    ("cash = $100", "On a line of its own, names a key and sets its initial value."),
    (
        "w(cash = cash + 10)",
        "Writes a value computed from earlier reads. Without a read of the key, it is one atomic UPDATE.",
    ),
    (
        "w(cash = cash - 80 if cash >= 80)",
        "Writes back the value that it read if the condition is false.",
    ),
    ("r(cash for update)", "Reads the key and locks it as a write would."),
    (
        "order: T1 T2 T1",
        "Says whose statement runs next: T1 is Client 1. A commit takes a turn too.",
    ),
    ("T3: retry T2", "Runs the statements of T2 again, as a new transaction."),
];

/// Returns the callback that applies a script. An invalid one is cleaned in a worker, which keeps
/// that code out of Play.
fn on_script(props: &Choices) -> Callback<Submitted> {
    let run = props.run.clone();
    let apply = props.onchange.reform(move |Submitted { text, on_applied }| Change {
        control: "script".into(),
        edited: match run.scenario().draft().with_script(&text) {
            Ok(scripted) => Ok(edited(run.scenario(), |draft| *draft = scripted)),
            Err(error) => Err(error.to_string()),
        },
        on_applied,
    });

    let run = props.run.clone();
    Callback::from(move |typed: Submitted| {
        let text = &typed.text;
        let is_plain = text.is_ascii() && !text.contains(['`', '~']);
        if is_plain || run.scenario().draft().with_script(text).is_ok() {
            return apply.emit(typed);
        }

        let worker = WorkerHandle::default();
        let request = request::CleanScript { text: text.clone() };
        let (kept, apply) = (worker.clone(), apply.clone());
        worker.fetch(request, move |cleaned| {
            // The worker ends with its last handle.
            let _ = &kept;
            let text = cleaned.unwrap_or_else(|_| typed.text.clone());
            apply.emit(Submitted { text, ..typed.clone() });
        });
    })
}

/// Returns the dispatcher that plays an edited script from its start, beside its story. With
/// reduced motion, it shows the end.
fn running(dispatch: &Dispatch) -> Dispatch {
    let dispatch = dispatch.clone();
    Dispatch::Pane(Callback::from(move |action| {
        let Action::Edit(Edit::Change(scenario, left_out)) = action else {
            return dispatch.dispatch(action);
        };
        focus::give_first(".play-button");
        dispatch.dispatch(ViewChange::ShowPanel(Column::Story.details().number()));

        if reduced_motion() {
            // Moving the cursor after the edit would clear its notice about dropped faults.
            dispatch.dispatch(Move::End);
            dispatch.dispatch(Edit::Change(scenario, left_out));
        } else {
            dispatch.dispatch(Edit::Replace(scenario, left_out));
            dispatch.dispatch(Transport::Play);
        }
        show_picture();
    }))
}

/// Renders the script as a field of a larger form, if the protocol runs one. A change applies when
/// the focus leaves.
pub(super) fn script(props: &Choices) -> Html {
    let Some(workload) = Workload::of(&props.run.trace.setup) else { return html! {} };
    let (value, onsubmit) = (format!("{workload:#}"), on_script(props));
    let control = html! {
        <TextField id="script" kind={TextKind::Code} {value} {onsubmit} ondiscard={&props.ondiscard} />
    };
    with_help(props, control, html! {})
}

/// Renders the script with a button that runs it, if the protocol runs one.
pub(super) fn script_editor(run: &Rc<Run>, dispatch: &Dispatch) -> Html {
    let Some(workload) = Workload::of(&run.trace.setup) else { return html! {} };
    html! { <Editor run={run.clone()} script={format!("{workload:#}")} dispatch={dispatch.clone()} /> }
}

#[derive(PartialEq, Properties)]
struct EditorProps {
    run: Rc<Run>,
    /// The script of the run.
    script: AttrValue,
    dispatch: Dispatch,
}

#[component]
fn Editor(EditorProps { run, script, dispatch }: &EditorProps) -> Html {
    let wrong = use_wrong((run.clone(), None));
    let choices = Choices::new(run, wrong, &running(dispatch));

    // Text that has not been run outlives a change of the level or another setting, which may
    // rewrite the script.
    let typed = use_typed("script-editor", script);
    let before = use_mut_ref(|| typed.clone()).replace(typed.clone());
    let now = typed.clone();
    use_effect_with(script.clone(), move |_| {
        if let (Some(text), None) = (before.text(), now.text()) {
            before.set(None);
            now.set(Some(text));
        }
    });

    let value = typed.text().map_or_else(|| script.clone(), AttrValue::from);
    let (rows, oninput) = (rows(&value), typed.on_input());
    let is_changed = value != *script;

    let submitted = Submitted { text: value.to_string(), on_applied: typed.forget() };
    let start = on_script(&choices).reform(move |()| submitted.clone());
    let onclick = start.reform(|_: MouseEvent| ());
    let onkeydown = move |event: KeyboardEvent| {
        if event.key() == "Enter" && (event.ctrl_key() || event.meta_key()) {
            event.prevent_default();
            start.emit(());
        }
    };

    let control = html! {
        <textarea id="script" {rows} autocapitalize="off" spellcheck="false" {value} {oninput} {onkeydown} />
    };
    let button = html! {
        <p class="script-run">
            <button type="button" class="primary" title="Ctrl+Enter" {onclick}>{ "Run" }</button>
            if is_changed {
                <span class="about">{ "Your changes have not been run yet." }</span>
                { typed.discard_button(&choices.ondiscard) }
            }
        </p>
    };
    with_help(&choices, control, button)
}

/// Renders the field of a script with its error, its warnings and its syntax.
fn with_help(choices: &Choices, control: Html, button: Html) -> Html {
    let scenario = choices.run.scenario();
    html! {
        <div class="script-editor">
            { field(("script", "Transactions"), "", choices.error_at("script"), control) }
            { button }
            <div role="status">
                for warning in ScriptWarning::of_script(scenario) {
                    <p class="script-warning">{ warning.sentence }</p>
                }
            </div>
            <p class="about">{ scenario.info().script.map(|info| info.about) }</p>
            if scenario.program.is_none() {
                <details>
                    <summary>{ "Values, locking reads and order" }</summary>
                    <dl>
                        for (example, meaning) in SYNTAX {
                            <dt><code>{ example }</code></dt>
                            <dd>{ meaning }</dd>
                        }
                    </dl>
                    <p>{ "The manual has the defaults and limits: " }{ manual_section_link("scripts", "write-a-script", "Isolation levels") }{ "." }</p>
                </details>
            }
        </div>
    }
}
