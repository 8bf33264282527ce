//! The controls for the number of participants and the network.

use coordinator_protocols::num::bounded;
use web_sys::HtmlInputElement;
use yew::prelude::*;

use crate::{
    routes::compare::cost::{CostSettings, FEWEST, Latencies, MOST, Network, Time},
    widgets::controls::field::{NumberInput, number_field, segments},
};

#[derive(PartialEq, Properties)]
pub(super) struct ControlsProps {
    pub(super) settings: CostSettings,
    pub(super) change: Callback<CostSettings>,
}

/// Renders the controls, and the reason why the last input was refused or rounded.
#[component]
pub(super) fn Controls(props: &ControlsProps) -> Html {
    let settings = props.settings;
    let remark = use_state_eq(|| None::<String>);
    let apply = {
        let (remark, change) = (remark.setter(), props.change.clone());
        Callback::from(move |(next, said): (CostSettings, Option<String>)| {
            remark.set(said);
            change.emit(next);
        })
    };

    let slide = apply.reform(move |event: InputEvent| {
        let number = event.target_unchecked_into::<HtmlInputElement>().value().parse();
        (settings.with_participants(number.unwrap_or(settings.participants)), None)
    });
    let enter = apply.reform(move |number: Result<u32, String>| match number {
        Ok(number) => (settings.with_participants(bounded(number)), None),
        Err(why) => (settings, Some(format!("For N, {why}."))),
    });
    let choose = apply.reform(move |network| (settings.with_network(network), None));
    let networks = Network::ALL.map(|network| (network, network.name(), ""));

    html! {
        <div class="cost-controls">
            <div class="cost-size">
                <label for="databases">{ "Databases" }</label>
                <input id="databases" type="range" min={FEWEST.to_string()} max={MOST.to_string()}
                    value={settings.participants.to_string()} oninput={slide} />
                <label for="cost-n">{ "N =" }</label>
                { number_field("cost-n", settings.participants.into(), (FEWEST.into(), MOST.into()), enter) }
            </div>
            { segments(("network", "Network"), &networks, settings.network, &choose) }
            <div class="cost-latencies">
                { duration_field(Operation::Hop, settings, &apply) }
                { duration_field(Operation::Write, settings, &apply) }
            </div>
            if let Some(remark) = &*remark {
                <p class="cost-remark" role="alert">{ remark }</p>
            }
        </div>
    }
}

/// An operation whose duration can be edited.
#[derive(Clone, Copy)]
enum Operation {
    Hop,
    Write,
}

impl Operation {
    const fn name(self) -> &'static str {
        match self {
            Self::Hop => "a hop",
            Self::Write => "a disk write",
        }
    }

    const fn shortest(self) -> Time {
        match self {
            Self::Hop => Time::SHORTEST_HOP,
            Self::Write => Time(0),
        }
    }

    const fn time(self, settings: CostSettings) -> Time {
        match self {
            Self::Hop => settings.latencies().hop,
            Self::Write => settings.latencies().write,
        }
    }

    /// Returns the settings with a typed duration, and a remark unless it was used as typed.
    fn edit(self, settings: CostSettings, typed: &str) -> (CostSettings, Option<String>) {
        let Some(time) = Time::parse(typed, self.shortest()) else {
            let error = format!(
                "For {}, enter {} to {} ms, with at most one decimal place.",
                self.name(),
                self.shortest(),
                Time::LONGEST
            );
            return (settings, Some(error));
        };

        let wanted = match self {
            Self::Hop => Latencies { hop: time, ..settings.latencies() },
            Self::Write => Latencies { write: time, ..settings.latencies() },
        };
        let rounded = Latencies::new(wanted.hop, wanted.write);
        let remark = (rounded != wanted).then(|| {
            format!(
                "If a duration exceeds {} ms, both are rounded up to whole milliseconds.",
                Latencies::LONGEST_EXACT
            )
        });
        (settings.with_latencies(rounded), remark)
    }
}

fn duration_field(
    operation: Operation,
    settings: CostSettings,
    apply: &Callback<(CostSettings, Option<String>)>,
) -> Html {
    let onchange = apply.reform(move |event: Event| {
        let input = event.target_unchecked_into::<HtmlInputElement>();
        let (next, remark) = operation.edit(settings, &input.value());
        input.set_value(&operation.time(next).to_string());
        (next, remark)
    });
    html! {
        <label>
            <NumberInput is_decimal=true min={operation.shortest().to_string()}
                max={Time::LONGEST.to_string()} value={operation.time(settings).to_string()} {onchange} />
            { format!("ms {}", operation.name()) }
        </label>
    }
}
