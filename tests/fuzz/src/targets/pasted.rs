//! Any text, of which the kind is detected and which is then cleaned.

use std::hint::black_box;

use coordinator_design::PATTERNS;
use coordinator_input::{Kind, clean, inside_fence, is_not_data, is_typescript};
use serde_json::Value;

use crate::{Target, samples};

pub(crate) const TARGET: Target = Target { name: "pasted", run, seeds, sources: &["input/src"] };

fn run(input: &[u8]) -> bool {
    let text = &*String::from_utf8_lossy(input);
    let kind = Kind::of("", text);
    black_box((is_not_data(text), is_typescript("", text)));
    assert_eq!(clean(text, kind, |_| true), text);

    let cleaned = clean(text, kind, |_| false);
    let line_ends = |text: &str| text.matches(['\n', '\r']).collect::<String>();
    assert_eq!(line_ends(&cleaned), line_ends(text));

    // Only a fence and the prose around it may be lost.
    let visible = |line: &str| {
        let is_invisible =
            |letter: char| letter.is_whitespace() || "\u{200b}\u{2060}\u{feff}".contains(letter);
        line.replace(is_invisible, "")
    };
    let kept = inside_fence(text).map_or(text, |inside| &text[inside]);
    assert_eq!(visible(&cleaned), visible(kept));

    // The strings of valid JSON are found without help from a reader.
    if kind.language().is_none() && serde_json::from_str::<Value>(text).is_ok() {
        assert_eq!(cleaned, text);
    }
    kind != Kind::Unknown
}

/// Returns a few texts of each kind, as they are and as a web page would mangle them.
fn seeds() -> Vec<Vec<u8>> {
    let scenarios = samples::scenarios().into_iter().step_by(16);
    let mut texts: Vec<_> = scenarios.flat_map(|run| [run.to_text(), run.to_json()]).collect();
    texts.extend(PATTERNS.iter().take(2).map(|pattern| pattern.bugs[0].source.into()));
    texts.extend(coordinator_saga::TEMPLATES.iter().map(|template| template.source.into()));
    texts
        .extend(["py", "mjs"].into_iter().flat_map(|end| samples::files("xtask/bench/sagas", end)));

    let mangled = |text: &String| format!("```\n\u{200b}{}\n```", text.replace(' ', "\u{a0}"));
    texts.iter().flat_map(|text| [mangled(text), text.clone()]).map(Vec::from).collect()
}
