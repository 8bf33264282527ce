//! Builds the tree from the parser's events, within the limits.

use std::collections::{BTreeMap, BTreeSet};

use coordinator_input::{Kind, SeparatorError, unix_line_ends};
use saphyr_parser::{Event, Marker, Parser, ScalarStyle, ScanError, Span, StrInput, Tag};

use super::{Entry, MAX_COPIES, MAX_DEPTH, Node, Scalar, Value, check_size, comments, json};
use crate::{Error, error::quoted};

/// The number of bytes after which a file is not parsed again with one more line indented.
const MAX_REPARSED: usize = 4 << 20;

struct Builder<'a> {
    parser: Parser<'a, StrInput<'a>>,
    lines: Vec<&'a str>,
    language: &'static str,
    anchors: BTreeMap<usize, Node>,
    copies: usize,
}

pub(super) fn documents(source: &str) -> Result<Vec<Node>, Error> {
    check_size(source.len())?;
    let source = unix_line_ends(source.trim_start_matches('\u{FEFF}')).into_owned();
    // The parser would take a NUL for the end of the file.
    if let Some(offset) = source.find('\0') {
        let line = number(source[..offset].split('\n').count());
        return Err(Error::new(line, 0, "the file has a NUL character, so it is not YAML or JSON"));
    }
    // YAML 1.1, which many tools follow, ends a line at some of these characters.
    if let Some(error) = SeparatorError::of(&source, Kind::SagaDefinition) {
        return Err(Error::new(error.line, error.column, error.to_string()));
    }

    let json = json::to_yaml(&source);
    let language = if json.is_some() { "JSON" } else { "YAML" };
    build_with_indents(&mut json.unwrap_or(source), language)
}

/// Returns a text with the indentation that the parser needs inside brackets.
pub(super) fn indented(mut text: String) -> String {
    _ = build_with_indents(&mut text, "YAML");
    text
}

fn build_with_indents(text: &mut String, language: &'static str) -> Result<Vec<Node>, Error> {
    let mut parsed = 0;
    loop {
        parsed += text.len().max(MAX_REPARSED / 500);
        match build(text, language) {
            Err(error) if parsed < MAX_REPARSED && indent(text, &error) => {}
            result => return result,
        }
    }
}

/// Indents a line inside brackets if the error is about its indentation, and returns whether it
/// did. The specification forbids such lines, but the parsers of AWS and Python accept them, so
/// they occur in real templates, including some of the samples that AWS publishes.
fn indent(text: &mut String, error: &Error) -> bool {
    let problems = ["", " in flow construct"];
    let problem = error.message.strip_prefix("invalid YAML: invalid indentation");
    let lines = text.split_inclusive('\n').take(error.line.saturating_sub(1) as usize);
    let start = lines.map(str::len).sum();
    let is_closing = text[start..].trim_start_matches(' ').starts_with([']', '}']);
    // Any other line may be the next entry after an unclosed bracket, which is better reported
    // where it is.
    let follows_separator = text[..start].trim_end().ends_with([',', '[', '{']);
    let is_inside =
        problem.is_some_and(|it| problems.contains(&it)) && (is_closing || follows_separator);

    if is_inside {
        text.insert_str(start, "  ");
    }
    is_inside
}

fn build(text: &str, language: &'static str) -> Result<Vec<Node>, Error> {
    let mut builder = Builder {
        parser: Parser::new_from_str(text),
        lines: text.split('\n').collect(),
        anchors: BTreeMap::new(),
        copies: 0,
        language,
    };

    let mut documents = Vec::new();
    loop {
        match builder.next()? {
            (Event::StreamEnd, _) => return Ok(documents),
            (Event::StreamStart | Event::DocumentStart(_) | Event::DocumentEnd, _) => {}
            first => documents.extend(Some(builder.node(first, 0)?).filter(|it| !it.is_null())),
        }
    }
}

fn number(value: usize) -> u32 {
    // The size limit keeps every position far below the fallback.
    u32::try_from(value).unwrap_or(u32::MAX)
}

