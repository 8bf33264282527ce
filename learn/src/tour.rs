//! A tour: an ordered list of runs, comparisons and tasks, which is shared as a link without a
//! server. `tests/stored_data/FORMATS.md` describes the format.

#[cfg(test)]
mod tests;

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};
use thiserror::Error;

use crate::{
    link_code,
    task::{Task, TaskError, USUAL_POINTS},
};

/// The format version, which is the first character of a code.
const VERSION: char = '2';
/// The version of a link to a single task.
pub const TASK_VERSION: char = '1';
/// The maximum number of scenes.
pub const MAX_SCENES: usize = 20;
/// The maximum length of a code that is shared as a link.
pub const MAX_LINK: usize = 32_768;
/// The maximum length of a code that is shared as a file.
pub const MAX_FILE: usize = 262_144;
/// The maximum length of a scene's text or question, in characters.
pub const MAX_TEXT: usize = 800;
/// The maximum length of a title, in characters.
pub const MAX_TITLE: usize = 80;

/// A tour. The order of the fields and variants of its types is part of the format.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Tour {
    /// The title, which may be empty.
    pub title: String,
    /// The scenes, of which there are 1 to [`MAX_SCENES`].
    pub scenes: Vec<Scene>,
}

/// A scene of a tour.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Scene {
    /// The title, which may be empty.
    pub title: String,
    /// The words with which the scene opens, or the instructions of a task.
    pub text: String,
    /// The subject of the scene.
    pub content: Content,
}

/// The subject of a scene.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Content {
    /// A run, which pauses at its notes.
    Run {
        /// A library name or link code. The scene starts at its cursor.
        run: String,
        /// Whether the note before a fault asks the viewer to cause it.
        asks: bool,
    },
    /// The URL fragment of a comparison.
    Comparison(String),
    /// A run with a goal.
    Task(Task),
}

/// An error from encoding or decoding a tour. Each message suggests a fix.
#[derive(Debug, Error)]
pub enum TourError {
    /// The URL fragment is empty.
    #[error(
        "the link contains no task or tour. Ask the sender for the full link, including the part after `#`"
    )]
    Empty,
    /// The link has a newer version or is not a tour.
    #[error(
        "the link has version `{0}`, but this page only supports versions up to `{VERSION}`. Reload the page, or ask for a new link"
    )]
    Version(char),
    /// The link is truncated or corrupted.
    #[error("the link is damaged or incomplete ({0} characters). Ask the sender for the full link")]
    Damaged(usize),
    /// The code is too long even for a file.
    #[error("the tour takes {0} characters, but the limit is {MAX_FILE}. Remove some scenes")]
    TooLong(usize),
    /// There are no scenes, or too many.
    #[error("a tour has 1 to {MAX_SCENES} scenes, but this one has {0}")]
    Scenes(usize),
    /// A title, text or question is too long.
    #[error("a text has {length} characters, but the limit is {limit}. Shorten “{start}…”")]
    Text {
        /// The first words of the text.
        start: String,
        /// The number of characters.
        length: usize,
        /// The maximum number.
        limit: usize,
    },
    /// The scene with this one-based number is invalid.
    #[error("scene {0}: {1}")]
    Scene(usize, TaskError),
}

impl Task {
    /// Returns a checksum of the question, which [`Tour::checksum`] leaves out.
    pub fn question_checksum(&self) -> u32 {
        link_code::checksum(&self.question)
    }
}

impl Tour {
    /// Creates a tour of one task.
    pub fn of_task(title: &str, text: String, task: Task) -> Self {
        let title = title.trim().chars().take(MAX_TITLE).collect();
        let scene = Scene { title: String::new(), text, content: Content::Task(task) };
        Self { title, scenes: vec![scene] }
    }

    /// Returns each task with the index of its scene.
    pub fn tasks(&self) -> impl Iterator<Item = (usize, &Task)> {
        self.scenes.iter().enumerate().filter_map(|(index, scene)| match &scene.content {
            Content::Task(task) => Some((index, task)),
            Content::Run { .. } | Content::Comparison(_) => None,
        })
    }

