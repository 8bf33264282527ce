//! The command-line interface to the simulator and the model checker.
//!
//! Each command returns an [`Answer`] or a [`Problem`]. Only [`answer`] and [`progress`] print output, and
//! [`answer::Status`] lists the exit statuses.

mod answer;
mod args;
mod assertions;
mod base_url;
mod batch;
mod check;
mod child;
mod compare;
mod completions;
mod cost;
mod design;
mod explain;
mod export;
mod help;
mod input;
mod lab;
mod list;
mod output;
mod presentation;
mod program;
mod progress;
mod revealed;
mod rules;
mod run;
mod saga;
mod search;
mod several;
mod shell;
mod shrink;
mod signals;
mod spec;
#[cfg(feature = "stateright")]
mod stateright;
mod table;
mod usage;
mod verdict;
#[cfg(feature = "stateright")]
mod worlds;

use std::{env, process::ExitCode};

use clap::{CommandFactory, FromArgMatches};

use answer::{Answer, Problem};
use args::{Args, Command, Given, program::Program};
use base_url::BaseUrl;
use presentation::Presentation;

fn main() -> ExitCode {
    let (args, given) = match parse() {
        Ok(parsed) => parsed,
        Err(error) if error.use_stderr() => {
            return Presentation::of_invalid_usage().print_error(&usage::problem(&error));
        }
        Err(help) => {
            // Printing fails if standard output is closed, in which case nobody is reading the help.
            let _ = help.print();
            return ExitCode::SUCCESS;
        }
    };

    let presentation = Presentation::new(&args, &given);
    let status = BaseUrl::new(args.base_url.as_deref()).and_then(|base| {
        let base = base.with_links(presentation.links);
        let answer = progress::during(|| execute(&args, &given, &base))?;
        Ok(presentation.print(answer, &base))
    });
    status.unwrap_or_else(|problem| {
        // Every error passes here, including those that come before the grader starts.
        if let Command::Program(Program::Check(check)) = &args.command {
            program::record_error(check, &problem);
        }
        presentation.print_error(&problem)
    })
}

fn parse() -> Result<(Args, Given), clap::Error> {
    let mut root = args::allow_negative(Args::command());
    let matches = root.try_get_matches_from_mut(env::args_os())?;
    Ok((Args::from_arg_matches(&matches)?, Given::new(&root, &matches)))
}

fn execute(args: &Args, given: &Given, base: &BaseUrl) -> Result<Answer, Problem> {
    match &args.command {
        Command::List(args) => Ok(list::list(args)),
        Command::Run(args) => run::run(args, base),
        Command::Explain(args) => explain::explain(args, base),
        Command::Rules(args) => rules::rules(args),
        Command::CrashMap(args) => explain::crash_map(args),
        Command::Compare(args) => compare::compare(args, base),
        Command::Batch(args) => batch::batch(args, base),
        Command::Cost(args) => cost::cost(args, base),
        Command::Export(args) => export::export(args, base),
        Command::Check(args) => check::check(args, given, base),
        Command::Shrink(args) => shrink::shrink(args, base),
        Command::Table(args) => table::table(args, base),
        Command::Spec(args) => spec::spec(args),
        Command::Lab(command) => lab::lab(command, base),
        Command::Program(command) => program::program(command, given, base),
        Command::Saga(command) => saga::saga(command, base),
        Command::Design(command) => design::design(command, base),
        Command::Completions { shell } => Ok(completions::completions(*shell)),
    }
}
