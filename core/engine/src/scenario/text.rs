//! The text format of a scenario, with one setting or intervention per line.
//!
//! ```text
//! # The coordinator crashes before it decides.
//! protocol: 2pc-cooperative
//! participants: 3
//! just before C's 1st log write: crash C
//! at tick 200: recover C
//! ```
//!
//! `protocol` is required. It and the other settings may come in any order: `participants`
//! or `votes` (`yes, no, read, fail`), `script`, `latency` (`10`, `5 to 15`, `exponential 10`),
//! `force-ticks`, `work-ticks`, `timeout-ticks`, `patience-ticks`, `slow`
//! (`participant 2, 10 times`), `seed`, and each protocol option by its id. Omitted settings take
//! their defaults. `title` names the run. All other lines are interventions or notes. A note is
//! shown at a step, as in `just after C receives its 3rd vote: note All votes are in`. A line that
//! begins with `#` is a comment. A line `----` ends the scenario, and golden runs store their
//! expected output after it. A setting or an intervention there is an error. For the protocol `lab`,
//! the source follows a line `program:`, indented by four spaces.
//!
//! Case is ignored, except in the message names of a Lab source. A role name can replace a process
//! name if only one process has that role, and an intervention may be one sentence, as in
//! `crash the coordinator before C’s first log write`.

mod divider;
mod intervention;
mod overridden;

use alloc::{
    format,
    string::{String, ToString},
    vec,
    vec::Vec,
};
use core::{
    fmt::{self, Write},
    str::FromStr,
};

use coordinator_input::{Kind, SeparatorError};
use coordinator_protocols::protocol::{OptionKind, WorkOutcome};
use thiserror::Error;

use super::{
    Draft, Environment, Intervention, Invalid, Latency, MAX_INTERVENTIONS, MAX_NOTES, Note,
    Scenario, Slow,
    bounds::Limit,
    file::protocol_named,
    link_format::DEFAULT_PARTICIPANTS,
    phrases::{self, Names, Spelling},
    program::{self, LANGUAGE, Language, WORKFLOWS_AND_DESIGNS},
};
use crate::registry::ProtocolId;
pub use overridden::OverriddenSetting;

/// An error from parsing a text scenario.
#[derive(Clone, Debug, PartialEq, Eq, Error)]
pub enum TextError {
    /// A line cannot be read.
    #[error("line {line}: {why}")]
    Line {
        /// The line number, counted from 1.
        line: usize,
        /// The reason, as a sentence without a full stop.
        why: String,
    },
    /// The protocol is not specified.
    #[error("a scenario must name its protocol in a line such as `protocol: 2pc`")]
    NoProtocol,
    /// The settings do not form a valid scenario.
    #[error(transparent)]
    Invalid(#[from] Invalid),
}

/// The line that ends a run.
const END: &str = "----";
/// The prefix that marks a note, in place of a fault.
const NOTE: &str = "note ";

/// Returns the significant lines, numbered from 1 and split at their first colon.
fn lines(text: &str) -> impl Iterator<Item = (usize, &str, Option<&str>)> {
    let numbered = (1..).zip(text.lines()).map(|(line, text)| (line, text.trim()));
    let before_end = numbered.take_while(|(_, text)| *text != END);
    before_end.filter_map(|(line, text)| halves(text).map(|(left, right)| (line, left, right)))
}

/// Splits a trimmed line at its first colon. Returns `None` for a comment or an empty line.
fn halves(text: &str) -> Option<(&str, Option<&str>)> {
    let is_significant = !text.is_empty() && !text.starts_with('#');
    is_significant.then(|| match text.split_once(": ").or_else(|| text.split_once(':')) {
        Some((left, right)) => (left.trim_end(), Some(right.trim())),
        None => (text, None),
    })
}

fn check_separators(text: &str) -> Result<(), TextError> {
    SeparatorError::of(text, Kind::Scenario).map_or(Ok(()), |error| {
        Err(TextError::Line { line: error.line as usize, why: error.to_string() })
    })
}

impl Scenario {
    /// Parses a scenario in the text format. If a setting is given twice, the last value applies,
    /// and [`Self::overridden_settings`] reports the other.
    pub fn from_text(text: &str) -> Result<Self, TextError> {
        check_separators(text)?;
        Self::read(text, Some(&LANGUAGE), None)
    }

