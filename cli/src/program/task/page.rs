//! Formats the result of a task as one web page, which loads nothing and runs no script.

use std::fmt::Write;

use coordinator_engine::{simulate::simulate, trace::Trace};
use coordinator_explain::{
    export::{PAGE_WIDTH, PHONE_WIDTH, svg},
    story::Explanation,
};
use coordinator_program::{BrokenRule, CheckOutcome, CheckResult, LineStatus};

use super::{
    checklist::{Checklist, Group, Row},
    runs::{self, Run},
    text::{Text, excerpt, place, went_wrong},
};
use crate::{answer::printable, verdict::CheckVerdict};

const STYLE: &str = include_str!("page.css");
/// The site that links lead to if no other is given.
const LOCAL_SITE: &str = "http://127.0.0.1:8080/";

/// Returns the page. `printed` is the report for a terminal, whose first line is the verdict.
pub(super) fn render(text: &Text<'_>, printed: &str) -> String {
    let report = &text.graded.task;
    let broken = report.broken_rule.as_ref().map(|broken| rule(broken, text.source));
    let runs = runs::drawn(text);
    let notices = text.notices().map(|(heading, notice)| {
        format!("<section><h2>{heading}</h2>{}</section>\n", paragraph(notice))
    });
    let list = Checklist::of(report).as_ref().map(checklist);
    let sections: String = notices.chain(broken).chain(runs.iter().map(run)).chain(list).collect();

    let (title, rest) = printed.split_once('\n').unwrap_or((printed, ""));
    let rest = listing(rest);
    let open = if runs.is_empty() || report.warning.is_some() { " open" } else { "" };
    let details =
        format!("<details{open}><summary>The grader's full report</summary>{rest}</details>");
    document(title, &(sections + &details))
}

/// Returns the page that stands while the grader runs, and remains if it is interrupted.
pub(super) fn unfinished() -> String {
    let advice =
        "Reload this page when the grader has ended. If it was interrupted, check the task again.";
    document("This check has not finished.", &paragraph(advice))
}

/// Returns the page of a check that ended without a report.
pub(super) fn ungraded(verdict: CheckVerdict, reason: &str) -> String {
    // The reason may refer to the program's own output, which only the terminal has.
    let body = paragraph("The grader's output in the terminal ends with this message:");
    document(&verdict.headline("The program was not graded."), &(body + &listing(reason)))
}

fn document(title: &str, body: &str) -> String {
    let title = escaped(title);
    format!(
        r#"<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta http-equiv="Content-Security-Policy" content="default-src 'none'; img-src data:; style-src 'unsafe-inline'">
<title>{title}</title>
<style>{STYLE}</style>
<main>
<h1>{title}</h1>
{body}
</main>
</html>
"#
    )
}

fn rule(rule: &BrokenRule, source: Option<&str>) -> String {
    let mut html =
        format!("<h2>Broken rule</h2><blockquote>{}</blockquote>", prose(&rule.sentence));
    html += &paragraph(&rule.what);
    html.extend(place(rule).map(|place| paragraph(&format!("Line {place}:"))));
    html.extend(source.zip(rule.line).map(|(source, line)| listing(&excerpt(source, line))));

    if !rule.variables.is_empty() {
        html += &paragraph("Variables before this reaction:");
        html += &listing(&rule.variables.join("\n"));
    }
    format!("<section>{html}</section>\n")
}

fn checklist(list: &Checklist<'_>) -> String {
    let groups: String = list.groups.iter().map(group).collect();
    format!("<section><h2>{}</h2>\n{groups}</section>\n", escaped(&list.title))
}

