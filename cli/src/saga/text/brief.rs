//! The default text of a state machine, which states each cause once and counts what it leaves out.

use coordinator_saga::{FindingReport, Fix, MachineReview, Verdict, workflow::FindingKind};

use super::{
    Paragraph, Text, accepted::acceptable, bounds, code, conditions, count, failures, links,
    section, shortened,
};

/// The width at which a list of findings is wrapped.
const WIDTH: usize = 100;
/// The number of lines of the longest diff that is shown.
const MAX_DIFF: usize = 12;
/// The number of fixes that are shown with their details.
const MAX_DETAILED: usize = 3;
/// The number of rows of the longest table of assumptions that is shown.
const MAX_ASSUMPTIONS: usize = 10;

impl Text<'_> {
    pub(super) fn brief(&self, review: &MachineReview) -> Vec<Paragraph> {
        let (defects, requirements): (Vec<_>, Vec<_>) =
            review.cause_groups().into_iter().partition(|group| group[0] < review.defects.len());

        let mut paragraphs = vec![[self.answer(review), conditions(review)].concat()];
        for group in &defects {
            let first = group[0];
            let has_edit = review.fixes.iter().any(|fix| fix.defects.contains(&first));
            let defect = self.defect(first + 1, &review.defects[first], !has_edit);
            paragraphs.push([defect, others(review, group, "  ")].concat());
        }
        paragraphs.push(self.fixes(review));

        paragraphs.extend(self.gaps(review));
        paragraphs.extend(self.questions(review));
        paragraphs.push(self.caveats(review));
        paragraphs.extend(review.has_caveats().then(|| self.how_to_accept(review)));
        paragraphs.extend(self.accepted_and_warnings(review));
        paragraphs.push(self.cautions(review));
        paragraphs.extend(code::snippets(review));
        paragraphs.push(self.requirement_groups(review, &requirements));
        paragraphs.extend(review.table.as_ref().map(failures::totals));

        let shows_bounds = self.shows_bounds(review);
        let shows_roles = shows_bounds && review.assumptions.len() <= MAX_ASSUMPTIONS;
        paragraphs.extend(shows_roles.then(|| self.assumptions(&review.assumptions)));
        paragraphs.extend(shows_bounds.then(|| code::outcomes(review)));
        paragraphs.extend(shows_bounds.then(|| bounds(review)));

        let shown = defects.iter().map(|group| (group[0] + 1, &review.defects[group[0]]));
        paragraphs.push(links("Defect", shown));
        paragraphs.push(self.omissions(review, shows_roles, shows_bounds));
        paragraphs
    }

    /// A defect is real whatever the bounds. They also list saved assumptions that match nothing.
    fn shows_bounds(&self, review: &MachineReview) -> bool {
        review.verdict != Verdict::Defects || self.assumptions.is_some()
    }

    fn fixes(&self, review: &MachineReview) -> Paragraph {
        let mut fixes: Vec<&Fix> = review.fixes.iter().collect();
        fixes.sort_by_key(|fix| fix.defects.iter().min().copied().unwrap_or(usize::MAX));

        let omissions = review.missing_timeouts();
        let adds_timeout = |fix: &Fix| {
            !fix.defects.is_empty() && fix.defects.iter().all(|index| omissions.contains(index))
        };
        let repeated: Vec<&Fix> =
            fixes.iter().copied().filter(|fix| adds_timeout(fix)).skip(1).collect();
        fixes.retain(|fix| !repeated.contains(fix));

        let mut lines = Vec::new();
        for (place, fix) in fixes.iter().enumerate() {
            lines.push(format!("Fix for {}: {}.", review.fixed_by_ranges(fix), fix.title));
            if place < MAX_DETAILED && !fix.defects.is_empty() {
                lines.extend(details(fix));
            }
            if adds_timeout(fix) && !repeated.is_empty() {
                let more = count(repeated.len(), "more fix adds", "more fixes add");
                lines.push(format!("  Also: {more} a timeout to other tasks."));
            }
        }
        lines.extend((!fixes.is_empty()).then(|| self.how_to_apply()));
        lines
    }

    fn requirement_groups(&self, review: &MachineReview, groups: &[Vec<usize>]) -> Paragraph {
        let lines = groups.iter().flat_map(|group| {
            let FindingReport { line, message, .. } = finding(review, group[0]);
            let first =
                format!("  {}: requirement {}: {message}.", self.place(*line), group[0] + 1);
            // Code has no assumptions file, so only the advice names the entry that accepts an outage.
            let outages = group.iter().map(|index| finding(review, *index));
            let outages =
                outages.filter(|it| self.code.is_some() && it.kind == FindingKind::MustAlert);
            let fixes = outages.map(|it| format!("    Fix:  {}.", it.fix)).collect();
            [vec![first], others(review, group, "    "), fixes].concat()
        });
        let heading = match self.code {
            Some(_) => "Requirements, which do not fail the check:",
            None => "Requirements on the services, which do not fail the check:",
        };
        section(heading, lines)
    }

    /// Names everything that only `--verbose` prints.
    fn omissions(
        &self,
        review: &MachineReview,
        shows_roles: bool,
        shows_bounds: bool,
    ) -> Paragraph {
        let (roles, bounds) = (review.assumptions.len(), review.bounds.len());
        let has_findings = !review.defects.is_empty() || !review.requirements.is_empty();
        let can_accept =
            self.code.is_none() && !review.has_caveats() && !self.how_to_accept(review).is_empty();
        let parts = [
            has_findings.then(|| "each finding in full".into()),
            (!review.fixes.is_empty()).then(|| "every diff".into()),
            review.table.is_some().then(|| "the failure table".into()),
            (!shows_roles && roles > 0).then(|| count(roles, "assumed role", "assumed roles")),
            (!shows_bounds && bounds > 0).then(|| count(bounds, "bound", "bounds and notes")),
            can_accept.then(|| format!("how to accept {}", acceptable(review))),
        ];

        let parts: Vec<String> = parts.into_iter().flatten().collect();
        match &parts[..] {
            [] => Vec::new(),
            [only] => vec![format!("Add --verbose for {only}.")],
            [rest @ .., last] => {
                vec![format!("Add --verbose for {}, and {last}.", rest.join(", "))]
            }
        }
    }
}

