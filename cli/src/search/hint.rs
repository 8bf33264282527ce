//! Suggests what to try after a search has passed, or has run out of states or memory.

use std::env;

use coordinator_core::{
    explore::{Budget, Change, Goal, Grain, Method, Query, QueryLimit, SmallerCase, Timing},
    fault::BUDGET_KINDS,
    job::{Job, JobReport, SearchCaveatKind},
    report::{CheckReport, SearchResult},
    scenario::{Link, entry},
};

use crate::shell;

/// The length, in bytes, beyond which advice names only the flags to add, as for a long link or script.
const MAX_COMMAND: usize = 160;
/// The flag that advice removes, because it is refused with most crashes and with a search for blocking.
const SYMMETRY: &str = "--symmetry";

/// Returns a line of advice for each thing that a pass has not covered.
pub(super) fn after_pass(job: &Job, report: &JobReport) -> Vec<String> {
    let query = job.query();
    if report.check.search.result != SearchResult::None || query.skip > 0 {
        return Vec::new();
    }
    if report.check.properties.is_empty() {
        return Vec::from_iter(faults_of_given_run(job));
    }

    let faults = untried_faults(job, report).or_else(|| untried_restart(query.budget));
    faults.into_iter().chain(unasked_blocking(query)).collect()
}

/// Returns the command that finds the known mistake which a pass has missed.
pub(super) fn exposing_command(job: &Job) -> Option<String> {
    let (mistake, Query { scenario, budget, timing, .. }) = job.missed_mistake()?;
    let mut words = vec![format!("coordinator check {}", mistake.scenario)];
    if scenario.votes.len() != entry(mistake.scenario)?.scenario().votes.len() {
        words.push(format!("--participants {}", scenario.votes.len()));
    }
    for info in BUDGET_KINDS.iter().filter(|info| budget.count(info.kind) > 0) {
        words.push(format!("--{} {}", info.id, budget.count(info.kind)));
    }
    words.extend((timing == Timing::Asynchronous).then(|| "--timing async".into()));
    Some(words.join(" "))
}

/// Returns advice if no crashed process can restart, which hides every mistake in the log.
fn untried_restart(budget: Budget) -> Option<String> {
    (budget.halts() && budget.recoveries == 0 && !budget.unbounded).then(|| {
        let command = repeat_with(&[("recoveries", 1)]);
        format!(
            "No restart was tried, so recovery from the log is unchecked. To try one, {command}."
        )
    })
}

/// Returns advice if the protocol may block, which violates no property.
fn unasked_blocking(Query { scenario, budget, goal, .. }: &Query) -> Option<String> {
    let family = scenario.capabilities().family()?.info();
    // A saga is never in doubt, and a store without faults is checked for its isolation.
    let is_relevant = family.participants_decide || !family.has_steps && budget.can_fail();
    if !is_relevant || !matches!(goal, Goal::Violated | Goal::Safety) {
        return None;
    }

    let can_block = !budget.unbounded && (budget.halts() || budget.cuts > 0);
    let flags = if can_block { "--goal blocked" } else { "--crashes 1 --goal blocked" };
    let instead = instead_of(&["--unbounded", SYMMETRY, "--timeouts"]);
    Some(format!("Blocking was not checked. To search for it, use `{flags}`{instead}."))
}

/// Returns a phrase that names those of the `conflicting` flags that this command has, if any.
fn instead_of(conflicting: &[&str]) -> String {
    let is_given = |flag: &&&str| {
        let mut words = env::args_os().take_while(|word| word != "--");
        words.any(|word| word.to_string_lossy().split('=').next() == Some(flag))
    };
    let given: Vec<_> = conflicting.iter().filter(is_given).copied().collect();
    if given.is_empty() {
        String::new()
    } else {
        format!(" instead of `{}`", given.join("` and `"))
    }
}

