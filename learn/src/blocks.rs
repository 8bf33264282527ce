//! The interactive blocks of a page. Authors write them in TOML, and the live page receives them as
//! JSON.

use serde::{Deserialize, Serialize};

/// A block of a page.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "kind", rename_all = "kebab-case")]
pub enum Block {
    /// A figure of a run.
    Run(Figure),
    /// A question about the result of a run.
    Predict(Predict),
    /// A goal to reach by intervening in a run.
    Break(Break),
    /// A choice of fixes, each tested against the same faults.
    Fix(Fix),
    /// A question that the checker answers by searching every schedule.
    Prove(Prove),
    /// An exercise in finding the one correct implementation.
    Hunt(Hunt),
    /// A protocol to write.
    Write(Write),
}

/// A figure of one run, or of two side by side.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Figure {
    /// The run, in a form accepted by [`crate::run::read`].
    pub run: String,
    /// The initial cursor. Defaults to the end of the run.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub at: Option<u32>,
    /// The caption.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub caption: Option<String>,
    /// The second run.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub beside: Option<String>,
    /// The caption of the second run.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub beside_caption: Option<String>,
}

/// A numeric or multiple-choice question, asked before the run is shown.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Predict {
    /// The run.
    pub run: String,
    /// The question.
    pub ask: String,
    /// The quantity to predict, in the syntax of [`coordinator_engine::goal::Number::parse`].
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub answer: Option<String>,
    /// The choices, exactly one of which holds at the end of the run.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub choices: Vec<Choice>,
    /// The explanation shown with the result.
    pub why: String,
}

/// A possible answer.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Choice {
    /// The text shown to the learner.
    pub say: String,
    /// The expression that holds if this choice is correct.
    #[serde(rename = "if")]
    pub holds: String,
    /// The reason why this choice is wrong. The site generator converts it to HTML when it reads the
    /// block, and appends what the run shows.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub why: String,
}

/// Returns the labels of a question's choices in the order in which a page lists them, each with
/// its index in the block.
///
/// The order is alphabetical, because authors tend to write the correct choice in the same place.
/// Saved answers refer to the index.
pub fn listed<'a>(labels: impl IntoIterator<Item = &'a str>) -> Vec<(&'a str, usize)> {
    let mut listed: Vec<_> = labels.into_iter().zip(0..).collect();
    listed.sort_unstable();
    listed
}

/// The label of the only control that grades an answer.
pub const CHECK: &str = "Check my answer";

/// The choices of a [`Prove`] exercise. The first one says that the search finds a run.
pub const PREDICTIONS: [&str; 2] = ["Yes, in at least one run", "No, not in any run"];

/// An exercise in which the learner intervenes in a run to reach a goal.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Break {
    /// The initial run.
    pub start: String,
    /// The condition that must hold at the end of the learner's run.
    pub goal: String,
    /// The ids of the allowed fault kinds, plus `vote` to allow changing votes. `None` allows
    /// everything.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub may: Option<Vec<String>>,
    /// A run that reaches the goal. Required on pages, but optional in custom tasks.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub solution: Option<String>,
    /// The text shown once the goal is reached.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub after: Option<String>,
    /// Runs that do not reach the goal.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub wrong: Vec<Wrong>,
    /// The hints, in priority order.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub hints: Vec<Hint>,
}

/// A run that does not reach a goal.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Wrong {
    /// The run.
    pub run: String,
    /// The part of the goal that fails, exactly as written in the goal.
    pub because: String,
}

/// A series of increasingly specific hints for one situation.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Hint {
    /// The condition under which the hints apply, evaluated at the cursor of the learner's run.
    pub when: String,
    /// For stages, the role that must crash first in the counterexample. `None` matches any run.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub crashed: Option<String>,
    /// A leading question.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub nudge: Option<String>,
    /// A hint about where to look.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub point: Option<String>,
    /// The action to take.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub act: Option<String>,
}

impl Hint {
    fn texts_mut(&mut self) -> impl Iterator<Item = &mut String> {
        [&mut self.nudge, &mut self.point, &mut self.act].into_iter().flatten()
    }

