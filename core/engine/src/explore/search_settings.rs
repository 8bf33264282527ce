//! Parses and formats search settings as a query string. The Check page uses this format in URLs,
//! and lessons use it to specify their searches.

use alloc::{
    borrow::ToOwned,
    format,
    string::{String, ToString},
    vec::Vec,
};

use coordinator_checker::Limits;
use coordinator_protocols::{
    num::bounded,
    protocol::{MAX_REFUSALS, ProtocolInfo, REFUSALS},
};
use serde::{Deserialize, Serialize};
use thiserror::Error;

use super::{Budget, Goal, Grain, Method, Query, Timing, query::not_applicable};
use crate::{
    analysis::verdict::Anomaly,
    fault::BUDGET_KINDS,
    scenario::{
        Scenario,
        query::{escaped, unescaped},
    },
};

/// The settings of a check, without its scenario. The text form lists the non-default settings, as in
/// `crashes=2&recoveries=1&goal=violated&async`, or `full` for the full check.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SearchSettings {
    /// Whether to run the full check, which ignores the faults, the timing and the goal below.
    pub scope: Scope,
    /// The fault budget.
    pub budget: Budget,
    /// An assumption about when timers may fire.
    pub timing: Timing,
    /// The points at which a crash may occur.
    pub grain: Grain,
    /// The condition to search for.
    pub goal: Goal,
    /// Whether to merge states that differ only in the names of interchangeable participants
    /// (symmetry reduction).
    pub symmetry: bool,
    /// The number of witnesses to skip, in order to find a different one. Two witnesses differ if
    /// their last faults differ or hit a process in different states. A fault-free witness is never
    /// skipped.
    pub skip: u8,
    /// The memory limit, in MiB.
    pub memory: u32,
    /// The limit on the states of each search. Without one, only memory limits a single search.
    pub states: Option<u32>,
    /// The number of times that a program's step or vote is refused before it succeeds. Without
    /// one, a refusal is permanent.
    pub refusals: Option<u8>,
}

/// The extent of a check.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "typescript", derive(tsify::Tsify))]
#[serde(rename_all = "lowercase")]
pub enum Scope {
    /// The searches of the full check, which together try every usual kind of fault.
    Full,
    /// One search, with the given faults, timing and goal.
    Single,
}

/// An error from parsing search settings.
#[derive(Clone, Debug, PartialEq, Eq, Error)]
#[error("`{word}`: {why}")]
pub struct SettingsError {
    /// The invalid setting.
    pub word: String,
    /// The kind of error.
    pub why: WrongSetting,
}

/// The reason why a setting is invalid.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Error)]
pub enum WrongSetting {
    /// There is no setting of this name.
    #[error("unknown search setting")]
    Unknown,
    /// The value is not a whole number.
    #[error("expected a whole number")]
    NoNumber,
    /// The value is not a whole number in this inclusive range.
    #[error("expected a whole number from {0} to {1}")]
    OutOfBounds(u32, u32),
}

impl Default for SearchSettings {
    /// Returns settings that check whether a single crash can block a process.
    fn default() -> Self {
        Self {
            scope: Scope::Single,
            budget: Budget { crashes: 1, ..Budget::default() },
            timing: Timing::Synchronous,
            grain: Grain::Effect,
            goal: Goal::Blocked,
            symmetry: false,
            skip: 0,
            memory: 1_024,
            states: None,
            refusals: None,
        }
    }
}

impl SearchSettings {
    /// The minimum and maximum memory limit, in MiB. WebAssembly has a 32-bit address space.
    pub const MEMORY: (u32, u32) = (16, 3_072);
    /// The maximum number of faults of one kind.
    pub const MOST_FAULTS: u8 = 20;
    /// The maximum number of witnesses to skip.
    pub const MOST_SKIPPED: u8 = 99;

    /// The maximum number of refusals.
    pub const MOST_REFUSALS: u8 = MAX_REFUSALS;

    /// Returns the settings of the full check.
    pub fn full() -> Self {
        Self { scope: Scope::Full, ..Self::default() }
    }

