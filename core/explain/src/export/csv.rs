//! Exports the steps of a run as CSV, quoted as in RFC 4180.

use alloc::{format, string::String, vec::Vec};
use core::fmt::Write;

use coordinator_engine::{analysis::narrate, event::Event, trace::Trace};
use coordinator_protocols::protocol::ProcessSet;

/// Writes one row per step: its number, tick, processes, the number of the intervention that caused
/// it (if any), and a description.
pub(super) fn csv(trace: &Trace) -> String {
    let mut text = String::from("step,tick,processes,intervention,event\n");
    for (step, info) in (0..).zip(&trace.steps) {
        let processes = trace.events_of(step).iter().filter_map(Event::process);
        let processes: ProcessSet = processes.collect();
        let names: Vec<&str> = processes.into_iter().map(|id| trace.setup.name(id)).collect();
        let intervention = info.intervention.map_or_else(String::new, |it| format!("{}", it + 1));
        let words: String = narrate::step(trace, step).chars().flat_map(super::visible).collect();
        let (names, words) = (quoted(&names.join(" ")), quoted(&words));
        let tick = info.at.0;
        writeln!(text, "{},{tick},{names},{intervention},{words}", step + 1)
            .expect("a string takes every text");
    }
    text
}

/// Quotes a field, and prefixes one that a spreadsheet would evaluate as a formula with an
/// apostrophe.
fn quoted(field: &str) -> String {
    if field.trim_start().starts_with(['=', '+', '-', '@']) {
        quoted(&format!("'{field}"))
    } else if field.contains([',', ';', '\t', '"', '\r', '\n']) {
        format!("\"{}\"", field.replace('"', "\"\""))
    } else {
        field.into()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_field_keeps_its_commas_quotes_and_lines() {
        assert_eq!(quoted("C crashes"), "C crashes");
        assert_eq!(quoted("=1+1"), "'=1+1");
        assert_eq!(quoted("a;=1"), "\"a;=1\"");
        assert_eq!(quoted("p1, p2"), "\"p1, p2\"");
        assert_eq!(quoted("a \"b\"\nc"), "\"a \"\"b\"\"\nc\"");
    }
}
