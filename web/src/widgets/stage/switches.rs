//! The power button and the vote switch on the top edge of a card.
//!
//! They are siblings of the card, because a button cannot contain another.

use coordinator_engine::scenario::Fault;
use coordinator_protocols::protocol::{ProcessId, ProtocolFamily};
use yew::prelude::*;

use super::{Input, part::position};
use crate::{
    run::{
        diagram::{
            Rect, Size,
            nodes::{Density, StageLayout},
        },
        model::{
            labels,
            vote::{Vote, Words, step_of_vote},
        },
        picture::Controls,
        store::{Action, Dispatch, Edit, Rules, Transport},
    },
    widgets::controls::icon::glyph,
};

const POWER_ICON: &str = "M12 3v9M6.5 6.5a8 8 0 1 0 11 0";
const POWER: Size = Size { width: 26, height: 26 };
const VOTE: Size = Size { width: 84, height: 24 };
/// The height of the strip of a card that a control covers.
const OVERLAP: i32 = 7;
/// The same for a low card, whose name may stand directly below its top edge.
const LOW_OVERLAP: i32 = 3;
/// The least width of a card with a power button, and of one with a vote switch. Smaller cards have
/// only their menu.
const POWER_CARD: i32 = 60;
const VOTE_CARD: i32 = 144;

/// The controls of one process.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct SwitchesModel {
    power: Option<Switch<Fault>>,
    vote: Option<Switch<Vote>>,
    positions: [&'static str; 2],
    /// The CSS classes of the vote switch while its answer is only a plan.
    pub(super) plan: Option<&'static str>,
}

#[derive(Clone, Debug, PartialEq)]
struct Switch<T> {
    /// The change that a press makes.
    change: T,
    label: String,
    place: Rect,
}

impl SwitchesModel {
    pub(super) fn new(input: &Input<'_>, rules: &Rules, id: ProcessId) -> Self {
        let own = input.picture.and_then(|picture| picture.controls(id));
        let places = own.unwrap_or_else(|| on_top_edge(input.layout, id));

        let power = places.power.map(|place| power(input, id, place));
        let vote = places.vote.and_then(|place| vote(input, id, place));
        Self {
            power: power.filter(|switch| rules.allows(switch.change.kind())),
            vote: if rules.allows_votes() { vote } else { None },
            positions: Words::of(&input.at.run).positions,
            plan: plan(input, id),
        }
    }

    /// Returns the boxes that labels must not cover.
    pub(super) fn places(&self) -> impl Iterator<Item = Rect> {
        let power = self.power.iter().map(|switch| switch.place);
        power.chain(self.vote.iter().map(|switch| switch.place))
    }
}

fn power(input: &Input<'_>, id: ProcessId, place: Rect) -> Switch<Fault> {
    let run = &input.at.run;
    let (verb, change) = if !input.at.snapshot.processes[id.index()].up {
        ("Restart", Fault::Recover(id))
    } else if run.capabilities().needs_restarts() {
        ("Crash and restart", Fault::Crash(id))
    } else {
        ("Crash", Fault::Crash(id))
    };

    let machine = run.trace.setup.on_host_of(id);
    let whole = if machine.len() > 1 { "the machine of " } else { "" };
    let label = format!("{verb} {whole}{}", labels::names(&run.trace.setup, machine));
    Switch { change, label, place }
}

/// Returns the switch of a participant or a service. A store is about its data, so its shards have
/// none.
fn vote(input: &Input<'_>, id: ProcessId, place: Rect) -> Option<Switch<Vote>> {
    let run = &input.at.run;
    if run.scenario().info().family == ProtocolFamily::Transactions {
        return None;
    }

    let vote = Vote::all(run).find(|vote| vote.process == id)?;
    let change = vote.flipped();
    // A switch has no position for a third answer, such as READ.
    if change.flipped() != vote {
        return None;
    }

    // The label names the NO vote in both positions, and `aria-checked` says whether it is chosen.
    let refusal = if vote.is_no() { vote } else { change };
    Some(Switch { change, label: refusal.label(run), place })
}

