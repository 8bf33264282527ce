//! Finds the reaction in which a mistake shows, by comparing a run with its replay under the right rules.

use alloc::{format, string::String, vec::Vec};

use super::{
    beats::{fault, violating_step},
    reaction::Reaction,
    saga,
    statement::message,
    suspects::{Run, Suspects},
    variation::{Difference, differences},
    words::{agree, group},
};
use crate::{
    event::{Event, Planned},
    protocol::{
        Decision, OutcomeStatus, Phase, ProcessId, ProcessSet, Purpose, Role, Work,
        vocabulary::commit::Keyword,
    },
    trace::{Fate, MessageView, Trace},
};

/// A reaction that the right rules handle differently.
#[derive(Clone, Copy)]
pub(super) struct Deviation<'a> {
    /// The index of the reaction.
    pub(super) reaction: usize,
    /// The omitted effect. There is none if the process only did too much.
    pub(super) omitted: Option<Omitted<'a>>,
}

/// Something that a process does under the right rules, and did not do.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) struct Omitted<'a> {
    pub(super) duty: Duty<'a>,
    /// Whether the process did something else in its place.
    is_replaced: bool,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Duty<'a> {
    Decide(Decision),
    Send {
        name: &'a str,
        to: ProcessSet,
        is_retry: bool,
    },
    Work(Work),
    Log(&'a str),
    Ignore,
    /// To wait for the acknowledgement of a process, which has sent this other answer.
    Await(ProcessId, &'a str),
    /// To send a message to fewer processes.
    LeaveOut(ProcessSet),
    /// To act on an announced decision, or else not to acknowledge it.
    Apply,
    Lock,
}

impl<'a> Deviation<'a> {
    /// Returns the first difference in the causal past of the violation or at a process that a fault hit, or else the
    /// first one. `fixed` is the run without mistakes, and `faults` are the steps of the faults.
    pub(super) fn of(
        run: Run<'a>,
        fixed: &'a Trace,
        suspects: &Suspects,
        faults: &[u32],
    ) -> Option<Self> {
        let Run { trace, verdict, reactions } = run;
        let end = violating_step(trace, verdict).map_or(u32::MAX, |(step, _)| step);
        let hit: ProcessSet =
            faults.iter().filter_map(|it| fault(trace, *it)?.process().copied()).collect();
        let found =
            differences(trace, fixed).into_iter().filter(|it| it.step <= end).filter_map(|it| {
                let index = reactions
                    .iter()
                    .position(|own| (own.process, own.step) == (it.process, it.step))?;
                Self::at(trace, index, &reactions[index], &it)
            });
        let is_related = |it: &Self| {
            suspects.past.contains(&it.reaction) || hit.contains(reactions[it.reaction].process)
        };
        found.chain(Self::unlocked(run, fixed)).min_by_key(|it| (!is_related(it), it.reaction))
    }

    /// Returns the deviation in a reaction, unless the difference is in the order, in a record's name, or due to a crash.
    fn at(
        trace: &'a Trace,
        index: usize,
        reaction: &Reaction<'_>,
        difference: &Difference<'a>,
    ) -> Option<Self> {
        let Difference { here, there, .. } = difference;
        let plan = reaction.events.iter().find_map(|(_, event)| match event {
            Event::Planned { plan, .. } => Some(&plan[..]),
            _ => None,
        });
        let plan = plan.unwrap_or_default();
        let is_cut_short = plan.len() > reaction.effects().count();
        let extra = || {
            let own = here.iter().map(|(_, it)| *it);
            own.filter(|own| !there.iter().any(|(_, it)| is_same(own, it)) && !is_receipt(own))
        };
        let renames = extra().any(|it| matches!(it, Event::Wrote { .. }));
        let missing =
            there.iter().map(|(_, it)| *it).filter(|it| match (planned(it), it.new_decision()) {
                (Some(Planned::Write { .. }), _) if renames => false,
                (Some(effect), _) => {
                    !is_receipt(it) && !plan.iter().any(|own| is_alike(own, &effect))
                }
                (None, decision) => !is_cut_short && decision != reaction.decision,
            });
        let duty = missing.clone().min_by_key(|it| match it {
            Event::Changed { .. } => 0,
            Event::Sent { .. } => 1,
            Event::WorkBegan { .. } => 2,
            _ => 3,
        });
        let is_replaced = extra().any(|it| !matches!(it, Event::Wrote { .. }));
        let duty = match duty {
            Some(Event::Sent { name, again, .. }) => {
                let receiver = |it: &Event| match it {
                    Event::Sent { name: same, to, .. } if same == name => Some(*to),
                    _ => None,
                };
                sending(trace, reaction, (name, *again), missing.filter_map(receiver).collect())
            }
            Some(Event::WorkBegan { work, .. }) => Some(Duty::Work(*work)),
            Some(Event::Wrote { name, .. }) => Some(Duty::Log(name)),
            Some(other) => other.new_decision().map(Duty::Decide),
            None if extra().any(|it| matches!(it, Event::Wrote { purpose: Purpose::End, .. }))
                && !is_replaced =>
            {
                let omitted =
                    unacknowledged(trace, reaction).map(|duty| Omitted { duty, is_replaced: true });
                return Some(Self { reaction: index, omitted });
            }
            None if !is_replaced => return None,
            None => restraint(trace, reaction, difference),
        };
        let is_replaced = is_replaced && !matches!(duty, Some(Duty::Apply | Duty::Log(_)));
        Some(Self { reaction: index, omitted: duty.map(|duty| Omitted { duty, is_replaced }) })
    }

    /// Returns a restart after which a process is in doubt without its locks, if the right rules take them again.
    fn unlocked(Run { reactions, .. }: Run<'_>, fixed: &Trace) -> Option<Self> {
        let locks = |event: &Event| match event {
            Event::Changed { status, .. } if status.outcome_status == OutcomeStatus::InDoubt => {
                Some(status.locks)
            }
            _ => None,
        };
        let reaction = reactions.iter().position(|it| {
            let own = || fixed.events.iter().filter(|event| event.process() == Some(it.process));
            it.is_restart()
                && it.has(|event| locks(event) == Some(false))
                && own().skip_while(|event| *event != it.input).find_map(locks) == Some(true)
        })?;
        Some(Self { reaction, omitted: Some(Omitted { duty: Duty::Lock, is_replaced: false }) })
    }
}

/// Returns the duty to send a message that the replay sends, for the first time or `again`, if it is due in this run too.
fn sending<'a>(
    trace: &Trace,
    reaction: &Reaction<'_>,
    (name, again): (&'a str, bool),
    to: ProcessSet,
) -> Option<Duty<'a>> {
    let earlier = sent_before(trace, reaction).filter(|it| it.name == name);
    let is_repeat = to.without(earlier.map(|it| it.to).collect()).is_empty();
    let is_retry = is_repeat && (again || reaction.is_restart());
    (!is_outdated(trace, reaction, name)).then_some(Duty::Send { name, to, is_retry })
}

