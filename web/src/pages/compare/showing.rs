//! The menu for naming, embedding and exporting a comparison.

use coordinator_core::scenario::MAX_TITLE;
use gloo_timers::callback::Timeout;
use wasm_bindgen::JsCast;
use web_sys::{Element, HtmlInputElement};
use yew::prelude::*;

use super::{
    hooks::whole_address,
    shown,
    state::{Action, State},
};
use crate::{
    routes::{compare::in_theme, theme::Theme},
    run::store::Dispatch,
    widgets::{
        controls::{
            embed_dialog::{self, Embedded, colours_field},
            exports::{entry, files, presenting},
            saving,
        },
        picture, presentation,
    },
};

/// The name of exported files, without the extension.
const FILE: &str = "comparison";
/// The maximum link length shown on a slide, in characters (two lines). Longer links are only stored in the file.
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

/// Renders the menu.
#[component]
pub(super) fn Showing(props: &ShowingProps) -> Html {
    let ShowingProps { state, dispatch } = props;
    let is_embedding = use_state_eq(|| false);
    let [opened, closed] = [is_embedding.setter(), is_embedding.setter()];
    let embed = Callback::from(move |_: MouseEvent| opened.set(true));
    let onclose = Callback::from(move |_: Event| closed.set(false));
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
    let onchange = Callback::from(move |event: Event| {
        let input = event.target().and_then(|it| it.dyn_into::<HtmlInputElement>().ok());
        dispatcher.dispatch(Action::Title(input.map(|it| it.value()).unwrap_or_default()));
    });
    let png = saving::pixels(format!("{FILE}.png"), dispatch);
    let svg = saving::text(format!("{FILE}.svg"), "image/svg+xml", dispatch);
    let menu = html! {
        <>
            <ul class="narrow-only">{ presenting(dispatch) }</ul>
            <label class="file">
                <span>{ "Title of this comparison" }</span>
                <input type="text" maxlength={MAX_TITLE.to_string()} placeholder={state.title()}
                    value={state.lineup.title().to_owned()} {onchange} />
            </label>
            <ul>
                { entry("Embed in a page", embed) }
            </ul>
            <h2>{ "Save this step as" }</h2>
            <ul>
                { entry("PNG image", draw(png)) }
                { entry("SVG image (for browsers)", draw(svg)) }
            </ul>
            <p class="about">
                { "To export in another format, open one of the runs in Play." }
            </p>
        </>
    };
    html! {
        <>
            { files("Export or embed this comparison", menu) }
            if *is_embedding {
                <Embedding state={state.clone()} dispatch={dispatch.clone()} {onclose} />
            }
            if let Some(drawn) = &*drawn {
                <Sheet state={state.clone()} drawn={drawn.clone()} {done} />
            }
        </>
    }
}

#[derive(Clone, PartialEq, Properties)]
struct EmbeddingProps {
    state: UseReducerHandle<State>,
    dispatch: Dispatch,
    onclose: Callback<Event>,
}

/// Renders the Embed dialog, which opens when mounted.
#[component]
fn Embedding(props: &EmbeddingProps) -> Html {
    let EmbeddingProps { state, dispatch, onclose } = props;
    let theme = use_state_eq(|| 0);
    use_effect_with((), |()| embed_dialog::open());
    // Compute the URL once. Otherwise the preview would reload at every row while the runs are playing.
    let address = use_memo((), |()| state.address());
    let address = in_theme(&address, Theme::ALL[*theme]);
    let choose = {
        let theme = theme.setter();
        Callback::from(move |place: usize| theme.set(place))
    };
    let content = html! {
        <>
            <div class="embed-choices">{ colours_field(*theme, choose) }</div>
            <Embedded title={state.title()} file={FILE} {address} dispatch={dispatch.clone()} />
        </>
    };
    embed_dialog::shell("Embed this comparison", onclose.clone(), content)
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
    let (title, address) = (state.title(), whole_address(state));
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
                if address.len() <= LONGEST {
                    <p><a href={address.clone()}>{ address }</a></p>
                }
            </div>
        </div>
    }
}
