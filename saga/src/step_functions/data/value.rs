//! Partial knowledge of a JSON value.

use std::collections::{BTreeMap, BTreeSet};

use crate::{
    step_functions::syntax::ReplyField,
    yaml::{self, Node},
};

/// The depth below which nothing is known about a value. It keeps the number of values in a loop
/// finite.
const MAX_DEPTH: usize = 6;
/// The number of known fields, at any depth, above which nothing is known about a value.
const MAX_FIELDS: usize = 128;

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Value {
    Absent,
    /// A value that, in at least one run, exists only if a reply has this field.
    Doubtful(ReplyField),
    /// An array, in at least one run. Nothing is known about its content.
    Array,
    Text(String),
    /// A number, a Boolean or null, as JSON.
    Literal(String),
    /// Any value, of which some fields are known.
    Partial {
        fields: BTreeMap<String, Self>,
        /// Whether every other field is absent.
        is_closed: bool,
        /// Whether the value itself is known to exist.
        exists: bool,
    },
}

impl Value {
    pub(super) const UNKNOWN: Self =
        Self::Partial { fields: BTreeMap::new(), is_closed: false, exists: false };
    pub(super) const PRESENT: Self =
        Self::Partial { fields: BTreeMap::new(), is_closed: false, exists: true };

    /// Returns an object with exactly these fields.
    pub(super) fn object(fields: impl IntoIterator<Item = (String, Self)>) -> Self {
        Self::Partial { fields: fields.into_iter().collect(), is_closed: true, exists: true }
    }

    /// Returns the value of an array or a scalar that is neither a placeholder nor an expression.
    pub(super) fn constant(node: &Node) -> Self {
        if node.as_sequence().is_some() {
            return Self::Array;
        }
        let yaml::Value::Scalar(scalar) = &node.value else { return Self::PRESENT };
        let number = scalar.text.parse::<f64>().ok().filter(|it| it.is_finite());
        match (node.as_bool(), number) {
            _ if !scalar.is_plain => Self::Text(scalar.text.clone()),
            _ if node.is_null() => Self::Literal("null".into()),
            (Some(flag), _) => Self::Literal(flag.to_string()),
            (_, Some(number)) => Self::Literal(number.to_string()),
            _ => Self::Text(scalar.text.clone()),
        }
    }

    /// Returns whether the value exists, if that is known.
    pub(super) fn exists(&self) -> Option<bool> {
        match self {
            Self::Absent => Some(false),
            Self::Doubtful(_) | Self::Partial { exists: false, .. } => None,
            _ => Some(true),
        }
    }

    /// Returns whether this has only the fields of a caught error.
    pub(super) fn is_error(&self) -> bool {
        let Self::Partial { fields, is_closed: true, .. } = self else { return false };
        fields.contains_key("Cause") && fields.keys().all(|it| it == "Cause" || it == "Error")
    }

    fn field(&self, name: &str) -> Self {
        match self {
            Self::Partial { fields, .. } if fields.contains_key(name) => fields[name].clone(),
            Self::Array | Self::Partial { is_closed: false, .. } => Self::UNKNOWN,
            Self::Doubtful(_) => self.clone(),
            _ => Self::Absent,
        }
    }

    pub(super) fn get(&self, path: &[String]) -> Self {
        path.split_first().map_or_else(|| self.clone(), |(name, rest)| self.field(name).get(rest))
    }

    /// Returns whether a path selects nothing, whatever the execution's input is. JSONata looks for
    /// a field in the items of an array, but JSONPath does not.
    pub(super) fn lacks(&self, path: &[String], is_jsonata: bool) -> bool {
        let Some((name, rest)) = path.split_first() else { return false };
        match (self, self.field(name)) {
            (Self::Array, _) => !is_jsonata,
            (Self::Partial { is_closed, .. }, Self::Absent) => *is_closed,
            (_, Self::Absent) => true,
            (_, field) => field.lacks(rest, is_jsonata),
        }
    }

    /// Returns this value with another at a path. Setting a field to [`Self::Absent`] creates no
    /// parent for it.
    pub(super) fn with(&self, path: &[String], value: Self) -> Self {
        let Some((name, rest)) = path.split_first() else { return value };
        let (mut fields, is_closed, exists) = match self {
            Self::Partial { fields, is_closed, exists } => (fields.clone(), *is_closed, *exists),
            Self::Absent if value == Self::Absent => return value,
            _ => (BTreeMap::new(), *self == Self::Absent, false),
        };
        let exists = exists || value != Self::Absent;
        fields.insert(name.clone(), self.field(name).with(rest, value));
        Self::Partial { fields, is_closed, exists }
    }

    /// Returns what is known about a value that is either this one or another.
    pub(super) fn join(&self, other: &Self) -> Self {
        if self == other {
            return self.clone();
        }
        if let Some(doubtful) = [self, other].into_iter().find(|it| matches!(it, Self::Doubtful(_)))
        {
            return doubtful.clone();
        }
        if [self, other].contains(&&Self::Array) {
            return if self.exists() == other.exists() { Self::Array } else { Self::UNKNOWN };
        }

        let parts = |value: &Self| match value {
            Self::Partial { fields, is_closed, .. } => {
                (fields.keys().cloned().collect(), *is_closed)
            }
            _ => (BTreeSet::new(), true),
        };
        let ((one, is_closed), (another, is_also_closed)) = (parts(self), parts(other));
        let field = |name: &String| (name.clone(), self.field(name).join(&other.field(name)));
        Self::Partial {
            fields: one.union(&another).map(field).collect(),
            is_closed: is_closed && is_also_closed,
            exists: self.exists() == Some(true) && other.exists() == Some(true),
        }
    }

    /// Forgets the fields that no state reads, so that runs which differ only in those are analysed
    /// together.
    pub(super) fn simplified(self, names: &BTreeSet<String>) -> Self {
        Some(self.restricted(names, 0))
            .filter(|it| it.size() <= MAX_FIELDS)
            .unwrap_or(Self::PRESENT)
    }

    fn size(&self) -> usize {
        let Self::Partial { fields, .. } = self else { return 0 };
        fields.values().map(|it| 1 + it.size()).sum()
    }

    fn restricted(self, names: &BTreeSet<String>, depth: usize) -> Self {
        let Self::Partial { fields, is_closed, exists } = self else { return self };
        if depth >= MAX_DEPTH {
            return if exists { Self::PRESENT } else { Self::UNKNOWN };
        }
        let default = if is_closed { Self::Absent } else { Self::UNKNOWN };
        let read = fields.into_iter().filter(|(name, _)| names.contains(name));
        let fields = read.map(|(name, value)| (name, value.restricted(names, depth + 1)));
        Self::Partial {
            fields: fields.filter(|(_, it)| *it != default).collect(),
            is_closed,
            exists,
        }
    }
}
