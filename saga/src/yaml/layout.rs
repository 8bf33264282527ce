//! Finds the bytes that each value occupies in a text.

use std::{collections::BTreeSet, vec::IntoIter};

use saphyr_parser::{Event, Marker, Parser, ScalarStyle, Span};

use super::{builder, json};

/// The place and the notation of a value, without its tag and its anchor.
pub(super) struct Layout {
    pub(super) start: usize,
    pub(super) end: usize,
    pub(super) form: Form,
    /// Whether this is an alias or the target of one, so that a change would also apply elsewhere.
    pub(super) is_shared: bool,
    /// The entries of a mapping or the items of a list.
    pub(super) items: Vec<Item>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Form {
    /// The null after a key without a value.
    Missing,
    Scalar,
    /// A scalar that starts with `|` or `>`.
    BlockScalar,
    Block {
        is_list: bool,
    },
    Flow {
        is_list: bool,
    },
}

pub(super) struct Item {
    /// The key, or `None` in a list.
    pub(super) key: Option<String>,
    /// The offset of the key, of the dash, or else of the value.
    pub(super) start: usize,
    pub(super) value: Layout,
}

impl Layout {
    /// Returns whether this is a mapping in the notation of JSON.
    pub(super) fn is_json(&self, text: &str) -> bool {
        matches!(self.form, Form::Flow { .. })
            && self.items.first().is_some_and(|it| text[it.start..].starts_with('"'))
    }

    pub(super) fn position(&self, key: &str) -> Option<usize> {
        self.positions(key).next()
    }

    /// Returns the index of each entry with a key. Only `Comment` can have several.
    pub(super) fn positions(&self, key: &str) -> impl Iterator<Item = usize> {
        (0..self.items.len()).filter(move |index| self.items[*index].key.as_deref() == Some(key))
    }
}

pub(super) fn line_start(text: &str, offset: usize) -> usize {
    text[..offset].rfind('\n').map_or(0, |it| it + 1)
}

/// Returns the offset of the line ending after an offset, or the length of the text.
pub(super) fn line_end(text: &str, offset: usize) -> usize {
    text[offset..].find(['\r', '\n']).map_or(text.len(), |it| offset + it)
}

/// Returns the white space at the start of the line that contains an offset.
pub(super) fn indentation(text: &str, offset: usize) -> &str {
    let line = &text[line_start(text, offset)..];
    &line[..line.len() - line.trim_start_matches([' ', '\t']).len()]
}

/// Returns whether only white space precedes an offset on its line.
pub(super) fn starts_line(text: &str, offset: usize) -> bool {
    let before = text[..offset].trim_end_matches([' ', '\t']);
    before.is_empty() || before.ends_with('\n')
}

/// Returns the first offset from `start` that is neither white space nor in a comment.
pub(super) fn next_token(text: &str, start: usize) -> usize {
    let mut rest = text[start..].trim_start();
    while let Some((_, close)) = [("#", "\n"), ("//", "\n"), ("/*", "*/")]
        .into_iter()
        .find(|(open, _)| rest.starts_with(open))
    {
        rest = rest.split_once(close).map_or("", |(_, after)| after).trim_start();
    }
    text.len() - rest.len()
}

/// Returns the layout of each document that is a mapping. The text must have been parsed without an
/// error.
pub(super) fn documents(text: &str) -> Option<Vec<Layout>> {
    // A carriage return alone ends a line for the parser, but not for the functions above.
    if text.matches('\r').count() != text.matches("\r\n").count() {
        return None;
    }

    let masked = json::mask(text).unwrap_or_else(|| text.into());
    let indented = builder::indented(masked.clone());
    let events: Vec<_> = Parser::new_from_str(&indented).collect::<Result<_, _>>().ok()?;

    let mut first = 0;
    let line = |(old, new): (&str, &str)| {
        let start = first;
        first += old.chars().count() + 1;
        (start, new.len().saturating_sub(old.len()))
    };
    let alias = |(event, _): &(Event<'_>, Span)| {
        if let Event::Alias(anchor) = event { Some(*anchor) } else { None }
    };

    let mut reader = Reader {
        text,
        offsets: text.char_indices().map(|(offset, _)| offset).collect(),
        lines: masked.split('\n').zip(indented.split('\n')).map(line).collect(),
        aliased: events.iter().filter_map(alias).collect(),
        events: events.into_iter(),
    };

    let mut documents = Vec::new();
    while let Some(event) = reader.events.next() {
        if matches!(event.0, Event::MappingStart(..)) {
            documents.push(reader.value(event, 0)?);
        }
    }
    Some(documents)
}

struct Reader<'a> {
    text: &'a str,
    /// The byte offset of each character.
    offsets: Vec<usize>,
    /// For each line, the index of its first character, and the number of spaces added for the
    /// parser.
    lines: Vec<(usize, usize)>,
    aliased: BTreeSet<usize>,
    events: IntoIter<(Event<'a>, Span)>,
}

impl<'a> Reader<'a> {
    fn offset(&self, marker: Marker) -> usize {
        let line = self.lines.get(marker.line().saturating_sub(1));
        let index = line.map(|(first, added)| first + marker.col().saturating_sub(*added));
        index.and_then(|it| self.offsets.get(it)).map_or(self.text.len(), |it| *it)
    }