    /// Returns the available hints, least specific first.
    pub fn rungs(&self) -> impl Iterator<Item = &str> {
        [&self.nudge, &self.point, &self.act].into_iter().filter_map(Option::as_deref)
    }
}

/// An exercise in choosing the change that makes a run tolerate its faults.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Fix {
    /// The run whose faults are replayed for each choice.
    pub run: String,
    /// The question.
    pub ask: String,
    /// The condition that must hold at the end of the run.
    pub goal: String,
    /// The candidate fixes.
    pub choices: Vec<Repair>,
    /// The text shown after a correct choice.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub after: Option<String>,
}

/// A candidate fix for a run.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Repair {
    /// The text shown to the learner.
    pub say: String,
    /// The lines that replace those of the run: see [`crate::edit::with_lines`].
    pub set: String,
    /// The part of the goal that fails with this choice, or `None` if the choice is correct.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub because: Option<String>,
    /// An explanation of why the choice works or fails.
    pub why: String,
}

/// A question that the checker answers by searching every schedule.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Prove {
    /// The run that supplies the protocol, options and size. Its votes are used only if
    /// [`Self::keeps_votes`] is true.
    pub run: String,
    /// The search settings, in the format of Check's URL.
    pub query: String,
    /// Whether the search is expected to find a run.
    pub finds: bool,
    /// The claim in words.
    pub claim: String,
    /// The explanation shown after the search.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub after: Option<String>,
    /// Whether the claim is shown instead of a question, because the page has already given the
    /// answer.
    #[serde(default)]
    pub stated: bool,
    /// Whether the proof is folded, and does not count towards finishing its task.
    #[serde(default)]
    pub optional: bool,
}

/// An exercise with several similar implementations, only one of which is correct.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Hunt {
    /// The initial run.
    pub run: String,
    /// The condition that exposes a faulty implementation.
    pub goal: String,
    /// The question.
    pub ask: String,
    /// The implementations.
    pub suspects: Vec<Suspect>,
    /// The text shown once every faulty implementation is exposed.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub after: Option<String>,
}

/// An implementation that may contain a mistake.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Suspect {
    /// The value of the protocol's option `mistake`.
    pub mistake: String,
    /// Additional lines that the mistake requires, in the format of [`Repair::set`].
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub set: Option<String>,
    /// A run that exposes the mistake, or `None` for the correct implementation.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub solution: Option<String>,
}

/// An exercise in which the learner writes a Lab program, which is then checked under every
/// schedule.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Write {
    /// The starter program: a Lab template, or a file next to the page, named without its
    /// extension.
    pub start: String,
    /// A program that passes every check.
    pub answer: String,
    /// The checks to pass, easiest first.
    pub checks: Vec<Check>,
    /// Answers that do not pass.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub wrong: Vec<WrongAnswer>,
    /// The hints, in priority order. `when` names the failure, as in [`WrongAnswer::because`].
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub hints: Vec<Hint>,
    /// The text shown once the exercise is solved.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub after: Option<String>,
}

/// A requirement that a condition is unreachable or, if `finds` is set, reachable.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Check {
    /// The requirement, as shown to the learner.
    pub say: String,
    /// The search settings, in the format of Check's URL.
    pub query: String,
    /// Whether a matching schedule must exist. Such checks reject a protocol that does nothing.
    #[serde(default)]
    pub finds: bool,
    /// Whether every forced write must also be necessary under these settings.
    #[serde(default)]
    pub lean: bool,
}

/// An edit that introduces a mistake into the correct answer.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct WrongAnswer {
    /// The text to replace, which must occur exactly once in the correct answer.
    pub replace: String,
    /// The replacement text.
    pub with: String,
    /// The cause of the failure: the violated property if any, or else the goal reached or the
    /// unnecessary write.
    pub because: String,
    /// An explanation of the failure.
    pub why: String,
}

impl Block {
    /// Applies `map` to all prose in the block, for example to convert Markdown to HTML. Runs,
    /// expressions, queries and [`Choice::why`] are left unchanged.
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
