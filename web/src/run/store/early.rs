//! Keeps the presses that come before the code for new runs, and applies them once it has loaded.

use std::{mem::take, rc::Rc};

use coordinator_engine::scenario::{Fault, MAX_INTERVENTIONS};
use coordinator_protocols::protocol::{ProcessId, WorkOutcome};

use super::{Action, Acts, Edit, Notice, Selection, State};

const WAITING: &str = "Loading… The run waits here until your change can be applied.";

/// A press on the picture, which is the only control that offers a change so early.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct EarlyPress {
    cursor: u32,
    change: Change,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Change {
    Fault(Fault),
    Vote(ProcessId, WorkOutcome),
}

impl State {
    /// Holds playback, and keeps an action for [`Self::enable`].
    pub(super) fn postpone(&mut self, action: &Edit) {
        let change = match *action {
            Edit::Intervene(fault) => Change::Fault(fault),
            Edit::SetVote(process, vote) => Change::Vote(process, vote),
            _ => return,
        };

        // The control has not moved yet, so a second press repeats the first.
        let presses = Rc::make_mut(&mut self.early_presses);
        presses.retain(|press| press.change != change);
        if presses.len() < MAX_INTERVENTIONS {
            presses.push(EarlyPress { cursor: self.cursor, change });
        }

        self.hold(self.cursor);
        self.notice = Some(Notice { awaits_code: true, ..Notice::that_stays(WAITING) });
    }

    /// Enables new runs, and applies each early press at the cursor at which it was made.
    pub(super) fn enable(&mut self, acts: &'static Acts) {
        self.acts = Some(acts);
        (acts.find_firings)(&self.run);
        self.notice.take_if(|notice| notice.awaits_code);

        // A change closes the menu, which the user may be waiting for as well. Message ids differ
        // between runs.
        let menu = self.menu.clone().filter(|menu| !matches!(menu.target, Selection::Message(_)));
        let mut previous = None;
        for &EarlyPress { cursor, change } in take(&mut self.early_presses).iter() {
            // Presses at one cursor follow each other, as they do on a page that has loaded.
            if previous.replace(cursor) != Some(cursor) {
                self.hold(cursor);
            }
            self.apply(Action::Edit(match change {
                Change::Fault(fault) => Edit::Intervene(fault),
                Change::Vote(process, vote) => Edit::SetVote(process, vote),
            }));
        }

        if let Some(request) = menu {
            self.open_menu(self.fault_button, request);
        }
    }
}
