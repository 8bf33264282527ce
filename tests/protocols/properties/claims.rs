//! An explanation claims only what the run or a replay shows.

use coordinator_core::{
    scenario::Scenario,
    simulate::simulate,
    story::{AdvisedExplanation, Fix},
};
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
fn a_fix_names_the_needless_fault_that_it_lacks() {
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
fn a_crash_after_a_commit_stays_after_it_at_every_level() {
    for name in ["crash-after-commit", "crash-after-commit-by-step"] {
        assert_told(&file(name), "Serialisable     T2 must retry; then $120\n", "Both must retry");
    }
    // Here the crashes prevent the anomaly, so a table would compare faults.
    assert_told(&file("two-crashes-after-commit"), "T2 aborts", "Serialisable");
}

#[test]
fn a_process_that_follows_its_rules_is_not_blamed() {
    assert_told(&file("late-step"), "and began step 1.", "instead of");
    assert_told(&file("early-yes"), "with an empty log, and aborted.", "instead of");
}

#[test]
fn luck_is_not_a_safeguard() {
    for name in ["lost-pre-commit", "lost-request", "lost-vote"] {
        assert_told(&file(name), "The network lost", "What saved it");
    }

    let lucky = text("protocol: 2pc / mistake: m1 / at tick 5: crash p1");
    assert_told(&lucky, "is a mistake: it breaks a guarantee in other runs", "What saved it");
}

#[test]
fn an_abort_is_not_said_to_end_a_deadlock() {
    for run in [file("crash-in-deadlock"), library("kv-deadlock-timeout")] {
        assert_told(&run, "T1 timed out in a deadlock, and aborted.", "the deadlock");
    }
}

#[test]
fn a_deadlock_is_told_once_if_both_clients_time_out() {
    let run = text(
        "protocol: kv-read-committed / participants: 2 / script: a = 10; b = 10; \
         T1: r(a for update) r(b for update); T2: r(b for update) r(a for update)",
    );
    assert_told(&run, "T1 timed out in a deadlock, and aborted.", "T2 timed out in a deadlock");
    assert_told(&run, "T2 timed out waiting for a, and aborted.", "and then read");
    assert_told(&run, "T2's last request stops waiting and reads a", "T2 stops waiting");
}

#[test]
fn a_restart_is_told_once() {
    let other = text(
        "protocol: 2pc-pa / just after p3's 1st log write: crash p3 / at tick 170: recover p3",
    );
    for told in [file("restart-in-doubt"), other].iter().map(explained) {
        assert_eq!(told.matches("p3 restarted").count(), 1, "{told}");
    }
}

#[test]
fn a_blocked_run_names_its_mistake_and_a_harmful_repair() {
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
fn a_crash_names_all_receivers_of_a_vote_or_none() {
    for name in ["crash-after-first-vote", "early-crash-after-first-vote"] {
        assert_told(&file(name), "p1 crashed after it sent a YES vote.", "vote to a2");
    }
}

#[test]
fn a_shard_is_not_blocked_by_a_transaction_that_it_refused() {
    assert_told(&file("blocked-shard"), "logged “prepare T2” and voted YES", "voted NO");
}

#[test]
fn no_level_is_offered_for_blocking() {
    for name in ["blocked-shard", "blocked-shards"] {
        assert_told(&file(name), " blocked", "Serialisable");
    }
}

#[test]
fn a_level_is_a_fix_without_a_fault_that_the_anomaly_did_not_need() {
    assert_told(&file("loss-after-dirty-read"), "The fix: raise the level", "Prevents it too");
}

#[test]
fn an_anomaly_that_needs_a_fault_keeps_its_fix() {
    // Without the loss, the run has a read skew instead.
    let told = explained(&file("loss-before-dirty-read"));
    assert!(told.contains("The fix: raise the level") && !told.contains("Not a fix"), "{told}");
}

#[test]
fn a_wait_that_began_at_different_times_has_no_duration() {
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
fn a_partition_also_stops_messages_to_a_process_that_is_down() {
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
fn a_one_way_partition_does_not_divide_a_machine() {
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
fn a_missed_yes_does_not_hide_a_missed_no() {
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
fn a_crash_that_changes_who_is_blocked_is_told() {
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
fn the_crash_of_a_leader_that_was_out_of_reach_is_not_blamed() {
    let run = text(
        "protocol: paxos-commit / \
         participants: 4 / \
         after step 22: crash L / \
         after step 3: cut the network between p1, p4, a3 and L, p2, p3, a1, a2, L2",
    );
    assert_told(&run, "A partition separated", "L crashed");
}

#[test]
fn a_partition_that_turns_a_model_limit_into_blocking_is_named() {
    let run = text(
        "protocol: paxos-commit / \
         participants: 4 / \
         after step 40: cut the network between L, p1 and p2, p3, p4, a1, a2, a3, L2 / \
         after step 41: cut the network between L, L2 and p1, p2, p3, p4, a1, a2, a3",
    );
    assert_told(&run, "A partition separated L and p1", "did not need");
}

#[test]
fn blocked_shards_cite_the_vote_that_began_their_wait() {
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
fn equal_votes_of_a_blocked_run_are_told_together() {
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
fn a_deadlock_is_told_by_its_whole_cycle() {
    let run = text(
        "protocol: kv-timeout / participants: 1 / script: T1: w(a) w(b); T2: w(b) w(c); \
         T3: w(c) w(a); T4: w(b); order: T1 T2 T3 T4 T1 T2 T3",
    );
    let cycle =
        "T1 waited behind T2 for b, T2 waited behind T3 for c and T3 waited behind T1 for a";
    assert_told(&run, cycle, "T4 waited");
}

#[test]
fn a_refusal_is_not_among_the_faults_that_changed_nothing() {
    let wanted = "The duplicate and the lost message did not change the outcome.";
    assert_told(&file("refusal-and-faults"), wanted, "The faults");
    assert_told(&file("unsaid-refusal"), "would have refused", "did not change");
}

#[test]
fn another_serial_order_is_another_outcome() {
    assert_told(&file("order-changed"), "the result would have been as if", "did not change");
}

#[test]
fn a_coordinator_that_has_ended_a_transaction_is_said_to_have_forgotten_it() {
    assert_told(
        &file("unsaid-forgetting"),
        "C had forgotten the transaction",
        "C received INQUIRY",
    );
}

#[test]
fn a_repair_names_a_machine_once() {
    let run = text("protocol: paxos-commit / at tick 30: crash L / at tick 30: crash a2");
    assert_told(&run, "until L or a2 restarts", "or a1");
}

#[test]
fn many_faults_are_counted() {
    let crashes: Vec<_> = (1..=20).map(|number| format!("at tick 30: crash p{number}")).collect();
    let run = text(&format!("protocol: 2pc / participants: 20 / {}", crashes.join(" / ")));
    assert_told(&run, "The run also included the eight crashes.", "did not need");
}

#[test]
fn a_fault_is_not_called_needless_if_its_replay_moves_another() {
    assert_told(&file("moved-partition"), "and the crash of L.", "did not need");
}

#[test]
fn the_answer_of_a_restarted_process_that_misleads_another_is_told() {
    assert_told(&file("answer-while-recovering"), "and sent UNKNOWN to C.", "did not need");
}

#[test]
fn equal_reactions_of_one_tick_are_told_together() {
    assert_told(&file("equal-timeouts"), "p1 and p3 timed out", "p1 timed out");
}

#[test]
fn a_replay_that_aborts_names_a_refusal_that_the_run_never_reached() {
    assert_told(&file("unreached-refusal"), "because s3 would have refused", "would still");
}

#[test]
fn an_abort_is_not_contrasted_with_a_blocked_run_that_has_aborted() {
    let run = text(
        "protocol: 2pc / votes: yes, yes, no / at tick 1: crash p3 / \
         just after C's 1st log write: crash C",
    );
    assert_told(&run, "p1 and p2 would have learned the outcome", "would have aborted");
}

#[test]
fn a_shard_that_is_down_is_said_to_miss_its_request() {
    assert_told(&file("request-while-down"), "While it was down, it missed VOTE-REQ", "network");
}

#[test]
fn a_proposal_is_rejected_only_by_the_acceptors_that_answered_it() {
    assert_told(&file("wrong-acceptor"), "a1 had promised to reject", "a2 had promised");
}

#[test]
fn a_presumption_names_every_asker_and_a_block_within_a_longer_doubt_has_no_duration() {
    let run = file("presumed");
    assert_told(&run, "answered INQUIRY from all three participants", "from p1 with");
    assert_told(&run, "All three participants were blocked until C restarted", " ticks");
}

#[test]
fn partitions_after_the_deciding_loss_are_only_named() {
    let run = file("two-partitions");
    assert_told(&run, "The network lost NO from p4 to C.", "It stopped");
    assert_told(
        &run,
        "included the partition at step 46 and the partition at step 48",
        "separated",
    );
}

#[test]
fn the_retries_of_a_step_are_blamed_on_the_fault_that_was_enough() {
    let run = file("saga-delay");
    assert_told(&run, "also included the delay of T1 from O to s1", "The network delayed");
    assert_told(&run, "It stopped “T1 done” from s1 to O.", "did not need");
}

#[test]
fn a_wait_names_the_crash_that_kept_the_decision_away() {
    let run = file("3pc-restarted");
    assert_told(&run, "While it was down, it missed COMMIT from C.", "also included");
    assert_told(&run, "After a restart, p1 may only ask for the outcome", "took over");
}

#[test]
fn a_refusal_that_is_retried_is_told() {
    let run = text("protocol: saga-orchestrated / retriable-from: 2 / votes: yes, no, yes");
    let wanted = "s2 refused to execute step 2 in 5 attempts. The step is retriable";
    assert_told(&run, wanted, "no reply");
}

#[test]
fn a_block_has_no_duration_if_the_doubt_lasts_through_a_later_crash() {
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
fn a_missed_message_names_every_sender() {
    let run = text("protocol: kv-snapshot / at tick 0: crash ts / at tick 300: recover ts");
    assert_told(&run, "missed TS-REQ start from T1 and T2", "from T1.");
}
