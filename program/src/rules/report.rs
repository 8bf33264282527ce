//! Describes a broken rule: its sentence, the handler, and what the handler did instead.

use coordinator_core::{protocol::wire::canonical, scenario::Link};
use serde::{Deserialize, Serialize};
use serde_json::Value;

use super::{
    Finding, Step,
    body::{kind_of, label, record_of},
    process::effects_of,
    sentences,
};
use crate::{Session, words::listed};

/// The maximum number of effects and of functions that are described for one reaction, and of earlier reactions.
const MAX_EFFECTS: usize = 8;
const MAX_EARLIER: usize = 12;

/// The rules that apply only after a restart, so that breaking them says nothing about what was restored.
const ABOUT_RESTARTS: [&str; 3] = ["refuse-lost-work", "stay-out", "ask-everyone"];

/// A sentence of a task's specification that a handler does not follow.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct BrokenRule {
    /// A short id.
    pub rule: String,
    /// The task whose specification has the sentence. It may be one that this task continues.
    pub task: u8,
    /// The sentence, in which backticks enclose code.
    pub sentence: String,
    /// The function to look at, if the program's source is known.
    pub function: Option<String>,
    /// The line of the wrong effect, or else the first line of the handler.
    pub line: Option<u32>,
    /// A description of the reaction, and of the one that the rule requires.
    pub what: String,
    /// The latest earlier reactions of the same process, oldest first.
    pub earlier: Vec<String>,
    /// A link that opens a run at the handler. There is none if no run with the supplied processes was found.
    pub link: Option<String>,
}

fn line_of(value: &Value) -> Option<u32> {
    value["line"].as_u64().and_then(|it| it.try_into().ok())
}

fn is_name(text: &str) -> bool {
    !text.is_empty() && text.chars().all(|it| it.is_alphanumeric() || it == '_')
}

/// Returns the name of the Python function or JavaScript method that contains a line.
fn function_at(source: &str, line: u32) -> Option<&str> {
    let lines: Vec<_> = source.lines().take(line as usize).collect();
    lines.into_iter().rev().find_map(|text| {
        let (head, _) = text.trim().split_once('(')?;
        let name = head.strip_prefix("def ").or_else(|| {
            let is_method = text.trim_end().ends_with(") {");
            head.strip_prefix("function ").or_else(|| is_method.then_some(head))
        })?;
        is_name(name).then_some(name)
    })
}

/// Describes the reactions of one process.
struct Writer<'a> {
    name: &'a str,
    source: &'a str,
}

impl Writer<'_> {
    fn function(&self, value: &Value) -> Option<&str> {
        function_at(self.source, line_of(value)?)
    }

    fn input(input: &Value) -> String {
        if let Some(log) = input["boot"].as_array() {
            let records: Vec<_> =
                log.iter().map(|it| format!("`{}`", label(kind_of(it), it))).collect();
            return if log.is_empty() {
                "restarted with an empty log".into()
            } else {
                format!("restarted with the log {}", records.join(", "))
            };
        }
        match (input["src"].as_str(), input["finished"].as_str()) {
            (Some(from), _) => {
                format!("received {} from {from}", label(kind_of(&input["body"]), &input["body"]))
            }
            (_, Some(work)) => format!(
                "finished `{work}` with the outcome `{}`",
                input["outcome"].as_str().unwrap_or_default()
            ),
            _ if input.get("timeout").is_some() => "timed out".into(),
            _ => "started".into(),
        }
    }

    /// Describes an effect. `group` has the same message to each of its receivers.
    fn effect(effect: &Value, group: &[Value]) -> Option<String> {
        if let Some(record) = record_of(effect) {
            let verb = if effect.get("force").is_some() { "forced" } else { "appended" };
            return Some(format!("{verb} `{}`", label(kind_of(record), record)));
        }
        if effect.get("dest").is_some() {
            let recipients: Vec<_> =
                group.iter().filter_map(|effect| effect["dest"].as_str()).collect();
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

    /// Returns a sentence about a reaction, with the line and the function of each effect if `with_lines` is set.
    fn reaction(&self, Step { input, reply, .. }: &Step, with_lines: bool) -> String {
        let handler = self.function(reply);
        let mut effects: Vec<String> = Vec::new();
        let is_broadcast = |a: &Value, b: &Value| {
            a.get("dest").is_some() && (&a["body"], &a["line"]) == (&b["body"], &b["line"])
        };
        for group in effects_of(reply).chunk_by(is_broadcast) {
            let effect = &group[0];
            let Some(text) = Self::effect(effect, group) else { continue };
            let helper = self
                .function(effect)
                .filter(|it| Some(*it) != handler)
                .map(|it| format!(", in `{it}`"));
            let place = line_of(effect)
                .filter(|_| with_lines)
                .map(|it| format!(" (line {it}{})", helper.unwrap_or_default()));
            effects.push(text + &place.unwrap_or_default());
        }
        if effects.len() > MAX_EFFECTS {
            let more = effects.split_off(MAX_EFFECTS - 1).len();
            effects.push(format!("had {more} more effects"));
        }
        let did = match reply["error"].as_str() {
            Some(error) => {
                format!("raised the error “{}”", error.chars().take(200).collect::<String>())
            }
            None if effects.is_empty() => "sent and wrote nothing".into(),
            None => listed(&effects, "and"),
        };
        let subject = handler.map_or_else(|| "its handler".into(), |it| format!("`{it}`"));
        format!("When {} {}, {subject} {did}.", self.name, Self::input(input))
    }
}

/// Returns the latest reaction that may have had to update variables only, so that its mistake shows in a later one.
fn silent_step<'a>(earlier: &'a [Step], last: &Step) -> Option<&'a Step> {
    let is_silent = |it: &&Step| {
        (it.input.get("timeout").is_some()
            || it.input["outcome"] == "failed"
            || (last.input.get("timeout").is_some() && it.input.get("src").is_some()))
            && effects_of(&it.reply).is_empty()
    };
    earlier.iter().rev().take_while(|it| !it.is_restart()).find(is_silent)
}

