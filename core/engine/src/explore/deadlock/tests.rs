//! Compares the search with simulations of every order, and tries its advice on the script itself.

use alloc::{format, string::String};

use super::*;
use crate::simulate::Random;

const LOCKING: [&str; 4] = ["kv-read-committed", "kv-shard-snapshot", "kv-snapshot", "kv-timeout"];
const OPPOSITE: &str = "a = 1; b = 1; T1: r(a for update) w(b); T2: w(b = b + 1) w(a)";
const UPGRADE: &str = "a = 1; T1: r(a) w(a); T2: r(a) w(a)";

fn store(variant: &str, shards: u8, script: &str) -> Scenario {
    let text = format!("protocol: {variant}\nparticipants: {shards}\nscript: {script}");
    Scenario::from_text(&text).expect(script)
}

fn search(scenario: &Scenario) -> Option<Deadlock> {
    match DeadlockSearch::of(scenario) {
        DeadlockSearch::None => None,
        DeadlockSearch::Found(deadlock) => Some(*deadlock),
        DeadlockSearch::Unconfirmed => panic!("no replay of {:?}", scenario.script_text()),
    }
}

fn remedy(variant: &str, script: &str) -> Remedy {
    search(&store(variant, 1, script)).expect(script).remedy.expect(script)
}

#[test]
fn opposite_orders_deadlock_wherever_transactions_wait() {
    for shards in 1..=3 {
        for variant in LOCKING {
            let found = search(&store(variant, shards, OPPOSITE)).expect(variant);
            assert_eq!(found.remedy, Some(Remedy { lock_order: vec![0, 1], for_update: vec![] }));
        }
        for variant in ["kv", "kv-no-locks"] {
            assert!(search(&store(variant, shards, OPPOSITE)).is_none(), "{variant}");
        }
    }
}

#[test]
fn the_link_opens_where_the_cycle_first_stands() {
    for script in [OPPOSITE, "T1: w(y) w(x); T2: w(x) w(y)"] {
        let found = search(&store("kv-snapshot", 2, script)).expect(script);
        let link = Link::parse(&found.link().shareable().expect("it is short")).expect("it opens");
        assert_eq!(link.cursor, Some(found.cursor));
        assert_eq!(first_cycle(&simulate(&link.scenario)), Some((found.cursor, found.cycle)));
    }
}

#[test]
fn the_replay_ignores_the_faults_the_votes_and_the_order_of_the_given_run() {
    let script = format!("{OPPOSITE}; order: T1 T1 T1\nvotes: no, no\nat tick 1: crash s1");
    let found = search(&store("kv-read-committed", 2, &script)).expect("it can deadlock");
    assert_eq!(found.trace.scenario.interventions, []);
    assert_eq!(found.trace.scenario.votes, [WorkOutcome::Done; 2]);
}

#[test]
fn only_shared_locks_are_upgraded() {
    let expected = Remedy { lock_order: vec![], for_update: vec![(0, vec![0, 1])] };
    assert_eq!(remedy("kv-timeout", UPGRADE), expected);
    for variant in ["kv", "kv-read-committed", "kv-shard-snapshot", "kv-snapshot"] {
        assert!(search(&store(variant, 1, UPGRADE)).is_none(), "{variant}");
    }
}

#[test]
fn the_advice_has_only_the_changes_that_apply() {
    for (script, lock_order, for_update) in [
        // The lock on `a` protects the upgrades of `b`.
        ("r(a) w(a) r(b) w(b); r(a) w(a) r(b) w(b)", vec![], vec![(0, vec![0, 1])]),
        (
            "r(a) w(a) r(b) w(b); r(b) w(b) r(a) w(a)",
            vec![0, 1],
            vec![(0, vec![0, 1]), (1, vec![0, 1])],
        ),
        // Nobody else wants `c`.
        ("w(a) r(c) w(c) w(b); w(b) w(a)", vec![0, 1], vec![]),
    ] {
        let script = format!("a = 0; b = 0; c = 0; {script}");
        assert_eq!(remedy("kv-timeout", &script), Remedy { lock_order, for_update }, "{script}");
    }
}

#[test]
fn a_cycle_may_have_any_length_and_pass_through_a_queue() {
    for (variant, script, length) in [
        ("kv-snapshot", "w(a) w(b); w(b) w(c); w(c) w(a)", 3),
        ("kv-read-committed", "w(a) w(b); w(c) w(d); w(b) w(c); w(d) w(a)", 4),
        ("kv-timeout", "r(a) w(b); w(b) r(a); w(a)", 3),
    ] {
        let found = search(&store(variant, 3, script)).expect(script);
        assert_eq!(found.cycle.len(), length, "{script}");
    }
}

