//! Animates a diagram using only CSS, so that it also plays in an `<img>`. Viewers that prefer reduced motion or
//! lack animation show the complete diagram.

use alloc::{format, string::String, vec, vec::Vec};
use core::fmt::{self, Display, Formatter};

use super::{Drawing, Escaped, MARGIN, START, TEXT_LINE, column, texts::wrapped};
use crate::{analysis::narrate, num::bounded};

/// The duration of one step, and the limit for all steps together, in milliseconds.
const STEP_MS: u32 = 600;
const MOST_MS: u32 = 90_000;
/// The pause on the complete diagram before the animation restarts.
const PAUSE_MS: u32 = 5_000;
/// The width of the edge in which new content fades in.
const EDGE: u32 = 24;
/// The offset at which the cover is opaque. It precedes the end of the edge, to avoid a hairline gap.
const SOLID: u32 = EDGE - 2;

/// A position in the animation cycle, in hundredths of a per cent.
struct Moment(u64);

impl Display for Moment {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        write!(f, "{}.{:02}%", self.0 / 100, self.0 % 100)
    }
}

impl Drawing<'_> {
    /// Draws the caption and the rows from `top` down, to be revealed step by step. Returns the bottom edge.
    pub(super) fn animate(&mut self, top: u32) -> u32 {
        let caption = self.sentences(top);
        let top = top + caption;
        let bottom = self.draw_rows(top);
        let draws = self.trace.len().saturating_mul(STEP_MS).clamp(STEP_MS, MOST_MS);
        let whole = draws + PAUSE_MS;
        let (begin, end) = (START - EDGE, self.rows.bounds(self.rows.count).0);
        let at = |x: u32| {
            let (way, all) = (u64::from(x - begin), u64::from(end - begin));
            Moment(10_000 * u64::from(draws) * way / (all * u64::from(whole)))
        };
        let (height, gutter) = (self.height(), self.rows.gutter);
        let mut moves = vec![];
        for nth in 0..self.rows.count {
            let (from, to) = self.rows.bounds(nth);
            let (y, width) = (top + self.row_offset(nth), to - from);
            self.put(format_args!(
                "<svg class=\"moving\" x=\"{gutter}\" y=\"{y}\" width=\"{width}\" height=\"{height}\">\
                 <g style=\"animation-name:row{nth}\">\
                 <rect width=\"{EDGE}\" height=\"{height}\" fill=\"url(#edge)\"/>\
                 <rect x=\"{SOLID}\" width=\"{width}\" height=\"{height}\" fill=\"#fff\"/>\
                 <path class=\"now\" d=\"M0 14V{height}\"/></g></svg>"
            ));
            moves.push(format!(
                "@keyframes row{nth}{{0%,{}{{transform:translateX(-{EDGE}px)}}\
                 {},to{{transform:translateX({width}px)}}}}",
                at(from - EDGE),
                at(to),
            ));
        }
        let moves = moves.concat();
        let steps = self.trace.len();
        self.put(format_args!(
            "<linearGradient id=\"edge\"><stop stop-color=\"#fff\" stop-opacity=\"0\"/>\
             <stop offset=\"1\" stop-color=\"#fff\"/></linearGradient>\
             <style>.moving{{display:none}}.now{{stroke:#2456a6;stroke-width:1.5}}\
             .step{{font-weight:600}}\
             @media(prefers-reduced-motion:no-preference){{.moving{{display:inline}}\
             .moving g{{animation:{whole}ms linear infinite}}}}{moves}\
             @keyframes steps{{0%,{}{{transform:translateY(0);animation-timing-function:steps({})}}\
             {},to{{transform:translateY(-{}px)}}}}</style>",
            at(column(0)),
            steps.max(1),
            at(column(steps)),
            steps * caption,
        ));
        bottom
    }

    /// Stacks the captions of all steps behind a window that shows one at a time. Returns the window's height.
    fn sentences(&mut self, top: u32) -> u32 {
        let mut text = String::new();
        let caption = |step| {
            // A step without a sentence keeps the previous caption.
            let now = narrate::step(self.trace, step);
            if !now.is_empty() {
                text = now;
            }
            wrapped(&text, self.rows.picture_width() * 9 / 10)
        };
        let captions: Vec<_> = (0..self.trace.len()).map(caption).collect();
        let height = TEXT_LINE * bounded::<u32>(captions.iter().map(Vec::len).max().unwrap_or(1));
        self.put(format_args!(
            "<svg class=\"moving\" x=\"{MARGIN}\" y=\"{top}\" width=\"100%\" height=\"{height}\">\
             <g style=\"animation-name:steps\">"
        ));
        for (cursor, lines) in (1..).zip(&captions) {
            let lines: Vec<_> = lines.iter().map(|it| format!("{}", Escaped(it))).collect();
            let lines = lines.join(&format!(" </tspan><tspan x=\"0\" dy=\"{TEXT_LINE}\">"));
            let y = cursor * height + 13;
            self.put(format_args!("<text class=\"step\" y=\"{y}\"><tspan>{lines}</tspan></text>"));
        }
        self.put(format_args!("</g></svg>"));
        height
    }
}

