//! Renders the core's rule sheets: in a lesson, on the page of a mistake, and in a hunt.

use std::fmt::Write as _;

use coordinator_engine::{
    scenario::{Link, View, entry_of},
    trace::Trace,
};
use coordinator_explain::rule_sheet::{RuleLine, RuleSheet, RuleText, RuleWarning, StateDiagram};
use serde::Deserialize;

use crate::{
    body::{Body, Piece, escaped},
    code_fix, difference,
    page::{Kind, Page},
    references::{References, TO_ROOT, playing_if_watched},
};

/// The number of Play's Rules tab in a link.
const RULES_PANEL: u8 = 10;
/// The heading below which the page of a mistake shows the wrong and the right rule.
const FIX_HEADING: &str = "<h2 id=\"the-fix\">The fix</h2>\n";
/// The most pairs on the page of a mistake. If it rewords more lines, only its own is shown.
const MAX_PAIRS: usize = 3;

/// The `rules` block: the sheet of a run's protocol.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct Rules {
    run: String,
    /// The protocol's name, as it appears after "The rules of".
    pub(crate) name: String,
    /// Other names of the protocol, for the search.
    #[serde(default)]
    pub(crate) aliases: Vec<String>,
}

impl Rules {
    /// Renders the sheet, with a link to the same rules in Play.
    pub(crate) fn html(&self, references: &References<'_>) -> Result<String, String> {
        let trace = references.runs.get(&self.run).map_err(|why| why.to_string())?;
        let rules = RuleSheet::of(&trace.scenario)
            .ok_or("this run has no rule sheet: use a built-in commit protocol or saga")?;

        let (sheet, link) = (sheet(&rules), link(&trace, "Watch and change these rules in Play"));
        Ok(format!(
            r#"<figure class="lesson-rules">{sheet}<figcaption>{link}</figcaption></figure>"#
        ))
    }
}

/// The `states` block: the textbook's state diagrams of a run's protocol.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct States {
    run: String,
    pub(crate) caption: String,
}

impl States {
    /// Renders the diagram of each role. `caption` is HTML.
    pub(crate) fn html(
        &self,
        caption: &str,
        references: &References<'_>,
    ) -> Result<String, String> {
        let trace = references.runs.get(&self.run).map_err(|why| why.to_string())?;
        let diagrams = StateDiagram::textbook(&trace.scenario)
            .ok_or("this run has no state diagram: use the built-in `2pc` or `3pc`")?;

        let roles = diagrams.map(|(role, svg)| format!("<div><b>{role}</b>{svg}</div>")).concat();
        let link = link(&trace, "Watch the databases move in Play");
        Ok(format!(
            r#"<figure class="lesson-states"><div>{roles}</div><figcaption>{caption} {link}</figcaption></figure>"#
        ))
    }
}

/// Renders a sheet with its rare lines folded. It reads only the lines' text and warnings, and no
/// run, so that a lesson or a hunt can show it without revealing a mistake or an ending.
pub(crate) fn sheet(sheet: &RuleSheet) -> String {
    let mut roles = String::new();
    for role in &sheet.roles {
        let sections: String = role.sections().map(section).collect();
        let _ = write!(roles, "<div><p><b>{}</b></p>{sections}</div>", escaped(&role.heading));
    }

    let (assumption, legend) = (escaped(&sheet.assumption), escaped(RuleSheet::LEGEND));
    format!(
        r#"<div class="sheet-text"><div class="sheet-roles">{roles}</div><details><summary>Assumptions</summary><p>{assumption}</p><p>{legend}</p></details></div>"#
    )
}

