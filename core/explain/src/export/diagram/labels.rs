//! Places the labels of messages, spans and partitions, so that none overlaps other text and few
//! are crossed by lines.

use alloc::{
    collections::{BTreeMap, BTreeSet},
    string::String,
    vec::Vec,
};
use core::ops::Range;

use super::{Diagram, content::Group, spacing::BESIDE, spans::SpanKind, text::width};

/// Half the height of a label.
const HALF: i32 = 7;
/// The width of a cell in the index of lines, and the maximum number of cells recorded for one
/// crossing.
const CELL: (i32, i32) = (2, 200);
/// The minimum distance from a lane to the middle of its gap at which a label may cover its arrows.
const HIGH: i32 = 25;
/// The distance after which the label of a long span is repeated.
const REPEAT: i32 = 900;

#[derive(Clone, Debug)]
pub(super) struct Label {
    pub(super) extent: Range<i32>,
    /// The vertical middle.
    pub(super) y: i32,
    /// The end that stays in place if the font is narrower than estimated.
    pub(super) anchor: Anchor,
    pub(super) class: &'static str,
    pub(super) text: String,
    pub(super) lost: String,
    /// Whether an arrow passes behind the text.
    pub(super) is_crossed: bool,
    /// The messages that the label is beside. A click on it selects the first.
    pub(super) messages: Vec<usize>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Anchor {
    End,
    Start,
    Middle,
}

/// The occupied parts of the lines of text, each of which is identified by its y coordinate.
struct Space<'a> {
    diagram: &'a Diagram,
    /// The right edge of each box, by its line and left edge.
    boxes: BTreeMap<(i32, i32), i32>,
    /// The cells that an arrow crosses.
    crossed: BTreeSet<(i32, i32)>,
}

/// Returns all labels. `reserved` holds the gap in which each group is certain to have room.
pub(super) fn place(diagram: &Diagram, groups: &[Group], reserved: &[Option<usize>]) -> Vec<Label> {
    let mut space = Space::new(diagram);
    let slot = |(group, gap): (&Group, &Option<usize>)| {
        let right = diagram.arrows[group.first[0]].from.0 - BESIDE.0;
        Some((diagram.lanes.gap_y((*gap)?), right - group.width()..right))
    };
    let slots: Vec<_> = groups.iter().zip(reserved).map(slot).collect();
    space.boxes.extend(slots.iter().flatten().map(|(y, it)| ((*y, it.start), it.end)));

    let mut labels = Vec::new();
    for (group, slot) in groups.iter().zip(slots) {
        labels.extend(space.beside_arrows(group, slot));
    }

    for wall in &diagram.walls {
        let y = diagram.lanes.gap_y(wall.gap);
        if diagram.lanes.gaps(wall.gap, wall.gap).next().is_some() {
            let word = if wall.is_between_sides { "partition" } else { &wall.sides };
            space.along(&mut labels, y, &wall.extent, "cut", word);
        }
    }

    for span in diagram.spans.iter().filter(|it| it.kind != SpanKind::Locks) {
        // The result at the end of the lane already has this word.
        let result = diagram.results.0[span.lane].as_ref().filter(|it| it.1 == span.word);
        let is_named = result.is_some() && diagram.results.1 == span.extent.end;
        let mut extent = span.extent.clone();
        extent.end -= if is_named { 120 } else { 0 };
        space.along(&mut labels, diagram.lanes.y(span.lane), &extent, span.kind.class(), span.word);
    }

    labels
}

impl<'a> Space<'a> {
    fn new(diagram: &'a Diagram) -> Self {
        let lanes = &diagram.lanes;
        let marks = diagram.marks.iter();
        let boxes = marks.map(|it| ((lanes.y(it.lane), it.extent.start), it.extent.end)).collect();

        let gaps = lanes.gaps(0, lanes.len()).map(|gap| lanes.gap_y(gap));
        let middles: Vec<_> = (0..lanes.len()).map(|lane| lanes.y(lane)).chain(gaps).collect();
        let mut crossed = BTreeSet::new();
        for arrow in &diagram.arrows {
            let (top, bottom) = (arrow.from.1.min(arrow.to.1), arrow.from.1.max(arrow.to.1));
            for y in middles.iter().filter(|y| (top - HALF..=bottom + HALF).contains(y)) {
                let (a, b) = (arrow.x_at(y - HALF), arrow.x_at(y + HALF));
                // An arrowhead or a cross is wider than the line.
                let head = if (arrow.to.1 - y).abs() <= 2 * HALF { 3 } else { 0 };
                let (first, last) = ((a.min(b) - head) / CELL.0, (a.max(b) + head) / CELL.0);
                crossed.extend((first..=last.min(first + CELL.1)).map(|cell| (*y, cell)));
            }
        }

        Self { diagram, boxes, crossed }
    }

