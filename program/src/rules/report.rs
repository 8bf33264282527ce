//! Describes a broken rule: its sentence, the handler, and what the handler did instead.

use coordinator_engine::{program::ProgramSource, scenario::Link};
use coordinator_protocols::protocol::Setup;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use super::{
    Finding, Step,
    body::{kind_of, label, literal, plain, record_of},
    mark::{Code, Mark, line_of},
    process::effects_of,
    reaction::Breach,
    slip::{OF_STATE, UNKNOWN_NAME},
};
use crate::{Session, task::checklist_of, words::listed};

/// The maximum number of effects and of functions that are described for one reaction, and of
/// earlier reactions.
const MAX_EFFECTS: usize = 8;
const MAX_EARLIER: usize = 12;
/// The maximum number of records that are shown from the end of a log.
const MAX_RECORDS: usize = 8;
/// The maximum number of variables that are shown, and of characters in each.
const MAX_VARIABLES: usize = 24;
const MAX_CHARACTERS: usize = 200;
/// The maximum number of characters of an error.
const MAX_ERROR: usize = 400;

/// The rules that apply only after a restart, so that breaking them says nothing about what was
/// restored.
const ABOUT_RESTARTS: [&str; 3] = ["refuse-lost-work", "stay-out", "ask-everyone"];

/// A sentence of a task's specification that a handler does not follow.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct BrokenRule {
    /// A short id.
    pub rule: String,
    /// The task whose specification has the sentence. It may be one that this task continues.
    pub task: u8,
    /// The sentence, in which backticks enclose code.
    pub sentence: String,
    /// The role of the process that breaks the rule. It is not part of the JSON form.
    #[serde(skip)]
    pub role: Option<String>,
    /// The function to look at, if the program's source is known.
    pub function: Option<String>,
    /// A line of the reaction that breaks the rule, or of the restart or timeout behind it. It is
    /// in the learner's own code, if any ran in that reaction.
    pub line: Option<u32>,
    /// A description of the reaction, of the one that the rule requires, and of any difference
    /// between that rule and the rule sheet.
    pub what: String,
    /// The variables of the process before the reaction, each as `name = value`.
    #[serde(default)]
    pub variables: Vec<String>,
    /// The latest earlier reactions of the same process, oldest first.
    pub earlier: Vec<String>,
    /// A link that opens a run at the handler. There is none if no run with the supplied processes
    /// was found.
    pub link: Option<String>,
    /// Whether the handler has raised an error, or its reply is invalid. `what` then has the message.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_error: bool,
    /// A description of the error that the reaction has raised, for [`TaskReport`](crate::TaskReport).
    #[serde(skip)]
    pub(crate) error: Option<String>,
}

/// Describes the reactions of one process.
struct Writer<'a> {
    name: &'a str,
    setup: &'a Setup,
    code: &'a Code<'a>,
    source: Option<&'a ProgramSource>,
}

