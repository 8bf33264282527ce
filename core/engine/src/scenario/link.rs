//! Encodes a run in a URL fragment. In `#/play/<code>`, the code is a version character followed by
//! a checksum and the fields of [`super::link_format`] in base64url. A library run is
//! `#/play/<name>@<step>/<panel>`, where the step and panel are optional.

use alloc::{format, string::String};

use base64::{DecodeError, Engine, engine::general_purpose::URL_SAFE_NO_PAD};
use coordinator_protocols::protocol::Convention;
use crc::{CRC_32_ISO_HDLC, Crc, NoTable};
use thiserror::Error;

use super::{
    Entry, Invalid, LIBRARY, Scenario, entry, entry_of,
    link_format::{self, Wrong},
    program::{LANGUAGE, Language, RECORDINGS, TEMPLATES, WORKFLOWS_AND_DESIGNS},
};
use crate::nearest::nearest;

/// The checksum of a code: the CRC-32 of gzip and PNG.
const CRC: Crc<u32, NoTable> = Crc::<u32, NoTable>::new(&CRC_32_ISO_HDLC);

/// A scenario with a cursor and view settings.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Link {
    /// The run.
    pub scenario: Scenario,
    /// The step to open, or `None` for the start.
    pub cursor: Option<u32>,
    /// The view settings.
    pub view: View,
    /// The sender's [`crate::trace::Trace::digest`]. A mismatch means that the sender's version
    /// simulates the run differently.
    pub check: Option<u32>,
}

/// The view settings stored in a link.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct View {
    /// The convention for counting costs.
    pub convention: Convention,
    /// The selected panel, as numbered by the page.
    pub panel: u8,
}

impl Default for View {
    fn default() -> Self {
        Self { convention: Convention::RStar, panel: 0 }
    }
}

/// An error from parsing a link. Each message describes the input and how to fix it.
#[derive(Clone, Debug, PartialEq, Eq, Error)]
pub enum LinkError {
    /// The link is empty.
    #[error("this link contains no run: check that you copied the whole URL")]
    Empty,
    /// The text is not the name of a library run, but resembles one.
    #[error("no run in the library is called `{}`; the nearest name is `{nearest}`", visible(name))]
    UnknownName {
        /// The given name.
        name: String,
        /// The nearest name.
        nearest: &'static str,
    },
    /// The text looks like a name, but resembles no library run.
    #[error("no run in the library is called `{}` or anything similar", visible(.0))]
    NoName(String),
    /// The text names a protocol instead of a run.
    #[error("`{name}` is a protocol, not a run; try the library run `{run}`")]
    ProtocolName {
        /// The protocol's name.
        name: String,
        /// A library run of that protocol.
        run: &'static str,
    },
    /// The text after `@` is not a step number.
    #[error("`{}` after the `@` is not a step number", visible(.0))]
    Step(String),
    /// The format version is unknown.
    #[error(
        "this link ({length} characters of data) uses format version `{version}`, but only version `1` is supported: \
         open the link on the site that created it, or update Coordinator"
    )]
    Version {
        /// The version's character.
        version: char,
        /// The length of the code.
        length: usize,
    },
    /// The code contains an invalid character. An ellipsis means that the link was cut short.
    #[error("{}", invalid_character(*found, *place, *length))]
    Character {
        /// The first invalid character.
        found: char,
        /// The position in the code, counted from 1.
        place: usize,
        /// The length of the code.
        length: usize,
    },
    /// The checksum is wrong.
    #[error(
        "this link is incomplete or was changed (its {length} characters of data fail the checksum): \
         ask for the link again"
    )]
    Damaged {
        /// The length of the code.
        length: usize,
    },
    /// The checksum is correct, but this version cannot decode the fields.
    #[error(
        "this link needs a newer version of Coordinator to read its {length} characters of data: reload the page, \
         or open the link on the site that created it"
    )]
    Newer {
        /// The length of the code.
        length: usize,
    },
    /// The checksum is correct, but the fields contradict each other.
    #[error("this link contains inconsistent data: ask for a new link")]
    Malformed,
    /// The text is a URL that does not refer to a run.
    #[error(
        "this URL does not point to a run: expected `#/play/` followed by a run's name or encoded data"
    )]
    Address,
    /// The protocol is unknown.
    #[error(
        "this link uses the protocol `{0}`, which this version of Coordinator does not support"
    )]
    Protocol(String),
    /// A value is out of range.
    #[error("this link is invalid: {0}")]
    Invalid(#[from] Invalid),
    /// The link is too long.
    #[error("a link can have at most {MAX_LENGTH} characters, but this one has {0}")]
    TooLong(usize),
}

impl LinkError {
    /// Returns the name of a library run to suggest to the user, if any.
    pub const fn suggestion(&self) -> Option<&'static str> {
        match self {
            Self::UnknownName { nearest: run, .. } | Self::ProtocolName { run, .. } => Some(run),
            _ => None,
        }
    }
}

