//! Describes the steps and interventions of a run in English.

mod counted;
mod design;
mod saga;
mod timers;
mod transactions;
mod work;

use alloc::{
    format,
    string::{String, ToString},
    vec::Vec,
};

use coordinator_protocols::protocol::{
    Note, OutcomeStatus, ProcessId, ProcessSet, ProtocolInfo, Role, Setup,
};

use super::verdict::failure;
use crate::{
    event::{Event, Loss, MessageId},
    fault::Fault,
    program::Program,
    scenario::{
        Intervention, LeftOut, NoPlace, Scenario,
        phrases::{self, Names, Spelling},
    },
    trace::{Cut, End, Refused, Trace},
};
pub use counted::Counted;
pub use timers::{awaited_in, starts_scan, timeout_in};

/// Returns a qualification for a partition whose sides share a machine, or else an empty string.
pub fn local_exception(setup: &Setup, from: ProcessSet, to: ProcessSet) -> &'static str {
    let is_shared = |one| to.into_iter().any(|other| setup.share_host(one, other));
    if from.into_iter().any(is_shared) { " (except within a machine)" } else { "" }
}

/// Describes a step in one or two sentences.
pub fn step(trace: &Trace, step: u32) -> String {
    sentences(trace, step).join(" ")
}

/// Returns a sentence for each notable event of a step.
pub fn sentences(trace: &Trace, step: u32) -> Vec<String> {
    // The names in a shop or a design are too long to list once for each direction.
    if let [Event::Cut { from, to }, Event::Cut { from: back, to: forth }] = trace.events_of(step)
        && (from, to) == (forth, back)
        && (trace.setup.is_shop() || trace.design_run().is_some())
    {
        let [from, to] = [from, to].map(|side| trace.setup.display_names(*side));
        return Vec::from([format!("A partition separates {from} from {to}.")]);
    }

    if let Some(sentences) = design::sentences(trace, step) {
        return sentences;
    }

    let mut sentences: Vec<String> = Vec::new();
    let mut crashed = ProcessSet::EMPTY;
    for event in trace.events_of(step) {
        if let Event::Crashed { process, lost_records } = event {
            crashed.insert(*process);
            if *lost_records > 0 {
                let name = trace.setup.display_name(*process);
                let records = if *lost_records == 1 { "record" } else { "records" };
                sentences.push(format!("{name} loses {lost_records} non-forced {records}."));
            }
        }
        sentences.extend(sentence(trace, event));
    }

    if !crashed.is_empty() {
        let what = if crashed.len() == 1 { "crashes: its" } else { "crash: their" };
        let names = trace.setup.display_names(crashed);
        sentences.insert(0, format!("{names} {what} volatile state is lost."));
    }
    sentences
}

/// Describes an event, or returns `None` if it is not notable.
pub fn sentence(trace: &Trace, event: &Event) -> Option<String> {
    let name = |process: &ProcessId| trace.setup.display_name(*process);
    if let Some(sentence) = message_sentence(trace, event) {
        return Some(sentence);
    }

    Some(match event {
        Event::Began => beginning(trace),
        Event::Wrote { process, name: written, forced, .. } => {
            let how = if *forced { "force-writes" } else { "lazily writes" };
            let label = trace.setup.record_label(written);
            format!("{} {how} “{label}” to its log.", name(process))
        }
        Event::WorkBegan { process, work } => work::began(&trace.setup, name(process), *work),
        Event::WorkEnded { process, work, outcome } => {
            work::ended(&trace.setup, name(process), *work, *outcome)
        }
        Event::TimedOut { process, timer } => {
            format!("{} {}.", name(process), timeout_in(trace, timer.kind))
        }
        Event::Changed { process, status, was } if status.outcome_status != *was => {
            return outcome_changed(trace, *process, status.outcome_status);
        }
        Event::Recovered { process } => format!("{} restarts from its log.", name(process)),
        Event::Cut { from, to } => {
            format!(
                "A partition blocks messages from {} to {}{}.",
                trace.setup.display_names(*from),
                trace.setup.display_names(*to),
                local_exception(&trace.setup, *from, *to)
            )
        }
        Event::Healed => "The network heals: every link works again.".into(),
        Event::RivalWaits { .. } | Event::RivalWrote { .. } | Event::Fault { .. } => {
            return environment_sentence(trace, event);
        }
        Event::Noted { process, note: Note::Broken { line, column, why } } => {
            format!("{} fails{}", name(process), failure(trace, *process, (*line, *column), why))
        }
        Event::Noted { process, note: Note::Leads { term } } => {
            format!("{} now leads its group, in term {term}", name(process))
        }
        Event::Noted { process, note: Note::StepsDown } => format!("{} steps down", name(process)),
        Event::Noted { note, .. } if trace.scenario.info().family.info().has_steps => {
            return saga::noted(trace, *note);
        }
        Event::Noted { process, note } => return transactions::noted(trace, *process, *note),
        Event::Sent { .. }
        | Event::Received { .. }
        | Event::Lost { .. }
        | Event::Duplicated { .. }
        | Event::Delayed { .. }
        | Event::Changed { .. }
        | Event::Planned { .. }
        | Event::Armed { .. }
        | Event::Disarmed { .. }
        | Event::Crashed { .. } => return None,
    })
}

