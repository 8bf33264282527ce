//! Exchanges JSON lines with a child process, within time and size limits.

use std::{
    ffi::OsString,
    io::{self, BufRead, BufReader, ErrorKind, Read, Write},
    process::{ChildStdin, ChildStdout, Command, Stdio},
    sync::mpsc::{Receiver, RecvTimeoutError, Sender, channel},
    thread,
    time::Duration,
};

use coordinator_program::{Error, Session, Transport};

use crate::{
    answer::tell,
    args::program::Launch,
    child::{Capture, Child, HASH_SEEDS},
    shell::PYTHON,
};

/// Which of a program's two instances to start.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Instance {
    First,
    /// The one for the determinism check. Its standard error repeats the first one's, so it is
    /// shown only if it exits.
    Second,
}

/// The pipes to a child process, which is stopped when this is dropped.
pub(super) struct Pipe {
    child: Child,
    requests: Sender<String>,
    replies: Receiver<String>,
    /// The end of the second instance's standard error.
    errors: Option<Capture>,
    /// The time limit for the next reply and for later ones, in seconds.
    timeouts: (u16, u16),
    is_greeted: bool,
    is_traced: bool,
}

impl Pipe {
    pub(super) fn start(
        launch: &Launch,
        words: &[OsString],
        instance: Instance,
    ) -> Result<Self, Error> {
        let Some((program, arguments)) = words.split_first() else {
            return Err(Error(format!(
                "Expected a command after `--`, such as `{PYTHON} main.py`."
            )));
        };

        let mut command = Command::new(program);
        command.args(arguments).stdin(Stdio::piped()).stdout(Stdio::piped());
        match instance {
            Instance::First => command.env("PYTHONHASHSEED", HASH_SEEDS[0]),
            Instance::Second => command.env("PYTHONHASHSEED", HASH_SEEDS[1]).stderr(Stdio::piped()),
        };

        let name = program.to_string_lossy();
        let (mut child, input, output) = Child::spawn(command).map_err(|why| match why.kind() {
            ErrorKind::NotFound => Error(format!(
                "Cannot find the command `{name}`. Install it, or give its full path."
            )),
            _ => Error(format!("Cannot start `{name}`: {why}.")),
        })?;

        let ((requests, pending), (sender, replies)) = (channel(), channel());
        // A blocked read or write has no time limit, so both happen on a thread that can be
        // abandoned.
        thread::spawn(move || relay(input, output, &pending, &sender));

        let errors = child.take_errors().map(Capture::tail);
        Ok(Self {
            child,
            errors,
            requests,
            replies,
            timeouts: (launch.greeting_timeout, launch.reply_timeout),
            is_greeted: false,
            is_traced: launch.trace_wire && instance == Instance::First,
        })
    }

    /// Queues all requests at once, so that the relay need not wait for this thread. The program
    /// still gets one at a time.
    pub(super) fn exchange_all(&mut self, lines: &[String]) -> Result<Vec<String>, Error> {
        for line in lines {
            self.send(line);
        }
        lines.iter().map(|_| self.receive()).collect()
    }

    fn send(&self, line: &str) {
        self.trace('>', line);
        // If the relay has ended, receiving fails too.
        let _ = self.requests.send(format!("{line}\n"));
    }

    fn trace(&self, direction: char, line: &str) {
        if self.is_traced {
            tell(&format!("{direction} {line}\n"));
        }
    }

    fn receive(&mut self) -> Result<String, Error> {
        let (seconds, awaited, flag) = if std::mem::replace(&mut self.is_greeted, true) {
            (self.timeouts.1, "reply", "--reply-timeout")
        } else {
            (self.timeouts.0, "send its greeting", "--greeting-timeout")
        };

        match self.replies.recv_timeout(Duration::from_secs(seconds.into())) {
            Ok(reply) => {
                self.trace('<', &reply);
                Ok(reply)
            }
            Err(RecvTimeoutError::Timeout) => {
                self.child.stop();
                Err(Error(format!(
                    "The program did not {awaited} within {seconds} s. Look for an endless loop or for output that \
                     is not flushed, or raise {flag}."
                )))
            }
            Err(RecvTimeoutError::Disconnected) => {
                let ending = match self.child.stop().and_then(|status| status.code()) {
                    Some(code) => format!("exited with status {code}"),
                    None => "stopped or closed its output".into(),
                };
                tell(&self.errors.take().map_or_default(Capture::finish));
                Err(Error(format!(
                    "The program {ending} before it could {awaited}. Any error that it printed is above."
                )))
            }
        }
    }
}

impl Transport for Pipe {
    fn exchange(&mut self, line: &str) -> Result<String, Error> {
        self.send(line);
        self.receive()
    }
}

/// Writes each request and reads one line in reply, until either side closes.
fn relay(
    mut input: ChildStdin,
    output: ChildStdout,
    requests: &Receiver<String>,
    replies: &Sender<String>,
) -> io::Result<()> {
    let mut output = BufReader::new(output);
    for request in requests {
        // A child that has exited may still have written the reason.
        let _ = input.write_all(request.as_bytes());

        let mut line = Vec::new();
        // The session rejects a line that is cut off here, because it is too long.
        (&mut output).take(Session::MAX_LINE as u64 + 3).read_until(b'\n', &mut line)?;
        let text = String::from_utf8_lossy(&line);
        if line.is_empty() || replies.send(text.trim_end_matches(['\r', '\n']).into()).is_err() {
            break;
        }
    }
    Ok(())
}
