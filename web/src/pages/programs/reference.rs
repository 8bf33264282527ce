//! A summary of the kits' API.

use coordinator_learn::{program_task::ProgramTask, solution::Language};
use yew::prelude::*;

use super::task_result::with_code;
use crate::widgets::{controls::footer::manual_link, rich_text::rich};

/// The id of the popover.
const ID: &str = "program-api";

/// An item in Python and in JavaScript, and its description.
type Entry = (&'static str, &'static str, &'static str);

/// Explains the strings in a class's `states`.
const STATES: &str = "The strings in `states` tell the checker what each state means: for example, \
    `decided commit, keeps` has committed and keeps that decision until it is acknowledged, and \
    `not involved, presumes abort` has no record of the transaction and treats it as aborted.";

const HANDLERS: &[Entry] = &[
    (
        "on_boot(log)",
        "onBoot(log)",
        "The process starts or restarts with these log records, oldest first. Create its variables here. With an empty log, it must cause no effects.",
    ),
    ("on_start()", "onStart()", "The transaction begins. This is not repeated after a crash."),
    (
        "on_message(src, body)",
        "onMessage(src, body)",
        "A message has arrived. `body` has its `type` and its fields.",
    ),
    (
        "on_finished(work, outcome, step)",
        "onFinished(work, outcome, step)",
        "Local work has ended. `prepare` ends with `yes`, `no` or `failed`; `step` with `done`, `refused` or `failed`; and `compensate` with `done` or `failed`.",
    ),
    ("on_timeout(timer, again)", "onTimeout(timer, again)", "A timer has fired."),
    (
        "awaits(timer)",
        "awaits(timer)",
        "Returns the processes that a timer is waiting for. Required if the class has `timers`.",
    ),
];

const EFFECTS: &[Entry] = &[
    (
        "self.send(dest, type, **fields)",
        "this.send(dest, type, fields)",
        "Sends a message to one process or several. `resend` does the same, but counts it as a retransmission.",
    ),
    (
        "self.force(type, **fields)",
        "this.force(type, fields)",
        "Writes a log record and waits until it is on disk.",
    ),
    (
        "self.append(type, **fields)",
        "this.append(type, fields)",
        "Writes a log record that a crash may lose.",
    ),
    (
        "self.perform(work, step)",
        "this.perform(work, step)",
        "Starts local work: `prepare`, or a saga’s `step` or `compensate`.",
    ),
    (
        "self.arm(timer, again)",
        "this.arm(timer, again)",
        "Starts a timer. Set `again` for a retry. `disarm` stops it.",
    ),
    ("print(…)", "console", "Anything that you print or log appears below the editor."),
];

const FIELDS: &[Entry] = &[
    (
        "self.state",
        "this.state",
        "One of the class’s `states`, initially the first. Every field that you assign is a variable, and is lost in a crash.",
    ),
    (
        "self.me",
        "this.me",
        "The name of this process. Likewise, `coordinator`, `orchestrator` and `bus` each hold the name of that process.",
    ),
    (
        "self.participants",
        "this.participants",
        "A list of names, like `acceptors`, `services`, `clients` and `shards`.",
    ),
];

/// Renders a line about the sandbox, with a button that opens the summary.
pub(super) fn about(language: Language) -> Html {
    html! {
        <div class="about">
            <button type="button" class="plain" popovertarget={ID}>{ "API summary" }</button>
            <span class="wide-only">{ " · Programs run in a sandbox, without network access." }</span>
            <div id={ID} class="popover" popover="auto" role="group" aria-label="API summary" tabindex="0">
                { summary(language) }
            </div>
        </div>
    }
}

/// Renders the API that a task introduces, followed by the summary.
pub(super) fn of_task(task: &ProgramTask, language: Language) -> Html {
    html! {
        <>
            if !task.api.is_empty() {
                <h2>{ "In this task" }</h2>
                <div class="purpose">{ rich(&task.api) }</div>
            }
            <h2>{ "In every program" }</h2>
            { summary(language) }
        </>
    }
}

fn summary(language: Language) -> Html {
    let section = |title: &str, entries: &[Entry]| {
        html! {
            <>
                <h2>{ title }</h2>
                <dl class="api-entries">
                    for (python, javascript, about) in entries {
                        <div>
                            <dt><code>{ if language == Language::Python { *python } else { *javascript } }</code></dt>
                            <dd>{ with_code(about) }</dd>
                        </div>
                    }
                </dl>
            </>
        }
    };
    html! {
        <>
            <p>{ "Each role is a class. Handlers must be deterministic: use no globals, clocks or random numbers." }</p>
            { section("Handlers", HANDLERS) }
            { section("Effects (a crash can happen between any two)", EFFECTS) }
            { section("Fields", FIELDS) }
            <p>{ with_code(STATES) }</p>
            <p>{ "The manual has the rest, and other languages: " }{ manual_link("programs", "Checking a program") }{ "." }</p>
        </>
    }
}
