//! Saving state, ordering effects and reporting mistakes in the Python and JavaScript kits.

use std::{fs, process::Command};

use serde_json::{Value, json};

use super::{Instance, Project, pipe};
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
#[ignore = "long: `cargo xtask test --all` runs it"]
fn the_kits_preserve_the_values_of_variables_between_handlers() {
    let python = r#"[None, True, -3, "é\n", (1, [2]), {(1, "a")}, {2: {10}, 10: ()}, {frozenset([1]): 0}, {"$set": [1]}]"#;
    let javascript = "[null, true, -3, 'é\\n', new Set([[1]]), new Map([[2, new Set([10])], ['2', {}]]), { $set: [1] }]";
    let cases = [
        ("python", format!("self.x = {python}"), format!("assert repr(self.x) == repr({python})")),
        (
            "javascript",
            format!("this.x = {javascript}"),
            format!("deepStrictEqual(this.x, {javascript})"),
        ),
        (
            "javascript",
            "this.x = new Map([[{ n: 2 }, 0], [{ n: 1 }, 0]])".into(),
            "deepStrictEqual([...this.x.keys()].sort()[0].n, 2)".into(),
        ),
    ];
    for (language, boot, start) in cases {
        let reply = boot_and_start(&Project::new(language, "values"), &boot, &start);
        assert_eq!(reply["is"], "A", "{reply}");
    }
}

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn sending_to_a_set_sorts_the_recipients_and_copies_the_message_body() {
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
#[ignore = "long: `cargo xtask test --all` runs it"]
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
        ("python", "self.x = [-2**63 - 1]", "self.x holds an integer of over 64 bits", 6),
        ("python", r"self.x = {'\ud800': 0}", "self.x holds a lone surrogate", 6),
        ("python", "self.x = ((((((((0,),),),),),),),)", "self.x contains itself or is nested", 6),
        ("python", "yield", "on_boot is async or a generator", 6),
        ("python", "self.participants.remove('p1')", "self.participants is read-only", 7),
        ("python", "self.x = self.script['T1'].pop(0)", "self.script is read-only", 7),
        ("javascript", r"this.x = '\ud800'", "this.x holds a lone surrogate", 6),
        ("javascript", "this.x = { [Symbol('s')]: 1 }", "this.x has the property Symbol(s)", 6),
        ("javascript", "this.x = { get n() { return 1; } }", "this.x has the property n", 6),
        ("javascript", "this[Symbol('s')] = 1", "this has the property Symbol(s)", 6),
        ("javascript", "Object.defineProperty(this, 'n', { value: 1 })", "has the property n", 6),
        ("javascript", "this.participants.pop()", "this.participants is read-only", 7),
        ("javascript", "this.x = this.script.T1.shift()", "this.script is read-only", 7),
        ("javascript", "secrets.set(this, 1)", "secrets holds variables of a process", 7),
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
#[ignore = "long: `cargo xtask test --all` runs it"]
fn an_invalid_process_class_stops_the_program_with_an_error() {
    let cases = [
        ("python", "timers = {'t': 1}", "Participant has timers but no awaits"),
        ("python", "__slots__ = ('x',)", "Participant has __slots__"),
        ("javascript", "timers = { t: 1 }", "Participant has timers but no awaits"),
    ];
    for (language, declaration, message) in cases {
        let command = write(&Project::new(language, "class"), &[("timers = {}", declaration)]);
        let heard = say(&["program", "run", "--", &command[0], &command[1]]).exits(2);
        assert!(heard.err.contains(message), "{}", heard.err);
    }
}

/// Returns the first error among the replies to `boot`, `start` and a message, or else the last reply.
fn converse(language: &'static str, test: &str, edits: &[(&str, &str)]) -> Value {
    let silent = ["print(\"printed before serve\")", "console.info('printed before serve');"];
    let defaults = [("BOOT", "0"), ("START", "0"), (silent[0], ""), (silent[1], "")];
    let edits = [edits, &defaults].concat();
    let mut instance = Instance::start(&write(&Project::new(language, test), &edits));
    let message = json!({ "src": "p2", "body": { "type": "M" } });
    let mut reply = Value::Null;
    for input in [json!({ "boot": [] }), json!({ "start": true }), message] {
        if reply.get("error").is_none() {
            reply = instance.ask(&reply["state"], &input);
        }
    }
    reply
}

/// The line on which a test adds members to the class: line 5 in both programs.
const MEMBERS: &str = "timers = {}";

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn code_that_would_have_no_effect_is_named_with_its_line() {
    let sends = "timers = {'t': 1}\n    def awaits(self, timer): self.send('p1', 'M'); return []";
    let cases = [
        ("python", "def on_mesage(self, src, body): pass", "on_mesage is never called"),
        ("python", "def onMessage(self, src, body): pass", "rename it to on_message"),
        ("python", "def on_msg(self, src, body): pass", "rename it to on_message"),
        ("python", sends, "awaits must only return"),
        ("javascript", "timers = {}; onmessage() {}", "onmessage is never called"),
        ("javascript", "timers = {}; on_message() {}", "rename it to onMessage"),
        ("javascript", "onMessage() {}", "remove `static`"),
        ("javascript", "timers = {}; m() {} #x = 0; n() { this.#x++; }", "private field #x"),
        ("javascript", "#x = []; m() { Participant.#x.push(1); }", "private field #x"),
        ("javascript", "timers = { t: 1 }; awaits() { this.arm('t'); return []; }", "awaits must"),
    ];
    for (language, members, message) in cases {
        let reply = converse(language, "no-effect", &[(MEMBERS, members)]);
        let error = reply["error"].as_str().unwrap_or_default();
        assert!(error.contains(message), "{members}: {reply}");
        assert_eq!(reply["line"], 4 + members.lines().count(), "{members}");
    }
}

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn javascript_rejects_inherited_private_fields_and_shared_globals() {
    let base = "class Base extends Process { #n = 0; count() { this.#n += 1; } }
class Participant extends Base";
    let reply = converse("javascript", "hidden", &[("class Participant extends Process", base)]);
    assert_eq!(reply["line"], 3, "{reply}");
    assert!(reply["error"].as_str().unwrap().contains("Base has the private field #n"), "{reply}");

    for start in ["this.x.push(1); this.x = EMPTY", "if (this.x === EMPTY) this.x = []"] {
        let constant = ("import { deepStrictEqual } from 'node:assert';", "const EMPTY = [];");
        let edits = [constant, ("BOOT", "this.x = EMPTY;"), ("START", start)];
        let reply = converse("javascript", "hidden", &edits);
        let error = reply["error"].as_str().unwrap_or_default();
        assert!(error.contains("this.x shares an object with the global EMPTY"), "{reply}");
        assert_eq!(reply["line"], 7);
    }
}

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn valid_code_that_resembles_a_mistake_causes_no_kit_error_and_adds_no_saved_state() {
    let cases = [
        ("python", "def on_vote(self): pass", "0"),
        ("python", "def on_messages(self): pass", "self.on_messages()"),
        ("python", "def on_messages(self): pass", "getattr(self, 'on_' + 'messages')()"),
        ("python", "calls = 0", "Participant.calls += 1; print(end='' * Participant.calls)"),
        ("python", "TABLE = {'a': [0.5]}", "assert self.TABLE['a']"),
        ("python", MEMBERS, "others = self.participants; others.remove('p1')"),
        ("python", "clients = []", "self.clients.clear()"),
        ("javascript", MEMBERS, "this.participants.reverse().forEach(String)"),
        ("javascript", "timers = {}; onVote() {}", "0"),
        ("javascript", "timers = {}; onMessages() {}", "this.onMessages()"),
        ("javascript", "calls = 0;", "Participant.calls += 1;\n"),
        ("javascript", "timers = {}; #limit = 2; #f() { return this.#limit; }", "this.#f()"),
        ("javascript", MEMBERS, "const others = this.participants; others.pop()"),
    ];
    for (language, members, start) in cases {
        let reply = converse(language, "harmless", &[(MEMBERS, members), ("START", start)]);
        assert_eq!(reply["state"], json!({ "state": "A" }), "{members} {start}: {reply}");
    }
}

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn the_order_of_a_collection_is_saved_only_if_the_program_can_observe_it() {
    let cases = [
        ("python", "self.x = dict.fromkeys('KEYS')", "'a' in self.x and self.x['a']", false),
        ("python", "self.x = dict.fromkeys('KEYS')", "all(v for v in self.x.values())", false),
        ("python", "self.x = [dict.fromkeys('KEYS')]", "n = len(self.x[0])", false),
        ("python", "self.x = dict.fromkeys('KEYS')", "list(self.x)", true),
        ("python", "self.x = [dict.fromkeys('KEYS')]", "list(self.x[0])", true),
        ("python", "self.x = dict.fromkeys('KEYS')", "list(vars(self)['x'])", true),
        ("javascript", "this.x = new Set('KEYS')", "this.x.add('c'); this.x.has('a')", false),
        ("javascript", "this.x = new Set('KEYS')", "[...this.x].every((k) => k > 'a')", false),
        ("javascript", "this.x = new Set('KEYS')", "[...this.x][0]", true),
        ("javascript", "this.x = new Set('KEYS')", "const { x } = this", true),
    ];
    for (language, boot, start, is_observed) in cases {
        let [one, other] = ["ab", "ba"].map(|keys| {
            let edits = [("BOOT", boot), ("START", start), ("KEYS", keys)];
            let reply = converse(language, "order", &edits);
            assert_eq!(reply["is"], "A", "{reply}");
            super::canonical(&reply["state"])
        });
        assert_eq!(one != other, is_observed, "{start}: {one} and {other}");
    }
}

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn a_program_asks_for_full_logs_by_default() {
    for language in ["python", "javascript"] {
        let command = write(&Project::new(language, "log"), &[]);
        assert_eq!(Instance::start(&command).exchange(&json!({ "hello": 1 }))["log"], "full");
    }
}
