//! Draws a run as an SVG sequence diagram, with one lane per process and time running from left to right.

mod animation;
mod labels;
mod legend;
mod rows;
mod spans;
mod texts;

use alloc::{format, string::String, vec, vec::Vec};
use core::fmt::{Arguments, Write};

use labels::Side;
use rows::Rows;
use texts::{Escaped, width};

use crate::{
    analysis::{
        consequences::{self, Consequence},
        narrate,
    },
    event::Event,
    protocol::{Decision, ProcessId},
    trace::{Fate, MessageView, Trace},
};

/// The horizontal distance between steps. Spacing is chosen for legibility, not by ticks.
const STEP: u32 = 24;
/// The distances between lanes to try, until every label has room.
const PITCHES: [u32; 5] = [56, 68, 84, 104, 140];
const LEFT: u32 = 70;
const TOP: u32 = 50;
/// The baseline of the labels of cuts and marked steps.
const AT_LINE: u32 = 12;
/// The top of the band that marks a cut.
const CUT_TOP: u32 = 16;
/// The height of a label.
const LINE: u32 = 14;
/// The space after a label.
const GAP: u32 = 6;
/// The length of an arrowhead.
const HEAD: u32 = 9;
/// How far before its receiver's lane a lost message ends.
const SHORT: u32 = 15;
/// The left edge of the first row.
const START: u32 = LEFT - 8;
/// The space to the left and right of the text around the diagram.
const MARGIN: u32 = 8;
/// The line height of that text.
const TEXT_LINE: u32 = 18;

const STYLE: &str = "text{font:12px system-ui,sans-serif;fill:#1c2430}\
.lane{stroke:#9aa5b1;stroke-width:1.5}.down{stroke:#9aa5b1;stroke-width:1.5;stroke-dasharray:2 5}\
.message{stroke:#2456a6;stroke-width:1.3;fill:none;marker-end:url(#head)}\
.lost{stroke:#a33;stroke-width:1.3;stroke-dasharray:5 3}\
.forced{fill:#1c2430}.lazy{fill:#fff;stroke:#1c2430}.name{font-weight:600}\
.cut{fill:#a33;fill-opacity:.07;stroke:#a33;stroke-dasharray:2 4}\
.doubt{fill:#b7791f;fill-opacity:.28}.blocked{fill:#8a5a00;fill-opacity:.75}\
.title{font-size:16px;font-weight:600}.at{stroke:#c2410c;stroke-width:1.5;stroke-dasharray:4 3}.at-step{fill:#c2410c;font-weight:600}\
.sent{fill:#2456a6}.violation{fill:#a33;font-weight:700}.aside{fill:#52606d}.rule{stroke:#d9dee4}\
.label{stroke-linejoin:round;paint-order:stroke;stroke:#fff;stroke-width:3px}";

/// Draws a run as a standalone SVG image.
///
/// ```
/// use coordinator_core::{export, scenario, simulate::simulate};
///
/// let entry = scenario::entry("2pc-commit").expect("it is in the library");
/// let picture = export::svg(&simulate(&entry.scenario()));
/// assert!(picture.starts_with("<svg"));
/// assert!(picture.contains("COMMIT"));
/// ```
pub fn svg(trace: &Trace) -> String {
    draw(trace, None, Form::Figure)
}

/// Draws a run with a marker line after `cursor` steps.
pub fn svg_at(trace: &Trace, cursor: u32) -> String {
    draw(trace, Some(cursor), Form::Figure)
}

/// Draws a run in narrow rows for a phone, with an optional marker line after `cursor` steps.
pub fn svg_narrow(trace: &Trace, cursor: Option<u32>) -> String {
    draw(trace, cursor, Form::Narrow)
}

/// Draws a run with its title, outcome and notes.
pub(super) fn told(trace: &Trace) -> String {
    draw(trace, None, Form::Told)
}

/// Draws a run as a looping animation, with its title, outcome and notes.
pub(super) fn animated(trace: &Trace) -> String {
    draw(trace, None, Form::Animated)
}

/// The presentation of a diagram.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Form {
    /// A bare figure for use within a text.
    Figure,
    /// A bare figure for a phone.
    Narrow,
    /// A figure with the run's title, outcome and notes.
    Told,
    /// Like `Told`, but animated and with a caption for the current step.
    Animated,
}

