//! Adapts the output of every command to its reader: a person at a terminal, a program that parses
//! JSON, or a file.

use std::{
    env,
    io::{self, IsTerminal},
    process::ExitCode,
};

use serde_json::json;

use crate::{
    answer::{self, Answer, Problem, Status},
    args::{Args, Command, Given, Links, design::Design, lab::Lab, program::Program, saga::Saga},
    base_url::BaseUrl,
    revealed,
    verdict::{self, CheckVerdict},
};

/// The kind of content that a command prints on standard output.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Content {
    Text,
    /// JSON or SARIF.
    Json,
    /// A source, an export or a diff, whose bytes matter.
    File,
}

/// The way in which one command line wants its answer.
pub(crate) struct Presentation {
    content: Content,
    /// Whether the command is a check whose format states a verdict, which SARIF does not.
    has_verdict: bool,
    /// Whether a text ends with advice on opening its links. Scripts take a link from the last line
    /// of other commands.
    has_advice: bool,
    /// Whether a text needs a notice if its links contain source. No link to a saga does, and
    /// `program check` describes its own links.
    announces_source: bool,
    pub(crate) links: Links,
}

impl Presentation {
    pub(crate) fn new(args: &Args, given: &Given) -> Self {
        let content = if prints_file(&args.command) {
            Content::File
        } else if given.has("json") || given.has("sarif") {
            Content::Json
        } else {
            Content::Text
        };
        let is_check = is_check(&args.command);
        // The link is the result of `shrink`, and `program check --task` has a flag of its own.
        let wants_link = matches!(args.command, Command::Shrink(_)) || given.has("link");

        Self {
            content,
            has_verdict: is_check && !given.has("sarif"),
            has_advice: is_check || io::stdout().is_terminal(),
            announces_source: !matches!(
                args.command,
                Command::Saga(_) | Command::Program(Program::Check(_))
            ),
            links: if wants_link && args.links == Links::Auto { Links::Always } else { args.links },
        }
    }

    /// Guesses the format of a command line that cannot be parsed.
    pub(crate) fn of_invalid_usage() -> Self {
        let has = |word| env::args_os().take_while(|own| own != "--").any(|own| own == word);
        let content = if has("--json") { Content::Json } else { Content::Text };
        Self {
            content,
            has_verdict: has("check") && !has("--sarif"),
            has_advice: false,
            announces_source: false,
            links: Links::Auto,
        }
    }

    /// Prints a result and returns its exit status.
    pub(crate) fn print(&self, answer: Answer, base: &BaseUrl) -> ExitCode {
        let has_only_reason = answer.text.is_empty() && answer.status == Status::Inconclusive;
        let text = match self.content {
            Content::File if !io::stdout().is_terminal() => return answer::finish_exactly(&answer),
            Content::Json if self.has_verdict && has_only_reason => {
                verdict::json(CheckVerdict::Inconclusive, json!({ "reason": answer.note }))
            }
            Content::Text if self.has_verdict && has_only_reason => {
                CheckVerdict::Inconclusive.headline("The search did not finish.\n")
            }
            Content::Text => {
                let text = base.present(&answer.text);
                let text = if self.announces_source { revealed::announced(&text) } else { text };
                if self.has_advice { text + &base.advice() } else { text }
            }
            Content::Json => {
                if io::stderr().is_terminal() {
                    revealed::note_json(&answer.text);
                }
                answer.text
            }
            Content::File => answer.text.replace("\r\n", "\n"),
        };
        answer::finish(Answer { text, ..answer })
    }

    /// Prints an error and returns the exit status for invalid input.
    pub(crate) fn print_error(&self, problem: &Problem) -> ExitCode {
        if self.has_verdict && self.content == Content::Json {
            let report = verdict::json(CheckVerdict::Error, json!({ "error": problem.text() }));
            // The error is still reported on standard error.
            let _ = answer::print(&report);
        }
        answer::fail(&problem.to_string())
    }
}

const fn prints_file(command: &Command) -> bool {
    match command {
        Command::Saga(Saga::Fix(fix)) => !fix.write,
        Command::Export(_)
        | Command::Completions { .. }
        | Command::Lab(Lab::Fmt(_) | Lab::New(_))
        | Command::Program(Program::New(_))
        | Command::Saga(Saga::New(_))
        | Command::Design(Design::New(_)) => true,
        _ => false,
    }
}

const fn is_check(command: &Command) -> bool {
    matches!(
        command,
        Command::Check(_)
            | Command::Lab(Lab::Check(_))
            | Command::Program(Program::Check(_))
            | Command::Saga(Saga::Check(_))
            | Command::Design(Design::Check(_))
    )
}
