//! `coordinator lab`: checking, running, formatting and creating a user's protocol.

use std::{fs, path::PathBuf};

use crate::heard::{Heard, say, say_with};

/// A template as its user gets it.
fn template(id: &str) -> String {
    let heard = say(&["lab", "new", id]);
    assert_eq!((heard.status, heard.err.as_str()), (0, ""));
    heard.out
}

fn lab(args: &[&str], program: &str) -> Heard {
    say_with(&[&["lab"], args].concat(), program)
}

/// Where a test may write a file of its own; there is none yet.
fn path(name: &str) -> PathBuf {
    let path = PathBuf::from(env!("CARGO_TARGET_TMPDIR")).join(name);
    // What a test that failed has left.
    let _ = fs::remove_file(&path);
    path
}

/// YES leaves before the record that it promises.
fn hasty() -> String {
    let (right, wrong) = (
        "    force prepare\n    send YES to coordinator\n",
        "    send YES to coordinator\n    force prepare\n",
    );
    let hasty = template("2pc").replace(right, wrong);
    assert!(hasty.contains(wrong));
    hasty
}

#[test]
fn lab_check_passes_a_correct_protocol_and_reports_a_bug_with_its_source_lines() {
    let budget = ["check", "-", "--participants", "2", "--crashes", "1", "--recoveries", "1"];
    let heard = lab(&budget, &template("2pc"));
    assert_eq!((heard.status, heard.err.as_str()), (0, ""));
    assert!(
        heard.out.starts_with("Pass. No property can be violated within these bounds.\n"),
        "{}",
        heard.out
    );

    let hasty = hasty();
    let heard = lab(&budget, &hasty);
    assert_eq!((heard.status, heard.err.as_str()), (1, ""));
    let line = hasty.lines().position(|line| line == "    send YES to coordinator").expect("it is");
    let step = format!("{:6}  p1 sends YES to C.", line + 1);
    assert!(heard.out.contains(&step), "{step} is not in {}", heard.out);
    let warning = heard.out.find(&format!("-:{}:5: warning: ", line + 1));
    assert!(warning > heard.out.find(&step), "the run comes before the lints: {}", heard.out);

    let found = lab(&[&budget[..], &["--json"]].concat(), &hasty);
    assert_eq!(found.status, 1);
    let found = found.json();
    assert_eq!((&found["result"], &found["property"]), (&"found".into(), &"AC1".into()));
    assert_eq!(found["warnings"][0]["line"], line + 1);
    let story = found["story"].as_array().expect("it is told");
    assert!(story.iter().any(|step| step["line"] == line + 1));
    let run = say(&["run", found["link"].as_str().expect("it fits into a link"), "--json"]);
    assert_eq!(run.status, 1, "the link plays the program: {}", run.err);
}

#[test]
fn two_compile_errors_in_a_lab_source_are_both_reported_and_invalid_arguments_are_refused() {
    let text = template("2pc").replacen("send VOTE-REQ", "send VOTE-RQE", 1);
    let heard = lab(&["check", "-"], &text.replacen("goto WAIT", "goto WIAT", 1));
    assert_eq!((heard.status, heard.out.as_str()), (2, ""));
    assert_eq!(heard.err.lines().count(), 2, "{}", heard.err);
    assert!(heard.err.lines().all(|line| line.starts_with("coordinator: -:")), "{}", heard.err);
    assert!(heard.err.contains("VOTE-REQ") && heard.err.contains("WAIT"), "{}", heard.err);
    lab(&["check", "-", "--judge", "saga"], &template("2pc")).is_refused_with(&["role service"]);
    lab(&["check", "-", "--participants", "65"], &template("2pc")).is_refused_with(&["1 to 64"]);
    say(&["lab", "run", "missing.lab"]).is_refused("cannot find the file `missing.lab`.");
}

#[test]
fn lab_run_injects_faults_and_reports_the_source_lines_of_its_steps() {
    let crash = "just before C's 1st log write: crash C";
    let heard = lab(&["run", "-", "--with", crash, "--json"], &template("2pc"));
    assert_eq!((heard.status, heard.err.as_str()), (0, ""));
    let run = heard.json();
    assert_eq!(run["protocol"], "lab");
    assert_eq!(run["blocked"].as_array().map(Vec::len), Some(3), "{run}");
    assert!(run["story"][1]["line"].as_u64().is_some_and(|line| line > 1), "{run}");
    let holds = ["run", "-", "--votes", "yes,no", "--assert", "decided(abort) by p1"];
    assert_eq!(lab(&holds, &template("2pc")).status, 0);
    lab(&["run", "-", "--with", "explode C"], &template("2pc"))
        .is_refused_with(&["cannot read `explode C`"]);
}

#[test]
fn run_and_export_accept_a_lab_file_as_a_scenario() {
    let path = path("scenario.lab");
    fs::write(&path, template("2pc-pa")).expect("it can be written");
    let name = path.to_str().expect("it is UTF-8");
    let run = say(&["run", name, "--json"]).json();
    assert_eq!(run["decisions"]["C"], "commit");
    let diagram = say(&["export", name, "--format", "mermaid"]);
    assert!(diagram.out.contains("VOTE-REQ"), "{}", diagram.err);
    let module = say(&["export", name, "--format", "tla"]);
    assert!(module.out.contains(" MODULE TwoPhaseCommitPresumedAbort "), "{}", module.err);
    assert!(module.out.contains("\n    N = 3\n    Refusing = {}\n"), "{}", module.out);
    fs::remove_file(path).expect("it was written");
}