    /// Creates the query of the single search that these settings describe, whatever their scope.
    pub fn of(self, scenario: Scenario) -> Query {
        let refused = self.refusals.and_then(|refusals| with_refusals(&scenario, refusals));
        Query {
            scenario: refused.unwrap_or(scenario),
            settings: Self { scope: Scope::Single, refusals: None, ..self },
            trusts_timer_lengths: false,
            method: Method::default(),
            is_large: false,
            tries_every_order: false,
            elects_early: false,
            judges_script: false,
        }
    }

    /// Returns the limits on the states and the memory of a search.
    pub fn limits(&self) -> Limits {
        Limits {
            states: self.states.unwrap_or_else(|| Limits::default().states),
            bytes: u64::from(self.memory) << 20,
        }
    }

    /// Adapts the settings to a protocol, replacing an inapplicable named goal with the default.
    /// Use [`Query::target`] to validate an expression.
    #[must_use]
    pub fn fitting(self, info: &ProtocolInfo) -> Self {
        let goal = if fits(&self.goal, info) { self.goal } else { Self::default().goal };
        Self { goal, ..self }
    }

    /// Returns the settings that search every order of events for an anomaly, without faults.
    pub fn of_anomaly(anomaly: Anomaly) -> Self {
        Self { budget: Budget::NONE, goal: Goal::of_property(anomaly.id()), ..Self::default() }
    }

    /// Returns an explanation if `text` contains a named goal that does not apply to the protocol.
    pub fn misfit(text: &str, info: &ProtocolInfo) -> Option<String> {
        let goal = Self::of_query(text).goal;
        (!fits(&goal, info)).then(|| not_applicable(&goal, info))
    }

    /// Formats the non-default settings as a query string, which may be empty. The inverse of
    /// [`Self::parse`].
    pub fn query(&self) -> String {
        let usual = Self::default();
        let mut words: Vec<String> = Vec::new();
        for info in BUDGET_KINDS {
            let count = self.budget.count(info.kind);
            if count != usual.budget.count(info.kind) {
                words.push(format!("{}={count}", info.id));
            }
        }

        if let Some(timeouts) = self.budget.timeouts {
            words.push(format!("timeouts={timeouts}"));
        }
        if self.goal != usual.goal {
            words.push(format!("goal={}", escaped(&self.goal.to_string())));
        }
        if self.skip != usual.skip {
            words.push(format!("skip={}", self.skip));
        }
        if self.memory != usual.memory {
            words.push(format!("memory={}", self.memory));
        }
        words.extend(self.states.map(|states| format!("states={states}")));
        words.extend(self.refusals.map(|refusals| format!("refusals={refusals}")));

        for (is_so, word) in [
            (self.scope == Scope::Full, "full"),
            (self.budget.total_failure, "total-failure"),
            (self.budget.partial_cuts, "partial-cuts"),
            (self.budget.unbounded, "unbounded"),
            (self.budget.all_votes, "votes=all"),
            (self.timing == Timing::Asynchronous, "async"),
            (self.grain == Grain::Step, "step"),
            (self.symmetry, "symmetry"),
        ] {
            if is_so {
                words.push(word.into());
            }
        }

        words.join("&")
    }

    /// Parses a URL's query string leniently. Unknown settings are ignored and numbers are clamped,
    /// so that the link still opens.
    pub fn of_query(text: &str) -> Self {
        let mut settings = Self::default();
        for word in text.split('&') {
            // An invalid setting keeps its default, and a number that is out of range is clamped.
            let _ = settings.take(word);
        }
        settings
    }

    /// Parses a query string strictly.
    ///
    /// # Errors
    /// Returns the first invalid setting.
    pub fn parse(text: &str) -> Result<Self, SettingsError> {
        let mut settings = Self::default();
        // Splitting an empty text would give one empty word.
        if text.is_empty() {
            return Ok(settings);
        }

        for word in text.split('&') {
            let wrong = |why| SettingsError { word: word.to_owned(), why };
            settings.take(word).map_err(wrong)?;
        }
        Ok(settings)
    }

    /// Changes one setting. A fault, a timing or a goal other than `violated` selects a single search.
    ///
    /// # Errors
    /// If there is no such setting, or the value is invalid.
    pub fn set(&mut self, name: &str, value: &str) -> Result<(), SettingsError> {
        let word = format!("{name}={}", escaped(value));
        let switched = value.parse().ok().and_then(|is_on| self.switch(name, is_on).ok());
        if switched.is_none() {
            self.take(&word).map_err(|why| SettingsError { word, why })?;
        }

        let is_count = BUDGET_KINDS.iter().any(|info| info.id.eq_ignore_ascii_case(name));
        if self.selects_single_search(is_count || name.eq_ignore_ascii_case("async")) {
            self.scope = Scope::Single;
        }
        Ok(())
    }

