//! Reads the ids, the amounts and the missing parts of recorded values.

use std::{
    cell::{Cell, OnceCell},
    collections::{BTreeMap, BTreeSet, VecDeque},
};

use crate::code::recording::{Kit, Node, Recording, Value};

/// The maximum number of parts and comparisons for one recording.
const MAX_WORK: usize = 50_000_000;
/// The work that storing one item counts as, which limits the memory.
pub(super) const STORED: usize = 10;
/// The maximum number of words and punctuation marks of an id that is found inside a text.
const MAX_WORDS: usize = 24;
/// The last words of the names whose values identify no request.
const MEASURES: &[&str] =
    &["amount", "cents", "count", "currency", "price", "qty", "quantity", "total"];
const IDS: &[&str] = &["id", "ref", "reference"];

/// Indices into the recording's `values`, in which equal values have one index.
pub(super) type Set = BTreeSet<usize>;

/// A value, or a part of one.
#[derive(Clone, Copy)]
pub(super) struct Part<'a> {
    pub(super) value: usize,
    /// The name of the innermost field or argument that holds it.
    pub(super) name: &'a str,
    pub(super) depth: usize,
}

#[derive(Default)]
pub(super) struct Content<'a> {
    /// The value and its parts, outermost first.
    pub(super) parts: Vec<Part<'a>>,
    /// The least depth of each part.
    pub(super) depths: BTreeMap<usize, usize>,
    /// The texts that are not amounts.
    pub(super) ids: Set,
    pub(super) missing: Vec<Part<'a>>,
    /// The outermost amounts.
    pub(super) amounts: Vec<Part<'a>>,
}

pub(super) struct Values<'a> {
    recording: &'a Recording,
    table: &'a [Value],
    texts: BTreeMap<&'a str, usize>,
    /// The values that only have names such as `amount`.
    measures: Set,
    /// The values that have a name such as `order_id`.
    named_ids: Set,
    contents: Vec<OnceCell<Box<Content<'a>>>>,
    /// The texts that each text contains, including itself.
    words: Vec<OnceCell<Set>>,
    empty: Content<'a>,
    work: Cell<usize>,
}

/// Returns whether the last word of a name in snake case or camel case is one of `words`.
fn ends_with(name: &str, words: &[&str]) -> bool {
    words.iter().any(|word| {
        let split =
            name.len().checked_sub(word.len()).and_then(|middle| name.split_at_checked(middle));
        split.is_some_and(|(start, end)| {
            let is_camel =
                end.starts_with(char::is_uppercase) && start.ends_with(char::is_lowercase);
            end.eq_ignore_ascii_case(word) && (is_camel || !start.ends_with(char::is_alphanumeric))
        })
    })
}

fn words(text: &str) -> impl Iterator<Item = &str> {
    text.split(|c: char| !c.is_alphanumeric() && c != '_').filter(|word| !word.is_empty())
}

pub(super) fn is_id_name(name: &str) -> bool {
    ends_with(name, IDS)
}

pub(super) fn is_amount_name(name: &str) -> bool {
    ends_with(name, MEASURES)
}

pub(super) fn is_position(name: &str) -> bool {
    name.bytes().all(|byte| byte.is_ascii_digit())
}

fn number(text: &str) -> Option<f64> {
    text.parse().ok().filter(|number: &f64| number.is_finite())
}

impl<'a> Values<'a> {
    pub(super) fn new(recording: &'a Recording) -> Self {
        let table = &recording.values.0;
        let mut texts = BTreeMap::new();
        let mut measures = Set::new();
        let mut named_ids = Set::new();
        let mut others: Set = recording.nodes.iter().filter_map(Node::result).collect();
        let mut paths = Set::new();

        for (index, value) in table.iter().enumerate() {
            if let Value::Text(text) = value {
                texts.insert(text.as_str(), index);
                // The text of a stand-in is its path, such as `order.total`.
                if recording.pasted && words(text).any(is_id_name) {
                    named_ids.insert(index);
                } else if recording.pasted && words(text).any(|word| ends_with(word, MEASURES)) {
                    paths.insert(index);
                }
            }

            for (name, part) in value.fields().filter(|(name, _)| !is_position(name)) {
                if ends_with(name, MEASURES) {
                    measures.insert(part);
                } else {
                    others.insert(part);
                }
                named_ids.extend(is_id_name(name).then_some(part));
            }
        }

        Self {
            recording,
            table,
            texts,
            measures: &(&measures - &others) | &paths,
            named_ids,
            contents: table.iter().map(|_| OnceCell::new()).collect(),
            words: vec![OnceCell::new(); table.len()],
            empty: Content::default(),
            work: Cell::new(0),
        }
    }

    /// Counts work, and returns whether it is within the limit. Beyond that, no result of this type
    /// is reliable.
    pub(super) fn spend(&self, work: usize) -> bool {
        self.work.set(self.work.get().saturating_add(work));
        self.work.get() <= MAX_WORK
    }