    /// Like `from_text`, but without support for the protocol `lab`.
    pub fn from_text_without_program(text: &str) -> Result<Self, TextError> {
        check_separators(text)?;
        Self::read(text, Some(&WORKFLOWS_AND_DESIGNS), None)
    }

    /// Parses a scenario. If `custom` is given, it is the protocol, whatever the text names.
    pub(super) fn read(
        text: &str,
        language: Option<&Language>,
        custom: Option<ProtocolId>,
    ) -> Result<Self, TextError> {
        let (text, program) = program::taken_out(text.trim_start_matches('\u{feff}'), END);
        let Some((line, _, Some(id))) =
            lines(&text).find(|(_, key, _)| key.eq_ignore_ascii_case("protocol"))
        else {
            return Err(TextError::NoProtocol);
        };
        let lines = lines(&text).filter(|(other, ..)| *other != line);

        let (protocol, options) = custom
            .map(|protocol| (protocol, protocol.info().defaults()))
            .or_else(|| protocol_named(id, language))
            .ok_or_else(|| TextError::Line { line, why: format!("unknown protocol `{id}`") })?;
        let mut draft = Draft { options, ..Draft::new(protocol, DEFAULT_PARTICIPANTS) };
        draft.read_program(program.as_deref(), language)?;

        let mut interventions = Vec::new();
        for (line, left, right) in lines {
            let at = |why| TextError::Line { line, why };
            match right
                .and_then(|right| apply_setting(&mut draft, &left.to_ascii_lowercase(), right))
            {
                Some(chosen) => chosen.map_err(at)?,
                // Checked here, so that a long text cannot make the list grow without limit.
                None if interventions.len() == MAX_INTERVENTIONS + MAX_NOTES => {
                    return Err(Invalid::TooMany(MAX_INTERVENTIONS + 1).into());
                }
                None => interventions.push((line, left, right)),
            }
        }

        check_options(&draft, &text)?;

        // The processes can be named only once their number is known to be in range.
        let setup = draft.clone().build()?.setup();
        let choices = draft.clone();
        let names = Names { setup: &setup, info: choices.info() };
        for (line, left, right) in interventions {
            if let Some(text) = right.and_then(|right| phrases::without_prefix(right, NOTE)) {
                let trigger = intervention::trigger(left, names)
                    .map_err(|why| TextError::Line { line, why })?;
                draft.notes.list.push(Note { trigger, text: text.into() });
                continue;
            }

            if choices.info().script.is_some() && super::scripted::is_part(left) {
                let why = "write the whole script on the `script:` line, and separate its parts with semicolons";
                return Err(TextError::Line { line, why: why.into() });
            }

            let intervention = intervention::read(left, right, names);
            let intervention = intervention.map_err(|why| TextError::Line { line, why })?;
            draft.interventions.push(intervention);
        }

        divider::check_rest(&text, &choices, names)?;
        Ok(draft.build()?)
    }

    /// Returns whether a line of the text format is a setting, valid or not.
    pub fn is_setting(&self, line: &str) -> bool {
        let name = line.split_once(':').map(|(name, _)| name.trim().to_ascii_lowercase());
        name.is_some_and(|it| SETTINGS.contains(&it.as_str()) || self.info().option(&it).is_some())
    }

