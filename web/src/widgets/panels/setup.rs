//! The form that configures a run. Invalid input is reported next to its field and is not applied.

mod faults;
mod named_values;
mod script;
mod times;

use std::rc::Rc;

use coordinator_engine::{
    registry::ProtocolId,
    scenario::{Draft, Link},
};
use coordinator_protocols::{
    num::bounded,
    protocol::{OptionInfo, OptionKind, ProtocolInfo, WorkOutcome},
};
use yew::prelude::*;

use crate::{
    platform::worker::WorkerHandle,
    routes::{self, variants::offered},
    run::{
        model::{run::Run, system::Family},
        store::Dispatch,
    },
    widgets::{
        controls::{
            choices::{Choices, use_wrong},
            field::{SelectField, field, number_field},
            term::term,
        },
        design_link::DesignLink,
        scene::show_rules,
    },
};
use faults::faults;
use named_values::named_values;
use script::{script, script_editor};
use times::times;

/// The properties of a [`SetupPanel`].
#[derive(Clone, PartialEq, Properties)]
pub(crate) struct SetupPanelProps {
    /// The run.
    pub(crate) run: Rc<Run>,
    /// The action dispatcher.
    pub(crate) dispatch: Dispatch,
    /// The worker that minimises the run.
    pub(crate) worker: WorkerHandle,
}

/// Renders the form for transactions, options, votes, timing and faults.
#[component]
pub(crate) fn SetupPanel(props: &SetupPanelProps) -> Html {
    let SetupPanelProps { run, dispatch, worker } = props;
    let wrong = use_wrong((run.clone(), None));
    let choices = Choices::new(run, wrong, dispatch);

    html! {
        <div class="panel setup">
            if run.capabilities().has_settings() {
                { script_editor(run, dispatch) }
                { protocol_choices(&choices, dispatch) }
                { participants_and_votes(&choices) }
                { times(&choices) }
            } else {
                <p>{ "The source of the design sets everything else. " }<DesignLink run={run.clone()} /></p>
            }
            { faults(run, dispatch, worker) }
        </div>
    }
}

/// Renders the options of the protocol, except for the level of a store, which is chosen above the
/// picture, and for a mistake that the rule sheet offers.
fn protocol_choices(props: &Choices, dispatch: &Dispatch) -> Html {
    let info = props.run.scenario().info();
    let has_sheet = props.run.has_rule_sheet();
    let elsewhere = if has_sheet { "mistake" } else { "isolation" };
    let options = info.options.iter().enumerate().filter(|(_, option)| option.id != elsewhere);
    html! {
        <section>
            <h2>{ "Protocol" }</h2>
            <p class="about">{ info.about }</p>
            <>{ for options.map(|(place, info)| option(props, place, info)) }</>
            if has_sheet && !info.mistakes.is_empty() {
                <p><button type="button" class="plain" onclick={show_rules(dispatch)}>{ "Make a mistake in the rules" }</button></p>
            }
            <details>
                <summary>{ "What it assumes, and how it fails" }</summary>
                { specification(info) }
            </details>
        </section>
    }
}

/// Renders the protocol and variant selectors. `carried` converts the draft when the protocol
/// changes.
///
/// # Panics
///
/// Never, because every set of options belongs to a variant of its protocol.
pub(crate) fn variant(props: &Choices, carried: fn(&Draft, ProtocolId) -> Draft) -> Html {
    let scenario = props.run.scenario();
    let info = scenario.info();

    let protocols: Vec<_> = ProtocolId::all().map(|id| AttrValue::from(id.info().name)).collect();
    let Some(protocol) = ProtocolId::all().position(|id| id == scenario.protocol) else {
        return workflow(&props.run);
    };

    let mut variants: Vec<_> = offered(info).map(|known| AttrValue::from(known.name)).collect();
    let exact = offered(info).position(|known| info.options_of(known) == scenario.options);
    let chosen = exact.unwrap_or(variants.len());
    if exact.is_none() {
        variants.push(AttrValue::from("Custom options"));
    }

    let set_protocol = props.edit("protocol", move |draft, place: usize| {
        if let Some(protocol) = ProtocolId::all().nth(place) {
            *draft = carried(draft, protocol);
        }
    });
    let set_variant = props.edit("variant", |draft, place: usize| {
        if let Some(variant) = offered(draft.info()).nth(place) {
            draft.options = draft.info().options_of(variant);
        }
    });

    html! {
        <>
            { field(("protocol", "Protocol"), "", props.error_at("protocol"), html! {
                <SelectField id="protocol" choices={protocols} chosen={protocol} onchange={set_protocol} />
            }) }
            { field(("variant", "Variant"), "", props.error_at("variant"), html! {
                <SelectField id="variant" choices={variants} {chosen} onchange={set_variant} />
            }) }
        </>
    }
}

