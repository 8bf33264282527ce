//! The monitor judges the behaviour of a Lab program, however its handlers are written.
#![cfg(not(playground))]

use coordinator_engine::{
    analysis::verdict::{Monitor, Verdict},
    explore::Timing,
    program::Program,
    scenario::{Draft, Link, Scenario},
    simulate::simulate,
    trace::Trace,
};
use coordinator_explain::{
    job::{Job, JobReport},
    report::{PropertyResult, SearchResult},
    story::Explanation,
};
use coordinator_lab::TEMPLATES;
use coordinator_protocols::protocol::{Decision, WorkOutcome};

const ABORTS_ALONE: &str = include_str!("../verdicts/wrong/aborts-alone.lab");
const FORGETS: &str = include_str!("../verdicts/wrong/forgets-in-the-deciding-handler.lab");
const UNLOCKED: &str = include_str!("../verdicts/wrong/prepares-without-locks.lab");
const DEFAULTS: &str = include_str!("../verdicts/correct/overwrites-a-default.lab");

const RESTART: &str = "crashes=1 recoveries=1";
const NONE: [&str; 0] = [];

fn template(id: &str) -> &'static str {
    TEMPLATES.iter().find(|template| template.id == id).expect("it is a template").source
}

#[track_caller]
fn edited(source: &str, edits: &[(&str, &str)]) -> Scenario {
    let source = edits.iter().fold(source.to_owned(), |source, (old, new)| {
        assert!(source.contains(old), "the source has no `{old}`");
        source.replace(old, new)
    });
    let program = Program::parse(&source).expect("it has no errors");
    Draft::of_program(&program, 2).build().expect("it is valid")
}

fn check(scenario: &Scenario, settings: &str) -> JobReport {
    let mut job = Job::check(scenario.clone())
        .timing(Timing::Synchronous)
        .set("votes", "all")
        .expect("the setting is valid");
    for setting in settings.split_whitespace() {
        let (name, value) = setting.split_once('=').expect("a setting has a value");
        job = job.set(name, value).expect("the setting is valid");
    }

    let report = job.start().expect("it can be searched").finish();
    assert_ne!(report.check.search.result, SearchResult::Limit, "{}", report.check.search.sentence);
    report
}

fn violated(scenario: &Scenario, settings: &str) -> Vec<String> {
    let rows = check(scenario, settings).check.properties.into_iter();
    rows.filter(|row| row.result == PropertyResult::Violated).map(|row| row.id).collect()
}

fn counterexample(scenario: &Scenario, settings: &str) -> Trace {
    let link = check(scenario, settings).check.search.link.expect("a run was found");
    simulate(&Link::parse(&link).expect("the link is valid").scenario)
}

/// Returns the coordinator of `FORGETS` with another handler for its commit.
fn committing(handler: &str) -> Scenario {
    let own = "force commit; goto COMMITTED; send COMMIT to participants; append end; goto END";
    let idle = ("    END: not", "    IDLE: not involved\n    END: not");
    edited(FORGETS, &[(own, handler), idle])
}

#[test]
fn a_decided_state_that_a_handler_only_passes_through_counts_as_a_decision() {
    let scenario = edited(ABORTS_ALONE, &[]);
    for settings in ["losses=1 goal=safety", "unbounded=true goal=safety"] {
        assert!(violated(&scenario, settings).contains(&"AC1".into()), "{settings}");
    }

    let trace = counterexample(&scenario, "losses=1 goal=safety");
    let story = Explanation::of(&trace).to_string();
    assert!(story.contains("committed, but") && story.contains("aborted"), "{story}");

    let mut monitor = Monitor::new(trace.scenario.info(), &trace.setup);
    trace.events.iter().for_each(|event| monitor.see(&trace.setup, event));
    assert_eq!(monitor.broken(&trace.setup), Some("AC1"));
}

#[test]
fn a_decision_counts_although_the_handler_returns_to_its_state() {
    let again = "on COMMIT in CLEAN { goto ABORTED; goto CLEAN }\n  ignore VOTE-REQ";
    let edits = [("goto COMMITTED }\n  on ABORT", "goto COMMITTED; goto CLEAN }\n  on ABORT")];
    let scenario = edited(ABORTS_ALONE, &[edits[0], ("ignore VOTE-REQ", again)]);
    assert!(violated(&scenario, "duplicates=1").contains(&"AC2".into()));
}

