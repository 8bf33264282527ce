//! The faults, repairs and changed rules of a run, as chips that can be removed.

use std::rc::Rc;

use coordinator_engine::{analysis::narrate, fault::Nature, scenario::Fault};
use coordinator_explain::rule_sheet::ChangedRule;
use coordinator_protocols::protocol::WorkOutcome;
use yew::prelude::*;

use super::{
    controls::icon::{Icon, IconButton},
    dashboard::focus_fault_buttons,
    panels::rules::show_line,
};
use crate::{
    platform::focus,
    run::{
        model::{
            fault_label::{fault_clause, fault_label},
            labels,
            panel::Panel,
            run::Run,
            vote::{Vote, step_of_vote},
        },
        store::{Action, Dispatch, Edit, Move, ViewChange},
    },
};

/// The styles, bundled with this code to keep them out of the first load.
pub(crate) const STYLE: &str = include_str!("fault_chips.css");
/// The maximum number of chips. *More settings* lists every fault.
pub(crate) const MAX_CHIPS: usize = 6;

#[derive(PartialEq, Properties)]
pub(crate) struct FaultChipsProps {
    pub(crate) run: Rc<Run>,
    pub(crate) dispatch: Dispatch,
}

/// Renders a chip for each fault, repair, vote other than YES, and changed rule.
#[component]
pub(crate) fn FaultChips(FaultChipsProps { run, dispatch }: &FaultChipsProps) -> Html {
    // The chips scroll within a fixed space, and the latest should be in view.
    let list = use_node_ref();
    let scrolled = list.clone();
    use_effect_with(run.clone(), move |_| {
        if let Some(list) = scrolled.cast::<web_sys::Element>() {
            list.set_scroll_left(list.scroll_width());
            list.set_scroll_top(list.scroll_height());
        }
    });

    let chips = Chip::all(run);
    let rules = ChangedRule::all(run.scenario());
    if chips.is_empty() && rules.is_empty() {
        return html! {};
    }

    let omitted = chips.len().saturating_sub(MAX_CHIPS);
    let list_all =
        dispatch.on_click(ViewChange::ShowPanel(Panel::Setup.number())).reform(|event| {
            // If the settings are closed, they take the focus from this button when they open.
            if !focus::give_first("#faults") {
                focus::give_first(".more-faults");
            }
            event
        });

    html! {
        <>
            <style>{ STYLE }</style>
            <ul ref={list} class="fault-chips" aria-label="Faults in this run">
                { for chips.into_iter().take(MAX_CHIPS).map(|chip| chip.render(dispatch, dispatch)) }
                if omitted > 0 {
                    <li class="is-idle"><button type="button" class="more-faults" onclick={list_all}>{ format!("{omitted} more") }</button></li>
                }
                // The end of the list is in view, so a mistake comes last.
                { for rules.iter().rev().map(|rule| rule_chip(rule, None, dispatch)) }
            </ul>
        </>
    }
}

/// Renders the chip of a changed rule. In a comparison it names its pane, and otherwise it leads
/// to its line.
pub(crate) fn rule_chip(rule: &ChangedRule, pane: Option<usize>, dispatch: &Dispatch) -> Html {
    let kind = if rule.is_mistake { "Mistake" } else { "Rule" };
    let label = match pane {
        Some(place) => format!("{kind} in run {}: {}", place + 1, rule.name),
        None => format!("{kind}: {}", rule.name),
    };
    let onclick = {
        let (line, dispatch) = (rule.line, dispatch.clone());
        move |_| show_line(line, false, &dispatch)
    };

    html! {
        <li class="is-rule" title={label.clone()} style={length(&label)}>
            if pane.is_none() {
                <button type="button" {onclick}>{ &label }</button>
            } else {
                <span>{ &label }</span>
            }
            { remove_button(&label, Action::revert_rule(rule), dispatch) }
        </li>
    }
}

/// Returns the style from which a chip's least width is computed.
fn length(text: &str) -> String {
    format!("--letters: {}", text.chars().count())
}

