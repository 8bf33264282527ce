//! Describes the assumptions under which the results of a check hold.

use alloc::{
    format,
    string::{String, ToString},
    vec,
    vec::Vec,
};

use coordinator_engine::{
    analysis::verdict::Promise,
    explore::{
        Check, Claim, Exploration, Finding, Grain, MAX_SPLIT_MACHINES, Query, QueryResult, Timing,
    },
    program::{SetupExt, Workload},
    scenario::Scenario,
};
use coordinator_protocols::{
    protocol::{
        MistakeInfo, OptionKind, PropertyId, ProtocolFamily, RefusalsLeft, WORKFLOW, WorkOutcome,
    },
    words::counted,
};

use super::{
    advice::Advice,
    bound::{Bound, BoundKind},
    check::untested,
};

/// The timing that a synchronous search of replicated groups assumes.
pub(super) const TIMEOUTS_ARE_SEPARATE: &str =
    "timeouts and repairs occur only while no message is in flight";
/// The order of messages that a search of replicated groups assumes where it cannot try them all.
pub(super) const GROUPS_TAKE_TURNS: &str =
    "messages within a group arrive before all others, one group at a time";

pub(super) fn bounds(check: &Check) -> Vec<Bound> {
    let query @ Query { scenario, .. } = &check.query;
    let is_about_ending = check.target.is_about_liveness() || check.target.is_about_blocking();
    let is_answered_by_proof =
        query.budget.unbounded || (check.proof.is_some() && check.result == QueryResult::None);
    let bounds = [
        (BoundKind::Protocol, Some(protocol(scenario))),
        (BoundKind::Mistake, mistake(scenario).map(|it| format!("{}: {}", it.id, it.about))),
        (BoundKind::Isolation, Promise::of(&scenario.setup()).map(Promise::sentence)),
        (BoundKind::Transactions, transactions(scenario)),
        (BoundKind::Size, Some(size(scenario))),
        (BoundKind::Votes, Some(searched_votes(check))),
        (BoundKind::Refusals, refusals(scenario)),
        (BoundKind::Faults, Some(faults(query))),
        (BoundKind::Logs, logs(query)),
        (BoundKind::Trusted, trusted(scenario)),
        (BoundKind::Services, services(scenario)),
        (BoundKind::TaskErrors, task_errors(scenario)),
        (BoundKind::Timing, Some(timing(query))),
        (BoundKind::Symmetry,
            (check.asked_for_symmetry && !query.symmetry).then(|| {
                "not used: the order of events may tell the participants apart, so the search started again without it".into()
            }),
        ),
        (BoundKind::Proof, proof(check)),
        (BoundKind::Retries,
            (scenario.is_built_in() && !is_answered_by_proof).then(|| {
                "a message and its retry are treated as one message while both are in flight".into()
            }),
        ),
        (BoundKind::Fairness,
            is_about_ending.then(|| {
                "if a run can still finish, the search assumes that it eventually does".into()
            }),
        ),
        (BoundKind::NeverRan, never_ran(check)),
        (BoundKind::GivenRun, check.is_replayed.then(|| "outside these bounds, but replayed".into())),
    ];

    bounds.into_iter().filter_map(|(kind, value)| Some((kind, value?))).collect()
}

/// Returns the script of a store, without the order of statements that a search ignores.
fn transactions(scenario: &Scenario) -> Option<String> {
    if scenario.setup().reads_back() {
        return Some(format!("{}; then one that reads every key back", scenario.script_text()?));
    }
    let workload = Workload::of(&scenario.setup())?.with_order(&[]).ok()?;
    Some(format!("only {workload}"))
}

/// Returns the names of a workflow's services, which faults and goals refer to by number.
fn services(scenario: &Scenario) -> Option<String> {
    let services = scenario.program.as_ref()?.workflow()?.services();
    let named: Vec<String> =
        (1..).zip(services).map(|(id, name)| format!("s{id} is {name}")).collect();
    Some(named.join(", "))
}

fn task_errors(scenario: &Scenario) -> Option<String> {
    let program = scenario.program.as_ref().filter(|it| it.workflow().is_some())?;
    let given = program.prescribed().join("; ");
    let given = if given.is_empty() { given } else { given + "; otherwise " };
    Some(format!(
        "{given}only those that the votes and faults cause; a saga check tries every error of every task"
    ))
}

/// Returns the name of the variant, with the options that differ from it or that bound its retries.
pub(super) fn protocol(scenario: &Scenario) -> String {
    if let Some(program) = scenario.program.as_ref() {
        return program.name().into();
    }

    let info = scenario.info();
    let variant = info.variant_of(&scenario.options);
    let usual = info.options_of(variant);
    let values = scenario.options.values().zip(usual.values());

    let mut options = Vec::new();
    for (place, (option, (value, usual))) in info.options.iter().zip(values).enumerate() {
        let is_bound = info.small_search.iter().any(|(id, _)| *id == option.id);
        let is_named_mistake = scenario
            .protocol
            .named_mistakes()
            .any(|named| (named.option, named.wrong) == (place, value));
        if is_bound || (value != usual && !is_named_mistake) {
            options.push(match option.kind {
                OptionKind::Choice(choices) => {
                    format!("{}: {}", option.id, choices[usize::from(value)].id)
                }
                OptionKind::Number { .. } => format!("{}: {value}", option.id),
            });
        }
    }

    if options.is_empty() {
        variant.name.into()
    } else {
        format!("{} ({})", variant.name, options.join(", "))
    }
}

