//! Repeated log records: full logs, compacted logs, and the declaration that repeats are ignored.

use coordinator_engine::{explore::Method, scenario::Draft};
use coordinator_explain::{job::Job, report::SearchResult};
use coordinator_lab as lab;
use coordinator_program::{Error, Session, Source, Transport};
use serde_json::{Value, json};

use super::{
    Project,
    minimal_kit::{SAGA, bound},
};
use crate::heard::say;

const FULL: Option<&str> = Some("full");
const IGNORES: Option<&str> = Some("ignores-repeats");

/// A process that logs the same record on every timeout, until its work ends.
const RETRYING: &str = r#"
from coordinator import Process, serve

class Participant(Process):
    states = {"WAITING": "undecided"}
    timers = {"retry": 1}

    def on_boot(self, log):
        if log:
            pass

    def on_start(self):
        self.force("begin")
        self.perform("prepare")
        self.arm("retry")

    def on_timeout(self, timer, again):
        self.force("attempt")
        self.arm("retry")

    def on_finished(self, work, outcome, step):
        self.disarm("retry")

    def awaits(self, timer):
        return []

serve(Participant, name="Retrying", judge="commit", messages={}, records={"begin": "begin", "attempt": "progress"})
"#;
const CRASH: &str =
    "check --participants 1 --goal safety --timing async --total-failure --json --crashes 1";
const RESTART: &str = "check --participants 1 --goal safety --timing async --total-failure --json --crashes 1 --recoveries 1";
const UNBOUNDED: &str = "check --participants 1 --unbounded --json";

fn retrying(name: &str, log: Option<&str>, at_boot: &str) -> Project {
    Project::minimal(&format!("log-{name}"), log, RETRYING, &[("pass", at_boot)])
}

/// An orchestrator that skips a compensation after a restart if it has retried it twice.
const SKIPS_AFTER_TWO_RETRIES: [(&str, &str); 4] = [
    (
        "        if not log:\n",
        "        self.tries = 0\n        attempts = sum(r['type'] == 'retry' for r in log)\n        \
         log = [r for r in log if r['type'] != 'retry']\n        if not log:\n",
    ),
    (
        "        elif last[\"type\"] == \"compensating\":\n",
        "        elif last['type'] == 'compensating' and attempts >= 2:\n            \
         self.compensate(last['step'] - 1)\n        elif last['type'] == 'compensating':\n",
    ),
    (
        "            self.resend(self.services[self.step], COMMANDS",
        "            if self.state == 'COMPENSATING' and self.tries < 2:\n                self.tries += 1\n                \
         self.force('retry')\n            self.resend(self.services[self.step], COMMANDS",
    ),
    ("    records={\n", "    records={\n        'retry': 'progress',\n"),
];

#[test]
fn a_saga_bug_that_depends_on_the_number_of_retry_records_does_not_pass_unbounded() {
    let check = |name, log| {
        Project::minimal(name, log, SAGA, &SKIPS_AFTER_TWO_RETRIES)
            .run("check --participants 2 --unbounded --json")
    };
    check("log-saga-full", FULL).finds("S1");
    check("log-saga-declared", IGNORES).is_refused_with(&[
        "ignores repeated log records",
        "retry × 2]",
        "(line ",
    ]);
}

#[test]
fn a_saga_that_counts_its_log_records_passes_with_full_logs_which_are_the_default() {
    let counts = [
        ("self.command(\"EXECUTING\", last[\"step\"])", "self.command('EXECUTING', len(log) - 1)"),
        ("self.force(\"executing\", step=step)", "self.force('executing')"),
    ];
    let check = "check --participants 2 --crashes 1 --recoveries 1 --losses 1 --work-failures 0 --votes yes,yes --json";
    let heard = Project::minimal("log-steps", FULL, SAGA, &counts).run(check).exits(0);
    assert_eq!(bound(&heard, "Logs"), "");
    Project::minimal("log-steps-default", None, SAGA, &counts).run(check).exits(0);
}

