//! Describes a full check: what the protocol has survived, and which searches show it.

mod pass;

use alloc::{collections::BTreeSet, format, string::String, vec::Vec};

use coordinator_engine::{
    analysis::narrate::capitalized,
    explore::{
        Budget, FinishingSize, Goal, Query, QueryResult, Timing,
        full_check::{Failure, FinishedSearch, FullCheck, Source, is_run},
    },
    fault::BUDGET_KINDS,
    scenario::{Scenario, entry_of},
};
use coordinator_protocols::{
    protocol::{Assumption, RefusalsLeft, UserProgram},
    words::list,
};

use super::{
    BoundReport, CheckReport, NoteKind, NoteReport, SearchReport, SearchResult,
    advice::Advice,
    bound::{Bound, BoundKind},
    bounds::{GROUPS_TAKE_TURNS, TIMEOUTS_ARE_SEPARATE, bounds, protocol, size, size_and_retries},
    grouped,
    search::property_labels,
};

/// Reports what the check has established so far.
pub(crate) fn report(check: &FullCheck, finishing: &FinishingSize) -> CheckReport {
    // Whether a property was tested at all depends on the faults of all searches together.
    let faults = largest(passed(check).filter(|query| query.goal == Goal::Violated));
    let budget = Budget { all_votes: check.query.budget.all_votes, ..faults };
    let scenario = check.query.scenario.clone().with_read_back();
    let together =
        Query { scenario, ..check.query.clone() }.with_budget(budget).with_symmetry(false);

    let whole = check.as_check(&together);
    let (mut report, mut bounds) = (CheckReport::stopped(&whole), bounds(&whole));
    match &check.failure {
        Some(failure) => describe_failure(failure, &mut report.search, &mut bounds),
        None if report.search.result == SearchResult::Found => {}
        None => describe_searches(check, finishing, &mut report.search, &mut bounds),
    }

    let assumed = Some(assumed(check)).filter(|words| !words.is_empty());
    bounds.extend(assumed.map(|words| (BoundKind::Assumed, words)));
    CheckReport { bounds: bounds.into_iter().map(BoundReport::new).collect(), ..report }
}

/// Describes the required search that has reached a limit, in whole sentences.
pub(crate) fn why_inconclusive(check: &FullCheck, finishing: &FinishingSize) -> Option<String> {
    let FinishedSearch { planned, result: QueryResult::Limit(limit), .. } = check.unfinished()?
    else {
        return None;
    };

    let query = &planned.query;
    let reason = limit.specific_reason(query).unwrap_or_else(|| limit.reason());
    let advice = match &finishing.found {
        Some(case) => format!(" Try the check with {}, which finishes.", size(case)),
        None if finishing.is_finished() && limit.is_about_size() => {
            " Raise the limit, or check a simpler protocol or script.".into()
        }
        None => String::new(),
    };
    let (size, faults) = (size(&query.scenario), faults(query));
    Some(format!("The search with {size} and {faults} did not finish: {reason}.{advice}"))
}

/// Returns the notes on a failure that a replay or a search has found.
pub(crate) fn notes(check: &FullCheck) -> Vec<NoteReport> {
    let Some(failure) = &check.failure else { return Vec::new() };
    let scenario = &check.query.scenario;

    let is_healthy = failure.source != Source::GivenRun && is_run(scenario);
    let healthy = is_healthy.then(|| {
        let run = entry_of(scenario)
            .map_or_else(|| "The given run".into(), |entry| format!("The run `{}`", entry.id));
        let sentence =
            format!("{run} itself violates no property, but its protocol has a run that does.");
        NoteReport::plain(NoteKind::HealthyRun, sentence)
    });
    let assumption = check.suggestion().map(|it| suggestion(it, scenario));
    let advice = assumption.into_iter().chain(retriable(&check.endlessly_refused, scenario));
    let advice = advice.chain(check.larger_case.as_ref().map(larger_size));
    let advice = advice.chain(added_size(failure, scenario));
    let advice = advice.map(|it| NoteReport::plain(NoteKind::Assumption, it));
    healthy.into_iter().chain(advice).collect()
}

fn describe_searches(
    check: &FullCheck,
    finishing: &FinishingSize,
    search: &mut SearchReport,
    bounds: &mut Vec<Bound>,
) {
    search.sentence = match (search.result, why_inconclusive(check, finishing)) {
        (SearchResult::None, _) => pass::headline(check),
        (_, Some(why)) => format!("Inconclusive. {why}"),
        (_, None) => "Inconclusive: the check was stopped early.".into(),
    };
    search.claims = pass::claims(check);
    search.smaller_size = pass::smaller_size(check).filter(|_| search.result == SearchResult::None);
    search.covered = format!(
        "{}, full check: {} states explored.",
        protocol(&check.query.scenario),
        grouped(search.states)
    );

    let searches = check.finished.iter().zip(1..).map(|(search, number)| {
        let query = &search.planned.query;
        let ending = if search.result == QueryResult::None { "" } else { " (not finished)" };
        let script = Some(&query.scenario).filter(|it| it.script != check.query.scenario.script);
        let script = script.and_then(|it| it.script_text()).map(|it| format!("; script “{it}”"));
        let (size, script) = (size_and_retries(&query.scenario), script.unwrap_or_default());
        let words = format!("{size}{script}; {}{ending}", faults(query));
        (BoundKind::Search(number), words)
    });
    let samples = check.samples.iter().filter_map(|sample| {
        let (query, runs) = (&sample.query, grouped(sample.random_runs()?.into()));
        let size = size_and_retries(&query.scenario);
        Some((
            BoundKind::Sample,
            format!("{size}; {runs} random runs with up to {}", faults(query)),
        ))
    });
    // Each search has its own timing.
    bounds.retain(|(kind, _)| *kind != BoundKind::Timing);
    if check.query.scenario.has_replicas() {
        let words = format!(
            "apart from the early election and the random runs, {TIMEOUTS_ARE_SEPARATE}; \
             after a restart, in the early election and with several participants, {GROUPS_TAKE_TURNS}"
        );
        bounds.push((BoundKind::Timing, words));
    }
    if let Some(place) = bounds.iter().position(|(kind, _)| *kind == BoundKind::Faults) {
        bounds.splice(place..=place, searches.chain(samples));
    }
}

