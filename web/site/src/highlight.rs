//! Highlights the code blocks of a rendered page.

use coordinator_lab::{self as lab, Class, Span};
use hl_lite::{Kind, Lang};

use crate::body::escaped;

const OPEN: &str = r#"<code class="language-"#;
const CLOSE: &str = "</code>";

/// Highlights every code block whose language is known. Matching on tags is safe because authors
/// cannot write HTML and all text is escaped.
pub(crate) fn page(html: &str) -> String {
    let mut parts = html.split(OPEN);
    let mut page = parts.next().unwrap_or_default().to_owned();
    for part in parts {
        page += OPEN;
        page += &block(part).unwrap_or_else(|| part.to_owned());
    }
    page
}

/// Highlights the block at the start of `html`, which begins with the name of its language.
fn block(html: &str) -> Option<String> {
    let (language, rest) = html.split_once("\">")?;
    let (code, rest) = rest.split_once(CLOSE)?;
    let code = unescaped(code);
    let code = match language {
        "lab" => classified(&code, lab::classes(&code)),
        "design" => classified(&code, coordinator_design::classes(&code)),
        "sql" => sql(&code),
        "console" => console(&code),
        "diff" => diff(&code),
        _ => other_code(&code, Lang::from_slug(language)?),
    };

    Some(format!("{language}\">{code}{CLOSE}{rest}"))
}

/// Highlights some Python, which may be one line of a program.
pub(crate) fn python(code: &str) -> String {
    other_code(code, Lang::Python)
}

fn other_code(code: &str, language: Lang) -> String {
    let token = |token: &hl_lite::Span<'_>| {
        let class = match token.kind {
            Kind::Keyword | Kind::Tag => Some("keyword"),
            Kind::Comment => Some("comment"),
            Kind::String | Kind::Number | Kind::Constant => Some("literal"),
            Kind::Function | Kind::Type | Kind::Property => Some("name"),
            _ => None,
        };
        span(class, token.text)
    };
    hl_lite::highlight(language, code).iter().map(token).collect()
}

/// Highlights SQL, which the library lacks. The lessons write keywords in capitals, so no list of
/// them is needed.
pub(crate) fn sql(mut code: &str) -> String {
    let is_word = |char: char| char.is_alphanumeric() || char == '_';
    let mut html = String::new();
    while let Some(first) = code.chars().next() {
        let (class, end) = if code.starts_with("--") {
            (Some("comment"), code.find('\n'))
        } else if let Some(rest) = code.strip_prefix('\'') {
            (Some("literal"), rest.find('\'').map(|length| length + 2))
        } else if is_word(first) {
            let end = code.find(|char| !is_word(char));
            let class = match first {
                'A'..='Z' => Some("keyword"),
                '0'..='9' => Some("literal"),
                _ => None,
            };
            (class, end)
        } else {
            (None, Some(first.len_utf8()))
        };

        let (token, rest) = code.split_at(end.unwrap_or(code.len()));
        html += &span(class, token);
        code = rest;
    }
    html
}

