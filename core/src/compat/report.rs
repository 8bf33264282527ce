//! Items of `report` in `88da739` whose replacements have different signatures.

use alloc::{
    string::{String, ToString},
    vec::Vec,
};

use serde::Serialize;

use crate::{
    analysis::{costs::MeasuredCosts, verdict::Verdict},
    checker::Progress,
    explore::{QueryResult, Witness},
    report::{Played, Unplayable, check_effects, interventions},
    scenario::{Link, Scenario},
    simulate::simulate,
    trace::Trace,
};

#[deprecated(note = "use `Played::whole`")]
pub fn link(scenario: &Scenario) -> Link {
    Link { check: Some(simulate(scenario).digest()), ..Link::new(scenario.clone()) }
}

#[deprecated(note = "use `Played::whole`")]
pub fn play(link: &Link) -> Result<Trace, Unplayable> {
    let trace = simulate(&link.scenario);
    let here = trace.digest();
    match link.check {
        Some(there) if there != here && !trace.is_endless => {
            Err(Unplayable::Differs { there, here })
        }
        _ => Ok(trace),
    }
}

#[deprecated(note = "use `Played::until`")]
pub fn has_step(trace: &Trace, cursor: u32) -> Result<(), Unplayable> {
    let steps = trace.len();
    if cursor > steps { Err(Unplayable::Beyond { cursor, steps }) } else { Ok(()) }
}

#[deprecated(note = "use `Played::effective`")]
pub fn all_took_effect(trace: &Trace, cursor: u32) -> Result<(), Unplayable> {
    check_effects(trace, cursor)
}

#[doc(hidden)]
impl Played {
    #[deprecated(note = "use `until`")]
    pub fn at(link: Link, trace: Trace, cursor: u32) -> Result<Self, Unplayable> {
        has_step(&trace, cursor)?;
        all_took_effect(&trace, cursor)?;
        Ok(Self {
            verdict: Verdict::at(&trace, cursor),
            measures: MeasuredCosts::of(&trace, cursor, link.view.convention),
            link: Link { cursor: Some(cursor), check: Some(trace.digest()), ..link },
            cursor,
            trace,
        })
    }
}

#[deprecated(note = "use `SearchReport`")]
#[derive(Clone, Debug, Serialize)]
pub struct Search {
    pub result: &'static str,
    pub states: u64,
    pub transitions: u64,
    pub depth: u32,
    pub bytes: u64,
    pub property: Option<&'static str>,
    pub why: Option<String>,
    pub faults: Vec<String>,
    pub link: Option<String>,
}

impl Search {
    pub fn of(answer: &QueryResult, progress: Progress) -> Option<Self> {
        let (result, finding): (_, Option<&Witness>) = match answer {
            QueryResult::Unfinished => return None,
            QueryResult::Found(finding) => ("found", Some(finding)),
            QueryResult::None => ("none", None),
            QueryResult::Limit(_) => ("limit", None),
        };
        Some(Self {
            result,
            states: progress.states,
            transitions: progress.transitions,
            depth: progress.depth,
            bytes: progress.bytes,
            property: finding.and_then(|finding| finding.property),
            why: finding.map(|finding| finding.why.clone()),
            faults: finding.map(|finding| interventions(&finding.scenario)).unwrap_or_default(),
            link: finding.map(|finding| finding.link().to_string()),
        })
    }
}
