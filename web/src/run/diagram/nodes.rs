//! Positions the processes in the network view.
//!
//! A small run has a row for each role, with the largest cards that fit. In a larger one,
//! participants form one to three rings around the leaders and acceptors, or a grid that grows
//! downwards.

mod by_role;
mod plan;

use coordinator_protocols::protocol::{ProcessId, Setup};

use super::{Rect, Size};
use plan::Plan;

/// The level of detail of a process card.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Density {
    /// Name, state, data and log.
    Full,
    /// Name, state and data, and the log if the card is tall.
    Compact,
    /// Name and state.
    Dense,
    /// Name and a mark.
    Micro,
}

impl Density {
    /// The densities that rings can have.
    const SMALL: [Self; 3] = [Self::Compact, Self::Dense, Self::Micro];

    /// Returns the size of a card in a ring or a grid.
    pub(crate) const fn card(self) -> Size {
        let (width, height) = match self {
            Self::Full => (148, 108),
            Self::Compact => (104, 58),
            Self::Dense => (80, 46),
            Self::Micro => (46, 32),
        };
        Size { width, height }
    }

    const fn font(self) -> i32 {
        if matches!(self, Self::Compact) { 12 } else { 11 }
    }

    /// Returns the CSS class.
    pub(crate) const fn name(self) -> &'static str {
        match self {
            Self::Full => "full",
            Self::Compact => "compact",
            Self::Dense => "dense",
            Self::Micro => "micro",
        }
    }

    /// Returns the gap between machines, and the gap between the ring and its interior.
    const fn gaps(self) -> (i32, i32) {
        match self {
            Self::Full => (20, 48),
            Self::Compact => (12, 36),
            Self::Dense => (8, 20),
            Self::Micro => (4, 10),
        }
    }
}

/// The layout of the network view.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct StageLayout {
    /// The total size, which is at least the requested size.
    pub(crate) size: Size,
    /// The level of detail of the cards.
    pub density: Density,
    /// The font size of the cards, from which the style sheet derives their other sizes.
    pub font: i32,
    /// The card of each process, in the order of the setup.
    pub cards: Vec<Rect>,
    /// The machines that several processes share.
    pub(crate) machines: Vec<Rect>,
}

/// The candidate heights of the network view.
const LADDER: [i32; 8] = [220, 250, 280, 320, 360, 420, 500, 600];
/// Frames below this height do not grow with their content. `narrow.css` gives growing frames a
/// larger initial height.
const LOW: i32 = 270;
/// The outer margin.
const MARGIN: i32 = 14;
/// The padding between a machine's frame and its processes.
const PADDING: i32 = 8;
/// The height reserved for a machine's name.
const CAPTION: i32 = 16;

impl StageLayout {
    /// Places every process of a run within `room`, which grows downwards if it must.
    pub fn new(setup: &Setup, room: Size) -> Self {
        if let Some(rows) = by_role::layout(setup, room) {
            return rows;
        }

        let plan = Plan::new(setup, room);
        for density in Density::SMALL {
            for (rings, pitch) in [(1, 0), (2, 170), (2, 110), (3, 150), (3, 110)] {
                if let Some(boxes) = plan.place(density, rings, pitch) {
                    return plan.finish(setup, density, &boxes, room);
                }
            }
        }

        let (boxes, height) = plan.grid();
        let below = ((room.height - height) / 2).max(0);
        let boxes: Vec<_> =
            boxes.into_iter().map(|spot| Rect { y: spot.y + below, ..spot }).collect();
        let height = height.max(room.height);
        plan.finish(setup, Density::Micro, &boxes, Size { width: room.width, height })
    }

    /// Returns the minimum legible height at the given width.
    pub(crate) fn least_height(setup: &Setup, width: i32) -> i32 {
        let enough = match setup.processes.len() {
            0..=5 => Density::Compact,
            6..=13 => Density::Dense,
            _ => Density::Micro,
        };
        let readable = |enough: Density| {
            LADDER.into_iter().find(|height| {
                let layout = Self::new(setup, Size { width, height: *height });
                layout.density <= enough && layout.size.height <= *height
            })
        };

        let fits =
            Density::SMALL.into_iter().filter(|density| *density >= enough).find_map(readable);
        fits.unwrap_or_else(|| Self::new(setup, Size { width, height: LADDER[0] }).size.height)
    }

