//! Tests ordered runs, and their conversion to other levels and orders.

use alloc::{format, string::String, vec, vec::Vec};

use coordinator_protocols::protocol::{Decision, OutcomeStatus};

use super::*;
use crate::{
    explore::{Goal, Query, QueryResult, explore},
    scenario::{LIBRARY, Latency, entry},
    simulate::{Random, simulate},
    trace::End,
};

const DEPOSITS: &str = "T1: r(x) w(x); T2: r(x) w(x)";

fn scenario(level: Level, shards: u8, script: &str, faults: &str) -> Scenario {
    let protocol = level.variant();
    let text = format!("protocol: {protocol}\nparticipants: {shards}\nscript: {script}\n{faults}");
    Scenario::from_text(&text).expect("it is valid")
}

fn library_run(id: &str) -> Trace {
    simulate(&entry(id).expect("it is in the library").scenario())
}

fn switched(trace: &Trace, level: Level) -> Trace {
    simulate(&at_level(trace, level).expect("it is a store").draft.build().expect("it is valid"))
}

fn begun(trace: &Trace) -> Vec<u8> {
    statements(trace).iter().map(|it| it.client.0).collect()
}

fn decisions(trace: &Trace) -> Vec<Option<Decision>> {
    let end = trace.snapshot(trace.len());
    let clients = end.processes.iter().take(trace.setup.script.transactions.len());
    let decision = |status| if let OutcomeStatus::Decided(it) = status { Some(it) } else { None };
    clients.map(|it| decision(it.status.outcome_status)).collect()
}

fn has_timeout(trace: &Trace) -> bool {
    trace.events.iter().any(|it| matches!(it, Event::TimedOut { .. }))
}

/// Checks a run without faults against the notes of its shards, which the scheduler does not read.
fn assert_follows_its_order(trace: &Trace) {
    let text = trace.scenario.to_text();
    let mut turns = Order::of(&trace.setup).expect("it has an order").turns;
    let (mut waiting, mut ended) = (ProcessSet::EMPTY, ProcessSet::EMPTY);
    let mut running: Option<ProcessId> = None;
    for event in &trace.events {
        match *event {
            Event::Noted { note: Note::Waits { transaction, .. }, .. } => {
                waiting.insert(ProcessId(transaction));
            }
            Event::Noted {
                note: Note::Read { transaction, .. } | Note::Wrote { transaction, .. },
                ..
            } => {
                let client = ProcessId(transaction);
                assert!(waiting.remove(client) || running == Some(client), "{text}");
            }
            Event::TimedOut { .. } => {
                let mut live =
                    turns.iter().map(|it| ProcessId(*it)).filter(|it| !ended.contains(*it));
                assert!(live.all(|it| waiting.contains(it)) && waiting.len() > 1, "{text}");
            }
            Event::Changed { process, .. } if event.new_decision().is_some() => {
                waiting.remove(process);
                ended.insert(process);
            }
            Event::Sent { message, from, .. } if is_first_message(trace, message) => {
                let can_run = |it: &u8| !waiting.union(ended).contains(ProcessId(*it));
                let place = turns.iter().position(can_run).expect("a client can run");
                assert_eq!(turns.remove(place), from.0, "{text}");
                running = Some(from);
            }
            _ => {}
        }
    }
    assert_eq!(trace.end, End::Quiet, "{text}");
    assert!(decisions(trace).iter().all(Option::is_some), "{text}");
    assert!(
        turns.iter().all(|it| decisions(trace)[usize::from(*it)] == Some(Decision::Abort)),
        "{text}"
    );
}

/// Returns whether a message begins a statement, judging by its name.
fn is_first_message(trace: &Trace, message: MessageId) -> bool {
    let it = &trace.messages[message.index()];
    let previous = trace.messages[..message.index()].iter().rfind(|other| other.from == it.from);
    let is_shard = |id| trace.setup.workers().contains(id);
    let is_request = ["READ ", "WRITE ", "VOTE-REQ"].iter().any(|name| it.name.starts_with(name));
    it.from.index() < trace.setup.script.transactions.len()
        && previous.is_none_or(|last| is_request && is_shard(last.to) && last.name != "VOTE-REQ")
}

/// Returns every order of two transactions with these numbers of turns.
fn orders(first: u32, second: u32) -> impl Iterator<Item = Vec<u8>> {
    let masks = (0..1_u32 << (first + second)).filter(move |it| it.count_ones() == second);
    masks.map(move |mask| (0..first + second).map(|bit| u8::from(mask >> bit & 1 == 1)).collect())
}

