//! The cause in an explanation names the events that mattered, and points to the source lines of a program. The
//! inspector shows all variables of a program.

use coordinator_engine::{
    explore::Goal,
    fault::Fault,
    scenario::{Draft, LIBRARY, Scenario, Trigger},
    simulate::{Variables, simulate},
    trace::Trace,
};
use coordinator_explain::story::{AdvisedExplanation, Explanation, SourceMarkKind};
use coordinator_protocols::protocol::{FactValue, ProcessId, WorkOutcome};
use coordinator_tests::library;
use coordinator_tests::templates::{program, source};

const COORDINATOR: ProcessId = ProcessId(0);

/// Runs the template of two-phase commit with one edit. The coordinator restarts after its nth send.
fn restarted((old, new): (&str, &str), nth: u16) -> (Trace, String) {
    let source = source("2pc").replace(old, new);
    let draft = Draft::of_program(&program(&source), 2)
        .with(Trigger::AfterSend { process: COORDINATOR, nth }, Fault::Crash(COORDINATOR))
        .with(Trigger::AfterCrash { process: COORDINATOR, nth: 1 }, Fault::Recover(COORDINATOR));
    (simulate(&draft.build().expect("the run is valid")).with_shop_names(), source)
}

fn text(source: &str, line: u32) -> &str {
    source.lines().nth(line as usize - 1).expect("the line exists").trim()
}

#[test]
fn the_source_marks_a_crash_between_the_send_that_ran_and_the_write_that_did_not() {
    let edit =
        ("force commit\n      send COMMIT to silent", "send COMMIT to silent\n      force commit");
    let (trace, source) = restarted(edit, 3);
    let explanation = Explanation::of(&trace);
    assert_eq!(explanation.outcome, "Inventory committed, but Payment aborted.");
    let marks = explanation.marks.iter().filter(|it| it.kind != SourceMarkKind::Cause);
    assert_eq!(
        marks.map(|it| (it.kind, text(&source, it.line), &*it.text)).collect::<Vec<_>>(),
        [
            (
                SourceMarkKind::Crash,
                "send COMMIT to silent",
                "Checkout crashed here, after the first of two sends"
            ),
            (SourceMarkKind::NeverRan, "force commit", "never ran"),
        ]
    );
    let focus = explanation.focus().unwrap();
    assert_eq!(focus.sentence, "Checkout crashed before it logged “commit”.");
    assert_eq!(text(&source, focus.line.unwrap()), "force commit");
    let has = |words: &str| explanation.cause.iter().any(|it| it.sentence.contains(words));
    assert!(has("with an empty log") && has("sent ABORT to Payment"), "{explanation}");
}

#[test]
fn the_cause_of_an_endless_run_points_to_the_handler_that_ignores_a_message() {
    let edit = (
        "on INQUIRY from p in ABORT, INITIAL, END { send ABORT to p }",
        "ignore INQUIRY in ABORT, INITIAL, END",
    );
    let (trace, source) = restarted(edit, 2);
    let explanation = Explanation::of(&trace);
    let focus = explanation.focus().unwrap();
    assert!(focus.sentence.contains("in state INITIAL, but did nothing"), "{explanation}");
    assert_eq!(text(&source, focus.line.unwrap()), edit.1);
}

#[test]
#[cfg_attr(playground, ignore)]
fn explanations_with_display_names_contain_no_property_code_or_short_process_name() {
    for entry in LIBRARY {
        let trace = simulate(&library(entry.id)).with_shop_names();
        let (explanation, setup) = (Explanation::of(&trace), &trace.setup);
        let renamed = setup.ids().filter(|id| setup.name(*id) != setup.display_name(*id));
        let codes = trace.scenario.info().family.info().properties.iter().map(|it| it.id.code());
        // The event bus keeps `bus` as a word of its name.
        let unwanted: Vec<&str> =
            renamed.map(|id| setup.name(id)).chain(codes).filter(|it| *it != "bus").collect();
        let summary = explanation.summary();
        let mut words = summary.split(|it: char| !it.is_alphanumeric());
        assert_eq!(words.find(|it| unwanted.contains(it) || *it == "violates"), None, "{summary}");
        let is_cryptic = ["1a(", "1b(", "2a(", "2b(", " processes"].map(|it| summary.contains(it));
        assert_eq!(is_cryptic, [false; 5], "{summary}");
        assert!(explanation.focus().is_some(), "{summary}");
    }
}

