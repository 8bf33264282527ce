//! Applies the changes of a tree to its source text. Every other byte is preserved, except trailing
//! commas in JSON.

use std::{collections::BTreeSet, ops::Range};

use coordinator_input::unix_line_ends;

use super::{
    Node, Value, comments,
    layout::{
        self, Form, Item, Layout, indentation, line_end, line_start, next_token, starts_line,
    },
    style::{Context, Style, children, quote},
};

/// Returns the source with the node `old` changed into `new`. `roots` are the documents of the
/// source, and `old` is a mapping in them or the contents of a block scalar in them.
///
/// Returns `None` if a change would reach an anchor or an alias, or if the result does not parse as
/// `new`.
pub(crate) fn rewrite(source: &str, roots: &[Node], old: &Node, new: &Node) -> Option<String> {
    if source.contains('\r') && !source.contains('\n') {
        return Some(rewrite(&unix_line_ends(source), roots, old, new)?.replace('\n', "\r"));
    }

    let text = source.trim_start_matches('\u{FEFF}');
    let layouts = layout::documents(text)?;
    let mut path = Vec::new();
    let (document, layout) =
        roots.iter().zip(&layouts).enumerate().find_map(|(index, (root, layout))| {
            Some((index, find(root, layout, old, &mut path)?))
        })?;

    let edited = if layout.form == Form::BlockScalar {
        // The layout of a block scalar starts before its header, which ends the line.
        let header = layout.start + text[layout.start..].find(['|', '>'])?;
        let start = header + text[header..].find('\n')? + 1;
        let inner = text.get(start..layout.end)?;
        let edited = edit(inner, layout::documents(inner)?.first()?, old, new)?;
        [&text[..start], &edited, &text[layout.end..]].concat()
    } else {
        edit(text, layout, old, new)?
    };

    let reopened = super::parse(&edited).ok()?;
    let child = |node, index: &usize| children(node).nth(*index).map(|(_, it)| it);
    let result = path.iter().rev().try_fold(reopened.get(document)?, child)?;
    let result = match result.as_str() {
        Some(embedded) => super::parse_one(embedded).ok()?,
        None => Node { tag: new.tag.clone(), ..result.clone() },
    };
    result.is_same(new).then(|| [&source[..source.len() - text.len()], &edited].concat())
}

/// Returns the layout of a node or of the block scalar that holds it, and adds the path there in
/// reverse order.
fn find<'a>(
    node: &Node,
    layout: &'a Layout,
    wanted: &Node,
    path: &mut Vec<usize>,
) -> Option<&'a Layout> {
    let holds = |text: &str| (node.line..=node.line_at(text.len())).contains(&wanted.line);
    let is_host =
        layout.form == Form::BlockScalar && wanted.column == 0 && node.as_str().is_some_and(holds);
    if layout.is_shared {
        return None;
    } else if is_host || node.value == wanted.value {
        return Some(layout);
    }
    children(node).enumerate().find_map(|(index, (key, child))| {
        let item = layout.items.get(key.map_or(Some(index), |it| layout.position(it))?)?;
        find(child, &item.value, wanted, path).inspect(|_| path.push(index))
    })
}

fn edit(text: &str, layout: &Layout, old: &Node, new: &Node) -> Option<String> {
    let mut editor = Editor { text, style: Style::of(text, layout), splices: Vec::new() };
    editor.collection(layout, old, new)?;
    // The sort is stable, so insertions at one offset stay in order.
    editor.splices.sort_by_key(|(range, _)| (range.start, range.end));

    let (mut edited, mut copied) = (String::new(), 0);
    for (range, replacement) in editor.splices {
        edited.push_str(text.get(copied..range.start.max(copied))?);
        edited.push_str(&replacement);
        copied = copied.max(range.end);
    }
    edited.push_str(text.get(copied..)?);

    let is_valid_json = |text: &str| serde_json::from_str::<serde::de::IgnoredAny>(text).is_ok();
    match (is_valid_json(text), layout.is_json(text)) {
        (true, _) => is_valid_json(&edited).then_some(edited),
        (false, true) => without_trailing_commas(&edited),
        (false, false) => Some(edited),
    }
}

