//! The Embed tab, with its options, HTML snippet and preview.

use std::rc::Rc;

use coordinator_engine::scenario::{Link, View};
use js_sys::Reflect;
use wasm_bindgen::JsCast;
use wasm_bindgen_futures::spawn_local;
use web_sys::{Event, EventTarget, MessageEvent};
use yew::prelude::*;

use super::CopyButton;
use crate::{
    hooks::{use_address, use_listener::use_listener},
    platform::one_file::{Player, escaped, one_file},
    routes::{
        self,
        embed::{Embedding, HEIGHT_MESSAGE, Show},
        theme::Theme,
    },
    run::{model::run::Run, store::Dispatch},
    widgets::controls::{
        field::{SelectField, field, number_field},
        saving,
    },
};

/// The frame's height until it reports its own, in CSS pixels.
const USUAL_HEIGHT: u32 = 600;
/// The height that the snippet of a run adds to that of its preview, in CSS pixels. The outcome
/// appears only at the end of the run, and the player is taller on a wider page.
const OUTCOME_HEIGHT: u32 = 80;

#[derive(PartialEq, Properties)]
pub(super) struct EmbedRunProps {
    pub(super) run: Rc<Run>,
    pub(super) view: View,
    /// The step on screen, at which the embedded run starts by default.
    pub(super) cursor: u32,
    pub(super) dispatch: Dispatch,
}

/// Renders the Embed tab of a run.
#[component]
pub(super) fn EmbedRun(EmbedRunProps { run, view, cursor, dispatch }: &EmbedRunProps) -> Html {
    let link = || Link { view: *view, ..Link::new(run.scenario().clone()) };
    let chosen = use_reducer(|| Chosen::new(link(), *cursor));
    html! {
        <>
            { choices(&chosen, run.end()) }
            <Embedded title={run.title()} file={run.file_name()} address={chosen.0.to_string()} dispatch={dispatch.clone()} />
        </>
    }
}

/// Returns the height that an embedded player on this page has reported, in CSS pixels.
#[hook]
pub(crate) fn use_frame_height() -> u32 {
    let height = use_state_eq(|| USUAL_HEIGHT);
    let setter = height.setter();
    let on_message = use_callback((), move |event: Event, ()| {
        setter.set(event.dyn_ref().and_then(height_of).unwrap_or(USUAL_HEIGHT));
    });
    use_listener(|| web_sys::window().map(EventTarget::from), "message", on_message);
    *height
}

/// The properties of [`Embedded`].
#[derive(Clone, PartialEq, Properties)]
pub(crate) struct EmbeddedProps {
    /// The title of the frame.
    pub(crate) title: AttrValue,
    /// The name of the downloaded file, without an extension.
    pub(crate) file: AttrValue,
    /// The frame's URL fragment, including the `#`.
    pub(crate) address: String,
    /// Receives the notice about the download.
    pub(crate) dispatch: Dispatch,
}

/// Renders the snippet, download button and preview. This is separate from the options because it
/// re-renders when the frame reports its height, which would discard text being typed.
#[component]
pub(crate) fn Embedded(props: &EmbeddedProps) -> Html {
    let EmbeddedProps { title, address: fragment, .. } = props;
    let height = use_frame_height();
    let address = routes::embed::url(fragment);
    let reserved = if routes::compare::matches(fragment) { 0 } else { OUTCOME_HEIGHT };
    let snippet = snippet(&use_address::beside(&address), title, height + reserved);

    // The outer `None` lasts while the player downloads, and the inner one means that this failed.
    let loaded = use_state(|| None);
    let setter = loaded.setter();
    use_effect_with((), move |()| {
        spawn_local(async move { setter.set(Some(Player::load().await.map(Rc::new))) });
    });
    let about_file = match &*loaded {
        None => "Preparing the file…".into(),
        Some(None) => {
            "The player failed to download. Check your connection, and open this dialog again."
                .into()
        }
        Some(Some(player)) => format!("The file is {} and works offline.", player.size(fragment)),
    };
    let save = (*loaded).clone().flatten().map(|player| {
        let props = props.clone();
        Callback::from(move |_: MouseEvent| save_file(&player, &props))
    });

    html! {
        <>
            <label for="embed-snippet">{ "HTML to paste into your page" }</label>
            <textarea id="embed-snippet" rows="4" readonly=true spellcheck="false" value={snippet.clone()} />
            <div class="actions">
                <CopyButton label="Copy HTML" text={snippet} about="Readers can play it, but not change it." />
            </div>
            <div class="actions">
                <button type="button" disabled={save.is_none()} onclick={save}>{ "Save as HTML" }</button>
                <p class="about">{ about_file }</p>
            </div>
            <h3>{ "Preview" }</h3>
            // The key recreates the frame for each URL. Changing only its fragment would add a
            // history entry.
            <iframe key={address.clone()} src={address} title="Preview" height={height.to_string()} />
        </>
    }
}

/// Downloads a standalone page and reports the result.
fn save_file(player: &Player, EmbeddedProps { title, file, address, dispatch }: &EmbeddedProps) {
    let page = one_file(player, address, title, &use_address::beside(""));
    saving::text(format!("{file}.html"), "text/html", dispatch).emit(Ok(page));
}

