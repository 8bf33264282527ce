//! The rules of a built-in commit protocol or saga in plain words, and their part in a run.
//!
//! Each protocol words its sheet in its own `sheet.rs`, and its match arms cite the lines. Stores,
//! users' programs, workflows and designs have no sheet. A sheet uses the shop's words, such as
//! Checkout, and its text may change in any release.
//!
//! ```
//! use coordinator_explain::rule_sheet::RuleSheet;
//! use coordinator_engine::scenario::entry;
//!
//! let run = entry("m2-commit-before-force").expect("it is in the library").scenario();
//! let sheet = RuleSheet::of(&run).expect("two-phase commit has a sheet");
//! let wrong = sheet.lines().find(|line| line.is_mistake).expect("the run has a mistake");
//! assert_eq!(wrong.text.when, "Waiting: All vote YES");
//! assert_eq!(wrong.text.action, "Send COMMIT, then log “commit” and its recipients");
//! assert_eq!(wrong.text.next, ["Committed"]);
//! ```

mod assumptions;
mod change;
mod changed;
mod diagram;
mod firings;
mod marks;
mod menu;
mod violation;

use alloc::{format, string::String, vec::Vec};
use core::fmt;

use coordinator_engine::{
    registry,
    scenario::{Draft, Scenario},
    simulate::simulate_prefix,
};
use coordinator_protocols::{
    protocol::Options,
    vocabulary::sheet::{Heading, Line, Wording},
    words::alternatives,
};
use serde::Serialize;

pub use change::RuleChange;
pub use changed::ChangedRule;
pub use coordinator_protocols::vocabulary::sheet::RuleWarning;
pub use diagram::StateDiagram;
pub use firings::{RuleFiring, RuleFirings};
pub use marks::{RuleMark, RuleMarkKind};
pub use menu::RuleChoice;
pub use violation::Demonstration;

/// The rules of a run's protocol, under the run's own options and mistakes.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[non_exhaustive]
pub struct RuleSheet {
    /// The assumptions of the rules about the network, timers and disks.
    pub assumption: String,
    /// The lines of each role.
    pub roles: Vec<RuleGroup>,
}

/// The rules of one role.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct RuleGroup {
    /// The processes that follow the rules, such as `Each database`.
    pub heading: String,
    /// The rules, in reading order.
    pub lines: Vec<RuleLine>,
}

/// One rule.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct RuleLine {
    /// The identity of the line under all options of its protocol.
    #[serde(skip)]
    pub id: RuleId,
    /// The states in which the rule applies. Some roles, such as an acceptor, have none.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub heading: Option<RuleHeading>,
    /// The condition and the action.
    #[serde(flatten)]
    pub text: RuleText,
    /// Whether a first reading can skip the line.
    #[serde(rename = "rare")]
    pub is_rare: bool,
    /// Whether the run makes one of the mistakes in the line's menu.
    #[serde(rename = "mistake")]
    pub is_mistake: bool,
    /// The property that the line gives up by design, if any.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub warning: Option<RuleWarning>,
    /// The text without any mistake, if that differs. A mistake can also reword other lines than its own.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub correct: Option<RuleText>,
    /// The line's menu, with the correct choices first. It is empty if no option or mistake changes the line.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub choices: Vec<RuleChoice>,
}

/// The identity of a line. It may differ between releases.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub struct RuleId(u8);

/// The states under which some rules stand. They are the sheet's own words, which goals do not know.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct RuleHeading {
    /// The states as a phrase, such as `Committed or aborted`.
    pub name: String,
    /// Any words that follow the name, with their leading space or punctuation.
    pub note: &'static str,
    /// The name of each state.
    pub states: Vec<&'static str>,
}

/// The text of a rule. No part has a final full stop.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct RuleText {
    /// The state and the condition, such as `Waiting: All vote YES`, to quote without the heading.
    pub when: String,
    /// The action and the next state, such as `Send PRE-COMMIT → Pre-committed`.
    pub then: String,
    /// The condition alone, such as `All vote YES`.
    pub condition: String,
    /// The action alone, such as `Send PRE-COMMIT`.
    pub action: String,
    /// The states that the rule can lead to. If there are none, the process stays in its state.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub next: Vec<&'static str>,
}

