//! Links. An input that starts with `#` is repaired and parsed, without that character.
//!
//! Any other input is the payload of a code, and gets a correct checksum. Text between two separators is compressed,
//! as a program is, so that mutations reach the program's parser.

use std::hint::black_box;

use base64::{Engine, engine::general_purpose::URL_SAFE_NO_PAD};
use coordinator_engine::{
    program::{Program, StoredWorkload},
    scenario::{FIRST, Link},
};
use coordinator_input::{is_link, repair_link};
use miniz_oxide::deflate::compress_to_vec;

use super::{SEPARATOR, split_once};
use crate::{CRC, Target, checks, samples};

pub(crate) const TARGET: Target = Target {
    name: "links",
    run,
    seeds,
    sources: &[
        "core/engine/src/scenario/link.rs",
        "core/engine/src/program/wire",
        "core/engine/src/registry.rs",
        "input/src/link.rs",
        "input/src/link",
    ],
};

/// The compression level that links use.
const COMPRESSION: u8 = 10;

fn run(input: &[u8]) -> bool {
    let text = match input {
        [b'#', text @ ..] => String::from_utf8_lossy(text).into_owned(),
        payload => code(payload),
    };
    black_box(is_link(&text));
    let repaired = repair_link(&text);
    assert!(repaired.len() <= text.len(), "{repaired}");

    let Some(link) = checks::accepted(Link::parse(&repaired)) else { return false };
    if let Ok(unrepaired) = Link::parse(&text)
        && text.matches('#').count() <= 1
        && !text.contains('%')
    {
        assert_eq!(unrepaired.scenario, link.scenario, "{repaired}");
    }
    let mail = format!("> _<{}>_.", link.code().replace('_', "\\_").replace('A', "\n> A"));
    assert_eq!(repair_link(&mail), link.code());
    assert_eq!(Link::parse(&link.code()).as_ref(), Ok(&link));
    checks::save_and_play(&link.scenario);
    true
}

fn code(input: &[u8]) -> String {
    let compressed = split_once(input, SEPARATOR).and_then(|(before, rest)| {
        let (program, after) = split_once(rest, SEPARATOR)?;
        Some([before, &compress(program), after].concat())
    });
    let payload = compressed.as_deref().unwrap_or(input);
    let checksum = CRC.checksum(payload).to_le_bytes();
    format!("1{}", URL_SAFE_NO_PAD.encode([&checksum, payload].concat()))
}

/// Returns a program's text as a payload stores it.
fn compress(program: &[u8]) -> Vec<u8> {
    postcard::to_vec(&compress_to_vec(program, COMPRESSION)).expect("bytes serialise")
}

/// Returns the input from which [`code`] builds this link.
fn input(link: &Link) -> Vec<u8> {
    let bytes = URL_SAFE_NO_PAD.decode(&link.code()[1..]).expect("a code is base64url");
    let payload = &bytes[size_of::<u32>()..];
    let workload = link.scenario.workload.as_ref().map(StoredWorkload::text);
    let program = link.scenario.program.as_ref().map(Program::text).or(workload);
    let Some(program) = program.map(str::as_bytes) else { return payload.to_vec() };
    let (before, after) = split_once(payload, &compress(program)).expect("it has the program");
    [before, program, after].join(SEPARATOR)
}

fn seeds() -> Vec<Vec<u8>> {
    let frozen = samples::files("tests/stored_data/links/v1.txt", "txt").concat();
    let frozen = frozen.split_whitespace().filter_map(|code| Link::parse(code).ok());
    let links = samples::scenarios().into_iter().map(Link::new).chain(frozen);
    let first = Link::new(FIRST.scenario());
    let texts = [
        format!("#https://example.org/{first}@3/1"),
        format!("#{}", first.code()),
        format!("#> [a](a.html%23%2Fplay%2F\n> {}_?utm_id=1&amp;gclid=2).", first.code()),
    ];
    links.map(|link| input(&link)).chain(texts.map(Vec::from)).collect()
}
