//! The texts of a picture: what stands around the diagram, and how much room words take.

use alloc::{format, string::String, vec, vec::Vec};
use core::fmt::{self, Display, Formatter, Write as _};

use super::{Drawing, GAP, TEXT_LINE};
use crate::{
    analysis::narrate,
    scenario::{Link, entry_of},
    trace::Trace,
};

/// The lines above the diagram and below it: what the run is called and how it ends; its notes.
pub(super) fn around(
    trace: &Trace,
    notes: &[(u32, &str)],
    width: u32,
) -> (Vec<String>, Vec<String>) {
    let scenario = &trace.scenario;
    let protocol = scenario.info().variant_of(&scenario.options).name;
    let own = &scenario.notes.title;
    let entry = entry_of(scenario).map(|it| it.title);
    let title = if own.is_empty() { entry.unwrap_or(protocol) } else { own };
    let mut above = vec![title.into()];
    above.extend(wrapped(&format!("{protocol}. {}", narrate::end(trace)), width));
    let notes = notes.iter().map(|(cursor, text)| format!("Step {cursor}: {text}"));
    (above, notes.flat_map(|note| wrapped(&note, width)).collect())
}

/// A text in lines that fit a picture.
fn wrapped(text: &str, picture: u32) -> Vec<String> {
    // Letters are larger here than in labels.
    let most = picture.saturating_sub(40) * 4 / 5;
    let mut lines = vec![String::new()];
    for word in text.split_whitespace() {
        let line = lines.last_mut().filter(|it| it.is_empty() || width(it) + width(word) <= most);
        match line {
            Some(line) if line.is_empty() => line.push_str(word),
            Some(line) => {
                line.push(' ');
                line.push_str(word);
            }
            None => lines.push(word.into()),
        }
    }
    lines
}

impl Drawing<'_> {
    /// Lines of text from a base line on, the first of them with an attribute.
    pub(super) fn lines(&mut self, top: u32, lines: &[String], first: &str) {
        for (nth, line) in (0..).zip(lines) {
            let y = top + nth * TEXT_LINE;
            let with = if nth == 0 { first } else { "" };
            self.put(format_args!("<text{with} x=\"16\" y=\"{y}\">{}</text>", Escaped(line)));
        }
    }

    /// What a screen reader says of the picture, and the way back to its run: behind the address of any playground.
    pub(super) fn head(&mut self, cursor: Option<u32>) {
        let trace = self.trace;
        let scenario = &trace.scenario;
        let name = Escaped(scenario.info().variant_of(&scenario.options).name);
        let title = Escaped(&scenario.notes.title);
        let colon = if title.0.is_empty() { "" } else { ": " };
        self.put(format_args!("<title>{title}{colon}{name}, a space-time diagram</title>"));
        let link = Link { cursor, ..Link::new(scenario.clone()) }.address();
        let end = narrate::end(trace);
        self.put(format_args!("<desc>{} {}</desc>", Escaped(&end), Escaped(&link)));
    }
}

/// A text between two tags.
pub(super) struct Escaped<'a>(pub(super) &'a str);

impl Display for Escaped<'_> {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        self.0.chars().try_for_each(|char| match char {
            '&' => f.write_str("&amp;"),
            '<' => f.write_str("&lt;"),
            '>' => f.write_str("&gt;"),
            char => f.write_char(crate::export::printable(char)),
        })
    }
}

/// As wide as words are drawn, and the gap behind them.
pub(super) fn width(words: &str) -> u32 {
    words.chars().map(tenths).sum::<u32>().div_ceil(10) + GAP
}

/// About as wide as a character of a label is in the usual fonts, in tenths, so that none looks stretched.
const fn tenths(char: char) -> u32 {
    match char {
        'i' | 'j' | 'l' | 'I' | '.' | ',' | ':' | ';' | '\'' | '|' | ' ' => 27,
        'f' | 'r' | 't' | '-' | '(' | ')' | '/' => 36,
        'm' | 'w' | 'M' | 'W' | '✓' | '✗' | '✕' | '↻' => 82,
        'A'..='Z' => 66,
        _ => 54,
    }
}
