//! Animates a diagram using only CSS, so that it also plays in an `<img>`. Viewers that prefer
//! reduced motion or lack animation show the complete diagram.

use alloc::{format, string::String, vec::Vec};

use coordinator_protocols::num::bounded;

use super::{Escaped, LINE, MARGIN, Page, put};
use crate::story::Beat;

/// The duration of one beat, and the limit for all beats together, in milliseconds.
const BEAT_MS: u64 = 3_500;
const MOST_MS: u64 = 120_000;
/// The pause on the complete diagram before the animation restarts.
const PAUSE_MS: u64 = 5_000;
/// A beat is drawn in the first of this many parts of its duration. The remaining parts leave time
/// to read its caption.
const PARTS: u64 = 3;

impl Page<'_> {
    /// Draws a caption and the rows, which a moving cover reveals beat by beat.
    pub(super) fn animated_rows(&mut self, cursors: &[u32]) {
        let beats = Beat::all(self.trace);
        let caption_height = self.captions(&beats);
        let mut top = self.y;
        self.rows(cursors);

        let count = bounded::<u64>(beats.len()).max(1);
        let playing = (count * BEAT_MS).min(MOST_MS);
        let whole = playing + PAUSE_MS;
        let moment = |parts: u64| {
            let thousandths = 100_000 * playing * parts / (PARTS * count * whole);
            format!("{}.{:03}%", thousandths / 1_000, thousandths % 1_000)
        };

        let (diagram, out) = (&self.diagram, &mut self.body);
        let cursors = || beats.iter().skip(1).map(|it| it.first_step - 1);
        let edges = cursors().map(|it| diagram.x(it) + 1);
        let edges: Vec<_> = [0].into_iter().chain(edges).chain([diagram.width()]).collect();
        let (left, height, cover) = (diagram.names_width(), diagram.height(), diagram.width());
        let (mut frames, end) = (String::new(), moment(count * PARTS));

        for (nth, row) in diagram.rows().enumerate() {
            let width = row.len();
            let place = format!(r#"x="{left}" y="{top}" width="{width}" height="{height}""#);
            put!(out, r#"<svg class="moving" {place}><g style="animation-name:row{nth}">"#);
            put!(out, r#"<rect class="st-paper" width="{cover}" height="{height}"/>"#);
            put!(out, "<path class=\"now\" d=\"M1 20V{height}\"/></g></svg>\n");

            put!(&mut frames, "@keyframes row{nth}{{0%{{transform:translateX(0)}}");
            for (beat, pair) in (0..).zip(edges.windows(2)) {
                if pair[0] < row.end && row.start < pair[1] {
                    for (part, x) in (beat * PARTS..).zip(pair) {
                        let (at, x) = (moment(part), x - row.start);
                        put!(&mut frames, "{at}{{transform:translateX({x}px)}}");
                    }
                }
            }
            put!(&mut frames, "{end},to{{transform:translateX({width}px)}}}}\n");

            // A label can start to the left of its beat, so it has a cover of its own until then.
            for (beat, cursor) in (1..).zip(cursors()).filter(|it| row.contains(&diagram.x(it.1))) {
                let (x, path, at) =
                    (left - row.start, diagram.pending(cursor), moment(beat * PARTS));
                put!(out, r#"<g class="moving" transform="translate({x} {top})">"#);
                put!(
                    out,
                    r#"<path class="early" style="animation-name:beat{beat}" d="{path}"/></g>"#
                );
                put!(&mut frames, "@keyframes beat{beat}{{{at},to{{opacity:0}}}}\n");
            }
            top += height;
        }

        let stack = bounded::<i32>(count) * caption_height;
        put!(&mut frames, "@keyframes steps{{0%{{animation-timing-function:steps({count})}}");
        put!(&mut frames, "{end},to{{transform:translateY(-{stack}px)}}}}");
        put!(out, "<style>{}{frames}</style>\n", style(whole));
    }

    /// Stacks the captions behind a window that shows one at a time. Returns the window's height.
    fn captions(&mut self, beats: &[Beat]) -> i32 {
        let captions: Vec<_> = beats.iter().map(|it| self.lines(14, &it.caption)).collect();
        let height = LINE * bounded::<i32>(captions.iter().map(Vec::len).max().unwrap_or(1));

        let (out, top) = (&mut self.body, self.y);
        put!(out, r#"<svg class="moving" x="{MARGIN}" y="{top}" width="100%" height="{height}">"#);
        *out += "<g style=\"animation-name:steps\">\n";
        for (nth, lines) in (0..).zip(&captions) {
            *out += "<text class=\"step\">";
            for (row, line) in (0..).zip(lines) {
                let y = nth * height + row * LINE + 14;
                put!(out, r#"<tspan x="0" y="{y}">{} </tspan>"#, Escaped(line));
            }
            *out += "</text>\n";
        }
        *out += "</g></svg>\n";

        self.y += height;
        height
    }
}

/// Returns the styles of an animation that repeats after `ms` milliseconds.
fn style(ms: u64) -> String {
    format!(
        ".moving{{display:none}}.now{{stroke:var(--ink);stroke-width:2}}.step{{font-size:14px}}\n\
         @media(prefers-reduced-motion:no-preference){{.moving{{display:inline}}\
         .moving>g{{animation:{ms}ms linear infinite}}\
         .st .early{{fill:var(--surface);animation:{ms}ms step-end infinite}}}}\n"
    )
}
