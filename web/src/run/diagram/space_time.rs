//! The core's layout of the sequence diagram, divided into chunks so that only part of a long run
//! is rendered.

use core::ops::Range;
use std::rc::Rc;

use coordinator_engine::trace::Trace;
use coordinator_explain::export::Diagram;

use super::{Size, columns::Columns};

/// The width of a chunk.
pub(crate) const CHUNK: i32 = 1_000;

/// The layout of a sequence diagram.
#[derive(Debug)]
pub(crate) struct Picture {
    /// The layout and its markup.
    pub(crate) diagram: Rc<Diagram>,
    /// The positions of the cursors.
    pub(crate) columns: Columns,
}

/// Pictures are shared through an `Rc`, so comparing their addresses is enough.
impl PartialEq for Picture {
    fn eq(&self, other: &Self) -> bool {
        core::ptr::eq(self, other)
    }
}

impl Picture {
    /// Lays out a run to fill `room`.
    pub(crate) fn new(trace: &Trace, room: Size, zoom_percent: u16) -> Self {
        let diagram = Rc::new(Diagram::new(trace, room.width, room.height, zoom_percent));
        Self { columns: Columns(diagram.clone()), diagram }
    }

    /// Returns the chunks that overlap `seen`, plus one on each side.
    pub(crate) fn chunks(&self, seen: &Range<i32>) -> Range<i32> {
        let last = self.diagram.width() / CHUNK;
        let first = (seen.start / CHUNK - 1).clamp(0, last);
        first..(seen.end / CHUNK + 1).clamp(first, last) + 1
    }
}

/// Returns the x coordinates that some chunks cover.
pub(crate) const fn window_of(chunks: &Range<i32>) -> Range<i32> {
    chunks.start * CHUNK..chunks.end * CHUNK
}

#[cfg(test)]
mod tests {
    use coordinator_engine::{scenario::entry, simulate::simulate};

    use super::*;

    #[test]
    fn the_chunks_cover_what_is_visible_and_little_else() {
        let run = entry("paxos-commit-majority-down").expect("it is in the library").scenario();
        let picture = Picture::new(&simulate(&run), Size { width: 900, height: 300 }, 1_000);
        let width = picture.diagram.width();
        assert!(width > 5 * CHUNK, "{width}");
        for left in (0..width - 900).step_by(377) {
            let window = window_of(&picture.chunks(&(left..left + 900)));
            assert!(window.start <= left && left + 900 <= window.end, "{window:?} at {left}");
            assert!(window.end - window.start <= 4 * CHUNK, "{window:?} at {left}");
        }
    }
}
