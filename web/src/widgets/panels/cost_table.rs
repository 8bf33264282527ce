//! The costs of the run, beside their formulas.

use std::rc::Rc;

use coordinator_engine::analysis::{
    costs::{Counts, MeasuredCosts, Split, SplitCosts},
    formulas,
};
use coordinator_protocols::protocol::{Convention, Formula, ProtocolFamily};
use yew::prelude::*;

use crate::{
    run::{
        model::{at_cursor::AtCursor, labels, run::Run},
        store::{Dispatch, ViewChange},
    },
    widgets::{
        controls::{
            field::segments,
            icon::{Icon, icon},
            term::term,
        },
        counters::tally,
    },
};

/// The properties of a [`CostTable`].
#[derive(Clone, PartialEq, Properties)]
pub(crate) struct CostTableProps {
    /// The run at the cursor.
    pub(crate) at: Rc<AtCursor>,
    /// The counting convention.
    pub(crate) convention: Convention,
    /// The action dispatcher.
    pub(crate) dispatch: Dispatch,
}

/// Renders the run's costs in a counting convention.
#[component]
pub(crate) fn CostTable(props: &CostTableProps) -> Html {
    let CostTableProps { at, convention, .. } = props;
    let run = &at.run;
    let whole = use_memo((run.clone(), *convention), |(run, convention)| {
        MeasuredCosts::of(&run.trace, run.end(), *convention)
    });

    let so_far = at.costs(*convention);
    let expected = formulas::expected(&run.trace, *convention);
    let family = run.scenario().info().family;
    let is_derived =
        expected.messages.is_some() && formulas::are_derived(run.scenario(), *convention);
    let heading = if is_derived { "formula (ours)" } else { "formula" };

    let now = SplitCosts::at(&run.trace, at.cursor, &so_far);
    let end =
        use_memo((run.clone(), *convention), |_| SplitCosts::at(&run.trace, run.end(), &whole));
    let hops = [at.cursor, run.end()].map(|cursor| tally::hops(&run.trace, cursor, *convention));
    let write_delays =
        [&so_far.total, &whole.total].map(|counts| Split::whole(counts.write_delays));

    let row =
        |(name, about): (Html, &'static str), [now, end]: [Split; 2], formula: Option<&Formula>| {
            html! {
                <tr>
                    <th scope="row" title={about}>{ name }</th>
                    <td>{ parts(now) }</td>
                    <td>{ parts(end) }</td>
                    <td class="formula">{ formula_cell(formula, end.sum()) }</td>
                </tr>
            }
        };

    html! {
        <div class="panel costs" tabindex="0" role="group" aria-label="Cost of this run">
            { conventions(family, *convention, &props.dispatch) }
            <table class="numbers">
                <thead>
                    <tr>
                        <th scope="col">{ "Cost of this run" }</th>
                        <th scope="col">{ "so far" }</th>
                        <th scope="col">{ "whole run" }</th>
                        <th scope="col">{ heading }</th>
                    </tr>
                </thead>
                <tbody>
                    { row((term("message-complexity", "messages"), MESSAGES), [now.messages, end.messages], expected.messages.as_ref()) }
                    { row((term("delay", "hops in a row"), HOPS), hops, expected.delays.as_ref()) }
                    { row((term("forced-write", "forced writes"), FORCED_WRITES), [now.writes, end.writes], expected.forced_writes.as_ref()) }
                    { row((term("write-delay", "write delays"), WRITE_DELAYS), write_delays, expected.write_delays.as_ref()) }
                </tbody>
            </table>
            if let Some(remark) = expected.remark {
                <p class="remark">{ remark }</p>
            }
            { extras(&so_far.total, &whole.total) }
            { by_phase(&so_far, &whole) }
            { by_process(run, &so_far) }
        </div>
    }
}

/// The descriptions of the costs.
const MESSAGES: &str = "Messages between machines, excluding retries";
const FORCED_WRITES: &str = "Log writes that must reach the disk before the process continues";
const WRITE_DELAYS: &str = "The longest chain of forced writes that leads to the outcome";
const HOPS: &str = "The longest chain of messages, which papers call message delays";

/// Formats a count as `9 + 3`, or as one number if it has no closing part.
fn parts(Split { leading, closing }: Split) -> String {
    if closing > 0 { format!("{leading}\u{a0}+\u{a0}{closing}") } else { leading.to_string() }
}

fn formula_cell(formula: Option<&Formula>, measured: u32) -> Html {
    let Some(formula) = formula else {
        return html! { <span class="nothing">{ "no formula" }</span> };
    };

    let equal = formula.value == measured;
    let (shape, word) = if equal { (Icon::Check, "equal") } else { (Icon::Cross, "differs") };
    let shows_substitution = formula.substituted != formula.expression
        && formula.substituted != formula.value.to_string();
    let value = formula.value.to_string();

    html! {
        <>
            <span class="expression">{ formula.expression }</span>
            if shows_substitution {
                { " = " }<span>{ &formula.substituted }</span>
            }
            { " " }
            <span class={classes!("match", word)}>
                if formula.expression != value {
                    { "= " }<b>{ value }</b>
                }
                { icon(shape) }<span class="visually-hidden">{ word }</span>
            </span>
        </>
    }
}

