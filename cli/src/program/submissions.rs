//! `coordinator program check --submissions`: grades a class's code into one table.
//!
//! Each submission is checked by another instance of this command, so that a crash, a hang or a
//! search that exhausts the memory ends only that instance.

mod copy;

use std::{
    env, fs,
    io::{self, Read},
    path::{self, Path, PathBuf},
    process::{Command, Stdio},
    sync::mpsc::channel,
    thread,
    time::Duration,
};

use coordinator_program::{Language, Task};
use serde::Serialize;
use serde_json::{Value, json};
use tempfile::TempDir;

use super::task;
use crate::{
    answer::{Answer, Problem, table},
    args::program::Check,
    child::{Capture, Child},
    progress,
    shell::PYTHON,
    verdict::{self, CheckVerdict},
};

/// The maximum size of one check's report, in bytes.
const MAX_REPORT: u64 = 64 << 20;
/// The number of characters that are shown of a submission's own error.
const MAX_ERROR: usize = 200;
/// The time in which a check that is interrupted has to stop its program.
const ENDING_TIME: Duration = Duration::from_secs(5);

/// The result of one submission.
#[derive(Serialize)]
struct Row {
    name: String,
    #[serde(flatten)]
    verdict: CheckVerdict,
    checks_passed: usize,
    /// The reason for anything but a plain pass.
    details: String,
}

/// The settings that all submissions share.
struct Grader<'a> {
    task: Task,
    /// The task's number, or the absolute path of its file.
    argument: PathBuf,
    args: &'a Check,
    /// Cargo's folder, in which the dependencies are compiled only once.
    target: TempDir,
}

/// Grades each entry of a folder against the task with this number or file name.
pub(super) fn grade(name: &str, folder: &Path, args: &Check) -> Result<Answer, Problem> {
    let task = task::named(name)?;
    let task = if args.thorough { task.thorough()? } else { task };
    let argument = if name.parse::<u8>().is_ok() { Ok(name.into()) } else { path::absolute(name) };
    let grader = Grader {
        task,
        argument: argument.map_err(Problem::new)?,
        args,
        target: TempDir::new().map_err(Problem::new)?,
    };

    let paths = submissions(folder)?;
    let rows: Vec<Row> = progress::counting(&paths).map(|path| grader.row(path)).collect();
    // A submission that cannot be checked has failed. The command itself has worked.
    let worst = rows.iter().map(|row| row.verdict.min(CheckVerdict::Fail)).max();
    let verdict = worst.unwrap_or(CheckVerdict::Pass);
    let text = if args.json {
        verdict::json(verdict, json!({ "submissions": rows }))
    } else {
        text(verdict, &rows, &grader.task)
    };
    Ok(Answer { text, note: None, status: verdict.status() })
}

/// Returns the entries of a folder in the order of their names.
fn submissions(folder: &Path) -> Result<Vec<PathBuf>, Problem> {
    let name = folder.display();
    let entries = fs::read_dir(folder).and_then(|all| all.map(|it| Ok(it?.path())).collect());
    let mut paths: Vec<PathBuf> = entries
        .map_err(|why| Problem::new(format_args!("cannot read the folder `{name}`: {why}")))?;
    paths.retain(|path| !path.file_name().is_some_and(copy::is_clutter));
    paths.sort();
    if paths.is_empty() {
        return Err(Problem::new(format_args!(
            "`{name}` has no submissions: put a folder or a file in it for each student"
        )));
    }
    Ok(paths)
}

fn text(verdict: CheckVerdict, rows: &[Row], task: &Task) -> String {
    let line = |text: &str| text.split_whitespace().collect::<Vec<_>>().join(" ");
    let cells = rows.iter().map(|row| {
        let result = row.verdict.headline("").trim_end_matches(['.', ' ']).into();
        let checks = format!("{} of {}", row.checks_passed, task.checks.len());
        [line(&row.name), result, checks, line(&row.details)]
    });
    let headings = ["Submission", "Result", "Checks", "Details"].map(String::from);
    let lines = table(&std::iter::once(headings).chain(cells).collect::<Vec<_>>());

    let (passed, all) = (rows.iter().filter(|row| row.verdict.is_pass()).count(), rows.len());
    let headline = format!("Submissions that solve task {}: {passed} of {all}.", task.number);
    format!("{}\n\n{}\n", verdict.headline(&headline), lines.join("\n"))
}