    /// Formats the scenario as text, omitting default settings.
    pub fn to_text(&self) -> String {
        let info = self.info();
        let variant = info.variant_of(&self.options);
        let mut text = String::new();
        let mut line = |left: &str, right: &str| {
            let _ = writeln!(text, "{left}: {right}");
        };

        line("protocol", variant.id);
        if !self.notes.title.is_empty() {
            line("title", &self.notes.title);
        }

        let defaults = info.options_of(variant);
        for (place, option) in info.options.iter().enumerate() {
            let value = self.options.get(place);
            match option.kind {
                _ if value == defaults.get(place) => {}
                OptionKind::Choice(choices) => line(option.id, choices[usize::from(value)].id),
                OptionKind::Number { .. } => line(option.id, &value.to_string()),
            }
        }

        if self.votes.iter().all(|vote| *vote == WorkOutcome::Done) {
            line("participants", &self.votes.len().to_string());
        } else {
            let votes: Vec<&str> = self.votes.iter().map(|vote| vote.id()).collect();
            line("votes", &votes.join(", "));
        }
        if let Some(script) = self.script_text() {
            line("script", &script);
        }
        self.environment.write(&mut line);
        if self.seed != 1 {
            line("seed", &self.seed.to_string());
        }

        if let Some(program) = self.program.as_ref() {
            text.push_str(&program::put_in(program.text()));
        }

        let mut line = |left: &str, right: &str| {
            let _ = writeln!(text, "{left}: {right}");
        };
        let setup = self.setup();
        let names = Names { setup: &setup, info };
        for Intervention { trigger, fault } in &self.interventions {
            line(
                &phrases::trigger(trigger, names, Spelling::Stored),
                &phrases::fault(fault, names, Spelling::Stored),
            );
        }
        for Note { trigger, text } in &self.notes.list {
            line(&phrases::trigger(trigger, names, Spelling::Stored), &format!("{NOTE}{text}"));
        }

        text
    }
}

/// The settings that [`apply_setting`] accepts for every protocol, for spelling suggestions.
const SETTINGS: [&str; 11] = [
    "title",
    "participants",
    "votes",
    "script",
    "latency",
    "force-ticks",
    "work-ticks",
    "timeout-ticks",
    "patience-ticks",
    "slow",
    "seed",
];

/// Applies a setting, or returns `None` if the line is not a setting.
fn apply_setting(draft: &mut Draft, left: &str, right: &str) -> Option<Result<(), String>> {
    let environment = &mut draft.environment;
    Some(match left {
        "title" => {
            draft.notes.title = right.into();
            Ok(())
        }
        "participants" => {
            let (least, greatest) = draft.info().participants;
            let count = right.parse().ok().filter(|count| (least..=greatest).contains(count));
            count.map(|count: u8| draft.votes = vec![WorkOutcome::Done; count.into()]).ok_or_else(
                || {
                    format!(
                        "expected {} participants, found {right}",
                        super::range(least, greatest)
                    )
                },
            )
        }
        "votes" => right.split(',').map(vote).collect::<Result<_, _>>().map(|votes| {
            draft.votes = votes;
        }),
        "script" => draft.read_script(right).map_err(|error| error.to_string()),
        "latency" => right.parse().map(|latency| environment.latency = latency),
        "force-ticks" => Limit::DURATION.parse(right).map(|ticks| environment.force_ticks = ticks),
        "work-ticks" => Limit::DURATION.parse(right).map(|ticks| environment.work_ticks = ticks),
        "timeout-ticks" => {
            Limit::TIMEOUT.parse(right).map(|ticks| environment.timeout_ticks = ticks)
        }
        "patience-ticks" => {
            Limit::PATIENCE.parse(right).map(|ticks| environment.patience_ticks = ticks)
        }
        "slow" => right.parse().map(|slow| environment.slow = Some(slow)),
        "seed" => Limit::plain(0, u32::MAX).parse(right).map(|seed| draft.seed = seed),
        _ => {
            let place = draft.info().option(left)?;
            option_value(draft.info().options[place].kind, right)
                .map(|value| draft.options.set(place, value))
                .map_err(|why| with_mistake_names(why, draft.protocol, place))
        }
    })
}

/// Adds the meaning of each code to an error about the option that chooses a mistake.
fn with_mistake_names(mut why: String, protocol: ProtocolId, option: usize) -> String {
    let OptionKind::Choice(choices) = protocol.info().options[option].kind else { return why };
    for mistake in protocol.named_mistakes().filter(|mistake| mistake.option == option) {
        if let Some(choice) = choices.get(usize::from(mistake.wrong)) {
            let _ = write!(why, "; {} is “{}”", choice.id, choice.name);
        }
    }
    why
}

/// Checks the final value of each numeric option here, because [`Invalid::Option`] has no range.
fn check_options(draft: &Draft, text: &str) -> Result<(), TextError> {
    for (place, option) in draft.info().options.iter().enumerate() {
        let value = draft.options.get(place);
        if let OptionKind::Number { least, greatest } = option.kind
            && !option.kind.admits(value)
            && let Some((line, ..)) =
                lines(text).filter(|(_, key, _)| key.eq_ignore_ascii_case(option.id)).last()
        {
            let why = format!("`{}` must be {least} to {greatest}, not {value}", option.id);
            return Err(TextError::Line { line, why });
        }
    }
    Ok(())
}

fn vote(word: &str) -> Result<WorkOutcome, String> {
    let word = word.trim();
    let known =
        [WorkOutcome::Done, WorkOutcome::Refused, WorkOutcome::ReadOnly, WorkOutcome::Failed];
    known.into_iter().find(|vote| vote.id().eq_ignore_ascii_case(word)).ok_or_else(|| {
        format!("unknown vote `{word}`; expected one of {}", known.map(WorkOutcome::id).join(", "))
    })
}

impl FromStr for Latency {
    /// A sentence without a full stop.
    type Err = String;

