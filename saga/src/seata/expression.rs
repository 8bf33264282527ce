//! The part of Spring's expression language that relates a status map to a choice: comparisons with
//! literals, joined by `&&`, `||` and `!`. Anything else is opaque, and may be true or false.

/// The maximum length of an expression that is analysed, in bytes.
const MAX_LENGTH: usize = 400;

pub(super) const ROOT: &str = "#root";
pub(super) const NULL: &str = "null";

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Condition {
    Constant(bool),
    /// A path that starts with [`ROOT`], and a literal.
    Equals(String, String),
    Not(Box<Self>),
    All(Vec<Self>),
    Any(Vec<Self>),
    Opaque {
        reads_root: bool,
    },
}

/// The result of evaluating a condition.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Truth {
    Known(bool),
    Unknown,
    /// The condition reads a member of null.
    Throws,
}

impl Condition {
    pub(super) fn parse(text: &str) -> Self {
        let text = text.trim();
        let text = text.strip_prefix("$.").unwrap_or(text);
        if text.len() > MAX_LENGTH || split(text, &[":"]).len() > 1 {
            return Self::Opaque { reads_root: false };
        }

        let parts = |operators| Some(split(text, operators)).filter(|it| it.len() > 1);
        let parse_all = |parts: Vec<&str>| parts.into_iter().map(Self::parse).collect();
        if let Some(parts) = parts(&["||", " or "]) {
            return Self::Any(parse_all(parts));
        }
        if let Some(parts) = parts(&["&&", " and "]) {
            return Self::All(parse_all(parts));
        }

        let opaque = Self::Opaque {
            reads_root: ["#root.", "#root[", "["].iter().any(|it| text.starts_with(it)),
        };
        match (parts(&["=="]), parts(&["!="])) {
            (Some(sides), None) => Self::comparison(&sides).unwrap_or(opaque),
            (None, Some(sides)) => {
                Self::comparison(&sides).map_or(opaque, |it| Self::Not(Box::new(it)))
            }
            (None, None) => Self::operand(text).unwrap_or(opaque),
            _ => opaque,
        }
    }

    fn comparison(sides: &[&str]) -> Option<Self> {
        let [one, other] = sides else { return None };
        let equals = |left, right| Some(Self::Equals(path(left)?, literal(right)?));
        equals(one, other).or_else(|| equals(other, one))
    }

    fn operand(text: &str) -> Option<Self> {
        if let Some(inner) = text.strip_prefix('!') {
            return Some(Self::Not(Box::new(Self::operand(inner.trim())?)));
        }
        if let Some(inner) = text.strip_circumfix('(', ')') {
            return is_balanced(inner).then(|| Self::parse(inner));
        }
        text.parse()
            .ok()
            .map(Self::Constant)
            .or_else(|| Some(Self::Equals(path(text)?, "true".into())))
    }

    /// Returns the paths that are compared, each with its literal.
    pub(super) fn comparisons(&self) -> Vec<(&str, &str)> {
        match self {
            Self::Equals(path, literal) => vec![(path, literal)],
            Self::Not(inner) => inner.comparisons(),
            Self::All(parts) | Self::Any(parts) => {
                parts.iter().flat_map(Self::comparisons).collect()
            }
            Self::Constant(_) | Self::Opaque { .. } => Vec::new(),
        }
    }

    /// Evaluates the condition with the values that are known for its paths.
    pub(super) fn given<'a>(&self, value: &dyn Fn(&str) -> Option<&'a str>) -> Truth {
        self.evaluate(&|atom| match atom {
            Self::Equals(path, literal) => {
                value(path).map_or(Truth::Unknown, |it| Truth::Known(it == literal))
            }
            _ => Truth::Unknown,
        })
    }

    /// Evaluates the condition for a result of null, as the engine does after an exception.
    pub(super) fn given_null(&self) -> Truth {
        self.evaluate(&|atom| match atom {
            Self::Equals(path, literal) if path == ROOT => Truth::Known(literal == NULL),
            Self::Equals(..) | Self::Opaque { reads_root: true } => Truth::Throws,
            _ => Truth::Unknown,
        })
    }

    fn evaluate(&self, atom: &dyn Fn(&Self) -> Truth) -> Truth {
        let (parts, decisive) = match self {
            Self::Constant(value) => return Truth::Known(*value),
            Self::Equals(..) | Self::Opaque { .. } => return atom(self),
            Self::Not(inner) => {
                let truth = inner.evaluate(atom);
                return if let Truth::Known(value) = truth { Truth::Known(!value) } else { truth };
            }
            Self::All(parts) => (parts, false),
            Self::Any(parts) => (parts, true),
        };

        let mut result = Truth::Known(!decisive);
        for part in parts {
            match part.evaluate(atom) {
                Truth::Known(value) if value != decisive => {}
                Truth::Unknown => result = Truth::Unknown,
                last => return last,
            }
        }
        result
    }
}

/// Returns a path in the form `#root.member[key]`.
pub(super) fn path(text: &str) -> Option<String> {
    let text = text.trim().replace("['", "[").replace("']", "]");
    let rest = text.strip_prefix(ROOT).unwrap_or(&text).replace("()", "");
    let is_simple = rest.chars().all(|it| it.is_alphanumeric() || "_.[]".contains(it));
    match rest.chars().next() {
        _ if !is_simple || text.is_empty() || literal(&text).is_some() => None,
        None | Some('.' | '[') => Some(format!("{ROOT}{rest}")),
        Some(first) => {
            (first.is_alphabetic() && !text.starts_with('#')).then(|| format!("{ROOT}.{rest}"))
        }
    }
}

fn literal(text: &str) -> Option<String> {
    let text = text.trim();
    let string = ['\'', '"'].into_iter().find_map(|it| text.strip_circumfix(it, it));
    match (string, text.to_lowercase()) {
        (Some(string), _) => (!string.contains(['\'', '"'])).then(|| format!("'{string}'")),
        (None, word) if ["true", "false", NULL].contains(&&*word) => Some(word),
        (None, word) => word.parse::<i64>().ok().map(|it| it.to_string()),
    }
}

/// Returns the offset and the depth in brackets of each character outside quotes.
fn depths(text: &str) -> impl Iterator<Item = (usize, i32)> {
    let (mut depth, mut quote) = (0, None);
    text.char_indices().filter_map(move |(offset, character)| {
        match (quote, character) {
            (Some(open), _) if open == character => quote = None,
            (None, '\'' | '"') => quote = Some(character),
            (None, '(' | '[' | '{') => depth += 1,
            (None, ')' | ']' | '}') => depth -= 1,
            _ => {}
        }
        quote.is_none().then_some((offset, depth))
    })
}

fn is_balanced(text: &str) -> bool {
    depths(text).all(|(_, depth)| depth >= 0)
}

/// Splits at the operators outside brackets and quotes.
fn split<'a>(text: &'a str, operators: &[&str]) -> Vec<&'a str> {
    let (mut parts, mut start) = (Vec::new(), 0);
    for (offset, depth) in depths(text) {
        if let Some(operator) = operators.iter().find(|it| text[offset..].starts_with(**it))
            && depth == 0
            && offset >= start
        {
            parts.push(&text[start..offset]);
            start = offset + operator.len();
        }
    }
    parts.push(&text[start..]);
    parts
}
