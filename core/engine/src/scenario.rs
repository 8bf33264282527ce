//! The validated inputs of a run. A [`Scenario`] determines a run completely: its trace, diagrams,
//! counters and verdicts are all derived by replay.

mod audience;
mod bounds;
mod capabilities;
mod convert;
mod environment;
mod file;
mod library;
mod link;
mod link_format;
mod map_ids;
mod notes;
pub mod phrases;
mod program;
pub mod query;
mod scripted;
mod set_option;
mod text;
mod with_lines;
mod work_outcomes;

use alloc::{format, string::String, vec, vec::Vec};
use core::ops::Deref;

use coordinator_protocols::{
    num::bounded,
    protocol::{Options, ProcessId, ProcessSet, Script, ScriptError, Setup, WorkOutcome},
};
use serde::{Deserialize, Serialize};
use thiserror::Error;

pub use crate::fault::{Fault, Label, MAX_TICK, MessageRef};
use crate::{
    program::{Program, StoredWorkload},
    registry::ProtocolId,
};
pub use audience::{Audience, Incidental};
pub use capabilities::Capabilities;
pub(crate) use convert::Named;
pub use convert::{LeftOut, NoPlace};
pub use environment::{Environment, Latency, MOST_TIMES_SLOWER, Slow};
pub use file::FileError;
pub use library::{Entry, FIRST, LIBRARY, entry, entry_of, find, first_run, origin_of};
pub use link::{Link, LinkError, View};
pub(crate) use link_format::DEFAULT_PARTICIPANTS;
pub use notes::{
    InvalidNotes, MAX_NOTE, MAX_NOTES, MAX_NOTES_BYTES, MAX_TITLE, Note, Notes, title,
};
pub use text::{OverriddenSetting, TextError};
pub use work_outcomes::WorkOutcomes;

/// The maximum number of interventions in a run.
pub const MAX_INTERVENTIONS: usize = 512;
/// The number of steps after which a run is cut off.
pub const MAX_STEPS: u32 = 200_000;
/// The greatest value of [`Environment::patience_ticks`].
pub(crate) const MAX_PATIENCE: u32 = 1_000_000;

/// A validated specification of a run: every field is in range, and the options are compatible.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Scenario(Draft);

/// An unvalidated scenario. Call [`Draft::build`] to validate it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Draft {
    /// The protocol to run.
    pub protocol: ProtocolId,
    /// The protocol's options.
    pub options: Options,
    /// The vote of each participant, which is the result of its local work. The length is the
    /// number of participants.
    pub votes: Vec<WorkOutcome>,
    /// The transactions. Empty for protocols without scripts.
    pub script: Script,
    /// The values and the order of a built-in store's script, which [`Self::with_script`] sets.
    pub workload: Option<StoredWorkload>,
    /// The user's code that the processes run, if [`Self::protocol`] [takes any](ProtocolId::takes_program).
    pub program: Option<Program>,
    /// The latencies, durations and timeouts.
    pub environment: Environment,
    /// The seed for random latencies.
    pub seed: u32,
    /// The faults, repairs and reorderings to inject.
    pub interventions: Vec<Intervention>,
    /// The author's title and notes.
    pub notes: Notes,
    /// The front end for which the run is described.
    pub audience: Incidental<Audience>,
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

