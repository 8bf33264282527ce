//! Protocols in the styles of textbooks, which differ from our templates. The sources are first
//! attempts, in `tests/protocols/verdicts/textbook`.

use std::fs;

use coordinator_engine::{scenario::Link, simulate::simulate};
use coordinator_explain::story::Explanation;
use coordinator_lab::TEMPLATES;
use coordinator_program::Language;
use serde_json::Value;

use super::{Project, edited, folder, rules::solution};
use crate::heard::{Heard, say};

const CRASH: &str = "--participants 2 --crashes 1 --recoveries 1";

/// A program, and the name of its file.
#[derive(Clone)]
struct Source {
    file: &'static str,
    text: String,
}

impl Source {
    fn of(file: &'static str) -> Self {
        let folder = concat!(env!("CARGO_MANIFEST_DIR"), "/../tests/protocols/verdicts/textbook");
        let text = fs::read_to_string(format!("{folder}/{file}"))
            .or_else(|_| fs::read_to_string(format!("{folder}/{file}.txt")));
        Self { file, text: text.unwrap() }
    }

    fn template(id: &str) -> Self {
        let template = TEMPLATES.iter().find(|template| template.id == id).unwrap();
        Self { file: "template.lab", text: template.source.into() }
    }

    #[track_caller]
    fn with(&self, old: &str, new: &str) -> Self {
        Self { file: self.file, text: edited(&self.text, &[(old, new)]) }
    }

    /// Runs a command on the program. The flags are quoted as in a shell.
    fn run(&self, command: &str, flags: &str) -> Heard {
        let flags = shlex::split(flags).unwrap();
        let mut words: Vec<_> = [command].into_iter().chain(flags.iter().map(|it| &**it)).collect();
        let name = format!("textbook-{}", std::thread::current().name().unwrap().replace(':', ""));

        let language = match self.file.rsplit_once('.').unwrap().1 {
            "py" => Language::Python,
            "mjs" => Language::JavaScript,
            _ => {
                let path = folder(&name).join(self.file);
                fs::write(&path, &self.text).unwrap();
                words.insert(1, path.to_str().unwrap());
                return say(&words);
            }
        };
        Project::new(&name, language, &self.text).run_with(&words)
    }

    fn check(&self, flags: &str) -> Heard {
        let timing = if flags.contains("--unbounded") { "" } else { "--timing sync" };
        self.run("check", &format!("--json {timing} {flags}"))
    }

    #[track_caller]
    fn passes(&self, flags: &str) -> Value {
        self.check(flags).exits(0).json()
    }

    /// Asserts that the reason of the first violation has these words.
    #[track_caller]
    fn fails_with(&self, flags: &str, words: &str) {
        let why = self.check(flags).exits(1).json()["why"].to_string();
        assert!(why.contains(words), "{why}");
    }

    /// Asserts that a single search is inconclusive only because of a caveat, and returns its sentence.
    #[track_caller]
    fn caveat(&self, flags: &str, kind: &str) -> String {
        let report = self.check(flags).exits(3).json();
        let caveats = report["caveats"].as_array().unwrap();
        assert_eq!((&report["result"], caveats.len()), (&"none".into(), 1), "{report}");
        assert_eq!(caveats[0]["kind"], kind);
        caveats[0]["sentence"].as_str().unwrap().into()
    }
}

#[test]
fn textbook_protocols_written_in_the_style_of_the_templates_pass() {
    for file in ["inbox-saga.mjs", "presumed-commit.mjs", "retry.py", "tcc.lab"] {
        Source::of(file).passes(CRASH);
    }
}

#[test]
fn a_commit_after_a_forced_write_counts_as_the_participants_own_yes_vote() {
    for file in ["linear.lab", "linear.py", "decentralised.py"] {
        Source::of(file).passes(CRASH);
    }
    Source::of("linear.lab").passes("--participants 2 --unbounded");
}

