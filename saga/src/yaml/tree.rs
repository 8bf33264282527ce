//! Changes a tree. New nodes and entries have line 0, by which [`rewrite`](super::rewrite)
//! recognises them.

use super::{Entry, Node, Scalar, Value};

const fn node(value: Value) -> Node {
    Node { line: 0, column: 0, tag: None, value }
}

fn entry(key: &str, value: Node) -> Entry {
    Entry { key: key.into(), line: 0, column: 0, value }
}

/// Creates a string.
pub(crate) fn string(text: &str) -> Node {
    node(Value::Scalar(Scalar { text: text.into(), is_plain: false, breaks: Vec::new() }))
}

/// Creates a number, a Boolean or null.
pub(crate) fn literal(text: &str) -> Node {
    node(Value::Scalar(Scalar { text: text.into(), is_plain: true, breaks: Vec::new() }))
}

pub(crate) fn list(items: impl IntoIterator<Item = Node>) -> Node {
    node(Value::Sequence(items.into_iter().collect()))
}

pub(crate) fn map<'a>(entries: impl IntoIterator<Item = (&'a str, Node)>) -> Node {
    node(Value::Mapping(entries.into_iter().map(|(key, value)| entry(key, value)).collect()))
}

impl Scalar {
    /// Returns whether this is a number, a Boolean or null.
    pub(super) fn is_literal(&self) -> bool {
        let is_number = self.text.parse::<serde_json::Number>().is_ok();
        self.is_plain && (is_number || ["true", "false", "null"].contains(&&*self.text))
    }
}

impl Node {
    pub(crate) const fn entries_mut(&mut self) -> Option<&mut Vec<Entry>> {
        if let Value::Mapping(entries) = &mut self.value { Some(entries) } else { None }
    }

    pub(crate) const fn items_mut(&mut self) -> Option<&mut Vec<Self>> {
        if let Value::Sequence(items) = &mut self.value { Some(items) } else { None }
    }

    pub(crate) fn get_mut(&mut self, key: &str) -> Option<&mut Self> {
        self.entries_mut()?.iter_mut().find(|it| it.key == key).map(|it| &mut it.value)
    }

    /// Returns the items of the list under a key, or none if there is no such list.
    pub(crate) fn items(&self, key: &str) -> &[Self] {
        self.get(key).and_then(Self::as_sequence).unwrap_or_default()
    }

    /// Returns the text of the scalar under a key.
    pub(crate) fn str(&self, key: &str) -> Option<&str> {
        self.get(key)?.as_str()
    }

    /// Replaces the value of a key, or adds the key at the end.
    pub(crate) fn set(&mut self, key: &str, value: Self) {
        self.set_before(key, value, &[]);
    }

    /// Replaces the value of a key, or adds the key before the `later` keys that end the mapping.
    /// Null counts as an empty mapping.
    pub(crate) fn set_before(&mut self, key: &str, value: Self, later: &[&str]) {
        if self.is_null() {
            *self = map([]);
        }
        let Some(entries) = self.entries_mut() else { return };
        match entries.iter_mut().find(|it| it.key == key) {
            Some(old) if matches!(old.value.value, Value::Scalar(_)) => old.value = value,
            Some(old) => *old = entry(key, value),
            None => {
                let last = entries.iter().rposition(|it| !later.contains(&&*it.key));
                entries.insert(last.map_or(0, |it| it + 1), entry(key, value));
            }
        }
    }

    /// Returns the value of a key, after setting it to `empty` if it is missing, null or blank.
    pub(crate) fn get_or_set(
        &mut self,
        key: &str,
        empty: Self,
        later: &[&str],
    ) -> Option<&mut Self> {
        if self.get(key).is_none_or(|it| it.is_null() || it.as_str() == Some("")) {
            self.set_before(key, empty, later);
        }
        self.get_mut(key)
    }

    /// Adds a key at an index, or moves it there.
    pub(crate) fn insert(&mut self, index: usize, key: &str, value: Self) {
        self.remove(key);
        if let Some(entries) = self.entries_mut() {
            entries.insert(index.min(entries.len()), entry(key, value));
        }
    }

    pub(crate) fn remove(&mut self, key: &str) -> Option<Self> {
        let entries = self.entries_mut()?;
        let index = entries.iter().position(|it| it.key == key)?;
        Some(entries.remove(index).value)
    }

    /// Returns whether two trees hold the same data in the same order, wherever they are in a file.
    pub(crate) fn is_same(&self, other: &Self) -> bool {
        let is_same_entry = |(one, other): (&Entry, &Entry)| {
            one.key == other.key && one.value.is_same(&other.value)
        };
        self.tag == other.tag
            && match (&self.value, &other.value) {
                _ if self.is_null() || other.is_null() => self.is_null() == other.is_null(),
                (Value::Scalar(one), Value::Scalar(other)) => {
                    one.text == other.text && one.is_literal() == other.is_literal()
                }
                (Value::Sequence(one), Value::Sequence(other)) => {
                    one.len() == other.len() && one.iter().zip(other).all(|(a, b)| a.is_same(b))
                }
                (Value::Mapping(one), Value::Mapping(other)) => {
                    one.len() == other.len() && one.iter().zip(other).all(is_same_entry)
                }
                _ => false,
            }
    }
}
