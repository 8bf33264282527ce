//! Renders the lines of a sheet under their roles and states.

use std::collections::BTreeSet;

use coordinator_explain::rule_sheet::{
    ChangedRule, RuleGroup, RuleId, RuleLine, RuleMark, RuleMarkKind, RuleSheet,
};
use yew::prelude::*;

use super::menu::RuleMenu;
use crate::run::store::Dispatch;

/// Everything that decides which lines one frame shows, and how.
pub(super) struct Lines<'a> {
    pub(super) cursor: u32,
    pub(super) dispatch: &'a Dispatch,
    pub(super) marks: &'a [RuleMark],
    /// The lines that the whole run uses, so that no row comes or goes during playback.
    pub(super) used: &'a BTreeSet<RuleId>,
    pub(super) changed: &'a [ChangedRule],
    /// The sheet before the user's last change.
    pub(super) old_sheet: Option<&'a RuleSheet>,
    pub(super) shows_all: bool,
    /// The first line of each section that the user has unfolded.
    pub(super) opened: &'a UseStateHandle<BTreeSet<RuleId>>,
}

impl Lines<'_> {
    pub(super) fn role(&self, role: &RuleGroup, figure: Option<Html>) -> Html {
        let has_states = role.lines.iter().any(|line| line.heading.is_some());
        html! {
            <div>
                <div class="rule-role">
                    <h3>{ &role.heading }</h3>
                    if !has_states {
                        { self.fold(&role.lines, &role.heading) }
                    }
                </div>
                { figure }
                <div>{ for role.sections().filter_map(|section| self.section(section)) }</div>
            </div>
        }
    }

    /// Renders the lines that share a heading, unless all of them are hidden.
    fn section(&self, section: &[RuleLine]) -> Option<Html> {
        let first = section.first()?;
        let is_open = self.shows_all || self.opened.contains(&first.id);
        let mut shown = section.iter().filter(|line| is_open || self.matters(line)).peekable();
        shown.peek()?;

        Some(html! {
            <div key={first.id.to_string()}>
                if let Some(heading) = &first.heading {
                    <div class="rule-state">
                        <h4><b>{ &heading.name }</b>{ heading.note }</h4>
                        { self.fold(section, &heading.name) }
                    </div>
                }
                <dl>{ for shown.map(|line| self.line(line)) }</dl>
            </div>
        })
    }

    /// Renders the button that shows or hides the other lines of a section, if it has any.
    fn fold(&self, section: &[RuleLine], name: &str) -> Option<Html> {
        let id = section.first()?.id;
        let others = section.iter().filter(|line| !self.matters(line)).count();
        if others == 0 || self.shows_all {
            return None;
        }

        let is_open = self.opened.contains(&id);
        let opened = self.opened.clone();
        let onclick = move |_| opened.set(&*opened ^ &BTreeSet::from([id]));
        Some(html! {
            <button type="button" class="plain rule-fold" aria-label={format!("{others} more: {name}")} aria-expanded={is_open.to_string()} {onclick}>
                { format!("{others} more") }
            </button>
        })
    }

    fn line(&self, line: &RuleLine) -> Html {
        let marks = || self.marks.iter().filter(|mark| mark.line == line.id);
        let class = classes!(
            "rule",
            marks().next().map(class_of),
            line.is_mistake.then_some("is-mistake"),
        );

        html! {
            <div key={line.id.to_string()} {class}>
                <dt>{ &line.text.condition }</dt>
                <dd>
                    if line.choices.is_empty() {
                        { &line.text.action }{ next_states(line) }
                    } else {
                        <RuleMenu line={line.clone()} cursor={self.cursor} dispatch={self.dispatch.clone()} />
                    }
                    if line.is_mistake {
                        <small class="is-mistake">{ "Mistake" }</small>
                    } else if self.is_changed(line) {
                        <small class="is-changed">{ "Changed" }</small>
                    }
                    if let Some(warning) = line.warning {
                        <span class="rule-warning">{ "Warning: " }{ warning.text }</span>
                    }
                    for mark in marks() {
                        // A visible “Now: …” would move the lines below it at every step.
                        <b class={classes!(class_of(mark), (mark.kind == RuleMarkKind::Acts).then_some("visually-hidden"))}>{ &mark.label }</b>
                    }
                </dd>
            </div>
        }
    }

    /// Returns whether a line is shown although nothing is unfolded.
    fn matters(&self, line: &RuleLine) -> bool {
        self.used.contains(&line.id) || line.warning.is_some() || self.is_changed(line)
    }

    /// Returns whether a mistake, an option or the user's last change has added or reworded a line.
    fn is_changed(&self, line: &RuleLine) -> bool {
        let differs = |old: &RuleSheet| old.line(line.id).is_none_or(|old| old.text != line.text);
        line.correct.is_some()
            || self.changed.iter().any(|rule| rule.line == Some(line.id))
            || self.old_sheet.is_some_and(differs)
    }
}

/// Renders the states that a line leads to, if it leaves its own.
pub(super) fn next_states(line: &RuleLine) -> Option<Html> {
    let states = line.text.next_phrase()?;
    Some(html! { <>{ " " }<span class="rule-next">{ "→\u{a0}" }{ states }</span></> })
}

const fn class_of(mark: &RuleMark) -> &'static str {
    match mark.kind {
        RuleMarkKind::CutShort => "is-cut-short",
        RuleMarkKind::Waits => "waits",
        RuleMarkKind::Acts => "acts",
    }
}
