//! What may be said on the command line; its help is the manual.

pub(crate) mod lab;
mod participants;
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

use participants::Participants;

const EXIT_STATUS: &str = "\
Exit status: 0 fine, 1 a property is violated, 2 bad input (one sentence on standard error).";

/// The same for commands that search.
const SEARCH_STATUS: &str = "\
Exit status: 0 fine, 1 a property is violated, 2 bad input (one sentence on standard error), 3 a search is inconclusive.";

/// The same for commands that search but do not fail on a violation.
const SURVEY_STATUS: &str = "\
Exit status: 0 fine, 2 bad input (one sentence on standard error), 3 a search is inconclusive.";

/// The same for commands that do not judge.
const FINE_OR_BAD: &str = "Exit status: 0 fine, 2 bad input (one sentence on standard error).";

const SCENARIO: &str = "\
SCENARIO is one of
  a link          https://…/#/play/…, or from the #/play/ on; quote it, for the sake of the #
  a bare code     what stands behind the #/play/ of a link
  a library name  2pc-commit, x1; 2pc-commit@5 stands at step 5 (see `coordinator list`)
  a file          run.json, run.txt, 2pc.lab, ./run, or - for standard input";

/// Continues [`SCENARIO`] for the commands that also accept a protocol.
const PROTOCOL: &str = "
  a protocol      2pc, 2pc-pa, paxos-commit; if a library run has the same name, it means that run

--participants removes the last participants of a run, or adds participants that vote YES.";

/// What `--assert` takes.
const ASSERT: &str = "\
EXPR is a condition on the run: blocked(p1, p2) and not up(C), messages <= 4N, violated(AC1), \
decided(commit) by p2, state(p1) = READY, in_doubt, locks, knows, at end, not ever down(C), \
forced_writes(C) = 1. With --assert the exit status is 1 if an assertion fails, and 0 if all hold, \
whatever the verdict; the first failing part is named with its step.";

const RUN: &str = "\
A run is judged at its end. If the link or name stands at a step, it is judged after that step, as \
a page that opens it would, and a note says so; --until goes before it. EVENT is a line of a scenario file, for instance \
'just before C\u{27}s 1st log write: crash C' or 'at tick 200: recover C'; with one the run is judged at its end.

JSON: protocol, steps, story (those steps: array of {tick, sentence, events}, events being the same, \
a sentence each), decisions (object: process -> commit, abort or undecided, in the order of \
the run), blocked (array of processes), properties (array of {id, holds, ruling, why}; holds is false \
only for a violated one; ruling is holds, violated, pending or not applicable), measures {convention, messages, delays, forced_writes, write_delays, lost, \
duplicated, repeated, blocked_ticks, semantic_lock_ticks}, link (opens the run where it was judged); with \
--assert also assertions (array of {expression, sentence, holds, failed (null, or the first part \
that fails) and step (null, or where it fails)}).";

const COMPARE: &str = "\
RUN is a SCENARIO or the id of a protocol or variant (2pc, 3pc, paxos-commit: see `coordinator list`); an id that \
names both means the protocol. A protocol has the participants, votes, times and faults of the first SCENARIO. Other \
runs keep their own faults, unless --faults-of gives all of them those of one.

  coordinator compare 2pc-coordinator-crash 3pc paxos-commit
  coordinator compare checkout checkout-2pc --faults-of checkout-2pc-payment-down

Faults are carried over by what they mean: the coordinator of one protocol is the leader of another. Where one does \
not happen the reason is told. Whole runs are compared, wherever a link stands. A + means that the time goes on where \
the run is cut off.

JSON: runs (array of {protocol, name, faults (array of {words, step (null if it does not happen), why (null if it \
does)}), link}); measures (array of {id, name, differs, values (array of {text, number (null for words)}, one a \
run)}, those that differ first); divergence (null, or what each run does at the first difference after its last fault: \
array of {step, tick, sentence}, one a run).";

const BATCH: &str = "\
RUN is a SCENARIO, or the id of a protocol or variant, which has 3 participants. Each keeps its own faults; random ones \
come on top, the same seeds for all.

  coordinator batch 2pc 3pc paxos-commit --crash 50 --seeds 0..10000
  coordinator batch 3pc --latency 'exponential 20' --crash 100 --recover-after 300 --search

The seed decides latencies and random faults, so that every run has a link. Costs are given as median / 99th percentile \
(least to greatest).

JSON: seeds {from, to}; latency, loss, crash, recover_after; runs (array of {protocol, name, latency, runs, endings (array of \
{ending: commit, abort, partly or open, runs, seed, link}), blocked (null, or {runs, seed, link}), violated (array of \
{property, runs, seed, link}), costs (array of {id, name, runs, median, p99, least, greatest}), search (null, or as `coordinator \
check` has it)}); seed is the least one, and link opens its run. CSV: run, measure, value, runs, a line for each value of \
each cost.";

