//! The methods of a [`Program`] that is written in the Lab's language.

use alloc::{borrow::Cow, format, vec::Vec};

use coordinator_lab::{self as lab, Judge, Reached};
use coordinator_protocols::protocol::{
    Decision, Positions, Process, ProgramKind, ProtocolFamily, ProtocolInfo, Role, TimerInfo,
    WorkOutcome, WorkOutcomeInfo,
};

use super::{ANY_PROGRAM, Content, Program, RunKind, STEPS};

/// A Lab program, with the queries that need the Lab's evaluator. They are pointers, so that a page
/// that plays no Lab source does not link the evaluator.
pub struct LabSource {
    pub(super) program: lab::Program,
    commit_point: Option<lab::CommitPoint>,
    pub(super) last_resource: fn(&lab::Program, &lab::Context) -> Option<u8>,
    pub(super) attempt_horizon: fn(&lab::Program, u8, u8) -> u8,
}

impl Content for LabSource {
    fn kind(&self) -> RunKind<'_> {
        RunKind::Lab(self)
    }

    fn name(&self) -> &str {
        self.program.name()
    }

    fn text(&self) -> &str {
        self.program.source()
    }
}

/// Returns the template with this source, if it runs in Play.
fn played(source: &str) -> Option<&'static (lab::Template, lab::CommitPoint)> {
    lab::PLAYED_TEMPLATES
        .iter()
        .find(|(template, _)| template.source.trim_end() == source.trim_end())
}

/// The number of acceptors in a program that declares them: enough to tolerate one crash.
pub(super) const ACCEPTORS: u8 = 3;

/// The votes of a program that supports read-only participants.
pub(super) const VOTES_AND_READ: [WorkOutcomeInfo; 3] = [
    WorkOutcomeInfo::VOTES[0],
    WorkOutcomeInfo::VOTES[1],
    WorkOutcomeInfo { outcome: WorkOutcome::ReadOnly, name: "READ" },
];

impl Program {
    /// Prepares a checked Lab program for simulation.
    pub fn of_lab(program: lab::Program) -> Self {
        let info = info(&program);
        let source = LabSource {
            commit_point: played(program.source()).map(|(_, point)| *point),
            program,
            last_resource: lab::Program::last_resource,
            attempt_horizon: lab::Program::attempt_horizon,
        };
        Self::new(ProgramKind::Lab, info, source)
    }

    /// Parses a source, if it is that of a template which runs in Play.
    pub(crate) fn read_template(text: &str) -> Option<Self> {
        Self::parse_stored(played(text)?.0.source).ok()
    }

    /// Returns the commit point, if the program is an unchanged template that has a known one.
    pub fn commit_point(&self) -> Option<lab::CommitPoint> {
        if let RunKind::Lab(source) = self.kind() { source.commit_point } else { None }
    }
}

/// Returns the leader, the participants or services, and the acceptors, omitting roles that the
/// source does not define.
pub(super) fn lab_processes(program: &lab::Program, participants: u8) -> Vec<Process> {
    let is_defined = |role: &lab::Role| program.roles().iter().any(|known| known.role == *role);

    let mut processes = Vec::new();
    for role in ROLES.into_iter().filter(is_defined) {
        let count = match role {
            lab::Role::Coordinator | lab::Role::Orchestrator => 1,
            lab::Role::Participant | lab::Role::Service => participants,
            lab::Role::Acceptor => ACCEPTORS,
        };

        for number in 1..=count {
            let host = coordinator_protocols::num::bounded(processes.len());
            processes.push(Process { name: short_name(role, number), role: role_of(role), host });
        }
    }
    processes
}

fn short_name(role: lab::Role, number: u8) -> Cow<'static, str> {
    match role {
        lab::Role::Coordinator => "C".into(),
        lab::Role::Orchestrator => "O".into(),
        lab::Role::Participant => format!("p{number}").into(),
        lab::Role::Service => format!("s{number}").into(),
        lab::Role::Acceptor => format!("a{number}").into(),
    }
}

/// Converts the positions that a hook of a Lab program returns.
pub(crate) fn reached(positions: Positions) -> Reached {
    each_reached(positions).collect()
}

/// Like [`reached`], without building a set.
pub(crate) fn each_reached(positions: Positions) -> impl Iterator<Item = lab::Position> {
    positions.into_iter().map(|(line, column)| lab::Position { line, column })
}

/// Every role of the language, in the order in which diagrams show the processes.
pub(super) const ROLES: [lab::Role; 5] = [
    lab::Role::Coordinator,
    lab::Role::Orchestrator,
    lab::Role::Participant,
    lab::Role::Service,
    lab::Role::Acceptor,
];

pub(super) const fn role_of(role: lab::Role) -> Role {
    match role {
        lab::Role::Coordinator => Role::Coordinator,
        lab::Role::Orchestrator => Role::Orchestrator,
        lab::Role::Participant => Role::Participant,
        lab::Role::Service => Role::Service,
        lab::Role::Acceptor => Role::Acceptor,
    }
}

pub(crate) const fn vote_of(vote: lab::Vote) -> WorkOutcome {
    match vote {
        lab::Vote::Yes => WorkOutcome::Done,
        lab::Vote::No => WorkOutcome::Refused,
        lab::Vote::Read => WorkOutcome::ReadOnly,
    }
}

pub(crate) const fn decision_of(decision: lab::Decision) -> Decision {
    match decision {
        lab::Decision::Commit => Decision::Commit,
        lab::Decision::Abort => Decision::Abort,
    }
}

fn info(program: &lab::Program) -> ProtocolInfo {
    let timer = |it: &lab::TimerInfo| TimerInfo {
        awaits: Cow::Owned(it.name.clone()),
        timeouts: it.timeouts,
    };

    let mut states: Vec<Cow<'static, str>> = Vec::new();
    for state in program.roles().iter().flat_map(|role| &role.states) {
        if !states.iter().any(|known| **known == *state.name) {
            states.push(Cow::Owned(state.name.clone()));
        }
    }

    let reads = program.votes().contains(&lab::Outcome::ReadOnly);
    let (family, outcomes): (_, &[WorkOutcomeInfo]) = match program.judge() {
        Judge::AtomicCommit if reads => (ProtocolFamily::AtomicCommit, &VOTES_AND_READ),
        Judge::AtomicCommit => (ProtocolFamily::AtomicCommit, &WorkOutcomeInfo::VOTES),
        Judge::Saga => (ProtocolFamily::Saga, &STEPS),
    };
    let timers = program.timers().iter().map(timer).collect();
    ProtocolInfo { family, outcomes, timers, states: states.into(), ..ANY_PROGRAM }
}
