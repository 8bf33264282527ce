//! Damages valid files at random. Set `SAGA_FUZZ` to try more of them.

use coordinator_saga::{Assumptions, SarifLog, Settings, TEMPLATES, review, workflow::Bounds};

use crate::{Random, seata_errors::DIAGRAM};

const PIECES: &[&str] = &[
    "{",
    "}",
    "[",
    "]",
    "\"",
    "'",
    ":",
    ",",
    "\n",
    "\t",
    "\\",
    "\\ud83d",
    "é",
    "&a ",
    "*a",
    "<<: ",
    "!Sub ",
    "|\n",
    ">-",
    "---\n",
    "/*",
    "//",
    "${",
    "#",
    "null",
    "99999999999999999999",
    "(",
    ")",
    "!",
    "&&",
    " or ",
    "==",
    "#root.",
    "\"Loop\": {\"Collection\": \"x\", \"Parallel\": 1},",
    "\"IsAsync\": true,",
    "\"IsForUpdate\": true,",
    "\"IsPersist\": false,",
];

fn damage(source: &str, random: &mut Random) -> Vec<u8> {
    let mut lines: Vec<String> = source.lines().map(String::from).collect();
    let words: Vec<&str> =
        source.split(|it: char| !it.is_alphanumeric()).filter(|it| it.len() > 1).collect();
    for _ in 0..=random.below(2) {
        let (index, other) = (random.below(lines.len()), random.pick(&lines));
        let line = &mut lines[index];
        let offset = line.floor_char_boundary(random.below(line.len() + 1));
        match random.below(7) {
            0 => line.insert_str(offset, random.pick(PIECES)),
            1 => line.push_str(random.pick(PIECES)),
            2 => line.truncate(offset),
            3 => line.clear(),
            4 => *line = other,
            _ => {
                let own: Vec<&str> =
                    words.iter().copied().filter(|it| line.contains(it)).chain(["x"]).collect();
                *line = line.replace(random.pick(&own), random.pick(&words));
            }
        }
    }
    let mut bytes = lines.join("\n").into_bytes();
    if random.below(20) == 0 {
        bytes.insert(random.below(bytes.len()), random.pick(&[0, 0x1B, 0x80, 0xFF]));
    }
    bytes
}

#[test]
fn no_file_causes_a_panic_or_a_control_character_in_an_error() {
    let cases = std::env::var("SAGA_FUZZ").map_or(2_000, |it| it.parse().unwrap());
    let saved = "version: 1\nmachines:\n  Transfer:\n    Deposit: { role: pivot }\n";
    let sources: Vec<&str> = TEMPLATES.iter().map(|it| it.source).chain([DIAGRAM, saved]).collect();
    let (mut random, mut searched) = (Random(2), 0);
    for _ in 0..cases {
        let bytes = damage(random.pick(&sources), &mut random);
        let attempt = std::panic::catch_unwind(|| {
            let text = String::from_utf8_lossy(&bytes);
            let settings = Settings::from(Bounds { bytes: 10_000, ..Bounds::default() });
            let (source, saved) = match Assumptions::parse(&text) {
                Ok(saved) => (crate::template("seata"), saved),
                Err(_) => (&*text, Assumptions::default()),
            };
            let (result, mut log) = (review(source, &saved, settings), SarifLog::default());
            match &result {
                Ok(review) => log.add_review("file", source, review),
                Err(error) => log.add_error("file", Some(source), error),
            }
            log.finish();
            result
        });
        let result = attempt.unwrap_or_else(|_| panic!("{}", String::from_utf8_lossy(&bytes)));
        let message = match result {
            Ok(mut report) => {
                searched += u32::from(report.machines[0].states > 0);
                report.machines.remove(0).summary
            }
            Err(error) => error.message,
        };
        assert!(!message.is_empty() && !message.contains(char::is_control), "{message:?}");
    }
    assert!(searched > cases / 10, "only {searched} files were valid");
}
