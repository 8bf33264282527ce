//! The URIs and regions of results.

use std::{fmt::Write, ops::Range};

use serde_json::{Value, json};

/// A file that results refer to.
pub(super) struct File<'a> {
    pub(super) uri: String,
    /// The lines of the source. Empty if it is unknown.
    lines: Vec<&'a str>,
}

impl<'a> File<'a> {
    pub(super) fn new(path: &str, source: Option<&'a str>) -> Self {
        // The parser counts a carriage return on its own as a line ending too.
        let lines = source.into_iter().flat_map(|it| it.trim_start_matches('\u{FEFF}').lines());
        Self { uri: uri(path), lines: lines.flat_map(|it| it.split('\r')).collect() }
    }

    /// Returns the region of the key `name` on a line. Without that key, the region runs from the
    /// column, or from the indentation if the column is 0, to the end of the line.
    pub(super) fn region(&self, line: u32, column: u32, name: &str) -> Value {
        let line = line.max(1) as usize;
        if self.lines.is_empty() {
            // GitHub requires `endColumn`, although SARIF does not.
            let start = u64::from(column.max(1));
            return json!({ "startLine": line, "startColumn": start, "endLine": line, "endColumn": start + 1 });
        }

        // An error at the end of the file may lie after its last line.
        let line = line.min(self.lines.len());
        let text = self.lines[line - 1].trim_end();
        let Range { start, end } = key(text, name).unwrap_or_else(|| {
            let given = column.checked_sub(1).and_then(|it| text.char_indices().nth(it as usize));
            given.map_or_else(|| text.len() - text.trim_start().len(), |it| it.0)..text.len()
        });
        let column = |offset: usize| text[..offset].encode_utf16().count() + 1;
        json!({ "startLine": line, "startColumn": column(start), "endLine": line, "endColumn": column(end) })
    }
}

/// Returns the bytes of a line at which a name is the key of a mapping. A minified file has every
/// state on one line.
fn key(line: &str, name: &str) -> Option<Range<usize>> {
    let is_key = |range: &Range<usize>| {
        let before = line[..range.start].trim_end_matches(['"', '\'', '\\', ' ', '\t']);
        let after = line[range.end..].trim_start_matches(['"', '\'', '\\', ' ', '\t']);
        (before.is_empty() || before.ends_with(['{', ','])) && after.starts_with(':')
    };
    let name = Some(name).filter(|it| !it.is_empty())?;
    line.match_indices(name).map(|(start, _)| start..start + name.len()).find(is_key)
}

fn uri(path: &str) -> String {
    let path = path.replace('\\', "/");
    let has_drive = matches!(path.as_bytes(), [b'A'..=b'Z' | b'a'..=b'z', b':', b'/', ..]);
    let (mut uri, rest) = match path.strip_prefix('/') {
        Some(rest) => ("file:///".into(), rest),
        None if has_drive => (format!("file:///{}", &path[..2]), &path[2..]),
        None => (String::new(), path.trim_start_matches("./")),
    };

    for byte in rest.bytes() {
        if byte.is_ascii_alphanumeric() || b"-._~/".contains(&byte) {
            uri.push(byte.into());
        } else {
            _ = write!(uri, "%{byte:02X}");
        }
    }
    uri
}
