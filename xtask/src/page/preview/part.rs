//! The parts of the quick build, and the URLs that need each.
use crate::page::{archive, runner};

/// A part of the site that is built as a unit.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Part {
    /// An application and a worker with only the code that Play, Check and Compare need. `Application` replaces them.
    Play,
    /// The whole application, its worker and the embedded player.
    Application,
    /// Learn, the manual and the source archive that the manual links to.
    Learn,
    /// The Lab's editor and runner, which need npm packages.
    Lab,
    /// An optimised worker. An open page gets it with the next worker that it starts.
    Worker,
    /// The files of `Lab` again, with an optimised runner.
    Runner,
}

impl Part {
    pub(crate) const ALL: [Self; 6] =
        [Self::Play, Self::Application, Self::Learn, Self::Lab, Self::Worker, Self::Runner];
    /// The parts that make every page work. The sequences can be built at the same time, each in its order.
    pub(crate) const PAGES: [&[Self]; 2] = [&[Self::Application, Self::Lab], &[Self::Learn]];
    /// The parts that only make searches faster.
    pub(crate) const OPTIMISED: [Self; 2] = [Self::Worker, Self::Runner];
    /// The first step of every part.
    pub(crate) const COMPILING: &str = "Compiling";

    pub(crate) const fn title(self) -> &'static str {
        match self {
            Self::Play => "Play and Compare",
            Self::Application => "Exercises and embedded runs",
            Self::Learn => "Learn and the manual",
            Self::Lab => "The Lab",
            Self::Worker => "Faster searches",
            Self::Runner => "Faster checks of Python and JavaScript",
        }
    }

    /// Returns the parts that must be ready before the file with this relative URL is served.
    pub(crate) fn needed_by(name: &str) -> &'static [Self] {
        match name.split('/').next().unwrap_or(name) {
            // The Lab loads its tasks and examples from Learn.
            "lab.html" => &[Self::Application, Self::Learn, Self::Lab],
            "learn" | archive::NAME => &[Self::Application, Self::Learn],
            "editor" | runner::FOLDER => &[Self::Lab],
            other if other.starts_with("embed") => &[Self::Application],
            _ => &[Self::Play],
        }
    }
}
