//! The text of each command, and its page in the manual.
//!
//! A file in `commands/` starts with a paragraph of examples, which is all that `-h` shows of it. A line such as
//! `{scenario}` stands for that file in `shared/`. Lines have at most 80 columns, so that clap does not wrap a table.

/// The help that follows the options of a command.
pub(super) struct Topic {
    /// The words that start the command.
    pub(super) command: &'static str,
    /// The name of a file in `docs/` without `.md`, and optionally an anchor.
    pub(super) page: &'static str,
    source: &'static str,
}

macro_rules! topic {
    ($command:literal, $file:literal, $page:literal) => {
        Topic {
            command: $command,
            page: $page,
            source: include_str!(concat!("commands/", $file, ".txt")),
        }
    };
}

macro_rules! shared {
    ($file:literal) => {
        (concat!("{", $file, "}"), include_str!(concat!("shared/", $file, ".txt")))
    };
}

/// Every command, in the order in which the help lists them. A newcomer needs the first ones most.
pub(super) const TOPICS: &[Topic] = &[
    topic!("coordinator", "coordinator", "cli"),
    topic!("coordinator check", "check", "cli#search-every-schedule"),
    topic!("coordinator explain", "explain", "cli#explain-a-run"),
    topic!("coordinator run", "run", "cli#find-and-play-runs"),
    topic!("coordinator list", "list", "cli#find-and-play-runs"),
    topic!("coordinator saga", "saga", "sagas"),
    topic!("coordinator saga check", "saga-check", "sagas#run-the-check"),
    topic!("coordinator saga fix", "saga-fix", "sagas#fixes"),
    topic!("coordinator saga run", "saga-run", "cli#play-a-run"),
    topic!("coordinator saga new", "saga-new", "sagas#choose-an-input"),
    topic!("coordinator design", "design", "designs"),
    topic!("coordinator design check", "design-check", "designs"),
    topic!("coordinator design new", "design-new", "designs"),
    topic!("coordinator lab", "lab", "cli#write-your-own-protocol"),
    topic!("coordinator lab check", "lab-check", "cli#write-your-own-protocol"),
    topic!("coordinator lab writes", "lab-writes", "cli#write-your-own-protocol"),
    topic!("coordinator lab run", "lab-run", "cli#write-your-own-protocol"),
    topic!("coordinator lab fmt", "lab-fmt", "cli#write-your-own-protocol"),
    topic!("coordinator lab new", "lab-new", "cli#write-your-own-protocol"),
    topic!("coordinator program", "program", "programs"),
    topic!("coordinator program check", "program-check", "programs"),
    topic!("coordinator program run", "program-run", "programs"),
    topic!("coordinator program new", "program-new", "programs"),
    topic!("coordinator program explain", "program-explain", "programs"),
    topic!("coordinator program crash-map", "program-crash-map", "programs"),
    topic!("coordinator compare", "compare", "cli#compare-protocols-and-costs"),
    topic!("coordinator cost", "cost", "cli#compare-protocols-and-costs"),
    topic!("coordinator batch", "batch", "cli#compare-protocols-and-costs"),
    topic!("coordinator crash-map", "crash-map", "cli#explain-a-run"),
    topic!("coordinator shrink", "shrink", "cli#search-every-schedule"),
    topic!("coordinator export", "export", "cli#export"),
    topic!("coordinator table", "table", "cli#search-every-schedule"),
    topic!("coordinator spec", "spec", "cli#search-every-schedule"),
    topic!("coordinator completions", "completions", "cli#shell-completions"),
];

/// The placeholder and the text of each part that several commands have.
const SHARED: &[(&str, &str)] = &[
    shared!("scenario"),
    shared!("protocol"),
    shared!("event"),
    shared!("assert"),
    shared!("check-status"),
    shared!("search-exit"),
    shared!("run-exit"),
    shared!("table-exit"),
    shared!("plain-exit"),
];

impl Topic {
    /// Returns the examples, with their heading.
    pub(super) fn examples(&self) -> &'static str {
        self.source.split_once("\n\n").map_or(self.source, |(examples, _)| examples).trim_end()
    }

    /// Returns the whole text, which starts with the examples.
    pub(super) fn text(&self) -> String {
        let lines = self.source.lines().map(|line| {
            let part = SHARED.iter().find(|(placeholder, _)| *placeholder == line);
            part.map_or(line, |(_, text)| text.trim_end())
        });
        lines.collect::<Vec<_>>().join("\n")
    }
}
