//! Draws the page of a first visit when the page is built, by the page's own views, and prints it: a visitor on a
//! slow line sees the run before the program has come that plays it.
//!
//! How large the window will be is not known. So there are two stages, of which the style sheet shows one, and on
//! each the processes stand where the page itself would put them, at any size of such a window.

use std::rc::Rc;

use anyhow::{Context as _, Result, ensure};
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

/// A kind of windows: the class of what only they show, and the room that two of them leave for the stage.
struct Windows {
    class: &'static str,
    rooms: [Size; 2],
}

const WIDE: Windows = Windows {
    class: "wide-only",
    rooms: [Size { width: 964, height: 409 }, Size { width: 1_444, height: 509 }],
};
const NARROW: Windows = Windows {
    class: "narrow-only",
    rooms: [Size { width: 372, height: 274 }, Size { width: 412, height: 300 }],
};

fn main() -> Result<()> {
    let runtime = Builder::new_current_thread().build()?;
    let page = inert(LocalSet::new().block_on(&runtime, page())?)?;
    println!(r#"<div class="first-visit">{page}</div>"#);
    Ok(())
}

/// Disables everything but the links to other pages, since no event handler is attached yet.
fn inert(page: String) -> Result<String> {
    let tags = [r#"<div class="picker""#, r#"<nav aria-label="Tools""#, "<main ", "<footer "];
    tags.iter().try_fold(page, |page, tag| exchanged(&page, tag, &tag.replacen(' ', " inert ", 1)))
}

/// The page; what the first run does not need is not in it.
async fn page() -> Result<String> {
    let page = drawn::<FirstPlay>(()).await;
    let stage = |room| drawn::<FirstStage>(FirstStageProps { room });
    let [wide, narrow] = [stage(WIDE.rooms[0]).await, stage(NARROW.rooms[0]).await];
    let stages = WIDE.placed(&wide)? + &NARROW.placed(&narrow)?;
    let page = exchanged(&page, &wide, &stages)?;
    // What to watch for is open where there is room.
    let open = part(&page, "<details", "</details>")?;
    let of =
        |windows: &Windows| exchanged(open, "watch-for", &format!("watch-for {}", windows.class));
    let closed = exchanged(&of(&NARROW)?, r#" open="open""#, "")?;
    exchanged(&page, open, &(of(&WIDE)? + &closed))
}

async fn drawn<Component: BaseComponent>(props: Component::Properties) -> String {
    LocalServerRenderer::<Component>::with_props(props).hydratable(false).render().await
}

/// The screen Play, as a first visit has it.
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

/// Its stage alone, in a room of another size.
#[component]
fn FirstStage(props: &FirstStageProps) -> Html {
    let state: UseReducerHandle<State> = use_reducer(|| State::first_visit(true));
    html! {
        <Stage
            at={Rc::new(AtCursor::new(&state.run, state.cursor))}
            playing={state.playing}
            speed_percent={state.speed.percent()}
            selection={state.selection}
            dispatch={Dispatch::from(state.dispatcher())}
            at_first={props.room}
        />
    }
}

impl Windows {
    /// A stage that was drawn for the first of the rooms, for all of them.
    fn placed(&self, stage: &str) -> Result<String> {
        let setup = State::first_visit(true).run.trace.setup.clone();
        let [near, far] = self.rooms.map(|room| StageLayout::new(&setup, room));
        ensure!(near.density == far.density, "the processes of these windows differ in size");
        let mut stage = exchanged(stage, "stage-frame", &format!("stage-frame {}", self.class))?;
        for (card, other) in near.cards.iter().zip(&far.cards) {
            let [one, two] = self.rooms;
            let left = between((one.width, card.x), (two.width, other.x));
            let top = between((one.height, card.y), (two.height, other.y));
            let Rect { x, y, .. } = card;
            let places = [format!("left:{x}px;top:{y}px"), format!("left:{left};top:{top}")];
            stage = exchanged(&stage, &places[0], &places[1])?;
        }
        Ok(stage)
    }
}

/// A length that grows evenly with the room, from its values in two rooms.
fn between((room, length): (i32, i32), (other_room, other): (i32, i32)) -> String {
    let share = f64::from(other - length) / f64::from(other_room - room);
    let rest = f64::from(length) - share * f64::from(room);
    format!("calc({:.2}% + {rest:.1}px)", 100.0 * share)
}

/// A text with another part in the place of one that it has once.
fn exchanged(text: &str, part: &str, other: &str) -> Result<String> {
    let count = text.matches(part).count();
    ensure!(count == 1, "the page has this {count} times, not once: {part}");
    Ok(text.replacen(part, other, 1))
}

/// What stands between two words, with these.
fn part<'a>(text: &'a str, start: &str, end: &str) -> Result<&'a str> {
    let from = text.find(start).with_context(|| format!("the page has no {start}"))?;
    let length = text[from..].find(end).with_context(|| format!("the page has no {end}"))?;
    Ok(&text[from..from + length + end.len()])
}
