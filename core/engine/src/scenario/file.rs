//! The JSON scenario format, which holds the same settings as a link in a form that can be written
//! by hand.

mod error;
mod reader;
#[cfg(test)]
mod schema;
#[cfg(test)]
mod tests;

use alloc::{
    collections::BTreeMap,
    format,
    string::{String, ToString},
    vec,
    vec::Vec,
};
use core::fmt::Formatter;

use coordinator_protocols::protocol::{
    BROADCAST_SHIFT, OptionInfo, OptionKind, Options, ProcessId, ProcessSet, ProtocolInfo,
    READ_BACK, REFUSALS, Setup, WorkOutcome,
};
use serde::{
    Deserialize, Deserializer, Serialize,
    de::{Error, MapAccess, Visitor},
};

use super::{
    Draft, Environment, Intervention, Invalid, MessageRef, Note, Notes, Scenario,
    link_format::DEFAULT_PARTICIPANTS,
    program::{LANGUAGE, Language, protocol_of},
};
use crate::registry::ProtocolId;
pub use error::FileError;

/// The version that is written, and the only one that is read.
const VERSION: u32 = 1;

/// The settings and interventions that determine a run of a distributed transaction.
#[derive(Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema), schemars(title = "Coordinator scenario"))]
#[cfg_attr(feature = "typescript", derive(tsify::Tsify), tsify(rename = "ScenarioFile"))]
#[serde(deny_unknown_fields)]
struct File {
    /// The version of the format.
    #[cfg_attr(test, schemars(schema_with = "schema::version"))]
    #[cfg_attr(feature = "typescript", tsify(type = "1"))]
    coordinator: u32,
    /// The id of a protocol or variant.
    #[cfg_attr(test, schemars(schema_with = "schema::protocols"))]
    protocol: String,
    /// Protocol options, which override the variant's defaults.
    #[serde(default, deserialize_with = "each_once", skip_serializing_if = "BTreeMap::is_empty")]
    #[cfg_attr(test, schemars(schema_with = "schema::options"))]
    #[cfg_attr(feature = "typescript", tsify(type = "Record<string, string | number>"))]
    options: BTreeMap<String, Value>,
    /// The number of participants. They all vote YES unless `votes` is given.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    participants: Option<u32>,
    /// The result of each participant's local work, which determines its vote.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "typescript", tsify(type = "(\"yes\" | \"no\" | \"read\" | \"fail\")[]"))]
    votes: Option<Vec<Vote>>,
    /// The transactions of the key-value store, in textbook notation: `T1: r(x) w(x); T2: r(y)`. The built-in stores
    /// also take values and an order: `n = 5; T1: r(n for update) w(n = n + 1); T2: r(n); order: T1 T2`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    script: Option<String>,
    /// The source of the program if the protocol is `lab`, or its recording if the protocol is `program`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    program: Option<String>,
    /// The durations of simulated operations.
    #[serde(default)]
    environment: Environment,
    /// The seed of the random latencies.
    #[serde(default = "one")]
    seed: u32,
    /// The faults and scheduling choices to inject.
    #[serde(default)]
    #[cfg_attr(
        feature = "typescript",
        tsify(type = "Intervention<string, string[], MessageRef<string>>[]")
    )]
    interventions: Vec<Intervention<String, Vec<String>>>,
    /// The title of the run.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    title: String,
    /// Notes to show at particular steps.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[cfg_attr(feature = "typescript", tsify(type = "Note<string, MessageRef<string>>[]"))]
    notes: Vec<Note<String>>,
    /// The URL of the schema, for editors.
    #[serde(rename = "$schema", default, skip_serializing_if = "Option::is_none")]
    schema: Option<String>,
}

#[derive(Serialize, Deserialize)]
#[serde(untagged, expecting = "an option must be a string or a small non-negative integer")]
enum Value {
    Word(String),
    Number(u32),
}

/// The fields common to all versions of the format.
#[derive(Deserialize)]
struct Versioned {
    coordinator: u32,
}

/// Deserialises options, rejecting duplicate keys.
fn each_once<'de, D: Deserializer<'de>>(source: D) -> Result<BTreeMap<String, Value>, D::Error> {
    struct EachOnce;
    impl<'de> Visitor<'de> for EachOnce {
        type Value = BTreeMap<String, Value>;

        fn expecting(&self, f: &mut Formatter<'_>) -> core::fmt::Result {
            f.write_str("an object of options")
        }

        fn visit_map<A: MapAccess<'de>>(self, mut map: A) -> Result<Self::Value, A::Error> {
            let mut options = BTreeMap::new();
            while let Some((id, value)) = map.next_entry::<String, Value>()? {
                if options.insert(id.clone(), value).is_some() {
                    return Err(Error::custom(format_args!("duplicate field `{id}`")));
                }
            }
            Ok(options)
        }
    }
    source.deserialize_map(EachOnce)
}

