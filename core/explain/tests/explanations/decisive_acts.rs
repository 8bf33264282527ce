//! An explanation names the fault or timeout that decided the run, and blames no other event.
#![cfg(not(playground))]

use coordinator_engine::{
    scenario::{Link, Scenario, entry},
    simulate::simulate,
};
use coordinator_explain::{
    fault_sentences::with_faults,
    story::{Explanation, Twins},
};

const TOO_SHORT: &str = "was too short";

fn text(lines: &str) -> Scenario {
    Scenario::from_text(&lines.replace(" / ", "\n")).expect("the run is valid")
}

fn json(file: &str) -> Scenario {
    Scenario::from_json(file).expect("the run is valid")
}

fn linked(code: &str) -> Scenario {
    Link::parse(code).expect("the link is valid").scenario
}

fn named(id: &str) -> Scenario {
    entry(id).expect("it is in the library").scenario()
}

#[track_caller]
fn assert_told(scenario: &Scenario, wanted: &[&str], unwanted: &[&str]) {
    let story = Explanation::of(&simulate(scenario)).to_string();
    let mut rest = &*story;
    for words in wanted {
        let (_, after) = rest.split_once(words).unwrap_or_else(|| panic!("no “{words}”:\n{story}"));
        rest = after;
    }
    assert!(!unwanted.iter().any(|words| story.contains(words)), "{story}");
}

#[test]
fn an_explanation_blames_a_too_short_timeout_in_commit_protocols_and_sagas() {
    for (protocol, sentence) in [
        (
            "2pc",
            "C's timeout of 60 ticks was too short: YES from p3 reached it only after 66 ticks.",
        ),
        ("3pc", "C's timeout of 60 ticks was too short: YES from p3 reached it only after 66"),
        (
            "3pc-quorum",
            "C's timeout of 60 ticks was too short: YES from p3 reached it only after 66",
        ),
        ("paxos-commit", "L's timeout of 60 ticks was too short"),
        ("saga-orchestrated", "O's timeout of 60 ticks was too short"),
        ("saga-choreographed", "s1's timeout of 60 ticks was too short"),
    ] {
        assert_told(&text(&format!("protocol: {protocol} / latency: 30")), &[sentence], &[]);
        assert_told(&text(&format!("protocol: {protocol} / latency: 300")), &[TOO_SHORT], &[]);

        let patient = format!("protocol: {protocol} / latency: 30 / timeout-ticks: 180");
        assert_told(&text(&patient), &[], &[TOO_SHORT]);
    }
}

#[test]
fn an_explanation_blames_a_short_timeout_if_a_vote_reaches_the_acceptors_after_a_new_ballot() {
    let slow = text("protocol: paxos-commit / slow: participant 3, 10 times");
    assert_told(&slow, &["L's timeout of 60 ticks was too short", "from p3 reached a"], &[]);
}

#[test]
fn the_explanation_of_a_short_timeout_names_slow_work_the_deciding_timer_and_the_first_arrival() {
    for (run, sentence) in [
        ("2pc / work-ticks: 100", "C's timeout of 60 ticks was too short: p3 was still working"),
        (
            "saga-orchestrated / work-ticks: 100",
            "s1 was still working, and finished only after 110",
        ),
        ("paxos-commit / slow: participant 2, 30 times", "L's timeout of 60 ticks was too short"),
        ("saga-orchestrated / latency: 300", "reached it only after 426 ticks"),
    ] {
        assert_told(&text(&format!("protocol: {run}")), &[sentence], &["p2's timeout"]);
    }
}

fn faulty(protocol: &str, faults: &[&str]) -> Scenario {
    with_faults(&text(&format!("protocol: {protocol}")), faults).expect("the faults are valid")
}

#[test]
fn an_explanation_names_the_message_that_a_crashed_machine_missed() {
    let leader = faulty("paxos-commit", &["crash L at tick 5 for 20 ticks"]);
    assert_told(&leader, &["While a1 was down, it missed BEGIN-COMMIT", "What happens"], &[]);

    let crashes = ["crash s2 at tick 0 for 300 ticks", "crash s1 at tick 36 for 300 ticks"];
    let events = faulty("saga-choreographed / mistake: m21", &crashes);
    assert_told(&events, &["s2 crashed. While it was down, it missed “T1 done” from s1"], &[]);

    let crashes = ["crash s3 at tick 12 for 80 ticks", "crash O at tick 75 for 80 ticks"];
    let commands = faulty("saga-orchestrated / mistake: x16", &crashes);
    assert_told(&commands, &["s3 was down when T3 arrived"], &[]);
}

#[test]
fn an_explanation_attributes_a_decision_after_a_restart_to_the_restarted_process() {
    let store = faulty("kv", &["crash T2 at tick 56 for 40 ticks"]);
    assert_told(&store, &["until T2 restarted with an empty log. T2 then decided to abort."], &[]);
}

