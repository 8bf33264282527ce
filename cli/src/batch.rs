//! `coordinator batch`: simulates a run with many seeds.

mod text;

use std::{
    borrow::Cow,
    num::NonZero,
    ops::Range,
    sync::atomic::{AtomicU64, Ordering},
    thread,
};

use coordinator_engine::{
    analysis::verdict::Promise,
    explore::{Query, Timing},
    fault::Budget,
    scenario::{Draft, Latency, Link, Scenario, View},
};
use coordinator_explain::{
    batch::{Batch, Ending, FaultRates, Group, MachineFaults, Quantity, Statistics},
    compare::MOST_RUNS,
};
use coordinator_protocols::{
    num::bounded,
    protocol::{Ended, ProtocolFamily},
};
use serde::Serialize;

use crate::{
    answer::{Answer, Problem, Status, json},
    args,
    base_url::BaseUrl,
    compare::run_or_variant,
    progress, search,
};

/// The memory limit of a search, in MiB.
const SEARCH_MEMORY: u32 = 2048;
/// The number of runs between updates of the progress.
const RUNS_PER_UPDATE: u64 = 100;

#[derive(Serialize)]
struct Report {
    seeds: Seeds,
    loss: u16,
    crash: u16,
    per_machine: bool,
    partition: u16,
    recover_after: Option<u32>,
    runs: Vec<Summary>,
    /// Whether the runs differ in their votes or their own faults, and so cannot be ranked.
    #[serde(skip)]
    are_unequal: bool,
}

#[derive(Serialize)]
struct Seeds {
    from: u32,
    to: u32,
}

/// The results for one scenario.
#[derive(Serialize)]
struct Summary {
    protocol: &'static str,
    name: String,
    latency: String,
    runs: u32,
    /// One entry for each of `statistics.fates`.
    fates: Vec<Share>,
    endings: Vec<Share>,
    blocked: Option<Share>,
    /// The runs of `blocked` that wait only because of a limit of the model.
    #[serde(skip_serializing_if = "Option::is_none")]
    model_limit: Option<Share>,
    violated: Vec<Share>,
    costs: Vec<Cost>,
    search: Option<search::Report>,
    /// The anomalies that a store's level allows, which do not count as violations.
    #[serde(skip_serializing_if = "Option::is_none")]
    isolation: Option<String>,
    #[serde(skip)]
    family: ProtocolFamily,
    #[serde(skip)]
    ended: Ended,
    #[serde(skip)]
    participant_starts: bool,
    #[serde(skip)]
    statistics: Statistics,
}

/// A group of runs with a common result, and its first run.
#[derive(Serialize)]
struct Share {
    /// How the transaction ended.
    #[serde(skip_serializing_if = "Option::is_none")]
    ending: Option<&'static str>,
    /// The violated property.
    #[serde(skip_serializing_if = "Option::is_none")]
    property: Option<Cow<'static, str>>,
    runs: u32,
    seed: u32,
    link: String,
}

#[derive(Serialize)]
struct Cost {
    id: Cow<'static, str>,
    name: Cow<'static, str>,
    runs: u32,
    median: u32,
    p99: u32,
    least: u32,
    greatest: u32,
}

/// Simulates the runs and counts their outcomes.
pub(crate) fn batch(args: &args::Batch, base: &BaseUrl) -> Result<Answer, Problem> {
    let count = args.runs.len();
    if count > MOST_RUNS {
        return Err(Problem::new(format_args!("expected 1 to {MOST_RUNS} runs, found {count}")));
    }

    let scenarios = args.runs.iter().map(|text| scenario(text, args));
    let scenarios: Vec<Scenario> = scenarios.collect::<Result<_, _>>()?;
    for scenario in &scenarios {
        scenario.capabilities().can_batch().map_err(Problem::new)?;
    }

    let runs =
        scenarios.iter().map(|it| Summary::of(it, args, base)).collect::<Result<Vec<_>, _>>()?;
    let report = Report {
        seeds: Seeds { from: args.seeds.start, to: args.seeds.end },
        loss: args.loss,
        crash: args.crash,
        per_machine: args.per_machine,
        partition: args.partition,
        recover_after: args.recover_after,
        runs,
        are_unequal: scenarios.windows(2).any(|pair| {
            (&pair[0].votes, &pair[0].interventions) != (&pair[1].votes, &pair[1].interventions)
        }),
    };

    let status = if report.runs.iter().any(Summary::violates) {
        Status::Failed
    } else {
        let mut searches = report.runs.iter().filter_map(|it| it.search.as_ref());
        Status::inconclusive_if(searches.any(|it| it.status(false) == Status::Inconclusive))
    };

    let text = match (args.json, args.csv) {
        (true, _) => json(&report),
        (_, true) => report.csv(),
        _ => report.text(),
    };

    let constant = |it: &Scenario| matches!(it.environment.latency, Latency::Constant(_));
    let alike = [args.loss, args.crash, args.partition] == [0; 3] && scenarios.iter().any(constant);
    let note = alike.then(|| {
        "every seed gives the same run when latency is constant: try --latency 'exponential 10', --crash 50 or \
            --loss 10"
            .into()
    });

    Ok(Answer { text, note, status })
}

