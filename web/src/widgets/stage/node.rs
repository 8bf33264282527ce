//! A process as a card.

use coordinator_protocols::protocol::Role;
use yew::prelude::*;

use super::{
    node_model::NodeModel,
    part::{part, position},
};
use crate::{
    hooks::target,
    run::{diagram::nodes::Density, picture::Tone, store::Selection},
    widgets::controls::icon::{Icon, glyph, icon},
};

const DATABASE: &str = "M4 6c0-4 16-4 16 0s-16 4-16 0v12c0 4 16 4 16 0V6M4 12c0 4 16 4 16 0";
const SERVER: &str = "M3 4h18v7H3zM3 13h18v7H3zM7 7.5h.1M7 16.5h.1";
/// The length above which a state's text is styled as long.
const LONG_STATE: usize = 22;

#[derive(Clone, PartialEq, Properties)]
pub(super) struct NodeCardProps {
    pub(super) model: NodeModel,
    pub(super) selected: bool,
    pub(super) tab_stop: bool,
}

/// Renders a process as a card. Each text ends with a space, which separates it from the next for
/// screen readers.
#[component]
pub(super) fn NodeCard(NodeCardProps { model, selected, tab_stop }: &NodeCardProps) -> Html {
    let NodeModel { card, density, .. } = model;
    let class = classes!(
        "node",
        model.tone.class(),
        model.own.as_ref().map(|(class, _)| *class),
        (model.role == Role::Coordinator && model.own.is_none()).then_some("coordinator"),
        model.is_hidden.then_some("is-hidden"),
        selected.then_some("is-selected")
    );
    let is_full = *density == Density::Full;
    let lock = || model.locks.then(|| icon(Icon::Lock));

    html! {
        <div {class} style={position(*card)}
            role="button" aria-haspopup="menu" aria-label={model.label()} aria-pressed={selected.to_string()}
            title={format!("{}, {}, in state {}", model.name, model.role_name, model.state_name)}
            data-target={target::code(Selection::Process(model.id))}
            tabindex={if *tab_stop { "0" } else { "-1" }}>
            if let Some(ring) = &model.ring {
                <div class="timer-ring" title={ring.words.clone()} style={format!("--time-left:{}%", ring.percent)} />
            }
            <div class="node-head">
                if is_full {
                    { glyph(if model.role.works() { DATABASE } else { SERVER }) }
                }
                <div class={if model.title.is_some() { "node-id" } else { "node-name" }}>{ &model.name }{ " " }</div>
                if let Some(title) = &model.title {
                    <div class="node-name">{ title }{ " " }</div>
                }
                <div class={classes!("node-state", (model.state.len() > LONG_STATE).then_some("is-long"))}>
                    if *density == Density::Micro { { icon(sign(model.tone)) } } else { { &model.state }{ " " } }
                </div>
            </div>
            if let Some(stake) = &model.stake {
                <div class="node-row">
                    if !stake.label.is_empty() { <span>{ &stake.label }{ " " }</span> }
                    <b>{ &stake.value }{ " " }</b>{ lock() }
                </div>
            }
            { model.tally.as_ref().map(part) }
            if let Some((_, body)) = &model.own {
                { for body.iter().map(part) }
            } else if let Some(log) = &model.log {
                <div class="node-row node-log">
                    { log.view(*density) }
                    if is_full && model.stake.is_none() { { lock() } }
                </div>
            }
            if let Some(note) = &model.note {
                <div class="node-note">{ note }</div>
            }
        </div>
    }
}

/// Returns the icon that stands for a tone's word on the smallest cards.
const fn sign(tone: Tone) -> Icon {
    match tone {
        Tone::Idle | Tone::Active => Icon::Open,
        Tone::InDoubt => Icon::Doubt,
        Tone::Blocked => Icon::Blocked,
        Tone::Committed => Icon::Check,
        Tone::Aborted => Icon::Cross,
        Tone::Down => Icon::Bolt,
        Tone::Wrong => Icon::Warning,
    }
}
