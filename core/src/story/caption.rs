//! Describes several steps in a few words, by merging the processes that do the same.

use alloc::{
    collections::BTreeMap,
    format,
    string::{String, ToString},
    vec,
    vec::Vec,
};
use core::ops::Range;

use super::{
    beats::fault,
    noun::noun,
    words::{agree, group, list, push_new, subject},
};
use crate::{
    analysis::narrate,
    event::{Event, Loss},
    fault::Fault,
    protocol::{Decision, Note, Phase, ProcessId, ProcessSet, Purpose, Role, Work, WorkOutcome},
    scenario::phrases::awaited,
    trace::Trace,
};

/// The maximum length of a caption.
const MAX_WORDS: usize = 25;

/// Something that a process does.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Action<'a> {
    TimeOut(u8),
    Work(Work, WorkOutcome),
    Log { record: &'a str, forced: bool },
    Decide { decision: Decision, is_logged: bool },
    Send { name: &'a str, is_vote: bool, to: ProcessSet },
}

/// The amount of detail in a caption, the most first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Detail {
    All,
    NoLogs,
    NoReceivers,
    NoTimeouts,
}

/// A statement about some steps.
enum Sentence<'a> {
    /// A group of processes takes the same actions.
    Acts(ProcessSet, Vec<Action<'a>>),
    Lost {
        why: Loss,
        names: Vec<&'a str>,
        from: ProcessSet,
        to: ProcessSet,
    },
    Received(ProcessSet, &'a str),
    Crash(ProcessSet),
    /// A process crashes because a write failed.
    Halt(ProcessSet),
    LostRecords(ProcessId, u32),
    Partition(ProcessSet, ProcessSet),
    /// An event, in the words of the event list.
    Event(&'a Event),
    /// A fault that has no event to describe.
    Injected(Fault),
    Nothing,
    /// The name of the property that the steps violate.
    Violates(&'a str),
}

/// The statements that describe a beat.
pub(super) struct Caption<'a> {
    steps: Vec<u32>,
    sentences: Vec<Sentence<'a>>,
}

impl<'a> Caption<'a> {
    /// Describes steps in as much detail as [`MAX_WORDS`] allows.
    pub(super) fn fitted(trace: &'a Trace, steps: Range<u32>, violated: Option<&'a str>) -> Self {
        let mut caption = Self { steps: steps.collect(), sentences: Vec::new() };
        // A saga logs before every command and with every step, which would bury what the services do.
        let is_saga = trace.scenario.info().family.info().has_steps;
        let details = [Detail::All, Detail::NoLogs, Detail::NoReceivers, Detail::NoTimeouts];
        for detail in details.into_iter().skip(is_saga.into()) {
            caption.sentences = match *caption.steps {
                [step] if fault(trace, step).is_some() => injected(trace, step),
                _ => describe(trace, &caption.steps, detail),
            };
            caption.sentences.extend(violated.map(Sentence::Violates));
            if caption.fits(trace) {
                return caption;
            }
        }
        let kept = 1 + usize::from(violated.is_some());
        while caption.sentences.len() > kept && !caption.fits(trace) {
            caption.sentences.remove(caption.sentences.len() - kept);
        }
        caption
    }

    fn fits(&self, trace: &Trace) -> bool {
        self.whole(trace).split_whitespace().count() <= MAX_WORDS
    }

    fn whole(&self, trace: &Trace) -> String {
        let all: Vec<_> = self.sentences.iter().map(|it| it.text(trace, &self.steps)).collect();
        all.join(" ")
    }

    /// Returns the text, which is cut off if even one sentence is too long.
    pub(super) fn text(&self, trace: &Trace) -> String {
        let whole = self.whole(trace);
        let words: Vec<_> = whole.split_whitespace().collect();
        if words.len() > MAX_WORDS { words[..MAX_WORDS].join(" ") + "…" } else { whole }
    }
}

impl Sentence<'_> {
    fn text(&self, trace: &Trace, steps: &[u32]) -> String {
        let setup = &trace.setup;
        match *self {
            Self::Acts(who, ref actions) => {
                let all: Vec<_> =
                    actions.iter().map(|it| predicate(trace, steps, who, *it)).collect();
                format!("{} {}.", subject(setup, who), list(&all))
            }
            Self::Lost { why, ref names, from, to } => loss(trace, why, names, from, to),
            Self::Received(who, name) => {
                format!("{} receive{} {name}.", subject(setup, who), agree(who, "s", ""))
            }
            Self::Crash(who) => format!("{} crash{}.", subject(setup, who), agree(who, "es", "")),
            Self::Halt(who) => {
                let what = agree(who, "crashes: its", "crash: their");
                format!("{} {what} volatile state is lost.", setup.display_names(who))
            }
            Self::LostRecords(id, count) => {
                let s = if count == 1 { "" } else { "s" };
                format!("{} loses {count} non-forced record{s}.", setup.display_name(id))
            }
            Self::Partition(from, to) => {
                format!("A partition separates {} from {}.", group(setup, from), group(setup, to))
            }
            Self::Event(event) => narrate::sentence(trace, event).unwrap_or_default(),
            Self::Injected(fault) => {
                format!("Injected: {}.", narrate::fault(setup, trace.scenario.info(), &fault))
            }
            Self::Nothing => "No message is sent and nothing is logged.".into(),
            Self::Violates(name) => format!("This violates the property “{name}”."),
        }
    }
}

fn narrated<'a>(trace: &Trace, event: &'a Event) -> Option<Sentence<'a>> {
    narrate::sentence(trace, event).map(|_| Sentence::Event(event))
}

