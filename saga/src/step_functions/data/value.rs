//! Partial knowledge of a JSON value, with the source of each unknown part.

use std::{collections::BTreeMap, fmt, rc::Rc};

use super::kinds::Kinds;
use crate::yaml::{self, Node};

/// The depth below which nothing is known about a value. It keeps the number of values in a loop
/// finite.
pub(super) const MAX_DEPTH: usize = 16;
/// The maximum number of fields of one value that are followed, at any depth.
pub(super) const MAX_FIELDS: usize = 1_000;
/// The length above which the items of an array are not told apart.
const MAX_ITEMS: usize = 100;

/// One step of a path.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(in super::super) enum Key {
    Name(Rc<str>),
    Index(usize),
    /// A negative index, where 1 is the last item.
    FromEnd(usize),
    /// A wildcard, a slice or a filter. In an array, it holds the items that have no index.
    Any,
    /// The result of a Choice's test on the value, which a later Choice repeats.
    Test(Rc<str>),
}

/// The supplier of a value that the definition does not set.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(in super::super) enum Source {
    Input,
    Context,
    /// The reply of the state with this index.
    Reply(usize),
    /// An unknown reply of an AWS API that has taken the place of the input.
    Replacement(usize),
    /// Data whose supplier an expression hides, by merging unknown objects or by a filter.
    Indirect,
    /// An expression or a placeholder that is not evaluated.
    Expression,
    /// A value that exceeds a limit of the analysis.
    Limit,
    /// A read that has failed, and has been recorded. The route goes on to find later defects.
    Failure,
}

/// The extent to which an unknown value is established.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Known {
    Nothing,
    Exists,
    /// An expression has computed it.
    Typed(Kinds),
    IsObject,
}

/// The kind of a value, which decides the fields that are not listed.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Shape {
    Object,
    Array,
    Scalar(Kinds),
    /// A string that is not JSON.
    Prose,
    /// The value at a path of a source.
    Unknown(Source, Vec<Key>, Known),
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Value {
    Absent,
    /// A field of the input that is only assumed to be absent, or that a test has found absent.
    Unset,
    Text(Rc<str>),
    /// A number, a Boolean or null, as JSON.
    Literal(Rc<str>),
    Tree(Shape, Rc<BTreeMap<Key, Self>>),
    /// One of several values, none of which has alternatives itself.
    Either(Vec<Self>),
}

impl fmt::Display for Key {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Name(name) => write!(f, ".{name}"),
            Self::Index(index) => write!(f, "[{index}]"),
            Self::FromEnd(place) => write!(f, "[-{place}]"),
            Self::Any | Self::Test(_) => f.write_str("[*]"),
        }
    }
}

impl From<&str> for Key {
    fn from(name: &str) -> Self {
        Self::Name(name.into())
    }
}

impl From<Shape> for Value {
    fn from(shape: Shape) -> Self {
        Self::Tree(shape, Rc::default())
    }
}

/// The whole value of a source, which exists.
impl From<Source> for Value {
    fn from(source: Source) -> Self {
        Shape::Unknown(source, Vec::new(), Known::Exists).into()
    }
}

