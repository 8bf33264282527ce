//! `cargo xtask setup`: installs the missing requirements of a command.
//!
//! [`begin`] runs the downloads whose failure would call for a system package, and then installs the
//! system packages, while nothing else writes to the terminal. [`Pending::finish`] does the slow work
//! unattended. A failure in either part affects only the requirements that depend on it.
mod advice;
mod purpose;
mod requirement;

use std::fs::File;
use std::thread;
use std::time::{Duration, Instant};

use anyhow::{Result, ensure};

use crate::environment::Environment;
use crate::files::{self, cache};
use crate::{apt, tools};
pub(crate) use purpose::{GROUPS, Purpose};
use requirement::{NODE_PACKAGES, Requirement};

/// A set-up that will ask no more questions.
#[must_use = "nothing is compiled or installed with npm or pip until `finish` is called"]
pub(crate) struct Pending {
    wanted: Vec<Requirement>,
    start: Instant,
    /// Stops two clones from installing the same thing at once. `None` if nothing is missing.
    lock: Option<File>,
}

/// Installs the missing requirements of `purpose`, and fails if any is still missing.
pub(crate) fn set_up(purpose: Purpose) -> Result<Environment> {
    set_up_all(&[purpose])
}

/// Like [`set_up`] for several purposes. Asks about `sudo` at most once.
pub(crate) fn set_up_all(purposes: &[Purpose]) -> Result<Environment> {
    begin(purposes)?.finish()?;
    require(purposes)
}

/// Like [`set_up`], but installs no system package, and therefore never asks or uses `sudo`.
pub(crate) fn set_up_unattended(purpose: Purpose) -> Result<Environment> {
    download(&[purpose])?.finish()?;
    require(&[purpose])
}

/// Runs the part of the set-up that may ask the user. Failed installations are only printed.
///
/// # Errors
///
/// Fails if the tool cache cannot be created or locked.
pub(crate) fn begin(purposes: &[Purpose]) -> Result<Pending> {
    let pending = download(purposes)?;
    if pending.wanted.is_empty() {
        println!("set-up: everything is installed");
    }

    install_system_packages(&missing(&pending.wanted));
    Ok(pending)
}

/// Returns one line that says what `purpose` lacks and how to get it, or `None` if it lacks nothing.
pub(crate) fn lack(purpose: Purpose) -> Option<String> {
    let lines = advice::lines(&missing(&purpose::requirements(&[purpose])));
    (!lines.is_empty()).then(|| lines.join("; "))
}

impl Pending {
    /// Installs every requirement whose prerequisite is present. Failed installations are only printed.
    pub(crate) fn finish(self) -> Result<()> {
        let Some(_lock) = self.lock else { return Ok(()) };

        // Cargo builds share a target folder, so they run in sequence; everything else runs beside them.
        let (compiled, others): (Vec<_>, Vec<_>) =
            self.wanted.iter().copied().partition(Requirement::is_compiled);
        thread::scope(|scope| {
            scope.spawn(|| install_each(&compiled));
            install_each(&others);
        });

        // After a failure, the next attempt reuses the crates that did compile.
        if missing(&compiled).is_empty() {
            files::remove(&cache()?.join("build"))?;
        }
        println!("set-up: finished in {}", shown(self.start.elapsed()));
        Ok(())
    }
}

/// Locks the cache if anything is missing, and downloads what would otherwise need a system package.
fn download(purposes: &[Purpose]) -> Result<Pending> {
    let start = Instant::now();
    let wanted = missing(&purpose::requirements(purposes));
    if wanted.is_empty() {
        return Ok(Pending { wanted, start, lock: None });
    }

    let lock = files::lock(&cache()?, "set-up: another one is running on this machine")?;
    println!("set-up: tools are installed in {}", cache()?.display());

    // Another clone may have installed some while this one waited for the lock.
    for requirement in missing(&wanted) {
        if let Err(error) = requirement.download() {
            advice::report_failure(requirement, &error);
        }
    }
    Ok(Pending { wanted, start, lock: Some(lock) })
}

/// Returns the environment, or an error with a line for each missing requirement.
fn require(purposes: &[Purpose]) -> Result<Environment> {
    let lines = advice::lines(&missing(&purpose::requirements(purposes)));
    ensure!(lines.is_empty(), "the set-up is incomplete:\n  {}", lines.join("\n  "));
    Environment::find()
}

fn missing(requirements: &[Requirement]) -> Vec<Requirement> {
    requirements.iter().copied().filter(|it| !it.is_met()).collect()
}

fn install_system_packages(requirements: &[Requirement]) {
    if !apt::is_available() {
        return;
    }

    let mut groups = Vec::new();
    for requirement in requirements {
        let packages = requirement.system_packages();
        if !packages.is_empty() {
            println!("set-up: system packages are needed for {requirement}");
            groups.extend(packages);
        }
    }
    groups.sort();
    groups.dedup();

    // On a fresh system, apt knows the version of Node.js only after it has updated its lists.
    let is_suitable = |group: &[&str]| {
        group != NODE_PACKAGES
            || apt::candidate(group[0]).is_some_and(|version| tools::NODE.accepts(&version))
    };
    if !groups.is_empty()
        && let Err(error) = apt::install(&groups, is_suitable)
    {
        eprintln!("set-up: {error:#}\nset-up: continuing without these packages");
    }
}

fn install_each(requirements: &[Requirement]) {
    for requirement in requirements.iter().filter(|it| !it.is_met() && it.is_installable()) {
        let start = Instant::now();
        let verb = if requirement.is_compiled() { "compiling" } else { "installing" };
        println!("set-up: {verb} {requirement}");

        match requirement.install() {
            Ok(()) => println!("set-up: installed {requirement} in {}", shown(start.elapsed())),
            Err(error) => advice::report_failure(*requirement, &error),
        }
    }
}

/// Formats a duration, such as `1 min 5 s`.
pub(crate) fn shown(time: Duration) -> String {
    let seconds = time.as_secs();
    match seconds {
        0..10 => format!("{:.1} s", time.as_secs_f32()),
        10..60 => format!("{seconds} s"),
        _ => format!("{} min {} s", seconds / 60, seconds % 60),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn times_are_told_as_people_do() {
        let shown = |ms| shown(Duration::from_millis(ms));
        assert_eq!([0, 9_940, 10_000, 59_999].map(shown), ["0.0 s", "9.9 s", "10 s", "59 s"]);
        assert_eq!([60_000, 754_321].map(shown), ["1 min 0 s", "12 min 34 s"]);
    }
}
