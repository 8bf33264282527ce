//! Compares the anomalies of random runs at every isolation level with definitions that try every pair of operations.

use std::collections::BTreeSet;

use coordinator_engine::{
    analysis::verdict::{Anomaly, Occurrence, Ruling, Verdict},
    event::Event,
    scenario::{Link, Scenario},
    simulate::simulate,
    trace::Trace,
};
use coordinator_protocols::protocol::{Decision, Level, Note, OutcomeStatus};
use coordinator_tests::draft;
use proptest::{collection::vec, prelude::*, sample::select};

use crate::strategies::{FaultClass, faulted};

/// Returns two or three short transactions on two keys, in a random order and with random faults.
fn run() -> impl Strategy<Value = Scenario> {
    let statement = (
        select(&["r(#)", "r(#)", "r(#)", "w(#)", "w(#)", "r(# for update)"][..]),
        select(&["x", "y"][..]),
    );
    let statement = statement.prop_map(|(verb, key)| verb.replace('#', key));
    let script = vec(vec(statement, 2..=4), 2..=3).prop_flat_map(|all| {
        let turns = all.iter().zip(1..).flat_map(|(own, id)| vec![format!("T{id}"); own.len() + 1]);
        let text: Vec<String> = all.iter().map(|own| own.join(" ")).collect();
        Just(turns.collect::<Vec<_>>())
            .prop_shuffle()
            .prop_map(move |order| format!("{}; order: {}", text.join("; "), order.join(" ")))
    });
    let drafts = (select(&Level::ALL[..]), 1..=2u8, script).prop_map(|(level, shards, script)| {
        draft(level.variant(), shards).with_script(&script).expect("it is a script")
    });
    let drafts = drafts.boxed();
    prop_oneof![Just(FaultClass::None), select(&FaultClass::ALL[..])]
        .prop_flat_map(move |class| faulted(drafts.clone(), class))
}

/// The operations of a run that no crash has undone. Times are positions among its events.
#[derive(Default)]
struct Log {
    /// The reads, as (time, shard, transaction, key, writer).
    reads: Vec<(usize, u8, u8, u8, Option<u8>)>,
    /// The writes, as (time, shard, transaction, key).
    writes: Vec<(usize, u8, u8, u8)>,
    committed: Vec<u8>,
    found: BTreeSet<(Anomaly, u8, u8, u8, Option<u8>)>,
}

impl Log {
    fn of(trace: &Trace) -> Self {
        let mut log = Self::default();
        for (time, event) in trace.events.iter().enumerate() {
            match event {
                Event::Changed { process, status, .. }
                    if status.outcome_status == OutcomeStatus::Decided(Decision::Commit)
                        && trace.setup.leaders().contains(*process)
                        && !log.committed.contains(&process.0) =>
                {
                    log.committed.push(process.0);
                }
                Event::Noted { process, note } => log.note(time, process.0, *note),
                _ => {}
            }
        }
        let committed = log.committed.clone();
        for (one, other) in
            committed.iter().flat_map(|one| committed.iter().map(move |it| (*one, *it)))
        {
            for (key, second) in [(0, 0), (0, 1), (1, 0), (1, 1)] {
                log.compare(one, other, key, second);
            }
        }
        log
    }

    fn note(&mut self, time: usize, shard: u8, note: Note) {
        match note {
            Note::Read { transaction, key, of } => {
                if let Some(writer) =
                    of.filter(|it| *it != transaction && !self.committed.contains(it))
                {
                    self.found.insert((Anomaly::DirtyRead, transaction, writer, key, None));
                }
                self.reads.push((time, shard, transaction, key, of));
            }
            Note::Wrote { transaction, key } => self.writes.push((time, shard, transaction, key)),
            Note::Undid { transaction } if !self.committed.contains(&transaction) => {
                self.reads.retain(|it| (it.1, it.2) != (shard, transaction));
                self.writes.retain(|it| (it.1, it.2) != (shard, transaction));
            }
            _ => {}
        }
    }

