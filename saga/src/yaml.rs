//! Reads YAML and JSON into a tree whose nodes know their positions.
//!
//! Aliases and merge keys are expanded. Scalars stay text until a reader asks for a type, so a step
//! may be named `no`.

mod builder;
pub(crate) mod comments;
mod json;
mod layout;
mod rewrite;
mod style;
pub(crate) mod tree;

pub(crate) use rewrite::rewrite;

use crate::{
    Error,
    error::{nearest, quoted},
};

/// The maximum size of a file, in bytes. AWS accepts definitions and templates of up to 1 MB.
pub const MAX_BYTES: usize = 2 << 20;
/// The maximum depth to which mappings and lists are nested.
const MAX_DEPTH: usize = 100;
/// The maximum number of values that anchors and aliases copy. Every 64 bytes of text count as one
/// more value.
const MAX_COPIES: usize = 200_000;

/// Checks the size of a file, in bytes.
///
/// # Errors
/// If the file is larger than [`MAX_BYTES`].
pub fn check_size(bytes: usize) -> Result<(), Error> {
    if bytes <= MAX_BYTES {
        return Ok(());
    }
    let limit = MAX_BYTES >> 20;
    let message =
        format!("the file is larger than {limit} MiB: put the workflow in a file of its own");
    Err(Error::new(0, 0, message))
}

/// A value and its position.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Node {
    /// The line, counted from 1.
    pub(crate) line: u32,
    /// The column, counted from 1, or 0 inside an embedded definition.
    pub(crate) column: u32,
    /// A tag without its `!`, such as `Sub`. YAML's own tags are not kept.
    pub(crate) tag: Option<String>,
    pub(crate) value: Value,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Value {
    Scalar(Scalar),
    Sequence(Vec<Node>),
    /// The entries in the order of the file. Their keys are unique, except for `Comment`.
    Mapping(Vec<Entry>),
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Scalar {
    pub(crate) text: String,
    /// Whether the text has no quotes, so that it may be a number, a Boolean or null.
    pub(crate) is_plain: bool,
    /// The offsets in `text` at which the second and later lines of the source begin.
    breaks: Vec<usize>,
}

/// A key, its position and its value.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Entry {
    pub(crate) key: String,
    pub(crate) line: u32,
    pub(crate) column: u32,
    pub(crate) value: Node,
}

/// Parses every document of a file, and leaves out the empty ones.
pub(crate) fn parse(source: &str) -> Result<Vec<Node>, Error> {
    builder::documents(source)
}

/// Parses a file that must have exactly one document.
pub(crate) fn parse_one(source: &str) -> Result<Node, Error> {
    let mut documents = parse(source)?.into_iter();
    match (documents.next(), documents.next()) {
        (Some(only), None) => Ok(only),
        (_, Some(second)) => Err(second.error("expected one document, but a second starts here")),
        (None, None) => Err(Error::new(1, 0, "the text is empty")),
    }
}

/// Parses text that was taken from a file. `line_at` returns the file's line for a byte offset in
/// the text.
pub(crate) fn parse_embedded(text: &str, line_at: &dyn Fn(usize) -> u32) -> Result<Node, Error> {
    let starts = text.match_indices('\n').map(|(offset, _)| offset + 1);
    let starts: Vec<usize> = std::iter::once(0).chain(starts).collect();
    let offsets: Vec<usize> = text.char_indices().map(|(offset, _)| offset).collect();
    let place = |line: u32, column: u32| {
        let start = starts.get(line.saturating_sub(1) as usize).map_or(text.len(), |it| *it);
        let index = offsets.partition_point(|it| *it < start) + column.saturating_sub(1) as usize;
        line_at(offsets.get(index).or_else(|| offsets.last()).map_or(0, |it| *it))
    };

    let mut node = parse_one(text).map_err(|error| Error {
        line: place(error.line, error.column),
        column: 0,
        ..error
    })?;
    node.relocate(&place);
    Ok(node)
}

impl Node {
    /// Returns the value of a key, if this is a mapping that has it.
    pub(crate) fn get(&self, key: &str) -> Option<&Self> {
        self.entry(key).map(|entry| &entry.value)
    }

    pub(crate) fn entry(&self, key: &str) -> Option<&Entry> {
        self.as_mapping()?.iter().find(|entry| entry.key == key)
    }

    pub(crate) fn as_mapping(&self) -> Option<&[Entry]> {
        if let Value::Mapping(entries) = &self.value { Some(entries) } else { None }
    }

    pub(crate) fn as_sequence(&self) -> Option<&[Self]> {
        if let Value::Sequence(items) = &self.value { Some(items) } else { None }
    }

    /// Returns the entries of a mapping. Any other node has none.
    pub(crate) fn entries(&self) -> &[Entry] {
        self.as_mapping().unwrap_or_default()
    }

    /// Returns the values of a mapping, or the items of a list.
    pub(crate) fn children(&self) -> impl Iterator<Item = &Self> {
        self.entries().iter().map(|it| &it.value).chain(self.as_sequence().unwrap_or_default())
    }

    /// Returns the text of any scalar but null, whatever its tag.
    pub(crate) fn as_str(&self) -> Option<&str> {
        match &self.value {
            Value::Scalar(scalar) if !self.is_null() => Some(&scalar.text),
            _ => None,
        }
    }

    /// Returns the value of `true` or `false`, with or without quotes.
    pub(crate) fn as_bool(&self) -> Option<bool> {
        if self.tag.is_some() {
            return None;
        }
        match self.as_str()? {
            "true" | "True" | "TRUE" => Some(true),
            "false" | "False" | "FALSE" => Some(false),
            _ => None,
        }
    }