/// Returns a defect or a requirement by its index among both.
fn finding(review: &MachineReview, index: usize) -> &FindingReport {
    review.defects.get(index).unwrap_or_else(|| &review.requirements[index - review.defects.len()])
}

/// Lists the number, the state and the line of each finding of a group but the first.
fn others(review: &MachineReview, group: &[usize], indent: &str) -> Paragraph {
    let mut lines: Paragraph = Vec::new();
    for (place, index) in group.iter().enumerate().skip(1) {
        let (number, line) = (index + 1, finding(review, *index).line);
        let subject = review.subject(*index).map_or_default(|name| format!(" {name}"));
        let line = if line == 0 { String::new() } else { format!(" (line {line})") };
        let separator = if place + 1 < group.len() { "," } else { "" };
        let item = format!(" #{number}{subject}{line}{separator}");

        match lines.last_mut() {
            Some(last) if last.chars().count() + item.chars().count() <= WIDTH => *last += &item,
            Some(_) => lines.push(format!("{indent}     {item}")),
            None => lines.push(format!("{indent}Also:{item}")),
        }
    }
    lines
}

/// Returns the diff of a fix if it is short, and the step that the fix leaves to do.
fn details(fix: &Fix) -> Paragraph {
    let mut lines = Vec::new();
    if fix.diff.lines().count() <= MAX_DIFF {
        lines.extend(fix.diff.lines().map(|line| format!("  {}", shortened(line))));
    } else {
        let marked = |mark| fix.diff.lines().filter(|line| line.starts_with(mark)).count();
        let added = count(marked('+'), "line", "lines");
        lines.push(format!("  The diff adds {added} and removes {}.", marked('-')));
    }

    lines.extend(fix.remaining.iter().map(|step| format!("  Left to do: {step}.")));
    lines
}
