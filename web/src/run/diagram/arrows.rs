//! Lays out messages as arrows in the sequence diagram.

use std::borrow::Cow;

use coordinator_core::{
    event::{Loss, MessageId},
    trace::{Fate, MessageView, Trace},
};

use super::{
    Point,
    columns::Columns,
    marks::Mark,
    space_time::Lanes,
    spans::{Span, cuts},
    text_width,
};

/// The fate of an arrow's message.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Ending {
    /// The message is delivered.
    Arrow,
    /// The message is lost.
    Cross(Loss),
    /// The message is still in flight when the run ends.
    Open,
}

impl Ending {
    /// Returns the label for a lost message. A crashed receiver needs none, because its lane shows the crash.
    pub const fn reason(self) -> Option<&'static str> {
        match self {
            Self::Cross(Loss::Dropped) => Some("dropped"),
            Self::Cross(Loss::Cut) => Some("cut"),
            Self::Cross(Loss::ReceiverDown) | Self::Arrow | Self::Open => None,
        }
    }
}

/// A message from lane to lane.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Arrow {
    /// The message's id.
    pub message: MessageId,
    /// The start point.
    pub from: Point,
    /// The end point.
    pub to: Point,
    /// The fate of the message.
    pub ending: Ending,
    /// The label text.
    pub name: Cow<'static, str>,
    /// The position of the label, if it fits.
    pub label: Option<Point>,
    /// Whether the message is a retransmission.
    pub again: bool,
    /// Whether the message is a network duplicate.
    pub copy: bool,
    /// Whether the message stays within one machine.
    pub local: bool,
}

/// The font size of arrow labels.
pub const LABEL_FONT: i32 = 10;

/// Lays out every message in send order. Arrow labels avoid marks, and the labels of marks and spans.
pub fn arrows(
    trace: &Trace,
    columns: &Columns,
    lanes: Lanes,
    marks: &[Mark],
    spans: &[Span],
) -> Vec<Arrow> {
    let room = if lanes.pitch < NARROW { 26 } else { 0 };
    let draw = |(message, place)| arrow(trace, columns, lanes, message, MessageId(place));
    let mut arrows: Vec<_> = trace.messages.iter().zip(0..).map(draw).collect();
    let mut words = words(spans, columns.width());
    let mut reserve = |x, y, text: &str| {
        let half = text_width(text, LABEL_FONT + 1) / 2 + 4;
        words.push((Point { x: x + half, y }, half));
    };
    for arrow in &arrows {
        if let Some(why) = arrow.ending.reason() {
            reserve(arrow.to.x, arrow.to.y, why);
        }
    }
    for band in cuts(trace, columns, lanes) {
        if let Some((top, _)) = band.strips.first() {
            reserve(band.from, top + 6, &band.words);
        }
    }
    words.sort_by_key(|(at, _)| at.x);
    let mut labels = Labels { room, width: columns.width(), taken: vec![], marks, words };
    for arrow in &mut arrows {
        arrow.label = labels.place(arrow);
    }
    arrows
}

/// Returns the centre and half-width of every span label.
fn words(spans: &[Span], width: i32) -> Vec<(Point, i32)> {
    let words_of = |span: &Span| {
        let (y, half) = (span.y, text_width(span.kind.name(), LABEL_FONT) / 2);
        span.words(&(0..width)).map(move |x| (Point { x, y }, half))
    };
    spans.iter().flat_map(words_of).collect()
}

fn arrow(
    trace: &Trace,
    columns: &Columns,
    lanes: Lanes,
    message: &MessageView,
    id: MessageId,
) -> Arrow {
    let from = Point { x: columns.x(message.sent_in + 1), y: lanes.y(message.from) };
    let end = Point {
        x: match message.fate.step() {
            Some(step) => columns.x(step + 1),
            None => columns.x(trace.len()) + 24,
        },
        y: lanes.y(message.to),
    };
    let (to, ending) = match message.fate {
        Fate::Received(_) => (end, Ending::Arrow),
        Fate::Lost(_, Loss::ReceiverDown) => (end, Ending::Cross(Loss::ReceiverDown)),
        Fate::Lost(_, why) => {
            let y = from.towards(end, 62).y;
            (Point { x: end.x, y }, Ending::Cross(why))
        }
        Fate::InFlight => {
            let y = from.towards(end, 55).y;
            (Point { x: end.x, y }, Ending::Open)
        }
    };
    Arrow {
        message: id,
        from,
        to,
        ending,
        name: message.name.clone(),
        label: None,
        again: message.again,
        copy: message.copy > 0,
        local: message.local,
    }
}