/// Returns the queries of the searches that have finished without a violation.
fn passed(check: &FullCheck) -> impl Iterator<Item = &Query> {
    let searches = check.finished.iter().filter(|search| search.result == QueryResult::None);
    searches.map(|search| &search.planned.query)
}

fn assumed(check: &FullCheck) -> String {
    let mut phrases: Vec<_> = check.assumptions.iter().map(|it| it.phrase()).collect();
    if check.query.scenario.program.as_ref().is_some_and(|it| it.retriable_steps() != 0) {
        phrases.push("that each retriable step eventually succeeds");
    }
    list(&phrases)
}

fn describe_failure(
    Failure { query, run, source }: &Failure,
    search: &mut SearchReport,
    bounds: &mut Vec<Bound>,
) {
    let subject = match source {
        Source::Search if query.timing == Timing::Asynchronous && !query.budget.can_fail() => {
            search.sentence = "A property can be violated by an early timeout.".into();
            return;
        }
        Source::Search => return,
        Source::GivenRun => "the given run".into(),
        Source::OwnOrder => "the script's own order".into(),
        Source::Example(id) => format!("the example of the known mistake {id}"),
    };

    let violated = property_labels(query, run.property.as_slice());
    search.sentence = format!("{} violates {violated}.", capitalized(&subject));
    search.covered = format!("{}: a replay of {subject}.", protocol(&query.scenario));
    bounds.retain(|(kind, _)| kind.is_about_protocol());
}

fn larger_size(case: &Scenario) -> String {
    let advice = Advice::Size(case.votes.len()).words(case.audience.0);
    format!("The program runs with {}. If it needs that many, {advice}.", size(case))
}

/// Says that the check has chosen the size of a failing run, if it has.
fn added_size(failure: &Failure, given: &Scenario) -> Option<String> {
    let (case, count) = (&failure.query.scenario, given.votes.len());
    (failure.source == Source::Search && case.votes.len() > count).then(|| {
        format!(
            "This run has {}. If the program will never have more than {count}, {}, which checks \
             no larger size.",
            size(case),
            Advice::Size(count).words(given.audience.0)
        )
    })
}

fn suggestion(assumption: Assumption, scenario: &Scenario) -> String {
    let (needs, condition, cost) = match assumption {
        Assumption::ReliableNetwork => (
            "a lost or late message",
            "If the protocol is designed to rely on a network that neither loses nor delays messages",
            "for runs with such a message",
        ),
        Assumption::NoCrashes => (
            "a crash, and the protocol keeps no log",
            "If it need not survive crashes",
            "for runs with a crash",
        ),
    };
    let cost = format!("The assumption corrects nothing: it withdraws every guarantee {cost}.");

    let remedy = match scenario.program.as_ref() {
        _ if !scenario.capabilities().has_source() => {
            let phrase = assumption.phrase();
            return format!(
                "This run needs {needs}, so assuming {phrase} would exclude it. {cost}"
            );
        }
        Some(program) => program.how_to_assume(assumption),
        None => format!("call `assume(Assumption::{assumption:?})` on the job"),
    };
    format!("This run needs {needs}. {condition}, {remedy}. {cost}")
}

/// Suggests declaring some steps retriable.
fn retriable(steps: &BTreeSet<u8>, scenario: &Scenario) -> Option<String> {
    let remedy = scenario.program.as_ref().filter(|_| !steps.is_empty())?.how_to_retry(steps);
    Some(format!(
        "This run needs a step that is refused forever. If the step always succeeds in the end, \
         {remedy}. A program numbers its steps from 0."
    ))
}

/// Returns the largest count of each kind of fault among some bounded searches.
fn largest<'a>(queries: impl IntoIterator<Item = &'a Query>) -> Budget {
    let mut largest = Budget::NONE;
    for query in queries {
        largest.total_failure |= query.budget.total_failure;
        for info in BUDGET_KINDS {
            if let Some(count) = largest.count_mut(info.kind) {
                *count = query.budget.count(info.kind).max(*count);
            }
        }
    }
    largest
}

/// Describes the faults of one search.
fn faults(query: &Query) -> String {
    let (scenario, budget, timing, goal) =
        (&query.scenario, &query.budget, &query.timing, &query.goal);
    let counts = budget.counts();
    let shift = scenario.setup().broadcast_shift();
    let order = format!("broadcasts that begin with receiver {}", shift + 1);
    let parts = [
        (budget.has_faults(), counts.as_str()),
        (RefusalsLeft::new(&scenario.setup()).get().is_some(), "a refusal that later succeeds"),
        (budget.total_failure, "no process exempt"),
        (*timing == Timing::Asynchronous && !query.elects_early, "early timeouts"),
        (query.elects_early, "one early election"),
        (shift > 0, order.as_str()),
        (query.tries_every_order, "broadcasts in every order"),
    ];

    let parts: Vec<_> = parts.iter().filter(|(applies, _)| *applies).map(|it| it.1).collect();
    let words = if parts.is_empty() { "no faults".into() } else { parts.join(", ") };
    if *goal == Goal::Safety { words + " (safety only)" } else { words }
}
