//! Writes new values in the style of the values around them.

use std::collections::BTreeMap;

use super::{
    Node, Scalar, Value,
    layout::{Form, Layout, indentation, starts_line},
};

/// The notation of the collection that a new item goes into.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Context {
    Block,
    /// Brackets, with each item on its own line.
    Flow,
    /// Brackets, with several items on a line.
    Inline,
}

/// Whether a collection is a list, whether it is an item of one, and its number of levels up to
/// [`MAX_HEIGHT`].
type Shape = (bool, bool, usize);

const MAX_HEIGHT: usize = 3;

/// The formatting conventions of a file.
pub(super) struct Style<'a> {
    text: &'a str,
    pub(super) newline: &'static str,
    /// The space after a colon or a comma.
    pub(super) gap: &'static str,
    is_json: bool,
    /// One level of indentation.
    step: Option<&'a str>,
    /// The indentation of a dash, relative to the key of its list.
    dash_step: Option<&'a str>,
    /// Whether braces on one line have spaces inside.
    is_padded: Option<bool>,
    /// The number of scalars without quotes, with single quotes and with double quotes.
    quotes: [usize; 3],
    /// For each shape, the number of collections on one line minus the number of the others.
    inline: BTreeMap<Shape, isize>,
}

impl<'a> Style<'a> {
    pub(super) fn of(text: &'a str, root: &Layout) -> Self {
        let first = root.items.first();
        let is_json = root.is_json(text);
        let is_dense = is_json && first.is_some_and(|it| text[..it.value.start].ends_with(':'));
        let mut style = Self {
            text,
            newline: if text.contains("\r\n") { "\r\n" } else { "\n" },
            gap: if is_dense { "" } else { " " },
            is_json,
            step: None,
            dash_step: None,
            is_padded: None,
            quotes: [0; 3],
            inline: BTreeMap::new(),
        };
        style.learn(root, false);
        style
    }

    /// Records the formatting conventions of a value, and returns its height.
    fn learn(&mut self, layout: &Layout, is_item: bool) -> usize {
        let (text, own) = (self.text, &self.text[layout.start..layout.end]);
        let (Form::Block { is_list } | Form::Flow { is_list }) = layout.form else {
            self.quotes
                [usize::from(own.starts_with('\'')) + 2 * usize::from(own.starts_with('"'))] += 1;
            return 0;
        };

        let mut height = 1;
        for item in &layout.items {
            if !is_list
                && let Some(child) = item.value.items.first()
                && starts_line(text, child.start)
                && starts_line(text, item.start)
            {
                let step =
                    indentation(text, child.start).strip_prefix(indentation(text, item.start));
                if item.value.form == (Form::Block { is_list: true }) {
                    self.dash_step = self.dash_step.or(step);
                } else {
                    self.step = self.step.or(step);
                }
            }
            height = height.max(1 + self.learn(&item.value, is_list)).min(MAX_HEIGHT);
        }

        if !layout.items.is_empty() {
            let is_inline = matches!(layout.form, Form::Flow { .. }) && !own.contains('\n');
            *self.inline.entry((is_list, is_item, height)).or_default() +=
                if is_inline { 1 } else { -1 };
            if is_inline && !is_list {
                self.is_padded.get_or_insert_with(|| own.starts_with("{ "));
            }
        }
        height
    }

    /// Returns an entry or an item whose first line follows `indent`.
    pub(super) fn item(
        &self,
        key: Option<&str>,
        node: &Node,
        indent: &str,
        context: Context,
    ) -> String {
        let is_expanded = context != Context::Inline && self.is_expanded(node, key.is_none());
        let key = key.map(|it| self.string(it, context, false));
        match (key, context) {
            (Some(key), Context::Block) if is_expanded => {
                let step = self.step.unwrap_or("  ");
                let step = node.as_sequence().and(self.dash_step).unwrap_or(step);
                let (indent, newline) = (format!("{indent}{step}"), self.newline);
                let tag = node.tag.as_ref().map_or_default(|it| format!(" !{it}"));
                format!("{key}:{tag}{newline}{indent}{}", self.lines(node, &indent, context))
            }
            (None, Context::Block) if is_expanded && node.tag.is_none() => {
                format!("- {}", self.lines(node, &format!("{indent}  "), context))
            }
            (None, Context::Block) => format!("- {}", self.value(node, None, context)),
            (key, _) => {
                let key = key.map_or_default(|it| format!("{it}:{}", self.gap));
                key + &self.value(node, is_expanded.then_some(indent), context)
            }
        }
    }

