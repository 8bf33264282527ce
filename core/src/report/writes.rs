//! Reports which log writes in a Lab program are necessary.

use alloc::{format, string::String, vec::Vec};

use coordinator_lab::Write;
use serde::Serialize;

use super::grouped;
use crate::explore::{
    Query, Witness,
    writes::{Need, WriteSearch},
};

/// A report on which log writes in a Lab program are necessary.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct WritesReport {
    /// All writes, in source order.
    pub writes: Vec<WriteReport>,
    /// The total number of states searched.
    pub states: u64,
    /// A sentence describing the bounds of the search.
    pub covered: String,
}

/// A log write in a Lab program.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct WriteReport {
    /// The line, counted from 1.
    pub line: u32,
    /// The column, counted from 1.
    pub column: u32,
    /// The text of the write statement.
    pub write: String,
    /// One of `needed`, `lazy` (needed, but need not be forced), `unneeded`, `unreached` or `unknown`.
    pub need: &'static str,
    /// A sentence that explains `need`.
    pub sentence: String,
    /// The id of the property that is violated if the write is removed or made lazy.
    pub property: Option<&'static str>,
    /// A sentence explaining the violation.
    pub why: Option<String>,
    /// A link to a counterexample for the modified program, if there is one and the program fits in a link.
    pub link: Option<String>,
}

impl WritesReport {
    /// Reports the results so far.
    pub fn new(query: &Query, search: &WriteSearch) -> Self {
        let program = query.scenario.user_program();
        let name = program.map_or("", |program| program.checked().name());
        let text = program.map_or("", |program| program.text());
        let states = search.states();
        let restarts = query.budget.halts() && query.budget.recoveries > 0;
        let caveat = if restarts {
            ""
        } else {
            " No process restarts in this search, so the logs are never read."
        };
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
            Need::Unreached => {
                ("unreached", "No run in this search reaches this write.".into(), None)
            }
            Need::Unneeded => (
                "unneeded",
                "Not needed: every property still holds without this write.".into(),
                None,
            ),
            Need::Lazy => {
                let sentence = "This write need not be forced: every property still holds if it uses `append`.";
                ("lazy", sentence.into(), None)
            }
            Need::Needed(run) => ("needed", needed(*forced, run), Some(run)),
            Need::Unknown => (
                "unknown",
                "Inconclusive: the search reached a limit while testing this write.".into(),
                None,
            ),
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
    let without = if forced { "if this write uses `append`" } else { "if this write is removed" };
    match run.property {
        Some(id) => {
            let property = run.scenario.info().family.property_label(id);
            format!("Needed: {without}, {property} can be violated.")
        }
        None => format!("Needed: {without}, a process may wait forever."),
    }
}