#[test]
fn a_decided_state_that_a_handler_only_passes_through_does_not_change_the_digest() {
    let digest = |handler| simulate(&committing(handler)).digest();
    assert_eq!(
        digest("force commit; goto COMMITTED; goto END; send COMMIT to participants"),
        digest("force commit; goto END; send COMMIT to participants"),
    );
}

#[test]
fn passing_through_a_decided_state_while_releasing_locks_does_not_violate_isolation() {
    let clean = "    CLEAN: not involved\n    COMMITTED: decided commit\n";
    let edits = [
        ("    COMMITTED: decided commit\n", clean),
        ("    goto COMMITTED\n", "    goto COMMITTED; goto CLEAN\n"),
        ("on COMMIT in COMMITTED", "on COMMIT in COMMITTED, CLEAN"),
    ];
    let scenario = edited(template("2pc"), &edits);
    for settings in ["rivals=1", "rivals=1 crashes=1 recoveries=1"] {
        assert_eq!(violated(&scenario, settings), NONE);
    }
}

#[test]
fn a_default_decision_that_the_same_handler_overwrites_does_not_count() {
    let scenario = edited(DEFAULTS, &[]);
    let report = check(&scenario, "rivals=1");
    assert_eq!((report.check.search.result, report.caveats), (SearchResult::None, vec![]));
}

#[test]
fn forgetting_a_decision_too_early_is_a_violation_however_the_handler_is_written() {
    for handler in [
        "force commit; send COMMIT to participants; goto DONE",
        "force commit; goto DONE; send COMMIT to participants",
        "goto DONE; force commit; send COMMIT to participants",
        "force commit; send COMMIT to participants; append end; goto DONE",
        "force commit; goto COMMITTED; goto END; send COMMIT to participants",
        "goto COMMITTED; goto END; force commit; send COMMIT to participants",
        "force commit; goto COMMITTED; send COMMIT to participants; append end; goto END",
        "force commit; goto COMMITTED; goto END; goto IDLE; send COMMIT to participants",
    ] {
        for settings in ["", "unbounded=true goal=safety"] {
            let found = violated(&committing(handler), settings);
            assert!(found.contains(&"FORGET".into()), "{handler}, {settings}: {found:?}");
        }
    }
    let keeps = "goto END; force commit; goto COMMITTED; send COMMIT to participants";
    assert_eq!(violated(&committing(keeps), ""), NONE);
}

#[test]
fn an_explanation_does_not_call_a_later_record_the_log_record_of_the_decision() {
    let story = Explanation::of(&simulate(&edited(FORGETS, &[]))).to_string();
    assert!(
        story.contains("C decides to commit") && !story.contains("logs the decision"),
        "{story}"
    );
}

#[test]
fn a_restart_that_loses_a_lazy_commit_record_violates_the_forget_property() {
    let lazy = edited(template("2pc-pa"), &[("force commit(silent)", "append commit(silent)")]);
    assert_eq!(violated(&lazy, &format!("{RESTART} goal=violated(FORGET)")), ["FORGET"]);
}

#[test]
fn a_restart_that_loses_the_decision_violates_the_forget_property_whatever_the_state_is_named() {
    for name in ["FIRST", "RECOVERING"] {
        let first = format!("    {name}: undecided, presumes abort\n    WAIT: undecided");
        let edits = [
            ("    WAIT: undecided", &*first),
            ("on start { send", "on start { goto WAIT; send"),
            ("force commit; goto COMMITTED;", "goto COMMITTED;"),
            ("; append end; goto END", ""),
        ];
        let settings = format!("{RESTART} goal=violated(FORGET)");
        assert_eq!(violated(&edited(FORGETS, &edits), &settings), ["FORGET"], "{name}");
    }
}

#[test]
fn waiting_without_locks_violates_isolation_even_after_a_change_of_state() {
    for handler in ["send WORKED to coordinator", "send WORKED to coordinator; goto WORKED"] {
        let scenario = edited(UNLOCKED, &[("send WORKED to coordinator", handler)]);
        assert_eq!(violated(&scenario, "rivals=1"), ["ISO"], "{handler}");
    }
}