    /// Returns a checksum of everything that decides whether a run passes. A lecturer can thus
    /// correct the words and the points of an assignment that has been sent.
    pub fn checksum(&self) -> u32 {
        let graded = self.tasks().map(|(_, task)| {
            let goal: String = task.goal.split_whitespace().collect();
            (&task.run, goal, task.may.iter().collect::<BTreeSet<_>>())
        });
        link_code::checksum(&graded.collect::<Vec<_>>())
    }

    /// Encodes the tour as a URL fragment, without the `#`. A code that is longer than
    /// [`MAX_LINK`] has to be sent as a file.
    pub fn code(&self) -> Result<String, TourError> {
        self.check_limits()?;
        let code = format!("{VERSION}{}", link_code::encode(self));
        if code.len() > MAX_FILE { Err(TourError::TooLong(code.len())) } else { Ok(code) }
    }

    /// Parses a code. The runs and goals of the scenes are not checked.
    pub fn parse(code: &str) -> Result<Self, TourError> {
        let code = code.trim().trim_start_matches('#');
        let mut characters = code.chars();
        let tour = match characters.next() {
            None => return Err(TourError::Empty),
            _ if code.len() > MAX_FILE => return Err(TourError::TooLong(code.len())),
            Some(VERSION) => link_code::decode(characters.as_str()),
            Some(TASK_VERSION) => Self::of_task_link(characters.as_str()),
            Some(other) => return Err(TourError::Version(other)),
        };

        let tour = tour.ok_or_else(|| TourError::Damaged(code.chars().count()))?;
        tour.check_limits()?;
        Ok(tour)
    }

    /// Reads the data of a link to a single task, in which the title follows the other fields.
    fn of_task_link(data: &str) -> Option<Self> {
        type Fields = (String, String, Vec<String>, String);

        let payload = link_code::payload(data)?;
        let ((run, goal, may, text), title): (Fields, _) =
            postcard::take_from_bytes(&payload).ok()?;
        let task = Task { run, goal, may, points: USUAL_POINTS, question: String::new() };
        Some(Self::of_task(&String::from_utf8_lossy(title), text, task))
    }

    fn check_limits(&self) -> Result<(), TourError> {
        if !(1..=MAX_SCENES).contains(&self.scenes.len()) {
            return Err(TourError::Scenes(self.scenes.len()));
        }

        let of_scenes =
            self.scenes.iter().flat_map(|it| [(&it.title, MAX_TITLE), (&it.text, MAX_TEXT)]);
        let questions = self.tasks().map(|(_, task)| (&task.question, MAX_TEXT));
        for (text, limit) in of_scenes.chain(questions).chain([(&self.title, MAX_TITLE)]) {
            let length = text.chars().count();
            if length > limit {
                let start = text.chars().take(30).collect();
                return Err(TourError::Text { start, length, limit });
            }
        }
        Ok(())
    }
}

/// A URL fragment that names a scene of a tour, as in `CODE/3~RUN`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Address<'a> {
    /// The code of the tour, or the name of a built-in one.
    pub tour: &'a str,
    /// The index of the scene. The index after the last scene is the tour's ending.
    pub scene: usize,
    /// The link code of an answer to the scene's task.
    pub answer: Option<&'a str>,
}

impl<'a> Address<'a> {
    /// Parses a fragment without its `#`. An unreadable number stands for the first scene.
    pub fn parse(fragment: &'a str) -> Self {
        let (place, answer) =
            fragment.split_once('~').map_or((fragment, None), |(place, run)| (place, Some(run)));
        let (tour, number) = place.split_once('/').unwrap_or((place, ""));
        Self { tour, scene: number.parse::<usize>().unwrap_or(1).saturating_sub(1), answer }
    }
}

impl std::fmt::Display for Address<'_> {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str(self.tour)?;
        if self.scene > 0 {
            write!(f, "/{}", self.scene + 1)?;
        }
        self.answer.map_or(Ok(()), |run| write!(f, "~{run}"))
    }
}
