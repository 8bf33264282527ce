//! Applies `check --with`. A value that the search would ignore is an error, because a pass would
//! then seem to cover it.

use coordinator_engine::{explore::Query, scenario::Scenario};
use coordinator_explain::fault_sentences::{is_fault_sentence, with_faults};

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
    // The named settings come first, because they decide which processes can vote.
    let (named, sentences): (Vec<_>, Vec<_>) =
        lines.iter().partition(|line| named_setting(given, line).is_some());
    let mut changed = given.with_lines(&named).map_err(Problem::new)?;
    for line in sentences {
        changed = with_vote(&changed, line)?.ok_or_else(|| unsearchable(given, line))?;
    }

    for line in lines {
        let setting = named_setting(given, line).unwrap_or(Setting::Votes);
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
            query.settings.budget.all_votes = false;
        }
    }

    for name in given.protocol.mistake_names(given.options) {
        if changed.protocol.mistake_names(changed.options).all(|kept| kept != name) {
            note(format_args!("note: --with removes the mistake “{name}”, so it is not checked"));
        }
    }
    Ok(Query { scenario: changed, ..query })
}

/// Classifies a line of the form `name: value`, unless that name means nothing to a search.
fn named_setting(scenario: &Scenario, line: &str) -> Option<Setting> {
    let (name, _) = line.split_once(':')?;
    match name.trim().to_ascii_lowercase().as_str() {
        "participants" => Some(Setting::Size),
        "votes" => Some(Setting::Votes),
        name => scenario.info().option(name).map(|_| Setting::Option),
    }
}

/// Applies a sentence, if it does nothing but set votes. A sentence that has an error of its own,
/// such as an unknown process, keeps that error.
fn with_vote(scenario: &Scenario, line: &str) -> Result<Option<Scenario>, Problem> {
    // The text format reads other settings, comments and some faults, but no sentence about a vote.
    if line.contains(':') || scenario.with_lines(&[line]).is_ok() {
        return Ok(None);
    }
    match with_faults(scenario, &[line]) {
        Err(why) if is_fault_sentence(scenario, line) => {
            Err(Problem::new(format_args!("{why} (a search takes only options and votes)")))
        }
        read => Ok(read.ok().filter(|changed| changed.interventions == scenario.interventions)),
    }
}

fn unsearchable(scenario: &Scenario, line: &str) -> Problem {
    let options = scenario.info().options.iter().map(|option| option.id);
    let names: Vec<_> = options.chain(["participants", "votes"]).collect();
    Problem::new(format_args!(
        "`{line}` is not an option or a vote of this protocol: write `NAME: VALUE`, where NAME is one of {}. \
         A search chooses its own faults and timing, so allow faults with flags such as `--crashes 1`, \
         or play one run with `coordinator explain`",
        names.join(", ")
    ))
}
