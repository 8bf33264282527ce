//! The arguments of the commands that explain a run.

use clap::Args as Arguments;

use super::{faults::Faults, participants::Participants, script::StoreScript};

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
    /// Prints JSON.
    #[arg(long)]
    pub(crate) json: bool,
}

#[derive(Debug, Arguments)]
pub(crate) struct Explain {
    #[command(flatten)]
    pub(crate) run: Run,
}

#[derive(Debug, Arguments)]
pub(crate) struct Rules {
    /// A link, a bare code, a library name, a file or a protocol: 2pc, 2pc-pa, 2pc-pc, xa, 3pc,
    /// paxos-commit, saga-orchestrated, saga-choreographed.
    pub(crate) scenario: String,
    #[command(flatten)]
    pub(crate) participants: Participants,
    #[command(flatten)]
    pub(crate) faults: Faults,
    /// Lists the ways to change each rule, and the --with that makes each change.
    #[arg(long)]
    pub(crate) choices: bool,
    /// Prints JSON.
    #[arg(long)]
    pub(crate) json: bool,
}

#[derive(Debug, Arguments)]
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
