//! The fault matrix of the page: a pool of workers checks it cell by cell.

use std::collections::VecDeque;

use coordinator_core::explore::fault_matrix::{FaultClass, ROWS};
use coordinator_worker::messages::Request;
use yew::prelude::*;

use crate::{
    platform::worker::pool::{PoolHandle, PoolNews},
    run::model::fault_matrix::{FaultMatrix, Filled, News},
};

/// How much memory each search may take, in MiB.
const MEMORY_OF_A_CELL: u32 = 512;

/// The fault matrix of the page, and the ways to start and to stop its workers.
#[derive(Clone)]
pub struct FaultMatrixHandle {
    /// Its state.
    pub table: UseReducerHandle<FaultMatrix>,
    pool: PoolHandle,
}

/// There is one for a page.
impl PartialEq for FaultMatrixHandle {
    fn eq(&self, other: &Self) -> bool {
        self.table == other.table
    }
}

/// The fault matrix of the page.
#[hook]
pub fn use_fault_matrix() -> FaultMatrixHandle {
    let table = use_reducer(FaultMatrix::default);
    let pool = (*use_memo((), |()| PoolHandle::default())).clone();
    FaultMatrixHandle { table, pool }
}

impl FaultMatrixHandle {
    /// Begins to fill the cells that are not filled; all of them, if none is left.
    pub fn start(&self) {
        let cells = &self.table.cells;
        let is_full = self.table.done() == cells.len();
        let is_left = |place: &usize| is_full || !matches!(cells[*place], Filled::Done(_));
        // The restricted rows are the largest searches, and would hold up all the rows below them.
        let (quick, slow): (Vec<_>, Vec<_>) = FaultMatrix::display_order()
            .into_iter()
            .partition(|row| ROWS[*row].extent.restriction().is_none());
        let width = FaultClass::ALL.len();
        let places = quick.into_iter().chain(slow).flat_map(|row| row * width..(row + 1) * width);
        self.fill(places.filter(is_left).map(request).collect());
    }

    /// Fills one cell.
    pub fn start_one(&self, place: usize) {
        self.fill(VecDeque::from([request(place)]));
    }

    fn fill(&self, cells: VecDeque<(usize, Request)>) {
        let dispatcher = self.table.dispatcher();
        dispatcher.dispatch(News::Begun);
        let heard = Callback::from(move |news| {
            dispatcher.dispatch(match news {
                PoolNews::Taken(place) => News::Taken(place),
                PoolNews::Heard(place, answer) => News::Heard(place, answer),
                PoolNews::Ended => News::Ended,
            });
        });
        self.pool.start(cells, heard);
    }

    /// Ends the workers. Cells that were searched stay.
    pub fn stop(&self) {
        self.pool.stop();
        self.table.dispatch(News::Ended);
    }
}

/// Asks for the cell at a place.
fn request(place: usize) -> (usize, Request) {
    let (row, class) = FaultMatrix::place(place);
    let (variant, class) = (row.variant.into(), class.id().into());
    (place, Request::Cell { variant, class, memory: MEMORY_OF_A_CELL })
}