#[cfg(test)]
mod tests {
    use alloc::{borrow::ToOwned, format, vec::Vec};

    use super::super::{animated, told};
    use crate::{
        scenario::{LIBRARY, entry},
        simulate::simulate,
    };

    #[test]
    fn it_is_the_picture_with_what_moves_over_it() {
        let trace = simulate(&entry("2pc-coordinator-crash").expect("in the library").scenario());
        let (still, moving) = (told(&trace), animated(&trace));
        let run = |picture: &str| {
            let (_, run) = picture.split_once("<g id=\"run\">").expect("it has a run");
            run.split_once("</defs>").expect("it ends").0.to_owned()
        };
        assert_eq!(run(&still), run(&moving));
        assert!(!moving.contains("<script") && !moving.contains("<animate"));
        // The animation is hidden from viewers who prefer reduced motion.
        let (before, _) =
            moving.split_once("@media(prefers-reduced-motion:no-preference)").expect("it asks");
        assert!(before.ends_with("font-weight:600}") && before.contains(".moving{display:none}"));
        assert_eq!(moving.matches("class=\"step\"").count(), trace.steps.len());
    }

    /// The moments of all key frames that begin so.
    fn moments(picture: &str, name: &str) -> Vec<(f64, f64)> {
        let name = format!("@keyframes {name}");
        let frames = picture.split(&name).skip(1);
        let number = |text: &str| text.parse::<f64>().expect("a number");
        frames
            .map(|frame| {
                let mut parts = frame.split("0%,").nth(1).expect("it begins").split('%');
                let begins = number(parts.next().expect("it begins"));
                let (_, ends) = parts.next().expect("it ends").rsplit_once('}').expect("it ends");
                (begins, number(ends))
            })
            .collect()
    }

    #[test]
    fn every_row_is_drawn_in_its_turn_and_the_whole_stands_for_a_while() {
        for entry in LIBRARY {
            let trace = simulate(&entry.scenario());
            let picture = animated(&trace);
            let rows = moments(&picture, "row");
            assert_eq!(rows.len(), picture.matches("<use").count(), "{}", entry.id);
            assert!(rows.iter().all(|(begins, ends)| begins < ends), "{rows:?}");
            assert!(rows.is_sorted(), "{rows:?}");
            let last = rows.last().expect("it has a row").1;
            assert!((30.0..98.0).contains(&last), "{}: {last}", entry.id);
            let (first, end) = moments(&picture, "steps")[0];
            assert!(0.0 < first && first < end && end <= last, "{}: {first} {end}", entry.id);
            assert!(picture.len() < 2 * told(&trace).len(), "{}: {}", entry.id, picture.len());
        }
    }
}
