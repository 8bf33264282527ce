//! `coordinator batch`: simulates a run with many seeds.

use std::{borrow::Cow, collections::BTreeSet, num::NonZero, ops::Range, thread};

use coordinator_core::{
    analysis::verdict::Promise,
    batch::{Batch, Ending, FaultRates, Group, Quantity, Tally, Waits},
    compare::MOST_RUNS,
    explore::{Query, Timing},
    num::bounded,
    protocol::{Ended, ProtocolFamily},
    scenario::{Draft, Latency, Link, Scenario, View},
};
use serde::Serialize;

use crate::{
    answer::{Answer, Problem, Status, json},
    args,
    base_url::BaseUrl,
    compare::run_or_variant,
    search,
};

/// The memory limit of a search, in MiB.
const SEARCH_MEMORY: u32 = 2048;

#[derive(Serialize)]
struct Report {
    seeds: Seeds,
    loss: u16,
    crash: u16,
    recover_after: Option<u32>,
    runs: Vec<Summary>,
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
    name: &'static str,
    latency: String,
    runs: u32,
    endings: Vec<Share>,
    blocked: Option<Share>,
    /// The runs of `blocked` that wait only because of a limit of the model.
    #[serde(skip_serializing_if = "Option::is_none")]
    model_limit: Option<Share>,
    /// The other runs of `blocked`.
    #[serde(skip)]
    blocked_by_protocol: Option<Share>,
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
    tally: Tally,
    #[serde(skip)]
    waits: Waits,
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
        recover_after: args.recover_after,
        runs,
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
    let alike = args.loss == 0 && args.crash == 0 && scenarios.iter().any(constant);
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
        let batch = Batch::new(scenario, rates, args.convention).map_err(Problem::new)?;
        let (tally, waits) = on_every_core(&batch, args.seeds.clone());

        let share = |ending, property, Group { runs, seed }| {
            let trace = batch.run(seed);
            let check = Some(trace.digest());
            let view = View { convention: args.convention, ..View::default() };
            let link = Link { cursor: None, view, check, scenario: trace.scenario }.address();
            Share { ending, property, runs, seed, link: base.join(&link) }
        };

