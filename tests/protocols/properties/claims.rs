//! An explanation claims only what the run or a replay shows.

use coordinator_engine::{scenario::Scenario, simulate::simulate};
use coordinator_explain::story::{AdvisedExplanation, Fix};
use coordinator_tests::library;

fn file(name: &str) -> Scenario {
    let path = format!("{}/protocols/properties/claims/{name}.json", env!("CARGO_MANIFEST_DIR"));
    Scenario::from_json(&std::fs::read_to_string(path).expect("it exists")).expect("it is valid")
}

/// Parses a scenario whose lines are separated by ` / `.
fn text(lines: &str) -> Scenario {
    Scenario::from_text(&lines.replace(" / ", "\n")).expect("it is valid")
}

fn explained(run: &Scenario) -> String {
    let mut explanation = AdvisedExplanation::of(&simulate(run));
    // The twins describe other runs.
    explanation.advice.twins = None;
    explanation.to_string()
}

#[track_caller]
fn assert_told(run: &Scenario, wanted: &str, unwanted: &str) {
    let told = explained(run);
    assert!(told.contains(wanted) && !told.contains(unwanted), "{told}");
}

#[test]
fn a_fix_names_an_irrelevant_fault_that_its_replay_lacks() {
    for name in ["late-loss", "late-loss-by-step"] {
        assert_told(&file(name), "This replay lacks the lost message at step", "same faults");
    }
    // The lost message is still sent under the right rule, so this replay keeps every fault.
    assert_told(&file("needless-loss"), "With the fix and the same faults", "This replay lacks");

    let fix = Fix::of(&simulate(&file("late-loss"))).expect("it has one");
    assert_eq!(fix.variant(), Some("quorum 3PC"));
    assert_eq!(serde_json::to_value(fix).unwrap()["absent_faults"], serde_json::json!([57]));
}

#[test]
fn a_fix_must_survive_a_fault_that_the_violation_did_not_need() {
    // Without its mistake, three-phase commit still splits under the partition.
    let lost = "the 2nd message from p1 to C";
    let run = format!("protocol: 3pc / mistake: m9 / once {lost} is in flight: drop {lost}");
    let cut = "just after C's 6th message: cut the network between C, p1 and p2, p3";
    assert_told(&text(&format!("{run} / {cut}")), "Why", "With the fix");
}

#[test]
fn a_crash_after_a_commit_stays_after_the_commit_in_the_replay_at_every_isolation_level() {
    for name in ["crash-after-commit", "crash-after-commit-by-step"] {
        assert_told(&file(name), "Serialisable     T2 must retry; then $120\n", "Both must retry");
    }
    // Here the crashes prevent the anomaly, so a table would compare faults.
    assert_told(&file("two-crashes-after-commit"), "T2 aborts", "Serialisable");
}

#[test]
fn an_explanation_does_not_blame_a_process_that_follows_its_rules() {
    assert_told(&file("late-step"), "and began step 1.", "instead of");
    assert_told(&file("early-yes"), "with an empty log, and aborted.", "instead of");
}

#[test]
fn an_explanation_credits_no_safeguard_if_a_run_survives_by_luck() {
    for name in ["lost-pre-commit", "lost-request", "lost-vote"] {
        assert_told(&file(name), "The network lost", "What saved it");
    }

    let lucky = text("protocol: 2pc / mistake: m1 / at tick 5: crash p1");
    assert_told(&lucky, "is a mistake: it breaks a guarantee in other runs", "What saved it");
}

#[test]
fn an_explanation_does_not_claim_that_an_abort_ended_a_deadlock() {
    for run in [file("crash-in-deadlock"), library("kv-deadlock-timeout")] {
        assert_told(&run, "T1 timed out in a deadlock, and aborted.", "the deadlock");
    }
}

#[test]
fn an_explanation_mentions_a_deadlock_once_if_both_clients_time_out() {
    let run = text(
        "protocol: kv-read-committed / participants: 2 / script: a = 10; b = 10; \
         T1: r(a for update) r(b for update); T2: r(b for update) r(a for update)",
    );
    assert_told(&run, "T1 timed out in a deadlock, and aborted.", "T2 timed out in a deadlock");
    assert_told(&run, "T2 timed out waiting for a, and aborted.", "and then read");
    assert_told(&run, "T2's last request stops waiting and reads a", "T2 stops waiting");
}

