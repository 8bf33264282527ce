//! The pictures that protocols have of their own, as plain data for the network view.
//!
//! Only [`Run::of`] refers to [`arranger`], so no picture and none of their styles are in the first
//! load.

mod design;
mod part;
mod paxos;
mod peers;
mod replicated;
mod saga;
mod store;

use coordinator_engine::{analysis::stored_votes::StoredVotes, trace::Trace};
use coordinator_protocols::protocol::{ProcessId, ProcessSet, ProtocolFamily};

use super::{
    diagram::{
        Rect, Size,
        links::{Pair, Way, links},
        nodes::{Density, StageLayout},
        route::Route,
        wall,
    },
    model::{at_cursor::AtCursor, run::Run},
};
pub(crate) use part::Part;

/// The space that the network view offers to a picture.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Room {
    pub(crate) size: Size,
    /// Whether smaller cards are better than a picture that is taller than the room.
    pub(crate) whole: bool,
}

/// Arranges the picture of a run in a room. Returns `None` if the plain view of cards suits the
/// room better.
pub(crate) type Arranger = fn(&Run, Room) -> Option<Box<dyn Picture>>;

/// Returns the function that arranges the picture of a run, if its protocol has one.
pub(crate) fn arranger(trace: &Trace) -> Option<Arranger> {
    match trace.scenario.info().family {
        ProtocolFamily::AtomicCommit if trace.setup.is_replicated() => Some(replicated::arrange),
        ProtocolFamily::AtomicCommit if StoredVotes::applies(&trace.setup) => Some(paxos::arrange),
        ProtocolFamily::AtomicCommit if peers::applies(trace) => Some(peers::arrange),
        ProtocolFamily::AtomicCommit => None,
        ProtocolFamily::Transactions => Some(store::arrange),
        ProtocolFamily::Saga => saga::arranger(trace),
        ProtocolFamily::Design => Some(design::arrange),
    }
}

/// Converts tenths of the font size to pixels. The style sheet uses the same measures.
const fn tenths(font: i32, tenths: i32) -> i32 {
    font * tenths / 10
}

const fn rect(x: i32, y: i32, width: i32, height: i32) -> Rect {
    Rect { x, y, size: Size { width, height } }
}

/// The picture of one run in one room.
pub(crate) trait Picture {
    /// Returns the CSS class of the network view, and the style sheets that it needs.
    fn style(&self) -> (&'static str, &'static [&'static str]);

    /// Returns the positions of the cards. If the layout is taller than the room, the view grows or
    /// scrolls.
    fn layout(&self) -> &StageLayout;

    /// Returns what the picture shows at a cursor.
    fn draw(&self, at: &AtCursor) -> Drawing;

    /// Returns the route of the link and the messages between two processes.
    fn route(&self, from: ProcessId, to: ProcessId) -> Route {
        Route::between(self.layout(), from, to)
    }

    /// Returns the wall between the sides of a partition.
    fn wall(&self, sides: &[ProcessSet]) -> Vec<Way> {
        wall::wall(self.layout(), sides)
    }

    /// Returns the links to draw.
    fn links(&self, trace: &Trace) -> Vec<Pair> {
        links(trace)
    }

    /// Returns whether a machine is drawn as one card. Its processes then share their wires, and
    /// the messages between them are not drawn.
    fn joins_machines(&self) -> bool {
        false
    }

    /// Returns the level of detail of a process's card.
    fn density(&self, _: ProcessId) -> Density {
        self.layout().density
    }

    /// Returns the places of a process's controls, if they are not on the top edge of its card.
    fn controls(&self, _: ProcessId) -> Option<Controls> {
        None
    }

    /// Returns whether the label of a message shows only the first word of its name.
    fn shortens_labels(&self) -> bool {
        false
    }
}

/// The places of a process's controls. A control without a place is only in the menu.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Controls {
    pub(crate) power: Option<Rect>,
    pub(crate) vote: Option<Rect>,
}

/// The content of a picture at one cursor.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Drawing {
    /// The cards that differ from those of the plain view.
    pub(crate) cards: Vec<(ProcessId, Card)>,
    /// Panels and labels behind the links and the cards, each placed with [`Part::at`].
    pub(crate) panels: Vec<Part>,
    /// Lines above the links and below the messages, as CSS classes and SVG paths.
    pub(crate) paths: Vec<(&'static str, String)>,
    /// The boxes that the labels of messages must not cover, in addition to the cards.
    pub(crate) taken: Vec<Rect>,
}

/// The content of a process's card. The network view adds the name, and makes the card selectable.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Card {
    /// Additional CSS classes.
    pub(crate) class: &'static str,
    /// The colour and the state in words, if they differ from those of the plain view.
    pub(crate) state: Option<(Tone, String)>,
    /// The parts that replace the data and the log below the name.
    pub(crate) body: Vec<Part>,
}

/// The meaning of a card's colour.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Tone {
    Idle,
    Active,
    InDoubt,
    Blocked,
    Committed,
    Aborted,
    Down,
    Wrong,
}

impl Tone {
    /// Returns the CSS class.
    pub(crate) const fn class(self) -> &'static str {
        match self {
            Self::Idle => "is-idle",
            Self::Active => "is-active",
            Self::InDoubt => "is-in-doubt",
            Self::Blocked => "is-blocked",
            Self::Committed => "is-commit",
            Self::Aborted => "is-abort",
            Self::Down => "is-down",
            Self::Wrong => "is-violated",
        }
    }
}
