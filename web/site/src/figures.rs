//! Generates the figures of Learn pages, one file per distinct run.

use std::collections::BTreeMap;

use coordinator_engine::{analysis::narrate, scenario::entry_of, trace::Trace};
use coordinator_explain::export;

use crate::body::escaped;

/// The maximum number of steps in a text description. Longer runs are truncated.
const MAX_STEPS: u32 = 80;

/// The maximum height of a narrow figure, about two phone screens. Taller ones use a wider layout
/// and scroll sideways.
const MOST_HEIGHT: u32 = 2_000;
/// The width of a figure on a tablet.
const MEDIUM: u16 = 590;

/// Pictures by their file names.
#[derive(Debug, Default)]
pub(crate) struct Figures(BTreeMap<String, String>);

impl Figures {
    /// Adds a figure and returns its HTML, with page-relative URLs. Includes versions for phones
    /// and tablets unless they are too tall. `at` is the step after which a cursor line is drawn.
    pub(crate) fn add(&mut self, trace: &Trace, at: Option<u32>) -> String {
        let run = match entry_of(&trace.scenario) {
            Some(entry) => entry.id.to_owned(),
            None => format!("run-{:08x}-{}", trace.digest(), trace.len()),
        };
        let name = at.map_or_else(|| run.clone(), |at| format!("{run}-at-{at}"));

        let trace = &trace.clone().with_shop_names();
        let mut save = |suffix: &str, svg: String| {
            let (width, height) = size(&svg);
            self.0.insert(format!("{name}{suffix}.svg"), svg);
            (
                format!("../figures/{name}{suffix}.svg"),
                format!(r#"width="{width}" height="{height}""#),
            )
        };
        let (url, dimensions) = save("", export::svg(trace, at, export::PAGE_WIDTH));

        let smaller = [
            ("-narrow", 640, export::svg(trace, at, export::PHONE_WIDTH)),
            ("-medium", 960, export::svg(trace, at, MEDIUM)),
        ];
        let smaller = smaller.into_iter().filter(|(.., svg)| size(svg).1 <= MOST_HEIGHT);
        let smaller: Vec<_> =
            smaller.map(|(suffix, screen, svg)| (screen, save(suffix, svg))).collect();

        let alt = escaped(&format!(
            "Sequence diagram of {}. A text description follows.",
            trace.scenario.info().name
        ));

        // Not every browser passes the page's colour scheme on to an image, so the style sheet
        // picks one of two.
        let themed = |theme| {
            let sources = smaller.iter().map(|(screen, (url, dimensions))| {
                format!(r#"<source media="(max-width: {screen}px)" srcset="{url}#{theme}" {dimensions}>"#)
            });
            let sources = sources.collect::<Vec<_>>().concat();
            format!(
                r#"<picture class="in-{theme}">{sources}<img src="{url}#{theme}" {dimensions} loading="lazy" alt="{alt}"></picture>"#
            )
        };
        ["light", "dark"].map(themed).concat()
    }

    /// Returns the contents of each file, by name.
    pub(crate) fn files(self) -> BTreeMap<String, String> {
        self.0
    }
}

/// Returns the declared width and height of an SVG.
fn size(svg: &str) -> (u32, u32) {
    let number = |attribute: &str| {
        let (_, rest) = svg.split_once(attribute)?;
        rest.split('"').next()?.parse().ok()
    };
    let known = number(" width=\"").zip(number(" height=\""));
    known.expect("every picture says its size")
}

/// Describes a run with one sentence per step, followed by its outcome.
pub(crate) fn words(trace: &Trace) -> Vec<String> {
    let told = trace.len().min(MAX_STEPS);
    let mut words: Vec<String> = (0..told).map(|step| narrate::step(trace, step)).collect();
    words.push(match trace.len() - told {
        0 => narrate::end(trace),
        more => format!("… and {more} more steps."),
    });
    words
}

#[cfg(test)]
mod tests {
    use coordinator_engine::{scenario::entry, simulate::simulate};

    use super::*;

    #[test]
    fn a_phone_has_narrow_rows_unless_there_are_many() {
        let mut figures = Figures::default();
        let mut add = |id| {
            let run = entry(id).expect("it is in the library").scenario();
            figures.add(&simulate(&run), None)
        };
        assert!(add("2pc-coordinator-crash").contains("2pc-coordinator-crash-narrow.svg"));
        assert!(!add("paxos-commit-majority-down").contains("-narrow.svg"));
        assert!(figures.files()["2pc-coordinator-crash-medium.svg"].contains(">Inventory<"));
    }
}