/// Removes each comma before a closing bracket from the JSON documents of a text. Only YAML allows
/// those.
fn without_trailing_commas(text: &str) -> Option<String> {
    // This enforces the limits on which `layout` relies.
    super::parse(text).ok()?;
    let documents = layout::documents(text)?;

    let mut pending: Vec<&Layout> = documents.iter().filter(|it| it.is_json(text)).collect();
    let mut ends = BTreeSet::new();
    while let Some(layout) = pending.pop() {
        ends.extend(layout.items.last().map(|last| next_token(text, last.value.end)));
        pending.extend(layout.items.iter().map(|item| &item.value));
    }

    let kept =
        text.char_indices().filter(|(offset, letter)| *letter != ',' || !ends.contains(offset));
    Some(kept.map(|(_, letter)| letter).collect())
}

struct Editor<'a> {
    text: &'a str,
    style: Style<'a>,
    splices: Vec<(Range<usize>, String)>,
}

/// An entry or an item of a changed collection.
enum Slot<'a> {
    /// The index in the layout, and the old and the new value.
    Kept(usize, &'a Node, &'a Node),
    New(Option<&'a str>, &'a Node),
}

/// Returns the slots of a changed collection, and the indices in the layout of the entries that it
/// has lost.
fn slots<'a>(layout: &Layout, old: &'a Node, new: &'a Node) -> Option<(Vec<Slot<'a>>, Vec<usize>)> {
    let (mut slots, mut removed) = (Vec::new(), Vec::new());
    let mut items = old.as_sequence().unwrap_or_default().iter().enumerate();
    for item in new.as_sequence().unwrap_or_default() {
        slots.push(match item.line {
            0 => Slot::New(None, item),
            _ => items.next().map(|(index, old)| Slot::Kept(index, old, item))?,
        });
    }
    removed.extend(items.map(|(index, _)| index));

    let mut comments = 0;
    for entry in new.entries() {
        let earlier = if entry.key == comments::KEY { comments } else { 0 };
        comments += usize::from(entry.key == comments::KEY && entry.line != 0);
        match (entry.line, layout.positions(&entry.key).nth(earlier)) {
            (0, _) => slots.push(Slot::New(Some(&entry.key), &entry.value)),
            (_, Some(index)) => {
                let before =
                    old.as_mapping()?.iter().filter(|it| it.key == entry.key).nth(earlier)?;
                slots.push(Slot::Kept(index, &before.value, &entry.value));
            }
            // The entry comes from a merge key.
            (_, None) => old.get(&entry.key)?.is_same(&entry.value).then_some(())?,
        }
    }

    for entry in old.entries() {
        if new.entry(&entry.key).is_none_or(|it| it.line == 0) {
            removed.push(layout.position(&entry.key)?);
        }
    }
    Some((slots, removed))
}

