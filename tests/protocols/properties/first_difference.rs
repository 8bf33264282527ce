//! Reads each "first difference" of seeded comparisons as a user would, and checks it against the run at its step.

use std::collections::BTreeSet;

use coordinator_engine::{
    event::Event,
    scenario::{Scenario, entry},
    simulate::simulate,
    trace::Trace,
};
use coordinator_explain::{
    batch::{Batch, FaultRates, MachineFaults},
    compare::{Parting, Under, as_variant, divergence},
};
use coordinator_protocols::protocol::{
    Convention, Decision, Note, OutcomeStatus, ProcessId, WorkOutcome,
};
use coordinator_tests::draft;

const VARIANTS: [&str; 8] = [
    "2pc",
    "3pc",
    "saga-orchestrated",
    "paxos-commit-replicated",
    "2pc-pa",
    "saga-choreographed",
    "3pc-naive",
    "kv",
];

/// The claim that a sentence makes about each named process.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Claim {
    Blocked,
    Down,
    Decided(Decision),
    Executed(usize),
    Compensated(usize),
    NeverDecides,
    NothingMore,
}

fn times(words: &[&str]) -> usize {
    match words {
        [] => 1,
        ["twice"] => 2,
        [count, "times"] => count.parse().expect(count),
        _ => panic!("unknown frequency: {words:?}"),
    }
}

fn read(sentence: &str) -> (Vec<&str>, Claim) {
    let verbs = ["is", "are", "has", "have", "does", "do", "considers", "consider"];
    let words: Vec<&str> =
        sentence.split([' ', ',', '.']).filter(|it| !["", "and"].contains(it)).collect();
    let verb = words.iter().position(|word| verbs.contains(word)).expect(sentence);
    assert_eq!(verb == 1, words[verb].ends_with('s'), "{sentence}");

    let claim = match words[verb + 1..] {
        ["blocked"] => Claim::Blocked,
        ["down"] => Claim::Down,
        ["committed"] | ["the", "saga", "completed"] => Claim::Decided(Decision::Commit),
        ["aborted"] | ["the", "saga", "compensated"] => Claim::Decided(Decision::Abort),
        ["executed", "a", "step", ref often @ ..] => Claim::Executed(times(often)),
        ["compensated", "a", "step", ref often @ ..] => Claim::Compensated(times(often)),
        ["not", "decide"] => Claim::NeverDecides,
        ["nothing", "more"] => Claim::NothingMore,
        _ => panic!("unknown sentence: {sentence}"),
    };
    (words[..verb].to_vec(), claim)
}

/// Counts the steps that a process has executed, and those that it has compensated.
fn steps(trace: &Trace, cursor: u32, id: ProcessId) -> [usize; 2] {
    let mut counts = [0, 0];
    for event in trace.events_until(cursor) {
        match event {
            Event::Noted { process, note: Note::Applied { .. } } if *process == id => {
                counts[0] += 1;
            }
            Event::Noted { process, note: Note::Compensated { .. } } if *process == id => {
                counts[1] += 1;
            }
            _ => {}
        }
    }
    counts
}

fn is_true(trace: &Trace, cursor: u32, id: ProcessId, claim: Claim) -> bool {
    let mut snapshot = trace.snapshot(cursor);
    let view = snapshot.processes[id.index()].clone();
    let mut statuses = vec![view.status.outcome_status];
    for step in cursor..trace.len() {
        for event in trace.events_of(step) {
            snapshot.apply(event);
        }
        statuses.push(snapshot.processes[id.index()].status.outcome_status);
    }
    statuses.dedup();

    let decides = statuses[1..].iter().any(|it| matches!(it, OutcomeStatus::Decided(_)));
    let is_blocked = |cursor| trace.blocked_at(cursor).contains(id);
    match claim {
        Claim::Blocked => is_blocked(cursor),
        Claim::Down => !view.up,
        Claim::Decided(decision) => statuses[0] == OutcomeStatus::Decided(decision),
        Claim::Executed(count) => steps(trace, cursor, id)[0] >= count,
        Claim::Compensated(count) => steps(trace, cursor, id)[1] >= count,
        Claim::NeverDecides => {
            !decides && statuses[0].is_open() && statuses[statuses.len() - 1].is_open()
        }
        Claim::NothingMore => {
            !decides
                && steps(trace, cursor, id) == steps(trace, trace.len(), id)
                && !(cursor..trace.len()).any(|at| !is_blocked(at) && is_blocked(at + 1))
        }
    }
}