    /// Returns whether these settings select a single search instead of the full check.
    ///
    /// A count of faults and a timing select one even if they have their default values, so only
    /// the caller knows whether the user gave them.
    pub fn selects_single_search(&self, is_count_or_timing_given: bool) -> bool {
        let Budget { unbounded, total_failure, partial_cuts, timeouts, .. } = self.budget;
        is_count_or_timing_given
            || unbounded
            || total_failure
            || partial_cuts
            || timeouts.is_some()
            || self.refusals.is_some()
            || self.goal != Goal::Violated
    }

    /// Turns a setting without a value on or off.
    fn switch(&mut self, name: &str, is_on: bool) -> Result<(), WrongSetting> {
        match name.to_ascii_lowercase().as_str() {
            "full" => self.scope = if is_on { Scope::Full } else { Scope::Single },
            "total-failure" => self.budget.total_failure = is_on,
            "partial-cuts" => self.budget.partial_cuts = is_on,
            "unbounded" => self.budget.unbounded = is_on,
            "async" => self.timing = if is_on { Timing::Asynchronous } else { Timing::Synchronous },
            "step" => self.grain = if is_on { Grain::Step } else { Grain::Effect },
            "symmetry" => self.symmetry = is_on,
            _ => return Err(WrongSetting::Unknown),
        }
        Ok(())
    }

    /// Applies one setting, clamping a number that is out of range.
    fn take(&mut self, word: &str) -> Result<(), WrongSetting> {
        let (name, value) = match word.split_once('=') {
            Some((name, value)) => (name, Some(value)),
            None => (word, None),
        };

        match (name.to_ascii_lowercase().as_str(), value) {
            (name, None) if self.switch(name, true).is_ok() => {}
            ("votes", Some(votes)) if votes.eq_ignore_ascii_case("all") => {
                self.budget.all_votes = true;
            }
            ("goal", Some(text)) => self.goal = Goal::of_text(&unescaped(text)),
            ("memory", Some(number)) => return within(number, Self::MEMORY, |it| self.memory = it),
            ("states", Some("")) => self.states = None,
            ("states", Some(number)) => {
                return within(number, (0, u32::MAX), |it| self.states = Some(it));
            }
            ("refusals", Some("")) => self.refusals = None,
            ("refusals", Some(number)) => {
                let most = (0, Self::MOST_REFUSALS.into());
                return within(number, most, |it| self.refusals = Some(bounded(it)));
            }
            ("skip", Some(number)) => {
                let most = (0, Self::MOST_SKIPPED.into());
                return within(number, most, |it| self.skip = bounded(it));
            }
            ("timeouts", Some(number)) => {
                let most = (0, Self::MOST_FAULTS.into());
                return within(number, most, |it| self.budget.timeouts = Some(bounded(it)));
            }
            (name, number) => {
                let kind = BUDGET_KINDS.iter().find(|info| info.id == name).map(|info| info.kind);
                let count = kind.and_then(|kind| self.budget.count_mut(kind));
                let count = count.ok_or(WrongSetting::Unknown)?;
                let most = (0, Self::MOST_FAULTS.into());
                return within(number.unwrap_or(""), most, |it| *count = bounded(it));
            }
        }
        Ok(())
    }
}

/// Returns a scenario whose refusals end after this many, so that a witness replays with them.
/// Returns `None` if the protocol's refusals cannot end.
pub fn with_refusals(scenario: &Scenario, refusals: u8) -> Option<Scenario> {
    let mut draft = scenario.draft();
    match draft.set_option(REFUSALS.id, refusals) {
        Err(_) if refusals > 0 => None,
        _ => draft.build().ok(),
    }
}

fn fits(goal: &Goal, info: &ProtocolInfo) -> bool {
    matches!(goal, Goal::Expression(_)) || Goal::of(info).any(|known| known == *goal)
}

