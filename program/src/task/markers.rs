//! Generates starters and model answers from a marked source. `web/site/WRITING.md` describes the
//! markers.
//!
//! `xtask` includes this file to lint its output without compiling the core, so it may use only
//! `std`.

use std::collections::BTreeSet;

/// A set of versions, by their positions in the header of a source.
type Versions = BTreeSet<usize>;

/// Returns the name and text of each file that is generated from `source`. `file` is the name of
/// the source, whose extension selects the comment syntax.
///
/// # Errors
/// If a marker is invalid. The message starts with the file name and line number.
pub(crate) fn expand(file: &str, source: &str) -> Result<Vec<(String, String)>, String> {
    let (extension, marker) = match file.rsplit_once('.') {
        Some((_, "py")) => ("py", "#:"),
        Some((_, extension @ ("mjs" | "rs"))) => (extension, "//:"),
        _ => return Err(format!("{file}: a marked source must be a `.py`, `.mjs` or `.rs` file")),
    };

    let mut parser = Parser { marker, ..Parser::default() };
    let mut lines = source.lines().zip(1..).peekable();
    while let Some((line, number)) = lines.next() {
        let next = lines.peek().map_or("", |(next, _)| next);
        parser.read(line, next).map_err(|why| format!("{file}:{number}: {why}"))?;
    }

    let generate = |(version, stem)| {
        let lines = parser.lines.iter().filter(|(_, versions)| versions.contains(&version));
        (format!("{stem}.{extension}"), lines.flat_map(|(text, _)| [text, "\n"]).collect())
    };
    Ok(parser.stems.iter().enumerate().map(generate).collect())
}

#[derive(Default)]
struct Parser<'a> {
    /// The characters that start a marker.
    marker: &'a str,
    /// The names of the versions. The last version is the source itself, without its markers.
    names: Vec<&'a str>,
    /// The file name of each version, without its extension.
    stems: Vec<&'a str>,
    /// The indentation and versions of each open block, innermost last.
    blocks: Vec<(usize, Versions)>,
    /// Each line of output, with the versions that contain it.
    lines: Vec<(String, Versions)>,
}

impl<'a> Parser<'a> {
    fn read(&mut self, line: &'a str, next: &str) -> Result<(), String> {
        self.blocks.retain(|(indent, _)| continues_block(line, *indent));
        let Some((code, marker)) = line.split_once(self.marker) else {
            return self.push_code(line, self.enclosing());
        };

        if !code.trim().is_empty() {
            return self.push_code(code.trim_end(), self.select(marker)?);
        }
        if let Some(declaration) = marker.trim_start().strip_prefix("version ") {
            return self.declare(declaration);
        }
        match marker.split_once('|') {
            Some((condition, text)) => self.push_alternative(code, text, self.select(condition)?),
            None => self.open_block(code.len(), self.select(marker)?, next),
        }
    }

    fn declare(&mut self, declaration: &'a str) -> Result<(), String> {
        let [name, "=", stem] = declaration.split_whitespace().collect::<Vec<_>>()[..] else {
            return Err("expected `version NAME = FILE`, as in `version answer-5 = store`".into());
        };
        if !self.lines.is_empty() || !self.blocks.is_empty() {
            return Err("versions must be declared at the top of the file".into());
        }
        if self.names.contains(&name) || self.stems.contains(&stem) {
            return Err(format!("`{name}` or `{stem}` is already declared; choose another name"));
        }

        self.names.push(name);
        self.stems.push(stem);
        Ok(())
    }

    fn push_code(&mut self, code: &str, versions: Versions) -> Result<(), String> {
        let Some(last) = self.names.last() else {
            return Err(format!("the file must start with `{} version NAME = FILE`", self.marker));
        };

        // A mistyped marker is an ordinary comment, which would expose the answer in a starter.
        if let Some(name) = self.names.iter().find(|name| code.contains(**name)) {
            return Err(format!("`{name}` is outside a marker; start one with `{}`", self.marker));
        }
        if !self.includes_last(&versions) {
            return Err(format!(
                "this line is not in the last version, `{last}`; write it as `{} CONDITION | CODE`",
                self.marker
            ));
        }

        self.lines.push((code.into(), versions));
        Ok(())
    }

    fn push_alternative(
        &mut self,
        indent: &str,
        text: &str,
        versions: Versions,
    ) -> Result<(), String> {
        if self.includes_last(&versions) {
            return Err("this line is in the last version; write it as code, without `|`".into());
        }
        let line = format!("{indent}{}", text.strip_prefix(' ').unwrap_or(text));
        self.lines.push((line.trim_end().into(), versions));
        Ok(())
    }

    fn open_block(&mut self, indent: usize, versions: Versions, next: &str) -> Result<(), String> {
        if !continues_block(next, indent) {
            return Err("this marker applies to no line; put it directly above its code".into());
        }

        // The blank lines above a method are omitted with the method.
        for (_, blank) in self.lines.iter_mut().rev().take_while(|(text, _)| text.is_empty()) {
            *blank = &*blank & &versions;
        }
        self.blocks.push((indent, versions));
        Ok(())
    }

    /// Returns the versions of the enclosing block that satisfy every clause of a condition.
    fn select(&self, condition: &str) -> Result<Versions, String> {
        let mut versions = self.enclosing();
        for clause in condition.split(',').map(str::trim) {
            let (keyword, names) = clause.split_once(' ').unwrap_or((clause, ""));
            let positions = names.split_whitespace().map(|name| self.position(name));
            match (keyword, positions.collect::<Result<Vec<_>, _>>()?.as_slice()) {
                ("from", [first]) => versions.retain(|it| it >= first),
                ("before", [end]) => versions.retain(|it| it < end),
                ("in", listed @ [_, ..]) => versions.retain(|it| listed.contains(it)),
                ("not", listed @ [_, ..]) => versions.retain(|it| !listed.contains(it)),
                _ => {
                    return Err(format!(
                        "expected `from VERSION`, `before VERSION`, `in VERSIONS` or `not VERSIONS`, found `{clause}`"
                    ));
                }
            }
        }

        if versions.is_empty() {
            return Err("no version satisfies this marker and those of its blocks".into());
        }
        Ok(versions)
    }

    fn position(&self, name: &str) -> Result<usize, String> {
        self.names.iter().position(|it| *it == name).ok_or_else(|| {
            format!("unknown version `{name}`; the file declares [{}]", self.names.join(", "))
        })
    }

    fn enclosing(&self) -> Versions {
        let all = || (0..self.names.len()).collect();
        self.blocks.last().map_or_else(all, |(_, versions)| versions.clone())
    }

    fn includes_last(&self, versions: &Versions) -> bool {
        versions.last().is_some_and(|it| it + 1 == self.names.len())
    }
}

/// Returns whether a line can belong to a block whose marker is indented by `indent` bytes.
fn continues_block(line: &str, indent: usize) -> bool {
    line.find(|it: char| !it.is_whitespace()).is_some_and(|start| start >= indent)
}
