//! Converts a scenario to another protocol, for comparison.

use alloc::string::String;

use coordinator_protocols::{
    num::bounded,
    protocol::{OptionKind, ProcessId, ProcessSet, Setup},
};

use super::{Draft, Fault, Intervention, MessageRef};
use crate::{program::Program, registry::ProtocolId};

/// The options that have the same meaning in all protocols, and so are preserved.
const SHARED_OPTIONS: [&str; 1] = ["initiator"];

/// An intervention that does not apply to an edited scenario.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LeftOut {
    /// The intervention, in terms of the original scenario.
    pub intervention: Intervention,
    /// The reason why it does not apply.
    pub why: NoPlace,
}

/// The reason why an intervention does not apply to an edited scenario.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum NoPlace {
    /// The intervention names a process that no longer exists.
    Process(ProcessId),
    /// The intervention fires a timer of another protocol, or one that was removed from the
    /// program.
    Timer,
    /// The intervention is impossible in the new scenario. The string gives the reason.
    Senseless(String),
}

/// The part of an intervention that refers to a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Named {
    /// The trigger.
    ByTrigger,
    /// The fault.
    ByFault,
}

impl Draft {
    /// Converts the draft to another protocol. The participant count, votes, initiator,
    /// environment, seed and script are kept as far as that protocol supports them; other options
    /// are reset. Use [`edited`](crate::simulate::edited) to convert interventions.
    #[must_use]
    pub fn carried_to(&self, protocol: ProtocolId) -> Self {
        let info = protocol.info();
        let (least, greatest) = info.participants;
        let participants = self.votes.len().clamp(least.into(), greatest.into());
        let mut carried = Self {
            environment: self.environment,
            seed: self.seed,
            audience: self.audience,
            ..Self::new(protocol, bounded(participants))
        };

        for (vote, before) in carried.votes.iter_mut().zip(&self.votes) {
            if info.outcomes.iter().any(|known| known.outcome == *before) {
                *vote = *before;
            }
        }
        if self.takes_workload() && carried.takes_workload() {
            carried.script = self.script.clone();
            carried.workload.clone_from(&self.workload);
        }
        for id in SHARED_OPTIONS {
            self.carry_option(id, &mut carried);
        }

        carried
    }

    /// Converts an intervention to another scenario, or explains why it does not apply. Processes
    /// are matched by name or role. `message` receives the original reference, the reference with
    /// converted processes, and whether it belongs to the fault or the trigger, and returns the
    /// final reference.
    pub(crate) fn carry(
        &self,
        intervention: &Intervention,
        other: &Self,
        message: &impl Fn(&MessageRef, MessageRef, Named) -> MessageRef,
    ) -> Result<Intervention, NoPlace> {
        let (from, to) = (self.setup(), other.setup());
        let mut intervention = intervention.clone();
        if let Fault::Fire { timer, .. } = &mut intervention.fault {
            *timer = self.carry_timer(*timer, other).ok_or(NoPlace::Timer)?;
        }

        let moved = moved(&intervention, &from, &to, message).map_err(NoPlace::Process)?;
        moved.check(&to, other.info()).map_err(NoPlace::Senseless)?;
        Ok(moved)
    }

    /// Returns the index that a timer has in another scenario. The timers of Lab programs are
    /// matched by name, because adding or removing one changes the indices of the others.
    fn carry_timer(&self, timer: u8, other: &Self) -> Option<u8> {
        let is_lab = |it: &Self| it.program.as_ref().is_some_and(Program::is_lab);
        if !is_lab(self) || !is_lab(other) {
            return (self.protocol == other.protocol).then_some(timer);
        }

        let (from, to) = (&self.info().timers, &other.info().timers);
        let index = usize::from(timer);
        let name = &from.get(index)?.awaits;
        let keeps_index = to.get(index).is_some_and(|new| {
            let is_renamed =
                from.len() == to.len() && from.iter().all(|it| it.awaits != new.awaits);
            new.awaits == *name || (is_renamed && to.iter().all(|it| it.awaits != *name))
        });
        if keeps_index {
            Some(timer)
        } else {
            to.iter().position(|it| it.awaits == *name).map(bounded)
        }
    }

