//! A child process that is stopped when this one ends, unless this one is killed with SIGKILL.
//!
//! On Unix, the child leads its own process group, so that the processes it starts (as `go run`
//! does) are stopped too. The terminal's signals do not reach that group, so a signal that ends
//! this process stops the group first.

mod capture;

use std::{
    io,
    process::{self, ChildStderr, ChildStdin, ChildStdout, Command, ExitStatus},
};

pub(crate) use capture::Capture;

/// The values of `PYTHONHASHSEED` for the two instances of a user's code. Different seeds expose a
/// loop over a set, and fixed ones make the result repeatable.
pub(crate) const HASH_SEEDS: [&str; 2] = ["1", "3"];

/// A child process, which is stopped when this is dropped.
pub(crate) struct Child(Option<process::Child>);

impl Child {
    /// Starts a command whose standard input and output are piped.
    pub(crate) fn spawn(mut command: Command) -> io::Result<(Self, ChildStdin, ChildStdout)> {
        let mut child = group::spawn(&mut command)?;
        let pipes = child.stdin.take().zip(child.stdout.take());
        let child = Self(Some(child));
        let (input, output) = pipes.ok_or(io::ErrorKind::BrokenPipe)?;
        Ok((child, input, output))
    }

    /// Returns the child's standard error, if it is piped.
    pub(crate) fn take_errors(&mut self) -> Option<ChildStderr> {
        self.0.as_mut()?.stderr.take()
    }

    /// Returns whether the child itself has yet to exit.
    pub(crate) fn is_running(&mut self) -> bool {
        self.0.as_mut().is_some_and(|it| matches!(it.try_wait(), Ok(None)))
    }

    /// Asks the child to end, which lets another instance of this command stop its own children.
    pub(crate) fn interrupt(&self) {
        self.0.as_ref().inspect(|child| group::interrupt(child));
    }

    /// Kills the child and its group. Returns its exit status the first time.
    pub(crate) fn stop(&mut self) -> Option<ExitStatus> {
        let mut child = self.0.take()?;
        group::kill(&child);
        // This fails only if the child has already exited.
        let _ = child.kill();
        child.wait().ok()
    }
}

impl Drop for Child {
    fn drop(&mut self) {
        self.stop();
    }
}

#[cfg(unix)]
pub(crate) mod group {
    use std::{
        io,
        os::unix::process::CommandExt,
        process::{Child, Command},
        sync::{Mutex, MutexGuard, PoisonError},
    };

    use rustix::process::{Pid, Signal, kill_process_group};

    fn running() -> MutexGuard<'static, Vec<Pid>> {
        static GROUPS: Mutex<Vec<Pid>> = Mutex::new(Vec::new());
        GROUPS.lock().unwrap_or_else(PoisonError::into_inner)
    }

    pub(super) fn spawn(command: &mut Command) -> io::Result<Child> {
        crate::signals::watch();
        // The lock is taken first, so that a signal cannot miss the new group.
        let mut groups = running();
        let child = command.process_group(0).spawn()?;
        groups.push(Pid::from_child(&child));
        Ok(child)
    }

    pub(super) fn interrupt(child: &Child) {
        let _ = kill_process_group(Pid::from_child(child), Signal::TERM);
    }

    pub(super) fn kill(child: &Child) {
        let group = Pid::from_child(child);
        let _ = kill_process_group(group, Signal::KILL);
        running().retain(|it| *it != group);
    }

    /// Kills every group. No other can start until the guard is dropped.
    pub(crate) fn kill_all() -> MutexGuard<'static, Vec<Pid>> {
        let groups = running();
        for group in groups.iter() {
            let _ = kill_process_group(*group, Signal::KILL);
        }
        groups
    }
}

#[cfg(not(unix))]
mod group {
    use std::{
        io,
        process::{Child, Command},
    };

    pub(super) fn spawn(command: &mut Command) -> io::Result<Child> {
        command.spawn()
    }

    pub(super) const fn interrupt(_child: &Child) {}

    pub(super) const fn kill(_child: &Child) {}
}
