//! The last part of a grading report: the links to runs, the HTML report and the next task.

use std::fs;

use coordinator_program::{Language, Task};

use super::{Project, edited};
use crate::heard::{Heard, program, say};

fn answer(name: &str, task: u8, edits: &[(&str, &str)]) -> Project {
    let source = edited(Task::numbered(task).unwrap().answer(Language::Python), edits);
    Project::new(&format!("ending-{name}/task{task}"), Language::Python, &source)
}

/// Grades a program with `--report`, and returns the page.
pub(super) fn page(project: &Project, flags: &[&str], status: i32) -> String {
    let file = project.main.with_file_name("grade.html");
    let path = file.to_str().unwrap();
    let out = project.run_with(&[&["check", "--report", path], flags].concat()).exits(status).out;
    assert!(out.trim_end().ends_with(path) && !out.contains("Run: "), "{out}");
    fs::read_to_string(file).unwrap()
}

fn links(page: &str) -> Vec<&str> {
    page.split("<a href=\"").skip(1).filter_map(|rest| rest.split('"').next()).collect()
}

#[test]
fn the_html_report_shows_the_failing_run_and_escapes_the_text_of_the_program() {
    let starter = Task::numbered(1).unwrap().starter(Language::Python);
    let edit = ("pass  # Count the vote.", "raise ValueError('<b>&\u{202e}')  # </pre><b>");
    let project = Project::new("ending-escapes", Language::Python, &edited(starter, &[edit]));
    let page = page(&project, &["--task", "1", "--base-url", "https://example.org/"], 1);

    for part in ["<h1>Fail. Task 1", "<img ", "<dt>Step ", "&lt;b&gt;&amp;", "&lt;/pre&gt;"] {
        assert!(page.contains(part), "{part}");
    }
    assert!(!page.contains("<b>") && !page.contains('\u{202e}'));

    let [link] = links(&page)[..] else { panic!("a failure has one run") };
    assert!(link.starts_with("https://example.org/#/play/"));
    say(&["run", link]).exits(1);
}

#[test]
fn the_html_report_overwrites_only_html_files_and_a_write_error_keeps_the_grade() {
    let project = answer("files", 1, &[]);
    let report = |file: &str| project.run_with(&["check", "--task", "1", "--report", file]);
    let main = project.main.to_str().unwrap();
    report(main).is_refused_with(&["ends in .html"]);
    assert!(report(&format!("{main}/grade.html")).exits(0).err.contains("cannot write"));

    fs::write(project.main.with_file_name("grade.html"), "the previous grade").unwrap();
    assert_eq!(links(&page(&project, &["--task", "1"], 0)).len(), 1);
}

#[test]
fn a_grading_error_replaces_the_html_report_of_an_earlier_pass() {
    let project = answer("stale", 1, &[]);
    let passed = page(&project, &["--task", "1"], 0);
    assert!(passed.contains("<h1>Pass"));

    let file = project.main.with_file_name("grade.html");
    let source = fs::read_to_string(&project.main).unwrap();
    fs::write(project.main.with_file_name("broken.py"), source + "def (\n").unwrap();

    for (arguments, reason) in [
        ("--task 1 -- python3 broken.py", "exited with status 1"),
        ("--task 1 -- no-such-<b>", "no-such-&lt;b&gt;"),
        ("--task 99 -- python3 main.py", "99"),
        ("--task missing.toml -- python3 main.py", "missing.toml"),
        ("--task 1 python3 main.py", "must follow"),
        ("--task 1 --base-url nowhere -- python3 main.py", "not a valid URL"),
    ] {
        fs::write(&file, &passed).unwrap();
        let mut command = program();
        command.current_dir(file.parent().unwrap());
        command.args(["program", "check", "--report", "grade.html"]).args(arguments.split(' '));
        Heard::from(command.output().unwrap()).exits(2);

        let page = fs::read_to_string(&file).unwrap();
        assert!(page.contains("<h1>Error.") && page.contains(reason), "{arguments}: {page}");
    }
}

#[test]
fn the_previous_html_report_is_replaced_before_the_program_starts() {
    // An interrupted grader leaves the page that this program sees.
    let source = "import os, shutil
folder = os.path.dirname(__file__)
shutil.copy(os.path.join(folder, 'grade.html'), os.path.join(folder, 'seen.html'))";
    let project = Project::new("ending-interrupted", Language::Python, source);
    let file = project.main.with_file_name("grade.html");
    fs::write(&file, "<h1>Pass.</h1>").unwrap();

    project.run_with(&["check", "--task", "1", "--report", file.to_str().unwrap()]).exits(2);
    let seen = fs::read_to_string(file.with_file_name("seen.html")).unwrap();
    assert!(seen.contains("<h1>This check has not finished"), "{seen}");
}

#[test]
fn a_pass_prints_the_command_for_the_next_task_until_its_folder_exists() {
    super::folder("ending-next");
    let project = answer("next", 1, &[]);
    let run = |line: &str| {
        let mut command = program();
        command.current_dir(project.main.parent().unwrap()).args(line.split_whitespace().skip(1));
        Heard::from(command.output().unwrap()).exits(0).out
    };

    let check = "coordinator program check --task 1 --reply-timeout 120 -- python3 main.py";
    assert!(run(run(check).lines().last().unwrap()).contains("Wrote ../task2/main.py"));
    assert!(run(check).ends_with("You already have its folder, ../task2.\n"));
}

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn a_pass_of_tasks_7_to_9_links_to_example_runs_of_the_solution() {
    let project = answer("study", 7, &[]);
    let ending = |link| say(&["explain", link, "--json"]).json()["result"].clone();

    let unblocking = page(&project, &["--task", "7"], 0);
    let is_blocked = links(&unblocking).into_iter().map(|link| ending(link) == "blocked");
    assert!(is_blocked.eq([true, false]));

    let out = project.run("check --task 8").exits(0).out;
    let split = out.lines().find_map(|line| line.strip_prefix("Run: ")).unwrap();
    say(&["run", split]).exits(1);

    let costs = page(&project, &["--task", "9"], 0);
    let (runs, _) = costs.split_once("<details").unwrap();
    assert!(runs.contains("takes 12 messages") && runs.contains("takes 18 messages"));
}

#[test]
fn an_orchestrator_that_treats_a_done_reply_as_undone_fails_with_a_linked_run() {
    let edit = ("kind == \"UNDONE\"", "kind in (\"DONE\", \"UNDONE\")");
    let page = page(&answer("any-done", 13, &[edit]), &["--task", "13"], 1);
    assert!(page.contains("<h2>Broken rule") && links(&page).len() == 1);
}
