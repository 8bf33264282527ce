//! The script of a draft, for protocols that use one.

#[cfg(test)]
mod tests;

use alloc::{format, string::String, vec::Vec};

use coordinator_input::SEPARATORS;
use coordinator_protocols::protocol::{
    Level, ProtocolInfo, READ_BACK, Script, ScriptError, ScriptInfo, WorkOutcome,
};

use super::{Draft, Invalid, Scenario};
use crate::{
    nearest::nearest,
    program::{StoredWorkload, Workload, WorkloadError, workload::Key},
    registry::ProtocolId,
};

impl Draft {
    /// Creates a failure-free run of a new script at an isolation level, on that level's
    /// [default number of shards](Level::default_shards).
    ///
    /// # Errors
    /// If the script is invalid. The error names the problem and its position.
    #[expect(clippy::missing_panics_doc, reason = "every level has a variant")]
    pub fn of_script(level: Level, text: &str) -> Result<Self, WorkloadError> {
        let (protocol, variant) = ProtocolId::variant(level.variant()).expect("it is registered");
        let options = protocol.info().options_of(variant);
        Self { options, ..Self::new(protocol, level.default_shards()) }.with_script(text)
    }

    /// Replaces the script with one in textbook notation, such as `T1: r(x) w(y); T2: r(y)`. The
    /// built-in stores also take a [`Workload`].
    ///
    /// # Errors
    /// If the script is invalid for the protocol. The error names the problem and its position.
    pub fn with_script(mut self, text: &str) -> Result<Self, WorkloadError> {
        self.read_script(text)?;
        Ok(self)
    }

    /// Replaces the script with a workload. One that has only default values is stored as a script
    /// alone.
    ///
    /// # Errors
    /// If the protocol has no script, or is a user's store and the workload is more than a script.
    pub fn with_workload(mut self, workload: Workload) -> Result<Self, WorkloadError> {
        self.set_workload(workload)?;
        Ok(self)
    }

    /// Returns the script as text, with its values and order, or `None` if the protocol does not
    /// use scripts.
    pub fn script_text(&self) -> Option<String> {
        match &self.workload {
            Some(workload) => Some(workload.text().into()),
            None => self.info().script.map(|info| info.text(&self.script)),
        }
    }

    /// Returns the keys that a script with declarations does not declare, each with the declared
    /// key that it resembles.
    pub(crate) fn undeclared_keys(&self) -> Vec<(&Key, Option<&str>)> {
        let keys = self.workload.as_ref().map_or(&[][..], |it| it.workload().keys());
        let declared = || keys.iter().filter(|key| key.is_declared()).map(Key::name);
        let others = keys.iter().filter(|key| !key.is_declared() && declared().next().is_some());
        others.map(|key| (key, nearest(key.name(), declared()))).collect()
    }

    /// Returns whether the protocol is a built-in store.
    pub(super) fn takes_workload(&self) -> bool {
        !self.protocol.takes_program() && self.protocol.info().script.is_some()
    }

    /// Parses and stores a script. After an error, the draft is unchanged.
    pub(super) fn read_script(&mut self, text: &str) -> Result<(), WorkloadError> {
        // As white space, a separator would join two transactions.
        let text = &text.replace(SEPARATORS, "\n");
        self.require_labels(text)?;
        match self.script_info()?.parse(text) {
            // Only a workload remembers a missing label.
            Ok(_)
                if self.takes_workload()
                    && let Ok(workload) = Workload::parse(text)
                    && !workload.unlabelled.is_empty() =>
            {
                self.set_workload(workload)?;
            }
            Ok(script) => self.set_script(script),
            Err(_) if self.takes_workload() => self.set_workload(Workload::parse(text)?)?,
            // A user's store. A misspelt key keeps its own error, and a valid workload is refused
            // as a whole.
            Err(error) if is_unknown_name(&error) => return Err(error.into()),
            Err(error) => self.set_workload(Workload::parse(text).map_err(|_| error)?)?,
        }
        Ok(())
    }

