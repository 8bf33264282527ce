//! Groups the findings of a state machine by their cause, or by the edit that fixes them.

use coordinator_workflow::FindingKind;

use super::MachineReview;
use crate::{Fix, words::listed};

impl MachineReview {
    /// Returns the indices of the defects that are one omission: the tasks that keep the default of
    /// having no timeout. A report for people shows them once.
    pub fn missing_timeouts(&self) -> Vec<usize> {
        let all = 0..self.defects.len();
        all.filter(|index| self.defects[*index].kind == FindingKind::NoTimeout).collect()
    }

    /// Returns the indices of the defects that one edit fixes, with that edit, in the order of
    /// their first defects. A defect without an edit is a group of its own.
    pub fn defect_groups(&self) -> Vec<(Vec<usize>, Option<&Fix>)> {
        let mut groups: Vec<(Vec<usize>, Option<&Fix>)> = Vec::new();
        for index in 0..self.defects.len() {
            let fixes_it = |fix: &Fix| fix.defects.contains(&index);
            match groups.iter_mut().find(|it| it.1.is_some_and(fixes_it)) {
                Some(group) => group.0.push(index),
                None => groups.push((vec![index], self.fixes.iter().find(|it| fixes_it(it)))),
            }
        }
        groups
    }

    /// Names the findings that an edit removes, as in `defects 1 and 2, and requirement 5`.
    /// Findings are numbered from 1, and the requirements follow the defects.
    pub fn fixed_by(&self, fix: &Fix) -> String {
        self.name_findings(fix, |numbers| numbers.iter().map(usize::to_string).collect())
    }

    /// Like [`Self::fixed_by`], but shortens three or more consecutive numbers, as in
    /// `defects 1 to 40`.
    pub fn fixed_by_ranges(&self, fix: &Fix) -> String {
        let words = |run: &[usize]| match run {
            [first, _, .., last] => vec![format!("{first} to {last}")],
            _ => run.iter().map(usize::to_string).collect(),
        };
        self.name_findings(fix, |numbers| {
            numbers.chunk_by(|number, next| number + 1 == *next).flat_map(words).collect()
        })
    }

    fn name_findings(&self, fix: &Fix, words: impl Fn(&[usize]) -> Vec<String>) -> String {
        let phrase = |noun: &str, indices: &[usize], first: usize| {
            let mut numbers: Vec<usize> = indices.iter().map(|index| index + first).collect();
            numbers.sort_unstable();
            match numbers.as_slice() {
                [] => None,
                [only] => Some(format!("{noun} {only}")),
                _ => Some(format!("{noun}s {}", listed(&words(&numbers), "and"))),
            }
        };
        let defects = phrase("defect", &fix.defects, 1);
        let requirements = phrase("requirement", &fix.requirements, self.defects.len() + 1);
        defects.into_iter().chain(requirements).collect::<Vec<_>>().join(", and ")
    }

    /// Returns the findings that share a cause, in the order of each group's first. An index counts
    /// the defects and then the requirements.
    ///
    /// The findings of a group have the same kind. Its defects also depend on the same choices, and
    /// either all have an edit or all have the same advice. The [missing
    /// timeouts](Self::missing_timeouts) are always one group.
    pub fn cause_groups(&self) -> Vec<Vec<usize>> {
        let omissions = self.missing_timeouts();
        let defects = self.defects.iter().enumerate().map(|(index, defect)| {
            let has_edit = self.fixes.iter().any(|fix| fix.defects.contains(&index));
            let advice = (!has_edit).then_some(&defect.fix);
            (defect.kind, (!omissions.contains(&index)).then_some((&defect.depends_on, advice)))
        });
        let requirements = self.requirements.iter().map(|finding| (finding.kind, None));

        let mut groups: Vec<(_, Vec<usize>)> = Vec::new();
        for (index, cause) in defects.chain(requirements).enumerate() {
            match groups.iter_mut().find(|(known, _)| *known == cause) {
                Some((_, members)) => members.push(index),
                None => groups.push((cause, vec![index])),
            }
        }
        groups.into_iter().map(|(_, members)| members).collect()
    }

    /// Returns the name of the state that a finding is about. The index counts the defects and then
    /// the requirements. A deserialised review has no names.
    pub fn subject(&self, index: usize) -> Option<&str> {
        let finding = self.defects.iter().chain(&self.requirements).nth(index)?;
        Some(&*finding.subject).filter(|name| !name.is_empty())
    }
}