fn draw(trace: &Trace, cursor: Option<u32>, form: Form) -> String {
    let told = matches!(form, Form::Told | Form::Animated);
    let notes = if told { trace.notes() } else { vec![] };
    let cursors: Vec<u32> = cursor.into_iter().chain(notes.iter().map(|it| it.0)).collect();
    let consequences = consequences::at_end(trace);
    let rows = Rows::new(trace, form);
    let attempt = |pitch| Drawing::new(trace, rows, pitch, &cursors, &consequences);
    let [tighter @ .., widest] = PITCHES;
    let complete = tighter.into_iter().map(attempt).find(|it| !it.is_crowded);
    let mut drawing = complete.unwrap_or_else(|| attempt(widest));
    let strip = core::mem::take(&mut drawing.text);

    let mut y = if told { drawing.heading(&consequences) } else { 0 };
    y = if form == Form::Animated { drawing.animate(y) } else { drawing.draw_rows(y) };
    y = drawing.legend(y, &strip);
    for (cursor, text) in notes {
        y = drawing.paragraph(y, &format!("Step {cursor}: {text}"));
    }
    let body = core::mem::take(&mut drawing.text);
    let (width, height) = (rows.picture_width(), y + MARGIN);
    drawing.put(format_args!(
        "<svg xmlns=\"http://www.w3.org/2000/svg\" viewBox=\"0 0 {width} {height}\" \
         width=\"{width}\" height=\"{height}\" role=\"img\">"
    ));
    drawing.head(cursor);
    drawing.put(format_args!("<style>{STYLE}</style>"));
    drawing.put(format_args!(
        "<defs><marker id=\"head\" viewBox=\"0 0 8 8\" refX=\"7\" refY=\"4\" markerWidth=\"7\" \
         markerHeight=\"7\" orient=\"auto\"><path d=\"M0 0 8 4 0 8z\" fill=\"#2456a6\"/></marker>\n\
         <g id=\"run\">\n{strip}</g></defs><rect width=\"100%\" height=\"100%\" fill=\"#fff\"/>\n\
         {body}</svg>"
    ));
    drawing.text
}

struct Drawing<'a> {
    trace: &'a Trace,
    rows: Rows,
    /// The distance between lanes.
    pitch: u32,
    text: String,
    /// The markup of the labels, which are drawn last so that no line crosses them.
    labels: String,
    /// The left edge, right edge and baseline of each occupied box, bucketed by horizontal position.
    taken: Vec<Vec<(u32, u32, u32)>>,
    /// Whether a label was omitted for lack of room.
    is_crowded: bool,
}

impl<'a> Drawing<'a> {
    /// Draws the run as one long strip, of which each row shows a part.
    fn new(
        trace: &'a Trace,
        rows: Rows,
        pitch: u32,
        cursors: &[u32],
        consequences: &[Consequence],
    ) -> Self {
        let (text, labels) = (String::new(), String::new());
        let mut this = Self { trace, rows, pitch, text, labels, taken: vec![], is_crowded: false };
        for cursor in cursors {
            this.line_at(*cursor);
        }
        this.cuts();
        this.lanes();
        this.reserve_ends();
        let background = core::mem::take(&mut this.text);
        // Marks choose their label positions first, but are drawn over the arrows.
        this.marks();
        for it in consequences {
            this.label_lane(it.process, trace.len(), Side::Below, " violation", &it.text);
        }
        let marks = core::mem::replace(&mut this.text, background);
        this.spans();
        this.messages();
        this.text += &marks;
        this.text += &this.labels;
        this
    }

    fn lane(&self, id: ProcessId) -> u32 {
        TOP + u32::from(id.0) * self.pitch
    }

    /// Draws a line between the last step that has happened and the next.
    fn line_at(&mut self, cursor: u32) {
        let (x, height) = (column(cursor.min(self.trace.len())) + STEP / 2, self.height());
        self.put(format_args!("<path class=\"at\" d=\"M{x} {CUT_TOP}V{height}\"/>"));
        self.try_label(x, (x - STEP, AT_LINE), " at-step", &format!("step {cursor}"));
    }

    fn put(&mut self, what: Arguments<'_>) {
        // Writing to a string cannot fail.
        let _ = writeln!(self.text, "{what}");
    }

    /// Draws a band across all lanes for each cut, labelled with its sides if there is room.
    fn cuts(&mut self) {
        let trace = self.trace;
        for cut in trace.cuts() {
            let (x, end) = (column(cut.since), column(cut.until.unwrap_or(trace.len() + 1)));
            let words = narrate::cut(&trace.setup, &cut);
            self.put(format_args!(
                "<rect class=\"cut\" x=\"{x}\" y=\"{CUT_TOP}\" width=\"{}\" height=\"{}\">\
                 <title>{}</title></rect>",
                (end - x).max(2),
                self.height() - CUT_TOP - 4,
                Escaped(&words),
            ));
            self.try_label(x, (x, AT_LINE), "", &words);
        }
    }

