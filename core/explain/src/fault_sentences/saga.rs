//! Reads and finds the milestones of a built-in saga, such as `the first compensation`.

use alloc::{format, string::String, vec::Vec};

use coordinator_engine::{event::Event, scenario::phrases::read_ordinal};
use coordinator_protocols::{
    protocol::{ProcessId, ProcessSet, Role, Setup, Work},
    vocabulary::saga::{Answer, Call, SagaMessage, SagaRecord},
};

use super::{
    activity::{Act, Activity},
    event::{Side, Verb},
    processes,
    template::{Words, capture, cardinal, fits, is_any, joined, stripped},
};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Stage {
    Begun,
    Done,
    Refused,
}

/// The steps or compensations that a phrase selects. Numbers are counted from 0.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Target {
    Exact(Call),
    AnyStep,
    AnyCompensation,
    NthCompensation(usize),
    LastCompensation,
}

/// The beginning or the end of a step or a compensation.
#[derive(Clone, Copy, Debug)]
pub(super) struct Milestone {
    /// The process that must see it. `None` stands for the service that does the work.
    witness: Option<ProcessId>,
    target: Target,
    /// `None` is the beginning for `before`, and the end for `after`.
    stage: Option<Stage>,
}

impl Milestone {
    /// Returns the beginning of the work, which `during` refers to, unless a stage is named.
    pub(super) fn under_way(self) -> Option<Self> {
        self.stage.is_none().then_some(Self { stage: Some(Stage::Begun), ..self })
    }
}

const LOCAL_COMMIT: &str =
    "it|its|the? local? transaction? commits|committed|committing its? local? step|transaction?";

const STAGES: &[(&str, Stage)] = &[
    ("* has? completes|completed|finishes|finished|succeeds|succeeded|ends|commits", Stage::Done),
    ("* is|was complete|completed|done|finished|executed", Stage::Done),
    ("* has|is|was? starts|started|begins|begun", Stage::Begun),
    ("* has|is|was? fails|failed|refused|rejected", Stage::Refused),
    ("start|starts|started|starting|begins|began|beginning to? *", Stage::Begun),
    ("sends|sent|sending *", Stage::Begun),
    ("completes|completed|completing|finishes|finished|finishing *", Stage::Done),
    ("refuses|refused|refusing *", Stage::Refused),
];

const COMPENSATES: &str = "compensate|compensates|compensated|compensating|undoes|undid|undoing";

/// Reads a milestone. `it` is the process that the fault acts on.
pub(super) fn read(words: Words<'_>, setup: &Setup, it: Option<ProcessId>) -> Option<Milestone> {
    if !setup.is_built_in_saga() {
        return None;
    }
    if it.is_some_and(|id| is_service(setup, id)) && fits(LOCAL_COMMIT, words) {
        return Some(Milestone { witness: it, target: Target::AnyStep, stage: Some(Stage::Done) });
    }

    let orchestrator = it.filter(|id| setup.with_role(Role::Orchestrator).contains(*id));
    (0..words.len()).find_map(|start| {
        let (who, rest) = words.split_at(start);
        let rest = stripped(&["has|had|having *"], rest);
        let staged = |&(template, stage): &(&str, Stage)| {
            Some((target(capture(template, rest)?[0], setup)?, Some(stage)))
        };
        let (target, stage) =
            STAGES.iter().find_map(staged).or_else(|| Some((target(rest, setup)?, None)))?;

        let witness = match who {
            [] if target == Target::AnyStep || fits("compensating", rest) => it,
            [] if fits("its *", rest) => it,
            [] => orchestrator,
            _ => Some(processes::one(who, setup, it.into_iter().collect()).ok()?),
        };
        Some(Milestone { witness, target, stage })
    })
}

fn is_service(setup: &Setup, id: ProcessId) -> bool {
    setup.with_role(Role::Service).contains(id)
}

/// Reads `step 2`, `the second step` or `T2` as the index of a step of a built-in saga.
pub(super) fn step(words: Words<'_>, setup: &Setup) -> Option<u8> {
    let number = match stripped(&["the|its *"], words) {
        _ if !setup.is_built_in_saga() => return None,
        [noun, number] if is_any(noun, "step") => cardinal(number)?,
        last if fits("last|final step", last) => setup.participants.into(),
        [ordinal, noun] if is_any(noun, "step") => read_ordinal(ordinal).ok()?,
        [name] => cardinal(name.strip_prefix(['T', 't'])?)?,
        _ => return None,
    };
    u8::try_from(number.checked_sub(1)?).ok()
}

