//! The rules of a service that an orchestrator commands. Its log determines everything that it must
//! do.

use serde_json::json;

use super::{Input, Process, Reaction, Role};

const RECORDS: [&str; 6] = ["did", "refused", "undid", "tombstone", "reserved", "released"];

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(in crate::rules) struct Service {
    step: usize,
    is_checkout: bool,
}

impl Service {
    pub(super) const fn new(step: usize, is_checkout: bool) -> Self {
        Self { step, is_checkout }
    }

    const fn reserves(&self) -> bool {
        self.is_checkout && self.step == 0
    }

    /// Requires this reply and no other, after this record if there is one.
    fn replies(&self, it: &mut Reaction<'_>, record: Option<&'static str>, reply: &str) {
        let fields = json!({ "step": self.step });
        let mut others = RECORDS.to_vec();
        others.retain(|it| Some(*it) != record);
        // Refusing or cancelling a step that can no longer take effect changes nothing.
        if it.before.last_of(&RECORDS).is_some_and(|it| !["did", "reserved"].contains(&it.0)) {
            others.retain(|it| !["refused", "tombstone"].contains(it));
        }

        it.never_writes(&others).never_performs();
        if let Some(record) = record {
            it.forces(record, &fields, &[reply]);
        }
        it.sends_only(reply).sends_with("O", reply, &fields).sends_only_to("O");
    }

    fn starts(&self, it: &mut Reaction<'_>, work: &str) {
        it.performs(work, Some(self.step)).sends_nothing().never_writes(&RECORDS);
    }

    fn obey(&self, it: &mut Reaction<'_>, command: &str) {
        if !it.before.work.is_empty() {
            it.rule("ignore-while-working").does_nothing();
            return;
        }

        let last = it.before.last_of(&RECORDS).map(|it| it.0);
        let repeated = if self.reserves() { "repeat-as-inventory" } else { "repeat-reply" };
        match (command, last) {
            ("DO", None) => self.starts(it.rule("run-step"), "step"),
            ("DO", Some("did" | "reserved")) => self.replies(it.rule(repeated), None, "DONE"),
            ("DO", Some("refused" | "released")) => {
                self.replies(it.rule(repeated), None, "REFUSED");
            }
            ("DO", _) => self.replies(it.rule("refuse-after-undo"), None, "REFUSED"),
            ("UNDO", None) => self.replies(it.rule("tombstone"), Some("tombstone"), "UNDONE"),
            ("UNDO", Some("did")) => self.starts(it.rule("run-compensation"), "compensate"),
            ("UNDO", Some("reserved")) => {
                self.replies(it.rule("release-item"), Some("released"), "UNDONE");
            }
            ("UNDO", Some("refused")) => self.replies(it.rule("nothing-to-undo"), None, "UNDONE"),
            ("UNDO", _) => self.replies(it.rule(repeated), None, "UNDONE"),
            (_, Some("reserved")) => self.replies(it.rule("sell-item"), Some("did"), "CONFIRMED"),
            _ => self.replies(it.rule(repeated), None, "CONFIRMED"),
        }
    }
}

impl Role for Service {
    fn inputs(&self, process: &Process) -> Vec<Input> {
        let has_done = process.has_logged("did");
        // The supplied orchestrator undoes the first step only once it has completed.
        let may_undo = if self.reserves() { !has_done } else { self.step > 0 || has_done };
        let may_confirm =
            self.reserves() && process.has_logged("reserved") && !process.has_logged("released");

        let commands = [("DO", true), ("UNDO", may_undo), ("CONFIRM", may_confirm)];
        let commands =
            commands.into_iter().filter(|it| it.1).map(|it| Input::of_step("O", it.0, self.step));
        commands.chain(super::work_outcomes()).collect()
    }

    fn may_restart(&self) -> bool {
        true
    }

    fn restoring_rule(&self) -> Option<&'static str> {
        Some("restore-service")
    }

    fn judge(&mut self, it: &mut Reaction<'_>) {
        match *it.input {
            Input::Message(_, command, _) => self.obey(it, command),
            Input::Finished(_, "failed") => {
                _ = it.rule("failed-work").never_writes(&RECORDS).sends_nothing();
            }
            Input::Finished("compensate", _) => {
                self.replies(it.rule("log-compensation"), Some("undid"), "UNDONE");
            }
            Input::Finished(_, "refused") => {
                self.replies(it.rule("log-refusal"), Some("refused"), "REFUSED");
            }
            Input::Finished(..) if self.reserves() => {
                self.replies(it.rule("reserve-item"), Some("reserved"), "DONE");
            }
            Input::Finished(..) => self.replies(it.rule("log-step"), Some("did"), "DONE"),
            Input::Restart => {
                _ = it.rule("restore-service").never_writes(&RECORDS).never_performs();
            }
            // A reservation awaits CONFIRM or UNDO.
            _ if it.before.last_of(&RECORDS).is_some_and(|it| it.0 == "reserved") => {}
            Input::Start | Input::Timeout => it.falls_silent(),
        }
    }
}