/// An error from validating a draft.
#[derive(Clone, Debug, PartialEq, Eq, Error)]
pub enum Invalid {
    /// The number of participants is out of range.
    #[error("{protocol} supports {} participants, not {found}", range(*least, *greatest))]
    Participants {
        /// The protocol's name.
        protocol: &'static str,
        /// The minimum.
        least: u8,
        /// The maximum.
        greatest: u8,
        /// The requested number.
        found: usize,
    },
    /// The protocol has no such option.
    #[error("{protocol} has no option `{id}`")]
    UnknownOption {
        /// The protocol's name.
        protocol: &'static str,
        /// The unknown id.
        id: String,
    },
    /// An option has an invalid value.
    #[error("value {value} is out of range for the option `{option}` of {protocol}")]
    Option {
        /// The protocol's name.
        protocol: &'static str,
        /// The option's id.
        option: &'static str,
        /// The value.
        value: u8,
    },
    /// The protocol does not support this result of local work.
    #[error("participant {participant} cannot vote `{found}` in {protocol}")]
    WorkOutcome {
        /// The protocol's name.
        protocol: &'static str,
        /// The participant, counted from 1.
        participant: usize,
        /// The requested result.
        found: &'static str,
    },
    /// The script is invalid.
    #[error("invalid script: {0}")]
    Script(#[from] ScriptError),
    /// The program is missing or invalid, or was given for a protocol that takes none; or the
    /// processes of a [custom](ProtocolId::custom) protocol are invalid.
    #[error("{0}")]
    Program(String),
    /// The options contradict each other.
    #[error("{0}")]
    Combination(&'static str),
    /// An environment setting is out of range.
    #[error("`{field}` must be {least} to {greatest}{}, not {found}", if *field == "latency" { " ticks" } else { "" })]
    Environment {
        /// The setting's key in a scenario file.
        field: &'static str,
        /// The minimum.
        least: u32,
        /// The maximum.
        greatest: u32,
        /// The given value.
        found: u32,
    },
    /// The minimum latency exceeds the maximum.
    #[error("`latency`: the maximum ({greatest}) is less than the minimum ({least})")]
    Latency {
        /// The minimum.
        least: u16,
        /// The maximum.
        greatest: u16,
    },
    /// There are too many interventions.
    #[error("a run can have at most {MAX_INTERVENTIONS} interventions, not {0}")]
    TooMany(usize),
    /// The title or notes are too long, or a note has an impossible trigger.
    #[error("{0}")]
    Notes(#[from] InvalidNotes),
    /// An intervention is impossible in any run.
    #[error("intervention {place}: {why}")]
    Intervention {
        /// The position in the list, counted from 1.
        place: usize,
        /// The reason, as a sentence without a full stop.
        why: String,
    },
}

/// Formats an inclusive range, such as `1 to 64` or `exactly 3`.
fn range(least: u8, greatest: u8) -> String {
    if least == greatest { format!("exactly {least}") } else { format!("{least} to {greatest}") }
}

impl Draft {
    /// Creates a failure-free run in which every participant votes YES.
    pub fn new(protocol: ProtocolId, participants: u8) -> Self {
        Self {
            protocol,
            options: protocol.info().defaults(),
            votes: vec![WorkOutcome::Done; usize::from(participants)],
            script: scripted::initial(protocol.info()),
            workload: None,
            program: None,
            environment: Environment::default(),
            seed: 1,
            interventions: vec![],
            notes: Notes::default(),
            audience: Incidental::default(),
        }
    }

    /// Adds an intervention.
    #[must_use]
    pub fn with(mut self, trigger: Trigger, fault: Fault) -> Self {
        self.interventions.push(Intervention { trigger, fault });
        self
    }

    /// Returns the setup of the run. The number of participants and all options must be in range.
    pub fn setup(&self) -> Setup {
        // `build` rejects larger numbers of participants.
        let participants = u8::try_from(self.votes.len()).unwrap_or(u8::MAX);
        let setup = self.protocol.setup(&self.options, participants, &self.script);
        let mut setup = self.with_program(setup);
        setup.set_shop(self.audience.0 == Audience::Page);
        setup
    }

    /// Validates the draft and converts it to a scenario.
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
        self.check_script()?;
        self.environment.check(bounded(found))?;
        if self.interventions.len() > MAX_INTERVENTIONS {
            return Err(Invalid::TooMany(self.interventions.len()));
        }

        let setup = self.setup();
        self.protocol.check(&setup).map_err(Invalid::Program)?;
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
    /// Returns an editable copy of the scenario.
    pub fn draft(&self) -> Draft {
        self.0.clone()
    }

    /// Returns whether the scenario has no interventions.
    pub fn is_undisturbed(&self) -> bool {
        self.interventions.is_empty()
    }

    /// Returns this scenario without the faults of its own run, which a check would replay.
    #[must_use]
    pub fn undisturbed(&self) -> Self {
        if self.is_undisturbed() && self.environment.slow.is_none() {
            return self.clone();
        }

        self.undisturbed_draft().build().unwrap_or_else(|_| self.clone())
    }

    /// Returns an editable copy of the scenario without the faults and notes of its own run.
    pub fn undisturbed_draft(&self) -> Draft {
        Draft {
            interventions: Vec::new(),
            notes: Notes::default(),
            environment: Environment { slow: None, ..self.environment },
            ..self.draft()
        }
    }
}

impl Deref for Scenario {
    type Target = Draft;

    fn deref(&self) -> &Draft {
        &self.0
    }
}
