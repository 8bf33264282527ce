//! Computes the fault matrix, cell by cell, on a worker pool.

use coordinator_engine::explore::fault_matrix::FaultClass;
use coordinator_worker::messages::request;
use yew::prelude::*;

use crate::{
    platform::worker::pool::{PoolHandle, PoolNews},
    run::model::{
        fault_matrix::{FaultMatrix, News},
        job::JobState,
    },
};

/// The memory limit per search, in MiB.
const MEMORY_OF_A_CELL: u32 = 512;

/// A handle for reading, starting and stopping the fault matrix computation.
#[derive(Clone)]
pub(crate) struct FaultMatrixHandle {
    /// The current results.
    pub(crate) table: UseReducerHandle<FaultMatrix>,
    pool: PoolHandle,
}

/// A page has only one fault matrix.
impl PartialEq for FaultMatrixHandle {
    fn eq(&self, other: &Self) -> bool {
        self.table == other.table
    }
}

/// Creates the page's fault matrix handle.
#[hook]
pub(crate) fn use_fault_matrix() -> FaultMatrixHandle {
    let table = use_reducer(FaultMatrix::default);
    let pool = (*use_memo((), |()| PoolHandle::default())).clone();
    FaultMatrixHandle { table, pool }
}

impl FaultMatrixHandle {
    /// Checks the cells that have not been checked in this tab, or all cells if there are none.
    pub(crate) fn start(&self) {
        let cells = &self.table.cells;
        let is_full = self.table.done() == cells.len();
        let is_left = |place: &usize| is_full || !matches!(cells[*place], JobState::Done(_));

        let width = FaultClass::ALL.len();
        let rows = FaultMatrix::display_order().into_iter();
        let places = rows.flat_map(|row| row * width..(row + 1) * width);

        self.table.dispatch(News::Begun);
        self.fill(places.filter(is_left));
    }

    /// Checks one cell.
    pub(crate) fn start_one(&self, place: usize) {
        self.fill([place].into_iter());
    }

    fn fill(&self, places: impl Iterator<Item = usize>) {
        let dispatcher = self.table.dispatcher();
        self.pool.start(places.map(cell), move |news| {
            dispatcher.dispatch(match news {
                PoolNews::Taken(place) => News::Taken(place),
                PoolNews::Heard(place, answer) => News::Heard(place, answer),
                PoolNews::Ended => News::Ended,
            });
        });
    }

    /// Stops the workers, keeping the finished cells.
    pub(crate) fn stop(&self) {
        self.pool.stop();
        self.table.dispatch(News::Ended);
    }
}

/// Builds the request for the cell at index `place`.
fn cell(place: usize) -> (usize, request::Cell) {
    let (row, class) = FaultMatrix::place(place);
    let variant = row.variant.into();
    let class = class.id().into();
    (place, request::Cell { variant, class, memory: MEMORY_OF_A_CELL })
}
