//! The source file that a greeting may include.

use alloc::{
    format,
    string::{String, ToString},
};

use serde::{Deserialize, Serialize};
use serde_json::Value;

use super::{greeting::MAX_NAME, json::shortened};

/// The source file of a program, which is only displayed.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ProgramSource {
    /// The file name, such as `main.py`.
    pub name: String,
    /// The language in lower case, such as `python` or `javascript`.
    pub language: String,
    /// The content of the file.
    pub text: String,
}

impl ProgramSource {
    /// The maximum length of the text, in bytes.
    pub const MAX_LENGTH: usize = 64 * 1024;
}

/// Parses the optional `source` field of a greeting.
pub(super) fn source(value: &Value) -> Result<Option<ProgramSource>, String> {
    if value.is_null() {
        return Ok(None);
    }
    let field = |name: &str| {
        value[name].as_str().ok_or_else(|| format!("`source.{name}` must be a string."))
    };
    let text = field("text")?;
    if text.len() > ProgramSource::MAX_LENGTH {
        let (found, most) = (text.len(), ProgramSource::MAX_LENGTH);
        return Err(format!("The source has {found} bytes, but the limit is {most}."));
    }
    Ok(Some(ProgramSource {
        name: shortened(field("name")?, 80),
        language: shortened(field("language")?, MAX_NAME).to_ascii_lowercase(),
        text: text.to_string(),
    }))
}
