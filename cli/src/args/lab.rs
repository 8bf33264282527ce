//! What may be said to the commands that take protocols of one's own.

use std::path::PathBuf;

use clap::{Args as Arguments, Subcommand, ValueEnum};
use coordinator_core::lab::Judge;

use super::{
    ASSERT, EXIT_STATUS, FINE_OR_BAD, Judging, Participants, SURVEY_STATUS,
    search::{CHECK_STATUS, Schedules, Settings},
};

const CHECK: &str = "\
Compiles FILE and searches every schedule within the fault budget. Every combination of votes is searched unless --votes \
lists one. A saga is searched with one failure of local work unless --work-failures is given. Options, goals and the \
verdict table are those of `coordinator check`; `state:` takes the states of FILE. If a run is found, its steps are \
printed up to the violation, each with the line of FILE that acts.

JSON: as `coordinator check`, and warnings (array of {line, column, message}), story (array of {tick, line, \
sentence, events}: the run found, up to where it shows the goal), endless (true if that run never finishes and story \
is only its beginning) and unreached (array of {line, column, text}; null \
without --coverage, and where a run was found or a limit ended the search).";

const WRITES: &str = "\
Leaves out each log write of FILE in turn and searches every schedule again; where a property is violated without a \
forced write, it tries `append` as well. Each write is judged alone: what two can do, one of them may have to. Unless \
a fault other than --work-failures is given, the budget has one crash and one recovery. As in `lab check`, the defaults \
are every combination of votes and, for a saga, one failure of local work.

JSON: writes (array of {line, column, write, need, sentence, property, why, link}), states, covered (sentence). need is \
needed, lazy (the process need not wait for it), unneeded, unreached (no schedule comes to it) or unknown (a limit ended a \
search); link opens a run of the changed protocol that violates the property.";

const RUN: &str = "\
Plays one run. Each step tells the line of FILE that acts. EVENT is a line of a scenario file, for instance \
'just before C\u{27}s 1st log write: crash C', 'at tick 200: recover C', 'once the 1st YES from p1 to C is in flight: \
drop the 1st YES from p1 to C'.

JSON: as `coordinator run`; each step of story has its line.";

const FMT: &str = "\
Exit status: 0 fine, 1 with --check if FILE would change, 2 bad input (a sentence for each mistake on standard error).";

/// What is to be done with a protocol of one's own.
#[derive(Debug, Subcommand)]
pub(crate) enum Lab {
    /// Reads a protocol, says what is wrong with it, and searches every schedule.
    Check(Check),
    /// Tells which log writes of a protocol are needed, and which cost for nothing.
    Writes(Writes),
    /// Plays a run of a protocol, step by step, each with its line.
    Run(Run),
    /// Writes a protocol in the one style that there is.
    Fmt(Fmt),
    /// Prints a protocol to begin with.
    New(New),
}

#[derive(Debug, Arguments)]
#[command(allow_negative_numbers = true, after_help = format!("{CHECK}\n\n{CHECK_STATUS}"))]
pub(crate) struct Check {
    #[command(flatten)]
    pub(crate) program: Program,
    #[command(flatten)]
    pub(crate) settings: Settings,
    /// Lists what no schedule reaches as well: handlers, branches and functions that never run.
    #[arg(long)]
    pub(crate) coverage: bool,
    /// Prints JSON.
    #[arg(long)]
    pub(crate) json: bool,
}

#[derive(Debug, Arguments)]
#[command(allow_negative_numbers = true, after_help = format!("{WRITES}\n\n{SURVEY_STATUS}"))]
pub(crate) struct Writes {
    #[command(flatten)]
    pub(crate) program: Program,
    #[command(flatten)]
    pub(crate) schedules: Schedules,
    /// Prints JSON.
    #[arg(long)]
    pub(crate) json: bool,
}

#[derive(Debug, Arguments)]
#[command(allow_negative_numbers = true, after_help = format!("{RUN}\n\n{ASSERT}\n\n{EXIT_STATUS}"))]
pub(crate) struct Run {
    #[command(flatten)]
    pub(crate) program: Program,
    #[command(flatten)]
    pub(crate) participants: Participants,
    /// Lets something happen that the protocol would not: a trigger and a fault; may be given several times.
    #[arg(long, value_name = "EVENT")]
    pub(crate) with: Vec<String>,
    #[command(flatten)]
    pub(crate) judging: Judging,
}

/// A protocol, and the properties it is judged by.
#[derive(Debug, Arguments)]
pub(crate) struct Program {
    /// A protocol in the Lab's language, or - for standard input.
    pub(crate) file: String,
    /// Judges it as this, whatever FILE says.
    #[arg(long, value_enum, ignore_case = true)]
    pub(crate) judge: Option<JudgeName>,
}

#[derive(Clone, Copy, Debug, ValueEnum)]
pub(crate) enum JudgeName {
    /// The properties of atomic commitment.
    Commit,
    /// The properties of a saga.
    Saga,
}

impl From<JudgeName> for Judge {
    fn from(name: JudgeName) -> Self {
        match name {
            JudgeName::Commit => Self::AtomicCommit,
            JudgeName::Saga => Self::Saga,
        }
    }
}

#[derive(Debug, Arguments)]
#[command(after_help = FMT)]
pub(crate) struct Fmt {
    /// A protocol in the Lab's language, which is written anew; or - for standard input, which is printed.
    pub(crate) file: String,
    /// Only says whether FILE would change.
    #[arg(long)]
    pub(crate) check: bool,
}

#[derive(Debug, Arguments)]
#[command(after_help = FINE_OR_BAD)]
pub(crate) struct New {
    /// Which protocol; if absent, they are listed.
    pub(crate) template: Option<String>,
    /// Into this file, which must not exist yet; if absent, to standard output.
    #[arg(long, value_name = "FILE")]
    pub(crate) output: Option<PathBuf>,
}
