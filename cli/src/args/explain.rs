//! The arguments of the commands that explain a run.

use clap::Args as Arguments;

use super::{EXIT_STATUS, FINE_OR_BAD, SCENARIO, participants::Participants, script::StoreScript};

const EXPLAIN: &str = "\
The complete run is explained, even if the link selects a step. Steps count from 1.

JSON: result (committed, aborted, mixed, read-only, undecided, parked, blocked, violated or unknown), outcome (a sentence), \
cause (array of {sentence, step, line (only if the protocol has a source)}), beats (array of {first_step, last_step, \
title, caption}), marks (array of {line, step, kind (cause, crash or never-ran), text}), fix (null, or {wrong, right, link (the run with the right rule and the same \
faults)}), safeguards (array of {mistake, sentence, link (the run with that mistake and the same faults)}).";

const CRASH_MAP: &str = "\
The run keeps its own faults. A map covers one order of events, not all of them, and the number of steps with a \
result is not its probability. To cover every order, use `coordinator check`.

  coordinator crash-map 2pc-commit --process C
  coordinator crash-map 2pc-commit --process C --restart

JSON: process, restart, stride (1, unless the replays are so long that only some steps were tried), moments (array of \
{step (after which the crash falls, counted from 1), result (as for `explain`), outcome}; steps after which the \
process is already down are omitted).";

#[derive(Debug, Arguments)]
pub(crate) struct Run {
    /// A link, a bare code, a library name, a file or a protocol.
    pub(crate) scenario: String,
    #[command(flatten)]
    pub(crate) participants: Participants,
    #[command(flatten)]
    pub(crate) script: StoreScript,
    /// Prints JSON.
    #[arg(long)]
    pub(crate) json: bool,
}

#[derive(Debug, Arguments)]
#[command(after_help = format!("{SCENARIO}\n\n{EXPLAIN}\n\n{EXIT_STATUS}"))]
pub(crate) struct Explain {
    #[command(flatten)]
    pub(crate) run: Run,
}

#[derive(Debug, Arguments)]
#[command(after_help = format!("{SCENARIO}\n\n{CRASH_MAP}\n\n{FINE_OR_BAD}"))]
pub(crate) struct CrashMap {
    #[command(flatten)]
    pub(crate) run: Run,
    #[command(flatten)]
    pub(crate) crash: Crash,
}

/// The crash to try after each step.
#[derive(Debug, Arguments)]
pub(crate) struct Crash {
    /// The process to crash, such as C or p1.
    #[arg(long)]
    pub(crate) process: String,
    /// Restarts the process right after the crash.
    #[arg(long)]
    pub(crate) restart: bool,
}
