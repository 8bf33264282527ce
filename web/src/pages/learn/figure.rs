//! A figure that turns into a player.

use coordinator_learn::{blocks::Figure, run};
use yew::prelude::*;

use super::{
    block_view::broken,
    player::{END, Player},
};
use crate::{
    hooks::use_focus_rescued::use_focus_rescued,
    platform::{focus, media::reduced_motion},
    widgets::{conclusion::Offer, rich_text::rich},
};

/// The properties of a [`LiveFigure`].
#[derive(Clone, PartialEq, Properties)]
pub(super) struct LiveFigureProps {
    pub(super) figure: Figure,
    pub(super) is_opening: bool,
    pub(super) is_player: bool,
    pub(super) as_it_came: AttrValue,
}

/// Renders one run, or two side by side.
#[component]
pub(super) fn LiveFigure(props: &LiveFigureProps) -> Html {
    let live = use_state_eq(|| {
        props.figure.beside.is_none() && (props.is_player || props.is_opening && !reduced_motion())
    });
    let home = use_node_ref();
    use_focus_rescued(&home, *live);

    let begin = {
        let live = live.clone();
        Callback::from(move |_: MouseEvent| live.set(true))
    };

    let Figure { run, at, caption, beside, beside_caption } = &props.figure;
    if !*live {
        let picture = Html::from_html_unchecked(format!("<div>{}</div>", props.as_it_came).into());
        let words = if beside.is_some() { "▶ Play these runs" } else { "▶ Play this run" };
        return html! {
            <>
                { picture }
                <button type="button" class="play-here" onclick={begin}>{ words }</button>
            </>
        };
    }

    let starts_at_end = props.is_player && !props.is_opening && beside.is_none();
    // On a page with a Fix it exercise, a figure must not name the fix.
    let offer = if focus::stops(".block.fix").is_empty() { Offer::Fix } else { Offer::Nothing };
    let one =
        |reference: &str, at: Option<u32>, caption: Option<&String>| match run::read(reference) {
            Ok(scenario) => html! {
                <figure>
                    <Player {scenario} {at} play={at.is_none()} conclusion={Some(offer.clone())} />
                    if let Some(caption) = caption {
                        <figcaption>{ rich(caption) }</figcaption>
                    }
                </figure>
            },
            Err(error) => broken(&error.to_string()),
        };

    html! {
        <div ref={home} tabindex="-1" class={classes!(beside.is_some().then_some("two-live"))}>
            { one(run, at.or(starts_at_end.then_some(END)), caption.as_ref()) }
            if let Some(beside) = beside {
                { one(beside, Some(0), beside_caption.as_ref()) }
            }
        </div>
    }
}
