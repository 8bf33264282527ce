//! The tabs of the side column.

use wasm_bindgen_futures::spawn_local;
use yew::prelude::*;

use crate::{
    platform::{focus, pending_effects},
    run::{
        model::panel::Column,
        store::{Dispatch, ViewChange},
    },
    widgets::controls::tab_keys::neighbour,
};

#[derive(PartialEq, Properties)]
pub(super) struct TabsProps {
    pub(super) chosen: Column,
    /// Whether the run has a rule sheet.
    pub(super) has_rules: bool,
    pub(super) dispatch: Dispatch,
}

/// Renders the tabs.
#[component]
pub(super) fn Tabs(TabsProps { chosen, has_rules, dispatch }: &TabsProps) -> Html {
    let chosen = *chosen;
    let mut columns = Column::TABS.to_vec();
    columns.retain(|column| *has_rules || *column != Column::Rules);

    let dispatch = dispatch.clone();
    let show = Callback::from(move |column: Column| {
        dispatch.dispatch(ViewChange::ShowPanel(column.details().number()));

        // On a phone, the answers would appear below the edge of the screen.
        if column == Column::Safety {
            spawn_local(async {
                pending_effects::flush();
                focus::show_first(".safety-answers");
                focus::show_first(".tabs");
            });
        }
    });

    let on_key = show.clone();
    let order = columns.clone();
    let onkeydown = move |event: KeyboardEvent| {
        if let Some(column) = neighbour(&order, chosen, &event.key()) {
            event.prevent_default();
            focus::give_first(&format!("#{}", column.id()));
            on_key.emit(column);
        }
    };

    // A click must not move the focus, so that the arrow keys still step through the run.
    let onmousedown = |event: MouseEvent| event.prevent_default();

    html! {
        <div class="tabs" role="tablist" aria-label="Panels" {onkeydown} {onmousedown}>
            for column in columns {
                <button type="button" id={column.id()} class="tab" role="tab" aria-controls="panel"
                    aria-selected={(column == chosen).to_string()} tabindex={if column == chosen { "0" } else { "-1" }}
                    onclick={show.reform(move |_| column)}>
                    { column.name() }
                </button>
            }
        </div>
    }
}
