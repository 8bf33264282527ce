//! Reads the files in `tasks/specifications`, and resolves the lines that a task inherits.

use std::{cmp::Reverse, collections::BTreeMap, fmt::Write, sync::LazyLock};

use serde::Deserialize;

use super::{Checklist, FILES, RuleLine};

/// The rules of the closing line.
const CLOSING_RULES: [&str; 2] = ["nothing-else", "silence"];

static SPECIFICATIONS: LazyLock<BTreeMap<u8, Specification>> = LazyLock::new(|| {
    let mut all = BTreeMap::new();
    // The paths are sorted, so a task follows those that it inherits from.
    for (path, text) in FILES {
        let name = path.strip_circumfix("specifications/", ".toml");
        if let Some(number) = name.and_then(|it| it.parse().ok()) {
            let file: File = toml::from_str(text).expect("a test parses every specification");
            all.insert(number, file.resolve(number, &all));
        }
    }
    all
});

struct Specification {
    checklist: Checklist,
    api: String,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct File {
    goal: String,
    /// The tasks whose lines also apply, except those that share a rule with a line of this file.
    #[serde(default)]
    inherits: Vec<u8>,
    /// The ids of other inherited lines that no longer apply.
    #[serde(default)]
    drops: Vec<String>,
    /// The ids of inherited lines that count as this task's own, so that they are listed first.
    #[serde(default)]
    repeats: Vec<String>,
    /// See [`Checklist::folded`].
    #[serde(default)]
    folded: Vec<String>,
    context: String,
    /// The reaction of the closing line. The default is that of the first task in `inherits`.
    closing: Option<String>,
    api: String,
    #[serde(default)]
    roles: Vec<Role>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Role {
    name: String,
    heading: String,
    lines: Vec<Line>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Line {
    rules: Vec<String>,
    when: String,
    then: String,
    note: Option<String>,
}

impl File {
    fn resolve(self, task: u8, earlier: &BTreeMap<u8, Specification>) -> Specification {
        let mut lines: Vec<_> = self.roles.into_iter().flat_map(|it| it.into_lines(task)).collect();
        let parents: Vec<_> = self.inherits.iter().map(|it| &earlier[it].checklist).collect();
        for line in parents.iter().flat_map(|it| &it.lines) {
            let is_replaced =
                lines.iter().flat_map(|it| &it.rules).any(|it| line.rules.contains(it));
            if !is_replaced && !self.drops.contains(&line.id) {
                let task = if self.repeats.contains(&line.id) { task } else { line.task };
                lines.push(RuleLine { task, ..line.clone() });
            }
        }

        // A repeated line joins the task's own lines under its heading.
        let headings: Vec<_> = lines.iter().map(|line| line.heading.clone()).collect();
        lines.sort_by_key(|line| {
            (Reverse(line.task), headings.iter().position(|it| *it == line.heading))
        });

        let closing =
            self.closing.map_or_else(|| parents[0].closing.clone(), |then| closing(task, then));
        let Self { goal, context, folded, .. } = self;
        let checklist = Checklist { goal, context, lines, closing, folded };
        Specification { checklist, api: self.api }
    }
}

impl Role {
    fn into_lines(self, task: u8) -> impl Iterator<Item = RuleLine> {
        self.lines.into_iter().map(move |Line { rules, when, then, note }| RuleLine {
            id: rules[0].clone(),
            task,
            role: self.name.clone(),
            heading: self.heading.clone(),
            when,
            then,
            note,
            rules,
        })
    }
}

fn closing(task: u8, then: String) -> RuleLine {
    RuleLine {
        id: CLOSING_RULES[0].into(),
        task,
        role: String::new(),
        heading: "Every process".into(),
        when: "Any input arrives".into(),
        then,
        note: None,
        rules: CLOSING_RULES.map(String::from).into(),
    }
}

/// Returns the checklist of a task of the course.
pub(crate) fn checklist_of(task: u8) -> Option<&'static Checklist> {
    SPECIFICATIONS.get(&task).map(|it| &it.checklist)
}

/// Returns the whole specification of a task of the course, in Markdown.
pub(super) fn markdown(task: u8) -> Option<String> {
    let Specification { checklist, api } = SPECIFICATIONS.get(&task)?;
    let Checklist { goal, context, lines, closing, .. } = checklist;
    let mut text = format!("**Goal:** {goal}\n\n{context}");

    for group in lines.chunk_by(|a, b| (a.task, &a.heading) == (b.task, &b.heading)) {
        let RuleLine { heading, task: origin, .. } = &group[0];
        let origin = if *origin == task { String::new() } else { format!(", as in task {origin}") };
        let _ = writeln!(text, "\n{heading}{origin}:\n");
        text.extend(group.iter().map(list_item));
    }

    Some(format!("{text}\n{}\n\n## API reference\n\n{api}", closing.sentence()))
}

fn list_item(RuleLine { when, then, note, .. }: &RuleLine) -> String {
    let note = note.as_ref().map_or_default(|note| format!("  {note}\n"));
    format!("- **{when}** → {then}.\n{note}")
}

#[cfg(test)]
mod tests;
