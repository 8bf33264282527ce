//! Refuses a setting or an intervention after the line that ends a scenario, where it would have no
//! effect.

use alloc::format;

use super::{END, SETTINGS, TextError, apply_setting, halves, intervention};
use crate::{
    nearest::nearest,
    scenario::{Draft, phrases::Names},
};

/// The indentation of the sentences in a golden run's trace, which can resemble faults.
const NARRATION: &str = "        ";

/// Checks the lines after [`END`], if the text has it.
pub(super) fn check_rest(text: &str, draft: &Draft, names: Names<'_>) -> Result<(), TextError> {
    let mut rest = (1..).zip(text.lines()).skip_while(|(_, text)| text.trim() != END);
    let Some((end, divider)) = rest.next() else { return Ok(()) };

    let narration = format!("{}{NARRATION}", divider.trim_end().trim_end_matches(END));
    let mut stated = rest.filter(|(_, text)| !text.starts_with(&narration));
    stated.find(|(_, text)| is_meant(text.trim(), draft, names)).map_or(Ok(()), |(line, text)| {
        let why = format!(
            "`{}` has no effect after `{END}`, which ends the scenario: move it before line {end}, or put `#` before it",
            text.trim()
        );
        Err(TextError::Line { line, why })
    })
}

/// Returns whether a line is a fault, begins with a setting or a trigger, or is a setting but for its
/// spelling.
fn is_meant(text: &str, draft: &Draft, names: Names<'_>) -> bool {
    let Some((left, right)) = halves(text) else { return false };
    let options = names.info.options.iter().map(|option| option.id);
    let mut settings = options.chain(SETTINGS).chain(["protocol", "program"]);

    // The value tells a misspelt key from a remark, such as `Notes:`, which resembles `votes:`.
    let near = nearest(&left.to_ascii_lowercase(), settings.clone()).zip(right);
    let applied = near.and_then(|(key, value)| apply_setting(&mut draft.clone(), key, value));
    let has_key = right.is_some()
        && (settings.any(|it| it.eq_ignore_ascii_case(left))
            || intervention::trigger(left, names).is_ok());
    has_key
        || applied.is_some_and(|it| it.is_ok())
        || intervention::read(left, right, names).is_ok()
}
