//! Finds the moment of a request in a run, and the trigger that fires there.

use alloc::{collections::BTreeSet, format, string::String, vec::Vec};
use core::cmp::max_by_key;

use coordinator_engine::{
    event::Event,
    scenario::{Fault, Intervention, MessageRef, Trigger},
    trace::Trace,
};
use coordinator_protocols::{
    protocol::{ProcessId, ProcessSet},
    vocabulary::names::key,
};

use super::{
    activity::{Act, Activity},
    ambiguity,
    event::{Description, Object, Quantity, Side, Verb},
    grammar::{Message, ONE_MESSAGE, Request, When},
    implied::{self, unrepaired},
    saga, states, totals,
};

/// The number of timeouts that `later` stands for, so that the other processes notice a crash.
const TIMEOUTS_UNTIL_LATER: u32 = 3;

/// A request with its trigger.
pub(super) struct Placed {
    pub(super) intervention: Intervention,
    /// The number of steps before the fault.
    pub(super) cursor: u32,
    /// Whether the trigger was derived from an event, rather than given.
    pub(super) is_derived: bool,
    /// A remark on a moment that is easy to misjudge.
    pub(super) note: Option<String>,
}

impl Placed {
    const fn derived(trigger: Trigger, fault: Fault, cursor: u32) -> Self {
        Self { intervention: Intervention { trigger, fault }, cursor, is_derived: true, note: None }
    }
}

/// Places a request no earlier than `floor`, the cursor of the latest fault placed so far.
/// `previous` is the step of the previous request's fault, if it has happened.
pub(super) fn place(
    activity: &Activity<'_>,
    request: &Request,
    floor: u32,
    previous: Option<u32>,
) -> Result<Placed, String> {
    let trace = activity.trace;
    let fault = request.fault.try_map_message(|described| message(activity, described))?;
    ambiguity::refuse(activity, &request.when)?;
    if request.is_disk_error {
        return disk_error(activity, &request.when, fault, floor);
    }

    let given = |trigger: Trigger| {
        let cursor = trace.cursor_of(&trigger).unwrap_or_else(|| trace.len()).max(floor);
        Ok(Placed { is_derived: false, ..Placed::derived(trigger, fault, cursor) })
    };
    let later = |step: u32, ticks| given(Trigger::Tick(trace.at(step + 1).0.saturating_add(ticks)));

    let mut trigger = None;
    let cursor = match (&request.when, fault) {
        (When::Trigger(trigger), _) => return given(trigger.clone()),
        (When::TicksLater(ticks), _) => return later(unrepaired(activity, fault)?, *ticks),
        (When::Ending(ticks), _) => {
            return later(previous.ok_or("the fault does not happen in this run")?, *ticks);
        }
        (When::Later, _) => {
            let timeout = u32::from(trace.scenario.environment.timeout_ticks);
            return later(unrepaired(activity, fault)?, TIMEOUTS_UNTIL_LATER * timeout);
        }
        (When::Unstated, _) => match implied::step(activity, request, fault)? {
            Some(step) => step + 1,
            None => return given(Trigger::Tick(0)),
        },
        (When::After(first, second), _) => after(activity, first, second.as_ref())?,
        (When::In(state), _) => match states::find(activity, state)? {
            Some(cursor) => cursor,
            None => return given(Trigger::Tick(0)),
        },
        (When::Before(event), _) => {
            let act = find(activity, event, Side::Before)?;
            let cursor = ready_for(trace, &act);
            if cursor >= floor {
                trigger = before_write(activity, &act);
            }
            cursor.max(floor.min(act.step))
        }
    };

    if cursor < floor {
        return Err("another fault changes the meaning of this moment; use `after step N`".into());
    }
    let trigger = trigger.unwrap_or_else(|| trace.trigger_at(cursor));
    let note = ambiguity::earlier_recipients(activity, &request.when);
    Ok(Placed { note, ..Placed::derived(trigger, fault, cursor) })
}