impl Finding {
    /// Returns the program's functions that the handler has called, because the mistake is often in one that has no
    /// effect itself. Only the kits list them, and another program might reject the request.
    fn helpers(&self, session: &Session, source: &str) -> Vec<String> {
        let mut reply = None;
        if ["from coordinator import", "coordinator.mjs"].iter().any(|it| source.contains(it)) {
            let mut request = self.request.clone();
            request["calls"] = true.into();
            session.replies().speculate_aside(&mut || reply = session.reply(&canonical(&request)));
        }
        let reply: Value = reply.and_then(|it| serde_json::from_str(&it).ok()).unwrap_or_default();
        let names = reply["calls"].as_array().into_iter().flatten().filter_map(Value::as_str);
        names
            .skip(1)
            .filter(|it| is_name(it))
            .take(MAX_EFFECTS)
            .map(|it| format!("`{it}`"))
            .collect()
    }

    /// Describes the finding. `link` opens a run in which it occurs.
    pub(crate) fn report(&self, session: &Session, link: Option<&Link>) -> Option<BrokenRule> {
        let source =
            self.scenario.program.as_ref().and_then(|it| it.source()).map_or("", |it| &it.text);
        let writer = Writer { name: &self.name, source };
        let (last, earlier) = self.history.split_last()?;
        let mut what =
            format!("{} Here it must {}.", writer.reaction(last, true), self.breach.must);
        let mut helpers = self.helpers(session, source);
        helpers.retain(|it| !what.contains(&format!("in {it}")));
        if !helpers.is_empty() {
            what = format!("{what} The handler also called {}.", listed(&helpers, "and"));
        }
        if let Some(silent) = silent_step(earlier, last) {
            what = format!("{} {what}", writer.reaction(silent, false));
        }
        let mut rule = self.breach.rule;
        let mut place = self
            .breach
            .effect
            .and_then(|it| effects_of(&last.reply).get(it))
            .unwrap_or(&last.reply);
        let restart = earlier.iter().rfind(|it| it.is_restart()).filter(|_| {
            self.needs_restart && !last.is_restart() && !ABOUT_RESTARTS.contains(&rule)
        });
        if let Some(restart) = restart.filter(|it| it.input["boot"][0].is_object()) {
            let log = Writer::input(&restart.input);
            what = format!(
                "{what} It breaks no rule until it restarts, so something was not saved or not restored. It {log}."
            );
            rule = last
                .before
                .monitor
                .as_ref()
                .and_then(|it| it.role().restoring_rule())
                .unwrap_or(rule);
            place = &restart.reply;
        }
        let (task, sentence) = sentences::of_rule(self.task, rule)?;
        let earlier = &earlier[earlier.len().saturating_sub(MAX_EARLIER)..];
        let is_idle_start =
            |it: &&Step| it.input.get("start").is_some() && effects_of(&it.reply).is_empty();
        Some(BrokenRule {
            rule: rule.into(),
            task,
            sentence,
            function: writer.function(place).map(Into::into),
            line: line_of(place),
            what,
            earlier: earlier
                .iter()
                .filter(|it| !is_idle_start(it))
                .map(|it| writer.reaction(it, false))
                .collect(),
            link: link.and_then(Link::shareable),
        })
    }
}

#[cfg(test)]
mod tests {
    use super::function_at;

    #[test]
    fn a_line_belongs_to_the_nearest_function_above_it() {
        let python = "class A(Process):\n    def on_boot(self):\n        if (a):\n            self.send(b)\n";
        let javascript = "class A {\n  onBoot(log) {\n    if (a) {\n      this.send(b);\n";
        assert_eq!([1, 4].map(|it| function_at(python, it)), [None, Some("on_boot")]);
        assert_eq!([1, 4].map(|it| function_at(javascript, it)), [None, Some("onBoot")]);
    }
}
