//! Faulty programs get a clear message, and never a pass, a hang or a leftover process.

use coordinator_program::Language;

use super::{CRASH, IMPORT, ON_START, ON_VOTE, Project, edited};
use crate::heard::say;

/// Creates the example with an extra statement in the coordinator's handler for votes.
fn on_vote(name: &str, preamble: &str, statement: &str) -> Project {
    let handler = format!("{ON_VOTE}            {statement}\n");
    Project::example(name, &[(ON_VOTE, &handler), (IMPORT, &format!("{IMPORT}{preamble}\n"))])
}

#[test]
fn an_exception_or_invalid_effect_is_a_counterexample_with_its_line() {
    for (statement, words) in [
        ("{}[src]", "KeyError: 'p"),
        ("self.send(\"p9\", \"ABORT\")", "There is no process `p9`; this run has C, p1 and p2."),
        ("self.send(src, \"THANKS\")", "The message type `THANKS` is not declared"),
        ("self.perform(\"step\", 0)", "Cannot perform `step`; expected `prepare`."),
    ] {
        let project = on_vote("exception", "", statement);
        let heard = project.run(&format!("{CRASH} --json"));
        let why = heard.property("RUNS")["why"].as_str().unwrap().to_owned();
        assert!(why.contains(&format!("at line {}. {words}", project.line(statement))), "{why}");
        heard.finds("RUNS");
    }
}

#[test]
fn a_syntax_error_is_shown_with_its_line() {
    let python = Project::example("syntax", &[(ON_START, "        self.state = = 1\n")]);
    let source =
        edited(Language::JavaScript.example(), &[("class Coordinator", "class class Coordinator")]);
    let javascript = Project::new("syntax-js", Language::JavaScript, &source);
    for (project, place) in [
        (&python, format!("main.py\", line {}", python.line("= = 1"))),
        (&javascript, format!("main.mjs:{}", javascript.line("class class"))),
    ] {
        let heard = project.run(CRASH).exits(2);
        assert!(heard.err.contains(&place), "{}", heard.err);
        assert!(
            heard.err.contains("exited with status 1 before it could send its greeting"),
            "{}",
            heard.err
        );
    }
}

#[test]
fn a_missing_interpreter_is_named() {
    say(&["program", "check", "--", "python-that-is-not-installed", "main.py"])
        .is_refused_with(&["Cannot find the command `python-that-is-not-installed`"]);
}

#[test]
fn a_program_that_exits_during_a_check_is_an_error_without_a_verdict() {
    on_vote("dies", "import os", "os._exit(7)")
        .run(CRASH)
        .is_refused_with(&["exited with status 7", "when C in WAIT received YES from p"]);
}

#[test]
fn a_failure_to_start_the_second_instance_of_a_program_is_reported() {
    let once = "import os\nassert os.environ['PYTHONHASHSEED'] == '1', 'the port is taken'";
    let heard = on_vote("second", once, "pass").run("run").exits(2);
    assert!(
        heard.err.contains("the port is taken") && heard.err.contains("started again"),
        "{}",
        heard.err
    );
}

#[test]
fn an_oversized_reply_gives_no_verdict() {
    on_vote("oversized", "", "self.junk = \"x\" * 5_000_000")
        .run(CRASH)
        .is_refused_with(&["limit of 64 KiB"]);
}

#[test]
fn a_nondeterministic_program_is_refused_without_a_verdict() {
    for (preamble, statement, words) in [
        (
            "import os\nos.seen = set()",
            "os.seen.add(src); self.yes |= os.seen",
            "When C in WAIT received",
        ),
        ("import os", "self.pid = os.getpid()", "the variable `pid` was"),
        ("", "[self.send(p, \"INQUIRY\") for p in {\"p1\", \"p2\", \"C\"} | self.yes]", "effect "),
    ] {
        for command in [CRASH, "run --participants 2"] {
            on_vote("hidden", preamble, statement)
                .run(command)
                .is_refused_with(&["not deterministic", words]);
        }
    }
}

#[test]
fn an_ever_growing_counter_is_inconclusive() {
    let field = "        self.yes: set[str] = set()\n";
    let retry = "            self.arm(\"acknowledgements\", again=True)\n";
    let edits = [
        (field, &*format!("{field}        self.retries = 0\n")),
        (retry, &format!("{retry}            self.retries += 1\n")),
    ];
    let heard = Project::example("counter", &edits).run(CRASH).exits(3);
    assert!(heard.err.contains("The variable `retries` of C has had"), "{}", heard.err);
    assert!(heard.out.starts_with("Inconclusive. "), "{}", heard.out);
}

#[cfg(unix)]
mod processes {
    use std::{
        io::{BufRead, BufReader, Read},
        process::{Command, Stdio},
    };

    use super::on_vote;
    use crate::heard::{program, say};

    /// A handler that starts another process, and never returns.
    const HANG: &str =
        "subprocess.Popen([\"sleep\", \"3000\"]); print(\"hanging\", flush=True); time.sleep(3000)";

    // Both descendants inherit standard error, so reading it to its end waits until they are gone.
    #[test]
    fn a_program_that_does_not_reply_in_time_is_killed_with_its_child_processes() {
        let project = on_vote("silent", "import subprocess, time", HANG);
        let arguments = ["program", "check", "--reply-timeout", "10", "--"];
        let heard = say(&[&arguments[..], &project.command()].concat()).exits(2);
        assert!(heard.err.contains("did not reply within 10 s"), "{}", heard.err);
        assert!(heard.err.contains("when C in WAIT received YES from p"), "{}", heard.err);
    }

    #[test]
    fn terminating_a_check_kills_the_program_and_its_child_processes() {
        let project = on_vote("interrupted", "import subprocess, time", HANG);
        let mut check = program();
        check.args(["program", "check", "--reply-timeout", "3000", "--"]).args(project.command());
        let mut check = check.stderr(Stdio::piped()).spawn().unwrap();
        let (mut errors, mut text) = (BufReader::new(check.stderr.take().unwrap()), String::new());
        errors.read_line(&mut text).unwrap();
        assert_eq!(text, "hanging\n");
        Command::new("sh").args(["-c", &format!("kill -TERM {}", check.id())]).status().unwrap();
        errors.read_to_string(&mut text).unwrap();
        assert_eq!(check.wait().unwrap().code(), None, "the signal ends the check");
    }
}
