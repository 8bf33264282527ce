//! Says how to expose a known mistake that a search has passed.

use alloc::{format, vec::Vec};

use super::Job;
use crate::{
    explore::{Finding, Query, QueryResult, SearchSettings},
    protocol::MistakeInfo,
    report::{NoteKind, NoteReport},
    scenario::{Draft, Link, entry},
};

/// The settings of a search, and the library's examples in which it finds the mistake. Every other
/// example needs one crash and one restart.
const EXPOSED_BY: &[(&str, &[&str])] = &[
    ("crashes=0", &["m5-majority", "m15-no-direction", "m19-forward-order", "m27-ignores-read"]),
    ("crashes=0", &["checkout-no-lock", "kv-dirty-read", "kv-no-read-wait"]),
    ("crashes=0&losses=1", &["m9-aborts-without-acks", "m18-unknown-not-undone"]),
    ("crashes=0&work-failures=1", &["kv-early-release"]),
    ("crashes=0&work-failures=4", &["m23-after-the-pivot"]),
    (
        "crashes=0&async",
        &[
            "m14-refunded-twice",
            "m17-no-tombstone",
            "m24-presumes-while-counting",
            "m28-undo-overtakes-work",
        ],
    ),
    ("crashes=2&recoveries=1", &["m10-old-coordinator", "m13-fresh-voter"]),
    ("crashes=2&recoveries=1", &LARGE),
    ("crashes=1", &["m35-ignores-reported-votes"]),
    ("crashes=3", &["m34-leader-commits-at-once"]),
    ("recoveries=1&rivals=1", &["m7-locks-lost"]),
    ("recoveries=1&work-failures=1", &["kv-m7-locks-lost"]),
    ("recoveries=1&log-restores=1", &["m29-undone-says-done"]),
];
/// The examples that are searched with one participant, because more would take minutes.
const LARGE: [&str; 2] = ["m10-ignores-mbal", "m11-answer-before-force"];

/// Returns the search that finds a mistake in its example.
fn exposing(mistake: &MistakeInfo) -> Option<Query> {
    let row = EXPOSED_BY.iter().find(|(_, examples)| examples.contains(&mistake.scenario));
    let settings = row.map_or("recoveries=1", |(settings, _)| settings);
    let settings = SearchSettings::parse(&format!("{settings}&goal=violated")).ok()?;

    let mut draft =
        Draft { interventions: Vec::new(), ..entry(mistake.scenario)?.scenario().draft() };
    if LARGE.contains(&mistake.scenario) {
        draft.votes.truncate(1);
    }
    Some(settings.of(draft.build().ok()?))
}

impl Job {
    /// Returns a known mistake that this job has passed, and a search of the mistake's example that
    /// finds it. Returns `None` if the scenario's own run already shows a violation.
    pub fn missed_mistake(&self) -> Option<(&'static MistakeInfo, Query)> {
        let Query { scenario, skip, .. } = self.query();
        let is_pass = self.check.result == QueryResult::None && *skip == 0;
        if !is_pass || !self.check.violated_by_run.is_empty() {
            return None;
        }

        let holds = |id| {
            let mut rows = self.check.properties.iter();
            rows.any(|row| row.info.id == id && row.finding == Finding::Holds)
        };
        let mistake = scenario.protocol.mistakes(scenario.options).find(|it| holds(it.breaks))?;
        Some((mistake, exposing(mistake)?))
    }

    /// Describes the [missed mistake](Self::missed_mistake), if there is one.
    pub(super) fn mistake_note(&self) -> Option<NoteReport> {
        let (mistake, search) = self.missed_mistake()?;
        let Query { scenario, .. } = self.query();
        let setting = scenario
            .protocol
            .mistaken_settings(scenario.options)
            .find(|it| it.info.id == mistake.id)?;
        let is_alike = search.scenario.options == scenario.options;

        Some(NoteReport {
            kind: NoteKind::KnownMistake,
            sentence: format!(
                "This search does not expose the known mistake {}, “{}”. In its example{}, it violates {}.",
                mistake.id,
                setting.name,
                if is_alike { "" } else { ", which has other options" },
                scenario.info().family.property_label(mistake.breaks),
            ),
            why: None,
            link: Link::new(entry(mistake.scenario)?.scenario()).shareable(),
        })
    }
}
