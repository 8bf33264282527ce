//! A cell of the overview's table: a stored result of the fault matrix, in words.

use coordinator_checker::Limits;
use coordinator_engine::{
    explore::fault_matrix::{FaultClass, ROWS, Row},
    scenario::Link,
};
use coordinator_explain::{report::CellReport, story::Ending};
use coordinator_protocols::protocol::ProtocolFamily;
use yew::prelude::*;

use super::cases::{Case, FAILURES, Failure, PROTOCOLS, Protocol};
use crate::{
    routes::{self, compare, variants::offered_for},
    run::model::{next_actions, run::Run},
};

/// The words and the colour of a result.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Verdict {
    pub(super) class: &'static str,
    /// The label of the cell.
    pub(super) words: &'static str,
    /// The reply to "Is it safe?".
    reply: &'static str,
}

impl Verdict {
    /// Describes a result. `saga` is the ending of the example run, if the protocol is a saga: its
    /// searches cover neither isolation nor whether it finishes.
    const fn of(safe: Option<bool>, blocking: Option<bool>, saga: Option<Ending>) -> Self {
        let (class, words, reply) = match (safe, blocking, saga) {
            (None, ..) => ("is-neutral", "Not known", "The search did not finish."),
            (Some(false), ..) => ("is-unsafe", "Can disagree", "No."),
            (_, Some(true), _) => ("is-waiting", "Safe, but can block", "Yes, but it can block."),
            (_, _, Some(Ending::Undecided)) => (
                "is-waiting",
                "Can stall half done",
                "Yes, but it can stall, and it has no isolation.",
            ),
            (_, _, Some(_)) => {
                ("is-neutral", "Safe, without isolation", "Yes, but it has no isolation.")
            }
            (_, None, None) => {
                ("is-neutral", "Safe; blocking not checked", "Yes. Blocking was not checked.")
            }
            (_, Some(false), None) => ("is-safe", "Safe", "Yes, and it does not block."),
        };
        Self { class, words, reply }
    }
}

/// The result for one protocol and one failure.
pub(super) struct Answer {
    /// The id of the cell in the fault matrix, such as `2pc.F1`.
    pub(super) id: String,
    pub(super) protocol: &'static Protocol,
    pub(super) failure: &'static Failure,
    pub(super) verdict: Verdict,
    case: &'static Case,
    row: &'static Row,
    report: CellReport,
    is_saga: bool,
}

impl Answer {
    /// Returns the cells, row by row.
    pub(super) fn all() -> Vec<Self> {
        let row = |protocol: &'static Protocol| {
            let cells = FAILURES.iter().zip(&protocol.cases);
            cells.map(move |(failure, case)| Self::new(protocol, failure, case))
        };
        PROTOCOLS.iter().flat_map(row).collect()
    }

    fn new(protocol: &'static Protocol, failure: &'static Failure, case: &'static Case) -> Self {
        let row = ROWS.iter().find(|row| row.variant == offered_for(protocol.variant));
        let row = row.expect("the fault matrix has a row for each protocol");
        let report = CellReport::stored(row, failure.class).expect("every cell is stored");

        let example = case.example(protocol.variant);
        let is_saga = example.info().family == ProtocolFamily::Saga;
        let saga = is_saga.then(|| Ending::of_run(&Run::of(&example).trace));
        let verdict = Verdict::of(report.safe, report.blocking, saga);

        let id = format!("{}.{}", protocol.variant, failure.class.id());
        Self { id, protocol, failure, verdict, case, row, report, is_saga }
    }

    /// Names the cell, as in "Saga, the network splits".
    pub(super) fn label(&self) -> String {
        format!("{}, {}", self.protocol.name, self.failure.name.to_lowercase())
    }

    /// Describes the search for this cell. The fault matrix describes its whole class, which
    /// includes two crashes.
    fn searched(&self) -> String {
        let Self { failure, row, report, is_saga, .. } = self;
        let class = failure.class;
        let mut sentences = vec![String::from(match class {
            FaultClass::CrashStop => "One crash at any point. The process stays down.",
            _ => class.about(),
        })];

        if report.safe == Some(false) {
            sentences.push("The search found a run that ends with conflicting outcomes.".into());
        } else if *is_saga {
            sentences.extend(row.proof(Limits::default()).map(|proof| {
                format!(
                    "Safety is proved for one saga with {} services, each of which may refuse its step, and any \
                     number of crashes, network faults and timeouts.",
                    proof.scenario.votes.len()
                )
            }));
        } else {
            sentences.extend(report.bounds(row, class));
            if report.blocking == Some(true) {
                sentences.push("The search found a run that blocks.".into());
            }
            sentences.extend(row.extent.restriction().map(String::from));
            sentences.extend(class.exception(row).map(String::from));
        }

        sentences.join(" ")
    }

    /// Renders the question, its answer, the reason, and the links to the evidence.
    pub(super) fn explanation(&self) -> Html {
        let Self { protocol, failure, verdict, case, .. } = self;
        let run = Run::of(&case.example(protocol.variant));
        let watch = routes::watch(&Link::new(run.scenario().clone()));
        let condition = failure.name.to_lowercase();

        html! {
            <div class={classes!("cell-answer", verdict.class)}>
                <h4>{ format!("Is {} safe if {condition}? {}", protocol.noun, verdict.reply) }</h4>
                <p>{ case.reason }</p>
                <div class="cell-actions">
                    <a class="go is-main" href={watch}>{ "Watch it happen" }</a>
                    if let Some(href) = next_actions::lesson(&run) {
                        <a class="go" {href}>{ "Open the lesson" }</a>
                    }
                </div>
                <details>
                    <summary>{ "What was searched" }</summary>
                    <p>
                        { self.searched() }{ " " }
                        <a href={compare::matrix_cell(&self.id)}>{ "Show this cell in the fault matrix" }</a>
                    </p>
                </details>
            </div>
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_verdict_claims_only_what_was_searched() {
        let words = |safe, blocking| Verdict::of(safe, blocking, None).words;
        assert_eq!(words(None, Some(false)), "Not known");
        assert_eq!(words(Some(true), None), "Safe; blocking not checked");
        assert_eq!(words(Some(false), Some(false)), "Can disagree");
        let saga = Verdict::of(Some(true), Some(false), Some(Ending::Committed));
        assert_eq!(saga.words, "Safe, without isolation");
    }

    #[test]
    fn the_search_is_described_in_the_terms_of_its_cell() {
        for answer in Answer::all() {
            let (id, text) = (&answer.id, answer.searched());
            assert_eq!(text.contains("conflicting"), answer.report.safe == Some(false), "{id}");
            assert_eq!(text.contains("Safety is"), answer.report.safe == Some(true), "{id}");
            assert!(!(answer.is_saga && text.contains("vot")), "{id}");
        }
    }

    #[test]
    fn every_example_ends_as_its_cell_says() {
        for Answer { id, protocol, case, report, .. } in Answer::all() {
            let ending = Ending::of_run(&Run::of(&case.example(protocol.variant)).trace);
            let is_safe = report.safe == Some(true);
            assert_eq!(ending == Ending::Violated, !is_safe, "{id}");
            assert_eq!(ending == Ending::Blocked, is_safe && report.blocking == Some(true), "{id}");
        }
    }
}
