//! Formats the report of a batch as a table or as CSV.

use std::collections::BTreeSet;

use coordinator_explain::batch::{Fate, Group, Quantity, headline};
use coordinator_protocols::protocol::ProtocolFamily;

use super::{Report, Seeds, Share, Summary};

const UNEQUAL: &str =
    "These runs have different votes or faults of their own, so their shares are not comparable.";

impl Report {
    pub(super) fn text(&self) -> String {
        let Seeds { from, to } = self.seeds;
        let named: Vec<_> = self.runs.iter().map(|runs| (&*runs.name, &runs.statistics)).collect();
        let mut lines = vec![
            if self.are_unequal { UNEQUAL.into() } else { headline(&named) },
            format!("\nSeeds {from} to {}, {} runs per column.", to - 1, to - from),
        ];
        lines.extend(self.chances());

        let heads: Vec<String> = (1..)
            .zip(&self.runs)
            .map(|(number, runs)| format!("{number}. {}", runs.protocol))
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
        lines.push(
            "\nCosts of the finished runs: median / 99th percentile (minimum to maximum).".into(),
        );

        for (number, runs) in (1..).zip(&self.runs) {
            if runs.participant_starts {
                lines.push(format!(
                    "{number}. A participant starts this commit, which changes its costs."
                ));
            }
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
            let unit = if self.per_machine { "machines" } else { "processes" };
            said.push(format!("{} in 1000 {unit} crash at a random time and {after}.", self.crash));
        }
        if self.partition > 0 {
            said.push(format!(
                "In {} of 1000 runs, one machine is cut off for good.",
                self.partition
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
            (name, self.runs.iter().map(|summary| summary.percent(group(summary))).collect())
        };

        // If the protocols name their outcomes differently, use the terms of atomic commit: a
        // completed saga counts as committed.
        let first = self.runs[0].ended;
        let alike = self.runs.iter().all(|summary| summary.ended.abort == first.abort);
        let ended = if alike { first } else { ProtocolFamily::AtomicCommit.info().ended };

        let occurring = self.runs.iter().flat_map(|runs| runs.statistics.fates.keys());
        let fates: BTreeSet<&Fate> = occurring.chain(Fate::USUAL).collect();
        let of_fate = |fate: &Fate| {
            row(fate.name(ended).into(), &|runs| runs.statistics.fates.get(fate).copied())
        };
        let mut rows: Vec<_> = fates.into_iter().map(of_fate).collect();

        let violated: BTreeSet<&str> = self
            .runs
            .iter()
            .flat_map(|summary| summary.statistics.tally.violated.keys().map(AsRef::as_ref))
            .collect();
        rows.extend(violated.into_iter().map(|id| {
            row(format!("  {} violated", self.runs[0].family.property_label(id)), &|it| {
                it.statistics.tally.violated.get(id).copied()
            })
        }));

        rows
    }

    /// Returns a row for each cost, followed by one for its closing part if it has any.
    fn costs(&self) -> Vec<(String, Vec<String>)> {
        let columns = || self.runs.iter().map(|runs| &runs.statistics);
        let all: BTreeSet<&Quantity> = columns().flat_map(|column| column.costs.keys()).collect();

        let mut rows = Vec::new();
        for quantity in all {
            let cells = columns().map(|column| {
                let Some(cost) = column.costs.get(quantity) else {
                    return column.why_absent().into();
                };
                let [median, p99] = [500, 990].map(|rank| cost.quantile(rank));
                format!("{median} / {p99} ({} to {})", cost.least.0, cost.greatest.0)
            });
            rows.push((quantity.name.to_string(), cells.collect()));

            let closing = columns().map(|column| column.closing(quantity));
            if closing.clone().any(|cell| cell.is_some()) {
                rows.push((
                    "  then (median)".into(),
                    closing.map(Option::unwrap_or_default).collect(),
                ));
            }
        }
        rows
    }

    pub(super) fn csv(&self) -> String {
        let mut lines = vec!["run,measure,value,runs".to_owned()];
        for runs in &self.runs {
            let values = runs.statistics.tally.costs.iter().flat_map(|(quantity, costs)| {
                costs.buckets().map(move |(value, group)| (&quantity.id, value, group.runs))
            });
            lines.extend(
                values.map(|(id, value, count)| format!("{},{id},{value},{count}", runs.protocol)),
            );
        }
        lines.join("\n") + "\n"
    }
}

impl Summary {
    /// Returns the groups of runs worth inspecting.
    fn to_open(&self) -> impl Iterator<Item = (String, &Share)> {
        let waiting = self
            .statistics
            .fates
            .keys()
            .zip(&self.fates)
            .filter(|(fate, _)| matches!(fate, Fate::Waiting | Fate::Limited))
            .map(|(fate, share)| (fate.name(self.ended).to_owned(), share));
        waiting.chain(self.violated.iter().map(|it| {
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
