//! The table of costs, with a link to each row's run.

use coordinator_engine::analysis::costs::{ClosingWords, Split};
use yew::prelude::*;

use super::{colour, survival::Survival};
use crate::{
    routes::{self, compare::cost::CostSettings},
    run::model::commit_cost::{Cost, Growth, Row},
    widgets::counters::{
        closing_part,
        definition::{HOPS, Measure, definition, definition_with},
    },
};

const MESSAGES: &str = "Messages";
const WRITES: &str = "Forced writes";
const CRASH: &str = "If the coordinator crashes";

pub(super) fn table(settings: CostSettings, rows: &[Row], curves: &[Growth]) -> Html {
    html! {
        <div class="cost-table">
            <table aria-labelledby="cost-title">
                <thead>
                    <tr>
                        <th scope="col">{ "Protocol" }</th>
                        <th scope="col">{ definition_with(Measure::Messages, MESSAGES, derived_formulas(rows)) }</th>
                        <th scope="col">{ definition(Measure::Hops, HOPS) }</th>
                        <th scope="col">{ definition(Measure::Writes, WRITES) }</th>
                        <th scope="col">{ "Machines" }</th>
                        <th scope="col">{ CRASH }</th>
                        <th scope="col"><span class="visually-hidden">{ "Run" }</span></th>
                    </tr>
                </thead>
                <tbody>{ for rows.iter().map(|shown| row(settings, shown, curves)) }</tbody>
            </table>
        </div>
    }
}

/// Names the protocols whose formulas do not follow from a paper.
fn derived_formulas(rows: &[Row]) -> Option<String> {
    let derived = rows.iter().filter(|row| row.cost.is_some_and(|cost| cost.is_formula_ours));
    let names: Vec<_> = derived.map(|row| row.contender.name).collect();
    (!names.is_empty())
        .then(|| format!("These formulas are ours, and not from a paper: {}.", names.join("; ")))
}

fn row(settings: CostSettings, row: &Row, curves: &[Growth]) -> Html {
    let Row { contender, link, machines, words, cost, remark } = row;
    let Survival { class, words: verdict, detail } = Survival::of(contender.variant);
    let curve = curves.iter().find(|curve| curve.contender == *contender);

    html! {
        <tr key={contender.variant}>
            <th scope="row" class={colour(contender)}>{ contender.name }</th>
            if let Some(cost) = cost {
                { count(words, Measure::Messages, cost.messages, curve.and_then(|curve| formula(settings, cost, curve))) }
                { count(words, Measure::Hops, cost.hops, None) }
                { count(words, Measure::Writes, cost.writes, None) }
            } else {
                <td colspan="3">{ remark.clone() }</td>
            }
            <td><b>{ *machines }</b></td>
            <td class="cost-crash" data-of={CRASH}><span {class}>{ verdict }</span>{ " " }{ detail }</td>
            <td class="cost-watch">
                <a href={routes::watch(link)} aria-label={format!("Watch {}", contender.name)}>{ "Watch" }</a>
            </td>
        </tr>
    }
}

fn count(words: &ClosingWords, measure: Measure, parts: Split, formula: Option<Html>) -> Html {
    html! {
        <td>
            <b>{ parts.leading }</b>
            if let Some(closing) = closing_part(words, measure, parts) {
                { " " }<small>{ format!("+ {closing} = {}", parts.sum()) }{ formula }</small>
            } else {
                { formula }
            }
        </td>
    }
}

fn formula(settings: CostSettings, cost: &Cost, curve: &Growth) -> Option<Html> {
    let formula = curve.formula((settings.participants.into(), cost.messages))?;
    Some(html! { format!(" ({formula})") })
}