    /// Returns the minimum legible height within `room`. If the frame is too low to grow, or
    /// `whole` forbids scrolling, returns the frame's height instead, provided that smaller cards
    /// fit in it.
    pub(crate) fn least_height_in(setup: &Setup, room: Size, whole: bool) -> i32 {
        let legible = Self::least_height(setup, room.width);
        let is_low = room.height < legible.min(LOW);
        if (whole || is_low) && Self::new(setup, room).size.height <= room.height {
            room.height
        } else {
            legible
        }
    }

    /// Returns whether the cards form at most three rows.
    pub(crate) fn is_in_rows(&self) -> bool {
        let is_first =
            |(nth, card): &(usize, &Rect)| self.cards[..*nth].iter().all(|other| other.y != card.y);
        self.cards.iter().enumerate().filter(is_first).count() <= 3
    }

    /// Returns the rectangle of a process's card.
    pub(crate) fn card(&self, process: ProcessId) -> Rect {
        self.cards.get(process.index()).copied().unwrap_or_default()
    }
}

#[cfg(test)]
mod tests {
    use coordinator_engine::{registry::ProtocolId, scenario::Draft};
    use coordinator_protocols::protocol::Role;

    use super::*;

    fn setup(participants: u8, colocated: u8) -> Setup {
        let protocol = ProtocolId::named("2pc").expect("it is in the registry");
        Draft::new(protocol, participants).with_option("colocated", colocated).setup()
    }

    const ROOMS: [(i32, i32); 6] =
        [(900, 520), (860, 430), (1200, 720), (362, 480), (362, 640), (300, 420)];

    #[test]
    #[cfg_attr(playground, ignore)]
    fn no_two_processes_overlap_and_all_are_inside() {
        for participants in 1..=64 {
            for colocated in 0..2 {
                let setup = setup(participants, colocated);
                for (width, height) in ROOMS {
                    let room = Size { width, height };
                    let layout = StageLayout::new(&setup, room);
                    for (nth, card) in layout.cards.iter().enumerate() {
                        assert!(
                            card.x >= 0
                                && card.y >= 0
                                && card.right() <= layout.size.width
                                && card.bottom() <= layout.size.height,
                            "{participants} in {width}x{height}: card {nth} is outside: {card:?}"
                        );
                        for (other, with) in layout.cards[..nth].iter().enumerate() {
                            assert!(
                                !card.closer_than(*with, 3),
                                "{participants} in {width}x{height}: {other} and {nth} overlap"
                            );
                        }
                    }
                }
            }
        }
    }

    #[test]
    fn every_variant_of_the_registry_has_room() {
        for protocol in ProtocolId::all() {
            let info = protocol.info();
            for (variant, participants) in info
                .variants
                .iter()
                .flat_map(|it| [3, 8, 32].map(|participants| (it, participants)))
            {
                let options = info.options_of(variant);
                let draft = Draft { options, ..Draft::new(protocol, participants) };
                if draft.clone().build().is_err() {
                    continue;
                }
                let setup = draft.setup();
                for (width, height) in ROOMS {
                    let layout = StageLayout::new(&setup, Size { width, height });
                    let which = format!("{} of {participants} in {width}x{height}", variant.id);
                    for (nth, card) in layout.cards.iter().enumerate() {
                        let inside = card.x >= 0
                            && card.y >= 0
                            && card.right() <= layout.size.width
                            && card.bottom() <= layout.size.height;
                        assert!(inside, "{which}: card {nth} is outside: {card:?}");
                        let overlaps = |other: &&Rect| card.closer_than(**other, 3);
                        let other = layout.cards[..nth].iter().find(overlaps);
                        assert_eq!(other, None, "{which}: card {nth}, {card:?}");
                    }
                }
            }
        }
    }