/// Describes a step that an intervention caused.
fn injected(trace: &Trace, step: u32) -> Vec<Sentence<'_>> {
    let fault = fault(trace, step);
    if let Some(Fault::Cut { from, to, both_ways: true }) = fault {
        return vec![Sentence::Partition(from, to)];
    }
    let (mut sentences, mut crashed) = (Vec::new(), ProcessSet::EMPTY);
    for event in trace.events_of(step) {
        if let Event::Crashed { process, lost_records } = *event {
            crashed.insert(process);
            sentences
                .extend((lost_records > 0).then_some(Sentence::LostRecords(process, lost_records)));
        }
        sentences.extend(narrated(trace, event));
    }
    if matches!(fault, Some(Fault::Crash(_))) && !crashed.is_empty() {
        sentences.insert(0, Sentence::Crash(crashed));
    } else if !crashed.is_empty() {
        sentences.push(Sentence::Halt(crashed));
    }
    if sentences.is_empty() {
        sentences.extend(fault.map(Sentence::Injected));
    }
    sentences
}

fn describe<'a>(trace: &'a Trace, steps: &[u32], detail: Detail) -> Vec<Sentence<'a>> {
    let events = || steps.iter().flat_map(|step| trace.events_of(*step));
    // These are rare and decisive, so they come first and survive shortening.
    let is_notable = |event: &&Event| {
        matches!(
            event,
            Event::RivalWrote { .. }
                | Event::Noted { note: Note::Broken { .. } | Note::Parked { .. }, .. }
        )
    };
    let mut sentences: Vec<_> =
        events().filter(is_notable).filter_map(|it| narrated(trace, it)).collect();
    sentences
        .extend(actors(trace, steps, detail).into_iter().map(|(who, it)| Sentence::Acts(who, it)));
    sentences.extend(losses(trace, events()));
    if sentences.is_empty() {
        sentences.extend(deliveries(trace, events()));
    }
    if sentences.is_empty() {
        sentences.extend(events().filter_map(|event| narrated(trace, event)));
    }
    if sentences.is_empty() {
        sentences.push(Sentence::Nothing);
    }
    sentences
}

/// Returns each group of processes that take the same actions, in the order in which they begin.
fn actors<'a>(
    trace: &'a Trace,
    steps: &[u32],
    detail: Detail,
) -> Vec<(ProcessSet, Vec<Action<'a>>)> {
    let mut each: Vec<(ProcessId, Vec<Action<'a>>)> = Vec::new();
    for events in steps.iter().map(|step| trace.events_of(*step)) {
        for event in events {
            let (Some(id), Some(action)) = (event.process(), action(event, events, detail)) else {
                continue;
            };
            match each.iter_mut().find(|(known, _)| *known == id) {
                Some((_, actions)) => add(actions, action),
                None => each.push((id, vec![action])),
            }
        }
    }
    let mut groups: Vec<(ProcessSet, Vec<Action<'a>>)> = Vec::new();
    for (id, actions) in each {
        match groups.iter_mut().find(|(_, known)| *known == actions) {
            Some((who, _)) => _ = who.insert(id),
            None => groups.push((ProcessSet::one(id), actions)),
        }
    }
    groups
}

/// Adds an action of one process. Messages with the same name become one action with several receivers.
fn add<'a>(actions: &mut Vec<Action<'a>>, action: Action<'a>) {
    for known in actions.iter_mut() {
        if let (Action::Send { name, to, .. }, Action::Send { name: next, to: more, .. }) =
            (known, action)
            && *name == next
        {
            *to = to.union(more);
            return;
        }
    }
    push_new(actions, action);
}

/// Returns the action in an event, given all events of its step.
fn action<'a>(event: &'a Event, step: &[Event], detail: Detail) -> Option<Action<'a>> {
    let logs = |it: &Event| matches!(it, Event::Wrote { .. }) && detail == Detail::All;
    if let Some(decision) = event.new_decision() {
        return Some(Action::Decide { decision, is_logged: step.iter().any(logs) });
    }
    Some(match event {
        Event::TimedOut { timer, .. } if detail < Detail::NoTimeouts => Action::TimeOut(timer.kind),
        Event::WorkEnded {
            work: Work::Prepare,
            outcome: WorkOutcome::Done | WorkOutcome::ReadOnly,
            ..
        }
        | Event::Wrote { purpose: Purpose::Receipt, .. } => return None,
        Event::WorkEnded { work, outcome, .. } => Action::Work(*work, *outcome),
        Event::Wrote { name, forced, .. }
            if logs(event) && step.iter().all(|it| it.new_decision().is_none()) =>
        {
            Action::Log { record: name, forced: *forced }
        }
        Event::Sent { name, vote, phase, to, .. } if *phase != Phase::Receipt => {
            let to =
                if detail < Detail::NoReceivers { ProcessSet::one(*to) } else { ProcessSet::EMPTY };
            Action::Send { name, is_vote: vote.is_some(), to }
        }
        _ => return None,
    })
}

