//! Adds faults that are written as sentences, such as `crash p1 after it votes`.
//!
//! A trigger counts events but cannot name a record or a vote, so a sentence is resolved against a
//! replay. The result is an ordinary intervention, which links and files store.

mod activity;
mod ambiguity;
mod claims;
mod duration;
mod event;
mod examples;
mod grammar;
mod implied;
mod messages;
mod moment;
mod peers;
mod placement;
mod processes;
mod saga;
mod states;
mod template;
mod totals;
mod votes;

use alloc::{
    boxed::Box,
    format,
    string::{String, ToString},
    vec::Vec,
};

use coordinator_engine::{
    analysis::narrate,
    scenario::{Draft, Fault, Intervention, Scenario, Trigger, phrases::Names},
    simulate::simulate_to_end,
    trace::Trace,
};
use coordinator_protocols::protocol::{ProcessId, ProcessSet};

use activity::Activity;
use grammar::{Request, When};
use placement::{Placed, lacks_target, place};

/// The maximum number of faults in sentences. Each costs a replay.
const MAX_REQUESTS: usize = 64;
/// The length above which an error already lists the phrases of a scenario file.
const MAX_BRIEF_ERROR: usize = 500;

/// Like [`Scenario::with_lines`], but a line may also be a sentence that names a fault and its
/// moment, or a vote.
///
/// The moment refers to the run with every fault that happens earlier, whatever the order of the
/// lines.
///
/// ```
/// # use coordinator_engine::scenario::entry;
/// # use coordinator_explain::fault_sentences::with_faults;
///
/// let run = entry("2pc-commit").expect("it is in the library").scenario();
/// assert_eq!(
///     with_faults(&run, &["the coordinator crashes after it logs commit"])?,
///     run.with_lines(&["just after C's 1st log write: crash C"])?,
/// );
/// # Ok::<(), String>(())
/// ```
///
/// # Errors
/// If any word of a line cannot be read, or a line names an event that is ambiguous or does not
/// happen in the run.
pub fn with_faults(scenario: &Scenario, lines: &[impl AsRef<str>]) -> Result<Scenario, String> {
    with_faults_noting(scenario, lines, |_| {})
}

/// Like [`with_faults`], but calls `note` with a remark on each sentence whose moment is easy to
/// misjudge, such as one that names the last recipient of a broadcast.
///
/// # Errors
/// Those of [`with_faults`].
pub fn with_faults_noting(
    scenario: &Scenario,
    lines: &[impl AsRef<str>],
    mut note: impl FnMut(&str),
) -> Result<Scenario, String> {
    if let Ok(changed) = scenario.with_lines(lines)
        && !has_premature_fault(&changed, scenario.interventions.len())
    {
        return Ok(changed);
    }

    // The settings come first, because they decide which processes exist.
    let (settings, others): (Vec<&str>, Vec<&str>) =
        lines.iter().map(AsRef::as_ref).partition(|line| scenario.is_setting(line));
    let mut base = scenario.with_lines(&settings)?;

    let mut sentences = Vec::new();
    for line in others {
        sentences.extend(votes::apply(&mut base, line)?);
    }

    let mut faults = Vec::new();
    for line in &sentences {
        match read(&base, &faults, line)? {
            Some(more) => faults.extend(more),
            None => base = base.with_lines(&[line])?,
        }
    }

    let (changed, notes) = resolve(&base, faults, examples::of_same_kind)?;
    for remark in &notes {
        note(remark);
    }
    Ok(changed)
}

/// Returns whether a line has the form of a sentence about a fault or a vote, even if
/// [`with_faults`] refuses it. Only for the command line.
pub fn is_fault_sentence(scenario: &Scenario, line: &str) -> bool {
    let setup = scenario.setup();
    let fault = grammar::read(line, Names { setup: &setup, info: scenario.info() });
    let rest_after_votes = votes::apply(&mut scenario.clone(), line);
    !matches!(fault, Err(None))
        || rest_after_votes != Ok(Some(line.into()))
        || votes::unknown_voter(line, &setup).is_some()
}

/// Returns whether one of the interventions from index `first` on is due at tick 0, before there is
/// a message or a fault for it to act on. That is the case if its line has no trigger.
fn has_premature_fault(scenario: &Scenario, first: usize) -> bool {
    let is_suspect = |intervention: &Intervention| {
        intervention.trigger == Trigger::Tick(0) && has_own_moment(&intervention.fault)
    };
    if !scenario.interventions.iter().skip(first).any(is_suspect) {
        return false;
    }

    let refused = simulate_to_end(scenario).0.refused;
    let mut indexes = refused.iter().map(|refusal| usize::from(refusal.intervention));
    indexes.any(|index| index >= first && is_suspect(&scenario.interventions[index]))
}

/// Returns whether a fault implies its moment: the sending of its message, the fault that it repairs,
/// or the crash of the process whose log it damages.
const fn has_own_moment<M>(fault: &Fault<ProcessId, ProcessSet, M>) -> bool {
    fault.message().is_some()
        || matches!(fault, Fault::Recover(_) | Fault::Heal)
        || matches!(fault, Fault::LoseLog(_) | Fault::SetBackLog { .. })
}

