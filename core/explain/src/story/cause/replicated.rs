//! Explains the outcome of a replicated run by its faults, its changes of leader and the record that
//! decided it.

use alloc::{format, string::String, vec::Vec};

use coordinator_engine::{
    analysis::{
        narrate,
        shortage::{Shortage, quorate},
        verdict::Verdict,
    },
    event::{Event, Loss},
    fault::{Fault, Nature},
    trace::{Fate, Trace},
};
use coordinator_protocols::{
    protocol::{Decision, ProcessId, ProcessSet, WorkOutcome},
    two_phase::{self, replicated::Wait},
    vocabulary::replication::EMPTY_LOG,
};

use super::{Account, Cause, faults::MAX_TOLD};
use crate::{
    compare::ModelLimit,
    story::{
        facts::{
            faults::fault,
            replication::{Act, Deed, acts, quoted, stored},
        },
        words::{agree, group, other_group, push_new, subject},
    },
};

/// The most changes of leader that are told, of which the last ones matter.
const MAX_LEADERS: usize = 3;

/// A sentence without its full stop, and the index of its step.
type Told = (u32, String);

pub(super) fn account(trace: &Trace, verdict: &Verdict) -> Account {
    let run = Run { trace, acts: acts(trace) };
    let mut told = run.faults(verdict);
    let focus = told.first().map(|(step, _)| *step);
    told.extend(run.votes());
    told.extend(run.decision());
    told.extend(run.leaders());
    told.extend(run.standstill(verdict.blocked));
    told.sort_by_key(|(step, _)| *step);

    let cause = |(step, words): Told| Cause::new(words + ".", step + 1, None, false);
    let mut statements: Vec<_> = told.into_iter().map(cause).collect();
    if statements.is_empty() {
        statements.push(Cause::new(narrate::end(trace), trace.len(), None, false));
    }
    let focus = statements.iter().position(|cause| Some(cause.step - 1) == focus);
    Account { focus: focus.or(Some(statements.len() - 1)), statements, marks: Vec::new() }
}

struct Run<'a> {
    trace: &'a Trace,
    acts: Vec<Act<'a>>,
}

