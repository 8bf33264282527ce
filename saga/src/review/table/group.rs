//! Merges the runs that end alike into one row.

use std::collections::BTreeSet;

use coordinator_workflow::{Move, Workflow};

use super::{
    CellKind, Column, FailureClass, Row,
    replay::Replay,
    wording::{self, Wording},
};
use crate::encoding::{is_loop_label, source_name};

/// A row, and the runs that it stands for.
pub(super) struct Group<'a> {
    pub(super) row: Row,
    /// The run that the cells describe.
    pub(super) shown: &'a Replay,
    members: Vec<Member<'a>>,
}

/// A run, with the lengths of its loops apart from its other deviations.
struct Member<'a> {
    replay: &'a Replay,
    lengths: Vec<Move>,
    deviations: Vec<Deviation<'a>>,
}

#[derive(PartialEq)]
enum Deviation<'a> {
    /// The name of a call, which all items of a loop share, and the index of its failure.
    Failure(&'a str, u8),
    Other(Move),
}

/// Adds the row of a run to the group that covers it, or else starts a group.
pub(super) fn add<'a>(
    groups: &mut Vec<Group<'a>>,
    workflow: &'a Workflow,
    columns: &[Column],
    replay: &'a Replay,
    row: Row,
) {
    let member = Member::new(workflow, replay);
    let twin = groups.iter().position(|group| group.has_other_length(&member, &row, columns));
    let Some(place) = twin.or_else(|| groups.iter().position(|group| group.has_ending(&row)))
    else {
        groups.push(Group { row, shown: replay, members: vec![member] });
        return;
    };

    let group = &mut groups[place];
    if group.row.caller.line != row.caller.line {
        group.row.caller.line = 0;
    }
    group.members.push(member);
}

impl<'a> Member<'a> {
    fn new(workflow: &'a Workflow, replay: &'a Replay) -> Self {
        let is_length = |next: &Move| {
            let Move::Choose { state, branch } = *next else { return false };
            let label = workflow.state(state).kind.successors().get(usize::from(branch)).copied();
            label.is_some_and(|label| is_loop_label(&workflow.state(label).name))
        };
        let deviation = |next| match next {
            Move::Finish { task, failure: Some(index) } => {
                Deviation::Failure(source_name(workflow, workflow.caller(task)), index)
            }
            _ => Deviation::Other(next),
        };

        let (lengths, others): (Vec<_>, Vec<_>) =
            wording::notable(&replay.run).into_iter().partition(is_length);
        Self { replay, lengths, deviations: others.into_iter().map(deviation).collect() }
    }
}

impl Group<'_> {
    /// Returns whether a row has the same harm, finding and ending for the caller. Each finding
    /// keeps a separate row, because it has its own advice and acceptance.
    fn has_judgement(&self, row: &Row) -> bool {
        (self.row.harm, self.row.finding) == (row.harm, row.finding)
            && self.row.caller.label == row.caller.label
    }

    fn has_ending(&self, row: &Row) -> bool {
        (self.row.class == FailureClass::Nothing) == (row.class == FailureClass::Nothing)
            && self.has_judgement(row)
            && self.row.cells == row.cells
    }

    /// Returns whether a run differs from one of the group only in the lengths of loops, and shows
    /// nothing new.
    fn has_other_length(&self, member: &Member<'_>, row: &Row, columns: &[Column]) -> bool {
        let is_twin = |other: &Member<'_>| {
            other.lengths != member.lengths && other.deviations == member.deviations
        };
        self.has_judgement(row)
            && self.members.iter().any(is_twin)
            && states(row, columns).is_subset(&states(&self.row, columns))
    }

    /// Returns the row with its title and its failures.
    pub(super) fn into_row(self, wording: &Wording<'_>) -> Row {
        let (mut failures, mut runs) = (Vec::new(), Vec::new());
        for Member { replay, .. } in &self.members {
            let failure = wording.failure(&replay.run);
            if !failures.contains(&failure) {
                failures.push(failure);
                runs.push(&replay.run);
            }
        }
        Row { title: wording.title(&runs), failures, ..self.row }
    }
}

/// Returns the states of each step that a row calls, whichever items have them.
fn states<'a>(row: &'a Row, columns: &'a [Column]) -> BTreeSet<(&'a str, &'a str)> {
    let cells = columns.iter().zip(&row.cells).filter(|(_, cell)| cell.kind != CellKind::NotCalled);
    cells.map(|(column, cell)| (&*column.step, &*cell.label)).collect()
}