#[test]
#[cfg_attr(playground, ignore)]
fn every_order_of_small_scripts_is_followed_at_every_level() {
    let scripts = [
        (1, DEPOSITS),
        (2, "T1: w(x) w(y); T2: w(y) w(x)"),
        (2, "T1: w(x) w(y); T2: r(x) r(y for update)"),
    ];
    for level in Level::ALL {
        for (shards, script) in scripts {
            let draft = scenario(level, shards, script, "").draft();
            for order in orders(3, 3) {
                assert_follows_its_order(&played(
                    &with_order(draft.clone(), &order).expect("it fits"),
                ));
            }
        }
    }
}

fn random_scenario(random: &mut Random, level: Level) -> Scenario {
    let (mut script, mut order) = (String::new(), vec![]);
    for transaction in 0..2 + random.below(3) {
        for _ in 0..=random.below(8) {
            let key = ["x", "y", "z"][random.below(3) as usize];
            let (verb, lock) =
                [("r", ""), ("w", ""), ("r", " for update")][random.below(3) as usize];
            script.extend([verb, "(", key, lock, ") "]);
            let place = random.below(coordinator_protocols::num::bounded(order.len() + 1));
            order.insert(place as usize, coordinator_protocols::num::bounded(transaction));
        }
        script.push(';');
    }
    let mut draft =
        scenario(level, coordinator_protocols::num::bounded(1 + random.below(3)), &script, "")
            .draft();
    (draft.seed, draft.environment.latency) = (random.below(1_000), Latency::Uniform(1, 100));
    with_order(draft, &order).expect("it fits")
}

#[test]
#[cfg_attr(playground, ignore)]
fn random_orders_of_long_scripts_are_followed_with_any_latency() {
    let mut random = Random::new(1);
    for level in Level::ALL.into_iter().cycle().take(300) {
        assert_follows_its_order(&played(&random_scenario(&mut random, level)));
    }
}

#[test]
fn a_waiting_client_keeps_its_turns_and_omitted_statements_follow() {
    let script = "T1: w(x) r(y); T2: w(x) r(y); T3: r(z); order: T1 T2 T2 T1 T1";
    let trace = played(&scenario(Level::ReadCommitted, 1, script, ""));
    assert_eq!(begun(&trace), [0, 1, 0, 0, 1, 1, 2, 2]);
}

#[test]
fn a_deadlock_has_one_victim() {
    let trace = library_run("kv-read-committed-deadlock");
    assert_eq!(decisions(&trace), [Some(Decision::Abort), Some(Decision::Commit)]);
}

#[test]
fn the_time_for_which_clients_are_held_does_not_count_towards_a_timeout() {
    let script = "T1: w(x) r(y) r(y) r(y) r(y) r(y) r(y) r(y); T2: w(x); T3: r(y) r(y) r(y) r(y); order: T1 T2 T3 T3 T3 T3 T3";
    let delay = "once the 1st COMMIT from T1 to s1 is in flight: delay the 1st COMMIT from T1 to s1 by 5 ticks\n";
    let trace = simulate(&scenario(Level::ReadCommitted, 1, script, delay));
    assert!(trace.refused.is_empty() && !has_timeout(&trace));
}

#[test]
fn the_others_run_while_a_client_is_down_or_waits_for_a_lost_message() {
    let script = "T1: r(x) w(x); T2: r(y) w(y); order: T1 T1 T2 T1 T2 T2";
    let run = |faults| played(&scenario(Level::Serialisable, 1, script, faults));
    assert_eq!(begun(&run("just after T1's 1st message: crash T1\n")), [0, 1, 1, 1]);
    let lost = run(
        "once the 1st message from T1 to s1 is in flight: drop the 1st message from T1 to s1\n",
    );
    assert_eq!(begun(&lost), [0, 1, 1, 1, 0, 0]);
    assert_eq!(statement_order(&lost), [1, 1, 1, 0, 0, 0]);
    assert_eq!(decisions(&lost), [Some(Decision::Commit); 2]);
}

#[test]
fn a_client_that_is_advanced_by_hand_uses_up_a_turn() {
    let calm = library_run("kv-lost-update").scenario;
    let early = calm.draft().with(Trigger::Step(1), Fault::Advance(ProcessId(1)));
    let trace = simulate(&early.build().expect("it is valid"));
    assert_eq!(begun(&trace), [1, 0, 0, 0, 1, 1]);
    assert_eq!(begun(&switched(&trace, Level::NoIsolation)), [1, 0, 0, 0, 1, 1]);
}