impl Writer<'_> {
    fn function(&self, value: &Value) -> Option<&str> {
        self.code.function_of(value)
    }

    /// Describes a message body or a record as the program receives it.
    fn received(&self, body: &Value) -> String {
        match self.source {
            // Such a program receives a variant of its own enum, which has no `type`.
            Some(source) if source.text.contains("coordinator::typed") => {
                label(kind_of(body), body)
            }
            source => literal(body, source.is_some_and(|source| source.language == "python")),
        }
    }

    fn input(&self, input: &Value) -> String {
        if let Some(log) = input["boot"].as_array() {
            let hidden = log.len().saturating_sub(MAX_RECORDS);
            let records = log[hidden..].iter().map(|record| self.received(record));
            let records: Vec<_> =
                (hidden > 0).then(|| "…".into()).into_iter().chain(records).collect();
            let length =
                if hidden > 0 { format!(" of {} records", log.len()) } else { String::new() };
            return format!("restarted with the log `[{}]`{length}", records.join(", "));
        }
        if let Some(timer) = input["timeout"].as_str() {
            let again = if input["again"] == true { ", with `again` set" } else { "" };
            return format!("timed out on `{timer}`{again}");
        }
        match (input["src"].as_str(), input["finished"].as_str()) {
            (Some(from), _) => format!(
                "received `{}` from {}",
                self.received(&input["body"]),
                self.setup.display_name_of(from)
            ),
            (_, Some(work)) => format!(
                "finished `{work}` with the outcome `{}`",
                input["outcome"].as_str().unwrap_or_default()
            ),
            _ => "started".into(),
        }
    }

    /// Describes an effect. `group` has the same message to each of its receivers.
    fn effect(&self, effect: &Value, group: &[Value]) -> Option<String> {
        if let Some(record) = record_of(effect) {
            let verb = if effect.get("force").is_some() { "forced" } else { "appended" };
            return Some(format!("{verb} `{}`", label(kind_of(record), record)));
        }

        if effect.get("dest").is_some() {
            let recipients: Vec<_> = group
                .iter()
                .filter_map(|effect| effect["dest"].as_str())
                .map(|to| self.setup.display_name_of(to))
                .collect();
            let to = listed(&recipients, "and");
            return Some(format!(
                "sent {} to {to}",
                label(kind_of(&effect["body"]), &effect["body"])
            ));
        }

        let verbs = [("perform", "began"), ("arm", "armed"), ("disarm", "disarmed")];
        verbs
            .into_iter()
            .find_map(|(key, verb)| Some(format!("{verb} `{}`", effect[key].as_str()?)))
    }

    /// Returns a sentence about a reaction, with the line and the function of each effect if
    /// `with_lines` is set.
    fn reaction(&self, step: &Step, with_lines: bool) -> String {
        let reply = &step.reply;
        // The line of an error may be in any function.
        let handler = if reply.get("error").is_some() { None } else { self.function(reply) };

        let mut effects: Vec<String> = Vec::new();
        let is_broadcast = |a: &Value, b: &Value| {
            a.get("dest").is_some() && (&a["body"], &a["line"]) == (&b["body"], &b["line"])
        };
        for group in effects_of(reply).chunk_by(is_broadcast) {
            let effect = &group[0];
            let Some(text) = self.effect(effect, group) else { continue };
            let helper = self.function(effect).filter(|function| Some(*function) != handler);
            effects.push(match (line_of(effect), helper) {
                (Some(line), Some(helper)) if with_lines => {
                    format!("{text} (line {line}, in `{helper}`)")
                }
                (Some(line), None) if with_lines => format!("{text} (line {line})"),
                _ => text,
            });
        }

        if effects.len() > MAX_EFFECTS {
            let more = effects.split_off(MAX_EFFECTS - 1).len();
            effects.push(format!("had {more} more effects"));
        }

        let did = match reply["error"].as_str() {
            Some(error) => {
                let error: String = error.chars().take(MAX_ERROR).collect();
                format!("raised the error “{}”", error.trim_end_matches('.'))
            }
            None if effects.is_empty() => "sent no message and wrote no record".into(),
            None => listed(&effects, "and"),
        };
        let subject = handler.map_or_else(|| "its handler".into(), |it| format!("`{it}`"));
        let input = if step.is_first_start() {
            "started with an empty log".into()
        } else {
            self.input(&step.input)
        };
        format!("When {} {input}, {subject} {did}.", self.name)
    }

    /// Describes a timeout that has left the variables wrong for the `next` reaction or a later one.
    fn stray_timeout(&self, timeout: &Step, next: &Step) -> String {
        let [old, new] = [timeout, next].map(|step| step.before.process.variables.value());
        let changed =
            new.as_object().into_iter().flatten().filter(|(name, value)| old[*name] != **value);
        let names: Vec<_> =
            changed.take(MAX_EFFECTS).map(|(name, _)| format!("`{name}`")).collect();
        let names = if names.is_empty() { "its variables".into() } else { listed(&names, "and") };
        let handler = self
            .function(&timeout.reply)
            .map_or_else(|| "its handler".into(), |name| format!("`{name}`"));
        format!(
            "Earlier, {} {}, and {handler} changed {names}. No rule asks for that timeout, and without it this reaction is right.",
            self.name,
            self.input(&timeout.input)
        )
    }

    /// Describes the error in a reply, if it has one. `line` replaces the reply's own.
    fn error(&self, reply: &Value, line: Option<u32>) -> Option<String> {
        let message: String = reply["error"].as_str()?.chars().take(MAX_ERROR).collect();
        let place =
            line.or_else(|| line_of(reply)).map_or_default(|line| format!(" at line {line}"));
        let stop = if message.ends_with(['.', '?', '!']) { "" } else { "." };
        Some(format!("{} failed{place}: {message}{stop}", self.name))
    }
}

/// Returns the variables that a reaction started with. A restart starts with none.
fn variables(step: &Step) -> Vec<String> {
    if step.is_restart() {
        return Vec::new();
    }

    let shortened = |text: &str| match text.char_indices().nth(MAX_CHARACTERS) {
        Some((end, _)) => format!("{}…", &text[..end]),
        None => text.into(),
    };
    let all = step.before.process.variables.value();
    let shown = all.as_object().into_iter().flatten().take(MAX_VARIABLES);
    shown.map(|(name, value)| shortened(&format!("{name} = {}", plain(value)))).collect()
}

impl Finding {
    /// Returns the index of the restart after which something is missing, if that is why the rule
    /// is broken.
    fn lossy_restart(&self) -> Option<usize> {
        let (last, earlier) = self.history.split_last()?;
        let is_lossy = self.needs_restart
            && !self.breach.is_warning
            && !last.is_restart()
            && !ABOUT_RESTARTS.contains(&self.breach.rule);
        let restart = earlier.iter().rposition(Step::is_restart)?;
        (is_lossy && earlier[restart].input["boot"][0].is_object()).then_some(restart)
    }

