//! Seeded random runs of a store, and the history that their clients observe.

use coordinator_engine::{
    event::{Event, Planned},
    scenario::{Draft, Fault, Intervention, MessageRef, Trigger},
    simulate::simulate,
    trace::{MessageView, Trace},
};
use coordinator_protocols::protocol::{Decision, FactValue, OutcomeStatus, Phase, ProcessId};
use proptest::{
    collection::vec,
    prelude::*,
    sample::{Index, select},
    strategy::ValueTree,
    test_runner::TestRunner,
};

use super::definition::{Access, History, KEYS, Transaction};
use crate::strategies::{FaultClass, faulted};

/// The keys, in the order of their indexes.
const NAMES: [&str; KEYS] = ["x", "y", "z", "stock"];

/// Returns an endless, fixed sequence of runs of these drafts, with generated scripts and faults.
pub(super) fn runs(stores: Vec<Draft>) -> impl Iterator<Item = Trace> {
    let drafts = (select(stores), script())
        .prop_map(|(store, script)| store.with_script(&script).expect("it is a script"))
        .boxed();
    let scenarios = prop_oneof![Just(FaultClass::None), select(&FaultClass::ALL[..])]
        .prop_flat_map(move |class| faulted(drafts.clone(), class));
    let cases = (scenarios, vec((0..22u8, any::<Index>(), 1..300u32), 0..=4));
    let mut runner = TestRunner::deterministic();
    std::iter::repeat_with(move || {
        let (scenario, faults) = cases.new_tree(&mut runner).expect("it has no filter").current();
        faults.into_iter().fold(simulate(&scenario), with_fault)
    })
}

/// Returns two to four transactions on two to four keys, usually with an order.
fn script() -> impl Strategy<Value = String> {
    let transactions = select(&[2, 2, 3, KEYS][..]).prop_flat_map(|keys| {
        let verb = select(&["r(#)", "r(#)", "r(#)", "w(#)", "w(#)", "w(#)", "r(# for update)"][..]);
        let mixed = vec((verb, select(&NAMES[..keys])), 1..=4);
        // A report or a transfer, which touches every key.
        let uniform = (select(&["r(#)", "w(#)"][..]), Just(NAMES[..keys].to_vec()).prop_shuffle())
            .prop_map(|(verb, keys)| keys.into_iter().map(|key| (verb, key)).collect());
        vec(prop_oneof![mixed, uniform], 2..=4)
    });
    let bursts = prop::option::weighted(0.85, vec((any::<Index>(), 1..=5usize), 12));
    (transactions, bursts).prop_map(|(all, bursts)| {
        let statements = |own: &Vec<(&str, &str)>| {
            own.iter().map(|(verb, key)| verb.replace('#', key)).collect::<Vec<_>>().join(" ")
        };
        let mut parts: Vec<String> = all.iter().map(statements).collect();
        parts.extend(bursts.map(|it| order(all.iter().map(|own| own.len() + 1).collect(), &it)));
        parts.join("; ")
    })
}

/// Returns an order in which transactions take several turns in a row. After a plain shuffle, almost every transaction
/// would start before any other commits.
fn order(mut left: Vec<usize>, bursts: &[(Index, usize)]) -> String {
    let mut turns = vec!["order:".to_owned()];
    let chosen: Vec<_> =
        bursts.iter().map(|(id, length)| (id.index(left.len()), *length)).collect();
    for (id, length) in chosen.into_iter().chain((0..left.len()).map(|id| (id, usize::MAX))) {
        let length = length.min(left[id]);
        left[id] -= length;
        turns.extend(vec![format!("T{}", id + 1); length]);
    }
    turns.join(" ")
}

