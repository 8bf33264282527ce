//! Reads the text that users import, and finds the page for text that belongs elsewhere.

use coordinator_engine::scenario::{Draft, Link, Scenario};
use coordinator_input::{self as input, FenceError, Kind, clean, repair_link, unix_line_ends};
use coordinator_learn::solution::Language;
use coordinator_protocols::protocol::Level;
use serde::{Deserialize, Serialize};

/// The content of a text that a user imports as a run.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Imported {
    /// The link of the run.
    Run(String),
    /// Another kind of input.
    Misplaced {
        /// A sentence fragment that names the kind.
        why: String,
        /// The place that opens the text.
        destination: Destination,
    },
}

/// A page or view of the site that opens some kinds of input.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Destination {
    /// The page that plays a run.
    Play,
    /// The editor for the Lab's language.
    Lab,
    /// The editor for protocols in Python.
    Python,
    /// The editor for protocols in JavaScript.
    JavaScript,
    /// The editor for service designs.
    Design,
    /// Check my saga.
    Saga,
    /// The front page of the course, which imports progress.
    Learn,
}

impl Destination {
    /// Returns the place that opens a kind of input, or `None` if the site has none.
    pub const fn of(kind: Kind) -> Option<Self> {
        Some(match kind {
            Kind::Link | Kind::Scenario | Kind::Script => Self::Play,
            Kind::Lab => Self::Lab,
            Kind::Program(input::Language::Python) => Self::Python,
            Kind::Program(input::Language::JavaScript) => Self::JavaScript,
            Kind::Design => Self::Design,
            Kind::SagaDefinition | Kind::Assumptions | Kind::SagaCode(_) | Kind::Code(_) => {
                Self::Saga
            }
            Kind::Progress => Self::Learn,
            _ => return None,
        })
    }

    /// Returns the editor for protocols in a language.
    pub const fn of_program(language: Language) -> Self {
        match language {
            Language::Python => Self::Python,
            Language::JavaScript => Self::JavaScript,
        }
    }
}

/// Answers [`Read`](crate::messages::request::Read).
pub(crate) fn read(name: &str, text: &str) -> Result<Imported, String> {
    let text = &*unix_line_ends(text);
    let kind = Kind::of(name, text);
    let text = clean(text, kind, |text| scenario(text, kind).is_ok());
    if kind == Kind::Link {
        return Ok(Imported::Run(repair_link(&text).into()));
    }
    let scenario = scenario(&text, kind);
    if scenario.is_err()
        && let Some(error) = FenceError::of(&text)
    {
        return Err(error.to_string());
    }
    match (scenario, Destination::of(kind)) {
        (Ok(scenario), _) => Ok(Imported::Run(Link::new(scenario).code())),
        (Err(_), Some(destination)) if destination != Destination::Play => {
            Ok(Imported::Misplaced { why: format!("this is {kind}, not a run"), destination })
        }
        (Err(why), _) if matches!(kind, Kind::Scenario | Kind::Script) || is_json(&text) => {
            Err(why)
        }
        (Err(_), _) => Err("this is neither a link to a run nor a scenario file".into()),
    }
}

/// Answers [`CleanScript`](crate::messages::request::CleanScript).
pub(crate) fn clean_script(text: &str) -> String {
    // As in the Lab's language, a space between two words is never part of a name.
    clean(&unix_line_ends(text), Kind::Lab, |_| false).trim().into()
}

fn scenario(text: &str, kind: Kind) -> Result<Scenario, String> {
    if kind == Kind::Script {
        // A script names no store. This one shows most anomalies, and Play offers the other levels.
        let draft = Draft::of_script(Level::ReadCommitted, text);
        draft.map_err(|error| error.to_string())?.build().map_err(|error| error.to_string())
    } else if kind == Kind::Scenario && !is_json(text) {
        Scenario::from_text(text).map_err(|error| error.to_string())
    } else {
        Scenario::from_json(text).map_err(|error| error.to_string())
    }
}

fn is_json(text: &str) -> bool {
    text.trim_start_matches('\u{feff}').trim_start().starts_with('{')
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_scenario_is_read_however_it_was_copied() {
        let expected = read("", r#"{"coordinator": 1, "protocol": "3pc"}"#).unwrap();
        for text in [
            "```json\n{\u{a0}\"coordinator\": 1,\u{200b}\"protocol\": \"3pc\"}\n```",
            "```\nprotocol: 3pc\n```",
        ] {
            assert_eq!(read("", text).unwrap(), expected, "{text}");
        }
    }

    #[test]
    fn a_lone_carriage_return_ends_a_comment() {
        let text = "protocol: 2pc\n# The coordinator stops\nat tick 25: crash C\n";
        assert_eq!(read("", &text.replace("stops\n", "stops\r")).unwrap(), read("", text).unwrap());
    }

    #[test]
    fn a_script_opens_on_one_database_at_read_committed() {
        let run = "protocol: kv-read-committed\nparticipants: 1\nscript: n = 0; T1: r(n); T2: w(n)";
        assert_eq!(read("a.txt", "n = 0\nT1: r(n)\nT2: w(n)\n").unwrap(), read("", run).unwrap());
    }

    #[test]
    fn other_input_gets_its_destination() {
        for (name, text, expected) in [
            ("mine.lab", "", Destination::Lab),
            ("run.json", "design 1", Destination::Design),
            ("run.json", r#"{"StartAt": "A"}"#, Destination::Saga),
            ("", "from coordinator import serve", Destination::Python),
            ("", r#"{"version": 1, "solved": []}"#, Destination::Learn),
        ] {
            let Ok(Imported::Misplaced { destination, .. }) = read(name, text) else {
                panic!("{text}")
            };
            assert_eq!(destination, expected);
        }
    }
}
