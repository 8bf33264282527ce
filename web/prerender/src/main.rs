//! Renders the first screen to HTML at build time, so that it is visible before the wasm module has loaded.
//!
//! The window size is unknown, so the output has a network view for each range of sizes, and CSS shows one of them.
//! Process positions are interpolated to match the live layout.

use std::rc::Rc;

use anyhow::{Result, ensure};
use coordinator_web::{
    pages::play::Play,
    platform::worker::WorkerHandle,
    routes::theme::Theme,
    run::{
        diagram::{Rect, Size, nodes::StageLayout},
        model::at_cursor::AtCursor,
        store::{Dispatch, State},
    },
    widgets::stage::Stage,
};
use tokio::{runtime::Builder, task::LocalSet};
use yew::{BaseComponent, LocalServerRenderer, prelude::*};

/// A range of window sizes: its CSS class, and the space for the network view at two sample sizes.
struct Windows {
    class: &'static str,
    rooms: [Size; 2],
}

const WIDE: Windows = Windows {
    class: "wide-only",
    rooms: [Size { width: 948, height: 546 }, Size { width: 1_394, height: 717 }],
};
/// On a phone, the rows of cards lie at the top and the bottom of the view.
const LOW: Windows = Windows {
    class: "narrow-only low-only",
    rooms: [Size { width: 372, height: 260 }, Size { width: 392, height: 340 }],
};
/// In a taller window, the rows stop moving apart and stay centred.
const TALL: Windows = Windows {
    class: "narrow-only tall-only",
    rooms: [Size { width: 372, height: 424 }, Size { width: 412, height: 512 }],
};

fn main() -> Result<()> {
    let runtime = Builder::new_current_thread().build()?;
    let page = inert(&LocalSet::new().block_on(&runtime, page())?)?;
    println!(r#"<div class="first-visit">{page}</div>"#);
    Ok(())
}

/// Disables the run's controls, since no event handler is attached yet. Links to other pages keep working.
fn inert(page: &str) -> Result<String> {
    // The loading message must be the only `main` element until the application starts.
    let page = exchanged(page, "<main ", r#"<section aria-label="Preview" "#)?;
    let page = exchanged(&page, "</main>", "</section>")?;
    let tags = [
        r#"<div class="page-tools""#,
        r#"<section aria-label="Network view""#,
        r#"<div class="system-row""#,
        r#"<div role="group" aria-label="Transport""#,
        r#"<section aria-label="Faults""#,
        r#"<nav aria-label="Shortcuts""#,
        r#"<div role="tablist""#,
        r#"<div class="cost-row""#,
    ];
    tags.iter().try_fold(page, |page, tag| exchanged(&page, tag, &tag.replacen(' ', " inert ", 1)))
}

/// Renders the page with only the content that the first run needs.
async fn page() -> Result<String> {
    let page = drawn::<FirstPlay>(()).await;
    let stage = |room| drawn::<FirstStage>(FirstStageProps { room });

    let mut stages = String::new();
    for windows in [WIDE, LOW, TALL] {
        stages += &windows.placed(&stage(windows.rooms[0]).await)?;
    }
    exchanged(&page, &stage(WIDE.rooms[0]).await, &stages)
}

async fn drawn<Component: BaseComponent>(props: Component::Properties) -> String {
    LocalServerRenderer::<Component>::with_props(props).hydratable(false).render().await
}

/// Renders Play as it appears on a first visit.
#[component]
fn FirstPlay() -> Html {
    let state = use_reducer(|| State::first_visit(true));
    html! {
        <Play {state} theme={Theme::System} on_theme={Callback::noop()} worker={WorkerHandle::default()} />
    }
}

#[derive(Clone, PartialEq, Properties)]
struct FirstStageProps {
    room: Size,
}

/// Renders only the network view, at a given size.
#[component]
fn FirstStage(props: &FirstStageProps) -> Html {
    let state: UseReducerHandle<State> = use_reducer(|| State::first_visit(true));
    html! {
        <Stage
            at={Rc::new(AtCursor::new(&state.run, state.cursor))}
            playing={state.is_playing()}
            speed_percent={state.speed.percent()}
            selection={state.selection}
            dispatch={Dispatch::from(state.dispatcher())}
            whole=true
            at_first={props.room}
        />
    }
}

impl Windows {
    /// Adapts a network view rendered at the first sample size to the whole range.
    fn placed(&self, stage: &str) -> Result<String> {
        let setup = State::first_visit(true).run.trace.setup.clone();
        let [near, far] = self.rooms.map(|room| StageLayout::new(&setup, room));
        ensure!(near.density == far.density, "the processes of these windows differ in size");
        let mut stage = exchanged(stage, "stage-frame", &format!("stage-frame {}", self.class))?;
        let [one, two] = self.rooms;
        let across = |a, b| between((one.width, a), (two.width, b), "cqw");
        let down = |a, b| between((one.height, a), (two.height, b), "cqh");
        for (a, b) in near.cards.iter().zip(&far.cards) {
            let Rect { x, y, size: Size { width, height } } = *a;
            let (left, top) = (across(x, b.x), down(y, b.y));
            let (wide, high) = (across(width, b.size.width), down(height, b.size.height));
            stage = exchanged(
                &stage,
                &format!("left:{x}px;top:{y}px;width:{width}px;height:{height}px"),
                &format!("left:{left};top:{top};width:{wide};height:{high}"),
            )?;
        }
        let font = format!("font-size:{}", down(near.font, far.font));
        exchanged(&stage, &format!("min-height:{}px;font-size:{}px", one.height, near.font), &font)
    }
}

/// Returns a CSS length interpolated linearly between two sample sizes.
fn between((room, length): (i32, i32), (other_room, other): (i32, i32), unit: &str) -> String {
    let share = f64::from(other - length) / f64::from(other_room - room);
    let rest = f64::from(length) - share * f64::from(room);
    format!("calc({:.2}{unit} + {rest:.1}px)", 100.0 * share)
}

/// Replaces `part`, which must occur exactly once in `text`, with `other`.
fn exchanged(text: &str, part: &str, other: &str) -> Result<String> {
    let count = text.matches(part).count();
    ensure!(count == 1, "the page has this {count} times, not once: {part}");
    Ok(text.replacen(part, other, 1))
}