#[test]
fn an_explanation_mentions_a_restart_only_once() {
    let other = text(
        "protocol: 2pc-pa / just after p3's 1st log write: crash p3 / at tick 170: recover p3",
    );
    for told in [file("restart-in-doubt"), other].iter().map(explained) {
        assert_eq!(told.matches("p3 restarted").count(), 1, "{told}");
    }
}

#[test]
fn the_explanation_of_a_blocked_run_names_its_mistake_and_warns_of_a_harmful_restart() {
    let other = text("protocol: 2pc / mistake: m2 / just after C's 4th message: crash C");
    for run in [file("harmful-restart"), other] {
        assert_told(&run, "If C restarted, the guarantee ", "The fix");
        assert_told(&run, "is a mistake", "in other runs");
    }
}

#[test]
fn a_wait_for_a_timestamp_is_not_called_a_wait_for_votes() {
    assert_told(
        &file("no-commit-timestamp"),
        "T2 timed out waiting for a timestamp",
        "for the votes",
    );
}

#[test]
fn the_explanation_of_a_crash_during_a_vote_broadcast_does_not_name_only_some_receivers() {
    for name in ["crash-after-first-vote", "early-crash-after-first-vote"] {
        assert_told(&file(name), "p1 crashed after it sent a YES vote.", "vote to a2");
    }
}

#[test]
fn the_explanation_of_a_blocked_shard_omits_a_transaction_that_the_shard_refused() {
    assert_told(&file("blocked-shard"), "logged “prepare T2” and voted YES", "voted NO");
}

#[test]
fn no_isolation_level_is_offered_as_a_fix_for_blocking() {
    for name in ["blocked-shard", "blocked-shards"] {
        assert_told(&file(name), " blocked", "Serialisable");
    }
}

#[test]
fn a_higher_isolation_level_is_offered_as_the_fix_despite_an_irrelevant_fault() {
    assert_told(&file("loss-after-dirty-read"), "The fix: raise the level", "Prevents it too");
}

#[test]
fn a_higher_isolation_level_is_offered_as_the_fix_of_an_anomaly_that_needs_a_fault() {
    // Without the loss, the run has a read skew instead.
    let told = explained(&file("loss-before-dirty-read"));
    assert!(told.contains("The fix: raise the level") && !told.contains("Not a fix"), "{told}");
}

#[test]
fn an_explanation_gives_no_blocking_time_if_processes_began_to_wait_at_different_times() {
    let run = text(
        "protocol: kv / \
         participants: 2 / \
         mistake: early-release / \
         after step 37: cut the network between s2 and T1, T2, s1 / \
         at tick 174: heal the network / \
         once the 3rd message from s1 to T1 is in flight: drop the 3rd message from s1 to T1 / \
         after step 45: cut the network between T1 and T2, s1, s2",
    );
    assert_told(&run, "s1 and s2 were blocked until the network healed", "96");
}

#[test]
fn an_explanation_credits_a_partition_with_stopping_a_message_to_a_crashed_process() {
    let run = text(
        "protocol: 3pc-recovered-vote / \
         votes: yes, yes, yes, no, yes / \
         once the 1st message from C to p5 is in flight: drop the 1st message from C to p5 / \
         after step 13: cut the network between p1, p2, p3, p4, p5 and C / \
         after step 6: crash p3",
    );
    assert_told(&run, "(a partition stopped it)", "kept it from");
}

#[test]
fn the_explanation_of_a_one_way_partition_excepts_processes_on_the_same_machine() {
    let run = text(
        "protocol: faster-paxos-commit / \
         participants: 4 / \
         latency: 5 to 15 / \
         seed: 639 / \
         after step 46: cut the network from L to p1, p2, p3, p4, a1, a2, a3, L2 / \
         at tick 262: heal the network / \
         once the 1st message from p2 to a1 is in flight: drop the 1st message from p2 to a1",
    );
    assert_told(&run, "a3 and L2 (except within a machine).", "a3 and L2.");
}

#[test]
fn an_explanation_does_not_blame_a_missed_yes_vote_if_a_no_vote_was_also_missed() {
    let run = text(
        "protocol: 2pc-unilateral / \
         votes: yes, yes, yes, no, yes / \
         mistake: m2 / \
         after step 27: cut the network between C and p1, p2, p3, p4, p5 / \
         after step 28: crash p1",
    );
    assert_told(&run, "A partition separated", "missed YES");
}

