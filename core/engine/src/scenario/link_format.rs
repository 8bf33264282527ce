//! Version 1 of the link format: a list of the fields that differ from the defaults. Fields are
//! only added, never changed, so an unknown field comes from a newer version.

use alloc::{string::String, vec::Vec};

use coordinator_protocols::{
    num::bounded,
    protocol::{Convention, Operation, ProcessId, ProcessSet, Script, WorkOutcome},
};
use serde::{Deserialize, Serialize};

use super::{
    Draft, Environment, Intervention, Label, Latency, Link, MessageRef, Note, Slow, Trigger, View,
    program::{Language, protocol_of},
};
use crate::program::Program;

/// The default number of participants.
pub(crate) const DEFAULT_PARTICIPANTS: u8 = 3;
/// The default protocol.
const DEFAULT_PROTOCOL: &str = "2pc";

/// A field of a link. The order of the variants defines the format, so only append new ones.
#[derive(Serialize, Deserialize)]
pub(super) enum Field {
    Protocol(String),
    Participants(u8),
    Option(u8, u8),
    Vote(u8, u8),
    Latency(Latency),
    ForceTicks(u16),
    WorkTicks(u16),
    TimeoutTicks(u16),
    PatienceTicks(u32),
    Seed(u32),
    Intervention(Intervention<u8, u128, Unlabelled>),
    Cursor(u32),
    Convention(u8),
    Panel(u8),
    Check(u32),
    /// The transactions, as lists of (verb, object) pairs.
    Script(Vec<Vec<(u8, u8)>>),
    /// An intervention with the optional labels of the messages in its trigger and its fault.
    LabelledIntervention(Intervention<u8, u128, Unlabelled>, Option<Label>, Option<Label>),
    /// The compressed source of a program, or text of a script with values (RFC 1951).
    Program(Vec<u8>),
    Title(String),
    /// A note's trigger, the label of the trigger's message, and the note's text.
    Note(Trigger<u8, Unlabelled>, Option<Label>, String),
    Slow(Slow),
}

/// A message reference without its label.
#[derive(Clone, Copy, Serialize, Deserialize)]
pub(super) struct Unlabelled {
    from: u8,
    to: u8,
    nth: u16,
    copy: u16,
}

impl Unlabelled {
    fn of(message: &MessageRef) -> Self {
        let MessageRef { from, to, nth, copy, label: _ } = *message;
        Self { from: from.0, to: to.0, nth, copy }
    }

    const fn named(self) -> MessageRef {
        let Self { from, to, nth, copy } = self;
        MessageRef { from: ProcessId(from), to: ProcessId(to), nth, copy, label: None }
    }
}

/// An error from decoding the fields of a link.
pub(super) enum Wrong {
    /// The protocol is unknown.
    Protocol(String),
    /// A value is unknown to this version.
    Newer,
    /// The fields contradict each other, so no version wrote them.
    Malformed,
}

/// The draft, cursor, view and checksum of a link.
pub(super) type Decoded = (Draft, Option<u32>, View, Option<u32>);

pub(super) fn fields_of(link: &Link) -> Vec<Field> {
    let draft: &Draft = &link.scenario;
    let mut fields = Vec::new();

    if draft.info().id != DEFAULT_PROTOCOL {
        fields.push(Field::Protocol(draft.info().id.into()));
    }
    let participants = bounded(draft.votes.len());
    // A new script has another default, so its link always states the number of shards.
    if participants != DEFAULT_PARTICIPANTS || link.scenario.has_own_script() {
        fields.push(Field::Participants(participants));
    }

    let defaults = draft.info().defaults();
    for (place, _) in (0..).zip(draft.info().options) {
        let value = draft.options.get(usize::from(place));
        if value != defaults.get(usize::from(place)) {
            fields.push(Field::Option(place, value));
        }
    }

    for (place, vote) in (0..).zip(&draft.votes) {
        match vote {
            WorkOutcome::Done => {}
            WorkOutcome::Refused => fields.push(Field::Vote(place, 1)),
            WorkOutcome::ReadOnly => fields.push(Field::Vote(place, 2)),
            WorkOutcome::Failed => fields.push(Field::Vote(place, 3)),
        }
    }

    push_environment_fields(&draft.environment, &mut fields);
    if draft.seed != 1 {
        fields.push(Field::Seed(draft.seed));
    }

    fields.extend(draft.interventions.iter().map(intervention_field));
    fields.extend(script_field(draft));
    fields.extend(draft.workload.as_ref().map(|workload| Field::Program(workload.packed())));
    fields.extend(draft.program.as_ref().map(|program| Field::Program(program.packed())));
    if !draft.notes.title.is_empty() {
        fields.push(Field::Title(draft.notes.title.clone()));
    }
    fields.extend(draft.notes.list.iter().map(note_field));

    fields.extend(link.cursor.map(Field::Cursor));
    if link.view.convention != View::default().convention {
        let place = Convention::ALL.iter().position(|it| *it == link.view.convention);
        let place = place.expect("every convention is among all");
        fields.push(Field::Convention(bounded(place)));
    }
    if link.view.panel != View::default().panel {
        fields.push(Field::Panel(link.view.panel));
    }
    fields.extend(link.check.map(Field::Check));

    fields
}

