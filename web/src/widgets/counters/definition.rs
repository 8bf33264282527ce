//! The measures of cost, and the labels that open their definitions.

use std::sync::atomic::{AtomicU32, Ordering};

use yew::prelude::*;

use crate::{platform::page, routes};

/// The name of [`Measure::Hops`] in every view.
pub(crate) const HOPS: &str = "Hops in a row";
/// The note for views that compare complete runs of Paxos Commit and other protocols.
pub(crate) const NO_FINAL_ACKS: &str =
    "The model of Paxos Commit sends no final ACKs, so compare the figures before the plus signs.";

/// A cost of a run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Measure {
    Messages,
    FinalAcks,
    Retries,
    Hops,
    Writes,
    OutcomeRecords,
}

impl Measure {
    /// Returns the name and its meaning.
    pub(super) const fn meaning(self) -> (&'static str, &'static str) {
        match self {
            Self::Messages => (
                "Messages",
                "The number of messages between machines. Retries are counted separately, and copies that the \
                 network makes are not counted.",
            ),
            Self::FinalAcks => (
                "Final acknowledgements",
                "Replies to the decision, which let the coordinator forget the transaction. The databases already know \
                 the outcome, so comparisons list these and their hop separately. The model of Paxos Commit has none.",
            ),
            Self::Retries => ("Retries", "Messages that are sent again because no answer came."),
            Self::Hops => (
                HOPS,
                "The longest chain of messages so far, each sent after the one before has arrived. It sets the \
                 latency. Papers call these hops message delays.",
            ),
            Self::Writes => (
                "Forced writes",
                "Log writes that must reach the disk before their process continues, like an fsync.",
            ),
            Self::OutcomeRecords => (
                "Records of the outcome",
                "The commit or abort record that a database forces after it knows the outcome. Comparisons \
                 list these writes separately. The model of Paxos Commit does not force them.",
            ),
        }
    }

    /// Returns the name of the glossary's page.
    const fn concept(self) -> &'static str {
        match self {
            Self::Messages | Self::Hops => "message-complexity",
            Self::Retries => "message-retries",
            Self::FinalAcks => "acknowledgement",
            Self::Writes | Self::OutcomeRecords => "forced-write",
        }
    }
}

/// Renders a label that opens the definition of a measure.
pub(crate) fn definition(measure: Measure, label: &str) -> Html {
    definition_with(measure, label, None)
}

/// Like [`definition`], with a remark on the figures of one view.
pub(crate) fn definition_with(measure: Measure, label: &str, remark: Option<String>) -> Html {
    let (term, meaning) = measure.meaning();
    html! {
        <Defined label={label.to_owned()}>
            <p><b>{ term }{ ". " }</b>{ meaning }</p>
            if let Some(remark) = remark { <p>{ remark }</p> }
            <a href={glossary_url(measure)}>{ "More in the glossary" }</a>
        </Defined>
    }
}

/// Returns the URL of a measure's page in the glossary.
pub(super) fn glossary_url(measure: Measure) -> String {
    page::root() + &routes::learn::page("concepts", measure.concept())
}

#[derive(PartialEq, Properties)]
pub(crate) struct DefinedProps {
    pub(crate) label: AttrValue,
    /// The definition.
    pub(crate) children: Html,
}

/// Renders a label and its popover.
#[component]
pub(crate) fn Defined(DefinedProps { label, children }: &DefinedProps) -> Html {
    // A page can have several players, each with its own counters.
    static COUNT: AtomicU32 = AtomicU32::new(0);
    let id = use_memo((), |()| format!("definition-{}", COUNT.fetch_add(1, Ordering::Relaxed)));

    // A definition may need simulations, so it waits until it is wanted.
    let was_opened = use_state_eq(|| false);
    let opened = was_opened.setter();

    html! {
        <>
            <button type="button" class="defined" popovertarget={(*id).clone()} onclick={move |_| opened.set(true)}>{ label }</button>
            <div id={(*id).clone()} class="definition" popover="auto">
                if *was_opened { { children.clone() } }
            </div>
        </>
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::widgets::controls::term::tests::exists;

    #[test]
    fn every_measure_has_its_concept() {
        for measure in [
            Measure::Messages,
            Measure::Retries,
            Measure::FinalAcks,
            Measure::Hops,
            Measure::Writes,
            Measure::OutcomeRecords,
        ] {
            assert!(exists(measure.concept()), "{measure:?}");
        }
    }
}