    /// Parses `10`, `5 to 15` or `exponential 10`. The range is checked when the scenario is built.
    fn from_str(text: &str) -> Result<Self, String> {
        let text = &text.to_ascii_lowercase();
        let number = |text| Limit::LATENCY.parse(text);
        if let Some(mean) = text.strip_prefix("exponential ") {
            return number(mean).map(Self::Exponential);
        }
        match text.split_once(" to ") {
            Some((least, greatest)) => Ok(Self::Uniform(number(least)?, number(greatest)?)),
            None => number(text).map(Self::Constant),
        }
    }
}

impl fmt::Display for Latency {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Constant(ticks) => write!(f, "{ticks}"),
            Self::Uniform(least, greatest) => write!(f, "{least} to {greatest}"),
            Self::Exponential(mean) => write!(f, "exponential {mean}"),
        }
    }
}

impl FromStr for Slow {
    /// A sentence without a full stop.
    type Err = String;

    /// Parses `participant 2, 10 times`. The range is checked when the scenario is built.
    fn from_str(text: &str) -> Result<Self, String> {
        let text = text.to_ascii_lowercase();
        let words = text.strip_circumfix("participant ", " times");
        let Some((participant, times)) = words.and_then(|it| it.split_once(", ")) else {
            return Err(format!(
                "expected a value such as `participant 2, 10 times`, found `{text}`"
            ));
        };
        let participant = participant.parse().map_err(|_| {
            format!("`{participant}` is not a whole number from 1 to the number of participants")
        })?;
        Ok(Self { participant, times: Limit::SLOWDOWN.parse(times)? })
    }
}

impl fmt::Display for Slow {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "participant {}, {} times", self.participant, self.times)
    }
}

fn option_value(kind: OptionKind, word: &str) -> Result<u8, String> {
    match kind {
        OptionKind::Choice(choices) => {
            let found = (0..).zip(choices).find(|(_, choice)| choice.id.eq_ignore_ascii_case(word));
            found.map(|(value, _)| value).ok_or_else(|| {
                let known: Vec<&str> = choices.iter().map(|choice| choice.id).collect();
                format!("invalid value `{word}`; expected one of {}", known.join(", "))
            })
        }
        OptionKind::Number { least, greatest } => {
            Limit::plain(least.into(), greatest.into()).parse(word)
        }
    }
}

