//! The text of the caveats about a definition and its data.

use coordinator_saga::{Caveat, MachineReview};

use super::{Paragraph, Text};

impl Text<'_> {
    /// Lists the open caveats. Consecutive ones with the same fix state it once, after the last.
    pub(in crate::saga) fn caveats(&self, review: &MachineReview) -> Paragraph {
        let mut lines = Vec::new();
        for (index, Caveat { line, message, fix, .. }) in review.caveats.iter().enumerate() {
            lines.push(format!("{}: caveat {}: {message}.", self.place(*line), index + 1));
            if review.caveats.get(index + 1).is_none_or(|next| next.fix != *fix) {
                lines.push(format!("  Fix:  {fix}."));
            }
        }
        lines
    }
}
