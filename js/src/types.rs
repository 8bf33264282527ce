//! The parts of `coordinator.d.ts` that cannot be derived from a single Rust type.

use coordinator_engine::fault::BUDGET_KINDS;
use wasm_bindgen::prelude::*;

#[wasm_bindgen(typescript_custom_section)]
const SCENARIO: &str = r#"
/**
 * A run: a link, the code in it, the name of a run of the library (`"2pc-coordinator-crash"`, with a
 * step `"2pc-commit@5"`), the name of a protocol or variant (`"2pc"`), the text of a scenario file,
 * or an object of its shape.
 */
export type Scenario = string | ScenarioFile;
"#;

/// Declares one field per kind of budgeted fault. TypeScript merges declarations of the same interface.
#[allow(dead_code, reason = "rustc does not see that it goes into the `.wasm`")]
const FAULT_BUDGET: &str = {
    const BYTES: [u8; LENGTH] = fault_budget::<LENGTH>().0;
    const LENGTH: usize = fault_budget::<0>().1;

    /// Returns the first `N` bytes of the declaration and its full length.
    const fn fault_budget<const N: usize>() -> ([u8; N], usize) {
        let mut text = ([0; N], 0);
        text = written(text, "export interface Limits {\n");
        let mut place = 0;
        while place < BUDGET_KINDS.len() {
            let (name, about) = (BUDGET_KINDS[place].key, BUDGET_KINDS[place].about);
            text = written(text, "  /** ");
            text = written(text, about);
            text = written(text, ". */\n  ");
            text = written(text, name);
            text = written(text, "?: number;\n");
            place += 1;
        }
        written(text, "}\n")
    }

    const fn written<const N: usize>(
        (mut bytes, mut length): ([u8; N], usize),
        more: &str,
    ) -> ([u8; N], usize) {
        let mut place = 0;
        while place < more.len() {
            if length < N {
                bytes[length] = more.as_bytes()[place];
            }
            (place, length) = (place + 1, length + 1);
        }
        (bytes, length)
    }

    match std::str::from_utf8(&BYTES) {
        Ok(text) => text,
        Err(_) => unreachable!(),
    }
};

#[wasm_bindgen(typescript_custom_section)]
const DECLARED_FAULT_BUDGET: &str = FAULT_BUDGET;

#[cfg(test)]
mod tests {
    use coordinator_engine::scenario::{Link, entry};
    use coordinator_explain::{
        job::{Job, JobReport},
        report::{self, BoundReport, CheckReport, Played, PropertyReport, SearchReport},
    };
    use serde_json::Value;
    use tsify::Tsify;

    use super::FAULT_BUDGET;

    /// Holds that a declaration has every key of an object that it declares.
    fn declares(declaration: &str, object: &Value) {
        let keys = object.as_object().expect("an object").keys();
        for key in keys {
            let is_declared = |mark| declaration.contains(&format!("    {key}{mark}: "));
            assert!(is_declared("") || is_declared("?"), "{key}: {declaration}");
        }
    }

    #[test]
    fn the_declarations_name_every_key_of_a_run() {
        let run = entry("2pc-coordinator-crash").expect("it is in the library").scenario();
        let played = Played::new(Link::new(run)).expect("it can be played");
        let run = serde_json::to_value(report::Run::of(&played)).expect("it is JSON");
        declares(report::Run::DECL, &run);
        declares(report::Step::DECL, &run["story"][0]);
        declares(report::Property::DECL, &run["properties"][0]);
        declares(report::Measured::DECL, &run["measures"]);
        for decision in run["decisions"].as_object().expect("an object").values() {
            assert!(report::Decisions::DECL.contains(&decision.to_string()), "{decision}");
        }
    }

    #[test]
    fn the_declarations_name_every_key_of_a_search() {
        let run = entry("2pc-commit").expect("it is in the library").scenario();
        let report = Job::check(run).start().expect("it can be searched").finish();
        let report = serde_json::to_value(report).expect("it is JSON");
        declares(&[SearchReport::DECL, CheckReport::DECL, JobReport::DECL].concat(), &report);
        declares(PropertyReport::DECL, &report["properties"][0]);
        declares(BoundReport::DECL, &report["bounds"][0]);
        assert!(CheckReport::DECL.contains(": CaseReport[];"), "{}", CheckReport::DECL);
        assert!(CheckReport::DECL.contains("extends SearchReport"), "{}", CheckReport::DECL);
        assert!(SearchReport::DECL.contains("    link: string | null;"), "{}", SearchReport::DECL);
        assert!(JobReport::DECL.contains("extends CheckReport"), "{}", JobReport::DECL);
        assert!(crate::Timed::DECL.contains("extends JobReport"), "{}", crate::Timed::DECL);
    }

    #[test]
    fn the_declarations_name_every_limit() {
        let declared = format!("{}{FAULT_BUDGET}", crate::limits::Asked::DECL);
        for field in crate::limits::FIELDS {
            assert!(declared.contains(&format!("  {field}?: ")), "{field}: {declared}");
        }
    }
}
