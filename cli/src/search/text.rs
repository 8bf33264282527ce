//! The result of a search as text: the verdict, the cause, the fix, the run found, the notes, the verdict table, the
//! bounds, the smaller cases and the links.

use std::iter::once;

use coordinator_engine::{explore::Goal, scenario::Link};
use coordinator_explain::{
    job::{Caveat, CaveatKind, Lint},
    report::{
        BoundReport, CaseReport, NoteKind, NoteReport, PropertyReport, PropertyResult,
        SearchReport, SearchResult, grouped, ordering,
    },
    story::Fix,
};

use super::Report;
use crate::{
    answer::interventions,
    verdict::{CheckVerdict, STRICT_FAILURE},
};

/// The paragraphs that a command adds to the text of a search. Each may be empty.
#[derive(Default)]
pub(crate) struct Details {
    /// The steps of the run that was found.
    pub(crate) steps: String,
    /// The paragraphs that follow the notes, such as the coverage of the source.
    pub(crate) remarks: Vec<String>,
    pub(crate) links: String,
}

const MODEL_LIMIT: &str = "A process can wait at a limit of this model.";

impl Report {
    /// Formats the report with all of its links. Each is on a line of its own that starts with `Run: `, and only that
    /// of the run found is not indented.
    pub(crate) fn text(&self, verdict: Option<CheckVerdict>) -> String {
        let links = self.links().join("\n");
        self.text_with(verdict, Details { links, ..Details::default() })
    }

    /// Formats the report with the paragraphs and the links of another command.
    pub(crate) fn text_with(&self, verdict: Option<CheckVerdict>, details: Details) -> String {
        let lines = |sections: &[Vec<String>]| -> Vec<String> {
            sections.iter().map(|lines| lines.join("\n")).collect()
        };
        let warnings = if self.has_run() { self.lints() } else { Vec::new() };
        let paragraphs = [
            lines(&[self.headline(verdict), self.cause(), self.fix(), self.run()]),
            vec![details.steps, warnings.join("\n"), self.notes().join("\n")],
            details.remarks,
            lines(&[self.table(), self.bounds(), self.smaller_cases(), self.statistics()]),
            vec![details.links],
        ];
        let paragraphs = paragraphs.iter().flatten().map(|text| text.trim_matches('\n'));
        paragraphs.filter(|text| !text.is_empty()).collect::<Vec<_>>().join("\n\n") + "\n"
    }

    /// Returns the link to the run that was found or, after a pass, to the one with an early timeout.
    pub(crate) fn main_link(&self) -> Option<&str> {
        let early = self.job.notes.iter().find(|note| note.kind == NoteKind::EarlyTimeout);
        self.job.check.search.link.as_deref().or_else(|| early?.link.as_deref())
    }

    fn headline(&self, verdict: Option<CheckVerdict>) -> Vec<String> {
        let sentence = if self.is_model_limit { MODEL_LIMIT } else { &self.sentence };
        let deciding = self.job.deciding_caveat();
        let is_rejected = verdict != self.verdict(false) && verdict == Some(CheckVerdict::Fail);

        let mut lines = match (verdict, deciding) {
            (Some(verdict), Some(caveat)) if caveat.kind != CaveatKind::SkippedWrite => {
                vec![verdict.headline(&caveat.sentence), format!("Apart from that: {sentence}")]
            }
            (Some(verdict), None) if is_rejected => {
                vec![verdict.headline(STRICT_FAILURE), format!("Apart from that: {sentence}")]
            }
            (Some(verdict), _) => vec![verdict.headline(sentence)],
            (None, _) => vec![sentence.into()],
        };

        lines.extend(self.job.check.search.claims.iter().map(|claim| format!("  - {claim}")));
        lines.extend(self.script());
        let others = self.job.caveats.iter().filter(|caveat| Some(*caveat) != deciding);
        lines.extend(others.filter_map(|caveat| match caveat.kind {
            CaveatKind::SkippedWrite => None,
            CaveatKind::EarlyTimeout => Some(format!("Warning: {}", caveat.sentence)),
            _ => Some(format!("Also: {}", caveat.sentence)),
        }));
        let notes = self.job.notes.iter().filter(|note| qualifies_failure(note));
        lines.extend(notes.map(|note| note.sentence.clone()));
        if !self.has_run() {
            lines.extend(self.lints());
        }
        lines.extend(self.next_steps.iter().cloned());
        lines
    }

    fn has_run(&self) -> bool {
        self.job.check.search.result == SearchResult::Found
    }

    fn lints(&self) -> Vec<String> {
        let file = self.file.as_ref().map_or_default(|file| format!("{file}:"));
        let lint = |Lint { line, column, message }: &Lint| {
            format!("{file}{line}:{column}: warning: {message}")
        };
        self.job.lints.iter().map(lint).collect()
    }

    fn caveats(&self, kind: CaveatKind) -> impl Iterator<Item = &Caveat> {
        self.job.caveats.iter().filter(move |caveat| caveat.kind == kind)
    }