fn beginning(trace: &Trace) -> String {
    let family = trace.scenario.info().family.info();
    let are_several = if family.has_steps {
        trace.setup.leaders().len() > 1
    } else {
        trace.setup.script.transactions.len() > 1
    };
    let unit = family.unit;
    if are_several { format!("The {unit}s begin.") } else { format!("The {unit} begins.") }
}

/// Describes an action of the environment on a process.
fn environment_sentence(trace: &Trace, event: &Event) -> Option<String> {
    let name = |process: &ProcessId| trace.setup.display_name(*process);
    Some(match event {
        Event::RivalWaits { process } => {
            format!("Another transaction tries to lock {}'s rows.", name(process))
        }
        Event::RivalWrote { process } => {
            format!("The other transaction writes to {}'s rows.", name(process))
        }
        Event::Fault { process, fault: Fault::Flush(_) } => {
            format!("The non-forced log records of {} reach stable storage.", name(process))
        }
        Event::Fault { process, fault: Fault::Fail { times, .. } } => {
            let attempts = match times {
                0 => "All further attempts".into(),
                1 => "The next attempt".into(),
                times => format!("The next {times} attempts"),
            };
            let work = trace.scenario.info().family.work_verb();
            format!("{attempts} by {} to {work} will fail.", name(process))
        }
        Event::Fault { process: _, fault } => {
            // Message faults have their own events, so they never reach this arm.
            let fault = fault.try_map_message(|_| Err(())).ok()?;
            let phrase = self::fault(&trace.setup, trace.scenario.info(), &fault);
            // A process name is not capitalized, even at the start of a sentence.
            let subject = phrase.split(' ').next().and_then(|word| trace.setup.named(word));
            if subject.is_some() { phrase + "." } else { capitalized(&phrase) + "." }
        }
        _ => return None,
    })
}

fn message_sentence(trace: &Trace, event: &Event) -> Option<String> {
    let name = |process: &ProcessId| trace.setup.display_name(*process);
    Some(match event {
        Event::Sent { from, to, name: word, again, .. } => {
            let again = if *again { " again" } else { "" };
            let word = trace.setup.message_noun(word);
            format!("{} sends {word} to {}{again}.", name(from), name(to))
        }
        Event::Received { message, process } => {
            let view = &trace.messages[message.index()];
            let word = trace.setup.message_noun(&view.name);
            format!("{} receives {word} from {}.", name(process), name(&view.from))
        }
        Event::Lost { message, why } => {
            let reason = match why {
                Loss::Dropped => "the network dropped it",
                Loss::Cut => "the link is cut",
                Loss::ReceiverDown => "the receiver is down",
            };
            format!("{} is lost: {reason}.", message_phrase(trace, *message))
        }
        Event::Duplicated { message, .. } => {
            format!("{} is duplicated.", message_phrase(trace, *message))
        }
        Event::Delayed { message } => format!("{} is delayed.", message_phrase(trace, *message)),
        _ => return None,
    })
}

