//! Parses the greeting, in which a program declares its roles, states, messages, records and
//! timers.

use alloc::{borrow::Cow, format, string::String, vec::Vec};

use coordinator_protocols::protocol::{
    Assumption, BROADCAST_SHIFT, Costs, Decision, Note, OutcomeStatus, Phase, Process,
    ProtocolFamily, ProtocolInfo, Purpose, READ_BACK, REFUSALS, Role, ScriptInfo, TimerInfo,
    Variant, WorkOutcome, WorkOutcomeInfo,
};
use serde_json::Value;

use super::{
    ProgramSource, VERSION,
    json::{quoted, shortened, sorted},
    source::source,
};
use crate::program::{
    ANY_PROGRAM, STEPS,
    lab_source::{ACCEPTORS, VOTES_AND_READ},
};

/// The protocol id of all programs in other languages.
pub(crate) const EXTERNAL: &str = "program";

/// The metadata common to all programs in other languages.
pub(crate) const ANY_EXTERNAL: ProtocolInfo = ProtocolInfo {
    id: EXTERNAL,
    name: "Recorded program",
    about: "A protocol implemented in a programming language. The run replays its recorded replies.",
    source: "The recording included in this run.",
    how_it_fails: "Run the model checker on this program to find out how it can fail.",
    options: &[REFUSALS, READ_BACK, BROADCAST_SHIFT],
    variants: &[Variant { id: EXTERNAL, name: "Recorded program", set: &[] }],
    costs: |_| Costs::without("There are no published cost formulas for a program."),
    ..ANY_PROGRAM
};

/// The transactions of a program with the `store` judge.
pub(super) const SCRIPT: ScriptInfo = ScriptInfo {
    about: "r reads a key and w writes it. Separate transactions with a new line or a semicolon.",
    verbs: &["r", "w"],
    objects: &["x", "y", "z"],
    default: "T1: r(x) w(y); T2: r(y) w(x)",
    transactions: 4,
    operations: 8,
};

const MAX_DECLARATIONS: usize = 64;
pub(super) const MAX_NAME: usize = 40;

/// A table of the words that a declaration may use.
pub(super) type Words<T> = &'static [(&'static str, T)];

const JUDGES: Words<(ProtocolFamily, Words<Role>)> = &[
    (
        "commit",
        (
            ProtocolFamily::AtomicCommit,
            &[
                ("coordinator", Role::Coordinator),
                ("participant", Role::Participant),
                ("acceptor", Role::Acceptor),
            ],
        ),
    ),
    (
        "saga",
        (
            ProtocolFamily::Saga,
            &[("orchestrator", Role::Orchestrator), ("bus", Role::Bus), ("service", Role::Service)],
        ),
    ),
    (
        "store",
        (ProtocolFamily::Transactions, &[("client", Role::Client), ("shard", Role::Participant)]),
    ),
];

const MESSAGES: Words<(Phase, Option<WorkOutcome>)> = &[
    ("request", (Phase::Request, None)),
    ("voting", (Phase::Voting, None)),
    ("vote yes", (Phase::Voting, Some(WorkOutcome::Done))),
    ("vote no", (Phase::Voting, Some(WorkOutcome::Refused))),
    ("vote read", (Phase::Voting, Some(WorkOutcome::ReadOnly))),
    ("pre-commit", (Phase::PreCommit, None)),
    ("forward", (Phase::Forward, None)),
    ("compensation", (Phase::Compensation, None)),
    ("decision", (Phase::Decision, None)),
    ("acknowledgement", (Phase::Acknowledgement, None)),
    ("recovery", (Phase::Recovery, None)),
    ("receipt", (Phase::Receipt, None)),
];

/// The purpose of a record, and the note that writing it emits for a saga's step.
pub(super) type RecordKind = (Purpose, Option<fn(u8) -> Note>);

const RECORDS: Words<RecordKind> = &[
    ("begin", (Purpose::Begin, None)),
    ("prepare", (Purpose::Prepare, None)),
    ("pre-commit", (Purpose::PreCommit, None)),
    ("decision", (Purpose::Decision, None)),
    ("end", (Purpose::End, None)),
    ("accept", (Purpose::Accept, None)),
    ("promise", (Purpose::Promise, None)),
    ("progress", (Purpose::Progress, None)),
    ("receipt", (Purpose::Receipt, None)),
    ("applies", (Purpose::Effect, Some(|step| Note::Applied { saga: 0, step }))),
    ("compensates", (Purpose::Effect, Some(|step| Note::Compensated { saga: 0, step }))),
    ("refuses", (Purpose::Effect, Some(|step| Note::Refused { saga: 0, step }))),
    ("settles", (Purpose::Effect, Some(|step| Note::Settled { saga: 0, step }))),
    ("reserves", (Purpose::Effect, Some(|step| Note::Marked { saga: 0, step }))),
    ("releases", (Purpose::Effect, Some(|step| Note::Unmarked { saga: 0, step }))),
];

