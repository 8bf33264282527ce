//! An explanation omits true sentences that would mislead.

use coordinator_engine::{
    scenario::{Draft, Link},
    simulate::simulate,
    trace::Trace,
};
use coordinator_explain::story::{Alternatives, Explanation};
use coordinator_tests::library;

fn linked(link: &str) -> Trace {
    simulate(&Link::parse(link).expect("the link is valid").scenario)
}

fn why(trace: &Trace) -> String {
    Explanation::of(trace).summary()
}

fn table(trace: &Trace) -> Option<Vec<(String, String)>> {
    let rows = Alternatives::of(trace)?.rows;
    Some(rows.into_iter().map(|row| (row.name, row.summary)).collect())
}

#[test]
fn an_explanation_does_not_call_a_request_ignored_if_a_busy_service_queues_it() {
    let text = why(&linked(
        "#/play/1dDYD9woAEXNhZ2Etb3JjaGVzdHJhdGVkAggKEAUAAQEABgAAAQJUMQAQBQABAgAGAAABAlQxABAFAAEDAAYAAAEC\
        VDEACgoAAwoAEAUAAQEABAABAkMxABAFAQABAAUAAQdUMSBkb25lAAswDvjhr6kI",
    ));
    assert!(text.contains("s1 compensated step 1") && !text.contains("did nothing"), "{text}");
}

#[test]
fn an_explanation_does_not_call_votes_missing_if_a_later_ballot_finds_them() {
    let text = why(&linked(
        "#/play/1x4wNWUEADHBheG9zLWNvbW1pdAECAgIAAgMDAgQBAgYCEAUAAgEABgAAAQdQUkVQQVJFABAFAAMBAAwAAQ\
        UxYSgxKQAQBQAEAQAMAAEFMWEoMSkACgUABQEAAAAFAQAQBgAFAQAMBQEFMWEoMSkACgMFAQwFEAUFAAEAAAABAQAB\
        BTFiKDEpAQdQUkVQQVJFEAYAAQEADAEBB1BSRVBBUkUACggBAQ0BCgkBAQwBCgMBAQwBEAUBAwEADAEBDzJhKDAsIH\
        ByZXBhcmVkKQAQBQEEAQAGAQMBDzJhKDAsIHByZXBhcmVkKQAKCgEBDAEQBQEAAQAMAQEHSU5RVUlSWQAQBQEGAQAA\
        AAIBAAEHSU5RVUlSWQEHUFJFUEFSRRAGAAIBAAwCAQdQUkVQQVJFAAoIAgENAgoJAgEMAgoDAgEMAhAFAgMBAAwCAQ\
        8yYSgwLCBwcmVwYXJlZCkACgUBBgEAAAEGAQAQBgEGAQAMBgEHSU5RVUlSWQAKAwYBDAYQBQYDAQAMBgEFMWEoMikA\
        EAUGBAEADAYBBTFhKDIpAAoFBgMBAAAGAwEAEAYGAwEADAMBBTFhKDIpAAoDAwEMAwoFAQQBAAABBAEACgUCBAEAAA\
        IEAQAKBwQCDAQQBQQAAQAMBAEPMmIoMCwgcHJlcGFyZWQpAAoFAAQBAAAABAEAEAYABAEADAQBBTFhKDEpAAoDBAIM\
        BAoFBAACAAAEAAIACgUFAAEAAAUAAQAQBgUAAQAMAAEFMWIoMSkAEAUAAwEADAABDzJhKDEsIHByZXBhcmVkKQAQBQ\
        AEAQAMAAEPMmEoMSwgcHJlcGFyZWQpAAoFAAQCAAAABAIACgUABQIAAAAFAgAQBgAFAQAMBQEPMmEoMSwgcHJlcGFy\
        ZWQpAAoFBAADAAAEAAMACgUFAAIAAAUAAgAKAgUCBAUKCwUBBQUKBQYFAQAABgUBABAGBgUBAAwFAQUxYSgyKQAKAw\
        UCDAUKBQMGAQAAAwYBAAoFBQYBAAAFBgEAEAYFBgEADAYBBTFiKDIpABAFBgMBAAwGAQ4yYSgyLCBhYm9ydGVkKQAK\
        BQYDAgAABgMCAAoFAwYCAAADBgIAC2kOwtKNkg8",
    ));
    assert!(text.contains("found YES from both") && !text.contains("No acceptor had"), "{text}");
}