/// Returns the messages, other than receipts, that a process had sent before a reaction.
fn sent_before<'a>(
    trace: &'a Trace,
    reaction: &Reaction<'_>,
) -> impl Iterator<Item = &'a MessageView> {
    let (id, step) = (reaction.process, reaction.step);
    trace
        .messages
        .iter()
        .filter(move |it| it.from == id && it.sent_in < step && it.phase != Phase::Receipt)
}

/// Returns whether a process of a saga had moved past a message before it restarted. The replay then crashed it at an
/// earlier point, and what it sends there is not due in this run.
fn is_outdated(trace: &Trace, reaction: &Reaction<'_>, name: &str) -> bool {
    let mut since = sent_before(trace, reaction).skip_while(|it| it.name != name);
    reaction.is_restart()
        && saga::is_built_in(trace)
        && trace.setup.with_role(Role::Orchestrator).contains(reaction.process)
        && since.any(|it| it.name != name)
}

/// Returns a process whose last message to the one that reacts was neither its vote nor an acknowledgement.
fn unacknowledged<'a>(trace: &'a Trace, reaction: &Reaction<'_>) -> Option<Duty<'a>> {
    trace.setup.workers().into_iter().find_map(|id| {
        let mut own = trace.messages.iter().filter(|it| (it.from, it.to) == (id, reaction.process));
        let last = own.rfind(|it| matches!(it.fate, Fate::Received(at) if at <= reaction.step))?;
        Keyword::of(&last.name).is_none().then_some(Duty::Await(id, &last.name))
    })
}

