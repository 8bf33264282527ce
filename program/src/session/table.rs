//! The table of a program's replies, which grows as the core makes new requests.

#![expect(
    clippy::disallowed_types,
    reason = "requests share long prefixes, which make a tree slow, and the index is never iterated"
)]

use std::{
    collections::{BTreeSet, HashMap},
    mem::replace,
    sync::{Arc, Mutex, MutexGuard, PoisonError},
};

use coordinator_engine::program::wire::{Exchange, Replies};

use super::{
    Error, Transport, describe::situation, endless::EndlessRuns, growth::Growth, numbered,
    parse_reply, repeats::RepeatTest,
};

/// The maximum number of distinct requests, and the maximum total size of requests and replies.
const MAX_ROWS: usize = 100_000;
const MAX_BYTES: usize = 128 << 20;
/// The maximum number of rows that only speculation has needed.
const MAX_SPECULATIVE_ROWS: usize = 30_000;
/// The maximum number of rows that random runs add.
const MAX_SAMPLED_ROWS: usize = 20_000;

/// A [`Table`] that a [`Program`](coordinator_engine::program::Program) can share.
pub(super) struct Shared(Mutex<Table>);

#[expect(clippy::struct_excessive_bools, reason = "the flags are independent")]
pub(super) struct Table {
    pub(super) transport: Box<dyn Transport>,
    /// The exchanges, oldest first. The index of a row is the `id` of its request.
    pub(super) rows: Vec<Exchange>,
    index: HashMap<Arc<str>, usize>,
    bytes: usize,
    /// The number of rows that a fresh instance of the program has confirmed.
    pub(super) confirmed: usize,
    /// The first error. The program gets no requests after it.
    pub(super) failure: Option<Error>,
    pub(super) is_at_limit: bool,
    /// The error of a speculative request. It becomes the `failure` only if a real run needs
    /// another reply.
    speculative_failure: Option<Error>,
    misses: u32,
    /// The rows used since recording began.
    recorded: Option<BTreeSet<usize>>,
    /// During speculation, whether no reply has been withheld so far.
    pub(super) speculation: Option<bool>,
    /// The rows that only speculation has needed. They do not count towards `growth`.
    speculative: BTreeSet<usize>,
    /// The rows that no verdict depends on, and whether new rows are of that kind.
    aside: BTreeSet<usize>,
    is_aside: bool,
    /// The number of rows that random runs have added, and whether new rows are of that kind.
    sampled: usize,
    is_sampling: bool,
    pub(super) growth: Growth,
    /// Whether a growing variable is tolerated, because the current work ends even so.
    pub(super) allows_growth: bool,
    pub(super) speculative_growth: Growth,
    pub(super) repeats: RepeatTest,
    pub(super) endless: EndlessRuns,
}

impl Shared {
    pub(super) fn new(transport: Box<dyn Transport>) -> Self {
        Self(Mutex::new(Table {
            transport,
            rows: Vec::new(),
            index: HashMap::new(),
            bytes: 0,
            confirmed: 0,
            failure: None,
            is_at_limit: false,
            speculative_failure: None,
            misses: 0,
            recorded: None,
            speculation: None,
            speculative: BTreeSet::new(),
            aside: BTreeSet::new(),
            is_aside: false,
            sampled: 0,
            is_sampling: false,
            growth: Growth::default(),
            allows_growth: false,
            speculative_growth: Growth::default(),
            repeats: RepeatTest::default(),
            endless: EndlessRuns::default(),
        }))
    }

    pub(super) fn lock(&self) -> MutexGuard<'_, Table> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Table {
    /// Returns the row of a request. Known rows stay available after a failure, because drivers
    /// replay their steps.
    fn row(&mut self, request: &str) -> Option<usize> {
        let row = self.index.get(request).copied().or_else(|| self.add(request))?;

        if !self.is_aside && self.aside.remove(&row) {
            self.confirmed = self.confirmed.min(row);
        }
        if self.speculation.is_none() && self.speculative.remove(&row) {
            let reply = serde_json::from_str(&self.rows[row].1).unwrap_or_default();
            self.growth.observe(request, &reply);
        }

        if !self.allows_growth
            && let Some(why) = self.growth.exceeded()
        {
            self.stop_at_limit(why);
        }

        self.passes_repeat_test(row).then_some(row)
    }

