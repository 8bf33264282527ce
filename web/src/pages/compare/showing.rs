//! The Share dialog of a comparison, which also sets its title.

use coordinator_engine::scenario::MAX_TITLE;
use gloo_timers::callback::Timeout;
use web_sys::Element;
use yew::prelude::*;

use super::{
    hooks::whole_address,
    shown,
    state::{Action, State},
};
use crate::{
    routes::{
        compare::{Address, in_theme},
        theme::Theme,
    },
    run::store::{Dispatch, Transport},
    widgets::{
        controls::{
            saving,
            share::{
                ShareDialog, SharedLink, downloads,
                embed::{Embedded, colours_field},
                revealed, share_button,
            },
            text_field::{Submitted, TextField, TextKind},
        },
        picture, presentation,
    },
};

/// The name of exported files, without the extension.
const FILE: &str = "comparison";
/// The maximum link length shown on a slide, in characters (two lines). Longer links are only
/// stored in the file.
const LONGEST: usize = 340;

/// The properties of [`Showing`].
#[derive(Clone, PartialEq, Properties)]
pub(super) struct ShowingProps {
    pub(super) state: UseReducerHandle<State>,
    /// Acts on all runs.
    pub(super) dispatch: Dispatch,
}

/// A callback that receives the rendered image or an error.
type Drawn = Callback<Result<String, String>>;

/// Renders the Share button and its dialog.
#[component]
pub(super) fn Showing(props: &ShowingProps) -> Html {
    let ShowingProps { state, dispatch } = props;
    let is_open = use_state_eq(|| false);
    let open = {
        let (is_open, dispatch, playing) = (is_open.setter(), dispatch.clone(), state.is_playing());
        Callback::from(move |_: MouseEvent| {
            if playing {
                dispatch.dispatch(Transport::Toggle);
            }
            is_open.set(true);
        })
    };

    // The sheet to export is rendered only until it has been converted to an image.
    let drawn = use_state(|| None::<Drawn>);
    let draw = |to: Drawn| {
        let drawn = drawn.setter();
        Callback::from(move |_: MouseEvent| drawn.set(Some(to.clone())))
    };
    let done = {
        let drawn = drawn.setter();
        Callback::from(move |()| drawn.set(None))
    };

    let dispatcher = state.dispatcher();
    let onsubmit =
        Callback::from(move |typed: Submitted| dispatcher.dispatch(Action::Title(typed.accept())));

    let png = saving::pixels(format!("{FILE}.png"), dispatch);
    let svg = saving::text(format!("{FILE}.svg"), "image/svg+xml", dispatch);
    let dialog = is_open.then(|| {
        let about = "The link opens this comparison at this step.";
        let link = Ok(SharedLink { url: whole_address(state), short_url: None, about });
        let fields = html! {
            <div class="share-field">
                <label for="comparison-title">{ "Title of this comparison" }</label>
                <TextField id="comparison-title" kind={TextKind::Line} maxlength={MAX_TITLE} owner={state.names()}
                    placeholder={AttrValue::from(state.title())} value={state.lineup.title().to_owned()} {onsubmit} />
            </div>
        };
        let downloads = html! {
            <>
                { downloads([("PNG image", draw(png)), ("SVG image (for browsers)", draw(svg))]) }
                <p class="about">{ "The images show this step. For other formats, open one of the runs in Play." }</p>
            </>
        };
        let embed = html! { <Embedding state={state.clone()} dispatch={dispatch.clone()} /> };
        let scene = Address { row: 0, diagram: false, batch: None, ..state.address() }.to_string();
        let revealed = revealed(state.lineup.runs());
        let is_open = is_open.setter();
        let onclose = Callback::from(move |_: Event| is_open.set(false));
        html! { <ShareDialog title="Share this comparison" {link} {revealed} {fields} {downloads} {embed} {scene} {onclose} /> }
    });

    html! {
        <>
            { share_button(open) }
            { dialog }
            if let Some(drawn) = &*drawn {
                <Sheet state={state.clone()} drawn={drawn.clone()} {done} />
            }
        </>
    }
}

/// Renders the Embed tab.
#[component]
fn Embedding(ShowingProps { state, dispatch }: &ShowingProps) -> Html {
    let theme = use_state_eq(|| 0);
    let address = in_theme(&state.address(), Theme::ALL[*theme]);
    let choose = {
        let theme = theme.setter();
        Callback::from(move |place: usize| theme.set(place))
    };
    html! {
        <>
            <div class="embed-choices">{ colours_field(*theme, choose) }</div>
            <Embedded title={state.title()} file={FILE} {address} dispatch={dispatch.clone()} />
        </>
    }
}

#[derive(Clone, PartialEq, Properties)]
struct SheetProps {
    state: UseReducerHandle<State>,
    drawn: Drawn,
    done: Callback<()>,
}

/// Renders the comparison once as an off-screen slide, to be captured as an image.
#[component]
fn Sheet(props: &SheetProps) -> Html {
    let SheetProps { state, drawn, done } = props;
    let sheet = use_node_ref();
    let title = state.title();
    // Nobody expects a picture to contain the code that its runs execute.
    let is_built_in = state.lineup.runs().iter().all(|run| run.program.is_none());
    let address = if is_built_in { whole_address(state) } else { String::new() };
    {
        let (sheet, drawn, done) = (sheet.clone(), drawn.clone(), done.clone());
        let (title, address) = (title.clone(), address.clone());
        use_effect_with((), move |()| {
            // Wait until the stages have measured their size and rendered again.
            let timer = Timeout::new(0, move || {
                let sheet = sheet.cast::<Element>();
                let picture = sheet.and_then(|it| picture::of_element(&it, &title, &address));
                drawn.emit(picture.ok_or_else(|| "the browser could not render the image".into()));
                done.emit(());
            });
            move || drop(timer)
        });
    }

    html! {
        <div class="sheet-place" inert=true aria-hidden="true">
            <style>{ presentation::STYLE }{ shown::STYLE }</style>
            <div ref={sheet} class="sheet">
                <h1>{ title }</h1>
                { shown::runs(state, None) }
                if is_built_in && address.len() <= LONGEST {
                    <p><a href={address.clone()}>{ address }</a></p>
                }
            </div>
        </div>
    }
}
