//! Groups the findings of a state machine by the edit that fixes them.

use super::MachineReview;
use crate::{Fix, words::listed};

impl MachineReview {
    /// Returns the indices of the defects that one edit fixes, with that edit, in the order of their first defects. A
    /// defect without an edit is a group of its own.
    pub fn defect_groups(&self) -> Vec<(Vec<usize>, Option<&Fix>)> {
        let mut groups: Vec<(Vec<usize>, Option<&Fix>)> = Vec::new();
        for index in 0..self.report.defects.len() {
            let fixes_it = |fix: &Fix| fix.defects.contains(&index);
            match groups.iter_mut().find(|it| it.1.is_some_and(fixes_it)) {
                Some(group) => group.0.push(index),
                None => groups.push((vec![index], self.fixes.iter().find(|it| fixes_it(it)))),
            }
        }
        groups
    }

    /// Names the findings that an edit removes, as in `defects 1 and 2, and requirement 5`. Findings are numbered from
    /// 1, and the requirements follow the defects.
    pub fn fixed_by(&self, fix: &Fix) -> String {
        let phrase = |noun: &str, indices: &[usize], first: usize| {
            let mut indices = indices.to_vec();
            indices.sort_unstable();
            let numbers: Vec<String> = indices.iter().map(|it| (it + first).to_string()).collect();
            match numbers.as_slice() {
                [] => None,
                [only] => Some(format!("{noun} {only}")),
                _ => Some(format!("{noun}s {}", listed(&numbers, "and"))),
            }
        };
        let defects = phrase("defect", &fix.defects, 1);
        let requirements = phrase("requirement", &fix.requirements, self.report.defects.len() + 1);
        defects.into_iter().chain(requirements).collect::<Vec<_>>().join(", and ")
    }
}
