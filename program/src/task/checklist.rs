//! A task's specification as a goal, a context and lines of the form "when, then".

use serde::{Deserialize, Serialize};

/// The specification of a task of the course, apart from its API reference.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Checklist {
    /// A sentence that states what a solution achieves, in Markdown.
    pub goal: String,
    /// The faults, the supplied processes and the requirements on whole runs, in Markdown.
    pub context: String,
    /// The task's own lines, followed by those that it inherits, nearest task first. Each rule is
    /// in exactly one line.
    pub lines: Vec<RuleLine>,
    /// The line that applies to every input of every role. It can be broken, but is never ticked
    /// or counted.
    pub closing: RuleLine,
    /// The ids of the lines whose reactions the lesson teaches. The task's page hides those until
    /// the learner asks for them.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub folded: Vec<String>,
}

/// The required reaction of one role in one situation. In its texts, backticks enclose code.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RuleLine {
    /// The id of the line's first rule, which is unique in a checklist.
    pub id: String,
    /// The task that states the line. Later tasks may inherit it.
    pub task: u8,
    /// The role's name in the wire protocol. It is empty in the [closing](Checklist::closing) line.
    pub role: String,
    /// The subject of the line, such as "The coordinator".
    pub heading: String,
    /// The situation, such as "It decides".
    pub when: String,
    /// The required reaction, without a final full stop.
    pub then: String,
    /// Sentences that give a reason or allow an alternative.
    pub note: Option<String>,
    /// The ids of the [rules](crate::BrokenRule::rule) that check the line.
    pub rules: Vec<String>,
}

impl Checklist {
    /// Returns the line that states a rule, which may be the closing line.
    pub fn line_of(&self, rule: &str) -> Option<&RuleLine> {
        let mut lines = self.lines.iter().chain([&self.closing]);
        lines.find(|line| line.rules.iter().any(|id| id == rule))
    }
}

impl RuleLine {
    /// Returns the line as a failure quotes it: "When it decides: force `commit`…".
    pub fn sentence(&self) -> String {
        format!("When {}: {}.", in_sentence(&self.when), in_sentence(&self.then))
    }
}

/// Lowers the first letter of a text, unless it starts with a name in capitals.
fn in_sentence(text: &str) -> String {
    match text.split_at_checked(1) {
        Some((first, rest)) if !rest.starts_with(char::is_uppercase) => first.to_lowercase() + rest,
        _ => text.into(),
    }
}
