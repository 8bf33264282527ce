//! The paths beside the course: the 30-minute interview path, and the fast track. No page offers the
//! fast track, which serves former URLs and the learners who are on it.
//!
//! Each page of a path is published again in the path's folder. Its URL then names the path, which
//! therefore survives a reload, Back and sharing without JavaScript.

use coordinator_learn::course::{FAST_TRACK, Lesson};

use crate::{
    complaint::Complaint,
    page::{Kind, Page},
};

/// The questions of the interview path, in order.
const QUESTIONS: [&str; 12] = [
    "explain-two-phase-commit",
    "what-is-a-saga",
    "explain-three-phase-commit",
    "when-does-2pc-block",
    "who-unlocks-xa",
    "why-spanner-does-not-block",
    "spanner-or-paxos-commit",
    "compensation-fails",
    "saga-or-2pc",
    "orchestration-or-choreography",
    "exactly-once-saga-steps",
    "lost-event",
];
/// The questions that have a former URL on the interview path, but are no longer on it.
const FORMER_QUESTIONS: [&str; 4] =
    ["does-3pc-solve-blocking", "which-isolation-level", "step-timed-out", "saga-anomalies"];
const DESIGN: &str = "design-a-checkout";
/// The reference page that prints on one sheet.
pub(crate) const SHEET: &str = "interview-sheet";

/// The minutes that the interview path allows for all its questions, at 90 seconds each, for the
/// design, and for the sheet.
pub(crate) const MINUTES: [usize; 3] = [3 * QUESTIONS.len() / 2, 9, 3];
const _: () =
    assert!(MINUTES[0] + MINUTES[1] + MINUTES[2] == 30, "the path is named after its length");

/// A link that leads off a path: its text, and its URL relative to Learn.
pub(crate) type Exit = (&'static str, &'static str);

/// A sequence of pages.
#[derive(Debug)]
pub(crate) struct Path {
    /// The folder of its pages in URLs.
    folder: &'static str,
    pub(crate) name: &'static str,
    /// The page that lists the path, and precedes its first stop.
    pub(crate) overview: Exit,
    /// The pages that are offered after its last stop, with the recommended one first.
    pub(crate) sequels: [Exit; 2],
    pub(crate) stops: Vec<Stop>,
}

/// A page of a path.
#[derive(Debug)]
pub(crate) struct Stop {
    kind: Kind,
    pub(crate) slug: &'static str,
    /// The learner's position, such as "Question 2 of 12".
    pub(crate) position: String,
}

impl Stop {
    pub(crate) fn is(&self, page: &Page) -> bool {
        page.kind == self.kind && page.slug == self.slug
    }
}

impl Path {
    pub(crate) fn all() -> [Self; 2] {
        [Self::fast_track(), Self::interview()]
    }

    fn fast_track() -> Self {
        let lessons = Lesson::all().iter().filter(|lesson| lesson.is_fast);
        let slugs: Vec<&str> = lessons.map(|lesson| lesson.page).collect();

        Self {
            folder: FAST_TRACK,
            name: "The fast track",
            overview: ("The course map", "index.html"),
            sequels: [
                ("Prepare for an interview in 30 minutes", "interview/index.html"),
                ("Choose one of the other tasks", "index.html"),
            ],
            // A task has a number of its own, so its position is not called a task.
            stops: numbered(Kind::Task, "Part", &slugs),
        }
    }

    pub(crate) fn interview() -> Self {
        let mut stops = numbered(Kind::Interview, "Question", &QUESTIONS);
        stops.extend([
            Stop { kind: Kind::Interview, slug: DESIGN, position: "The design exercise".into() },
            Stop { kind: Kind::Reference, slug: SHEET, position: "The final review".into() },
        ]);

        Self {
            folder: "30-minutes",
            name: "The 30-minute path",
            overview: ("Prepare in 30 minutes", "interview/index.html"),
            sequels: [
                ("Practise with flash cards", "interview/index.html#drill"),
                ("Take the course", "index.html"),
            ],
            stops,
        }
    }

    /// Returns the URL of a page on this path, relative to Learn.
    pub(crate) fn address(&self, slug: &str) -> String {
        format!("{}/{slug}.html", self.folder)
    }

    /// Returns the place of a page, if it is on this path.
    pub(crate) fn place(&self, page: &Page) -> Option<Place<'_>> {
        let index = self.stops.iter().position(|stop| stop.is(page))?;
        Some(Place { path: self, index })
    }

    /// Reports each stop that has no page, or the URL of an earlier one.
    pub(crate) fn complaints(&self, pages: &[Page]) -> Vec<Complaint> {
        let complaint = |(index, stop): (usize, &Stop)| {
            let flaw = if !pages.iter().any(|page| stop.is(page)) {
                "which does not exist"
            } else if self.stops[..index].iter().any(|earlier| earlier.slug == stop.slug) {
                "whose name is already on the path"
            } else {
                return None;
            };
            let what =
                format!("“{}” lists `{}:{}`, {flaw}", self.name, stop.kind.scheme(), stop.slug);
            Some(Complaint { path: file!().into(), line: 1, what })
        };
        self.stops.iter().enumerate().filter_map(complaint).collect()
    }
}

/// Returns the former URL of a page that has left the interview path, relative to Learn.
pub(crate) fn former_address(page: &Page) -> Option<String> {
    let has_left = page.kind == Kind::Interview && FORMER_QUESTIONS.contains(&&*page.slug);
    has_left.then(|| Path::interview().address(&page.slug))
}

fn numbered(kind: Kind, noun: &str, slugs: &[&'static str]) -> Vec<Stop> {
    let stop = |(slug, number): (&&'static str, usize)| Stop {
        kind,
        slug,
        position: format!("{noun} {number} of {}", slugs.len()),
    };
    slugs.iter().zip(1..).map(stop).collect()
}

/// A stop, with the path that it is on.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Place<'a> {
    pub(crate) path: &'a Path,
    pub(crate) index: usize,
}