fn invalid_character(found: char, place: usize, length: usize) -> String {
    if found == ELLIPSIS {
        return format!(
            "this link was cut short after {} characters of data: copy the link's address instead of its \
             text, or ask for the link again",
            place.saturating_sub(1)
        );
    }

    let found = if found.is_ascii_graphic() { format!("`{found}`") } else { code_point(found) };
    format!(
        "this link has an invalid character {found} at position {place} of its {length} characters of data: \
         copy the whole link again"
    )
}

/// Replaces each character of a name that may be invisible, or resemble another, with its code
/// point.
fn visible(name: &str) -> String {
    let is_latin = name.contains(|character: char| character.is_ascii_alphabetic());
    let shown = |character: char| match character {
        ' '..='~' => character.into(),
        _ if character.is_alphabetic() && !is_latin => character.into(),
        _ => format!("<{}>", code_point(character)),
    };
    name.chars().map(shown).collect()
}

fn code_point(character: char) -> String {
    format!("U+{:04X}", u32::from(character))
}

/// The character with which other programs end a link that they have shortened.
const ELLIPSIS: char = '…';
/// The version that is written.
const VERSION: char = '1';
/// The prefix of the code in a URL.
const ROUTE: &str = "#/play/";
/// The maximum length of a link.
const MAX_LENGTH: usize = 32_768;

impl Link {
    /// Creates a link to the start of a run, with the default view.
    pub fn new(scenario: Scenario) -> Self {
        Self { scenario, cursor: None, view: View::default(), check: None }
    }

    /// Parses a URL, a `#/play/…` fragment, a bare code or the name of a library run.
    pub fn parse(text: &str) -> Result<Self, LinkError> {
        Self::read(text, Some(&LANGUAGE))
    }

    /// Like `parse`, but rejects a link to a Lab program with an unknown-protocol error.
    pub fn parse_without_program(text: &str) -> Result<Self, LinkError> {
        Self::read(text, Some(&WORKFLOWS_AND_DESIGNS))
    }

    /// Like `parse`, but rejects every program with an unknown-protocol error, even in a run of the
    /// library, so that a page need not link any language.
    pub fn parse_built_in(text: &str) -> Result<Self, LinkError> {
        Self::read(text, None)
    }

    /// Like `parse`, but accepts no program other than an unchanged template that runs in Play.
    pub fn parse_template(text: &str) -> Result<Self, LinkError> {
        Self::read(text, Some(&TEMPLATES))
    }

    /// Like `parse`, but accepts no program other than a recording, so that a page need not link
    /// any language.
    pub fn parse_recording(text: &str) -> Result<Self, LinkError> {
        Self::read(text, Some(&RECORDINGS))
    }

    fn read(text: &str, language: Option<&Language>) -> Result<Self, LinkError> {
        let text = text.trim();
        // The URL of the site does not count towards the limit.
        let text = text.find(ROUTE).map_or(text, |start| &text[start..]);
        if text.len() > MAX_LENGTH {
            return Err(LinkError::TooLong(text.len()));
        }

        let code = match text.split_once(ROUTE) {
            Some((_, code)) => code,
            None if text.contains("://") || text.starts_with('#') => {
                return Err(LinkError::Address);
            }
            None => text,
        };

        Self::of_name_or_code(code, language).map_err(|error| {
            let kept = code.split_once(ELLIPSIS).or_else(|| code.split_once("..."));
            kept.map_or(error, |(kept, _)| LinkError::Character {
                found: ELLIPSIS,
                place: kept.chars().count() + 1,
                length: code.chars().count(),
            })
        })
    }

    fn of_name_or_code(code: &str, language: Option<&Language>) -> Result<Self, LinkError> {
        let Some(version) = code.chars().next() else {
            return Err(LinkError::Empty);
        };

        let (place, panel) = code.split_once('/').unwrap_or((code, ""));
        let (name, step) = match place.split_once('@') {
            Some((name, step)) => (name, Some(step)),
            None => (place, None),
        };

        if let Some(entry) = entry(name) {
            let cursor = step.map(|step| step.parse().map_err(|_| LinkError::Step(step.into())));
            let read = language.map_or(Entry::built_in_scenario as _, |it| it.library);
            let unknown = || LinkError::Protocol(entry.program_protocol().into());
            let scenario = read(entry).ok_or_else(unknown)?;
            let mut link = Self { cursor: cursor.transpose()?, ..Self::new(scenario) };
            // An invalid panel falls back to the first one, as it does in a code.
            link.view.panel = panel.parse().unwrap_or_default();
            return Ok(link);
        }

        match version {
            VERSION => Self::decode(code, language).map_err(|error| match error {
                LinkError::Damaged { .. } if is_like_a_name(name) => unknown_name(name),
                error => error,
            }),
            _ if is_code(code) => Err(LinkError::Version { version, length: code.chars().count() }),
            _ => Err(unknown_name(name)),
        }
    }