    /// Returns a whole number, with or without quotes.
    pub(crate) fn as_u64(&self) -> Option<u64> {
        if self.tag.is_some() {
            return None;
        }
        let text = self.as_str()?;
        text.strip_suffix(".0").unwrap_or(text).parse().ok()
    }

    pub(crate) fn is_null(&self) -> bool {
        let Value::Scalar(Scalar { text, is_plain: true, .. }) = &self.value else { return false };
        self.tag.is_none() && matches!(&**text, "" | "~" | "null" | "Null" | "NULL")
    }

    /// Returns the file's line for a byte offset in the text of a scalar.
    pub(crate) fn line_at(&self, offset: usize) -> u32 {
        let Value::Scalar(scalar) = &self.value else { return self.line };
        let breaks = scalar.breaks.partition_point(|start| *start <= offset);
        // The size limit keeps the number of lines far below the fallback.
        self.line.saturating_add(u32::try_from(breaks).unwrap_or(u32::MAX))
    }

    /// Creates a string at the position of this node.
    pub(crate) fn with_text(&self, text: &str) -> Self {
        let scalar = Scalar { text: text.into(), is_plain: false, breaks: Vec::new() };
        Self { line: self.line, column: self.column, tag: None, value: Value::Scalar(scalar) }
    }

    fn relocate(&mut self, place: &dyn Fn(u32, u32) -> u32) {
        (self.line, self.column) = (place(self.line, self.column), 0);
        match &mut self.value {
            Value::Scalar(scalar) => scalar.breaks.clear(),
            Value::Sequence(items) => items.iter_mut().for_each(|item| item.relocate(place)),
            Value::Mapping(entries) => {
                for entry in entries {
                    (entry.line, entry.column) = (place(entry.line, entry.column), 0);
                    entry.value.relocate(place);
                }
            }
        }
    }

    /// Creates an error at this node.
    pub(crate) fn error(&self, message: impl AsRef<str>) -> Error {
        Error::new(self.line, self.column, message)
    }

    /// Creates an error such as ``` `Retry` must be a list, but is `3` ```.
    pub(crate) fn expected(&self, subject: &str, expected: &str) -> Error {
        let found = match (&self.tag, &self.value) {
            (Some(tag), _) => format!("has the tag {}", quoted(&format!("!{tag}"))),
            _ if self.is_null() => "is empty".into(),
            (_, Value::Scalar(scalar)) => format!("is {}", quoted(&scalar.text)),
            (_, Value::Sequence(_)) => "is a list".into(),
            (_, Value::Mapping(_)) => "is a mapping".into(),
        };
        self.error(format!("{subject} must be {expected}, but {found}"))
    }

    /// Returns the entries of a mapping without a tag. `subject` names the node in the error.
    pub(crate) fn mapping(&self, subject: &str) -> Result<&[Entry], Error> {
        match self.as_mapping() {
            Some(entries) if self.tag.is_none() => Ok(entries),
            _ => Err(self.expected(subject, "a mapping of keys to values")),
        }
    }

    /// Returns the items of a list without a tag.
    pub(crate) fn sequence(&self, subject: &str) -> Result<&[Self], Error> {
        match self.as_sequence() {
            Some(items) if self.tag.is_none() => Ok(items),
            _ => Err(self.expected(subject, "a list")),
        }
    }

    /// Returns the items of a list, or else the node as the only item.
    pub(crate) fn one_or_many(&self) -> &[Self] {
        match self.as_sequence() {
            Some(items) if self.tag.is_none() => items,
            _ => std::slice::from_ref(self),
        }
    }

    /// Returns the text of a scalar, whatever its tag.
    pub(crate) fn text(&self, subject: &str) -> Result<&str, Error> {
        self.as_str().ok_or_else(|| self.expected(subject, "text"))
    }

    /// Returns the text of a scalar without a tag.
    pub(crate) fn name(&self, subject: &str) -> Result<&str, Error> {
        let text = self.as_str().filter(|text| self.tag.is_none() && !text.is_empty());
        text.ok_or_else(|| self.expected(subject, "a name"))
    }

    pub(crate) fn boolean(&self, subject: &str) -> Result<bool, Error> {
        self.as_bool().ok_or_else(|| self.expected(subject, "`true` or `false`"))
    }

    /// Returns the value of a key that `subject` must have.
    pub(crate) fn require(&self, key: &str, subject: &str) -> Result<&Self, Error> {
        self.mapping(subject)?;
        self.get(key).ok_or_else(|| self.error(format!("{subject} needs the key `{key}`")))
    }

    /// Checks that this is a mapping with no other keys than the given ones.
    pub(crate) fn check_keys(&self, subject: &str, keys: &[&str]) -> Result<(), Error> {
        let mut entries = self.mapping(subject)?.iter();
        let Some(entry) = entries.find(|it| !keys.contains(&&*it.key)) else { return Ok(()) };
        let hint = match nearest(&entry.key, keys.iter().copied()) {
            Some(key) => format!("did you mean `{key}`?"),
            None => format!("the keys are `{}`", keys.join("`, `")),
        };
        Err(entry.error(format!("unknown key {} in {subject}; {hint}", quoted(&entry.key))))
    }
}

impl Entry {
    /// Creates an error at the key.
    pub(crate) fn error(&self, message: impl AsRef<str>) -> Error {
        Error::new(self.line, self.column, message)
    }
}
