//! Plays the tour in the URL. A custom task is a tour of one scene.

mod attempts;
mod hand_in;
mod hotspot;
mod run_scene;
mod task_scene;

use std::rc::Rc;

use coordinator_learn::tour::{Address, Content, Tour, TourError};
use web_sys::EventTarget;
use yew::prelude::*;

use crate::{
    hooks::{use_hash_change::use_hash_change, use_listener::use_listener},
    platform::{focus, page},
    routes::{self, learn::INTERVIEW_PATH},
    run::model::labels,
    widgets::{
        controls::file_button::FileButton,
        slide::{self, Direction, Slide, TourFrame, use_moving_keys},
    },
};
use hand_in::HandInForm;
use run_scene::RunScene;
use task_scene::TaskScene;

/// Selects the element that holds the player. Its attributes have the codes of the built-in tours.
pub(super) const MOUNT_POINT: &str = "[data-live=task]";
/// The fragment of the link that skips the page's header.
const SKIP_LINK: &str = "#text";

/// A tour that has been read from the URL.
#[derive(Debug, PartialEq)]
struct Opened {
    /// The tour's part of the URL: its code, or the name of a built-in tour.
    name: String,
    code: String,
    tour: Tour,
}

impl Opened {
    fn of(name: &str) -> Result<Rc<Self>, TourError> {
        let attribute = format!("data-tour-{name}");
        let built_in = focus::first(MOUNT_POINT).and_then(|it| it.get_attribute(&attribute));
        let code = built_in.unwrap_or_else(|| name.into());
        Ok(Rc::new(Self { name: name.into(), tour: Tour::parse(&code)?, code }))
    }

    /// Returns the URL fragment of a scene.
    fn address(&self, scene: usize, answer: Option<&str>) -> String {
        format!("#{}", Address { tour: &self.name, scene, answer })
    }

    fn is_assignment(&self) -> bool {
        self.tour.tasks().next().is_some()
    }

    /// Returns whether the tour is one task, which then shares its screen with the hand-in.
    fn is_single_task(&self) -> bool {
        self.tour.scenes.len() == 1 && self.is_assignment()
    }

    fn title(&self) -> &str {
        match self.tour.title.trim() {
            "" if self.is_single_task() => "Custom task",
            "" => "Tour",
            title => title,
        }
    }
}

#[derive(PartialEq, Properties)]
pub(super) struct TourPageProps {
    /// Renders the comparison in a URL fragment.
    pub(super) comparison: Callback<(String, TourFrame), Html>,
}

/// Renders the scene that the URL names, or an error.
#[component]
pub(super) fn TourPage(TourPageProps { comparison }: &TourPageProps) -> Html {
    let fragment = use_state(page::fragment);
    let setter = fragment.setter();
    use_hash_change(move |fragment| {
        if fragment != SKIP_LINK {
            setter.set(fragment);
        }
    });
    // Staying in the document keeps it in full screen.
    let on_open = use_callback(fragment.setter(), |fragment: String, setter| {
        page::push_address(&fragment);
        setter.set(fragment);
    });

    // Another tab may have changed an answer that this one shows, or is about to hand in.
    let update = use_force_update();
    let on_storage = use_callback((), move |_: Event, ()| update.force_update());
    use_listener(|| web_sys::window().map(EventTarget::from), "storage", on_storage);

    let address = Address::parse(fragment.trim_start_matches('#'));
    let opened = use_memo(address.tour.to_owned(), |name| Opened::of(name));
    use_effect_with((*opened).as_ref().ok().cloned(), |opened| {
        opened.as_ref().inspect(|opened| show_title(opened.title()));
    });

    let content = match &*opened {
        Ok(opened) => screen(opened, address, &on_open, comparison),
        Err(error) => {
            let on_text =
                on_open.reform(|text: String| format!("#{}", routes::learn::tour_in(&text)));
            html! {
                <>
                    <p role="alert">{ labels::sentence(&error.to_string()) }</p>
                    <div class="player-row"><FileButton label="Open a tour’s file" {on_text} /></div>
                </>
            }
        }
    };
    html! { <><div key={(*fragment).clone()} class="tour">{ content }</div></> }
}

