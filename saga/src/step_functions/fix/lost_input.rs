//! Describes how to restore the input that a state lacks.

use coordinator_workflow::{Event, Finding, Move, StateId};

use super::{advice::KEEP_INPUT, graph::Graph};
use crate::{
    data_fact::{DataFact, Discarder},
    encoding::{gated_reader, starved_reader},
    words::listed,
};

/// The maximum number of missing values that the advice names.
const MAX_CAUSES: usize = 3;
const KEEP_BESIDE_RESULT: &str = "a `ResultPath` such as `\"$.result\"` in JSONPath, or an `Output` that includes \
    `$states.input` in JSONata";
const ARRAY: &str =
    "If the input is an array, as after a Parallel or Map state, use `\"ResultPath\": null`";

impl Graph<'_> {
    /// Returns the advice for a lost input.
    pub(super) fn restore_input(&self, finding: &Finding, facts: &[DataFact]) -> String {
        let events = finding.run.outcome(self.workflow).events.into_iter();
        let entered: Vec<StateId> = events
            .filter_map(|event| if let Event::Entered(state) = event { Some(state) } else { None })
            .collect();
        let remedy = |reader: &str| {
            entered.iter().rev().find_map(|state| self.keep(finding, *state, reader, facts))
        };
        let with_cause = |reader: Option<&str>, advice: String| {
            let causes = reader.map_or_default(|it| lacking(facts, it));
            causes.into_iter().take(MAX_CAUSES).chain([advice]).collect::<Vec<_>>().join(". ")
        };

        if let Some(reader) = finding.state.and_then(|it| gated_reader(self.workflow, it)) {
            return remedy(reader).unwrap_or_else(|| {
                let advice = format!("Make the states before `{reader}` pass on every field and variable that it reads, and check that its `InputPath` keeps them");
                with_cause(Some(reader), advice)
            });
        }

        let reader = entered.last().and_then(|it| starved_reader(self.workflow.state(*it)));
        let remedy = reader.and_then(remedy);
        let needs_result = reader.zip(finding.state).is_some_and(|(reader, step)| {
            facts.contains(&DataFact::reads_result(reader, self.name(step)))
        });
        if (needs_result || remedy.is_none())
            && let Some(result) = self.missing_result(finding, facts)
        {
            return [result].into_iter().chain(remedy).collect::<Vec<_>>().join(". ");
        }

        let remedy = remedy.unwrap_or_else(|| {
            let advice = format!(
                "Check that each state on the way to the compensations keeps its input. A catcher does so with \
                 {KEEP_INPUT}, and a task with {KEEP_BESIDE_RESULT}. {ARRAY}. If a compensation reads the result of a \
                 step that may have failed, pass it an id from the input instead"
            );
            with_cause(reader, advice)
        });
        let first = self.open_refusals(finding).into_iter().chain(self.cautions(finding, facts));
        first.chain([remedy]).collect::<Vec<_>>().join(". ")
    }

    /// Returns the remedy if, in the run of a finding, a state discards a value that `reader`
    /// needs.
    fn keep(
        &self,
        finding: &Finding,
        state: StateId,
        reader: &str,
        facts: &[DataFact],
    ) -> Option<String> {
        let name = self.name(state);
        let discarder =
            if self.has_failed(finding, state) { Discarder::Catcher } else { Discarder::Output };
        let is_empty = |fact: &&DataFact| matches!(fact, DataFact::EmptyOutput { state, next, .. } if state == name && next == reader);
        if let Some(cause) = facts.iter().find(is_empty) {
            return Some(format!(
                "{cause}. Correct that path, or make the earlier states pass on its value"
            ));
        }

        let paths = facts.iter().filter_map(|fact| match fact {
            DataFact::Discarded { discarder: part, state, reader: own, path }
                if *part == discarder && state == name && own == reader =>
            {
                Some(path.clone())
            }
            _ => None,
        });
        let paths = Some(paths.collect::<Vec<_>>()).filter(|it| !it.is_empty())?;

        let cause = DataFact::discarded(discarder, name, reader, listed(&paths, "or"));
        Some(match discarder {
            Discarder::Catcher => format!(
                "{cause}. This happens after every error that it catches, even one without an effect. \
                 Make that catcher keep its input, with {KEEP_INPUT}"
            ),
            Discarder::Output => format!(
                "{cause}. Make `{name}` keep its input, with {KEEP_BESIDE_RESULT}, and update any state that reads its result"
            ),
        })
    }

    /// Returns whether the run of a finding leaves a state through a catcher.
    fn has_failed(&self, finding: &Finding, state: StateId) -> bool {
        let Some(own) = self.workflow.callee(state) else {
            return !self.kind(state).catchers().is_empty()
                && finding.state.is_some_and(|it| self.outermost(it) == state);
        };
        let last = finding.run.moves.iter().rev().find_map(|it| match *it {
            Move::Finish { task, failure } if task == own => Some(failure),
            _ => None,
        });
        last.flatten().is_some_and(|index| {
            self.workflow.task(own).failures[usize::from(index)].error.is_some()
        })
    }
}

/// Describes the values that a reader lacks, or else those of any state, which may be inside it.
fn lacking(facts: &[DataFact], name: &str) -> Vec<String> {
    let all = facts.iter().filter(|fact| matches!(fact, DataFact::Lacking { .. }));
    let (own, others): (Vec<_>, _) =
        all.partition(|fact| matches!(fact, DataFact::Lacking { reader, .. } if reader == name));
    let shown = if own.is_empty() { others } else { own };
    shown.into_iter().map(DataFact::to_string).collect()
}
