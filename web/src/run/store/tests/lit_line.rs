//! The lit lines of the rule sheet, at every stop of the library's runs and of seeded ones.

use coordinator_engine::event::Event;
use coordinator_explain::rule_sheet::{RuleFiring, RuleMark, RuleMarkKind};
use coordinator_protocols::protocol::{OutcomeStatus, ProcessId};

use crate::run::{
    model::{at_cursor::AtCursor, caption::Caption, samples},
    store::Playback,
};

/// Returns the process of a timeout or a decision, which a caption always tells.
fn actor(event: &Event) -> Option<ProcessId> {
    match event {
        Event::TimedOut { process, .. } => Some(*process),
        Event::Changed { process, status, was } => {
            let is_decided = matches!(status.outcome_status, OutcomeStatus::Decided(_));
            (is_decided && was.is_open()).then_some(*process)
        }
        _ => None,
    }
}

fn flaw(at: &AtCursor, firings: &[RuleFiring], marks: &[RuleMark]) -> Option<&'static str> {
    let trace = &at.run.trace;
    let is_up = |id: ProcessId| at.snapshot.processes[id.index()].up;
    let has_event = |id| {
        at.frame().flat_map(|step| trace.events_of(step)).any(|event| event.process() == Some(id))
    };

    for lit in marks.iter().filter(|mark| mark.kind == RuleMarkKind::Acts) {
        let names: Vec<_> =
            lit.label.split([':', ',']).flat_map(|part| part.split(" and ")).collect();
        let is_named = |id| names.iter().any(|name| name.trim() == trace.setup.display_name(id));
        if trace.setup.ids().any(|id| is_named(id) && !is_up(id)) {
            return Some("a crashed process acts");
        }

        let mut followed =
            firings.iter().filter(|firing| firing.line == lit.line && firing.step < at.cursor);
        if !followed.any(|firing| is_up(firing.process) && has_event(firing.process)) {
            return Some("nobody follows a lit line in the caption");
        }
    }

    let Caption { text, remark, .. } = Caption::of(at, Playback::PLAYING);
    if marks.is_empty() && (text + &remark).contains(" sends ") && trace.setup.ids().all(is_up) {
        return Some("a send is unlit");
    }

    let is_told = |firing: &&RuleFiring| {
        at.frame().contains(&firing.step)
            && is_up(firing.process)
            && trace.events_of(firing.step).iter().any(|event| actor(event) == Some(firing.process))
    };
    let is_unlit = |firing: &RuleFiring| marks.iter().all(|mark| mark.line != firing.line);
    firings.iter().filter(is_told).any(is_unlit).then_some("a timeout or a decision is unlit")
}

#[test]
#[cfg_attr(playground, ignore)]
fn the_lit_lines_are_those_that_running_processes_follow_in_the_caption() {
    let mut flaws = Vec::new();
    for (name, run) in samples::runs().filter(|(_, run)| run.has_rule_sheet()) {
        let firings = run.firings().expect("the run has a sheet");
        for stop in run.timeline.stops() {
            let at = AtCursor::new(&run, stop);
            let marks = firings.marks(&run.trace, at.frame());
            if let Some(flaw) = flaw(&at, firings.all(), &marks) {
                flaws.push(format!("{name} at {stop}: {flaw}"));
            }
        }
    }
    assert!(flaws.is_empty(), "{flaws:#?}");
}

#[test]
fn a_decision_has_its_reason_before_it_is_announced() {
    let state = super::open("paxos-commit-replicated-happy");
    let caption = Caption::of(&AtCursor::new(&state.run, 34), Playback::PLAYING);
    assert_eq!(caption.text, "Checkout decides to commit.");
    assert!(caption.remark.starts_with("Checkout heard from a majority"), "{caption:?}");
}