/// A vote, written as its id.
#[derive(Clone, Copy, Serialize, Deserialize)]
#[serde(try_from = "String", into = "&'static str")]
struct Vote(WorkOutcome);

impl Vote {
    const ALL: [WorkOutcome; 4] =
        [WorkOutcome::Done, WorkOutcome::Refused, WorkOutcome::ReadOnly, WorkOutcome::Failed];
}

impl From<Vote> for &'static str {
    fn from(vote: Vote) -> Self {
        vote.0.id()
    }
}

impl TryFrom<String> for Vote {
    type Error = String;

    fn try_from(word: String) -> Result<Self, String> {
        let found =
            Self::ALL.into_iter().find(|vote| vote.id().eq_ignore_ascii_case(&word)).map(Self);
        found.ok_or_else(|| {
            format!(
                "unknown vote `{word}`; expected one of {}",
                listed(Self::ALL.map(WorkOutcome::id).into())
            )
        })
    }
}

fn one() -> u32 {
    1
}

impl Scenario {
    /// Serialises the scenario as JSON, including every setting.
    #[expect(clippy::missing_panics_doc, reason = "every key of the file is a string")]
    pub fn to_json(&self) -> String {
        let setup = self.setup();
        let name = |id: ProcessId| setup.name(id).to_string();
        let names = |set: ProcessSet| set.into_iter().map(name).collect::<Vec<_>>();
        let file = File {
            coordinator: VERSION,
            protocol: self.info().id.into(),
            options: options_to_file(self.info(), &self.options),
            participants: None,
            votes: Some(self.votes.iter().copied().map(Vote).collect()),
            script: self.script_text(),
            program: self.program.as_ref().map(|program| program.text().into()),
            environment: self.environment,
            seed: self.seed,
            interventions: self
                .interventions
                .iter()
                .map(|intervention| {
                    intervention
                        .rename(&|id| name(*id), &|set| names(*set), &|it| it.map(&|id| name(*id)))
                })
                .collect(),
            title: self.notes.title.clone(),
            notes: self.notes.list.iter().map(|note| note.rename(&setup)).collect(),
            schema: None,
        };
        let mut text = serde_json::to_string_pretty(&file).expect("every key is a string");
        text.push('\n');
        text
    }

    /// Parses a JSON scenario file.
    pub fn from_json(text: &str) -> Result<Self, FileError> {
        let file = read_file(text)?;
        let Some((protocol, mut options)) = protocol_named(&file.protocol, Some(&LANGUAGE)) else {
            let variants = ProtocolId::all().flat_map(|id| id.info().variants);
            let known = variants.map(|variant| variant.id).collect();
            return Err(FileError::Protocol { found: file.protocol, known: listed(known) });
        };
        options_from_file(protocol.info(), &file.options, &mut options)?;

        let votes = match (file.participants, file.votes) {
            (Some(participants), Some(votes)) if participants as usize != votes.len() => {
                return Err(FileError::Votes { participants, votes: votes.len() });
            }
            (_, Some(votes)) => votes.into_iter().map(|vote| vote.0).collect(),
            (participants, None) => {
                let found = participants
                    .map_or_else(|| DEFAULT_PARTICIPANTS.into(), |count| count as usize);
                let (least, greatest) = protocol.info().participants;
                // Checked here, so that a huge count cannot allocate a huge list of votes.
                if found > usize::from(greatest) {
                    let protocol = protocol.info().name;
                    return Err(Invalid::Participants { protocol, least, greatest, found }.into());
                }
                vec![WorkOutcome::Done; found]
            }
        };

        let mut draft = Draft {
            protocol,
            options,
            votes,
            environment: file.environment,
            seed: file.seed,
            ..Draft::new(protocol, 1)
        };
        draft.read_program(file.program.as_deref(), Some(&LANGUAGE))?;
        if let Some(text) = file.script {
            draft.read_script(&text).map_err(|error| FileError::of_script(&error))?;
        }

        // The processes can be named only once their number is known to be in range.
        let setup = draft.clone().build()?.setup();
        for (index, intervention) in file.interventions.iter().enumerate() {
            draft.interventions.push(intervention_from_file(&setup, index, intervention)?);
        }
        draft.notes = notes_from_file(&setup, file.title, &file.notes)?;
        draft.build().map_err(|invalid| match invalid {
            Invalid::Intervention { place, why } => {
                FileError::Intervention { index: place - 1, why }
            }
            invalid => invalid.into(),
        })
    }
}

/// Parses the JSON of a scenario file and checks its version.
fn read_file(text: &str) -> Result<File, FileError> {
    let text = text.trim_start_matches('\u{feff}');
    if !text.trim_start().starts_with('{') {
        let why = "it does not begin with `{`".into();
        return Err(FileError::Shape { path: String::new(), why });
    }

    // The version is read first, because another version may have fields that this one rejects.
    let Versioned { coordinator } = reader::read(text)?;
    if coordinator != VERSION {
        return Err(FileError::Version(coordinator));
    }
    reader::read(text)
}

