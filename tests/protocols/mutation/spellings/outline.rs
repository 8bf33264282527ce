//! A Lab source as a tree of lines. It shares no code with the Lab's parser.

use std::fmt::{self, Display};

/// A statement or a declaration, with its block if it has one.
#[derive(Clone)]
pub(super) struct Line {
    pub(super) text: String,
    pub(super) block: Option<Block>,
}

pub(super) type Block = Vec<Line>;

/// The name of a state, and its attributes.
pub(super) type State = (String, String);

/// A whole source.
#[derive(Clone)]
pub(super) struct Outline(pub(super) Block);

/// The parts of the first line of a handler: `INPUTS in STATES when GUARD`.
pub(super) struct Head {
    pub(super) inputs: String,
    pub(super) states: Vec<String>,
    pub(super) guard: Option<String>,
}

impl Line {
    pub(super) fn new(text: impl Into<String>) -> Self {
        Self { text: text.into(), block: None }
    }

    /// Returns the state that the line enters, if it is a `goto`.
    pub(super) fn target(&self) -> Option<&str> {
        self.text.strip_prefix("goto ")
    }

    pub(super) fn is_handler(&self) -> bool {
        self.text.starts_with("on ") || self.text.starts_with("ignore ")
    }

    /// Returns whether the line may enter a state, directly or through a function of `role`.
    pub(super) fn changes_state(&self, role: &Block) -> bool {
        let called = self.text.split_once('(').and_then(|(name, _)| {
            role.iter().find(|line| line.text.starts_with(&format!("fn {name}(")))
        });
        let mut body = called.unwrap_or(self).block.iter().flatten();
        self.target().is_some() || body.any(|line| line.changes_state(role))
    }
}

impl Outline {
    pub(super) fn parse(source: &str) -> Self {
        let mut open = vec![Line { text: String::new(), block: Some(vec![]) }];
        let mut text = String::new();
        let mut is_in_set = false;

        let code = source.lines().map(|line| line.split("//").next().unwrap_or_default());
        for char in code.flat_map(|line| line.chars().chain(['\n'])) {
            let begins_set = text.ends_with("= ") || text.ends_with("awaits ");
            if is_in_set || (char == '{' && begins_set) {
                is_in_set = char != '}';
                text.push(char);
                continue;
            }
            if !"{};\n".contains(char) {
                text.push(char);
                continue;
            }

            let line = Line::new(std::mem::take(&mut text).trim());
            if char == '{' {
                open.push(Line { block: Some(vec![]), ..line });
            } else if !line.text.is_empty() {
                innermost(&mut open).push(line);
            }
            if char == '}' {
                let closed = open.pop().expect("the braces match");
                innermost(&mut open).push(closed);
            }
        }
        Self(innermost(&mut open).clone())
    }

    pub(super) fn roles(&mut self) -> impl Iterator<Item = &mut Block> {
        let roles = self.0.iter_mut().filter(|line| line.text.starts_with("role "));
        roles.filter_map(|line| line.block.as_mut())
    }
}

fn innermost(open: &mut [Line]) -> &mut Block {
    open.last_mut().and_then(|line| line.block.as_mut()).expect("the braces match")
}

impl Display for Outline {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write_block(&self.0, 0, f)
    }
}

fn write_block(block: &Block, indent: usize, f: &mut fmt::Formatter<'_>) -> fmt::Result {
    for line in block {
        if line.text.starts_with("else") {
            write!(f, " {}", line.text)?;
        } else {
            write!(f, "\n{:indent$}{}", "", line.text)?;
        }
        if let Some(inner) = &line.block {
            f.write_str(" {")?;
            write_block(inner, indent + 2, f)?;
            write!(f, "\n{:indent$}}}", "")?;
        }
    }
    Ok(())
}

impl Head {
    pub(super) fn of(handler: &Line) -> Self {
        let (head, guard) = match handler.text.split_once(" when ") {
            Some((head, guard)) => (head, Some(guard.into())),
            None => (&*handler.text, None),
        };
        let (inputs, states) = head.split_once(" in ").unwrap_or((head, ""));
        let states = states.split(',').map(str::trim).filter(|name| !name.is_empty());
        Self { inputs: inputs.into(), states: states.map(String::from).collect(), guard }
    }
}

impl Display for Head {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.inputs)?;
        if !self.states.is_empty() {
            write!(f, " in {}", self.states.join(", "))?;
        }
        self.guard.as_ref().map_or(Ok(()), |guard| write!(f, " when {guard}"))
    }
}

/// Returns the block of a declaration such as `records` or `states`.
pub(super) fn section<'a>(block: &'a mut Block, name: &str) -> &'a mut Block {
    let line = block.iter_mut().find(|line| line.text == name);
    line.and_then(|line| line.block.as_mut()).expect("every template has this section")
}

pub(super) fn states(role: &mut Block) -> Vec<State> {
    let mut all = Vec::new();
    for line in section(role, "states") {
        let (names, attributes) = line.text.split_once(':').unwrap_or((&line.text, ""));
        all.extend(names.split(',').map(|name| (name.trim().into(), attributes.trim().into())));
    }
    all
}

pub(super) fn declare(role: &mut Block, (name, attributes): State) {
    let text = if attributes.is_empty() { name } else { format!("{name}: {attributes}") };
    section(role, "states").push(Line::new(text));
}

/// Visits every block of the handlers and functions of a role.
pub(super) fn each_block(role: &mut Block, visit: &mut dyn FnMut(&mut Block)) {
    for line in role {
        if line.text.starts_with("on ") || line.text.starts_with("fn ") {
            each_block_of(line, visit);
        }
    }
}

/// Visits the block of a line and the blocks within it.
pub(super) fn each_block_of(line: &mut Line, visit: &mut dyn FnMut(&mut Block)) {
    let Some(block) = &mut line.block else { return };
    visit(block);
    for inner in block {
        each_block_of(inner, visit);
    }
}