/// Encodes an intervention, using the form that every version reads unless a message has a label.
fn intervention_field(intervention: &Intervention) -> Field {
    let plain = intervention.rename(&|id| id.0, &|set| set.bits(), &Unlabelled::of);
    let label = |message: Option<&MessageRef>| message.and_then(|it| it.label);
    let Intervention { trigger, fault } = intervention;
    match (label(trigger.message()), label(fault.message())) {
        (None, None) => Field::Intervention(plain),
        (first, second) => Field::LabelledIntervention(plain, first, second),
    }
}

fn intervention_of(
    plain: &Intervention<u8, u128, Unlabelled>,
    labels: (Option<Label>, Option<Label>),
) -> Result<Intervention, Wrong> {
    let mut read =
        plain.rename(&|id| ProcessId(*id), &|bits| ProcessSet::from_bits(*bits), &|it| it.named());
    let named = [(read.trigger.message_mut(), labels.0), (read.fault.message_mut(), labels.1)];
    for (message, label) in named {
        match (message, label) {
            (Some(message), label) => message.label = label,
            (None, None) => {}
            (None, Some(_)) => return Err(Wrong::Malformed),
        }
    }
    Ok(read)
}

fn note_field(note: &Note) -> Field {
    let trigger = note.trigger.map(&|id| id.0, &Unlabelled::of);
    let label = note.trigger.message().and_then(|message| message.label);
    Field::Note(trigger, label, note.text.clone())
}

fn note_of(
    trigger: &Trigger<u8, Unlabelled>,
    label: Option<Label>,
    text: String,
) -> Result<Note, Wrong> {
    let mut trigger = trigger.map(&|id| ProcessId(*id), &|it| it.named());
    match (trigger.message_mut(), label) {
        (Some(message), label) => message.label = label,
        (None, None) => {}
        (None, Some(_)) => return Err(Wrong::Malformed),
    }
    Ok(Note { trigger, text })
}

fn script_field(draft: &Draft) -> Option<Field> {
    // A script with values is written as the program, which determines the script.
    if draft.workload.is_some() {
        return None;
    }

    let initial = draft.info().script?.initial();
    let operations =
        |transaction: &Vec<Operation>| transaction.iter().map(|it| (it.verb, it.object)).collect();
    let transactions = &draft.script.transactions;
    (draft.script != initial).then(|| Field::Script(transactions.iter().map(operations).collect()))
}

fn script_of(transactions: Vec<Vec<(u8, u8)>>) -> Script {
    let operation = |(verb, object)| Operation { verb, object };
    let transaction = |it: Vec<(u8, u8)>| it.into_iter().map(operation).collect();
    Script { transactions: transactions.into_iter().map(transaction).collect() }
}

fn push_environment_fields(environment: &Environment, fields: &mut Vec<Field>) {
    let default = Environment::default();
    if environment.latency != default.latency {
        fields.push(Field::Latency(environment.latency));
    }
    if environment.force_ticks != default.force_ticks {
        fields.push(Field::ForceTicks(environment.force_ticks));
    }
    if environment.work_ticks != default.work_ticks {
        fields.push(Field::WorkTicks(environment.work_ticks));
    }
    if environment.timeout_ticks != default.timeout_ticks {
        fields.push(Field::TimeoutTicks(environment.timeout_ticks));
    }
    if environment.patience_ticks != default.patience_ticks {
        fields.push(Field::PatienceTicks(environment.patience_ticks));
    }
    fields.extend(environment.slow.map(Field::Slow));
}