fn target(words: Words<'_>, setup: &Setup) -> Option<Target> {
    let words = stripped(&["executes|executed|executing|runs|ran|running|does|doing *"], words);
    if let Some(index) = step(words, setup) {
        return Some(Target::Exact(Call::Step(index)));
    }

    let undone = |words: Words<'_>| {
        let of_service = || {
            let id = processes::one(words, setup, ProcessSet::EMPTY).ok()?;
            setup
                .with_role(Role::Service)
                .into_iter()
                .position(|service| service == id)?
                .try_into()
                .ok()
        };
        Some(Target::Exact(Call::Compensation(step(words, setup).or_else(of_service)?)))
    };
    match stripped(&["the|its *"], words) {
        noun if fits("own? step", noun) => Some(Target::AnyStep),
        [noun] if is_any(noun, "compensation|rollback") => Some(Target::AnyCompensation),
        [verb, rest @ ..] if is_any(verb, COMPENSATES) => {
            let is_open = rest.is_empty() || fits("its own? step", rest);
            if is_open { Some(Target::AnyCompensation) } else { undone(rest) }
        }
        noun if fits("last|final|all compensation|compensations", noun) => {
            Some(Target::LastCompensation)
        }
        [ordinal, noun] if is_any(noun, "compensation") => {
            let nth =
                read_ordinal(ordinal).ok().or_else(|| is_any(ordinal, "a|any|one").then_some(1))?;
            Some(Target::NthCompensation(nth.checked_sub(1)?.into()))
        }
        [name] => {
            let number: u8 = name.strip_prefix(['C', 'c'])?.parse().ok()?;
            Some(Target::Exact(Call::Compensation(number.checked_sub(1)?)))
        }
        // Both templates need three words. A bare name, such as `service 2`, is no compensation.
        noun if noun.len() <= 2 => None,
        noun => undone(stripped(&["compensation of|for *", "* is|was compensated|undone"], noun)),
    }
}

/// Returns the act at which a milestone is first reached.
pub(super) fn find<'a>(
    activity: &Activity<'a>,
    milestone: Milestone,
    side: Side,
) -> Result<Act<'a>, String> {
    let Milestone { witness, target, stage } = milestone;
    let setup = &activity.trace.setup;
    let is_after = side == Side::After;
    let stage = stage.unwrap_or(if is_after { Stage::Done } else { Stage::Begun });
    let is_witness = |id| witness.map_or_else(|| is_service(setup, id), |named| named == id);
    let is_target = |call: Call| match target {
        Target::Exact(exact) => call == exact,
        Target::AnyStep => matches!(call, Call::Step(_)),
        _ => matches!(call, Call::Compensation(_)),
    };

    let mut found: Vec<(Call, Act<'a>)> = Vec::new();
    for act in activity.all().filter(|act| is_witness(act.process)) {
        let Some((call, reached)) = progress(activity, &act) else { continue };
        if reached == stage && is_target(call) && found.iter().all(|(known, _)| *known != call) {
            found.push((call, act));
        }
    }

    let chosen = match target {
        Target::NthCompensation(index) => found.get(index),
        Target::LastCompensation => found.last(),
        _ if found.len() > 1 && is_after && stage != Stage::Begun => {
            let choices = activity.predicates(found.iter().map(|(_, act)| *act));
            return Err(format!("the moment is ambiguous in this run; write one of {choices}"));
        }
        _ => found.first(),
    };
    chosen.map(|(_, act)| *act).ok_or_else(|| {
        let who = witness.map_or("no service", |id| setup.name(id));
        let verb = if witness.is_some() { "never reaches" } else { "reaches" };
        format!("{who} {verb} that moment in this run. {}", how_to_fail(setup))
    })
}

/// Returns the call that an act advances. An orchestrator knows only its commands and their
/// replies.
fn progress(activity: &Activity<'_>, act: &Act<'_>) -> Option<(Call, Stage)> {
    let setup = &activity.trace.setup;
    match act.verb {
        Verb::Sends | Verb::Receives if !is_service(setup, act.process) => {
            match setup.saga_message(act.name)? {
                SagaMessage::Command(call) => Some((call, Stage::Begun)),
                SagaMessage::Reply(call, Answer::Done) => Some((call, Stage::Done)),
                SagaMessage::Reply(call, Answer::Refused) => Some((call, Stage::Refused)),
                _ => None,
            }
        }
        Verb::BeginsWork => {
            activity.trace.events_of(act.step).iter().find_map(|event| match *event {
                Event::WorkBegan { work: Work::Step(n), .. } => Some((Call::Step(n), Stage::Begun)),
                Event::WorkBegan { work: Work::Compensate(n), .. } => {
                    Some((Call::Compensation(n), Stage::Begun))
                }
                _ => None,
            })
        }
        Verb::Logs => match setup.saga_record(act.name)? {
            (SagaRecord::Refusal, call) => Some((call, Stage::Refused)),
            (SagaRecord::Key | SagaRecord::Tombstone, _) => None,
            (_, call) => Some((call, Stage::Done)),
        },
        _ => None,
    }
}