/// Returns the protocol and options for a protocol or variant id.
pub(super) fn protocol_named(
    id: &str,
    language: Option<&Language>,
) -> Option<(ProtocolId, Options)> {
    let id = &id.to_ascii_lowercase();
    if let Some(protocol) = protocol_of(id, language) {
        return Some((protocol, protocol.info().defaults()));
    }
    let (protocol, variant) = ProtocolId::variant(id)?;
    Some((protocol, protocol.info().options_of(variant)))
}

fn options_to_file(info: &ProtocolInfo, options: &Options) -> BTreeMap<String, Value> {
    let value = |place: usize, option: &OptionInfo| match option.kind {
        OptionKind::Choice(choices) => {
            let choice = choices.get(usize::from(options.get(place)));
            Value::Word(choice.map_or("", |choice| choice.id).into())
        }
        OptionKind::Number { .. } => Value::Number(u32::from(options.get(place))),
    };
    info.options
        .iter()
        .enumerate()
        // Few runs change these options, so a file omits their defaults.
        .filter(|(place, option)| {
            ![REFUSALS.id, READ_BACK.id, BROADCAST_SHIFT.id].contains(&option.id)
                || options.get(*place) != option.default
        })
        .map(|(place, option)| (option.id.into(), value(place, option)))
        .collect()
}

fn options_from_file(
    info: &ProtocolInfo,
    file: &BTreeMap<String, Value>,
    options: &mut Options,
) -> Result<(), FileError> {
    for (id, value) in file {
        let Some(place) = info.option(id) else {
            return Err(FileError::Option {
                protocol: info.name,
                found: id.clone(),
                known: listed(info.options.iter().map(|option| option.id).collect()),
            });
        };

        let option = &info.options[place];
        let (found, chosen, known) = match (option.kind, value) {
            (OptionKind::Choice(choices), Value::Word(word)) => (
                word.clone(),
                choices.iter().position(|choice| choice.id.eq_ignore_ascii_case(word)),
                listed(choices.iter().map(|choice| choice.id).collect()),
            ),
            (OptionKind::Choice(choices), Value::Number(number)) => {
                (number.to_string(), None, listed(choices.iter().map(|choice| choice.id).collect()))
            }
            (OptionKind::Number { least, greatest }, Value::Number(number)) => (
                number.to_string(),
                u8::try_from(*number)
                    .ok()
                    .filter(|number| option.kind.admits(*number))
                    .map(usize::from),
                format!("{least} to {greatest}"),
            ),
            (OptionKind::Number { least, greatest }, Value::Word(word)) => {
                (word.clone(), None, format!("{least} to {greatest}"))
            }
        };
        let chosen = chosen.and_then(|chosen| u8::try_from(chosen).ok());
        let value = chosen.ok_or(FileError::Value { option: option.id, found, known })?;
        options.set(place, value);
    }
    Ok(())
}

fn intervention_from_file(
    setup: &Setup,
    index: usize,
    file: &Intervention<String, Vec<String>>,
) -> Result<Intervention, FileError> {
    let id = |name: &String| setup.meant_by(name).ok_or_else(|| name.clone());
    let set = |names: &Vec<String>| names.iter().map(id).collect::<Result<ProcessSet, _>>();
    let message = |message: &MessageRef<String>| message.try_map(&id);
    file.try_rename(&id, &set, &message).map_err(|found| {
        let in_fault = file.fault.try_map(&id, &set, &message).is_err();
        let place = if in_fault { ["what.", file.fault.kind().info().id] } else { ["when", ""] };
        FileError::Process {
            path: format!("interventions[{index}].{}", place.concat()),
            found,
            known: names_of(setup),
        }
    })
}

fn notes_from_file(
    setup: &Setup,
    title: String,
    file: &[Note<String>],
) -> Result<Notes, FileError> {
    let notes = file.iter().enumerate();
    let list =
        notes.map(|(index, note)| note_from_file(setup, index, note)).collect::<Result<_, _>>()?;
    Ok(Notes { title, list })
}

fn note_from_file(setup: &Setup, index: usize, file: &Note<String>) -> Result<Note, FileError> {
    let id = |name: &String| setup.meant_by(name).ok_or_else(|| name.clone());
    file.try_rename(&id, &|message| message.try_map(&id)).map_err(|found| FileError::Process {
        path: format!("notes[{index}].when"),
        found,
        known: names_of(setup),
    })
}

fn names_of(setup: &Setup) -> String {
    listed(setup.processes.iter().map(|process| &*process.name).collect())
}

fn listed(words: Vec<&str>) -> String {
    let quoted: Vec<String> = words.into_iter().map(|word| format!("`{word}`")).collect();
    quoted.join(", ")
}