    /// Returns a scalar, or a collection in brackets. With an indentation, each of its items has
    /// its own line.
    pub(super) fn value(&self, node: &Node, indent: Option<&str>, context: Context) -> String {
        let tag = node.tag.as_ref().map_or_default(|it| format!("!{it} "));
        let (open, close) = match &node.value {
            Value::Scalar(_) if node.is_null() => return "null".into(),
            Value::Scalar(scalar) => return tag + &self.scalar(scalar, context),
            Value::Sequence(_) => ('[', ']'),
            Value::Mapping(_) => ('{', '}'),
        };

        if let Some(indent) = indent {
            let (inner, newline) = (format!("{indent}{}", self.step.unwrap_or("  ")), self.newline);
            let lines = self.lines(node, &inner, Context::Flow);
            return format!("{tag}{open}{newline}{inner}{lines}{newline}{indent}{close}");
        }

        let items = children(node).map(|(key, it)| self.item(key, it, "", Context::Inline));
        let items = items.collect::<Vec<_>>().join(&format!(",{}", self.gap));
        let is_padded = open == '{' && !items.is_empty() && self.is_padded.unwrap_or(!self.is_json);
        let padding = if is_padded { " " } else { "" };
        format!("{tag}{open}{padding}{items}{padding}{close}")
    }

    fn lines(&self, node: &Node, indent: &str, context: Context) -> String {
        let comma = if context == Context::Block { "" } else { "," };
        let items = children(node).map(|(key, it)| self.item(key, it, indent, context));
        items.collect::<Vec<_>>().join(&format!("{comma}{}{indent}", self.newline))
    }

    /// Returns whether a value gets several lines, as most values of its shape have.
    pub(super) fn is_expanded(&self, node: &Node, is_item: bool) -> bool {
        let shape = (node.as_sequence().is_some(), is_item, height(node));
        let votes = self.inline.get(&shape);
        children(node).next().is_some() && votes.map_or(!shape.0 || shape.2 > 1, |it| *it <= 0)
    }

    fn scalar(&self, scalar: &Scalar, context: Context) -> String {
        let text = &scalar.text;
        // A copy of a value keeps its type, and a placeholder without quotes may stand for any
        // type.
        let is_bare = if self.is_json {
            text.starts_with("${") && self.text.contains(&format!(":{}{text}", self.gap))
        } else {
            scalar.is_plain && context == Context::Block && !text.contains('\n')
        };
        if is_bare || scalar.is_literal() { text.clone() } else { self.string(text, context, true) }
    }

    fn string(&self, text: &str, context: Context, is_value: bool) -> String {
        let [plain, single, double] = self.quotes;
        let is_safe = |it: char| {
            it.is_alphanumeric() || "_.$- ".contains(it) || (it == ':' && context == Context::Block)
        };
        let reserved = ["true", "false", "null", "yes", "no", "on", "off", "y", "n"];
        let is_duration = text.ends_with('s') && text.trim_end_matches('s').parse::<u32>().is_ok();
        let is_word = (is_duration || text.starts_with(|it: char| it.is_alphabetic() || it == '$'))
            && text.chars().all(is_safe)
            && !text.ends_with([' ', ':'])
            && !text.contains(": ")
            && !reserved.contains(&&*text.to_lowercase());

        if is_word && !self.is_json && (!is_value || plain >= single + double) {
            text.into()
        } else {
            quote(text, if single > double && !self.is_json { '\'' } else { '"' })
        }
    }
}

/// Returns a string in quotes, which are single ones only if `preferred` says so and they need no
/// escapes.
pub(super) fn quote(text: &str, preferred: char) -> String {
    if preferred == '\'' && !text.contains(|it: char| it == '\'' || it.is_control()) {
        format!("'{text}'")
    } else {
        serde_json::Value::from(text).to_string()
    }
}

/// Returns the entries of a mapping with their keys, or the items of a list.
pub(super) fn children(node: &Node) -> impl Iterator<Item = (Option<&str>, &Node)> {
    let entries = node.entries().iter().map(|it| (Some(&*it.key), &it.value));
    entries.chain(node.as_sequence().unwrap_or_default().iter().map(|it| (None, it)))
}

fn height(node: &Node) -> usize {
    if matches!(node.value, Value::Scalar(_)) {
        return 0;
    }
    (1 + children(node).map(|(_, it)| height(it)).max().unwrap_or(0)).min(MAX_HEIGHT)
}
