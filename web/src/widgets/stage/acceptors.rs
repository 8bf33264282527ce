//! Summarises the acceptors of Paxos Commit: the votes that each has accepted, and whether they
//! have a quorum.
//!
//! A program names its own variables and chooses its own quorum, so neither is known for its
//! acceptors.

use coordinator_protocols::protocol::{FactValue, ProcessId, ProcessSet};
use yew::prelude::*;

use crate::run::model::at_cursor::AtCursor;

fn acceptors(at: &AtCursor) -> ProcessSet {
    let is_built_in = at.run.scenario().program.is_none();
    if is_built_in { at.run.trace.setup.acceptors() } else { ProcessSet::EMPTY }
}

/// Returns the votes that an acceptor has accepted, such as `2 YES, 1 NO`, or `None` for any other
/// process.
pub(super) fn votes(at: &AtCursor, id: ProcessId) -> Option<String> {
    if !acceptors(at).contains(id) {
        return None;
    }

    let facts = &at.snapshot.processes[id.index()].status.facts;
    let votes = facts.iter().filter_map(|fact| match (&*fact.name, &fact.value) {
        ("accepted prepared", FactValue::Processes(set)) => Some(format!("{} YES", set.len())),
        ("accepted aborted", FactValue::Processes(set)) => Some(format!("{} NO", set.len())),
        _ => None,
    });
    Some(votes.collect::<Vec<_>>().join(", "))
}

/// Renders whether the acceptors have a quorum, if the run has any. It unfolds to explain the
/// terms. While all are available it is invisible, and keeps its room so that the picture stays still.
pub(crate) fn quorum(at: &AtCursor) -> Html {
    let Some((has_quorum, words)) = reach(at) else { return html! {} };
    let terms = "Acceptors are servers that store the votes. A ballot is a numbered attempt to store them, and a \
        quorum is a majority of the acceptors. A vote is chosen once a quorum has stored it in one ballot. A standby \
        is a spare leader, which finishes with a new ballot if the first seems to have failed.";

    html! {
        <details class={classes!("quorum-help", are_all_available(at).then_some("is-idle"))}>
            <summary class={if has_quorum { "tag quorum" } else { "tag quorum blocked" }}>{ words }</summary>
            <p>{ terms }</p>
        </details>
    }
}

/// Returns whether every acceptor is up, and every process can reach it.
fn are_all_available(at: &AtCursor) -> bool {
    acceptors(at).into_iter().all(|id| {
        at.snapshot.processes[id.index()].up
            && at.run.trace.setup.ids().all(|other| at.are_linked(other, id))
    })
}

/// Returns whether a leader can reach a majority of the acceptors, and a sentence that says so.
fn reach(at: &AtCursor) -> Option<(bool, String)> {
    let setup = &at.run.trace.setup;
    let now = &at.snapshot;
    let all = acceptors(at);
    if all.is_empty() {
        return None;
    }

    let up = |set: ProcessSet| set.into_iter().filter(|id| now.processes[id.index()].up);
    let reached_by =
        |leader| up(all).filter(|id| at.are_linked(leader, *id)).collect::<ProcessSet>().len();
    // During a partition, the count depends on who asks.
    let leader = up(setup.leaders()).min_by_key(|leader| all.len() - reached_by(*leader));
    let (reached, who, verb, state) = match leader {
        _ if now.cuts.is_empty() => (up(all).collect::<ProcessSet>().len(), "", "", " up"),
        Some(leader) => (reached_by(leader), setup.display_name(leader), " reaches ", ""),
        None => return Some((false, "No leader is up to reach the acceptors".into())),
    };

    let count = all.len();
    let needed = count / 2 + 1;
    let has_quorum = reached >= needed;

    let verdict = if has_quorum { "Quorum" } else { "No quorum" };
    let words =
        format!("{verdict}: {who}{verb}{reached} of {count} acceptors{state}, {needed} needed");
    Some((has_quorum, words))
}

#[cfg(test)]
mod tests {
    use std::rc::Rc;

    use coordinator_engine::{
        program::Program,
        scenario::{Draft, Link, Scenario, entry},
    };

    use super::*;
    use crate::run::model::run::Run;

    fn at_end(scenario: &Scenario) -> (Vec<String>, Option<(bool, String)>) {
        let run = Rc::new(Run::of(scenario));
        let (at, ids) = (AtCursor::new(&run, run.end()), || run.trace.setup.ids());
        (ids().filter_map(|id| votes(&at, id)).collect(), reach(&at))
    }

    #[test]
    fn acceptors_show_their_votes_and_their_quorum() {
        let of = |id| at_end(&entry(id).expect("it is in the library").scenario());
        assert_eq!(of("paxos-commit-happy").0, ["3 YES", "3 YES", ""]);
        let lost = "No quorum: 1 of 3 acceptors up, 2 needed";
        let run =
            Run::of(&entry("paxos-commit-majority-down").expect("it is in the library").scenario());
        assert_eq!(reach(&AtCursor::new(&run.into(), 3)), Some((false, lost.into())));
    }

    #[test]
    fn a_partition_names_the_leader_that_reaches_the_acceptors() {
        let text = "protocol: paxos-commit\nafter step 6: cut the network between p1 and L, L2, a1, a2, a3";
        let scenario = Scenario::from_text(text).expect("it is valid");
        let words = "Quorum: Checkout reaches 3 of 3 acceptors, 2 needed";
        assert_eq!(at_end(&scenario).1, Some((true, words.into())));
    }

    #[test]
    fn the_quorum_is_shown_only_while_an_acceptor_is_down_or_cut_off() {
        for (fault, is_shown) in
            [("crash a2", true), ("cut the network between a3 and L", true), ("crash p3", false)]
        {
            let text = format!("protocol: paxos-commit\nafter step 6: {fault}");
            let run = Rc::new(Run::of(&Scenario::from_text(&text).expect("it is valid")));
            let shown = [6, 7].map(|cursor| !are_all_available(&AtCursor::new(&run, cursor)));
            assert_eq!(shown, [false, is_shown], "{fault}");
        }
    }

    #[test]
    fn participants_relay_nothing_between_acceptors() {
        let cuts = Link::parse("1YaEeYAUADHBheG9zLWNvbW1pdAoBAQcR4AEBCgEBB6ABQAELdQ6r7L-nBw")
            .expect("it is a link");
        assert_eq!(at_end(&cuts.scenario).1.map(|it| it.0), Some(false));
    }

    #[test]
    fn the_acceptors_of_a_program_show_neither() {
        let source =
            include_str!("../../../../tests/protocols/verdicts/correct/write-once-register.lab");
        let program = Program::parse(source).expect("it has no errors");
        let scenario = Draft::of_program(&program, 2).build().expect("it takes two participants");
        assert_eq!(at_end(&scenario), (vec![], None));
    }
}
