//! Every choice of a run, validated once. A run is data: a [`Scenario`] is all that there is to it,
//! and trace, diagrams, counters and verdicts are derived from it by replay.

mod bounds;
mod convert;
mod environment;
mod file;
mod library;
mod link;
mod link_format;
mod map_ids;
mod notes;
pub(crate) mod phrases;
mod program;
pub mod query;
mod scripted;
mod set_option;
mod text;
mod work_outcomes;

use alloc::{string::String, vec, vec::Vec};
use core::ops::Deref;

use serde::{Deserialize, Serialize};
use thiserror::Error;

pub(crate) use convert::Named;
pub use convert::{LeftOut, NoPlace};
pub use environment::{Environment, Latency, MOST_TIMES_SLOWER, Slow};
pub use file::FileError;
pub use library::{Entry, FIRST, LIBRARY, entry, entry_of, find, first_run};
pub use link::{Link, LinkError, View};
pub use notes::{
    InvalidNotes, MAX_NOTE, MAX_NOTES, MAX_NOTES_BYTES, MAX_TITLE, Note, Notes, title,
};
pub use text::TextError;
pub use work_outcomes::WorkOutcomes;

pub use crate::fault::{Fault, Label, MAX_TICK, MessageRef};

use crate::{
    num::bounded,
    protocol::{Options, ProcessId, ProcessSet, Program, Script, ScriptError, Setup, WorkOutcome},
    protocols::ProtocolId,
};

#[doc(hidden)]
pub use crate::compat::items::scenario::*;

/// How many interventions a run may have.
pub const MAX_INTERVENTIONS: usize = 512;
/// How many steps a run may have; it ends there.
pub const MAX_STEPS: u32 = 200_000;

/// A run that can be played: every field is within its bounds, and the options make sense together.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Scenario(Draft);

/// The choices of a run, not yet validated: [`Draft::build`] does it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Draft {
    /// Which protocol runs.
    pub protocol: ProtocolId,
    /// Its options.
    pub options: Options,
    /// How each participant's local work ends, which is its vote. Its length is the number of
    /// participants.
    pub votes: Vec<WorkOutcome>,
    /// What the transactions do; empty if the protocol plays no script.
    pub script: Script,
    /// The program that runs, if [`Self::protocol`] [takes one](ProtocolId::takes_program).
    pub program: Option<Program>,
    /// How long things take.
    pub environment: Environment,
    /// Where the pseudo-random latencies start.
    pub seed: u32,
    /// What happens that the protocol and the environment would not have let happen.
    pub interventions: Vec<Intervention>,
    /// What its author says about it.
    pub notes: Notes,
}

/// A fault or scheduling choice injected into a run.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[cfg_attr(feature = "typescript", derive(tsify::Tsify))]
#[serde(deny_unknown_fields)]
pub struct Intervention<P = ProcessId, S = ProcessSet, M = MessageRef<P>> {
    /// The event, step or tick that triggers the intervention.
    #[serde(rename = "when")]
    pub trigger: Trigger<P, M>,
    /// The action to perform.
    #[serde(rename = "what")]
    pub fault: Fault<P, S, M>,
}

/// The point at which an intervention happens. Links encode the variant order, so only append new variants.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(
    test,
    derive(schemars::JsonSchema),
    schemars(description = "The event, step or tick at which an intervention happens.")
)]
#[cfg_attr(feature = "typescript", derive(tsify::Tsify))]
#[serde(deny_unknown_fields, rename_all = "kebab-case", rename_all_fields = "kebab-case")]
pub enum Trigger<P = ProcessId, M = MessageRef<P>> {
    /// After this number of steps. The first step, which begins the transaction, precedes all interventions.
    Step(u32),
    /// At this simulated time, before any other event at the same tick.
    Tick(u32),
    /// Just before a process's nth log write, forced or not.
    BeforeWrite {
        /// The process that writes.
        process: P,
        /// The number of the log write, starting at 1.
        nth: u16,
    },
    /// Just after a process's nth log write.
    AfterWrite {
        /// The process that writes.
        process: P,
        /// The number of the log write, starting at 1.
        nth: u16,
    },
    /// Just after a process sends its nth message.
    AfterSend {
        /// The sender.
        process: P,
        /// The number of the message, starting at 1.
        nth: u16,
    },
    /// Just after a message is sent.
    Sent(M),
    /// Just after a message is received.
    Received(M),
    /// Just after a process receives its nth vote.
    AfterVote {
        /// The process that counts votes.
        process: P,
        /// The number of the vote, starting at 1.
        nth: u16,
    },
    /// Just after a process starts its nth unit of local work.
    AfterWorkStart {
        /// The process that does the work.
        process: P,
        /// The number of the unit of work, starting at 1.
        nth: u16,
    },
    /// Just after a process finishes its nth unit of local work.
    AfterWorkEnd {
        /// The process that does the work.
        process: P,
        /// The number of the unit of work, starting at 1.
        nth: u16,
    },
    /// Just after a process's nth timeout, counting all of its timers.
    AfterTimeout {
        /// The process that owns the timer.
        process: P,
        /// The number of the timeout, starting at 1.
        nth: u16,
    },
    /// Just after a process's nth crash.
    AfterCrash {
        /// The process that crashes.
        process: P,
        /// The number of the crash, starting at 1.
        nth: u16,
    },
    /// Just after a process's nth restart.
    AfterRecovery {
        /// The process that restarts.
        process: P,
        /// The number of the restart, starting at 1.
        nth: u16,
    },
}

