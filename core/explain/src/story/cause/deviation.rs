//! Finds the reaction in which a mistake shows, by comparing a run with its replay under the right
//! rules.
//!
//! A process may behave differently only because another process made the mistake, so this module
//! never states what it should have done.

use coordinator_engine::{
    event::{Event, Planned},
    trace::Trace,
};
use coordinator_protocols::protocol::{OutcomeStatus, Phase, ProcessSet, Purpose, Role};

use super::suspects::{Run, Suspects};
use crate::story::{
    facts::{faults::fault, reaction::Reaction, saga},
    outcome::violating_step,
    replay::variation::{Difference, differences},
    statement::Omitted,
};

/// A reaction that the right rules handle differently.
#[derive(Clone, Copy)]
pub(super) struct Deviation<'a> {
    /// The index of the reaction.
    pub(super) reaction: usize,
    pub(super) omitted: Option<Omitted<'a>>,
    /// Whether the process did something else in place of the omitted effect, which may be right
    /// for what it knew.
    pub(super) is_replaced: bool,
}

impl<'a> Deviation<'a> {
    /// Returns the first difference in the causal past of the violation or at a process that a
    /// fault hit, or else the first one. `fixed` is the run without mistakes, and `faults` are the
    /// steps of the faults that the outcome needs.
    pub(super) fn of(
        run: Run<'a>,
        fixed: &'a Trace,
        suspects: &Suspects,
        faults: &[u32],
    ) -> Option<Self> {
        let Run { trace, verdict, reactions } = run;
        let end = violating_step(trace, verdict).map_or(u32::MAX, |(step, _)| step);
        let hit: ProcessSet =
            faults.iter().filter_map(|step| fault(trace, *step)?.process().copied()).collect();

        let early =
            differences(trace, fixed).into_iter().filter(|difference| difference.step <= end);
        let found = early.filter_map(|difference| Self::at(run, &difference));

        let is_related = |deviation: &Self| {
            // The past of a stalled run has every restart, including those after a needless crash.
            let reaction = &reactions[deviation.reaction];
            hit.contains(reaction.process)
                || (suspects.past.contains(&deviation.reaction) && !reaction.is_restart())
        };
        found
            .chain(Self::unlocked(run, fixed))
            .min_by_key(|deviation| (!is_related(deviation), deviation.reaction))
    }

    /// Returns the deviation in a reaction, unless the difference is in the order, in a record's
    /// name, or due to a crash.
    fn at(Run { trace, reactions, .. }: Run<'a>, difference: &Difference<'a>) -> Option<Self> {
        let Difference { here, there, .. } = difference;
        let reaction = &reactions[difference.reaction];
        let plan = reaction.events.iter().find_map(|(_, event)| match event {
            Event::Planned { plan, .. } => Some(&plan[..]),
            _ => None,
        });
        let plan = plan.unwrap_or_default();
        let is_cut_short = plan.len() > reaction.effects().count();

        let extra = || {
            let own = here.iter().map(|(_, event)| *event);
            own.filter(|own| {
                !there.iter().any(|(_, other)| is_same(own, other)) && !is_receipt(own)
            })
        };
        let renames = extra().any(|event| matches!(event, Event::Wrote { .. }));

        let is_missing = |event: &&Event| match (planned(event), event.new_decision()) {
            (Some(Planned::Write { .. }), _) if renames => false,
            (Some(effect), _) => {
                !is_receipt(event) && !plan.iter().any(|own| is_alike(own, &effect))
            }
            (None, decision) => !is_cut_short && decision != reaction.decision,
        };
        let missing = there.iter().map(|(_, event)| *event).filter(is_missing);

        let first = missing.clone().min_by_key(|event| match event {
            Event::Changed { .. } => 0,
            Event::Sent { .. } => 1,
            Event::WorkBegan { .. } => 2,
            _ => 3,
        });
        let is_replaced = extra().any(|event| !matches!(event, Event::Wrote { .. }));
        let forgets =
            extra().any(|event| matches!(event, Event::Wrote { purpose: Purpose::End, .. }));

        let omitted = match first {
            None if !is_replaced && !forgets => return None,
            Some(Event::Wrote { name, .. }) => Some(Omitted::Log(name)),
            _ if !reaction.is_restart() => None,
            Some(Event::Sent { name, .. }) => {
                let receiver = |event: &Event| match event {
                    Event::Sent { name: same, to, .. } if same == name => Some(*to),
                    _ => None,
                };
                sending(trace, reaction, name, missing.filter_map(receiver).collect())
            }
            other => other.and_then(Event::new_decision).map(Omitted::Decide),
        };
        Some(Self { reaction: difference.reaction, omitted, is_replaced })
    }

    /// Returns a restart after which a process is in doubt without its locks, if the right rules
    /// take them again.
    fn unlocked(Run { reactions, .. }: Run<'_>, fixed: &Trace) -> Option<Self> {
        let locks = |event: &Event| match event {
            Event::Changed { status, .. } if status.outcome_status == OutcomeStatus::InDoubt => {
                Some(status.locks)
            }
            _ => None,
        };

        let reaction = reactions.iter().position(|reaction| {
            let own =
                || fixed.events.iter().filter(|event| event.process() == Some(reaction.process));
            reaction.is_restart()
                && reaction.has(|event| locks(event) == Some(false))
                && own().skip_while(|event| *event != reaction.input).find_map(locks) == Some(true)
        })?;
        Some(Self { reaction, omitted: Some(Omitted::Lock), is_replaced: false })
    }
}

/// Returns a message that the replay sends after a restart, if it is due in this run too.
fn sending<'a>(
    trace: &Trace,
    reaction: &Reaction<'_>,
    name: &'a str,
    to: ProcessSet,
) -> Option<Omitted<'a>> {
    let own = trace.messages.iter().filter(|sent| sent.from == reaction.process);
    let earlier = own.filter(|sent| sent.sent_in < reaction.step && sent.phase != Phase::Receipt);
    let copies = earlier.clone().filter(|sent| sent.name == name);
    let is_retry = to.without(copies.map(|sent| sent.to).collect()).is_empty();

    // If an orchestrator had moved past the message, the replay crashed it at an earlier point.
    let is_outdated = saga::is_built_in(trace)
        && trace.setup.with_role(Role::Orchestrator).contains(reaction.process)
        && earlier.skip_while(|sent| sent.name != name).any(|sent| sent.name != name);
    if is_outdated { None } else { Some(Omitted::Send { name, to, is_retry }) }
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
