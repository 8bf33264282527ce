//! Generates the figures of Learn pages, one file per distinct run.

use std::collections::BTreeMap;

use coordinator_core::{analysis::narrate, export, scenario::entry_of, trace::Trace};

use crate::body::escaped;

/// The longest run that is told in words; of a longer one, its beginning is.
const MAX_STEPS: u32 = 80;

/// The highest picture in narrow rows, about two phone screens. What is higher scrolls to the side, in rows that are wide.
const MOST_HEIGHT: u32 = 2_000;

/// Pictures by their file names.
#[derive(Debug, Default)]
pub(crate) struct Figures(BTreeMap<String, String>);

impl Figures {
    /// The picture of a run as a tag, from the folder of a page on, with one in narrow rows for phones unless that is too
    /// high; `at` is the number of steps after which it has a line.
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

    /// Each file and what it holds.
    pub(crate) fn files(self) -> BTreeMap<String, String> {
        self.0
    }
}

/// The width and the height that a picture says of itself.
fn size(svg: &str) -> (u32, u32) {
    let number = |attribute: &str| {
        let (_, rest) = svg.split_once(attribute)?;
        rest.split('"').next()?.parse().ok()
    };
    let known = number(" width=\"").zip(number(" height=\""));
    known.expect("every picture says its size")
}

/// A run in words, a sentence a step, and how it ends.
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
