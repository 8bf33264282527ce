//! The interactive blocks of a page. Authors write them in TOML, and the live page receives them as JSON.

use serde::{Deserialize, Serialize};

use crate::compare::Table;

/// A block of a page.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "kind", rename_all = "kebab-case")]
pub enum Block {
    /// A run, drawn.
    Run(Figure),
    /// What will happen?
    Predict(Predict),
    /// A goal to reach by acting on a run.
    Break(Break),
    /// The same faults under another choice.
    Fix(Fix),
    /// A question about every schedule.
    Prove(Prove),
    /// Which of several implementations is right?
    Hunt(Hunt),
    /// A few rows of the page's tables, side by side.
    Compare(Compare),
    /// A protocol to write.
    Write(Write),
}

/// A run, drawn; beside a second one, if there is one.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Figure {
    /// The run, as [`crate::run::read`] takes it.
    pub run: String,
    /// The step at which it stands at first; without it, the end.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub at: Option<u32>,
    /// What it shows.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub caption: Option<String>,
    /// The run beside it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub beside: Option<String>,
    /// What that shows.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub beside_caption: Option<String>,
}

/// A question about a run that has not been seen yet: a number, or one of some choices.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Predict {
    /// The run.
    pub run: String,
    /// The question.
    pub ask: String,
    /// The number that is asked for, as [`coordinator_core::goal::Number::parse`] reads it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub answer: Option<String>,
    /// Of these, exactly one holds at the end of the run.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub choices: Vec<Choice>,
    /// The explanation, once the run has answered.
    pub why: String,
}

/// A possible answer.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Choice {
    /// In words.
    pub say: String,
    /// As an expression.
    #[serde(rename = "if")]
    pub holds: String,
}

/// A goal to reach by acting on a run.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Break {
    /// The run to begin with.
    pub start: String,
    /// What has to hold at the end of the learner's run.
    pub goal: String,
    /// The ids of the kinds of faults on offer, and `vote` for votes; without it, all.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub may: Option<Vec<String>>,
    /// A run that reaches the goal. A page has one; a task that somebody made of a link need not.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub solution: Option<String>,
    /// What there is to say once the goal is reached.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub after: Option<String>,
    /// Runs that do not reach it.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub wrong: Vec<Wrong>,
    /// In the order of their use.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub hints: Vec<Hint>,
}

/// A run that does not reach a goal.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Wrong {
    /// The run.
    pub run: String,
    /// The part of the goal that fails in it, as the goal writes it.
    pub because: String,
}

/// Hints for a learner whose run is in a certain state, each more exact than the one before.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Hint {
    /// When they help: an expression about the learner's run at its cursor.
    pub when: String,
    /// Of a protocol that fails: the role of the process that has to crash first in the run found. Without it, any run.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub crashed: Option<String>,
    /// A question that leads on.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub nudge: Option<String>,
    /// Where to look.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub point: Option<String>,
    /// What to do.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub act: Option<String>,
}

impl Hint {
    fn texts_mut(&mut self) -> impl Iterator<Item = &mut String> {
        [&mut self.nudge, &mut self.point, &mut self.act].into_iter().flatten()
    }

    /// Its rungs that there are, the vaguest first.
    pub fn rungs(&self) -> impl Iterator<Item = &str> {
        [&self.nudge, &self.point, &self.act].into_iter().filter_map(Option::as_deref)
    }
}

/// The same faults under another choice: which of them does no harm?
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Fix {
    /// The run whose faults stay.
    pub run: String,
    /// The question.
    pub ask: String,
    /// What has to hold at the end.
    pub goal: String,
    /// What there is to choose from.
    pub choices: Vec<Repair>,
    /// What there is to say once a right choice was made.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub after: Option<String>,
}

/// A choice that may mend a run.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Repair {
    /// In words.
    pub say: String,
    /// The lines that replace those of the run: see [`crate::edit::with_lines`].
    pub set: String,
    /// The part of the goal that fails under it; a right choice has none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub because: Option<String>,
    /// Why it helps, or does not.
    pub why: String,
}

