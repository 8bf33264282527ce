//! The report of a comparison, as plain data.

use alloc::{string::String, vec::Vec};

use coordinator_engine::{scenario::Link, simulate::without_idle_interventions, trace::Trace};
use coordinator_protocols::protocol::Convention;
use serde::Serialize;

use crate::compare::{self, FaultFate, Side, Under, measures};

/// A comparison of runs. Each per-run list follows the order of `runs`.
#[derive(Clone, Debug, Serialize)]
pub struct Comparison {
    /// The runs being compared.
    pub runs: Vec<ComparedRun>,
    /// The outcomes and costs. Rows that differ come first.
    pub measures: Vec<Measure>,
}

/// A run that was compared.
#[derive(Clone, Debug, Serialize)]
pub struct ComparedRun {
    /// The id of the variant.
    pub protocol: &'static str,
    /// The display name, with the run's mistakes.
    pub name: String,
    /// The faults, repairs and changes of order.
    pub faults: Vec<Fault>,
    /// A link to the run.
    pub link: String,
}

/// A fault, and whether it occurs in a run.
#[derive(Clone, Debug, Serialize)]
pub struct Fault {
    /// A description of the trigger and the fault.
    pub words: String,
    /// The step in which the fault occurs, if it does.
    pub step: Option<u32>,
    /// A clause explaining why the fault does not occur.
    pub why: Option<String>,
}

/// A row of the comparison, with one value per run.
#[derive(Clone, Debug, Serialize)]
pub struct Measure {
    /// The machine-readable id.
    pub id: &'static str,
    /// The display name.
    pub name: &'static str,
    /// Whether the values differ.
    pub differs: bool,
    /// The value for each run.
    pub values: Vec<Value>,
}

/// The value of a measure in one run.
#[derive(Clone, Debug, Serialize)]
pub struct Value {
    /// The text for a table. A duration that was still open when the run was cut off is marked with
    /// `+`.
    pub text: String,
    /// The value, if it is numeric.
    pub number: Option<u32>,
}

impl Comparison {
    /// Compares runs, each paired with its trace.
    pub fn new(runs: &[(Under, Trace)], convention: Convention) -> Self {
        let traces: Vec<&Trace> = runs.iter().map(|(_, trace)| trace).collect();
        Self {
            runs: runs.iter().map(|(under, trace)| ComparedRun::new(under, trace)).collect(),
            measures: measures(&traces, convention).into_iter().map(Measure::from).collect(),
        }
    }
}

impl ComparedRun {
    fn new(under: &Under, trace: &Trace) -> Self {
        let variant = under.scenario.info().variant_of(&under.scenario.options);
        let fates = Side { trace, faults: &under.faults }.fates();
        let fault = |(listed, fate): (&compare::ListedFault, FaultFate)| {
            let words = listed.words.clone();
            match fate {
                FaultFate::Happens(step) => Fault { words, step: Some(step + 1), why: None },
                FaultFate::Absent(why) => Fault { words, step: None, why: Some(why) },
            }
        };

        let effective = without_idle_interventions(trace.clone()).expect("fewer faults are valid");
        let link = Link { check: Some(effective.digest()), ..Link::new(effective.scenario) };
        Self {
            protocol: variant.id,
            name: under.scenario.variant_title(),
            faults: under.faults.iter().zip(fates).map(fault).collect(),
            link: link.address(),
        }
    }
}

impl From<compare::Measure> for Measure {
    fn from(measure: compare::Measure) -> Self {
        let value = |it: &compare::Value| Value { text: it.text(), number: it.number() };
        let compare::Measure { id, name, values, differs } = measure;
        Self { id, name, differs, values: values.iter().map(value).collect() }
    }
}