/// Places the failed write that causes a crash. If the crash prevents something other than a write,
/// the record before it has reached the disk.
fn disk_error(
    activity: &Activity<'_>,
    when: &When,
    fault: Fault,
    floor: u32,
) -> Result<Placed, String> {
    let unclear = "name the write, as in `the forced write of C fails before it logs commit`";
    let (When::Before(event) | When::After(_, Some(event)), Fault::Crash(process)) = (when, fault)
    else {
        return Err(unclear.into());
    };

    if let When::After(first, second) = when {
        after(activity, first, second.as_ref())?;
    }

    let prevented = find(activity, event, Side::Before)?;
    let writes =
        activity.by(process).filter(|act| act.verb == Verb::Logs && act.step <= prevented.step);
    let write = writes.last().ok_or(unclear)?;
    let fault = if write.step == prevented.step {
        Fault::FailWrite(process)
    } else {
        Fault::UncertainWrite(process)
    };

    let cursor = ready_for(activity.trace, &write);
    if cursor < floor {
        return Err(unclear.into());
    }
    let trigger = before_write(activity, &write).ok_or(unclear)?;
    Ok(Placed::derived(trigger, fault, cursor))
}

/// Returns whether a request has no message to act on, or no crash to repair.
pub(super) fn lacks_target(activity: &Activity<'_>, request: &Request) -> bool {
    match (&request.fault, request.fault.message()) {
        (Fault::Recover(id), _) => {
            matches!(request.when, When::Ending(_))
                || unrepaired(activity, Fault::Recover(*id)).is_err()
        }
        (_, Some(Message::Described { object, from, to, .. })) => {
            sent(activity, object, *from, *to).is_empty()
        }
        _ => false,
    }
}

/// Returns the cursor after `first`, and checks that `second` has yet to happen there.
fn after(
    activity: &Activity<'_>,
    first: &Description,
    second: Option<&Description>,
) -> Result<u32, String> {
    let cursor = find(activity, first, Side::After)?.step + 1;
    let Some(mut second) = second.cloned() else { return Ok(cursor) };

    // The object of `before sending it to p2` is that of the first event.
    if second.verb == first.verb && second.object.name.is_empty() {
        let Object { quantity, total, .. } = second.object;
        second.object = Object { quantity, total, ..first.object.clone() };
    }
    // Without a receiver or a number, `before sending` refers to the sends that are left.
    let is_open = second.milestone.is_none()
        && second.peers.is_empty()
        && !matches!(second.object.quantity, Quantity::Nth(2..))
        && (second.object.name.is_empty()
            || second.verb == first.verb && second.object.name == first.object.name);
    let is_ahead = if is_open {
        let acts = matching(activity, &second)?;
        let next = acts.iter().find(|act| act.step >= cursor);
        if let Some(next) = next {
            totals::check(activity, &second, &acts, next, cursor)?;
        }
        next.is_some()
    } else {
        find(activity, &second, Side::Before)?.step >= cursor
    };

    if is_ahead {
        return Ok(cursor);
    }
    Err(format!(
        "`{}` does not come before `{}` in this run. {}",
        first.predicate,
        second.predicate,
        events_of(activity, first.process)
    ))
}

/// Returns the cursor just before an act. That of an effect follows the previous step of its
/// process, which makes for a trigger that names the same process.
fn ready_for(trace: &Trace, act: &Act<'_>) -> u32 {
    let is_effect = matches!(
        trace.events_of(act.step).first(),
        Some(Event::Sent { .. } | Event::Wrote { .. } | Event::WorkBegan { .. })
    );
    if !is_effect {
        return act.step;
    }

    let is_own = |event: &Event| event.process() == Some(act.process);
    let previous = (0..act.step).rfind(|step| trace.events_of(*step).iter().any(is_own));
    previous.map_or(act.step, |step| step + 1)
}

/// Returns the trigger before the log write in the step of an act, if it has one.
fn before_write(activity: &Activity<'_>, act: &Act<'_>) -> Option<Trigger> {
    let Event::Wrote { process, .. } = *activity.trace.events_of(act.step).first()? else {
        return None;
    };
    let earlier =
        activity.by(process).filter(|write| write.verb == Verb::Logs && write.step < act.step);
    Some(Trigger::BeforeWrite { process, nth: u16::try_from(earlier.count() + 1).ok()? })
}

fn events_of(activity: &Activity<'_>, process: ProcessId) -> String {
    let name = activity.trace.setup.name(process);
    match activity.summary(process) {
        list if list.is_empty() => format!("{name} does nothing in this run"),
        list => format!("The events of {name} are {list}"),
    }
}

fn absent(activity: &Activity<'_>, event: &Description) -> String {
    let (setup, predicate) = (&activity.trace.setup, &event.predicate);
    let (name, events) = (setup.name(event.process), events_of(activity, event.process));
    if let Some(why) = &event.unread {
        return format!("{why}. {events}");
    }
    match event.verb {
        Some(_) => format!("{name} has no event `{predicate}` in this run. {events}"),
        None => format!("unknown event `{predicate}`. {events}"),
    }
}

