//! The command-line arguments and their help text.

mod conflicts;
pub(crate) mod design;
pub(crate) mod explain;
pub(crate) mod lab;
mod numbers;
mod options;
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
use coordinator_core::{
    export::Format,
    protocol::Convention,
    scenario::{Latency, Slow},
};

use numbers::{number, seeds};
use participants::Participants;
use script::StoreScript;

const EXIT_STATUS: &str = "\
Exit status: 0 on success, 1 if a property is violated, 2 for invalid input (explained on standard error).";

/// The exit statuses of commands that search.
const SEARCH_STATUS: &str = "\
Exit status: 0 on success, 1 if a property is violated, 2 for invalid input (explained on standard error), 3 if a \
search is inconclusive.";

/// The exit statuses of commands that search but do not fail on a violation.
const SURVEY_STATUS: &str = "\
Exit status: 0 on success, 2 for invalid input (explained on standard error), 3 if a search is inconclusive.";

/// The exit statuses of commands that do not check properties.
const FINE_OR_BAD: &str =
    "Exit status: 0 on success, 2 for invalid input (explained on standard error).";

const SCENARIO: &str = "\
SCENARIO is one of
  a link          https://…/#/play/…, or just #/play/…; quote it to protect the # from the shell
  a bare code     the part of a link after #/play/
  a library name  2pc-commit, or 2pc-commit@5 to stop at step 5 (see `coordinator list`)
  a file          run.json, run.txt, 2pc.lab, ./run, or - for standard input";

/// Continues [`SCENARIO`] for the commands that also accept a protocol.
const PROTOCOL: &str = "
  a protocol      2pc, 2pc-pa, paxos-commit; a library run with the same name takes precedence

--participants removes the last participants of a run, or adds participants that vote YES.";

/// The help text for the expressions of `--assert`.
const ASSERT: &str = "\
EXPR is a condition on the run. Examples: blocked(p1, p2) and not up(C), messages <= 4N, violated(AC1), \
decided(commit) by p2, state(p1) = READY, in_doubt, locks, knows, at end, not ever down(C), forced_writes(C) = 1. \
With --assert, the exit status ignores the verdict: it is 0 if every assertion holds and 1 otherwise. The output \
names the first condition that fails and the step where it fails.";

const RUN: &str = "\
The verdict normally describes the end of the run. If the link or name selects a step, the verdict describes that step \
instead. --until overrides both. EVENT is a line of a scenario file, such as 'just before C\u{27}s 1st log write: \
crash C' or 'at tick 200: recover C'. Adding an event discards the step selected by the link.

JSON: protocol, steps, story (array of {tick, sentence, events}, where events has one sentence per event), \
decisions (object: process -> commit, abort or undecided, in the order of the run), blocked (array of processes), \
properties (array of {id, holds, ruling, why}; holds is false only for a violated property; ruling is holds, \
violated, pending or not applicable), measures {convention, messages, delays, forced_writes, write_delays, lost, \
duplicated, repeated, blocked_ticks, semantic_lock_ticks}, link (opens the run at the evaluated step); with \
--assert also assertions (array of {expression, sentence, holds, failed (null, or the first part that fails) and \
step (null, or where it fails)}).";

const COMPARE: &str = "\
RUN is a SCENARIO or the id of a protocol or variant (2pc, 3pc, paxos-commit: see `coordinator list`). If an id \
names both a library run and a protocol, the protocol is used. A protocol takes its participants, votes, timing and faults from the first \
SCENARIO. Other runs keep their own faults unless --faults-of is given.

  coordinator compare 2pc-coordinator-crash 3pc paxos-commit
  coordinator compare checkout checkout-2pc --faults-of checkout-2pc-payment-down

Faults are matched by role: a coordinator crash in one protocol becomes a leader crash in another. If a fault does \
not occur, the output explains why. Complete runs are compared, even if a link selects a step. A + marks a duration \
that is still growing when the run ends.

JSON: runs (array of {protocol, name, faults (array of {words, step (null if it does not happen), why (null if it \
does)}), link}); measures (array of {id, name, differs, values (array of {text, number (null for text)}, one per \
run)}, those that differ first); divergence (null, or what each run does at the first difference after its last \
fault: array of {step, tick, sentence}, one per run).";