fn error_at(marker: &Marker, message: impl AsRef<str>) -> Error {
    Error::new(number(marker.line()), number(marker.col() + 1), message)
}

fn too_deep(marker: &Marker) -> Error {
    error_at(marker, format!("the file is nested more than {MAX_DEPTH} levels deep"))
}

impl<'a> Builder<'a> {
    fn next(&mut self) -> Result<(Event<'a>, Span), Error> {
        let event =
            self.parser.next_event().ok_or_else(|| Error::new(0, 0, "the file ends early"))?;
        event.map_err(|error| self.syntax_error(&error))
    }

    fn syntax_error(&self, error: &ScanError) -> Error {
        if error.info().contains("recursion limit") {
            return too_deep(error.marker());
        }

        let line = self.lines.get(error.marker().line().saturating_sub(1)).unwrap_or(&"");
        let hint = if line.trim_start_matches(' ').starts_with('\t') {
            "; indent with spaces, not tabs"
        } else if line.starts_with("```") {
            "; remove the Markdown fence around the definition"
        } else if self
            .lines
            .iter()
            .take(error.marker().line())
            .any(|it| it.contains(['\u{A0}', '\u{3000}']))
        {
            "; replace the non-breaking or wide spaces in or above this line with ordinary ones"
        } else if line.contains(['“', '”']) {
            "; replace the curly quotes in this line with straight ones"
        } else {
            ""
        };
        error_at(error.marker(), format!("invalid {}: {}{hint}", self.language, error.info()))
    }

