//! An error in a program's `awaits` method is reported only while the timer in question is running.

use coordinator_program::{Language, Task};

use super::{Project, edited};

const SEARCH: &str = "check --participants 2 --losses 1 --json";
const WHY: &str = "The timer `reply` is running, so `awaits` was called: ";
/// The body of `awaits` in the Python answer of task 11.
const AWAITS: &str = "return [self.services[self.step]]";

fn saga(name: &str, language: Language, edits: &[(&str, &str)]) -> Project {
    let answer = Task::numbered(11).unwrap().answer(language);
    Project::new(&format!("awaits-{name}"), language, &edited(answer, edits))
}

#[test]
fn an_exception_in_awaits_is_ignored_while_its_timer_is_stopped() {
    // The text of the Python exception differs between the two instances of the program.
    let python = format!("assert self.state in COMMANDS, (object(), hash('a')); {AWAITS}");
    let javascript = "[this.services[this.state.endsWith('TING') ? this.step : 9]]";
    for (language, edit) in [
        (Language::Python, (AWAITS, python.as_str())),
        (Language::JavaScript, ("[this.services[this.step]]", javascript)),
    ] {
        let expected = saga("plain", language, &[]).run(SEARCH).exits(0).json();
        let report = saga("stopped", language, &[edit]).run(SEARCH).exits(0).json();
        for count in ["states", "transitions"] {
            assert_eq!(report[count], expected[count], "{count}");
        }
    }
}

#[test]
fn an_exception_in_awaits_is_reported_if_an_earlier_handler_left_its_timer_running() {
    let edits = [("self.disarm(\"reply\")", "self.step = 9")];
    let project = saga("left-running", Language::Python, &edits);
    let expected = format!("line {}. {WHY}IndexError", project.line(AWAITS));
    for command in ["run", "check", "check --no-reduction"] {
        let out = project.run(command).exits(1).out;
        assert!(out.contains(&expected), "{command}: {out}");
    }

    let report = project.run("check --task 11 --json").exits(1).json();
    let what = report["task"]["broken_rule"]["what"].as_str().unwrap();
    let place = format!("The error came from line {}.", project.line(AWAITS));
    assert!(what.contains(&format!("{WHY}IndexError")) && what.contains(&place), "{what}");
}

#[test]
fn an_awaits_result_that_is_not_a_process_name_is_reported() {
    let edits = [("[this.services[this.step]]", "[this.services[9]]")];
    let out = saga("no-process", Language::JavaScript, &edits).run("run").exits(1).out;
    assert!(out.contains(WHY) && out.contains("which is not the name of a process"), "{out}");
}

#[test]
fn task_rules_fail_on_an_exception_in_awaits_only_while_its_timer_is_running() {
    let failing = |condition: &str| {
        let body = format!("assert not ({condition}); {AWAITS}");
        super::rules::check_rules(&saga("rules", Language::Python, &[(AWAITS, &body)]), 11)
    };
    failing("self.state not in COMMANDS").exits(0);

    let report = failing("self.state == 'COMPENSATING'").exits(1).json();
    let reaction = report["task"]["broken_rule"]["what"].as_str().unwrap();
    assert!(reaction.contains(WHY), "{reaction}");
}
