//! Rewrites a design in the usual ways in which real code is weaker, so that a pass can be tested
//! against them.
//!
//! A weakened design is ordinary source with the same rules on the same lines. `syntax` finds the
//! tokens of each statement, and `text` edits them. `jobs` lets jobs overlap or get lost. `mixed`
//! separates `saved` from `memory` values, with the help of `guard` and `transaction`. `query`
//! separates a guard from its job's first step. `joint` applies several weakenings at once.

mod guard;
mod jobs;
mod joint;
mod mixed;
mod query;
mod syntax;
mod text;
mod transaction;

use alloc::{format, string::String, vec::Vec};

use coordinator_lab::Diagnostic;

use self::{
    syntax::{Syntax, Written},
    text::Text,
};
use crate::{Cutoffs, Design, Trigger};

/// A design that has been rewritten to promise less.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Weakening {
    /// The promise that it withdraws.
    pub weakness: Weakness,
    /// The first line that it concerns.
    pub line: u32,
    /// A clause that can follow "if", such as `two runs of “buy” overlap`.
    pub condition: String,
    /// Sentences that explain the names that the rewrite adds to a story, with code in backticks.
    pub legend: Option<String>,
    /// The remedy if a rule breaks, with code in backticks.
    pub advice: String,
    /// A sentence with the assumption that rules the weakening out, if there is one.
    pub assumption: Option<String>,
    /// The rewritten source. It fails to parse if it exceeds a limit, such as that on locals.
    pub source: String,
    /// The number of identical events or late calls that can be handled at once, if it raises that.
    pub copies: Option<usize>,
    /// Some of the weakenings that this one combines. They need a search only if this one does not
    /// pass.
    pub parts: Vec<Self>,
    /// Whether it adds an overlap to divided steps. It needs a search only if neither breaks a rule
    /// alone.
    pub is_compound: bool,
}

impl Weakening {
    /// Parses the rewritten source of `original`. The headlines of its stories name only the values
    /// of the rules as written.
    ///
    /// # Errors
    /// If the source exceeds a limit.
    pub fn parse(&self, original: &Design) -> Result<Design, Vec<Diagnostic>> {
        let mut design = Design::parse_stored(&self.source)?;
        // A second late copy on top of a weakening would multiply the states.
        design.late_copies = self.copies.unwrap_or(1);
        design.event_copies = self.copies.unwrap_or(design.event_copies);
        for (rule, written) in design.rules.iter_mut().zip(&original.rules) {
            rule.added_reads = rule.reads.len().saturating_sub(written.reads.len());
        }
        Ok(design)
    }
}

/// One way in which runs overlap, at several sizes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Overlaps {
    /// The design with one run fewer than as written, if it has several as written.
    pub one: Option<Weakening>,
    /// The designs with three runs, four, and so on.
    pub more: Vec<Weakening>,
}

/// A way in which real code is often weaker than its design.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Weakness {
    /// Runs of a repeating job overlap, or more copies of a message than usual.
    Overlap,
    /// A step is not atomic across `saved` and `memory` values.
    MixedStep,
    /// A crash loses a guarded `once` job.
    LostJob,
    /// A guard is a separate query.
    StaleGuard,
}

impl Design {
    /// Returns the weakenings that apply to the design, and that its assumptions do not rule out.
    pub fn weakenings(&self) -> Vec<Weakening> {
        let text = Text::new(&self.source);
        let syntax = Syntax::new(self, &text);

        let single = || syntax.handlers.iter().filter(|job| !jobs::has_workers(job));
        let mut found = Vec::new();
        found.extend(single().filter_map(|job| jobs::overlap(job, &text, 2)));
        found.extend(mixed::weakening(&syntax, &text));
        found.extend(syntax.handlers.iter().filter_map(|job| jobs::loss(&syntax, job, &text)));
        found.extend(single().filter_map(|job| compound(&syntax, job, &text)));
        found.extend(query::weakening(&syntax, &text));
        found.extend(single().filter_map(|job| query::with_workers(&syntax, &text, job, 2)));
        found
    }

    /// Returns each way in which up to `most` runs can overlap: each repeating job, and the copies
    /// of messages if `cutoffs` has their bound.
    pub fn overlaps(&self, most: usize, cutoffs: Cutoffs) -> Vec<Overlaps> {
        let text = Text::new(&self.source);
        let syntax = Syntax::new(self, &text);
        let of_job = |job| {
            let size = |runs| {
                query::with_workers(&syntax, &text, job, runs)
                    .or_else(|| jobs::overlap(job, &text, runs))
            };
            let one = if jobs::has_workers(job) { size(1) } else { None };
            Some(Overlaps { one, more: (3..=most).map(size).collect::<Option<_>>()? })
        };

        let copies = (cutoffs.event_copies || cutoffs.late_calls).then(|| Overlaps {
            one: Some(self.with_copies(1)),
            more: (3..=most).map(|runs| self.with_copies(runs)).collect(),
        });
        syntax.handlers.iter().filter_map(of_job).chain(copies).collect()
    }

    fn with_copies(&self, copies: usize) -> Weakening {
        let receivers = || self.handlers.iter().filter(|handler| handler.trigger == Trigger::On);
        Weakening {
            weakness: Weakness::Overlap,
            line: receivers().next().map_or(1, |handler| handler.line),
            condition: format!("up to {copies} copies of an event or a late call are handled at once"),
            legend: None,
            advice: format!(
                "Make the handler safe to run several times at once, for example by {}.",
                jobs::remedy(receivers())
            ),
            assumption: Some(
                "If your system has no such copies, add `assume one worker` to the receiver of the event, or \
                 `assume no late calls` to the caller."
                    .into(),
            ),
            source: self.source.clone(),
            copies: Some(copies),
            parts: Vec::new(),
            is_compound: false,
        }
    }
}

/// Divides the mixed steps while a job that has one overlaps itself, since the job may be its own
/// only rival.
///
/// A mixed guard does not count, because start-up code is written with one. Its plain overlap is
/// still searched.
fn compound(syntax: &Syntax<'_>, job: &Written<'_>, text: &Text<'_>) -> Option<Weakening> {
    if !mixed::is_in_body(syntax, text, job) {
        return None;
    }
    let overlap = jobs::with_workers(job, text, 2)?;
    // The search reports a source that does not parse.
    let Ok(design) = Design::parse(&overlap.source) else {
        return Some(Weakening { is_compound: true, ..overlap });
    };

    let text = Text::new(&design.source);
    let divided = mixed::weakening(&Syntax::new(&design, &text), &text)?;
    let legends: Vec<_> = [overlap.legend, divided.legend].into_iter().flatten().collect();
    Some(Weakening {
        condition: format!("{} and {}", overlap.condition, divided.condition),
        legend: Some(legends.join(" ")),
        assumption: overlap.assumption,
        parts: Vec::new(),
        is_compound: true,
        ..divided
    })
}
