//! Writes a review as Markdown, for an issue or a pull request.

mod escape;
mod table;

use escape::{code_block, prose, text};

use crate::{
    AcceptedFinding, AssumptionRow, Caveat, Error, FindingReport, Fix, MachineReview, Question,
    Review, Snippet, error::with_visible_direction, table::ManualCheck,
};

/// Formats a review as GitHub Flavored Markdown. `file` is the name of the definition, and may be
/// empty.
///
/// Each state machine starts with its conclusion. Findings are numbered as `coordinator saga check`
/// numbers them. Names from the definition are escaped, so they cannot add links, HTML or
/// formatting.
pub fn markdown(file: &str, review: &Review) -> String {
    let blocks: Vec<String> =
        review.machines.iter().flat_map(|checked| machine(file, checked)).collect();
    with_visible_direction(&blocks.join("\n\n")) + "\n"
}

fn machine(file: &str, review: &MachineReview) -> Vec<String> {
    let place = match (file, review.line) {
        ("", 0) => String::new(),
        ("", line) => format!(" (line {line})"),
        (file, 0) => format!(" ({})", text(file)),
        (file, line) => format!(" ({}, line {line})", text(file)),
    };
    let mut blocks = vec![
        format!("## {}", text(&review.headline)),
        format!("{}{place}: {}.", text(&review.name), prose(&review.summary)),
    ];
    blocks.extend(review.assumed_fields.iter().map(|it| format!("{}.", prose(it))));

    let mut add = |title: &str, section: Vec<String>| {
        blocks.extend((!section.is_empty()).then(|| format!("### {title}")));
        blocks.extend(section);
    };
    add("After each failure", review.table.iter().flat_map(table::failures).collect());
    add(ManualCheck::HEADING, table::manual_checks(&review.manual_checks));
    add("Defects", defects(review));
    add("Caveats", list(review.caveats.iter().map(caveat)));
    add("Accepted caveats", list(review.accepted_caveats.iter().map(caveat)));
    add("Accepted defects", list(review.accepted.iter().map(accepted)));
    let warnings = review.warnings.iter().map(|warning| format!("{}.", prose(warning)));
    let located = |warning: &Error| format!("{}{}.", prose(&warning.message), line(warning.line));
    add("Warnings", list(warnings.chain(review.source_warnings.iter().map(located))));
    let gap = |gap: &Error| format!("Not checked{}: {}.", line(gap.line), prose(&gap.message));
    add("Gaps", list(review.gaps.iter().map(gap)));
    let snippet = |it: &Snippet| [format!("{}:", prose(&it.instruction)), code_block("", &it.code)];
    add("To add to the declaration", review.snippets.iter().flat_map(snippet).collect());
    add("Questions", list(review.questions.iter().map(question)));
    add("Requirements on the services", requirements(review));
    add("Assumptions", assumptions(&review.assumptions));
    let outcomes = review.assumed_outcomes.iter().map(|it| format!("{}.", prose(it)));
    add(MachineReview::OUTCOMES_HEADING, list(outcomes));
    let bounds = review.bounds.iter().map(|bound| format!("{}.", prose(bound)));
    add(if review.states == 0 { "Notes" } else { "Bounds" }, list(bounds));

    blocks
}

fn defects(review: &MachineReview) -> Vec<String> {
    let mut blocks = Vec::new();
    for (indices, edit) in review.defect_groups() {
        for index in indices {
            let Some(defect) = review.defects.get(index) else { continue };
            blocks.push(finding("Defect", index + 1, defect));
            let mut details = run(defect);
            details.extend(edit.is_none().then(|| format!("Fix: {}.", prose(&defect.fix))));
            blocks.extend(list(details));
        }
        blocks.extend(edit.into_iter().flat_map(|edit| fix(review, edit)));
    }
    blocks
}

fn accepted(AcceptedFinding { finding, acceptance }: &AcceptedFinding) -> String {
    let label = if acceptance.reason.is_empty() { "" } else { " Reason: " };
    format!("{}{}.{label}{}", prose(&finding.message), line(finding.line), text(&acceptance.reason))
}

