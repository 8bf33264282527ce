//! The replies of a program in another language. The first line is the greeting.
//!
//! Each other line is a list of words, followed by a reply. A request gets the reply of the first line whose words all
//! occur in it, so a mutated reply is still used when the requests change.

use std::sync::{
    Arc, Mutex,
    atomic::{AtomicU32, Ordering},
};

use coordinator_engine::{
    program::{
        Program,
        wire::{Exchange, Replies, canonical},
    },
    scenario::{Draft, Scenario},
    simulate::{recorded, simulate},
};
use serde_json::Value;

use crate::{Target, checks, samples};

pub(crate) const TARGET: Target =
    Target { name: "wire", run, seeds, sources: &["core/engine/src/program/wire"] };

/// A program that replies from a table.
struct Table {
    /// The words that a request must contain, and the reply to it.
    rows: Vec<(String, Arc<str>)>,
    exchanges: Mutex<Vec<Exchange>>,
    misses: AtomicU32,
}

impl Replies for Table {
    fn reply(&self, request: &str) -> Option<Arc<str>> {
        let matches = |words: &str| words.split_whitespace().all(|word| request.contains(word));
        let Some((_, reply)) = self.rows.iter().find(|(words, _)| matches(words)) else {
            self.misses.fetch_add(1, Ordering::Relaxed);
            return None;
        };
        self.exchanges.lock().expect("no thread panicked").push((request.into(), reply.clone()));
        Some(reply.clone())
    }

    fn misses(&self) -> u32 {
        self.misses.load(Ordering::Relaxed)
    }

    fn record(&self, work: &mut dyn FnMut()) -> Vec<Exchange> {
        work();
        self.exchanges.lock().expect("no thread panicked").clone()
    }

    fn speculate(&self, _work: &mut dyn FnMut()) -> bool {
        false
    }
}

fn run(input: &[u8]) -> bool {
    let Some(live) = scenario(&String::from_utf8_lossy(input)) else { return false };
    let recording = recorded(live.clone());
    assert_eq!(simulate(&recording).digest(), simulate(&live).digest());
    checks::save_and_play(&recording);
    true
}

fn scenario(text: &str) -> Option<Scenario> {
    let mut lines = text.lines();
    let greeting: Value = serde_json::from_str(lines.next()?).ok()?;
    let rows = lines.filter_map(row).collect();
    let table = Table { rows, exchanges: Mutex::default(), misses: AtomicU32::new(0) };
    let program = checks::accepted(Program::connected(&greeting, Arc::new(table)))?;
    let draft = Draft::of_program(&program, 2);
    checks::shortened(&draft.build().expect("a program runs with two participants"))
}

/// Parses a line, and makes its reply canonical, as a session does.
fn row(line: &str) -> Option<(String, Arc<str>)> {
    let (words, reply) = line.split_at(line.find('{')?);
    let reply = canonical(&serde_json::from_str(reply).ok()?);
    assert_eq!(canonical(&serde_json::from_str(&reply).expect("it is JSON")), reply);
    Some((words.into(), reply.into()))
}

/// Returns a recorded run of each seed.
pub(crate) fn scenarios() -> impl Iterator<Item = Scenario> {
    let seeds = samples::files("tests/fuzz/seeds/wire", "txt").into_iter();
    seeds.map(|seed| recorded(scenario(&seed).expect("the seed has a valid greeting")))
}

fn seeds() -> Vec<Vec<u8>> {
    samples::files("tests/fuzz/seeds/wire", "txt").into_iter().map(Vec::from).collect()
}