#[test]
fn a_fault_that_changes_no_read_or_commit_leaves_the_isolation_table_unchanged() {
    let delayed = linked(
        "#/play/1dYkM2gYAEWt2LXJlYWQtY29tbWl0dGVkAQEKBQIAAwADAgADAGQRR42MOwrAIBBErzJFikiaXUtDbpEL-OtEYRuv\
        76LY2wyP4c0EX3yNGR8uJnrxs4PcYbUGfaMKmx4wGTXtqdkkZXF6rZuZC-wACy4O-MaPiQQ",
    );
    let calm = Draft { interventions: vec![], ..delayed.scenario.draft() };
    let rows = table(&delayed).expect("an anomaly has a table");

    assert_eq!(Some(&rows), table(&simulate(&calm.build().unwrap())).as_ref());
    assert!(rows.contains(&("Read FOR UPDATE".into(), "T2 waits; $120".into())), "{rows:?}");
}

#[test]
fn a_run_in_which_a_fault_makes_a_reader_wait_has_no_isolation_table() {
    assert_eq!(table(&simulate(&library("kv-snapshot-reader-waits"))), None);
}

#[test]
fn an_explanation_gives_the_blocking_time_only_if_the_repair_ends_the_doubt_promptly() {
    // In 2PC, p2 is isolated after its vote, and the network heals at tick 495.
    let text = why(&linked("#/play/1pZcNPAQQBQIAAQAHBAsBAQNZRVMACgHvAwgLQQ7Vy9zACw"));
    assert!(text.contains("p2 was blocked until the network healed"), "{text}");

    let text = why(&simulate(&library("2pc-coordinator-recovers")));
    assert!(text.contains("blocked for "), "{text}");
}

#[test]
fn the_explanation_of_a_crash_after_several_replies_names_every_sender() {
    // In 3PC, C crashes before it logs its commit.
    let text = why(&linked("#/play/1wJRqRwQAAzNwYwoCAAEEAAs6DoDN_8MF"));
    assert!(text.contains("after it received ACK from all three participants"), "{text}");
}

#[test]
fn a_crash_that_the_outcome_or_the_remedy_mentions_is_not_called_needless() {
    for (link, crash) in [
        ("#/play/1DELxWwgAAmt2AQICAQEKARgHAQ4BCgFfBAAPAgIAAAEAAgAAAQALIg7yxJS_Cg", "T1 crashed"),
        ("#/play/1HCIy0QUAEXNhZ2Etb3JjaGVzdHJhdGVkCgEXBAAKATYEAwsLDpOvxeYN", "s3 crashed"),
    ] {
        let text = why(&linked(link));
        assert!(text.contains(crash) && !text.contains("did not need the crash"), "{text}");
    }
}

#[test]
fn an_explanation_omits_the_restart_after_an_irrelevant_crash() {
    let text = why(&linked("#/play/1ObuI-AcCAAEKARAEAgoBhAQFAgoBIQQDCgEmBQMLIg6sm9v0Bw"));
    assert!(
        text.contains("did not need the crash of p3") && !text.contains("p3 restarted"),
        "{text}"
    );
}

#[test]
fn the_isolation_table_does_not_blame_a_fix_for_aborts_that_a_crash_caused() {
    let rows = table(&linked(
        "#/play/1yKHLugkAAmt2AQECAQEQBQACAQALAgEBCFZPVEUtUkVRAAoBNwQCCgHjAgUCEUZNjDEKwCAQBL-yRYpImjtLJb_I\
        BzTaicI1ft9DEYQphmXYGEqof8aLi4k8PnaQO67VoG_VYNsDJqOlPUuPJimL04OJnfAACxoOgOO7pQs",
    ));
    let rows = rows.expect("an anomaly keeps its fix");
    assert!(rows.contains(&("Read committed".into(), "T2 sees $100".into())), "{rows:?}");
}

#[test]
fn the_replays_in_the_isolation_table_keep_a_no_vote_of_the_original_run() {
    let rows = table(&simulate(&library("kv-uncommitted-read"))).expect("an anomaly has a table");
    assert!(rows.contains(&("Serialisable".into(), "T2 must retry; then $100".into())), "{rows:?}");
}