#[test]
fn an_explanation_reports_a_false_undo_reply_only_if_the_step_stays_in_effect() {
    let has_false_reply = |id| {
        let trace = simulate(&library(id)).with_shop_names();
        Explanation::of(&trace).summary().contains("without undoing anything")
    };
    // In the last run, the compensation overtakes its step, so there is nothing to undo.
    let runs = ["course-19-3-4-as-taught", "course-19-3-4", "m17-no-tombstone"];
    assert_eq!(runs.map(has_false_reply), [true, false, false]);
}

#[test]
fn the_variables_of_a_lab_program_include_empty_sets() {
    let trace = simulate(&Draft::of_program(&program(source("2pc")), 2).build().unwrap());
    let variables = Variables::of(&trace);
    let yes = |cursor| {
        variables
            .at(cursor, COORDINATOR)
            .iter()
            .find(|it| it.name == "yes")
            .map(|it| it.value.clone())
    };
    assert!(trace.snapshot(1).processes[0].status.facts.iter().all(|it| it.name != "yes"));
    assert_eq!(yes(1), Some(FactValue::Word("{}".into())));
    assert_eq!(yes(trace.len()), Some(FactValue::Processes(trace.setup.workers())));
    assert_eq!(Variables::of(&simulate(&library("2pc-commit"))).at(5, COORDINATOR), []);
}

fn cause_of(trace: &Trace) -> String {
    Explanation::of(trace).cause.into_iter().map(|it| it.sentence + "\n").collect()
}

/// Returns the cause of a scenario whose lines are separated by ` / `.
fn cause_of_text(text: &str) -> String {
    cause_of(&simulate(&Scenario::from_text(&text.replace(" / ", "\n")).expect("the run is valid")))
}

#[test]
fn a_cause_names_the_faults_that_mattered_and_omits_the_others() {
    let two = "protocol: 2pc / participants: 2";
    let drop = |from: &str, to: &str, nth: &str| {
        let message = format!("the {nth} message from {from} to {to}");
        format!("once {message} is in flight: drop {message}")
    };
    let cases = [
        // Without the crash, the first message of p1 is its vote. The loss of its ACK is no cause.
        (format!("{two} / at tick 5: crash p1 / at tick 300: recover p1 / {}", drop("p1", "C", "1st")), "did not need the loss of ACK", "lost YES"),
        // Without the lost vote, the second write of p1 is another record.
        (format!("{two} / {} / just after p1's 2nd log write: crash p1 / at tick 400: recover p1", drop("p2", "C", "1st")), "lost YES", "did not change"),
        (format!("{two} / at tick 1: crash p1 / {}", drop("C", "p1", "2nd")), "p1 crashed", "lost VOTE-REQ"),
        (format!("{two} / {}", drop("C", "p2", "2nd")), "asked C for the outcome, and committed", "was lost"),
        (format!("{two} / at tick 900: cut the network between C and p1"), "did not change", "A partition"),
        (
            format!("{two} / just after C's 1st log write: cut the network between C and p1 / at tick 300: crash p2"),
            "until the network heals",
            "p2 restarts",
        ),
        ("protocol: checkout / participants: 3 / just after Inventory's 1st message: crash Inventory".into(), "would have been released", "did not change"),
        ("protocol: checkout-no-lock / participants: 3".into(), "read the stock for saga 2", "began"),
        (
            format!("protocol: kv-timeout / script: T1: w(x) w(y); T2: w(y) w(x) / participants: 2 / {}", drop("T1", "s1", "2nd")),
            "T2 waited behind T1 for x",
            "Without the",
        ),
    ];
    for (text, wanted, unwanted) in cases {
        let cause = cause_of_text(&text);
        assert!(cause.contains(wanted) && !cause.contains(unwanted), "{text}\n{cause}");
    }
}

