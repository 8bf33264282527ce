//! Explains the symbols that a diagram does not label.

use alloc::{string::String, vec::Vec};

use coordinator_engine::{event::Loss, trace::Fate};
use coordinator_protocols::protocol::Decision;

use super::{
    Arrow, Diagram,
    content::MarkKind,
    markup::{arrow, band, symbol, wall},
    spans::SpanKind,
    text::{Escaped, put, shortened, width},
};

const LINE: i32 = 20;

#[derive(Clone, Copy, PartialEq)]
enum Key {
    Mark(MarkKind),
    Span(SpanKind),
    Retry,
    Uncounted,
    Lost,
    Wall,
}

const KEYS: [(Key, &str); 11] = [
    (Key::Mark(MarkKind::Forced), "forced log write"),
    (Key::Mark(MarkKind::Lazy), "lazy log write"),
    (Key::Mark(MarkKind::Decided(Decision::Commit)), "decides to commit"),
    (Key::Mark(MarkKind::Decided(Decision::Abort)), "decides to abort"),
    (Key::Mark(MarkKind::Timeout), "timeout"),
    (Key::Span(SpanKind::InDoubt), "in doubt"),
    (Key::Span(SpanKind::Locks), "holds locks"),
    (Key::Retry, "sent again"),
    (Key::Uncounted, "not counted: receipt, or within a machine"),
    (Key::Lost, "lost"),
    (Key::Wall, "partition"),
];

impl Diagram {
    /// Returns the markup of a legend of all symbols that is at most `width` wide, and its height.
    pub fn legend(width: i32) -> (String, i32) {
        lines(KEYS.into_iter().map(|(key, word)| (key, word.into())), width)
    }

    /// Like [`Self::legend`], for the symbols that this diagram uses. It names the sides of each
    /// partition.
    pub fn own_legend(&self, width: i32) -> (String, i32) {
        let is_used = |(key, _): &(Key, &str)| match *key {
            Key::Mark(kind) => {
                let is_write = matches!(kind, MarkKind::Forced | MarkKind::Lazy);
                self.marks.iter().any(|it| it.kind == kind && (is_write || !it.has_text))
            }
            Key::Span(kind) => self.spans.iter().any(|it| it.kind == kind),
            Key::Retry => self.arrows.iter().any(|it| it.is_repeat),
            Key::Uncounted => self.arrows.iter().any(|it| it.is_uncounted),
            Key::Lost => self.arrows.iter().any(|it| matches!(it.fate, Fate::Lost(..))),
            Key::Wall => false,
        };

        let word = |(key, word): (Key, &str)| {
            if self.is_design && key == Key::Mark(MarkKind::Forced) {
                return (key, "saves a value".into());
            }
            // A saga is completed or compensated rather than committed or aborted.
            let is_decision = matches!(key, Key::Mark(MarkKind::Decided(_)));
            let mark = self.marks.iter().find(|it| is_decision && Key::Mark(it.kind) == key);
            (key, mark.map_or(word, |it| &it.text).into())
        };

        let mut walls: Vec<_> = self.walls.iter().map(|it| (Key::Wall, it.sides.clone())).collect();
        walls.dedup();
        lines(KEYS.into_iter().filter(is_used).map(word).chain(walls), width)
    }
}

fn lines(keys: impl Iterator<Item = (Key, String)>, room: i32) -> (String, i32) {
    let (mut out, mut x, mut y) = (String::new(), 8, LINE / 2);
    for (key, word) in keys {
        let size = if matches!(key, Key::Mark(_)) { 14 } else { 22 };
        let word = shortened(&word, room.clamp(100, 1_000) - size - 20);
        if x > 8 && x + size + 5 + width(&word) > room {
            (x, y) = (8, y + LINE);
        }

        match key {
            Key::Mark(kind) => {
                put!(&mut out, r#"<g class="st-mark st-mark-{}">"#, kind.class());
                symbol(&mut out, kind, x + size / 2, y);
                out += "</g>";
            }
            Key::Span(kind) => band(
                &mut out,
                kind,
                &(x..x + size),
                if kind == SpanKind::Locks { y - 10 } else { y },
            ),
            Key::Wall => wall(&mut out, &(x..x + size), y, 5, &word),
            Key::Retry | Key::Uncounted | Key::Lost => {
                let (fate, class) = match key {
                    Key::Lost => (Fate::Lost(0, Loss::Dropped), "lost"),
                    Key::Uncounted => (Fate::Received(0), "uncounted"),
                    _ => (Fate::Received(0), "message st-again"),
                };
                let (from, to) = ((x, y + 3), (x + size - 2, y - 3));
                put!(&mut out, r#"<g class="st-arrow st-{class}">"#);
                arrow(
                    &mut out,
                    &Arrow {
                        from,
                        to,
                        step: 0,
                        fate,
                        is_repeat: false,
                        is_uncounted: false,
                        name: String::new(),
                    },
                );
                out += "</g>";
            }
        }

        x += size + 5;
        put!(
            &mut out,
            "<text class=\"st-aside\" x=\"{x}\" y=\"{}\">{}</text>\n",
            y + 4,
            Escaped(&word)
        );
        x += width(&word) + 10;
    }

    (out, y + LINE / 2)
}