fn scenario(text: &str, args: &args::Batch) -> Result<Scenario, Problem> {
    let mut draft: Draft = run_or_variant(text)?.draft();
    let environment = &mut draft.environment;
    environment.latency = args.latency.unwrap_or(environment.latency);
    environment.slow = args.slow.or(environment.slow);
    draft.build().map_err(Problem::new)
}

impl Summary {
    fn of(scenario: &Scenario, args: &args::Batch, base: &BaseUrl) -> Result<Self, Problem> {
        let rates =
            FaultRates { lost: args.loss, crashed: args.crash, recover_after: args.recover_after };
        let machine_faults = MachineFaults::new(args.partition, args.per_machine);
        let batch = Batch::new(scenario, rates, args.convention)
            .and_then(|batch| batch.with_machine_faults(machine_faults))
            .map_err(Problem::new)?;
        let statistics = on_every_core(&batch, args.seeds.clone());
        let Statistics { tally, waits, fates, .. } = &statistics;

        let share = |ending, property, Group { runs, seed }| {
            let trace = batch.run(seed);
            let check = Some(trace.digest());
            let view = View { convention: args.convention, ..View::default() };
            let link = Link { cursor: None, view, check, scenario: trace.scenario }.address();
            Share { ending, property, runs, seed, link: base.join(&link) }
        };

        let search = args.search.then(|| searched(scenario, batch.budget(), base)).transpose()?;
        let variant = scenario.info().variant_of(&scenario.options);
        Ok(Self {
            protocol: variant.id,
            name: scenario.variant_title(),
            latency: scenario.environment.latency.to_string(),
            runs: tally.runs,
            fates: fates.iter().map(|(fate, group)| share(Some(fate.id()), None, *group)).collect(),
            endings: tally
                .endings
                .iter()
                .map(|(it, group)| share(Some(id(*it)), None, *group))
                .collect(),
            blocked: tally.blocked.map(|group| share(None, None, group)),
            model_limit: waits.limited.map(|group| share(None, None, group)),
            violated: tally
                .violated
                .iter()
                .map(|(it, group)| share(None, Some(it.clone()), *group))
                .collect(),
            costs: tally
                .costs
                .iter()
                .map(|(Quantity { id, name, .. }, costs)| Cost {
                    id: id.clone(),
                    name: name.clone(),
                    runs: costs.runs,
                    median: costs.quantile(500),
                    p99: costs.quantile(990),
                    least: costs.least.0,
                    greatest: costs.greatest.0,
                })
                .collect(),
            search,
            isolation: Promise::of(&scenario.setup()).map(Promise::sentence),
            family: scenario.info().family,
            ended: scenario.info().ended(),
            participant_starts: scenario.participant_starts(),
            statistics,
        })
    }

    fn violates(&self) -> bool {
        !self.violated.is_empty()
            || self.search.as_ref().is_some_and(|it| it.status(false) == Status::Failed)
    }
}

const fn id(ending: Ending) -> &'static str {
    match ending {
        Ending::Committed => "commit",
        Ending::Aborted => "abort",
        Ending::Partly => "partly",
        Ending::Open => "open",
    }
}

/// Distributes the seeds across all cores. The result does not depend on the distribution.
fn on_every_core(batch: &Batch, seeds: Range<u32>) -> Statistics {
    let cores = thread::available_parallelism().map_or(1, NonZero::get);
    let part = (seeds.end - seeds.start).div_ceil(bounded(cores));
    let (stage, done) = (progress::Stage::default(), AtomicU64::new(0));
    let simulate = |own: Range<u32>| {
        let mut all = Statistics::default();
        for seed in own {
            all.merge(batch.statistics(seed..seed + 1));
            let done = done.fetch_add(1, Ordering::Relaxed) + 1;
            if done.is_multiple_of(RUNS_PER_UPDATE) {
                stage.count("Simulating runs", done, seeds.len() as u64);
            }
        }
        all
    };

    thread::scope(|scope| {
        let parts: Vec<_> = seeds
            .clone()
            .step_by(bounded(part))
            .map(|from| {
                let to = from.saturating_add(part).min(seeds.end);
                scope.spawn(move || simulate(from..to))
            })
            .collect();

        let mut all = Statistics::default();
        for part in parts {
            all.merge(part.join().expect("a run plays to its end"));
        }
        all
    })
}

/// Searches every schedule, allowing one fault of each kind that has a rate.
fn searched(
    scenario: &Scenario,
    budget: Budget,
    base: &BaseUrl,
) -> Result<search::Report, Problem> {
    let limits = args::search::limits(SEARCH_MEMORY);
    let query = Query::new(scenario.clone())
        .with_budget(budget)
        .with_timing(Timing::Asynchronous)
        .with_limits(limits);
    Ok(search::Report::of(&query.into(), 1, base)?.0.without_next_step())
}
