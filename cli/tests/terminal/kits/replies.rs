//! Saving state, ordering effects and reporting mistakes in the Python and JavaScript kits.

use std::{fs, process::Command};

use serde_json::{Value, json};

use super::{Project, pipe};
use crate::heard::say;

/// A program with the placeholders `BOOT`, on line 7, and `START`, on line 9.
const PYTHON: &str = r#"from coordinator import Process, serve
print("printed before serve")
class Participant(Process):
    states = {"A": "undecided"}
    timers = {}
    def on_boot(self, log):
        BOOT
    def on_start(self):
        START
serve(Participant, name="Test", judge="commit", messages={"M": "voting"}, records={})
"#;

/// The same program, with the same line numbers.
const JAVASCRIPT: &str = "import { deepStrictEqual } from 'node:assert';
import { Process, serve } from './coordinator.mjs';
class Participant extends Process {
  static states = { A: 'undecided' };
  static timers = {};
  onBoot(log) {
    BOOT }
  onStart() {
    START }
}
console.info('printed before serve');
serve([Participant], { name: 'Test', judge: 'commit', messages: { M: 'voting' }, records: {} });
";

fn write(project: &Project, edits: &[(&str, &str)]) -> Vec<String> {
    let source = if project.language == "python" { PYTHON } else { JAVASCRIPT };
    let edited = edits.iter().fold(source.to_owned(), |text, (old, new)| text.replace(old, new));
    fs::write(project.main(), edited).unwrap();
    project.build()
}

/// Returns the reply to `start`, in the state after `boot`, or the reply to `boot` if it fails.
fn boot_and_start(project: &Project, boot: &str, start: &str) -> Value {
    let command = write(project, &[("BOOT", boot), ("START", start)]);
    let reply = |state: &Value, input: Value| {
        let request = json!({
            "id": 1, "node": "p1", "role": "participant", "state": state, "input": input,
            "nodes": { "participant": ["p1", "p2", "p3"] },
        });
        let output = pipe(Command::new(&command[0]).arg(&command[1]), &format!("{request}\n"));
        let printed = String::from_utf8_lossy(&output.stderr);
        assert!(printed.starts_with("printed before"), "{printed}");
        serde_json::from_slice::<Value>(&output.stdout).unwrap()
    };
    let booted = reply(&Value::Null, json!({ "boot": [] }));
    booted.get("state").map_or_else(|| booted.clone(), |it| reply(it, json!({ "start": true })))
}

#[test]
#[ignore = "long: `cargo xtask test` runs it"]
fn values_survive_between_handlers() {
    let python = r#"[None, True, -3, "é\n", (1, [2]), {(1, "a")}, {2: {10}, 10: ()}, {frozenset([1]): 0}, {"$set": [1]}]"#;
    let javascript = "[null, true, -3, 'é\\n', new Set([[1]]), new Map([[2, new Set([10])], ['2', {}]]), { $set: [1] }]";
    let cases = [
        ("python", format!("self.x = {python}"), format!("assert repr(self.x) == repr({python})")),
        (
            "javascript",
            format!("this.x = {javascript}"),
            format!("deepStrictEqual(this.x, {javascript})"),
        ),
    ];
    for (language, boot, start) in cases {
        let reply = boot_and_start(&Project::new(language, "values"), &boot, &start);
        assert_eq!(reply["is"], "A", "{reply}");
    }
}

#[test]
#[ignore = "long: `cargo xtask test` runs it"]
fn sending_sorts_a_set_and_copies_the_body() {
    let cases = [
        ("python", "self.x = [1]", "self.send({'p3', 'p1', 'p2'}, 'M', x=self.x); self.x.clear()"),
        (
            "javascript",
            "this.x = [1]",
            "this.send(new Set(['p3', 'p1', 'p2']), 'M', { x: this.x }); this.x.pop()",
        ),
    ];
    let sent = ["p1", "p2", "p3"]
        .map(|dest| json!({ "dest": dest, "body": { "type": "M", "x": [1] }, "line": 9 }));
    let state = json!({ "state": "A", "x": [] });
    let expected =
        json!({ "id": 1, "is": "A", "state": state, "awaits": {}, "do": sent, "line": 8 });
    for (language, boot, start) in cases {
        assert_eq!(boot_and_start(&Project::new(language, "send"), boot, start), expected);
    }
}

#[test]
#[ignore = "long: `cargo xtask test` runs it"]
fn mistakes_in_a_handler_are_named_with_their_line() {
    let cases = [
        ("python", "self.x = {'a': 0.5}", "self.x holds a value of type float", 6),
        ("python", "self.x = object()", "self.x holds a value of type object", 6),
        ("python", "self.x = []; self.x.append(self.x)", "self.x contains itself", 6),
        ("python", "self.force('r', n=0.5)", "the field 'n' of r holds", 7),
        ("python", "self.participants = []", "self.participants is read-only", 7),
        ("python", "self.arm('t')", "add it to Participant.timers", 7),
        ("python", "self.send(self.coordinator, 'M')", "has no coordinator", 7),
        ("python", "raise SystemExit", "SystemExit", 7),
        ("javascript", "this.x = { a: 0.5 }", "this.x holds 0.5", 6),
        ("javascript", "this.x = new Date()", "this.x holds a value of type Date", 6),
        ("javascript", "this.x = []; this.x.push(this.x)", "this.x contains itself", 6),
        ("javascript", "this.force('r', { n: NaN })", "the field 'n' of r holds NaN", 7),
        ("javascript", "this.participants = []", "this.participants is read-only", 7),
        ("javascript", "this.arm('t')", "add it to Participant.timers", 7),
        ("javascript", "this.send(this.coordinator, 'M')", "has no coordinator", 7),
        ("javascript", "throw 'text'", "text", 6),
    ];
    for (language, boot, message, line) in cases {
        let reply = boot_and_start(&Project::new(language, "mistakes"), boot, "0");
        assert!(reply["error"].as_str().is_some_and(|it| it.contains(message)), "{boot}: {reply}");
        assert_eq!(reply["line"], line, "{boot}");
    }
}

#[test]
#[ignore = "long: `cargo xtask test` runs it"]
fn mistakes_in_a_class_stop_the_program() {
    let cases = [
        ("python", "timers = {'t': 1}", "Participant has timers but no awaits"),
        ("python", "__slots__ = ('x',)", "Participant has __slots__"),
        ("javascript", "timers = { t: 1 }", "Participant has timers but no awaits"),
        ("javascript", "timers = {}; #x = 0", "Participant has the private field #x"),
    ];
    for (language, declaration, message) in cases {
        let command = write(&Project::new(language, "class"), &[("timers = {}", declaration)]);
        let heard = say(&["program", "run", "--", &command[0], &command[1]]).exits(2);
        assert!(heard.err.contains(message), "{}", heard.err);
    }
}
