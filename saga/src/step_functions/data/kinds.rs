//! The JSON types that a definition gives to a value.

use std::ops::BitOr;

use super::value::{Key, Known, Shape, Value};

pub(super) const STRING: u8 = 1;
pub(super) const NUMBER: u8 = 2;
pub(super) const BOOLEAN: u8 = 4;
pub(super) const NULL: u8 = 8;
pub(super) const OBJECT: u8 = 16;
pub(super) const ARRAY: u8 = 32;
pub(super) const FUNCTION: u8 = 64;

/// The types that a value has in some run, as sets of bits. The input and the replies add none, so
/// empty sets mean that nothing is known.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Kinds {
    pub(super) own: u8,
    /// The types of an array's items, or of a function's results.
    pub(super) items: u8,
    /// The types of the fields at any depth.
    pub(super) fields: u8,
}

impl BitOr for Kinds {
    type Output = Self;

    fn bitor(self, other: Self) -> Self {
        Self {
            own: self.own | other.own,
            items: self.items | other.items,
            fields: self.fields | other.fields,
        }
    }
}

impl FromIterator<Self> for Kinds {
    fn from_iter<T: IntoIterator<Item = Self>>(all: T) -> Self {
        all.into_iter().fold(Self::default(), Self::bitor)
    }
}

impl Kinds {
    pub(super) const fn new(own: u8) -> Self {
        Self { own, items: 0, fields: 0 }
    }

    pub(super) fn of(value: &Value) -> Self {
        match value {
            Value::Text(_) | Value::Tree(Shape::Prose, _) => Self::new(STRING),
            Value::Literal(text) => Self::new(match &**text {
                "true" | "false" => BOOLEAN,
                "null" => NULL,
                _ => NUMBER,
            }),
            Value::Tree(Shape::Scalar(kinds) | Shape::Unknown(_, _, Known::Typed(kinds)), _) => {
                *kinds
            }
            Value::Tree(Shape::Array, items) => {
                items.values().map(Self::of).collect::<Self>().inside(ARRAY)
            }
            Value::Tree(Shape::Object | Shape::Unknown(_, _, Known::IsObject), fields) => {
                let fields = fields.iter().filter(|(key, _)| !matches!(key, Key::Test(_)));
                fields.map(|(_, it)| Self::of(it)).collect::<Self>().in_object()
            }
            Value::Either(all) => all.iter().map(Self::of).collect(),
            Value::Tree(Shape::Unknown(..), _) | Value::Absent | Value::Unset => Self::default(),
        }
    }

    /// Returns an array of such values, which JSONata flattens, or a function that returns them.
    pub(super) const fn inside(self, own: u8) -> Self {
        Self { own, items: self.item().own, fields: self.fields }
    }

    pub(super) const fn in_object(self) -> Self {
        Self { own: OBJECT, items: 0, fields: self.own | self.items | self.fields }
    }

    /// Returns an item or a result. JSONata takes any other value for an array of one.
    pub(super) const fn item(self) -> Self {
        Self { own: self.own & !(ARRAY | FUNCTION) | self.items, items: 0, fields: self.fields }
    }

    /// Returns any field of an object, or of the objects in an array.
    pub(super) const fn field(self) -> Self {
        Self { own: self.fields, items: 0, fields: self.fields }
    }
}