const COST: &str = "\
JSON: protocol, participants, faults (how many crashes it survives; null if it cannot be told), \
no_votes, read_only, fail_at, colocated, convention (id, name, about), \
measured and formula {messages, delays, forced_writes, write_delays}, expression and substituted \
(the formulas of the same quantities, as published and with the numbers put in), remark, link. \
What the literature gives no formula for is null.";

const LIST: &str = "\
`coordinator list in-doubt locks after failover` finds runs by the words of a report or a question. Words may \
come in any order.

JSON: scenarios (array of {id, aliases, group, title, watch_for}) and protocols (array of {id, \
name}; empty if runs are found by words): `coordinator list --json | jq -r '.scenarios[].id'`.";

const EXPORT: &str = "\
The whole run is written, wherever a link stands. If an intervention does nothing, json is written all \
the same, to be mended, and a sentence on standard error says so; any other format is refused.

tla writes the protocol, its participants and their votes; what intervenes is left out, for TLC tries \
everything. With --output x.tla the module is called x and the configuration is written to x.cfg; \
without, it follows the module as a comment.";

const INFO: &str = "\
SPECIFICATION is one of the TLA+ modules of Gray and Lamport: TCommit, TwoPhase, PaxosCommit. Whether \
TCConsistent holds is checked in every reachable state; if not, a shortest run to a state in which it \
does not is printed. A search that ends at the limit of memory is inconclusive: it prints only the reason, on standard error.

JSON: specification, resource_managers, acceptors and max_ballot (null but for PaxosCommit), symmetry, \
distinct, transitions, depth (both as TLC counts them; TLC adds the initial state to the \
transitions), seconds, bytes_per_state, holds, counterexample (null, or an array of {action, state}, \
the first action null).";

/// Runs, costs and exports distributed-transaction scenarios from a terminal and from CI.
#[derive(Debug, Parser)]
#[command(name = "coordinator", version, after_help = SEARCH_STATUS)]
pub(crate) struct Args {
    #[command(subcommand)]
    pub(crate) command: Command,
    /// The URL of a Coordinator site, to print clickable links. Defaults to `COORDINATOR_BASE_URL`.
    #[arg(long, global = true, value_name = "URL", display_order = 100)]
    pub(crate) base_url: Option<String>,
}

/// What is to be done.
#[derive(Debug, Subcommand)]
pub(crate) enum Command {
    /// Lists the runs of the library and the protocols, or finds runs by words.
    List(List),
    /// Plays a run: what happens, step by step, the verdict and what it cost.
    Run(Run),
    /// Puts two to four runs beside each other: outcome, costs, and where they part.
    Compare(Compare),
    /// Plays a run with thousands of seeds: how often it commits, blocks or violates a property, and what it costs.
    Batch(Batch),
    /// Measures a failure-free run and puts the literature's formulas beside it.
    Cost(Cost),
    /// Writes a run as a file for other tools.
    Export(Export),
    /// Searches every schedule of a protocol or a run, within a fault budget.
    Check(search::Check),
    /// Finds the fewest interventions of a run that come to the same.
    Shrink(search::Shrink),
    /// Searches every protocol under every class of faults: who is safe, and who blocks.
    Table(search::Table),
    /// Checks every reachable state of a published specification.
    Spec(Spec),
    /// Checks, plays and formats protocols of one's own, written in the Lab's language.
    #[command(subcommand)]
    Lab(lab::Lab),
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
    /// Only the runs that answer to these words, best first: a symptom, a question, a name.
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
    /// Lets something more happen that the protocol would not: a trigger and a fault; may be given several times.
    #[arg(long, value_name = "EVENT")]
    pub(crate) with: Vec<String>,
    #[command(flatten)]
    pub(crate) judging: Judging,
}