/// A clause in the declaration of a state.
#[derive(Clone, Copy)]
enum Clause {
    Knows(OutcomeStatus),
    Parked,
    Locks,
    Emits(Note),
}

const CLAUSES: Words<Clause> = &[
    ("undecided", Clause::Knows(OutcomeStatus::Undecided)),
    ("in doubt", Clause::Knows(OutcomeStatus::InDoubt)),
    ("decided commit", Clause::Knows(OutcomeStatus::Decided(Decision::Commit))),
    ("decided abort", Clause::Knows(OutcomeStatus::Decided(Decision::Abort))),
    ("not involved", Clause::Knows(OutcomeStatus::NotInvolved)),
    ("parked", Clause::Parked),
    ("locks", Clause::Locks),
    ("keeps", Clause::Emits(Note::Keeps)),
    ("presumes abort", Clause::Emits(Note::Forgot { presumption: Decision::Abort })),
    ("presumes commit", Clause::Emits(Note::Forgot { presumption: Decision::Commit })),
];

/// The records that a process receives when it restarts.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum LogMode {
    /// The greeting of a recording has no `log` field. A record that equals a later one is omitted.
    Compacted,
    /// Every record.
    Full,
    /// As `Compacted`, and the program declares that the omitted records would not change its
    /// reply.
    IgnoresRepeats,
}

const LOG_MODES: Words<LogMode> =
    &[("full", LogMode::Full), ("ignores-repeats", LogMode::IgnoresRepeats)];

const ASSUMPTIONS: Words<Assumption> = &[
    (Assumption::ReliableNetwork.name(), Assumption::ReliableNetwork),
    (Assumption::NoCrashes.name(), Assumption::NoCrashes),
];

/// The validated content of a greeting.
pub(crate) struct Declarations {
    pub(crate) name: String,
    pub(crate) source: Option<ProgramSource>,
    pub(crate) log: LogMode,
    pub(crate) assumptions: Vec<Assumption>,
    /// Bit `n` stands for step `n`.
    pub(crate) retriable_steps: u64,
    pub(super) family: ProtocolFamily,
    pub(super) roles: Vec<RoleDeclaration>,
    pub(super) messages: Vec<(String, (Phase, Option<WorkOutcome>))>,
    pub(super) records: Vec<(String, RecordKind)>,
    pub(super) timers: Vec<(String, u8)>,
}

pub(super) struct RoleDeclaration {
    pub(super) name: &'static str,
    pub(super) role: Role,
    pub(super) states: Vec<(String, StateDeclaration)>,
}

pub(super) struct StateDeclaration {
    pub(super) outcome_status: OutcomeStatus,
    pub(super) locks: bool,
    /// The notes that entering the state emits.
    pub(super) notes: Vec<Note>,
}

impl Declarations {
    /// Validates a greeting. An error is a sentence that names the field.
    pub(crate) fn parse(greeting: &Value) -> Result<Self, String> {
        if greeting["wire"] != VERSION {
            let found = quoted(&greeting["wire"]);
            return Err(format!(
                "`wire` is {found}, but this version of Coordinator needs {VERSION}."
            ));
        }

        let known = [
            "wire",
            "name",
            "judge",
            "roles",
            "messages",
            "records",
            "timers",
            "log",
            "assume",
            "retriable",
            "source",
        ];
        only_fields(greeting, &known, "the greeting")?;

        let name = greeting["name"].as_str().map(|name| shortened(name, 80));
        let (family, roles) = word(JUDGES, &greeting["judge"], "`judge`")?;
        let declarations = Self {
            name: name.filter(|it| !it.is_empty()).ok_or("`name` must be a non-empty string.")?,
            source: source(&greeting["source"])?,
            log: match &greeting["log"] {
                Value::Null => LogMode::Compacted,
                mode => word(LOG_MODES, mode, "`log`")?,
            },
            assumptions: items(&greeting["assume"], "`assume`")?
                .iter()
                .map(|it| word(ASSUMPTIONS, it, "An item of `assume`"))
                .collect::<Result<_, _>>()?,
            retriable_steps: retriable_steps(&greeting["retriable"], family)?,
            family,
            roles: declared_roles(&greeting["roles"], family, roles)?,
            messages: table(&greeting["messages"], "messages", |it, at| word(MESSAGES, it, at))?,
            records: table(&greeting["records"], "records", |it, at| word(RECORDS, it, at))?,
            timers: table(&greeting["timers"], "timers", |it, at| {
                let timeouts = it.as_u64().and_then(|it| u8::try_from(it).ok());
                timeouts
                    .filter(|it| *it > 0)
                    .ok_or_else(|| format!("{at} must be an integer from 1 to 255."))
            })?,
        };

        declarations.check_roles()?;
        Ok(declarations)
    }