#[test]
fn an_explanation_mentions_a_crash_that_changes_which_processes_are_blocked() {
    let run = text(
        "protocol: 2pc-pa / \
         participants: 4 / \
         latency: 5 to 15 / \
         seed: 867 / \
         after step 1: cut the network from p1, p2, p3, p4 to C / \
         after step 15: crash p4 / \
         at tick 228: recover p4 / \
         after step 12: crash C / \
         at tick 156: recover C",
    );
    assert_told(&run, "p4 crashed", "did not need");
}

#[test]
fn an_explanation_does_not_blame_the_crash_of_a_leader_that_was_already_unreachable() {
    let run = text(
        "protocol: paxos-commit / \
         participants: 4 / \
         after step 22: crash L / \
         after step 3: cut the network between p1, p4, a3 and L, p2, p3, a1, a2, L2",
    );
    assert_told(&run, "A partition separated", "L crashed");
}

#[test]
fn an_explanation_names_a_partition_that_turns_a_model_limit_into_real_blocking() {
    let run = text(
        "protocol: paxos-commit / \
         participants: 4 / \
         after step 40: cut the network between L, p1 and p2, p3, p4, a1, a2, a3, L2 / \
         after step 41: cut the network between L, L2 and p1, p2, p3, p4, a1, a2, a3",
    );
    assert_told(&run, "A partition separated L and p1", "did not need");
}

#[test]
fn the_explanation_of_blocked_shards_cites_the_vote_that_began_their_wait() {
    let run = text(
        "protocol: kv-read-committed / \
         participants: 2 / \
         latency: 5 to 15 / \
         seed: 471 / \
         after step 40: cut the network from T2 to T1, s1, s2 / \
         after step 48: cut the network between T1, T2, s2 and s1",
    );
    assert_told(&run, "s1 and s2 logged “prepare T2”", "logged “prepare T1”");
}

#[test]
fn the_explanation_of_a_blocked_run_groups_equal_votes_in_one_sentence() {
    let run = text(
        "protocol: 2pc / \
         participants: 4 / \
         latency: 5 to 15 / \
         seed: 988 / \
         after step 21: cut the network between C, p1, p4 and p2, p3",
    );
    assert_told(&run, "All 4 participants logged “prepare” and voted YES", "p2 and p4 logged");
}

#[test]
fn three_phase_commit_is_no_fix_for_a_partition() {
    let run = text(
        "protocol: 2pc / \
         participants: 4 / \
         latency: 5 to 15 / \
         seed: 922 / \
         after step 20: cut the network between C, p1, p2, p3 and p4",
    );
    assert_told(&run, "p4 is blocked", "With 3PC");
}

#[test]
fn the_explanation_of_a_deadlock_lists_exactly_the_waits_in_its_cycle() {
    let run = text(
        "protocol: kv-timeout / participants: 1 / script: T1: w(a) w(b); T2: w(b) w(c); \
         T3: w(c) w(a); T4: w(b); order: T1 T2 T3 T4 T1 T2 T3",
    );
    let cycle =
        "T1 waited behind T2 for b, T2 waited behind T3 for c and T3 waited behind T1 for a";
    assert_told(&run, cycle, "T4 waited");
}

#[test]
fn an_explanation_does_not_list_a_no_vote_among_the_faults_that_changed_nothing() {
    let wanted = "The duplicate and the lost message did not change the outcome.";
    assert_told(&file("refusal-and-faults"), wanted, "The faults");
    assert_told(&file("unsaid-refusal"), "would have refused", "did not change");
}

#[test]
fn a_fault_that_changes_the_serial_order_counts_as_changing_the_outcome() {
    assert_told(&file("order-changed"), "the result would have been as if", "did not change");
}

#[test]
fn an_explanation_says_that_a_coordinator_had_forgotten_a_transaction_that_it_ended() {
    assert_told(
        &file("unsaid-forgetting"),
        "C had forgotten the transaction",
        "C received INQUIRY",
    );
}

#[test]
fn a_suggested_restart_names_only_one_process_of_each_machine() {
    let run = text("protocol: paxos-commit / at tick 30: crash L / at tick 30: crash a2");
    assert_told(&run, "until L or a2 restarts", "or a1");
}

#[test]
fn an_explanation_summarises_many_faults_by_their_number() {
    let crashes: Vec<_> = (1..=20).map(|number| format!("at tick 30: crash p{number}")).collect();
    let run = text(&format!("protocol: 2pc / participants: 20 / {}", crashes.join(" / ")));
    assert_told(&run, "The run also included the eight crashes.", "did not need");
}

