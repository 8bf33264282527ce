//! Ends a test runner whose test hangs.
//!
//! Every runner prints a line for each test, so a runner is silent for no longer than one test takes. Neither libtest nor
//! Python's `unittest` has a time limit of its own.
use std::io::{self, Read, Write};
use std::process::{Command, ExitStatus, Stdio};
use std::sync::mpsc::{self, Receiver, RecvTimeoutError};
use std::thread;
use std::time::Duration;

use anyhow::{Context, Result, bail};

use crate::process::{self, is_waiting_for_lock};
use crate::setup::shown;

/// The limit for one test, which leaves the longest one room on a busy machine.
pub(super) const LIMIT: Duration = Duration::from_mins(15);

/// The result of a runner.
pub(super) struct Ended {
    /// `None` if the runner was ended because it reached the limit.
    pub(super) status: Option<ExitStatus>,
    /// Its standard output and standard error.
    pub(super) output: String,
}

/// Runs tests, and shows their output. After a hang, the error quotes the runner's last line.
pub(super) fn run(command: &mut Command) -> Result<()> {
    let Ended { status, output } = watch(command, LIMIT, io::stdout())?;
    let command = process::shown(command);
    match status {
        Some(status) if status.success() => Ok(()),
        Some(status) => bail!("`{command}` failed ({status})"),
        None => bail!("`{command}` hung for {} after: {}", shown(LIMIT), last_line(&output)),
    }
}

/// Runs tests until they end or print nothing for `limit`, and copies their output to `echo` as it arrives.
pub(super) fn watch(command: &mut Command, limit: Duration, mut echo: impl Write) -> Result<Ended> {
    let (reader, writer) = io::pipe()?;
    command.stdin(Stdio::null()).stdout(writer.try_clone()?).stderr(writer);
    let child = command.spawn();
    let mut child = child.with_context(|| format!("cannot run `{}`", process::shown(command)))?;
    // The command's own handles would keep the pipe open.
    command.stdout(Stdio::null()).stderr(Stdio::null());

    let chunks = chunks_of(reader);
    let mut output = Vec::new();
    let status = loop {
        match chunks.recv_timeout(limit) {
            Ok(chunk) => {
                echo.write_all(&chunk)?;
                output.extend(chunk);
            }
            Err(RecvTimeoutError::Disconnected) => break Some(child.wait()?),
            Err(RecvTimeoutError::Timeout) if is_building(&String::from_utf8_lossy(&output)) => {}
            Err(RecvTimeoutError::Timeout) => {
                child.kill()?;
                child.wait()?;
                break None;
            }
        }
    };
    Ok(Ended { status, output: String::from_utf8_lossy_owned(output) })
}

/// Reads on another thread, which nothing waits for: a process that a hung test started may never close the pipe.
fn chunks_of(mut reader: impl Read + Send + 'static) -> Receiver<Vec<u8>> {
    let (sender, receiver) = mpsc::channel();
    thread::spawn(move || {
        let mut buffer = [0; 4096];
        while let Ok(length @ 1..) = reader.read(&mut buffer) {
            if sender.send(buffer[..length].to_vec()).is_err() {
                break;
            }
        }
    });
    receiver
}

/// Returns whether Cargo has yet to start the tests.
fn is_building(output: &str) -> bool {
    let line = last_line(output);
    line.starts_with("Compiling ") || is_waiting_for_lock(line)
}

fn last_line(output: &str) -> &str {
    output.trim().lines().last().unwrap_or("its start").trim()
}

#[cfg(test)]
#[cfg(unix)]
mod tests {
    use super::*;

    fn watched(script: &str, limit: Duration) -> Ended {
        watch(Command::new("sh").args(["-c", script]), limit, io::sink()).unwrap()
    }

    #[test]
    fn a_runner_that_ends_keeps_its_status_and_its_output() {
        let ended = watched("echo a; echo b >&2; exit 3", LIMIT);
        assert_eq!((ended.status.unwrap().code(), &*ended.output), (Some(3), "a\nb\n"));
    }

    #[test]
    fn a_silent_runner_is_ended() {
        assert_eq!(watched("exec tail -f /dev/null", Duration::ZERO).status, None);
    }

    #[test]
    fn a_build_has_no_limit() {
        assert!(is_building("    Blocking waiting for file lock on build directory\n"));
        assert!(!is_building("   Compiling a v1.0.0\n\nrunning 1 test\n"));
    }
}