/// Returns the acts that fit a description. There is at least one.
pub(super) fn matching<'a>(
    activity: &Activity<'a>,
    event: &Description,
) -> Result<Vec<Act<'a>>, String> {
    let verb = event.verb.unwrap_or(Verb::Logs);
    let own = activity.by(event.process).filter(|act| act.verb == verb).collect();
    let mut acts = activity.named(own, &event.object, &event.predicate);
    if event.verb.is_none() {
        let is_clause =
            |wording: &String| key(wording) == key(&event.predicate) && wording.contains(' ');
        acts.retain(|act| activity.wordings(verb, act.name).iter().any(is_clause));
    }

    if event.is_exclusive && is_preceded(event, &acts) {
        return Err(absent(activity, event));
    }
    acts.retain(|act| event.admits(act.peer));
    if acts.is_empty() { Err(absent(activity, event)) } else { Ok(acts) }
}

/// Returns whether another peer comes before the last one that an event selects.
fn is_preceded(event: &Description, acts: &[Act<'_>]) -> bool {
    let is_admitted = |act: &Act<'_>| event.admits(act.peer);
    let count = match event.object.quantity {
        Quantity::Nth(count) => count.into(),
        _ => totals::peers_of(acts.iter().copied().filter(is_admitted)).len() as usize,
    };
    !acts.iter().take(count).all(is_admitted)
}

/// Returns the act on one side of an event: the one that begins it, or the one that completes it.
/// Of several subjects, the last counts.
pub(super) fn find<'a>(
    activity: &Activity<'a>,
    event: &Description,
    side: Side,
) -> Result<Act<'a>, String> {
    let mut last = match (find_own(activity, event, side), event.milestone) {
        (Err(_), Some(milestone)) => return saga::find(activity, milestone, side),
        (found, _) => found?,
    };
    for process in event.others {
        let act = find_own(activity, &Description { process, ..event.clone() }, side)?;
        last = max_by_key(last, act, |act| act.step);
    }
    Ok(last)
}

fn find_own<'a>(
    activity: &Activity<'a>,
    event: &Description,
    side: Side,
) -> Result<Act<'a>, String> {
    let acts = matching(activity, event)?;
    let chosen = select(activity, event, &acts, side)?;
    totals::check(activity, event, &acts, &chosen, 0)?;
    Ok(chosen)
}

/// Chooses among the acts that fit a description, by its quantity and its peers.
fn select<'a>(
    activity: &Activity<'a>,
    event: &Description,
    acts: &[Act<'a>],
    side: Side,
) -> Result<Act<'a>, String> {
    let (first, object) = (acts[0], &event.object);
    let is_after = side == Side::After;
    let is_receipt = first.verb == Verb::Receives;
    let is_plural = object.is_plural && !key(first.name).ends_with(&key(&object.text));
    let is_all = object.quantity == Quantity::All || is_after && is_plural;

    let peers = match object.quantity {
        Quantity::Nth(nth) => {
            let mut seen = BTreeSet::new();
            let mut counted =
                acts.iter().filter(|act| !event.counts_peers || seen.insert(act.peer));
            let act = counted.nth(usize::from(nth) - 1);
            return act.copied().ok_or_else(|| absent(activity, event));
        }
        _ if event.peers.len() > 1 && (is_after || is_receipt) => event.peers,
        _ if is_receipt && is_all && event.peers.is_empty() => expected_senders(activity, &first),
        Quantity::All if first.verb == Verb::Logs => return Ok(acts[acts.len() - 1]),
        _ if is_after => return only_occurrence(activity, event, acts),
        _ => return Ok(first),
    };

    let mut last = first;
    for peer in peers {
        let act = acts.iter().find(|act| act.peer == Some(peer)).ok_or_else(|| {
            let name = activity.trace.setup.name(peer);
            let direction = if is_receipt { "from" } else { "to" };
            format!("there is no such message {direction} {name}, so {}", absent(activity, event))
        })?;
        last = max_by_key(last, *act, |act| act.step);
    }
    Ok(last)
}

