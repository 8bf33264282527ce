//! Reads the option `accepted` of a declaration, and writes the entries that a user can add to it.

use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use super::{CodeError, gaps::MAX_GAPS, recording::Kit};
use crate::{Acceptance, Caution, CautionKind, assumptions::MAX_ACCEPTED};

/// The decision to keep the cautions of one kind about some calls.
#[derive(Deserialize)]
pub(super) struct AcceptedCaution {
    kind: CautionKind,
    tasks: Vec<String>,
}

/// Divides the entries into those for findings and those for cautions.
pub(super) fn read(
    entries: &[Value],
) -> Result<(Vec<Acceptance>, Vec<AcceptedCaution>), CodeError> {
    let has_reason = |it: &Value| it["reason"].as_str().is_some_and(|it| !it.trim().is_empty());
    if entries.len() > MAX_ACCEPTED || !entries.iter().all(has_reason) {
        return Err(CodeError::new(format!(
            "`accepted` must have at most {MAX_ACCEPTED} findings, each with a reason"
        )));
    }

    let (mut findings, mut cautions) = (Vec::new(), Vec::new());
    for entry in entries {
        match (Acceptance::deserialize(entry), AcceptedCaution::deserialize(entry)) {
            (Ok(finding), _) => findings.push(finding),
            (_, Ok(caution)) => cautions.push(caution),
            _ => {
                return Err(CodeError::new(format!(
                    "`accepted` has an invalid entry of the kind {}: copy the kind and the names from the report",
                    entry["kind"]
                )));
            }
        }
    }
    Ok((findings, cautions))
}

/// Removes the accepted cautions, and adds its entry to each of the others, except a branch. Returns
/// notes on the acceptances that are used, and a warning for each that is not.
pub(super) fn settle(
    cautions: &mut Vec<Caution>,
    accepted: &[AcceptedCaution],
    kit: Kit,
) -> (Vec<String>, Vec<String>) {
    let (mut notes, mut warnings, mut branches) = (Vec::new(), Vec::new(), 0);
    for AcceptedCaution { kind, tasks } in accepted {
        let (count, entry) = (cautions.len(), entry(Some(kit), kind, tasks));
        cautions.retain(|it| tasks.is_empty() || it.kind != Some(*kind) || it.tasks != *tasks);
        if cautions.len() == count {
            warnings
                .push(format!("The acceptance {entry} matches no caution: correct or remove it"));
        } else if *kind == CautionKind::UntriedBranch {
            branches += 1;
        } else if notes.len() < MAX_GAPS {
            notes.push(format!("The declaration accepts a caution with {entry}"));
        }
    }
    if branches > 0 {
        let noun = if branches == 1 { "branch" } else { "branches" };
        notes.push(format!("The declaration accepts {branches} untried {noun}"));
    }

    // The limit comes last, so that accepted cautions cannot crowd out an open one. It spares the
    // branches, so that one check lists all of them.
    let mut others = 0;
    cautions.retain(|caution| {
        others += usize::from(!caution.is_branch());
        caution.is_branch() || others <= MAX_GAPS
    });
    for caution in cautions.iter_mut().filter(|it| !it.tasks.is_empty() && !it.is_branch()) {
        let entry = entry(Some(kit), caution.kind, &caution.tasks);
        caution.fix = format!("{}. If it is harmless, add {entry} to `accepted`", caution.fix);
    }
    (notes, warnings)
}

/// Returns the [`source`] of an entry in backticks.
pub(super) fn entry(kit: Option<Kit>, kind: impl Serialize, tasks: &[String]) -> String {
    format!("`{}`", source(kit, kind, tasks))
}

/// Returns an entry of `accepted` in the language of a kit.
pub(super) fn source(kit: Option<Kit>, kind: impl Serialize, tasks: &[String]) -> String {
    let tasks: Vec<_> = tasks.iter().map(|task| literal(task)).collect();
    let (kind, tasks) = (json!(kind), tasks.join(", "));
    match kit {
        Some(Kit::JavaScript) => format!(r#"{{ kind: {kind}, tasks: [{tasks}], reason: "" }}"#),
        _ => format!(r#"finding({kind}, {tasks}, reason="")"#),
    }
}

/// Returns a string literal for Python and JavaScript. It has no character that a report would
/// escape in a way of its own, so it can be copied from any of them.
pub(super) fn literal(text: &str) -> String {
    let escape = |character: char| match character {
        '\u{7f}'..='\u{9f}' | '\u{2028}'..='\u{202e}' | '\u{2066}'..='\u{2069}' => {
            format!("\\u{:04x}", u32::from(character))
        }
        _ => character.into(),
    };
    json!(text).to_string().chars().map(escape).collect()
}
