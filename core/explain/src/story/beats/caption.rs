//! Describes the steps of a beat in a few words.
//!
//! A caption is a list of typed sentences. Its length is measured in words, but it is shortened by
//! leaving out details and sentences, and its title is that of the most important sentence that
//! remains.

mod action;
mod arrival;
mod clause;
mod delivery;
mod predicate;
#[cfg(test)]
mod tests;
mod title;

use alloc::{format, string::String, vec, vec::Vec};
use core::ops::Range;

use coordinator_engine::{
    analysis::narrate,
    event::{Event, Loss},
    fault::{Fault, FaultKind},
    trace::{MessageView, Trace},
};
use coordinator_protocols::{
    protocol::{Note, OutcomeStatus, ProcessId, ProcessSet, Work},
    vocabulary::saga::SagaMessage,
};

use crate::story::{
    facts::faults::fault,
    words::{agree, group, list, other_group, push_new, subject},
};
use action::{Action, Detail, Extent, Meaning, action};
use clause::{Clause, clauses};
use delivery::{Delivery, deliveries};
use predicate::{Subject, label};
pub(crate) use title::Title;

/// A statement about some steps.
#[derive(Debug)]
enum Sentence<'a> {
    Acts(Clause<'a>),
    Lost {
        why: Loss,
        names: Vec<&'a str>,
        from: ProcessSet,
        to: ProcessSet,
    },
    Received(Delivery<'a>),
    /// A fault drops, duplicates or delays a message.
    Disturbed(&'a MessageView, FaultKind),
    Crash(ProcessSet),
    LostRecords(ProcessId, u32),
    /// A process restarts, and decides or is in doubt at once.
    Restart {
        id: ProcessId,
        decision: Option<Action<'a>>,
        is_in_doubt: bool,
    },
    Partition(ProcessSet, ProcessSet),
    Heal,
    /// An event, in the words of the event list.
    Event(&'a Event),
    /// A fault that has no event to describe.
    Injected(Fault),
    Nothing,
}

/// The statements that describe a beat.
pub(crate) struct Caption<'a> {
    trace: &'a Trace,
    steps: Range<u32>,
    sentences: Vec<Sentence<'a>>,
}

impl<'a> Caption<'a> {
    /// Describes steps in as much detail as fits into `room` words. At least one sentence remains,
    /// except that the last steps of a run have none if they are only bookkeeping.
    pub(crate) fn fitted(trace: &'a Trace, steps: Range<u32>, room: usize) -> Self {
        Self::new(trace, steps, room, Extent::Whole)
    }

    /// Describes some steps of a beat, whatever follows them. There may be no sentence.
    pub(crate) fn so_far(trace: &'a Trace, steps: Range<u32>, room: usize) -> Self {
        let mut caption = Self::new(trace, steps, room, Extent::Part);
        caption.sentences.retain(|sentence| !matches!(sentence, Sentence::Nothing));
        caption
    }

    fn new(trace: &'a Trace, steps: Range<u32>, room: usize, extent: Extent) -> Self {
        let mut caption = Self { trace, steps: steps.clone(), sentences: Vec::new() };
        if let Some(fault) = fault(trace, steps.start) {
            caption.sentences = injected(trace, steps.start, fault);
        } else {
            let most =
                match (trace.scenario.info().family.info().has_steps, steps.end == trace.len()) {
                    // A saga logs before every command and with every step. Those writes would
                    // obscure the services' actions.
                    (true, _) => Detail::NoLogs,
                    (_, true) => Detail::NoLazyLogs,
                    _ => Detail::All,
                };
            let less = [Detail::NoLogs, Detail::NoReceivers, Detail::NoTimeouts];
            for detail in [most].into_iter().chain(less.into_iter().filter(|level| *level > most)) {
                caption.sentences = describe(trace, steps.clone(), detail, extent);
                if caption.words() <= room {
                    break;
                }
            }
        }

        // Drop the least important sentences until the caption fits.
        while caption.sentences.len() > 1 && caption.words() > room {
            let least = (0..caption.sentences.len())
                .max_by_key(|place| caption.sentences[*place].title(trace, steps.clone()));
            caption.sentences.remove(least.expect("there are sentences"));
        }

        caption
    }

    /// Reduces each sentence to its most important action.
    pub(crate) fn shorten(&mut self) {
        let has_steps = self.trace.scenario.info().family.info().has_steps;
        for sentence in &mut self.sentences {
            match sentence {
                Sentence::Acts(Clause { actions, .. }) => {
                    let main = actions
                        .iter()
                        .copied()
                        .min_by_key(|action| Title::of(*action, true, has_steps));
                    actions.retain(|action| Some(*action) == main);
                }
                Sentence::Restart { decision, .. } => *decision = None,
                _ => {}
            }
        }
    }

    pub(crate) fn words(&self) -> usize {
        self.text().split_whitespace().count()
    }

    /// Returns the title of the most important sentence, if there is any.
    pub(crate) fn title(&self) -> Option<Title> {
        if let Some(fault) = fault(self.trace, self.steps.start)
            && fault.kind() != FaultKind::Drop
        {
            return Some(Title::Fault(fault.kind()));
        }
        self.sentences.iter().map(|sentence| sentence.title(self.trace, self.steps.clone())).min()
    }

    pub(crate) fn text(&self) -> String {
        let text = |sentence: &Sentence<'_>| match sentence {
            Sentence::Event(event) => narrate::sentence(self.trace, event).unwrap_or_default(),
            _ => sentence.clause(self.trace, self.steps.clone()).unwrap_or_default() + ".",
        };
        self.sentences.iter().map(text).collect::<Vec<_>>().join(" ")
    }

    /// Returns the first sentence without its full stop, or `None` if its text comes from the event
    /// list.
    pub(crate) fn heading(&self) -> Option<String> {
        self.sentences.first()?.clause(self.trace, self.steps.clone())
    }
}

impl Sentence<'_> {
    /// Returns the title for a beat with these steps.
    fn title(&self, trace: &Trace, steps: Range<u32>) -> Title {
        let has_steps = trace.scenario.info().family.info().has_steps;
        match *self {
            Self::Acts(ref clause) => {
                let leaders = trace.setup.leaders();
                // Once a leader has decided, the other leaders of its transaction only follow.
                let decides = |event: &Event| {
                    event.new_decision().is_some()
                        && event.process().is_some_and(|id| leaders.contains(id))
                };
                let is_open = || {
                    !trace.setup.script.transactions.is_empty()
                        || !trace.events_until(steps.start).iter().any(decides)
                };
                let title_as = |leads| {
                    let titles =
                        clause.actions.iter().map(|action| Title::of(*action, leads, has_steps));
                    titles.min().expect("a clause has an action")
                };
                // An endless run has too many beats to read all earlier events for each.
                let may_lead = !clause.who.intersection(leaders).is_empty()
                    && title_as(true) != title_as(false);
                let title = title_as(may_lead && is_open());
                let subject = Subject { trace, steps, who: clause.who };
                if title == Title::Vote && subject.gives_up() { Title::Timeout } else { title }
            }
            Self::Lost { .. } => Title::Loss,
            Self::Received(ref delivery) => delivery.title(),
            Self::Disturbed(message, FaultKind::Drop) => {
                Title::of_loss(Meaning::of(&trace.setup, message))
            }
            Self::Disturbed(_, kind) => Title::Fault(kind),
            Self::Crash(_) => Title::Fault(FaultKind::Crash),
            Self::Restart { .. } => Title::Fault(FaultKind::Recover),
            Self::Partition(..) => Title::Fault(FaultKind::Cut),
            Self::Heal => Title::Fault(FaultKind::Heal),
            Self::Injected(fault) => Title::Fault(fault.kind()),
            Self::Event(Event::Began) => Title::Begin,
            Self::Event(Event::Wrote { .. }) => Title::Log,
            Self::Event(Event::WorkBegan { .. } | Event::WorkEnded { .. }) => Title::Work,
            Self::Event(Event::RivalWrote { .. }) => Title::Fault(FaultKind::Rival),
            Self::Event(Event::Noted { note: Note::Broken { .. }, .. }) => Title::Error,
            Self::Event(Event::Noted { note: Note::Parked { .. }, .. }) => Title::Parked,
            Self::Event(_) | Self::LostRecords(..) | Self::Nothing => Title::Continue,
        }
    }

    /// Returns the text without the full stop, or `None` if the text comes from the event list.
    fn clause(&self, trace: &Trace, steps: Range<u32>) -> Option<String> {
        let setup = &trace.setup;
        Some(match *self {
            Self::Acts(Clause { who, ref actions, .. }) => {
                let actor = Subject { trace, steps, who };
                let all: Vec<_> = actions.iter().map(|action| actor.predicate(*action)).collect();
                format!("{} {}", subject(setup, who), list(&all))
            }
            Self::Lost { why, ref names, from, to } => loss(trace, why, names, from, to),
            Self::Received(ref delivery) => delivery.text(setup),
            Self::Disturbed(message, kind) => disturbance(trace, message, kind),
            Self::Crash(who) => format!("{} crash{}", subject(setup, who), agree(who, "es", "")),
            Self::LostRecords(id, count) => {
                let s = if count == 1 { "" } else { "s" };
                format!("{} loses {count} non-forced record{s}", setup.display_name(id))
            }
            Self::Restart { id, decision, is_in_doubt } => {
                let is_empty = trace.snapshot(steps.start).processes[id.index()].log.is_empty();
                let log = if is_empty { "with an empty log" } else { "from its log" };
                let actor = Subject { trace, steps, who: ProcessSet::one(id) };
                let then = match decision {
                    Some(decision) => format!(", and {}", actor.predicate(decision)),
                    None => if is_in_doubt { ", and is in doubt" } else { "" }.into(),
                };
                format!("{} restarts {log}{then}", setup.display_name(id))
            }
            Self::Partition(from, to) => {
                let exception = narrate::local_exception(setup, from, to);
                format!(
                    "A partition separates {} from {}{exception}",
                    group(setup, from),
                    other_group(setup, to, from)
                )
            }
            Self::Heal => "The network heals".into(),
            Self::Event(_) => return None,
            Self::Injected(fault) => {
                format!("Injected: {}", narrate::fault(setup, trace.scenario.info(), &fault))
            }
            Self::Nothing => "No message is sent and nothing is logged".into(),
        })
    }
}

