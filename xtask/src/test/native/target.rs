//! Compiles, lists and runs the native test targets. They run without Cargo, whose lock other steps need.
use std::collections::HashMap;
use std::io;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::slice::Chunks;
use std::time::Duration;

use anyhow::{Context, Result, bail, ensure};
use tinyjson::JsonValue;

use crate::files::root;
use crate::kits;
use crate::process::output_of;
use crate::setup::shown;
use crate::test::time_limit::{self, Ended};

/// The number of tests that one command line names. Only Windows needs so few, but other systems then run the same code.
const BATCH: usize = 200;

/// A compiled test target.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct Target {
    /// Its package's folder and the flag that selects it in Cargo, such as `lab --lib` or `tests --test=links`.
    pub(super) name: String,
    program: PathBuf,
    folder: PathBuf,
}

/// One test of a target.
pub(super) struct Test<'a> {
    /// The name of its target.
    pub(super) target: &'a str,
    pub(super) name: String,
    /// Whether plain `cargo test` leaves it out.
    pub(super) is_ignored: bool,
}

/// The conditions under which tests run.
#[derive(Clone, Copy)]
pub(super) struct Settings {
    /// The number of random cases per property test, unless `COORDINATOR_CASES` is set.
    pub(super) cases: Option<&'static str>,
    /// The time limit for one test.
    pub(super) limit: Duration,
}

impl Target {
    /// Compiles the targets that a `cargo test` command selects.
    pub(super) fn compile(cargo: &mut Command) -> Result<Vec<Self>> {
        cargo.args(["--no-run", "--message-format=json-render-diagnostics"]);
        let output = cargo.stdout(Stdio::piped()).spawn()?.wait_with_output()?;
        ensure!(output.status.success(), "the tests do not compile");

        Ok(str::from_utf8(&output.stdout)?.lines().filter_map(Self::in_message).collect())
    }

    /// Returns all tests of the target.
    pub(super) fn tests(&self) -> Result<Vec<Test<'_>>> {
        let ignored = self.list("--ignored")?;
        let test = |name| Test { target: &self.name, is_ignored: ignored.contains(&name), name };
        Ok(self.list("--include-ignored")?.into_iter().map(test).collect())
    }

    /// Runs the named tests. Their output is printed at the end, so that that of concurrent targets does not interleave.
    pub(super) fn run(&self, names: &[String], settings: Settings) -> Result<()> {
        let all = self.list("--include-ignored")?;
        let mut has_failed = false;
        for batch in batches(names, &all) {
            let mut command = self.command()?;
            command.arg("--include-ignored");
            if batch != all {
                command.arg("--exact").args(batch);
            }
            if std::env::var_os("COORDINATOR_CASES").is_none() {
                command.envs(settings.cases.map(|cases| ("COORDINATOR_CASES", cases)));
            }

            let Ended { status, output } =
                time_limit::watch(&mut command, settings.limit, io::sink())?;
            println!("{}\nFinished {}", output.trim_end(), self.name);

            let Some(status) = status else {
                let test =
                    first_unfinished(batch, &output).unwrap_or("a process that a test started");
                bail!("in {}, {test} did not end within {}", self.name, shown(settings.limit));
            };
            // The later batches still run, so that one failure hides no other.
            has_failed |= !status.success();
        }
        ensure!(!has_failed, "tests failed in {}", self.name);
        Ok(())
    }

    fn list(&self, flag: &str) -> Result<Vec<String>> {
        let list = output_of(self.command()?.args(["--list", flag]));
        let list = list.with_context(|| format!("cannot list the tests of {}", self.name))?;
        Ok(list.lines().filter_map(|line| line.strip_suffix(": test")).map(str::to_owned).collect())
    }

    /// Returns the command that runs tests as Cargo would. Cargo has passed its `[env]` table to this process.
    fn command(&self) -> Result<Command> {
        let mut command = Command::new(&self.program);
        command.current_dir(&self.folder);
        command.env("CARGO_MANIFEST_DIR", &self.folder).env("PATH", kits::path()?);
        Ok(command)
    }

    /// Returns the target, if Cargo's message reports that its tests were compiled.
    fn in_message(message: &str) -> Option<Self> {
        let message: JsonValue = message.parse().ok()?;
        if !*message.get::<HashMap<_, _>>()?.get("profile")?["test"].get::<bool>()? {
            return None;
        }

        let kind = message["target"]["kind"][0].get::<String>()?;
        let name = message["target"]["name"].get::<String>()?;
        let has_name = ["bin", "test", "example", "bench"].contains(&kind.as_str());
        let flag = if has_name { format!("--{kind}={name}") } else { "--lib".to_owned() };

        let folder = Path::new(message["manifest_path"].get::<String>()?).parent()?;
        let package = folder.strip_prefix(root()).unwrap_or(folder).to_string_lossy();
        Some(Self {
            name: format!("{} {flag}", package.replace('\\', "/")),
            program: message["executable"].get::<String>()?.into(),
            folder: folder.to_owned(),
        })
    }
}