const BATCH: &str = "\
RUN is a SCENARIO, or the id of a protocol or variant (with 3 participants). Random faults are added to each run's \
own faults, using the same seeds for every run.

  coordinator batch 2pc 3pc paxos-commit --crash 50 --seeds 0..10000
  coordinator batch 3pc --latency 'exponential 20' --crash 100 --recover-after 300 --search

The seed determines the latencies and random faults, so any run can be reproduced from a link. Costs are shown as \
median / 99th percentile (minimum to maximum).

JSON: seeds {from, to}; latency, loss, crash, recover_after; runs (array of {protocol, name, latency, runs, endings \
(array of {ending: commit, abort, partly or open, runs, seed, link}), blocked (null, or {runs, seed, link}), \
violated (array of {property, runs, seed, link}), costs (array of {id, name, runs, median, p99, least, greatest}), \
search (null, or as in `coordinator check`)}); seed is the lowest matching seed, and link opens its run. CSV: run, \
measure, value, runs, a line for each value of each cost.";

const COST: &str = "\
JSON: protocol, participants, faults (the number of crashes tolerated; null if not configurable), no_votes, \
read_only, fail_at, colocated, convention (id, name, about), measured and formula {messages, delays, forced_writes, \
write_delays}, expression and substituted (the formulas of the same quantities, as written and with the values \
substituted), remark, link. A formula is null if there is none for the run.";

const LIST: &str = "\
Search by symptom or question, with the words in any order: `coordinator list in-doubt locks after failover`.

JSON: scenarios (array of {id, aliases, group, title, watch_for}) and protocols (array of {id, name}; empty when \
searching): `coordinator list --json | jq -r '.scenarios[].id'`.";

const EXPORT: &str = "\
The complete run is exported, even if the link selects a step. If an intervention has no effect, the json format \
prints a warning and still writes the file so that you can fix the intervention. The other formats report an error.

The tla format exports the protocol, its participants and their votes. It omits interventions because TLC explores \
every schedule. With --output x.tla, the module is named x and its configuration is written to x.cfg. Otherwise, \
the configuration follows the module as a comment.";

const INFO: &str = "\
SPECIFICATION is one of Gray and Lamport's TLA+ modules: TCommit, TwoPhase or PaxosCommit. The command checks the \
TCConsistent invariant in every reachable state, and prints a shortest counterexample if there is one. A search \
that reaches the memory limit is inconclusive and prints only the reason, on standard error.

JSON: specification, resource_managers, acceptors and max_ballot (null except for PaxosCommit), symmetry, distinct, \
transitions, depth (both as TLC counts them; TLC adds the initial state to the transitions), seconds, \
bytes_per_state, holds, counterexample (null, or an array of {action, state}, where the first action is null).";

/// Simulates, checks and exports distributed transaction scenarios.
#[derive(Debug, Parser)]
#[command(name = "coordinator", version, after_help = SEARCH_STATUS)]
pub(crate) struct Args {
    #[command(subcommand)]
    pub(crate) command: Command,
    /// The URL of a Coordinator site, to print clickable links. Defaults to `COORDINATOR_BASE_URL`.
    #[arg(long, global = true, value_name = "URL", display_order = 100)]
    pub(crate) base_url: Option<String>,
}

