//! The Rules tab: the rules that the run uses, with the lines of the current frame lit.

mod lines;
mod menu;
mod report;

use std::{collections::BTreeSet, rc::Rc};

use coordinator_explain::rule_sheet::{ChangedRule, RuleId, RuleSheet, StateDiagram};
use wasm_bindgen_futures::spawn_local;
use yew::prelude::*;

use crate::{
    platform::{focus, pending_effects},
    run::{
        model::{at_cursor::AtCursor, panel::Column, run::Run},
        store::{Dispatch, State, ViewChange},
    },
    widgets::window::is_wide,
};
use lines::Lines;

/// The styles, bundled with this code to keep them out of the first load.
const STYLE: &str = concat!(include_str!("rules.css"), include_str!("rules/state_diagram.css"));

/// Renders the tab.
pub(super) fn rules_panel(state: &State, at: &Rc<AtCursor>, dispatch: &Dispatch) -> Html {
    let report = report::report(state, dispatch);
    // Another protocol's sheet starts at its top, with nothing unfolded.
    let key = at.run.scenario().info().id;
    html! { <Rules {key} at={at.clone()} previous={state.before_rule_change().cloned()} {report} dispatch={dispatch.clone()} /> }
}

#[derive(PartialEq, Properties)]
struct RulesProps {
    at: Rc<AtCursor>,
    /// The run before the user's last change, if that changed the rules.
    previous: Option<Rc<Run>>,
    report: Html,
    dispatch: Dispatch,
}

#[component]
fn Rules(props: &RulesProps) -> Html {
    let RulesProps { at, previous, report, dispatch } = props;
    let sheet = use_memo(at.run.clone(), |run| RuleSheet::of(run.scenario()));
    let old_sheet =
        use_memo(previous.clone(), |previous| RuleSheet::of(previous.as_ref()?.scenario()));
    let changed = use_memo(at.run.clone(), |run| ChangedRule::all(run.scenario()));
    let used = use_memo(at.run.clone(), |run| {
        run.firings().map_or_default(|firings| firings.used(&run.trace))
    });
    let diagram = use_memo(at.run.clone(), |run| StateDiagram::of(&run.trace, run.firings()?));
    let shows_all = use_state_eq(|| false);
    let opened = use_state_eq(BTreeSet::new);

    let marks = at.run.firings().map(|firings| firings.marks(&at.run.trace, at.frame()));
    let marks = marks.unwrap_or_default();
    use_effect_with((marks.clone(), at.run.clone()), |_| keep_in_view());

    let Some(sheet) = &*sheet else { return html! {} };
    let lines = Lines {
        cursor: at.cursor,
        dispatch,
        marks: &marks,
        used: &used,
        changed: &changed,
        old_sheet: (*old_sheet).as_ref(),
        shows_all: *shows_all,
        opened: &opened,
    };
    let toggle_all = {
        let shows_all = shows_all.clone();
        move |_| shows_all.set(!*shows_all)
    };
    let (scope, switch) = if *shows_all {
        ("All the rules", "Show fewer".into())
    } else {
        ("The rules that this run uses", format!("Show all {}", sheet.lines().count()))
    };

    // The databases are the last role of a sheet that has a diagram.
    let roles = sheet.roles.iter().enumerate().map(|(place, role)| {
        let diagram = (*diagram).as_ref().filter(|_| place + 1 == sheet.roles.len());
        lines.role(role, diagram.map(|diagram| figure(diagram, at)))
    });

    html! {
        <section class="rules" aria-label="Rule sheet">
            <style>{ STYLE }</style>
            { report.clone() }
            <div class="rule-sheet">
                <div class="rule-scope">
                    <span>{ scope }</span>
                    <button type="button" class="plain" onclick={toggle_all}>{ switch }</button>
                </div>
                <>{ for roles }</>
                <details>
                    <summary>{ "Assumptions" }</summary>
                    <p class="about">{ &sheet.assumption }</p>
                    <p class="about">{ RuleSheet::LEGEND }</p>
                </details>
            </div>
        </section>
    }
}

fn figure(diagram: &StateDiagram, at: &AtCursor) -> Html {
    html! {
        <figure>
            <div>{ Html::from_html_unchecked(diagram.svg(&at.run.trace, at.frame()).into()) }</div>
            if let Some(caption) = diagram.caption() {
                <figcaption class="about">{ caption }</figcaption>
            }
        </figure>
    }
}

/// Opens the tab, and focuses the button of a line's menu.
pub(crate) fn show_line(line: Option<RuleId>, opens_menu: bool, dispatch: &Dispatch) {
    dispatch.dispatch(ViewChange::ShowPanel(Column::Rules.details().number()));
    spawn_local(async move {
        pending_effects::flush();
        let target = line.map_or_else(|| ".rule-report".into(), menu::opener);
        focus::give_first(&target);
        if opens_menu {
            focus::click_first(&target);
        }
    });
}

/// Scrolls the sheet to its marked lines. If they do not all fit, the lit one wins, and then a wait.
fn keep_in_view() {
    // On a phone the sheet is below the picture, which must not scroll away.
    if !is_wide() {
        return;
    }

    for selector in [".rule.is-mistake", ".rule.is-cut-short", ".rule.waits", ".rule.acts"] {
        focus::show_first(selector);
    }
}
