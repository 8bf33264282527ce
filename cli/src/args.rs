//! The command-line arguments and their descriptions. [`crate::help`] adds the rest of the help.

pub(crate) mod check;
mod conflicts;
pub(crate) mod design;
pub(crate) mod explain;
mod faults;
mod folders;
mod given;
mod heading;
pub(crate) mod lab;
mod numbers;
mod participants;
pub(crate) mod program;
pub(crate) mod saga;
mod script;
pub(crate) mod search;

use std::{ops::Range, path::PathBuf};

use clap::{
    Args as Arguments, Parser, Subcommand,
    builder::{PossibleValue, PossibleValuesParser, TypedValueParser},
};
use coordinator_engine::scenario::{Latency, MAX_TICK, Slow};
use coordinator_explain::export::Format;
use coordinator_protocols::protocol::Convention;

use crate::help::{self, Topic, text};
use faults::Faults;
pub(crate) use given::Given;
pub(crate) use numbers::allow_negative;
pub(crate) use participants::Participants;
use script::StoreScript;

/// Checks, explains and simulates distributed transactions.
#[derive(Debug, Parser)]
#[command(name = "coordinator", version, max_term_width = help::MAX_WIDTH)]
#[command(topic(text!("coordinator"), "cli"))]
pub(crate) struct Args {
    #[command(subcommand)]
    pub(crate) command: Command,
    /// The URL of a Coordinator site, to print clickable links. Defaults to `COORDINATOR_BASE_URL`.
    #[arg(long, global = true, value_name = "URL", display_order = 100, hide_short_help = true)]
    pub(crate) base_url: Option<String>,
    /// Prints long links in a terminal too. Redirected output has them unless WHEN is `never`.
    #[arg(long, global = true, value_name = "WHEN", value_enum, display_order = 101)]
    #[arg(num_args = 0..=1, require_equals = true, default_value = "auto", default_missing_value = "always")]
    #[arg(hide_short_help = true)]
    pub(crate) links: Links,
}

/// The values of `--links`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, clap::ValueEnum)]
pub(crate) enum Links {
    Auto,
    Always,
    Never,
}

/// A subcommand. The help lists them in this order, and a newcomer needs the first ones most.
#[derive(Debug, Subcommand)]
pub(crate) enum Command {
    /// Checks every schedule of protocols, designs or sagas.
    #[command(topic(text!("check"), "cli#search-every-schedule"))]
    Check(check::Check),
    /// Explains the outcome of a run, its cause and its fix.
    #[command(topic(text!("explain"), "cli#explain-a-run"))]
    Explain(explain::Explain),
    /// Simulates a run and prints its steps, verdict and costs.
    #[command(topic(text!("run"), "cli#find-and-play-runs"))]
    Run(Run),
    /// Prints the rules of a protocol, and those that fire in a run.
    #[command(topic(text!("rules"), "cli#read-the-rules"))]
    Rules(explain::Rules),
    /// Lists the library runs and protocols, or searches the library.
    #[command(topic(text!("list"), "cli#find-and-play-runs"))]
    List(List),
    /// Checks, fixes and runs your sagas, as definitions or as code.
    #[command(subcommand, arg_required_else_help = false)]
    #[command(topic(text!("saga"), "sagas"))]
    Saga(saga::Saga),
    /// Checks your service designs, such as an outbox or a webhook.
    #[command(subcommand, arg_required_else_help = false)]
    #[command(topic(text!("design"), "designs"))]
    Design(design::Design),
    /// Checks, runs and formats your protocols in the Lab language.
    #[command(subcommand, arg_required_else_help = false)]
    #[command(topic(text!("lab"), "cli#write-your-own-protocol"))]
    Lab(lab::Lab),
    /// Checks and runs your protocols in Python or another language.
    #[command(subcommand, arg_required_else_help = false)]
    #[command(topic(text!("program"), "programs"))]
    Program(program::Program),
    /// Compares the outcomes and costs of two to four runs.
    #[command(topic(text!("compare"), "cli#compare-protocols-and-costs"))]
    Compare(Compare),
    /// Compares the costs of a failure-free run with the formulas.
    #[command(topic(text!("cost"), "cli#compare-protocols-and-costs"))]
    Cost(Cost),
    /// Repeats a run with many random seeds and counts the outcomes.
    #[command(topic(text!("batch"), "cli#compare-protocols-and-costs"))]
    Batch(Batch),
    /// Shows the outcome of crashing a process after each step.
    #[command(topic(text!("crash-map"), "cli#explain-a-run"))]
    CrashMap(explain::CrashMap),
    /// Minimises a run to the fewest faults with the same outcome.
    #[command(topic(text!("shrink"), "cli#search-every-schedule"))]
    Shrink(search::Shrink),
    /// Exports a run as a diagram, a test, SQL or TLA+.
    #[command(topic(text!("export"), "cli#export"))]
    Export(Export),
    /// Checks each built-in protocol under each class of faults.
    #[command(topic(text!("table"), "cli#search-every-schedule"))]
    Table(search::Table),
    /// Checks every reachable state of a published specification.
    #[command(topic(text!("spec"), "cli#search-every-schedule"))]
    Spec(Spec),
    /// Prints a completion script for a shell.
    #[command(topic(text!("completions"), "cli#shell-completions"))]
    Completions {
        /// The shell that will load the script.
        #[arg(ignore_case = true)]
        shell: clap_complete::Shell,
    },
}