fn outcome_changed(trace: &Trace, process: ProcessId, now: OutcomeStatus) -> Option<String> {
    let family = trace.scenario.info().family;
    let name = trace.setup.display_name(process);
    let is_bus = trace.setup.is_shop() && trace.setup.with_role(Role::Bus).contains(process);
    match now {
        OutcomeStatus::Decided(decision) if is_bus => Some(format!(
            "{name} records that the saga has ended as {}.",
            trace.scenario.info().past_tense(decision)
        )),
        OutcomeStatus::Decided(decision) if family.info().has_steps => Some(format!(
            "{name} marks the saga as {}.",
            trace.scenario.info().past_tense(decision)
        )),
        OutcomeStatus::Decided(decision) => Some(format!("{name} decides {}.", decision.name())),
        OutcomeStatus::InDoubt => Some(format!("{name} is in doubt: it cannot decide alone.")),
        OutcomeStatus::Undecided | OutcomeStatus::NotInvolved => None,
    }
}

fn message_phrase(trace: &Trace, message: MessageId) -> String {
    let view = &trace.messages[message.index()];
    let (from, to) = (trace.setup.display_name(view.from), trace.setup.display_name(view.to));
    format!("{} from {from} to {to}", trace.setup.message_noun(&view.name))
}

/// Returns an intervention as a line of a scenario file, which has short names.
pub fn intervention(setup: &Setup, info: &ProtocolInfo, intervention: &Intervention) -> String {
    spelled(Names { setup, info }, intervention, Spelling::Stored)
}

/// Like [`intervention`], with the names of the shop if the run shows those.
pub fn shown_intervention(
    setup: &Setup,
    info: &ProtocolInfo,
    intervention: &Intervention,
) -> String {
    spelled(Names { setup, info }, intervention, Spelling::Shown)
}

fn spelled(
    names: Names<'_>,
    Intervention { trigger, fault }: &Intervention,
    how: Spelling,
) -> String {
    format!("{}: {}", phrases::trigger(trigger, names, how), phrases::fault(fault, names, how))
}

/// Describes a fault as a phrase, such as `crash p1`, with the names of the shop if the run shows
/// those.
pub fn fault(setup: &Setup, info: &ProtocolInfo, fault: &Fault) -> String {
    phrases::fault(fault, Names { setup, info }, Spelling::Shown)
}

/// Returns the label of a cut, such as `cut C | p1 p2`. A one-way cut has an arrow.
pub fn cut(setup: &Setup, cut: &Cut) -> String {
    const MAX_NAMES: u32 = 3;
    let names = |set: ProcessSet| {
        if set.len() > MAX_NAMES {
            return format!("{} processes", set.len());
        }
        set.into_iter().map(|id| setup.display_name(id)).collect::<Vec<_>>().join(" ")
    };
    let between = if cut.both_ways { '|' } else { '→' };

    format!("cut {} {between} {}", names(cut.from), names(cut.to))
}

/// Returns the words with an initial capital.
pub fn capitalized(words: &str) -> String {
    let mut chars = words.chars();
    let first = chars.next().map_or_else(String::new, |first| first.to_uppercase().to_string());
    first + chars.as_str()
}

/// Explains why an intervention had no effect, naming the intervention and its step.
pub fn refused(trace: &Trace, refused: &Refused) -> String {
    let place = usize::from(refused.intervention);
    let what = trace
        .scenario
        .interventions
        .get(place)
        .map_or_else(String::new, |it| intervention(&trace.setup, trace.scenario.info(), it));
    let at = refused.step.map_or_else(String::new, |step| format!(" after step {step}"));
    format!(
        "Intervention {} ({what}) has no effect{at}: {}.",
        place + 1,
        refused.why.words(&trace.setup)
    )
}

