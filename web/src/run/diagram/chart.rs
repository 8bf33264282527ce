//! The geometry of a line chart: points, ticks and line labels.

use super::{Point, Rect, Size};

/// The size of the drawing.
pub(crate) const SIZE: Size = Size { width: 720, height: 460 };
/// The plot area, excluding the margins for axis and line labels.
pub(crate) const PLOT: Rect = Rect { x: 72, y: 20, size: Size { width: 412, height: 380 } };
/// The maximum number of intervals on an axis.
const MAX_TICKS: u32 = 5;

/// Two axes that begin at zero.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Axes {
    /// The maximum of the x axis.
    pub(crate) across: u32,
    /// The maximum of the y axis.
    pub(crate) up: u32,
    /// The tick interval of the y axis.
    step: u32,
}

impl Axes {
    /// Creates axes that contain all `points`, with the y axis rounded up to a tick.
    pub(crate) fn holding(points: impl IntoIterator<Item = (u32, u32)>) -> Self {
        let (mut across, mut up) = (1, 1);
        for point in points {
            across = across.max(point.0);
            up = up.max(point.1);
        }
        let step = tick(up);
        Self { across, up: up.div_ceil(step).saturating_mul(step), step }
    }

    /// Converts a data point to pixel coordinates in `plot`.
    pub(crate) fn within(self, plot: Rect, (x, y): (u32, u32)) -> Point {
        let part = |value: u32, greatest: u32, pixels: i32| {
            let pixels = i64::from(value) * i64::from(pixels) / i64::from(greatest.max(1));
            // A value too large for an `i32` is placed far outside the chart.
            i32::try_from(pixels).unwrap_or(i32::MAX / 2)
        };
        Point {
            x: plot.x + part(x, self.across, plot.size.width),
            y: plot.bottom() - part(y, self.up, plot.size.height),
        }
    }

    /// Returns the tick values of the y axis.
    pub(crate) fn ticks(self) -> impl Iterator<Item = u32> {
        (0..=self.up).step_by(self.step as usize)
    }

    /// Returns an SVG path through `points` in `plot`, with gaps for missing values.
    pub(crate) fn path_within(
        self,
        plot: Rect,
        points: impl IntoIterator<Item = (u32, Option<u32>)>,
    ) -> String {
        let mut pieces = Vec::new();
        let mut begins = true;
        for (x, value) in points {
            if let Some(value) = value {
                let letter = if begins { 'M' } else { 'L' };
                let point = self.within(plot, (x, value));
                pieces.push(format!("{letter}{} {}", point.x, point.y));
            }
            begins = value.is_none();
        }
        pieces.concat()
    }
}

/// Returns the smallest interval among 1, 2, 5, 10, 20, … that stays within the tick limit.
fn tick(greatest: u32) -> u32 {
    let mut decade = 1_u32;
    loop {
        for step in [1, 2, 5].map(|factor| decade.saturating_mul(factor)) {
            if greatest / step <= MAX_TICKS {
                return step;
            }
        }
        decade = decade.saturating_mul(10);
    }
}

/// Spreads labels at least `gap` apart, with none below `bottom`.
pub(crate) fn spread_above(heights: &[i32], bottom: i32, gap: i32) -> Vec<i32> {
    let mut order: Vec<usize> = (0..heights.len()).collect();
    order.sort_by_key(|place| heights[*place]);

    // Push overlapping labels down.
    let mut spread = heights.to_vec();
    let mut free = i32::MIN;
    for place in &order {
        spread[*place] = spread[*place].max(free);
        free = spread[*place] + gap;
    }

    // Push back up those that have passed the bottom.
    let mut lowest = bottom;
    for place in order.iter().rev() {
        spread[*place] = spread[*place].min(lowest);
        lowest = spread[*place] - gap;
    }
    spread
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn ticks_are_few_and_round() {
        for (greatest, expected) in [
            (1, 1),
            (5, 1),
            (9, 2),
            (12, 5),
            (29, 5),
            (30, 10),
            (64, 20),
            (256, 50),
            (700, 200),
            (6_000, 2_000),
            (u32::MAX, 1_000_000_000),
        ] {
            assert_eq!(tick(greatest), expected, "up to {greatest}");
        }
    }

    #[test]
    fn every_point_stands_inside() {
        let points = [(1, 0), (64, 256), (3, 257)];
        let axes = Axes::holding(points);
        assert_eq!(axes, Axes { across: 64, up: 300, step: 50 });
        for point in points {
            let Point { x, y } = axes.within(PLOT, point);
            assert!((PLOT.x..=PLOT.right()).contains(&x), "{point:?}");
            assert!((PLOT.y..=PLOT.bottom()).contains(&y), "{point:?}");
        }
        assert_eq!(axes.ticks().collect::<Vec<_>>(), [0, 50, 100, 150, 200, 250, 300]);
    }

    #[test]
    fn a_line_is_broken_where_there_is_no_value() {
        let axes = Axes { across: 4, up: 4, step: 1 };
        let path = axes.path_within(PLOT, [(0, Some(0)), (1, Some(4)), (2, None), (4, Some(0))]);
        assert_eq!(path, "M72 400L175 20M484 400");
    }

    #[test]
    fn labels_do_not_cover_each_other() {
        let spread = spread_above(&[398, 50, 52, 399, 50], 400, 24);
        assert_eq!(spread, [376, 50, 98, 400, 74]);
    }
}