fn narrated<'a>(trace: &Trace, event: &'a Event) -> Option<Sentence<'a>> {
    narrate::sentence(trace, event).map(|_| Sentence::Event(event))
}

/// Describes a step that an intervention caused.
fn injected(trace: &Trace, step: u32, fault: Fault) -> Vec<Sentence<'_>> {
    if let Fault::Cut { from, to, both_ways: true } = fault {
        return vec![Sentence::Partition(from, to)];
    }

    let (mut sentences, mut crashed) = (Vec::new(), ProcessSet::EMPTY);
    for event in trace.events_of(step) {
        let action = action(trace, step, step + 1, event, Detail::NoLogs);
        let restarted = sentences.iter_mut().find_map(|sentence| match sentence {
            Sentence::Restart { id, decision, is_in_doubt } if event.process() == Some(*id) => {
                Some((decision, is_in_doubt))
            }
            _ => None,
        });
        let sentence = match (event, restarted, action) {
            (Event::Changed { status, .. }, Some((decision, is_in_doubt)), _) => {
                *decision = action.or(*decision);
                *is_in_doubt = status.outcome_status == OutcomeStatus::InDoubt;
                None
            }
            (&Event::Recovered { process: id }, ..) => {
                Some(Sentence::Restart { id, decision: None, is_in_doubt: false })
            }
            (&Event::Crashed { process, lost_records }, ..) => {
                crashed.insert(process);
                (lost_records > 0).then_some(Sentence::LostRecords(process, lost_records))
            }
            (
                Event::Lost { message, why: Loss::Dropped }
                | Event::Duplicated { message, .. }
                | Event::Delayed { message },
                ..,
            ) => Some(Sentence::Disturbed(&trace.messages[message.index()], fault.kind())),
            (Event::Healed, ..) => Some(Sentence::Heal),
            (.., Some(action)) => event.process().map(|id| Sentence::Acts(Clause::one(id, action))),
            _ => narrated(trace, event),
        };
        sentences.extend(sentence);
    }

    if !crashed.is_empty() {
        // A failed write comes before the crash that it causes.
        let place = if matches!(fault, Fault::Crash(_)) { 0 } else { sentences.len() };
        sentences.insert(place, Sentence::Crash(crashed));
    }
    if sentences.is_empty() {
        sentences.push(Sentence::Injected(fault));
    }

    sentences
}

