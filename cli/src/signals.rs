//! Cleans up before a signal ends this process: it lets a write finish, and stops the children.

use std::sync::{Mutex, MutexGuard, PoisonError};

/// Keeps a signal from ending the process until the guard is dropped. Calls must not be nested.
pub(crate) fn defer() -> MutexGuard<'static, ()> {
    static DEFERRED: Mutex<()> = Mutex::new(());
    #[cfg(unix)]
    watch();
    DEFERRED.lock().unwrap_or_else(PoisonError::into_inner)
}

/// Starts to handle the signals, unless that has been done.
#[cfg(unix)]
pub(crate) fn watch() {
    use std::{
        io::{self, IsTerminal},
        sync::Once,
        thread,
    };

    use signal_hook::{
        consts::{SIGHUP, SIGINT, SIGQUIT, SIGTERM},
        iterator::Signals,
        low_level::emulate_default_handler,
    };

    static WATCH: Once = Once::new();
    WATCH.call_once(|| {
        // Handling SIGHUP would defeat `nohup`, which redirects standard error away from the
        // terminal.
        let hangup = io::stderr().is_terminal().then_some(SIGHUP);
        let Ok(mut signals) = Signals::new([SIGINT, SIGQUIT, SIGTERM].into_iter().chain(hangup))
        else {
            return;
        };

        // Under a tight limit on memory the thread may not start, and a write must still succeed.
        let _ = thread::Builder::new().spawn(move || {
            for signal in &mut signals {
                let _deferred = defer();
                let _groups = crate::child::group::kill_all();
                let _ = emulate_default_handler(signal);
            }
        });
    });
}

#[cfg(all(test, unix))]
mod tests {
    use std::{env, os::unix::process::ExitStatusExt, process::Command, thread};

    use signal_hook::{consts::SIGTERM, low_level::raise};

    const IS_CHILD: &str = "COORDINATOR_SIGNAL_TEST";

    #[test]
    fn a_deferred_signal_ends_the_process_afterwards() {
        if env::var_os(IS_CHILD).is_some() {
            let deferred = super::defer();
            raise(SIGTERM).unwrap();
            std::io::Write::write_all(&mut std::io::stderr(), b"written").unwrap();
            drop(deferred);
            loop {
                thread::park();
            }
        }

        let mut test = Command::new(env::current_exe().unwrap());
        let output = test.arg("signals::tests").env(IS_CHILD, "1").output().unwrap();
        assert_eq!((output.status.signal(), &*output.stderr), (Some(SIGTERM), &b"written"[..]));
    }
}