    /// Sends a new request to the program.
    fn add(&mut self, request: &str) -> Option<usize> {
        if !self.may_send() {
            return None;
        }

        let is_full = self.rows.len() >= MAX_ROWS || self.bytes > MAX_BYTES;
        if self.speculation.is_some() {
            let is_spent = if self.is_sampling {
                self.sampled >= MAX_SAMPLED_ROWS
            } else {
                self.speculative.len() >= MAX_SPECULATIVE_ROWS
                    || self.speculative_growth.exceeded().is_some()
            };
            if is_full || is_spent {
                return None;
            }
        } else if is_full {
            let hint =
                self.growth.hint().unwrap_or_else(|| "Use fewer participants or faults.".into());
            self.stop_at_limit(format!(
                "The program has too many states: the limit is {MAX_ROWS} distinct requests or {} MiB. {hint}",
                MAX_BYTES >> 20
            ));
            return None;
        }

        let row = self.rows.len();
        let line = self.transport.exchange(&numbered(request, row));
        let (text, reply) = match line.and_then(|line| parse_reply(&line, row)) {
            Ok(reply) => reply,
            Err(Error(why)) => {
                self.fail(Error(format!("{why} This happened when {}.", situation(request))));
                return None;
            }
        };

        if self.speculation.is_some() {
            self.speculative.insert(row);
            self.sampled += usize::from(self.is_sampling);
            self.aside.extend(self.is_aside.then_some(row));
            self.speculative_growth.observe(request, &reply);
        } else {
            self.growth.observe(request, &reply);
        }

        self.bytes += request.len() + text.len();
        self.rows.push((request.into(), text.into()));
        self.index.insert(self.rows[row].0.clone(), row);
        Some(row)
    }

    /// Returns whether the program can still reply. If not, and a real run needs the reply, the
    /// session fails.
    pub(super) fn may_send(&mut self) -> bool {
        if self.speculation.is_none() && self.failure.is_none() {
            self.failure = self.speculative_failure.take();
        }
        self.failure.is_none() && self.speculative_failure.is_none()
    }

    /// Records that the program did not reply.
    pub(super) fn fail(&mut self, error: Error) {
        let is_real = self.speculation.is_none();
        *if is_real { &mut self.failure } else { &mut self.speculative_failure } = Some(error);
    }

    /// Returns the rows that a fresh instance must confirm, newest first.
    pub(super) fn unconfirmed(&self) -> Vec<(usize, &Exchange)> {
        let rows = self.rows.iter().enumerate().skip(self.confirmed).rev();
        rows.filter(|(row, _)| !self.aside.contains(row)).collect()
    }

    /// Takes back a failure that a growing variable has caused, and returns its message.
    pub(super) fn resume_after_growth(&mut self) -> Option<String> {
        let why = self.growth.exceeded()?;
        self.failure.take_if(|failure| failure.0 == why)?;
        (self.is_at_limit, self.misses) = (false, 0);
        Some(why)
    }

    fn stop_at_limit(&mut self, why: String) {
        if self.failure.is_none() {
            (self.failure, self.is_at_limit) = (Some(Error(why)), true);
        }
    }
}

impl Replies for Shared {
    fn reply(&self, request: &str) -> Option<Arc<str>> {
        let mut table = self.lock();
        let Some(row) = table.row(request) else {
            match &mut table.speculation {
                Some(is_complete) => *is_complete = false,
                None => table.misses = table.misses.saturating_add(1),
            }
            return None;
        };

        if let Some(recorded) = &mut table.recorded {
            recorded.insert(row);
            table.endless.count(row, request);
        }
        Some(table.rows[row].1.clone())
    }

    fn misses(&self) -> u32 {
        let table = self.lock();
        table.misses.saturating_add(table.endless.misses())
    }

    fn record(&self, work: &mut dyn FnMut()) -> Vec<Exchange> {
        self.lock().recorded = Some(BTreeSet::new());
        work();

        let mut table = self.lock();
        let rows = table.recorded.take().unwrap_or_default();
        let limit = table.endless.finish();
        rows.into_iter().map(|row| table.rows[row].clone()).chain(limit).collect()
    }

    fn speculate_aside(&self, work: &mut dyn FnMut()) -> bool {
        let outer = replace(&mut self.lock().is_aside, true);
        let is_complete = self.speculate(work);
        self.lock().is_aside = outer;
        is_complete
    }

    fn sample(&self, work: &mut dyn FnMut()) -> bool {
        self.lock().is_sampling = true;
        let is_complete = self.speculate(work);
        self.lock().is_sampling = false;
        is_complete
    }

    fn speculate(&self, work: &mut dyn FnMut()) -> bool {
        let outer = self.lock().speculation.replace(true);
        work();
        replace(&mut self.lock().speculation, outer) == Some(true)
    }
}