#[test]
fn a_run_and_its_replay_restart_with_a_full_log_by_default() {
    let faults = [
        "--with",
        "work-ticks: 590",
        "--with",
        "just after p1's 8th log write: crash p1",
        "--with",
        "just after p1's 1st crash: recover p1",
    ];
    for (name, log) in [("run-full", FULL), ("run-default", None)] {
        let project = retrying(name, log, "assert len(log) != 8");
        let run =
            project.run_with(&[&["run", "--participants", "1", "--json"], &faults[..]].concat());
        let replay = say(&["run", run.json()["link"].as_str().unwrap(), "--json"]);
        for heard in [run, replay] {
            assert_eq!(heard.property("RUNS")["ruling"], "violated", "{name}");
        }
    }
}

#[test]
fn logging_a_record_on_every_retry_does_not_make_a_search_endless() {
    let project = retrying("endless", FULL, "pass");
    assert_eq!(bound(&project.run(CRASH).exits(0), "Logs"), "");
    let bound = bound(&project.run(RESTART).exits(0), "Logs");
    assert!(bound.starts_with("at most 5 copies of the record `attempt`"), "{bound}");
    let report = project.run(UNBOUNDED).exits(3).json();
    let sentence = report["sentence"].as_str().unwrap();
    assert!(sentence.contains("`attempt`") && sentence.contains("ignores-repeats"), "{sentence}");
}

#[test]
fn a_bug_within_the_limit_on_repeated_records_is_found_and_beyond_it_is_inconclusive() {
    retrying("four", FULL, "assert len(log) != 1 + 4").run(RESTART).finds("RUNS");
    for (name, condition) in [("seven", "len(log) != 1 + 7"), ("hundred", "len(log) < 100")] {
        let project = retrying(name, FULL, &format!("assert {condition}"));
        let report = project.run(RESTART).exits(3).json();
        assert_eq!(report["limit"], "copies");
        assert!(report["sentence"].as_str().unwrap().contains("`attempt`"), "{report}");
        project.run(CRASH).exits(0);
    }
}

#[test]
fn a_program_that_repeats_a_record_a_bounded_number_of_times_passes_an_unbounded_check() {
    let edits = [
        ("pass", "assert len(log) <= 3"),
        (
            "self.force(\"attempt\")\n        self.arm(\"retry\")",
            "self.force('attempt')\n        self.force('attempt')",
        ),
    ];
    let heard = Project::minimal("log-bounded", FULL, RETRYING, &edits).run(UNBOUNDED).exits(0);
    assert_eq!(bound(&heard, "Logs"), "");
}

#[test]
fn a_bug_that_needs_repeated_records_is_found_if_the_greeting_has_no_log() {
    retrying("default", None, "assert len(log) <= 2").run(RESTART).finds("RUNS");
}

#[test]
fn a_program_that_truthfully_declares_ignores_repeats_passes_an_unbounded_check() {
    let heard =
        retrying("declared", IGNORES, "self.last = log[-1]['type']").run(UNBOUNDED).exits(0);
    assert!(bound(&heard, "Logs").contains("tested, but not proved"));
}

#[test]
fn a_program_that_falsely_declares_ignores_repeats_is_refused() {
    for (name, value, longer) in [
        ("parity", "len(log) % 2", "[begin × 2"),
        ("first", "log[0]['type']", "[attempt, begin, attempt]"),
        ("equality", "len(log) == 9", "[begin × "),
        ("threshold", "len(log) > 100", "[begin × 256"),
    ] {
        let heard = retrying(name, IGNORES, &format!("self.seen = {value}")).run(RESTART);
        heard.is_refused_with(&["ignores repeated log records", longer, "the variable `seen`"]);
    }
    retrying("misspelt", Some("ful"), "pass")
        .run(RESTART)
        .is_refused_with(&["`log` is `ful`; expected one of full"]);
}

