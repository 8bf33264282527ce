//! Thumbnails of sequence diagrams.

use coordinator_engine::trace::Trace;
use coordinator_explain::export::Diagram;

use super::{Size, round};

/// The maximum number of strokes of one kind. Longer runs show a subset.
const MAX_STROKES: usize = 300;
/// The kinds of strokes that a thumbnail shows, from back to front.
const KINDS: [&str; 9] =
    ["lane", "doubt", "blocked", "down", "message", "lost", "crash", "commit", "abort"];

/// Returns the CSS class and SVG path of each kind of stroke.
pub(crate) fn thumbnail(trace: &Trace, size: Size) -> Vec<(&'static str, String)> {
    let diagram = Diagram::new(trace, 0, 0, 100);
    let strokes = diagram.strokes();

    // The first stroke is the top lane. The axis above it and the results to its right are left
    // out.
    let (right, top) = strokes.first().map_or((1, 0), |lane| lane.to);
    let width = right + 8;
    let height = diagram.height() - top + 16;
    let at = |(x, y): (i32, i32)| {
        let part =
            |length, whole, room| round(f64::from(length) * f64::from(room) / f64::from(whole));
        format!("{} {}", part(x, width, size.width), part(y - top + 20, height, size.height))
    };

    let path = |kind| {
        let these: Vec<_> = strokes.iter().filter(|stroke| stroke.kind == kind).collect();
        let shown = these.iter().step_by(these.len() / MAX_STROKES + 1);
        let lines = shown.map(|stroke| format!("M{}L{}", at(stroke.from), at(stroke.to)));
        (kind, lines.collect::<Vec<_>>().concat())
    };
    KINDS.map(path).into()
}

#[cfg(test)]
mod tests {
    use coordinator_engine::{scenario::entry, simulate::simulate};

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
                for place in places {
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