/// Highlights the commands of a terminal session, which follow `$ `, and leaves their output plain.
fn console(code: &str) -> String {
    let mut html = String::new();
    let mut lines = code.split_inclusive('\n');
    while let Some(line) = lines.next() {
        let Some(command) = line.strip_prefix("$ ") else {
            html += &escaped(line);
            continue;
        };

        let mut command = command.to_owned();
        while command.ends_with("\\\n")
            && let Some(next) = lines.next()
        {
            command += next;
        }

        let (prompt, command) = (span(Some("prompt"), "$ "), other_code(&command, Lang::Bash));
        html.extend([&prompt, r#"<span class="code-command">"#, &command, "</span>"]);
    }
    html
}

fn diff(code: &str) -> String {
    let line = |line: &str| {
        let is_header = ["+++ ", "--- ", "@@"].iter().any(|start| line.starts_with(start));
        let class = match line.chars().next() {
            _ if is_header => Some("comment"),
            Some('+') => Some("added"),
            Some('-') => Some("removed"),
            _ => None,
        };
        span(class, line)
    };
    code.split_inclusive('\n').map(line).collect()
}

/// Highlights the tokens of a language's own lexer, as the Lab's editor does.
fn classified(code: &str, tokens: Vec<(Span, Class)>) -> String {
    let (mut html, mut end) = (String::new(), 0);
    for (token, class) in tokens {
        let class = match class {
            Class::Keyword => "keyword",
            Class::Comment => "comment",
            Class::Literal => "literal",
            Class::Message | Class::State => "name",
            Class::Name | Class::Symbol => continue,
        };

        html += &escaped(&code[end..token.start as usize]);
        end = token.end as usize;
        html += &span(Some(class), &code[token.start as usize..end]);
    }
    html + &escaped(&code[end..])
}

fn span(class: Option<&str>, text: &str) -> String {
    let text = escaped(text);
    match class {
        Some(class) => format!(r#"<span class="code-{class}">{text}</span>"#),
        None => text,
    }
}

/// Reverses [`escaped`].
fn unescaped(html: &str) -> String {
    let entities = [("&lt;", "<"), ("&gt;", ">"), ("&quot;", "\""), ("&#39;", "'"), ("&amp;", "&")];
    entities.into_iter().fold(html.to_owned(), |text, (entity, char)| text.replace(entity, char))
}

#[cfg(test)]
mod tests {
    use coordinator_program::{Language, Task};

    use super::*;

    fn highlighted(language: &str, code: &str) -> String {
        page(&format!("{OPEN}{language}\">{}{CLOSE}", escaped(code)))
    }

    fn text(html: &str) -> String {
        let parts = html.split('<').filter_map(|part| Some(part.split_once('>')?.1));
        unescaped(&parts.collect::<String>())
    }

    #[test]
    fn tokens_get_classes_and_stay_escaped() {
        let html = highlighted("sql", "PREPARE TRANSACTION '<b>'; -- it's &lt;\n");
        for part in [
            r#"<span class="code-keyword">PREPARE</span>"#,
            r#"<span class="code-literal">&#39;&lt;b&gt;&#39;</span>"#,
            r#"<span class="code-comment">-- it&#39;s &amp;lt;</span>"#,
        ] {
            assert!(html.contains(part), "{html}");
        }
        assert!(!highlighted("text", "SELECT 1").contains("<span"));
    }

    #[test]
    fn only_the_commands_of_a_session_and_the_changes_of_a_diff_are_marked() {
        let session = highlighted("console", "$ a \\\n  'b'\nit's # output\n");
        let end =
            "<span class=\"code-literal\">&#39;b&#39;</span>\n</span>it&#39;s # output\n</code>";
        assert!(session.ends_with(end), "{session}");
        let diff = highlighted("diff", "--- a\n-b\n+c\n d\n");
        for part in ["comment\">--- a", "removed\">-b", "added\">+c\n</span> d"] {
            assert!(diff.contains(part), "{diff}");
        }
    }

    #[test]
    fn unfinished_code_is_kept() {
        for language in ["sql", "console", "diff", "python", "json"] {
            for code in ["", "'", "é 'é", "-- é", "$ a \\\n", "\"\\"] {
                assert_eq!(text(&highlighted(language, code)), code, "{language}");
            }
        }
    }

    #[test]
    fn highlighting_does_not_change_the_code() {
        let answers = Task::all().iter().flat_map(|task| {
            [("python", Language::Python), ("javascript", Language::JavaScript)]
                .map(|(name, language)| (name, task.answer(language)))
        });
        let designs = coordinator_design::PATTERNS.iter().map(|it| ("design", it.fix));
        for (language, code) in
            answers.chain(designs).chain(lab::TEMPLATES.iter().map(|it| ("lab", it.source)))
        {
            let html = highlighted(language, code);
            assert!(html.contains("code-keyword"), "{language}");
            assert_eq!(text(&html), code);
        }
    }
}
