//! The parts of the text format that are particular to a saga that is written as code.

use coordinator_saga::{Error, FindingReport, MachineReview, Snippet, workflow::FindingKind};

use super::{Paragraph, Text, bounds, conditions, failures, links, section, shortened};

impl<'a> Text<'a> {
    /// Refers to a file of code. `source` is its text, or empty if it cannot be read.
    pub(in crate::saga) fn of_code(file: &'a str, source: &'a str) -> Self {
        Self {
            file,
            assumptions: None,
            arguments: String::new(),
            code: Some(source),
            is_verbose: false,
        }
    }

    pub(super) fn function(&self, review: &MachineReview) -> Vec<Paragraph> {
        let mut paragraphs = vec![[self.answer(review), conditions(review)].concat()];
        paragraphs.extend((1..).zip(&review.defects).map(|(n, it)| self.defect(n, it, true)));
        paragraphs.extend(self.gaps(review));
        paragraphs.extend(review.table.as_ref().map(failures::table));
        paragraphs.push(self.manual_checks(review));
        paragraphs.extend(snippets(review));
        paragraphs.extend(self.accepted_and_warnings(review));
        let numbered = || (review.defects.len() + 1..).zip(&review.requirements);
        let requirements = numbered().flat_map(|(number, it)| self.requirement(number, it));
        let heading = "Requirements, which do not fail the check (--json has a link to each):";
        paragraphs.push(section(heading, requirements));
        paragraphs.push(outcomes(review));
        paragraphs.push(bounds(review));

        // Links are long, and most sagas have many requirements on their services.
        let crashes = numbered().filter(|(_, finding)| finding.kind == FindingKind::MustNotCrash);
        let of_defects = links("Defect", (1..).zip(&review.defects));
        paragraphs.push([of_defects, links("Requirement", crashes)].concat());
        paragraphs
    }

    pub(super) fn gaps(&self, review: &MachineReview) -> Vec<Paragraph> {
        let paragraph = |gap: &Error| {
            let first = format!("{}: not checked: {}.", self.place(gap.line), gap.message);
            [first].into_iter().chain(self.quotation(gap.line)).collect()
        };
        review.gaps.iter().map(paragraph).collect()
    }

    fn requirement(&self, number: usize, requirement: &FindingReport) -> Paragraph {
        let FindingReport { line, message, .. } = requirement;
        let mut lines = vec![format!("{}: requirement {number}: {message}.", self.place(*line))];
        lines.extend(self.quotation(*line));
        lines.iter().map(|it| format!("  {it}")).collect()
    }

    /// Returns a line of the user's code, if it is known.
    pub(super) fn quotation(&self, line: u32) -> Option<String> {
        let text = self.code?.lines().nth(line.checked_sub(1)? as usize)?.trim();
        (!text.is_empty()).then(|| format!("  Code: {}", shortened(text)))
    }
}

/// Returns the code to paste. No line of it is shortened.
pub(super) fn snippets(review: &MachineReview) -> impl Iterator<Item = Paragraph> {
    review.snippets.iter().map(|Snippet { instruction, code }| {
        section(&format!("{instruction}:"), code.lines().map(|line| format!("    {line}")))
    })
}

pub(super) fn outcomes(review: &MachineReview) -> Paragraph {
    let lines = review.assumed_outcomes.iter().map(|sentence| format!("  {sentence}."));
    section(&format!("{}:", MachineReview::OUTCOMES_HEADING), lines)
}
