//! The rules of a shard: strict two-phase locking with wait-die, its vote and its recovery.

use std::collections::BTreeSet;

use coordinator_protocols::protocol::{Decision, Setup};
use serde_json::json;

use super::{Input, NOTHING_ELSE, Name, Process, Reaction, Role, decision, message};
use crate::rules::body::kind_of;

const CLIENTS: [Name; 3] = ["T1", "T2", "T3"];
const KEYS: [&str; 3] = ["x", "y", "z"];

/// A key, and whether the access is a write.
type Access = (&'static str, bool);

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(in crate::rules) struct Shard {
    /// The transactions, oldest first.
    transactions: Vec<Transaction>,
    has_restarted: bool,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Transaction {
    /// The requests to this shard that have not been granted, in order.
    requests: Vec<Access>,
    locks: BTreeSet<Access>,
    phase: Phase,
    /// The phase in which its client sent a request that its ABORT has overtaken.
    overtaken: Option<Phase>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
enum Phase {
    New,
    Running,
    Waiting,
    /// A crash has lost its work, which its client does not know.
    Lost,
    /// Its client can only abort.
    Doomed,
    Prepared,
    Finished(Decision),
}

impl Phase {
    /// Returns the name that the required cases use.
    fn name(self) -> String {
        match self {
            Self::New => "New".into(),
            Self::Running => "Running".into(),
            Self::Waiting => "Waiting".into(),
            Self::Lost => "Lost".into(),
            Self::Doomed => "Doomed".into(),
            Self::Prepared => "Prepared".into(),
            Self::Finished(decision) => super::with_decision("Finished", decision),
        }
    }
}

impl Shard {
    pub(super) fn new(setup: &Setup, index: usize) -> Option<Self> {
        let transactions = setup.script.transactions.iter().map(|operations| {
            let own =
                operations.iter().filter(|it| usize::from(it.object % setup.participants) == index);
            let requests = own.map(|it| Some((*KEYS.get(usize::from(it.object))?, it.verb == 1)));
            Some(Transaction {
                requests: requests.collect::<Option<_>>()?,
                locks: BTreeSet::new(),
                phase: Phase::New,
                overtaken: None,
            })
        });
        let transactions: Vec<_> = transactions.collect::<Option<_>>()?;
        (transactions.len() <= CLIENTS.len()).then_some(Self { transactions, has_restarted: false })
    }

    /// Returns the oldest other transaction whose lock conflicts with this one's next request.
    fn oldest_holder(&self, index: usize) -> Option<usize> {
        let (key, writes) = *self.transactions[index].requests.first()?;
        let conflicts =
            |it: &Transaction| it.locks.iter().any(|lock| lock.0 == key && (writes || lock.1));
        (0..self.transactions.len()).find(|it| *it != index && conflicts(&self.transactions[*it]))
    }

    fn waiters(&self) -> Vec<usize> {
        (0..self.transactions.len())
            .filter(|it| self.transactions[*it].phase == Phase::Waiting)
            .collect()
    }

    /// Follows the replies to waiting requests, which a shard may retry in any order. Each request
    /// in `tried` must get a reply, unless there was a moment at which it had to wait.
    fn judge_replies(&mut self, it: &mut Reaction<'_>, mut tried: Vec<usize>, rule: &'static str) {
        it.rule(rule);
        let may_wait = |shard: &Self, index: usize| {
            shard.oldest_holder(index).is_some_and(|holder| holder > index)
        };

        for (at, effect) in it.effects.iter().enumerate() {
            tried.retain(|&index| !may_wait(self, index));
            let index = CLIENTS
                .iter()
                .position(|&client| effect["dest"] == client)
                .filter(|&index| index < self.transactions.len());
            let (Some(index), kind @ ("OK" | "NO")) = (index, kind_of(&effect["body"])) else {
                continue;
            };

            let (name, holder) = (it.shown(CLIENTS[index]), self.oldest_holder(index));
            let transaction = &mut self.transactions[index];
            tried.retain(|&other| other != index);
            match (transaction.phase, kind, holder) {
                (Phase::Waiting, "OK", None) => {
                    transaction.locks.insert(transaction.requests.remove(0));
                    transaction.phase = Phase::Running;
                }
                (Phase::Waiting, "NO", Some(holder)) if holder < index => {
                    transaction.phase = Phase::Doomed;
                }
                (Phase::Waiting, "OK", Some(holder)) => {
                    let instead = if holder < index { "die" } else { "wait" };
                    let holder = it.shown(CLIENTS[holder]);
                    let action =
                        format!("grant {name} a lock that conflicts with that of {holder}");
                    it.rule("lock").forbids(at, &action).rule(instead).forbids(at, &action);
                }
                (Phase::Waiting, _, None) => _ = it.rule("grant").breaks(Some(at), grant(name)),
                (Phase::Waiting, ..) => {
                    let must = format!("let {name} wait, because it is older than every holder");
                    it.rule("wait").breaks(Some(at), must);
                }
                _ => {
                    let action = format!("reply to {name}, which has no request waiting");
                    // The rule for a decision also says to drop the transaction's request.
                    let has_ended = matches!(transaction.phase, Phase::Finished(_));
                    it.rule(if has_ended { "release" } else { NOTHING_ELSE }).forbids(at, &action);
                }
            }
        }

        for index in tried.into_iter().filter(|&index| !may_wait(self, index)) {
            let name = it.shown(CLIENTS[index]);
            match self.oldest_holder(index) {
                Some(holder) => {
                    let holder = it.shown(CLIENTS[holder]);
                    let must =
                        format!("reply NO to {name}, which is younger than the holder {holder}");
                    it.rule(if rule == "grant" { "die" } else { rule }).breaks(None, must)
                }
                None => it.rule(rule).breaks(None, grant(name)),
            };
        }
    }

    /// Judges a request that arrives after its transaction's ABORT. Its client needs no reply, and
    /// answers OK with another ABORT, which must release the lock.
    fn judge_late_request(&mut self, it: &mut Reaction<'_>, index: usize) {
        it.rule("refuse-lost-work").never_sends(&["YES"]);
        if it.has_sent(CLIENTS[index], "OK") && !self.transactions[index].requests.is_empty() {
            self.transactions[index].phase = Phase::Waiting;
            self.judge_replies(it, vec![index], "grant");
            self.transactions[index].phase = Phase::Doomed;
        } else {
            // Without a reply, the request may be waiting or may have been dropped.
            it.is_specified = it.has_sent(CLIENTS[index], "NO");
            self.transactions[index].requests.clear();
        }
    }

    fn restart(&mut self, it: &mut Reaction<'_>) {
        self.has_restarted = true;
        for (transaction, name) in self.transactions.iter_mut().zip(CLIENTS) {
            transaction.locks.retain(|lock| lock.1 && transaction.phase == Phase::Prepared);
            match transaction.phase {
                Phase::Prepared => _ = it.rule("inquire-after-restart").sends(name, "INQUIRY"),
                Phase::Running => transaction.phase = Phase::Lost,
                Phase::Waiting => transaction.phase = Phase::Doomed,
                _ => {}
            }
        }
    }
}

fn grant(transaction: &str) -> String {
    format!("grant {transaction} its lock, which conflicts with no other")
}

impl Role for Shard {
    fn inputs(&self, _: &Process) -> Vec<Input> {
        let mut inputs = Vec::new();
        for (it, from) in self.transactions.iter().zip(CLIENTS) {
            let phase = it.overtaken.unwrap_or(it.phase);
            match (phase, it.requests.first()) {
                (Phase::New | Phase::Running | Phase::Lost, Some(&(key, writes))) => {
                    let fields = json!({ "key": key, "first": phase == Phase::New });
                    inputs.push(Input::Message(
                        from,
                        if writes { "WRITE" } else { "READ" },
                        fields,
                    ));
                }
                (Phase::Running | Phase::Lost, None) => {
                    inputs.push(Input::message(from, "VOTE-REQ"));
                }
                (Phase::Prepared, _) => inputs.push(Input::message(from, "COMMIT")),
                _ => {}
            }

            let outcome = if let Phase::Finished(it) = it.phase { it } else { Decision::Abort };
            inputs.push(Input::message(from, message(outcome)));
        }
        inputs
    }

    fn phase(&self, _: &Process, input: &Input) -> String {
        let Input::Message(from, kind, _) = input else {
            let prepared = self.transactions.iter().filter(|other| other.phase == Phase::Prepared);
            return format!("Prepared({})", prepared.count());
        };
        let sender = CLIENTS.iter().zip(&self.transactions).find(|(client, _)| *client == from);
        let Some((_, transaction)) = sender else { return String::new() };

        let has_waiters = decision(kind).is_some() && !self.waiters().is_empty();
        super::flagged(&transaction.phase.name(), &[("waiters", has_waiters)])
    }

    fn may_restart(&self) -> bool {
        !self.has_restarted
    }

    fn reads_log(&self) -> bool {
        false
    }

    fn restoring_rule(&self) -> Option<&'static str> {
        Some("restore-locks")
    }

    fn judge(&mut self, it: &mut Reaction<'_>) {
        if *it.input == Input::Restart {
            return self.restart(it);
        }
        let mut phases = self.transactions.iter().map(|transaction| transaction.phase);
        if phases.all(|phase| matches!(phase, Phase::Finished(_))) {
            it.falls_silent();
        }

        let Input::Message(from, kind, _) = *it.input else { return };
        let Some(index) = CLIENTS.iter().position(|&client| client == from) else { return };
        // Late requests would multiply the situations of three transactions.
        let may_overtake = self.transactions.len() < CLIENTS.len();
        let transaction = &mut self.transactions[index];

        if let Some(outcome) = decision(kind) {
            it.rule("finish");
            let is_open = !transaction.locks.is_empty() || transaction.phase == Phase::Prepared;
            // `finish` has no effect on a repeated decision.
            if !matches!(transaction.phase, Phase::Finished(_))
                && !it
                    .effects
                    .iter()
                    .any(|effect| effect["end"] == outcome.name() && effect["transaction"] == from)
            {
                it.breaks(None, format!("call `finish` for {}", it.shown(from)));
            }

            transaction.overtaken = match transaction.phase {
                Phase::New if may_overtake => Some(Phase::New),
                Phase::Running | Phase::Lost if may_overtake => Some(Phase::Lost),
                _ => transaction.overtaken,
            };
            transaction.requests.truncate(usize::from(transaction.overtaken.is_some()));
            transaction.locks.clear();
            transaction.phase = Phase::Finished(outcome);

            // A decision that releases no lock changes nothing for the other requests.
            self.judge_replies(it, if is_open { self.waiters() } else { Vec::new() }, "release");
        } else if transaction.overtaken.take().is_some() {
            self.judge_late_request(it, index);
        } else if transaction.phase == Phase::Lost {
            transaction.phase = Phase::Doomed;
            it.rule("refuse-lost-work").sends(from, "NO").sends_only("NO");
        } else if kind == "VOTE-REQ" {
            transaction.phase = Phase::Prepared;
            it.rule("prepare").sends(from, "YES").forces(
                "prepare",
                &json!({ "txn": from }),
                &["YES"],
            );
            self.judge_replies(it, Vec::new(), "prepare");
        } else {
            transaction.phase = Phase::Waiting;
            // `judge_replies` applies these rules, but selects them only if they are broken.
            if let Some(holder) = self.oldest_holder(index) {
                it.rule("lock").rule(if holder < index { "die" } else { "wait" });
            }
            self.judge_replies(it, vec![index], "grant");
        }
    }
}
