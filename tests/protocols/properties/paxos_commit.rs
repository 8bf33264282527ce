//! Paxos Commit under each class of faults: never unsafe, and blocked exactly while no leader can
//! reach a majority of the acceptors.

use coordinator_engine::{
    analysis::{
        stored_votes::StoredVotes,
        verdict::{Ruling, Verdict},
    },
    event::Event,
    scenario::{Draft, LIBRARY, Link},
    simulate::simulate,
    trace::Trace,
};
use coordinator_protocols::protocol::{
    Decision, OutcomeStatus, ProcessId, ProcessSet, Role, WorkOutcome,
};
use coordinator_tests::draft;
use proptest::prelude::*;

use crate::strategies::{FaultClass, faulted};

/// Where nothing keeps a leader from the acceptors forever.
const NON_BLOCKING: [FaultClass; 3] =
    [FaultClass::None, FaultClass::Omission, FaultClass::Asynchrony];

/// Paxos Commit in any correct variant, among one to four, with up to five acceptors. Ballots are
/// plenty: to run out of them would block too.
fn paxos_commit() -> impl Strategy<Value = Draft> {
    let vote = prop_oneof![8 => Just(WorkOutcome::Done), 1 => Just(WorkOutcome::Refused)];
    let options = (0..2u8, 0..3u8, 0..2u8, 0..4u8, 0..2u8);
    (options, proptest::collection::vec(vote, 1..=4)).prop_map(|(options, votes)| {
        let alone = options.3 == 1 && votes.len() <= usize::from(options.1);
        let mut draft = draft("paxos-commit", 1)
            .with_option("learners", options.0)
            .with_option("faults", options.1)
            .with_option("initiator", options.2)
            .with_option("machines", if alone { 0 } else { options.3 })
            .with_option("rounds", 16)
            .with_option("abort", options.4);
        draft.votes = votes;
        draft
    })
}

/// The leaders of which a participant could learn the outcome at the end of a run: up, connected
/// with it, and either decided or connected with F+1 acceptors that are up.
fn able_leaders(trace: &Trace, participant: ProcessId) -> ProcessSet {
    let end = trace.snapshot(trace.len());
    let up = |id: ProcessId| end.processes[id.index()].up;
    let one_way = |from, to| trace.setup.share_host(from, to) || end.connected(from, to);
    let connected = |one, other| up(one) && up(other) && one_way(one, other) && one_way(other, one);
    let acceptors = trace.setup.with_role(Role::Acceptor);
    let able = |leader: &ProcessId| {
        let reached = acceptors.into_iter().filter(|acceptor| connected(*leader, *acceptor));
        let decided = matches!(
            end.processes[leader.index()].status.outcome_status,
            OutcomeStatus::Decided(_)
        );
        let majority = reached.count() * 2 > usize::try_from(acceptors.len()).expect("it is small");
        connected(*leader, participant) && (decided || majority)
    };
    trace.setup.with_role(Role::Coordinator).into_iter().filter(able).collect()
}

/// Asserts that the chosen values justify every decision of a run when it is made, and returns whether they are
/// wrong at its end: two for one participant, or a YES that it never sent.
fn check_chosen(trace: &Trace) -> bool {
    let (setup, link) = (&trace.setup, Link::new(trace.scenario.clone()));
    let at = |cursor| StoredVotes::at(trace, cursor).expect("it is Paxos Commit");
    let has =
        |votes: &StoredVotes, id, is_yes| votes.chosen(id).iter().any(|it| it.is_yes == is_yes);
    for step in 0..trace.len() {
        for event in trace.events_of(step) {
            let Event::Changed { process, status, .. } = event else { continue };
            let OutcomeStatus::Decided(decision) = status.outcome_status else { continue };
            let (votes, mut all) = (at(step + 1), setup.workers().into_iter());
            let is_justified = match decision {
                Decision::Commit => all.all(|id| has(&votes, id, true)),
                // A participant may abort by itself until it has voted YES.
                Decision::Abort
                    if setup.workers().contains(*process)
                        && votes.cast_by(*process) != Some(true) =>
                {
                    true
                }
                Decision::Abort => {
                    all.any(|id| has(&votes, id, false) || votes.cast_by(id) == Some(false))
                }
            };
            let has_lost_log = trace
                .events
                .iter()
                .any(|it| matches!(it, Event::Fault { process: at, .. } if at == process));
            assert!(is_justified || has_lost_log, "{decision:?} in step {step}: {link}");
        }
    }
    let votes = at(trace.len());
    let is_wrong =
        |id| has(&votes, id, true) && (has(&votes, id, false) || votes.cast_by(id) != Some(true));
    setup.workers().into_iter().any(is_wrong)
}