pub(super) fn mistake(scenario: &Scenario) -> Option<&'static MistakeInfo> {
    scenario.protocol.mistakes(scenario.options).next()
}

pub(super) fn votes(scenario: &Scenario) -> String {
    scenario.votes.iter().map(|it| vote(scenario, *it)).collect::<Vec<_>>().join(", ")
}

/// Returns the name of a vote. Sagas use the `--votes` ids, because phrases such as "always fails" read badly in a list.
fn vote(scenario: &Scenario, outcome: WorkOutcome) -> &'static str {
    let info = scenario.info();
    if info.family.info().has_steps { outcome.id() } else { info.outcome(outcome) }
}

fn searched_votes(check: &Check) -> String {
    let scenario = &check.query.scenario;
    if !check.query.budget.all_votes {
        return format!("only {}", votes(scenario));
    }

    let outcomes: Vec<_> =
        scenario.info().outcomes.iter().map(|it| vote(scenario, it.outcome)).collect();
    let mut words = format!("every combination of {}", outcomes.join(" / "));
    if let QueryResult::Found(run) = &check.result {
        words.extend(["; the example run uses ", &votes(&run.scenario)]);
    }
    words
}

/// Describes the logs that a program did not restart from.
fn logs(query: &Query) -> Option<String> {
    let may_restart = query.budget.halts() && query.budget.with_counts().recoveries > 0;
    if !may_restart {
        return None;
    }
    query.scenario.program.as_ref()?.log_bound()
}

/// Describes what a search cannot verify about a program in another language.
fn trusted(scenario: &Scenario) -> Option<String> {
    let words = "the program's declarations, and that its handlers depend only on their inputs and on the state that its kit saves";
    scenario.program.as_ref()?.external().map(|_| words.into())
}

fn refusals(scenario: &Scenario) -> Option<String> {
    let left = RefusalsLeft::new(&scenario.setup());
    let refusals = counted(left.count().into(), "refusal");
    let work = if left.get().is_some() { "a process's local work" } else { "a retriable step" };
    left.limits_any().then(|| format!("after {refusals}, {work} succeeds if it is performed again"))
}

pub(super) fn size(scenario: &Scenario) -> String {
    let noun = match scenario.info().family {
        ProtocolFamily::Saga if scenario.info().id != WORKFLOW => "step",
        family => family.info().participant,
    };
    counted(scenario.votes.len(), noun)
}

/// Returns the size, with the options that bound the retries.
pub(super) fn size_and_retries(scenario: &Scenario) -> String {
    let (info, mut words) = (scenario.info(), size(scenario));
    for place in info.small_search.iter().filter_map(|(id, _)| info.option(id)) {
        let (name, value) = (info.options[place].name.to_lowercase(), scenario.options.get(place));
        words.extend([", ", &name, ": ", &value.to_string()]);
    }
    words
}

/// Describes how far a monotonic proof goes beyond the fault budget.
fn proof(Check { query, proof, properties, .. }: &Check) -> Option<String> {
    let (budget, grain) = (&query.budget, &query.grain);
    if budget.unbounded {
        return None;
    }

    let (claim, ids) = proof.as_ref()?;
    let holding = properties.iter().filter(|it| it.finding == Finding::Holds).map(|it| it.info.id);
    let ids: Vec<_> = holding
        .filter(|id| ids.contains(&id.code()) && untested(query, *id).is_none())
        .map(PropertyId::code)
        .collect();

    let subject = match (claim, &ids[..]) {
        (Claim::NonBlocking, _) => {
            return Some(
                "the result also holds with any number of lost and duplicated messages".into(),
            );
        }
        (Claim::Safety, []) => return None,
        (Claim::Safety, [id]) => format!("{id} also holds"),
        (Claim::Safety, ids) => format!("{} also hold", ids.join(", ")),
    };

    let crashes = match (budget.crashes, grain) {
        (0, _) => "",
        (_, Grain::Effect) => "crashes, ",
        (_, Grain::Step) => "crashes between events, ",
    };
    let recoveries = if budget.crashes > 0 && budget.recoveries > 0 { "recoveries, " } else { "" };
    Some(format!(
        "{subject} with any number of {crashes}{recoveries}lost messages, duplicates and partitions, under any timing"
    ))
}

