//! Generates the figures of Learn pages, one file per distinct run.

use std::collections::BTreeMap;

use coordinator_core::{analysis::narrate, export, scenario::entry_of, trace::Trace};

use crate::body::escaped;

/// The maximum number of steps in a text description. Longer runs are truncated.
const MAX_STEPS: u32 = 80;

/// The maximum height of a narrow figure, about two phone screens. Taller ones use the wide layout and scroll sideways.
const MOST_HEIGHT: u32 = 2_000;

/// Pictures by their file names.
#[derive(Debug, Default)]
pub(crate) struct Figures(BTreeMap<String, String>);

impl Figures {
    /// Adds a figure and returns its HTML, with page-relative URLs. Includes a narrow version for phones unless it is
    /// too tall. `at` is the step after which a cursor line is drawn.
    pub(crate) fn add(&mut self, trace: &Trace, at: Option<u32>) -> String {
        let run = match entry_of(&trace.scenario) {
            Some(entry) => entry.id.to_owned(),
            None => format!("run-{:08x}-{}", trace.digest(), trace.len()),
        };
        let name = at.map_or_else(|| run.clone(), |at| format!("{run}-at-{at}"));
        let svg = at.map_or_else(|| export::svg(trace), |at| export::svg_at(trace, at));
        let (width, height) = size(&svg);
        let narrow = export::svg_narrow(trace, at);
        let source = match size(&narrow) {
            (_, height) if height > MOST_HEIGHT => String::new(),
            (width, height) => {
                self.0.insert(format!("{name}-narrow.svg"), narrow);
                format!(
                    r#"<source media="(max-width: 640px)" srcset="../figures/{name}-narrow.svg" width="{width}" height="{height}">"#
                )
            }
        };
        let alt = escaped(&format!(
            "Sequence diagram of {}. A text description follows.",
            trace.scenario.info().name
        ));
        let tag = format!(
            r#"<picture>{source}<img src="../figures/{name}.svg" width="{width}" height="{height}" style="--wide:{width}px" loading="lazy" alt="{alt}"></picture>"#
        );
        self.0.insert(format!("{name}.svg"), svg);
        tag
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
    use coordinator_core::{scenario::entry, simulate::simulate};

    use super::*;

    #[test]
    fn a_phone_has_narrow_rows_unless_there_are_many() {
        let mut figures = Figures::default();
        let mut add = |id| {
            let run = entry(id).expect("it is in the library").scenario();
            figures.add(&simulate(&run), None)
        };
        assert!(add("2pc-coordinator-crash").contains("2pc-coordinator-crash-narrow.svg"));
        assert!(!add("paxos-commit-majority-down").contains("<source"));
        assert_eq!(figures.files().len(), 3);
    }
}