/// Divides the selected tests among processes. A whole target is one batch, which needs no names: the golden runs
/// always run together, and their harness, libtest-mimic, accepts only one name.
fn batches<'a>(selected: &'a [String], all: &[String]) -> Chunks<'a, String> {
    selected.chunks(if selected == all { usize::MAX } else { BATCH })
}

/// Returns the first test without a result in libtest's output. Tests start in this order, so that one has started.
fn first_unfinished<'a>(names: &'a [String], output: &str) -> Option<&'a str> {
    let results = output.lines().filter_map(|line| line.strip_prefix("test ")?.split_once(" ... "));
    let finished: Vec<&str> = results
        .filter(|(_, result)| !result.is_empty())
        .map(|(name, _)| name.trim_end().trim_end_matches(" - should panic"))
        .collect();
    names.iter().map(String::as_str).find(|name| !finished.contains(name))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn target(kind: &str, is_test: bool) -> Option<Target> {
        Target::in_message(&format!(
            r#"{{"target":{{"kind":["{kind}"],"name":"a"}},"profile":{{"test":{is_test}}},
                "executable":"deps/a-1","manifest_path":"core/Cargo.toml"}}"#
        ))
    }

    #[test]
    fn every_kind_of_compiled_test_is_a_target() {
        let names = ["test", "bin", "lib", "cdylib"].map(|kind| target(kind, true).unwrap().name);
        assert_eq!(names, ["core --test=a", "core --bin=a", "core --lib", "core --lib"]);
        assert_eq!(target("bin", false), None);
        assert_eq!(Target::in_message(r#"{"reason":"build-finished","success":true}"#), None);
    }

    #[test]
    fn a_whole_target_is_never_divided() {
        let all: Vec<_> = (0..BATCH + 2).map(|number| number.to_string()).collect();
        let sizes = |selected| batches(selected, &all).map(<[_]>::len).collect::<Vec<_>>();

        assert_eq!(sizes(&all), [BATCH + 2]);
        assert_eq!(sizes(&all[1..]), [BATCH, 1]);
        assert_eq!(batches(&[], &[]).count(), 0);
    }

    #[test]
    fn a_hang_names_the_test_that_has_no_result() {
        let names = ["a", "b", "c", "d"].map(str::to_owned);
        let start = "running 4 tests\ntest a   ... FAILED\ntest b - should panic ... ok\n";
        let unfinished = |end: &str| first_unfinished(&names, &format!("{start}{end}"));

        assert_eq!(unfinished("test c ... "), Some("c"));
        assert_eq!(
            unfinished("test d ... ok\ntest c has been running for over 60 seconds"),
            Some("c")
        );
        assert_eq!(unfinished("test d ... ok\ntest c ... ok"), None);
    }
}
