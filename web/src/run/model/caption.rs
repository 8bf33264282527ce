//! The caption below the network view.

use std::ops::Range;

use coordinator_engine::{
    event::Event,
    fault::FaultKind,
    trace::{End, Trace},
};
use coordinator_explain::story::{Beat, BeatKind};
use coordinator_protocols::protocol::{
    Decision, Note, OutcomeStatus, Phase, ProcessId, ProcessSet, Role,
};

use super::{at_cursor::AtCursor, stake};
use crate::run::store::Playback;

/// A statement of what happens, and a remark on what it means.
#[derive(Debug, PartialEq, Eq)]
pub(crate) struct Caption {
    pub(crate) text: String,
    pub(crate) remark: String,
    /// Whether the remark is the reason that a line of the rule sheet gives for a decision.
    pub(crate) cites_rule: bool,
}

impl Caption {
    pub(crate) fn new(text: impl Into<String>, remark: impl Into<String>) -> Self {
        Self { text: text.into(), remark: remark.into(), cites_rule: false }
    }

    /// Describes what the current beat has done since the previous stop, or the current step if
    /// playback is paused between two stops or the stop is a single step. After a rewind, it names
    /// the moment instead.
    pub(crate) fn of(at: &AtCursor, playback: Playback) -> Self {
        if let Playback::Rewound(rewind) = playback {
            return Self::new(
                rewind.moment.caption(&at.run),
                "Your change takes effect from here.",
            );
        }

        let Some(beat) = at.beat() else {
            let is_shop = stake::is_shop(&at.run);
            let text = if is_shop { "A customer places an order." } else { at.sentence() };
            return Self::new(text, "");
        };

        let timeline = &at.run.timeline;
        if timeline.is_single_step(at.cursor) {
            return Self::new(at.sentence(), commit_point(at).unwrap_or_default());
        }
        if !playback.is_playing() && !timeline.is_stop(at.cursor) {
            return Self::new(at.sentence(), format!("Step {} of {}", at.cursor, at.run.end()));
        }

        let caption = Self::of_beat(at, beat);
        let reason = at.run.firings().and_then(|firings| firings.reason(&at.run.trace, at.frame()));
        let cites_rule = reason.is_some();
        let remarks: Vec<_> = reason.into_iter().chain(commit_point(at)).collect();
        if remarks.is_empty() {
            return caption;
        }
        Self { remark: remarks.join(" "), cites_rule, ..caption }
    }

    fn of_beat(at: &AtCursor, beat: &Beat) -> Self {
        let trace = &at.run.trace;
        let is_stop = at.run.timeline.is_stop(at.cursor);
        let steps = if is_stop { at.frame() } else { beat.first_step - 1..at.cursor };
        let text = beat.description_of(trace, steps.clone());

        let is_over = beat.last_step == at.cursor;
        if is_over && let Some(consequence) = beat.consequence() {
            return Self::new(consequence, last_remark(trace, beat, &text));
        }

        let text = news(at, steps.start, &text);
        match beat.remark() {
            Some(own) if is_over => Self::new(text, own),
            _ => Self::new(text, remark(at, beat, steps)),
        }
    }
}

/// Returns the remark about the commit point, if the coordinator of the built-in two-phase commit
/// logs "commit" in the current frame. A mistake or a damaged log could still undo that.
fn commit_point(at: &AtCursor) -> Option<String> {
    let trace = &at.run.trace;
    let scenario = &trace.scenario;
    let damages_log = |fault: FaultKind| {
        matches!(
            fault,
            FaultKind::LoseLog
                | FaultKind::SetBackLog
                | FaultKind::FailWrite
                | FaultKind::UncertainWrite
        )
    };
    let is_sound = scenario.program.is_none()
        && scenario.info().id == "2pc"
        && !scenario.protocol.makes_mistake(scenario.options)
        && !scenario.interventions.iter().any(|given| damages_log(given.fault.kind()));

    let leaders = trace.setup.leaders();
    let is_commit_record = |event: &Event| {
        matches!(event, Event::Wrote { process, name, forced: true, .. }
            if leaders.contains(*process) && name == Decision::Commit.name())
    };
    if !is_sound || !at.frame().flat_map(|step| trace.events_of(step)).any(is_commit_record) {
        return None;
    }

    let customer = if stake::is_shop(&at.run) { "customer" } else { "client" };
    Some(format!("Logging “commit” is the commit point: the {customer} can be told."))
}