/// A subcommand.
#[derive(Debug, Subcommand)]
pub(crate) enum Command {
    /// Lists the library runs and protocols, or searches the library.
    List(List),
    /// Simulates a run and prints its steps, verdict and costs.
    Run(Run),
    /// Compares the outcomes and costs of two to four runs, and shows where they diverge.
    Compare(Compare),
    /// Repeats a run with many random seeds and reports how often it commits, blocks or violates a property.
    Batch(Batch),
    /// Measures a failure-free run and compares its costs with the formulas.
    Cost(Cost),
    /// Exports a run for use in other tools.
    Export(Export),
    /// Explains a run: its outcome, the cause, and its steps in a few sentences.
    Explain(explain::Explain),
    /// Shows the outcome of crashing a process after each step of a run.
    CrashMap(explain::CrashMap),
    /// Searches every schedule of a protocol or a run, within a fault budget.
    Check(search::Check),
    /// Minimises a run to the fewest faults that produce the same outcome.
    Shrink(search::Shrink),
    /// Checks whether each protocol is safe, and whether it can block, under each class of faults.
    Table(search::Table),
    /// Checks every reachable state of a published specification.
    Spec(Spec),
    /// Checks, runs and formats your own protocols, written in the Lab language.
    #[command(subcommand, arg_required_else_help = false)]
    Lab(lab::Lab),
    /// Checks and runs your own protocols, written in Python, JavaScript or any other language.
    #[command(subcommand, arg_required_else_help = false)]
    Program(program::Program),
    /// Checks and runs your own sagas: saga files, AWS Step Functions, Seata, Temporal, Python and JavaScript.
    #[command(subcommand, arg_required_else_help = false)]
    Saga(saga::Saga),
    /// Checks your own service designs, such as an outbox, an idempotency key or a webhook.
    #[command(subcommand, arg_required_else_help = false)]
    Design(design::Design),
    /// Prints a completion script for a shell.
    #[command(
        after_help = "For Bash, add this to ~/.bashrc: eval \"$(coordinator completions bash)\""
    )]
    Completions {
        /// The shell that will load the script.
        #[arg(ignore_case = true)]
        shell: clap_complete::Shell,
    },
}

#[derive(Debug, Arguments)]
#[command(after_help = LIST)]
pub(crate) struct List {
    /// Search terms, such as a symptom, a question or a name. The best matches are listed first.
    pub(crate) words: Vec<String>,
    /// Prints JSON.
    #[arg(long)]
    pub(crate) json: bool,
}

#[derive(Debug, Arguments)]
#[command(allow_negative_numbers = true, after_help = format!("{SCENARIO}{PROTOCOL}\n\n{ASSERT}\n\n{RUN}\n\n{EXIT_STATUS}"))]
pub(crate) struct Run {
    /// A link, a bare code, a library name, a file or a protocol.
    pub(crate) scenario: String,
    #[command(flatten)]
    pub(crate) participants: Participants,
    #[command(flatten)]
    pub(crate) script: StoreScript,
    /// Injects a fault, written as `trigger: fault`. Can be repeated.
    #[arg(long, value_name = "EVENT")]
    pub(crate) with: Vec<String>,
    #[command(flatten)]
    pub(crate) judging: Judging,
}

/// Where a run is judged, and by what.
#[derive(Debug, Arguments)]
pub(crate) struct Judging {
    /// Evaluates the run after this many steps.
    #[arg(long, value_name = "STEP", value_parser = number)]
    pub(crate) until: Option<u32>,
    /// The convention for counting costs. Defaults to the link's convention, or rstar.
    #[arg(long, value_parser = convention(), ignore_case = true)]
    pub(crate) convention: Option<Convention>,
    /// Asserts that a condition holds at the evaluated step. Can be repeated.
    #[arg(long, value_name = "EXPR")]
    pub(crate) assert: Vec<String>,
    /// Prints JSON.
    #[arg(long)]
    pub(crate) json: bool,
}

#[derive(Debug, Arguments)]
#[command(after_help = format!("{SCENARIO}\n\n{COMPARE}\n\n{EXIT_STATUS}"))]
pub(crate) struct Compare {
    /// Two to four runs: links, codes, library names, files, or protocols.
    #[arg(required = true, value_name = "RUN")]
    pub(crate) runs: Vec<String>,
    /// Replaces the faults of every run with the faults of this one.
    #[arg(long, value_name = "RUN")]
    pub(crate) faults_of: Option<String>,
    /// The convention for counting costs.
    #[arg(long, default_value = "rstar", value_parser = convention(), ignore_case = true)]
    pub(crate) convention: Convention,
    /// Prints JSON.
    #[arg(long)]
    pub(crate) json: bool,
}