#[test]
fn a_fault_is_not_called_needless_if_removing_it_moves_another_fault() {
    assert_told(&file("moved-partition"), "and the crash of L.", "did not need");
}

#[test]
fn an_explanation_mentions_a_misleading_answer_from_a_restarted_process() {
    assert_told(&file("answer-while-recovering"), "and sent UNKNOWN to C.", "did not need");
}

#[test]
fn an_explanation_groups_equal_timeouts_of_one_tick_in_one_sentence() {
    assert_told(&file("equal-timeouts"), "p1 and p3 timed out", "p1 timed out");
}

#[test]
fn an_explanation_names_a_refusal_that_only_the_replay_without_faults_reaches() {
    assert_told(&file("unreached-refusal"), "because s3 would have refused", "would still");
}

#[test]
fn the_explanation_of_a_blocked_abort_says_that_participants_would_have_learned_the_outcome() {
    let run = text(
        "protocol: 2pc / votes: yes, yes, no / at tick 1: crash p3 / \
         just after C's 1st log write: crash C",
    );
    assert_told(&run, "p1 and p2 would have learned the outcome", "would have aborted");
}

#[test]
fn an_explanation_says_that_a_crashed_shard_missed_its_request_and_does_not_blame_the_network() {
    assert_told(&file("request-while-down"), "While it was down, it missed VOTE-REQ", "network");
}

#[test]
fn an_explanation_names_only_the_acceptors_that_rejected_a_proposal() {
    assert_told(&file("wrong-acceptor"), "a1 had promised to reject", "a2 had promised");
}

#[test]
fn an_explanation_says_that_all_participants_inquired_and_omits_the_ticks_if_their_doubt_outlasted_the_restart()
 {
    let run = file("presumed");
    assert_told(&run, "answered INQUIRY from all three participants", "from p1 with");
    assert_told(&run, "All three participants were blocked until C restarted", " ticks");
}

#[test]
fn an_explanation_lists_partitions_after_the_deciding_loss_without_describing_them() {
    let run = file("two-partitions");
    assert_told(&run, "The network lost NO from p4 to C.", "It stopped");
    assert_told(
        &run,
        "included the partition at step 46 and the partition at step 48",
        "separated",
    );
}

#[test]
fn an_explanation_blames_the_retries_of_a_step_on_the_fault_that_alone_caused_them() {
    let run = file("saga-delay");
    assert_told(&run, "also included the delay of T1 from O to s1", "The network delayed");
    assert_told(&run, "It stopped “T1 done” from s1 to O.", "did not need");
}

#[test]
fn an_explanation_names_the_crash_that_made_a_process_miss_the_decision() {
    let run = file("3pc-restarted");
    assert_told(&run, "While it was down, it missed COMMIT from C.", "also included");
    assert_told(&run, "After a restart, p1 may only ask for the outcome", "took over");
}

#[test]
fn an_explanation_mentions_the_refusals_of_a_retriable_step() {
    let run = text("protocol: saga-orchestrated / retriable-from: 2 / votes: yes, no, yes");
    let wanted = "s2 refused to execute step 2 in 5 attempts. The step is retriable";
    assert_told(&run, wanted, "no reply");
}

#[test]
fn an_explanation_gives_no_blocking_time_if_the_doubt_lasts_through_a_later_crash() {
    let run = text(
        "protocol: 2pc / once the 1st COMMIT from C to p1 is in flight: drop the 1st COMMIT from C to p1 \
         / at tick 50: crash C / at tick 100: recover C / at tick 105: crash p1 / at tick 400: recover p1",
    );
    assert_told(&run, "p1 was blocked until C restarted", " ticks");
}

#[test]
fn a_timeout_is_blamed_on_the_first_crash_after_the_request() {
    let run = text(
        "protocol: 2pc / at tick 12: crash p1 / at tick 30: recover p1 / at tick 50: crash p1 \
         / once the 1st YES from p2 to C is in flight: drop the 1st YES from p2 to C",
    );
    assert_told(&run, "timed out", "p1 crashed after it restarted");
}

#[test]
fn an_explanation_names_every_sender_of_a_missed_message() {
    let run = text("protocol: kv-snapshot / at tick 0: crash ts / at tick 300: recover ts");
    assert_told(&run, "missed TS-REQ start from T1 and T2", "from T1.");
}
