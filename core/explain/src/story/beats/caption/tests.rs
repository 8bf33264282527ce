//! Checks the typed captions of seeded random runs with several faults against their events.

use alloc::{string::ToString, vec::Vec};

use coordinator_engine::{
    scenario::{LIBRARY, Link, Scenario, entry},
    simulate::simulate,
};
use coordinator_protocols::{
    protocol::{Convention, Decision, Phase, Role},
    vocabulary::paxos::PaxosMessage,
};

use super::{
    action::{Basis, Change},
    *,
};
use crate::{
    batch::{Batch, FaultRates},
    story::{
        Explanation,
        beats::{Beat, BeatKind},
        words::MAX_WORDS,
    },
};

/// Checks every beat of each library run, as it is and with random losses, a crash and perhaps a
/// restart.
fn for_each_beat(check: impl Fn(&Trace, &Beat, &Caption<'_>) -> bool) {
    for (seed, entry) in (0..).zip(LIBRARY) {
        let scenario = entry.scenario();
        let recover_after = (seed % 3 > 0).then_some(20 + seed);
        let rates = FaultRates { lost: 120, crashed: 350, recover_after };
        let batch = Batch::new(&scenario, rates, Convention::GrayLamport).expect("they are valid");
        for trace in
            [simulate(&scenario), batch.run(seed), batch.run(seed + 1000).with_shop_names()]
        {
            for beat in Beat::all(&trace) {
                let caption = Caption::fitted(&trace, beat.steps(), MAX_WORDS);
                let link = || Link::new(trace.scenario.clone()).to_string();
                assert!(check(&trace, &beat, &caption), "{}: {beat:?}\n{}", entry.id, link());
            }
        }
    }
}

/// Returns each action of a caption with its sentence's index and one of its processes.
fn actions<'a>(caption: &Caption<'a>) -> Vec<(usize, ProcessId, Action<'a>)> {
    let mut all = Vec::new();
    for (place, sentence) in caption.sentences.iter().enumerate() {
        let (who, actions) = match sentence {
            Sentence::Acts(clause) => (clause.who, clause.actions.clone()),
            Sentence::Restart { id, decision, .. } => {
                (ProcessSet::one(*id), Vec::from_iter(*decision))
            }
            _ => continue,
        };
        all.extend(who.into_iter().flat_map(|id| actions.iter().map(move |it| (place, id, *it))));
    }
    all
}

fn events(trace: &Trace, steps: Range<u32>) -> impl Iterator<Item = (u32, &Event)> {
    steps.flat_map(|step| trace.events_of(step).iter().map(move |it| (step, it)))
}

#[test]
#[cfg_attr(playground, ignore)]
fn no_decision_or_effect_comes_before_the_message_that_caused_it() {
    for_each_beat(|trace, beat, caption| {
        let (all, steps) = (actions(caption), beat.steps());
        let is_in_order = |(step, event): (u32, &Event)| {
            let id = event.process()?;
            let effect = action(trace, step, steps.end, event, Detail::NoLogs).filter(|it| {
                matches!(it, Action::Decide(..) | Action::Change { .. } | Action::End { .. })
            })?;
            let is_effect = |it: Action<'_>| {
                it == effect
                    || matches!((it, effect), (Action::Decide(a, _), Action::Decide(b, _)) if a == b)
            };
            let received = events(trace, steps.start..step + 1)
                .filter(|(_, it)| matches!(it, Event::Received { process, .. } if *process == id));
            let cause = &trace.messages[received.last()?.1.message()?.index()];
            let is_cause = |it: Action<'_>| {
                matches!(it, Action::Send { meaning, to, name, .. } if to.contains(id)
                    && meaning == Meaning::of(&trace.setup, cause)
                    && (name.is_empty() || name == cause.name))
            };
            let sent = all.iter().find(|it| it.1 == cause.from && is_cause(it.2))?.0;
            let done = all.iter().rfind(|it| it.1 == id && is_effect(it.2))?.0;
            Some(cause.sent_in < steps.start || sent < done)
        };
        events(trace, beat.steps()).filter_map(is_in_order).all(|it| it)
    });
}