    /// Returns the `#/play/…` fragment, to be appended to the URL of any page that plays runs. A
    /// library run is referred to by name.
    pub fn address(&self) -> String {
        self.address_as(entry_of(&self.scenario))
    }

    /// Like `address`, for a caller that has already looked up the library entry.
    pub fn address_as(&self, named: Option<&Entry>) -> String {
        match named {
            Some(entry) if self.view.convention == View::default().convention => {
                let marked = |mark: char, number: u32| match number {
                    0 => String::new(),
                    number => format!("{mark}{number}"),
                };
                let step = marked('@', self.cursor.unwrap_or(0));
                format!("{ROUTE}{}{step}{}", entry.id, marked('/', self.view.panel.into()))
            }
            _ => format!("{ROUTE}{}", self.code()),
        }
    }

    /// Like `address`, but returns `None` if the link would be too long to parse, as with a long
    /// program, or if the protocol is a [custom](crate::registry::ProtocolId::custom) one.
    pub fn shareable(&self) -> Option<String> {
        let opens = !self.scenario.protocol.is_custom();
        opens.then(|| self.address()).filter(|address| address.len() <= MAX_LENGTH)
    }

    /// Returns the code without the route prefix.
    #[expect(clippy::missing_panics_doc, reason = "every field of a link serialises")]
    pub fn code(&self) -> String {
        let payload = postcard::to_vec(&link_format::fields_of(self))
            .expect("every field of a link serialises");
        let mut bytes = CRC.checksum(&payload).to_le_bytes().to_vec();
        bytes.extend(payload);
        format!("{VERSION}{}", URL_SAFE_NO_PAD.encode(bytes))
    }

    fn decode(code: &str, language: Option<&Language>) -> Result<Self, LinkError> {
        let length = code.chars().count();
        let damaged = || LinkError::Damaged { length };
        let bytes =
            URL_SAFE_NO_PAD.decode(&code[VERSION.len_utf8()..]).map_err(|error| match error {
                DecodeError::InvalidByte(place, _) => {
                    let place = place + VERSION.len_utf8();
                    let found = code.get(place..).and_then(|rest| rest.chars().next());
                    found.map_or_else(damaged, |found| LinkError::Character {
                        found,
                        place: place + 1,
                        length,
                    })
                }
                _ => damaged(),
            })?;

        let (checksum, payload) = bytes.split_first_chunk::<4>().ok_or_else(damaged)?;
        if CRC.checksum(payload) != u32::from_le_bytes(*checksum) {
            return Err(damaged());
        }

        let newer = || LinkError::Newer { length };
        let (fields, rest) = postcard::take_from_bytes(payload).map_err(|_| newer())?;
        if !rest.is_empty() {
            return Err(newer());
        }

        let (draft, cursor, view, check) =
            link_format::decode(fields, language).map_err(|wrong| match wrong {
                Wrong::Protocol(id) => LinkError::Protocol(id),
                Wrong::Newer => newer(),
                Wrong::Malformed => LinkError::Malformed,
            })?;
        Ok(Self { scenario: draft.build()?, cursor, view, check })
    }
}

/// Returns whether a text could be a code of another version. Names, unlike codes, are short or in
/// a single case.
fn is_code(text: &str) -> bool {
    let in_alphabet = |c: char| c.is_ascii_alphanumeric() || c == '-' || c == '_';
    let has = |kind: fn(&char) -> bool| text.chars().any(|c| kind(&c));
    text.len() >= 8
        && text.chars().all(in_alphabet)
        && has(char::is_ascii_uppercase)
        && has(char::is_ascii_lowercase)
}

/// Returns whether a text looks like a name, with lower-case letters and hyphens.
fn is_like_a_name(text: &str) -> bool {
    text.len() >= 8
        && text.contains('-')
        && !text.chars().any(|c| c.is_ascii_uppercase() || c == '_')
}

/// Returns the error for an unknown name.
fn unknown_name(name: &str) -> LinkError {
    let lowercase = name.to_ascii_lowercase();
    let runs_protocol = |entry: &&Entry| {
        let scenario = entry.built_in_scenario();
        scenario.is_some_and(|run| run.info().variant_of(&run.options).id == lowercase)
    };
    if let Some(entry) = LIBRARY.iter().find(runs_protocol) {
        return LinkError::ProtocolName { name: name.into(), run: entry.id };
    }

    nearest(&lowercase, LIBRARY.iter().flat_map(Entry::names)).map_or_else(
        || LinkError::NoName(name.into()),
        |nearest| LinkError::UnknownName { name: name.into(), nearest },
    )
}

impl core::fmt::Display for Link {
    fn fmt(&self, f: &mut core::fmt::Formatter<'_>) -> core::fmt::Result {
        f.write_str(&self.address())
    }
}
