//! The buttons of an exercise that inject faults and repair them.

use coordinator_engine::fault::FaultKind;
use yew::prelude::*;

use crate::{
    run::{
        model::next_actions,
        store::{Dispatch, Edit, FaultButton, State},
    },
    widgets::dashboard::{fault_button, offered_buttons},
};

/// Renders a button for each fault that the rules allow, and for each repair that applies at the
/// cursor.
pub(super) fn fault_row(state: &State, dispatch: &Dispatch) -> Html {
    let State { run, cursor, rules, .. } = state;
    let has_ended = *cursor == run.end();
    let fault = |button: FaultButton| {
        // Finding the moment of a crash or a partition is the exercise, so the run does not rewind
        // to one.
        let disabled = has_ended && matches!(button, FaultButton::Crash | FaultButton::Partition);
        fault_button(run, button, disabled, dispatch)
    };

    let mut repairs = next_actions::repairs_at(run, *cursor);
    repairs.retain(|(_, fault)| rules.allows(fault.kind()));
    let can_restart = repairs.iter().any(|(_, fault)| fault.kind() == FaultKind::Recover);

    html! {
        <div class="player-row player-faults" role="group" aria-label="Inject a fault">
            { for offered_buttons(run, rules).map(fault) }
            if rules.allows(FaultKind::Recover) && !can_restart {
                <button type="button" disabled=true title="No process is down">{ "Restart" }</button>
            }
            for (label, fault) in repairs {
                <button type="button" onclick={dispatch.on_click(Edit::Intervene(fault))}>{ label }</button>
            }
            <span class="may">
                { if has_ended { "The run has ended. Step back to add a fault." } else { "Or touch the picture." } }
            </span>
        </div>
    }
}