    pub(super) fn text(&self, value: usize) -> Option<&'a str> {
        if let Value::Text(text) = &self.table[value] { Some(text) } else { None }
    }

    pub(super) fn items(&self, value: usize) -> Option<&'a [usize]> {
        if let Value::List(items) = &self.table[value] { Some(items) } else { None }
    }

    pub(super) fn is_number(&self, value: usize) -> bool {
        self.text(value).and_then(number).is_some()
    }

    pub(super) fn is_named_id(&self, value: usize) -> bool {
        self.named_ids.contains(&value)
    }

    /// Returns whether two amounts are equal apart from their sign and notation.
    pub(super) fn is_same_amount(&self, one: usize, other: usize) -> bool {
        let text = |value| self.text(value).map(|text| text.trim_matches(['-', '(', ')', ' ']));
        let size = |value| text(value).and_then(number).map(f64::to_bits);
        !self.spend(1)
            || text(one) == text(other)
            || size(one).is_some_and(|bits| Some(bits) == size(other))
    }

    pub(super) fn fields(&self, value: Option<usize>) -> Vec<(&'a str, usize)> {
        let Some(value) = value else { return Vec::new() };
        if !self.spend(1) {
            return Vec::new();
        }

        let fields: Vec<_> = self.table[value].fields().collect();
        self.spend(fields.len());
        fields
    }

    /// Returns the object on which a method is called. It is not part of the content of the
    /// arguments.
    pub(super) fn receiver(&self, arguments: Option<usize>) -> Option<usize> {
        self.fields(arguments).into_iter().find(|&(name, _)| name == "self").map(|(_, value)| value)
    }

    pub(super) fn is_missing(&self, value: usize) -> bool {
        let is_script = self.recording.kit == Kit::JavaScript;
        let names: &[&str] = if is_script { &["undefined", "null"] } else { &["None"] };
        let is_formatted =
            |text: &str| self.spend(text.len()) && words(text).any(|word| names.contains(&word));
        matches!(self.table[value], Value::Missing) || self.text(value).is_some_and(is_formatted)
    }

    pub(super) fn content(&self, value: Option<usize>) -> &Content<'a> {
        let Some(value) = value else { return &self.empty };
        if !self.spend(1) {
            return &self.empty;
        }
        let content = self.contents[value].get_or_init(|| Box::new(self.read(value)));
        self.spend(content.parts.len());
        content
    }

    pub(super) fn ids(&self, values: impl IntoIterator<Item = usize>) -> Set {
        values.into_iter().flat_map(|value| &self.content(Some(value)).ids).copied().collect()
    }

    fn read(&self, value: usize) -> Content<'a> {
        let mut content = Content::default();
        let mut queue = VecDeque::from([Part { value, name: "", depth: 0 }]);
        while let Some(part) = queue.pop_front().filter(|part| self.spend(STORED + part.name.len()))
        {
            let Part { value, name, depth } = part;
            // Equal values share an index, so only the first occurrence of a value is expanded.
            let is_new = !content.depths.contains_key(&value);
            content.depths.entry(value).or_insert(depth);
            content.parts.push(part);
            content.missing.extend(self.is_missing(value).then_some(part));

            let inner = |name, value| Part { value, name, depth: depth + 1 };
            match &self.table[value] {
                Value::Text(_) => self.classify(part, &mut content),
                Value::List(items) if is_new => {
                    queue.extend(items.iter().map(|item| inner(name, *item)));
                }
                Value::Fields(fields) if is_new => {
                    // The receiver of a method is usually a client, unless it is a stand-in or the
                    // only argument.
                    let is_client = |name: &str, value| {
                        name == "self"
                            && depth == 0
                            && fields.len() > 1
                            && self.text(value).is_none()
                    };
                    let own = fields.iter().filter(|&(name, value)| !is_client(name, *value));
                    queue.extend(own.map(|(name, value)| inner(name, *value)));
                }
                _ => {}
            }
        }
        content
    }

    fn classify(&self, part: Part<'a>, content: &mut Content<'a>) {
        let is_measure = ends_with(part.name, MEASURES) || self.measures.contains(&part.value);
        if !is_measure {
            content.ids.insert(part.value);
        }

        // A number without a name may be either.
        let is_bare = part.depth == 1
            && is_position(part.name)
            && self.is_number(part.value)
            && !self.is_named_id(part.value);

        if (is_measure || is_bare)
            && content.amounts.first().is_none_or(|first| first.depth == part.depth)
        {
            content.amounts.push(part);
        }
    }

    fn words(&self, value: usize) -> &Set {
        self.words[value].get_or_init(|| {
            let text = self.text(value).unwrap_or_default();
            let is_word = |c: char| c.is_alphanumeric() || (c == '_' && self.recording.pasted);
            let places = text.char_indices().map(|(place, _)| place).chain([text.len()]);
            let cuts: Vec<usize> = places
                .filter(|place| {
                    !(text[..*place].ends_with(is_word) && text[*place..].starts_with(is_word))
                })
                .collect();

            let mut found = Set::from([value]);
            for (index, start) in cuts.iter().enumerate().take_while(|_| self.spend(MAX_WORDS)) {
                let spans = cuts[index + 1..].iter().take(MAX_WORDS).map(|end| &text[*start..*end]);
                // A short number would match by chance.
                let spans =
                    spans.filter(|span| span.len() > 2 || span.contains(char::is_alphabetic));
                found.extend(spans.filter_map(|span| self.texts.get(span)));
            }
            found
        })
    }

    /// Returns the texts that any of `texts` equals, or contains as a URL contains an id.
    pub(super) fn mentioned(&self, texts: &Set) -> Set {
        texts
            .iter()
            .flat_map(|text| self.words(*text))
            .copied()
            .take_while(|_| self.spend(1))
            .collect()
    }

    pub(super) fn mentions(&self, texts: &Set, wanted: &Set) -> bool {
        !wanted.is_empty() && !self.mentioned(texts).is_disjoint(wanted)
    }

    /// Returns those of `texts` that contain one of `others`, or that one of them contains.
    pub(super) fn among(&self, texts: &Set, others: &Set) -> Set {
        let mentioned = self.mentioned(others);
        let is_related =
            |text: &usize| mentioned.contains(text) || !self.words(*text).is_disjoint(others);
        texts.iter().copied().take_while(|_| self.spend(1)).filter(is_related).collect()
    }

    pub(super) fn overlap(&self, texts: &Set, others: &Set) -> bool {
        !self.among(texts, others).is_empty()
    }
}
