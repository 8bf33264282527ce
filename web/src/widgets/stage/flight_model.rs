//! Places the arrow and the label of each message in the picture.

use std::mem::discriminant;

use coordinator_core::{
    event::{Event, Loss, MessageId},
    num::bounded,
    trace::{Fate, MessageView},
};

use super::Input;
use crate::run::{
    diagram::{Point, Rect, Size, free_space::FreeSpace, links::reach, route::Route, text_width},
    picture::Picture,
    store::Selection,
};

/// With more messages than this, each name is labelled once and the other messages are dots.
const MAX_LABELS: usize = 12;
const LONG_NAME: usize = 10;
const SHORT_NAME: usize = 6;
/// The diameter of a dot.
const DOT: i32 = 12;
/// The least font size of the cards at which every label has room for an arrow.
const ROOMY_FONT: i32 = 14;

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
    /// The end of its route, if the label is moving there because the next frame has begun.
    pub(super) lands_at: Option<Point>,
    /// The number of messages that a tap on it could mean.
    pub(super) meanings: u32,
    /// The centre of the label.
    pub(super) at: Point,
    /// Whether the message is a dot, for lack of room.
    pub(super) dot: bool,
    pub(super) selected: bool,
    pub(super) tab_stop: bool,
}

/// Returns the messages in the picture, with their labels clear of everything else in `space`.
/// Those in flight that arrive before the cursor `next` are landing.
pub(super) fn flights(input: &Input<'_>, next: u32, space: &mut FreeSpace) -> Vec<FlightModel> {
    let shown = input.at.messages();
    let message = |id: MessageId| &input.at.run.trace.messages[id.index()];
    let mut flights: Vec<FlightModel> = Vec::new();

    for (id, times) in shown {
        let MessageView { from, to, fate, .. } = *message(*id);
        let is_answered =
            shown.iter().any(|(id, _)| (message(*id).to, message(*id).from) == (from, to));
        let mut flight = FlightModel::new(input, *id, *times, is_answered);

        let lands = matches!(fate, Fate::Received(step) if (input.at.cursor..next).contains(&step));
        flight.lands_at = lands.then(|| input.route(from, to).to);

        if let Some(labelled) = flights.iter_mut().find(|other| other.is_label_of(&flight, input)) {
            labelled.meanings += 1;
            flight.dot = true;
        } else {
            flight.reserve(input.layout.font, space);
        }
        flights.push(flight);
    }

    count_overlaps(&mut flights);
    flights
}

/// Notes the dots that are too close to a dot of the same name for a finger to choose between them.
fn count_overlaps(flights: &mut [FlightModel]) {
    let spot = |flight: &FlightModel| Rect::around(flight.at, Size { width: DOT, height: DOT });

    for index in 0..flights.len() {
        let own = &flights[index];
        let is_near = |other: &FlightModel| {
            other.dot
                && other.id != own.id
                && spot(other).closer_than(spot(own), DOT)
                && other.name == own.name
        };
        let is_crowded = own.dot && flights.iter().any(is_near);
        flights[index].meanings += u32::from(is_crowded);
    }
}

/// Returns the part of its route that a message has covered, in percent.
fn covered(input: &Input<'_>, message: &MessageView, is_answered: bool) -> i32 {
    match input.at.fate_of(message) {
        // It has to stay on its sender's side of the wall.
        Fate::InFlight if !input.at.snapshot.connected(message.from, message.to) => {
            reach(Fate::Lost(0, Loss::Cut))
        }
        Fate::InFlight if !is_answered => {
            // The wires of a leader fan out, so its messages have more room further from it.
            let count = input.at.messages().len();
            let shift = 4 * bounded::<i32>(count.clamp(1, 6) - 1);
            let leads = |id| i32::from(input.at.run.trace.setup.leaders().contains(id));
            50 + shift * (leads(message.from) - leads(message.to))
        }
        fate => reach(fate),
    }
}

