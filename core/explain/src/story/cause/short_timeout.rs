//! Finds a timeout that fired only because it is shorter than the exchange that it waits for.

use alloc::{
    collections::{BTreeMap, BTreeSet},
    vec,
    vec::Vec,
};

use coordinator_engine::{
    event::{Event, MessageId},
    trace::{Fate, MessageView, Tick, Trace},
};
use coordinator_protocols::protocol::{ProcessId, ProcessSet};

use super::{Link, suspects::Run};
use crate::story::statement::{
    Statement,
    shortfall::{Shortfall, Slow},
};

/// The maximum number of timeouts to examine, since a long run repeats itself.
const MAX_TIMEOUTS: usize = 32;

/// Returns the statement about the first short timeout that changed the state of its process, or
/// else the first one. It must fall equally short in `calm`, which is the run without its faults.
pub(super) fn of<'a>(run: Run<'a>, calm: &Trace) -> Option<Link<'a>> {
    let key = |short: &Shortfall<'_>| (short.who, short.timer, short.ticks, short.needed);
    let usual: Vec<_> = shortfalls(calm).map(|short| key(&short)).collect();
    let turns = |step| run.at(step).is_some_and(|index| run.reactions[index].changes_state());
    let decision = decision(run.trace);

    // A timeout after the decision can explain only repeated messages.
    let first = shortfalls(run.trace)
        .filter(|short| usual.contains(&key(short)))
        .filter(|short| short.step <= decision || !turns(short.step))
        .min_by_key(|short| !turns(short.step))?;
    Some(Link::State(first.step, Statement::TooShort(first)))
}

/// Returns the step of the first decision, or the end of a run that has none.
fn decision(trace: &Trace) -> u32 {
    let decides = |step: &u32| trace.events_of(*step).iter().any(|it| it.new_decision().is_some());
    (0..trace.len()).find(decides).unwrap_or_else(|| trace.len())
}

/// Returns the short timeouts before the first decision, because a later timeout cannot have caused
/// it. If no timer fired before the decision, returns the later timeouts.
fn shortfalls(trace: &Trace) -> impl Iterator<Item = Shortfall<'_>> {
    let timeouts = (0..).zip(&trace.steps).filter_map(|(step, view)| {
        let [Event::TimedOut { process, timer }, ..] = trace.events_of(step) else { return None };
        view.intervention.is_none().then_some((step, *process, timer.kind))
    });
    let mut timeouts: Vec<_> = timeouts.take(MAX_TIMEOUTS).collect();

    let decision = decision(trace);
    if timeouts.first().is_some_and(|(step, ..)| *step <= decision) {
        timeouts.retain(|(step, ..)| *step <= decision);
    }
    timeouts.into_iter().filter_map(|(step, who, timer)| shortfall(trace, step, who, timer))
}

/// Compares the timeout of a step with the part of the awaited exchange that nothing held up: the
/// reply, or else the work before the reply, or else the request for that work.
fn shortfall(trace: &Trace, step: u32, who: ProcessId, timer: u8) -> Option<Shortfall<'_>> {
    let (setup, waiting) = (&trace.setup, trace.waiting(who, step));
    let countdown = waiting.timer.filter(|countdown| countdown.kind == timer)?;
    let wait = Wait { trace, step, is_held_up: held_up(trace, countdown.started) };

    // An acceptor that has joined a new ballot no longer reports a vote to its leader.
    let is_reply = |message: &MessageView| {
        let is_vote = message.vote.is_some() && setup.acceptors().contains(message.to);
        (message.to == who && waiting.awaits.contains(message.from))
            || (is_vote && setup.leaders().contains(who))
    };
    // In Paxos Commit, a process also waits for participants that it exchanges no message with.
    let has_acceptors = !setup.acceptors().is_empty();
    let peers = if has_acceptors { waiting.awaits.union(setup.workers()) } else { waiting.awaits };
    let is_request = |message: &MessageView| {
        (message.from == who || has_acceptors)
            && peers.contains(message.to)
            && message.sent_in < step
    };

    let is_late = |(_, end): &(Slow<'_>, Tick)| *end >= countdown.deadline;
    let (slow, end) = (wait.last_arrival(is_reply).filter(is_late))
        .or_else(|| wait.last_work(peers).filter(is_late))
        .or_else(|| wait.last_arrival(is_request).filter(is_late))?;
    let since_start = |tick: Tick| tick.0.saturating_sub(countdown.started.0);
    let (ticks, needed) = (since_start(countdown.deadline), since_start(end));
    Some(Shortfall { step, who, timer, ticks, slow, needed })
}