/// Completes the error of a line, given the run to which the line could not be added.
type Advise = fn(why: &str, line: &str, run: &Scenario) -> Option<String>;

#[derive(Clone)]
enum Added<'a> {
    Resolved(Intervention),
    Pending { line: &'a str, request: Box<Request> },
}

fn pending(line: &str, requests: Vec<Request>) -> Vec<Added<'_>> {
    requests.into_iter().map(Box::new).map(|request| Added::Pending { line, request }).collect()
}

/// Returns the faults of a line, or `None` if it is a note or a comment.
fn read<'a>(
    base: &Scenario,
    earlier: &[Added<'_>],
    line: &'a str,
) -> Result<Option<Vec<Added<'a>>>, String> {
    let setup = base.setup();
    let sentence = grammar::read(line, Names { setup: &setup, info: base.info() });
    let with_examples = |why: &str| {
        let run = resolved(base, earlier.to_vec());
        examples::of_same_kind(why, line, run.as_ref().unwrap_or(base))
            .unwrap_or_else(|| examples::append(why, base))
    };

    let changed = match (base.with_lines(&[line]), &sentence) {
        (Ok(changed), _) => changed,
        (Err(_), Ok(requests)) => return Ok(Some(pending(line, requests.clone()))),
        (Err(_), Err(Some(why))) => return Err(with_examples(&format!("`{line}`: {why}"))),
        (Err(why), Err(None)) if why.len() > MAX_BRIEF_ERROR => return Err(why),
        (Err(why), Err(None)) => {
            let advised = votes::unknown_voter(line, &setup)
                .or_else(|| examples::of_setting(&why, line, base));
            return Err(advised.unwrap_or_else(|| with_examples(&why)));
        }
    };

    let Some(added) = changed.interventions.get(base.interventions.len()) else { return Ok(None) };
    let is_untimed = |request: &Request| matches!(request.when, When::Unstated);
    Ok(match sentence {
        Ok(requests) if has_own_moment(&added.fault) && requests.iter().all(is_untimed) => {
            Some(pending(line, requests))
        }
        _ => Some(Vec::from([Added::Resolved(added.clone())])),
    })
}

/// Returns the run with some faults, if all of them take effect.
fn resolved(base: &Scenario, faults: Vec<Added<'_>>) -> Option<Scenario> {
    let (run, _) = resolve(base, faults, |_, _, _| None).ok()?;
    let refused = simulate_to_end(&run).0.refused;
    refused
        .iter()
        .all(|refusal| usize::from(refusal.intervention) < base.interventions.len())
        .then_some(run)
}

/// Resolves the earliest request first, since a fault changes the events after it. Also returns the
/// notes on the moments.
fn resolve(
    base: &Scenario,
    mut faults: Vec<Added<'_>>,
    advise: Advise,
) -> Result<(Scenario, Vec<String>), String> {
    if faults.iter().filter(|fault| matches!(fault, Added::Pending { .. })).count() > MAX_REQUESTS {
        return Err(format!(
            "sentences can add at most {MAX_REQUESTS} faults; write the others as `trigger: fault`"
        ));
    }

    let asked = faults.clone();
    let mut trace = replay(base, &faults)?;
    let mut floor = 0;
    let mut notes = Vec::new();
    while let Some((index, line, placed)) = earliest(base, &trace, &faults, floor, advise)? {
        faults[index] = Added::Resolved(placed.intervention.clone());

        let changed = replay(base, &faults)?;
        let is_spared =
            is_optional(&asked[index]) && step_at(base, &changed, &faults, index).is_none();
        if placed.is_derived && !is_spared {
            confirm(&trace, &changed, position(base, &faults, index), &placed)
                .map_err(|why| format!("`{line}`: {why}"))?;
        }
        (trace, floor) = (changed, placed.cursor);
        notes.extend(placed.note.filter(|note| !notes.contains(note)));
    }

    Ok((checked(base, &trace, &asked, &faults)?, notes))
}

fn is_pending_cut(fault: &Added<'_>) -> bool {
    matches!(fault, Added::Pending { request, .. } if matches!(request.fault, Fault::Cut { .. }))
}

fn is_optional(fault: &Added<'_>) -> bool {
    matches!(fault, Added::Pending { request, .. } if request.is_optional)
}