impl RuleSheet {
    /// The meaning of the words that every sheet uses.
    pub const LEGEND: &str = "“Log” waits for the disk, unless it says “lazily”. Records reach the disk in order, \
        and a crash erases whatever is not there. \
        “Overdue” means that a timer has fired: each wait or repeated request starts one, and the end of the wait or a crash cancels it. \
        A process handles one input at a time, does a rule’s actions in order, and ignores an input that no rule covers. \
        Preparing a vote or doing a step takes time, in which other inputs can arrive. \
        It follows only the rules whose heading, if any, names its state, and stays in that state unless “→” names the next. \
        A crash leads to Crashed from any state.";

    /// Returns the sheet of a run, or `None` if its protocol has none.
    pub fn of(run: &Scenario) -> Option<Self> {
        let wording = wording_of(run, &run.options)?;
        let corrected = wording_of(run, &run.protocol.without_mistakes(run.options))?;

        let rule_line = |line: &Line| RuleLine {
            id: RuleId(line.clause),
            heading: line.heading.as_ref().map(RuleHeading::of),
            text: RuleText::of(line),
            is_rare: line.is_rare,
            is_mistake: line.made_mistake().is_some(),
            warning: line.warning,
            correct: corrected
                .line(line.clause)
                .filter(|correct| !correct.reads_like(line))
                .map(RuleText::of),
            choices: menu::choices(run, &wording, line),
        };
        let group = |(heading, lines): &(String, Vec<Line>)| RuleGroup {
            heading: heading.clone(),
            lines: lines.iter().map(rule_line).collect(),
        };
        let roles = wording.roles.iter().map(group).collect();
        Some(Self { assumption: wording.assumption, roles })
    }

    /// Returns the options of a run without its mistakes, including those that a setting makes
    /// without naming them. Returns `None` if its protocol has no sheet, or if an option is out of
    /// its range, which [`Draft::build`] reports.
    pub fn corrected(run: &Draft) -> Option<Options> {
        let mut options = run.protocol.info().options.iter().zip(run.options.values());
        if !options.all(|(option, value)| option.kind.admits(value)) {
            return None;
        }
        wording_of(run, &run.options)?;
        Some(run.protocol.without_mistakes(run.options))
    }

    /// Returns the lines of all roles, in reading order.
    pub fn lines(&self) -> impl Iterator<Item = &RuleLine> {
        self.roles.iter().flat_map(|role| &role.lines)
    }

    /// Returns the line with an id, unless it does not apply under the run's options.
    pub fn line(&self, id: RuleId) -> Option<&RuleLine> {
        self.lines().find(|line| line.id == id)
    }
}

/// Formats the identity as a number, for use as a key.
impl fmt::Display for RuleId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(f)
    }
}

impl RuleGroup {
    /// Returns the runs of lines that share a heading, in reading order. None is empty.
    pub fn sections(&self) -> impl Iterator<Item = &[RuleLine]> {
        self.lines.chunk_by(|one, other| one.heading == other.heading)
    }
}

impl RuleHeading {
    fn of(heading: &Heading) -> Self {
        let states = heading.states.iter().map(|state| state.name()).collect();
        Self { name: heading.name(), note: heading.note, states }
    }
}

impl RuleText {
    fn of(line: &Line) -> Self {
        let when = match &line.heading {
            Some(heading) => format!("{}: {}", heading.name_alone(), line.when),
            None => line.when.clone(),
        };
        let next: Vec<_> = line.next.iter().map(|state| state.name()).collect();
        let then = if next.is_empty() {
            line.then.clone()
        } else {
            format!("{} → {}", line.then, alternatives(&next))
        };
        Self { when, then, condition: line.when.clone(), action: line.then.clone(), next }
    }

    /// Returns the next states as a phrase, such as `Committed or Aborted`, if there are any.
    pub fn next_phrase(&self) -> Option<String> {
        (!self.next.is_empty()).then(|| alternatives(&self.next))
    }
}

/// Returns whether a run is valid and ends within a number of steps. A saga can retry without end,
/// and analysing all its steps would freeze the page.
fn ends_within(run: Draft, steps: u32) -> bool {
    run.build().is_ok_and(|run| simulate_prefix(&run, steps).len() < steps)
}

/// Words the sheet that a run would have under other options.
fn wording_of(run: &Draft, options: &Options) -> Option<Wording> {
    registry::wording(run.protocol, options, &run.votes)
}
