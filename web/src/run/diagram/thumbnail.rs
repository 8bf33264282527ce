//! Thumbnails of sequence diagrams.

use coordinator_core::{num::bounded, protocol::Decision, trace::Trace};

use super::{Point, Size, arrows::Ending, marks::MarkKind, space_time::Picture, spans::SpanKind};
use crate::run::model::timeline::Timeline;

/// The maximum number of messages drawn. Longer runs show a subset.
const MOST_ARROWS: usize = 300;

/// Returns the CSS class and SVG path of each kind of stroke.
pub fn thumbnail(trace: &Trace, size: Size) -> Vec<(&'static str, String)> {
    let picture = Picture::new(trace, &Timeline::of(trace), 100, 0);
    let whole = Size { width: picture.columns.width(), height: picture.lanes.height() };
    let at = |point: Point| {
        let part = |place: i32, whole: i32, room: i32| {
            bounded::<i32>(i64::from(place) * i64::from(room) / i64::from(whole.max(1)))
        };
        let (x, y) =
            (part(point.x, whole.width, size.width), part(point.y, whole.height, size.height));
        format!("{} {}", x.min(size.width), y)
    };
    let dot = |place: Point| format!("M{}h0", at(place));
    let line = |from: Point, to: Point| format!("M{}L{}", at(from), at(to));

    let lanes = trace.setup.ids().map(|id| {
        let y = picture.lanes.y(id);
        line(Point { x: 0, y }, Point { x: whole.width, y })
    });
    let spans = |kind: SpanKind| {
        let these = picture.spans.iter().filter(move |span| span.kind == kind);
        these.map(|it| line(Point { x: it.from, y: it.y }, Point { x: it.to, y: it.y })).collect()
    };
    let drawn = || picture.arrows.iter().step_by(picture.arrows.len() / MOST_ARROWS + 1);
    let arrows = |lost: bool| {
        let these = drawn().filter(move |it| matches!(it.ending, Ending::Cross(_)) == lost);
        these.map(|it| line(it.from, it.to)).collect()
    };
    let marks = |kind: MarkKind| {
        let these = picture.marks.iter().filter(move |mark| mark.kind == kind);
        these.map(|it| dot(it.at)).collect()
    };
    vec![
        ("lane", lanes.collect()),
        ("doubt", spans(SpanKind::InDoubt)),
        ("blocked", spans(SpanKind::Blocked)),
        ("down", spans(SpanKind::Down)),
        ("message", arrows(false)),
        ("lost", arrows(true)),
        ("crash", marks(MarkKind::Crash)),
        ("commit", marks(MarkKind::Decision(Decision::Commit))),
        ("abort", marks(MarkKind::Decision(Decision::Abort))),
    ]
}

#[cfg(test)]
mod tests {
    use coordinator_core::{scenario::entry, simulate::simulate};

    use super::*;

    const SIZE: Size = Size { width: 120, height: 48 };

    fn drawn(name: &str) -> Vec<(&'static str, String)> {
        let run = entry(name).expect("it is in the library").scenario();
        thumbnail(&simulate(&run), SIZE)
    }

    fn path(strokes: &[(&str, String)], kind: &str) -> String {
        let found = strokes.iter().find(|(name, _)| *name == kind);
        found.expect("each kind is there").1.clone()
    }

    #[test]
    fn all_of_a_run_is_inside() {
        for name in ["2pc-coordinator-crash", "paxos-commit-two-leaders", "x16"] {
            for (kind, path) in drawn(name) {
                let places = path.split(['M', 'L']).filter(|it| !it.is_empty());
                for place in places.map(|it| it.trim_end_matches("h0")) {
                    let (x, y) = place.split_once(' ').expect("two numbers");
                    let inside = |number: &str, room| {
                        number.parse::<i32>().is_ok_and(|number| (0..=room).contains(&number))
                    };
                    assert!(
                        inside(x, SIZE.width) && inside(y, SIZE.height),
                        "{name}, {kind}: {place}"
                    );
                }
            }
        }
    }

    #[test]
    fn how_a_run_ends_is_seen() {
        let (commit, blocked) = (drawn("2pc-commit"), drawn("2pc-coordinator-crash"));
        assert_eq!(path(&commit, "commit").matches('M').count(), 4);
        assert_eq!(path(&commit, "blocked") + &path(&commit, "crash"), "");
        assert_eq!(path(&blocked, "blocked").matches('M').count(), 3);
        assert_eq!(path(&blocked, "crash").matches('M').count(), 1);
    }
}
