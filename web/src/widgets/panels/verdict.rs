//! Shows whether each property holds at the current step, and why.

use coordinator_engine::{
    analysis::{
        doubt,
        verdict::{Anomaly, Promise, Property, Ruling, has_part},
    },
    explore::SearchSettings,
    fault::Fault,
    simulate::Repair,
    trace::RuleStatus,
};
use coordinator_protocols::protocol::{Decision, ProcessId, PropertyId};
use yew::prelude::*;

use crate::{
    routes::Screen,
    run::{
        model::{at_cursor::AtCursor, labels},
        store::{Dispatch, Edit, Move, ViewChange},
    },
    widgets::controls::{
        icon::{Icon, icon},
        step_links::with_steps,
        term::{of_level, of_property, term},
    },
};

/// The styles, bundled with this code to keep them out of the first load.
const STYLE: &str = include_str!("verdict.css");

/// Renders the verdict at the cursor.
pub(crate) fn verdict_panel(at: &AtCursor, dispatch: &Dispatch) -> Html {
    html! { <>{ rules(at).unwrap_or_else(|| rulings(at, dispatch)) }<style>{ STYLE }</style></> }
}

/// Renders the status of each rule, if the run is a design's.
fn rules(at: &AtCursor) -> Option<Html> {
    let (design, states) = at.run.scenario().design().zip(at.run.trace.design_run())?;
    let all = design.rules().iter().enumerate().map(|(nth, rule)| {
        let (class, shape, words) = match states.status(nth, at.cursor) {
            RuleStatus::Holds => ("holds", Icon::Check, "Holds in this run, up to this step."),
            RuleStatus::Broken => ("violated", Icon::Cross, "Broken in this run."),
            RuleStatus::Pending => ("open", Icon::Open, "Not decided yet."),
        };
        entry(class, shape, rule.name.clone().into(), html! { <p>{ words }</p> })
    });
    Some(html! { <div class="panel verdict"><ul class="rulings">{ for all }</ul></div> })
}

fn rulings(at: &AtCursor, dispatch: &Dispatch) -> Html {
    let AtCursor { run, cursor, .. } = at;
    let verdict = at.verdict();
    let (violated, others): (Vec<_>, Vec<_>) =
        verdict.properties.iter().partition(|property| property.ruling == Ruling::Violated);

    let names = labels::names(&run.trace.setup, verdict.blocked);
    let why = html! {
        <>
            <p>{ with_steps(&verdict.blocked_why, dispatch) }</p>
            { details(at, dispatch) }
        </>
    };

    let at_end = *cursor == run.end();

    html! {
        <div class="panel verdict">
            <p class="about">
                if at_end {
                    { "At the end of the run:" }
                } else {
                    { format!("After {} of {} steps.", cursor, run.end()) }
                    { " " }
                    <button type="button" class="plain" onclick={dispatch.on_click(Move::End)}>
                        { "See the verdict at the end" }
                    </button>
                }
            </p>
            <ul class="rulings">
                // Violated properties come first.
                { for violated.into_iter().map(|property| ruling(property, dispatch)) }
                { Promise::of(&run.trace.setup).map(|promise| unpromised(at, promise, dispatch)) }
                if verdict.blocked.is_empty() {
                    { for others.into_iter().map(|property| ruling(property, dispatch)) }
                    { entry("holds", Icon::Check, html! {
                        <>{ "No process is " }{ term("blocking", "blocked") }</>
                    }, why) }
                } else {
                    { entry("blocked", Icon::Warning, html! {
                        <>{ term("blocking", "Blocked") }{ ": " }{ names }</>
                    }, why) }
                    { for others.into_iter().map(|property| ruling(property, dispatch)) }
                }
            </ul>
            { decisions(at) }
        </div>
    }
}

