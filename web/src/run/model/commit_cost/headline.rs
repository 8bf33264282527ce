//! The sentence that compares one variant with two-phase commit.

use std::cmp::Ordering;

use super::{Cost, Row};
use crate::routes::compare::cost::{CostSettings, Time};

/// Compares 2PC with Paxos Commit if that is comparable, or else with the cheaper presumption, or
/// else with 3PC.
pub(crate) fn headline(settings: CostSettings, rows: &[Row]) -> String {
    let cost = |variant: &str| rows.iter().find(|row| row.contender.variant == variant)?.cost;
    let named = |(variant, name)| Some((name, cost(variant)?));
    let base = cost("2pc").expect("2PC is always shown and comparable");
    let opening = format!("With {} databases", settings.participants);

    if let Some(paxos) = cost("paxos-commit")
        && !settings.aborts
        && paxos.counts.messages > base.counts.messages
        && paxos.time > base.time
    {
        return format!(
            "{opening}, Paxos Commit survives a coordinator crash for {} and {} ms more than 2PC.",
            messages(paxos.counts.messages - base.counts.messages, "more"),
            Time(paxos.time.0 - base.time.0)
        );
    }

    let presumptions = [("2pc-pa", "presumed abort"), ("2pc-pc", "presumed commit")];
    let cheaper =
        presumptions.into_iter().filter_map(named).min_by_key(|(_, cost)| cost.counts.messages);
    let (name, other) = named(("paxos-commit", "Paxos Commit"))
        .or(cheaper)
        .or_else(|| named(("3pc", "3PC")))
        .expect("3PC is always shown and comparable");
    let verb = if settings.aborts { "aborts" } else { "commits" };
    format!("{opening}, {name} {verb} with {}.", difference(other, base))
}

/// Describes how a cost differs from that of 2PC.
fn difference(other: Cost, base: Cost) -> String {
    let gap = other.counts.messages.abs_diff(base.counts.messages);
    let sent = match other.counts.messages.cmp(&base.counts.messages) {
        Ordering::Less => format!("{} than", messages(gap, "fewer")),
        Ordering::Equal => "as many messages as".into(),
        Ordering::Greater => format!("{} than", messages(gap, "more")),
    };

    let gap = Time(other.time.0.abs_diff(base.time.0));
    let time = match other.time.cmp(&base.time) {
        Ordering::Less => format!("{gap} ms sooner"),
        Ordering::Equal => "in the same time".into(),
        Ordering::Greater => format!("{gap} ms later"),
    };
    format!("{sent} 2PC, and {time}")
}

fn messages(count: u32, comparative: &str) -> String {
    format!("{count} {comparative} {}", if count == 1 { "message" } else { "messages" })
}