    /// Reads a value that follows the offset `after`.
    fn value(&mut self, (event, span): (Event<'a>, Span), after: usize) -> Option<Layout> {
        let (mut start, mut end) = (self.offset(span.start), self.offset(span.end));
        let (form, anchor) = match event {
            Event::MappingStart(anchor, _) => return self.collection(start, false, anchor),
            Event::SequenceStart(anchor, _) => return self.collection(start, true, anchor),
            Event::Scalar(value, ScalarStyle::Plain, anchor, _)
                if value.is_empty() || (value == "~" && !self.text[start..].starts_with('~')) =>
            {
                start = after + usize::from(self.text[after..].starts_with(':'));
                end = start;
                (Form::Missing, anchor)
            }
            Event::Alias(anchor) | Event::Scalar(_, ScalarStyle::Plain, anchor, _) => {
                (Form::Scalar, anchor)
            }
            Event::Scalar(_, ScalarStyle::Literal | ScalarStyle::Folded, anchor, _) => {
                start = after;
                end = self.text[..end].trim_end().len();
                (Form::BlockScalar, anchor)
            }
            Event::Scalar(_, _, anchor, _) => {
                end = start + quoted_length(&self.text[start..])?;
                (Form::Scalar, anchor)
            }
            _ => return None,
        };

        let is_shared = self.aliased.contains(&anchor);
        Some(Layout { start, end: end.max(start), form, is_shared, items: Vec::new() })
    }

    fn collection(&mut self, start: usize, is_list: bool, anchor: usize) -> Option<Layout> {
        let is_flow = self.text[start..].starts_with(if is_list { '[' } else { '{' });
        let (mut items, mut end): (Vec<Item>, _) = (Vec::new(), start);
        let closing = loop {
            let event = self.events.next()?;
            let key = match &event.0 {
                Event::MappingEnd | Event::SequenceEnd => break self.offset(event.1.start),
                Event::Scalar(key, ..) if !is_list => Some(key.to_string()),
                _ => None,
            };
            let mut value = self.value(event, end)?;
            let mut first = value.start;
            if !is_list {
                let event = self.events.next()?;
                value = self.value(event, value.end)?;
            } else if !is_flow {
                first = self.dash(first);
            }
            end = value.end;
            items.push(Item { key, start: first, value });
        };

        // The parser ends a collection at its trailing comma, if it has one.
        let has_comma = self.text[closing..].starts_with(',');
        let closing = if has_comma { next_token(self.text, closing + 1) } else { closing };
        // The parser also ends a list without indentation whose first item is in brackets, but not
        // at a bracket.
        let is_flow = is_flow && self.text[closing..].starts_with([']', '}']);
        let (form, end) = if is_flow {
            (Form::Flow { is_list }, closing + 1)
        } else {
            (Form::Block { is_list }, end)
        };

        let start = if is_flow { start } else { items.first()?.start };
        let is_shared = self.aliased.contains(&anchor);
        Some(Layout { start, end: end.max(start), form, is_shared, items })
    }

    /// Returns the offset of the dash that starts the line of an item or an earlier line.
    fn dash(&self, item: usize) -> usize {
        let mut dashes = self.text[..item].rmatch_indices('-').map(|(offset, _)| offset);
        dashes.find(|it| starts_line(self.text, *it)).unwrap_or(item)
    }
}

/// Returns the length of the quoted scalar at the start of a text.
fn quoted_length(text: &str) -> Option<usize> {
    let (bytes, mut index) = (text.as_bytes(), 1);
    let quote = *bytes.first().filter(|it| b"'\"".contains(it))?;
    loop {
        index += match (quote, *bytes.get(index)?) {
            (b'"', b'\\') => 2,
            (b'\'', b'\'') if bytes.get(index + 1) == Some(&quote) => 2,
            (_, byte) if byte == quote => return Some(index + 1),
            _ => 1,
        };
    }
}
