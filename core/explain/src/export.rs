//! Exports a run for other tools. [`Format`] lists the available formats for every run, [`sql()`]
//! exports a store's run for PostgreSQL, and [`tla()`] exports a protocol as a TLA+ module.

mod csv;
mod design;
mod diagram;
mod mermaid;
mod plantuml;
mod rust_test;
mod sequence;
mod shiviz;
mod sql;
mod svg;
mod tla;

use alloc::string::String;

use coordinator_engine::trace::Trace;

pub use diagram::{Diagram, Stroke};
pub use sql::{NoSql, sql};
pub use svg::{PAGE_WIDTH, PHONE_WIDTH, svg};
pub use tla::{NoModule, Tla, tla};

/// Replaces a character that would end a line, or that XML forbids, with a space, and makes the
/// others [`visible`].
fn printable(character: char) -> impl Iterator<Item = char> {
    let is_special = matches!(character, '\u{2028}' | '\u{2029}' | '\u{fffe}' | '\u{ffff}');
    visible(if character.is_control() || is_special { ' ' } else { character })
}

/// Replaces a character that changes the direction of text with an escape such as `\u{202e}`.
fn visible(character: char) -> impl Iterator<Item = char> {
    let escape = changes_direction(character).then(|| character.escape_unicode());
    escape.is_none().then_some(character).into_iter().chain(escape.into_iter().flatten())
}

/// Returns whether a character is an embedding, override or isolate, which can reorder the text
/// after it.
const fn changes_direction(character: char) -> bool {
    matches!(character, '\u{202a}'..='\u{202e}' | '\u{2066}'..='\u{2069}')
}

/// The metadata of an export format.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct FormatInfo {
    /// The stable id used on the command line.
    pub id: &'static str,
    /// The label of the export button.
    pub name: &'static str,
    /// The file extension, without the dot.
    pub extension: &'static str,
    /// The media type.
    pub media_type: &'static str,
}

/// Defines the formats, separating metadata from writers so that a page can list formats without
/// linking their code.
macro_rules! formats {
    ($($format:ident: $id:literal, $name:literal, $extension:literal, $media_type:literal, $write:expr;)*) => {
        /// An export format for a run.
        #[derive(Clone, Copy, Debug, PartialEq, Eq)]
        pub enum Format {
            $(#[doc = $name] $format,)*
        }

        impl Format {
            /// All formats, in display order.
            pub const ALL: &[Self] = &[$(Self::$format),*];

            /// Returns the format's metadata.
            pub const fn info(self) -> FormatInfo {
                match self {
                    $(Self::$format => FormatInfo {
                        id: $id,
                        name: $name,
                        extension: $extension,
                        media_type: $media_type,
                    },)*
                }
            }

            /// Exports a run in this format.
            ///
            /// ```
            /// use coordinator_explain::export::Format;
            /// use coordinator_engine::{scenario, simulate::simulate};
            ///
            /// let entry = scenario::entry("2pc-commit").expect("it is in the library");
            /// let text = Format::Mermaid.write(&simulate(&entry.scenario()));
            /// assert!(text.contains("C->>p1: VOTE-REQ"));
            /// ```
            pub fn write(self, trace: &Trace) -> String {
                let write: fn(&Trace) -> String = match self {
                    $(Self::$format => $write,)*
                };
                write(trace)
            }
        }
    };
}

formats! {
    Svg: "svg", "SVG picture", "svg", "image/svg+xml", svg::told;
    Animation: "animation", "Animation (SVG)", "animated.svg", "image/svg+xml", svg::animated;
    Mermaid: "mermaid", "Mermaid sequence diagram", "mmd", "text/plain", mermaid::mermaid;
    PlantUml: "plantuml", "PlantUML sequence diagram", "puml", "text/plain", plantuml::plantuml;
    ShiViz: "shiviz", "ShiViz log with vector clocks", "log", "text/plain", shiviz::shiviz;
    Csv: "csv", "CSV table of the steps", "csv", "text/csv", csv::csv;
    RustTest: "rust-test", "Rust test that asserts the outcome", "rs", "text/plain", rust_test::rust_test;
    Json: "json", "JSON file of the run", "json", "application/json", |trace| trace.scenario.to_json();
}

impl Format {
    /// Returns the format with this id.
    pub fn named(id: &str) -> Option<Self> {
        Self::ALL.iter().copied().find(|format| format.info().id.eq_ignore_ascii_case(id))
    }
}

#[cfg(test)]
mod tests {
    use coordinator_engine::simulate::simulate;

    use super::*;
    use crate::design;

    fn design_run(name: &str) -> Trace {
        let source = alloc::format!(
            "design 1 \"A\"\n# private\nrole A {{ saved n = 0 once \"{name}\" {{ n = 1 }} }} always \"r\": A.n == 0"
        );
        let report = design::check(&source).unwrap();
        simulate(&report.rules[0].counterexample.as_ref().unwrap().run.scenario().unwrap())
    }

    #[test]
    fn no_picture_or_diagram_has_the_source_or_a_link_to_it() {
        let trace = design_run("go");
        for format in Format::ALL {
            let text = format.write(&trace);
            let has_source = text.contains("#/") || text.contains("private");
            assert_eq!(has_source, matches!(format, Format::Json | Format::RustTest), "{format:?}");
        }
    }

    #[test]
    fn no_description_looks_like_a_shiviz_clock() {
        let log = Format::ShiViz.write(&design_run("{eu} stock"));
        assert!(log.contains("{eu}"), "{log}");
        for (number, line) in log.lines().skip(2).enumerate() {
            let is_clock = line.split_once(' ').is_some_and(|(_, rest)| rest.starts_with('{'));
            assert_eq!(is_clock, number % 2 == 1, "{line}");
            assert!(is_clock || line.starts_with("Step "), "{line}");
        }
    }

    #[test]
    fn a_plantuml_title_has_a_letter_or_a_digit() {
        let mut draft = design_run("go").scenario.draft();
        draft.notes.title = "……".into();
        let diagram = Format::PlantUml.write(&simulate(&draft.build().unwrap()));
        assert!(diagram.contains("\ntitle <U+2026>…\n"), "{diagram}");
    }

    #[test]
    fn only_a_scenario_file_keeps_a_direction_override() {
        let source = "design 1 \"A\u{2066}\"\nrole A {\n  saved n = 0\n  once \"go\u{202e}\" { n = 1 }\n}\n\
                      always \"a\u{202e}bc\": A.n == 0\n";
        let report = design::check(source).unwrap();
        let run = report.rules[0].counterexample.as_ref().unwrap().run.scenario().unwrap();
        let trace = simulate(&run);
        for format in Format::ALL {
            let text = format.write(&trace);
            assert_eq!(text.contains(changes_direction), *format == Format::Json, "{format:?}");
        }
        assert!(Format::Csv.write(&trace).contains("\\u{202e}"));
    }
}