/// Returns advice if a pass has not tried the faults of the given run, or has tried none.
fn untried_faults(job: &Job, report: &JobReport) -> Option<String> {
    let budget = &job.query().budget;
    if report.caveats.iter().any(|caveat| caveat.kind == SearchCaveatKind::GivenRun) {
        return faults_of_given_run(job);
    }

    // A saga that the user wrote has a work failure by default.
    let has_faults = Budget { work_failures: 0, ..*budget }.can_fail();
    (!has_faults).then(|| {
        let command = repeat_with(&[("crashes", 1), ("recoveries", 1)]);
        format!("No crash or network fault was tried. To try a crash, {command}.")
    })
}

/// Returns advice if the given run has more faults than the search allows.
fn faults_of_given_run(job: &Job) -> Option<String> {
    // With --unbounded, a count of 1 allows any number.
    let counts: Vec<_> = job
        .faults_beyond_budget()
        .map(|(info, count)| (info.id, if job.query().budget.unbounded { 1 } else { count }))
        .collect();
    (!counts.is_empty())
        .then(|| format!("To allow the faults of the given run, {}.", repeat_with(&counts)))
}

/// Returns the instruction to repeat this command with other counts for some flags.
fn repeat_with(counts: &[(&str, u8)]) -> String {
    let flags: Vec<_> = counts.iter().map(|(name, count)| format!("--{name} {count}")).collect();
    let flags = flags.join(" ");
    let is_replaced =
        |flag: &str| counts.iter().any(|(name, _)| flag.strip_prefix("--") == Some(name));

    let mut given =
        env::args_os().skip(1).map(|word| word.to_string_lossy().into_owned()).peekable();
    let mut words = Vec::new();
    while let Some(word) = given.next_if(|word| word != "--") {
        if is_replaced(&word) {
            given.next();
        } else if word != SYMMETRY
            && !word.split_once('=').is_some_and(|(flag, _)| is_replaced(flag))
        {
            words.push(shell::word(&word));
        }
    }
    let reads_stdin = words.iter().any(|word| word == "-");
    words.push(flags.clone());
    words.extend(given.map(|word| shell::word(&word)));

    let command = words.join(" ");
    if reads_stdin || command.len() > MAX_COMMAND || command.contains(char::is_control) {
        return format!("repeat the command with `{flags}`{}", instead_of(&[SYMMETRY]));
    }
    format!("run `coordinator {command}`")
}

/// Returns advice for a search that was too large.
pub(super) fn after_limit(query: &Query, method: Method, report: &CheckReport) -> Option<String> {
    if method == Method::Exact {
        let is_count = report.search.limit == Some(QueryLimit::States);
        let limit = if is_count { "--states" } else { "--memory" };
        return Some(format!("remove --no-reduction to search fewer states, or raise {limit}"));
    }
    // Suggest a smaller case only if the report does not already include one.
    report.smaller_cases.is_empty().then(|| smaller_case(query)).flatten()
}

/// Suggests a command that searches a smaller case.
fn smaller_case(query: &Query) -> Option<String> {
    let is_unbounded = query.budget.unbounded;
    let SmallerCase { scenario, grain, changes } = query.smaller_case()?;
    let search = match grain {
        _ if is_unbounded => " --unbounded",
        Grain::Step => " --grain step",
        Grain::Effect => "",
    };
    // Spell these flags out, because a link does not get the defaults that a protocol name or a Lab source does.
    let votes = if query.budget.all_votes { " --votes all" } else { "" };
    let work = match query.budget.work_failures {
        0 => String::new(),
        count => format!(" --work-failures {count}"),
    };
    let link = Link::new(scenario);
    // A program that is too long for a link is also too long for an argument.
    link.shareable()?;
    let changes: Vec<String> = changes.iter().map(Change::to_string).collect();
    let same = if is_unbounded { "faults and goal" } else { "faults, timing and goal" };
    Some(format!(
        "`coordinator check {}{search}{votes}{work}` with the same {same} searches a smaller case, with {}",
        link.code(),
        changes.join(", ")
    ))
}
