//! The counting convention, and the controls that change it, the outcome and the rows.

use yew::prelude::*;

use crate::{
    routes::compare::cost::{CostSettings, Count},
    run::model::commit_cost::CONTENDERS,
    widgets::{controls::term::term, counters::definition::NO_FINAL_ACKS},
};

/// Names the way of counting. It stands above the table, because one protocol has different figures in each.
pub(super) fn convention(settings: CostSettings) -> Html {
    let (name, rules) = match settings.count() {
        Count::Outcome => (
            "up to the outcome",
            "Checkout starts, and each bold figure is what it takes for the databases to learn the outcome. Play shows the sum.",
        ),
        Count::GrayLamport => {
            ("as Gray and Lamport do", "a database starts, and the decision is not acknowledged.")
        }
        Count::RStar => (
            "as the R* paper does",
            "the coordinator starts, and acknowledgements and all forced writes count.",
        ),
    };
    html! {
        <p class="cost-convention">
            { "Counted " }{ term("cost", name) }{ ": " }{ rules }
            if settings.has_presumption() {
                { " Acknowledgements are what a presumption saves." }
            }
            if settings.aborts {
                { " The last database refuses." }
            }
        </p>
    }
}

pub(super) fn counting(settings: CostSettings, change: &Callback<CostSettings>) -> Html {
    let recount = |count| match count {
        Count::Outcome => "Count up to the outcome",
        Count::GrayLamport if settings.has_presumption() => {
            "Count as Gray and Lamport do, without presumptions"
        }
        Count::GrayLamport => "Count as Gray and Lamport do",
        Count::RStar => "Count as the R* paper does",
    };
    let others = Count::ALL.into_iter().filter(|count| *count != settings.count());
    let outcome = if settings.aborts { "Show a commit" } else { "Show an abort" };
    let button = |words: &'static str, next: CostSettings| {
        html! { <button type="button" class="plain" onclick={change.reform(move |_| next)}>{ words }</button> }
    };

    html! {
        <div class="cost-counting">
            { for others.map(|count| button(recount(count), settings.with_count(count))) }
            { button(outcome, settings.with_abort(!settings.aborts)) }
            { variants(settings, change) }
            <p class="cost-notes">
                if settings.count() == Count::Outcome { { NO_FINAL_ACKS }{ " " } }
                { "A saga counts its commands and replies, or its events without receipts." }
            </p>
        </div>
    }
}

fn variants(settings: CostSettings, change: &Callback<CostSettings>) -> Html {
    let toggle = |variant: &'static str| {
        change.reform(move |_: Event| settings.with_variant(variant, !settings.has(variant)))
    };
    html! {
        <details>
            <summary>{ "Add a variant" }</summary>
            <div>
                for contender in CONTENDERS.iter().filter(|row| row.is_optional()) {
                    <label>
                        <input type="checkbox" checked={settings.has(contender.variant)} onchange={toggle(contender.variant)} />
                        { contender.name }
                    </label>
                }
            </div>
        </details>
    }
}
