//! The work that a student hands in for an assignment, as one link.

use serde::{Deserialize, Serialize};

use crate::{
    link_code,
    tour::{MAX_FILE, MAX_SCENES},
};

/// The start of the URL fragment of a hand-in, before its code.
pub const ROUTE: &str = "hand-in/";
/// The format version, which is the first character of a code.
const VERSION: char = '1';
/// The maximum length of a name, in characters.
pub const MAX_NAME: usize = 200;
/// The maximum length of a written answer, in characters.
pub const MAX_WRITTEN: usize = 500;

/// A student's work. The order of the fields is part of the format.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct HandIn {
    /// The [checksum](crate::tour::Tour::checksum) of the tour.
    pub checksum: u32,
    /// The student's name.
    pub name: String,
    /// An answer for each task of the tour, in order.
    pub answers: Vec<Answer>,
}

/// The answer to one task.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Answer {
    /// The link code of the run, or an empty string if the student has made none.
    pub run: String,
    /// The answer to the task's question.
    pub written: String,
}

impl HandIn {
    /// Encodes the hand-in.
    pub fn code(&self) -> String {
        format!("{VERSION}{}", link_code::encode(self))
    }

    /// Parses a code. Returns `None` if it is damaged or exceeds a limit.
    pub fn parse(code: &str) -> Option<Self> {
        let data = code.strip_prefix(VERSION).filter(|data| data.len() <= MAX_FILE)?;
        link_code::decode(data).filter(|Self { name, answers, .. }| {
            let is_short = |answer: &Answer| answer.written.chars().count() <= MAX_WRITTEN;
            name.chars().count() <= MAX_NAME
                && answers.len() <= MAX_SCENES
                && answers.iter().all(is_short)
        })
    }
}
