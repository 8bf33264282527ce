//! Changes a scenario by lines of the text format.

use alloc::string::{String, ToString};

use super::{Draft, Scenario, TextError, program::LANGUAGE};
use crate::program::Program;

impl Scenario {
    /// Returns the scenario with these lines added to its text, such as `after step 3: crash C`.
    ///
    /// # Errors
    /// Returns the reason why a line is invalid.
    pub fn with_lines(&self, lines: &[impl AsRef<str>]) -> Result<Self, String> {
        let mut text = self.to_text();
        let custom = Some(self.protocol).filter(|it| it.is_custom());
        let read = |text: &str| Self::read(text, Some(&LANGUAGE), custom);

        // An option that is called `seed`, for example, would be read back as another setting.
        if custom.is_some() && read(&text).as_ref() != Ok(self) {
            let why = "this scenario cannot be written as text, because a name in its protocol is ambiguous there: \
                use `Draft::with` instead";
            return Err(why.into());
        }

        for line in lines {
            let line = line.as_ref().replace('\n', " ");
            // The text form has only a recording, for which a missing label is no error.
            if let Some((_, script)) = line.split_once(':').filter(|it| it.0.trim() == "script") {
                self.require_labels(script).map_err(|why| why.to_string())?;
            }
            text += &line;
            text.push('\n');
        }
        let changed = read(&text).map_err(|why| match why {
            // Omit the line number, which refers to generated text that the user has not seen.
            TextError::Line { why, .. } => why,
            why => why.to_string(),
        })?;

        // The text form loses the connection to a running program, so restore it.
        let Some(program) = self.program.clone().filter(Program::is_external) else {
            return Ok(changed);
        };
        Draft { program: Some(program), ..changed.draft() }.build().map_err(|why| why.to_string())
    }
}
