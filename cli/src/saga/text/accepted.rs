//! The text of accepted defects and caveats, and of warnings.

use coordinator_saga::{Acceptance, MachineReview};
use serde_json::json;

use super::{Paragraph, Text, section};

impl Text<'_> {
    /// Lists the accepted defects and caveats, and the warnings about the definition and its saved entries.
    pub(in crate::saga) fn accepted_and_warnings(&self, review: &MachineReview) -> [Paragraph; 2] {
        let defects = review.accepted.iter();
        let defects = defects.map(|it| (it.finding.line, &it.finding.message, &it.acceptance));
        let caveats = review.accepted_caveats.iter();
        let caveats =
            caveats.filter_map(|it| Some((it.line, &it.message, it.acceptance.as_ref()?)));
        let accepted = defects.chain(caveats).flat_map(|(line, message, acceptance)| {
            [
                format!("{}: accepted: {message}.", self.place(line)),
                format!("  Reason: {}", acceptance.reason),
            ]
        });

        let file = self.assumptions.unwrap_or(self.file);
        let warnings = review
            .warnings
            .iter()
            .map(|it| format!("{file}: warning: {it}{}", if it.ends_with('?') { "" } else { "." }));
        let of_source = review.source_warnings.iter();
        let of_source = of_source.map(|it| format!("{}: warning: {it}.", self.place(it.line)));

        [accepted.collect(), of_source.chain(warnings).collect()]
    }

    /// Returns the entry of an assumptions file that accepts each defect and caveat, once it has a reason.
    pub(super) fn how_to_accept(&self, review: &MachineReview) -> Paragraph {
        let defect =
            |index: usize| Some(entry(&review.acceptance(index, "")?, &(index + 1).to_string()));
        let caveats = (1..).zip(&review.caveats).filter_map(|(number, caveat)| {
            Some(entry(caveat.acceptance.as_ref()?, &format!("caveat {number}")))
        });
        let entries: Paragraph =
            (0..review.defects.len()).filter_map(defect).chain(caveats).collect();
        if entries.is_empty() {
            return entries;
        }

        let file = self.assumptions.unwrap_or("the assumptions file");
        let heading = format!(
            "To accept {}, put its entry in {file}, and give a reason:",
            acceptable(review)
        );
        let version = self.assumptions.is_none().then(|| "  version: 1".into());
        let keys = ["  accepted:".into(), format!("    {}:", json!(review.name))];
        section(&heading, version.into_iter().chain(keys).chain(entries))
    }
}

/// Names the kinds of finding that a review lets the user accept.
pub(super) fn acceptable(review: &MachineReview) -> &'static str {
    let has_caveat = review.caveats.iter().any(|caveat| caveat.acceptance.is_some());
    match (review.defects.is_empty(), has_caveat) {
        (_, false) => "a defect",
        (true, true) => "a caveat",
        (false, true) => "a defect or a caveat",
    }
}

fn entry(acceptance: &Acceptance, comment: &str) -> String {
    // JSON is valid YAML, whatever the names contain.
    let kind = acceptance.caveat.map_or_else(|| json!(acceptance.kind), |caveat| json!(caveat));
    let tasks = json!(acceptance.tasks);
    let field = acceptance.field.as_ref().map(|it| format!(" field: {},", json!(it)));
    let field = field.unwrap_or_default();
    format!("      - {{ kind: {kind}, tasks: {tasks},{field} reason: \"\" }} # {comment}")
}
