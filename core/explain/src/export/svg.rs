//! Draws a run's sequence diagram as a standalone SVG image.

mod animation;

use alloc::{format, string::String, vec::Vec};

use coordinator_engine::{
    analysis::{consequences, narrate},
    program::{RunKind, SetupExt},
    scenario::{Link, entry_of},
    trace::Trace,
};
use coordinator_protocols::num::bounded;

use super::diagram::{
    Diagram,
    text::{Escaped, put, width, wrapped},
};
use crate::story::Explanation;

/// The width of a figure on a page, in pixels.
pub const PAGE_WIDTH: u16 = 900;
/// The width of a figure on a phone, in pixels.
pub const PHONE_WIDTH: u16 = 320;
/// The height above which a figure leaves out the text of its marks, on a page and on a smaller
/// screen.
const TALL: (i32, i32) = (1_000, 1_400);
/// The widths to try for a picture with a title, until it has the shape of a slide.
const SLIDES: [i32; 3] = [960, 1_280, 1_600];
/// The space to the left and right of the text around the diagram.
const MARGIN: i32 = 8;
/// The line height of that text.
const LINE: i32 = 20;

/// The name, light value and dark value of each colour of the style sheet. They equal those of the
/// site.
const COLOURS: [(&str, &str, &str); 14] = [
    ("surface", "#ffffff", "#1c1f25"),
    ("line", "#dddcd6", "#333842"),
    ("line-strong", "#8b8a83", "#727a87"),
    ("ink", "#1d2025", "#e8eaee"),
    ("ink-soft", "#575b63", "#a9afb9"),
    ("accent", "#2b57c5", "#93b4ff"),
    ("commit", "#1b7348", "#67cf9b"),
    ("commit-soft", "#e2f3e9", "#18352a"),
    ("doubt", "#8a5c00", "#e5b957"),
    ("doubt-soft", "#fbf0d6", "#3b2f14"),
    ("down", "#5f6167", "#9ca1ab"),
    ("down-soft", "#e9e9e7", "#2a2d33"),
    ("violation", "#b3123f", "#ff8fa8"),
    ("violation-soft", "#fde6ec", "#481824"),
];

/// The styles of the parts around the diagram.
const STYLE: &str = ".st-title { font-size: 18px; font-weight: 650; }
.st-text { font-size: 14px; font-weight: 400; }
.st-at { stroke: var(--ink); stroke-width: 1.5; stroke-dasharray: 4 3; }
";

/// Draws a run as a standalone SVG image in rows of `width` pixels, with an optional marker line
/// after `cursor` steps. The width is limited to the range from 320 to 16,384.
///
/// The image follows the viewer's colour scheme, unless its URL ends with `#light` or `#dark`.
///
/// ```
/// use coordinator_explain::export;
/// use coordinator_engine::{scenario, simulate::simulate};
///
/// let entry = scenario::entry("2pc-commit").expect("it is in the library");
/// let picture = export::svg(&simulate(&entry.scenario()), None, export::PAGE_WIDTH);
/// assert!(picture.starts_with("<svg"));
/// assert!(picture.contains("COMMIT"));
/// ```
pub fn svg(trace: &Trace, cursor: Option<u32>, width: u16) -> String {
    let max_height = if width < PAGE_WIDTH { TALL.1 } else { TALL.0 };
    let mut page =
        Page::new(trace, Diagram::wrapped(trace, width.max(PHONE_WIDTH).into(), max_height));
    page.rows(cursor.as_slice());
    page.legend();
    page.finish(cursor)
}

/// Draws a run with its title, outcome and notes.
pub(super) fn told(trace: &Trace) -> String {
    slide(trace, false)
}

/// Like [`told`], but as a looping animation with a caption for each beat.
pub(super) fn animated(trace: &Trace) -> String {
    slide(trace, true)
}

fn slide(trace: &Trace, is_animated: bool) -> String {
    let trace = &trace.clone().with_shop_names();
    let [narrower @ .., widest] = SLIDES;
    let fitting = narrower.into_iter().find_map(|width| {
        let diagram = Diagram::wrapped(trace, width, i32::MAX);
        let rows = bounded::<i32>(diagram.rows().len());
        (rows == 1 || rows <= width * 9 / 16 / diagram.height()).then_some(diagram)
    });
    let mut page =
        Page::new(trace, fitting.unwrap_or_else(|| Diagram::wrapped(trace, widest, i32::MAX)));

    let notes = trace.notes();
    page.heading();
    let rows = if is_animated { Page::animated_rows } else { Page::rows };
    rows(&mut page, &notes.iter().map(|it| it.0).collect::<Vec<_>>());
    page.legend();
    for (cursor, text) in notes {
        page.paragraph("st-text", 14, &format!("Step {cursor}: {text}"));
    }
    page.finish(None)
}

/// An image that is written from top to bottom.
struct Page<'a> {
    trace: &'a Trace,
    diagram: Diagram,
    width: i32,
    /// The lower edge of the content so far.
    y: i32,
    body: String,
}

impl<'a> Page<'a> {
    fn new(trace: &'a Trace, diagram: Diagram) -> Self {
        let width = diagram.names_width() + diagram.rows().next().map_or(0, |row| row.end);
        Self { trace, diagram, width, y: 4, body: String::new() }
    }