/// A process that logs each extra copy of a message, and counts those records when it restarts.
struct CountsDuplicates(&'static str);

impl Transport for CountsDuplicates {
    fn exchange(&mut self, line: &str) -> Result<String, Error> {
        let request: Value = serde_json::from_str(line).unwrap();
        let input = &request["input"];
        if input.is_null() {
            let greeting = json!({
                "wire": 1, "name": "Duplicates", "judge": "commit", "log": self.0,
                "roles": { "participant": { "WAITING": "undecided" } },
                "messages": { "PING": "request" }, "records": { "duplicate": "receipt" }
            });
            return Ok(greeting.to_string());
        }
        let (state, effect) = match input["boot"].as_array() {
            Some(log) => (json!({ "logged": log.len(), "pinged": false }), None),
            None if input["start"] == true => {
                let other = if request["node"] == "p1" { "p2" } else { "p1" };
                (
                    request["state"].clone(),
                    Some(json!({ "dest": other, "body": { "type": "PING" } })),
                )
            }
            None => {
                let record = (request["state"]["pinged"] == true)
                    .then(|| json!({ "force": { "type": "duplicate" } }));
                (json!({ "logged": 0, "pinged": true }), record)
            }
        };
        let reply = json!({ "id": request["id"], "is": "WAITING", "state": state, "awaits": {}, "do": effect.as_slice() });
        Ok(reply.to_string())
    }
}

#[test]
fn logs_that_occur_only_in_transition_tables_and_in_no_run_do_not_affect_the_verdict() {
    for log in ["full", "ignores-repeats"] {
        let session = Session::start(Box::new(CountsDuplicates(log)), Source::Omitted).unwrap();
        let scenario = Draft::of_program(session.program(), 2).build().unwrap();
        let settings = [("crashes", "1"), ("recoveries", "1"), ("goal", "safety")];
        let job = settings
            .iter()
            .fold(Job::check(scenario), |job, (name, it)| job.set(name, it).unwrap());
        let result =
            |method| job.clone().method(method).start().unwrap().finish().check.search.result;
        assert_eq!(result(Method::Reduced), SearchResult::None, "{log}");
        assert_eq!(session.program().log_bound().is_some(), log != "full");
        assert_eq!(result(Method::Monotonic), SearchResult::Limit, "{log}");
        assert_eq!(session.check(), Ok(()), "{log}");
    }
}

/// The search stores only the latest copy of each record of a Lab source, which is exact only while this holds.
#[test]
fn a_lab_source_cannot_tell_a_log_from_its_compacted_form() {
    let source = |handlers: &str| {
        format!(
            "lab 1\nprotocol \"Reader\"\njudge commit\nmessages {{ YES: vote yes }}\n\
             records {{\n a(n: number): progress\n b: progress\n}}\n\
             role participant {{\n states {{ WAITING: undecided }}\n var seen = 0\n{handlers}\n}}\n"
        )
    };
    let readers = "on boot when log ends with a(n) { seen = n + 1 }\non boot when log has a(n) { seen = n + 10 }\n\
                   on boot when log has b { seen = 100 }";
    let program = lab::Program::parse(&source(readers)).unwrap();
    let context = lab::Context::new(0).play(lab::Role::Participant, lab::Processes(1));
    let record = |kind: &u32| lab::Record {
        declaration: (*kind == 2).into(),
        arguments: (*kind < 2).then_some(lab::Value::Number(*kind)).into_iter().collect(),
    };
    let boot = |log: &[u32]| {
        program.boot(&context, &log.iter().map(record).collect::<Vec<_>>(), &mut lab::Outbox::new())
    };
    let mut distinct = Vec::new();
    for digits in 0..3_u32.pow(5) {
        let log = [1, 3, 9, 27, 81].map(|unit| digits / unit % 3);
        let last = (0..log.len()).filter(|place| !log[place + 1..].contains(&log[*place]));
        let node = boot(&log);
        assert_eq!(node, boot(&last.map(|place| log[place]).collect::<Vec<_>>()), "{log:?}");
        if !distinct.contains(&node) {
            distinct.push(node);
        }
    }
    assert_eq!(distinct.len(), 5, "each handler reads the log");
    for other in [
        "on boot { seen = count(log) }",
        "on boot { for r in log { seen += 1 } }",
        "on boot when log starts with b { }",
    ] {
        assert!(lab::Program::parse(&source(other)).is_err(), "{other}");
    }
}