fn predicate(trace: &Trace, steps: &[u32], who: ProcessSet, action: Action<'_>) -> String {
    let (setup, info, s) = (&trace.setup, trace.scenario.info(), agree(who, "s", ""));
    match action {
        Action::TimeOut(timer) => {
            let verb = if info.is_interrupt(timer) {
                agree(who, "is interrupted by", "are interrupted by")
            } else {
                agree(who, "times out waiting for", "time out waiting for")
            };
            format!("{verb} {}", awaited(info, timer))
        }
        Action::Work(work, outcome) => local_work(trace, steps, who, work, outcome),
        Action::Log { record, forced } => {
            format!(
                "log{s} “{}”{}",
                setup.record_label(record),
                if forced { "" } else { " lazily" }
            )
        }
        Action::Decide { decision, is_logged } => {
            if info.family.info().has_steps {
                format!("mark{s} the saga as {}", info.past_tense(decision))
            } else if is_logged {
                format!("log{s} the decision to {}", decision.name())
            } else {
                format!("decide{s} to {}", decision.name())
            }
        }
        Action::Send { name, is_vote, to } => {
            let repeats = repeats(trace, steps, who, name);
            let has_steps = info.family.info().has_steps;
            let is_to_leader = |to: ProcessSet| {
                to.len() == 1 && to.without(setup.with_role(Role::Orchestrator)).is_empty()
            };
            // The page labels each arrow with the paper's name, so its captions can say what the message means.
            let name = if setup.is_shop() && !name.contains(" with ") {
                noun(trace, name)
            } else {
                name.into()
            };
            let name = &*name;
            if is_vote && to.len() <= 1 && ["YES", "NO", "READ"].contains(&name) {
                format!("vote{s} {name}{repeats}")
            } else if let Some(result) = reply(name).filter(|_| has_steps && is_to_leader(to)) {
                format!("report{s} {result}{repeats}")
            } else if to.is_empty() {
                format!("send{s} {name}{repeats}")
            } else {
                format!("send{s} {name} to {}{repeats}", group(setup, to))
            }
        }
    }
}

fn local_work(
    trace: &Trace,
    steps: &[u32],
    who: ProcessSet,
    work: Work,
    outcome: WorkOutcome,
) -> String {
    let (Work::Step(step) | Work::Compensate(step)) = work else {
        let may_retry = outcome == WorkOutcome::Failed && trace.setup.program.is_some();
        return if may_retry {
            agree(who, "fails to prepare", "fail to prepare")
        } else {
            "cannot prepare"
        }
        .into();
    };
    let (setup, undoes, s) = (&trace.setup, work != Work::Step(step), agree(who, "s", ""));
    let shop = setup.shop_action(step, undoes).filter(|_| outcome != WorkOutcome::ReadOnly);
    let (verb, step) = match shop {
        Some((verb, object)) => (verb, object.into()),
        None => (if undoes { "compensate" } else { "execute" }, setup.step_label("step", step)),
    };
    match outcome {
        WorkOutcome::Done if shop.is_some() && !takes_effect(trace, steps, work) => {
            format!("{} to {verb} {step}", agree(who, "tries", "try"))
        }
        WorkOutcome::Done | WorkOutcome::ReadOnly => format!("{verb}{s} {step}"),
        WorkOutcome::Refused => format!("refuse{s} to {verb} {step}"),
        WorkOutcome::Failed => format!("fail{s} to {verb} {step}"),
    }
}

