//! The cells of the fault matrix that have been checked in this tab. The Check page shows stored
//! results for the rest.

use std::rc::Rc;

use coordinator_engine::explore::fault_matrix::{FaultClass, ROWS, Row};
use coordinator_explain::report::CellReport;
use coordinator_worker::messages::{Reply, request};
use yew::Reducible;

use super::job::JobState;
use crate::routes::variants::PAXOS_COMMIT;

/// The fault matrix results so far.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct FaultMatrix {
    /// The cells, row by row.
    pub(crate) cells: Vec<JobState<request::Cell>>,
    /// Whether the workers are running.
    pub(crate) running: bool,
}

impl Default for FaultMatrix {
    fn default() -> Self {
        Self { cells: vec![JobState::Idle; ROWS.len() * FaultClass::ALL.len()], running: false }
    }
}

impl FaultMatrix {
    /// Returns the row and fault class of a cell.
    pub(crate) fn place(number: usize) -> (&'static Row, FaultClass) {
        let classes = FaultClass::ALL.len();
        (&ROWS[number / classes], FaultClass::ALL[number % classes])
    }

    /// Returns the row indices with the main protocols first. Cells keep their numbers, which saved
    /// results refer to.
    pub(crate) fn display_order() -> Vec<usize> {
        const MAIN: [&str; 5] =
            ["2pc", "3pc", PAXOS_COMMIT, "saga-orchestrated", "saga-choreographed"];
        let rank = |row: &usize| MAIN.iter().position(|id| *id == ROWS[*row].variant);
        let mut rows: Vec<_> = (0..ROWS.len()).collect();
        rows.sort_by_key(|row| rank(row).unwrap_or(MAIN.len()));
        rows
    }

    /// Returns the number of finished cells.
    pub(crate) fn done(&self) -> usize {
        self.cells.iter().filter(|cell| cell.output().is_some()).count()
    }

    /// Returns the index and report of each finished cell.
    pub(crate) fn reports(&self) -> Vec<(usize, &CellReport)> {
        let cells = self.cells.iter().enumerate();
        cells.filter_map(|(place, cell)| Some((place, cell.output()?))).collect()
    }
}

/// An update to the [`FaultMatrix`].
#[derive(Clone, Debug)]
pub(crate) enum News {
    /// The workers started on the whole table. If every cell is finished, they are all cleared.
    Begun,
    /// A worker started a cell.
    Taken(usize),
    /// A worker replied about a cell.
    Heard(usize, Reply<request::Cell>),
    /// All workers have ended.
    Ended,
}

impl Reducible for FaultMatrix {
    type Action = News;

    fn reduce(self: Rc<Self>, news: News) -> Rc<Self> {
        let mut next = (*self).clone();
        match news {
            News::Begun => {
                if next.done() == next.cells.len() {
                    next = Self::default();
                }
                next.running = true;
            }
            News::Taken(place) => {
                next.cells[place] = JobState::Running(None);
                next.running = true;
            }
            News::Heard(place, reply) => {
                // Saved results may refer to a cell that does not exist.
                let Some(cell) = next.cells.get_mut(place) else { return self };
                cell.hear(reply);
            }
            News::Ended => {
                next.running = false;
                for cell in &mut next.cells {
                    if cell.is_running() {
                        *cell = JobState::Idle;
                    }
                }
            }
        }
        next.into()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn cell() -> CellReport {
        CellReport {
            protocol: "2pc".into(),
            class: "F0".into(),
            safe: Some(true),
            blocking: Some(false),
            limited: false,
            as_published: true,
            states: 9,
            why: None,
            faults: vec![],
            link: None,
        }
    }

    #[test]
    fn a_cell_that_there_is_not_changes_nothing() {
        let table = Rc::new(FaultMatrix::default());
        let heard = News::Heard(table.cells.len(), Reply::Done(cell()));
        assert!(Rc::ptr_eq(&table.clone().reduce(heard), &table));
    }

    #[test]
    fn a_table_that_is_stopped_keeps_what_was_searched() {
        let news = [
            News::Begun,
            News::Taken(0),
            News::Taken(1),
            News::Heard(0, Reply::Done(cell())),
            News::Ended,
        ];
        let table = news.into_iter().fold(Rc::new(FaultMatrix::default()), Reducible::reduce);
        assert!(!table.running);
        assert_eq!((table.done(), &table.cells[1]), (1, &JobState::Idle));
    }

    #[test]
    fn a_full_table_is_filled_from_the_beginning() {
        let mut table = Rc::new(FaultMatrix::default());
        for place in 0..table.cells.len() {
            table = table.reduce(News::Heard(place, Reply::Done(cell())));
        }
        let one = table.clone().reduce(News::Taken(0));
        assert_eq!((one.done(), one.running), (one.cells.len() - 1, true));
        let table = table.reduce(News::Begun);
        assert_eq!((table.done(), table.running), (0, true));
    }

    #[test]
    fn cells_stand_row_by_row() {
        let (row, class) = FaultMatrix::place(FaultClass::ALL.len() + 2);
        assert_eq!((row.variant, class), (ROWS[1].variant, FaultClass::ALL[2]));
    }
}