/// Repeats a run with one more fault at one of its own messages. Faults that are chosen blindly often miss, and their
/// restarts come too late for a running transaction to notice.
fn with_fault(trace: Trace, (kind, place, ticks): (u8, Index, u32)) -> Trace {
    // A late decision leaves a shard prepared while the others move on.
    let is_target = |it: &&MessageView| it.copy == 0 && (kind < 14 || it.phase == Phase::Decision);
    let sent: Vec<_> = trace.messages.iter().filter(|it| !it.again).filter(is_target).collect();
    if sent.is_empty() {
        return trace;
    }
    let &&MessageView { from, to, nth, sent_in, .. } = place.get(&sent);
    let message = MessageRef::new(from, to, nth);
    let at = |trigger, fault| Intervention { trigger, fault };
    let when_sent = |fault| at(Trigger::Sent(message), fault);
    let late = |message| when_sent(Fault::Delay { message, ticks });
    let restart = |process| {
        let step = sent_in + ticks % 4;
        let crash = at(Trigger::Step(step), Fault::Crash(process));
        vec![crash, at(Trigger::Step(step + 1), Fault::Recover(process))]
    };
    let bad_write = |fault| {
        let recovery = at(Trigger::AfterCrash { process: to, nth: 1 }, Fault::Recover(to));
        vec![at(Trigger::BeforeWrite { process: to, nth: 1 }, fault), recovery]
    };
    let mut draft = trace.scenario.draft();
    draft.interventions.extend(match kind {
        0 => vec![when_sent(Fault::Drop(message))],
        1 | 2 => {
            vec![when_sent(Fault::Duplicate(message)), late(MessageRef { copy: 1, ..message })]
        }
        3 => vec![when_sent(Fault::Deliver(message))],
        4 => vec![at(Trigger::AfterWorkStart { process: to, nth: 1 }, Fault::Finish(to))],
        5 => bad_write(Fault::FailWrite(to)),
        6 => bad_write(Fault::UncertainWrite(to)),
        7 => vec![
            at(Trigger::BeforeWrite { process: from, nth: 1 }, Fault::Advance(from)),
            at(Trigger::AfterWrite { process: from, nth: 2 }, Fault::Flush(from)),
            when_sent(Fault::Rival(to)),
        ],
        12 => (0..3).map(|timer| when_sent(Fault::Fire { process: from, timer })).collect(),
        8 | 9 => restart(from),
        10 | 11 | 14 => restart(to),
        15 => [vec![late(message)], restart(to)].concat(),
        // With its client down, a restarted shard stays in doubt.
        16 | 17 => {
            let lost = [Fault::Drop(message), Fault::Crash(from)].map(when_sent);
            [lost.into(), restart(to)].concat()
        }
        _ => vec![late(message)],
    });
    draft.build().map_or(trace, |scenario| simulate(&scenario))
}

/// Returns what the clients observed, from their messages and decisions, and the final rows of the idle shards.
///
/// It ignores the notes of the shards, from which the core derives its verdicts.
pub(super) fn observe(trace: &Trace) -> History {
    let clients = trace.setup.script.transactions.len();
    let mut all = vec![Transaction::default(); clients];
    let mut has_begun = vec![false; clients];
    let mut received = vec![""; clients];
    for event in &trace.events {
        let Some(id) = event.process().map(ProcessId::index).filter(|id| *id < clients) else {
            continue;
        };
        match event {
            Event::Sent { .. } if !has_begun[id] => {
                has_begun[id] = true;
                all[id].after = (0..clients).filter(|other| all[*other].is_committed).collect();
            }
            Event::Received { message, .. } => received[id] = &trace.messages[message.index()].name,
            // A client that moves on has accepted the answer that it last received.
            Event::Planned { plan, .. } if plan.iter().any(moves_on) => {
                let operation = trace.setup.script.transactions[id][all[id].accesses.len()];
                all[id].accesses.extend(access(usize::from(operation.object), received[id]));
            }
            Event::Changed { status, .. } => {
                all[id].is_committed |=
                    status.outcome_status == OutcomeStatus::Decided(Decision::Commit);
            }
            _ => {}
        }
    }
    for (own, script) in all.iter().zip(&trace.setup.script.transactions) {
        assert!(!own.is_committed || own.accesses.len() == script.len(), "an answer was missed");
    }
    History { transactions: all, last: final_rows(trace) }
}

fn moves_on(effect: &Planned) -> bool {
    let Planned::Send { name, .. } = effect else { return false };
    ["READ", "WRITE", "VOTE-REQ"].iter().any(|it| name.starts_with(it))
}

/// Decodes the answer to a statement: `OK`, `VALUE x` or `VALUE x by T1`.
fn access(key: usize, answer: &str) -> Option<Access> {
    if answer == "OK" {
        return Some(Access::Write(key));
    }
    let writer = answer.strip_prefix("VALUE ")?.strip_prefix(NAMES[key]).expect("it is that key");
    let writer = writer.strip_prefix(" by T").map(|it| it.parse::<usize>().expect("a number") - 1);
    Some(Access::Read(key, writer))
}

fn final_rows(trace: &Trace) -> Vec<(usize, Option<usize>)> {
    let end = trace.snapshot(trace.len());
    let idle = end.processes.iter().filter(|it| it.up && it.status.state == "IDLE");
    let rows = idle.flat_map(|it| &it.status.facts).filter_map(|fact| {
        let key = NAMES.iter().position(|name| *name == fact.name)?;
        let FactValue::Processes(writer) = fact.value else { return Some((key, None)) };
        Some((key, writer.into_iter().next().map(ProcessId::index)))
    });
    rows.collect()
}
