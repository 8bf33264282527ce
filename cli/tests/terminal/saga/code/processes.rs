//! A faulty command of `saga check --exec` gives a clear message, and never a pass, a hang or a leftover process.

use std::{
    fs::{self, File},
    io::{BufRead, BufReader, Read},
    path::PathBuf,
    process::{Child, Command, Stdio},
};

use super::{failed, project, refund_then};
use crate::{
    heard::{Heard, program},
    saga::{assert_has, saga_in},
};

/// Starts a check of a shell script, in a folder with the recording of a sound saga. Standard input stays open.
fn start(test: &str, flags: &str, script: &str) -> (Child, PathBuf) {
    let folder = project(test, &refund_then(failed()));
    let status = Command::new("mkfifo").arg(folder.join("fifo")).status().unwrap();
    assert!(status.success());
    let mut check = program();
    check.current_dir(&folder).args(["saga", "check"]).args(flags.split_whitespace());
    check.args(["--exec", "--", "sh", "-c", script]);
    check.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::piped());
    (check.spawn().unwrap(), folder)
}

fn finish(mut check: Child) -> Heard {
    let _input = check.stdin.take();
    check.wait_with_output().unwrap().into()
}

fn check(test: &str, flags: &str, script: &str) -> Heard {
    finish(start(test, flags, script).0)
}

/// Checks a script that has started a descendant. `meanwhile` is called once that runs. Returns when it has ended.
fn with_descendant(test: &str, flags: &str, script: &str, meanwhile: fn(&Child)) -> Child {
    // The descendant inherits the named pipe, which therefore ends only with it.
    let descendant = "exec 3>fifo; sleep 3000 & echo started >&3";
    let script = format!("if [ $PYTHONHASHSEED = 1 ]; then {descendant}; fi; {script}");
    let (check, folder) = start(test, flags, &script);
    let mut fifo = BufReader::new(File::open(folder.join("fifo")).unwrap());
    let mut lines = String::new();
    fifo.read_line(&mut lines).unwrap();
    meanwhile(&check);
    fifo.read_to_string(&mut lines).unwrap();
    assert_eq!(lines, "started\n");
    check
}

fn kill(signal: &str, process: &str) {
    Command::new("sh").args(["-c", &format!("kill -{signal} {process}")]).status().unwrap();
}

#[test]
fn exec_runs_two_copies_of_the_command_concurrently_with_the_bounds_and_empty_input() {
    let script = "cat; bounds=$COORDINATOR_STEP_FAILURES$COORDINATOR_COMPENSATION_FAILURES; \
        [ $bounds = 23 ] || exit 9; \
        if [ $PYTHONHASHSEED = 1 ]; then cat recording >fifo; cat recording; else cat fifo; fi";
    check("together", "--step-failures 2 --compensation-failures 3", script).exits(0);
}

#[test]
fn a_checker_flag_placed_after_the_exec_command_gives_a_warning() {
    let folder = project("late-flag", &refund_then(failed()));
    let heard =
        saga_in(&folder, "check --exec -- sh -c 'cat recording' --step-failures=2").exits(0);
    assert_has(&heard.err, &["warning: --step-failures is passed to the command"]);
}

#[test]
fn saga_check_is_inconclusive_if_two_executions_print_different_recordings() {
    let script = r#"sed "s/\"line\":3/\"line\":$PYTHONHASHSEED/" recording"#;
    assert_has(&check("different", "", script).exits(3).out, &["not checked"]);
}

#[test]
fn a_failed_exec_command_is_reported_with_the_end_of_its_standard_error() {
    let script = r"cat recording; seq 100000 >&2; printf 'Key\033Error' >&2; exit 7";
    let heard = check("failure", "", script).exits(2);
    assert_has(&heard.err, &["\n100000\nKey\\u{1b}Error\ncoordinator: `sh -c", "with status 7"]);
    assert!(heard.err.len() < 5000 && heard.out.is_empty(), "{}", heard.err);
}

#[test]
fn an_exec_command_that_yields_no_usable_recording_is_refused_with_the_reason() {
    check("silent", "", "echo hello").is_refused_with(&["printed no recording", "`record()`"]);
    check("killed", "", "cat recording; kill -9 $$").is_refused_with(&["was stopped", "SIGKILL"]);
    check("endless", "", "exec cat /dev/zero 2>&-").is_refused_with(&["more than 64 MiB"]);
    check("second", "", "cat recording; [ $PYTHONHASHSEED = 1 ]")
        .is_refused_with(&["status 1", "only one of the two failed"]);
}

#[test]
fn child_processes_are_killed_when_the_exec_command_ends() {
    finish(with_descendant("ended", "", "cat recording", |_| ())).exits(0);
}

#[test]
fn child_processes_are_killed_when_the_exec_command_times_out() {
    finish(with_descendant("limit", "--exec-timeout 3", "cat recording; sleep 3000", |_| ()))
        .is_refused_with(&["did not end within 3 s", "--exec-timeout"]);
}

#[test]
fn child_processes_are_killed_when_saga_check_is_interrupted() {
    let interrupt = |check: &Child| kill("INT", &check.id().to_string());
    let mut check = with_descendant("interrupt", "", "sleep 3000", interrupt);
    assert_eq!(check.wait().unwrap().code(), None, "the signal ends the check");
}

#[test]
fn a_daemon_that_keeps_the_output_open_does_not_hold_up_the_check() {
    let daemon = "import subprocess; print(subprocess.Popen(['sleep', '3000'], stdout=2, \
        start_new_session=True).pid)";
    let script = format!("python3 -c \"{daemon}\" 2>&1 >>daemons; cat recording");
    let (check, folder) = start("daemon", "", &script);
    let heard = finish(check);
    let daemons = fs::read_to_string(folder.join("daemons")).unwrap();
    daemons.lines().for_each(|process| kill("KILL", process));
    assert_eq!(daemons.lines().count(), 2);
    heard.exits(0);
}
