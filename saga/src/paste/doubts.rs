//! Finds the guesses on which the harmful rows of a failure table rest.

use coordinator_workflow::{Move, Workflow};

use super::{Answer, Row, Subject, Survey};
use crate::{
    encoding::source_name,
    table::{self, FailureClass, FailureTable, Harm},
};

impl Survey {
    /// Returns the doubtful rows for which another answer could remove a harmful row from the
    /// workflow's table.
    pub fn doubts<'a>(
        &self,
        rows: &'a [Row],
        workflow: &Workflow,
        table: &FailureTable,
    ) -> Vec<&'a Row> {
        let matters = |guess: &&Row| {
            let mut harmful = table.rows.iter().filter(|case| case.harm == Harm::Harmful);
            guess.is_doubtful && harmful.any(|case| self.rests_on(guess, case, workflow, table))
        };
        rows.iter().filter(matters).collect()
    }

    fn rests_on(
        &self,
        guess: &Row,
        case: &table::Row,
        workflow: &Workflow,
        table: &FailureTable,
    ) -> bool {
        let is_wrong = |name: &str| {
            let mut cells = case.cells.iter().zip(&table.columns);
            cells.any(|(cell, column)| cell.kind.is_notable() && column.step == name)
        };
        let is_unusual = |name: &str| {
            case.run.moves.iter().any(|&next| {
                let Move::Finish { task, failure } = next else { return false };
                source_name(workflow, workflow.caller(task)) == name
                    && (failure.is_some() || !workflow.is_forward(task))
            })
        };
        // The table does not know the line of every ending.
        let may_end_here = [0, guess.line].contains(&case.caller.line);

        match (&guess.subject, guess.answers.get(guess.selected)) {
            // A call of the recovery may be the compensation that seems to be missing.
            (Subject::Call(name), _) => is_wrong(name) || is_unusual(name),
            (_, Some(Answer::Success)) => may_end_here && case.caller.is_success,
            (_, Some(Answer::Failure)) => may_end_here && !case.caller.is_success,
            (_, Some(Answer::MaybeApplied)) if case.class != FailureClass::Nothing => {
                self.refusals.iter().any(|test| test.line == guess.line && is_wrong(&test.call))
            }
            _ => false,
        }
    }
}
