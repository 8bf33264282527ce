//! `rules --choices`: the menus of a sheet, with the flags that make each choice.

use coordinator_explain::rule_sheet::{RuleChoice, RuleSheet};

use crate::{answer::wrapped, help::MAX_WIDTH};

const USAGE: &str = "To make a choice, add its flags to `rules`, `explain` or `check`. They take \
    the place of any flag that you gave for the same setting.";

pub(super) fn text(sheet: &RuleSheet) -> String {
    let mut rows = Vec::new();
    for role in &sheet.roles {
        for line in role.lines.iter().filter(|line| !line.choices.is_empty()) {
            rows.push(format!(
                "\n{}",
                wrapped(&format!("{}. {}", role.heading, line.text.when), MAX_WIDTH)
            ));
            rows.extend(line.choices.iter().map(entry));
        }
    }
    format!("{}\n{}", rows.concat(), wrapped(USAGE, MAX_WIDTH))
}

/// Returns the label of a choice with its remarks, and its flags on a row of their own.
fn entry(choice: &RuleChoice) -> String {
    let mut parts = vec![choice.label.clone()];
    if choice.is_mistake {
        parts.push("[MISTAKE]".into());
    }
    parts.extend(choice.warning.map(|warning| format!("[Warning: {}]", warning.text)));
    let remarks = choice.side_effect.into_iter().chain(choice.notice.as_deref());
    parts.extend(remarks.map(|remark| format!("[{remark}]")));
    let text = wrapped(&parts.join(" "), MAX_WIDTH - 4).trim_end().replace('\n', "\n    ");

    // Double quotes work in every shell, and no setting has a character that they would expand.
    let flags: Vec<_> = choice.with.iter().map(|value| format!("--with \"{value}\"")).collect();
    let flags = if choice.is_current { "(the current rule)".into() } else { flags.join(" ") };
    format!("  - {text}\n      {flags}\n")
}
