//! Validates the declarations of a custom protocol. Each error is a sentence without a full stop.

use alloc::{format, string::String};

use coordinator_protocols::protocol::{
    Context, MAX_OPTIONS, Machine, OptionInfo, OptionKind, Outbox, Process, ProcessSet,
    ProtocolFamily, ProtocolInfo, REFUSALS, Role, Setup, TimerKind, WorkOutcome,
};

const MAX_PARTICIPANTS: u8 = 64;
const MAX_TIMERS: usize = 64;
const MAX_NAME: usize = 40;

fn require(holds: bool, why: &str) -> Result<(), String> {
    if holds { Ok(()) } else { Err(why.into()) }
}

/// Returns the first item that is the same as an earlier one.
fn repeated<T>(items: &[T], is_same: impl Fn(&T, &T) -> bool) -> Option<&T> {
    let is_repeat =
        |(place, item): &(usize, &T)| items[..*place].iter().any(|it| is_same(it, item));
    items.iter().enumerate().find(is_repeat).map(|(_, item)| item)
}

pub(super) fn info(info: &ProtocolInfo) -> Result<(), String> {
    require(
        !info.name.is_empty() && !info.name.contains(char::is_control),
        "`name` must be one line of text",
    )?;
    // The monitors of the other families trust the notes of protocols that have no program.
    require(
        info.family == ProtocolFamily::AtomicCommit && info.script.is_none(),
        "`family` must be `AtomicCommit`, and `script` must be `None`: write a saga or a store as a program instead",
    )?;
    let (least, greatest) = info.participants;
    if least == 0 || least > greatest || greatest > MAX_PARTICIPANTS {
        return Err(format!(
            "`participants` is ({least}, {greatest}), but must be a range within 1 to {MAX_PARTICIPANTS}"
        ));
    }
    require(
        matches!(info.outcomes, [yes, no, ..] if (yes.outcome, no.outcome) == (WorkOutcome::Done, WorkOutcome::Refused))
            && repeated(info.outcomes, |one, other| one.outcome == other.outcome).is_none(),
        "`outcomes` must begin with `Done` and `Refused`, and list no outcome twice",
    )?;
    if info.timers.len() > MAX_TIMERS {
        return Err(format!("`timers` may have at most {MAX_TIMERS} entries"));
    }
    if let Some(timer) = info.timers.iter().find(|it| it.timeouts == 0) {
        return Err(format!("`timeouts` of the timer {:?} must be at least 1", timer.awaits));
    }
    options(info.options)
}

fn options(options: &[OptionInfo]) -> Result<(), String> {
    if options.len() > MAX_OPTIONS {
        return Err(format!("`options` may have at most {MAX_OPTIONS} entries"));
    }
    if let Some(option) = repeated(options, |one, other| one.id == other.id) {
        return Err(format!("two options have the id {:?}: rename one", option.id));
    }
    for OptionInfo { id, kind, default, .. } in options {
        let why = match kind {
            _ if *id == REFUSALS.id => "has the id of a search option: rename it",
            OptionKind::Choice(choices) if choices.len() > 256 => "may have at most 256 choices",
            _ if !kind.admits(*default) => "must have one of its own values as its default",
            _ => continue,
        };
        return Err(format!("the option {id:?} {why}"));
    }
    Ok(())
}

/// Checks that the type of the timers has a value for each declared timer.
pub(super) fn timer_type<T: TimerKind>(info: &ProtocolInfo) -> Result<(), String> {
    for (place, timer) in (0..).zip(info.timers.iter()) {
        if T::at(place).map(T::place) != Some(place) {
            return Err(format!(
                "`TimerKind::at({place})` must return the timer {:?}, and its `place` must be {place}",
                timer.awaits
            ));
        }
    }
    Ok(())
}

pub(super) fn processes(processes: &[Process], participants: u8) -> Result<(), String> {
    if processes.len() > ProcessSet::CAPACITY {
        return Err(format!("`processes` may return at most {} processes", ProcessSet::CAPACITY));
    }

    for Process { name, role, host } in processes {
        let is_word = name.len() <= MAX_NAME
            && name.starts_with(|it: char| it.is_ascii_alphabetic())
            && name.chars().all(|it| it.is_ascii_alphanumeric());
        let why = if !is_word {
            format!("needs a name of 1 to {MAX_NAME} letters and digits that begins with a letter")
        } else if !matches!(role, Role::Coordinator | Role::Participant | Role::Acceptor) {
            "must be a coordinator, a participant or an acceptor".into()
        } else if usize::from(*host) >= ProcessSet::CAPACITY {
            format!("needs a `host` below {}", ProcessSet::CAPACITY)
        } else {
            continue;
        };
        return Err(format!("the process {name:?} {why}"));
    }

    if let Some(it) = repeated(processes, |one, other| one.name.eq_ignore_ascii_case(&other.name)) {
        return Err(format!("two processes have the name {:?}: rename one", it.name));
    }
    // The search is tested on shared machines only with the built-in protocols.
    if let Some(it) = repeated(processes, |one, other| one.host == other.host) {
        return Err(format!("the process {:?} needs a `host` of its own", it.name));
    }

    let found = processes.iter().filter(|it| it.role == Role::Participant).count();
    if found != usize::from(participants) {
        return Err(format!(
            "`processes` must return one participant for each vote, but returned {found} for {participants}"
        ));
    }
    Ok(())
}

/// Checks that no process acts before the transaction begins.
pub(super) fn first_boot<M: Machine>(setup: &Setup) -> Result<(), String> {
    for id in setup.ids() {
        let mut out = Outbox::default();
        M::boot(Context::new(setup, id), &[], &mut out);
        if out.drain().next().is_some() {
            return Err(format!(
                "`boot` of the process {:?} must have no effects if the log is empty: move them to `Input::Start`",
                setup.name(id)
            ));
        }
    }
    Ok(())
}
