//! Finds the settings of a text scenario that a later line replaces with another value.

use alloc::{format, string::String, vec, vec::Vec};
use core::fmt::{self, Display, Formatter};

use super::{Draft, END, Scenario, apply_setting, lines, program};

/// The maximum number of characters to copy from a line that applies, which may replace any number
/// of others.
const MAX_QUOTED: usize = 200;

/// A setting in a text scenario that has no effect, because a later line gives it another value.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct OverriddenSetting {
    /// The number of the line that has no effect, counted from 1.
    pub line: usize,
    /// That line, such as `mistake: m4`.
    pub ignored: String,
    /// The line that applies instead.
    pub used: String,
    /// Whether the ignored line enables a mistake. A check of the scenario then says nothing about
    /// that mistake.
    pub is_mistake: bool,
}

/// Formats a sentence without the line number or a full stop.
impl Display for OverriddenSetting {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        write!(f, "`{}` is ignored, because `{}` replaces it: remove one", self.ignored, self.used)
    }
}

impl Scenario {
    /// Returns the lines of `text`, from which this scenario was [parsed](Self::from_text), that
    /// have no effect.
    pub fn overridden_settings(&self, text: &str) -> Vec<OverriddenSetting> {
        let (text, _) = program::taken_out(text.trim_start_matches('\u{feff}'), END);
        let mut last = Draft { interventions: vec![], ..self.draft() };
        last.notes.list.clear();

        // The last line of each setting, by name. `participants` and `votes` are the same setting.
        let mut used: Vec<(String, String)> = Vec::new();
        let mut overridden = Vec::new();
        for (line, left, right) in lines(&text).collect::<Vec<_>>().into_iter().rev() {
            let name = left.to_ascii_lowercase();
            let mut draft = last.clone();
            let Some(right) =
                right.filter(|it| apply_setting(&mut draft, &name, it) == Some(Ok(())))
            else {
                continue;
            };

            let (differs, name) = match name.as_str() {
                "participants" => (draft.votes.len() != last.votes.len(), "votes"),
                name => (draft != last, name),
            };
            let given = format!("{left}: {right}");
            match used.iter().find(|(known, _)| known == name) {
                None => used.push((name.into(), given)),
                Some((_, used)) if differs => {
                    let is_mistake = name == "mistake"
                        && draft
                            .info()
                            .option(name)
                            .is_some_and(|place| draft.options.get(place) != 0);
                    let used = used.chars().take(MAX_QUOTED).collect();
                    overridden.push(OverriddenSetting { line, ignored: given, used, is_mistake });
                }
                Some(_) => {}
            }
        }

        overridden.reverse();
        overridden
    }
}
