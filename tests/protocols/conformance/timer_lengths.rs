//! On a reliable network, a program's timers fire in the order of their declared lengths.

use coordinator_explain::job::JobBuilder;
use coordinator_protocols::protocol::Assumption;

use crate::trusted::{edited, template, violated};

const ONE_LEADER: &str = include_str!("../full_check/correct/3pc-one-leader-at-a-time.lab");

/// C commits after `SHORT` timeouts, and the participant aborts unless it hears within `LONG`.
const RACE: &str = r#"lab 1
protocol "Race"
judge commit
messages { YES: vote yes; COMMIT: decision }
records { prepare: prepare; commit: decision }
role coordinator {
  states { WAIT: undecided; DONE: decided commit }
  timer pause awaits {} for SHORT timeouts
  on YES in WAIT { force prepare; arm pause }
  on timeout pause { force commit; goto DONE; send COMMIT to participants }
  on boot when log has commit { goto DONE }
  on boot when log has prepare { arm pause }
}
role participant {
  states { IDLE: undecided; READY: in doubt; DONE: decided commit; GONE: decided abort }
  timer decision awaits coordinator for LONG timeouts
  on start { perform prepare }
  on prepare yes { force prepare; goto READY; send YES to coordinator; arm decision }
  on COMMIT in READY { disarm decision; goto DONE }
  on timeout decision { goto GONE }
}"#;

fn reliable(search: JobBuilder) -> JobBuilder {
    search.assume(Assumption::ReliableNetwork)
}

fn race(short: &str, long: &str, edits: &[(&str, &str)]) -> JobBuilder {
    let edits = [&[("SHORT", short), ("LONG", long)], edits].concat();
    edited(RACE, &edits, 1).set("goal", "violated(AC1)").expect("it is a goal")
}

#[test]
fn only_a_shorter_timer_is_sure_to_fire_first() {
    assert_eq!(violated(&reliable(race("2", "3", &[]))), None);
    assert_eq!(violated(&reliable(race("3", "3", &[]))), Some("AC1"));
    assert_eq!(violated(&reliable(race("4", "3", &[]))), Some("AC1"));
}

#[test]
fn lengths_are_ignored_unless_the_network_is_reliable() {
    assert_eq!(violated(&race("2", "3", &[])), Some("AC1"));
    assert_eq!(violated(&reliable(race("2", "3", &[])).duplicates(1)), Some("AC1"));
}

#[test]
fn a_timer_that_backs_off_may_take_longer_than_its_length() {
    let handler = "on timeout pause { force";
    let twice = |arm| {
        let first =
            format!("on timeout pause when is-first {{ is-first = false; {arm} }}\n{handler}");
        let edits = [(handler, &*first), ("  timer pause", "  var is-first = true\n  timer pause")];
        violated(&reliable(race("2", "5", &edits)))
    };
    assert_eq!(twice("arm pause"), None);
    assert_eq!(twice("arm pause again"), Some("AC1"));
}

#[test]
fn a_process_may_restart_between_any_two_deadlines() {
    // C commits only if the participant gives up within 2 timeouts of C's restart, but not before it.
    let edits = [
        ("WAIT: undecided;", "WAIT, ASKING, ANSWERED: undecided;"),
        ("YES: vote yes;", "YES: vote yes; ASK, WAITING, QUIT: recovery;"),
        ("force prepare; arm pause", "force prepare"),
        (
            "has prepare { arm pause }",
            "has prepare { goto ASKING; send ASK to participants; arm pause }",
        ),
        (
            "on timeout pause { force",
            "on WAITING in ASKING { goto ANSWERED }
             on timeout pause { goto WAIT }
             on QUIT in ANSWERED { disarm pause; force",
        ),
        ("{ goto GONE }", "{ goto GONE; send QUIT to coordinator }"),
        (
            "on COMMIT in READY",
            "on ASK in READY { send WAITING to coordinator }\n on COMMIT in READY",
        ),
    ];
    assert_eq!(violated(&reliable(race("2", "5", &edits)).crashes(1).recoveries(1)), Some("AC1"));
}

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn three_phase_commit_never_replaces_a_live_leader() {
    assert_eq!(violated(&reliable(edited(ONE_LEADER, &[], 3)).crashes(1)), None);
    assert_eq!(violated(&reliable(edited(template("3pc"), &[], 3)).all_votes().crashes(3)), None);

    let impatient = edited(ONE_LEADER, &[(" for 3 timeouts", "")], 3);
    assert!(violated(&reliable(impatient).crashes(2)).is_some());
}
