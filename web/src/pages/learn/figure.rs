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
    pub(super) id: AttrValue,
    pub(super) is_opening: bool,
    pub(super) is_player: bool,
    pub(super) as_it_came: AttrValue,
}

/// Renders one run, or two. A figure that opens as a player shows one of the two at a time.
#[component]
pub(super) fn LiveFigure(props: &LiveFigureProps) -> Html {
    let starts_live =
        props.is_player || props.is_opening && props.figure.beside.is_none() && !reduced_motion();
    let live = use_state_eq(|| starts_live);
    let shows_second = use_state_eq(|| false);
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

    // The button plays the whole run. Without motion, the player keeps the picture's step instead.
    let at = at.filter(|_| starts_live || reduced_motion());
    let at = at.or_else(|| (props.is_player && !props.is_opening).then_some(END));
    // On a page with a Fix it exercise, a figure must not name the fix.
    let offer = if focus::stops(".block.fix").is_empty() { Offer::Fix } else { Offer::Nothing };
    let one =
        |reference: &str, at: Option<u32>, caption: Option<&String>| match run::read(reference) {
            Ok(scenario) => html! {
                <figure key={reference}>
                    <Player {scenario} {at} play={at.is_none()} conclusion={Some(offer.clone())} />
                    if let Some(caption) = caption {
                        <figcaption>{ rich(caption) }</figcaption>
                    }
                </figure>
            },
            Err(error) => broken(&error.to_string()),
        };

    if props.is_player
        && let Some(beside) = beside
    {
        let captions = [caption, beside_caption].map(|it| it.as_deref().unwrap_or_default());
        return html! {
            <>
                { run_choice(&props.id, captions, &shows_second) }
                <div>{ if *shows_second { one(beside, Some(END), None) } else { one(run, at, None) } }</div>
            </>
        };
    }

    html! {
        <div ref={home} tabindex="-1" class={classes!(beside.is_some().then_some("two-live"))}>
            { one(run, at, caption.as_ref()) }
            if let Some(beside) = beside {
                { one(beside, Some(0), beside_caption.as_ref()) }
            }
        </div>
    }
}

/// Renders the captions of two runs as the choice between them.
fn run_choice(id: &AttrValue, captions: [&str; 2], shows_second: &UseStateHandle<bool>) -> Html {
    let choice = |(caption, is_second): (&str, bool)| {
        let setter = shows_second.setter();
        html! {
            <label class="choice">
                <input type="radio" name={id.clone()} checked={is_second == **shows_second}
                    onchange={move |_| setter.set(is_second)} />
                <span>{ rich(caption) }</span>
            </label>
        }
    };

    html! {
        <div class="figure-choice" role="radiogroup" aria-label="Run to show">
            { for captions.into_iter().zip([false, true]).map(choice) }
        </div>
    }
}
