//! Runs whose retries never end, or that stop before their retries end.

use crate::heard::say;

/// A compensation that always fails, as release 0.1.9 linked it: at step 200,000.
const OLD_LINK: &str = "#/play/1VtdzpgYAEXNhZ2Etb3JjaGVzdHJhdGVkAQIDAQEKBQEAAQALAQALwJoMDtCBhosC";

#[test]
fn an_old_link_to_an_endless_run_opens_with_a_notice_that_it_repeats_forever() {
    for command in ["run", "explain", "rules"] {
        let heard = say(&[command, OLD_LINK]);
        assert_eq!(heard.status, 0, "{}", heard.err);
        assert!(heard.err.contains("repeat forever"), "{command}: {}", heard.err);
    }
}

#[test]
fn the_regenerated_link_of_an_endless_run_opens_without_a_notice() {
    let report = say(&["run", OLD_LINK, "--json"]).json();
    let heard = say(&["run", report["link"].as_str().expect("a link")]);
    assert_eq!((heard.status, heard.err.as_str()), (0, ""));
}

/// Five failures of a choreographed compensation, which must not be said to "retry forever".
const COUNTED: &str = "#/play/1LPbGnQUAEnNhZ2EtY2hvcmVvZ3JhcGhlZAMCAQkACgMCAQsCBQ6dh8wR";

/// Explains a run, and returns the link that continues it, if there is one.
#[track_caller]
fn assert_stopped_early(run: &[&str]) -> Option<String> {
    let heard = say(&[&["explain"], run].concat());
    let told = heard.out;
    assert!(told.contains("stopped early") && !told.contains("forever"), "{told}{}", heard.err);
    told.lines().find_map(|line| line.trim().strip_prefix("Continue: ")).map(str::to_owned)
}

#[test]
fn a_compensation_that_fails_n_times_is_explained_as_stopped_early_not_as_endless() {
    for (times, can_continue) in [(4, true), (5, true), (100, true), (65_535, false)] {
        let failure = format!("C2 fails {times} times");
        let run = ["saga-choreographed", "--with", "step 3 fails", "--with", &failure];
        let link = assert_stopped_early(&run);

        assert_eq!(link.is_some(), can_continue, "{times}");
        if let Some(link) = link {
            assert_eq!(say(&["explain", &link, "--json"]).json()["result"], "aborted");
        }
    }
}

#[test]
fn an_old_link_with_a_finite_number_of_failures_is_explained_as_stopped_early() {
    assert!(assert_stopped_early(&[COUNTED]).is_some());
}