#[test]
#[cfg_attr(playground, ignore)]
fn a_title_names_something_that_happens_in_its_beat() {
    for_each_beat(|trace, beat, caption| {
        let has = |is_match: &dyn Fn(&Event) -> bool| {
            events(trace, beat.steps()).any(|it| is_match(it.1))
        };
        let notes = |is_match: &dyn Fn(Note) -> bool| {
            has(&|it| matches!(it, Event::Noted { note, .. } if is_match(*note)))
        };
        let names = |wanted: &str| {
            has(
                &|it| matches!(it, Event::Sent { name, .. } | Event::Wrote { name, .. } if name.eq_ignore_ascii_case(wanted)),
            )
        };
        let works =
            |wanted| has(&|it| matches!(it, Event::WorkEnded { work, .. } if *work == wanted));
        let decides = |wanted: Decision| {
            has(&|it| it.new_decision() == Some(wanted))
                || notes(&|it| matches!(it, Note::Ended { decision, .. } if decision == wanted))
        };
        match caption.title() {
            Some(Title::PreCommit) => names("pre-commit"),
            Some(Title::PreAbort) => names("pre-abort"),
            Some(Title::Adopt(decision) | Title::Ended(decision)) => decides(decision),
            Some(Title::Decide | Title::Chosen) => has(&|it| it.new_decision().is_some()),
            Some(Title::Step { step, undoes: false }) => {
                works(Work::Step(step))
                    || notes(&|it| matches!(it, Note::Applied { step: own, .. } if own == step))
            }
            Some(Title::Step { step, undoes: true }) => {
                works(Work::Compensate(step))
                    || notes(&|it| matches!(it, Note::Compensated { step: own, .. } if own == step))
            }
            Some(Title::Ballot(ballot)) => names(&format!("1a({ballot})")),
            Some(Title::Vote) => has(&|it| matches!(it, Event::Sent { vote: Some(_), .. })),
            Some(Title::LockWait) => notes(&|it| matches!(it, Note::Waits { .. })),
            Some(Title::Timeout) => has(&|it| matches!(it, Event::TimedOut { .. })),
            // An acknowledgement is the least that a beat can have.
            Some(Title::Phase(Phase::Receipt)) => {
                !notes(&|it| matches!(it, Note::Applied { .. } | Note::Compensated { .. }))
            }
            Some(_) => true,
            None => beat.last_step == trace.len(),
        }
    });
}

#[test]
#[cfg_attr(playground, ignore)]
fn a_decision_is_called_new_unless_the_process_restarts_with_it() {
    for_each_beat(|trace, beat, caption| {
        actions(caption).into_iter().all(|(_, id, action)| {
            let Action::Decide(decision, basis) = action else { return true };
            let own = |end| events(trace, 0..end).filter(move |it| it.1.process() == Some(id));
            let earlier = own(beat.first_step - 1).filter_map(|it| it.1.new_decision()).last();
            let restarts =
                trace.events_of(beat.first_step - 1).contains(&Event::Recovered { process: id });
            let has_log = !trace.snapshot(beat.first_step).processes[id.index()].log.is_empty();
            let keeps = restarts && has_log;
            if basis == Basis::Restored { keeps } else { !keeps || earlier != Some(decision) }
        })
    });
}

#[test]
#[cfg_attr(playground, ignore)]
fn acceptors_store_votes_and_never_decide() {
    for_each_beat(|trace, _, caption| {
        let acceptors = trace.setup.with_role(Role::Acceptor);
        actions(caption).into_iter().all(|(_, id, action)| match action {
            Action::Decide(..) => !acceptors.contains(id),
            Action::Store
            | Action::Send { meaning: Meaning::Paxos(PaxosMessage::Stored(_)), .. } => {
                let subject =
                    Subject { trace, steps: caption.steps.clone(), who: ProcessSet::one(id) };
                acceptors.contains(id) && !subject.predicate(action).contains("commit")
            }
            _ => true,
        })
    });
}

