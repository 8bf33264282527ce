//! Reads a sentence that sets a vote or the result of a saga's step, such as `p2 votes no`.

use alloc::{format, string::String, vec::Vec};

use coordinator_engine::scenario::{Scenario, phrases::Names};
use coordinator_protocols::protocol::{ProcessSet, Role, Setup, WorkOutcome};

use super::{
    grammar::{self, MAX_WORDS, Request},
    processes, saga,
    template::{Words, capture, is_any, joined, spaced, stripped},
};

/// The wordings whose subject is a step.
const OF_STEP: &[(&str, WorkOutcome)] = &[
    ("* always|keeps fails|failing", WorkOutcome::Failed),
    ("make? * fail|fails|failed|refuses|aborts", WorkOutcome::Refused),
    ("* is|was|gets refused|rejected|declined", WorkOutcome::Refused),
    ("fail|refuse|reject *", WorkOutcome::Refused),
];

/// The wordings whose subject is a process. `s3 fails` is a crash.
const OF_PROCESS: &[(&str, WorkOutcome)] = &[
    ("make? * vote|votes|voted to? no|abort", WorkOutcome::Refused),
    ("make? * vote|votes|voted to? yes|commit", WorkOutcome::Done),
    ("make? * vote|votes|voted|is read|read-only", WorkOutcome::ReadOnly),
    ("make? * refuse|refuses|refused|rejects|declines its|the? step?", WorkOutcome::Refused),
    ("make? * fail|fails|failed its|the step", WorkOutcome::Refused),
];

/// Applies the votes that begin a line, and returns the rest of the line, if there is any.
pub(super) fn apply(base: &mut Scenario, line: &str) -> Result<Option<String>, String> {
    let (setup, text) = (base.setup(), spaced(line));
    let words: Vec<&str> = text.split_whitespace().collect();
    if words.len() > MAX_WORDS || base.with_lines(&[line]).is_ok() {
        return Ok(Some(line.into()));
    }

    let whole = stripped(&["what happens? if *"], &words);
    let (mut rest, mut votes) = (whole, base.votes.clone());
    while let Some((end, (processes, outcome))) = first_clause(rest, &setup) {
        let processes = processes.map_err(|why| format!("`{line}`: {why}"))?;
        for (vote, id) in votes.iter_mut().zip(setup.workers()) {
            if processes.contains(id) {
                *vote = outcome;
            }
        }
        rest = stripped(&[",? and? then? *"], &rest[end..]);
    }
    if rest.len() == whole.len() {
        return Ok(Some(line.into()));
    }

    // At tick 0, the fault would come before the vote that it is said to follow.
    let fault = joined(rest);
    let requests = grammar::read(&fault, Names { setup: &setup, info: base.info() });
    if requests.is_ok_and(|all| all.iter().any(Request::lacks_moment)) {
        return Err(format!(
            "`{line}`: `{fault}` needs a moment; add `after` and an event, or `at tick N`"
        ));
    }

    let ids: Vec<&str> = votes.iter().map(|vote| vote.id()).collect();
    let changed = base.with_lines(&[format!("votes: {}", ids.join(", "))]);
    *base = changed.map_err(|why| format!("`{line}`: {why}"))?;
    Ok(if rest.is_empty() { None } else { Some(fault) })
}

/// Returns the error of a line that sets the vote of a process that does not exist.
pub(super) fn unknown_voter(line: &str, setup: &Setup) -> Option<String> {
    let text = spaced(line);
    let words: Vec<&str> = text.split_whitespace().take(MAX_WORDS).collect();
    let holes = OF_PROCESS.iter().find_map(|(template, _)| capture(template, &words))?;
    let why = processes::read(holes[0], setup, ProcessSet::EMPTY).err()?;
    Some(format!("`{line}`: {why}"))
}

type Vote = (Result<ProcessSet, String>, WorkOutcome);

/// Returns the length and the meaning of the vote that the words begin with.
fn first_clause(words: Words<'_>, setup: &Setup) -> Option<(usize, Vote)> {
    let is_end = |at: &usize| words.get(*at).is_none_or(|word| is_any(word, ",|and|then"));
    (1..=words.len()).filter(is_end).find_map(|end| Some((end, vote(&words[..end], setup)?)))
}

fn vote(words: Words<'_>, setup: &Setup) -> Option<Vote> {
    let (workers, services) = (setup.workers(), setup.with_role(Role::Service));
    let of_step = |&(template, outcome): &(&str, WorkOutcome)| {
        let step = saga::step(capture(template, words)?[0], setup)?;
        let service = services.into_iter().nth(step.into()).map(ProcessSet::one);
        Some((service.ok_or_else(|| format!("this saga has {} steps", services.len())), outcome))
    };
    let of_process = |&(template, outcome): &(&str, WorkOutcome)| {
        let named = processes::read(capture(template, words)?[0], setup, ProcessSet::EMPTY).ok()?;
        if !named.without(workers).is_empty() {
            return Some((Err(format!("only {} can vote", setup.names(workers))), outcome));
        }
        Some((Ok(named), outcome))
    };
    let unclear = || {
        let why = saga::unclear_failure(capture("* fails|failed", words)?[0], setup)?;
        Some((Err(why), WorkOutcome::Refused))
    };
    OF_STEP
        .iter()
        .find_map(of_step)
        .or_else(|| OF_PROCESS.iter().find_map(of_process))
        .or_else(unclear)
}
