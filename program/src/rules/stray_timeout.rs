//! Finds a timeout that the specification does not ask for, and that makes a later reaction wrong.
//!
//! Such a handler breaks no rule if it changes only variables, for example by letting a lock expire.
//! The handler that then trusts those variables does, although its code is right.

use coordinator_engine::program::wire::canonical;
use serde_json::Value;

use super::{Finding, roles::Monitor};
use crate::Session;

/// The tasks without faults, in which no role needs a timer.
const UNTIMED_TASKS: [u8; 2] = [1, 4];

impl Finding {
    /// Returns the index of the last unspecified timeout that has changed the process, if the other
    /// inputs alone break no rule.
    pub(super) fn stray_timeout(&self, session: &Session) -> Option<usize> {
        let last = self.history.last()?;
        let is_untimed = UNTIMED_TASKS.contains(&self.task)
            || matches!(
                last.before.monitor,
                Some(Monitor::Service(_) | Monitor::Shard(_) | Monitor::Acceptor(_))
            );
        if !is_untimed
            || last.is_timeout()
            || self.breach.is_warning
            || !last.reply["error"].is_null()
        {
            return None;
        }

        let timeout = self.history.windows(2).rposition(|pair| {
            pair[0].is_timeout()
                && pair[0].before.process.variables != pair[1].before.process.variables
        })?;
        let mut is_cause = false;
        session.replies().speculate_aside(&mut || {
            is_cause = self.is_right_without_timeouts(session, timeout) == Some(true);
        });
        is_cause.then_some(timeout)
    }

    /// Gives the inputs from `start` on again, except the timeouts. Returns `None` if one of them is
    /// then impossible, or gets no reply.
    fn is_right_without_timeouts(&self, session: &Session, start: usize) -> Option<bool> {
        let mut watched = self.history[start].before.clone();
        let mut request = self.request.clone();
        for step in self.history[start..].iter().filter(|step| !step.is_timeout()) {
            if step.input.get("finished").is_some() && watched.process.work.is_empty() {
                return None;
            }
            let allowed = watched.recognise(&step.input)?;
            request["input"] = step.input.clone();
            request["state"] =
                if step.is_restart() { Value::Null } else { watched.process.variables.value() };

            let reply = serde_json::from_str(&session.reply(&canonical(&request))?).ok()?;
            let breaches = watched.react(Some(&allowed), &step.input, &reply);
            if breaches.iter().any(|breach| !breach.is_warning) {
                return Some(false);
            }
        }
        Some(true)
    }
}