/// Where a run is judged, and by what.
#[derive(Debug, Arguments)]
pub(crate) struct Judging {
    /// Judges the run after this many steps.
    #[arg(long, value_name = "STEP", value_parser = number)]
    pub(crate) until: Option<u32>,
    /// How costs are counted; if absent, as the link says, else rstar.
    #[arg(long, value_parser = convention(), ignore_case = true)]
    pub(crate) convention: Option<Convention>,
    /// Checks that this is true of the run where it is judged; may be given several times.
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
    /// Gives all of them the faults of this run, and no others.
    #[arg(long, value_name = "RUN")]
    pub(crate) faults_of: Option<String>,
    /// How costs are counted.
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
    /// The seeds, the last one excluded.
    #[arg(long, value_name = "FROM..TO", default_value = "0..1000", value_parser = seeds)]
    pub(crate) seeds: Range<u32>,
    /// How long messages take: `10`, `5 to 15` or `exponential 10`; if absent, what the run says.
    #[arg(long, value_name = "TICKS")]
    pub(crate) latency: Option<Latency>,
    /// A participant that is slower than the others: `participant 2, 10 times`; if absent, what the run says.
    #[arg(long, value_name = "PARTICIPANT")]
    pub(crate) slow: Option<Slow>,
    /// Of 1000 messages between machines, how many are lost.
    #[arg(long, value_name = "K", default_value = "0")]
    pub(crate) loss: u16,
    /// Of 1000 processes, how many crash during a run.
    #[arg(long, value_name = "K", default_value = "0")]
    pub(crate) crash: u16,
    /// After how many ticks a process that crashed by chance recovers; if absent, it stays down.
    #[arg(long, value_name = "TICKS", value_parser = number)]
    pub(crate) recover_after: Option<u32>,
    /// Also searches every schedule, with one of each kind of fault that may happen by chance.
    #[arg(long)]
    pub(crate) search: bool,
    /// How costs are counted.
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
    /// How many participants.
    #[arg(long, value_name = "N", default_value = "3", value_parser = number)]
    pub(crate) participants: u32,
    /// How many crashes it survives, for protocols that can be told; if absent, as many as by default.
    #[arg(long, value_name = "F", value_parser = number)]
    pub(crate) faults: Option<u32>,
    /// How many participants vote NO: the last ones.
    #[arg(long, value_name = "K", default_value = "0", value_parser = number)]
    pub(crate) no_votes: u32,
    /// How many participants only read: those before the ones that vote NO.
    #[arg(long, value_name = "R", default_value = "0", value_parser = number)]
    pub(crate) read_only: u32,
    /// The participant, counted from 1, whose work is refused: of a saga, the step that fails.
    #[arg(long, value_name = "K", value_parser = number)]
    pub(crate) fail_at: Option<u32>,
    /// Lets the processes share machines that the convention allows to.
    #[arg(long)]
    pub(crate) colocated: bool,
    /// Which run is measured, and how it is counted.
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
    /// As what.
    #[arg(long, value_parser = file_format(), ignore_case = true)]
    pub(crate) format: FileFormat,
    /// Into this file, replacing what it holds; if absent, to standard output.
    #[arg(long, value_name = "FILE")]
    pub(crate) output: Option<PathBuf>,
}

#[derive(Debug, Arguments)]
#[command(allow_negative_numbers = true, after_help = format!("{INFO}\n\n{SEARCH_STATUS}"))]
pub(crate) struct Spec {
    /// `TCommit`, `TwoPhase` or `PaxosCommit`.
    pub(crate) specification: String,
    /// How many resource managers; if absent, as published: 3, for `PaxosCommit` 2.
    #[arg(long, value_name = "N", value_parser = number)]
    pub(crate) resource_managers: Option<u32>,
    /// How many acceptors, for `PaxosCommit`; if absent, 3.
    #[arg(long, value_name = "A", value_parser = number)]
    pub(crate) acceptors: Option<u32>,
    /// The highest ballot, for `PaxosCommit`; if absent, 1.
    #[arg(long, value_name = "B", value_parser = number)]
    pub(crate) max_ballot: Option<u32>,
    /// Takes states for one that differ only in the names of resource managers and acceptors.
    #[arg(long)]
    pub(crate) symmetry: bool,
    /// How many mebibytes the search may allocate.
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
    /// The protocol as a TLA+ module, and a configuration for TLC.
    Tla,
}

fn file_format() -> impl TypedValueParser<Value = FileFormat> {
    let runs = Format::ALL.iter().map(|format| format.info());
    let runs = runs.map(|info| PossibleValue::new(info.id).help(info.name));
    let tla = PossibleValue::new("tla").help("TLA+ module of the protocol, with a configuration");
    PossibleValuesParser::new(runs.chain([tla]))
        .map(|id| Format::named(&id).map_or(FileFormat::Tla, FileFormat::Run))
}

fn convention() -> impl TypedValueParser<Value = Convention> {
    let known = Convention::ALL.map(|it| PossibleValue::new(it.id()).help(it.about()));
    PossibleValuesParser::new(known)
        .try_map(|id| Convention::named(&id).ok_or("there is no such convention"))
}

/// How many runs a batch may have of each scenario.
const MOST_SEEDS: u32 = 1_000_000;

fn seeds(text: &str) -> Result<Range<u32>, String> {
    let (from, to) = text.split_once("..").ok_or("it must be FROM..TO, as 0..1000")?;
    let seeds = number(from)?..number(to)?;
    match seeds.end.checked_sub(seeds.start) {
        None | Some(0) => Err("there is no seed in it".into()),
        Some(count) if count > MOST_SEEDS => Err(format!("a batch has at most {MOST_SEEDS} seeds")),
        Some(_) => Ok(seeds),
    }
}

fn number(text: &str) -> Result<u32, String> {
    let digits = !text.is_empty() && text.bytes().all(|it| it.is_ascii_digit());
    let why = if digits { "it is too large" } else { "it must be a whole number, 0 or more" };
    text.parse().map_err(|_| why.into())
}
