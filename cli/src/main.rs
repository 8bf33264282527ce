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
mod dispatch;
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
mod run;
mod saga;
mod shell;
mod shrink;
mod spec;
#[cfg(feature = "stateright")]
mod stateright;
mod table;
mod verdict;
#[cfg(feature = "stateright")]
mod worlds;

use std::{env, process::ExitCode};

use clap::{CommandFactory, FromArgMatches, error::ErrorKind};

use answer::{Answer, Problem};
use args::{Args, Command};
use base_url::BaseUrl;
use presentation::Presentation;

fn main() -> ExitCode {
    let words = match dispatch::command_line(presentation::join_links(env::args_os())) {
        Ok(words) => words,
        Err(problem) => return Presentation::of_invalid_usage().refuse(&problem),
    };
    let matches = help::command().try_get_matches_from(words);
    let parsed = matches.and_then(|matches| Ok((Args::from_arg_matches(&matches)?, matches)));
    let (args, matches) = match parsed {
        Ok(parsed) => parsed,
        Err(usage) => return help_or_error(&usage),
    };

    let presentation = Presentation::new(&matches, args.links);
    let given = BaseUrl::new(args.base_url.as_deref()).and_then(|base| {
        let base = base.with_links(presentation.links);
        Ok(presentation.give(execute(&args, &base)?, &base))
    });
    given.unwrap_or_else(|problem| presentation.refuse(&problem))
}

fn execute(args: &Args, base: &BaseUrl) -> Result<Answer, Problem> {
    match &args.command {
        Command::List(args) => Ok(list::list(args)),
        Command::Run(args) => run::run(args, base),
        Command::Explain(args) => explain::explain(args, base),
        Command::CrashMap(args) => explain::crash_map(args),
        Command::Compare(args) => compare::compare(args, base),
        Command::Batch(args) => batch::batch(args, base),
        Command::Cost(args) => cost::cost(args, base),
        Command::Export(args) => export::export(args, base),
        Command::Check(args) => check::check(args, base),
        Command::Shrink(args) => shrink::shrink(args, base),
        Command::Table(args) => table::table(args, base),
        Command::Spec(args) => spec::spec(args),
        Command::Lab(command) => lab::lab(command, base),
        Command::Program(command) => program::program(command, base),
        Command::Saga(command) => saga::saga(command, base),
        Command::Design(command) => design::design(command, base),
        Command::Completions { shell } => Ok(completions::completions(*shell)),
    }
}

/// Prints the requested help or a usage error.
fn help_or_error(usage: &clap::Error) -> ExitCode {
    if !usage.use_stderr() {
        // Printing fails if standard output is closed, in which case nobody is reading the help.
        let _ = usage.print();
        return ExitCode::SUCCESS;
    }
    if usage.kind() == ErrorKind::DisplayHelpOnMissingArgumentOrSubcommand {
        let commands = Args::command();
        let names: Vec<&str> = commands.get_subcommands().map(clap::Command::get_name).collect();
        let missing =
            format!("missing command; expected one of {}; see `--help`", names.join(", "));
        return answer::refuse(&Problem::new(missing).to_string());
    }
    // Keep only the first paragraph, which states the error. The tips and usage that follow are also in `--help`.
    let text = usage.render().to_string();
    let wrong = text.strip_prefix("error: ").unwrap_or(&text);
    let wrong = wrong.lines().take_while(|line| !line.is_empty()).map(str::trim);
    let sentence = wrong.collect::<Vec<_>>().join(" ");
    Presentation::of_invalid_usage().refuse(&Problem::new(format_args!("{sentence}; see `--help`")))
}
