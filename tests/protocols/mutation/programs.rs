//! Simulator against checker for programs behind the wire protocol: mutants of the Python example and of the course's
//! model answers. `PROGRAM_MUTANTS` sets their number.

use std::{
    fs,
    io::{BufRead, BufReader, Write},
    path::Path,
    process::{Child, ChildStdout, Command, Stdio},
    thread,
};

use coordinator_program::{Error, Language, Session, Source, Task, Transport};

use crate::{bounds, random::Random, setting, trial::Trial};

const SAMPLE: usize = 40;
const STATES: u32 = 20_000;
/// One task for each kind of protocol that `bounds::query` can size.
const TASKS: [u8; 5] = [2, 5, 6, 12, 13];

struct Python(Child, BufReader<ChildStdout>);

impl Transport for Python {
    fn exchange(&mut self, line: &str) -> Result<String, Error> {
        writeln!(self.0.stdin.as_ref().expect("it is piped"), "{line}").expect("Python is running");
        let mut reply = String::new();
        self.1.read_line(&mut reply).expect("Python replies");
        Ok(reply)
    }
}

impl Drop for Python {
    fn drop(&mut self) {
        drop(self.0.stdin.take());
        let _ = self.0.wait();
    }
}

/// Starts a Python program in a folder of this test's own. The test harness names each thread after its test.
fn spawn(source: &str) -> Python {
    let test = thread::current().name().expect("a test runs in this thread").replace("::", "-");
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join("mutation").join(test);
    fs::create_dir_all(&folder).expect("the folder is writable");
    for (name, text) in Language::Python.files(source) {
        fs::write(folder.join(name), text).expect("the folder is writable");
    }
    let mut command = Command::new("python3");
    command.arg(folder.join("main.py")).stdin(Stdio::piped()).stdout(Stdio::piped());
    let mut child = command.spawn().expect("python3 is installed");
    let output = BufReader::new(child.stdout.take().expect("it is piped"));
    Python(child, output)
}

pub(crate) fn start(source: &str) -> Session {
    Session::start(Box::new(spawn(source)), Source::Declared).expect("the program starts")
}

/// Returns the replies of a fresh instance, for the determinism check.
pub(crate) fn replies(source: &str, questions: &[String]) -> Vec<String> {
    let mut second = spawn(source);
    questions.iter().map(|it| second.exchange(it).expect("Python replies")).collect()
}

/// Removes one effect, or makes one forced write lazy.
fn mutant(source: &str, random: &mut Random) -> (String, usize) {
    let mut lines: Vec<String> = source.lines().map(String::from).collect();
    let is_effect = |line: &str| {
        let calls = ["send(", "resend(", "force(", "append(", "arm(", "disarm("];
        let call = line.trim_start().strip_prefix("self.").unwrap_or_default();
        calls.iter().any(|it| call.starts_with(it))
            && line.matches('(').count() == line.matches(')').count()
    };
    let index =
        random.pick((0..lines.len()).filter(|it| is_effect(&lines[*it]))).expect("it has effects");
    let line = &mut lines[index];
    *line = if line.contains("self.force(") && random.one_in(2) {
        line.replace("self.force(", "self.append(")
    } else {
        line.replacen("self.", "pass  # self.", 1)
    };
    (lines.join("\n"), index + 1)
}

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn the_search_finds_every_violation_that_a_random_run_of_a_python_mutant_shows() {
    let answers = TASKS.map(|number| Task::numbered(number).unwrap().answer(Language::Python));
    let originals = [&answers[..], &[Language::Python.example()]].concat();
    let (mut witnesses, mut passed) = (0, 0);
    for number in 0..setting("PROGRAM_MUTANTS", SAMPLE) {
        let mut random = Random(number as u64 + 1);
        let (source, line) = mutant(originals[number % originals.len()], &mut random);
        let session = start(&source);
        let query = bounds::query(session.program(), STATES, &mut random);
        let mut trial = Trial::play(&query, &mut random);
        trial.search(&query);
        trial.compare_methods(&query);
        let context = format!("mutant {number}, line {line}, {query}");
        assert_eq!(session.check(), Ok(()), "{context}");
        assert!(trial.disagreements.is_empty(), "{context}: {:#?}", trial.disagreements);
        witnesses += trial.witnesses;
        passed += usize::from(trial.passed);
    }
    println!("{witnesses} witnesses, {passed} mutants passed");
    assert!(witnesses > 0 && passed > 0, "the mutants must include both wrong and harmless ones");
}
