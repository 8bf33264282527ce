//! Describes a deadlock of a store's script, and the change that prevents it.

use alloc::{format, string::String, vec::Vec};

use coordinator_engine::{
    analysis::{
        history::{History, Wait},
        script_warning::ScriptWarning,
    },
    explore::{Deadlock, DeadlockSearch, Remedy},
    scenario::Scenario,
};
use coordinator_protocols::protocol::{ProcessId, Setup};

use crate::report::{NoteKind, NoteReport};

/// Searches a scenario's script for a deadlock, and returns the note about it, if any.
pub(super) fn note(scenario: &Scenario) -> Option<NoteReport> {
    match DeadlockSearch::of(scenario) {
        DeadlockSearch::None => None,
        DeadlockSearch::Found(deadlock) => Some(describe(&deadlock)),
        DeadlockSearch::Unconfirmed => Some(NoteReport {
            kind: NoteKind::Unfinished,
            sentence:
                "The search for a deadlock is unfinished: the locks allow a cycle of waits, but no \
                replay has confirmed it."
                    .into(),
            why: None,
            link: None,
        }),
    }
}

fn describe(deadlock: &Deadlock) -> NoteReport {
    let Deadlock { trace, cursor, cycle, remedy } = deadlock;
    let mut sentence = String::from(
        "These transactions can deadlock without a fault, and then wait until one times out and aborts.",
    );
    sentence.extend(remedy.iter().map(|remedy| advice(&trace.setup, remedy)));

    let history = History::at(trace, *cursor).expect("the run is a store's");
    let waits: Vec<_> = cycle.iter().map(|it| wait(&trace.setup, &history, *it)).collect();
    let (last, earlier) = waits.split_last().expect("a cycle is not empty");
    let mut why = format!("{}, and {last}.", earlier.join(", "));
    if let Some(warning) = ScriptWarning::of_false_conditions(trace, *cursor) {
        why.extend([" ", &warning.sentence]);
    }

    let link = deadlock.link().shareable();
    NoteReport { kind: NoteKind::Deadlock, sentence, why: Some(why), link }
}

fn wait(setup: &Setup, history: &History, Wait { waiter, blocker, key }: Wait) -> String {
    let is_holder = history.row(key).is_some_and(|row| row.holders.contains(blocker));
    let (waiter, blocker, key) =
        (setup.display_name(waiter), setup.display_name(blocker), setup.key_name(key));
    if is_holder {
        format!("{waiter} waits for {blocker}'s lock on {key}")
    } else {
        format!("{waiter} waits behind {blocker} for the lock on {key}")
    }
}

/// Returns the sentence that advises a change, with a space before it.
fn advice(setup: &Setup, Remedy { lock_order, for_update }: &Remedy) -> String {
    let read = |(key, transactions): &(u8, Vec<u8>)| {
        let key = setup.key_name(*key);
        let clients = setup.display_names(transactions.iter().copied().map(ProcessId).collect());
        format!("change r({key}) to r({key} for update) in {clients}")
    };
    let mut changes: Vec<_> = for_update.iter().map(read).collect();

    let mut alternative = String::new();
    if let Some(first) = lock_order.first() {
        let keys: Vec<_> = lock_order.iter().map(|key| setup.key_name(*key)).collect();
        changes.push(format!("use one lock order in every transaction: {}", keys.join(", then ")));
        // A write cannot move before the read that it uses.
        alternative = format!(
            " If a statement cannot move, take its lock earlier, as with r({} for update).",
            setup.key_name(*first)
        );
    }
    format!(" To prevent that, {}.{alternative}", changes.join(", and "))
}
