//! Encodes a custom task in a URL, so that it can be shared without a server.

use base64::{Engine as _, prelude::BASE64_URL_SAFE_NO_PAD};
use coordinator_engine::{scenario::Scenario, simulate::simulate};
use crc::{CRC_32_ISO_HDLC, Crc, NoTable};
use serde::{Deserialize, Serialize};
use thiserror::Error;

use crate::{
    blocks::Break,
    judge::JudgeError,
    run::{self, RunError},
};

/// The format version, which is the first character of a link code.
const VERSION: char = '1';
const CRC: Crc<u32, NoTable> = Crc::<u32, NoTable>::new(&CRC_32_ISO_HDLC);
/// The maximum length of a link, in bytes.
pub const MAX_LENGTH: usize = 6_000;
/// The maximum length of the instructions, in characters.
pub const MAX_TEXT: usize = 800;
/// The maximum length of a title, in characters. Longer titles are truncated.
pub const MAX_TITLE: usize = 80;

/// A custom task.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct TaskLink {
    /// The initial run, as a library name or link code.
    pub run: String,
    /// The expression that must hold at the end of the run.
    pub goal: String,
    /// The allowed fault kinds, plus `vote` to allow changing votes. Empty allows everything.
    pub may: Vec<String>,
    /// The instructions.
    pub text: String,
    /// The title, which may be empty. In a link it follows the other fields, without a length.
    #[serde(skip)]
    pub title: String,
}

/// An error from encoding or decoding a task link. Each message suggests a fix.
#[derive(Debug, Error)]
pub enum TaskLinkError {
    /// The URL fragment is empty.
    #[error(
        "the link contains no task. Ask the sender for the full link, including the part after `#`"
    )]
    Empty,
    /// The link has a newer version or is not a task link.
    #[error(
        "the link has version `{0}`, but this page only supports version `{VERSION}`. Reload the page, or ask for a new link"
    )]
    Version(char),
    /// The link is truncated or corrupted.
    #[error("the link is damaged or incomplete ({0} characters). Ask the sender for the full link")]
    Damaged(usize),
    /// The link is too long.
    #[error(
        "the link has {0} characters, but the limit is {MAX_LENGTH}. Shorten the instructions or the run"
    )]
    TooLong(usize),
    /// The instructions are too long.
    #[error("the instructions have {0} characters, but the limit is {MAX_TEXT}. Shorten them")]
    Text(usize),
    /// The run is invalid.
    #[error(transparent)]
    Run(#[from] RunError),
    /// The goal is invalid.
    #[error(transparent)]
    Judge(#[from] JudgeError),
    /// A fault kind is unknown.
    #[error("unknown fault type `{0}`")]
    Kind(String),
    /// The initial run already reaches the goal.
    #[error(
        "the starting run already reaches this goal, so there is nothing to solve. Change the goal or the run"
    )]
    Solved,
    /// The goal of a new task needs a process in doubt, which a saga never has.
    #[error(
        "a saga can never reach this goal, because its processes are never in doubt or blocked. Ask for a compensation or a violation instead"
    )]
    NeverInDoubt,
}

impl TaskLink {
    /// Converts the task to a block. Its run and goal must be valid, and the run must not already
    /// reach the goal.
    pub fn block(&self) -> Result<(Break, Scenario), TaskLinkError> {
        let length = self.text.chars().count();
        if length > MAX_TEXT {
            return Err(TaskLinkError::Text(length));
        }

        let start = run::read(&self.run)?;
        let task = Break {
            start: self.run.clone(),
            goal: self.goal.clone(),
            may: (!self.may.is_empty()).then(|| self.may.clone()),
            solution: None,
            after: None,
            wrong: Vec::new(),
            hints: Vec::new(),
        };

        if let Some(unknown) = task.unknown_kinds().next() {
            return Err(TaskLinkError::Kind(unknown.into()));
        }
        if task.judge(&simulate(&start))?.is_solved() {
            return Err(TaskLinkError::Solved);
        }

        Ok((task, start))
    }