/// Returns the value of a field that may occur at most once.
fn at_most_one<T>(mut values: impl Iterator<Item = T>) -> Result<Option<T>, Wrong> {
    let first = values.next();
    if values.next().is_some() { Err(Wrong::Malformed) } else { Ok(first) }
}

const fn vote_of(vote: u8) -> Result<WorkOutcome, Wrong> {
    Ok(match vote {
        0 => WorkOutcome::Done,
        1 => WorkOutcome::Refused,
        2 => WorkOutcome::ReadOnly,
        3 => WorkOutcome::Failed,
        _ => return Err(Wrong::Newer),
    })
}

/// Stores the text of [`Field::Program`], which for a built-in store is a script with values.
fn read_program(draft: &mut Draft, packed: &[u8], language: Option<&Language>) -> Option<()> {
    let text = Program::unpacked(packed)?;
    if draft.takes_workload() {
        return draft.read_script(&text).ok();
    }
    draft.set_program((language?.read)(&text).ok()?);
    Some(())
}

pub(super) fn decode(fields: Vec<Field>, language: Option<&Language>) -> Result<Decoded, Wrong> {
    let id = at_most_one(fields.iter().filter_map(|field| match field {
        Field::Protocol(id) => Some(id.as_str()),
        _ => None,
    }))?;
    let id = id.unwrap_or(DEFAULT_PROTOCOL);
    let protocol = protocol_of(id, language).ok_or_else(|| Wrong::Protocol(id.into()))?;

    let participants = at_most_one(fields.iter().filter_map(|field| match field {
        Field::Participants(participants) => Some(*participants),
        _ => None,
    }))?;
    let mut draft = Draft::new(protocol, participants.unwrap_or(DEFAULT_PARTICIPANTS));

    let (mut cursor, mut view, mut check) = (None, View::default(), None);
    for field in fields {
        match field {
            Field::Protocol(_) | Field::Participants(_) => {}
            Field::Option(place, value) => {
                let option = draft.info().options.get(usize::from(place)).ok_or(Wrong::Newer)?;
                if !option.kind.admits(value) {
                    return Err(Wrong::Newer);
                }
                draft.options.set(usize::from(place), value);
            }
            Field::Vote(place, vote) => {
                let slot = draft.votes.get_mut(usize::from(place)).ok_or(Wrong::Malformed)?;
                *slot = vote_of(vote)?;
            }
            Field::Latency(latency) => draft.environment.latency = latency,
            Field::ForceTicks(ticks) => draft.environment.force_ticks = ticks,
            Field::WorkTicks(ticks) => draft.environment.work_ticks = ticks,
            Field::TimeoutTicks(ticks) => draft.environment.timeout_ticks = ticks,
            Field::PatienceTicks(ticks) => draft.environment.patience_ticks = ticks,
            Field::Slow(slow) => draft.environment.slow = Some(slow),
            Field::Seed(seed) => draft.seed = seed,
            Field::Intervention(plain) => {
                draft.interventions.push(intervention_of(&plain, (None, None))?);
            }
            Field::LabelledIntervention(plain, first, second) => {
                draft.interventions.push(intervention_of(&plain, (first, second))?);
            }
            Field::Program(packed) => {
                read_program(&mut draft, &packed, language).ok_or(Wrong::Newer)?;
            }
            Field::Script(transactions) => draft.script = script_of(transactions),
            Field::Title(title) => draft.notes.title = title,
            Field::Note(trigger, label, text) => {
                draft.notes.list.push(note_of(&trigger, label, text)?);
            }
            Field::Cursor(step) => cursor = Some(step),
            Field::Convention(place) => {
                let convention = Convention::ALL.get(usize::from(place));
                view.convention = *convention.ok_or(Wrong::Newer)?;
            }
            Field::Panel(panel) => view.panel = panel,
            Field::Check(value) => check = Some(value),
        }
    }

    Ok((draft, cursor, view, check))
}