    /// Returns whether a box is inside one row, before the results, and clear of other boxes.
    fn is_free(&self, y: i32, extent: &Range<i32>) -> bool {
        let row = self.diagram.row_width;
        let before = self.boxes.range((y, i32::MIN)..(y, extent.end + BESIDE.0)).next_back();
        extent.start >= 0
            && extent.start / row == extent.end / row
            && extent.end <= self.diagram.results.1
            && before.is_none_or(|(_, right)| right + BESIDE.0 <= extent.start)
    }

    fn crossings(&self, y: i32, extent: &Range<i32>) -> usize {
        self.crossed.range((y, extent.start / CELL.0)..(y, extent.end / CELL.0)).count()
    }

    /// Labels a group at the clearest place beside its first arrows, or else in its reserved slot.
    fn beside_arrows(&mut self, group: &Group, slot: Option<(i32, Range<i32>)>) -> Option<Label> {
        if let Some((y, extent)) = &slot {
            self.boxes.remove(&(*y, extent.start));
        }

        let (lanes, width) = (&self.diagram.lanes, group.width());
        let mut spots = Vec::new();
        for gap in lanes.gaps(group.lanes.0, group.lanes.1) {
            let y = lanes.gap_y(gap);
            let arrows = group.first.iter().map(|it| &self.diagram.arrows[*it]);
            let arrows = arrows.filter(|it| {
                (it.from.1 - y).signum() * (it.to.1 - y).signum() <= 0 || group.first.len() == 1
            });
            let xs = arrows.flat_map(|it| [it.x_at(y - HALF), it.x_at(y + HALF)]);
            let Some((left, right)) = xs.clone().min().zip(xs.max()) else { continue };
            let (left, right) = (left - BESIDE.0, right + BESIDE.0 + 1);
            spots.push((y, left - width..left, Anchor::End));
            spots.push((y, right..right + width, Anchor::Start));
            // In a high gap, enough of the arrows stays visible around a label that covers them.
            if slot.is_none() && lanes.y(gap) + HIGH <= y {
                let start =
                    (left.midpoint(right) - width / 2).min(self.diagram.results.1 - width).max(0);
                spots.push((y, start..start + width, Anchor::Middle));
            }
        }

        // A label without a slot is optional, so it is left out rather than written across other
        // arrows.
        let is_clear = |y, extent: &_| slot.is_some() || self.crossings(y, extent) == 0;
        spots.retain(|(y, it, anchor)| {
            self.is_free(*y, it) && (*anchor == Anchor::Middle || is_clear(*y, it))
        });

        let best = spots.into_iter().min_by_key(|(y, extent, anchor)| {
            // A label that is also close to another arrow is ambiguous.
            let wider = extent.start - BESIDE.1..extent.end + BESIDE.1;
            let is_ambiguous = match anchor {
                Anchor::End => self.crossings(*y, &(wider.start..extent.start)),
                _ => self.crossings(*y, &(extent.end..wider.end)),
            } > 0;
            (self.crossings(*y, extent), is_ambiguous, y.abs_diff(lanes.y(group.sender)), *anchor)
        });
        let (y, extent, anchor) =
            best.or_else(|| slot.map(|(y, extent)| (y, extent, Anchor::End)))?;

        self.boxes.insert((y, extent.start), extent.end);
        let (text, lost, messages) = (group.text.clone(), group.lost.clone(), group.first.clone());
        let is_crossed = self.crossings(y, &extent) > 0;
        let class = if group.is_uncounted { "uncounted" } else { "message" };
        Some(Label { extent, y, anchor, class, text, lost, is_crossed, messages })
    }

    /// Labels an interval at its first clear place in each row.
    fn along(
        &mut self,
        labels: &mut Vec<Label>,
        y: i32,
        within: &Range<i32>,
        class: &'static str,
        word: &str,
    ) {
        let (width, row) = (width(word), self.diagram.row_width);
        let mut x = within.start + BESIDE.0;
        while x + width <= within.end {
            let extent = x..x + width;
            let cells = (y, x / CELL.0 - 1)..=(y, extent.end / CELL.0);
            if let Some((_, cell)) = self.crossed.range(cells).next_back() {
                x = (cell + 1) * CELL.0;
            } else if self.is_free(y, &extent) {
                self.boxes.insert((y, x), extent.end);
                let (text, lost) = (word.into(), String::new());
                labels.push(Label {
                    extent,
                    y,
                    anchor: Anchor::Middle,
                    class,
                    text,
                    lost,
                    is_crossed: false,
                    messages: Vec::new(),
                });
                x = (x + REPEAT).min((x / row + 1) * row);
            }
            x += BESIDE.0;
        }
    }
}
