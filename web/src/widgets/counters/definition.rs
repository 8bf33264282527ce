//! The measures of cost, and the labels that open their definitions.

use std::sync::atomic::{AtomicU32, Ordering};

use yew::prelude::*;

use crate::{platform::page, routes};

/// A cost of a run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Measure {
    Messages,
    Retries,
    Hops,
    Writes,
}

impl Measure {
    /// Returns the term that papers use, and its meaning.
    const fn meaning(self) -> (&'static str, &'static str) {
        match self {
            Self::Messages => (
                "Message complexity",
                "The number of messages between machines. Retries are counted separately.",
            ),
            Self::Retries => ("Retries", "Messages that are sent again because no answer came."),
            Self::Hops => (
                "Message delays",
                "The longest chain of messages that leads to the outcome, each sent after the one before has \
                 arrived. It sets the latency, and has nothing to do with the Delay fault.",
            ),
            Self::Writes => (
                "Forced writes",
                "Log writes that must reach the disk before their process continues, like an fsync.",
            ),
        }
    }

    /// Returns the name of the glossary's page.
    const fn concept(self) -> &'static str {
        match self {
            Self::Messages | Self::Hops => "message-complexity",
            Self::Retries => "message-retries",
            Self::Writes => "forced-write",
        }
    }
}

/// Renders a label that opens the definition of a measure.
pub(crate) fn definition(measure: Measure, label: &str) -> Html {
    html! { <Definition {measure} label={label.to_owned()} /> }
}

#[derive(PartialEq, Properties)]
pub(crate) struct DefinitionProps {
    pub(crate) measure: Measure,
    pub(crate) label: AttrValue,
    /// Further paragraphs, about the run at hand.
    #[prop_or_default]
    pub(crate) children: Html,
}

/// Renders a label and its popover.
#[component]
pub(crate) fn Definition(DefinitionProps { measure, label, children }: &DefinitionProps) -> Html {
    // A page can have several players, each with its own counters.
    static COUNT: AtomicU32 = AtomicU32::new(0);
    let id = use_memo((), |()| format!("definition-{}", COUNT.fetch_add(1, Ordering::Relaxed)));

    // The further paragraphs may need simulations, so they wait until they are wanted.
    let was_opened = use_state_eq(|| false);
    let opened = was_opened.setter();

    let (term, meaning) = measure.meaning();
    let href = page::root() + &routes::learn::page("concepts", measure.concept());
    html! {
        <>
            <button type="button" class="defined" popovertarget={(*id).clone()} onclick={move |_| opened.set(true)}>{ label }</button>
            <div id={(*id).clone()} class="definition" popover="auto">
                <p><b>{ term }{ ". " }</b>{ meaning }</p>
                if *was_opened { { children.clone() } }
                <a {href}>{ "More in the glossary" }</a>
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
        for measure in [Measure::Messages, Measure::Retries, Measure::Hops, Measure::Writes] {
            assert!(exists(measure.concept()), "{measure:?}");
        }
    }
}