/// Returns whether work that ends in these steps takes effect. That needs a later log write, which a crash can prevent.
pub(super) fn takes_effect(trace: &Trace, steps: &[u32], work: Work) -> bool {
    let ends = |event: &Event| match event {
        Event::WorkEnded { process, work: it, outcome: WorkOutcome::Done } if *it == work => {
            Some(*process)
        }
        _ => None,
    };
    let end = steps.iter().find_map(|at| Some((*at, trace.events_of(*at).iter().find_map(ends)?)));
    let Some((at, id)) = end else { return false };
    let later = trace.events[trace.events_until(at).len()..].iter();
    let mut own = later
        .filter(|it| it.process() == Some(id))
        .take_while(|it| !matches!(it, Event::Crashed { .. }));
    own.any(|event| match event {
        Event::Noted { note: Note::Applied { step, .. }, .. } => work == Work::Step(*step),
        Event::Noted { note: Note::Compensated { step, .. }, .. } => {
            work == Work::Compensate(*step)
        }
        _ => false,
    })
}

/// Returns what a service's reply says, if its name has one of the usual endings.
fn reply(name: &str) -> Option<&'static str> {
    match name.rsplit_once(' ')?.1 {
        "done" => Some("success"),
        "refused" => Some("a refusal"),
        "failed" => Some("a failure"),
        _ => None,
    }
}

/// Returns a phrase for how often a group sends a message, which is empty if it does so for the first time.
fn repeats(trace: &Trace, steps: &[u32], who: ProcessSet, wanted: &str) -> String {
    let (mut counts, mut is_retry) = (BTreeMap::new(), true);
    for event in steps.iter().flat_map(|step| trace.events_of(*step)) {
        if let Event::Sent { from, to, name, again, .. } = event
            && who.contains(*from)
            && name == wanted
        {
            *counts.entry((*from, *to)).or_insert(0) += 1;
            is_retry &= *again;
        }
    }
    match (counts.values().min(), counts.values().max()) {
        (Some(2), Some(2)) => if is_retry { " twice more" } else { " twice" }.into(),
        (Some(least), Some(most @ 3..)) if least == most => {
            // A digit would run into a name such as `T3`.
            let word =
                ["three", "four", "five", "six", "seven", "eight", "nine"].get(*most as usize - 3);
            let most = word.map_or_else(|| most.to_string(), ToString::to_string);
            format!(" {most} {}times", if is_retry { "more " } else { "" })
        }
        (_, Some(2_u32..)) => " repeatedly".into(),
        _ => if is_retry { " again" } else { "" }.to_string(),
    }
}

/// Returns a sentence for each cause of lost messages.
fn losses<'a>(trace: &'a Trace, events: impl Iterator<Item = &'a Event>) -> Vec<Sentence<'a>> {
    let mut lost: BTreeMap<Loss, (Vec<&str>, ProcessSet, ProcessSet)> = BTreeMap::new();
    for event in events {
        if let Event::Lost { message, why } = event {
            let (message, (names, from, to)) =
                (&trace.messages[message.index()], lost.entry(*why).or_default());
            push_new(names, &*message.name);
            from.insert(message.from);
            to.insert(message.to);
        }
    }
    lost.into_iter()
        .map(|(why, (names, from, to))| Sentence::Lost { why, names, from, to })
        .collect()
}

fn loss(trace: &Trace, why: Loss, names: &[&str], from: ProcessSet, to: ProcessSet) -> String {
    let (senders, receivers) = (group(&trace.setup, from), group(&trace.setup, to));
    let messages = match names[..] {
        [name] if from.len() == 1 || to.len() == 1 => {
            format!("{name} from {senders} to {receivers}")
        }
        _ => "several messages".into(),
    };
    match why {
        Loss::Dropped => format!("The network drops {messages}."),
        Loss::Cut => format!("The partition blocks {messages}."),
        Loss::ReceiverDown => format!(
            "Messages to {receivers} are lost, because {} down.",
            agree(to, "it is", "they are")
        ),
    }
}

fn deliveries<'a>(trace: &'a Trace, events: impl Iterator<Item = &'a Event>) -> Vec<Sentence<'a>> {
    let mut received: BTreeMap<&str, ProcessSet> = BTreeMap::new();
    for event in events {
        if let Event::Received { message, process } = event {
            received.entry(&trace.messages[message.index()].name).or_default().insert(*process);
        }
    }
    received.into_iter().map(|(name, who)| Sentence::Received(who, name)).collect()
}