impl Run<'_> {
    fn name(&self, id: ProcessId) -> &str {
        self.trace.setup.display_name(id)
    }

    fn is_coordinator(&self, id: ProcessId) -> bool {
        self.trace.setup.leaders().contains(self.trace.setup.group_of(id))
    }

    /// Tells the first faults and repairs, and counts the others.
    fn faults(&self, verdict: &Verdict) -> Vec<Told> {
        let injected = |step| Some((step, fault(self.trace, step)?));
        let matters = |(_, fault): &(u32, Fault)| {
            fault.nature() != Nature::Order
                || matches!(fault, Fault::Delay { .. } | Fault::Fire { .. })
        };
        let mut all: Vec<_> = (0..self.trace.len()).filter_map(injected).filter(matters).collect();
        all.retain(|(step, fault)| !self.is_harmless(*step, *fault, verdict));
        if !all.iter().any(|(_, fault)| matches!(fault, Fault::Cut { .. })) {
            all.retain(|(_, fault)| *fault != Fault::Heal);
        }

        let (first, rest) = all.split_at(all.len().min(MAX_TOLD + 1));
        let mut told: Vec<_> =
            first.iter().map(|(step, it)| (*step, self.fault(*step, *it))).collect();
        match rest {
            [] => {}
            [(step, only)] => told.push((*step, self.fault(*step, *only))),
            [(step, _), ..] => {
                told.push((*step, format!("{} more faults and repairs followed", rest.len())));
            }
        }
        told
    }

    /// Returns whether a fault cannot have contributed to the outcome: a partition that no message
    /// meets, or a loss after the coordinator has aborted, whose receiver ends with an outcome.
    fn is_harmless(&self, step: u32, fault: Fault, verdict: &Verdict) -> bool {
        let (trace, setup) = (self.trace, &self.trace.setup);
        if !verdict.blocked.is_empty() {
            return false;
        }
        match fault {
            Fault::Cut { .. } => !trace.messages.iter().any(|message| {
                let is_up = |at| trace.snapshot(at).processes[message.to.index()].up;
                matches!(message.fate, Fate::Lost(at, Loss::Cut) if at >= step && is_up(at))
            }),
            Fault::Drop(lost) => {
                let earlier = Verdict::at(trace, step).decisions;
                let has_aborted = |id: ProcessId| earlier[id.index()] == Some(Decision::Abort);
                verdict.violated().is_none()
                    && verdict.decisions[setup.group_of(lost.to).index()].is_some()
                    && setup.leaders().into_iter().any(has_aborted)
            }
            _ => false,
        }
    }

    fn fault(&self, step: u32, fault: Fault) -> String {
        let (trace, setup) = (self.trace, &self.trace.setup);
        let message = trace.events_of(step).iter().find_map(Event::message);
        let disturbed = |fate: &str| {
            let message = &trace.messages[message?.index()];
            let (from, to) = (self.name(message.from), self.name(message.to));
            Some(format!("{} from {from} to {to} was {fate}", setup.message_noun(&message.name)))
        };

        let words = match fault {
            Fault::Crash(id) => Some(self.crash(id, step)),
            Fault::Recover(id) => Some(format!("{} restarted", self.name(id))),
            Fault::Cut { from, to, both_ways: true } => Some(self.partition(from, to, step)),
            Fault::Heal => Some("The network healed".into()),
            Fault::Drop(_) => disturbed("lost"),
            Fault::Duplicate(_) => disturbed("duplicated"),
            Fault::Delay { .. } => disturbed("delayed"),
            Fault::Fire { process, timer } => {
                let awaited = narrate::awaited_in(trace, timer);
                Some(format!("{} timed out early, waiting for {awaited}", self.name(process)))
            }
            _ => None,
        };
        let words = words.unwrap_or_else(|| {
            format!("Injected: {}", narrate::fault(setup, trace.scenario.info(), &fault))
        });
        match words.strip_prefix('“') {
            Some(_) => format!("The message {words}"),
            None => words,
        }
    }

    /// Tells a crash, and what it cost the group.
    fn crash(&self, id: ProcessId, step: u32) -> String {
        let (trace, setup, name) = (self.trace, &self.trace.setup, self.name(id));
        let group = setup.group_of(id);
        let crashed = if trace.leadership(step).leader_of(group) == Some(id) {
            format!("{name}, the leader, crashed {}", self.progress(id, step))
        } else {
            format!("{name} crashed")
        };

        let has_majority = |cursor| !quorate(setup, &trace.snapshot(cursor), group).is_empty();
        if has_majority(step) && !has_majority(step + 1) {
            return format!("{crashed}, which left {} without a majority", setup.group_name(id));
        }
        crashed
    }

    /// Tells a partition, and how far the last record of a leader that it isolates had got.
    fn partition(&self, from: ProcessSet, to: ProcessSet, step: u32) -> String {
        let setup = &self.trace.setup;
        let words = format!(
            "A partition separated {} from {}",
            group(setup, from),
            other_group(setup, to, from)
        );
        let leadership = self.trace.leadership(step);
        let mut alone = [from, to].into_iter().filter(|side| side.len() == 1).flatten();
        let is_isolated_leader = |id: &ProcessId| {
            leadership.leader_of(setup.group_of(*id)) == Some(*id)
                && setup.replicas_of(*id).without(from.union(to)).is_empty()
        };
        match alone.find(is_isolated_leader) {
            Some(id) => format!("{words}. This cut off the leader {}", self.progress(id, step)),
            None => words,
        }
    }

    /// Says how far a leader's last record had got before a step.
    fn progress(&self, id: ProcessId, step: u32) -> String {
        let (trace, setup) = (self.trace, &self.trace.setup);
        let record = stored(trace, id, step).filter(|record| *record != EMPTY_LOG);
        let mut followers = setup.replicas_of(id).without(ProcessSet::one(id)).into_iter();
        match record {
            None => "when its group had logged nothing".into(),
            Some(record) if followers.any(|other| stored(trace, other, step) == Some(record)) => {
                format!("when a majority had stored “{record}”")
            }
            Some(record) => format!("when only its own disk had “{record}”"),
        }
    }

    /// Tells the votes, and the timeouts that take their place.
    fn votes(&self) -> Vec<Told> {
        let (trace, setup) = (self.trace, &self.trace.setup);
        let mut told = Vec::new();
        let mut tell = |is_match: &dyn Fn(&Act<'_>) -> bool,
                        words: &dyn Fn(ProcessSet) -> String| {
            let matching = || self.acts.iter().filter(|act| is_match(act));
            let who: ProcessSet = matching().map(|act| setup.group_of(act.by)).collect();
            let firsts = who
                .into_iter()
                .filter_map(|id| matching().find(|act| setup.group_of(act.by) == id));
            if let Some(step) = firsts.map(|act| act.step).max() {
                told.push((
                    step,
                    format!("{} {}", subject(&trace.of_groups().setup, who), words(who)),
                ));
            }
        };

        let is_vote = |act: &Act<'_>, wanted| matches!(act.deed, Deed::Sends { vote, again: false, .. } if vote == Some(wanted));
        let is_chosen = |vote: &Act<'_>| {
            let mut earlier = self.acts.iter().take_while(|act| act.step < vote.step);
            earlier.any(|act| {
                act.by == vote.by && matches!(act.deed, Deed::Chooses(_) | Deed::TakesOver { .. })
            })
        };
        tell(&|act| is_vote(act, WorkOutcome::Done) && is_chosen(act), &|who| {
            format!(
                "voted YES, once a majority of {} had stored “prepare”",
                agree(who, "its replicas", "each")
            )
        });
        tell(&|act| is_vote(act, WorkOutcome::Done) && !is_chosen(act), &|_| {
            "voted YES before any follower had stored “prepare”".into()
        });
        tell(&|act| is_vote(act, WorkOutcome::Refused), &|_| "voted NO".into());
        tell(&|act| act.deed == Deed::TimesOut(Wait::Request), &|_| {
            "timed out waiting for a request to vote".into()
        });
        told
    }

    /// Tells how the coordinator's group came by the outcome that it announced first.
    fn decision(&self) -> Vec<Told> {
        let own = || self.acts.iter().filter(|act| self.is_coordinator(act.by));
        let mut told = Vec::new();
        if let Some(act) = own().find(|act| act.deed == Deed::TimesOut(Wait::Votes)) {
            told.push((act.step, format!("{} timed out waiting for a vote", self.name(act.by))));
        }

        let mut has_record = false;
        for act in own() {
            let name = self.trace.setup.group_name(act.by);
            match act.deed {
                Deed::Chooses(record) if !has_record => {
                    told.push((act.step, format!("A majority of {name}’s replicas stored “{record}”, which fixed the outcome")));
                    has_record = true;
                }
                Deed::TakesOver { record, .. } => has_record = record != EMPTY_LOG,
                Deed::Sends { name: answer, .. } if self.is_presumed(act) => {
                    let asker = act.to.map_or("", |id| self.trace.setup.group_name(id));
                    told.push((act.step, format!("{name} had no record of the order, so it answered {asker}’s INQUIRY with {answer}")));
                    break;
                }
                _ => {}
            }
        }
        told
    }

    /// Returns whether a coordinator's message answers for a transaction of which it has no record.
    fn is_presumed(&self, act: &Act<'_>) -> bool {
        let own = || {
            self.trace.citations.iter().filter(|(step, id, _)| *id == act.by && *step <= act.step)
        };
        let has_changed = |event: &Event| event.new_decision() == Some(Decision::Abort);
        own().next_back().is_some_and(|(.., it)| it.clause == u8::from(two_phase::Clause::Presume))
            && (act.step..self.trace.len())
                .any(|step| self.trace.events_of(step).iter().any(has_changed))
    }

    /// Tells the last changes of leader, with the log that each found.
    fn leaders(&self) -> Vec<Told> {
        let mut has_asked = ProcessSet::EMPTY;
        let mut told = Vec::new();
        for act in &self.acts {
            match act.deed {
                Deed::Adopts { has_asked: asked, .. } => has_asked.set(act.by, asked),
                Deed::TakesOver { term, record } => {
                    let name = self.name(act.by);
                    let content = match record {
                        EMPTY_LOG => "was empty".into(),
                        _ => format!("ended in {}", quoted(record)),
                    };
                    let words = if has_asked.contains(act.by) {
                        format!(
                            "{name} was elected in term {term}, and adopted the newest log of a majority, which {content}"
                        )
                    } else {
                        format!(
                            "{name} took over in term {term} without asking a majority, and kept its own log, which {content}"
                        )
                    };
                    told.push((act.step, words + self.sequel(act.by, record)));
                }
                _ => {}
            }
        }
        told.split_off(told.len().saturating_sub(MAX_LEADERS))
    }

    fn sequel(&self, leader: ProcessId, record: &str) -> &'static str {
        if record == EMPTY_LOG && !self.is_coordinator(leader) {
            ". Without “prepare”, its database counts as aborted"
        } else {
            ""
        }
    }

    /// Tells what the blocked groups lack.
    fn standstill(&self, blocked: ProcessSet) -> Vec<Told> {
        let (trace, setup) = (self.trace, &self.trace.setup);
        let now = trace.snapshot(trace.len());
        let coordinator = setup.leaders().into_iter().next().map_or("", |id| setup.group_name(id));

        let is_apart =
            |id: &ProcessId| matches!(Shortage::of(trace, &now, *id), Some(Shortage::Apart(_)));
        let apart: ProcessSet =
            blocked.into_iter().filter(is_apart).flat_map(|id| quorate(setup, &now, id)).collect();

        let mut reasons = Vec::new();
        for id in blocked {
            push_new(&mut reasons, match Shortage::of(trace, &now, id) {
                Some(Shortage::Replicas(group)) => {
                    let up = setup.replicas_of(group).into_iter().filter(|id| now.processes[id.index()].up);
                    let lack = match up.count() {
                        0 => "has no running replica",
                        1 => "has only one running replica",
                        _ => "has no two replicas that can reach each other",
                    };
                    format!("{} {lack}, and it takes two to choose a record or to elect a leader", setup.group_name(group))
                }
                Some(_) => {
                    let own = group(setup, apart);
                    format!("The partition keeps {own} from the majority of {coordinator}")
                }
                None if ModelLimit::of(trace).is_some() => "A real system would hold another election, but this model has no further term".into(),
                None => format!("A cut link keeps the leaders of {} and {coordinator} from finishing, and no follower has a reason to replace them", setup.group_name(id)),
            });
        }
        reasons.truncate(MAX_LEADERS);
        reasons.into_iter().map(|words| (trace.len() - 1, words)).collect()
    }
}