fn remove_button(label: &str, removal: Action, dispatch: &Dispatch) -> Html {
    // The button disappears with its chip.
    let onclick = dispatch.on_click(removal).reform(|event| {
        focus_fault_buttons();
        event
    });
    html! { <IconButton icon={Icon::Cross} name={format!("Remove “{label}”")} {onclick} /> }
}

/// A fault, a repair or a vote other than YES.
pub(crate) struct Chip {
    label: String,
    /// The full description, if the label is short for one.
    title: Option<String>,
    /// The step in which it happens.
    pub(crate) step: Option<u32>,
    is_repair: bool,
    removal: Action,
}

impl Chip {
    /// Returns the chips of a run, in the order in which they happen.
    fn all(run: &Run) -> Vec<Self> {
        let faults =
            (0..run.scenario().interventions.len()).filter_map(|place| Self::of_fault(run, place));
        let votes =
            Vote::all(run).filter(|vote| !vote.is_yes()).map(|vote| Self::of_vote(run, vote));

        let mut chips: Vec<Self> = faults.chain(votes).collect();
        chips.sort_by_key(|chip| chip.step.unwrap_or(u32::MAX));
        chips
    }

    /// Returns the chip of an intervention, unless that only chooses the order of events.
    pub(crate) fn of_fault(run: &Run, place: usize) -> Option<Self> {
        let intervention = &run.scenario().interventions[place];
        let fault = &intervention.fault;
        if fault.nature() == Nature::Order && !matches!(fault, Fault::Delay { .. }) {
            return None;
        }

        let title = narrate::intervention(&run.trace.setup, run.scenario().info(), intervention);
        let label = match fault {
            // The name of a shared machine would leave no room for the verb.
            Fault::Crash(_) | Fault::Recover(_) => fault_clause(&run.trace.setup, *fault)?,
            _ => fault_label(&run.trace, fault),
        };
        Some(Self {
            label,
            title: Some(labels::sentence(&title)),
            step: run.step_of(place),
            is_repair: fault.nature() == Nature::Repair,
            removal: Action::Edit(Edit::Remove(place)),
        })
    }

    pub(crate) fn of_vote(run: &Run, vote: Vote) -> Self {
        Self {
            label: vote.label(run),
            title: None,
            step: step_of_vote(run, vote.process),
            is_repair: false,
            removal: Action::Edit(Edit::SetVote(vote.process, WorkOutcome::Done)),
        }
    }

    /// Renders the chip. `on_seek` receives the jump to its moment, and `on_remove` its removal.
    pub(crate) fn render(&self, on_seek: &Dispatch, on_remove: &Dispatch) -> Html {
        let Self { label, title, step, is_repair, removal } = self;
        let class = match step {
            None => "is-idle",
            Some(_) if *is_repair => "is-repair",
            Some(_) => "is-fault",
        };
        let text =
            if step.is_some() { label.clone() } else { format!("{label} (does not happen)") };

        html! {
            <li {class} title={title.clone()} style={length(&text)}>
                if let Some(step) = step {
                    <button type="button" onclick={on_seek.on_click(Move::Seek(step + 1))}>{ &text }</button>
                } else {
                    <span>{ &text }</span>
                }
                { remove_button(label, removal.clone(), on_remove) }
            </li>
        }
    }
}

#[cfg(test)]
mod tests {
    use coordinator_engine::scenario::entry;

    use super::*;

    fn chips(id: &str) -> Vec<String> {
        let run = Run::of(&entry(id).expect("it is in the library").scenario());
        Chip::all(&run).into_iter().map(|chip| chip.label).collect()
    }

    #[test]
    fn chips_name_faults_and_repairs_as_the_picture_does() {
        assert_eq!(chips("2pc-participant-crash"), ["Payment crashes", "Payment restarts"]);
        assert_eq!(chips("2pc-lost-vote"), ["YES from Payment lost"]);
        assert_eq!(chips("2pc-abort"), ["Shipping votes NO"]);
        assert_eq!(chips("2pc-commit"), [""; 0]);
    }
}
