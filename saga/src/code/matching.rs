//! Numbers the requests of each run, and finds those that a compensation undoes or a lookup
//! reports.
//!
//! This is the only reader of a recording's `values`. It removes them, so none can reach a model or
//! a link.
//!
//! # Matching
//!
//! An *amount* is a value whose name ends in `amount`, `cents`, `count`, `currency`, `price`,
//! `qty`, `quantity` or `total`. An *id* is any other string or number, also inside a longer text.
//! A *key* is a UUID that the function makes, or a value that is named after a request: `key`,
//! `idempotency_key`, `order`, `request`, `saga`, `transaction`, `booking`, `reservation`,
//! `payment`, `transfer` or `trip`, also with `_id` or in camel case. So is a sample such as
//! `"order-1"`.
//!
//! - A compensation undoes the request with which it shares a value more directly than with the
//!   others. Of equal requests, it undoes one.
//! - If it serves several steps, and has no arguments or only ones that all requests share, it
//!   undoes all of their requests.
//! - If it gets an empty value in place of its step's result, it undoes nothing: `lost-input`.
//! - The check is inconclusive if a compensation or a lookup fits several different requests, or
//!   has another id than its step, such as `try-2` for `try-1` or `key` for `key/1`.
//! - It is also inconclusive if a compensation gets an empty argument in every run and not its
//!   step's result, or gets another amount than its request without the intention `other-amount`.
//!
//! An empty argument is allowed if it is an amount, or if the step's own argument is empty too. An
//! empty keyword argument or JavaScript option is only a caution if the compensation also gets an
//! id of the step, unless its name suggests an id, a key or the step.
//!
//! Arguments of a step and its compensation may differ without the caution `other-value` if their
//! English name or text shows a reason, a status, an action, an amount, a Boolean or a key of one
//! call, such as `undo-7` for `7`.
//!
//! The Python kit compares the objects of `django` and `sqlalchemy` by their loaded fields. An id
//! is sought only in the first 1,000 characters of a text and, in JavaScript, in six levels of a
//! value.
//!
//! # Counting effects
//!
//! The runs without failures show how many requests of each step the saga wants.
//!
//! - A retry with a new key, or with the next carrier, is `applied-twice`, even if the step is
//!   optional or a handover follows. If the function hands over before its later items, the check
//!   is inconclusive.
//! - Reusing a step that has succeeded, after another call has failed, is a caution if the new
//!   request differs only in words, because a second booking with another carrier looks the same.
//!   Any other further request in a handler, after the first has succeeded, is inconclusive.
//! - A further request that only follows a result other than the first, such as `"pending"`, is
//!   inconclusive, unless that result is declared as a refusal.
//! - Skipping a failed item is `ignored-failure`. So is repeating the request of an idempotent step
//!   after undoing it, because the service remembers the key and applies nothing.
//! - Repeating the request of any other step after a timeout and an undo is inconclusive, because
//!   the service cannot tell it from the late first attempt.

mod comparison;
mod doubts;
mod inputs;
mod ledger;
mod omissions;
mod purposes;
mod retries;
mod targets;
mod values;

use std::collections::{BTreeMap, BTreeSet};

use comparison::{Comparison, Selection};
use doubts::Filled;
use ledger::{Ledger, Progress};
use retries::Retry;
use values::{STORED, Set, Values};

use super::{
    CodeError,
    gaps::MAX_GAPS,
    recording::{
        Call, Declared, Edge, End, Node, Problem, Recording, Role, Scope, Text, To, malformed,
    },
};
use crate::{Caution, error::quoted};

/// A recorded call, with what the matcher has found out about it in some run.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
struct Matched {
    call: usize,
    instance: u32,
    blind: bool,
    scope: Scope,
}

/// A call in progress.
#[derive(Clone)]
struct Pending {
    matched: Matched,
    /// Its index in the calls of the rewritten recording.
    index: usize,
    /// The requests that it makes or refers to.
    requests: Vec<usize>,
    /// Whether no earlier attempt of its request can have taken effect.
    is_first: bool,
}

