//! Highlights the causal past of a process, and lists the events that it cannot know about yet.

use std::rc::Rc;

use coordinator_engine::{analysis::causal_past::CausalPast, event::MessageId};
use coordinator_protocols::protocol::ProcessId;
use yew::prelude::*;

use super::{
    controls::icon::{Icon, IconButton},
    space_time::{Sheet, drawing},
};
use crate::{
    platform::focus,
    run::{
        diagram::space_time::window_of,
        model::run::Run,
        store::{Dispatch, State, ViewChange},
    },
    widgets::window,
};

/// The styles, bundled with this code to keep them out of the first load.
const STYLE: &str = include_str!("causal_past.css");

/// The process and cursor that define a causal past.
#[derive(Clone, PartialEq)]
pub(crate) struct PastOf {
    /// The run.
    pub(crate) run: Rc<Run>,
    /// The number of steps shown.
    pub(crate) cursor: u32,
    /// The process.
    pub(crate) process: ProcessId,
}

impl PastOf {
    /// Returns the causal past currently shown, if any.
    pub(crate) fn shown(state: &State) -> Option<Self> {
        let State { run, cursor, past_of, .. } = state;
        past_of.map(|process| Self { run: run.clone(), cursor: *cursor, process })
    }

    fn past(&self) -> CausalPast {
        CausalPast::of(&self.run.trace, self.process, self.cursor)
    }
}

/// Renders the description above the diagram.
pub(crate) fn words(of: &PastOf, dispatch: &Dispatch) -> Html {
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
    // In a narrow window, the diagram opens below the visible part of the page.
    use_effect_with(of.process, |_| {
        if !window::is_wide() {
            focus::show_first(".causal-past");
        }
    });

    let close = {
        let dispatch = dispatch.clone();
        Callback::from(move |_: MouseEvent| dispatch.dispatch(ViewChange::ShowPast(None)))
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
pub(crate) fn over(of: &PastOf) -> Callback<Sheet, Html> {
    let of = of.clone();
    Callback::from(move |sheet: Sheet| layer(&of, &sheet))
}

/// Renders the overlay. It dims what the process cannot know, and highlights the messages that
/// inform it.
pub(crate) fn layer(of: &PastOf, sheet: &Sheet) -> Html {
    let diagram = &sheet.picture.diagram;
    let trace = &of.run.trace;
    let past = of.past();
    let now = diagram.x(of.cursor);

    let mut beyond = vec![diagram.pending(of.cursor)];
    let mut cut = vec![];
    for (id, until) in trace.setup.ids().zip(&past.until) {
        let lane = diagram.lane(id);
        let (top, bottom) = (lane.start, lane.end);
        let end = (diagram.front(id, *until) + 2).min(now);
        cut.push(format!("M{end} {top}V{bottom}"));
        if id != of.process {
            beyond.push(format!("M{end} {top}H{now}V{bottom}H{end}z"));
        }
    }

    let window = window_of(&sheet.chunks);
    let message = |id: MessageId| &trace.messages[id.index()];
    let received = diagram.messages(&window, |id| past.has_received(message(id)));
    let unknown = diagram.messages(&window, |id| {
        let sent = message(id);
        sent.sent_in < of.cursor && !past.contains(sent.from, sent.sent_in)
    });

    let (beyond, cut) = (beyond.concat(), cut.concat());
    let markup = format!(
        r#"<path class="st-veil" d="{beyond}"/><g class="st-unknown">{unknown}</g>
           <g class="st-known">{received}</g><path class="st-cut-line" d="{cut}"/>"#
    );
    drawing("st-over st-past", &markup)
}
