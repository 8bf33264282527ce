//! The hints of an exercise, which the learner reveals one at a time.

use coordinator_learn::blocks::Hint;
use yew::prelude::*;

use crate::{hooks::use_focus_rescued::use_focus_rescued, widgets::rich_text::rich};

/// The properties of [`Hints`].
#[derive(PartialEq, Properties)]
pub(super) struct HintsProps {
    /// The hint for the learner's run at its cursor.
    pub(super) hint: Option<Hint>,
    /// Called whenever a rung is revealed.
    pub(super) on_read: Callback<()>,
}

/// Renders the revealed rungs of a hint, and a button for the next one.
///
/// Advice stays while the learner follows it. A nudge describes the run, so it is shown only while
/// it applies.
#[component]
pub(super) fn Hints(HintsProps { hint, on_read }: &HintsProps) -> Html {
    // The hint that was last asked for, and the number of its rungs that are revealed.
    let asked = use_state_eq(|| None::<(Hint, usize)>);
    let home = use_node_ref();
    use_focus_rescued(&home, (*asked).clone());

    let current = asked.as_ref().filter(|(asked, _)| Some(asked) == hint.as_ref());
    let revealed = current.map_or(0, |(_, count)| *count);
    let shown = asked.iter().flat_map(|(asked, count)| {
        let outdated = usize::from(current.is_none() && asked.nudge.is_some());
        asked.rungs().take(*count).skip(outdated)
    });

    let reveal = hint.clone().filter(|hint| revealed < hint.rungs().count()).map(|hint| {
        let (asked, on_read) = (asked.setter(), on_read.clone());
        move |_: MouseEvent| {
            asked.set(Some((hint.clone(), revealed + 1)));
            on_read.emit(());
        }
    });

    html! {
        <div ref={home} class="hints-live" tabindex="-1">
            <ol aria-live="polite">
                for rung in shown {
                    <li key={rung}>{ rich(rung) }</li>
                }
            </ol>
            if let Some(onclick) = reveal {
                <button type="button" {onclick}>
                    { if revealed == 0 { "Show a hint" } else { "Show another hint" } }
                </button>
            }
        </div>
    }
}