#[derive(Clone, Default)]
struct Path<'a> {
    ledger: Ledger<'a>,
    pending: Vec<Pending>,
    retries: Vec<Retry>,
    has_handover: bool,
}

/// The changes to a recording.
#[derive(Default)]
struct Changes {
    calls: BTreeMap<Matched, usize>,
    /// For each node that a run reaches, the new indices of its calls, or why it cannot be
    /// followed.
    nodes: Vec<(usize, Result<Vec<usize>, Problem>)>,
    doubts: BTreeSet<(u32, String)>,
    cautions: BTreeSet<Caution>,
    /// The endings of the runs in which a further request seems to replace another.
    replacements: Vec<usize>,
}

struct Matcher<'a> {
    recording: &'a Recording,
    values: Values<'a>,
    /// The ids in the function's arguments and in the results of its calls.
    known: Set,
    /// The declaration of each call.
    declared: Vec<Option<&'a Declared>>,
    filled: BTreeMap<&'a str, Filled<'a>>,
    /// The requests that a call refers to, and whether it is blind. Many runs have the same ledger.
    decisions: BTreeMap<(usize, Ledger<'a>), (Selection, bool)>,
    changes: Changes,
}

/// Sets the `instance`, `blind` and `scope` of each call. A recording without values is already
/// matched.
pub(super) fn resolve(mut recording: Recording) -> Result<Recording, CodeError> {
    if recording.values.0.is_empty() {
        return Ok(recording);
    }

    let changes = Matcher::new(&recording).finish()?;
    recording.values.0 = Vec::new();

    let calls: BTreeMap<usize, Matched> =
        changes.calls.into_iter().map(|it| (it.1, it.0)).collect();
    for Matched { call, instance, blind, scope } in calls.into_values() {
        recording.calls.push(Call { instance, scope, blind, ..recording.calls[call].clone() });
    }

    for (index, change) in changes.nodes {
        let node = &mut recording.nodes[index];
        match change {
            Ok(calls) => {
                let ended = node.edges.iter_mut().filter_map(|it| match it {
                    Edge::Result { call, .. } | Edge::Failure { call, .. } => Some(call),
                    _ => None,
                });
                let old = node.abandons.iter_mut().chain(&mut node.starts).chain(ended);
                old.zip(calls).for_each(|(old, new)| *old = new);
            }
            Err(Problem { line, message }) => {
                *node = Node { end: Some(End::Unsupported { line, message }), ..Node::default() };
            }
        }
    }

    for index in changes.replacements {
        recording.nodes[index].has_replacement = true;
    }

    recording.cautions = changes.cautions;
    let doubts = changes.doubts.into_iter();
    recording.problems.extend(doubts.map(|(line, text)| Problem { line, message: Text(text) }));
    Ok(recording)
}

impl Path<'_> {
    fn finish(&mut self, call: usize) -> Result<Pending, CodeError> {
        let place = self.pending.iter().position(|it| it.matched.call == call);
        let place =
            place.ok_or_else(|| malformed("a node refers to a call that is not in progress"))?;
        Ok(self.pending.remove(place))
    }
}

impl<'a> Matcher<'a> {
    fn new(recording: &'a Recording) -> Self {
        let values = Values::new(recording);
        let results = recording.nodes.iter().filter_map(Node::result);
        Self {
            recording,
            known: values.ids(results.chain(recording.inputs.0).collect::<Set>()),
            values,
            declared: recording
                .calls
                .iter()
                .map(|it| recording.declared(it.name.as_ref()?))
                .collect(),
            filled: BTreeMap::new(),
            decisions: BTreeMap::new(),
            changes: Changes::default(),
        }
    }

    fn finish(mut self) -> Result<Changes, CodeError> {
        self.walk()?;
        // Whether a compensation is blind depends on what any other run passes to it.
        if self.filled.values().any(|it| !it.is_empty()) {
            (self.decisions, self.changes) = Default::default();
            self.walk()?;
        }
        self.spend(0)?;
        Ok(self.changes)
    }