    fn check_roles(&self) -> Result<(), String> {
        let has = |role| self.role(role).is_some();
        let (is_complete, needs) = match self.family {
            ProtocolFamily::AtomicCommit => (has(Role::Participant), "`participant`"),
            ProtocolFamily::Design => unreachable!("no `judge` names this family"),
            ProtocolFamily::Saga => (
                has(Role::Service) && has(Role::Orchestrator) != has(Role::Bus),
                "`service`, and either `orchestrator` or `bus`",
            ),
            ProtocolFamily::Transactions => {
                (has(Role::Client) && has(Role::Participant), "`client` and `shard`")
            }
        };
        if is_complete { Ok(()) } else { Err(format!("With this judge, `roles` needs {needs}.")) }
    }

    pub(super) fn role(&self, role: Role) -> Option<&RoleDeclaration> {
        self.roles.iter().find(|it| it.role == role)
    }

    pub(crate) fn role_states(&self, role: Role) -> Option<Vec<&str>> {
        Some(self.role(role)?.states.iter().map(|(name, _)| name.as_str()).collect())
    }

    /// Returns the names of the messages that are votes, with their votes.
    pub(crate) fn votes(&self) -> impl Iterator<Item = (&str, WorkOutcome)> {
        self.messages.iter().filter_map(|(name, (_, vote))| Some((name.as_str(), (*vote)?)))
    }

    /// Returns the notes that a role emits when it enters the state of this name.
    pub(crate) fn entry_notes(&self, role: Role, state: &str) -> &[Note] {
        let mut states = self.role(role).into_iter().flat_map(|it| &it.states);
        states.find(|(name, _)| name == state).map_or(&[], |(_, declared)| &declared.notes)
    }

    /// Returns the processes of a run in diagram order, each on its own machine.
    pub(crate) fn processes(&self, participants: u8, transactions: u8) -> Vec<Process> {
        let mut processes = Vec::new();
        for RoleDeclaration { role, .. } in &self.roles {
            let (prefix, count) = match role {
                Role::Coordinator => ("C", None),
                Role::Orchestrator => ("O", None),
                Role::Bus => ("bus", None),
                Role::TimestampService => ("ts", None),
                Role::Client => ("T", Some(transactions)),
                Role::Acceptor => ("a", Some(ACCEPTORS)),
                _ if self.family == ProtocolFamily::AtomicCommit => ("p", Some(participants)),
                Role::Participant | Role::Service | Role::Replica => ("s", Some(participants)),
            };
            for number in 1..=count.unwrap_or(1) {
                let name = count.map_or_else(|| prefix.into(), |_| format!("{prefix}{number}"));
                let host = coordinator_protocols::num::bounded(processes.len());
                processes.push(Process { name: name.into(), role: *role, host });
            }
        }
        processes
    }

    pub(crate) fn info(&self) -> ProtocolInfo {
        let timer = |(name, timeouts): &(String, u8)| TimerInfo {
            awaits: Cow::Owned(name.clone()),
            timeouts: *timeouts,
        };

        let mut states: Vec<Cow<'static, str>> = Vec::new();
        for (name, _) in self.roles.iter().flat_map(|role| &role.states) {
            if !states.iter().any(|known| known == name) {
                states.push(Cow::Owned(name.clone()));
            }
        }

        let reads = self.messages.iter().any(|(_, kind)| kind.1 == Some(WorkOutcome::ReadOnly));
        let is_store = self.family == ProtocolFamily::Transactions;
        ProtocolInfo {
            family: self.family,
            outcomes: match self.family {
                ProtocolFamily::AtomicCommit if reads => &VOTES_AND_READ,
                ProtocolFamily::Saga => &STEPS,
                _ => &WorkOutcomeInfo::VOTES,
            },
            timers: self.timers.iter().map(timer).collect(),
            states: states.into(),
            options: if is_store { ANY_EXTERNAL.options } else { ANY_PROGRAM.options },
            script: is_store.then_some(SCRIPT),
            participants: if is_store { (1, 8) } else { ANY_EXTERNAL.participants },
            ..ANY_EXTERNAL
        }
    }
}

/// Returns the items of an optional list.
fn items<'a>(value: &'a Value, at: &str) -> Result<&'a [Value], String> {
    match value {
        Value::Null => Ok(&[]),
        Value::Array(items) => Ok(items),
        _ => Err(format!("{at} is {}, but it must be a list.", quoted(value))),
    }
}