/// Checks that each sentence names exactly the participants, or the leaders, of which it is true.
fn check(traces: &[Trace]) -> Vec<Claim> {
    let parted = divergence(&traces.iter().collect::<Vec<_>>()).unwrap_or_default();
    let check_one = |(Parting { cursor, sentence }, trace): (&Parting, &Trace)| {
        let (names, claim) = read(sentence);
        let setup = &trace.setup;
        let first = setup.named(names[0]).expect(sentence);
        let kind = if setup.workers().contains(first) { setup.workers() } else { setup.leaders() };
        let expected: Vec<&str> = setup
            .ids()
            .filter(|id| {
                (claim == Claim::Blocked || kind.contains(*id))
                    && is_true(trace, *cursor, *id, claim)
            })
            .map(|id| setup.name(id))
            .collect();

        assert!(*cursor <= trace.len());
        let can_decide =
            kind == setup.leaders() || trace.scenario.info().family.info().participants_decide;
        assert!(can_decide || claim != Claim::NeverDecides, "always true: {sentence}");
        assert_eq!(names, expected, "step {cursor}: {sentence}\n{}", trace.scenario.to_text());
        claim
    };
    parted.iter().zip(traces).map(check_one).collect()
}

fn under(run: &Scenario, variant: &str) -> Trace {
    let choices = as_variant(run, variant).expect("it is built in");
    simulate(&Under::new(run, &choices).expect("it is valid").scenario)
}

/// Returns a run with random faults, and its translation to another variant.
fn seeded(seed: u16) -> [Trace; 2] {
    let pick = |number: u16| VARIANTS[usize::from(number) % VARIANTS.len()];
    let mut calm = draft(pick(seed % 7), [2, 3, 4][usize::from(seed % 3)]);
    if seed.is_multiple_of(5) {
        calm.votes[1] = WorkOutcome::Refused;
    }
    if seed.is_multiple_of(2) {
        calm.environment.latency = "exponential 10".parse().expect("it is a latency");
    }

    let recover_after = (seed % 4 == 1).then_some(150);
    let rates = FaultRates { lost: 20, crashed: 300, recover_after };
    let batch = Batch::new(&calm.build().expect("it is valid"), rates, Convention::RStar)
        .and_then(|batch| batch.with_machine_faults(MachineFaults::new(200, true)));
    let origin = batch.expect("the rates are possible").run(seed.into());
    let other = under(&origin.scenario, pick(seed % 7 + 1 + seed / 7 % 7));
    [origin, other]
}

#[test]
fn the_first_difference_of_200_seeded_comparisons_is_true_and_complete_at_its_step() {
    let checked = (0..1_000).map(|seed| check(&seeded(seed)));
    let differing: Vec<_> = checked.filter(|claims| !claims.is_empty()).take(200).collect();
    assert_eq!(differing.len(), 200);

    let kinds: BTreeSet<_> = differing.into_iter().flatten().collect();
    assert!(kinds.len() >= 7, "{kinds:?}");
}

#[test]
fn a_repeated_step_is_told_as_one_step() {
    let runs = ["x13-charged-twice", "m14-no-inbox"];
    let traces = runs.map(|id| simulate(&entry(id).expect("it is in the library").scenario()));
    assert_eq!(check(&traces), [Claim::NothingMore, Claim::Executed(2)]);
}

#[test]
fn the_first_difference_of_the_comparison_in_the_readme_is_true_and_complete() {
    let run = Scenario::from_text("protocol: 2pc\njust before C's 1st log write: crash C")
        .expect("it is valid");
    let traces = ["2pc", "paxos-commit-replicated", "saga-orchestrated"].map(|id| under(&run, id));
    assert_eq!(
        check(&traces),
        [Claim::Blocked, Claim::Decided(Decision::Commit), Claim::Executed(1)]
    );
}
