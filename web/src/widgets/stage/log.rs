//! The part of a process's log that its card shows.

use coordinator_protocols::protocol::{ProcessId, ProtocolFamily, Purpose, Role};
use yew::prelude::*;

use super::Input;
use crate::run::diagram::{nodes::Density, text_width};

/// The sign for records that a card has no room for.
const OMITTED: &str = "…";

/// One item of a card's log.
#[derive(Clone, Debug, PartialEq)]
enum Entry {
    /// A record's name, and whether it is on disk.
    Record(String, bool),
    /// One or more records that do not fit.
    Omitted,
}

/// The records on a card.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct Log {
    /// The words before the records, if the card has room for them.
    title: &'static str,
    /// The entries, oldest first.
    entries: Vec<Entry>,
    /// Whether a record explains the outcome, so that the card shows it at every size.
    pub(super) is_essential: bool,
}

impl Log {
    /// Returns a leader's decision or a database's pre-commit or pre-abort, and the latest records
    /// that fit beside it. Outside commit protocols, only a full card has a log.
    pub(super) fn of(input: &Input<'_>, id: ProcessId, density: Density) -> Option<Self> {
        let setup = &input.at.run.trace.setup;
        let role = setup.processes[id.index()].role;
        let is_full = density == Density::Full;
        let is_commit = input.at.run.scenario().info().family == ProtocolFamily::AtomicCommit;
        if !is_full && (!is_commit || role == Role::Acceptor) {
            return None;
        }

        let all = &input.at.snapshot.processes[id.index()].log;
        let last = |purpose| all.iter().rposition(|record| record.purpose == purpose);
        // Once every database has a pre-commit record, that no longer tells them apart.
        let has_pre_commit = |worker: ProcessId| {
            let log = &input.at.snapshot.processes[worker.index()].log;
            log.iter().any(|record| record.purpose == Purpose::PreCommit)
        };
        let shows_decision = role.leads() || setup.workers().into_iter().all(has_pre_commit);
        let decision = if shows_decision { last(Purpose::Decision) } else { None };
        let essential = decision.or_else(|| last(Purpose::PreCommit));

        // These measures follow the style sheet.
        let has_title = is_full || (density == Density::Compact && role.leads());
        let font = if is_full { (input.layout.font * 85 / 100).max(11) } else { 10 };
        let (margin, padding) = if is_full { (font * 2, font * 3 / 2) } else { (6, 5) };
        let name = |nth: usize| setup.record_label(&all[nth].name).into_owned();
        let width = |nth| text_width(&name(nth), font) + padding;
        let mut free = input.layout.card(id).size.width - margin - essential.map_or(0, width);
        if has_title {
            free -= text_width("Log ", font);
        }

        let most = match density {
            Density::Full => all.len(),
            Density::Compact => 1,
            Density::Dense | Density::Micro => 0,
        };
        let (mut entries, mut spare) = (Vec::new(), free);
        for (age, nth) in (0..all.len()).rev().enumerate() {
            if Some(nth) != essential {
                free -= width(nth);
                let is_only = age == 0 && essential.is_none();
                if age >= most || (free < 0 && !is_only) {
                    if entries.first() != Some(&Entry::Omitted) {
                        entries.insert(0, Entry::Omitted);
                        spare -= font;
                    }
                    continue;
                }
                spare -= width(nth);
            }
            entries.insert(0, Entry::Record(name(nth), all[nth].stable));
        }

        let is_title_crowded_out = spare < 0 && entries.contains(&Entry::Omitted);
        let title = if all.is_empty() {
            "Log empty"
        } else if has_title && !is_title_crowded_out {
            "Log"
        } else {
            ""
        };
        Some(Self { title, entries, is_essential: essential.is_some() })
    }

    /// Returns the number of records that are shown.
    pub(super) fn shown(&self) -> usize {
        self.entries.iter().filter(|entry| **entry != Entry::Omitted).count()
    }

    /// Returns the visible words.
    pub(super) fn words(&self) -> impl Iterator<Item = String> {
        let title = (!self.title.is_empty()).then(|| self.title.into());
        title.into_iter().chain(self.entries.iter().map(|entry| match entry {
            Entry::Record(name, _) => name.clone(),
            Entry::Omitted => OMITTED.into(),
        }))
    }

    /// Renders the records, filled if they are on disk. The smallest cards show their initials.
    pub(super) fn view(&self, density: Density) -> Html {
        let entry = |entry: &Entry| {
            let Entry::Record(name, is_stable) = entry else {
                return html! { <span class="omitted">{ OMITTED }{ " " }</span> };
            };

            let class = if *is_stable { "entry" } else { "entry is-volatile" };
            let initials: String = name.split('-').filter_map(|word| word.chars().next()).collect();
            html! {
                <div {class} title={format!("Log record: {name}")} data-initials={initials}>
                    if density != Density::Micro { { name }{ " " } }
                </div>
            }
        };

        html! {
            <>
                if !self.title.is_empty() { <span>{ self.title }{ " " }</span> }
                { for self.entries.iter().map(entry) }
            </>
        }
    }
}