/// Returns the last act of the first broadcast, unless a later act is more than a repetition.
fn only_occurrence<'a>(
    activity: &Activity<'a>,
    event: &Description,
    acts: &[Act<'a>],
) -> Result<Act<'a>, String> {
    let is_broadcast = |act: &&Act<'_>| act.verb == Verb::Sends && act.reaction == acts[0].reaction;
    let (first, later) = acts.split_at(acts.iter().take_while(is_broadcast).count().max(1));
    let is_repeat = |act: &Act<'_>| {
        first.iter().any(|earlier| (earlier.name, earlier.peer) == (act.name, act.peer))
    };
    if later.iter().all(is_repeat) {
        return Ok(first[first.len() - 1]);
    }

    let choices = activity.predicates(acts.iter().copied());
    Err(format!("`{}` is ambiguous in this run; write one of {choices}", event.predicate))
}

/// Returns the processes that `all` refers to, given the first of their messages: those that the
/// receiver asked, or else all that have the sender's role.
pub(super) fn expected_senders(activity: &Activity<'_>, first: &Act<'_>) -> ProcessSet {
    let setup = &activity.trace.setup;
    let role = |id: ProcessId| setup.with_role(setup.processes[id.index()].role);
    let peers = first.peer.map_or(ProcessSet::EMPTY, role);

    let sends = || activity.by(first.process).filter(|act| act.verb == Verb::Sends);
    let request = sends().filter(|act| act.step < first.step && act.peer == first.peer).last();
    let Some(request) = request else { return peers.without(ProcessSet::one(first.process)) };
    sends().filter(|act| act.name == request.name).filter_map(|act| act.peer).collect()
}

/// Returns the sends of a message. An end that is `None` matches any process.
fn sent<'a>(
    activity: &Activity<'a>,
    object: &Object,
    from: Option<ProcessId>,
    to: Option<ProcessId>,
) -> Vec<Act<'a>> {
    let is_between = |act: &Act<'_>| {
        from.is_none_or(|sender| sender == act.process) && (to.is_none() || to == act.peer)
    };
    let sends = activity.all().filter(|act| act.verb == Verb::Sends);
    activity.named(sends.filter(is_between).collect(), object, "")
}

fn message(activity: &Activity<'_>, message: &Message) -> Result<MessageRef, String> {
    let trace = activity.trace;
    let sends = || activity.all().filter(|act| act.verb == Verb::Sends);
    let missing = || format!("this run has no such message; it has {}", activity.messages(sends()));
    let (object, from, to, is_copy) = match message {
        Message::Exact(exact) => return trace.message(*exact).map(|_| *exact).ok_or_else(missing),
        Message::Described { object, from, to, is_copy } => (object, *from, *to, *is_copy),
    };

    let mut acts = sent(activity, object, from, to);

    // The site leaves out a sole leader when it names the other end.
    let leaders = trace.setup.leaders();
    let has_leader = |act: &Act<'_>| {
        let omitted = if from.is_none() { Some(act.process) } else { act.peer };
        omitted.map(ProcessSet::one) == Some(leaders)
    };
    if from.is_some() != to.is_some() && acts.iter().any(has_leader) {
        acts.retain(has_leader);
    }

    let first = acts.first().ok_or_else(missing)?;
    totals::expect_total(object, &acts)?;
    let is_alike = |act: &Act<'_>| {
        (act.process, act.peer, act.name) == (first.process, first.peer, first.name)
    };
    let act = match object.quantity {
        Quantity::Nth(nth) => acts.get(usize::from(nth) - 1).ok_or_else(missing)?,
        Quantity::Unstated if acts.iter().all(is_alike) => first,
        Quantity::All if acts.len() == 1 => first,
        _ => {
            let choices = activity.messages(acts.iter().copied());
            return Err(format!(
                "`{}` is ambiguous in this run; name one of {choices}",
                object.text
            ));
        }
    };

    // A plural would include the retries that the fault causes, unless it is the message's name.
    let noun = key(object.text.rsplit(' ').next().unwrap_or_default());
    let is_name =
        activity.wordings(act.verb, act.name).iter().any(|name| key(name).ends_with(&noun));
    if object.is_plural && object.quantity == Quantity::Unstated && !is_name {
        return Err(format!("{ONE_MESSAGE}, such as {}", activity.messages(acts.iter().copied())));
    }

    let named =
        MessageRef { copy: is_copy.into(), ..trace.labelled(act.message.ok_or_else(missing)?) };
    trace.message(named).map(|_| named).ok_or_else(missing)
}