/// Names a workflow. It is not in the registry, and no other protocol can take over its run.
fn workflow(run: &Run) -> Html {
    let url = routes::lab::of(&Link::new(run.scenario().clone()));
    html! {
        <p>
            { format!("This is a run of the saga “{}”. ", run.name()) }
            if let Some(href) = url {
                <a {href}>{ "Open its steps and findings in the Lab" }</a>
            }
        </p>
    }
}

/// Renders the protocol's options and description.
pub(crate) fn options(props: &Choices) -> Html {
    let info = props.run.scenario().info();
    html! {
        <>
            // A nested fragment keeps the following elements, and their focus, in place when the
            // options change.
            <>{ for info.options.iter().enumerate().map(|(place, info)| option(props, place, info)) }</>
            { script(props) }
            { specification(info) }
        </>
    }
}

fn specification(info: &ProtocolInfo) -> Html {
    html! {
        <dl class="facts spec">
            <dt>{ "Assumes" }</dt>
            <dd>{ info.assumptions }</dd>
            <dt>{ "How it fails" }</dt>
            <dd>{ info.how_it_fails }</dd>
            <dt>{ "Published in" }</dt>
            <dd>{ info.source }</dd>
        </dl>
    }
}

fn option(props: &Choices, place: usize, option: &'static OptionInfo) -> Html {
    let value = props.run.scenario().options.get(place);
    let error = props.error_at(option.id);

    let select = |choices: Vec<AttrValue>| {
        let onchange = props.edit(option.id, move |draft, chosen: usize| {
            draft.options.set(place, bounded(chosen));
        });
        html! { <SelectField id={option.id} {choices} chosen={usize::from(value)} {onchange} /> }
    };

    let steps = props.run.scenario().votes.len().max(value.into());
    let control = match (option.kind, named_values(option, steps)) {
        (_, Some(names)) => select(names),
        (OptionKind::Choice(choices), None) => {
            select(choices.iter().map(|choice| choice.name.into()).collect())
        }
        (OptionKind::Number { least, greatest }, None) => {
            let onchange = props.try_edit(option.id, move |draft, number: u32| {
                draft.options.set(place, bounded(number));
            });
            let bounds = (u32::from(least), u32::from(greatest));
            number_field(option.id, u32::from(value), bounds, onchange)
        }
    };

    field((option.id, option.name), option.about, error, control)
}

/// Renders the votes, and the participant count of a user's program, which has none above the
/// picture.
fn participants_and_votes(props: &Choices) -> Html {
    html! {
        <section>
            <h2>{ term("vote", "Votes") }</h2>
            if Family::of(props.run.scenario()).is_none() {
                { participants(props) }
            }
            { votes(props) }
        </section>
    }
}

/// Renders the participant count field.
pub(crate) fn participants(props: &Choices) -> Html {
    let scenario = props.run.scenario();
    let (least, greatest) = scenario.info().participants;
    if least == greatest {
        return Html::default();
    }

    let count = bounded(scenario.votes.len());
    let resize = props.try_edit("participants", |draft, number: u32| {
        draft.votes.resize(number as usize, WorkOutcome::Done);
    });
    field(
        ("participants", "Participants"),
        "",
        props.error_at("participants"),
        number_field("participants", count, (least.into(), greatest.into()), resize),
    )
}

/// Renders each participant's vote field.
pub(crate) fn votes(props: &Choices) -> Html {
    let scenario = props.run.scenario();
    let outcomes = scenario.info().outcomes;
    let setup = &props.run.trace.setup;
    let names: Vec<&str> = setup.workers().into_iter().map(|id| setup.display_name(id)).collect();
    let choices: Vec<_> = outcomes.iter().map(|known| AttrValue::from(known.name)).collect();

    let vote = |(place, vote): (usize, &WorkOutcome)| {
        let id = AttrValue::from(format!("vote-{}", place + 1));
        let onchange = props.edit(id.clone(), move |draft, chosen: usize| {
            draft.votes[place] =
                outcomes.get(chosen).map_or(WorkOutcome::Done, |known| known.outcome);
        });
        let chosen = outcomes.iter().position(|known| known.outcome == *vote).unwrap_or(0);
        html! {
            <div class="vote" key={place}>
                <label for={id.clone()}>{ names.get(place).copied().unwrap_or_default().to_owned() }</label>
                <SelectField id={id.clone()} choices={choices.clone()} {chosen} {onchange} />
            </div>
        }
    };

    let wrong = props.wrong.as_ref().filter(|wrong| wrong.control.starts_with("vote-"));
    html! {
        <>
            <div class="votes">
                { for scenario.votes.iter().enumerate().map(vote) }
            </div>
            if let Some(wrong) = wrong {
                <p class="error">{ &wrong.why }</p>
            }
        </>
    }
}
