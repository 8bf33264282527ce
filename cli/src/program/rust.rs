//! The parts of a task that are particular to Rust: its crate, its API reference and its wording.

use coordinator_program::{Task, TaskReport};

/// The oldest Rust that a task's crate supports. The tests build it only with the workspace's compiler.
pub(super) const VERSION: &str = env!("CARGO_PKG_RUST_VERSION");

/// The sections of the API reference. Each starts with a comment that lists its tasks.
const API: &str = include_str!("rust/api.md");

/// The Python that the specifications and hints quote, and its equivalent in the Rust starters.
/// The replacements apply in this order.
const SPELLINGS: [(&str, &str); 12] = [
    ("The supplied base class `Storage`", "The supplied field `storage`"),
    (
        "gives each service its `step`, and its neighbours `previous` and `next`",
        "has `own_step` for a service's `step`, and `previous` and `next` for its neighbours",
    ),
    ("`perform(\"step\", step)`", "`cx.perform(Work::Step(step))`"),
    ("`perform(\"compensate\", step)`", "`cx.perform(Work::Compensate(step))`"),
    ("`force(\"commit\")`", "`cx.force(Record::Commit)`"),
    ("`force(\"prepare\")`", "`cx.force(Record::Prepare)`"),
    (
        "such as `{\"p1\": {\"ballot\": 0, \"vote\": \"prepared\"}}`",
        "which maps each participant to its vote and that vote's ballot",
    ),
    (
        "such as `{\"p1\": \"prepared\", \"p2\": \"aborted\"}`",
        "which maps participants to `Vote::Prepared` or `Vote::Aborted`",
    ),
    (
        "`{\"ballot\": 0, \"vote\": \"prepared\"}`",
        "`Some(Accepted { ballot: 0, vote: Vote::Prepared })`",
    ),
    ("`\"aborted\"`", "`Vote::Aborted`"),
    ("`states` and `state`", "the state"),
    ("`states`", "`states!`"),
];

/// Returns the files that a task's crate has besides its sources and its README.
pub(super) fn crate_files(task: &Task) -> [(String, String); 3] {
    let files = [
        ("Cargo.toml", include_str!("rust/Cargo.toml.txt")),
        ("rustfmt.toml", "use_small_heuristics = \"Max\"\n"),
        ("tests/grade.rs", include_str!("rust/grade.rs.txt")),
    ];
    let number = task.number.to_string();
    files.map(|(name, text)| {
        (name.into(), text.replace("{number}", &number).replace("{rust}", VERSION))
    })
}

/// Returns the specification of a task of the course, with the API reference for Rust.
pub(super) fn specification(task: &Task) -> String {
    let rules = task.specification.split("\n## ").next().unwrap_or_default();

    let number = task.number.to_string();
    let sections = API.split("<!-- tasks: ").filter_map(|section| section.split_once(" -->\n"));
    let is_own = |tasks: &str| tasks.split(' ').any(|it| it == "all" || it == number);
    let api: String = sections.filter(|(tasks, _)| is_own(tasks)).map(|(_, text)| text).collect();
    let api = api.replace("{earlier}", &task.continues.unwrap_or_default().to_string());

    format!("{}\n\n## API reference\n\n{api}", respelled(rules.trim()))
}

/// Rewrites the lines, sentences and hints of a report for a program that uses the kit's enums.
pub(super) fn respell(report: &mut TaskReport, source: &str) {
    if source.contains("coordinator::typed") {
        report.respell(respelled);
    }
}

fn respelled(text: &str) -> String {
    SPELLINGS.iter().fold(text.into(), |text, (python, rust)| text.replace(python, rust))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn no_python_is_left_in_a_specification_or_a_hint() {
        for task in Task::all() {
            let specification = specification(task);
            let (rules, _) = specification.split_once("## API reference").unwrap();
            let hints = task.hints.iter().flat_map(|hint| [&hint.nudge, &hint.point, &hint.act]);
            let texts = hints.flatten().map(|hint| respelled(hint)).chain([rules.into()]);

            for text in texts {
                let words = ["self.", "Python", "JavaScript", "attribute", " class", "\"", "=True"];
                let word = words.into_iter().find(|word| text.contains(word));
                assert_eq!(word, None, "add to `SPELLINGS` for task {}: {text}", task.number);
            }
        }
    }

    #[test]
    fn only_the_hints_of_the_course_are_rewritten() {
        let own = "Log the field `states` before `force(\"commit\")`.";
        let hints = Task::all().iter().flat_map(|task| &task.hints);
        let copied =
            hints.filter_map(|hint| hint.act.as_deref()).find(|act| act.contains("`force("));
        let check = serde_json::json!({
            "name": "c", "say": "", "baseline": false, "result": "failed",
            "hints": [{ "when": "c", "nudge": own, "act": copied }],
        });
        let report =
            serde_json::json!({ "number": 2, "passed": false, "bounds": "", "checks": [check] });
        let mut report: TaskReport = serde_json::from_value(report).unwrap();

        respell(&mut report, "use coordinator::typed::*;");

        let hint = &report.outcome.checks[0].hints[0];
        assert_eq!(hint.nudge.as_deref(), Some(own));
        assert!(hint.act.as_ref().unwrap().contains("`cx.force(Record::"), "{hint:?}");
    }

    #[test]
    fn the_api_reference_cites_only_variants_that_the_starter_has() {
        for task in Task::all() {
            let (text, starter) =
                (specification(task), task.starter(coordinator_program::Language::Rust));
            let cited = ["Message::", "Record::"].into_iter().flat_map(|it| text.split(it).skip(1));
            for name in cited.filter_map(|rest| rest.split(|it: char| !it.is_alphanumeric()).next())
            {
                assert!(
                    starter.contains(&format!(" {name} ")),
                    "task {} lacks {name}",
                    task.number
                );
            }
        }
    }

    #[test]
    fn exactly_the_tasks_that_continue_another_say_how() {
        for task in Task::all() {
            let text = specification(task);
            let copied = text.split("cp ../task").nth(1).and_then(|rest| rest.split('/').next());
            assert_eq!(copied, task.continues.map(|it| it.to_string()).as_deref());
            assert!(!text.trim_end().ends_with("```"), "task {} lacks its changes", task.number);
        }
    }
}