/// Renders the convention selector or, for sagas, a note that it does not apply.
pub(super) fn conventions(family: ProtocolFamily, chosen: Convention, dispatch: &Dispatch) -> Html {
    if !family.info().has_conventions {
        return html! {
            <p class="about">
                { "All counting conventions give the same result for sagas. The conventions differ only in how they \
                 count final acknowledgements and outcome records, and a saga has neither." }
            </p>
        };
    }

    let choices =
        Convention::ALL.map(|convention| (convention, convention.citation(), convention.about()));
    let dispatch = dispatch.clone();
    let onchange =
        Callback::from(move |convention| dispatch.dispatch(ViewChange::Count(convention)));
    html! {
        <>
            { segments(("convention", "Counting convention"), &choices, chosen, &onchange) }
            <p class="about">{ labels::sentence(chosen.about()) }</p>
        </>
    }
}

/// An accessor for one count.
type Accessor = fn(&Counts) -> u32;

/// Renders the non-zero counts that have no formula.
fn extras(so_far: &Counts, whole: &Counts) -> Html {
    let rows: [(&str, &str, Accessor); 8] = [
        ("lazy writes", "forced-write", |counts| counts.lazy_writes),
        ("messages lost", "message-loss", |counts| counts.lost),
        ("messages duplicated", "duplicate-message", |counts| counts.duplicated),
        ("messages retried", "message-retries", |counts| counts.repeated),
        ("ticks under lock", "lock-time", |counts| counts.lock_ticks),
        ("ticks in doubt", "in-doubt", |counts| counts.doubt_ticks),
        ("ticks blocked", "blocking", |counts| counts.blocked_ticks),
        ("ticks under semantic lock", "semantic-lock", |counts| counts.semantic_lock_ticks),
    ];

    let row = |(name, concept, of): (&'static str, &'static str, Accessor)| {
        html! {
            <tr key={name}>
                <th scope="row">{ term(concept, name) }</th>
                <td>{ of(so_far) }</td>
                <td>{ of(whole) }</td>
            </tr>
        }
    };

    let used: Vec<_> = rows.into_iter().filter(|(_, _, of)| of(whole) > 0).collect();
    if used.is_empty() {
        return html! {};
    }

    html! {
        <table class="numbers">
            <thead>
                <tr>
                    <th scope="col">{ "Also counted" }</th>
                    <th scope="col">{ "so far" }</th>
                    <th scope="col">{ "whole run" }</th>
                </tr>
            </thead>
            <tbody>{ for used.into_iter().map(row) }</tbody>
        </table>
    }
}

/// Renders the costs of each phase in the run.
fn by_phase(so_far: &MeasuredCosts, whole: &MeasuredCosts) -> Html {
    let used = |counts: &Counts| counts.messages + counts.forced_writes + counts.lazy_writes > 0;
    let phases = so_far.by_phase.iter().zip(&whole.by_phase);
    html! {
        <table class="numbers">
            <thead>
                <tr>
                    <th scope="col">{ "By phase, so far" }</th>
                    <th scope="col">{ "messages" }</th>
                    <th scope="col">{ "forced" }</th>
                    <th scope="col">{ "lazy" }</th>
                </tr>
            </thead>
            <tbody>
                for ((phase, counts), _) in phases.filter(|(_, (_, whole))| used(whole)) {
                    <tr key={phase.name()}>
                        <th scope="row">{ phase.name() }</th>
                        <td>{ counts.messages }</td>
                        <td>{ counts.forced_writes }</td>
                        <td>{ counts.lazy_writes }</td>
                    </tr>
                }
            </tbody>
        </table>
    }
}

fn by_process(run: &Run, so_far: &MeasuredCosts) -> Html {
    let setup = &run.trace.setup;
    let has_steps = run.scenario().info().family.info().has_steps;
    html! {
        <table class="numbers">
            <thead>
                <tr>
                    <th scope="col">{ "By process, so far" }</th>
                    <th scope="col">{ "sent" }</th>
                    <th scope="col">{ "forced" }</th>
                    <th scope="col">{ "locked" }</th>
                    <th scope="col">{ "in doubt" }</th>
                    <th scope="col">{ "blocked" }</th>
                    if has_steps {
                        <th
                            scope="col"
                            title="How long other transactions can see changes that the saga may still undo"
                        >
                            { "semantic lock" }
                        </th>
                    }
                </tr>
            </thead>
            <tbody>
                for (id, counts) in setup.ids().zip(&so_far.by_process) {
                    <tr key={id.0}>
                        <th scope="row">{ setup.display_name(id) }</th>
                        <td>{ counts.messages }</td>
                        <td>{ counts.forced_writes }</td>
                        <td>{ counts.lock_ticks }</td>
                        <td>{ counts.doubt_ticks }</td>
                        <td>{ counts.blocked_ticks }</td>
                        if has_steps {
                            <td>{ counts.semantic_lock_ticks }</td>
                        }
                    </tr>
                }
            </tbody>
        </table>
    }
}