/// Returns a sentence that says how to make a saga roll back.
pub(super) fn how_to_fail(setup: &Setup) -> String {
    let earlier = "yes,".repeat(usize::from(setup.participants).saturating_sub(1));
    format!("A saga compensates only after a step fails, as with `--votes {earlier}no`")
}

/// Reads `C2 fails`, `C2 fails twice` or `T2 always fails` as a call and its number of failures,
/// which is `None` if they never end.
fn failure(words: Words<'_>, setup: &Setup) -> Option<(Call, Option<u16>)> {
    let counted = |template, times| Some((capture(template, words)?[0], times));
    let (subject, times) = match capture("* fails|failed * time|times", words).as_deref() {
        Some(&[subject, [count]]) => (subject, Some(cardinal(count)?)),
        _ => counted("* always|keeps fails|failing", None)
            .or_else(|| counted("* fails|failed twice", Some(2)))
            .or_else(|| counted("* fails|failed once?", Some(1)))?,
    };

    match target(subject, setup)? {
        Target::Exact(call) if setup.is_built_in_saga() => Some((call, times)),
        _ => None,
    }
}

/// Reads failed attempts at a step or a compensation. Returns the call, and the sentence that means
/// the same. Without a count, the failure of a step is a vote instead.
pub(super) fn failed_attempts(words: Words<'_>, setup: &Setup) -> Option<(Call, String)> {
    let (call, times) = failure(words, setup)?;
    let step = match call {
        Call::Step(step) if fits("* once|twice|time|times", words) => step,
        Call::Compensation(step) => step,
        _ => return None,
    };
    if step >= setup.participants {
        return None;
    }

    let number = u16::from(step) + 1;
    let fault = match times {
        None => format!("all local work of s{number} fails"),
        Some(1) => format!("the next local work of s{number} fails"),
        Some(times) => format!("the next {times} pieces of local work of s{number} fail"),
    };
    Some(match call {
        Call::Step(_) => (call, format!("{fault} at tick 0")),
        _ => (call, format!("{fault} after step {number} completes")),
    })
}

/// Returns an error if a fault that has been given a moment is the failure of a call.
pub(super) fn refuse_moment(fault: Words<'_>, setup: &Setup) -> Result<(), String> {
    let Some((call, _)) = failure(fault, setup) else { return Ok(()) };
    let text = joined(fault);
    let advice = if matches!(call, Call::Step(_)) && fits("* fails|failed", fault) {
        format!("write `{text}` for a refusal, or `{text} once` for a failure that is retried")
    } else {
        "say only how often it fails".into()
    };
    Err(format!(
        "`{text}` takes no moment, because it happens when the service does that work; {advice}"
    ))
}

/// Returns an error unless a step or a compensation begins in a run.
pub(super) fn expect_begun(activity: &Activity<'_>, call: Call) -> Result<(), String> {
    let begun = Some((call, Stage::Begun));
    let setup = &activity.trace.setup;
    if activity.all().any(|act| is_service(setup, act.process) && progress(activity, &act) == begun)
    {
        return Ok(());
    }
    let Call::Compensation(step) = call else {
        return Err(
            "that step never begins in this run; remove the fault that ends the saga before it"
                .into(),
        );
    };
    let number = u16::from(step) + 1;
    Err(format!("step {number} is never compensated in this run. {}", how_to_fail(setup)))
}

/// Returns the error for `SUBJECT fails`, if the subject is no particular compensation, or may be a
/// service as well as its step. A short name such as `s2` is always the process.
pub(super) fn unclear_failure(subject: Words<'_>, setup: &Setup) -> Option<String> {
    if !setup.is_built_in_saga() {
        return None;
    }
    match target(subject, setup) {
        Some(Target::Exact(Call::Step(_)) | Target::AnyStep) => None,
        Some(Target::Exact(Call::Compensation(step))) if step < setup.participants => None,
        Some(_) => Some(format!(
            "name one of the compensations C1 to C{}, as in `C1 fails`",
            setup.participants
        )),
        None => {
            let id = processes::one(subject, setup, ProcessSet::EMPTY).ok()?;
            let index =
                setup.with_role(Role::Service).into_iter().position(|service| service == id)?;
            let name = joined(subject);
            if name.eq_ignore_ascii_case(&format!("s{}", index + 1)) {
                return None;
            }
            Some(format!(
                "`fails` is ambiguous; write `{name} refuses its step` or `{name} crashes`"
            ))
        }
    }
}