/// Renders the lines that share a heading.
fn section(lines: &[RuleLine]) -> String {
    let list = |lines: Vec<&RuleLine>| {
        format!("<dl>{}</dl>", lines.into_iter().map(sheet_row).collect::<String>())
    };
    let (rare, common): (Vec<_>, Vec<_>) = lines.iter().partition(|line| line.is_rare);

    let mut html = String::new();
    if let Some(heading) = lines.first().and_then(|line| line.heading.as_ref()) {
        let (name, note) = (escaped(&heading.name), escaped(heading.note));
        let _ = write!(html, r#"<p class="sheet-state"><b>{name}</b>{note}</p>"#);
    }
    if !common.is_empty() {
        html += &list(common);
    }
    if !rare.is_empty() {
        let count = rare.len();
        let _ = write!(html, "<details><summary>{count} more</summary>{}</details>", list(rare));
    }
    format!("<div>{html}</div>")
}

fn sheet_row(RuleLine { text, warning, .. }: &RuleLine) -> String {
    let next = text.next_phrase().unwrap_or_default();
    let [when, action, next] = [&text.condition, &text.action, &next].map(|part| escaped(part));
    row(&when, &action, &next, *warning)
}

/// Renders a rule from the HTML of its parts. `next` is empty if the rule names no next state.
fn row(when: &str, action: &str, next: &str, warning: Option<RuleWarning>) -> String {
    let mut then = action.to_owned();
    if !next.is_empty() {
        let _ = write!(then, r#" <span class="sheet-next">→&nbsp;{next}</span>"#);
    }
    if let Some(warning) = warning {
        let _ = write!(then, ". <b>Warning:</b> {}", escaped(warning.text));
    }
    format!("<div><dt>{when}</dt><dd>{then}</dd></div>")
}

/// Links to a run with its Rules tab open.
fn link(trace: &Trace, label: &str) -> String {
    let view = View { panel: RULES_PANEL, ..View::default() };
    let link = Link { view, check: Some(trace.digest()), ..Link::new(trace.scenario.clone()) };
    let address = escaped(&playing_if_watched(link.address_as(entry_of(&trace.scenario)), label));
    format!(r#"<a class="to-run" href="{TO_ROOT}{address}">{label}</a>"#)
}

/// Inserts the wrong and the right rule into the page of a mistake, if its run has a sheet and
/// the page shows no code instead.
pub(crate) fn insert_correction(page: &Page, body: &mut Body, references: &References<'_>) {
    if page.kind != Kind::Mistake || code_fix::is_in(&page.text) {
        return;
    }
    // An invalid run is reported with the front matter.
    let trace = page.front.run.as_ref().and_then(|run| references.runs.get(run).ok());
    let Some(figure) = trace.and_then(|trace| correction(&trace)) else { return };

    for piece in &mut body.pieces {
        if let Piece::Html(html) = piece {
            *html = html.replace(FIX_HEADING, &format!("{FIX_HEADING}{figure}\n"));
        }
    }
}

/// Renders the lines that a run's mistake changes, each beside its correct text. The mistake's
/// own line comes first.
fn correction(trace: &Trace) -> Option<String> {
    let sheet = RuleSheet::of(&trace.scenario)?;
    let mut changed = Vec::new();
    for role in &sheet.roles {
        let pairs = role.lines.iter().filter_map(|line| Some((line.is_mistake, role, pair(line)?)));
        changed.extend(pairs);
    }
    if changed.len() > MAX_PAIRS {
        changed.retain(|(is_mistake, ..)| *is_mistake);
    }
    changed.sort_by_key(|(is_mistake, ..)| !is_mistake);

    let mut html = String::new();
    let mut previous = None;
    for (_, role, pair) in changed {
        if previous.replace(role) != Some(role) {
            let _ = write!(html, "<p><b>{}</b></p>", escaped(&role.heading));
        }
        html += &pair;
    }

    let link = link(trace, "See all the rules of this run in Play");
    Some(format!(r#"<figure class="rule-fix">{html}<figcaption>{link}</figcaption></figure>"#))
}

/// Renders a line beside its correct text, and marks the words that differ.
fn pair(line: &RuleLine) -> Option<String> {
    let (wrong, right) = (&line.text, line.correct.as_ref()?);
    let next = |text: &RuleText| text.next_phrase().unwrap_or_default();
    let when = difference::words(&wrong.when, &right.when);
    let action = difference::words(&wrong.action, &right.action);
    let next = difference::words(&next(wrong), &next(right));

    let [wrong, right] = [0, 1].map(|side| row(&when[side], &action[side], &next[side], None));
    Some(format!(
        r#"<div class="rule-pair"><div><b>Wrong</b><dl>{wrong}</dl></div><div><b>Right</b><dl>{right}</dl></div></div>"#
    ))
}