#[derive(Debug, Arguments)]
#[command(after_help = format!("{SCENARIO}\n\n{BATCH}\n\n{SEARCH_STATUS}"))]
pub(crate) struct Batch {
    /// One to four runs: links, codes, library names, files, or protocols.
    #[arg(required = true, value_name = "RUN")]
    pub(crate) runs: Vec<String>,
    /// The range of seeds, excluding the upper bound.
    #[arg(long, value_name = "FROM..TO", default_value = "0..1000", value_parser = seeds)]
    pub(crate) seeds: Range<u32>,
    /// The message latency: `10`, `5 to 15` or `exponential 10`. Defaults to the run's setting.
    #[arg(long, value_name = "TICKS")]
    pub(crate) latency: Option<Latency>,
    /// Slows down one participant, as in `participant 2, 10 times`. Defaults to the run's setting.
    #[arg(long, value_name = "PARTICIPANT")]
    pub(crate) slow: Option<Slow>,
    /// The loss rate, per 1000 messages between machines.
    #[arg(long, value_name = "K", default_value = "0")]
    pub(crate) loss: u16,
    /// The crash rate, per 1000 processes.
    #[arg(long, value_name = "K", default_value = "0")]
    pub(crate) crash: u16,
    /// Restarts a randomly crashed process after this many ticks. By default, it stays down.
    #[arg(long, value_name = "TICKS", value_parser = number)]
    pub(crate) recover_after: Option<u32>,
    /// Also searches every schedule, allowing one of each enabled kind of random fault.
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
#[command(allow_negative_numbers = true, after_help = format!("{COST}\n\n{FINE_OR_BAD}"))]
pub(crate) struct Cost {
    /// A protocol or variant: 2pc, 2pc-pa, 2pc-pc (see `coordinator list`).
    pub(crate) protocol: String,
    /// The number of participants.
    #[arg(long, value_name = "N", default_value = "3", value_parser = number)]
    pub(crate) participants: u32,
    /// The number of crashes to tolerate, for protocols where this is configurable.
    #[arg(long, value_name = "F", value_parser = number)]
    pub(crate) faults: Option<u32>,
    /// Makes this many participants vote NO, starting from the last.
    #[arg(long, value_name = "K", default_value = "0", value_parser = number)]
    pub(crate) no_votes: u32,
    /// Makes this many participants read-only. They come just before those that vote NO.
    #[arg(long, value_name = "R", default_value = "0", value_parser = number)]
    pub(crate) read_only: u32,
    /// The participant or saga step that refuses its work, numbered from 1.
    #[arg(long, value_name = "K", value_parser = number)]
    pub(crate) fail_at: Option<u32>,
    /// Places processes on shared machines where the convention allows it.
    #[arg(long)]
    pub(crate) colocated: bool,
    /// The convention that determines which run is measured and how its costs are counted.
    #[arg(long, default_value = "rstar", value_parser = convention(), ignore_case = true)]
    pub(crate) convention: Convention,
    /// Prints JSON.
    #[arg(long)]
    pub(crate) json: bool,
}

#[derive(Debug, Arguments)]
#[command(after_help = format!("{SCENARIO}\n\n{EXPORT}\n\n{FINE_OR_BAD}"))]
pub(crate) struct Export {
    /// A link, a bare code, a library name or a file.
    pub(crate) scenario: String,
    /// The output format.
    #[arg(long, value_parser = file_format(), ignore_case = true)]
    pub(crate) format: FileFormat,
    /// Writes to this file instead of standard output, overwriting it if it exists.
    #[arg(long, value_name = "FILE")]
    pub(crate) output: Option<PathBuf>,
}

#[derive(Debug, Arguments)]
#[command(allow_negative_numbers = true, after_help = format!("{INFO}\n\n{SEARCH_STATUS}"))]
pub(crate) struct Spec {
    /// `TCommit`, `TwoPhase` or `PaxosCommit`.
    pub(crate) specification: String,
    /// The number of resource managers. Defaults to the published value: 3, or 2 for `PaxosCommit`.
    #[arg(long, value_name = "N", value_parser = number)]
    pub(crate) resource_managers: Option<u32>,
    /// The number of acceptors for `PaxosCommit`. Defaults to 3.
    #[arg(long, value_name = "A", value_parser = number)]
    pub(crate) acceptors: Option<u32>,
    /// The highest ballot for `PaxosCommit`. Defaults to 1.
    #[arg(long, value_name = "B", value_parser = number)]
    pub(crate) max_ballot: Option<u32>,
    /// Merges states that differ only in the names of resource managers and acceptors.
    #[arg(long)]
    pub(crate) symmetry: bool,
    /// The memory limit for the search, in MiB.
    #[arg(long, value_name = "MIB", default_value = "2048", value_parser = number)]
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