impl Value {
    /// Returns an object with exactly these fields.
    pub(super) fn object<'a>(fields: impl IntoIterator<Item = (&'a str, Self)>) -> Self {
        let fields = fields.into_iter().map(|(name, value)| (name.into(), value));
        Self::Tree(Shape::Object, Rc::new(fields.collect()))
    }

    /// Returns an array with exactly these items.
    pub(super) fn array(items: Vec<Self>) -> Self {
        if items.len() > MAX_ITEMS {
            return Self::list(Self::any_of(items));
        }
        Self::Tree(Shape::Array, Rc::new((0..).map(Key::Index).zip(items).collect()))
    }

    /// Returns an array with any number of items like this one.
    pub(super) fn list(item: Self) -> Self {
        Self::Tree(Shape::Array, Rc::new([(Key::Any, item)].into()))
    }

    /// Returns a value of a source that may not exist.
    pub(super) fn doubtful(source: Source) -> Self {
        Shape::Unknown(source, Vec::new(), Known::Nothing).into()
    }

    /// Returns the result of an expression of which only the type is known.
    pub(super) fn computed(kinds: Kinds) -> Self {
        Shape::Unknown(Source::Expression, Vec::new(), Known::Typed(kinds)).into()
    }

    /// Returns the value of a scalar that is neither a placeholder nor an expression.
    pub(super) fn constant(node: &Node) -> Self {
        let yaml::Value::Scalar(scalar) = &node.value else { return Source::Expression.into() };
        let number = scalar.text.parse::<f64>().ok().filter(|it| it.is_finite());
        match (node.as_bool(), number) {
            _ if !scalar.is_plain => Self::Text(scalar.text.as_str().into()),
            _ if node.is_null() => Self::Literal("null".into()),
            (Some(flag), _) => Self::Literal(flag.to_string().into()),
            (_, Some(number)) => Self::Literal(number.to_string().into()),
            _ => Self::Text(scalar.text.as_str().into()),
        }
    }

    pub(super) fn alternatives(&self) -> &[Self] {
        if let Self::Either(all) = self { all } else { std::slice::from_ref(self) }
    }

    /// Returns whether the value exists, if that is known.
    pub(super) fn exists(&self) -> Option<bool> {
        match self {
            Self::Absent | Self::Unset => Some(false),
            Self::Tree(Shape::Unknown(_, _, Known::Nothing), _) => None,
            Self::Either(all) => {
                all.iter().map(Self::exists).reduce(|a, b| if a == b { a } else { None })?
            }
            _ => Some(true),
        }
    }

    /// Returns what is known about the value after a read or a test has found it.
    pub(super) fn found(&self) -> Self {
        let present = self.alternatives().iter().filter(|it| it.exists() != Some(false));
        Self::any_of(present.map(|value| match value {
            Self::Tree(Shape::Unknown(source, path, Known::Nothing), fields) => {
                let source = match *source {
                    Source::Replacement(task) => Source::Reply(task),
                    other => other,
                };
                Self::Tree(Shape::Unknown(source, path.clone(), Known::Exists), fields.clone())
            }
            _ => value.clone(),
        }))
    }

    /// Returns whether this has only the fields of a caught error.
    pub(super) fn is_error(&self) -> bool {
        let Self::Tree(Shape::Object, fields) = self else { return false };
        let [cause, error] = ["Cause", "Error"].map(Key::from);
        fields.contains_key(&cause) && fields.keys().all(|it| *it == cause || *it == error)
    }

    /// Returns the value at a path. JSONata looks for a name in the items of an array, and takes
    /// any other value for an array of one.
    pub(super) fn get(&self, path: &[Key], is_jsonata: bool) -> Self {
        path.iter().fold(self.clone(), |value, key| value.field(key, is_jsonata))
    }

    fn field(&self, key: &Key, is_jsonata: bool) -> Self {
        match (self, key) {
            (Self::Either(all), _) => Self::any_of(all.iter().map(|it| it.field(key, is_jsonata))),
            (Self::Tree(_, fields), _) if fields.contains_key(key) => fields[key].clone(),
            (Self::Absent | Self::Unset, _) => self.clone(),
            (_, Key::Test(_)) => Self::Absent,
            (Self::Tree(Shape::Unknown(source, path, _), _), _) => match source {
                Source::Expression | Source::Limit | Source::Failure => Self::doubtful(*source),
                _ if path.len() >= MAX_DEPTH => Self::doubtful(Source::Limit),
                _ => {
                    let key = if let Key::Index(_) | Key::FromEnd(_) = key {
                        Key::Any
                    } else {
                        key.clone()
                    };
                    Shape::Unknown(*source, [&path[..], &[key]].concat(), Known::Nothing).into()
                }
            },
            (Self::Tree(Shape::Array, items), Key::Index(_)) => {
                items.get(&Key::Any).cloned().unwrap_or(Self::Absent)
            }
            (Self::Tree(Shape::Array, items), Key::FromEnd(place)) => {
                let item = items
                    .range(Key::Index(0)..Key::FromEnd(0))
                    .nth_back(place - 1)
                    .map(|(_, item)| item);
                items.get(&Key::Any).or(item).cloned().unwrap_or(Self::Absent)
            }
            (Self::Tree(Shape::Array, items), Key::Any) => Self::any_of(items.values().cloned()),
            (Self::Tree(Shape::Array, _), _) if is_jsonata => Self::doubtful(Source::Expression),
            (Self::Tree(Shape::Object, _), Key::Any) => Source::Expression.into(),
            (_, Key::Index(_)) if is_jsonata => self.clone(),
            _ => Self::Absent,
        }
    }

    /// Returns this value with another at a path. An absent value creates no parent.
    pub(super) fn with(&self, path: &[Key], value: &Self) -> Self {
        let Some((key, rest)) = path.split_first() else { return value.clone() };
        let is_absent = value.exists() == Some(false);
        let (mut shape, mut fields) = match self {
            Self::Either(all) => return Self::any_of(all.iter().map(|it| it.with(path, value))),
            Self::Tree(shape, fields) => (shape.clone(), fields.clone()),
            _ if is_absent => return self.clone(),
            _ => (Shape::Object, Rc::default()),
        };

        if let (Shape::Unknown(_, _, known), false) = (&mut shape, is_absent) {
            let shown = if let Key::Name(_) = key { Known::IsObject } else { Known::Exists };
            *known = shown.max(*known);
        }
        Rc::make_mut(&mut fields).insert(key.clone(), self.field(key, false).with(rest, value));
        Self::Tree(shape, fields)
    }

    /// Returns this value with the fields of an object that exist, in place of its own.
    pub(super) fn with_fields(&self, fields: &BTreeMap<Key, Self>) -> Self {
        let present = || fields.iter().filter(|(_, value)| value.exists() != Some(false));
        let Some((key, value)) = present().next() else { return self.clone() };

        // The first field makes each alternative an object.
        let objects = self.with(std::slice::from_ref(key), value);
        Self::any_of(objects.alternatives().iter().cloned().map(|mut object| {
            if let Self::Tree(_, own) = &mut object {
                Rc::make_mut(own).extend(present().map(|(key, it)| (key.clone(), it.clone())));
            }
            object
        }))
    }

    /// Returns a value that is one of several. Without any, no run gets here.
    pub(super) fn any_of(values: impl IntoIterator<Item = Self>) -> Self {
        let mut all: Vec<Self> = Vec::new();
        for value in values {
            for new in value.alternatives() {
                match all.iter_mut().find_map(|old| Some((old.combined(new)?, old))) {
                    Some((both, old)) => *old = both,
                    None => all.push(new.clone()),
                }
            }
        }

        all.sort();
        match &all[..] {
            [] => Source::Failure.into(),
            [only] => only.clone(),
            _ if all.len() > MAX_ITEMS => Self::doubtful(Source::Limit),
            _ => Self::Either(all),
        }
    }

    /// Returns one value that stands for two of the same shape.
    fn combined(&self, other: &Self) -> Option<Self> {
        let is_scalar = |it: &Self| {
            matches!(it, Self::Text(_) | Self::Literal(_) | Self::Tree(Shape::Scalar(_), _))
        };
        match (self, other) {
            _ if self == other => Some(self.clone()),
            _ if is_scalar(self) && is_scalar(other) => {
                Some(Shape::Scalar(Kinds::of(self) | Kinds::of(other)).into())
            }
            (Self::Tree(shape, own), Self::Tree(same, others)) if shape == same => {
                let both = |key: &Key| Self::any_of([self, other].map(|it| it.field(key, false)));
                let keys = own.keys().chain(others.keys().filter(|key| !own.contains_key(key)));
                let fields = keys.map(|key| (key.clone(), both(key)));
                Some(Self::Tree(shape.clone(), Rc::new(fields.collect())))
            }
            _ => None,
        }
    }

    /// Forgets the fields that no later state reads, so that runs which differ only in those are
    /// followed together. Each field that stays takes one unit of `room`.
    pub(super) fn restricted(
        &self,
        is_read: &dyn Fn(&Key) -> bool,
        depth: usize,
        room: &mut usize,
    ) -> Self {
        let (shape, fields) = match self {
            Self::Either(all) => {
                return Self::any_of(all.iter().map(|it| it.restricted(is_read, depth, room)));
            }
            Self::Tree(shape, fields) if !fields.is_empty() => (shape, fields),
            _ => return self.clone(),
        };

        let kept: Vec<_> = fields.iter().filter(|(key, _)| is_read(key)).collect();
        if depth >= MAX_DEPTH || kept.len() > *room {
            return Self::doubtful(Source::Limit);
        }
        *room -= kept.len();

        let kept = kept
            .into_iter()
            .map(|(key, it)| (key.clone(), it.restricted(is_read, depth + 1, room)));
        Self::Tree(shape.clone(), Rc::new(kept.collect()))
    }
}
