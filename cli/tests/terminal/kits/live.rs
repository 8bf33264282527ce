//! Runs generated handlers on an object that stays in memory, and through a kit that saves and restores it, and
//! compares the results.
//!
//! `KIT_PROGRAMS=n` sets the number of programs for each language, and `KIT_PROGRAMS_FROM=n` the first seed.

use std::{fmt::Write, fs};

use serde_json::{Value, json};

use super::{Instance, Project};

const HANDLERS: usize = 5;
const MESSAGES: usize = 40;

/// The parts of a generated program. In a statement, `@D`, `@L` and `@S` stand for a dictionary, a list and a set,
/// `@d`, `@l` and `@s` for an attribute that holds one, and `k` is the message's key.
struct Grammar {
    language: &'static str,
    kit: &'static str,
    /// A kit that keeps its process in memory.
    live_kit: &'static str,
    /// A program with the placeholder `HANDLERS`.
    program: &'static str,
    /// A branch of the handler, with the placeholders `NUMBER` and `STATEMENTS`.
    branch: &'static str,
    places: [(&'static str, &'static [&'static str]); 6],
    changes: &'static [&'static str],
    /// Statements that pass something to `see`.
    observations: &'static [&'static str],
}

const PYTHON: Grammar = Grammar {
    language: "python",
    kit: "coordinator.py",
    live_kit: r#"import json, sys
class Process:
    def send(self, dest, type, **body):
        print(json.dumps({"state": {}, "do": [{"body": {"type": type, **body}}]}), flush=True)
def serve(role, **declarations):
    process = role()
    for line in sys.stdin:
        event = json.loads(line)["input"]
        if "boot" in event:
            process.on_boot([])
            print('{"state": {}}', flush=True)
        else:
            process.on_message(event["src"], event["body"])
        process.awaits("t")
"#,
    program: r#"from collections import Counter, OrderedDict, defaultdict, deque
from coordinator import Process, serve
GLOBAL = []
class Participant(Process):
    states = {"A": "undecided"}
    timers = {"t": 1}
    table, count, rows = {}, 0, [[]]
    def on_boot(self, log):
        self.a, self.b, self.c, self.nest = {}, {}, {}, {"y": {}, "x": {}}
        self.l, self.m, self.s, self.t, self.pair = [], [], set(), set(), ([], {})
        self.held, self.polls = GLOBAL, 0
    def awaits(self, timer):
        self.polls = (self.polls + 1) % 3
        return []
    def remember(self, key, memory=[]):
        memory.append(key)
        return memory[-3:]
    def on_message(self, src, body):
        k, seen = body["k"], []
        see = lambda value: seen.append(repr(value))
HANDLERS
        self.send(src, "M", seen=seen)
serve(Participant, name="Generated", judge="commit")
"#,
    branch: "        if body['n'] == NUMBER: STATEMENTS\n",
    places: [
        (
            "@D",
            &["@d", "@d", "@d", "self.nest['x']", "self.nest['y']", "self.pair[1]", "self.table"],
        ),
        ("@L", &["@l", "@l", "self.pair[0]", "Participant.rows[0]", "self.held"]),
        ("@S", &["@s"]),
        ("@d", &["self.a", "self.b", "self.c"]),
        ("@l", &["self.l", "self.m"]),
        ("@s", &["self.s", "self.t"]),
    ],
    changes: &[
        "@D[k] = body['n']",
        "@D[k] = len(@L)",
        "@D.setdefault(k, 0)",
        "@D.pop(k, None)",
        "@D.update({k: 1, 'a': 2})",
        "@D[len(@L) % 3] = 0",
        "@d = @D",
        "@d = dict(@D)",
        "@d = Counter(@D)",
        "@d = OrderedDict(@D)",
        "@d = defaultdict(int, @D)",
        "@l = deque(@L, 3)",
        "self.nest['x'] = @D",
        "@L.append(k)",
        "@l = @L",
        "@l = @l = body['items']",
        "self.pair = (@L, @D)",
        "@S.add(k)",
        "@s = @S",
        "@s = @s = set()",
        "Participant.count += 1",
    ],
    observations: &[
        "see(list(@D))",
        "see(@D)",
        "see(next(iter(@D.items()), None))",
        "see([value for value in @D.values()])",
        "see(max(@D, key=lambda key: 0, default=None))",
        "see(self.a and self.a.popitem())",
        "see([seen.append(str(key)) for key in @D] == [])",
        "see((k in @D, len(@D), @D.get(k), @D == @D))",
        "see((sorted(@D.values()), all(value > 0 for value in @D.values())))",
        "see((@D is @D, @L is @L, @S is @S))",
        "see((@L, sorted(@S), GLOBAL, self.polls))",
        "see((self.count, self.remember(k)))",
    ],
};

const JAVASCRIPT: Grammar = Grammar {
    language: "javascript",
    kit: "coordinator.mjs",
    live_kit: r"import { createInterface } from 'node:readline';
export class Process {
  send(dest, type, body) { console.info(JSON.stringify({ state: {}, do: [{ body: { type, ...body } }] })); }
}
export function serve([Role]) {
  const process = new Role();
  createInterface({ input: globalThis.process.stdin }).on('line', (line) => {
    const { input } = JSON.parse(line);
    if (input.boot) console.info(JSON.stringify({ state: {} }));
    else process.onMessage(input.src, input.body);
    process.awaits('t');
  });
}
",
    program: r"import { Process, serve } from './coordinator.mjs';
class Participant extends Process {
  static states = { A: 'undecided' };
  static timers = { t: 1 };
  static table = {};
  static rows = [[]];
  static count = 0;
  a = {}; b = {}; c = Object.create(null); nest = { y: {}, x: {} };
  l = []; m = []; s = new Set(); t = new Set(); map = new Map(); groups = {}; polls = 0; fixed = [];
  awaits() {
    this.polls = (this.polls + 1) % 3;
    return [];
  }
  onMessage(src, { n, k, items }) {
    const seen = [];
    const see = (...values) => seen.push(values.map(String).join('|'));
HANDLERS
    this.send(src, 'M', { seen });
  }
}
serve([Participant], { name: 'Generated', judge: 'commit' });
",
    branch: "    if (n === NUMBER) { STATEMENTS; }\n",
    places: [
        ("@D", &["@d", "@d", "@d", "this.nest.x", "this.nest['y']", "Participant.table", "this.m"]),
        ("@L", &["@l", "@l", "Participant.rows[0]"]),
        ("@S", &["@s"]),
        ("@d", &["this.a", "this.b", "this.c"]),
        ("@l", &["this.l", "this.m"]),
        ("@s", &["this.s", "this.t"]),
    ],
    changes: &[
        "@D[k] = n",
        "@D[k] = @L.length",
        "@D[k] = undefined",
        "delete @D[k]",
        "@d = @D",
        "@d = { ...@D }",
        "this.nest.x = @D",
        "@L.push(k)",
        "@L[n + 2] = k",
        "@l = @L",
        "@l = @l = items",
        "@S.add(k)",
        "(n > 1 ? @S : @S).add(k)",
        "@S.delete(k)",
        "@s = @S",
        "@s = new Set([{}, {}, k])",
        "this.map.set(k, n)",
        "this.map[k] = n",
        "(this.groups[n] ??= new Set()).add(k)",
        "this.fixed = Object[n > 1 ? 'freeze' : 'seal']([k])",
        "Participant.count += 1",
    ],
    observations: &[
        "see(Object.keys(@D))",
        "see(Object.values(@D))",
        "for (const key in @D) see(key)",
        "see(k in @D, @D[k], Object.keys(@D).sort(), 'toString' in @D)",
        "see([...@S])",
        "see([...@S.add(k)])",
        "[...@S].some((item) => see(item))",
        "see(@S.has(k), @S.size, [...@S].every((item) => item < k))",
        "see([...this.map], this.map[k])",
        "see(this.map.get(k), [...this.map.keys()].sort())",
        "see([...this.groups[0] ?? []], [...this.groups[1] ?? []])",
        "see(@D === @D, @L === @L, @S === @S)",
        "see(@L, 2 in @L, this.polls, Participant.count)",
        "see(Reflect.set(this.fixed, 0, n), Reflect.set(this.fixed, 1, n))",
    ],
};

/// A linear congruential generator, with Knuth's constants.
struct Random(u64);

impl Random {
    fn below(&mut self, limit: usize) -> usize {
        self.0 = self.0.wrapping_mul(6_364_136_223_846_793_005);
        self.0 = self.0.wrapping_add(1_442_695_040_888_963_407);
        usize::try_from(self.0 >> 33).unwrap() % limit
    }