    /// Encodes the task as a URL fragment, without the `#`.
    ///
    /// # Errors
    /// If the task is invalid (see [`TaskLink::block`]) or too long.
    #[expect(clippy::missing_panics_doc, reason = "every field of a task serialises")]
    pub fn code(&self) -> Result<String, TaskLinkError> {
        self.block()?;

        let mut payload = postcard::to_vec(self).expect("every field of a task serialises");
        payload.extend(truncated(&self.title).bytes());
        let mut bytes = CRC.checksum(&payload).to_le_bytes().to_vec();
        bytes.extend(payload);

        let code = format!("{VERSION}{}", BASE64_URL_SAFE_NO_PAD.encode(bytes));
        if code.len() > MAX_LENGTH { Err(TaskLinkError::TooLong(code.len())) } else { Ok(code) }
    }

    /// Parses a URL fragment, without the `#`.
    pub fn parse(code: &str) -> Result<Self, TaskLinkError> {
        let code = code.trim().trim_start_matches('#');
        let mut characters = code.chars();
        match characters.next() {
            None => return Err(TaskLinkError::Empty),
            Some(VERSION) => {}
            Some(other) => return Err(TaskLinkError::Version(other)),
        }
        if code.len() > MAX_LENGTH {
            return Err(TaskLinkError::TooLong(code.len()));
        }

        let damaged = || TaskLinkError::Damaged(code.chars().count());
        let bytes = BASE64_URL_SAFE_NO_PAD.decode(characters.as_str()).map_err(|_| damaged())?;
        let (check, payload) = bytes.split_first_chunk::<4>().ok_or_else(damaged)?;
        if u32::from_le_bytes(*check) != CRC.checksum(payload) {
            return Err(damaged());
        }

        let (task, title) = postcard::take_from_bytes(payload).map_err(|_| damaged())?;
        Ok(Self { title: truncated(&String::from_utf8_lossy(title)), ..task })
    }
}

fn truncated(title: &str) -> String {
    title.trim().chars().take(MAX_TITLE).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn task() -> TaskLink {
        TaskLink {
            run: "2pc-commit".into(),
            goal: "blocked(p1) and faults <= 1".into(),
            may: vec!["crash".into()],
            text: "Hold up p1 with one crash.".into(),
            title: String::new(),
        }
    }

    #[test]
    fn a_task_comes_back_from_its_link() {
        let code = task().code().unwrap();
        assert!(code.len() < 150, "{code}");
        assert_eq!(TaskLink::parse(&code).unwrap(), task());
        assert_eq!(TaskLink::parse(&format!("#{code}")).unwrap(), task());
    }

    #[test]
    fn a_link_that_is_cut_off_changed_or_of_another_version_says_so() {
        let code = task().code().unwrap();
        let said = |code: &str| TaskLink::parse(code).unwrap_err().to_string();
        for cut in 1..code.len() {
            assert!(said(&code[..cut]).contains("damaged"), "{cut}");
        }
        assert!(said("").contains("contains no task"));
        assert!(said("2abc").contains("version `2`"));
        assert!(said(&format!("1{}", "A".repeat(MAX_LENGTH))).contains("the limit is"));
        let changed = code.replacen(&code[10..11], if &code[10..11] == "A" { "B" } else { "A" }, 1);
        assert!(said(&changed).contains("damaged"));
    }

    #[test]
    fn a_title_is_optional_and_bounded() {
        for (length, kept) in [(0, 0), (5, 5), (MAX_TITLE + 1, MAX_TITLE)] {
            let titled = |length| TaskLink { title: "é".repeat(length), ..task() };
            let code = titled(length).code().unwrap();
            assert_eq!(TaskLink::parse(&code).unwrap(), titled(kept));
        }
    }

    #[test]
    fn what_is_no_task_has_no_link() {
        let said = |change: fn(&mut TaskLink)| {
            let mut task = task();
            change(&mut task);
            task.code().unwrap_err().to_string()
        };
        assert!(said(|task| task.run = "9pc".into()).starts_with("cannot open the run `9pc`"));
        assert!(said(|task| task.goal = "blockd".into()).contains("`blocked`"));
        assert!(said(|task| task.goal = "messages = 4N".into()).contains("already reaches"));
        assert!(said(|task| task.may = vec!["bomb".into()]).contains("unknown fault type `bomb`"));
        assert!(said(|task| task.text = "x".repeat(MAX_TEXT + 1)).contains("the limit is 800"));
    }
}