/// Checks the claims of the requests that were `asked`, and returns the run without the faults that
/// `everyone` spares.
fn checked(
    base: &Scenario,
    trace: &Trace,
    asked: &[Added<'_>],
    faults: &[Added<'_>],
) -> Result<Scenario, String> {
    let happens = |index| step_at(base, trace, faults, index).is_some();
    let (activity, mut kept) = (Activity::of(trace), Vec::new());
    for (index, fault) in asked.iter().enumerate() {
        if let Added::Pending { line, request } = fault {
            if request.is_optional && !happens(index) {
                let is_sibling = |at: &usize| {
                    matches!(&asked[*at], Added::Pending { line: own, request: other }
                        if own == line && other.is_optional && other.fault.kind() == request.fault.kind())
                };
                if (0..asked.len()).filter(is_sibling).any(happens) {
                    continue;
                }
                let why = place(&activity, request, 0, None).err();
                let why =
                    why.as_deref().unwrap_or("it affects no process at that moment; name another");
                return Err(format!("`{line}`: {why}"));
            }
            for claim in &request.claims {
                claim
                    .check(&activity, position(base, faults, index))
                    .map_err(|why| format!("`{line}`: {why}"))?;
            }
        }
        kept.push(faults[index].clone());
    }
    Ok(if kept.len() < faults.len() {
        replay(base, &kept)?.scenario
    } else {
        trace.scenario.clone()
    })
}

/// Returns the index of a resolved fault among the interventions of a replay.
fn position(base: &Scenario, faults: &[Added<'_>], index: usize) -> usize {
    let earlier = faults[..index].iter().filter(|fault| matches!(fault, Added::Resolved(_)));
    base.interventions.len() + earlier.count()
}

/// Returns the step of a replay in which one of the added faults happens.
fn step_at(base: &Scenario, trace: &Trace, faults: &[Added<'_>], index: usize) -> Option<u32> {
    let Added::Resolved(_) = faults[index] else { return None };
    step_of(trace, position(base, faults, index))
}

/// Returns the step in which the intervention at `index` happens.
fn step_of(trace: &Trace, index: usize) -> Option<u32> {
    (0..trace.len())
        .find(|step| trace.steps[*step as usize].intervention.map(usize::from) == Some(index))
}

fn replay(base: &Scenario, faults: &[Added<'_>]) -> Result<Trace, String> {
    let mut draft: Draft = base.draft();
    draft.interventions.extend(faults.iter().filter_map(|fault| match fault {
        Added::Resolved(intervention) => Some(intervention.clone()),
        Added::Pending { .. } => None,
    }));
    Ok(simulate_to_end(&draft.build().map_err(|why| why.to_string())?).0)
}

/// Places the pending request that comes first in the run. It is an error if some are pending and
/// none can be placed.
fn earliest<'a>(
    base: &Scenario,
    trace: &Trace,
    faults: &[Added<'a>],
    floor: u32,
    advise: Advise,
) -> Result<Option<(usize, &'a str, Placed)>, String> {
    let activity = Activity::of(trace);
    let (mut placed, mut problems) = (Vec::new(), Vec::new());
    for (index, fault) in faults.iter().enumerate() {
        let Added::Pending { line, request } = fault else { continue };
        // A heal without a moment of its own follows every partition that is written before it.
        if matches!(request.fault, Fault::Heal)
            && matches!(request.when, When::Unstated | When::Later | When::TicksLater(_))
            && faults[..index].iter().any(is_pending_cut)
        {
            continue;
        }

        let previous = index.checked_sub(1).and_then(|at| step_at(base, trace, faults, at));
        match place(&activity, request, floor, previous) {
            Ok(mut placement) => {
                if let Some(note) = &mut placement.note {
                    note.extend(ambiguity::first_recipient(&activity, &request.when, line));
                }
                placed.push((index, *line, placement));
            }
            Err(_) if request.is_optional && lacks_target(&activity, request) => {}
            Err(why) if request.is_optional => {
                let hint = "`everyone` is every process, unlike `all participants`";
                problems.push((request, line, format!("`{line}`: {why}; {hint}")));
            }
            Err(why) => problems.push((request, line, format!("`{line}`: {why}"))),
        }
    }

    // A repair usually lacks its fault because the sentence of that fault is wrong.
    let is_repair = |request: &Request| matches!(request.fault, Fault::Recover(_) | Fault::Heal);
    let problem = problems.into_iter().min_by_key(|(request, ..)| is_repair(request));
    match (placed.into_iter().min_by_key(|(.., placement)| placement.cursor), problem) {
        (None, Some((request, line, why))) => {
            let is_exclusive = matches!(&request.when, When::After(event, _) if event.is_exclusive);
            Err(match ambiguity::first_recipient(&activity, &request.when, line) {
                Some(ending) if is_exclusive => why + &ending,
                _ => advise(&why, line, &trace.scenario).unwrap_or(why),
            })
        }
        (first, _) => Ok(first),
    }
}

/// Checks that the intervention at `index` of the `changed` run happens where it was placed.
fn confirm(before: &Trace, changed: &Trace, index: usize, placed: &Placed) -> Result<(), String> {
    if let Some(refused) =
        changed.refused.iter().find(|refusal| usize::from(refusal.intervention) == index)
    {
        return Err(narrate::refused(changed, refused).trim_end_matches('.').into());
    }

    let later = changed.steps.iter().skip(placed.cursor as usize);
    let mut injected = later.map_while(|step| step.intervention);
    let is_there = injected.any(|intervention| usize::from(intervention) == index)
        && before.events_until(placed.cursor) == changed.events_until(placed.cursor);
    if is_there {
        return Ok(());
    }
    Err(format!(
        "this run cannot take the fault exactly there; name a step instead, such as `after step {}`",
        placed.cursor
    ))
}
