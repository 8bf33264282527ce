//! Says how the counters count, and why Compare or a paper may give another number.

use std::rc::Rc;

use coordinator_core::{
    analysis::formulas,
    protocol::{Convention, ProtocolFamily},
};
use yew::prelude::*;

use super::paxos_commit::{self, PaxosCosts};
use crate::run::model::run::Run;

#[derive(PartialEq, Properties)]
pub(crate) struct ConventionNoteProps {
    pub(crate) run: Rc<Run>,
    pub(crate) convention: Convention,
}

/// Renders the note.
#[component]
pub(crate) fn ConventionNote(props: &ConventionNoteProps) -> Html {
    let ConventionNoteProps { run, convention } = props;
    let is_derived = run.capabilities().family() != Some(ProtocolFamily::Transactions)
        && run.scenario().user_program().is_none()
        && !paxos_commit::applies_to(run)
        && formulas::are_derived(run.scenario(), *convention);

    html! {
        <>
            { difference(run, *convention) }
            if run.capabilities().family() == Some(ProtocolFamily::Saga) {
                <p>{ "In a formula, N is the number of steps." }</p>
            }
            if is_derived {
                <p>{ "We derived the formulas for this run; they are not from a paper." }</p>
            }
        </>
    }
}

/// Compares the count of a commit protocol with Gray and Lamport's. The conventions count sagas and
/// stores alike.
fn difference(run: &Rc<Run>, convention: Convention) -> Html {
    if run.capabilities().family() != Some(ProtocolFamily::AtomicCommit) {
        return html! {};
    }
    if paxos_commit::applies_to(run) {
        return html! { <PaxosCosts run={run.clone()} /> };
    }

    let counted = match convention {
        Convention::RStar => {
            "Any final ACKs and the databases’ forced records of the outcome follow a plus sign. The hops include the ACKs."
        }
        Convention::Bernstein => {
            "The databases’ forced records of the outcome follow a plus sign. Final ACKs are not counted."
        }
        Convention::GrayLamport => {
            return html! { <p>{ "This is Gray and Lamport’s count. In Compare, a database always starts the commit." }</p> };
        }
    };
    html! {
        <p>
            { counted }
            { " The cost page follows Gray and Lamport, who leave both out and let a database start the commit." }
        </p>
    }
}