fn group(group: &Group<'_>) -> String {
    let heading = escaped(&group.heading);
    let rows: String = group.rows.iter().map(row).collect();
    let list = format!(r#"<dl class="rules">{rows}</dl>"#);
    if !group.is_inherited {
        return format!("<h3>{heading}</h3>{list}\n");
    }

    let open = if group.rows.iter().any(Row::is_broken) { " open" } else { "" };
    format!("<details{open}><summary>{heading}</summary>{list}</details>\n")
}

fn row(row: &Row<'_>) -> String {
    let class = match row.status {
        LineStatus::Holds => "holds",
        LineStatus::Broken => "broken",
        LineStatus::NotReached => "unreached",
    };
    let remarks = row.broken.map(|rule| &rule.what).into_iter().chain(&row.advice);
    let remarks: String = remarks.map(|text| paragraph(text)).collect();
    format!(r#"<dt class="{class}">{}</dt><dd>{}{remarks}</dd>"#, row.mark, prose(&row.text))
}

fn run(run: &Run<'_>) -> String {
    let heading = match run.check {
        Some(check) if check.result == CheckResult::Failed => {
            format!("Failed check: {}", check.say)
        }
        Some(check) => check.say.clone(),
        None => "A run that breaks the rule".into(),
    };
    // A broken rule has a section of its own.
    let check = run.check.filter(|check| !check.breaks_only_a_rule());
    let why = match check {
        Some(check) => check.why.clone(),
        None => run
            .link
            .cursor
            .map(|step| format!("The reaction that breaks the rule is at step {step}.")),
    };
    let why = why.as_deref().map_or_default(paragraph);

    let trace = simulate(&run.link.scenario);
    let property = check.and_then(CheckOutcome::asked_property);
    format!(
        "<section><h2>{}</h2>{why}\n{}\n{}\n{}</section>\n",
        prose(&heading),
        diagram(&trace, run.link.cursor),
        story(&Explanation::about(&trace, property.as_slice())),
        button(run),
    )
}

fn diagram(trace: &Trace, cursor: Option<u32>) -> String {
    format!(
        r#"<picture><source media="(max-width: 640px)" srcset="{}"><img alt="The sequence diagram of the run that is described below" src="{}"></picture>"#,
        data_url(&svg(trace, cursor, PHONE_WIDTH)),
        data_url(&svg(trace, cursor, PAGE_WIDTH)),
    )
}

/// Lists the causes of a run that went wrong, or else the parts of the run.
fn story(explanation: &Explanation) -> String {
    let item = |step: u32, text: &str| format!("<dt>Step {step}</dt><dd>{}</dd>", prose(text));
    let items: String = if went_wrong(explanation) {
        let causes = explanation.cause.iter().map(|cause| {
            let line = cause.line.map_or_default(|line| format!(" (line {line})"));
            item(cause.step, &format!("{}{line}", cause.sentence))
        });
        causes.collect()
    } else {
        explanation.beats.iter().map(|beat| item(beat.first_step, &beat.caption)).collect()
    };
    format!("<h3>{}</h3><dl>{items}</dl>", prose(&explanation.outcome))
}

/// Links to the playground, and says what the link reveals and needs.
fn button(run: &Run<'_>) -> String {
    let site = if run.url.starts_with('#') { LOCAL_SITE } else { "" };
    let mut note = String::from(match &run.link.scenario.program {
        Some(program) if program.source().is_some() => {
            "The link and this page contain your source. "
        }
        Some(_) => "The link and this page contain the values of variables. ",
        None => "",
    });
    if !site.is_empty() {
        note += "The link opens the site that `cargo xtask serve` starts in Coordinator's source folder. For another \
            site, set `COORDINATOR_BASE_URL` to its address and check the task again.";
    }
    format!(
        r#"<p><a href="{site}{}">Open this run in the playground</a></p><small>{}</small>"#,
        escaped(run.url),
        prose(&note),
    )
}

fn data_url(svg: &str) -> String {
    let mut url = String::from("data:image/svg+xml,");
    for byte in svg.bytes() {
        if byte.is_ascii_alphanumeric() || b"-./:;=".contains(&byte) {
            url.push(byte.into());
        } else {
            let _ = write!(url, "%{byte:02X}");
        }
    }
    url
}

fn listing(text: &str) -> String {
    format!(r#"<pre tabindex="0">{}</pre>"#, escaped(text))
}

fn paragraph(text: &str) -> String {
    format!("<p>{}</p>", prose(text))
}

/// Escapes text, and renders the parts in backticks as code.
fn prose(text: &str) -> String {
    let part = |(index, part)| match index % 2 {
        0 => escaped(part),
        _ => format!("<code>{}</code>", escaped(part)),
    };
    text.split('`').enumerate().map(part).collect()
}

/// Escapes text for an element, or for an attribute in double quotes.
fn escaped(text: &str) -> String {
    let text = printable(text);
    text.replace('&', "&amp;").replace('<', "&lt;").replace('>', "&gt;").replace('"', "&quot;")
}