#[test]
fn the_description_of_a_twin_run_does_not_blame_a_fault_that_matters_only_later() {
    let run = faulty("saga-orchestrated", &["isolate s2", "delay T1 to s1 by 150 ticks"]);
    let [own, _] = Twins::of(&simulate(&run)).expect("step 1 is in doubt").runs;
    assert!(own.sentence.contains("delayed") && !own.sentence.contains("missed T2"), "{own:?}");
}

#[test]
fn an_explanation_names_the_compensation_that_was_never_sent() {
    let timed_out = ["sent C1 to s1, but did not send the compensation of step 2."];
    assert_told(&named("m18-unknown-not-undone"), &timed_out, &[]);
    assert_told(&named("m20-gives-up"), &["sent C1 to s1, but did not send C2 again."], &[]);
    assert_told(&named("saga-unknown-outcome"), &[], &["did not send"]);
}

#[test]
fn the_explanation_of_a_crash_before_a_resend_also_mentions_the_first_send() {
    let run = text(
        "protocol: saga-orchestrated / after step 6: crash O / at tick 21: recover O / after step 10: crash O",
    );
    assert_told(&run, &["after it sent T1 to s1", "before it sent T1 to s1 again"], &[]);
}

#[test]
fn an_explanation_blames_a_short_timeout_if_a_retry_overtakes_the_reply() {
    let run = text("protocol: saga-choreographed / latency: 5 to 60 / seed: 3");
    let late = "the receipt of T2 done from s3 reached it only after 79 ticks";
    assert_told(&run, &["s2's timeout of 60 ticks was too short", late], &[]);
}

#[test]
fn an_explanation_does_not_blame_a_timeout_for_an_abort_after_a_no_vote() {
    for protocol in ["2pc", "3pc"] {
        let settings = "votes: no, yes, yes / slow: participant 2, 20 times";
        assert_told(
            &text(&format!("protocol: {protocol} / {settings}")),
            &[],
            &["p2's timeout of"],
        );
    }
}

#[test]
fn an_explanation_does_not_describe_the_end_of_local_work_as_its_start() {
    let words = ["finishes the work to execute step 1 without logging it yet"];
    assert_told(&named("m28-undo-overtakes-work"), &words, &["starts to execute"]);
}

#[test]
fn a_timeout_that_a_fault_caused_is_not_called_too_short() {
    for protocol in
        ["2pc", "3pc", "3pc-quorum", "paxos-commit", "saga-orchestrated", "saga-choreographed"]
    {
        let calm = text(&format!("protocol: {protocol}"));
        let trace = simulate(&calm);
        for message in trace.messages.iter().filter(|message| !message.local) {
            let (from, to) = (trace.setup.name(message.from), trace.setup.name(message.to));
            let start = format!("protocol: {protocol} / after step {}", message.sent_in + 1);
            let ordinal = ["1st", "2nd", "3rd", "4th"][usize::from(message.nth) - 1];
            let own = format!("the {ordinal} message from {from} to {to}");
            for fault in
                [format!("delay {own} by 100 ticks"), format!("drop {own}"), format!("crash {to}")]
            {
                assert_told(&text(&format!("{start}: {fault}")), &[], &[TOO_SHORT]);
            }
        }
    }
}

#[test]
fn a_short_timeout_is_compared_with_the_arrival_of_the_reply_even_if_the_receiver_is_busy() {
    assert_told(&text("protocol: 3pc / latency: 28"), &["reached it only after 62 ticks"], &[]);
}

#[test]
fn an_explanation_reports_a_short_timeout_after_an_unrelated_fault() {
    let run = text(
        "protocol: saga-orchestrated / latency: 70 / at tick 14: crash O / at tick 164: recover O",
    );
    assert_told(&run, &["O crashed", TOO_SHORT], &[]);
}

#[test]
fn an_explanation_does_not_attribute_a_mistake_to_the_restart_after_an_irrelevant_crash() {
    let faults = [
        "crash s3 after it sends T3 done to bus",
        "restart s3 300 ticks later",
        "crash bus at tick 50",
        "restart bus 300 ticks later",
        "crash s2 at tick 27",
        "restart s2 300 ticks later",
    ];
    let calm = text("protocol: saga-choreographed-fan-out / mistake: m21 / stuck: 3");
    let run = with_faults(&calm, &faults).expect("the faults fit");
    assert_told(&run, &["s3 restarted, but nothing in its log"], &["s2 restarted, but"]);
}

#[test]
fn the_explanation_of_a_commit_despite_a_no_vote_names_that_vote() {
    let run = text("protocol: 2pc / mistake: m5 / votes: no, yes, yes");
    assert_told(&run, &["C received NO from p1 and YES from p2 and p3, decided to commit"], &[]);
}

#[test]
fn an_explanation_of_cooperative_termination_names_the_peer_that_answered() {
    assert_told(&named("2pc-cooperative"), &["C crashed", "asked p3 for the outcome"], &[]);

    let run = text("protocol: 2pc / termination: cooperative / after step 24: crash C");
    assert_told(&run, &["C crashed", "p2 and p3 timed out, asked p1 for the outcome"], &[]);
}