fn describe(trace: &Trace, steps: Range<u32>, detail: Detail, extent: Extent) -> Vec<Sentence<'_>> {
    let events = || steps.clone().flat_map(|step| trace.events_of(step));
    let is_notable = |event: &&Event| {
        matches!(
            event,
            Event::RivalWrote { .. }
                | Event::Noted { note: Note::Broken { .. } | Note::Parked { .. }, .. }
        )
    };

    let mut sentences: Vec<_> =
        clauses(trace, steps.clone(), detail, extent).into_iter().map(Sentence::Acts).collect();
    sentences.extend(events().filter(is_notable).filter_map(|event| narrated(trace, event)));
    // Naming only some of the receivers would imply that the others got their messages.
    let has_new_loss = events().any(|event| {
        matches!(event, Event::Lost { why: Loss::ReceiverDown, .. })
            && !is_known_loss(trace, steps.start, event)
    });
    let needs_loss = has_new_loss || (sentences.is_empty() && matches!(extent, Extent::Whole));
    let news = events().filter(|event| needs_loss || !is_known_loss(trace, steps.start, event));
    sentences.extend(losses(trace, news));
    if steps.end == trace.len() {
        return sentences;
    }

    if sentences.is_empty() {
        sentences.extend(deliveries(trace, steps.clone()).into_iter().map(Sentence::Received));
    }
    if sentences.is_empty() {
        // The beat in which a saga's work ends describes it.
        let is_told_later = |event: &Event| matches!(event, Event::WorkBegan { work, .. } if *work != Work::Prepare);
        let rest = events().filter(|event| !is_told_later(event));
        sentences.extend(rest.filter_map(|event| narrated(trace, event)));
    }
    if sentences.is_empty() {
        sentences.push(Sentence::Nothing);
    }
    sentences
}