    fn spend(&self, work: usize) -> Result<(), CodeError> {
        let message = "the recording has too many requests and values to compare: check the saga with smaller arguments";
        self.values.spend(work).then_some(()).ok_or_else(|| CodeError::new(message))
    }

    /// Visits the nodes in order. An edge that does not lead to a later node is left for the tree
    /// to reject.
    fn walk(&mut self) -> Result<(), CodeError> {
        let mut paths = BTreeMap::from([(0, Path::default())]);
        'nodes: for (index, node) in self.recording.nodes.iter().enumerate() {
            let Some(mut path) = paths.remove(&index) else { continue };

            let mut calls = Vec::new();
            for call in &node.abandons {
                calls.push(path.finish(*call)?.index);
            }
            for call in &node.starts {
                self.spend(path.ledger.size() + path.pending.len())?;
                match self.start(*call, &mut path) {
                    Ok(call) => calls.push(call),
                    Err(message) => {
                        let line = self.recording.calls[*call].line;
                        self.changes
                            .nodes
                            .push((index, Err(Problem { line, message: Text(message) })));
                        continue 'nodes;
                    }
                }
            }

            if node
                .end
                .as_ref()
                .is_some_and(|it| path.has_handover || matches!(it, End::Succeeded {}))
            {
                self.doubt_retries(&path);
            }
            if matches!(node.end, Some(End::Succeeded {})) {
                self.changes.cautions.extend(self.substitutes(&path));
            }
            if node.end.is_some() && self.has_replacement(&path) {
                self.changes.replacements.push(index);
            }

            for edge in &node.edges {
                let pending: usize = path.pending.iter().map(|it| 1 + it.requests.len()).sum();
                self.spend(2 * (path.ledger.size() + pending))?;
                let mut next = path.clone();
                calls.extend(self.follow(index, edge, &mut next)?);
                if let To::Node(child) = edge.to() {
                    paths.insert(child, next);
                }
            }
            self.changes.nodes.push((index, Ok(calls)));
        }
        Ok(())
    }

    /// Starts a call, and returns its new index, or why the run cannot be followed.
    fn start(&mut self, index: usize, path: &mut Path<'a>) -> Result<usize, String> {
        let call = &self.recording.calls[index];
        let mut matched =
            Matched { call: index, instance: call.instance, blind: false, scope: Scope::Numbered };
        let (mut requests, mut is_first) = (Vec::new(), false);

        match self.declared[index] {
            Some(step) if step.role == Role::Step => {
                let known = path.ledger.requests.len();
                let place = path.ledger.request(step, call);
                if place == known && path.ledger.has_fault {
                    path.retries.push(Retry {
                        request: place,
                        earlier: self.retried(path, place),
                        line: call.line,
                    });
                }

                matched.instance = path.ledger.number(place);
                if place == known {
                    self.changes.cautions.extend(self.duplicate(path, place, call.line));
                }
                if self.changes.doubts.len() < MAX_GAPS {
                    let doubt = doubts::reused_key(step, call, &path.ledger, place);
                    self.changes.doubts.extend(doubt.map(|it| (call.line, it)));
                }

                let request = &mut path.ledger.requests[place];
                is_first = request.progress < Progress::Uncertain;
                request.progress = request.progress.max(Progress::Uncertain);
                request.is_undone = false;
                requests.push(place);
            }
            Some(own) if own.role == Role::Compensation || own.looks_up.is_some() => {
                requests = self.refer(own, &mut matched, &mut path.ledger)?;
            }
            own => path.has_handover |= own.is_some_and(|it| it.role == Role::Handover),
        }

        let is_same = |it: &Matched| {
            self.recording.calls[it.call].name == call.name
                && (it.instance, it.blind, &it.scope)
                    == (matched.instance, matched.blind, &matched.scope)
        };
        if let Some(own) =
            self.declared[index].filter(|it| matches!(it.role, Role::Step | Role::Compensation))
            && path.pending.iter().any(|it| is_same(&it.matched))
        {
            return Err(format!(
                "{} is called while the same request is still in progress",
                quoted(&own.name)
            ));
        }

        let next = self.recording.calls.len() + self.changes.calls.len();
        let index = *self.changes.calls.entry(matched.clone()).or_insert(next);
        if index == next {
            let texts =
                call.failures.iter().map(|it| &it.name).chain(&call.name).chain([&call.arguments]);
            self.values.spend(texts.map(|it| STORED + it.len()).sum());
        }
        path.pending.push(Pending { matched, index, requests, is_first });
        Ok(index)
    }

    /// Matches a compensation or a lookup, and returns its requests.
    fn refer(
        &mut self,
        own: &'a Declared,
        matched: &mut Matched,
        ledger: &mut Ledger<'a>,
    ) -> Result<Vec<usize>, String> {
        let served =
            self.recording.declared.iter().filter(|it| it.compensation.as_ref() == Some(&own.name));
        let steps: Vec<&str> =
            served.map(|it| it.name.as_str()).chain(own.looks_up.as_deref()).collect();

        let key = (matched.call, ledger.clone());
        let known = self.decisions.get(&key).cloned();
        let (selection, blind) =
            known.unwrap_or_else(|| self.decide(own, matched.call, ledger, &steps));
        self.decisions.insert(key, (selection.clone(), blind));

        matched.blind = blind;
        let is_lookup = own.looks_up.is_some();
        if !is_lookup {
            matched.instance = 1;
        }

        match selection {
            Selection::All(requests) => {
                matched.scope = Scope::All;
                Ok(requests)
            }
            Selection::Only(requests) => {
                let named = |it: &usize| (ledger.requests[*it].step.to_owned(), ledger.number(*it));
                let named: Vec<(String, u32)> = requests.iter().map(named).collect();
                if steps.len() > 1 || (is_lookup && !named.is_empty()) {
                    matched.scope = Scope::Only(named);
                } else if let Some((_, number)) = named.first() {
                    matched.instance = *number;
                }
                Ok(requests)
            }
            Selection::Ambiguous => Err(format!(
                "{} could {} several requests of {}: pass it the item or the result of one of them",
                quoted(&own.name),
                if is_lookup { "look up" } else { "undo" },
                steps.iter().take(3).map(|it| quoted(it)).collect::<Vec<_>>().join(" or ")
            )),
        }
    }

    /// Returns the requests that a call refers to and whether it is blind, and notes any doubt.
    fn decide(
        &mut self,
        declared: &'a Declared,
        call: usize,
        ledger: &Ledger<'a>,
        steps: &[&str],
    ) -> (Selection, bool) {
        let (recording, values) = (self.recording, &self.values);
        values.spend(ledger.size() * (STORED + steps.len()));

        let call = &recording.calls[call];
        let (arguments, given) = (call.values.0, values.content(call.values.0));
        let keywords = &call.keywords;
        let comparison =
            Comparison { recording, values, ledger, declared, arguments, keywords, given };
        let selection = comparison.select(steps);

        let mut is_blind = false;
        if let Selection::Only(requests) = &selection {
            let filled = self.filled.entry(&declared.name).or_default();
            for request in requests.iter().map(|it| &ledger.requests[*it]) {
                filled.extend(comparison.filled(request));
                is_blind |= comparison.is_blind(request, filled);
                if request.is_made() && self.changes.doubts.len() < MAX_GAPS {
                    self.changes
                        .doubts
                        .extend(comparison.doubt(request, is_blind).map(|it| (call.line, it)));
                }
                if request.is_made() && !is_blind && declared.role == Role::Compensation {
                    let cautions = &mut self.changes.cautions;
                    cautions.extend(comparison.empty_arguments(request, filled, call.line));
                    cautions.extend(comparison.other_values(request, call.line));
                    cautions.extend(comparison.reversed_refusal(request, call.line));
                }
            }
        }
        (selection, is_blind && declared.role == Role::Compensation)
    }
}