/// The selected options. This is a reducer because two controls can change between renders.
#[derive(Clone, PartialEq)]
struct Chosen(Embedding);

impl Chosen {
    fn new(link: Link, cursor: u32) -> Self {
        Self(Embedding::new(Link { cursor: (cursor > 0).then_some(cursor), ..link }))
    }
}

enum Choice {
    Start(u32),
    From(u32),
    To(Option<u32>),
    Show(usize),
    Theme(usize),
}

impl Reducible for Chosen {
    type Action = Choice;

    fn reduce(self: Rc<Self>, choice: Choice) -> Rc<Self> {
        let mut embedding = self.0.clone();
        match choice {
            Choice::Start(step) => embedding.link.cursor = (step > 0).then_some(step),
            Choice::From(step) => embedding.from = step,
            Choice::To(step) => embedding.to = step,
            Choice::Show(place) => embedding.show = Show::ALL[place],
            Choice::Theme(place) => embedding.theme = Theme::ALL[place],
        }
        Self(embedding).into()
    }
}

fn choices(chosen: &UseReducerHandle<Chosen>, end: u32) -> Html {
    let embedding = &chosen.0;
    let (from, to) = (embedding.from, embedding.to.unwrap_or(end));

    let step = |choice: fn(u32, u32) -> Choice| {
        let dispatcher = chosen.dispatcher();
        Callback::from(move |typed: Result<u32, String>| {
            // The field itself reverts input that is not a valid step number.
            if let Ok(step) = typed {
                dispatcher.dispatch(choice(step, end));
            }
        })
    };
    let start = embedding.link.cursor.unwrap_or(0).max(from).min(to);
    let set_start = step(|step, _| Choice::Start(step));
    let set_from = step(|step, _| Choice::From(step));
    let set_to = step(|step, end| Choice::To((step < end).then_some(step)));

    let choose = |choice: fn(usize) -> Choice| {
        let dispatcher = chosen.dispatcher();
        Callback::from(move |place: usize| dispatcher.dispatch(choice(place)))
    };

    let shows = ["Network view", "Sequence diagram", "Both"].map(AttrValue::from).to_vec();
    let show = Show::ALL.iter().position(|show| *show == embedding.show).unwrap_or(0);
    let theme = Theme::ALL.iter().position(|theme| *theme == embedding.theme).unwrap_or(0);

    html! {
        <div class="embed-choices">
            { field(("embed-start", "Opens at step"), "", None, number_field("embed-start", start, (from, to), set_start)) }
            { field(("embed-from", "From step"), "", None, number_field("embed-from", from, (0, to), set_from)) }
            { field(("embed-to", "To step"), "", None, number_field("embed-to", to, (from, end), set_to)) }
            { field(("embed-show", "Shows"), "", None, html! {
                <SelectField id="embed-show" choices={shows} chosen={show} onchange={choose(Choice::Show)} />
            }) }
            { colours_field(theme, choose(Choice::Theme)) }
        </div>
    }
}

/// Renders the theme selector. Values are indices into [`Theme::ALL`].
pub(crate) fn colours_field(chosen: usize, onchange: Callback<usize>) -> Html {
    let choices = ["System", "Light", "Dark"].map(AttrValue::from).to_vec();
    field(
        ("embed-theme", "Theme"),
        "",
        None,
        html! {
            <SelectField id="embed-theme" {choices} {chosen} {onchange} />
        },
    )
}

/// Returns the HTML snippet. The frame may only run its own scripts and open a window.
fn snippet(address: &str, title: &str, height: u32) -> String {
    let (address, title) = (escaped(address), escaped(title));
    format!(
        "<iframe src=\"{address}\" title=\"{title}\" width=\"100%\" height=\"{height}\" loading=\"lazy\" \
         style=\"border: 0\" sandbox=\"allow-scripts allow-same-origin allow-popups \
         allow-popups-to-escape-sandbox\"></iframe>"
    )
}

/// Returns the height reported by the embedded page.
fn height_of(event: &MessageEvent) -> Option<u32> {
    let property = |name: &str| Reflect::get(&event.data(), &name.into()).ok();
    if property("type")?.as_string()? != HEIGHT_MESSAGE {
        return None;
    }

    // The frame reports zero until it has measured itself.
    let height = property("height")?.as_f64().filter(|height| *height > 0.0)?;
    Some(crate::run::diagram::round(height).clamp(100, 4_000).unsigned_abs())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_title_cannot_leave_its_attribute() {
        let snippet =
            snippet("https://example.org/embed.html#/embed/x5?from=1&to=2", r#"a"><b"#, 9);
        assert!(snippet.contains(r#"title="a&quot;>&lt;b""#), "{snippet}");
        assert!(snippet.contains("from=1&amp;to=2"), "{snippet}");
    }

    #[test]
    fn an_embed_opens_at_the_step_on_screen_and_keeps_the_earlier_steps() {
        let chosen = Rc::new(Chosen::new(Link::parse("2pc-commit").expect("it is a name"), 7));
        assert_eq!(chosen.0.to_string(), "#/embed/2pc-commit@7");
        assert_eq!(chosen.reduce(Choice::Start(0)).0.to_string(), "#/embed/2pc-commit");
    }
}
