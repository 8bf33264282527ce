//! Runs the command of `saga check --exec`, which prints a recording (`docs/recording-format.md`).
#![expect(clippy::disallowed_types, reason = "the time limit of a process is in real time")]

use std::{
    io::{self, ErrorKind},
    panic::resume_unwind,
    process::{Command, ExitStatus, Stdio},
    thread,
    time::{Duration, Instant},
};

use coordinator_saga::MAX_RECORDING;

use super::{problem, text::plain};
use crate::{
    answer::{Problem, tell},
    args::saga as args,
    child::{Capture, Child, HASH_SEEDS},
    progress,
    shell::PYTHON,
};

/// The start of the line that holds a recording.
const MARKER: &str = "{\"saga-code\":";
/// The time between two tests of whether the command has ended.
const POLL_INTERVAL: Duration = Duration::from_millis(5);

/// The reason why the command gave no recording.
struct Failure {
    message: String,
    /// The end of the command's standard error.
    errors: String,
}

/// Runs the command twice at the same time, and returns both outputs.
pub(super) fn twice(args: &args::Check) -> Result<[String; 2], Problem> {
    let [first_seed, second_seed] = HASH_SEEDS;
    let results = thread::scope(|scope| {
        let second = scope.spawn(|| record(args, second_seed));
        let _stage = progress::Stage::named("Recording");
        let first = record(args, first_seed);
        (first, second.join().unwrap_or_else(|panic| resume_unwind(panic)))
    });

    let (Failure { message, errors }, note) = match results {
        (Ok(first), Ok(second)) => return Ok([first, second]),
        (Err(failure), Err(_)) => (failure, ""),
        (Err(failure), Ok(_)) | (Ok(_), Err(failure)) => {
            (failure, ". The command runs twice at the same time, and only one of the two failed")
        }
    };

    errors.lines().for_each(|line| tell(&(plain(line) + "\n")));
    let above = if errors.trim().is_empty() { "" } else { ". Its last error output is above" };
    Err(problem(format_args!("{message}{note}{above}")))
}

/// Runs the command once.
fn record(args: &args::Check, seed: &str) -> Result<String, Failure> {
    let failure = |message| Failure { message, errors: String::new() };
    let Some((program, arguments)) = args.command.split_first() else {
        return Err(failure(format!(
            "--exec needs a command after `--`, such as `{PYTHON} main.py`"
        )));
    };

    let mut command = Command::new(program);
    command.args(arguments).stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::piped());
    command
        .env("PYTHONHASHSEED", seed)
        .env("COORDINATOR_STEP_FAILURES", args.flags.bounds.step_failures.to_string())
        .env(
            "COORDINATOR_COMPENSATION_FAILURES",
            args.flags.bounds.compensation_failures.to_string(),
        );

    let (mut child, input, output) =
        Child::spawn(command).map_err(|why| failure(cannot_start(program, &why)))?;
    drop(input);
    let output = Capture::head(output, MAX_RECORDING + 1);
    let errors = child.take_errors().map(Capture::tail);

    let has_ended = wait(&mut child, &output, args.exec_timeout);
    let status = child.stop();
    let output = output.finish();
    let reason = if output.len() > MAX_RECORDING {
        let limit = MAX_RECORDING >> 20;
        format!("printed more than {limit} MiB: remove its other output, or allow fewer failures")
    } else if !has_ended {
        let advice = "look for code that loops or waits, allow fewer failures, or raise";
        format!("did not end within {} s: {advice} --exec-timeout", args.exec_timeout)
    } else if !status.is_some_and(|it| it.success()) {
        ending(status)
    } else if !output.contains(MARKER) {
        "printed no recording: it must call `record()` on a `Saga`, as the templates of `saga new` do"
            .into()
    } else {
        return Ok(output);
    };

    Err(Failure {
        message: format!("`{}` {reason}", args.command.join(" ")),
        errors: errors.map_or_default(Capture::finish),
    })
}

/// Waits until the child ends or exceeds a limit, and returns whether it has ended.
///
/// The end of its output would not show that, because a process that it started may keep the pipe
/// open.
fn wait(child: &mut Child, output: &Capture, seconds: u16) -> bool {
    let deadline = Instant::now() + Duration::from_secs(seconds.into());
    while child.is_running() {
        if Instant::now() >= deadline || output.size() > MAX_RECORDING {
            return false;
        }
        #[expect(clippy::disallowed_methods, reason = "`Child::wait` has no time limit")]
        thread::sleep(POLL_INTERVAL);
    }
    true
}

fn cannot_start(program: &str, why: &io::Error) -> String {
    match (super::code_command(program), why.kind()) {
        (Some(command), _) => format!("cannot start `{program}`: {why}; try `{command}`"),
        (None, ErrorKind::NotFound) => {
            format!("cannot find the command `{program}`: install it, or give its full path")
        }
        (None, _) => format!("cannot start `{program}`: {why}"),
    }
}

fn ending(status: Option<ExitStatus>) -> String {
    match status.map(|it| (it, it.code())) {
        Some((_, Some(code))) => format!("exited with status {code}"),
        Some((status, None)) => format!("was stopped ({status})"),
        None => "was stopped".into(),
    }
}