#[test]
fn a_crash_at_any_step_keeps_its_moment_when_it_is_anchored() {
    let calm = library_run("kv-read-skew-across-shards");
    for (step, process) in
        (1..calm.len()).zip(calm.setup.ids().collect::<Vec<_>>().into_iter().cycle())
    {
        let crash = calm.scenario.draft().with(Trigger::Step(step), Fault::Crash(process));
        let scenario = crash.build().expect("it is valid");
        let (trace, again) = (played(&scenario), played(&anchored(&scenario)));
        assert_eq!(trace.events_until(step), calm.events_until(step));
        assert_ne!(trace.end, End::StepLimit);
        assert_eq!((begun(&trace), decisions(&trace)), (begun(&again), decisions(&again)));
    }
}

#[test]
#[cfg_attr(playground, ignore)]
fn a_switch_to_another_level_and_back_restores_an_ordered_run() {
    // A mistake belongs to one level, so a switch turns it off.
    let entries = LIBRARY.iter().filter(|it| it.id != "kv-no-read-wait");
    for entry in entries.filter(|it| Order::of(&it.scenario().setup()).is_some()) {
        let trace = played(&entry.scenario());
        let own = Level::of(&trace.setup).expect("only stores have an order");
        for level in Level::ALL {
            let there = switched(&trace, level);
            assert_eq!(Level::of(&there.setup), Some(level));
            assert_eq!(switched(&there, own).scenario, trace.scenario, "{} at {level:?}", entry.id);
        }
    }
}

fn reads(trace: &Trace) -> Vec<Note> {
    let read = |event: &Event| match *event {
        Event::Noted { note: note @ Note::Read { .. }, .. } => Some(note),
        _ => None,
    };
    let mut reads: Vec<Note> = trace.events.iter().filter_map(read).collect();
    reads.sort_unstable();
    reads
}

#[test]
fn a_run_without_an_order_keeps_its_reads_and_decisions_when_it_gets_one() {
    for id in [
        "kv-two-transactions",
        "kv-deadlock-wait-die",
        "kv-no-locks",
        "kv-dirty-read",
        "kv-crash-in-ready",
    ] {
        let trace = library_run(id);
        let ordered = simulate(&in_order(&trace).expect("it is a store"));
        assert_eq!(
            (reads(&ordered), decisions(&ordered)),
            (reads(&trace), decisions(&trace)),
            "{id}"
        );
        assert_eq!(ordered.refused, [], "{id}");
    }
    assert_eq!(in_order(&library_run("2pc-commit")), None);
}

#[test]
fn a_restart_still_follows_its_crash_at_a_slower_level() {
    let trace = switched(&library_run("kv-crash-in-ready"), Level::Snapshot);
    assert!(trace.events.iter().any(|it| matches!(it, Event::Recovered { .. })));
}

#[test]
fn a_search_ignores_the_order() {
    let witness = |script: &str| {
        let query = Query::new(scenario(Level::ReadCommitted, 1, script, ""));
        let query = query.with_goal(Goal::Expression("violated(LOST-UPDATE)".into()));
        let QueryResult::Found(witness) = explore(&query).expect("it is valid").finish().0 else {
            panic!("read committed allows a lost update");
        };
        witness.scenario
    };
    let found = witness(&format!("{DEPOSITS}; order: T1 T1 T1 T2 T2 T2"));
    assert_eq!(found, witness(DEPOSITS));
    let trace = simulate(&found);
    assert_eq!(reads(&simulate(&in_order(&trace).expect("it is a store"))), reads(&trace));
}

#[test]
#[cfg_attr(playground, ignore)]
fn a_chosen_client_runs_next_and_the_past_is_unchanged() {
    let mut random = Random::new(2);
    for level in Level::ALL.into_iter().cycle().take(100) {
        let trace = played(&random_scenario(&mut random, level));
        let (turns, cursor) =
            (Turns::of(&trace).expect("it is a store"), random.below(trace.len()));
        for client in trace.setup.ids() {
            let turn = turns.given_to(client, cursor);
            assert_eq!(turn.is_some(), turns.clients_at(cursor).contains(client));
            let Some(Turn { scenario, from, to }) = turn else { continue };
            let other = played(&scenario);
            assert!(cursor <= from && from < to);
            assert_eq!(other.events_until(from), trace.events_until(from));
            assert!(matches!(other.events_of(from)[0], Event::Sent { from, .. } if from == client));
            assert_follows_its_order(&other);
        }
    }
}

#[test]
fn a_client_that_waits_cannot_run_next() {
    let trace = library_run("kv-for-update");
    let turns = Turns::of(&trace).expect("it is a store");
    let offered: Vec<u32> =
        statements(&trace).iter().map(|it| turns.clients_at(it.step).len()).collect();
    assert_eq!(offered, [2, 2, 1, 1, 1, 1]);
    assert!(turns.clients_at(trace.len()).is_empty());
}