/// Explains a scenario whose lines are separated by ` / `, with the shop's names and its advice.
fn in_shop(text: &str) -> String {
    let scenario = Scenario::from_text(&text.replace(" / ", "\n")).expect("the run is valid");
    AdvisedExplanation::of(&simulate(&scenario).with_shop_names()).to_string()
}

const SAGA: &str = "protocol: saga-orchestrated";
const REFUSED: &str = "protocol: saga-orchestrated / votes: yes, yes, no";

/// Returns the faults that delay a request to a service, and lose its retries.
fn overtaken(service: &str) -> String {
    let message = |nth| format!("the {nth} message from O to {service}");
    let [first, second, third] = ["1st", "2nd", "3rd"].map(message);
    format!(
        "once {first} is in flight: delay {first} by 900 ticks / \
         once {second} is in flight: drop {second} / once {third} is in flight: drop {third}"
    )
}

/// Checks that the explanation of each scenario has the first phrase, and lacks the second.
fn assert_told(cases: &[(String, &str, &str)]) {
    for (text, wanted, unwanted) in cases {
        let told = in_shop(text);
        assert!(told.contains(wanted) && !told.contains(unwanted), "{text}\n{told}");
    }
}

#[test]
fn the_explanation_of_a_faulty_saga_describes_the_actual_run_and_not_a_replay() {
    let cases = [
        (
            format!("{REFUSED} / just after s2's 2nd log write: crash s2"),
            "the last retry of Refund was lost",
            "never acted",
        ),
        (
            "protocol: saga-choreographed / just after s2's 1st log write: crash s2".into(),
            "the last retry of ItemReserved",
            "never acted",
        ),
        (
            format!("{SAGA} / just after s2's 1st log write: crash s2"),
            "never acted on Refund",
            "What saved it",
        ),
        // With forced writes, Checkout would still be waiting for Payment at this tick.
        (
            format!("{SAGA} / mistake: x16 / at tick 60: crash O / at tick 130: recover O"),
            "did not send Ship to Shipping again",
            "not send Charge",
        ),
        (
            format!(
                "{REFUSED} / mistake: m30 / just after O's 4th message: crash O / at tick 124: recover O / at tick 110: cut the network between s2 and O"
            ),
            "did not send Refund to Payment again",
            "A partition separated",
        ),
    ];
    assert_told(&cases);
}

#[test]
fn an_explanation_includes_the_relevant_events_and_omits_misleading_phrases() {
    let cases = [
        (
            "protocol: 2pc / votes: no, yes".into(),
            "received NO from Inventory and YES from Payment",
            "received YES",
        ),
        (
            format!(
                "{SAGA} / mistake: m16 / just after s2's 1st log write: crash s2 / at tick 900: recover s2"
            ),
            "no compensation is skipped",
            "reverse order",
        ),
        (
            format!("{SAGA} / mistake: m17 / {}", overtaken("s2")),
            "Payment charges $30. But that step",
            "Too late: But",
        ),
        (
            format!("{SAGA} / mistake: m18 / {}", overtaken("s3")),
            "48  Shipping shipped the parcel.",
            "Inventory reserved",
        ),
        (
            "protocol: paxos-commit / votes: yes, yes / at tick 5: crash p2".into(),
            "store at least one Abort",
            "in place of a YES",
        ),
        (
            "protocol: checkout-no-lock / participants: 3".into(),
            "could still be undone",
            "Shipping shipped",
        ),
        (
            "protocol: kv-timeout / script: T1: w(x) w(y); T2: w(y) w(x) / participants: 2 / \
             once the 2nd message from T1 to s1 is in flight: drop the 2nd message from T1 to s1"
                .into(),
            "waited behind Client 2 for y",
            "voted NO",
        ),
    ];
    assert_told(&cases);
}