    fn cause(&self) -> Vec<String> {
        self.summary.iter().cloned().collect()
    }

    /// Returns the change that repairs the run found, unless its outcome is beside the point or has a table of repairs.
    fn shown_fix(&self) -> Option<&Fix> {
        let advice = &self.explanation.as_ref()?.advice;
        if self.summary.is_none() || advice.alternatives.is_some() {
            return None;
        }
        advice.fix.as_ref()
    }

    fn fix(&self) -> Vec<String> {
        if let Some(Fix { wrong, right, sentence, .. }) = self.shown_fix() {
            return vec![format!("The fix:\n  - {wrong}\n  + {right}\n  {sentence}")];
        }
        if self.summary.is_none() {
            return Vec::new();
        }
        let explanation = self.explanation.as_ref();
        let Some(alternatives) = explanation.and_then(|found| found.advice.alternatives.as_ref())
        else {
            return Vec::new();
        };

        let width = alternatives.rows.iter().map(|row| row.name.len()).max().unwrap_or(0);
        let mut lines = Vec::new();
        for (heading, rows) in alternatives.groups() {
            lines.push(format!("{heading}:"));
            lines.extend(rows.iter().map(|row| format!("  {:width$}  {}", row.name, row.summary)));
        }
        lines
    }

    fn run(&self) -> Vec<String> {
        let SearchReport { goal, why, faults, ordering, .. } = &self.job.check.search;
        let lines = if self.level.is_some() {
            // The cause gives the order of a store's statements, which takes dozens of reorderings.
            let failures: Vec<_> =
                faults.iter().filter(|fault| !ordering.contains(fault)).cloned().collect();
            interventions(&failures, &[])
        } else {
            interventions(faults, ordering)
        };
        // The cause of a blocked run already says who waits, and why.
        let is_told = self.summary.is_some() && *goal == Goal::Blocked;
        if self.is_model_limit || is_told {
            return lines;
        }
        why.iter().cloned().chain(lines).collect()
    }

    fn links(&self) -> Vec<String> {
        let check = &self.job.check;
        let mut lines: Vec<_> =
            check.search.link.iter().map(|link| format!("Run: {link}")).collect();
        let mut add = |name: &str, link: Option<&String>| {
            lines.extend(link.map(|link| format!("{name}:\n  Run: {link}")));
        };

        add("With the fix", self.shown_fix().map(|fix| &fix.link));
        for (number, caveat) in (1..).zip(self.caveats(CaveatKind::SkippedWrite)) {
            add(&format!("Skipped write {number}"), caveat.link.as_ref());
        }
        for caveat in self.caveats(CaveatKind::NeverCommits) {
            add("A run without that commit", caveat.link.as_ref());
        }
        for note in &self.job.notes {
            match note.kind {
                NoteKind::EarlyTimeout => add("The early timeout", note.link.as_ref()),
                NoteKind::AllowedAnomaly => add("The allowed anomaly", note.link.as_ref()),
                NoteKind::Deadlock => add("The deadlock", note.link.as_ref()),
                _ => {}
            }
        }
        for property in check.properties.iter().filter(|property| self.has_own_link(property)) {
            add(&format!("The violation of {}", property.id), property.link.as_ref());
        }
        for case in &check.smaller_cases {
            add(&format!("The smaller case ({})", case.size), case.link.as_ref());
        }
        lines
    }

    /// Returns the lines that qualify the headline of a store's script.
    fn script(&self) -> Vec<String> {
        let mut lines = Vec::new();
        for (place, caveat) in self.caveats(CaveatKind::SkippedWrite).enumerate() {
            // The first caveat is the headline.
            lines.extend((place > 0).then(|| caveat.sentence.clone()));
            lines.extend(caveat.why.iter().map(|why| format!("  {why}")));
        }
        let notes = self.job.notes.iter().filter(|note| is_about_script(note));
        lines.extend(notes.flat_map(script_note));
        lines.extend(
            self.job.warnings.iter().map(|warning| format!("Warning: {}", warning.sentence)),
        );
        lines
    }

    fn notes(&self) -> Vec<String> {
        let others =
            self.job.notes.iter().filter(|note| !is_about_script(note) && !qualifies_failure(note));
        let is_anomaly = |note: &&NoteReport| note.kind == NoteKind::AllowedAnomaly;
        let (anomalies, notes): (Vec<_>, Vec<_>) = others.partition(is_anomaly);
        let (copies, notes): (Vec<_>, Vec<_>) =
            notes.into_iter().partition(|note| note.kind == NoteKind::ClientCopy);
        let is_caveat = self.caveats(CaveatKind::EarlyTimeout).next().is_some();
        let heading = |note: &NoteReport| match note.kind {
            NoteKind::EarlyTimeout if is_caveat => "If a timer fires early:".into(),
            _ => format!("Note: {}", note.sentence),
        };

        let mut lines: Vec<_> = notes.into_iter().map(heading).collect();
        if let Some(summary) = &self.early_timeout {
            let indented = |line: &str| format!("  {line}").trim_end().to_owned();
            lines.extend(summary.lines().filter(|line| !line.is_empty()).map(indented));
            lines.push("  To check every early timeout, use `--timing async`.".into());
            lines.extend(
                is_caveat
                    .then(|| "  If your timers cannot fire early, use `--timing sync`.".into()),
            );
        }
        for note in anomalies {
            lines.push(format!("Note: {}", note.sentence));
            lines.extend(note.why.iter().map(|why| format!("  {why}")));
        }
        lines.extend(copies.into_iter().flat_map(script_note));
        if !self.allowed.is_empty() {
            let goals = self.allowed.iter().map(|it| format!("`--goal 'violated({})'`", it.id()));
            lines.push(format!(
                "To search for an allowed anomaly, add {}.",
                goals.collect::<Vec<_>>().join(" or ")
            ));
        }
        lines
    }

