//! Labels shared by several views.

use coordinator_engine::{
    analysis::narrate,
    event::Planned,
    fault::{Budget, BudgetInfo},
    program::{Program, SetupExt},
    trace::Trace,
};
use coordinator_protocols::protocol::{
    Decision, FactValue, OutcomeStatus, ProcessId, ProcessSet, ProtocolFamily, Setup, Timer, Work,
};

use super::fault_label::fault_label;
pub(crate) use coordinator_explain::report::grouped;

/// Returns the names of the processes in `set`, or `none`.
pub(crate) fn names(setup: &Setup, set: ProcessSet) -> String {
    if set.is_empty() {
        return "none".into();
    }
    set.into_iter().map(|id| setup.display_name(id)).collect::<Vec<_>>().join(", ")
}

/// Describes the faults of a run that do not happen, in the words of their chips. Returns `None` if
/// all of them happen.
pub(crate) fn without_effect(trace: &Trace) -> Option<String> {
    narrate::without_effect_named(trace, |fault| fault_label(trace, fault))
}

/// Returns the display name of a process, followed by its short name if that differs.
pub(crate) fn both_names(setup: &Setup, id: ProcessId) -> String {
    match (setup.display_name(id), setup.name(id)) {
        (display, short) if display == short => short.into(),
        (display, short) => format!("{display} ({short})"),
    }
}

/// Formats the value of a fact.
pub(crate) fn fact(setup: &Setup, value: &FactValue) -> String {
    match value {
        FactValue::Processes(set) => names(setup, *set),
        FactValue::Number(number) => number.to_string(),
        FactValue::Word(word) => word.to_string(),
        FactValue::Spent(option) => format!("none (the “{}” limit was reached)", option.name),
    }
}

/// Describes a process's knowledge of the outcome. Saga services have no such label, since they do
/// not decide.
pub(crate) fn outcome_status(
    setup: &Setup,
    id: ProcessId,
    outcome_status: OutcomeStatus,
    family: ProtocolFamily,
) -> Option<&'static str> {
    if setup.design().is_some() || family.info().has_steps && !setup.leaders().contains(id) {
        return None;
    }

    Some(match outcome_status {
        OutcomeStatus::Undecided => family.info().ended.open,
        OutcomeStatus::InDoubt => "in doubt",
        OutcomeStatus::Decided(decision) => match &setup.program {
            Some(program) => program.info().past_tense(decision),
            None => decision.past_tense(family),
        },
        OutcomeStatus::NotInvolved => "not involved",
    })
}

/// Returns the CSS class for an outcome status.
pub(crate) const fn outcome_status_class(outcome_status: OutcomeStatus) -> &'static str {
    match outcome_status {
        OutcomeStatus::Undecided => "undecided",
        OutcomeStatus::InDoubt => "doubt",
        OutcomeStatus::Decided(Decision::Commit) => "commit",
        OutcomeStatus::Decided(Decision::Abort) => "abort",
        OutcomeStatus::NotInvolved => "released",
    }
}

/// Returns a message's label with its real name, which faults, goals and files use, as in
/// `Charge · T2`.
pub(crate) fn message_with_name(setup: &Setup, name: &str) -> String {
    let label = setup.message_label(name);
    if label == name { name.into() } else { format!("{label} · {name}") }
}

/// Describes a pending effect.
pub(crate) fn planned(setup: &Setup, effect: &Planned) -> String {
    match effect {
        Planned::Send { to, name } => {
            format!("send {} to {}", setup.message_label(name), setup.display_name(*to))
        }
        Planned::Write { name, forced: true } => {
            format!("force-write {}", setup.record_label(name))
        }
        Planned::Write { name, forced: false } => {
            format!("lazily write {}", setup.record_label(name))
        }
        Planned::Work(local) => work(*local),
    }
}

/// Describes pending effects in order, merging sends of the same message.
pub(crate) fn plan<'a>(setup: &Setup, effects: impl Iterator<Item = &'a Planned>) -> String {
    let mut words = String::new();
    let mut last: Option<&str> = None;

    for effect in effects {
        let sent = match effect {
            Planned::Send { name, .. } => Some(&**name),
            _ => None,
        };
        if let Planned::Send { to, .. } = effect
            && last.is_some()
            && last == sent
        {
            words += ", ";
            words += setup.display_name(*to);
        } else {
            if !words.is_empty() {
                words += ", then ";
            }
            words += &planned(setup, effect);
        }
        last = sent;
    }

    words
}