#[test]
fn opposite_orders_are_harmless_if_the_locks_cannot_be_held_together() {
    for (variant, script) in [
        ("kv-read-committed", "w(gate) w(a) w(b); w(gate) w(b) w(a)"),
        ("kv-read-committed", "r(a) w(b); r(b) w(a)"),
        ("kv-timeout", "r(a) r(b); r(b) r(a)"),
        ("kv-timeout", "T1: r(a) w(a); T2: retry T1"),
    ] {
        assert!(search(&store(variant, 2, script)).is_none(), "{script}");
    }
}

/// A statement of a random script: its key, and 0 for a read, 1 for a read `for update` or 2 for a
/// write.
type Statement = (u8, u32);

fn text(transactions: &[Vec<Statement>]) -> String {
    let statement = |(key, verb): &Statement| match verb {
        0 => format!("r(k{key}) "),
        1 => format!("r(k{key} for update) "),
        _ => format!("w(k{key} = 1) "),
    };
    let line = |statements: &Vec<Statement>| statements.iter().map(statement).collect::<String>();
    let lines: Vec<_> = transactions.iter().map(line).collect();
    format!("k0 = 0; k1 = 0; k2 = 0; {}", lines.join("; "))
}

/// Returns whether the simulator deadlocks in an order that begins with `order`, and has the
/// remaining `turns`.
fn deadlocks_in_some_order(scenario: &Scenario, turns: &mut [usize], order: &mut Vec<u8>) -> bool {
    if turns.iter().all(|left| *left == 0) {
        let workload = Workload::of(&scenario.setup()).expect("it has a script");
        let run = ordered(scenario, &workload, order).expect("the order fits");
        return first_cycle(&simulate(&run)).is_some();
    }

    (0..).zip(0..turns.len()).any(|(transaction, index)| {
        if turns[index] == 0 {
            return false;
        }
        turns[index] -= 1;
        order.push(transaction);
        let deadlocks = deadlocks_in_some_order(scenario, turns, order);
        order.pop();
        turns[index] += 1;
        deadlocks
    })
}

fn apply(Remedy { lock_order, for_update }: &Remedy, transactions: &mut [Vec<Statement>]) {
    for (key, readers) in for_update {
        for reader in readers {
            let statements = transactions[usize::from(*reader)].iter_mut();
            statements.filter(|it| **it == (*key, 0)).for_each(|read| read.1 = 1);
        }
    }
    for statements in transactions {
        statements.sort_by_key(|(key, _)| lock_order.iter().position(|other| other == key));
    }
}

/// Tests random scripts whose transactions have these lengths, and returns how many can deadlock.
fn compare_with_the_simulator(scripts: u32, lengths: &[usize]) -> usize {
    let mut random = Random::new(7);
    let mut deadlocks = 0;
    for (_, variant) in (0..scripts).zip(["kv-timeout", "kv"].iter().chain(&LOCKING).cycle()) {
        let shards = 1 + u8::from(random.below(2) == 0);
        let mut statement =
            |_| (u8::try_from(random.below(3)).expect("it is small"), random.below(3));
        let mut transactions: Vec<Vec<Statement>> =
            lengths.iter().map(|length| (0..*length).map(&mut statement).collect()).collect();

        let script = text(&transactions);
        let mut scenario = store(variant, shards, &script);
        if let Some(found) = search(&scenario) {
            deadlocks += 1;
            apply(&found.remedy.expect(&script), &mut transactions);
            scenario = store(variant, shards, &text(&transactions));
            assert!(search(&scenario).is_none(), "{variant}: {script}");
        }
        let missed = deadlocks_in_some_order(&scenario, &mut lengths.to_vec(), &mut Vec::new());
        assert!(!missed, "{variant}: {script}");
    }
    deadlocks
}

#[test]
fn no_order_deadlocks_without_a_note_or_after_the_advice() {
    assert!(compare_with_the_simulator(54, &[2, 3]) > 0);
}

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn no_order_of_three_transactions_deadlocks_without_a_note_or_after_the_advice() {
    assert!(compare_with_the_simulator(42, &[3, 2, 2]) > 2);
}