#[test]
fn a_commit_does_not_count_as_a_vote_unless_a_record_was_forced_after_the_work() {
    let advice = "counts as its own vote only if it has forced a record since it prepared";
    let linear = Source::of("linear.lab");
    let lazy = linear.with("force commit", "append commit");
    let early = lazy.with("on YES in IDLE { goto", "on YES in IDLE { force yes; goto");
    let python = Source::of("linear.py").with("self.force(outcome.", "self.append(outcome.");
    for source in [Source::of("commits-without-a-record.lab"), lazy.clone(), early, python] {
        source.fails_with("--participants 2", advice);
    }
    lazy.check("--participants 2 --unbounded").finds("AC3");
}

#[test]
fn a_commit_does_not_count_as_a_vote_after_refused_work_or_for_another_participant() {
    let (yes, both) =
        ("on prepare yes in WORKING when", "on prepare yes, prepare no in WORKING when");
    Source::of("linear.lab").with(yes, both).check("--participants 2").finds("AC3");
    let alone = Source::of("decentralised.py").with(" and self.yes == self.peers():", ":");
    alone.check("--participants 2").finds("AC3");
}

#[test]
fn a_read_only_participants_commit_counts_as_its_vote_without_a_log_record() {
    let reads = "on prepare read in WORKING when me == last(participants) {
        goto COMMITTED; send COMMIT to before(me, participants)
    }
    on prepare yes, prepare read in WORKING { force yes";
    let reader = Source::of("linear.lab").with("on prepare yes in WORKING { force yes", reads);
    reader.passes("--participants 2");
    reader.with("judge commit", "judge commit\nlast resource last(participants)").passes("");
}

#[test]
fn a_last_resource_whose_commit_a_crash_can_lose_fails_the_full_check() {
    let declared = "judge commit\nlast resource last(participants)";
    let unlogged = Source::of("commits-without-a-record.lab").with("judge commit", declared);
    let lazy = unlogged.with("{ goto COMMITTED; send", "{ append commit; goto COMMITTED; send");
    for source in [&unlogged, &lazy] {
        source.run("check", "--participants 2").exits(1);
    }
    lazy.with("append commit", "force commit").passes(&format!("{CRASH} --losses 1"));
}

const READS: &str = "goto DONE; send READ to coordinator";

#[test]
fn a_read_only_participant_may_decide_in_the_handler_that_sends_its_read_vote() {
    for body in [
        "send READ to coordinator; goto UNKNOWN",
        "send READ to coordinator; goto COMMITTED",
        "goto COMMITTED; send READ to coordinator",
    ] {
        Source::template("2pc-pa").with(READS, body).passes(CRASH);
    }
    let commits =
        Source::template("2pc-pa").with(READS, "goto COMMITTED; send READ to coordinator");
    commits.passes("--participants 2 --unbounded");
    Source::of("presumed-abort.lab").passes(CRASH);
}

