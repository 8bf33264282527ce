//! Reports which log writes in a Lab program are necessary.

use alloc::{format, string::String, vec::Vec};

use coordinator_engine::{
    explore::{
        Query, Witness,
        writes::{Need, WriteSearch},
    },
    fault::{BUDGET_KINDS, Budget},
};
use coordinator_lab::Write;
use coordinator_protocols::words::list;
use serde::Serialize;

use super::grouped;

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
    /// One of `needed`, `lazy` (needed, but need not be forced), `unneeded`, `unreached` or
    /// `unknown`.
    pub need: &'static str,
    /// A sentence that explains `need`.
    pub sentence: String,
    /// The id of the property that is violated if the write is removed or made lazy.
    pub property: Option<&'static str>,
    /// A sentence explaining the violation.
    pub why: Option<String>,
    /// A link to a counterexample for the modified program, if there is one and the program fits in
    /// a link.
    pub link: Option<String>,
}

impl WritesReport {
    /// Reports the results so far.
    pub fn new(query: &Query, search: &WriteSearch) -> Self {
        let program = query.scenario.program.as_ref();
        let name = program.map_or("", |program| program.name());
        let text = program.map_or("", |program| program.text());
        let states = search.states();
        let restarts = query.budget.halts() && query.budget.recoveries > 0;
        let suggests_saving =
            search.writes().iter().any(|(_, need)| matches!(need, Need::Unneeded | Need::Lazy));
        let caveat = if !restarts {
            " No process restarts in this search, so the logs are never read."
        } else if suggests_saving {
            " A write may still be needed beyond these bounds. Before you change one, try more crashes and \
             recoveries, with total failure allowed."
        } else {
            ""
        };

        let bound = bound(&query.budget);
        Self {
            writes: search.writes().iter().map(|it| WriteReport::new(text, it, &bound)).collect(),
            states,
            covered: format!("{name}, {query}: {} states explored.{caveat}", grouped(states)),
        }
    }
}

impl WriteReport {
    fn new(text: &str, (write, need): &(Write, Need), bound: &str) -> Self {
        let Write { forced, span, .. } = write;
        let (id, sentence, run) = match need {
            Need::Unreached => ("unreached", format!("No run {bound} reaches this write."), None),
            Need::Unneeded => (
                "unneeded",
                format!("Not needed {bound}: every property still holds without this write."),
                None,
            ),
            Need::Lazy => {
                let sentence = format!(
                    "This write need not be forced {bound}: every property still holds if it uses `append`."
                );
                ("lazy", sentence, None)
            }
            Need::Needed(run) => ("needed", needed(*forced, run, bound), Some(run)),
            Need::Unknown => (
                "unknown",
                format!(
                    "Inconclusive {bound}: the search reached a limit while testing this write."
                ),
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

/// Describes the faults of a search, as in `with at most 1 crash and 1 recovery`.
fn bound(budget: &Budget) -> String {
    if budget.unbounded {
        return format!("with {budget}");
    }

    let counts = BUDGET_KINDS.iter().filter_map(|info| match budget.count(info.kind) {
        0 => None,
        1 => Some(format!("1 {}", info.one)),
        count => Some(format!("{count} {}", info.many)),
    });
    let counts: Vec<_> = counts.collect();
    if counts.is_empty() {
        "without faults".into()
    } else {
        format!("with at most {}", list(&counts))
    }
}

fn needed(forced: bool, run: &Witness, bound: &str) -> String {
    let without = if forced { "if this write uses `append`" } else { "if this write is removed" };
    match run.property {
        Some(id) => {
            let property = run.scenario.info().family.property_label(id);
            format!("Needed {bound}: {without}, {property} can be violated.")
        }
        None => format!("Needed {bound}: {without}, a process may wait forever."),
    }
}