#[derive(Debug, Arguments)]
pub(crate) struct List {
    /// Search terms, such as a symptom, a question or a name.
    pub(crate) words: Vec<String>,
    /// Prints JSON.
    #[arg(long)]
    pub(crate) json: bool,
}

#[derive(Debug, Arguments)]
pub(crate) struct Run {
    /// A link, a bare code, a library name, a file or a protocol: 2pc, 2pc-pa, 2pc-pc, xa, 3pc,
    /// paxos-commit, saga-orchestrated, saga-choreographed.
    pub(crate) scenario: String,
    #[command(flatten)]
    pub(crate) participants: Participants,
    #[command(flatten)]
    pub(crate) script: StoreScript,
    #[command(flatten)]
    pub(crate) faults: Faults,
    #[command(flatten)]
    pub(crate) judging: Judging,
}

/// Where a run is judged, and by what.
#[derive(Debug, Arguments)]
pub(crate) struct Judging {
    /// Evaluates the run after this many steps.
    #[arg(long, value_name = "STEP")]
    #[arg(value_parser = numbers::dependent::<u32>("of steps from 0 to the length of the run"))]
    pub(crate) until: Option<u32>,
    /// The convention for counting costs.
    ///
    /// Defaults to the link's convention, or rstar.
    #[arg(long, value_parser = convention(), ignore_case = true)]
    pub(crate) convention: Option<Convention>,
    /// Asserts that a condition holds.
    ///
    /// The condition is tested at the evaluated step. Can be repeated.
    #[arg(long, value_name = "EXPR")]
    pub(crate) assert: Vec<String>,
    /// Prints JSON.
    #[arg(long)]
    pub(crate) json: bool,
}

#[derive(Debug, Arguments)]
pub(crate) struct Compare {
    /// Two to four runs: links, codes, library names, files, or protocols.
    #[arg(required = true, value_name = "RUN")]
    pub(crate) runs: Vec<String>,
    /// Replaces the faults of every run with the faults of this one.
    #[arg(long, value_name = "RUN")]
    pub(crate) faults_of: Option<String>,
    #[command(flatten)]
    pub(crate) faults: Faults,
    /// The convention for counting costs.
    #[arg(long, default_value = "rstar", value_parser = convention(), ignore_case = true)]
    pub(crate) convention: Convention,
    /// Prints JSON.
    #[arg(long)]
    pub(crate) json: bool,
}