/// Returns the CSS classes of a switch whose process has not given the chosen answer. It may crash
/// or abort first, and then never does.
fn plan(input: &Input<'_>, id: ProcessId) -> Option<&'static str> {
    let (run, cursor) = (&input.at.run, input.at.cursor);
    if run.scenario().info().family != ProtocolFamily::AtomicCommit {
        return step_of_vote(run, id).is_none_or(|step| step >= cursor).then_some("is-plan");
    }

    let chosen = run.scenario().votes[run.vote_place(id)?];
    let mut sent = run.trace.messages.iter().take_while(|message| message.sent_in < cursor);
    let is_cast = sent.any(|message| message.from == id && message.vote == Some(chosen));
    (!is_cast).then_some("is-plan is-unsent")
}

/// Returns the places on a card's top edge, for the controls that fit there. A control that would
/// cover the card above moves down into a large card, and is left to the menu of a small one.
fn on_top_edge(layout: &StageLayout, id: ProcessId) -> Controls {
    let card = layout.card(id);
    let is_low = card.size.height <= Density::Compact.card().height;
    let overlap = if is_low { LOW_OVERLAP } else { OVERLAP };
    let place = |x, size: Size| {
        let place = Rect { x, y: (card.y + overlap - size.height).max(0), size };
        match layout.cards.iter().find(|other| **other != card && other.closer_than(place, 0)) {
            Some(above) if layout.density == Density::Full && above.bottom() < card.y => {
                Some(Rect { y: above.bottom(), ..place })
            }
            Some(_) => None,
            None => Some(place),
        }
    };
    let right = (card.right() + 4).min(layout.size.width);
    let width = card.size.width;

    Controls {
        power: if width >= POWER_CARD { place(right - POWER.width, POWER) } else { None },
        vote: if width >= VOTE_CARD { place(card.x + 6, VOTE) } else { None },
    }
}

#[derive(PartialEq, Properties)]
pub(super) struct SwitchesProps {
    pub(super) model: SwitchesModel,
    /// Whether Tab reaches the controls, as it does those of the card that is the view's tab stop.
    pub(super) tab_stop: bool,
    pub(super) dispatch: Dispatch,
}

/// Renders the controls of one process.
#[component]
pub(super) fn Switches(SwitchesProps { model, tab_stop, dispatch }: &SwitchesProps) -> Html {
    let tabindex = if *tab_stop { "0" } else { "-1" };
    let [yes, no] = model.positions;
    // If a click took the focus, Space would press the control again instead of playing.
    let keep_focus = |event: MouseEvent| event.prevent_default();

    html! {
        <>
            if let Some(Switch { change, label, place }) = model.power.clone() {
                <button type="button" class={classes!("power", matches!(change, Fault::Recover(_)).then_some("is-off"))}
                    style={position(place)} aria-label={label.clone()} title={label} {tabindex}
                    onmousedown={keep_focus} onclick={dispatch.on_click(Edit::Intervene(change))}>
                    { glyph(POWER_ICON) }
                </button>
            }
            if let Some(Switch { change, label, place }) = model.vote.clone() {
                <button type="button" class={classes!("vote-switch", model.plan)} role="switch" aria-checked={(!change.is_no()).to_string()}
                    style={position(place)} aria-label={label} title="Change its answer" data-yes={yes} data-no={no} {tabindex}
                    onmousedown={keep_focus} onclick={flip(change, place.size.width, dispatch)} />
            }
        </>
    }
}

/// Returns the handler of a vote switch. A press on the answer that is already chosen changes
/// nothing.
fn flip(change: Vote, width: i32, dispatch: &Dispatch) -> Callback<MouseEvent> {
    let dispatch = dispatch.clone();
    Callback::from(move |event: MouseEvent| {
        let from_chosen_end =
            if change.is_no() { event.offset_x() } else { width - event.offset_x() };
        // A click from the keyboard has no position.
        let is_on_chosen = event.detail() > 0 && from_chosen_end < width * 9 / 20;
        dispatch.dispatch(if is_on_chosen {
            Action::Transport(Transport::Release)
        } else {
            Action::Edit(Edit::SetVote(change.process, change.outcome))
        });
    })
}
