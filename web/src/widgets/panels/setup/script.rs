//! The editor for the transactions of a key-value store.

use coordinator_core::{
    analysis::script_warning::ScriptWarning, protocol::Workload, simulate::edited,
};
use coordinator_worker::messages::{Reply, Request};
use yew::prelude::*;

use crate::{
    platform::worker::WorkerHandle,
    widgets::controls::{
        choices::{Change, Choices},
        field::{field, text_field},
        footer::manual_section_link,
    },
};

/// An example of each construct that only the built-in stores take, and its meaning.
const SYNTAX: [(&str, &str); 5] = [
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
];

/// Returns the callback that applies a script. An invalid one is cleaned in a worker, which keeps that code out of Play.
fn on_script(props: &Choices) -> Callback<String> {
    let run = props.run.clone();
    let apply = props.onchange.reform(move |text: String| Change {
        control: "script".into(),
        edited: match run.scenario().draft().with_script(&text) {
            Ok(scripted) => Ok(edited(run.scenario(), |draft| *draft = scripted)),
            Err(error) => Err(error.to_string()),
        },
        typed: Some(text.into()),
    });

    let run = props.run.clone();
    Callback::from(move |text: String| {
        let is_plain = text.is_ascii() && !text.contains(['`', '~']);
        if is_plain || run.scenario().draft().with_script(&text).is_ok() {
            return apply.emit(text);
        }
        let worker = WorkerHandle::default();
        let (request, kept) = (Request::CleanScript { text: text.clone() }, worker.clone());
        let answered = apply.reform(move |answer| {
            // The worker ends with its last handle.
            let _ = &kept;
            if let Ok(Reply::Written(clean)) = answer { clean } else { text.clone() }
        });
        worker.ask(&request, answered);
    })
}

/// Renders the script editor, if the protocol runs a script.
pub(super) fn script(props: &Choices) -> Html {
    let scenario = props.run.scenario();
    let (Some(info), Some(workload)) = (scenario.info().script, Workload::of(&scenario.setup()))
    else {
        return html! {};
    };
    let onchange = on_script(props);
    // Keep invalid input in the field, so that the user can fix it.
    let typed = props.wrong_at("script").and_then(|wrong| wrong.typed.clone());
    let control =
        text_field("script", typed.unwrap_or_else(|| format!("{workload:#}").into()), &onchange);
    html! {
        <div class="script-editor">
            { field(("script", "Transactions"), "", props.error_at("script"), control) }
            <div role="status">
                for warning in ScriptWarning::of_script(scenario) {
                    <p class="script-warning">{ warning.sentence }</p>
                }
            </div>
            <p class="about">{ info.about }</p>
            if scenario.user_program().is_none() {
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