/// Returns what a process that only did too much should have done.
fn restraint<'a>(
    trace: &Trace,
    reaction: &Reaction<'_>,
    Difference { here, there, .. }: &Difference<'_>,
) -> Option<Duty<'a>> {
    let receiver =
        |(_, it): (u32, &Event)| if let Event::Sent { to, .. } = it { Some(*to) } else { None };
    let common: Vec<_> =
        reaction.effects().filter(|(step, _)| here.iter().all(|it| it.0 != *step)).collect();
    there.is_empty().then_some(())?;
    if !common.is_empty() {
        let extra: ProcessSet = here.iter().copied().map(receiver).collect::<Option<_>>()?;
        return common
            .into_iter()
            .filter_map(receiver)
            .all(|id| !extra.contains(id))
            .then_some(Duty::LeaveOut(extra));
    }
    let is_announcement = reaction.message(trace)?.phase == Phase::Decision;
    Some(if is_announcement && reaction.decision.is_none() { Duty::Apply } else { Duty::Ignore })
}

fn planned(event: &Event) -> Option<Planned> {
    Some(match event {
        Event::Sent { to, name, .. } => Planned::Send { to: *to, name: name.clone() },
        Event::Wrote { name, .. } => Planned::Write { name: name.clone(), forced: true },
        Event::WorkBegan { work, .. } => Planned::Work(*work),
        _ => return None,
    })
}

/// Compares two effects, without regard to whether a write is forced.
fn is_alike(one: &Planned, other: &Planned) -> bool {
    match (one, other) {
        (Planned::Write { name, .. }, Planned::Write { name: same, .. }) => name == same,
        _ => one == other,
    }
}

fn is_same(one: &Event, other: &Event) -> bool {
    (planned(one), one.new_decision()) == (planned(other), other.new_decision())
}

const fn is_receipt(event: &Event) -> bool {
    matches!(event, Event::Sent { phase: Phase::Receipt, .. })
}

impl<'a> Omitted<'a> {
    /// Returns a reply or an order that the process did something else in place of, with its receivers.
    pub(super) fn replaced_message(self) -> Option<(&'a str, ProcessSet)> {
        let Duty::Send { name, to, is_retry: false } = self.duty else { return None };
        let is_question = matches!(Keyword::of(name), Some(Keyword::Inquiry | Keyword::Poll));
        (self.is_replaced && !is_question).then_some((name, to))
    }

    /// Returns the clause that follows what the process did. `is_consequence` says that what precedes it is the reason.
    pub(super) fn words(self, trace: &Trace, is_consequence: bool) -> String {
        let setup = &trace.setup;
        let (base, gerund, object) = match self.duty {
            Duty::Decide(Decision::Commit) => ("commit", "committing", String::new()),
            Duty::Decide(Decision::Abort) => ("abort", "aborting", String::new()),
            Duty::Send { name, to, is_retry } => {
                let (whom, again) = (group(setup, to), if is_retry { " again" } else { "" });
                match Keyword::of(name) {
                    Some(Keyword::Inquiry) => ("ask", "asking", format!(" {whom} for the outcome")),
                    Some(Keyword::Poll) => {
                        ("ask", "asking", format!(" {whom} what {} knew", agree(to, "it", "they")))
                    }
                    _ => ("send", "sending", format!(" {} to {whom}{again}", message(trace, name))),
                }
            }
            Duty::Await(who, answer) => (
                "wait",
                "waiting",
                format!(" for ACK from {}, which had answered {answer}", setup.display_name(who)),
            ),
            Duty::LeaveOut(who) => ("leave", "leaving", format!(" out {}", group(setup, who))),
            Duty::Ignore if !setup.script.transactions.is_empty() => {
                ("hold", "holding", " the request back".into())
            }
            Duty::Work(Work::Prepare) => ("prepare", "preparing", String::new()),
            Duty::Work(Work::Step(step)) => {
                ("run", "running", format!(" {}", saga::call(trace, step, false)))
            }
            Duty::Work(Work::Compensate(step)) => {
                ("run", "running", format!(" {}", saga::call(trace, step, true)))
            }
            Duty::Log(name) => ("log", "logging", format!(" “{}”", setup.record_label(name))),
            Duty::Ignore => ("ignore", "ignoring", " that message".into()),
            Duty::Apply => ("apply", "applying", " the decision".into()),
            Duty::Lock => ("take", "taking", " its locks again".into()),
        };
        match (self.is_replaced, is_consequence) {
            (true, _) => format!(", instead of {gerund}{object}"),
            (false, true) => format!(", so it did not {base}{object}"),
            (false, false) => format!(", but did not {base}{object}"),
        }
    }
}