    /// Draws one lane per process, dashed while the process is down.
    fn lanes(&mut self) {
        let mut turns: Vec<Vec<u32>> = vec![vec![0]; self.trace.setup.processes.len()];
        for step in 0..self.trace.len() {
            for event in self.trace.events_of(step) {
                if let Event::Crashed { process, .. } | Event::Recovered { process } = event {
                    turns[process.index()].push(step + 1);
                }
            }
        }
        let trace = self.trace;
        for (id, turns) in trace.setup.ids().zip(&turns) {
            let y = self.lane(id);
            for (place, from) in turns.iter().enumerate() {
                let to = turns.get(place + 1).copied().unwrap_or(trace.len() + 1);
                let class = if place % 2 == 0 { "lane" } else { "down" };
                let (from, to) = (column(*from), column(to));
                self.put(format_args!(
                    "<line class=\"{class}\" x1=\"{from}\" y1=\"{y}\" x2=\"{to}\" y2=\"{y}\"/>"
                ));
            }
        }
    }

    /// Returns the start and end of a message's arrow.
    fn arrow(&self, message: &MessageView) -> [(u32, u32); 2] {
        let (x1, y1, y2) =
            (column(message.sent_in + 1), self.lane(message.from), self.lane(message.to));
        let x2 = column(message.fate.step().unwrap_or_else(|| self.trace.len()) + 1);
        if !matches!(message.fate, Fate::Lost(..)) {
            return [(x1, y1), (x2, y2)];
        }
        // The arrow stops just short of its receiver. If it ended halfway, it could seem to reach another process.
        let y = if y1 < y2 { y2 - SHORT } else { y2 + SHORT };
        let distance = y.abs_diff(y1);
        [(x1, y1), (x1 + (x2 - x1) * (100 * distance / y2.abs_diff(y1).max(distance)) / 100, y)]
    }

    /// Keeps labels off arrowheads and the crosses of lost messages.
    fn reserve_ends(&mut self) {
        for message in &self.trace.messages {
            let [_, (x, y)] = self.arrow(message);
            self.take(x - HEAD, x + 5, y + 4);
        }
    }

    fn messages(&mut self) {
        for message in &self.trace.messages {
            let ends @ [(x1, y1), (x2, y2)] = self.arrow(message);
            let (class, cross) = match message.fate {
                Fate::Lost(..) => ("lost", "m-4-4 8 8m0-8-8 8"),
                _ => ("message", ""),
            };
            self.put(format_args!("<path class=\"{class}\" d=\"M{x1} {y1} {x2} {y2}{cross}\"/>"));
            self.label_arrow(ends, &message.name);
        }
    }

    fn marks(&mut self) {
        let trace = self.trace;
        for step in 0..trace.len() {
            for event in trace.events_of(step) {
                match event {
                    Event::Wrote { process, name, forced, .. } => {
                        self.record(*process, step, name, *forced);
                    }
                    Event::Crashed { process, .. } => self.word(*process, step, "✕ crash"),
                    Event::Recovered { process } => self.word(*process, step, "↻ recover"),
                    Event::TimedOut { process, timer } => {
                        self.word(*process, step, trace.scenario.info().timer_mark(timer.kind));
                    }
                    Event::Fault { process, fault } => {
                        if let Some(mark) = fault.kind().info().mark {
                            self.label_lane(*process, step, Side::Above, "", mark);
                        }
                    }
                    Event::Changed { process, .. } => {
                        if let Some(decision) = event.new_decision() {
                            let mark = match decision {
                                Decision::Commit => '✓',
                                Decision::Abort => '✗',
                            };
                            let word = trace.scenario.info().past_tense(decision);
                            self.word(*process, step, &format!("{mark} {word}"));
                        }
                    }
                    _ => {}
                }
            }
        }
    }

    fn record(&mut self, process: ProcessId, step: u32, name: &str, forced: bool) {
        let (x, y) = (column(step + 1), self.lane(process));
        let class = if forced { "forced" } else { "lazy" };
        self.put(format_args!(
            "<rect class=\"{class}\" x=\"{}\" y=\"{}\" width=\"8\" height=\"8\"/>",
            x - 4,
            y - 4,
        ));
        self.take(x - 5, x + 5, y + 4);
        self.label_lane(
            process,
            step,
            Side::Above,
            "",
            &format!("log: {}", self.trace.setup.record_label(name)),
        );
    }

    fn word(&mut self, process: ProcessId, step: u32, word: &str) {
        self.label_lane(process, step, Side::Below, "", word);
    }
}

fn column(cursor: u32) -> u32 {
    LEFT + cursor * STEP
}

#[cfg(test)]
mod tests;