    /// Refuses a stray semicolon in the script of a user's running store, whose scenario cannot keep
    /// the warning until a check. A stored run has only a recording, so it still opens.
    pub(super) fn require_labels(&self, text: &str) -> Result<(), ScriptError> {
        let is_running = self.program.as_ref().is_some_and(|it| !it.is_recording());
        if !is_running || self.info().script.is_none() {
            return Ok(());
        }
        let slip = Workload::parse(text).ok().and_then(|it| it.missing_labels().next());
        slip.map_or(Ok(()), Err)
    }

    pub(super) fn set_workload(&mut self, workload: Workload) -> Result<(), WorkloadError> {
        let info = self.script_info()?;
        let script = workload.script();
        let keeps_warning = self.takes_workload() && !workload.unlabelled.is_empty();
        if workload.is_plain() && !keeps_warning && info.check(&script).is_ok() {
            self.set_script(script);
        } else if self.takes_workload() {
            self.script = script;
            self.workload = Some(StoredWorkload::new(workload));
        } else {
            return Err(WorkloadError::own_store(info.objects));
        }
        Ok(())
    }

    fn set_script(&mut self, script: Script) {
        (self.script, self.workload) = (script, None);
    }

    fn script_info(&self) -> Result<ScriptInfo, ScriptError> {
        self.info().script.ok_or_else(|| ScriptError::Unscripted(self.info().name))
    }

    pub(super) fn check_script(&self) -> Result<(), Invalid> {
        match self.workload.as_ref().map(StoredWorkload::script) {
            Some(script) if *script == self.script => Ok(()),
            Some(_) => Err(Invalid::Program(
                "`script` differs from the script with values in `workload`: set both with `Draft::with_script`".into(),
            )),
            None if self.info().script.is_none() && self.script == Script::default() => Ok(()),
            None => Ok(self.script_info()?.check(&self.script)?),
        }
    }
}

impl Scenario {
    /// Returns whether the script differs from the protocol's default.
    pub fn has_own_script(&self) -> bool {
        self.workload.is_some() || self.script != initial(self.info())
    }

    /// Returns this scenario with another script. Unlike [`Draft::with_script`], it keeps the
    /// interventions by the names of their processes, whose numbers depend on the script.
    ///
    /// # Errors
    /// Returns the reason why the script is invalid, or why an intervention no longer fits.
    pub fn with_transactions(&self, script: &str) -> Result<Self, String> {
        self.with_lines(&[format!(
            "script: {}",
            script.replace(SEPARATORS, ";").replace('\n', ";")
        )])
    }

    /// Returns a built-in store without its faults, on the shards that a new script gets. Any other
    /// scenario stays as it is.
    #[must_use]
    pub fn for_new_script(&self) -> Self {
        let resized = Level::of(&self.setup()).and_then(|level| {
            let mut draft = self.undisturbed_draft();
            draft.votes.resize(level.default_shards().into(), WorkOutcome::Done);
            draft.build().ok()
        });
        resized.unwrap_or_else(|| self.clone())
    }

    /// Returns this scenario with a read-back, if it is an undisturbed run of a user's running store.
    /// The extra client would change the processes that an intervention names.
    #[must_use]
    pub fn with_read_back(self) -> Self {
        let is_running = self.program.as_ref().is_some_and(|it| !it.is_recording());
        let mut draft = self.draft();
        if is_running && self.is_undisturbed() && draft.set_option(READ_BACK.id, 1).is_ok() {
            draft.notes.list.clear();
            return draft.build().unwrap_or(self);
        }
        self
    }
}

fn is_unknown_name(error: &ScriptError) -> bool {
    matches!(error, ScriptError::Word { found, .. } if found.chars().all(char::is_alphanumeric))
}

/// Returns the default script.
pub(super) fn initial(info: &ProtocolInfo) -> Script {
    info.script.map_or_else(Script::default, |info| info.initial())
}

/// Returns whether a line of a text scenario that starts with `left` looks like a part of a script.
pub(super) fn is_part(left: &str) -> bool {
    let is_transaction = left.strip_prefix(['T', 't']).is_some_and(|it| it.parse::<u8>().is_ok());
    is_transaction || left.eq_ignore_ascii_case("order") || left.contains('=')
}