        let search = args.search.then(|| searched(scenario, rates, base)).transpose()?;
        let variant = scenario.info().variant_of(&scenario.options);
        Ok(Self {
            protocol: variant.id,
            name: variant.name,
            latency: scenario.environment.latency.to_string(),
            runs: tally.runs,
            endings: tally
                .endings
                .iter()
                .map(|(it, group)| share(Some(id(*it)), None, *group))
                .collect(),
            blocked: tally.blocked.map(|group| share(None, None, group)),
            model_limit: waits.limited.map(|group| share(None, None, group)),
            blocked_by_protocol: waits.blocked.map(|group| share(None, None, group)),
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
            tally,
            waits,
        })
    }

    fn violates(&self) -> bool {
        !self.violated.is_empty()
            || self.search.as_ref().is_some_and(|it| it.status(false) == Status::Failed)
    }

    /// Returns the groups of runs worth inspecting.
    fn to_open(&self) -> impl Iterator<Item = (String, &Share)> {
        let blocked =
            self.blocked_by_protocol.iter().map(|it| ("a process is blocked".to_owned(), it));
        let limited =
            self.model_limit.iter().map(|it| ("a process waits at a model limit".to_owned(), it));
        let violated = self.violated.iter();
        blocked.chain(limited).chain(violated.map(|it| {
            let id = it.property.as_deref().unwrap_or_default();
            (format!("{} is violated", self.family.property_label(id)), it)
        }))
    }

    /// Formats a group's share of all runs as a percentage.
    fn percent(&self, group: Option<Group>) -> String {
        let Some(Group { runs, .. }) = group else {
            return "0".into();
        };
        format!("{:.2}%", f64::from(runs) * 100.0 / f64::from(self.runs))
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
fn on_every_core(batch: &Batch, seeds: Range<u32>) -> (Tally, Waits) {
    let cores = thread::available_parallelism().map_or(1, NonZero::get);
    let part = (seeds.end - seeds.start).div_ceil(bounded(cores));
    thread::scope(|scope| {
        let parts: Vec<_> = seeds
            .clone()
            .step_by(bounded(part))
            .map(|from| {
                let to = from.saturating_add(part).min(seeds.end);
                scope.spawn(move || batch.tally_with_waits(from..to))
            })
            .collect();

        let mut all = Tally::default();
        let mut all_waits = Waits::default();
        for part in parts {
            let (tally, waits) = part.join().expect("a run plays to its end");
            all.merge(tally);
            all_waits.merge(waits);
        }
        (all, all_waits)
    })
}

impl Report {
    fn text(&self) -> String {
        let Seeds { from, to } = self.seeds;
        let mut lines = vec![format!("Seeds {from} to {}, {} runs per column.", to - 1, to - from)];
        lines.extend(self.chances());

        let heads: Vec<String> = (1..)
            .zip(&self.runs)
            .map(|(number, it)| format!("{number}. {}", it.protocol))
            .collect();
        let mut rows = vec![(String::new(), heads)];
        rows.extend(self.shares());
        rows.extend(self.costs());

        let name = rows.iter().map(|(name, _)| name.len()).max().unwrap_or(0);
        let width = |run: usize| rows.iter().map(|(_, cells)| cells[run].len()).max().unwrap_or(0);
        let widths: Vec<usize> = (0..self.runs.len()).map(width).collect();
        lines.push(String::new());
        lines.extend(rows.iter().map(|(title, cells)| {
            let cells = cells.iter().zip(&widths).map(|(cell, width)| format!("  {cell:width$}"));
            format!("  {title:name$}{}", cells.collect::<String>()).trim_end().to_owned()
        }));
        lines.push("\nCosts: median / 99th percentile (minimum to maximum).".into());

        for (number, runs) in (1..).zip(&self.runs) {
            lines.extend(runs.isolation.iter().map(|it| {
                format!("{number}. {it} Allowed anomalies are not counted as violations.")
            }));
            lines.extend(runs.to_open().map(|(what, it)| {
                format!("{number}. {}, {what}, seed {}: {}", runs.protocol, it.seed, it.link)
            }));
            lines.extend(runs.search.iter().map(|search| {
                format!(
                    "\nEvery schedule of {number}. {}:\n{}",
                    runs.protocol,
                    search.text(search.verdict(false)).trim_end()
                )
            }));
        }

        lines.join("\n") + "\n"
    }

    /// Describes each source of randomness in a sentence.
    fn chances(&self) -> Vec<String> {
        let mut said = Vec::new();
        if self.crash > 0 {
            let after = self
                .recover_after
                .map_or_else(|| "stay down".into(), |ticks| format!("recover after {ticks} ticks"));
            said.push(format!(
                "{} in 1000 processes crash at a random time and {after}.",
                self.crash
            ));
        }
        if self.loss > 0 {
            said.push(format!("{} in 1000 messages are lost.", self.loss));
        }
        said
    }

    /// Returns the table rows that count each kind of run.
    fn shares(&self) -> Vec<(String, Vec<String>)> {
        let row = |name: String, group: &dyn Fn(&Summary) -> Option<Group>| {
            (name, self.runs.iter().map(|it| it.percent(group(it))).collect())
        };

        // If the protocols name their outcomes differently, use the terms of atomic commit: a
        // completed saga counts as committed.
        let first = self.runs[0].ended;
        let alike = self.runs.iter().all(|it| it.ended.abort == first.abort);
        let ended = if alike { first } else { ProtocolFamily::AtomicCommit.info().ended };

        let ending = |ending: Ending| {
            row(ending.name(ended).into(), &|it| it.tally.endings.get(&ending).copied())
        };
        let mut rows: Vec<_> = Ending::ALL.into_iter().map(ending).collect();
        rows.push(row("blocked at the end".into(), &|it| it.waits.blocked));
        if self.runs.iter().any(|it| it.waits.limited.is_some()) {
            rows.push(row("waiting at a model limit".into(), &|it| it.waits.limited));
        }

        let violated: BTreeSet<&str> =
            self.runs.iter().flat_map(|it| it.tally.violated.keys().map(AsRef::as_ref)).collect();
        rows.extend(violated.into_iter().map(|id| {
            row(format!("{} violated", self.runs[0].family.property_label(id)), &|it| {
                it.tally.violated.get(id).copied()
            })
        }));
        if self.runs.iter().all(|it| it.violated.is_empty()) {
            rows.push(row("any property violated".into(), &|_| None));
        }

        rows
    }

    fn costs(&self) -> Vec<(String, Vec<String>)> {
        let all: BTreeSet<&Quantity> =
            self.runs.iter().flat_map(|it| it.tally.costs.keys()).collect();
        let cell = |runs: &Summary, id: &str| match runs.costs.iter().find(|it| it.id == id) {
            Some(Cost { median, p99, least, greatest, .. }) => {
                format!("{median} / {p99} ({least} to {greatest})")
            }
            None => "none".into(),
        };
        let row = |it: &Quantity| {
            (it.name.to_string(), self.runs.iter().map(|runs| cell(runs, &it.id)).collect())
        };
        all.into_iter().map(row).collect()
    }

    fn csv(&self) -> String {
        let mut lines = vec!["run,measure,value,runs".to_owned()];
        for runs in &self.runs {
            let values = runs.tally.costs.iter().flat_map(|(quantity, costs)| {
                costs.buckets().map(move |(value, group)| (&quantity.id, value, group.runs))
            });
            lines.extend(
                values.map(|(id, value, count)| format!("{},{id},{value},{count}", runs.protocol)),
            );
        }
        lines.join("\n") + "\n"
    }
}

/// Searches every schedule, allowing one fault of each kind that has a rate.
fn searched(
    scenario: &Scenario,
    rates: FaultRates,
    base: &BaseUrl,
) -> Result<search::Report, Problem> {
    let limits = args::search::limits(SEARCH_MEMORY);
    let budget = rates.budget();
    let query =
        Query { budget, timing: Timing::Asynchronous, limits, ..Query::new(scenario.clone()) };
    Ok(search::Report::of(&query.into(), base)?.0.without_next_step())
}
