//! Moves the labels of paused messages off the cards and off each other.

use super::view_model::FlightModel;
use crate::run::diagram::{Size, free_space::FreeSpace, text_width};

/// With more messages than this, the search for free space would slow down seeking.
const MOST: usize = 24;
const HEIGHT: i32 = 20;
/// The width of a label's padding, and of a mark such as "again".
const PADDING: i32 = 18;
const MARK: i32 = 35;

/// Moves each message to free space. A message whose label fits nowhere shrinks to a dot.
pub(super) fn apart(flights: &mut [FlightModel], space: &mut FreeSpace) {
    if flights.len() > MOST {
        return;
    }
    for flight in flights {
        let free = space.reserve(size(flight), flight.still, flight.way).or_else(|| {
            flight.dot = true;
            space.reserve(size(flight), flight.still, flight.way)
        });
        flight.still = free.unwrap_or(flight.still);
    }
}

fn size(flight: &FlightModel) -> Size {
    let marks = i32::from(flight.copy) + i32::from(flight.again) + i32::from(flight.delayed);
    let text = if flight.dot { 0 } else { text_width(&flight.name, 12) + marks * MARK };
    Size { width: text + PADDING, height: HEIGHT }
}

#[cfg(test)]
mod tests {
    use std::rc::Rc;

    use coordinator_core::scenario::LIBRARY;

    use super::*;
    use crate::{
        run::{
            diagram::{Rect, nodes::StageLayout},
            model::run::Run,
            store::Selection,
        },
        widgets::stage::view_model::{StageInput, StageModel},
    };

    fn labels(run: &Rc<Run>, cursor: u32, layout: &StageLayout) -> Vec<Rect> {
        let model = StageModel::of(
            &StageInput {
                run,
                cursor,
                snapshot: &run.trace.snapshot(cursor),
                layout,
                consequences: &[],
                selection: Selection::None,
                tab_stop: Selection::None,
                reduced: false,
                playing: false,
            },
            &[],
        );
        let flights = model.flights.iter().map(|it| Rect::around(it.still, size(it)));
        flights.chain(model.ghosts.iter().map(|it| Rect::around(it.at, it.size()))).collect()
    }

    #[test]
    fn no_paused_message_is_clipped_or_covers_anything_in_any_library_run() {
        for entry in LIBRARY {
            let run = Rc::new(Run::of(&entry.scenario()));
            for (width, height) in [(964, 330), (804, 240), (372, 274)] {
                let layout = StageLayout::new(&run.trace.setup, Size { width, height });
                for cursor in 0..=run.end() {
                    let mut boxes = layout.cards.clone();
                    for label in labels(&run, cursor, &layout) {
                        let is_inside = label.x >= 0
                            && label.y >= 0
                            && label.right() <= width
                            && label.bottom() <= layout.size.height;
                        let is_clear = boxes.iter().all(|it| !it.closer_than(label, 0));
                        assert!(
                            is_inside && is_clear,
                            "{}@{cursor}, {width} px: {label:?}",
                            entry.id
                        );
                        boxes.push(label);
                    }
                }
            }
        }
    }
}
