//! The cause of a random run has none of the flaws that need no definition of blame.

mod runs;

use alloc::{format, string::String, vec::Vec};

use coordinator_engine::{
    analysis::verdict::Verdict,
    event::{Event, Loss, Planned},
    fault::Fault,
    scenario::Link,
    simulate::simulate,
    trace::{Fate, Trace},
};
use coordinator_protocols::protocol::{ProcessId, ProcessSet, WorkOutcome};

use super::{Placed, select};
use crate::story::{
    beats::Beat,
    facts::faults::{fault, is_repair},
    outcome::{self, Ending, store::Store},
    statement::{Statement, consensus, disturbance::Disturbance, saga},
    words::{any_of, message},
};

/// A run and the statements of its cause.
struct Told<'a> {
    trace: &'a Trace,
    verdict: &'a Verdict,
    statements: &'a [Placed<'a>],
    text: String,
}

impl Told<'_> {
    fn parts(&self) -> impl Iterator<Item = &Statement<'_>> {
        self.statements.iter().flat_map(|placed| placed.statement.parts())
    }

    fn faults(&self) -> impl Iterator<Item = (u32, Fault)> {
        let steps = (0..self.trace.len()).filter(|step| !is_repair(self.trace, *step));
        steps.filter_map(|step| Some((step, fault(self.trace, step)?)))
    }

    fn names(&self, step: u32, fault: Fault) -> bool {
        let hit = self.trace.events_of(step).iter().find_map(Event::message);
        let hit = hit.map(|id| &self.trace.messages[id.index()]);

        self.parts().any(|statement| match (statement, fault) {
            (Statement::OtherFaults(others), _) => others.steps.contains(&step),
            (Statement::Crashed(crash), Fault::Crash(id)) => crash.process == id,
            (Statement::CrashedTogether(who), Fault::Crash(id)) => who.contains(id),
            (
                Statement::Disturbed(Disturbance::Partition { from: one, to: other, .. }),
                Fault::Cut { from, to, .. },
            ) => [(from, to), (to, from)].contains(&(*one, *other)),
            (Statement::Disturbed(Disturbance::Message { name, from, to, .. }), _) => {
                hit.is_some_and(|hit| hit.name == *name && hit.from == *from && to.contains(hit.to))
            }
            _ => false,
        })
    }

    fn names_any(&self, is_match: impl Fn(Fault) -> bool) -> bool {
        self.faults().any(|(step, fault)| is_match(fault) && self.names(step, fault))
    }

    fn refers_to_untold_crash(&self) -> bool {
        let setup = &self.trace.setup;
        let is_mentioned = |id: &ProcessId| {
            let verbs = ["restart", "stayed down", "is down", "are down"];
            verbs
                .iter()
                .any(|verb| self.text.contains(&format!("{} {verb}", setup.display_name(*id))))
        };
        setup.ids().filter(is_mentioned).any(|id| {
            !self.names_any(|fault| matches!(fault, Fault::Crash(hit) if setup.share_host(hit, id)))
        })
    }

    fn refers_to_untold_partition(&self) -> bool {
        let phrases = ["(a partition", "network heal", "is partitioned"];
        phrases.iter().any(|phrase| self.text.contains(phrase))
            && !self.names_any(|fault| matches!(fault, Fault::Cut { .. }))
    }

    fn leaves_fault_out(&self) -> bool {
        self.faults().any(|(step, fault)| !self.names(step, fault))
    }

    /// Compares the text of the headlines, so that it checks the facts that the cause compares.
    fn denies_changed_headline(&self) -> bool {
        let calm = simulate(&runs::without_faults(&self.trace.scenario).build().unwrap());
        let calm = calm.named_like(self.trace);
        self.text.contains("did not change the outcome")
            && outcome::sentence(self.trace, self.verdict)
                != outcome::sentence(&calm, &Verdict::at(&calm, calm.len()))
    }

    fn blames_crash_for_network(&self) -> bool {
        self.parts().any(|statement| {
            let Statement::Saga(saga::Fact::StaysDown { who, missed: Some(_) }) = statement else {
                return false;
            };
            let sentence = statement.sentence(self.trace);
            !self.trace.messages.iter().any(|lost| {
                lost.to == *who
                    && matches!(lost.fate, Fate::Lost(_, Loss::ReceiverDown))
                    && sentence.contains(&*message(self.trace, &lost.name))
            })
        })
    }

    fn omits_receiver(&self) -> bool {
        self.statements.iter().any(|placed| {
            let Statement::Crashed(crash) = &placed.statement.parts()[0] else { return false };
            let sentence = crash.words(self.trace);
            let Some((_, unsent)) = sentence.split_once("before it sent ") else { return false };

            let plan = &self.trace.snapshot(placed.step).processes[crash.process.index()].plan;
            let receivers = plan.iter().filter_map(|effect| match effect {
                Planned::Send { to, name } => {
                    unsent.starts_with(&format!("{} to", message(self.trace, name))).then_some(*to)
                }
                _ => None,
            });
            let receivers: ProcessSet = receivers.collect();
            !unsent.contains(&format!("to {}", any_of(&self.trace.setup, receivers)))
                && !unsent.contains(&format!("or {} others", receivers.len().saturating_sub(1)))
        })
    }

    fn omits_vote(&self) -> bool {
        let tells_vote = |statement: &Statement<'_>| statement.sentence(self.trace).contains("YES");
        let told = self.parts().filter_map(|statement| match statement {
            Statement::Reacted { who, .. } if tells_vote(statement) => Some(*who),
            Statement::Voted(who) | Statement::Consensus(consensus::Fact::Voted(who)) => Some(*who),
            _ => None,
        });
        let untold = self.verdict.blocked.without(told.fold(ProcessSet::EMPTY, ProcessSet::union));

        let mut votes =
            self.trace.messages.iter().filter(|sent| sent.vote == Some(WorkOutcome::Done));
        Ending::of(self.trace, self.verdict) == Ending::Blocked
            && (votes.any(|vote| untold.contains(vote.from))
                || !["YES", "PRE-COMMIT", "prepare"].iter().any(|word| self.text.contains(word)))
    }

    fn flaws(&self) -> impl Iterator<Item = &'static str> {
        let checks = [
            ("refers to an untold crash", self.refers_to_untold_crash()),
            ("refers to an untold partition", self.refers_to_untold_partition()),
            ("leaves a fault out", self.leaves_fault_out()),
            ("denies that the headline changed", self.denies_changed_headline()),
            ("blames a crash for the network", self.blames_crash_for_network()),
            ("omits a receiver", self.omits_receiver()),
            ("omits a vote", self.omits_vote()),
        ];
        checks.into_iter().filter_map(|(flaw, is_found)| is_found.then_some(flaw))
    }
}

fn assert_complete(count: u32) {
    let mut failures = Vec::new();
    for seed in 0..count {
        // Some headlines exist only under the shop's names.
        let trace = runs::draw(seed);
        let trace = &if seed % 2 == 0 { trace } else { trace.with_shop_names() };
        let verdict = &Verdict::at(trace, trace.len());
        let store = Store::of(trace, verdict);

        select(trace, verdict, &Beat::all(trace), store.as_ref(), |selected| {
            let statements = &selected.statements;
            let sentences: Vec<_> =
                statements.iter().map(|placed| placed.statement.sentence(trace)).collect();
            let told = Told { trace, verdict, statements, text: sentences.join(" ") };

            let link = Link::new(trace.scenario.clone());
            failures.extend(told.flaws().map(|flaw| format!("{flaw}: {link}\n  {}", told.text)));
        });
    }
    assert!(failures.is_empty(), "{} flaws:\n{}", failures.len(), failures.join("\n"));
}

#[test]
#[cfg_attr(playground, ignore)]
fn the_causes_of_a_sample_of_runs_are_complete() {
    assert_complete(300);
}

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn the_causes_of_3000_runs_are_complete() {
    assert_complete(3000);
}