#[test]
fn a_cause_names_the_deciding_event_and_the_fault_that_it_depends_on() {
    let drop = |from: &str, to: &str, nth: &str| {
        let message = format!("the {nth} message from {from} to {to}");
        format!("once {message} is in flight: drop {message}")
    };
    let two = "protocol: 2pc / participants: 2";
    let cases = [
        (
            format!("protocol: 2pc / votes: yes, no / {} / {}", drop("p1", "C", "1st"), drop("p1", "C", "2nd")),
            "voted NO",
            "would have committed",
        ),
        (
            format!(
                "protocol: kv-read-committed / participants: 2 / script: T1: r(x) r(y) / at tick 15: crash s1 / {}",
                drop("s2", "T1", "1st")
            ),
            "lost VALUE y",
            "crashed",
        ),
        (format!("{two} / {} / at tick 11: crash p1", drop("C", "p2", "1st")), "lost VOTE-REQ", "did not change"),
        (format!("{two} / just after C's 3rd message: crash C"), "p2 would have learned the outcome", "would have committed"),
        (format!("{two} / at tick 16: cut the network between p2 and C"), "decided to abort", "restarts"),
        ("protocol: checkout / at tick 55: crash O".into(), "The run would finish if O restarted", "healed"),
        ("protocol: paxos-commit / at tick 20: crash p1 / at tick 200: recover p1".into(), "p1 restarted from its log, asked", "lost"),
        ("protocol: paxos-commit / votes: yes, yes, no / at tick 17: crash L / at tick 56: recover L".into(), "L crashed", "lost"),
    ];
    for (text, wanted, unwanted) in cases {
        let cause = cause_of_text(&text);
        assert!(cause.contains(wanted) && !cause.contains(unwanted), "{text}\n{cause}");
    }
}

#[test]
fn read_committed_is_not_offered_as_the_fix_of_a_lost_update_in_a_run_with_a_crash() {
    let told = in_shop(
        "protocol: kv-no-locks / \
         participants: 2 / \
         script: T1: r(x) w(x); T2: r(x) w(x) / \
         just after T1's 1st log write: crash s1 / \
         at tick 190: recover s1",
    );
    let (_, rejected) = told.split_once("Not a fix").expect(&told);
    assert!(rejected.contains("Read committed      Same lost update"), "{told}");
}

#[test]
fn an_explanation_names_the_participants_where_changes_are_permanent_and_where_they_are_missing() {
    let lost = "the 1st message from p1 to a1";
    let text =
        format!("protocol: paxos-commit\nmistake: m12\nonce {lost} is in flight: drop {lost}");
    let told = Explanation::of(&simulate(&Scenario::from_text(&text).unwrap())).to_string();
    assert!(told.contains("permanent at p1, and missing at p2 and p3"), "{told}");
}

#[test]
fn an_explanation_lists_a_late_fault_after_the_events_that_preceded_it() {
    let told = in_shop(&format!(
        "{REFUSED} / just after O's 1st log write: crash O / at tick 34: recover O / \
         just after s3's 1st log write: crash s3 / at tick 200: recover s3"
    ));
    let events = ["Checkout crashed", "Checkout restarted", "Shipping refused", "Shipping crashed"];
    let places = events.map(|it| told.find(it));
    assert!(places[0].is_some() && places.is_sorted(), "{told}");
}

#[test]
#[cfg_attr(playground, ignore)]
fn the_cause_of_a_mistake_omits_the_correct_action_acks_of_saga_events_and_initial_states() {
    for entry in LIBRARY {
        let trace = simulate(&entry.scenario()).with_shop_names();
        if trace.scenario.to_text().contains("\nmistake:") {
            let cause = cause_of(&trace);
            assert!(!cause.contains("instead of"), "{}\n{cause}", entry.id);
            assert!(!cause.contains("started in state"), "{cause}");
            // The loss of a receipt is a fault, and so belongs in the cause.
            let mut about_receipts = cause.lines().filter(|line| line.contains("receipt"));
            assert!(about_receipts.all(|line| line.starts_with("The network lost")), "{cause}");
        }
    }
}

/// Runs a Lab saga with these handlers. Its records `did` and `noted` apply and settle a step.
fn lab_saga(orchestrator: &str, service: &str, votes: &[WorkOutcome]) -> Trace {
    let source = format!(
        "lab 1\nprotocol \"Test\"\njudge saga\nmessages {{ DO, DONE, READ, EMPTY, CANCEL: forward }}\n\
         records {{ did(step: number): applies; noted(step: number): settles }}\n\
         role orchestrator {{\nstates {{ RUNNING: undecided; COMPLETED: decided commit }}\n{orchestrator}\n}}\n\
         role service {{\nstates {{ IDLE }}\n{service}\n}}"
    );
    let draft = Draft { votes: votes.into(), ..Draft::of_program(&program(&source), 1) };
    simulate(&draft.build().expect("the run is valid"))
}