/// Returns the sentences of `text` that the stop `previous` does not have too, or else the
/// description of the last step.
fn news(at: &AtCursor, previous: u32, text: &str) -> String {
    let run = &at.run;
    let frame = run.timeline.previous_frame(previous)..previous;
    let said = run.beat_at(previous).map(|beat| beat.description_of(&run.trace, frame));
    let said = said.unwrap_or_default();

    let is_new = |sentence: &&str| sentences(&said).all(|old| old != *sentence);
    let new: Vec<_> = sentences(text).filter(is_new).collect();
    if new.is_empty() { at.sentence().into() } else { new.join(" ") }
}

fn sentences(text: &str) -> impl Iterator<Item = &str> {
    text.split_inclusive(". ").map(str::trim_end)
}

/// A word that a newcomer may not know.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Term {
    Key,
    Tombstone,
    Outbox,
    Acceptor,
}

impl Term {
    /// Returns the term that a built-in protocol's event depends on, if any.
    fn of(trace: &Trace, event: &Event) -> Option<Self> {
        if trace.scenario.program.is_some() {
            return None;
        }

        let setup = &trace.setup;
        let role = |id: ProcessId| setup.processes[id.index()].role;
        let has_bus = !setup.with_role(Role::Bus).is_empty();

        match *event {
            Event::Sent {
                from, again: true, phase: Phase::Forward | Phase::Compensation, ..
            } if role(from) == Role::Orchestrator => Some(Self::Key),
            Event::Duplicated { message, .. } => {
                let sender = trace.messages[message.index()].from;
                (role(sender) == Role::Orchestrator).then_some(Self::Key)
            }
            // Nothing is undone if the step has not run yet, or if its key is taken for that of the
            // compensation.
            Event::Noted { note: Note::Settled { saga, step }, .. } => {
                let applied = Note::Applied { saga, step };
                let is_applied =
                    |other: &Event| matches!(other, Event::Noted { note, .. } if *note == applied);
                let mut earlier = trace.events.iter().take_while(|other| *other != event);
                Some(if earlier.any(is_applied) { Self::Key } else { Self::Tombstone })
            }
            Event::Recovered { process } if has_bus && role(process) == Role::Service => {
                Some(Self::Outbox)
            }
            Event::Sent { to, .. } if setup.acceptors().contains(to) => Some(Self::Acceptor),
            _ => None,
        }
    }

    /// Returns the terms that first matter in some steps, in order.
    fn first_in(trace: &Trace, steps: Range<u32>) -> Vec<Self> {
        let mut seen = Vec::new();
        let mut new = Vec::new();
        for step in 0..steps.end {
            for term in trace.events_of(step).iter().filter_map(|event| Self::of(trace, event)) {
                if !seen.contains(&term) {
                    seen.push(term);
                    if steps.contains(&step) {
                        new.push(term);
                    }
                }
            }
        }
        new
    }

    /// Returns a definition that is true even if a mistake leaves the thing out.
    const fn definition(self) -> &'static str {
        match self {
            Self::Key => {
                "A service can recognise a retry only if it has logged the request's key, a unique id."
            }
            Self::Tombstone => {
                "A tombstone records that a step was cancelled. Without one, a late request still runs."
            }
            Self::Outbox => {
                "An unsent event survives a crash only in an outbox, which is logged together with the change."
            }
            Self::Acceptor => {
                "Acceptors store the votes. A vote is chosen once a majority of them has it."
            }
        }
    }
}

/// Returns the remark below the consequence, which says how the run ends.
fn last_remark(trace: &Trace, beat: &Beat, description: &str) -> String {
    match (beat.remark(), beat.kind(), trace.end) {
        (Some(own), ..) => own.into(),
        // The picture shows what becomes of the retries.
        (_, BeatKind::Round, End::Patience | End::Endless) => {
            sentences(description).take(1).collect()
        }
        _ => description.into(),
    }
}

/// Returns the fault just before a round, if no time and no stop have passed since. Such a fault
/// has interrupted the round.
fn simultaneous_fault<'a>(at: &'a AtCursor, beat: &Beat) -> Option<&'a Beat> {
    if beat.kind() != BeatKind::Round || at.frame().start >= beat.first_step {
        return None;
    }

    let run = &at.run;
    let before = run.beat_at(beat.first_step - 1)?;
    let is_now = run.trace.at(before.last_step) == run.trace.at(at.cursor);
    if is_now && run.fault_of(before).is_some() { Some(before) } else { None }
}