/// Why a draft is not a scenario.
#[derive(Clone, Debug, PartialEq, Eq, Error)]
pub enum Invalid {
    /// The number of participants.
    #[error("{protocol} supports {least} to {greatest} participants, not {found}")]
    Participants {
        /// The protocol's name.
        protocol: &'static str,
        /// The least that it takes.
        least: u8,
        /// The most that it takes.
        greatest: u8,
        /// What was asked for.
        found: usize,
    },
    /// The protocol has no such option.
    #[error("{protocol} has no option `{id}`")]
    UnknownOption {
        /// The protocol's name.
        protocol: &'static str,
        /// What was asked for.
        id: String,
    },
    /// An option has a value that it does not have.
    #[error("value {value} is out of range for the option `{option}` of {protocol}")]
    Option {
        /// The protocol's name.
        protocol: &'static str,
        /// The option's id.
        option: &'static str,
        /// The value.
        value: u8,
    },
    /// Local work cannot end so in this protocol.
    #[error("participant {participant} cannot vote `{found}` in {protocol}")]
    WorkOutcome {
        /// The protocol's name.
        protocol: &'static str,
        /// Whose work, counted from 1.
        participant: usize,
        /// How it was to end.
        found: &'static str,
    },
    /// What the transactions do.
    #[error("invalid script: {0}")]
    Script(#[from] ScriptError),
    /// It is about a program, and there is none or it cannot be read; or it has one and is not about it.
    #[error("{0}")]
    Program(String),
    /// The options contradict each other.
    #[error("{0}")]
    Combination(&'static str),
    /// A number of the environment is out of range.
    #[error("`{field}` must be {least} to {greatest}, not {found}")]
    Environment {
        /// Its key in a scenario file.
        field: &'static str,
        /// The least that it may be.
        least: u32,
        /// The most that it may be.
        greatest: u32,
        /// What it is.
        found: u32,
    },
    /// A range of latencies ends before it begins.
    #[error("`latency`: the maximum ({greatest}) is less than the minimum ({least})")]
    Latency {
        /// The least.
        least: u16,
        /// The greatest.
        greatest: u16,
    },
    /// There are too many interventions.
    #[error("a run can have at most {MAX_INTERVENTIONS} interventions, not {0}")]
    TooMany(usize),
    /// What its author says is too long, or stands at what no run has.
    #[error("{0}")]
    Notes(#[from] InvalidNotes),
    /// An intervention makes no sense in any run.
    #[error("intervention {place}: {why}")]
    Intervention {
        /// Its place, counted from 1.
        place: usize,
        /// Why, as a sentence without its stop.
        why: String,
    },
}

impl Draft {
    /// A failure-free run in which every participant votes YES.
    pub fn new(protocol: ProtocolId, participants: u8) -> Self {
        Self {
            protocol,
            options: protocol.info().defaults(),
            votes: vec![WorkOutcome::Done; usize::from(participants)],
            script: scripted::initial(protocol.info()),
            program: None,
            environment: Environment::default(),
            seed: 1,
            interventions: vec![],
            notes: Notes::default(),
        }
    }

    /// Adds an intervention.
    #[must_use]
    pub fn with(mut self, trigger: Trigger, fault: Fault) -> Self {
        self.interventions.push(Intervention { trigger, fault });
        self
    }

    /// The processes of the run; the number of participants and every option must be in range.
    pub fn setup(&self) -> Setup {
        // More are refused by `build`.
        let participants = u8::try_from(self.votes.len()).unwrap_or(u8::MAX);
        let setup = self.protocol.setup(&self.options, participants, &self.script);
        self.with_program(setup)
    }

    /// Validates every choice.
    pub fn build(mut self) -> Result<Scenario, Invalid> {
        self.notes.tidy();
        self.check_program()?;
        let info = self.info();
        let (least, greatest) = info.participants;
        let found = self.votes.len();
        if !(usize::from(least)..=usize::from(greatest)).contains(&found) {
            return Err(Invalid::Participants { protocol: info.name, least, greatest, found });
        }
        for (place, option) in info.options.iter().enumerate() {
            let value = self.options.get(place);
            if !option.kind.admits(value) {
                return Err(Invalid::Option { protocol: info.name, option: option.id, value });
            }
        }
        for (place, vote) in self.votes.iter().enumerate() {
            if !info.outcomes.iter().any(|known| known.outcome == *vote) {
                let (protocol, found) = (info.name, vote.id());
                return Err(Invalid::WorkOutcome { protocol, participant: place + 1, found });
            }
        }
        (info.check)(&self.options, bounded(found)).map_err(Invalid::Combination)?;
        scripted::check(info, &self.script)?;
        self.environment.check(bounded(found))?;
        if self.interventions.len() > MAX_INTERVENTIONS {
            return Err(Invalid::TooMany(self.interventions.len()));
        }
        let setup = self.setup();
        for (place, intervention) in self.interventions.iter().enumerate() {
            intervention
                .check(&setup, info)
                .map_err(|why| Invalid::Intervention { place: place + 1, why })?;
        }
        self.notes.check(&setup)?;
        Ok(Scenario(self))
    }
}

impl Scenario {
    /// The choices, to change some of them.
    pub fn draft(&self) -> Draft {
        self.0.clone()
    }

    /// Whether nothing intervenes.
    pub fn is_undisturbed(&self) -> bool {
        self.interventions.is_empty()
    }
}

impl Deref for Scenario {
    type Target = Draft;

    fn deref(&self) -> &Draft {
        &self.0
    }
}
