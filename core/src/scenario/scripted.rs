//! The script of a draft, for protocols that use one.

use super::Draft;
use crate::protocol::{ProtocolInfo, Script, ScriptError};

impl Draft {
    /// Replaces the script with one in textbook notation, such as `T1: r(x) w(y); T2: r(y)`.
    ///
    /// # Errors
    /// If the script is invalid for the protocol. The error names the word and its position.
    pub fn scripted(self, text: &str) -> Result<Self, ScriptError> {
        let script = parse(self.info(), text)?;
        Ok(Self { script, ..self })
    }

    /// Returns the script as text, or `None` if the protocol does not use scripts.
    pub fn script_text(&self) -> Option<alloc::string::String> {
        self.info().script.map(|info| info.text(&self.script))
    }
}

/// Returns the default script.
pub(super) fn initial(info: &ProtocolInfo) -> Script {
    info.script.map_or_else(Script::default, |info| info.initial())
}

pub(super) fn parse(info: &ProtocolInfo, text: &str) -> Result<Script, ScriptError> {
    info.script.ok_or(ScriptError::Unscripted(info.name))?.parse(text)
}

pub(super) fn check(info: &ProtocolInfo, script: &Script) -> Result<(), ScriptError> {
    match info.script {
        Some(info) => info.check(script),
        None if *script == Script::default() => Ok(()),
        None => Err(ScriptError::Unscripted(info.name)),
    }
}