/// The labels placed so far, used to prevent overlaps.
struct Labels<'a> {
    /// The minimum distance between labels.
    room: i32,
    /// The width of the diagram.
    width: i32,
    /// The centre and half-width of the latest labels.
    taken: Vec<(Point, i32)>,
    /// The marks, from left to right.
    marks: &'a [Mark],
    /// The span labels, from left to right.
    words: Vec<(Point, i32)>,
}

/// The lane spacing below which labels are placed further apart.
const NARROW: i32 = 30;
/// The number of previous labels checked for overlap.
const LOOK_BACK: usize = 80;
/// Half the width and height of a mark's shape.
const MARK_RADIUS: i32 = 6;

impl Labels<'_> {
    /// Finds a label position on the arrow, preferring its start.
    fn place(&mut self, arrow: &Arrow) -> Option<Point> {
        if arrow.local {
            return None;
        }
        let half = text_width(&arrow.name, LABEL_FONT) / 2 + 3;
        let recent = self.taken.len().saturating_sub(LOOK_BACK);
        let free = |spot: Point| {
            self.taken[recent..].iter().all(|(other, other_half)| {
                (spot.x - other.x).abs() >= half + other_half + self.room
                    || (spot.y - other.y).abs() >= LABEL_FONT + 2 + self.room
            })
        };
        let along = [38, 50, 62, 26, 74, 44, 56, 32, 68, 18, 82]
            .map(|part| arrow.from.towards(arrow.to, part));
        let shifted = |by: i32| {
            along.map(|at| Point { x: (at.x + by).min(self.width - half).max(half), ..at })
        };
        let hides = |spot: Point| self.hides_a_mark(spot, half) || self.hides_a_word(spot, half);
        // Crowded diagrams omit most labels anyway, so they skip the positions beside the arrow.
        let shifts = [0, -half, half].into_iter().take(if self.room == 0 { 3 } else { 1 });
        let spot = shifts.flat_map(shifted).find(|spot| free(*spot) && !hides(*spot))?;
        self.taken.push((spot, half));
        Some(spot)
    }

    /// Returns whether a label with half-width `half` would cover a mark or its label.
    fn hides_a_mark(&self, spot: Point, half: i32) -> bool {
        const WIDEST: i32 = 300;
        let first = self.marks.partition_point(|mark| mark.at.x < spot.x - WIDEST);
        let mut near = self.marks[first..].iter().take_while(|mark| mark.at.x < spot.x + WIDEST);
        near.any(|mark| {
            let on_shape = (mark.at.x - spot.x).abs() < half + MARK_RADIUS
                && (mark.at.y - spot.y).abs() < LABEL_FONT / 2 + MARK_RADIUS;
            on_shape
                || mark.label.is_some_and(|label| {
                    let end = label.x + mark.label_width();
                    let (left, right) = (spot.x - half, spot.x + half);
                    left < end && label.x < right && (label.y - 3 - spot.y).abs() < LABEL_FONT + 1
                })
        })
    }

    /// Returns whether a label with half-width `half` would cover a span's label.
    fn hides_a_word(&self, spot: Point, half: i32) -> bool {
        const WIDEST: i32 = 120;
        let first = self.words.partition_point(|(at, _)| at.x < spot.x - half - WIDEST);
        self.words[first..].iter().take_while(|(at, _)| at.x < spot.x + half + WIDEST).any(
            |(at, other_half)| {
                (at.x - spot.x).abs() < half + other_half && (at.y - spot.y).abs() < LABEL_FONT + 1
            },
        )
    }
}

#[cfg(test)]
mod tests {
    use coordinator_core::{
        protocol::ProcessId,
        protocols::ProtocolId,
        scenario::{Draft, Fault, LIBRARY, MessageRef, Scenario, Trigger, entry},
        simulate::simulate,
    };

    use super::*;
    use crate::run::{
        diagram::{marks::marks, space_time::Picture, spans::spans},
        model::timeline::Timeline,
    };

