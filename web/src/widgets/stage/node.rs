//! A process as a card.

use coordinator_core::protocol::{Decision, OutcomeStatus};
use yew::prelude::*;

use super::view_model::{News, NodeModel};
use crate::{
    hooks::target,
    run::{diagram::nodes::Density, store::Selection},
    widgets::controls::icon::{Icon, icon},
};

#[derive(Clone, PartialEq, Properties)]
pub(super) struct NodeCardProps {
    pub(super) model: NodeModel,
}

/// Renders a process as a card.
#[component]
pub(super) fn NodeCard(props: &NodeCardProps) -> Html {
    let model = &props.model;
    let word = if model.up { model.state.clone() } else { "down".into() };
    let roomy = model.density <= Density::Compact;
    let style = format!(
        "left:{}px;top:{}px;width:{}px;height:{}px",
        model.card.x, model.card.y, model.card.size.width, model.card.size.height
    );
    let class = classes!(
        "node",
        if model.up { model.outcome_class() } else { "is-down" },
        model.blocked.then_some("is-blocked"),
        model.selected.then_some("is-selected"),
        model.consequence.is_some().then_some("is-violated"),
        model.news.map(news_class),
    );
    html! {
        <div {class} {style} role="button" aria-haspopup="menu" aria-label={model.label()}
            aria-pressed={model.selected.to_string()}
            data-target={target::code(Selection::Process(model.id))}
            tabindex={if model.tab_stop { "0" } else { "-1" }}>
            <div class="node-head">
                <div class={if model.title.is_some() { "node-id" } else { "node-name" }}>{ &*model.name }{ " " }</div>
                if let Some(title) = &model.title {
                    <div class="node-name">{ &**title }{ " " }</div>
                } else if model.density == Density::Full {
                    <div class="node-role">{ model.role }{ " " }</div>
                }
                if model.locks && model.up {
                    { icon(Icon::Lock) }
                }
            </div>
            if let Some(votes) = &model.votes {
                <div class="node-votes">{ votes }{ " " }</div>
            } else {
                <div class="node-state">
                    { icon(outcome_icon(model)) }
                    if model.density <= Density::Dense {
                        <div class={classes!("node-word", word_class(&word))}>{ word }{ " " }</div>
                    }
                </div>
            }
            if let Some(consequence) = &model.consequence {
                <div class="node-consequence">{ consequence }{ " " }</div>
            } else if roomy {
                <div class="node-notes">{ notes(model) }</div>
            } else if model.writing.is_some() {
                <span class="node-busy">{ icon(Icon::Writing) }</span>
            }
            if model.density == Density::Full {
                { log(model) }
            }
        </div>
    }
}

/// Returns a CSS class that shrinks a long word to fit.
const fn word_class(word: &str) -> Option<&'static str> {
    match word.len() {
        ..=6 => None,
        7..=9 => Some("is-long"),
        _ => Some("is-longest"),
    }
}

const fn news_class(news: News) -> &'static str {
    match news {
        News::Crashed => "just-crashed",
        News::Recovered => "just-recovered",
        News::TimedOut => "just-timed-out",
        News::Wrote => "just-wrote",
    }
}

fn outcome_icon(model: &NodeModel) -> Icon {
    if !model.up {
        return Icon::Bolt;
    }
    if model.blocked {
        return Icon::Blocked;
    }
    match model.outcome_status {
        OutcomeStatus::Undecided => Icon::Open,
        OutcomeStatus::InDoubt => Icon::Doubt,
        OutcomeStatus::Decided(Decision::Commit) => Icon::Check,
        OutcomeStatus::Decided(Decision::Abort) => Icon::Cross,
        OutcomeStatus::NotInvolved => Icon::Dash,
    }
}

/// Renders the card's notes, separated by spaces for screen readers.
fn notes(model: &NodeModel) -> Html {
    html! {
        for (kind, mark, words) in model.notes() {
            <div key={words.clone()} class={classes!("note", format!("note-{kind}"))}>
                if let Some(mark) = mark {
                    { icon(mark) }
                }
                { words }{ " " }
            </div>
        }
    }
}

/// Renders the latest log records, with solid borders if forced and dashed borders if lazy.
fn log(model: &NodeModel) -> Html {
    html! {
        <div class="node-log">
            if model.older > 0 {
                <div class="node-older">{ format!("+{} ", model.older) }</div>
            }
            for (nth, (name, forced, stable)) in model.log.iter().enumerate() {
                <div key={model.older + nth} class={classes!(
                    "record",
                    if *forced { "record-forced" } else { "record-lazy" },
                    (!stable).then_some("record-unstable"),
                )}>{ &**name }{ " " }</div>
            }
        </div>
    }
}
