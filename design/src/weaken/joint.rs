//! Weakens all jobs at once, since a bug can need several weakenings together.

use alloc::{format, vec::Vec};

use super::{Weakening, jobs, query, syntax::Syntax, text::Text};
use crate::{Assumption, Design, code::OpKind, limit::LATE_COPIES, words::list_distinct};

impl Design {
    /// Returns the weakening in which two runs of each repeating job overlap, if there are several
    /// such jobs.
    pub fn joint_overlap(&self) -> Option<Weakening> {
        self.overlap_all().filter(|(_, jobs)| *jobs > 1).map(|(overlap, _)| overlap)
    }

    /// Returns the weakening in which all jobs overlap, all guards are separate queries, and as many
    /// calls can be late as in the design as written, if at least two of those apply.
    pub fn combination(&self) -> Option<Weakening> {
        let text = Text::new(&self.source);
        let query = query::weakening(&Syntax::new(self, &text), &text);
        let overlap = || self.overlap_all().map(|(overlap, _)| overlap);
        let both = query.as_ref().and_then(with_overlap);
        if !self.has_late_calls() {
            return both;
        }

        let Some(both) = both else { return query.or_else(overlap).map(with_late_calls) };
        let parts = overlap().map(with_late_calls).into_iter().chain([both.clone()]).collect();
        Some(Weakening { parts, ..with_late_calls(both) })
    }

    /// Lets two runs of each repeating job overlap. Also returns the number of those jobs.
    fn overlap_all(&self) -> Option<(Weakening, usize)> {
        let (mut names, mut last) = (Vec::new(), None::<Weakening>);
        for index in 0..self.handlers.len() {
            let design = Self::parse(last.as_ref().map_or(&self.source, |it| &it.source)).ok()?;
            let text = Text::new(&design.source);
            let syntax = Syntax::new(&design, &text);
            let job = syntax.handlers.iter().find(|job| job.index == index);
            if let Some(job) = job.filter(|job| !jobs::has_workers(job))
                && let Some(step) = jobs::overlap(job, &text, 2)
            {
                names.push(format!("“{}”", job.handler.name));
                last = Some(step);
            }
        }

        let (mut overlap, count) = (last?, names.len());
        if count > 1 {
            overlap.condition =
                format!("two runs each of {} overlap", list_distinct(names.into_iter()));
            overlap.legend =
                Some("An added parameter tells the two runs of each job apart.".into());
        }
        Some((overlap, count))
    }

    fn has_late_calls(&self) -> bool {
        let mut callers =
            self.handlers.iter().filter(|it| !self.roles[it.role].assumes(Assumption::NoLateCalls));
        callers.any(|caller| caller.code.iter().any(|op| matches!(op.kind, OpKind::Call { .. })))
    }
}

/// Lets all jobs overlap after their guards are separated, which gives a job of one step a second.
fn with_overlap(query: &Weakening) -> Option<Weakening> {
    let (overlap, _) = Design::parse(&query.source).ok()?.overlap_all()?;
    let legends: Vec<_> = [overlap.legend, query.legend.clone()].into_iter().flatten().collect();
    Some(Weakening {
        condition: format!("{}, and {}", overlap.condition, query.condition),
        legend: Some(legends.join(" ")),
        source: overlap.source,
        parts: Vec::new(),
        ..query.clone()
    })
}

fn with_late_calls(weakening: Weakening) -> Weakening {
    Weakening {
        condition: format!(
            "{}, with up to {LATE_COPIES} identical calls late at once",
            weakening.condition
        ),
        copies: Some(LATE_COPIES),
        parts: Vec::new(),
        ..weakening
    }
}