/// Returns the most important consequence of the steps of a caption, or an empty string.
fn remark(at: &AtCursor, beat: &Beat, steps: Range<u32>) -> String {
    let trace = &at.run.trace;
    let promised = newly_in_doubt(at, steps.clone());

    if beat.kind() == BeatKind::Fault(FaultKind::Crash) {
        "Everything in memory is lost. Only what is on disk survives.".into()
    } else if let Some(term) = Term::first_in(trace, steps).pop() {
        term.definition().into()
    } else if let Some(fault) = simultaneous_fault(at, beat) {
        format!("At the same moment: {}", fault.caption)
    } else if promised.len() == 1 {
        let name = trace.setup.display_names(promised);
        format!("{name} is now in doubt: it has promised to commit if told to.")
    } else if !promised.is_empty() {
        "The voters are now in doubt: they have promised to commit if told to.".into()
    } else if !at.run.has_rule_sheet() && at.frame().any(|step| logs_decision(trace, step)) {
        "The outcome is on disk, so it survives a crash.".into()
    } else {
        String::new()
    }
}

/// Returns whether a step has both a forced write and a leader's decision.
fn logs_decision(trace: &Trace, step: u32) -> bool {
    let events = trace.events_of(step);
    events.iter().any(|event| matches!(event, Event::Wrote { forced: true, .. }))
        && events.iter().any(|event| {
            matches!(event, Event::Changed { process, status, was }
                if matches!(status.outcome_status, OutcomeStatus::Decided(_))
                    && was.is_open() && trace.setup.leaders().contains(*process))
        })
}

/// Returns the workers that became in doubt during `steps`, and still are at the cursor.
fn newly_in_doubt(at: &AtCursor, steps: Range<u32>) -> ProcessSet {
    let trace = &at.run.trace;
    let mut in_doubt = ProcessSet::EMPTY;
    for event in steps.flat_map(|step| trace.events_of(step)) {
        if let Event::Changed { process, status, was: OutcomeStatus::Undecided } = event
            && status.outcome_status == OutcomeStatus::InDoubt
            && at.snapshot.processes[process.index()].in_doubt()
        {
            in_doubt.insert(*process);
        }
    }
    in_doubt.intersection(trace.setup.workers())
}

#[cfg(test)]
mod tests {
    use std::rc::Rc;

    use coordinator_engine::scenario::{Scenario, entry};

    use super::*;
    use crate::run::model::{run::Run, samples};

    fn caption(id: &str, cursor: u32, playing: bool) -> (String, String) {
        let run = Rc::new(Run::of(&entry(id).expect("it is in the library").scenario()));
        let Caption { text, remark, .. } =
            Caption::of(&AtCursor::new(&run, cursor), Playback::starting(playing));
        (text, remark)
    }

    #[test]
    fn a_pause_within_a_beat_describes_the_step() {
        let (text, remark) = caption("2pc-commit", 2, false);
        assert_eq!((&*text, &*remark), ("Checkout sends VOTE-REQ to Inventory.", "Step 2 of 39"));
        assert_eq!(caption("2pc-commit", 4, false).0, caption("2pc-commit", 7, true).0);
        assert!(caption("2pc-commit", 7, false).0.starts_with("Shipping receives VOTE-REQ"));
    }

    #[test]
    fn remarks_follow_the_events() {
        assert!(caption("2pc-commit", 22, true).1.contains("in doubt"));
        assert_eq!(caption("2pc-commit", 38, true).1, "");
    }

    #[test]
    fn a_decision_a_presumption_and_a_takeover_come_with_their_reason() {
        for (id, reason) in [
            ("2pc-commit", "Checkout had a YES from every database. Logging “commit” is"),
            ("2pc-lost-vote", "Checkout lacked a YES from some database"),
            ("m5-majority", "Checkout had a YES from most databases."),
            ("m3-forgets-commit", "Checkout no longer knew this order"),
            ("3pc-coordinator-crash", "Inventory heard no decision in time, and came next"),
            ("paxos-commit-leader-crash", "Standby did not know the outcome, and began a ballot"),
            ("saga-refused", "Checkout heard that a step was refused"),
        ] {
            let run = Rc::new(Run::of(&entry(id).expect("it is in the library").scenario()));
            let caption = |stop| Caption::of(&AtCursor::new(&run, stop), Playback::PLAYING);
            let reasons: Vec<_> =
                run.timeline.stops().map(caption).filter(|it| it.cites_rule).collect();
            assert!(reasons.iter().any(|it| it.remark.starts_with(reason)), "{id}: {reasons:?}");
        }
    }

