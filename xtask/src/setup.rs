//! `cargo xtask setup`: installs the missing requirements of a command.
//!
//! Downloads come first, because their failures decide which system packages are needed. System
//! packages follow, while nothing else writes to the terminal. The slow work runs last, unattended.
mod requirement;

use std::thread;
use std::time::{Duration, Instant};

use anyhow::{Result, bail, ensure};

use crate::apt;
use crate::environment::Environment;
use crate::files::{self, cache};
pub(crate) use requirement::Purpose;
use requirement::Requirement;

/// Installs the missing requirements of `purpose`.
pub(crate) fn set_up(purpose: Purpose) -> Result<Environment> {
    set_up_all(&[purpose])
}

/// Installs the missing requirements of several purposes, asking about `sudo` at most once.
pub(crate) fn set_up_all(purposes: &[Purpose]) -> Result<Environment> {
    let start = Instant::now();
    let wanted = missing(&requirement::of(purposes))?;
    if wanted.is_empty() {
        println!("set-up: everything is installed");
        return Environment::find();
    }
    // Two clones must not install the same thing at once.
    let _lock = files::lock(&cache()?, "set-up: another one is running on this machine")?;
    println!("set-up: tools are installed in {}", cache()?.display());
    // Check again: another clone may have installed some while this one waited for the lock.
    for requirement in missing(&wanted)? {
        if let Err(error) = requirement.download() {
            eprintln!("set-up: {error:#}\nset-up: trying another way to install {requirement}");
        }
    }
    install_system_packages(&missing(&wanted)?)?;
    install_in_parallel(&missing(&wanted)?)?;
    files::remove(&cache()?.join("build"))?;
    println!("set-up: done in {}", shown(start.elapsed()));
    Environment::find()
}

/// Returns whether every mandatory requirement of `purpose` is installed.
pub(crate) fn is_ready(purpose: Purpose) -> bool {
    missing(&requirement::of(&[purpose]))
        .is_ok_and(|missing| missing.iter().all(Requirement::is_optional))
}

fn missing(requirements: &[Requirement]) -> Result<Vec<Requirement>> {
    let mut missing = Vec::new();
    for requirement in requirements {
        if !requirement.is_met()? {
            missing.push(*requirement);
        }
    }
    Ok(missing)
}

fn install_system_packages(requirements: &[Requirement]) -> Result<()> {
    let unavailable = || requirements.iter().filter(|it| it.is_unavailable());
    require_no_manual_steps(unavailable())?;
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
    if !groups.is_empty()
        && let Err(error) = apt::install(&groups, || unavailable().next().is_none())
    {
        eprintln!("set-up: {error:#}");
        require_no_manual_steps(unavailable())?;
    }
    require_no_manual_steps(missing(requirements)?.iter())
}

/// Fails with instructions if the user has to install any of the unmet requirements.
fn require_no_manual_steps<'a>(unmet: impl Iterator<Item = &'a Requirement>) -> Result<()> {
    let advice: Vec<_> = unmet.filter_map(Requirement::manual_step).collect();
    if !advice.is_empty() {
        bail!("the set-up is incomplete (see docs/install.md):\n  {}", advice.join("\n  "));
    }
    Ok(())
}

/// Cargo builds share a target folder, so they run in sequence; everything else runs beside them.
fn install_in_parallel(requirements: &[Requirement]) -> Result<()> {
    let (compiled, others): (Vec<_>, Vec<_>) = requirements.iter().partition(|it| it.is_compiled());
    let complete = thread::scope(|scope| {
        let cargo = scope.spawn(|| install_each(&compiled));
        let others_installed = install_each(&others);
        cargo.join().expect("installation errors are returned") && others_installed
    });
    ensure!(complete, "the set-up is incomplete; fix the errors above and run the command again");
    Ok(())
}

/// Returns whether every installation succeeded. A failure does not stop the later ones.
fn install_each(requirements: &[Requirement]) -> bool {
    let mut complete = true;
    for requirement in requirements.iter().filter(|it| !it.is_optional()) {
        let start = Instant::now();
        let verb = if requirement.is_compiled() { "compiling" } else { "installing" };
        println!("set-up: {verb} {requirement}");
        match requirement.install() {
            Ok(()) => println!("set-up: installed {requirement} in {}", shown(start.elapsed())),
            Err(error) => {
                eprintln!("set-up: cannot install {requirement}: {error:#}\n");
                complete = false;
            }
        }
    }
    complete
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
