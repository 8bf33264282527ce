//! `coordinator saga`: commands for saga files, Step Functions and Seata definitions, and sagas in
//! code.

mod check;
pub(crate) mod files;
mod fix;
mod new;
mod record;
mod run;
mod script;
mod source;
mod text;

use std::{fmt::Display, path::Path};

use coordinator_engine::scenario::{Link, Scenario};
use coordinator_saga::Settings;
use coordinator_workflow::Bounds;

use crate::{
    answer::{Answer, Problem},
    args::saga as args,
    base_url::BaseUrl,
    shell::{PYTHON, file_argument},
};
pub(crate) use check::{
    one as check_file,
    several::{check as check_all, entries},
};

/// The number of names that an error message suggests.
const MAX_SUGGESTIONS: usize = 20;

/// Runs a `saga` subcommand.
pub(crate) fn saga(command: &args::Saga, base: &BaseUrl) -> Result<Answer, Problem> {
    match command {
        args::Saga::Check(args) => check::check(args, base),
        args::Saga::Fix(args) => fix::fix(args),
        args::Saga::Run(args) => run::run(args, base),
        args::Saga::New(args) => new::new(args),
    }
}

impl From<&args::Bounds> for Settings {
    fn from(args: &args::Bounds) -> Self {
        let mut settings = Self::from(Bounds {
            steps: args.step_failures,
            compensations: args.compensation_failures,
            bytes: u64::from(args.memory()) << 20,
        });
        (settings.outage, settings.strict) = (!args.no_outage, args.strict);
        settings
    }
}

/// Returns the URL of a run, or `None` if the run is too long for one.
fn link(scenario: Scenario, base: &BaseUrl) -> Option<String> {
    Link::new(scenario).shareable().map(|address| base.join(&address))
}

/// Returns the command line that checks a file, if its extension is that of Python or JavaScript.
fn code_command(file: &str) -> Option<String> {
    let interpreter = match Path::new(file).extension()?.to_str()? {
        "py" => PYTHON,
        "js" | "mjs" | "cjs" | "ts" | "mts" | "cts" => "node",
        _ => return None,
    };
    Some(format!("coordinator saga check --exec -- {interpreter} {}", file_argument(file)))
}

/// Creates an error whose message may contain names from the user's file.
fn problem(message: impl Display) -> Problem {
    Problem::new(text::plain(&message.to_string()))
}

/// Returns the error for a name that is not among the known ones.
fn unknown<'a>(noun: &str, name: &str, known: impl Iterator<Item = &'a str>) -> Problem {
    let mut known: Vec<&str> = known.collect();
    if known.len() > MAX_SUGGESTIONS {
        known.truncate(MAX_SUGGESTIONS);
        known.push("…");
    }
    problem(match known.join(", ").as_str() {
        "" => format!("unknown {noun} `{name}`; the workflow has none"),
        known => format!("unknown {noun} `{name}`; expected one of {known}"),
    })
}