#[test]
fn a_read_only_participant_in_python_may_decide_in_the_handler_that_sends_its_read_vote() {
    let reads = "        if outcome == \"read\":
            self.state = \"COMMITTED\"
            self.send(self.coordinator, \"READ\", n=1)
        elif outcome == \"yes\":";
    let reader = Source::of("vote-field.py")
        .with("        if outcome == \"yes\":", reads)
        .with("\"VOTE\": \"voting\"", "\"VOTE\": \"vote yes\", \"READ\": \"vote read\"");
    reader.run("run", "--votes read,no").exits(0);
    reader.with("\"READ\", n=1", "\"ACK\"").run("run", "--votes read,no").exits(1);
}

#[test]
fn a_read_only_participant_that_decides_without_voting_read_can_violate_agreement() {
    let votes_yes = "goto ABORTED; send YES to coordinator }
        on COMMIT in ABORTED { goto COMMITTED; send ACK to coordinator";
    Source::template("2pc-pa").with(READS, votes_yes).check("--participants 2").finds("AC1");

    let later = "goto ABORTED; perform prepare }
        on prepare read in ABORTED { send READ to coordinator";
    Source::template("2pc-pa").with(READS, later).check("--participants 2").finds("AC1");
}

#[test]
fn a_read_only_participant_that_logs_commit_and_crashes_before_voting_violates_agreement() {
    let logs = "force committed; goto COMMITTED; send READ to coordinator";
    let reader = Source::of("presumed-abort.lab");
    let reader = reader.with("send READ to coordinator; goto COMMITTED", logs);
    reader.passes("--participants 2");
    reader.check(CRASH).finds("AC1");
}

#[test]
fn an_orchestrator_that_logs_a_step_in_place_of_its_service_is_inconclusive() {
    for (file, flags) in [
        ("saga-log.lab", "--participants 2 --crashes 1 --recoveries 1 --losses 1"),
        ("saga-log.py", "--participants 2 --losses 1"),
    ] {
        let sentence = Source::of(file).caveat(flags, "second-hand-record");
        assert!(sentence.starts_with("The orchestrator") && sentence.contains("`progress`"));
    }

    // A step that runs again after its record shows without the service's own record.
    Source::of("saga-log.lab").check("--participants 2 --unbounded --work-failures 0").finds("S2");

    let bus = Source::of("saga-log.py").text.replace("Orchestrator", "Bus");
    let bus = Source { file: "bus.py", text: bus.replace("self.orchestrator", "self.bus") };
    assert!(bus.caveat("--participants 2", "second-hand-record").starts_with("The bus"));
}

#[test]
fn moving_step_records_to_the_services_as_the_caveat_advises_exposes_the_sagas_bug() {
    Source::of("saga-log.lab")
        .with(": applies", ": progress\ndid(n: number): applies")
        .with(": compensates", ": progress\nundid(n: number): compensates")
        .with("on step(n) done {", "on step(n) done { force did(n);")
        .with("on compensate(n) done {", "on compensate(n) done { force undid(n);")
        .check("--participants 2 --losses 1")
        .finds("S1");
}

#[test]
fn an_orchestrator_that_logs_a_reservation_in_place_of_its_service_is_inconclusive() {
    let start = "on start in FORWARD { force started;";
    Source::of("saga-log.lab")
        .with(
            "end-step(n: number): applies",
            "end-step(n: number): progress; held(n: number): reserves",
        )
        .with(
            "end-undo(n: number): compensates",
            "end-undo(n: number): progress; freed(n: number): releases",
        )
        .with("judge saga", "judge saga\nsteps { read-only all }")
        .with(start, &format!("{start} force held(0); force freed(0);"))
        .caveat("--participants 2", "second-hand-record");
}

#[test]
fn grading_is_inconclusive_if_the_orchestrator_logs_steps_in_place_of_the_services() {
    let python = Source::of("saga-log.py");
    let project = Project::new("textbook-task", Language::Python, &python.text);
    let file = project.main.with_file_name("task.toml");
    for query in ["crashes=0", "crashes=0&random=20"] {
        let task = format!(
            "number = 1\npage = ''\ntitle = ''\nstarter = ''\nanswer = ''\nspecification = ''\n\
             checks = [{{ name = 'safe', say = '', query = '{query}&goal=safety', participants = [2] }}]"
        );
        fs::write(&file, task).unwrap();
        let out = project.run_with(&["check", "--task", file.to_str().unwrap()]).exits(3).out;
        assert!(out.contains("The orchestrator writes a record that"), "{out}");
    }
    solution("records-nothing", 4, &[]).run("check --task 4").exits(0);
}

const TRANSFER: &str = "T1: r(x) w(x) r(y) w(y)";

#[test]
fn the_read_back_finds_a_partial_commit_that_no_transaction_of_the_script_reads() {
    let flags = format!("{CRASH} --script '{TRANSFER}'");
    let store = Source::of("locking-store.py");
    store.passes(&flags);

    let unlogged = store.with("            self.force(\"prepare\", txn=src, locks=mine)\n", "");
    unlogged.check(&flags).finds("DURABLE");
}

#[test]
fn a_transaction_that_can_never_commit_fails_the_check_with_a_run() {
    let flags = "--participants 1 --script 'T1: r(x); T2: r(x) w(x); T3: r(x) w(x)'";
    let store = Source::of("locking-store.py");
    store.passes(flags);

    let report = store.with("t != src and k == key", "k == key").check(flags).exits(1).json();
    let caveat = &report["caveats"][0];
    assert_eq!(caveat["kind"], "never-commits");
    let sentence = caveat["sentence"].as_str().unwrap();
    assert!(sentence.starts_with("T2 and T3 commit in no run without faults"), "{sentence}");
    say(&["run", caveat["link"].as_str().unwrap()]).exits(0);
}

#[test]
fn a_transaction_that_never_commits_is_inconclusive_if_that_search_reaches_its_limit() {
    let flags = "--participants 1 --script 'T1: r(x); T2: r(x) w(x); T3: r(x) w(x)' --states 5000";
    let store = Source::of("locking-store.py").with("t != src and k == key", "k == key");
    let report = store.check(flags).exits(3).json();
    assert_eq!(report["result"], "none", "the search for a violation has finished");
    assert_eq!(report["check_status"], "inconclusive");

    let caveat = &report["caveats"][0];
    assert_eq!(caveat["kind"], "never-commits");
    let sentence = caveat["sentence"].as_str().unwrap();
    assert!(
        sentence.contains("T2 and T3 can commit did not finish. Raise the limit"),
        "{sentence}"
    );
}

#[test]
fn a_stray_semicolon_in_the_script_of_a_users_store_is_refused() {
    let store = Source::of("locking-store.py");
    for (command, flags) in [
        ("check", "--script 'T1: r(x); w(x)'"),
        ("check", "--crashes 0 --script 'T1: r(x)\nw(x)'"),
        ("run", "--with 'script: T1: r(x); w(x)'"),
    ] {
        store.run(command, flags).is_refused_with(&["before w(x) starts another transaction, T2"]);
    }
    store.passes("--participants 1 --script 'r(x); w(x)'");
}

const FIRST_STATE: &str = "restarted with an empty log, and stays in its first state";

fn cooperative_without_empty_boot() -> Source {
    let source = Source::of("cooperative.lab");
    Source { text: source.text.replace("log is empty", "log is empty and false"), ..source }
}

#[test]
fn a_process_left_undecided_by_a_restart_gets_advice_to_change_its_initial_state() {
    Source::of("cooperative.lab").passes(CRASH);
    let cooperative = cooperative_without_empty_boot();
    cooperative.fails_with(CRASH, "`on boot when log is empty`");
    cooperative.fails_with(CRASH, &format!("C {FIRST_STATE}, INIT. Give each role"));
    let locks = cooperative.check(CRASH).property("RELEASE").to_string();
    assert!(locks.contains(FIRST_STATE), "{locks}");
    cooperative
        .with("INIT, WAIT: undecided", "INIT: not involved; WAIT: undecided")
        .with("INIT: undecided, locks", "UNKNOWN: decided abort; INIT: undecided, locks")
        .with("on start { arm request }", "on start { goto INIT; arm request }")
        .with(
            "from p in ABORTED { send ABORT to p }\n  on DECISION-REQ from p in COMMITTED",
            "from p in UNKNOWN, ABORTED { send ABORT to p }\n  on DECISION-REQ from p in COMMITTED",
        )
        .passes(CRASH);

    Source::of("outline.py").fails_with(CRASH, FIRST_STATE);
    let store = Source::of("optimistic-store.py");
    store.passes("--participants 1");
    store.fails_with(CRASH, "a first state that is `decided abort`, and");
}

#[test]
fn a_yes_vote_forgotten_in_a_crash_gets_no_advice_about_the_initial_state() {
    let forgets = Source::template("2pc")
        .with("UNKNOWN: decided abort", "UNKNOWN: undecided")
        .with("force prepare", "append prepare");
    let faults = "--participants 1 --with 'crash p1 after it sends YES' --with 'restart p1'";
    let termination = forgets.run("run", &format!("--json {faults}")).property("AC5");
    assert_eq!(termination["ruling"], "violated");
    assert!(!termination.to_string().contains("first state"), "{termination}");
}

#[test]
fn a_program_that_sends_its_vote_in_a_field_is_told_to_declare_vote_messages() {
    let advice = "No message is declared `vote yes`";
    let field = Source::of("vote-field.py");
    field.fails_with("--participants 2", advice);

    let declared = field
        .with("\"VOTE\", ok=False", "\"NO\"")
        .with("kind == \"VOTE\":", "kind == \"NO\":")
        .with("\"VOTE\": \"voting\"", "\"VOTE\": \"vote yes\", \"NO\": \"vote no\"");
    declared.passes(CRASH);
    let hasty = declared.with(
        "if not self.pending:\n                self.force",
        "if True:\n                self.force",
    );
    let why = hasty.check("--participants 2").exits(1).json()["why"].to_string();
    assert!(why.contains("had voted YES") && !why.contains(advice), "{why}");
}

#[test]
fn a_tombstone_record_declared_as_compensates_gets_advice_to_declare_it_as_settles() {
    let saga = Source::of("tombstone-saga.py");
    saga.fails_with(CRASH, "a record that `settles`");
    saga.with("                self.save(\"cancelled\"", "                self.save(\"skipped\"")
        .with("\"declined\": \"refuses\"", "\"declined\": \"refuses\", \"skipped\": \"settles\"")
        .passes(CRASH);
}

#[test]
fn an_explanation_names_no_state_that_the_program_lacks() {
    for source in [cooperative_without_empty_boot(), Source::of("outline.py")] {
        let out = source.run("check", CRASH).exits(1).out;
        assert!(out.contains("C crashed") && !out.contains("IDLE"), "{out}");
    }

    let again = "--participants 1 --with 'after step 3: crash C' --with 'after step 4: recover C' \
                 --with 'after step 5: crash C'";
    let out = cooperative_without_empty_boot().run("explain", again).out;
    assert!(out.contains("C crashed") && !out.contains("RECOVERING"), "{out}");
}

#[test]
fn a_disagreement_from_forgetting_a_transaction_early_is_explained_at_the_forgetting_line() {
    let retries = "{ repeat COMMIT to silent; arm acknowledgements again }";
    for body in ["{ append end; goto END }", "{ goto END }"] {
        let source = Source::template("2pc-pa").with(retries, &format!("{body} // gives up"));
        let line = source.text.lines().position(|it| it.ends_with("// gives up")).unwrap() + 1;

        for goal in ["violated", "'violated(AC1)'"] {
            let flags = format!("--participants 2 --losses 1 --goal {goal}");
            let out = source.run("check", &flags).exits(1).out;
            assert!(out.contains(&format!("forgot the transaction. (line {line})")), "{out}");

            let report = source.check(&flags).json();
            let run = Link::parse(report["link"].as_str().unwrap()).unwrap().scenario;
            let explanation = Explanation::of(&simulate(&run));
            assert_eq!(explanation.focus().and_then(|cause| cause.line), line.try_into().ok());
        }
    }
}

#[test]
fn a_store_that_loses_a_committed_write_fails() {
    let flags = "--participants 1 --crashes 1 --recoveries 1 --script 'T1: w(x); T2: r(x)'";
    let store = Source::of("locking-store.py");
    store.passes(flags);

    let forgetful = store.with(
        "        self.refresh()\n    def refresh",
        "        self.data = {}\n        self.refresh()\n    def refresh",
    );
    forgetful.check(flags).finds("DURABLE");
}

#[test]
fn confirming_a_reservation_that_a_crash_has_lost_is_a_violation() {
    let lazy = Source::of("tcc.lab").with("force held", "append held");
    let confirms = lazy.with("on CONFIRM(n) in HELD", "on CONFIRM(n) in IDLE, HELD");
    confirms.fails_with(CRASH, "after its service had lost its reservation");
    let out = confirms.run("check", CRASH).out;
    assert!(out.contains("after its reservation had been lost"), "{out}");
}

#[test]
fn a_coordinators_presumption_concerns_only_the_processes_that_turn_to_it() {
    let tree = Source::of("tree.lab");
    tree.passes(CRASH);
    tree.passes("--participants 2 --unbounded");

    let asks_root = tree.with("{ send INQUIRE to parent;", "{ send INQUIRE to coordinator;");
    for flags in ["--participants 2 --losses 1", "--participants 2 --unbounded"] {
        asks_root.check(flags).exits(1);
    }

    let hasty = Source::template("2pc-pa").with("if silent == {} {", "if true {");
    let forget = hasty.check("--participants 2").property("FORGET").to_string();
    assert!(forget.contains("forgot its decision") && !forget.contains("never asks"), "{forget}");
}
