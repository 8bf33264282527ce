//! Grading a model answer stays within a budget of requests, which, unlike time, is the same on
//! every machine.

use std::{
    io::{BufRead, BufReader, Write},
    process::{ChildStdin, ChildStdout, Command, Stdio},
    sync::{
        Arc,
        atomic::{AtomicUsize, Ordering},
    },
};

use coordinator_program::{Error, Job, Session, Source, Task, Transport};

use super::rules::solution;

/// The most requests and kilobytes of requests for each task, about a tenth above what it needs.
const BUDGETS: [(usize, usize); 15] = [
    (1_100, 210),   // task 1
    (1_100, 200),   // task 2
    (1_300, 260),   // task 3
    (150, 25),      // task 4
    (8_800, 3_600), // task 5
    (3_500, 780),   // task 6
    (3_500, 780),   // task 7
    (3_500, 780),   // task 8
    (3_500, 780),   // task 9
    (8_400, 3_300), // task 10
    (420, 77),      // task 11
    (510, 92),      // task 12
    (470, 88),      // task 13
    (240, 42),      // task 14
    (250, 46),      // task 15
];

struct Metered {
    input: ChildStdin,
    output: BufReader<ChildStdout>,
    bytes: Arc<AtomicUsize>,
}

impl Transport for Metered {
    fn exchange(&mut self, line: &str) -> Result<String, Error> {
        self.bytes.fetch_add(line.len(), Ordering::Relaxed);
        self.input.write_all(format!("{line}\n").as_bytes()).unwrap();
        let mut reply = String::new();
        self.output.read_line(&mut reply).unwrap();
        Ok(reply.trim_end().into())
    }
}

/// Returns the requests and kilobytes of a grade. The determinism check would only repeat them.
fn cost(task: &Task) -> (usize, usize) {
    let project = solution("budget", task.number, &[]);
    let [python, main] = project.command();
    let mut child = Command::new(python)
        .arg(main)
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .spawn()
        .unwrap();
    let bytes = Arc::new(AtomicUsize::new(0));
    let transport = Metered {
        input: child.stdin.take().unwrap(),
        output: BufReader::new(child.stdout.take().unwrap()),
        bytes: bytes.clone(),
    };

    let session = Session::start(Box::new(transport), Source::Omitted).unwrap();
    let mut job = Job::of_task(&session, task, false);
    while job.advance().unwrap().is_some() {}

    child.kill().unwrap();
    child.wait().unwrap();
    (session.calls(), bytes.load(Ordering::Relaxed) / 1000)
}

fn assert_within_budgets(is_chosen: impl Fn(u8) -> bool) {
    let mut excesses = Vec::new();
    for task in Task::all().iter().filter(|task| is_chosen(task.number)) {
        let (cost, budget) = (cost(task), BUDGETS[usize::from(task.number) - 1]);
        if cost.0 > budget.0 || cost.1 > budget.1 {
            excesses.push(format!("task {} needs {cost:?}, but may use {budget:?}", task.number));
        }
    }
    assert!(excesses.is_empty(), "{excesses:#?}");
}

#[test]
fn grading_the_first_two_tasks_stays_within_the_request_budgets() {
    assert_within_budgets(|task| task <= 2);
}

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn grading_the_later_tasks_stays_within_the_request_budgets() {
    assert_within_budgets(|task| task > 2 && task != 10);
}

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn grading_paxos_commit_keeps_to_its_budget_of_requests() {
    assert_within_budgets(|task| task == 10);
}
