//! The row that chooses the system of a run: its family of protocols, its variant and N.

use std::rc::Rc;

use coordinator_protocols::num::bounded;
use yew::prelude::*;

use super::{
    controls::{
        field::{SelectField, number_field},
        icon::{Icon, icon},
    },
    lazy::{Lazy, lazy},
};
use crate::{
    platform::{dialog, media::reduced_motion},
    run::{
        model::{
            labels,
            run::Run,
            system::{Change, Family, Variants},
        },
        store::{Action, Acts, Dispatch, Edit, Move, Transport},
    },
};

/// The id of the choice of the protocol, which is a popover in the narrow layout.
const CHOICE: &str = "protocol-choice";

#[derive(PartialEq, Properties)]
pub(crate) struct SystemRowProps {
    pub(crate) run: Rc<Run>,
    /// The functions that change a run. The controls are disabled until they have loaded.
    pub(crate) acts: Option<&'static Acts>,
    pub(crate) playing: bool,
    pub(crate) dispatch: Dispatch,
}

/// Renders the controls, or the name and source of a protocol that the user wrote.
#[component]
pub(crate) fn SystemRow(props: &SystemRowProps) -> Html {
    let SystemRowProps { run, acts, dispatch, .. } = props;
    let update = use_force_update();
    let Some(family) = Family::of(run.scenario()) else {
        return html! {
            <p class="own-system"><b>{ run.name() }</b>{ lazy(Lazy::DesignLink(run.clone())) }</p>
        };
    };

    // A refused change leaves the run as it is, so only another render resets the field of N.
    let on_change = apply(props).reform(move |change| {
        update.force_update();
        dialog::close_popover(CHOICE);
        change
    });
    let on_resize = on_change.reform(Change::Participants);
    let variants = if let Some(acts) = acts {
        (acts.variants)(run, family)
    } else {
        // Until the other variants have loaded, the list has only the current one.
        let name = family.label(run.protocol());
        Variants { entries: vec![(name.clone(), None)], chosen: 0, name }
    };

    html! {
        <fieldset class="system" disabled={acts.is_none()}>
            { choice_button(family, &variants.name) }
            <div id={CHOICE} class="protocol-choice" popover="auto">
                { families(family, &on_change) }
                { variant(family, variants, &on_change) }
                if family == Family::Isolation {
                    { lazy(Lazy::LevelHelp(run.clone())) }
                }
            </div>
            { size_field(run.trace.setup.participants, run.scenario().info().participants, family.participant(), &on_resize, &dispatch.complaints()) }
        </fieldset>
    }
}

/// Returns the callback that applies a change. Another family plays from its start, and so does a
/// run that was playing.
fn apply(props: &SystemRowProps) -> Callback<Change> {
    let SystemRowProps { acts, playing, .. } = *props;
    let run = props.run.clone();
    let dispatch = props.dispatch.clone();

    Callback::from(move |change| {
        let Some(action) = acts.and_then(|acts| (acts.change)(&run, change)) else { return };
        let restarts = playing && matches!(action, Action::Edit(Edit::Change(..)));
        let plays =
            restarts || (matches!(action, Action::Edit(Edit::Replace(..))) && !reduced_motion());

        // Moving the cursor after the edit would clear its notice about dropped faults.
        if restarts {
            dispatch.dispatch(Move::Home);
        }
        dispatch.dispatch(action);
        if plays {
            dispatch.dispatch(Transport::Play);
        }
    })
}

/// Renders the button that names the protocol in the narrow layout, and opens its choice. The
/// chips name the changed rules.
fn choice_button(family: Family, variant: &str) -> Html {
    html! {
        <button type="button" class="protocol-button" popovertarget={CHOICE}>
            <span>
                <span class="visually-hidden">{ "Protocol: " }</span>{ family.name() }{ " " }
                <small>if variant != "Standard" { { variant } }</small>
            </span>
            { icon(Icon::Down) }
        </button>
    }
}

fn families(chosen: Family, on_change: &Callback<Change>) -> Html {
    html! {
        <div class="families" role="group" aria-label="Protocol">
            for family in Family::ALL {
                <button type="button" aria-pressed={(family == chosen).to_string()}
                    onclick={on_change.reform(move |_| Change::Family(family))}>{ family.name() }</button>
            }
        </div>
    }
}

fn variant(family: Family, variants: Variants, on_change: &Callback<Change>) -> Html {
    let Variants { entries, chosen, .. } = variants;
    let name = if family == Family::Isolation { "Isolation level" } else { "Variant" };
    let choices: Vec<AttrValue> = entries.iter().map(|(label, _)| label.clone().into()).collect();

    let apply = on_change.clone();
    let choose = move |place: usize| {
        if let Some((_, Some(change))) = entries.get(place) {
            apply.emit(*change);
        }
    };

    html! {
        <>
            <label class="visually-hidden" for="variant">{ name }</label>
            <SelectField id="variant" {choices} {chosen} onchange={choose} />
        </>
    }
}

/// Renders the field of N within inclusive bounds. `noun` is the word for one participant.
pub(crate) fn size_field(
    count: u8,
    (least, greatest): (u8, u8),
    noun: &'static str,
    on_change: &Callback<u8>,
    on_error: &Callback<Rc<str>>,
) -> Html {
    let button = |verb: &str, sign: &'static str, to: u8| {
        // A disabled button would lose the focus on reaching its limit.
        let is_allowed = (least..=greatest).contains(&to);
        let onclick = is_allowed.then(|| on_change.reform(move |_| to));
        html! {
            <button type="button" aria-label={format!("{verb} a {noun}")}
                aria-disabled={(!is_allowed).then_some("true")} {onclick}>{ sign }</button>
        }
    };

    let on_change = on_change.clone();
    let on_error = on_error.clone();
    let on_typed = Callback::from(move |typed: Result<u32, String>| match typed {
        Ok(number) => on_change.emit(bounded(number)),
        Err(why) => on_error.emit(labels::sentence(&why).into()),
    });

    html! {
        <div class="size">
            { button("Remove", "−", count.saturating_sub(1)) }
            <label class="visually-hidden" for="participants">{ "Participants" }</label>
            <span>{ "N =" }</span>
            { number_field("participants", count.into(), (least.into(), greatest.into()), on_typed) }
            <span class="size-noun">{ noun }{ if count == 1 { "" } else { "s" } }</span>
            { button("Add", "+", count.saturating_add(1)) }
        </div>
    }
}