fn is_violated(trace: &Trace) -> bool {
    Verdict::at(trace, trace.len()).properties.iter().any(|it| it.ruling == Ruling::Violated)
}

#[test]
fn the_chosen_values_are_wrong_in_exactly_the_library_runs_that_violate_a_property() {
    let mut wrong = 0;
    for entry in LIBRARY.iter().filter(|it| StoredVotes::applies(&it.scenario().setup())) {
        let trace = simulate(&entry.scenario());
        assert_eq!(check_chosen(&trace), is_violated(&trace), "{}", entry.id);
        wrong += usize::from(is_violated(&trace));
    }
    assert!(wrong >= 4);
}

#[test]
fn protocols_other_than_paxos_commit_have_no_votes_stored_at_acceptors() {
    let trace = simulate(&draft("2pc", 2).build().expect("it is valid"));
    assert_eq!(StoredVotes::at(&trace, u32::MAX), None);
}

proptest! {
    #![proptest_config(ProptestConfig { cases: crate::cases(), ..ProptestConfig::default() })]

    #[test]
    fn decisions_contradict_the_chosen_values_only_with_a_mistake_or_a_lost_log(
        (mistake, loses_logs, scenario) in (0..5u8, proptest::bool::weighted(0.2))
            .prop_flat_map(|(mistake, loses_logs)| {
                let drafts = paxos_commit().prop_map(move |it| it.with_option("mistake", mistake));
                let class = if loses_logs { FaultClass::AnythingAndLostLogs } else { FaultClass::Anything };
                (Just(mistake), Just(loses_logs), faulted(drafts, class))
            }),
    ) {
        let is_wrong = check_chosen(&simulate(&scenario));
        prop_assert!(!is_wrong || mistake > 0 || loses_logs, "{}", Link::new(scenario));
    }

    #[test]
    fn paxos_commit_is_safe_under_every_fault_class_and_blocks_only_without_a_majority(
        (class, scenario) in proptest::sample::select(&FaultClass::ALL[..])
            .prop_flat_map(|class| (Just(class), faulted(paxos_commit(), class))),
    ) {
        let trace = simulate(&scenario);
        let verdict = Verdict::at(&trace, trace.len());
        let link = Link::new(scenario);
        for property in &verdict.properties {
            prop_assert!(
                property.ruling != Ruling::Violated,
                "{class:?}: {} {}\n{link}", property.id, property.why,
            );
        }
        if NON_BLOCKING.contains(&class) {
            prop_assert!(trace.blocked.iter().all(|(_, who)| who.is_empty()), "{class:?} {link}");
        }
        let end = trace.snapshot(trace.len());
        for id in trace.setup.with_role(Role::Participant) {
            let view = &end.processes[id.index()];
            if trace.blocked_until == trace.len() && view.up && view.status.outcome_status == OutcomeStatus::InDoubt {
                let blocked = trace.blocked_at(trace.len()).contains(id);
                let able = able_leaders(&trace, id);
                prop_assert!(
                    blocked == able.is_empty(),
                    "{class:?}: {} blocked: {blocked}, could learn from {}\n{link}",
                    trace.setup.name(id), trace.setup.names(able),
                );
            }
        }
    }
}
