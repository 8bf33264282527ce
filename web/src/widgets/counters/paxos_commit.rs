//! Compares Paxos Commit with two-phase commit as Gray and Lamport do.

use std::rc::Rc;

use coordinator_core::{
    analysis::costs::{Counts, MeasuredCosts},
    compare::as_variant,
    num::bounded,
    protocol::{Convention, Described},
    scenario::Draft,
    simulate::simulate,
};
use yew::prelude::*;

use crate::run::model::{initiator::Initiators, labels, run::Run};

/// Returns whether a run uses the built-in Paxos Commit.
pub(crate) fn applies_to(run: &Run) -> bool {
    run.scenario().info().id == "paxos-commit"
}

/// Returns a commit without faults that has the protocol, options and size of a run.
fn commit_like(run: &Run) -> Draft {
    let Draft { protocol, options, votes, .. } = &**run.scenario();
    let participants = bounded(votes.len());
    Draft { options: *options, ..Draft::new(*protocol, participants) }
}

/// Measures a commit with the initiator and the convention of Gray and Lamport.
fn as_published(mut draft: Draft, colocated: bool) -> Option<Counts> {
    let convention = Convention::GrayLamport;
    (draft.info().describe)(&mut draft.options, Described { convention, colocated });
    let trace = simulate(&draft.build().ok()?);
    Some(MeasuredCosts::of(&trace, trace.len(), convention).total)
}

/// Returns the costs of a commit in the run's variant of Paxos Commit and in 2PC, as Gray and
/// Lamport count them.
fn both(run: &Run) -> Option<[Counts; 2]> {
    let (commit, setup) = (commit_like(run), &run.trace.setup);
    let colocated = setup.workers().into_iter().any(|id| setup.on_host_of(id).len() > 1);
    Some([
        as_published(commit.clone(), colocated)?,
        as_published(as_variant(&commit, "2pc")?, colocated)?,
    ])
}

#[derive(PartialEq, Properties)]
pub(crate) struct PaxosCostsProps {
    pub(crate) run: Rc<Run>,
}

/// Renders the comparison.
#[component]
pub(crate) fn PaxosCosts(PaxosCostsProps { run }: &PaxosCostsProps) -> Html {
    let Some([paxos, two_phase]) = both(run) else { return html! {} };
    let count = |number: u32, one, many| labels::count(number as usize, one, many);
    let (messages, writes) = (
        count(paxos.messages, "message", "messages"),
        count(paxos.forced_writes, "forced write", "forced writes"),
    );

    html! {
        <p>
            { "Like the paper, the model has no final ACKs, and the databases do not force the outcome. " }
            { "As Gray and Lamport count, a fault-free commit takes " }
            <b>{ format!("{messages} and {writes}; 2PC takes {} and {}.", two_phase.messages, two_phase.forced_writes) }</b>
            if Initiators::of(run).as_ref().is_some_and(Initiators::differ) {
                { " They let a participant start it; here the leader does." }
            }
        </p>
    }
}

#[cfg(test)]
mod tests {
    use coordinator_core::scenario::{Scenario, entry};

    use super::*;

    fn run(options: &str) -> Run {
        Run::of(
            &Scenario::from_text(&format!("protocol: paxos-commit\n{options}\n"))
                .expect("it is valid"),
        )
    }

    fn counts(run: &Run) -> [(u32, u32); 2] {
        both(run).expect("both protocols take this size").map(|it| (it.messages, it.forced_writes))
    }

    #[test]
    fn both_protocols_cost_what_gray_and_lamport_say() {
        for n in [1, 3, 5, 32] {
            // (N+1)(F+3)−4 and N+F+1 with F = 1, against 3N−1 and N+1.
            let published = [(4 * n, n + 2), (3 * n - 1, n + 1)];
            assert_eq!(counts(&run(&format!("participants: {n}"))), published);
        }
        // N(F+3)−3 against 3N−3.
        assert_eq!(counts(&run("machines: colocated\nparticipants: 3")), [(9, 5), (6, 4)]);
    }

    #[test]
    fn votes_and_faults_do_not_change_the_comparison() {
        for id in ["paxos-commit-abort", "paxos-commit-two-leaders"] {
            let run = Run::of(&entry(id).expect("it is in the library").scenario());
            assert_eq!(counts(&run), [(12, 5), (8, 4)]);
        }
    }
}