fn caveat(caveat: &Caveat) -> String {
    let reason = caveat.acceptance.as_ref().map(|it| &it.reason).filter(|it| !it.is_empty());
    let end = reason.map_or_else(
        || format!("{}.", prose(&caveat.remedies())),
        |it| format!("Reason: {}", text(it)),
    );
    format!("{}{}. {end}", prose(&caveat.message), line(caveat.line))
}

fn finding(noun: &str, number: usize, finding: &FindingReport) -> String {
    format!("**{noun} {number}**{}: {}.", line(finding.line), prose(&finding.message))
}

fn line(number: u32) -> String {
    if number == 0 { String::new() } else { format!(" (line {number})") }
}

fn run(defect: &FindingReport) -> Vec<String> {
    let mut details = vec![match &defect.failures[..] {
        [] => "When: no task fails.".into(),
        failures => format!("When: {}.", text(&failures.join(", then "))),
    }];

    // A link that is relative to the site leads nowhere from another page.
    let is_url = |link: &&String| {
        (link.starts_with("https://") || link.starts_with("http://"))
            && !link.contains(|c: char| c.is_whitespace() || "<>\\".contains(c))
    };
    details.extend(
        defect
            .link
            .iter()
            .filter(is_url)
            .map(|link| format!("[Watch this run](<{link}?autoplay>)")),
    );
    details
}

fn fix(review: &MachineReview, fix: &Fix) -> Vec<String> {
    let title = format!("**Fix for {}:** {}.", review.fixed_by(fix), prose(&fix.title));
    let remaining = fix.remaining.iter().map(|step| format!("Left to do: {}.", prose(step)));
    [title, code_block("diff", &fix.diff)].into_iter().chain(remaining).collect()
}

fn question(question: &Question) -> String {
    let consequence =
        question.consequence.as_ref().map(|sentence| format!(" {}.", prose(sentence)));
    let defects: Vec<_> =
        question.defects.iter().map(|defect| format!("\n  - {}.", prose(defect))).collect();
    format!(
        "{}{} Reason: {}.{}{}",
        prose(&question.text),
        line(question.line),
        prose(&question.reason),
        consequence.unwrap_or_default(),
        defects.concat()
    )
}

fn requirements(review: &MachineReview) -> Vec<String> {
    let item = |index: &usize| {
        let requirement = review.requirements.get(*index)?;
        let mut item = finding("Requirement", review.defects.len() + index + 1, requirement);
        if review.fixes.iter().all(|edit| !edit.requirements.contains(index)) {
            item = format!("{item} {}.", prose(&requirement.fix));
        }
        Some(item)
    };

    let mut blocks = Vec::new();
    for group in &review.services {
        blocks.push(format!("#### {}", text(&group.service)));
        blocks.extend(list(group.requirements.iter().filter_map(item)));
    }

    let others = review.fixes.iter().filter(|edit| edit.defects.is_empty());
    blocks.extend(others.flat_map(|edit| fix(review, edit)));
    blocks
}

fn assumptions(rows: &[AssumptionRow]) -> Vec<String> {
    if rows.is_empty() {
        return Vec::new();
    }

    let row = |row: &AssumptionRow| {
        let source = if row.is_inferred { &*row.reason } else { "saved" };
        let cells = [&*row.task, &row.assumption.to_string(), source].map(text);
        format!("\n| {} |", cells.join(" | "))
    };
    let header = String::from("| Task | Role | Source |\n| --- | --- | --- |");
    vec![[header].into_iter().chain(rows.iter().map(row)).collect()]
}

/// Returns a bulleted list as one block, or no block if there are no items.
fn list(items: impl IntoIterator<Item = String>) -> Vec<String> {
    let lines: Vec<String> = items.into_iter().map(|item| format!("- {item}")).collect();
    if lines.is_empty() { lines } else { vec![lines.join("\n")] }
}
