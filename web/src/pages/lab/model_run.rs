//! Runs a model answer with the user's votes and faults, and finds where the two runs diverge.

use std::rc::Rc;

use coordinator_core::{
    compare::{
        Cursors, FaultFate, Lock, Parting, Side, Under, aligned, divergence, first_other_effect,
    },
    fault::Nature,
    protocol::Program,
};

use super::state::with_votes_of;
use crate::run::model::run::Run;

/// A text that does what the visitor's is meant to do.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Model<'a> {
    /// What it is.
    pub name: &'static str,
    /// The text, which is not shown.
    pub text: &'a str,
}

/// Its run.
#[derive(Clone, Debug, PartialEq)]
pub struct ModelRun {
    /// What it is a run of.
    pub name: &'static str,
    /// The run.
    pub run: Rc<Run>,
    /// The cursors that are shown together: that of the visitor's run, and the one in this.
    pub cursors: [u32; 2],
    /// The faults and repairs that do not happen in it, as phrases, each with the reason as a clause.
    pub absent: Vec<(String, String)>,
    /// The first thing that a process does in one of the two runs only, as it shows in each.
    pub parted: Option<[Parting; 2]>,
    /// What becomes of processes in one of the two only, as it shows in each.
    pub came_to: Option<[Parting; 2]>,
    /// The visitor's run.
    own: Rc<Run>,
    /// The cursors that belong together.
    rows: Rc<Vec<Cursors>>,
}

impl ModelRun {
    /// The run of a model that belongs to a run of the visitor's text. Absent if the text of the model makes none.
    pub fn new(own: &Rc<Run>, model: Model<'_>) -> Option<Self> {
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
        let both = |parted: Option<Vec<Parting>>| parted.and_then(|it| it.try_into().ok());
        Some(Self {
            name: model.name,
            cursors: [0; 2],
            absent: absent.collect(),
            parted: both(first_other_effect(&traces)),
            came_to: both(divergence(&traces)),
            own: own.clone(),
            rows: Rc::new(aligned(&sides, Lock::Time)),
            run: run.clone(),
        })
    }

    /// Whether it belongs to a run of the visitor's text.
    pub fn is_beside(&self, own: &Rc<Run>) -> bool {
        self.own == *own
    }

    /// Shows where the two part, or their ends.
    pub fn go_to_parting(&mut self) {
        let ends = [self.own.end(), self.run.end()];
        self.cursors = self.parted.as_ref().map_or(ends, |it| it.each_ref().map(|it| it.cursor));
    }

    /// Goes along with one of the two runs, by its place, to a cursor: to what has happened in the other by then.
    pub fn follow(&mut self, place: usize, cursor: u32) {
        if self.cursors[place] != cursor {
            let end = self.rows.partition_point(|row| row[place] <= cursor);
            let row = self.rows[end.saturating_sub(1)];
            self.cursors = [row[0], row[1]];
            self.cursors[place] = cursor;
        }
    }
}