#[derive(Debug, Arguments)]
#[expect(clippy::struct_excessive_bools, reason = "each is a flag")]
pub(crate) struct Batch {
    /// One to four runs: links, codes, library names, files, or protocols.
    #[arg(required = true, value_name = "RUN")]
    pub(crate) runs: Vec<String>,
    /// The range of seeds, excluding the upper bound.
    #[arg(long, value_name = "FROM..TO", default_value = "0..1000", value_parser = numbers::seeds)]
    pub(crate) seeds: Range<u32>,
    /// The latency: `10`, `5 to 15` or `exponential 10`.
    ///
    /// Defaults to the run's setting.
    #[arg(long, value_name = "TICKS")]
    pub(crate) latency: Option<Latency>,
    /// Slows down one participant, as in `participant 2, 10 times`. Defaults to the run's setting.
    #[arg(long, value_name = "PARTICIPANT", hide_short_help = true)]
    pub(crate) slow: Option<Slow>,
    /// The loss rate, per 1000 messages between machines.
    #[arg(long, value_name = "K", default_value = "0", help_heading = heading::FAULTS)]
    #[arg(value_parser = numbers::rate("messages"))]
    pub(crate) loss: u16,
    /// The crash rate, per 1000 processes.
    #[arg(long, value_name = "K", default_value = "0", help_heading = heading::FAULTS)]
    #[arg(value_parser = numbers::rate("processes or machines"))]
    pub(crate) crash: u16,
    /// Applies the crash rate to machines instead of processes.
    ///
    /// Otherwise, a machine with two processes crashes about twice as often.
    #[arg(long, help_heading = heading::FAULTS)]
    pub(crate) per_machine: bool,
    /// The partition rate, per 1000 runs.
    ///
    /// A partition cuts one machine off from all others, and never heals.
    #[arg(long, value_name = "K", default_value = "0", help_heading = heading::FAULTS)]
    #[arg(value_parser = numbers::rate("runs"))]
    pub(crate) partition: u16,
    /// Restarts a crashed process after this many ticks.
    ///
    /// Applies to random crashes. By default, the process stays down.
    #[arg(long, value_name = "TICKS", help_heading = heading::FAULTS)]
    #[arg(value_parser = numbers::within("ticks", 1..=MAX_TICK))]
    pub(crate) recover_after: Option<u32>,
    /// Also searches every schedule.
    ///
    /// The search allows one fault of each kind that is enabled at random.
    #[arg(long)]
    pub(crate) search: bool,
    /// The convention for counting costs.
    #[arg(long, default_value = "rstar", value_parser = convention(), ignore_case = true)]
    pub(crate) convention: Convention,
    /// Prints JSON.
    #[arg(long)]
    pub(crate) json: bool,
    /// Prints comma-separated values.
    #[arg(long, conflicts_with = "json")]
    pub(crate) csv: bool,
}

#[derive(Debug, Arguments)]
pub(crate) struct Cost {
    /// A protocol or variant: 2pc, 2pc-pa, 2pc-pc (see `coordinator list`).
    pub(crate) protocol: String,
    /// The number of participants.
    #[arg(long, value_name = "N", default_value = "3")]
    #[arg(help_heading = heading::SCENARIO)]
    #[arg(value_parser = numbers::participants())]
    pub(crate) participants: u32,
    /// The number of crashes to tolerate, if configurable.
    #[arg(long, value_name = "F", help_heading = heading::SCENARIO)]
    #[arg(value_parser = numbers::dependent::<u32>("of crashes from 0 to the protocol's limit, which is 4 for Paxos Commit"))]
    pub(crate) faults: Option<u32>,
    /// Makes the last K participants vote NO.
    #[arg(long, value_name = "K", default_value = "0")]
    #[arg(help_heading = heading::SCENARIO)]
    #[arg(value_parser = numbers::dependent::<u32>("of participants from 0 to --participants"))]
    pub(crate) no_votes: u32,
    /// Makes R participants read-only.
    ///
    /// They come just before those that vote NO.
    #[arg(long, value_name = "R", default_value = "0")]
    #[arg(help_heading = heading::SCENARIO)]
    #[arg(value_parser = numbers::dependent::<u32>("of participants from 0 to --participants"))]
    pub(crate) read_only: u32,
    /// The participant or saga step that refuses its work, numbered from 1.
    #[arg(long, value_name = "K", help_heading = heading::SCENARIO)]
    #[arg(value_parser = numbers::dependent::<u32>("from 1 to --participants"))]
    pub(crate) fail_at: Option<u32>,
    /// Places processes on shared machines where the convention allows it.
    #[arg(long, help_heading = heading::SCENARIO, hide_short_help = true)]
    pub(crate) colocated: bool,
    /// The convention for counting costs.
    ///
    /// It also determines which run is measured.
    #[arg(long, default_value = "rstar", value_parser = convention(), ignore_case = true)]
    pub(crate) convention: Convention,
    /// Prints JSON.
    #[arg(long)]
    pub(crate) json: bool,
}