#[test]
fn lab_fmt_reformats_a_file_and_its_check_flag_detects_an_unformatted_file() {
    let path = path("style.lab");
    let name = path.to_str().expect("it is UTF-8");
    let neat = template("2pc");
    fs::write(&path, neat.replace("  var yes = {}", "var   yes={}")).expect("it can be written");
    let heard = say(&["lab", "fmt", name, "--check"]);
    assert_eq!((heard.status, heard.out.as_str()), (1, ""));
    assert!(heard.err.ends_with("is not formatted.\n"), "{}", heard.err);
    assert_eq!(say(&["lab", "fmt", name]).status, 0);
    assert_eq!(fs::read_to_string(&path).expect("it is there"), neat);
    assert_eq!(say(&["lab", "fmt", name, "--check"]).status, 0);
    assert_eq!(lab(&["fmt", "-"], &neat).out, neat);
    fs::remove_file(path).expect("it was written");
}

#[test]
fn lab_new_lists_the_templates_and_never_overwrites_a_file() {
    let list = say(&["lab", "new"]).out;
    assert!(list.lines().any(|line| line.starts_with("2pc-pa ")), "{list}");
    say(&["lab", "new", "9pc"]).is_refused_with(&["unknown template `9pc`", "2pc-pa"]);
    let path = path("new.lab");
    let name = path.to_str().expect("it is UTF-8");
    assert_eq!(say(&["lab", "new", "2pc", "--output", name]).status, 0);
    assert_eq!(fs::read_to_string(&path).expect("it is there"), template("2pc"));
    say(&["lab", "new", "3pc", "--output", name]).is_refused_with(&["cannot write"]);
    fs::remove_file(path).expect("it was written");
}

#[test]
fn lab_writes_reports_which_forced_writes_are_needed_and_which_are_not() {
    let budget = ["writes", "-", "--participants", "1"];
    let heard = lab(&budget, &template("2pc"));
    assert_eq!((heard.status, heard.err.as_str()), (0, ""));
    let line = |write: &str| {
        let line = heard.out.lines().find(|line| line.contains(write));
        line.unwrap_or_else(|| panic!("{write} is not in {}", heard.out))
    };
    assert!(
        line("force prepare")
            .contains("Needed with at most 1 crash and 1 recovery: if this write uses `append`, "),
        "{}",
        heard.out
    );
    assert!(line("force abort").contains("Not needed with at most 1 crash and 1 recovery: "));

    let writes = lab(&[&budget[..], &["--json"]].concat(), &template("2pc")).json();
    let writes = writes["writes"].as_array().expect("they are listed").clone();
    let prepare = writes.iter().find(|write| write["write"] == "force prepare").expect("it is one");
    assert_eq!((&prepare["need"], &prepare["property"]), (&"needed".into(), &"AC1".into()));
    let run = say(&["run", prepare["link"].as_str().expect("it fits into a link"), "--json"]);
    assert_eq!(run.status, 1, "the link plays the program without the write: {}", run.err);

    lab(&budget, &hasty()).is_refused_with(&["already violates a property"]);
}

#[test]
fn lab_writes_states_the_fault_bounds_of_each_result() {
    let args = ["writes", "-", "--votes", "yes", "--crashes", "2", "--recoveries", "1", "--json"];
    let report = lab(&args, &template("3pc")).json();
    for write in report["writes"].as_array().expect("they are listed") {
        let sentence = write["sentence"].to_string();
        assert!(sentence.contains("with at most 2 crashes and 1 recovery"), "{sentence}");
    }
    assert!(report["covered"].to_string().contains("try more crashes"), "{report}");
}

#[test]
fn coverage_lists_the_handlers_that_no_schedule_executes() {
    let check = |faults: &[&str]| {
        let args = ["check", "-", "--participants", "1", "--coverage", "--json"];
        lab(&[&args, faults].concat(), &template("2pc")).json()["unreached"].clone()
    };
    let unreached = |faults: &[&str]| -> Vec<String> {
        let listed = check(faults);
        let listed = listed.as_array().expect("every schedule was searched").iter();
        listed.map(|it| it["text"].as_str().unwrap_or_default().to_owned()).collect()
    };
    let restart = "on boot when log has commit".to_owned();
    let without_faults = unreached(&["--crashes", "0"]);
    assert!(without_faults.contains(&restart));
    assert!(!unreached(&[]).contains(&restart));
    let with_a_crash = unreached(&["--crashes", "1", "--recoveries", "1"]);
    assert!(!with_a_crash.contains(&restart), "{with_a_crash:?}");
    // A NO is among the votes that are searched.
    assert!(!without_faults.iter().any(|text| text.starts_with("on prepare no")));
    let found = lab(&["check", "-", "--coverage", "--crashes", "1", "--recoveries", "1"], &hasty());
    assert!(
        found.out.contains("available only when every schedule has been searched.\n"),
        "{}",
        found.out
    );
}