impl Grader<'_> {
    fn row(&self, path: &Path) -> Row {
        let name = path.file_name().unwrap_or_default().to_string_lossy().into_owned();
        let report = self.check(path).unwrap_or_else(|why| json!({ "error": why }));
        let verdict = match report["check_status"].as_str() {
            Some("pass") if report["has_caveats"] == true => CheckVerdict::PassWithWarnings,
            Some("pass") => CheckVerdict::Pass,
            Some("fail") => CheckVerdict::Fail,
            Some("inconclusive") => CheckVerdict::Inconclusive,
            _ => CheckVerdict::Error,
        };

        let checks = report["task"]["checks"].as_array().map_or_default(Vec::as_slice);
        let checks_passed = checks.iter().filter(|check| check["result"] == "passed").count();
        let unmet =
            checks.iter().find(|it| it["result"] == "failed" || it["result"] == "inconclusive");
        let reasons = [
            &report["error"],
            &report["reason"],
            unmet.map_or(&Value::Null, |check| &check["why"]),
            &report["task"]["caveats"][0],
            &report["task"]["warning"]["sentence"],
        ];
        let reason = reasons.into_iter().find_map(Value::as_str).unwrap_or_default();
        let check = unmet.and_then(|check| check["name"].as_str());
        let details = check.map_or_else(|| reason.into(), |check| format!("`{check}`: {reason}"));
        Row { name, verdict, checks_passed, details }
    }

    /// Checks a temporary copy of a submission, and returns the report.
    fn check(&self, path: &Path) -> Result<Value, String> {
        let folder = TempDir::new().map_err(|why| why.to_string())?;
        let program: &[&str] = match copy::with_our_kit(path, folder.path(), &self.task)? {
            Language::Python => &[PYTHON, "main.py"],
            Language::JavaScript => &["node", "main.mjs"],
            Language::Go => &["go", "run", "main.go", "coordinator.go"],
            Language::Rust => {
                // Compiling must not count as the time that the program takes to start. If it
                // fails, it fails again below.
                let mut build = Command::new("cargo");
                build.args(["build", "--quiet"]);
                self.output(build, folder.path())?;
                &["cargo", "run", "--quiet"]
            }
        };

        let Check { thorough, settings, launch, .. } = self.args;
        let mut check = Command::new(env::current_exe().map_err(|why| why.to_string())?);
        check.args(["program", "check", "--json", "--task"]).arg(&self.argument);
        check.args(thorough.then_some("--thorough")).args(settings.strict.then_some("--strict"));
        check.arg(format!("--greeting-timeout={}", launch.greeting_timeout));
        check.arg(format!("--reply-timeout={}", launch.reply_timeout)).arg("--").args(program);

        let (printed, errors) = self.output(check, folder.path())?;
        let mut report: Value = serde_json::from_slice(&printed)
            .map_err(|_| "The check ended without a result. It may have run out of memory.")?;
        if let Some(Value::String(why)) = report.get_mut("error") {
            *why = why.replace("Any error that it printed is above.", &own_error(&errors));
        }
        Ok(report)
    }

    /// Runs a command in a folder, and returns its output and the end of its standard error.
    fn output(&self, mut command: Command, folder: &Path) -> Result<(Vec<u8>, String), String> {
        let name = command.get_program().to_string_lossy().into_owned();
        command.current_dir(folder).env("CARGO_TARGET_DIR", self.target.path());
        command.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::piped());
        let (mut child, _input, output) =
            Child::spawn(command).map_err(|why| format!("Cannot start `{name}`: {why}."))?;
        let errors = child.take_errors().map(Capture::tail);

        let (sender, receiver) = channel();
        thread::spawn(move || -> io::Result<()> {
            let mut bytes = Vec::new();
            output.take(MAX_REPORT).read_to_end(&mut bytes)?;
            // Nobody waits for a check that has run out of time.
            let _ = sender.send(bytes);
            Ok(())
        });
        let seconds = self.args.submission_timeout;
        let printed = receiver.recv_timeout(Duration::from_secs(seconds.into())).map_err(|_| {
            child.interrupt();
            let _ = receiver.recv_timeout(ENDING_TIME);
            format!("The check did not end within {seconds} s. To wait longer, raise --submission-timeout.")
        })?;
        child.stop();
        Ok((printed, errors.map_or_default(Capture::finish)))
    }
}

/// Quotes the line of a program's standard error that is most likely to name its error.
fn own_error(errors: &str) -> String {
    let lines = errors.lines().filter(|line| !line.starts_with("coordinator:"));
    let mut lines = lines.filter(|line| !line.trim().is_empty()).rev();
    let named = lines.clone().find(|line| line.to_lowercase().contains("error"));
    named.or_else(|| lines.next()).map_or_default(|line| {
        format!("It printed: {}", line.trim().chars().take(MAX_ERROR).collect::<String>())
    })
}
