//! Places the arrow and the label of each message of the current beat.

use std::mem::discriminant;

use coordinator_core::{
    event::{Event, Loss, MessageId},
    trace::{Fate, MessageView},
};

use super::Input;
use crate::run::{
    diagram::{Point, Size, free_space::FreeSpace, links::reach, route::Route, text_width},
    picture::Picture,
    store::Selection,
};

/// With more messages than this, each name is labelled once and the other messages are dots.
const MAX_LABELS: usize = 12;
const LONG_NAME: usize = 10;
/// The diameter of a dot.
const DOT: i32 = 12;

/// A message.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct FlightModel {
    /// Identifies the message across runs.
    pub(super) key: String,
    pub(super) id: MessageId,
    pub(super) name: String,
    /// Text after the name, such as ` ×3`.
    pub(super) mark: String,
    /// The accessible name.
    pub(super) label: String,
    /// The fate at the cursor.
    pub(super) fate: Fate,
    /// The part of its route that the message has covered.
    pub(super) route: Route,
    /// The position from which the label moves on, if the previous frame showed the message in flight.
    pub(super) resumes_at: Option<Point>,
    /// The centre of the label.
    pub(super) at: Point,
    /// Whether the message is a dot, for lack of room.
    pub(super) dot: bool,
    pub(super) selected: bool,
    pub(super) tab_stop: bool,
}

/// Returns the messages of the current beat, with their labels clear of everything else in `space`.
pub(super) fn flights(input: &Input<'_>, space: &mut FreeSpace) -> Vec<FlightModel> {
    let (shown, all) = (input.at.messages(), &input.at.run.trace.messages);
    let mut flights: Vec<FlightModel> = Vec::new();
    for (id, times) in shown {
        let message = &all[id.index()];
        let is_answered = shown
            .iter()
            .map(|(id, _)| &all[id.index()])
            .any(|it| (it.to, it.from) == (message.from, message.to));
        let mut flight = FlightModel::new(input, *id, *times, is_answered);
        // A long name is labelled once for each sender, and in a crowd every name is labelled once.
        let is_long = shown.len() > 3 && flight.name.len() > LONG_NAME;
        flight.dot = flights.iter().filter(|it| it.name == flight.name && !it.dot).any(|it| {
            if flight.route.is_bundled() {
                // Messages that share a trunk share a label, unless they fare differently.
                return (it.fate != Fate::InFlight || it.mark == flight.mark)
                    && discriminant(&it.fate) == discriminant(&flight.fate);
            }
            shown.len() > MAX_LABELS || (is_long && all[it.id.index()].from == message.from)
        });
        if !flight.dot {
            let mut reserve =
                |it: &FlightModel| space.reserve_on(it.size(input.layout.font), it.at, it.route);
            let free = reserve(&flight).or_else(|| {
                flight.dot = true;
                (!flight.route.is_bundled()).then(|| reserve(&flight))?
            });
            flight.at = free.unwrap_or(flight.at);
        }
        flights.push(flight);
    }
    flights
}