/// A question about every schedule.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Prove {
    /// The run whose protocol, options and size are searched. Its votes count only if [`Self::keeps_votes`].
    pub run: String,
    /// The settings of the search, as the address of Check has them.
    pub query: String,
    /// Whether there is such a schedule.
    pub finds: bool,
    /// The claim in words.
    pub claim: String,
    /// What the answer shows.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub after: Option<String>,
}

/// Several implementations that look alike, of which one is right.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Hunt {
    /// The run to begin with.
    pub run: String,
    /// What unmasks an implementation.
    pub goal: String,
    /// The question.
    pub ask: String,
    /// The implementations.
    pub suspects: Vec<Suspect>,
    /// What there is to say once all are unmasked.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub after: Option<String>,
}

/// An implementation with a mistake, or without one.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Suspect {
    /// The value of the protocol's option `mistake`.
    pub mistake: String,
    /// Lines that the mistake needs beside it, as [`Repair::set`].
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub set: Option<String>,
    /// A run that unmasks it; the right implementation has none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub solution: Option<String>,
}

/// A few rows of the page's tables, side by side: where they differ, and where not.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Compare {
    /// The rows that are compared at first, by their names.
    pub choose: Vec<String>,
    /// The tables of the page, which the generator puts in.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub tables: Vec<Table>,
}

/// A protocol to write in the Lab's language, judged in every schedule.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Write {
    /// The text to begin with: a file beside the page, without its ending, or a template of the Lab.
    pub start: String,
    /// A text that passes every check.
    pub answer: String,
    /// What is asked of every schedule, the easiest first.
    pub checks: Vec<Check>,
    /// Answers that do not pass.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub wrong: Vec<WrongAnswer>,
    /// In the order of their use. `when` is what fails, as in [`WrongAnswer::because`].
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub hints: Vec<Hint>,
    /// What there is to say once it is solved.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub after: Option<String>,
}

/// Something that no schedule of a protocol may do, or that one has to.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Check {
    /// What is asked, in words.
    pub say: String,
    /// The settings of the search, as the address of Check has them.
    pub query: String,
    /// Whether there has to be such a schedule. Without this, a protocol that does nothing would pass.
    #[serde(default)]
    pub finds: bool,
    /// Whether each forced write has to be needed as well, under these settings.
    #[serde(default)]
    pub lean: bool,
}

/// The right answer with a mistake in it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct WrongAnswer {
    /// What stands in the right answer, once.
    pub replace: String,
    /// What stands there instead.
    pub with: String,
    /// The property that is violated, else the goal that is reached, else the write that is not needed.
    pub because: String,
    /// What goes wrong, in words.
    pub why: String,
}

impl Block {
    /// The same block with every sentence of its author's put through a function, such as from Markdown to HTML.
    /// Runs, expressions and queries stay.
    #[must_use]
    pub fn map_texts(mut self, mut map: impl FnMut(&str) -> String) -> Self {
        let mut texts: Vec<&mut String> = Vec::new();
        match &mut self {
            Self::Run(it) => {
                texts.extend(it.caption.as_mut());
                texts.extend(it.beside_caption.as_mut());
            }
            Self::Predict(it) => {
                texts.extend([&mut it.ask, &mut it.why]);
                texts.extend(it.choices.iter_mut().map(|choice| &mut choice.say));
            }
            Self::Break(it) => {
                texts.extend(it.after.as_mut());
                texts.extend(it.hints.iter_mut().flat_map(Hint::texts_mut));
            }
            Self::Fix(it) => {
                texts.push(&mut it.ask);
                texts.extend(it.after.as_mut());
                texts.extend(
                    it.choices.iter_mut().flat_map(|choice| [&mut choice.say, &mut choice.why]),
                );
            }
            Self::Prove(it) => {
                texts.push(&mut it.claim);
                texts.extend(it.after.as_mut());
            }
            Self::Hunt(it) => {
                texts.push(&mut it.ask);
                texts.extend(it.after.as_mut());
            }
            // Its tables are HTML already.
            Self::Compare(_) => {}
            Self::Write(it) => {
                texts.extend(it.checks.iter_mut().map(|check| &mut check.say));
                texts.extend(it.wrong.iter_mut().map(|answer| &mut answer.why));
                texts.extend(it.hints.iter_mut().flat_map(Hint::texts_mut));
                texts.extend(it.after.as_mut());
            }
        }
        for text in texts {
            *text = map(text);
        }
        self
    }
}