#[test]
#[cfg_attr(playground, ignore)]
fn an_effect_is_called_a_repeat_exactly_if_it_is_one() {
    for_each_beat(|trace, beat, caption| {
        actions(caption).into_iter().all(|(.., action)| {
            let Action::Change { saga, step, change: Change::Effect { undoes, is_repeat } } =
                action
            else {
                return true;
            };
            let wanted = if undoes {
                Note::Compensated { saga, step }
            } else {
                Note::Applied { saga, step }
            };
            let count = |end| {
                events(trace, 0..end)
                    .filter(|it| matches!(it.1, Event::Noted { note, .. } if *note == wanted))
                    .count()
            };
            let (before, after) = (count(beat.first_step - 1), count(beat.last_step));
            after > before && if is_repeat { after > 1 } else { before == 0 }
        })
    });
}

#[test]
#[cfg_attr(playground, ignore)]
fn every_caption_is_whole_and_only_the_last_has_the_consequence() {
    for_each_beat(|trace, beat, _| {
        let is_whole =
            beat.caption.ends_with('.') && beat.caption.split_whitespace().count() <= MAX_WORDS;
        let is_named = beat.kind() != BeatKind::Violation
            || trace.setup.program.is_some()
            || !beat.caption.contains("“isolation”");
        let ends = match beat.consequence() {
            Some(it) => {
                beat.last_step == trace.len()
                    && beat.caption.ends_with(it)
                    && !beat.caption.contains("lazily")
            }
            None => beat.last_step < trace.len(),
        };
        is_whole && is_named && ends
    });
}

fn library(id: &str) -> Trace {
    simulate(&entry(id).expect("it is in the library").scenario())
}

fn run(text: &str) -> Trace {
    simulate(&Scenario::from_text(text).expect("the run is valid"))
}

#[test]
fn the_headline_states_the_harm_and_the_last_caption_what_remains() {
    for (id, harm, remains) in [
        (
            "m16-key-after-effect",
            "The customer paid $60 for a $30 order.",
            "The item is reserved, the card is charged twice and the parcel is shipped.",
        ),
        (
            "m21-no-outbox",
            "The customer paid $30, and the parcel never ships.",
            "The item is reserved and the card is charged $30, but no parcel ships.",
        ),
        (
            "3pc-split-brain",
            "Inventory committed, but Payment and Shipping aborted.",
            "The decision is split. The item is reserved, but the card is not charged and no parcel ships.",
        ),
        (
            "paxos-commit-two-leaders",
            "Checkout and Standby competed to lead, and all three databases aborted.",
            "The item is not reserved, the card is not charged and no parcel ships.",
        ),
        (
            "checkout-lost-update",
            "The stock count is 2, but should be 1.",
            "Customer 1 pays nothing. Customer 2 pays $30 and gets a parcel. The stock shows 2.",
        ),
    ] {
        let Explanation { outcome, beats, .. } = Explanation::of(&library(id).with_shop_names());
        assert_eq!((&*outcome, beats.last().and_then(Beat::consequence)), (harm, Some(remains)));
    }
}

#[test]
fn a_skipped_compensation_is_not_called_late() {
    let trace = run(
        "protocol: checkout\nmistake: m20\nvotes: yes, yes, no\njust after Payment's 1st message: crash Payment",
    );
    let outcome = Explanation::of(&trace).outcome;
    assert_eq!(outcome, "The saga undid the Inventory step, but never undid the Payment step.");
}

#[test]
fn a_dirty_read_and_a_lock_wait_have_captions() {
    let has = |id, words| Beat::all(&library(id)).iter().any(|it| it.caption.contains(words));
    assert!(has("checkout-no-lock", "Saga 2 reads a value that saga 1 can still undo."));
    assert!(has("kv-two-transactions", "T1 waits for T2's lock on y"));
}

#[test]
fn the_first_run_has_the_same_beats_from_either_constructor() {
    let trace = library("2pc-commit").with_shop_names();
    assert_eq!(Beat::of_correct_commit(&trace), Beat::all(&trace));
}
