//! The time axis of the sequence diagram.

use std::rc::Rc;

use coordinator_explain::export::Diagram;

/// The zoom levels, in percent.
pub(crate) const ZOOMS: [u16; 7] = [50, 70, 100, 140, 200, 280, 400];
/// The index of the default zoom level, at which the whole run is visible unless it is too long.
pub(crate) const NORMAL_ZOOM: usize = 2;

/// The positions of the cursors, for overlays.
#[derive(Clone, Debug)]
pub(crate) struct Columns(pub(super) Rc<Diagram>);

impl Columns {
    /// Returns the x coordinate of a cursor, clamped to the end of the run.
    pub(crate) fn x(&self, cursor: u32) -> i32 {
        self.0.x(cursor)
    }
}