#[test]
fn an_explanation_names_the_first_ballot_that_ignored_the_votes() {
    let run = json(include_str!("decisive_acts/second-ballot.json"));
    assert_told(&run, &["ballot 2", "but proposed Abort instead", "ballot 4"], &[]);
}

#[test]
fn an_explanation_lists_an_irrelevant_delay_without_describing_it_as_a_cause() {
    let run = json(include_str!("decisive_acts/dismissed-delay.json"));
    assert_told(&run, &["p1 crashed", "included the delay"], &["The network delayed"]);
}

#[test]
fn an_explanation_does_not_blame_a_duplicate_that_was_ignored() {
    let run = json(include_str!("decisive_acts/idle-duplicate.json"));
    assert_told(&run, &["p2 crashed", "did not need the duplicate"], &["network duplicated"]);
}

#[test]
fn an_explanation_does_not_call_a_punctual_message_late() {
    assert_told(&named("m32-silence-as-yes"), &["p1 ignores COMMIT"], &["the late"]);
}

#[test]
fn an_explanation_mentions_the_sending_of_an_acknowledgement_before_its_arrival() {
    let run = text("protocol: 2pc / mistake: m33 / force-ticks: 15");
    let story = ["had not been logged by", "sent ACK to C.", "C received ACK"];
    assert_told(&run, &story, &["still waiting"]);
}

#[test]
fn an_explanation_does_not_say_that_a_late_pre_commit_reached_no_participant() {
    let run = text(
        "protocol: 3pc-naive / participants: 2 / after step 16: crash C \
         / after step 17: p1 times out waiting for the decision",
    );
    assert_told(&run, &["after receiving PRE-COMMIT"], &["had reached no participant"]);
}

#[test]
fn an_explanation_does_not_call_a_retry_after_a_reported_failure_a_timeout() {
    assert_told(&named("saga-retried"), &["O waits and sends T2 to s2 again"], &["times out"]);
}

#[test]
fn a_story_mentions_the_arrival_of_a_duplicate_message() {
    let run = linked("#/play/1YqPlwAQQBQADAQACAAEBAAEGQ09NTUlUAQZDT01NSVQKACYBAwACAAswDtvXkMUP");
    assert_told(&run, &["receives a copy of COMMIT and sends ACK twice"], &[]);
}

#[test]
fn a_story_does_not_say_that_a_client_read_a_value_whose_reply_was_lost() {
    let run = linked(
        "#/play/1LjI0xwcAAmt2AQECAQEQBQIBAQABAgEBAAENVkFMVUUgYmFsYW5jZQENVkFMVUUgYmFsYW5jZRFHjYw7CsAgEESvMkWKSJpdS0NukQv460RhG6_votjbDI_hzQRffI0ZHy4mevGzg9xhtQZ9owqbHjAZNe2p2SRlcXqtm5kL7AALMg6pq8Um",
    );
    assert_told(&run, &["s1 reads balance for T2: $100", "is lost"], &["T2 reads balance"]);
}

#[test]
fn an_explanation_does_not_blame_a_partition_that_began_after_the_deciding_timeout() {
    let run = linked(
        "#/play/1wNsRVQkADHBheG9zLWNvbW1pdAICAAIDAwoAJwcE-wEBCgACBAAKAQUFAAoFBgcBAAIGBwEAC0wOgOem4Ac",
    );
    assert_told(&run, &["did not need", "partition"], &["which missed ABORT"]);
}

#[test]
fn a_crash_is_not_blamed_for_a_message_that_a_longer_partition_stops() {
    let run = linked("#/play/1nv2H8wgBAgIFBQoFAAICAAIAAgIACgAGBwQDAQoADwQCCgHiAQUCCy4Ov_zj8A4");
    assert_told(&run, &["A partition separated p2", "p2 must wait"], &["it missed ABORT"]);
}

#[test]
fn an_explanation_does_not_blame_a_partition_for_a_vote_that_it_stopped_after_the_decision() {
    let run = linked("#/play/1vLjyQQkAAmt2AgABCgAgBxAPAQoBRwgKADoHCBcBCgAyBAAKAcMBBQALSQ7Ulp_nCQ");
    assert_told(&run, &["decided to abort", "A partition separated s2"], &["T1 missed YES"]);
}

#[test]
fn a_repair_and_a_fault_in_the_same_tick_do_not_interrupt_the_reported_blocking_time() {
    // C logs its commit at tick 30. The outcome needs no fault, so the wait is told.
    let run = text(
        "protocol: 2pc / participants: 2 / at tick 28: cut the network between C and p1, p2 \
         / at tick 200: heal the network / at tick 200: crash C / at tick 268: recover C",
    );
    assert_told(&run, &["were blocked for 240 ticks"], &[]);
}

#[test]
fn an_explanation_mentions_the_restart_of_a_leader_that_crashed_with_its_machine() {
    let run = linked(
        "#/play/14jpg7AoADHBheG9zLWNvbW1pdAICAAIDAwoAFwQDCgHiAQUDCgA7Bwj3AQEKAAcEBAoBDwUEC24O4LLXuQc",
    );
    assert_told(&run, &["taking L down with it. L restarted later."], &[]);
}