/// Renders the promise of a weak isolation level, after the anomalies that it has allowed in this
/// run.
fn unpromised(at: &AtCursor, promise: Promise, dispatch: &Dispatch) -> Html {
    let mut violated = promise.unpromised(&at.run.trace, at.cursor);
    violated.retain(|property| property.ruling == Ruling::Violated);
    // Every anomaly also violates SER, which says less.
    if violated.len() > 1 {
        violated.retain(|property| property.key != PropertyId::Serialisability);
    }

    let occurred = |property: &Property| {
        let name = Anomaly::named(property.id).map_or("not serialisable", Anomaly::name);
        let heading = html! {
            <>
                { term(&of_property(property.id), labels::capitalized(name)) }
                <span class="property-id">{ format!(" ({}) ", property.id) }</span>
                <span class="ruling-word">{ "in this run" }</span>
            </>
        };
        let why = html! { <p>{ with_steps(&property.why, dispatch) }</p> };
        entry("violated", Icon::Cross, heading, why)
    };

    let search = |anomaly: Anomaly| {
        let dispatch = dispatch.clone();
        let onclick = Callback::from(move |_| {
            let settings = SearchSettings::of_anomaly(anomaly);
            dispatch.dispatch(ViewChange::Ask(settings));
            dispatch.dispatch(ViewChange::Go(Screen::Check));
        });
        html! { <li><button type="button" {onclick}>{ format!("Search for {}", anomaly.phrase()) }</button></li> }
    };

    let others = promise
        .allowed()
        .into_iter()
        .filter(|anomaly| violated.iter().all(|seen| seen.id != anomaly.id()));
    let heading =
        html! { <>{ term(of_level(promise.level()), promise.name()) }{ " allows anomalies" }</> };

    html! {
        <>
            { for violated.iter().map(occurred) }
            { entry("open", Icon::Warning, heading, html! {
                <>
                    <p>{ promise.sentence() }{ " The properties below are those that it promises." }</p>
                    <ul class="repairs">{ for others.map(search) }</ul>
                </>
            }) }
        </>
    }
}

fn ruling(property: &Property, dispatch: &Dispatch) -> Html {
    let (class, shape) = match property.ruling {
        Ruling::Holds => ("holds", Icon::Check),
        Ruling::Violated => ("violated", Icon::Cross),
        Ruling::Pending => ("open", Icon::Open),
        Ruling::NotApplicable => ("open", Icon::Dash),
    };

    let heading = html! {
        <>
            { term(&of_property(property.id), labels::capitalized(property.name)) }
            <span class="property-id">{ format!(" ({}) ", property.id) }</span>
            <span class="ruling-word">
                { match property.ruling {
                    Ruling::NotApplicable => term("not-applicable", property.ruling.name()),
                    Ruling::Pending => term("safety-vs-liveness", property.ruling.name()),
                    Ruling::Holds | Ruling::Violated => html! { property.ruling.name() },
                } }
            </span>
        </>
    };
    entry(class, shape, heading, html! { <p>{ with_steps(&property.why, dispatch) }</p> })
}

fn entry(class: &'static str, shape: Icon, heading: Html, why: Html) -> Html {
    html! {
        <li class={classes!("ruling", class)}>
            <span class="ruling-mark">{ icon(shape) }</span>
            <div>
                <h2>{ heading }</h2>
                { why }
            </div>
        </li>
    }
}

/// Renders the blocked processes, and a button for each repair that unblocks them.
fn details(at: &AtCursor, dispatch: &Dispatch) -> Html {
    let sentences = doubt::details(&at.run.trace, at.cursor);
    if sentences.is_empty() {
        return html! {};
    }

    let setup = &at.run.trace.setup;
    let repair = |repair: &Repair| {
        let onclick = dispatch.on_click(Edit::Intervene(repair.fault));
        let name = match repair.fault {
            Fault::Recover(process) => format!("Restart {}", setup.display_name(process)),
            _ => "Heal the network".into(),
        };
        html! {
            <li>
                <button type="button" {onclick}>{ name }</button>
                { format!(" unblocks {}", setup.display_names(repair.frees)) }
            </li>
        }
    };
    let repairs = at.repairs();

    html! {
        <>
            <ul class="why-in-doubt">
                for sentence in &sentences {
                    <li>{ with_steps(sentence, dispatch) }</li>
                }
            </ul>
            if repairs.is_empty() {
                <p>{ "No single repair, such as one restart, is enough to unblock these processes." }</p>
            } else {
                <ul class="repairs">{ for repairs.iter().map(repair) }</ul>
            }
        </>
    }
}

fn decisions(at: &AtCursor) -> Html {
    let AtCursor { run, snapshot, .. } = at;
    let setup = &run.trace.setup;
    let info = run.scenario().info();

    // Omit processes that never take part in the decision, rather than listing them as undecided.
    let decides = |(id, decision): &(ProcessId, &Option<Decision>)| {
        decision.is_some() || has_part(&run.trace, snapshot, *id)
    };

    html! {
        <table class="numbers">
            <thead>
                <tr>
                    <th scope="col">{ "Process" }</th>
                    <th scope="col">{ term("decision", "Outcome") }</th>
                </tr>
            </thead>
            <tbody>
                for (id, decision) in setup.ids().zip(&at.verdict().decisions).filter(decides) {
                    <tr key={id.0}>
                        <th scope="row">{ setup.display_name(id) }</th>
                        <td class={decision.map(Decision::name)}>
                            { decision.map_or(info.ended().open, |decision| info.past_tense(decision)) }
                        </td>
                    </tr>
                }
            </tbody>
        </table>
    }
}