    #[test]
    fn acceptors_and_two_leaders_stand_apart_from_participants() {
        let process = |name: &str, role, host| coordinator_protocols::protocol::Process {
            name: name.to_owned().into(),
            role,
            host,
        };
        let mut processes = vec![process("L", Role::Coordinator, 0)];
        processes.extend((1..=3).map(|nth| process(&format!("p{nth}"), Role::Participant, nth)));
        processes.push(process("a1", Role::Acceptor, 0));
        processes.extend((2..=3).map(|nth| process(&format!("a{nth}"), Role::Acceptor, 3 + nth)));
        processes.push(process("L2", Role::Coordinator, 7));
        let setup = Setup { participants: 3, processes, ..setup(3, 0) };
        for (width, height) in ROOMS {
            let layout = StageLayout::new(&setup, Size { width, height });
            let y =
                |name: &str| layout.card(setup.named(name).expect("it is in the run")).center().y;
            assert_eq!(y("a2"), y("a3"), "in {width}x{height}");
            assert_eq!((y("L"), y("a1"), y("p1")), (y("L2"), y("a2"), y("p3")));
            assert!(y("p1") > y("a1"), "in {width}x{height}");
            assert!(y("a2") > y("L2"), "in {width}x{height}");
        }
    }

    #[test]
    fn three_participants_show_everything_on_a_desktop() {
        let layout = StageLayout::new(&setup(3, 0), Size { width: 860, height: 430 });
        assert_eq!(layout.density, Density::Full);
    }

    #[test]
    fn eight_participants_show_their_marks_on_a_desktop() {
        let layout = StageLayout::new(&setup(8, 0), Size { width: 860, height: 430 });
        assert!(layout.density <= Density::Compact, "{:?}", layout.density);
    }

    #[test]
    fn a_stage_asks_for_no_more_than_it_needs() {
        assert!(StageLayout::least_height(&setup(3, 0), 362) <= 220);
        assert!(StageLayout::least_height(&setup(8, 0), 900) <= 320);
        let all = StageLayout::least_height(&setup(64, 0), 362);
        let layout = StageLayout::new(&setup(64, 0), Size { width: 362, height: all });
        assert_eq!(layout.size.height, all);
    }

    #[test]
    fn sixty_four_stand_around_the_coordinator_on_a_desktop() {
        for (width, height) in [(1440, 520), (930, 400)] {
            let layout = StageLayout::new(&setup(64, 0), Size { width, height });
            let hub = layout.cards[0].center();
            assert_eq!((hub.x, hub.y), (width / 2, height / 2), "in {width}x{height}");
        }
    }

    #[test]
    fn a_machine_frames_its_processes() {
        let layout = StageLayout::new(&setup(3, 1), Size { width: 860, height: 430 });
        assert_eq!(layout.machines.len(), 1);
        let frame = layout.machines[0];
        for card in &layout.cards[..2] {
            assert!(card.x > frame.x && card.right() < frame.right());
        }
    }

    #[test]
    fn a_stage_that_has_to_be_whole_takes_smaller_cards() {
        let protocol = ProtocolId::named("paxos-commit").expect("it is in the registry");
        let setup = Draft::new(protocol, 3).setup();
        // A third of the player that is embedded in a lesson.
        let room = Size { width: 400, height: 200 };
        let least = |whole| StageLayout::least_height_in(&setup, room, whole);
        assert_eq!(least(true), 200);
        assert!(StageLayout::least_height(&setup, room.width) > 200);
    }

    #[test]
    fn a_low_stage_is_no_taller_than_its_frame_while_all_fit_in() {
        let least = |participants, height| {
            let room = Size { width: 364, height };
            StageLayout::least_height_in(&setup(participants, 0), room, false)
        };
        // A projector with the page zoomed to 200%.
        let layout = StageLayout::new(&setup(3, 0), Size { width: 364, height: 200 });
        assert_eq!((least(3, 200), layout.density), (200, Density::Compact));
        assert_eq!([5, 8].map(|participants| least(participants, 200)), [200; 2]);
        assert!(least(3, 60) > 60 && least(32, 200) > 200, "these scroll");
        assert_eq!(least(3, 400), StageLayout::least_height(&setup(3, 0), 364));
    }
}
