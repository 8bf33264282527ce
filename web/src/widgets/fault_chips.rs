//! The faults and repairs of a run, as chips that jump to their moment and can be removed.

use std::rc::Rc;

use coordinator_core::{
    analysis::narrate,
    fault::Nature,
    scenario::{Fault, MessageRef},
};
use yew::prelude::*;

use super::controls::icon::{Icon, IconButton};
use crate::{
    platform::focus,
    run::{
        model::{labels, panel::Panel, run::Run},
        store::{Action, Dispatch},
    },
};

/// The styles, bundled with this code to keep them out of the first load.
const STYLE: &str = include_str!("fault_chips.css");
/// The maximum number of chips. *More settings* lists every fault.
const MAX_CHIPS: usize = 6;

#[derive(PartialEq, Properties)]
pub(crate) struct FaultChipsProps {
    pub(crate) run: Rc<Run>,
    pub(crate) dispatch: Dispatch,
}

/// Renders a chip for each fault and repair.
#[component]
pub(crate) fn FaultChips(FaultChipsProps { run, dispatch }: &FaultChipsProps) -> Html {
    let places = in_order(run);
    if places.is_empty() {
        return html! {};
    }

    let omitted = places.len().saturating_sub(MAX_CHIPS);
    let list_all = dispatch.on_click(Action::ShowPanel(Panel::Setup.number())).reform(|event| {
        _ = focus::give_first("#faults") || focus::give_first(".more-faults");
        event
    });
    html! {
        <>
            <style>{ STYLE }</style>
            <ul class="fault-chips" aria-label="Faults in this run">
                { for places.iter().take(MAX_CHIPS).map(|place| chip(run, *place, dispatch)) }
                if omitted > 0 {
                    <li class="is-idle"><button type="button" class="more-faults" onclick={list_all}>{ format!("{omitted} more") }</button></li>
                }
            </ul>
        </>
    }
}

/// Returns the indices of the faults and repairs, in the order in which they happen.
fn in_order(run: &Run) -> Vec<usize> {
    let all = &run.scenario().interventions;
    let is_shown = |place: &usize| {
        let fault = all[*place].fault;
        fault.nature() != Nature::Order || matches!(fault, Fault::Delay { .. })
    };

    let mut places: Vec<usize> = (0..all.len()).filter(is_shown).collect();
    places.sort_by_cached_key(|place| run.step_of(*place).unwrap_or(u32::MAX));
    places
}

fn chip(run: &Run, place: usize, dispatch: &Dispatch) -> Html {
    let scenario = run.scenario();
    let intervention = &scenario.interventions[place];
    let title =
        labels::sentence(&narrate::intervention(&run.trace.setup, scenario.info(), intervention));
    let label = label(run, &intervention.fault);

    let step = run.step_of(place);
    let class = match (step, intervention.fault.nature()) {
        (None, _) => "is-idle",
        (_, Nature::Repair) => "is-repair",
        _ => "is-fault",
    };

    // The button disappears with its fault.
    let remove = dispatch.on_click(Action::Remove(place)).reform(|event| {
        focus::give_first(".fault-buttons button");
        event
    });
    html! {
        <li key={place} {class} {title}>
            if let Some(step) = step {
                <button type="button" onclick={dispatch.on_click(Action::Seek(step + 1))}>{ &label }</button>
            } else {
                <span>{ &label }{ " (does not happen)" }</span>
            }
            <IconButton icon={Icon::Cross} name={format!("Remove “{label}”")} onclick={remove} />
        </li>
    }
}

/// Names a fault in a few words.
fn label(run: &Run, fault: &Fault) -> String {
    let setup = &run.trace.setup;
    let message = |named: &MessageRef| match run.trace.message(*named) {
        Some(id) => labels::capitalized(&setup.message_label(&run.trace.messages[id.index()].name)),
        None => "Message".into(),
    };

    match fault {
        Fault::Crash(id) => format!("{} crashes", setup.display_name(*id)),
        Fault::Recover(id) => format!("{} restarts", setup.display_name(*id)),
        Fault::Cut { .. } => "Partition".into(),
        Fault::Heal => "Network heals".into(),
        Fault::Drop(named) => format!("{} lost", message(named)),
        Fault::Duplicate(named) => format!("{} duplicated", message(named)),
        Fault::Delay { message: named, .. } => format!("{} delayed", message(named)),
        _ => labels::capitalized(&narrate::fault(setup, run.scenario().info(), fault)),
    }
}

#[cfg(test)]
mod tests {
    use coordinator_core::scenario::entry;

    use super::*;

    fn chips(id: &str) -> Vec<String> {
        let run = Run::of(&entry(id).expect("it is in the library").scenario());
        let label = |place: usize| label(&run, &run.scenario().interventions[place].fault);
        in_order(&run).into_iter().map(label).collect()
    }

    #[test]
    fn chips_name_faults_and_repairs_as_the_picture_does() {
        assert_eq!(chips("2pc-participant-crash"), ["Payment crashes", "Payment restarts"]);
        assert_eq!(chips("2pc-lost-vote"), ["YES lost"]);
        assert_eq!(chips("2pc-commit"), [""; 0]);
    }
}