    fn node(&mut self, (event, span): (Event<'a>, Span), depth: usize) -> Result<Node, Error> {
        if depth > MAX_DEPTH {
            return Err(too_deep(&span.start));
        }

        let (value, anchor, tag) = match event {
            Event::Alias(anchor) => return self.alias(anchor, &span.start, depth),
            Event::Scalar(text, style, anchor, tag) => {
                let is_string = tag.as_ref().is_some_and(|it| it.suffix == "str");
                let is_plain = style == ScalarStyle::Plain && !is_string;
                let breaks = self.breaks(&text, style, span);
                (Value::Scalar(Scalar { text: text.into(), is_plain, breaks }), anchor, tag)
            }
            Event::SequenceStart(anchor, tag) => (self.sequence(depth + 1)?, anchor, tag),
            Event::MappingStart(anchor, tag) => (self.mapping(depth + 1)?, anchor, tag),
            _ => return Err(error_at(&span.start, "expected a value")),
        };

        let tag = tag.as_deref().filter(|it| !Tag::is_yaml_core_schema(it));
        let node = Node {
            line: number(span.start.line()),
            column: number(span.start.col() + 1),
            tag: tag.map(|it| it.suffix.clone()),
            value,
        };

        if anchor != 0 {
            count_copy(&mut self.copies, &node, &span.start, depth)?;
            self.anchors.insert(anchor, node.clone());
        }
        Ok(node)
    }

    fn alias(&mut self, anchor: usize, marker: &Marker, depth: usize) -> Result<Node, Error> {
        let node = self.anchors.get(&anchor);
        let node =
            node.ok_or_else(|| error_at(marker, "an alias cannot be inside its own anchor"))?;
        count_copy(&mut self.copies, node, marker, depth)?;
        Ok(node.clone())
    }

    fn sequence(&mut self, depth: usize) -> Result<Value, Error> {
        let mut items = Vec::new();
        loop {
            match self.next()? {
                (Event::SequenceEnd, _) => return Ok(Value::Sequence(items)),
                first => items.push(self.node(first, depth)?),
            }
        }
    }

    fn mapping(&mut self, depth: usize) -> Result<Value, Error> {
        let (mut entries, mut lines) = (Vec::new(), BTreeMap::new());
        let mut repeated_comment = None;
        loop {
            let key = match self.next()? {
                (Event::MappingEnd, _) => break,
                first => self.node(first, depth)?,
            };
            let Value::Scalar(Scalar { text, is_plain, .. }) = &key.value else {
                return Err(key.error("a key must be text; put a `{{…}}` placeholder in quotes"));
            };

            if let Some(first) = lines.insert(text.clone(), key.line) {
                let key_text = quoted(text);
                let message = format!("duplicate key {key_text}: it is already on line {first}");
                if text != comments::KEY {
                    return Err(key.error(message));
                }
                repeated_comment.get_or_insert_with(|| key.error(message));
            }

            let first = self.next()?;
            let mut value = self.node(first, depth)?;
            if value.is_null() {
                // The parser places a missing value at the next token, which may be lines later.
                (value.line, value.column) = (key.line, key.column);
            }
            let entry = Entry { key: text.clone(), line: key.line, column: key.column, value };
            entries.push((*is_plain && text == "<<", entry));
        }

        let is_remark =
            |entry: &Entry| entry.key != comments::KEY || entry.value.as_str().is_some();
        if let Some(error) = repeated_comment
            && !(comments::OWNERS.iter().any(|key| lines.contains_key(*key))
                && entries.iter().all(|(_, entry)| is_remark(entry)))
        {
            return Err(error);
        }
        merge(entries, lines.into_keys().collect()).map(Value::Mapping)
    }

    /// Finds where each later line of the source begins in a scalar, by matching their visible
    /// characters.
    fn breaks(&self, text: &str, style: ScalarStyle, span: Span) -> Vec<usize> {
        let (first, last) =
            (span.start.line().saturating_sub(1), span.end.line().saturating_sub(1));
        let mut visible = text.char_indices().filter(|(_, it)| !it.is_whitespace()).peekable();
        let mut breaks = Vec::new();

        for (index, line) in self.lines.get(first..last).unwrap_or_default().iter().enumerate() {
            let skipped = match (index, style) {
                (1.., _) => 0,
                (0, ScalarStyle::Plain) => span.start.col(),
                (0, ScalarStyle::Literal | ScalarStyle::Folded) => usize::MAX,
                (0, _) => span.start.col() + 1,
            };
            let mut source = line.chars().skip(skipped);
            while let Some(character) = source.next() {
                if character == '\\' && style == ScalarStyle::DoubleQuoted {
                    let is_visible = source.next().is_some_and(|it| !"nrt ".contains(it));
                    visible.next_if(|_| is_visible);
                } else {
                    visible.next_if(|(_, next)| *next == character);
                }
            }
            breaks.push(visible.peek().map_or(text.len(), |(offset, _)| *offset));
        }
        breaks
    }
}

/// Replaces a merge key with the entries of its mappings. A mapping's own keys win, and then the
/// earlier mappings.
fn merge(entries: Vec<(bool, Entry)>, mut keys: BTreeSet<String>) -> Result<Vec<Entry>, Error> {
    let mut result = Vec::with_capacity(entries.len());
    for (is_merge, entry) in entries {
        if !is_merge {
            result.push(entry);
            continue;
        }
        for source in entry.value.one_or_many() {
            let inherited = source.mapping("the value of `<<`")?.iter();
            result.extend(inherited.filter(|it| keys.insert(it.key.clone())).cloned());
        }
    }
    Ok(result)
}

/// Adds the size of a node to the number of copies, and checks the limits for a copy at this depth.
fn count_copy(copies: &mut usize, node: &Node, marker: &Marker, depth: usize) -> Result<(), Error> {
    *copies += 1 + node.tag.as_ref().map_or(0, String::len) / 64;
    match &node.value {
        _ if depth > MAX_DEPTH => return Err(too_deep(marker)),
        Value::Scalar(scalar) => *copies += scalar.text.len() / 64 + scalar.breaks.len() / 8,
        Value::Sequence(items) => {
            items.iter().try_for_each(|item| count_copy(copies, item, marker, depth + 1))?;
        }
        Value::Mapping(entries) => {
            for entry in entries {
                *copies += entry.key.len() / 64;
                count_copy(copies, &entry.value, marker, depth + 1)?;
            }
        }
    }

    if *copies > MAX_COPIES {
        return Err(error_at(
            marker,
            format!("the aliases expand to more than {MAX_COPIES} values"),
        ));
    }
    Ok(())
}
