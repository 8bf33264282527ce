//! Builds requests in canonical form. They have no `id`, so that equal requests have equal text.

use alloc::{
    format,
    string::{String, ToString},
    vec::Vec,
};

use coordinator_protocols::protocol::{Input, ProcessId, Setup, Timer, Work, WorkOutcome};

use super::{
    Declarations,
    greeting::SCRIPT,
    reply::{Message, Record},
};

/// The room that is reserved for the parts of a request other than its input and its state.
const USUAL_OVERHEAD: usize = 192;

/// Returns the request that starts a process from its log.
pub(crate) fn boot_request(
    declarations: &Declarations,
    setup: &Setup,
    me: ProcessId,
    log: &[Record],
) -> String {
    let mut input = String::from(r#"{"boot":["#);
    push_separated(&mut input, log, |input, record| input.push_str(&record.json));
    input.push_str("]}");
    request(declarations, setup, me, "null", &input)
}

/// Returns the request that gives an input to a process whose variables are `state`.
pub(crate) fn step_request(
    declarations: &Declarations,
    setup: &Setup,
    me: ProcessId,
    state: &str,
    input: &Input<Message, u8>,
) -> String {
    let input = match input {
        Input::Start => r#"{"start":true}"#.into(),
        Input::Message { from, message } => {
            [r#"{"body":"#, &message.json, r#","src":""#, setup.name(*from), "\"}"].concat()
        }
        Input::Finished { work, outcome } => finished(*work, *outcome),
        Input::Timeout(Timer { kind, attempt }) => {
            let timer = declarations.timers.get(usize::from(*kind)).map_or("", |(name, _)| name);
            format!(r#"{{"again":{},"timeout":"{timer}"}}"#, *attempt > 0)
        }
    };
    request(declarations, setup, me, state, &input)
}

fn finished(work: Work, outcome: WorkOutcome) -> String {
    let outcome = match (work, outcome) {
        (_, WorkOutcome::Failed) => "failed",
        (Work::Prepare, vote) => vote.id(),
        (_, WorkOutcome::Refused) => "refused",
        (_, WorkOutcome::Done | WorkOutcome::ReadOnly) => "done",
    };
    let (name, step) = match work {
        Work::Prepare => ("prepare", String::new()),
        Work::Step(step) => ("step", format!(r#","step":{step}"#)),
        Work::Compensate(step) => ("compensate", format!(r#","step":{step}"#)),
    };
    format!(r#"{{"finished":"{name}","outcome":"{outcome}"{step}}}"#)
}

// A search builds a request at each use of a reply, so this allocates little. Declared names and
// process names contain no character that JSON would escape.
fn request(
    declarations: &Declarations,
    setup: &Setup,
    me: ProcessId,
    state: &str,
    input: &str,
) -> String {
    let mut text = String::with_capacity(input.len() + state.len() + USUAL_OVERHEAD);
    text.extend([r#"{"input":"#, input, r#","node":""#, setup.name(me), r#"","nodes":{"#]);

    let mut roles: Vec<_> = declarations.roles.iter().collect();
    roles.sort_unstable_by_key(|it| it.name);
    push_separated(&mut text, roles, |text, role| {
        text.extend(["\"", role.name, "\":["]);
        push_separated(text, setup.with_role(role.role), |text, id| {
            text.extend(["\"", setup.name(id), "\""]);
        });
        text.push(']');
    });

    let role = declarations.role(setup.processes[me.index()].role).map_or("", |it| it.name);
    text.extend([r#"},"role":""#, role, "\","]);
    push_script(&mut text, setup);
    text.extend([r#""state":"#, state, "}"]);
    text
}

/// Appends the `script` field with its comma, if the run has a script.
fn push_script(text: &mut String, setup: &Setup) {
    if setup.script.transactions.is_empty() {
        return;
    }

    let word =
        |words: &[&'static str], index: u8| words.get(usize::from(index)).copied().unwrap_or("");
    text.push_str(r#""script":{"#);
    push_separated(
        text,
        (1_usize..).zip(&setup.script.transactions),
        |text, (number, operations)| {
            text.extend(["\"T", &number.to_string(), "\":["]);
            push_separated(text, operations, |text, operation| {
                let verb = word(SCRIPT.verbs, operation.verb);
                text.extend(["[\"", verb, "\",\"", word(SCRIPT.objects, operation.object), "\"]"]);
            });
            text.push(']');
        },
    );
    text.push_str("},");
}

/// Appends items with `push`, and commas between them.
fn push_separated<T>(
    text: &mut String,
    items: impl IntoIterator<Item = T>,
    push: impl Fn(&mut String, T),
) {
    for (index, item) in items.into_iter().enumerate() {
        if index > 0 {
            text.push(',');
        }
        push(text, item);
    }
}
