//! The `code-fix` block: the wrong and the right Python for a mistake, with the differing lines
//! marked. `tests/oracles/fixes` runs the code.

use serde::Deserialize;

use crate::{body::escaped, difference, highlight};

/// The fence name.
pub(crate) const NAME: &str = "code-fix";
const MAX_LINES: usize = 15;
/// The longest line that fits beside the other version on a laptop.
const MAX_COLUMNS: usize = 76;

#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct CodeFix {
    wrong: Version,
    right: Version,
    /// The SQL that creates the tables, with every constraint that the fix needs.
    tables: String,
    /// Python that completes the right version, but has no counterpart in the wrong one.
    also: Option<String>,
}

#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
struct Version {
    code: String,
    /// The outcome of the code under the page's fault.
    result: String,
}

/// Returns whether a page's Markdown has this block.
pub(crate) fn is_in(markdown: &str) -> bool {
    markdown.contains(&format!("```{NAME}\n"))
}

impl CodeFix {
    pub(crate) fn html(&self) -> Result<String, String> {
        let lines = [&self.wrong, &self.right].map(|it| it.code.lines().collect::<Vec<_>>());
        if lines.iter().any(|lines| lines.len() > MAX_LINES) {
            return Err(format!("shorten each version to at most {MAX_LINES} lines"));
        }
        if let Some(line) = lines.iter().flatten().find(|line| line.len() > MAX_COLUMNS) {
            return Err(format!("shorten `{}` to at most {MAX_COLUMNS} columns", line.trim()));
        }

        let [removed, added] = difference::marks(&lines[0], &lines[1]);
        let wrong = self.wrong.html("Wrong", "del", &removed);
        let right = self.right.html("Right", "ins", &added);
        let listing = |language: &str, code: &str, highlight: fn(&str) -> String| {
            let lines: String =
                code.split_inclusive('\n').map(|text| line("span", text, highlight)).collect();
            // The first class keeps `highlight::page` from highlighting the code again.
            format!(r#"<pre><code class="lines language-{language}">{lines}</code></pre>"#)
        };
        let also =
            self.also.as_deref().map_or_default(|code| listing("python", code, highlight::python));
        let tables = listing("sql", &self.tables, highlight::sql);

        Ok(format!(
            r#"<figure class="code-fix"><div>{wrong}{right}</div><details class="folded"><summary>Complete code</summary>{also}{tables}</details><figcaption>The code uses Python’s <code>sqlite3</code>, in which <code>with db</code> is one transaction. Give each thread its own connection, and do not turn on autocommit. The SQL needs SQLite 3.35, and is also right in PostgreSQL at read committed. In PostgreSQL’s driver psycopg 3, <code>with db</code> also closes the connection, so write <code>with db.transaction()</code> instead, and <code>%s</code> for <code>?</code>.</figcaption></figure>"#
        ))
    }
}

impl Version {
    /// Renders the code, with each line that `marks` selects in the element `tag`.
    fn html(&self, label: &str, tag: &str, marks: &[bool]) -> String {
        let mut lines = String::new();
        for (text, is_marked) in self.code.split_inclusive('\n').zip(marks) {
            let tag = if *is_marked { tag } else { "span" };
            lines += &line(tag, text, highlight::python);
        }

        let result = escaped(&self.result);
        format!("<div><b>{label}</b><pre><code>{lines}</code></pre><p>{result}</p></div>")
    }
}

/// Renders a line of code with the width of its indentation, from which the style sheet indents the
/// rest of a line that wraps.
fn line(tag: &str, text: &str, highlight: fn(&str) -> String) -> String {
    let indent = text.len() - text.trim_start_matches(' ').len();
    format!(r#"<{tag} style="--indent:{indent}ch">{}</{tag}>"#, highlight(text))
}
