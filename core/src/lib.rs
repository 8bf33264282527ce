//! Distributed transaction protocols, from two-phase commit to sagas, as state machines without I/O,
//! with a deterministic simulator and a model checker. The crate is `no_std` and needs `alloc`.
//!
//! # Simulate a run
//!
//! A [`Scenario`](scenario::Scenario) fully specifies a run: the protocol, its options, the timing
//! and the faults. [`simulate`](simulate::simulate) executes it, and everything else is derived from
//! the resulting [`Trace`](simulate::Trace).
//!
//! ```
//! use coordinator_core::{
//!     analysis::verdict::Verdict,
//!     protocol::ProcessId,
//!     protocols::ProtocolId,
//!     scenario::{Draft, Fault, Link, Trigger},
//!     simulate::simulate,
//!     story::Explanation,
//! };
//!
//! // The coordinator of two-phase commit crashes before it logs its decision.
//! let coordinator = ProcessId(0);
//! let scenario = Draft::new(ProtocolId::named("2pc").ok_or("no such protocol")?, 3)
//!     .with(Trigger::BeforeWrite { process: coordinator, nth: 1 }, Fault::Crash(coordinator))
//!     .build()?;
//!
//! let trace = simulate(&scenario);
//! let verdict = Verdict::at(&trace, trace.len());
//! assert_eq!(verdict.blocked.len(), 3);
//! assert!(verdict.violated().is_none(), "it blocks, but it is safe");
//! println!("{}\n{}", Explanation::of(&trace), Link::new(scenario).address());
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```
//!
//! # Check every schedule
//!
//! A [`Job`](job::Job) runs the same protocol code in every order of events. By default it tries
//! every vote and each usual kind of fault. A fault or a goal selects a single search.
//!
//! ```
//! use coordinator_core::{explore::Goal, job::Job, protocols::ProtocolId, scenario::Draft};
//!
//! let scenario = Draft::new(ProtocolId::named("2pc").ok_or("no such protocol")?, 2).build()?;
//! Job::check(scenario.clone()).start()?.assert_passes();
//!
//! let mut job = Job::check(scenario).crashes(1).goal(Goal::Blocked).start()?;
//! job.finish();
//! println!("{}", job.witness().ok_or("no crash blocks it")?.why);
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```
//!
//! # Write a protocol
//!
//! Implement [`Machine`](protocol::Machine) and [`Protocol`](protocol::Protocol). In this protocol,
//! each participant decides by its own vote, so the check finds a violation.
//! `examples/own_protocol.rs` is a correct protocol, with logs, timers and recovery.
//!
//! ```
//! use std::borrow::Cow;
//!
//! use coordinator_core::{job::Job, protocol::*, protocols::ProtocolId, scenario::Draft};
//!
//! #[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
//! struct Alone;
//!
//! impl Protocol for Alone {
//!     const INFO: ProtocolInfo = { let mut info = ProtocolInfo::CUSTOM; info.name = "Alone"; info };
//!
//!     fn processes((): &(), participants: u8) -> Vec<Process> {
//!         let participant = |host| Process { name: format!("p{host}").into(), role: Role::Participant, host };
//!         let coordinator = Process { name: "C".into(), role: Role::Coordinator, host: 0 };
//!         [coordinator].into_iter().chain((1..=participants).map(participant)).collect()
//!     }
//! }
//!
//! impl Machine for Alone {
//!     type Config = ();
//!     type Node = Option<Decision>;
//!     type Message = Nothing;
//!     type Record = Nothing;
//!     type Timer = u8;
//!
//!     fn boot(_: Context<'_, Self>, _log: &[Nothing], _: &mut Outbox<Self>) -> Self::Node {
//!         None
//!     }
//!
//!     fn step(cx: Context<'_, Self>, node: &mut Self::Node, input: Input<Nothing, u8>, out: &mut Outbox<Self>) {
//!         match input {
//!             Input::Start if cx.process().role == Role::Participant => out.perform(Work::Prepare),
//!             Input::Finished { outcome: WorkOutcome::Done, .. } => *node = Some(Decision::Commit),
//!             Input::Finished { .. } => *node = Some(Decision::Abort),
//!             _ => {}
//!         }
//!     }
//!
//!     fn status(_: Context<'_, Self>, node: &Self::Node) -> Status {
//!         let (state, outcome_status) = match *node {
//!             None => ("WORKING", OutcomeStatus::Undecided),
//!             Some(decision) => ("DECIDED", OutcomeStatus::Decided(decision)),
//!         };
//!         Status { state: state.into(), outcome_status, locks: false, facts: Vec::new() }
//!     }
//!
//!     fn awaits(_: Context<'_, Self>, _: &Self::Node, _timer: u8) -> ProcessSet {
//!         ProcessSet::default()
//!     }
//! }
//!
//! /// The protocol has neither messages nor log records.
//! #[derive(Clone, Debug, PartialEq, Eq, Hash)]
//! enum Nothing {}
//!
//! impl MessageInfo for Nothing {
//!     fn name(&self) -> Cow<'static, str> { match *self {} }
//!     fn phase(&self) -> Phase { match *self {} }
//! }
//!
//! impl RecordInfo for Nothing {
//!     fn name(&self) -> Cow<'static, str> { match *self {} }
//!     fn purpose(&self) -> Purpose { match *self {} }
//! }
//!
//! let scenario = Draft::new(ProtocolId::custom::<Alone>()?, 2).build()?;
//! let mut job = Job::check(scenario).start()?;
//! job.finish();
//! println!("{}", job.witness().ok_or("no run fails")?.why);
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```
#![no_std]

pub use coordinator_checker as checker;
pub use coordinator_lab as lab;
pub use coordinator_workflow as workflow;

/// The contract that a protocol implements: a state machine that turns one input into a list of
/// effects.
pub mod protocol {
    pub use coordinator_protocols::protocol::{
        Assumption, Choice, Configuration, Context, Decision, Effect, Fact, FactValue, Input,
        Level, Machine, MessageInfo, Names, Note, OptionInfo, OptionKind, Options, Outbox,
        OutcomeStatus, Phase, Process, ProcessId, ProcessSet, Protocol, ProtocolFamily,
        ProtocolInfo, Purpose, RecordInfo, Role, Setup, Status, StoryRole, Timer, TimerInfo,
        TimerKind, Variant, Work, WorkOutcome, WorkOutcomeInfo,
    };
}

/// The handles of the built-in protocols, and of your own.
pub mod protocols {
    pub use coordinator_engine::registry::{InvalidProtocol, ProtocolId};
}

/// The inputs of a run, and their link, text and JSON forms.
pub mod scenario {
    pub use coordinator_engine::{
        program::{Program, WorkloadError},
        scenario::{
            Capabilities, Draft, Entry, Environment, Fault, Intervention, Invalid, Label, Latency,
            Link, LinkError, MessageRef, Scenario, Slow, TextError, Trigger, View, entry,
            first_run,
        },
    };
}

/// The deterministic simulator, and the record of a run.
pub mod simulate {
    pub use coordinator_engine::{
        simulate::{at_level, continued, simulate},
        trace::{End, Trace},
    };
}

/// The facts that are derived from a trace.
pub mod analysis {
    pub use coordinator_engine::analysis::script_warning::ScriptWarning;

    /// The ruling on each property at one step of a run.
    pub mod verdict {
        pub use coordinator_engine::analysis::verdict::{
            Anomaly, Blocking, Property, Ruling, Verdict,
        };
    }
}

/// Conditions on a run, such as `p1 = commit`.
pub mod goal {
    pub use coordinator_engine::goal::{Expression, ParseError, TraceCursor};
}

/// The settings and the results of a search.
pub mod explore {
    pub use coordinator_engine::explore::{
        Condition, Goal, QueryError, QueryLimit, Scope, SettingsError, Timing, Witness,
    };
}

/// The model checker: the full check of a protocol, or a single search.
pub mod job {
    pub use coordinator_explain::job::{Caveat, CaveatKind, Job, JobBuilder, JobReport, Lint};
}

/// The parts of a [`JobReport`](job::JobReport).
pub mod report {
    pub use coordinator_explain::report::{
        BoundReport, CaseReport, CheckReport, NoteKind, NoteReport, PropertyReport, PropertyResult,
        SearchReport, SearchResult,
    };
}

/// A run in words: its outcome, the cause of that outcome, and its parts.
pub mod story {
    pub use coordinator_explain::{
        fault_sentences::with_faults,
        story::{Beat, BeatKind, Cause, Ending, Explanation, Retry},
    };
}

/// A built-in protocol's rules in plain words.
pub mod rule_sheet {
    pub use coordinator_explain::rule_sheet::{
        RuleChoice, RuleFiring, RuleFirings, RuleGroup, RuleHeading, RuleId, RuleLine, RuleSheet,
        RuleText,
    };
}

/// The check of a service design.
pub mod design {
    pub use coordinator_explain::design::{
        Counterexample, DesignLimit, DesignLink, DesignReport, DesignResult, Remark, RuleReport,
        check,
    };
}
