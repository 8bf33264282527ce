//! Model answers, edited to use values that a kit could save wrongly, and the verdicts that they must get.

use std::fs;

use coordinator_program::{Language, Task};

use super::Project;
use crate::heard::{Heard, say};

/// Checks the model answer of task 1 after replacing the first occurrence of each text.
fn check(name: &str, language: Language, edits: &[(&str, &str)]) -> Heard {
    let project =
        Project::new(if language == Language::Python { "python" } else { "javascript" }, name);
    let answer = Task::numbered(1).unwrap().answer(language).to_owned();
    let source = edits.iter().fold(answer, |text, (old, new)| {
        assert!(text.contains(old), "the answer has no `{old}`");
        text.replacen(old, new, 1)
    });
    fs::write(project.main(), source).unwrap();
    let start = project.build();
    let flags = "program check --participants 2 --crashes 0 --reply-timeout 120 --json --";
    say(&flags.split(' ').chain(start.iter().map(String::as_str)).collect::<Vec<_>>())
}

const BOOT: &str = "        self.missing: set[str] = set()";
const ON_VOTE: &str = "        if kind == \"YES\" and self.state == \"WAIT\":\n";

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn the_python_kit_preserves_aliasing_so_a_bug_from_one_set_with_two_names_is_found() {
    let count = r#"        if kind in ("YES", "NO") and self.state == "WAIT":
            self.voted.add(src)
            if kind == "YES":
                self.yes.add(src)
            if self.voted == set(self.participants):
                self.decide("COMMIT" if self.yes == self.voted else "ABORT")
        elif False:
"#;
    for (sets, status) in
        [("self.yes = self.voted = set()", 1), ("self.yes, self.voted = set(), set()", 0)]
    {
        let boot = format!("        {sets}\n{BOOT}");
        check("two-names", Language::Python, &[(BOOT, &boot), (ON_VOTE, count)]).exits(status);
    }
}

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn a_python_solution_that_shares_a_set_with_a_dict_entry_passes() {
    let edits = [
        (BOOT, &*format!("        self.rounds = {{}}\n{BOOT}")),
        (
            "self.missing = set(self.participants)",
            "self.missing = self.rounds[state] = set(self.participants)",
        ),
        ("if not self.missing:", "if not self.rounds[\"WAIT\"]:"),
    ];
    check("shared-entry", Language::Python, &edits).exits(0);
}

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn a_javascript_solution_that_uses_an_array_with_named_properties_passes() {
    let edits = [
        ("missing = new Set();", "missing = new Set();\n  votes = [];"),
        ("this.missing.delete(src);", "this.votes[src] = type;"),
        ("this.missing.size === 0", "this.participants.every((p) => this.votes[p])"),
    ];
    check("named-properties", Language::JavaScript, &edits).exits(0);
}

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn an_integer_of_over_64_bits_is_an_error_that_names_its_variable() {
    let boot = format!("        self.v = 10**400\n{BOOT}");
    let heard = check("huge", Language::Python, &[(BOOT, &boot)]).exits(1);
    assert!(heard.out.contains("self.v holds an integer of over 64 bits"), "{}", heard.out);
}

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn a_python_program_may_omit_its_message_and_record_declarations() {
    let project = Project::new("python", "omitted");
    let source = r#"from coordinator import Process, serve
class Participant(Process):
    states = {"OUT": "not involved"}
serve(Participant, name="No log", judge="commit")
"#;
    fs::write(project.main(), source).unwrap();
    let start = project.build();
    let heard = say(&["program", "run", "--json", "--", &start[0], &start[1]]);
    assert_eq!(heard.json()["protocol"], "program", "{}", heard.err);
}

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn changing_a_global_variable_is_an_error_that_names_the_variable() {
    let vote = "SEEN.add(src); self.missing -= SEEN";
    let edits = [
        ("class Coordinator", "SEEN = set()\nclass Coordinator"),
        ("self.missing.discard(src)", vote),
    ];
    let heard = check("global", Language::Python, &edits).exits(2);
    assert!(heard.err.contains("changed the global SEEN"), "{}", heard.err);
}

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn the_javascript_kit_keeps_the_insertion_order_of_a_map_whose_first_key_is_read() {
    // A sorted map would always have p1 first, and the program would never throw.
    let vote = "this.votes.set(src, src); if (this.votes.get([...this.votes.keys()][0]) > src) throw new Error();";
    let edits = [
        ("missing = new Set();", "missing = new Set();\n  votes = new Map();"),
        ("this.missing.delete(src);", &format!("this.missing.delete(src); {vote}")),
    ];
    check("nested-use", Language::JavaScript, &edits).exits(1);
}

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn a_solution_with_class_level_constants_or_statistics_passes() {
    let edits = [
        ("missing = new Set();", "missing = new Set();\n  static #YES = ['YES'];"),
        ("type === 'YES' &&", "new Set(Coordinator.#YES).has(type) &&"),
    ];
    check("private-constant", Language::JavaScript, &edits).exits(0);

    let class = "class Coordinator(Process):\n";
    let tables = format!(
        "import collections, logging\n{class}    KINDS = collections.defaultdict(str)\n    stats = {{}}\n"
    );
    let count = format!(
        "        self.stats[kind] = self.stats.get(kind, 0) + 1\n        \
         logging.debug(self.stats, self.KINDS[kind])\n        assert self.KINDS[kind] == ''\n{ON_VOTE}"
    );
    let heard = check("statistics", Language::Python, &[(class, &tables), (ON_VOTE, &count)]);
    let plain = check("no-statistics", Language::Python, &[]).exits(0).json();
    assert_eq!(heard.exits(0).json()["states"], plain["states"]);
}