    /// Writes the title and outcome of the run.
    fn heading(&mut self) {
        let trace = self.trace;
        let scenario = &trace.scenario;
        let variant = scenario.info().variant_of(&scenario.options).name;
        let protocol = match trace.setup.kind() {
            RunKind::BuiltIn | RunKind::Custom | RunKind::Lab(_) | RunKind::External(_) => variant,
            RunKind::Workflow(plan) => &plan.workflow.definition().name,
            RunKind::Design(scheduled) => scheduled.design.title(),
        };

        let own = &scenario.notes.title;
        let title =
            if own.is_empty() { entry_of(scenario).map_or(protocol, |it| it.title) } else { own };
        self.y += 4;
        // Bold text is as wide as plain text that is 3 px larger.
        self.paragraph("st-title", 21, title);

        let mut summary = Vec::from([variant.into()]);
        summary.extend(consequences::at_end(trace).iter().map(|it| it.label(&trace.setup)));
        let outcome = trace.design_run().map(|_| Explanation::of(trace).outcome);
        summary.push(outcome.unwrap_or_else(|| narrate::end(trace)));
        self.paragraph("st-text", 14, &summary.join(". "));
        self.y += MARGIN;
    }

    /// Breaks a text with a font of `size` pixels into lines that fit the image.
    fn lines(&self, size: i32, text: &str) -> Vec<String> {
        wrapped(text, (self.width - 2 * MARGIN) * 12 / size)
    }

    fn paragraph(&mut self, class: &str, size: i32, text: &str) {
        for line in self.lines(size, text) {
            self.y += LINE.max(size + 4);
            let (y, line) = (self.y - 5, Escaped(&line));
            put!(
                &mut self.body,
                "<text class=\"{class}\" x=\"{MARGIN}\" y=\"{y}\">{line}</text>\n"
            );
        }
    }

    /// Draws the rows, with a marker line at each of the ascending `cursors`.
    fn rows(&mut self, cursors: &[u32]) {
        let (diagram, out) = (&self.diagram, &mut self.body);
        let (left, height, names) = (diagram.names_width(), diagram.height(), diagram.names());
        for row in diagram.rows() {
            let (top, from, wide) = (self.y, row.start, row.len());
            put!(out, "<g transform=\"translate(0 {top})\">\n");
            if from > 0 {
                put!(out, "<text class=\"st-aside\" x=\"{MARGIN}\" y=\"15\">…</text>\n");
            }

            put!(
                out,
                r#"{names}<svg x="{left}" width="{wide}" height="{height}" viewBox="{from} 0 {wide} {height}">"#
            );

            let mut free = from;
            for cursor in cursors.iter().filter(|it| row.contains(&diagram.x(**it))) {
                let (x, label) = (diagram.x(*cursor) + 1, format!("step {cursor}"));
                put!(out, r#"<path class="st-at" d="M{x} 24V{}"/>"#, height - 14);
                let start = (x - width(&label) / 2).clamp(from, row.end - width(&label));
                if start >= free {
                    put!(out, r#"<text x="{start}" y="{}">{label}</text>"#, height - 3);
                    free = start + width(&label) + MARGIN;
                }
            }

            put!(out, "\n{}</svg></g>\n", diagram.svg(&row));
            self.y += height;
        }
    }

    fn legend(&mut self) {
        let (legend, height) = self.diagram.own_legend(self.width);
        put!(&mut self.body, "<g transform=\"translate(0 {})\">\n{legend}</g>\n", self.y);
        self.y += height;
    }

    /// Returns the image. Its description ends with a link to the run that can be appended to any
    /// playground URL, unless that link would reveal a user's source.
    fn finish(self, cursor: Option<u32>) -> String {
        let Self { trace, width, body, .. } = self;
        let (scenario, height) = (&trace.scenario, self.y + MARGIN);
        let name = Escaped(scenario.info().variant_of(&scenario.options).name);
        let title = Escaped(&scenario.notes.title);
        let colon = if title.0.is_empty() { "" } else { ": " };

        let mut description = narrate::end(trace);
        if !scenario.protocol.is_custom() && !scenario.capabilities().reveals_source() {
            description.extend([" ", &Link { cursor, ..Link::new(scenario.clone()) }.address()]);
        }

        let (description, style) = (Escaped(&description), Diagram::STYLE);
        let light = COLOURS.map(|(name, light, _)| format!("--{name}:{light};")).concat();
        let dark = COLOURS.map(|(name, _, dark)| format!("--{name}:{dark};")).concat();
        format!(
            r#"<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 {width} {height}" width="{width}" height="{height}" role="img">
<title>{title}{colon}{name}, a sequence diagram</title>
<desc>{description}</desc>
<style>.st, #light:target ~ .st {{ {light} }}
@media (prefers-color-scheme: dark) {{ .st {{ {dark} }} }}
#dark:target ~ .st {{ {dark} }}
{style}{STYLE}</style>
<g id="light"/><g id="dark"/><g class="st"><rect class="st-paper" width="{width}" height="{height}"/>
{body}</g></svg>
"#
        )
    }
}

#[cfg(test)]
mod tests;
