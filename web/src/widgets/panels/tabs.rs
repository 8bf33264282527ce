//! The four side tabs, and the switch between the panels of one tab.

use coordinator_core::protocol::ProtocolFamily;
use yew::prelude::*;

use crate::{
    platform::focus,
    run::{
        model::panel::{Details, Panel, Tab},
        store::{Action, Dispatch},
    },
    widgets::controls::icon::{Icon, IconButton},
};

#[derive(Clone, PartialEq, Properties)]
pub(super) struct TabsProps {
    pub(super) chosen: Panel,
    /// Whether the sequence diagram is open too.
    pub(super) diagram: bool,
    pub(super) family: ProtocolFamily,
    pub(super) has_costs: bool,
    pub(super) dispatch: Dispatch,
}

#[component]
pub(super) fn Tabs(props: &TabsProps) -> Html {
    let TabsProps { chosen, diagram, family, has_costs, dispatch } = props.clone();
    let panels = || chosen.tab().panels(family).filter(|it| has_costs || !it.is_about_costs());
    let first = move |tab: Tab| tab.panels(family).next().unwrap_or(Panel::Events);
    use_effect_with((), |()| {
        let has_focus =
            |selector| focus::active().is_some_and(|it| it.matches(selector) == Ok(true));
        if has_focus(".closer > button") {
            // After a click, the arrow keys should still move through the run.
            focus::give_first(if has_focus(":focus-visible") {
                ".tab[aria-selected=true]"
            } else {
                "main"
            });
            focus::show_first(".inspector");
        }
    });
    let closer = dispatch.clone();
    let close = move |_| {
        closer.dispatch(Action::ShowPanel(Details { panel: None, diagram }.number()));
        focus::give_first(".play-button");
    };
    let show = Callback::from(move |panel: Panel| {
        dispatch.dispatch(Action::ShowPanel(Details { panel: Some(panel), diagram }.number()));
        // On a phone the panel may be partly scrolled out of view.
        focus::show_first(".inspector");
    });
    let onkeydown = show.filter_reform(move |event: KeyboardEvent| {
        let tab = neighbour(chosen.tab(), &event.key())?;
        event.prevent_default();
        focus::give_first(&format!("#{}", tab.id()));
        Some(first(tab))
    });
    let onkeydown = move |event| {
        onkeydown.emit(event);
    };
    // A click must not move the focus, so that the arrow keys still step through the run.
    let onmousedown = |event: MouseEvent| event.prevent_default();
    html! {
        <div class="tab-bar" {onmousedown}>
            <div class="tabs" role="tablist" aria-label="Panels" {onkeydown}>
                for tab in Tab::ALL {
                    <button key={tab.id()} type="button" id={tab.id()} class="tab" role="tab" aria-controls="panel"
                        aria-selected={(tab == chosen.tab()).to_string()}
                        tabindex={if tab == chosen.tab() { "0" } else { "-1" }}
                        onclick={show.reform(move |_| first(tab))}>
                        { tab.name() }
                    </button>
                }
            </div>
            <IconButton icon={Icon::Cross} name="Close the details" onclick={close} />
            if panels().count() > 1 {
                <div class="panel-switch" role="group" aria-label="View" data-tab={chosen.tab().id()}>
                    for panel in panels() {
                        <button key={panel.id()} type="button" aria-pressed={(panel == chosen).to_string()}
                            onclick={show.reform(move |_| panel)}>
                            { panel.name() }
                        </button>
                    }
                </div>
            }
        </div>
    }
}

/// Returns the tab that a key selects.
fn neighbour(chosen: Tab, key: &str) -> Option<Tab> {
    let (here, count) = (chosen as usize, Tab::ALL.len());
    let there = match key {
        "ArrowLeft" => (here + count - 1) % count,
        "ArrowRight" => (here + 1) % count,
        "Home" => 0,
        "End" => count - 1,
        _ => return None,
    };
    Some(Tab::ALL[there])
}
