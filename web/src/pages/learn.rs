//! Makes a generated Learn page interactive by replacing its static blocks with components. Only
//! Learn loads this chunk.

pub(crate) mod block_view;
mod break_it;
mod choices;
mod course;
mod drill;
mod fault_row;
mod figure;
mod fix;
mod goal_card;
mod grading;
mod hints;
mod hunt;
mod mounting;
mod player;
mod predict;
mod print_button;
mod progress_bar;
mod proof_trial;
mod prove;
mod search;
mod set_homework;
mod tour;
mod use_fold;

use coordinator_learn::blocks::Block;
use gloo_events::EventListener;
use web_sys::{Document, Element};
use yew::{AppHandle, BaseComponent, Callback, Html};

use crate::{
    platform::{dialog, focus, progress},
    widgets::{controls::header::SiteTools, slide::TourFrame, task_builder::TaskBuilderPage},
};
use block_view::{BlockView, BlockViewProps, Title};
use drill::Drill;
use progress_bar::SavedProgress;
use search::Search;

/// The attribute that holds a block's definition as JSON.
const ATTRIBUTE: &str = "data-block";

/// The attribute that marks mounted pages and blocks, and the mount points of widgets.
const LIVE: &str = "data-live";

/// The id of the rail's table of contents.
const CONTENTS: &str = "rail-contents";

/// Mounts the page's interactive blocks and widgets.
pub fn mount() {
    let Some(window) = web_sys::window() else { return };
    let Some(document) = window.document() else { return };

    progress::mark_links(&document);
    for event in ["pageshow", "storage", progress::CHANGED] {
        let document = document.clone();
        EventListener::new(&window, event, move |_| progress::mark_links(&document)).forget();
    }
    EventListener::new(&document, "click", progress::remember_path).forget();

    // A popover does not close by itself when one of its links scrolls the page.
    if let Some(contents) = document.get_element_by_id(CONTENTS) {
        EventListener::new(&contents, "click", |_| dialog::close_popover(CONTENTS)).forget();
    }

    unfold_target(&document);
    let folded = document.clone();
    EventListener::new(&window, "hashchange", move |_| unfold_target(&folded)).forget();

    if let Some(root) = document.document_element() {
        mounting::mount_in_order(blocks(&root), &root);
    }
}

/// Mounts the page of tours and custom tasks, which shows a comparison with `comparison`.
pub fn mount_tour(comparison: fn(String, TourFrame) -> Html) {
    mount_part::<SiteTools>(focus::first(&format!("[{LIVE}=tools]")));
    if let Some(place) = focus::first(tour::MOUNT_POINT) {
        let comparison = Callback::from(move |(address, frame)| comparison(address, frame));
        place.set_inner_html("");
        yew::Renderer::<tour::TourPage>::with_root_and_props(
            place,
            tour::TourPageProps { comparison },
        )
        .render();
    }
    if let Some(root) = focus::first(":root") {
        let _ = root.set_attribute(LIVE, "");
    }
}

/// Opens the folds that the URL points into. Browsers leave a section closed if the target is its
/// heading, and some open no fold at all.
fn unfold_target(document: &Document) {
    let closed = document.query_selector_all("main details:not([open]):has(:target)");
    for fold in closed.as_ref().map_or_default(focus::elements) {
        let _ = fold.set_attribute("open", "");
        if let Ok(Some(target)) = fold.query_selector(":target") {
            target.scroll_into_view();
        }
    }
}

/// Mounts the widgets and marks the page as interactive, unless that has been done.
fn finish() {
    let Some(document) = web_sys::window().and_then(|window| window.document()) else { return };
    if let Some(root) = document.document_element()
        && !root.has_attribute(LIVE)
    {
        mount_parts(&document);
        let _ = root.set_attribute(LIVE, "");
    }
}

/// Mounts every block inside `root`.
fn mount_blocks(root: &Element) -> Vec<AppHandle<BlockView>> {
    blocks(root).into_iter().filter_map(mount_block).collect()
}

fn blocks(root: &Element) -> Vec<Element> {
    let found = root.query_selector_all(&format!("[{ATTRIBUTE}]"));
    found.as_ref().map_or_default(focus::elements)
}

/// Mounts a block. If its definition is invalid, the static HTML remains.
fn mount_block(element: Element) -> Option<AppHandle<BlockView>> {
    let props = props_of(&element)?;
    if focus::active().is_some_and(|active| element.contains(Some(&active))) {
        // The focused element is about to be removed. Focus the block, so that Tab moves to its
        // first control.
        let _ = element.set_attribute("tabindex", "-1");
        focus::give(&element);
    }

    element.set_inner_html("");
    let _ = element.set_attribute(LIVE, "");
    Some(yew::Renderer::<BlockView>::with_root_and_props(element, props).render())
}

/// Mounts the widgets that have no static version.
fn mount_parts(document: &Document) {
    let part = |name: &str| document.query_selector(&format!("[{LIVE}={name}]")).ok().flatten();
    mount_part::<SavedProgress>(part("progress"));
    mount_part::<SiteTools>(part("tools"));
    mount_part::<TaskBuilderPage>(part("task-builder"));
    mount_part::<grading::Grading>(part("grade"));
    mount_part::<print_button::PrintButton>(part("print"));
    mount_part::<Search>(part("search"));
    mount_part::<Drill>(part("drill"));
    mount_part::<course::Continue>(part("continue"));
    mount_part::<course::Rail>(part("rail"));
    mount_part::<course::Implemented>(part("implemented"));
    mount_part::<course::MarkAsPassed>(part("mark"));
    mount_part::<course::Finish>(part("finish"));
    mount_part::<course::Replay>(part("replay"));
}

fn mount_part<C: BaseComponent<Properties = ()>>(place: Option<Element>) {
    if let Some(place) = place {
        yew::Renderer::<C>::with_root(place).render();
    }
}

fn props_of(element: &Element) -> Option<BlockViewProps> {
    let block: Block = serde_json::from_str(&element.get_attribute(ATTRIBUTE)?).ok()?;

    // The live block renders the heading itself, at the same level.
    let heading = element.query_selector(":scope > .exercise-title > *").ok().flatten();
    let title = heading.and_then(|heading| {
        heading.parent_element()?.remove();
        Some(Title { is_in_section: heading.local_name() == "h3", text: heading.text_content()? })
    });

    let sheets = element.query_selector_all(".suspect-rules > .sheet-text");
    let sheets = sheets.as_ref().map_or_default(focus::elements);

    Some(BlockViewProps {
        block: block.into(),
        id: element.id().into(),
        title,
        is_opening: element.has_attribute("data-opening"),
        is_player: element.has_attribute("data-player"),
        sheets: sheets.iter().map(|sheet| sheet.outer_html().into()).collect(),
        folds: element.has_attribute("data-folds"),
        as_it_came: element.inner_html().into(),
    })
}
