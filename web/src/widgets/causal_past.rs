//! Highlights the causal past of a process, and lists the events that it cannot know about yet.

use std::rc::Rc;

use coordinator_core::{analysis::causal_past::CausalPast, protocol::ProcessId};
use yew::prelude::*;

use super::{
    controls::icon::{Icon, IconButton},
    space_time::{Sheet, arrow, mark, strong_arrow},
};
use crate::{
    run::{
        diagram::causal_past::PastPicture,
        model::{panel::Panel, run::Run},
        store::{Action, Dispatch, State},
    },
    widgets::window,
};

/// The styles, bundled with this code to keep them out of the first load.
const STYLE: &str = include_str!("causal_past.css");

/// The process and cursor that define a causal past.
#[derive(Clone, PartialEq)]
pub struct PastOf {
    /// The run.
    pub run: Rc<Run>,
    /// The number of steps shown.
    pub cursor: u32,
    /// The process.
    pub process: ProcessId,
}

impl PastOf {
    /// Returns the causal past currently shown, if any.
    pub fn shown(state: &State) -> Option<Self> {
        let State { run, cursor, past_of, .. } = state;
        past_of.map(|process| Self { run: run.clone(), cursor: *cursor, process })
    }

    fn past(&self) -> CausalPast {
        CausalPast::of(&self.run.trace, self.process, self.cursor)
    }
}

/// Renders the description above the diagram.
pub fn words(of: &PastOf, dispatch: &Dispatch) -> Html {
    html! { <Words of={of.clone()} dispatch={dispatch.clone()} /> }
}

#[derive(Clone, PartialEq, Properties)]
struct WordsProps {
    of: PastOf,
    dispatch: Dispatch,
}

#[component]
fn Words(props: &WordsProps) -> Html {
    let WordsProps { of, dispatch } = props;
    // A narrow window shows one panel at a time, so switch to the diagram.
    use_effect_with((of.process, dispatch.clone()), |(_, dispatch)| {
        if !window::is_wide() {
            dispatch.dispatch(Action::ShowPanel(Panel::Diagram.number()));
        }
    });
    let close = {
        let dispatch = dispatch.clone();
        Callback::from(move |_: MouseEvent| dispatch.dispatch(Action::ShowPast(None)))
    };
    html! {
        <div class="causal-past">
            <style>{ STYLE }</style>
            <p aria-live="polite">{ of.past().told(&of.run.trace) }</p>
            <IconButton icon={Icon::Cross} name="Show all events" hint="Esc" onclick={close} />
        </div>
    }
}

/// Returns the overlay callback, for modules that do not load this view lazily.
pub fn over(of: &PastOf) -> Callback<Sheet, Html> {
    let of = of.clone();
    Callback::from(move |sheet: Sheet| layer(&of, &sheet))
}

/// Renders the overlay.
pub fn layer(of: &PastOf, sheet: &Sheet) -> Html {
    let picture = &sheet.picture;
    let past = of.past();
    let drawn = PastPicture::new(&of.run.trace, &past, picture, &sheet.chunks);
    let (now, pitch) = (picture.columns.x(of.cursor), picture.lanes.pitch);
    let (mut beyond, mut cut) = (vec![], vec![]);
    for (id, end) in of.run.trace.setup.ids().zip(&drawn.ends) {
        let top = picture.lanes.y(id) - pitch / 2;
        let to = if cut.is_empty() { format!("M{end} {top}") } else { format!("H{end}") };
        cut.push(format!("{to}v{pitch}"));
        if id != of.process {
            beyond.push(format!("M{end} {top}H{}v{pitch}H{end}z", now - 1));
        }
    }
    html! {
        <svg class="st-chunk st-past" width="1" height="1" aria-hidden="true">
            <path class="st-beyond" d={beyond.concat()} />
            <g class="st-unknown">{ for drawn.unknown.iter().map(|it| arrow(it)) }</g>
            { for drawn.received.iter().map(|it| strong_arrow(it)) }
            { for drawn.last.iter().map(|it| mark(it)) }
            <path class="st-cut-line" d={cut.concat()} />
        </svg>
    }
}