impl Environment {
    /// Writes the non-default settings.
    fn write(&self, line: &mut impl FnMut(&str, &str)) {
        let defaults = Self::default();
        if self.latency != defaults.latency {
            line("latency", &self.latency.to_string());
        }

        let ticks: [(&str, u32, u32); 4] = [
            ("force-ticks", self.force_ticks.into(), defaults.force_ticks.into()),
            ("work-ticks", self.work_ticks.into(), defaults.work_ticks.into()),
            ("timeout-ticks", self.timeout_ticks.into(), defaults.timeout_ticks.into()),
            ("patience-ticks", self.patience_ticks, defaults.patience_ticks),
        ];
        for (field, ticks, default) in ticks {
            if ticks != default {
                line(field, &ticks.to_string());
            }
        }

        if let Some(slow) = self.slow {
            line("slow", &slow.to_string());
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn phrases_of_timers_are_unlike_each_other() {
        for protocol in ProtocolId::all() {
            let timers = &protocol.info().timers;
            for (place, timer) in timers.iter().enumerate() {
                let unlike = timers[..place].iter().all(|other| other.awaits != timer.awaits);
                assert!(unlike, "{}: {}", protocol.info().id, timer.awaits);
            }
        }
    }

    #[test]
    fn no_option_has_the_name_of_another_choice() {
        const CHOICES: [&str; 11] = [
            "protocol",
            "title",
            "participants",
            "votes",
            "script",
            "latency",
            "force-ticks",
            "work-ticks",
            "timeout-ticks",
            "patience-ticks",
            "slow",
        ];
        for protocol in ProtocolId::all() {
            for option in protocol.info().options {
                assert!(!CHOICES.contains(&option.id) && option.id != "seed", "{}", option.id);
            }
        }
    }

    #[test]
    fn a_program_is_refused_where_none_is_played() {
        let told = Scenario::from_text_without_program("protocol: 2pc\nprogram:\n    protocol x\n");
        assert!(matches!(told, Err(TextError::Invalid(Invalid::Program(_)))), "{told:?}");
        let told =
            Scenario::from_text_without_program("protocol: lab\n").map_err(|it| it.to_string());
        assert_eq!(told, Err("line 1: unknown protocol `lab`".into()));
    }

    #[test]
    fn the_protocol_may_follow_other_lines() {
        let expected = Scenario::from_text("protocol: 3pc\nvotes: yes, no").unwrap();
        assert_eq!(Scenario::from_text("votes: yes, no\nprotocol: 3pc").unwrap(), expected);
        assert!(Scenario::from_text("votes: yes, no\nprotocol: 3pc\nprotocol: 2pc").is_err());
    }

    #[test]
    fn mistakes_are_told_with_their_line() {
        let message = |text: &str| Scenario::from_text(text).map_err(|error| error.to_string());
        for (text, expected) in [
            ("", "a scenario must name its protocol in a line such as `protocol: 2pc`"),
            ("protocol: 4pc", "line 1: unknown protocol `4pc`"),
            (
                "# why\nprotocol: 2pc\n\nat tick 5: crash q",
                "line 4: unknown process `q`; the processes are C, p1, p2, p3",
            ),
            (
                "protocol: 2pc\njust before C's 1th log write: crash C",
                "line 2: expected an ordinal such as `1st` or `2nd`, found `1th`",
            ),
            (
                "protocol: 2pc\nat tick 5: C times out waiting for tea",
                "line 2: unknown timeout `tea`; a process can time out waiting for votes, acknowledgements, \
                 a request to vote, the decision, the end of its recovery, its next scan",
            ),
            ("protocol: 2pc\nseed: x", "line 2: `x` is not a whole number from 0 to 4294967295"),
            (
                "protocol: 2pc\nvotes: yes, maybe",
                "line 2: unknown vote `maybe`; expected one of yes, no, read, fail",
            ),
            (
                "protocol: 2pc\nat once",
                "line 2: cannot read `at once`; write a setting such as `seed: 2`, \
                 or a fault such as `at tick 20: crash C`",
            ),
            ("protocol: 2pc\nparticipants: 0", "line 2: expected 1 to 64 participants, found 0"),
        ] {
            assert_eq!(message(text), Err(expected.into()));
        }
    }
}
