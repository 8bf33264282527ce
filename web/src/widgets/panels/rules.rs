//! The Rules tab: the protocol's rule sheet, with the lines of the current frame lit.

mod menu;
mod report;

use std::rc::Rc;

use coordinator_core::rule_sheet::{
    ChangedRule, RuleGroup, RuleId, RuleLine, RuleMark, RuleMarkKind, RuleSheet,
};
use wasm_bindgen_futures::spawn_local;
use yew::prelude::*;

use crate::{
    platform::{focus, pending_effects},
    run::{
        model::{at_cursor::AtCursor, panel::Column, run::Run},
        store::{Action, Dispatch, State},
    },
    widgets::window::is_wide,
};
use menu::RuleMenu;

/// The styles, bundled with this code to keep them out of the first load.
const STYLE: &str = include_str!("rules.css");

/// Renders the tab.
pub(super) fn rules_panel(state: &State, at: &Rc<AtCursor>, dispatch: &Dispatch) -> Html {
    let report = report::report(state, dispatch);
    html! { <Rules at={at.clone()} previous={state.before_rule_change().cloned()} {report} dispatch={dispatch.clone()} /> }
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
    let RulesProps { at, previous, report, .. } = props;
    let sheet = use_memo(at.run.clone(), |run| RuleSheet::of(run.scenario()));
    let old_sheet =
        use_memo(previous.clone(), |previous| RuleSheet::of(previous.as_ref()?.scenario()));
    let changed = use_memo(at.run.clone(), |run| ChangedRule::all(run.scenario()));
    let shows_rare = use_state_eq(|| false);

    let marks = at.run.firings().map(|firings| firings.marks(&at.run.trace, at.frame()));
    let marks = marks.unwrap_or_default();
    use_effect_with((marks.clone(), at.run.clone()), |_| keep_in_view());

    let Some(sheet) = &*sheet else { return html! {} };
    let chosen = (*old_sheet).as_ref().and_then(|old| chosen_line(sheet, old));
    let pinned = chosen.or_else(|| changed.iter().find_map(|rule| rule.line));
    let lines = Lines {
        props,
        marks: &marks,
        changed: &changed,
        pinned,
        old_sheet: (*old_sheet).as_ref(),
        shows_rare: *shows_rare,
    };
    let toggle_rare = {
        let shows_rare = shows_rare.clone();
        move |_| shows_rare.set(!*shows_rare)
    };

    html! {
        <section class="rules" aria-label="Rule sheet">
            <style>{ STYLE }</style>
            { report.clone() }
            <div class="rule-sheet">
                <p class="about">{ &sheet.assumption }</p>
                { for sheet.roles.iter().map(|role| lines.role(role)) }
                <button type="button" class="plain" aria-expanded={shows_rare.to_string()} onclick={toggle_rare}>
                    { "Rarer cases" }
                </button>
                <p class="about">{ RuleSheet::LEGEND }</p>
            </div>
        </section>
    }
}

/// Opens the tab, and focuses the button of a line's menu.
pub(crate) fn show_line(line: Option<RuleId>, opens_menu: bool, dispatch: &Dispatch) {
    dispatch.dispatch(Action::ShowPanel(Column::Rules.details().number()));
    spawn_local(async move {
        pending_effects::flush();
        let target = line.map_or_else(|| ".rule-report".into(), menu::opener);
        focus::give_first(&target);
        if opens_menu {
            focus::click_first(&target);
        }
    });
}

/// Returns the line whose menu leads from the `old` sheet to this one. A new mistake comes first,
/// because it also corrects the line of an earlier one.
fn chosen_line(sheet: &RuleSheet, old: &RuleSheet) -> Option<RuleId> {
    let was_offered = |line: &&RuleLine| {
        let mut choices = old.line(line.id).into_iter().flat_map(|old| &old.choices);
        choices.any(|choice| !choice.is_current && choice.text == line.text)
    };
    sheet.lines().filter(was_offered).min_by_key(|line| !line.is_mistake).map(|line| line.id)
}