    /// Returns the time of a committed transaction's last write of a key, or 0 for the initial value.
    fn written(&self, by: Option<u8>, key: u8) -> Option<usize> {
        let Some(by) = by else { return Some(0) };
        if !self.committed.contains(&by) {
            return None;
        }
        self.writes.iter().rfind(|write| (write.2, write.3) == (by, key)).map(|write| write.0)
    }

    /// Returns the time and the writer of each value that a transaction read from another one.
    fn read(&self, by: u8, key: u8) -> impl Iterator<Item = (usize, Option<u8>)> {
        let own = self.reads.iter().filter(move |it| (it.2, it.3) == (by, key) && it.4 != Some(by));
        own.map(|it| (it.0, it.4))
    }

    fn is_older(&self, one: Option<u8>, other: u8, key: u8) -> bool {
        self.written(one, key)
            .zip(self.written(Some(other), key))
            .is_some_and(|(one, other)| one < other)
    }

    fn compare(&mut self, reader: u8, writer: u8, key: u8, second: u8) {
        let missed =
            |reader, writer, key| self.read(reader, key).any(|it| self.is_older(it.1, writer, key));
        if reader == writer || !missed(reader, writer, key) {
            return;
        }
        let basis =
            self.read(reader, key).filter(|it| Some(it.0) < self.written(Some(reader), key)).last();
        let is_lost = basis.is_some_and(|it| self.is_older(it.1, writer, key))
            && self.is_older(Some(writer), reader, key);
        let cases = [
            (Anomaly::LostUpdate, None, is_lost),
            (
                Anomaly::ReadSkew,
                Some(second),
                self.read(reader, second).any(|it| it.1 == Some(writer)),
            ),
            (
                Anomaly::WriteSkew,
                Some(second),
                reader < writer && key != second && missed(writer, reader, second),
            ),
        ];
        let cases = cases.into_iter().filter(|it| it.2);
        self.found.extend(cases.map(|(anomaly, second, _)| (anomaly, reader, writer, key, second)));
    }

    /// Returns whether the transactions in `left` can follow those in `done` one at a time, with every read and every
    /// order of versions unchanged.
    fn is_serial(&self, done: &[u8], left: &[u8]) -> bool {
        let fits = |next: u8, key: u8| {
            let latest = done.iter().copied().rfind(|it| self.written(Some(*it), key).is_some());
            self.read(next, key).all(|it| it.1 == latest)
                && (self.written(Some(next), key).is_none() || self.is_older(latest, next, key))
        };
        left.is_empty()
            || left.iter().any(|next| {
                let rest: Vec<u8> = left.iter().copied().filter(|it| it != next).collect();
                fits(*next, 0)
                    && fits(*next, 1)
                    && self.is_serial(&[done, &[*next]].concat(), &rest)
            })
    }
}

proptest! {
    #![proptest_config(ProptestConfig { cases: crate::cases(), ..ProptestConfig::default() })]

    #[test]
    fn the_detected_anomalies_match_a_brute_force_check_of_every_pair_of_operations(
        scenario in run(),
    ) {
        let (trace, link) = (simulate(&scenario), Link::new(scenario));
        let (log, all) = (Log::of(&trace), Occurrence::all(&trace, trace.len()));
        let roles = all.iter().map(|it| (it.anomaly, it.reader.0, it.writer.0, it.key, it.other_key));
        prop_assert_eq!(&roles.collect::<BTreeSet<_>>(), &log.found, "{}", link);

        let level = Level::of(&trace.setup).expect("it is a built-in store");
        let verdict = Verdict::asking(&trace, trace.len(), &["SER"]);
        let is_serialisable = verdict.property("SER").is_some_and(|it| it.ruling == Ruling::Holds);
        for it in &all {
            prop_assert!(it.anomaly == Anomaly::DirtyRead || !is_serialisable, "{it:?} {link}");
            prop_assert!(!it.anomaly.is_prevented_by(level, trace.setup.participants), "{it:?} {link}");
            let has = |cursor| Occurrence::all(&trace, cursor).contains(it);
            prop_assert!(!has(it.step) && has(it.step + 1), "{it:?} {link}");
        }
        if level != Level::NoIsolation {
            prop_assert_eq!(is_serialisable, log.is_serial(&[], &log.committed), "{}", link);
        }
    }
}
