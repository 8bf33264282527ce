//! Runs each step in a process of its own, so that it has its own log and its processor time can be measured.
use std::collections::BTreeMap;
use std::fs::{self, File};
use std::io;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::thread;
use std::time::{Duration, Instant};

use anyhow::{Context, Result};

use super::{Counts, Outcome, Report, Step};
use crate::files::built;
use crate::process::is_waiting_for_lock;
use crate::setup::shown;

/// Runs a command, and writes the processor time of it and of its descendants to the file `$0`. The standard library
/// does not report that time, but every POSIX shell does.
const TIMED: &str = r#""$@"; status=$?; times > "$0"; exit $status"#;
const SHELL: &str = "/bin/sh";
/// The time between two reads of a log that is being shown.
const FOLLOW_INTERVAL: Duration = Duration::from_millis(100);

/// The processes of one run.
pub(super) struct Children {
    /// The folder of the logs.
    folder: PathBuf,
    /// The path of this program.
    program: PathBuf,
    /// Whether output is shown as it arrives, rather than only after a failure.
    shows_output: bool,
    /// The start of each step that is running.
    running: Mutex<BTreeMap<&'static str, Instant>>,
}

impl Children {
    pub(super) fn new(shows_output: bool) -> Result<Self> {
        let folder = built().join("xtask");
        fs::create_dir_all(&folder)
            .with_context(|| format!("cannot create {}", folder.display()))?;

        let program = std::env::current_exe().context("cannot find the path of xtask")?;
        Ok(Self { folder, program, shows_output, running: Mutex::default() })
    }

    /// Runs a step, and prints its start and its outcome.
    pub(super) fn run(&self, step: &Step) -> Report {
        let Step { name, what, .. } = *step;
        let start = Instant::now();
        println!("=== {name}: {what}");

        self.running().insert(name, start);
        let has_passed = self.execute(name).unwrap_or_else(|error| {
            eprintln!("error: {error:#}");
            false
        });
        self.running().remove(name);

        let output = read(&self.log(name));
        if !has_passed && !self.shows_output {
            println!("\n{output}\n=== {name}: this output is also in {}", self.log(name).display());
        }

        let outcome = if has_passed { Outcome::Passed } else { Outcome::Failed };
        let elapsed = start.elapsed();
        println!("=== {name}: {outcome}, {}", shown(elapsed));

        let cpu = children_time(&read(&self.times(name)));
        Report { name, outcome, elapsed, cpu, tests: Counts::in_output(&output) }
    }

    /// Prints the latest line of each running step.
    pub(super) fn print_progress(&self) {
        if self.shows_output {
            return;
        }
        for (name, start) in self.running().iter() {
            let output = read(&self.log(name));
            println!("  {name}, {}: {:.70}", shown(start.elapsed()), activity(&output));
        }
    }

    /// Returns whether the step has passed.
    fn execute(&self, name: &str) -> Result<bool> {
        let path = self.log(name);
        let log =
            File::create(&path).with_context(|| format!("cannot write {}", path.display()))?;
        fs::write(self.times(name), "")?;

        let mut command = self.timed_command(name);
        command.args(["step", name]);
        command.stdin(Stdio::null()).stdout(log.try_clone()?).stderr(log);
        let mut child = command.spawn().with_context(|| format!("cannot start `{name}`"))?;

        // A pipe would stay open for as long as any server that a test leaves behind.
        let mut followed = File::open(&path)?;
        let mut is_running = self.shows_output;
        while is_running {
            thread::sleep(FOLLOW_INTERVAL);
            is_running = child.try_wait()?.is_none();
            io::copy(&mut followed, &mut io::stdout())?;
        }
        Ok(child.wait()?.success())
    }

    fn timed_command(&self, name: &str) -> Command {
        if !Path::new(SHELL).exists() {
            return Command::new(&self.program);
        }
        let mut shell = Command::new(SHELL);
        shell.args(["-c", TIMED]).arg(self.times(name)).arg(&self.program);
        shell
    }

    fn log(&self, name: &str) -> PathBuf {
        self.folder.join(name).with_extension("txt")
    }

    fn times(&self, name: &str) -> PathBuf {
        self.folder.join(name).with_extension("times")
    }

    fn running(&self) -> MutexGuard<'_, BTreeMap<&'static str, Instant>> {
        self.running.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// Describes the current work of a step, given its output.
fn activity(output: &str) -> &str {
    match output.trim().lines().last() {
        None => "starting",
        Some(line) if is_waiting_for_lock(line) => "waiting for another build",
        Some(line) => line.trim(),
    }
}

fn read(file: &Path) -> String {
    String::from_utf8_lossy_owned(fs::read(file).unwrap_or_default())
}

/// Parses the output of `times`, whose second line has the user and system time of the shell's children.
fn children_time(times: &str) -> Option<Duration> {
    let parse = |time: &str| {
        let (minutes, seconds) = time.strip_suffix('s')?.split_once('m')?;
        // The decimal sign depends on the locale.
        let seconds: f64 = seconds.replace(',', ".").parse().ok()?;
        Duration::try_from_secs_f64(minutes.parse::<f64>().ok()? * 60.0 + seconds).ok()
    };
    times.lines().nth(1)?.split_whitespace().map(parse).sum()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_step_that_lacks_cargo_s_lock_is_waiting() {
        let blocked = "    Blocking waiting for file lock on build directory\n";
        assert_eq!(activity(blocked), "waiting for another build");
        assert_eq!(activity(&format!("{blocked}   Compiling a\n")), "Compiling a");
    }

    #[test]
    fn user_and_system_time_of_the_children_add_up() {
        let expected = Some(Duration::from_millis(62_750));
        assert_eq!(children_time("0m0.000000s 0m9.000000s\n1m2.500000s 0m0.250000s\n"), expected);
        assert_eq!(children_time("0m0,000s 0m0,000s\n1m2,500s 0m0,250s\n"), expected);
        assert_eq!(["", "0m0s 0m0s\nunknown"].map(children_time), [None, None]);
    }
}