    /// Returns the rule that a report names, which is the restoring rule after a lossy restart.
    pub(super) fn blamed_rule(&self) -> &'static str {
        let last = self.lossy_restart().and_then(|_| self.history.last());
        last.and_then(|step| step.before.restoring_rule()).unwrap_or(self.breach.rule)
    }

    /// Describes the finding. `link` opens a run in which it occurs.
    pub(crate) fn report(&self, session: &Session, link: Option<&Link>) -> Option<BrokenRule> {
        let source = self.scenario.program.as_ref().and_then(|program| program.source());
        let code = Code::new(source, self.task);
        let setup = &self.scenario.setup();
        let writer = Writer { name: setup.display_name_of(&self.name), setup, code: &code, source };
        let (last, earlier) = self.history.split_last()?;
        let restart = self.lossy_restart();
        let timeout = self.stray_timeout(session);
        let mark = code.mark(session, self, timeout.or(restart))?;

        let rule = self.blamed_rule();
        let mut what = format!("{} {}", writer.reaction(last, true), demand(&self.breach));
        let slip_line = mark.line.filter(|_| is_unlocated(&last.reply));
        for remark in remarks_on_lines(&mark, &last.reply) {
            what = format!("{what} {remark}");
        }
        if let Some(restart) = restart.filter(|_| mark.near_miss.is_none()) {
            let log = writer.input(&earlier[restart].input);
            what = format!(
                "{what} The check found this only after a restart, so something was probably not saved or not restored. It {log}."
            );
        }
        if let Some(timeout) = timeout {
            let cause = writer.stray_timeout(&self.history[timeout], &self.history[timeout + 1]);
            what = format!("{what} {cause}");
        }

        let others = mark.others.iter().map(|name| format!("`{name}`"));
        let others: Vec<_> = others.filter(|name| !what.contains(name)).take(MAX_EFFECTS).collect();
        if !others.is_empty() && timeout.or(restart).is_none() {
            what = format!("{what} The handler also called {}.", listed(&others, "and"));
        }

        if let Some(difference) = self.breach.difference {
            let explanation = difference.explanation();
            what = format!("{what} The task differs from the rule sheet here. {explanation}");
        }

        let quoted = checklist_of(self.task)?.line_of(rule)?;
        let earlier = &earlier[earlier.len().saturating_sub(MAX_EARLIER)..];
        let is_idle_start =
            |it: &&Step| it.input.get("start").is_some() && effects_of(&it.reply).is_empty();
        Some(BrokenRule {
            rule: rule.into(),
            task: quoted.task,
            sentence: quoted.sentence(),
            role: self.request["role"].as_str().map(Into::into),
            function: mark.function.map(Into::into),
            line: mark.line,
            what,
            variables: variables(last),
            earlier: earlier
                .iter()
                .filter(|it| !is_idle_start(it))
                .map(|it| writer.reaction(it, false))
                .collect(),
            link: link.and_then(Link::shareable),
            is_error: !last.reply["error"].is_null(),
            error: writer.error(&last.reply, slip_line),
        })
    }
}

/// Returns the sentences that point to lines of the code.
fn remarks_on_lines(mark: &Mark<'_>, reply: &Value) -> Vec<String> {
    let mut remarks = Vec::new();
    if let Some(line) = line_of_error(reply).filter(|line| Some(*line) != mark.line) {
        remarks.push(format!("The error came from line {line}."));
    }
    if let Some(line) = mark.skipped {
        remarks.push(format!("Line {line} did not run, so check the conditions that lead to it."));
    }
    if let (Some(line), Some(miss)) = (mark.line, &mark.near_miss) {
        let (written, problem, name) = (miss.written, miss.problem(), &miss.name);
        remarks.push(format!(
            "Line {line} tests for `{written}`, which is {problem}. Did you mean `{name}`?"
        ));
    }
    remarks
}

/// Returns the sentence that says what the reaction should have been.
fn demand(breach: &Breach) -> String {
    let lead = if breach.is_warning {
        "That does no harm, but strictly it should"
    } else {
        "Here it must"
    };
    format!("{lead} {}.", breach.must)
}

/// Returns whether a reply is an error about a name or a state, whose line it cannot know.
fn is_unlocated(reply: &Value) -> bool {
    [OF_STATE, UNKNOWN_NAME].iter().any(|key| reply.get(key).is_some())
}

/// Returns the line that has raised the error of a reply, which may be in supplied code.
fn line_of_error(reply: &Value) -> Option<u32> {
    line_of(reply).filter(|_| !reply["error"].is_null() && !is_unlocated(reply))
}
