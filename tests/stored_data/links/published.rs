//! Opens the links in `v1.txt` and `designs.jsonl`. Add lines to those files, but never change one.
//!
//! Both `links` and `stored_data` have this module, so that the first level of tests notices a changed link format.

use coordinator_engine::{
    scenario::{Link, Scenario},
    simulate::simulate,
};
use coordinator_explain::design::check;
use serde_json::{Value, json};

#[test]
fn every_link_ever_published_still_opens_and_plays_the_same() {
    for line in include_str!("v1.txt").lines() {
        let (code, digest) = line.split_once(' ').expect("a code and a digest");
        let link = Link::parse(code).unwrap_or_else(|error| panic!("{code}: {error}"));
        assert_eq!(format!("{:08x}", simulate(&link.scenario).digest()), digest, "{code}");
    }
}

#[test]
fn links_to_designs_keep_their_runs_and_verdicts() {
    for line in include_str!("designs.jsonl").lines() {
        let stored: Value = serde_json::from_str(line).unwrap();
        let field = |key: &str| stored[key].as_str().unwrap();
        let name = field("name");
        let Link { scenario, check: digest, .. } = Link::parse(field("link")).expect(name);
        assert_eq!(Scenario::from_json(&stored["file"].to_string()).expect(name), scenario);
        assert_eq!(Scenario::from_text(field("text")).expect(name), scenario);

        let trace = simulate(&scenario);
        assert_eq!(Some(trace.digest()), digest, "{name}");
        let (design, run) = (scenario.design().unwrap(), trace.design_run().unwrap());
        let status = |rule| format!("{:?}", run.status(rule, trace.len())).to_lowercase();
        let in_run: Vec<_> = (0..design.rules().len()).map(status).collect();
        assert_eq!(json!(in_run), stored["in_run"], "{name}");
        let rules = check(design.source()).expect(name).rules;
        let in_check: Vec<_> = rules.iter().map(|it| it.result).collect();
        assert_eq!(json!(in_check), stored["in_check"], "{name}");
    }
}
