//! The marks in the editor: the lines of the findings, and the preview of a fix.

use coordinator_saga::table::{Harm, Row};

use super::check::Check;

/// The number of characters of an insertion that the preview shows. A minified file has one very
/// long line.
const MAX_PREVIEW: usize = 4_000;

/// A line, its class in the editor's theme, and the text that the class displays.
type Mark = (u32, &'static str, Option<String>);

/// The marks for a result.
#[derive(Debug, Default, PartialEq, Eq)]
pub(super) struct Annotations {
    pub(super) lines: Vec<Mark>,
    /// The line to scroll to.
    pub(super) focus: Option<u32>,
}

impl Annotations {
    /// Marks the open row, or the selected finding and its fix, or else the first question or gap.
    /// An outdated result has no marks.
    pub(super) fn new(check: &Check) -> Self {
        let error = check.error().map(|error| error.line);
        let (Some(machine), None) = (check.current(), error) else {
            return Self { lines: Vec::new(), focus: error };
        };

        let defects = machine.review.defects.iter();
        let mut lines: Vec<Mark> = defects.map(|it| (it.line, "has-remark", None)).collect();
        let gaps = machine.review.gaps.iter().map(|it| it.line).filter(|it| *it > 0);
        let caveats = machine.review.caveats.iter().map(|it| it.line).filter(|it| *it > 0);
        lines.extend(caveats.map(|it| (it, "has-remark", None)));
        lines.extend(gaps.clone().map(|it| (it, "has-remark", None)));

        let question = machine.review.questions.iter().map(|it| it.line).chain(gaps).next();
        let line = check.selected_finding().map(|it| it.line).or(question).filter(|it| *it > 0);
        let is_defect = check.finding.is_some_and(|it| machine.is_defect(it));
        let mark = line.map(|line| (line, if is_defect { "is-cause" } else { "to-edit" }, None));
        let mark = check.selected_row().map_or(mark, of_row);
        let line = mark.as_ref().map(|it| it.0);
        lines.extend(mark);

        let fix = check.finding.and_then(|it| machine.fix(it));
        let changes = fix.map_or_default(|it| preview(&it.diff));
        let nearest = changes.iter().map(|it| it.0).min_by_key(|it| it.abs_diff(line.unwrap_or(0)));
        lines.extend(changes);

        Self { lines, focus: nearest.or(line) }
    }
}

/// Marks the last call that fails in a row, or else the ending.
fn of_row(row: &Row) -> Option<Mark> {
    let line = [row.line, row.caller.line].into_iter().find(|line| *line > 0)?;
    Some(match row.failures.first() {
        Some(failure) if row.harm == Harm::Harmful && row.line > 0 => {
            (line, "crashed", Some(failure.replace('`', "")))
        }
        _ => (line, "to-edit", None),
    })
}

/// Returns the lines that unified hunks remove, and those after which they add text.
fn preview(diff: &str) -> Vec<Mark> {
    // `line` is the number of the last line of the old text that the diff has passed so far.
    let (mut marks, mut line) = (Vec::<Mark>::new(), 0_u32);
    for text in diff.lines() {
        if let Some(range) = text.strip_prefix("@@ -").and_then(|it| it.split(' ').next()) {
            let (start, length) = range.split_once(',').unwrap_or((range, "1"));
            line = start.parse::<u32>().unwrap_or(0).saturating_sub(u32::from(length != "0"));
        } else if text.starts_with('+') {
            match marks.last_mut() {
                Some((at, _, Some(added))) if *at == line.max(1) => added.extend(["\n", text]),
                _ => marks.push((line.max(1), "adds", Some(text.into()))),
            }
        } else if !text.starts_with('\\') {
            line = line.saturating_add(1);
            marks.extend(text.starts_with('-').then_some((line, "removes", None)));
        }
    }

    for added in marks.iter_mut().filter_map(|it| it.2.as_mut()) {
        if let Some((end, _)) = added.char_indices().nth(MAX_PREVIEW) {
            added.replace_range(end.., "…");
        }
    }
    marks
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    #[cfg_attr(playground, ignore)]
    fn hunks_are_placed_on_the_lines_of_the_old_text() {
        let diff = "@@ -2,3 +2,4 @@\n b\n-c\n+x\n+y\n d\n@@ -9,0 +11 @@\n+z\n\\ No newline at end of file\n";
        let adds = |line, text: &str| (line, "adds", Some(text.to_owned()));
        assert_eq!(preview(diff), [(3, "removes", None), adds(3, "+x\n+y"), adds(9, "+z")]);
    }
}
