//! The `native` step: runs Cargo's test targets, two at a time.
use std::collections::{BTreeSet, HashMap};
use std::process::{Command, Stdio};

use anyhow::{Result, ensure};
use tinyjson::JsonValue;

use super::times::timed;
use super::{Parts, SECOND_ENGINE, Verdict};
use crate::environment::Environment;
use crate::files::{built, root};
use crate::process::in_parallel;
use crate::{kits, page};

/// The number of random cases per property test. The default is a few hundred.
const CASES: (&str, &str) = ("COORDINATOR_CASES", "3000");
/// Cargo runs one target at a time, which leaves cores idle while the target's longest test finishes.
const CONCURRENT_TARGETS: usize = 2;

/// Runs the given parts, which `changed.txt` describes, or else every target.
pub(super) fn run(environment: &Environment, parts: &Parts) -> Result<Verdict> {
    let parts = parts
        .clone()
        .map_or_else(|| timed("native: compiling", || all_targets(environment)), Ok)?;
    // A deleted page has no proofs.
    let parts: Vec<_> =
        parts.iter().filter(|it| it.starts_with("--") || root().join(it).exists()).collect();
    in_parallel(CONCURRENT_TARGETS, &parts, |part| {
        let text = timed(&format!("native: {part}"), || output(environment, part))?;
        // A filter that names a renamed test would otherwise pass.
        let has_run = !part.contains(' ') || text.lines().any(|line| line.ends_with("... ok"));
        ensure!(has_run, "`{part}` selects no test: correct it in xtask/src/test/changed.txt");
        Ok(())
    })?;
    Ok(Verdict::Passed)
}

/// Runs a part and returns its output, which is captured so that concurrent targets do not interleave.
fn output(environment: &Environment, part: &str) -> Result<String> {
    let (mut text, mut has_passed) = (String::new(), true);
    for mut command in commands(environment, part)? {
        let output = command.stdout(Stdio::piped()).stderr(Stdio::piped()).output()?;
        text += &String::from_utf8_lossy(&[output.stderr, output.stdout].concat());
        has_passed &= output.status.success();
    }
    environment.say(&text)?;
    ensure!(has_passed, "the tests of `{part}` failed");
    Ok(text)
}

fn commands(environment: &Environment, part: &str) -> Result<Vec<Command>> {
    if !part.starts_with("--") {
        page::build_generators(environment, &["coordinator-site"])?;
        let mut command = environment.own(built().join("debug/coordinator-site"))?;
        command.args(["check", "--search", part]);
        return Ok(vec![command]);
    }
    let mut words = part.split(' ');
    let target = words.next();
    let mut commands = vec![cargo_test(environment)?];
    if target == Some("--lib") {
        commands.push(core_test(environment)?);
    }
    for command in &mut commands {
        // Tests that take long are marked as ignored.
        command
            .args(target)
            .args(["--no-fail-fast", "--", "--include-ignored", "--skip=large_sweep"])
            .args(words.clone());
    }
    Ok(commands)
}

/// Selects the core's own tests, which are all unit tests. Optimising the core again for them would take far longer
/// than they run.
fn core_test(environment: &Environment) -> Result<Command> {
    let mut command = environment.own("cargo")?;
    command.args(["test", "--package=coordinator-core", "--all-features"]);
    for package in ["checker", "core", "design", "lab", "workflow"] {
        command.arg(format!("--config=profile.dev.package.coordinator-{package}.opt-level=0"));
    }
    Ok(command)
}

/// Selects the tests of every package but the core. Fewer packages would enable other features, and compile the core again.
pub(super) fn cargo_test(environment: &Environment) -> Result<Command> {
    let mut command = environment.own("cargo")?;
    command.args(["test", "--workspace", "--exclude=coordinator-core", SECOND_ENGINE]);
    command.env(CASES.0, CASES.1).env("PATH", kits::path()?);
    Ok(command)
}

/// Compiles all tests, and returns the flags that select their targets.
fn all_targets(environment: &Environment) -> Result<BTreeSet<String>> {
    let mut command = cargo_test(environment)?;
    command.args(["--tests", "--no-run", "--message-format=json-render-diagnostics"]);
    let output = command.stdout(Stdio::piped()).spawn()?.wait_with_output()?;
    ensure!(output.status.success(), "the tests do not compile");
    let targets: BTreeSet<_> = str::from_utf8(&output.stdout)?.lines().filter_map(flag).collect();
    ensure!(!targets.is_empty(), "Cargo reported no test target");
    Ok(targets)
}

/// Returns the flag that selects a target, if Cargo's message reports that its tests were compiled.
fn flag(message: &str) -> Option<String> {
    let message: JsonValue = message.parse().ok()?;
    if !*message.get::<HashMap<_, _>>()?.get("profile")?["test"].get::<bool>()? {
        return None;
    }
    let target = &message["target"];
    let (kind, name) = (target["kind"][0].get::<String>()?, target["name"].get::<String>()?);
    let has_name = ["bin", "test", "example", "bench"].contains(&kind.as_str());
    Some(if has_name { format!("--{kind}={name}") } else { "--lib".to_owned() })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_kind_of_compiled_test_has_a_flag() {
        let of = |kind: &str, test: bool| {
            flag(&format!(
                r#"{{"target":{{"kind":["{kind}"],"name":"a"}},"profile":{{"test":{test}}}}}"#
            ))
        };
        let flags = ["test", "bin", "lib", "cdylib"].map(|kind| of(kind, true).unwrap());
        assert_eq!(flags, ["--test=a", "--bin=a", "--lib", "--lib"]);
        assert_eq!(of("bin", false), None);
        assert_eq!(flag(r#"{"reason":"build-finished","success":true}"#), None);
    }
}
