//! Applies `check --with`. A value that the search would ignore is an error, because a pass would
//! then seem to cover it.

use coordinator_core::{explore::Query, scenario::Scenario, story::with_faults};

use crate::{
    answer::{Problem, note},
    args::Participants,
};

/// The part of a scenario that a value sets.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Setting {
    Option,
    Size,
    Votes,
}

/// Returns the query with the options and votes of `lines`.
pub(super) fn apply(
    mut query: Query,
    lines: &[String],
    flags: &Participants,
) -> Result<Query, Problem> {
    if lines.is_empty() {
        return Ok(query);
    }

    let given = &query.scenario;
    let changed = with_faults(given, lines).map_err(Problem::new)?;
    let settings = lines.iter().map(|line| setting(&changed, line));
    for (line, setting) in lines.iter().zip(settings.collect::<Result<Vec<_>, _>>()?) {
        let holds = with_faults(&changed, &[line]).is_ok_and(|again| match setting {
            Setting::Size => again.votes.len() == changed.votes.len(),
            Setting::Option | Setting::Votes => again == changed,
        });
        if !holds {
            return Err(Problem::new(format_args!(
                "`{line}` would not be checked, because another --with replaces it: check each separately"
            )));
        }

        let is_resized = flags.is_given() && changed.votes.len() != given.votes.len();
        if setting != Setting::Option && (is_resized || flags.all_votes().is_some()) {
            return Err(Problem::new(format_args!(
                "`{line}` sets the same thing as --votes or --participants: remove one"
            )));
        }
        if setting == Setting::Votes {
            query.budget.all_votes = false;
        }
    }

    for name in given.protocol.mistake_names(given.options) {
        if changed.protocol.mistake_names(changed.options).all(|kept| kept != name) {
            note(format_args!("note: --with removes the mistake “{name}”, so it is not checked"));
        }
    }
    Ok(Query { scenario: changed, ..query })
}

/// Classifies a line that `scenario` already has, and refuses one that means nothing to a search.
fn setting(scenario: &Scenario, line: &str) -> Result<Setting, Problem> {
    let name = line.split_once(':').map(|(name, _)| name.trim().to_ascii_lowercase());
    // The text format reads comments and some faults, but no sentence about a vote.
    let is_vote = || {
        scenario.with_lines(&[line]).is_err()
            && with_faults(scenario, &[line])
                .is_ok_and(|again| again.interventions == scenario.interventions)
    };
    match name.as_deref() {
        Some("participants") => Ok(Setting::Size),
        Some("votes") => Ok(Setting::Votes),
        Some(name) if scenario.info().option(name).is_some() => Ok(Setting::Option),
        Some("script") => {
            Err(Problem::new("`check` takes a script from --script, not from --with"))
        }
        None if is_vote() => Ok(Setting::Votes),
        _ => Err(Problem::new(format_args!(
            "`{line}` is not an option or a vote, and a search chooses its own faults and timing: \
             allow them with flags such as `--crashes 1`, or play this one run with `coordinator explain`"
        ))),
    }
}