    fn draw(draft: Draft) -> Vec<Arrow> {
        drawn(&draft.build().expect("it is valid"), 400).0
    }

    fn drawn(scenario: &Scenario, height: i32) -> (Vec<Arrow>, Vec<(Point, i32)>) {
        let trace = simulate(scenario);
        let columns = Columns::new(&Timeline::of(&trace), trace.len(), 100);
        let lanes = Lanes::new(trace.setup.processes.len(), height);
        let (marks, spans) = (marks(&trace, &columns, lanes), spans(&trace, &columns, lanes));
        (arrows(&trace, &columns, lanes, &marks, &spans), words(&spans, columns.width()))
    }

    #[test]
    fn no_label_covers_what_a_span_says() {
        for height in [240, 320, 400] {
            let run = entry("2pc-coordinator-crash").expect("it is in the library").scenario();
            let (arrows, words) = drawn(&run, height);
            assert!(words.len() > 3);
            for arrow in &arrows {
                let Some(spot) = arrow.label else { continue };
                let half = text_width(&arrow.name, LABEL_FONT) / 2;
                let covers = |(at, other): &(Point, i32)| {
                    (at.x - spot.x).abs() < half + other && (at.y - spot.y).abs() < LABEL_FONT
                };
                assert!(!words.iter().any(covers), "{} at {spot:?}, {height} px", arrow.name);
            }
        }
    }

    #[test]
    fn no_label_is_clipped_or_covered_in_any_library_run() {
        for entry in LIBRARY {
            let trace = simulate(&entry.scenario());
            for height in [180, 240, 320] {
                let picture = Picture::new(&trace, &Timeline::of(&trace), 100, height);
                let marks =
                    picture.marks.iter().filter_map(|it| Some((it.label?, it.label_width())));
                let arrows = picture.arrows.iter().filter_map(|it| {
                    let (at, width) = (it.label?, text_width(&it.name, LABEL_FONT));
                    Some((Point { x: at.x - width / 2, y: at.y + 3 }, width))
                });
                for (at, width) in arrows.clone() {
                    let covers = |mark: &Mark| {
                        (at.x..at.x + width).contains(&mark.at.x)
                            && (at.y - 3 - mark.at.y).abs() < LABEL_FONT
                    };
                    assert!(!picture.marks.iter().any(covers), "{}, {height} px: {at:?}", entry.id);
                }
                let labels: Vec<_> = marks.chain(arrows).collect();
                for (nth, (at, width)) in labels.iter().enumerate() {
                    let is_inside = at.x >= 0 && at.x + width <= picture.columns.width();
                    let is_covered = labels[..nth].iter().any(|(other, wide)| {
                        (at.y - other.y).abs() < LABEL_FONT
                            && at.x < other.x + wide
                            && other.x < at.x + width
                    });
                    assert!(is_inside && !is_covered, "{}, {height} px: {at:?}", entry.id);
                }
            }
        }
    }

    fn commit(participants: u8) -> Draft {
        Draft::new(ProtocolId::named("2pc").expect("it is in the registry"), participants)
    }

    #[test]
    fn no_arrow_goes_back_in_time() {
        for participants in [1, 3, 8, 32] {
            let arrows = draw(commit(participants));
            assert!(arrows.iter().all(|arrow| arrow.from.x < arrow.to.x));
        }
    }

    #[test]
    fn a_dropped_message_ends_in_a_cross_before_its_receiver() {
        let message = MessageRef::new(ProcessId(1), ProcessId(0), 1);
        let arrows = draw(commit(3).with(Trigger::Sent(message), Fault::Drop(message)));
        let lost: Vec<_> = arrows
            .iter()
            .filter(|arrow| matches!(arrow.ending, Ending::Cross(Loss::Dropped)))
            .collect();
        assert_eq!(lost.len(), 1);
        let receiver = Lanes::new(4, 400).y(ProcessId(0));
        assert!(lost[0].to.y > receiver);
    }

    #[test]
    fn labels_keep_apart() {
        let arrows = draw(commit(8));
        let labels: Vec<_> = arrows.iter().filter_map(|arrow| arrow.label).collect();
        assert!(!labels.is_empty());
        for (nth, spot) in labels.iter().enumerate() {
            for other in &labels[..nth] {
                assert!((spot.x - other.x).abs() + (spot.y - other.y).abs() > 8);
            }
        }
    }
}
