//! Saga files, Step Functions and Seata definitions. A separator and an assumptions file may follow the definition.

use coordinator_engine::simulate::workflow_scenario;
use coordinator_saga::{
    Assumptions, Checker, Document, Error, SarifLog, Settings, TEMPLATES, fix_all, read, review,
    workflow::Bounds,
};
use serde_json::Value;

use super::{SEPARATOR, split_once};
use crate::{Target, checks, samples};

pub(crate) const TARGET: Target = Target { name: "sagas", run, seeds, sources: &["saga/src"] };

/// The memory limit of a search, which keeps it short.
pub(super) const SEARCH_BYTES: u64 = 20_000;

fn run(input: &[u8]) -> bool {
    let (source, saved, document) = match import(input) {
        Ok(imported) => imported,
        Err(error) => {
            check_message(&error.message);
            return false;
        }
    };
    check_round_trip(&Assumptions::of(&document));
    let settings = Settings::from(Bounds { bytes: SEARCH_BYTES, ..Bounds::default() });
    let review = review(&source, &saved, settings).expect("the file has opened before");
    for question in review.machines.iter().flat_map(|it| &it.questions) {
        check_message(&question.text);
        check_message(&question.reason);
    }
    let text = saved.to_yaml_with_questions(&review);
    assert_eq!(Assumptions::parse(&text).as_ref(), Ok(&saved), "{text}");
    let checker = Checker::new(&source, &saved, settings).expect("the file has opened before");
    let fixed = fix_all(&source, &saved, settings, checker).expect("the file has opened before");
    read(&fixed.source, &saved).expect("a fixed file opens");
    let mut log = SarifLog::default();
    log.add_review("file", &source, &review);
    serde_json::from_str::<Value>(&log.finish()).expect("SARIF is JSON");
    for (machine, report) in document.machines.iter().zip(&review.machines) {
        check_message(&report.summary);
        report.bounds.iter().for_each(|bound| check_message(bound));
        for finding in report.defects.iter().chain(&report.requirements) {
            check_message(&finding.message);
            check_message(&finding.fix);
        }
        if let (Some(workflow), Some(defect)) = (machine.workflow(), report.defects.first())
            && let Some(scenario) = checks::accepted(workflow_scenario(workflow, &defect.run))
        {
            checks::save_and_play(&scenario);
        }
    }
    true
}

fn import(input: &[u8]) -> Result<(String, Assumptions, Document), Error> {
    let (definition, saved) = match split_once(input, SEPARATOR) {
        Some((definition, saved)) => {
            (definition, Assumptions::parse(&String::from_utf8_lossy(saved))?)
        }
        None => (input, Assumptions::default()),
    };
    check_round_trip(&saved);
    let source = String::from_utf8_lossy(definition).into_owned();
    let document = read(&source, &saved)?;
    Ok((source, saved, document))
}

fn check_round_trip(assumptions: &Assumptions) {
    let text = assumptions.to_yaml();
    assert_eq!(Assumptions::parse(&text).as_ref(), Ok(assumptions), "{text}");
}

/// Checks that a message is safe to print on a terminal.
pub(super) fn check_message(message: &str) {
    assert!(!message.is_empty() && !message.contains(char::is_control), "{message:?}");
}

/// Returns the templates and the definitions in tests and manuals, alone and with their inferred assumptions.
fn seeds() -> Vec<Vec<u8>> {
    let tests = samples::files("saga/tests", "rs").concat();
    let manuals = samples::files("docs", "md").concat();
    let mut sources: Vec<String> = TEMPLATES.iter().map(|it| it.source.into()).collect();
    sources.extend(samples::between(&manuals, "```yaml\n", "```").into_iter().map(String::from));
    sources.extend(samples::between(&tests, "r#\"", "\"#").into_iter().map(String::from));
    sources.extend(samples::files("tests/fuzz/seeds/sagas", "yaml"));
    let mut seeds = Vec::new();
    for source in sources {
        let Ok((.., document)) = import(source.as_bytes()) else { continue };
        let inferred = Assumptions::of(&document);
        if !inferred.is_empty() {
            seeds.push([source.as_bytes(), inferred.to_yaml().as_bytes()].join(SEPARATOR));
        }
        seeds.push(source.into());
    }
    seeds
}