#[test]
fn a_restart_without_locks_violates_isolation_whatever_the_state_is_named() {
    for state in ["ASKING", "RECOVERING"] {
        let edits = [
            ("READY: in doubt, locks\n", format!("READY: in doubt, locks\n{state}: undecided\n")),
            (
                "{ goto READY; inquire() }",
                format!("{{ goto {state}; send INQUIRY to coordinator }}"),
            ),
            ("on COMMIT in READY {", format!("on COMMIT in READY, {state} {{")),
            ("PREPARING, READY {", format!("PREPARING, READY, {state} {{")),
        ];
        let scenario = edited(template("2pc"), &edits.each_ref().map(|(old, new)| (*old, &**new)));
        assert_eq!(violated(&scenario, &format!("{RESTART} rivals=1")), ["ISO"], "{state}");
    }
}

#[test]
fn a_restart_may_arm_a_timer_before_it_has_its_locks_back() {
    let boot = ("{ goto READY; inquire() }", "{ arm decision; force prepare; goto READY }");
    let scenario = edited(template("2pc"), &[boot]);
    assert_eq!(violated(&scenario, &format!("{RESTART} rivals=1")), NONE);
}

/// Returns TCC with a reservation that expires, and with this handler for a later CONFIRM.
fn expiring(late_confirm: &str) -> Scenario {
    let timer = format!(
        "  timer expiry awaits orchestrator
           var mine = 0
           on timeout expiry in RESERVED {{ force released(mine); goto RELEASED }}
           on CONFIRM(n) in RELEASED {{ {late_confirm} }}
           on step(n) done in AGAIN {{ confirm(n) }}
           fn confirm(n: number) {{ force confirmed(n); goto CONFIRMED; send CONFIRMED(n) to orchestrator }}
           on TRY(n) in IDLE {{"
    );
    let arms = ("    goto RESERVED\n", "    goto RESERVED; mine = n; arm expiry\n");
    edited(
        template("tcc"),
        &[("  on TRY(n) in IDLE {", &timer), arms, ("IDLE; TRYING;", "IDLE; AGAIN; TRYING;")],
    )
}

#[test]
fn confirming_a_released_reservation_is_a_violation() {
    let settings = "async=true goal=safety";
    let scenario = expiring("confirm(n)");
    assert_eq!(violated(&scenario, settings), ["S4"]);
    assert_eq!(violated(&scenario, "unbounded=true goal=safety"), ["S4"]);

    let trace = counterexample(&scenario, settings);
    let verdict = Verdict::at(&trace, trace.len());
    assert!(verdict.violated().unwrap().why.ends_with("had released its reservation."));
    let story = Explanation::of(&trace).to_string();
    assert!(
        story.contains("reservation had been released") && !story.contains("cancelled."),
        "{story}"
    );
}

#[test]
fn a_released_step_may_be_reserved_or_performed_again() {
    for handler in ["force reserved(n); confirm(n)", "goto AGAIN; perform step(n)"] {
        assert_eq!(violated(&expiring(handler), "async=true goal=violated(S4)"), NONE, "{handler}");
    }
}

#[test]
fn a_release_without_a_reservation_does_not_make_a_later_confirmation_a_violation() {
    let scenario = edited(template("tcc"), &[("force reserved(n)", "force released(n)")]);
    assert_eq!(violated(&scenario, "goal=violated(S4)"), NONE);
}

#[test]
fn a_saga_counts_as_ended_only_once_its_final_record_is_written() {
    let early = ("force completed\n      goto COMPLETED", "goto COMPLETED\n      force completed");
    let scenario = edited(template("saga-orchestrated"), &[early]);
    assert_eq!(violated(&scenario, &format!("{RESTART} async=true goal=safety")), NONE);
}

#[test]
fn a_saga_counts_as_ended_even_if_its_orchestrator_returns_to_the_initial_state() {
    let edits = [("      goto COMPENSATED\n", "      goto COMPENSATED; goto PENDING\n")];
    assert_eq!(violated(&edited(template("saga-orchestrated"), &edits), ""), NONE);

    let gives_up = edited(template("saga-orchestrated"), &[edits[0], ("below == 0", "true")]);
    assert_eq!(violated(&gives_up, "goal=safety"), ["S1"]);

    let reads = [
        ("      goto COMPENSATED\n", "      goto COMPENSATED; goto PENDING; send READ to me\n"),
        ("messages {", "messages {\n  READ: vote read"),
        ("below == 0", "true"),
    ];
    assert_eq!(violated(&edited(template("saga-orchestrated"), &reads), "goal=safety"), ["S1"]);
}

#[test]
fn an_explanation_blames_a_record_that_is_written_after_the_acknowledgement() {
    let ack = "COMMITTED\n    send ACK to coordinator\n";
    let edits = [("  end: end", "  end, noted: end"), (ack, &format!("{ack}    append noted\n"))];
    let story = Explanation::of(&counterexample(&edited(template("2pc"), &edits), "")).to_string();
    assert!(story.contains("has written its last record"), "{story}");
    assert!(
        !story.contains("had not logged it") && !story.contains("had not been logged"),
        "{story}"
    );
}

#[test]
fn a_check_reports_a_caveat_if_a_process_finishes_in_a_state_that_declares_no_outcome() {
    let participant = edited(ABORTS_ALONE, &[("goto ABORTED; goto CLEAN", "goto CLEAN")]);
    let undecided = edited(
        ABORTS_ALONE,
        &[
            ("goto ABORTED; goto CLEAN", "goto ABORTED; goto IDLE"),
            ("abort { goto CLEAN }", "abort { goto IDLE }"),
            ("on VOTE-REQ in IDLE { perform prepare }", "on start { perform prepare }"),
            ("on ABORT in IDLE, READY", "on ABORT in READY"),
        ],
    );
    let early = edited(
        ABORTS_ALONE,
        &[
            (
                "send YES to coordinator; goto READY; arm decision",
                "goto CLEAN; send YES to coordinator",
            ),
            ("on boot when log has prepare { goto READY; arm decision }", "on boot { goto CLEAN }"),
        ],
    );
    let coordinator = committing("force commit; send COMMIT to participants; goto END");
    let presuming = edited(FORGETS, &[("END: not involved", "END: undecided")]);

    for (scenario, subject) in [
        (participant, "A participant"),
        (undecided, "A participant"),
        (early, "A participant"),
        (coordinator, "The coordinator"),
        (presuming, "The coordinator"),
    ] {
        for settings in
            ["losses=1 goal=safety", "losses=1 goal=violated(AC1)", "unbounded=true goal=safety"]
        {
            let report = check(&scenario, settings);
            assert_eq!(report.check.search.result, SearchResult::None, "{subject}, {settings}");
            let [caveat] = &report.caveats[..] else { panic!("{settings}: {:?}", report.caveats) };
            assert!(caveat.undecided && caveat.sentence.starts_with(subject), "{caveat:?}");
        }
    }
}

#[test]
fn a_coordinator_that_ends_undecided_gets_no_caveat_if_no_participant_is_in_doubt() {
    for settings in [RESTART, "unbounded=true goal=safety"] {
        assert_eq!(check(&edited(template("2pc"), &[]), settings).caveats, []);
    }
}

#[test]
fn the_template_of_presumed_commit_aborts_after_two_refusals() {
    let votes = vec![WorkOutcome::Refused; 2];
    let trace =
        simulate(&Draft { votes, ..edited(template("2pc-pc"), &[]).draft() }.build().unwrap());
    assert_eq!(Verdict::at(&trace, trace.len()).decisions, [Some(Decision::Abort); 3]);
}

#[test]
fn the_forget_property_is_reported_as_trivial_if_no_state_declares_a_presumption() {
    let texts = |scenario: Scenario| {
        let row = check(&scenario, "").check.properties.into_iter().find(|it| it.id == "FORGET");
        let row = row.expect("it is a commit protocol");
        assert_eq!(row.result, PropertyResult::Holds);

        let trace = simulate(&scenario);
        let of_run = Verdict::at(&trace, trace.len()).properties.into_iter();
        of_run.filter(|it| it.id == "FORGET").map(|it| it.why).chain(row.why).collect::<Vec<_>>()
    };
    let is_trivial = |text: &&String| text.contains("trivially") && text.contains("`presumes");

    assert_eq!(texts(edited(DEFAULTS, &[])).iter().filter(is_trivial).count(), 2);
    assert_eq!(texts(edited(template("2pc"), &[])).iter().filter(is_trivial).count(), 0);
}