const WORK: &str =
    "on DO { perform step(0) }\non step(n) done { force did(n); send DONE to orchestrator }";

#[test]
fn the_cause_of_a_lab_programs_run_names_the_deciding_step() {
    let (yes, no) = (WorkOutcome::Done, WorkOutcome::Refused);
    let start = "on start { send DO to first(services) }\nignore DONE";
    let overtaken = lab_saga(
        "on start { send CANCEL to services; send DO to services }\nignore DONE",
        &format!("{WORK}\non CANCEL {{ force noted(0) }}"),
        &[yes],
    );
    let early_read = lab_saga(
        "on start { send CANCEL to last(services); send DO to first(services) }\non DONE { }",
        &format!(
            "{WORK}\non CANCEL {{ send READ to first(services) }}\non READ from w {{ send EMPTY to w }}\non EMPTY {{ }}"
        ),
        &[yes, yes],
    );
    let timer =
        "timer silence awaits {}\non start { arm silence }\non timeout silence { goto COMPLETED }";
    let cases = [
        (overtaken, "received CANCEL"),
        (lab_saga(start, WORK, &[no]), "refused to execute its step, but did nothing"),
        (early_read, "received EMPTY from s1 in state IDLE, but did nothing"),
        (lab_saga(timer, WORK, &[yes]), "timed out on its timer “silence”"),
    ];
    for (trace, wanted) in cases {
        assert!(cause_of(&trace).contains(wanted), "{}", cause_of(&trace));
    }
}

#[test]
fn an_explanation_mentions_a_card_charge_only_if_the_program_performs_the_shops_payment_step() {
    let told = |step: u8| {
        let service = WORK.replace("step(0)", &format!("step({step})"));
        let start =
            "on start { send DO to last(services); send DO to last(services) }\nignore DONE";
        let trace = lab_saga(start, &service, &[WorkOutcome::Done; 2]).with_shop_names();
        Explanation::of(&trace).to_string()
    };
    assert!(told(1).contains("$30"), "{}", told(1));
    for other in [0, 2, 7].map(told) {
        assert!(["$", "card", "item", "parcel"].iter().all(|it| !other.contains(it)), "{other}");
    }
}

#[test]
fn a_cause_lists_a_decision_directly_after_its_log_record() {
    let source = source("2pc").replace(
        "force commit\n      send COMMIT to silent",
        "force commit\n      send COMMIT to silent\n      append end",
    );
    let cause = cause_of(&simulate(&Draft::of_program(&program(&source), 2).build().unwrap()));
    assert!(
        cause.contains("logged “commit”, decided to commit, sent COMMIT to them and logged “end”"),
        "{cause}"
    );
    let lazy = source.replace("force commit\n      send", "append commit\n      send");
    let cause = cause_of(&simulate(&Draft::of_program(&program(&lazy), 2).build().unwrap()));
    assert!(cause.contains("without forcing it, decided to commit, sent COMMIT"), "{cause}");
}

#[test]
fn an_explanation_is_about_the_property_that_was_asked_for() {
    let orchestrator = "on start { send DO to first(services) }\n\
        on DONE in RUNNING { goto COMPLETED; send DO to first(services) }\nignore DONE";
    let trace = lab_saga(orchestrator, WORK, &[WorkOutcome::Done; 2]);
    let (any, asked) = (Explanation::of(&trace), Explanation::about(&trace, &["S7"]));
    assert!(any.outcome.contains("twice") && asked.outcome.contains("s2's step"), "{any}{asked}");
    assert!(asked.focus().unwrap().sentence.contains("marked the saga as completed"), "{asked}");
    assert_eq!(Explanation::about(&trace, &["S4", "no such property"]), any);
    let goal = Goal::Expression("violated(S7) and up(O)".into());
    assert_eq!(goal.properties(&trace.scenario), ["S7"]);
    assert_eq!(Goal::Expression("violated(".into()).properties(&trace.scenario), [""; 0]);
}