/// Renders a scene of a tour, or its ending.
fn screen(
    opened: &Rc<Opened>,
    address: Address<'_>,
    on_open: &Callback<String>,
    comparison: &Callback<(String, TourFrame), Html>,
) -> Html {
    let last = if opened.is_single_task() { 0 } else { opened.tour.scenes.len() };
    let index = address.scene.min(last);
    let frame = frame(opened, index, last, on_open);
    let opened = opened.clone();

    let content = match opened.tour.scenes.get(index).map(|scene| scene.content.clone()) {
        Some(Content::Run { run, asks }) => return html! { <RunScene {run} {asks} {frame} /> },
        Some(Content::Comparison(address)) => return comparison.emit((address, frame)),
        None if !opened.is_assignment() => return ending(&opened, frame),
        None => html! { <HandInForm answers={attempts::all(&opened)} {opened} /> },
        Some(Content::Task(task)) => {
            let answer = address.answer.map(str::to_owned);
            html! { <TaskScene saved={attempts::all(&opened)} {opened} scene={index} {task} {answer} /> }
        }
    };
    if last == 0 {
        return content;
    }
    html! { <PageScene {frame} is_last={index == last}>{ content }</PageScene> }
}

fn frame(opened: &Rc<Opened>, index: usize, last: usize, on_open: &Callback<String>) -> TourFrame {
    let linked = opened.clone();
    let go = on_open.reform(move |scene| linked.address(scene, None));
    let dot = |scene: usize| {
        let label = match scene {
            _ if scene < last => format!("Scene {}", scene + 1),
            _ if opened.is_assignment() => "Hand in".into(),
            _ => "The end".into(),
        };
        let current = (scene == index).then_some("step");
        html! { <button type="button" aria-label={label.clone()} title={label} aria-current={current} onclick={go.reform(move |_| scene)} /> }
    };
    let dots =
        html! { <nav class="tour-dots" aria-label="Scenes">{ for (0..=last).map(dot) }</nav> };

    let scene = opened.tour.scenes.get(index);
    let heading = scene.map(|scene| scene.title.trim()).filter(|title| !title.is_empty());
    TourFrame {
        heading: heading.unwrap_or_else(|| opened.title()).to_owned().into(),
        text: scene.map_or_default(|scene| scene.text.clone()).into(),
        dots,
        is_first: index == 0,
        on_leave: Callback::from(move |direction| match direction {
            Direction::Back if index > 0 => go.emit(index - 1),
            Direction::Forward if index < last => go.emit(index + 1),
            Direction::Back | Direction::Forward => {}
        }),
    }
}

#[derive(PartialEq, Properties)]
struct PageSceneProps {
    frame: TourFrame,
    is_last: bool,
    children: Html,
}

/// Renders an exercise or the hand-in between the controls of its tour.
#[component]
fn PageScene(PageSceneProps { frame, is_last, children }: &PageSceneProps) -> Html {
    // The other keys belong to the exercise's player.
    use_moving_keys(&frame.on_leave, |event| match &*event.key() {
        "PageDown" => Some(Direction::Forward),
        "PageUp" => Some(Direction::Back),
        _ => None,
    });
    use_effect_with((), |()| {
        focus::give_first("#text");
        focus::show_first(".top-bar");
    });

    let on_click = |direction| frame.on_leave.reform(move |_: MouseEvent| direction);
    html! {
        <>
            <style>{ slide::STYLE }</style>
            { frame.dots.clone() }
            { children.clone() }
            <div class="slide-buttons">
                <button type="button" class="plain" disabled={frame.is_first} onclick={on_click(Direction::Back)}>{ "Back" }</button>
                if !is_last {
                    <button type="button" class="primary" onclick={on_click(Direction::Forward)}>{ "Continue" }</button>
                }
            </div>
        </>
    }
}

/// Renders the three ways on from a tour without goals.
fn ending(opened: &Opened, frame: TourFrame) -> Html {
    let course = routes::learn::page("tasks", "two-phase-commit");
    let ways = [
        ("Start the course", "Build each protocol, in 15 tasks.", &*course),
        ("Prepare for an interview", "The usual questions, in 30 minutes.", INTERVIEW_PATH),
        ("Play", "Break any run yourself.", ""),
    ];
    let exit = ("Edit a copy", routes::learn::builder(&opened.code));
    let on_move = frame.on_leave.clone();
    html! {
        <Slide {frame} words="That was the tour. Where would you like to go next?" forward={None} {exit} is_at_start=true {on_move}>
            <nav class="tour-ways" aria-label="Ways on">
                for (name, about, url) in ways {
                    <a href={page::root() + url}><b>{ name }</b>{ " " }{ about }</a>
                }
            </nav>
        </Slide>
    }
}

/// Replaces the page's generic heading and title.
fn show_title(title: &str) {
    let Some(document) = web_sys::window().and_then(|window| window.document()) else { return };
    document.set_title(&format!("{title} · Learn · Coordinator"));
    if let Some(heading) = focus::first("#text h1") {
        heading.set_text_content(Some(title));
    }
}