/// A wait whose timer fires in `step`.
struct Wait<'a> {
    trace: &'a Trace,
    step: u32,
    /// The result of [`held_up`] for the start of the timer.
    is_held_up: Vec<bool>,
}

impl<'a> Wait<'a> {
    /// Returns the last of the chosen messages to arrive after the timeout, and its time. Only the
    /// first copy of a message counts, because it would have ended the wait.
    fn last_arrival(&self, is_chosen: impl Fn(&MessageView) -> bool) -> Option<(Slow<'a>, Tick)> {
        let trace = self.trace;
        let mut copies: BTreeMap<_, Vec<(Tick, MessageId)>> = BTreeMap::new();
        for (id, message) in (0..).map(MessageId).zip(&trace.messages) {
            let is_late = matches!(message.fate, Fate::Received(at) if at > self.step);
            if is_late
                && is_chosen(message)
                && let Some(due) = trace.due(id)
            {
                copies
                    .entry((message.from, message.to, &message.name))
                    .or_default()
                    .push((due, id));
            }
        }

        let is_undisturbed = |(_, id): &(Tick, MessageId)| {
            !self.is_held_up[trace.messages[id.index()].sent_in as usize]
                && !trace.events.contains(&Event::Delayed { message: *id })
        };
        // A repeat can overtake the undisturbed copy, which shows that the timeout was too short.
        let slow = copies.into_values().filter(|copies| copies.iter().any(is_undisturbed));
        let mut firsts: Vec<_> = slow.filter_map(|copies| copies.into_iter().min()).collect();

        // A sender's later messages, such as the decision, are not what the timer waited for.
        firsts.sort_unstable();
        let mut links = BTreeSet::new();
        firsts.retain(|(_, id)| {
            let message = &trace.messages[id.index()];
            links.insert((message.from, message.to))
        });
        let (due, id) = firsts.pop()?;
        Some((Slow::Message(&trace.messages[id.index()]), due))
    }

    /// Returns the last of these processes to end the work that it does at the timeout, and the time.
    fn last_work(&self, peers: ProcessSet) -> Option<(Slow<'a>, Tick)> {
        let trace = self.trace;
        let end_of = |peer: ProcessId| {
            let has = |step: &u32, is_wanted: fn(&Event) -> bool| {
                trace.events_of(*step).iter().any(|it| it.process() == Some(peer) && is_wanted(it))
            };
            let begins = |it: &Event| matches!(it, Event::WorkBegan { .. });
            let ends = |it: &Event| matches!(it, Event::WorkEnded { .. });

            let start = (0..self.step).rfind(|step| has(step, begins))?;
            let end = (start + 1..trace.len()).find(|step| has(step, ends))?;
            let is_running = end > self.step && !self.is_held_up[start as usize];
            is_running.then(|| (Slow::Work(peer), trace.at(end + 1)))
        };
        peers.into_iter().filter_map(end_of).max_by_key(|(_, end)| *end)
    }
}

/// Returns, for each step, whether its causal past includes an intervention, a timeout or the
/// arrival of a delayed message that is later than `start`.
fn held_up(trace: &Trace, start: Tick) -> Vec<bool> {
    let mut all = vec![false; trace.steps.len()];
    let mut delayed = Vec::new();
    for (index, step) in (0..).zip(&trace.steps) {
        let mut is_unusual = step.intervention.is_some();
        for event in trace.events_of(index) {
            match *event {
                Event::Delayed { message } => delayed.push(message),
                Event::Received { message, .. } => is_unusual |= delayed.contains(&message),
                Event::TimedOut { .. } => is_unusual = true,
                _ => {}
            }
        }
        all[index as usize] =
            (is_unusual && step.at > start) || step.causes.iter().any(|cause| all[*cause as usize]);
    }
    all
}