    #[test]
    fn a_run_ends_on_its_consequence() {
        let (text, remark) = caption("2pc-coordinator-crash", 50, true);
        assert!(
            text.starts_with("The order is stuck") && remark.contains("INQUIRY"),
            "{text} {remark}"
        );
        let (text, remark) = caption("m16-key-after-effect", 37, false);
        assert!(
            text.contains("charged twice") && remark.contains("heard “done”"),
            "{text} {remark}"
        );
    }

    #[test]
    #[cfg_attr(playground, ignore)]
    fn every_stop_says_something_new() {
        for (name, run) in samples::runs() {
            let mut before = String::new();
            for stop in run.timeline.stops() {
                let text = Caption::of(&AtCursor::new(&run, stop), Playback::PLAYING).text;
                let is_said = |sentence| sentences(&before).any(|old| old == sentence);
                let is_futile = |sentence: &str| sentence.starts_with("Messages to ");

                assert!(!sentences(&text).any(is_said), "{name} at {stop}: {text}");
                assert!(!sentences(&text).all(is_futile), "{name} at {stop}: {text}");
                before = text;
            }
        }
    }

    fn captions(scenario: &Scenario) -> Vec<Caption> {
        let run = Rc::new(Run::of(scenario));
        let caption = |stop| Caption::of(&AtCursor::new(&run, stop), Playback::PLAYING);
        run.timeline.stops().map(caption).collect()
    }

    #[test]
    fn the_commit_point_is_named_only_if_nothing_can_undo_it() {
        for (settings, count) in [
            ("2pc", 1),
            ("2pc-pc", 1),
            ("2pc\nvotes: read, yes", 1),
            ("2pc\nafter step 23: crash C", 1),
            ("2pc\nafter step 22: crash C", 0),
            ("2pc\nvotes: read, read", 0),
            ("2pc\nvotes: no, yes", 0),
            ("2pc\nmistake: m3", 0),
            ("3pc", 0),
        ] {
            let run = Scenario::from_text(&format!("protocol: {settings}")).expect("it is valid");
            assert_eq!(commit_points(&run), count, "{settings}");
        }
        for id in ["2pc-log-lost", "2pc-write-uncertain"] {
            assert_eq!(commit_points(&entry(id).expect("it is in the library").scenario()), 0);
        }
    }

    fn commit_points(scenario: &Scenario) -> usize {
        captions(scenario).iter().filter(|stop| stop.remark.contains("commit point")).count()
    }

    #[test]
    fn a_caption_that_grows_does_not_tell_its_start_again() {
        let text = "protocol: 3pc\nafter step 25: cut the network between p2 and C, p1, p3";
        let all = captions(&Scenario::from_text(text).expect("it is valid"));
        let timeouts = all.iter().filter(|stop| stop.text.contains("Checkout times out"));
        assert_eq!(timeouts.count(), 1, "{all:#?}");
    }

    #[test]
    fn a_fault_that_interrupts_a_round_is_not_told_as_its_consequence() {
        let text = "protocol: 2pc\nafter step 2: crash p3";
        let all = captions(&Scenario::from_text(text).expect("it is valid"));
        let remark = "At the same moment: Shipping crashes.";
        assert!(all.iter().any(|stop| stop.remark == remark), "{all:#?}");
    }

    #[test]
    fn the_last_reason_names_everyone_who_followed_the_rule() {
        let mistake = entry("m4-aborts-alone").expect("it is in the library").scenario();
        let all = captions(&mistake);
        let last = all.last().expect("the run has stops");
        assert!(last.remark.starts_with("Both databases had voted YES"), "{all:#?}");
    }

    #[test]
    #[cfg_attr(playground, ignore)]
    fn the_last_remark_is_no_definition() {
        let definitions =
            [Term::Key, Term::Tombstone, Term::Outbox, Term::Acceptor].map(Term::definition);
        for (name, run) in samples::runs() {
            let remark = Caption::of(&AtCursor::new(&run, run.end()), Playback::PLAYING).remark;
            assert!(!definitions.contains(&&*remark), "{name}: {remark}");
        }
    }

    #[test]
    fn a_term_is_explained_once_before_the_end() {
        for (id, term) in [
            ("m16-key-after-effect", Term::Key),
            ("saga-late-step", Term::Tombstone),
            ("m21-no-outbox", Term::Outbox),
            ("paxos-commit-two-leaders", Term::Acceptor),
        ] {
            let all = captions(&entry(id).expect("it is in the library").scenario());
            let remarks = all.into_iter().map(|it| it.remark);
            assert_eq!(remarks.filter(|it| it == term.definition()).count(), 1, "{id}");
        }
    }
}
