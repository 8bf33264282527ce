//! The text of accepted defects and of warnings.

use coordinator_saga::MachineReview;
use serde_json::json;

use super::{Paragraph, Text, section};

impl Text<'_> {
    /// Lists the accepted defects, and the warnings about the definition and its saved entries.
    pub(in crate::saga) fn accepted_and_warnings(&self, review: &MachineReview) -> [Paragraph; 2] {
        let accepted = review.accepted.iter().flat_map(|it| {
            [
                format!("{}: accepted: {}.", self.place(it.finding.line), it.finding.message),
                format!("  Reason: {}", it.acceptance.reason),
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

    /// Returns the entry of an assumptions file that accepts each defect, once it has a reason.
    pub(super) fn how_to_accept(&self, review: &MachineReview) -> Paragraph {
        let entry = |index: usize| {
            let acceptance = review.acceptance(index, "")?;
            // JSON is valid YAML, whatever the names contain.
            let (kind, tasks) = (json!(acceptance.kind), json!(acceptance.tasks));
            Some(format!(
                "      - {{ kind: {kind}, tasks: {tasks}, reason: \"\" }} # {}",
                index + 1
            ))
        };
        let entries: Paragraph = (0..review.report.defects.len()).filter_map(entry).collect();
        if entries.is_empty() {
            return entries;
        }

        let file = self.assumptions.unwrap_or("the assumptions file");
        let heading = format!("To accept a defect, put its entry in {file}, and give a reason:");
        let version = self.assumptions.is_none().then(|| "  version: 1".into());
        let keys = ["  accepted:".into(), format!("    {}:", json!(review.report.name))];
        section(&heading, version.into_iter().chain(keys).chain(entries))
    }
}