impl FlightModel {
    fn new(input: &Input<'_>, id: MessageId, times: u32, is_answered: bool) -> Self {
        let (trace, cursor) = (&input.at.run.trace, input.at.cursor);
        let message = &trace.messages[id.index()];
        let fate = if message.fate.step().is_some_and(|it| it < cursor) {
            message.fate
        } else {
            Fate::InFlight
        };
        let whole = input.route(message.from, message.to);
        let route = whole.aside(if is_answered { 7 } else { 0 }).until(reach(fate));
        let rest = match fate {
            Fate::Received(_) if is_answered => 66,
            Fate::Received(_) => 50,
            Fate::InFlight | Fate::Lost(..) => 100,
        };
        let is_late = fate == Fate::InFlight && is_delayed(input, id, message);
        let (from, to) =
            (trace.setup.display_name(message.from), trace.setup.display_name(message.to));
        let state = match fate {
            Fate::InFlight => "in flight".into(),
            Fate::Received(_) => "delivered".into(),
            Fate::Lost(_, Loss::Dropped) => "lost: dropped".into(),
            Fate::Lost(_, Loss::Cut) => "lost: link cut".into(),
            Fate::Lost(_, Loss::ReceiverDown) => format!("lost: {to} is down"),
        };
        let (mark, remark) = match times {
            2.. => (format!(" ×{times}"), format!(", {times} times")),
            _ if is_late => (" late".into(), ", delayed".into()),
            _ if message.copy > 0 => (" copy".into(), ", a copy".into()),
            _ if message.again => (" again".into(), ", sent again".into()),
            _ => (String::new(), String::new()),
        };
        let mut name = trace.setup.message_label(&message.name).into_owned();
        let label = format!("Message {name} from {from} to {to}, {state}{remark}");
        if input.picture.is_some_and(Picture::shortens_labels) {
            name.truncate(name.find(' ').unwrap_or(name.len()));
        }
        let was_shown = message.sent_in < input.at.run.timeline.previous_frame(cursor);
        Self {
            key: format!("{}-{}-{}-{}", message.from.0, message.to.0, message.nth, message.copy),
            id,
            label,
            name,
            mark,
            resumes_at: was_shown.then(|| whole.until(reach(Fate::InFlight)).to),
            fate,
            route,
            at: route.rest(rest),
            dot: false,
            selected: input.selection == Selection::Message(id),
            tab_stop: input.tab_stop == Selection::Message(id),
        }
    }

    /// Returns the size of the label, given the font size of the cards.
    pub(super) fn size(&self, font: i32) -> Size {
        if self.dot {
            return Size { width: DOT, height: DOT };
        }
        let font = (font - font / 8).max(11);
        let cross = if matches!(self.fate, Fate::Lost(..)) { font * 5 / 4 } else { 0 };
        let text = text_width(&self.name, font + 1) + text_width(&self.mark, font + 3);
        Size { width: text + cross + font * 3 / 2 + 2, height: font * 7 / 4 + 4 }
    }
}

fn is_delayed(input: &Input<'_>, id: MessageId, message: &MessageView) -> bool {
    let trace = &input.at.run.trace;
    let since = &trace.events_until(input.at.cursor)[trace.events_until(message.sent_in).len()..];
    !trace.scenario.is_undisturbed() && since.contains(&Event::Delayed { message: id })
}

#[cfg(test)]
mod tests {
    use std::rc::Rc;

    use coordinator_core::scenario::{LIBRARY, entry};

    use super::*;
    use crate::run::{
        diagram::{Rect, nodes::StageLayout},
        model::{at_cursor::AtCursor, run::Run},
    };

    fn placed(run: &Rc<Run>, cursor: u32, layout: &StageLayout) -> Vec<FlightModel> {
        let at = AtCursor::new(run, cursor);
        flights(&Input::plain(&at, layout), &mut FreeSpace::new(layout))
    }

    #[test]
    fn the_retries_of_a_beat_are_folded() {
        let run = Rc::new(Run::of(&entry("2pc-coordinator-crash").expect("it exists").scenario()));
        let layout = StageLayout::new(&run.trace.setup, Size { width: 900, height: 480 });
        let words = |it: &FlightModel| format!("{}{}", it.name, it.mark);
        assert_eq!(placed(&run, 22, &layout).iter().map(words).collect::<Vec<_>>(), ["YES"; 3]);
        assert_eq!(
            placed(&run, 50, &layout).iter().map(words).collect::<Vec<_>>(),
            ["INQUIRY ×3"; 3]
        );
    }

    #[test]
    fn no_label_is_clipped_or_covers_anything_in_any_library_run() {
        for entry in LIBRARY {
            let run = Rc::new(Run::of(&entry.scenario()));
            for (width, height) in [(1_030, 520), (880, 340), (372, 300)] {
                let layout = StageLayout::new(&run.trace.setup, Size { width, height });
                for cursor in 0..=run.end() {
                    let mut boxes = layout.cards.clone();
                    for flight in placed(&run, cursor, &layout).iter().filter(|it| !it.dot) {
                        let label = Rect::around(flight.at, flight.size(layout.font));
                        let is_inside = label.x >= 0 && label.y >= 0 && label.right() <= width;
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
