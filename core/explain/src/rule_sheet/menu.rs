//! The choices in a line's menu, and the runs that they lead to.

use alloc::{
    collections::BTreeMap,
    format,
    string::{String, ToString},
    vec,
    vec::Vec,
};

use coordinator_engine::{
    scenario::{Draft, Scenario},
    simulate::{Edited, edited},
};
use coordinator_protocols::{
    num::bounded,
    protocol::{OptionKind, Options, WorkOutcome},
    vocabulary::sheet::{Line, Wording, Wrong},
};
use serde::Serialize;

use super::{RuleText, RuleWarning, wording_of};

/// Another text that a line can have, or its current one.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct RuleChoice {
    /// The text of the line after this choice.
    #[serde(flatten)]
    pub text: RuleText,
    /// The words that tell the choice from the others in its menu, or the name of its mistake.
    pub label: String,
    /// Whether the choice is a known mistake.
    #[serde(rename = "mistake")]
    pub is_mistake: bool,
    /// The property that the choice gives up by design, if any.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub warning: Option<RuleWarning>,
    /// Whether the line has this text now.
    #[serde(rename = "current")]
    pub is_current: bool,
    /// The options that the choice changes, with their values as a scenario file spells them.
    #[serde(rename = "options")]
    pub changes: BTreeMap<&'static str, String>,
    /// The lines that make the choice in [`with_faults`](crate::fault_sentences::with_faults), including any vote that it needs.
    pub with: Vec<String>,
    /// A sentence about another setting that the mistake needs, and that the choice therefore changes.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub side_effect: Option<&'static str>,
    /// A sentence about the mistake on another line that the choice removes.
    #[serde(skip)]
    pub notice: Option<String>,
    #[serde(skip)]
    options: Options,
    #[serde(skip)]
    needs_reader: bool,
}

impl RuleChoice {
    /// Makes the choice in the run whose sheet offers it, and keeps that run's faults.
    #[must_use]
    pub fn applied_to(&self, run: &Scenario) -> Edited {
        edited(run, |draft| {
            draft.options = self.options;
            if self.needs_reader
                && let Some(vote) = draft.votes.last_mut()
            {
                *vote = WorkOutcome::ReadOnly;
            }
        })
    }
}

/// Returns the menu of a line, which is empty unless there is something to choose.
pub(super) fn choices(run: &Draft, wording: &Wording, line: &Line) -> Vec<RuleChoice> {
    if line.offers.is_empty() && line.mistakes.is_empty() {
        return Vec::new();
    }

    let menu = Menu { run, wording, line };
    let offers = if line.offers.is_empty() { vec![run.options] } else { line.offers.clone() };
    let correct = offers.into_iter().filter_map(|options| menu.correct(options));
    let wrong = line.mistakes.iter().filter_map(|mistake| menu.wrong(mistake));

    let mut choices: Vec<RuleChoice> = Vec::new();
    for choice in correct.chain(wrong) {
        if choices.iter().all(|earlier| earlier.text != choice.text) {
            choices.push(choice);
        }
    }
    if choices.len() < 2 { Vec::new() } else { choices }
}

/// Returns the choice that restores some options, even if a mistake hides their effect on the line.
/// It also removes a mistake that is not valid with them.
pub(super) fn restoring(
    run: &Draft,
    wording: &Wording,
    line: &Line,
    mut options: Options,
) -> Option<RuleChoice> {
    let menu = Menu { run, wording, line };
    if !menu.is_valid(&options) {
        options = run.protocol.without_mistakes(options);
    }
    let after = wording_of(run, &options)?;
    Some(menu.change_to(options, after.line(line.clause).unwrap_or(line), &after))
}

struct Menu<'a> {
    run: &'a Draft,
    wording: &'a Wording,
    line: &'a Line,
}

impl Menu<'_> {
    /// Returns a correct choice. It keeps a mistake on another line if the protocol allows both.
    fn correct(&self, options: Options) -> Option<RuleChoice> {
        if self.line.made_mistake().is_none() && self.is_valid(&options) {
            return self.choice(options);
        }
        self.choice(self.run.protocol.without_mistakes(options))
    }

    fn wrong(&self, mistake: &Wrong) -> Option<RuleChoice> {
        if mistake.is_made {
            return Some(RuleChoice { is_mistake: true, ..self.choice(self.run.options)? });
        }

        let mut choice = self.choice(mistake.options)?;
        if mistake.needs_reader {
            choice.with.push(format!("p{} votes read", self.run.votes.len()));
        }
        Some(RuleChoice {
            is_mistake: true,
            side_effect: mistake.side_effect,
            needs_reader: mistake.needs_reader,
            ..choice
        })
    }

    /// Describes a change to other options, unless the protocol refuses them.
    fn choice(&self, options: Options) -> Option<RuleChoice> {
        if !self.is_valid(&options) {
            return None;
        }

        let after = wording_of(self.run, &options)?;
        let line = after.line(self.line.clause)?;
        // Several sets of options can give a line the same text, and choosing it again must change nothing.
        if line.reads_like(self.line) {
            return Some(self.change_to(self.run.options, line, self.wording));
        }
        Some(self.change_to(options, line, &after))
    }

    /// Describes a change to other options, given the line and the sheet that they produce.
    fn change_to(&self, options: Options, line: &Line, after: &Wording) -> RuleChoice {
        let changes = self.changes(&options);
        RuleChoice {
            text: RuleText::of(line),
            label: self.label(options, line),
            is_mistake: false,
            warning: line.warning,
            is_current: options == self.run.options,
            with: changes.iter().map(|(option, value)| format!("{option}: {value}")).collect(),
            changes,
            side_effect: None,
            notice: self.notice(after),
            options,
            needs_reader: false,
        }
    }

    fn label(&self, options: Options, line: &Line) -> String {
        let name = self.mistake_name(options, line).map(String::from);
        name.or_else(|| line.brief.clone()).unwrap_or_else(|| line.then.clone())
    }

    /// Returns the name of the mistake that a line makes under some options.
    fn mistake_name(&self, options: Options, line: &Line) -> Option<&'static str> {
        let example = line.made_mistake()?.example;
        let mut made = self.run.protocol.mistaken_settings(options);
        made.find(|mistake| mistake.info.scenario == example).map(|mistake| mistake.name)
    }

    fn is_valid(&self, options: &Options) -> bool {
        (self.run.info().check)(options, bounded(self.run.votes.len())).is_ok()
    }

    fn changes(&self, options: &Options) -> BTreeMap<&'static str, String> {
        let mut changes = BTreeMap::new();
        for (place, option) in self.run.info().options.iter().enumerate() {
            let value = options.get(place);
            if value == self.run.options.get(place) {
                continue;
            }

            let spelling = match option.kind {
                OptionKind::Choice(choices) => choices[usize::from(value)].id.into(),
                OptionKind::Number { .. } => value.to_string(),
            };
            changes.insert(option.id, spelling);
        }
        changes
    }

    fn notice(&self, after: &Wording) -> Option<String> {
        let is_wrong = |line: &Line| line.made_mistake().is_some();
        let cured = self.wording.lines().find(|line| {
            line.clause != self.line.clause
                && is_wrong(line)
                && !after.line(line.clause).is_some_and(is_wrong)
        })?;

        let why = if after.lines().any(is_wrong) {
            "One mistake at a time"
        } else {
            "That choice rules out the mistake"
        };
        let removed = self.mistake_name(self.run.options, cured)?;
        Some(format!("{why}: “{removed}” was removed."))
    }
}