/// Summarises the number of faults and repairs in a run. If some had no effect, the summary says
/// how many.
pub fn faults(trace: &Trace) -> String {
    let all = Counted::from_iter(&trace.scenario.interventions).without_orders();
    let refused = refused_of(trace).collect::<Counted>().without_orders();
    match (all.total(), refused.total()) {
        (0, _) => "no fault".into(),
        (_, 0) => all.to_string(),
        (_, count) => do_not_happen(&refused.among(all), count),
    }
}

fn refused_of(trace: &Trace) -> impl Iterator<Item = &Intervention> {
    trace.refused.iter().map(|it| &trace.scenario.interventions[usize::from(it.intervention)])
}

fn do_not_happen(which: &str, count: usize) -> String {
    format!("{which} {} not happen here", if count == 1 { "does" } else { "do" })
}

/// Counts and explains the interventions that had no effect, or returns `None` if there are none.
pub fn without_effect(trace: &Trace) -> Option<String> {
    without_effect_named(trace, |it| fault(&trace.setup, trace.scenario.info(), it))
}

/// Like [`without_effect`], with the caller's name for each fault.
pub fn without_effect_named(trace: &Trace, name: impl Fn(&Fault) -> String) -> Option<String> {
    let named = trace.refused.iter().zip(refused_of(trace)).take(MOST_NAMED);
    let which = named
        .map(|(refused, it)| format!("{} ({})", name(&it.fault), refused.why.words(&trace.setup)));

    let count = trace.refused.len();
    let which = listed(&which.collect::<Vec<_>>(), count);
    let all = Counted::from_iter(&trace.scenario.interventions);
    let counted = refused_of(trace).collect::<Counted>().among(all);
    (count > 0).then(|| format!("{}: {which}.", do_not_happen(&counted, count)))
}

/// Explains which interventions no longer apply after an edit, or returns `None` if all still
/// apply.
pub fn left_out(before: &Scenario, after: &Scenario, left_out: &[LeftOut]) -> Option<String> {
    let setup = before.setup();
    let info = after.info();
    let which = left_out.iter().take(MOST_NAMED).map(|it| {
        let what = fault(&setup, before.info(), &it.intervention.fault);
        if it.why == NoPlace::Timer && before.program.as_ref().zip(after.program.as_ref()).is_some()
        {
            return format!("{what} (the program no longer has that timer)");
        }
        format!("{what} ({})", no_place(&setup, info, &it.why))
    });

    let count = left_out.len();
    let counted: Counted = left_out.iter().map(|it| &it.intervention).collect();
    let is = if count == 1 { "is" } else { "are" };
    let which = listed(&which.collect::<Vec<_>>(), count);
    (count > 0).then(|| format!("{counted} from the previous run {is} left out: {which}."))
}

/// Explains in a clause why an intervention does not apply to another protocol. `before` is the
/// original setup.
pub fn no_place(before: &Setup, info: &ProtocolInfo, why: &NoPlace) -> String {
    match why {
        NoPlace::Process(process) => {
            format!("{} has no process {}", info.name, before.display_name(*process))
        }
        NoPlace::Timer => format!("{} uses different timers", info.name),
        NoPlace::Senseless(why) => why.clone(),
    }
}

/// The maximum number of interventions named in one sentence.
const MOST_NAMED: usize = 3;

/// Lists the first few of `count` items, followed by the number of remaining ones.
fn listed(first: &[String], count: usize) -> String {
    let more = count - first.len();
    let words = first.join("; ");
    if more == 0 { words } else { format!("{words}; and {more} more") }
}

/// Explains why a run ended.
pub fn end(trace: &Trace) -> String {
    if let Some(run) = trace.design_run() {
        return design::end(trace, run).into();
    }

    let patience = trace.scenario.environment.patience_ticks;
    match trace.end {
        End::Quiet => "The run ends: no events remain.".into(),
        End::Endless => {
            "The simulation stops because the same retries would repeat forever.".into()
        }
        End::Patience => {
            format!("The simulation stops because retries made no progress for {patience} ticks.")
        }
        End::StepLimit if trace.scenario.program.as_ref().is_some_and(Program::is_recording) => {
            "The simulation stops at the step limit or at the end of the recording.".into()
        }
        End::StepLimit => "The simulation stops because it reached the step limit.".into(),
    }
}