    fn table(&self) -> Vec<String> {
        titled("Properties:", self.job.check.properties.iter().flat_map(|it| self.row(it)))
    }

    fn row(&self, property: &PropertyReport) -> Vec<String> {
        let PropertyReport { id, name, result, why, faults, .. } = property;
        let result = if *result == PropertyResult::Violated { "VIOLATED" } else { result.name() };
        let why = why.as_ref().map_or_default(|why| format!(": {why}"));
        let mut lines = vec![format!("  {result:11}  {name} ({id}){why}")];
        if self.has_own_run(property) {
            let hidden = self.level.and(property.link.as_deref()).map_or_default(ordering_of);
            let shown = faults.iter().filter(|fault| !hidden.contains(fault));
            lines.extend(shown.map(|fault| format!("{:17}{fault}", "")));
        }
        lines
    }

    /// Returns whether the run of a property differs from the one below the headline.
    fn has_own_run(&self, property: &PropertyReport) -> bool {
        let search = &self.job.check.search;
        property.link != search.link || property.faults != search.faults
    }

    /// Returns whether neither the headline nor a caveat links to the run of a property.
    fn has_own_link(&self, property: &PropertyReport) -> bool {
        self.has_own_run(property) && self.job.caveats.iter().all(|it| it.link != property.link)
    }

    fn bounds(&self) -> Vec<String> {
        let row = |BoundReport { name, value }: &BoundReport| format!("  {name:11}  {value}");
        titled("Bounds:", self.job.check.bounds.iter().map(row))
    }

    fn smaller_cases(&self) -> Vec<String> {
        let rows = self.job.check.smaller_cases.iter().flat_map(|case| {
            let why = case.why.iter().map(|why| format!("    {why}"));
            once(format!("  {}", smaller_case(case))).chain(why)
        });
        titled("These results apply only to smaller cases, not to the bounds above:", rows)
    }

    fn statistics(&self) -> Vec<String> {
        let SearchReport { covered, transitions, depth, bytes, .. } = &self.job.check.search;
        let (seconds, memory) = (self.seconds, bytes >> 20);
        // A proof has no depth.
        let depth = if *depth == 0 { String::new() } else { format!(", depth {depth}") };
        vec![
            covered.clone(),
            format!("{} transitions{depth}, {seconds:.2} s, {memory} MiB", grouped(*transitions)),
        ]
    }
}

/// Returns the phrases of the interventions that only reorder the events of a linked run.
fn ordering_of(link: &str) -> Vec<String> {
    Link::parse(link).map_or_default(|link| ordering(&link.scenario))
}

/// Returns whether a note qualifies the headline of a store's script.
const fn is_about_script(note: &NoteReport) -> bool {
    matches!(note.kind, NoteKind::AsWritten | NoteKind::OneShard | NoteKind::Deadlock)
}

/// Returns whether a note belongs below the headline of a failure.
const fn qualifies_failure(note: &NoteReport) -> bool {
    matches!(note.kind, NoteKind::HealthyRun | NoteKind::Assumption)
}

/// Returns the lines of a note about a store's script.
fn script_note(note: &NoteReport) -> Vec<String> {
    let NoteReport { kind, sentence, why, .. } = note;
    match kind {
        NoteKind::AsWritten => vec![sentence.clone()],
        NoteKind::OneShard => {
            vec![format!("{sentence} To check one database, use `--participants 1`.")]
        }
        _ => {
            let design =
                note.pattern().map(|id| format!("To see one, run `coordinator design new {id}`."));
            let details = why.iter().chain(&design).map(|line| format!("  {line}"));
            once(format!("Note: {sentence}")).chain(details).collect()
        }
    }
}

/// Formats the result of a smaller case as one line, which cannot be mistaken for the result of the whole check.
pub(super) fn smaller_case(case: &CaseReport) -> String {
    format!("Smaller case ({}): {}", case.size, case.sentence)
}

/// Returns the rows below a title, or nothing if there are no rows.
fn titled(title: &str, rows: impl Iterator<Item = String>) -> Vec<String> {
    let mut rows = rows.peekable();
    rows.peek().map(|_| title.to_owned()).into_iter().chain(rows).collect()
}