fn retriable_steps(value: &Value, family: ProtocolFamily) -> Result<u64, String> {
    items(value, "`retriable`")?.iter().try_fold(0, |steps, step| match step.as_u64() {
        _ if family != ProtocolFamily::Saga => Err("`retriable` is allowed only in a saga.".into()),
        Some(step @ 0..64) => Ok(steps | 1 << step),
        _ => Err(format!("`retriable` has {}, but steps are numbered from 0 to 63.", quoted(step))),
    })
}

fn declared_roles(
    value: &Value,
    family: ProtocolFamily,
    known: Words<Role>,
) -> Result<Vec<RoleDeclaration>, String> {
    only_fields(value, &known.iter().map(|(name, _)| *name).collect::<Vec<_>>(), "`roles`")?;
    let declared = known.iter().filter(|(name, _)| value.get(name).is_some());
    let role = |&(name, role): &(&'static str, Role)| {
        let ends_saga = family == ProtocolFamily::Saga && role.leads();
        let path = format!("roles.{name}");
        let states = table(&value[name], &path, |it, at| state(it, at, ends_saga))?;
        if states.is_empty() {
            return Err(format!("`{path}` needs at least one state."));
        }
        Ok(RoleDeclaration { name, role, states })
    };
    declared.map(role).collect()
}

fn state(value: &Value, at: &str, ends_saga: bool) -> Result<StateDeclaration, String> {
    let text =
        value.as_str().ok_or_else(|| format!("{at} must be a string, such as \"undecided\"."))?;

    let (mut knows, mut locks, mut notes) = (Vec::new(), false, Vec::new());
    for clause in text.split(',').map(str::trim).filter(|it| !it.is_empty()) {
        match word(CLAUSES, &clause.into(), at)? {
            Clause::Knows(outcome_status) => knows.push(outcome_status),
            Clause::Parked => {
                knows.push(OutcomeStatus::Undecided);
                notes.push(Note::Parked { saga: 0 });
            }
            Clause::Locks => locks = true,
            Clause::Emits(note) => notes.push(note),
        }
    }

    let outcome_status = match knows[..] {
        [] => OutcomeStatus::Undecided,
        [only] => only,
        _ => {
            return Err(format!(
                "{at} is {}, but a state can have only one outcome.",
                quoted(value)
            ));
        }
    };

    if let (OutcomeStatus::Decided(decision), true) = (outcome_status, ends_saga) {
        notes.push(Note::Ended { transaction: 0, decision });
    }
    Ok(StateDeclaration { outcome_status, locks, notes })
}

/// Parses an optional object of declarations, sorted by name. `parse` receives a value and its
/// quoted path.
fn table<T>(
    value: &Value,
    path: &str,
    parse: impl Fn(&Value, &str) -> Result<T, String>,
) -> Result<Vec<(String, T)>, String> {
    let fields = match value {
        Value::Null => return Ok(Vec::new()),
        Value::Object(fields) if fields.len() <= MAX_DECLARATIONS => sorted(fields),
        _ => {
            return Err(format!(
                "`{path}` must be an object with at most {MAX_DECLARATIONS} keys."
            ));
        }
    };

    let is_allowed = |it: char| it.is_ascii_alphanumeric() || matches!(it, '-' | '_');
    let entry = |(name, value): (&String, &Value)| {
        if name.is_empty() || name.len() > MAX_NAME || !name.chars().all(is_allowed) {
            let name = quoted(&name.as_str().into());
            return Err(format!(
                "{name} in `{path}` is not a valid name: use 1 to {MAX_NAME} letters, digits, `-` and `_`."
            ));
        }
        Ok((name.clone(), parse(value, &format!("`{path}.{name}`"))?))
    };
    fields.into_iter().map(entry).collect()
}

/// Looks up a word, ignoring case. `at` names the field in an error.
pub(super) fn word<T: Copy>(words: Words<T>, value: &Value, at: &str) -> Result<T, String> {
    let text = value.as_str().unwrap_or_default();
    let found = words.iter().find(|(word, _)| word.eq_ignore_ascii_case(text));
    found.map(|(_, meaning)| *meaning).ok_or_else(|| {
        let known: Vec<&str> = words.iter().map(|(word, _)| *word).collect();
        format!("{at} is {}; expected one of {}.", quoted(value), known.join(", "))
    })
}

/// Fails unless `value` is an object whose keys are all known, so that a misspelt field is not
/// ignored.
pub(super) fn only_fields(value: &Value, known: &[&str], at: &str) -> Result<(), String> {
    let fields = value.as_object().ok_or_else(|| format!("Expected an object for {at}."))?;
    fields.keys().find(|key| !known.contains(&key.as_str())).map_or(Ok(()), |key| {
        let key = quoted(&key.as_str().into());
        Err(format!("Unknown key {key} in {at}; expected one of {}.", known.join(", ")))
    })
}
