//! The rows of the table of final results, with each cost in its two parts.

use coordinator_engine::{
    analysis::costs::{ClosingWords, Split},
    trace::Trace,
};
use coordinator_explain::compare::{self, Measure, Value};
use coordinator_worker::messages::CONVENTION;

use crate::widgets::counters::{definition::HOPS, tally};

/// Returns the outcomes and costs of complete runs.
pub(super) fn measures(traces: &[&Trace]) -> Vec<Measure> {
    let hops = |trace: &&Trace| match tally::hops(trace, trace.len(), CONVENTION) {
        Split { leading, closing: 0 } => Value::Count(leading),
        hops => Value::Words(hops.equation(|closing| ClosingWords::of(trace).hops(closing))),
    };

    let mut rows = compare::annotated_measures(traces, CONVENTION);
    if let Some(row) = rows.iter_mut().find(|row| row.id == "delays") {
        row.name = HOPS;
        row.values = traces.iter().map(hops).collect();
        row.differs = row.values.iter().any(|value| *value != row.values[0]);
    }
    rows.sort_by_key(|row| !row.differs);
    rows
}

/// Returns whether a value is a number or a sum of two.
pub(super) fn is_numeric(row: &Measure, value: &Value) -> bool {
    matches!(row.id, "messages" | "delays" | "forced_writes") || value.number().is_some()
}

#[cfg(test)]
mod tests {
    use coordinator_engine::{
        scenario::{Scenario, entry},
        simulate::simulate,
    };

    use super::*;
    use crate::{run::model::run::Run, widgets::conclusion::Look};

    #[test]
    fn equal_sums_differ_if_their_parts_do() {
        let traces = ["2pc-commit", "paxos-commit-happy"]
            .map(|id| simulate(&entry(id).expect("it is in the library").scenario()));
        let rows = measures(&traces.each_ref());
        let texts = |id| -> Vec<_> {
            let row = rows.iter().find(|row| row.id == id && row.differs).expect("it differs");
            row.values.iter().map(Value::text).collect()
        };

        assert_eq!(texts("messages"), ["9 + 3 ACKs = 12", "12"]);
        assert_eq!(texts("delays"), ["3 + 1 for ACKs = 4", "5"]);
        assert_eq!(texts("forced_writes"), ["4 + 3 afterwards = 7", "5"]);
    }

    #[test]
    fn a_limit_of_the_model_is_shown_apart_from_blocking() {
        let runs = ["L2", "a2"].map(|victim| {
            let text = format!(
                "protocol: paxos-commit\nafter step 6: crash L\nafter step 7: crash {victim}"
            );
            Run::of(&Scenario::from_text(&text).expect("it is valid"))
        });
        assert_eq!(runs.each_ref().map(|run| Look::of_run(run).word), ["model limit", "blocked"]);

        let rows = measures(&[&runs[0].trace, &runs[1].trace]);
        let row = rows.iter().find(|row| row.id == "blocked").expect("it is measured");
        assert_eq!(
            row.values[0].text(),
            row.values[1].text() + " (model limit: number of leaders)"
        );
        assert!(row.differs);
    }
}
