//! The writes of a program that were judged, as plain data.

use alloc::{format, string::String, vec::Vec};

use coordinator_lab::Write;
use serde::Serialize;

use super::grouped;
use crate::explore::{
    Query, Witness,
    writes::{Need, WriteSearch},
};

/// Which writes of a program are needed.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct WritesReport {
    /// Every write, in the order of the text.
    pub writes: Vec<WriteReport>,
    /// How many states were searched, all searches together.
    pub states: u64,
    /// What was searched, as a sentence.
    pub covered: String,
}

/// A write of a program.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct WriteReport {
    /// Its line, counted from 1.
    pub line: u32,
    /// Its column, counted from 1.
    pub column: u32,
    /// The statement.
    pub write: String,
    /// Whether it is needed: `needed`, `lazy` (but no process has to wait for it), `unneeded`, `unreached` or `unknown`.
    pub need: &'static str,
    /// The same as a sentence.
    pub sentence: String,
    /// The id of the property that is violated without it, or without waiting for it.
    pub property: Option<&'static str>,
    /// How, as a sentence.
    pub why: Option<String>,
    /// Opens a run of the changed program that shows it; absent as well if the program is too long for a link.
    pub link: Option<String>,
}

impl WritesReport {
    /// Reports what was found so far.
    pub fn new(query: &Query, search: &WriteSearch) -> Self {
        let program = query.scenario.program.as_ref();
        let name = program.map_or("", |program| program.checked().name());
        let text = program.map_or("", |program| program.text());
        let states = search.states();
        let restarts = query.budget.halts() && query.budget.recoveries > 0;
        let caveat = if restarts { "" } else { " No process restarts, so no log is ever read." };
        Self {
            writes: search.writes().iter().map(|it| WriteReport::new(text, it)).collect(),
            states,
            covered: format!("{name}, {query}: {} states explored.{caveat}", grouped(states)),
        }
    }
}

impl WriteReport {
    fn new(text: &str, (write, need): &(Write, Need)) -> Self {
        let Write { forced, span, .. } = write;
        let (id, sentence, run) = match need {
            Need::Unreached => ("unreached", "No schedule reaches this write.".into(), None),
            Need::Unneeded => {
                ("unneeded", "Not needed: without it no property is violated.".into(), None)
            }
            Need::Lazy => {
                let sentence =
                    "`append` is enough: no property is violated if the process does not wait.";
                ("lazy", sentence.into(), None)
            }
            Need::Needed(run) => ("needed", needed(*forced, run), Some(run)),
            Need::Unknown => {
                ("unknown", "Inconclusive: the search without it reached a limit.".into(), None)
            }
        };
        Self {
            line: span.at.line,
            column: span.at.column,
            write: text.get(span.start as usize..span.end as usize).unwrap_or_default().into(),
            need: id,
            sentence,
            property: run.and_then(|run| run.property),
            why: run.map(|run| run.why.clone()),
            link: run.and_then(|run| run.link().shareable()),
        }
    }
}

fn needed(forced: bool, run: &Witness) -> String {
    let without = if forced { "with `append`" } else { "without it" };
    match run.property {
        Some(id) => {
            let property = run.scenario.info().family.property_label(id);
            format!("Needed: {without}, {property} can be violated.")
        }
        None => format!("Needed: {without}, a process may wait forever."),
    }
}