/// Scrolls the sheet to its marked lines. If they do not all fit, the lit one wins, and then a wait.
fn keep_in_view() {
    // On a phone the sheet is below the picture, which must not scroll away.
    if !is_wide() {
        return;
    }

    let Some(sheet) = focus::first(".rule-sheet") else { return };
    let height = focus::first(".rule.is-pinned").map_or(0, |line| line.client_height());
    let style = format!("--pinned: {height}px");

    // The browser finds the pinned line's own place only while it does not stick to an edge.
    _ = sheet.set_attribute("style", &format!("{style}; --pinning: static"));
    for selector in [".rule.is-pinned", ".rule.is-cut-short", ".rule.waits", ".rule.acts"] {
        focus::show_first(selector);
    }
    _ = sheet.set_attribute("style", &style);
}

/// Renders the lines of a sheet for one frame.
struct Lines<'a> {
    props: &'a RulesProps,
    marks: &'a [RuleMark],
    changed: &'a [ChangedRule],
    /// The changed line that stays in view while the sheet scrolls.
    pinned: Option<RuleId>,
    /// The sheet before the user's last change.
    old_sheet: Option<&'a RuleSheet>,
    shows_rare: bool,
}

impl Lines<'_> {
    fn role(&self, role: &RuleGroup) -> Html {
        let is_shown = |line: &&RuleLine| {
            !line.is_rare
                || line.warning.is_some()
                || self.shows_rare
                || self.is_reworded(line)
                || self.marks_of(line).next().is_some()
        };

        html! {
            <div>
                <h3>{ &role.heading }</h3>
                <dl>{ for role.lines.iter().filter(is_shown).map(|line| self.line(line, role)) }</dl>
            </div>
        }
    }

    fn line(&self, line: &RuleLine, role: &RuleGroup) -> Html {
        let RulesProps { at, dispatch, .. } = self.props;
        let is_new = self.old_sheet.is_some_and(|old| old.line(line.id).is_none());
        let class = classes!(
            "rule",
            self.marks_of(line).next().map(class_of),
            line.is_rare.then_some("is-rare"),
            line.is_mistake.then_some("is-mistake"),
            (self.pinned == Some(line.id)).then_some("is-pinned"),
        );

        html! {
            <div key={line.id.to_string()} {class} data-role={role.heading.clone()}>
                <dt>{ &line.text.when }</dt>
                <dd>
                    if line.choices.is_empty() {
                        { &line.text.then }
                    } else {
                        <RuleMenu line={line.clone()} cursor={at.cursor} dispatch={dispatch.clone()} />
                    }
                    if line.is_mistake {
                        <small class="is-mistake">{ "Mistake" }</small>
                    } else if is_new || self.is_reworded(line) {
                        <small class="is-changed">{ "Changed" }</small>
                    }
                    if let Some(warning) = line.warning {
                        <span class="rule-warning">{ "Warning: " }{ warning.text }</span>
                    }
                    for mark in self.marks_of(line) {
                        <b class={class_of(mark)}>{ &mark.label }</b>
                    }
                </dd>
            </div>
        }
    }

    fn marks_of(&self, line: &RuleLine) -> impl Iterator<Item = &RuleMark> {
        self.marks.iter().filter(|mark| mark.line == line.id)
    }

    /// Returns whether a mistake, an option or the user's last change has given a line another text.
    fn is_reworded(&self, line: &RuleLine) -> bool {
        let old = self.old_sheet.and_then(|old| old.line(line.id));
        line.correct.is_some()
            || self.changed.iter().any(|rule| rule.line == Some(line.id))
            || old.is_some_and(|old| old.text != line.text)
    }
}

const fn class_of(mark: &RuleMark) -> &'static str {
    match mark.kind {
        RuleMarkKind::CutShort => "is-cut-short",
        RuleMarkKind::Waits => "waits",
        _ => "acts",
    }
}