/// Returns whether the steps only deliver or confirm messages and do bookkeeping.
pub(crate) fn is_quiet(trace: &Trace, steps: Range<u32>) -> bool {
    let is_quiet = |step, event: &Event| {
        !matches!(event, Event::Began | Event::Lost { .. } | Event::Wrote { forced: true, .. })
            && matches!(
                action(trace, step, steps.end, event, Detail::NoLogs),
                None | Some(Action::Confirm(_) | Action::Receive { .. } | Action::Ignore { .. })
            )
    };
    steps.clone().all(|step| trace.events_of(step).iter().all(|event| is_quiet(step, event)))
}

/// Returns whether a step delivers a late or repeated message that a caption mentions.
pub(crate) fn is_unusual_arrival(trace: &Trace, step: u32) -> bool {
    arrival::unusual(trace, step).is_some()
}

/// Returns whether a step delivers a message that its receiver has had before, and ignores.
pub(crate) fn is_ignored_repeat(trace: &Trace, step: u32) -> bool {
    matches!(arrival::unusual(trace, step), Some(Action::Ignore { is_repeat: true, .. }))
}

/// Returns whether an event loses a message to a process whose crash has cost another one before
/// `cursor`.
pub(super) fn is_known_loss(trace: &Trace, cursor: u32, event: &Event) -> bool {
    let receiver = |event: &Event| match event {
        Event::Lost { message, why: Loss::ReceiverDown } => {
            Some(trace.messages[message.index()].to)
        }
        _ => None,
    };
    let Some(process) = receiver(event) else { return false };
    let past = trace.events_until(cursor).iter().rev();
    past.take_while(|earlier| **earlier != Event::Recovered { process })
        .any(|earlier| receiver(earlier) == Some(process))
}

/// Returns a sentence for each cause of lost messages.
fn losses<'a>(trace: &'a Trace, events: impl Iterator<Item = &'a Event>) -> Vec<Sentence<'a>> {
    let mut lost = [Loss::Dropped, Loss::Cut, Loss::ReceiverDown]
        .map(|why| (why, Vec::new(), ProcessSet::EMPTY, ProcessSet::EMPTY));
    for event in events {
        if let Event::Lost { message, why } = event
            && let Some((_, names, from, to)) = lost.iter_mut().find(|(cause, ..)| cause == why)
        {
            let message = &trace.messages[message.index()];
            push_new(names, &*message.name);
            from.insert(message.from);
            to.insert(message.to);
        }
    }
    let lost = lost.into_iter().filter(|(_, names, ..)| !names.is_empty());
    lost.map(|(why, names, from, to)| Sentence::Lost { why, names, from, to }).collect()
}

fn loss(trace: &Trace, why: Loss, names: &[&str], from: ProcessSet, to: ProcessSet) -> String {
    let (senders, receivers) = (group(&trace.setup, from), group(&trace.setup, to));
    let messages = match names {
        [name] if from.len() == 1 || to.len() == 1 => {
            format!("{} from {senders} to {receivers}", label(&trace.setup, name))
        }
        _ => "several messages".into(),
    };
    match why {
        Loss::Dropped => format!("The network drops {messages}"),
        Loss::Cut => format!("The partition blocks {messages}"),
        Loss::ReceiverDown => {
            let it_is = agree(to, "it is", "they are");
            format!("Messages to {receivers} are lost, because {it_is} down")
        }
    }
}

fn disturbance(trace: &Trace, message: &MessageView, kind: FaultKind) -> String {
    let setup = &trace.setup;
    let (from, to) = (setup.display_name(message.from), setup.display_name(message.to));
    let fate = match kind {
        FaultKind::Drop => "lost",
        FaultKind::Duplicate => "duplicated",
        _ => "delayed",
    };
    let what = match Meaning::of(setup, message) {
        Meaning::Saga(SagaMessage::Receipt(..)) => {
            format!("The {}", setup.message_label(&message.name)).into()
        }
        _ => label(setup, &message.name),
    };
    format!("{what} from {from} to {to} is {fate}")
}