fn faults(query: &Query) -> String {
    let (scenario, budget, grain) = (&query.scenario, &query.budget, &query.grain);
    if !budget.can_fail() {
        return "none".into();
    }
    if budget.unbounded {
        return budget.to_string();
    }

    let (counts, machines) = (budget.to_string(), scenario.setup().machines().len());
    let mut parts = vec![counts.as_str()];
    if budget.crashes > 0 {
        let has_every_order =
            query.tries_every_order || query.target().is_ok_and(|target| target.is_condition());
        parts.push(match grain {
            Grain::Effect if has_every_order => "a process can crash between any two of its actions, and a crash during a broadcast can lose any of its messages",
            Grain::Effect if scenario.setup().broadcast_shift() > 0 => "a process can crash between any two of its actions, and broadcasts begin with a later receiver",
            Grain::Effect => "a process can crash between any two of its actions, but a broadcast has a fixed order",
            Grain::Step => "no crashes while handling an event",
        });
    }

    let halts = [budget.crashes, budget.failed_writes, budget.uncertain_writes].map(usize::from);
    if halts.iter().sum::<usize>() >= machines && !budget.total_failure {
        parts.push("at least one process never crashes");
    }

    if budget.cuts > 0 {
        parts.push(match machines {
            _ if budget.partial_cuts => "partitions may affect only some links, block only one direction, and overlap in time",
            ..=MAX_SPLIT_MACHINES => "partitions occur one at a time and split the network in two",
            _ if scenario.has_replicas() => "partitions occur one at a time and isolate a single machine or a whole group",
            _ => "partitions occur one at a time and isolate a single machine",
        });
    }
    if budget.log_losses.max(budget.log_restores) > 0 && !budget.halts() {
        parts.push("log faults cannot occur, because no process can crash");
    }

    parts.join("; ")
}

fn timing(query: &Query) -> String {
    let (budget, timing) = (&query.budget, &query.timing);
    let timing = if budget.unbounded { Timing::Asynchronous } else { *timing };
    let mut words = String::from(match timing {
        Timing::Synchronous => {
            "synchronous: timeouts are longer than any sequence of message delays and processing"
        }
        Timing::Asynchronous => "asynchronous: a timer may fire at any time",
    });

    let setup = query.scenario.setup();
    let has_timers = !query.scenario.info().timers.is_empty();
    if query.orders_timeouts(&setup, budget) {
        let covers_restarts =
            budget.recoveries > 0 && query.scenario.protocol.orders_timeouts(&setup, true);
        words.extend([
            "; after crashes ",
            if covers_restarts { "and restarts " } else { "" },
            "alone, a live leader times out before the processes that wait for it",
            "; otherwise timer lengths are ignored",
        ]);
    } else if has_timers && query.follows_timer_lengths() {
        words.push_str("; timers fire in the order of their declared lengths");
    } else if has_timers {
        words.push_str("; timer lengths are ignored");
    }
    if query.separates_timeouts() {
        words.extend(["; ", TIMEOUTS_ARE_SEPARATE]);
    } else if misses_simultaneous_timeouts(query) {
        words.push_str("; simultaneous timeouts are not all covered");
    }
    if query.always_takes_turns() {
        words.extend(["; ", GROUPS_TAKE_TURNS]);
    } else if query.scenario.has_replicas() && budget.recoveries.max(budget.heals) > 0 {
        words.extend(["; after a restart or a heal, ", GROUPS_TAKE_TURNS]);
    }
    if let Some(timeouts) = budget.with_counts().timeouts {
        words.extend(["; at most ", &counted(timeouts.into(), "timeout")]);
    }
    words
}

/// Returns whether a search omits some timers that fire while another timeout is being handled. A
/// program is searched a second time, in which overdue timers fire at any moment.
pub(super) fn misses_simultaneous_timeouts(query: &Query) -> bool {
    let (scenario, budget, timing) = (&query.scenario, &query.budget, &query.timing);
    let is_synchronous = *timing == Timing::Synchronous && !budget.unbounded;
    is_synchronous && !scenario.info().timers.is_empty() && scenario.setup().is_built_in()
}

/// Returns the parts of a Lab program that no schedule ran, which is known only after a complete search.
fn never_ran(check: &Check) -> Option<String> {
    if check.result != QueryResult::None {
        return None;
    }

    let program = check.query.scenario.program.as_ref()?;
    let unreached = program.lab()?.unreached(check.reached());
    let mut lines: Vec<String> = unreached.iter().map(|span| span.at.line.to_string()).collect();
    lines.dedup();

    let code = match &lines[..] {
        [] => None,
        [line] => Some(format!("the handler or branch on line {line}")),
        _ => Some(format!("the handlers or branches on lines {}", lines.join(", "))),
    };

    let mut parts: Vec<String> = code.into_iter().collect();
    for (span, size) in check.query.scenario.setup().size_conditions(check.reached()) {
        parts.push(format!(
            "the other side of a condition on line {}, which the size alone decides (to try it, {})",
            span.at.line,
            Advice::Size(size.into()).words(check.query.scenario.audience.0)
        ));
    }
    parts.dedup();
    (!parts.is_empty()).then(|| parts.join("; "))
}