    /// Copies an option, if the other protocol has the same choice and it is compatible with the
    /// rest.
    fn carry_option(&self, id: &str, carried: &mut Self) {
        let (from, to) = (self.info(), carried.info());
        let (Some(here), Some(there)) = (from.option(id), to.option(id)) else {
            return;
        };
        let (OptionKind::Choice(known), OptionKind::Choice(choices)) =
            (from.options[here].kind, to.options[there].kind)
        else {
            return;
        };

        let chosen = known.get(usize::from(self.options.get(here)));
        let same = chosen.and_then(|it| choices.iter().position(|other| other.id == it.id));
        if let Some(value) = same {
            let mut options = carried.options;
            options.set(there, bounded(value));
            if (to.check)(&options, bounded(carried.votes.len())).is_ok() {
                carried.options = options;
            }
        }
    }
}

fn moved(
    intervention: &Intervention,
    from: &Setup,
    to: &Setup,
    message: &impl Fn(&MessageRef, MessageRef, Named) -> MessageRef,
) -> Result<Intervention, ProcessId> {
    let process = |id: &ProcessId| from.counterpart(*id, to).ok_or(*id);
    let processes = |set: &ProcessSet| set.into_iter().map(|id| process(&id)).collect();
    let by = |named: Named| move |it: &MessageRef| Ok(message(it, it.try_map(&process)?, named));

    // The fault is converted first, so that its missing process is the one reported.
    let fault = intervention.fault.try_map(&process, &processes, &by(Named::ByFault))?;
    let trigger = intervention.trigger.try_map(&process, &by(Named::ByTrigger))?;
    Ok(Intervention { trigger, fault })
}

#[cfg(test)]
mod tests {
    use alloc::vec::Vec;

    use coordinator_protocols::protocol::WorkOutcome;

    use super::*;
    use crate::scenario::Trigger;

    fn protocol(name: &str) -> ProtocolId {
        ProtocolId::named(name).expect("it is in the registry")
    }

    const C: ProcessId = ProcessId(0);
    const P2: ProcessId = ProcessId(2);

    #[test]
    fn the_timers_of_a_lab_program_are_matched_by_name() {
        let source = coordinator_lab::TEMPLATES[0].source;
        let draft = |text: &str| Draft::of_program(&Program::parse(text).expect("it is valid"), 2);
        let index = |draft: &Draft, name: &str| -> u8 {
            let position = draft.info().timers.iter().position(|it| it.awaits == name);
            bounded(position.expect("the program has the timer"))
        };
        let line = "  timer request awaits coordinator\n";
        let with = |name: &str| {
            draft(
                &source.replace(line, &alloc::format!("  timer {name} awaits coordinator\n{line}")),
            )
        };
        let (plain, longer) = (draft(source), with("spare"));
        let (request, spare) = (index(&longer, "request"), index(&longer, "spare"));
        assert_eq!(longer.carry_timer(request, &plain), Some(index(&plain, "request")));
        assert_eq!(longer.carry_timer(spare, &plain), None);
        assert_eq!(longer.carry_timer(spare, &with("renamed")), Some(spare));
    }

    #[test]
    fn votes_and_times_come_along() {
        let mut draft = Draft::new(protocol("2pc"), 4);
        draft.votes[1] = WorkOutcome::Refused;
        draft.environment.force_ticks = 9;
        let carried = draft.carried_to(protocol("3pc"));
        assert_eq!(carried.info().id, "3pc");
        assert_eq!(carried.votes, draft.votes);
        assert_eq!(carried.environment, draft.environment);
    }

    #[test]
    fn what_the_other_protocol_does_not_have_is_left_out_with_the_reason() {
        let draft = Draft::new(protocol("2pc"), 3)
            .with(Trigger::Step(9), Fault::Fire { process: P2, timer: 0 })
            .with(Trigger::Step(9), Fault::Crash(C))
            .with(Trigger::Step(12), Fault::Heal);
        let other = draft.carried_to(protocol("saga-choreographed"));
        let carry = |it| draft.carry(it, &other, &|_, carried, _| carried);
        let carried: Vec<_> = draft.interventions.iter().map(carry).collect();
        let why = |place: usize| carried[place].as_ref().map_err(Clone::clone);
        assert_eq!(why(0), Err(NoPlace::Timer));
        assert_eq!(why(1), Err(NoPlace::Process(C)));
        assert_eq!(why(2).map(|it| &it.fault), Ok(&Fault::Heal));
    }
}