/// Describes local work.
pub(crate) fn work(work: Work) -> String {
    match work {
        Work::Prepare => "prepare".into(),
        Work::Step(step) => format!("execute step {}", step + 1),
        Work::Compensate(step) => format!("compensate step {}", step + 1),
    }
}

/// Describes local work, by the name of its task if the run is of a workflow.
pub(crate) fn work_in(setup: &Setup, local: Work) -> String {
    let workflow = setup.workflow();
    let task = |step: u8| workflow?.definition().tasks.get(usize::from(step));
    // A program in another language counts its steps from 0.
    let is_external = setup.program().is_some_and(Program::is_external);
    let named = match local {
        Work::Prepare => None,
        Work::Step(step) if is_external => Some(format!("execute step {step}")),
        Work::Compensate(step) if is_external => Some(format!("compensate step {step}")),
        Work::Step(step) => task(step).map(|task| format!("execute {}", task.name)),
        Work::Compensate(step) => task(step).map(|task| format!("compensate {}", task.name)),
    };
    named.unwrap_or_else(|| work(local))
}

/// Describes an armed timer.
pub(crate) fn timer(trace: &Trace, timer: Timer) -> String {
    let awaits = narrate::awaited_in(trace, timer.kind);
    match timer.attempt {
        0 => format!("waits for {awaits}"),
        attempt => format!("waits for {awaits}, attempt {}", u32::from(attempt) + 1),
    }
}

/// Returns the heading for the less common faults, including how many the budget allows.
pub(crate) fn more_faults(budget: &Budget, more: &[BudgetInfo]) -> String {
    let kinds = more.iter().filter(|info| budget.count(info.kind) > 0).count();
    match kinds + usize::from(budget.partial_cuts && !budget.unbounded) {
        0 => "More faults".into(),
        allowed => format!("More faults: {} set", count(allowed, "kind", "kinds")),
    }
}

/// Formats a count with the singular or plural noun.
pub(crate) fn count(number: usize, one: &str, many: &str) -> String {
    if number == 1 { format!("1 {one}") } else { format!("{number} {many}") }
}

/// Capitalises `words` and adds a full stop.
pub(crate) fn sentence(words: &str) -> String {
    let stop = if words.ends_with(['.', '!', '?']) { "" } else { "." };
    capitalized(words) + stop
}

/// Capitalises the first letter, unless the text starts with a short name such as `p1`.
pub(crate) fn capitalized(words: &str) -> String {
    if words.as_bytes().get(1).is_some_and(u8::is_ascii_digit) {
        return words.into();
    }

    let mut chars = words.chars();
    let first = chars.next().map_or_default(|first| String::from(first.to_ascii_uppercase()));
    first + chars.as_str()
}

#[cfg(test)]
mod tests {
    use coordinator_engine::{registry::ProtocolId, scenario::Draft};

    use super::*;

    #[test]
    fn a_short_name_keeps_its_case_at_the_start_of_a_sentence() {
        assert_eq!(sentence("p1 aborted"), "p1 aborted.");
        assert_eq!(sentence("one process aborted"), "One process aborted.");
    }

    #[test]
    fn sends_of_the_same_are_told_together() {
        let protocol = ProtocolId::named("2pc").expect("it is in the registry");
        let setup = Draft::new(protocol, 3).setup();
        let send = |to, name: &'static str| Planned::Send { to: ProcessId(to), name: name.into() };
        let effects = [
            Planned::Write { name: "commit".into(), forced: true },
            send(1, "COMMIT"),
            send(2, "COMMIT"),
            send(3, "ABORT"),
        ];
        assert_eq!(
            plan(&setup, effects.iter()),
            "force-write commit, then send COMMIT to p1, p2, then send ABORT to p3"
        );
        assert_eq!(plan(&setup, [].iter()), "");
    }
}