#[derive(Debug, Arguments)]
pub(crate) struct Export {
    /// A link, a bare code, a library name or a file.
    pub(crate) scenario: String,
    /// The output format.
    #[arg(long, value_parser = file_format(), ignore_case = true)]
    pub(crate) format: FileFormat,
    /// Writes to this file, and overwrites it if it exists.
    #[arg(long, value_name = "FILE")]
    pub(crate) output: Option<PathBuf>,
}

#[derive(Debug, Arguments)]
pub(crate) struct Spec {
    /// `TCommit`, `TwoPhase` or `PaxosCommit`.
    pub(crate) specification: String,
    /// The number of resource managers.
    ///
    /// Defaults to the published value: 3, or 2 for `PaxosCommit`.
    #[arg(long, value_name = "N")]
    #[arg(value_parser = numbers::dependent::<u32>("of resource managers from 1 to 32 (TCommit), 15 (TwoPhase) or 8 (PaxosCommit)"))]
    pub(crate) resource_managers: Option<u32>,
    /// The number of acceptors for `PaxosCommit`.
    ///
    /// Defaults to 3.
    #[arg(long, value_name = "A")]
    #[arg(value_parser = numbers::dependent::<u32>("of acceptors from 1 to 5"))]
    pub(crate) acceptors: Option<u32>,
    /// The highest ballot for `PaxosCommit`.
    ///
    /// Defaults to 1.
    #[arg(long, value_name = "B")]
    #[arg(value_parser = numbers::dependent::<u32>("from 0 to 3"))]
    pub(crate) max_ballot: Option<u32>,
    /// Merges states that differ only in the names of resource managers and acceptors.
    #[arg(long, help_heading = heading::SEARCH, hide_short_help = true)]
    pub(crate) symmetry: bool,
    /// The memory limit for the search, in MiB.
    #[arg(long, value_name = "MIB", default_value = "2048")]
    #[arg(help_heading = heading::SEARCH, hide_short_help = true)]
    #[arg(value_parser = numbers::memory())]
    pub(crate) memory: u32,
    /// Prints JSON.
    #[arg(long)]
    pub(crate) json: bool,
}

/// What `export` writes.
#[derive(Clone, Copy, Debug)]
pub(crate) enum FileFormat {
    /// The run.
    Run(Format),
    /// A store's run as statements for `psql` sessions.
    Sql,
    /// The protocol as a TLA+ module, and a configuration for TLC.
    Tla,
}

fn file_format() -> impl TypedValueParser<Value = FileFormat> {
    let runs = Format::ALL.iter().map(|format| format.info());
    let runs = runs.map(|info| PossibleValue::new(info.id).help(info.name));
    let tla = PossibleValue::new("tla").help("TLA+ module of the protocol, with a configuration");
    let sql = PossibleValue::new("sql").help("SQL that repeats a store's run in PostgreSQL");
    PossibleValuesParser::new(runs.chain([sql, tla])).map(|id| match Format::named(&id) {
        Some(format) => FileFormat::Run(format),
        None if id.eq_ignore_ascii_case("sql") => FileFormat::Sql,
        None => FileFormat::Tla,
    })
}

fn convention() -> impl TypedValueParser<Value = Convention> {
    let known = Convention::ALL.map(|it| PossibleValue::new(it.id()).help(it.about()));
    PossibleValuesParser::new(known)
        .try_map(|id| Convention::named(&id).ok_or("unknown counting convention"))
}
