//! Runs a model answer with the user's votes and faults, and finds where the two runs diverge.

use std::rc::Rc;

use coordinator_engine::{fault::Nature, program::Program};
use coordinator_explain::compare::{
    Cursors, FaultFate, Lock, Parting, Side, Under, aligned, first_other_effect,
};

use super::state::with_votes_of;
use crate::run::model::run::Run;

/// A reference solution for the user's program.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Model<'a> {
    /// The display name.
    pub(crate) name: &'static str,
    /// The source, which is not shown.
    pub(crate) text: &'a str,
}

/// The run of a model answer.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct ModelRun {
    /// The name of the model.
    pub(crate) name: &'static str,
    /// The run.
    pub(crate) run: Rc<Run>,
    /// The cursors of the user's run and of this run.
    pub(crate) cursors: [u32; 2],
    /// The faults and repairs that do not occur in this run, each with the reason as a clause.
    pub(crate) absent: Vec<(String, String)>,
    /// The first difference in behaviour, as seen in each run.
    pub(crate) parted: Option<[Parting; 2]>,
    /// The user's run.
    own: Rc<Run>,
    /// The rows of corresponding cursors.
    rows: Rc<Vec<Cursors>>,
}

impl ModelRun {
    /// Runs `model` under the conditions of `own`. Returns `None` if the model cannot be run.
    pub(crate) fn new(own: &Rc<Run>, model: Model<'_>) -> Option<Self> {
        let program = Program::parse(model.text).ok()?;
        let mut choices = own.scenario().draft();
        with_votes_of(&mut choices, &program);
        let under = Under::new(own.scenario(), &choices).ok()?;
        let run = Rc::new(Run::of(&under.scenario));

        let its_own = Under::its_own(own.scenario().clone());
        let sides = [(own, &its_own), (&run, &under)]
            .map(|(run, under)| Side { trace: &run.trace, faults: &under.faults });
        let fates = under.faults.iter().zip(sides[1].fates());
        let absent = fates.filter_map(|(fault, fate)| match fate {
            FaultFate::Absent(why) if fault.nature != Nature::Order => {
                Some((fault.words.clone(), why))
            }
            _ => None,
        });

        let traces = sides.map(|side| side.trace);
        Some(Self {
            name: model.name,
            cursors: [0; 2],
            absent: absent.collect(),
            parted: first_other_effect(&traces).and_then(|both| both.try_into().ok()),
            own: own.clone(),
            rows: Rc::new(aligned(&sides, Lock::Time)),
            run: run.clone(),
        })
    }

    /// Returns whether this run was derived from `own`.
    pub(crate) fn is_beside(&self, own: &Rc<Run>) -> bool {
        self.own == *own
    }

    /// Moves to the first difference, or to the end if there is none.
    pub(crate) fn go_to_parting(&mut self) {
        let ends = [self.own.end(), self.run.end()];
        self.cursors =
            self.parted.as_ref().map_or(ends, |both| both.each_ref().map(|parting| parting.cursor));
    }

    /// Moves run `place` to `cursor`, and the other run to the corresponding cursor.
    pub(crate) fn follow(&mut self, place: usize, cursor: u32) {
        // A click can come from the diagram of a longer run that this one has replaced.
        let cursor = cursor.min([&self.own, &self.run][place].end());

        if self.cursors[place] != cursor {
            let end = self.rows.partition_point(|row| row[place] <= cursor);
            let row = self.rows[end.saturating_sub(1)];
            self.cursors = [row[0], row[1]];
            self.cursors[place] = cursor;
        }
    }
}