    fn pick<'a>(&mut self, options: &[&'a str]) -> &'a str {
        options[self.below(options.len())]
    }
}

impl Grammar {
    /// Returns a program with few observations, so that the order of some variables is never used.
    fn generate(&self, random: &mut Random) -> String {
        let mut handlers = String::new();
        for number in 0..HANDLERS {
            let mut statements = [self.changes, self.changes, self.changes, self.observations]
                .map(|options| random.pick(options))
                .join("; ");
            for (placeholder, options) in self.places {
                while statements.contains(placeholder) {
                    statements = statements.replacen(placeholder, random.pick(options), 1);
                }
            }
            let branch = self.branch.replace("NUMBER", &number.to_string());
            write!(handlers, "{}", branch.replace("STATEMENTS", &statements)).unwrap();
        }
        self.program.replace("HANDLERS\n", &handlers)
    }

    fn compare(&self) {
        let setting =
            |name, default| std::env::var(name).map_or(default, |it| it.parse::<u64>().unwrap());
        let (first, count) = (setting("KIT_PROGRAMS_FROM", 0), setting("KIT_PROGRAMS", 30));
        let [saved, live] = ["saved", "live"].map(|name| Project::new(self.language, name));
        fs::write(live.folder.join(self.kit), self.live_kit).unwrap();
        for seed in first..first + count {
            let random = &mut Random(seed);
            let source = self.generate(random);
            let [mut saved, mut live] = [&saved, &live].map(|project| {
                fs::write(project.main(), &source).unwrap();
                Instance::start(&project.build())
            });
            let boot = json!({ "boot": [] });
            live.ask(&Value::Null, &boot);
            let mut states = vec![saved.ask(&Value::Null, &boot)["state"].take()];
            for step in 0..MESSAGES {
                // A search interleaves the requests of other runs.
                let other = states[random.below(states.len())].clone();
                saved.ask(&other, &message(random));
                let input = message(random);
                let mut reply = saved.ask(&states[step], &input);
                let expected = &live.ask(&Value::Null, &input)["do"][0]["body"];
                let place = format!("seed {seed}, message {step}: {input}\n{reply}\n{source}");
                assert_eq!(&reply["do"][0]["body"], expected, "{place}");
                states.push(reply["state"].take());
            }
        }
    }
}

fn message(random: &mut Random) -> Value {
    let (number, key) = (random.below(HANDLERS), random.pick(&["a", "b", "c", "d", "$e"]));
    json!({ "src": "p1", "body": { "type": "M", "n": number, "k": key, "items": [] } })
}

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn python_handlers_behave_the_same_with_restored_state_as_with_state_kept_in_memory() {
    PYTHON.compare();
}

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn javascript_handlers_behave_the_same_with_restored_state_as_with_state_kept_in_memory() {
    JAVASCRIPT.compare();
}