impl Editor<'_> {
    fn insert(&mut self, offset: usize, text: String) {
        self.splices.push((offset..offset, text));
    }

    fn value(&mut self, item: &Item, (old, new): (&Node, &Node), context: Context) -> Option<()> {
        let layout = &item.value;
        if old.is_same(new) {
            return Some(());
        } else if layout.is_shared || layout.form == Form::BlockScalar || old.tag != new.tag {
            return None;
        } else if !layout.items.is_empty() {
            return self.collection(layout, old, new);
        }

        let is_expanded =
            context == Context::Flow && self.style.is_expanded(new, item.key.is_none());
        let indent = is_expanded.then(|| indentation(self.text, item.start));
        let old_quote =
            self.text[layout.start..layout.end].chars().next().filter(|it| "'\"".contains(*it));
        let text = match (&new.value, old_quote) {
            (Value::Scalar(scalar), Some(mark)) if !scalar.is_plain => quote(&scalar.text, mark),
            _ => self.style.value(&Node { tag: None, ..new.clone() }, indent, context),
        };
        let gap = if layout.form == Form::Missing { " " } else { "" };
        self.splices.push((layout.start..layout.end, format!("{gap}{text}")));
        Some(())
    }

    fn collection(&mut self, layout: &Layout, old: &Node, new: &Node) -> Option<()> {
        let (slots, removed) = slots(layout, old, new)?;
        let (first, last) = (layout.items.first()?, layout.items.last()?);
        let context = match layout.form {
            Form::Block { .. } => Context::Block,
            _ if starts_line(self.text, last.start) => Context::Flow,
            _ => Context::Inline,
        };
        let indent = if starts_line(self.text, last.start) {
            indentation(self.text, last.start).into()
        } else if context == Context::Block {
            " ".repeat(last.start - line_start(self.text, last.start))
        } else {
            String::new()
        };

        let ends_with_comma = self.comma(last).is_some();
        let mut previous = layout.position("<<").filter(|it| *it == 0).map(|_| first);
        for (place, slot) in slots.iter().enumerate() {
            let has_comma =
                context != Context::Block && (place + 1 < slots.len() || ends_with_comma);
            match *slot {
                Slot::Kept(index, old, new) => {
                    let item = layout.items.get(index)?;
                    self.value(item, (old, new), context)?;
                    let comma = if context == Context::Block { None } else { self.comma(item) };
                    match comma {
                        None if has_comma => self.insert(item.value.end, ",".into()),
                        Some(comma) if !has_comma => {
                            self.splices.push((comma..comma + 1, String::new()));
                        }
                        _ => {}
                    }
                    previous = Some(item);
                }
                Slot::New(key, node) => {
                    let text = self.style.item(key, node, &indent, context)
                        + if has_comma { "," } else { "" };
                    self.add(previous, first, (&text, &indent), context);
                }
            }
        }

        for index in removed {
            self.remove(layout.items.get(index)?, index == 0);
        }
        Some(())
    }

    /// Inserts an item after `previous`, or else before the first one.
    fn add(
        &mut self,
        previous: Option<&Item>,
        first: &Item,
        (item, indent): (&str, &str),
        context: Context,
    ) {
        let (text, newline) = (self.text, self.style.newline);
        let separator = match context {
            Context::Inline => self.style.gap.into(),
            Context::Block | Context::Flow => format!("{newline}{indent}"),
        };

        match previous {
            Some(previous) => {
                let end = self.comma(previous).map_or(previous.value.end, |it| it + 1);
                // A comment at the end of the line stays with its item.
                let ends_line =
                    context != Context::Inline && next_token(text, end) >= line_end(text, end);
                let offset = if ends_line { line_end(text, end) } else { end };
                self.insert(offset, format!("{separator}{item}"));
            }
            None if context != Context::Inline && starts_line(text, first.start) => {
                self.insert(line_start(text, first.start), format!("{indent}{item}{newline}"));
            }
            None => self.insert(first.start, format!("{item}{separator}")),
        }
    }

    /// Removes an item with its comma, and its lines if nothing else is on them.
    fn remove(&mut self, item: &Item, is_first: bool) {
        let (text, blanks) = (self.text, [' ', '\t']);
        let mut end = item.value.end;
        match self.comma(item) {
            Some(comma) if text[end..comma].trim().is_empty() => end = comma + 1,
            Some(comma) => self.splices.push((comma..comma + 1, String::new())),
            None => {}
        }

        let rest = text[end..].trim_start_matches(blanks);
        let next_line = rest.strip_prefix("\r\n").or_else(|| rest.strip_prefix('\n'));
        let range = match next_line.or_else(|| rest.is_empty().then_some(rest)) {
            Some(next) if starts_line(text, item.start) => {
                line_start(text, item.start)..text.len() - next.len()
            }
            _ if is_first || starts_line(text, item.start) => item.start..text.len() - rest.len(),
            _ => text[..item.start].trim_end_matches(blanks).len()..end,
        };
        self.splices.push((range, String::new()));
    }

    /// Returns the offset of the comma after an item.
    fn comma(&self, item: &Item) -> Option<usize> {
        Some(next_token(self.text, item.value.end)).filter(|it| self.text[*it..].starts_with(','))
    }
}