fn within(
    text: &str,
    (least, most): (u32, u32),
    take: impl FnOnce(u32),
) -> Result<(), WrongSetting> {
    let number: u32 = text.parse().map_err(|_| WrongSetting::NoNumber)?;
    take(number.clamp(least, most));
    if (least..=most).contains(&number) {
        Ok(())
    } else {
        Err(WrongSetting::OutOfBounds(least, most))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::registry::ProtocolId;

    #[test]
    fn settings_come_back_from_their_text() {
        let settings = SearchSettings {
            budget: Budget {
                crashes: 0,
                losses: 3,
                rivals: 2,
                timeouts: Some(0),
                total_failure: true,
                all_votes: true,
                partial_cuts: true,
                unbounded: true,
                work_failures: 2,
                ..Budget::default()
            },
            timing: Timing::Asynchronous,
            grain: Grain::Step,
            goal: Goal::named("state:DEAD LETTER").unwrap(),
            symmetry: true,
            skip: 2,
            memory: 64,
            scope: Scope::Full,
            states: Some(7),
            refusals: Some(2),
        };
        assert_eq!(SearchSettings::of_query(&settings.query()), settings);
        assert_eq!(SearchSettings::parse(&settings.query()), Ok(settings));
        for text in ["blocked(p1) and up(C)", "state(p1) = READY or down", "1 + 2\n& 50% #", "é<"]
        {
            let settings =
                SearchSettings { goal: Goal::of_text(text), ..SearchSettings::default() };
            assert_eq!(SearchSettings::parse(&settings.query()).as_ref(), Ok(&settings), "{text}");
        }
        let words = SearchSettings { goal: Goal::of_text("up(C) and down"), ..Default::default() };
        assert_eq!(words.query(), "goal=up(C)+and+down");
        assert_eq!(SearchSettings::default().query(), "");
        assert_eq!(SearchSettings::parse(""), Ok(SearchSettings::default()));
        assert_eq!(SearchSettings::of_query(""), SearchSettings::default());
    }

    #[test]
    fn a_goal_of_another_protocol_is_the_default_one() {
        let info = |id| ProtocolId::named(id).unwrap().info();
        let settings = SearchSettings {
            goal: Goal::named("state:PRECOMMITTED").unwrap(),
            ..SearchSettings::default()
        };
        assert_eq!(settings.clone().fitting(info("3pc")), settings);
        assert!(SearchSettings::misfit(&settings.query(), info("3pc")).is_none());
        let why = SearchSettings::misfit(&settings.query(), info("2pc")).unwrap();
        assert!(why.starts_with("goal `state:PRECOMMITTED` does not apply to"), "{why}");
        assert!(SearchSettings::misfit("crashes=2", info("2pc")).is_none());
        let expression = SearchSettings { goal: Goal::of_text("up(C)"), ..settings.clone() };
        assert_eq!(expression.clone().fitting(info("2pc")), expression);
        assert_eq!(settings.fitting(info("2pc")), SearchSettings::default());
    }

    #[test]
    fn what_makes_no_sense_in_an_address_is_left_out_or_bounded() {
        let settings = SearchSettings::of_query("crashes=4000000&heals=x&memory=1&=&later=7");
        let budget = Budget { crashes: SearchSettings::MOST_FAULTS, ..Budget::default() };
        let memory = SearchSettings::MEMORY.0;
        assert_eq!(settings, SearchSettings { budget, memory, ..SearchSettings::default() });
    }

    #[test]
    fn what_makes_no_sense_elsewhere_is_refused() {
        for (text, why) in [
            ("crashes=1&later=7", "`later=7`: unknown search setting"),
            ("crashes=1&&step", "``: unknown search setting"),
            ("step=1", "`step=1`: unknown search setting"),
            ("heals=x", "`heals=x`: expected a whole number"),
            ("heals", "`heals`: expected a whole number"),
            ("crashes=21", "`crashes=21`: expected a whole number from 0 to 20"),
            ("memory=1", "`memory=1`: expected a whole number from 16 to 3072"),
            ("goal", "`goal`: unknown search setting"),
        ] {
            let error = SearchSettings::parse(text).map_err(|error| error.to_string());
            assert_eq!(error.as_ref().map_err(String::as_str), Err(why), "{text}");
        }
    }
}
