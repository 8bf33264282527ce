//! Recordings with values, both intact and damaged at random. Set `SAGA_FUZZ` to try more of them.

use coordinator_saga::{Checker, Settings, workflow::Bounds};
use serde_json::{Value, json};

use crate::Random;

/// One recording on each line. Each has the value `secret`.
const RECORDINGS: &str = include_str!("../samples/recordings.jsonl");

/// Lists the JSON pointer of each part of a value.
fn pointers(value: &Value, path: &str, all: &mut Vec<String>) {
    let items =
        value.as_array().into_iter().flatten().enumerate().map(|it| (it.0.to_string(), it.1));
    let fields = value.as_object().into_iter().flatten().map(|it| (it.0.clone(), it.1));
    for (key, part) in items.chain(fields) {
        let path = format!("{path}/{key}");
        pointers(part, &path, all);
        all.push(path);
    }
}

fn damage(recording: &str, random: &mut Random) -> String {
    let mut root: Value = serde_json::from_str(recording).unwrap();
    root.as_object_mut().unwrap().remove("saga-code");
    root["pasted"] = json!(random.below(2) == 0);
    let mut all = Vec::new();
    pointers(&root, "", &mut all);
    let shape = |path: &str| path.replace(|it: char| it.is_ascii_digit(), "");
    for _ in 0..=random.below(2) {
        let path = random.pick(&all);
        let alike: Vec<&str> =
            all.iter().map(String::as_str).filter(|it| shape(it) == shape(&path)).collect();
        let new = match random.below(4) {
            0 => random.pick(&[
                json!(null),
                json!([]),
                json!("é\u{1b}"),
                json!("skip"),
                json!(u32::MAX),
                json!(u64::MAX),
            ]),
            _ => root.pointer(random.pick(&alike)).cloned().unwrap_or_default(),
        };
        if let Some(part) = root.pointer_mut(&path) {
            *part = new;
        }
    }
    root.to_string().replacen('{', "{\"saga-code\":3,", 1)
}

#[test]
fn no_recording_causes_a_panic_or_a_control_character_in_an_error() {
    let cases = std::env::var("SAGA_FUZZ").map_or(500, |it| it.parse().unwrap());
    let recordings: Vec<&str> = RECORDINGS.lines().collect();
    let settings = Settings::from(Bounds { bytes: 10_000, ..Bounds::default() });
    let (mut random, mut searched) = (Random(3), 0);
    for _ in 0..cases {
        let text = damage(random.pick(&recordings), &mut random);
        let attempt = std::panic::catch_unwind(|| {
            Checker::of_code(&text, &text, settings).map(Checker::finish)
        });
        let result = attempt.unwrap_or_else(|_| panic!("{text}"));
        searched += u32::from(result.is_ok());
        let message =
            result.map_or_else(|it| it.to_string(), |mut it| it.machines.remove(0).summary);
        assert!(!message.is_empty() && !message.contains(char::is_control), "{message:?}");
    }
    assert!(searched > cases / 10, "only {searched} recordings were valid");
}

#[test]
fn no_value_reaches_the_model_or_the_review() {
    for text in RECORDINGS.lines() {
        let checker = Checker::of_code(text, text, Settings::default()).unwrap();
        let model = format!("{:?}", checker.document());
        let all = format!("{model} {:?}", checker.finish());
        assert!(text.contains("secret") && !all.contains("secret"), "{all}");
    }
}
