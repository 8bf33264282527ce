//! Plants one bug in a template.

use super::outline::{Block, Line, Outline, State, each_block, section, states};

/// A program with one changed line.
pub(super) struct Bug {
    pub(super) description: String,
    pub(super) program: Outline,
}

/// The texts that are mistaken for each other.
const CONFUSIONS: [(&str, &str); 6] = [
    ("COMMIT ", "ABORT "),
    ("ABORT ", "COMMIT "),
    ("abort()", "commit()"),
    ("inquire()", "abort()"),
    ("cancel()", "confirm()"),
    ("step + 1", "step"),
];

/// Returns every way to remove a handler, or to remove or change a statement.
pub(super) fn in_code(template: &Outline) -> Vec<Bug> {
    let without_handler = planted(
        template,
        |role, visit| visit(role),
        |line, _| if line.text.starts_with("on ") { vec![None] } else { vec![] },
    );
    without_handler.into_iter().chain(planted(template, each_block, wrong_statements)).collect()
}

/// Returns every way to take the locks from a state.
pub(super) fn in_locks(template: &Outline) -> Vec<Bug> {
    planted(
        template,
        |role, visit| visit(section(role, "states")),
        |line, _| {
            let unlocked = line.text.replace(", locks", "");
            if unlocked == line.text { vec![] } else { vec![Some(unlocked)] }
        },
    )
}

/// Returns the texts that may replace a statement. `None` removes it.
fn wrong_statements(line: &Line, states: &[State]) -> Vec<Option<String>> {
    let text = &line.text;
    let mut wrong = Vec::new();

    if text.starts_with("if ") && text.contains("==") {
        wrong.push(Some("if true".into()));
    } else if let Some(target) = line.target() {
        let is_end = |it: &str| it.starts_with("decided") || it.contains("presumes");
        let ends = states.iter().filter(|(name, attributes)| name != target && is_end(attributes));
        wrong.extend(ends.map(|(name, _)| Some(format!("goto {name}"))));
    } else if let Some(record) = text.strip_prefix("force ") {
        wrong.extend([None, Some(format!("append {record}"))]);
    } else if text.starts_with("send ") || text.starts_with("arm ") {
        wrong.push(None);
    }

    for (right, mistaken) in CONFUSIONS {
        if line.block.is_none() && text.contains(right) {
            wrong.push(Some(text.replace(right, mistaken)));
        }
    }
    wrong
}

/// Visits some blocks of a role, always in the same order.
type Blocks = fn(&mut Block, &mut dyn FnMut(&mut Block));

/// Returns a program for each replacement of each line in the visited blocks.
fn planted(
    template: &Outline,
    blocks: Blocks,
    replacements: fn(&Line, &[State]) -> Vec<Option<String>>,
) -> Vec<Bug> {
    let mut bugs = Vec::new();
    for (number, role) in template.clone().roles().enumerate() {
        let declared = states(role);
        let mut visited: Vec<Block> = Vec::new();
        blocks(role, &mut |block| visited.push(block.clone()));

        for (wanted, original) in visited.iter().enumerate() {
            for (place, line) in original.iter().enumerate() {
                for replacement in replacements(line, &declared) {
                    let mut program = template.clone();
                    let mut seen = 0;
                    blocks(program.roles().nth(number).expect("the role exists"), &mut |block| {
                        match &replacement {
                            _ if seen != wanted => {}
                            Some(text) => block[place].text.clone_from(text),
                            None => drop(block.remove(place)),
                        }
                        seen += 1;
                    });

                    let new = replacement.as_deref().unwrap_or("nothing");
                    bugs.push(Bug { description: format!("`{}` -> `{new}`", line.text), program });
                }
            }
        }
    }
    bugs
}