/// Returns an arrow in the direction of a route.
const fn direction(Route { from, to, .. }: Route) -> &'static str {
    let is_level = (to.y - from.y).abs() * 5 < (to.x - from.x).abs();
    match (is_level, to.x < from.x, to.y < from.y) {
        (true, true, _) => " ←",
        (true, false, _) => " →",
        (false, _, true) => " ↑",
        (false, _, false) => " ↓",
    }
}

impl FlightModel {
    fn new(input: &Input<'_>, id: MessageId, times: u32, is_answered: bool) -> Self {
        let trace = &input.at.run.trace;
        let message = &trace.messages[id.index()];
        let fate = input.at.fate_of(message);

        let whole = input.route(message.from, message.to);
        let route = whole.aside(if is_answered { 7 } else { 0 }).until(covered(
            input,
            message,
            is_answered,
        ));
        let rest = if matches!(fate, Fate::Received(_)) { 80 } else { 100 };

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

        let mut name = trace.setup.message_label(&message.name).into_owned();
        let has_room =
            !whole.is_bundled() && (input.layout.font >= ROOMY_FONT || name.len() <= SHORT_NAME);
        let (mark, remark) = match times {
            2.. => (format!(" ×{times}"), format!(", {times} times")),
            _ if is_late => (" late".into(), ", delayed".into()),
            _ if message.copy > 0 => (" copy".into(), ", a copy".into()),
            _ if message.again => (" again".into(), ", sent again".into()),
            _ if fate == Fate::InFlight && has_room => (direction(whole).into(), String::new()),
            _ => (String::new(), String::new()),
        };
        let label = format!("Message {name} from {from} to {to}, {state}{remark}");
        if input.picture.is_some_and(Picture::shortens_labels) {
            name.truncate(name.find(' ').unwrap_or(name.len()));
        }

        Self {
            key: format!("{}-{}-{}-{}", message.from.0, message.to.0, message.nth, message.copy),
            id,
            label,
            name,
            mark,
            lands_at: None,
            meanings: times,
            fate,
            route,
            at: route.rest(rest),
            dot: false,
            selected: input.selection == Selection::Message(id),
            tab_stop: input.tab_stop == Selection::Message(id),
        }
    }

    /// Returns whether this label also stands for another message, which then is a dot.
    ///
    /// That is so for messages on one trunk, for a long name from one sender, and for every name in
    /// a crowd.
    fn is_label_of(&self, other: &Self, input: &Input<'_>) -> bool {
        if self.dot
            || self.name != other.name
            || discriminant(&self.fate) != discriminant(&other.fate)
        {
            return false;
        }
        if other.route.is_bundled() {
            return self.fate != Fate::InFlight || self.mark == other.mark;
        }

        let count = input.at.messages().len();
        let sender = |flight: &Self| input.at.run.trace.messages[flight.id.index()].from;
        count > MAX_LABELS
            || (count > MAX_LABELS / 2 && self.name.len() > SHORT_NAME)
            || (count > 3 && self.name.len() > LONG_NAME && sender(self) == sender(other))
    }

    /// Moves the label to a free spot, or else makes it a dot.
    fn reserve(&mut self, font: i32, space: &mut FreeSpace) {
        let mut free = space.reserve_on(self.size(font), self.at, self.route);
        self.dot = free.is_none();

        if self.dot && !self.route.is_bundled() {
            free = space.reserve_on(self.size(font), self.at, self.route);
        }
        self.at = free.unwrap_or(self.at);
    }

    /// Returns the size of the label, given the font size of the cards.
    pub(super) fn size(&self, font: i32) -> Size {
        if self.dot {
            return Size { width: DOT, height: DOT };
        }
        let font = (font - font / 8).max(11);
        let sign = if self.fate == Fate::InFlight { 0 } else { font * 5 / 4 };
        let text = text_width(&self.name, font + 1) + text_width(&self.mark, font + 3);
        Size { width: text + sign + font * 3 / 2 + 2, height: font * 7 / 4 + 4 }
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
        flights(&Input::plain(&at, layout), cursor, &mut FreeSpace::new(layout))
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
