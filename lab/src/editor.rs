//! Syntax highlighting and completion for editors.

use alloc::{borrow::ToOwned, collections::BTreeSet, string::String, vec::Vec};

use crate::{
    Program, Span,
    lexer::{self, TokenKind},
    parser,
    vocabulary::{
        DECISIONS, EVENTS, JUDGES, KINDS, MEMBERS, PHASES, PURPOSES, ROLES, SECTIONS,
        STATE_CLAUSES, STEP_CLAUSES, STEP_OUTCOMES, VOTE_OUTCOMES, reserved,
    },
};

/// The highlighting class of a token.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Class {
    /// A keyword.
    Keyword,
    /// The name of a message.
    Message,
    /// The name of a state.
    State,
    /// Any other name.
    Name,
    /// A number, or a word in quotes.
    Literal,
    /// A comment, from `//` to the end of the line.
    Comment,
    /// Everything else.
    Symbol,
}

/// Words that join the parts of a line.
const CONNECTIVES: [&str; 14] = [
    "lab", "protocol", "judge", "from", "when", "awaits", "timeouts", "vote", "has", "ends",
    "with", "doubt", "is", "empty",
];

/// Words that are keywords only outside all braces.
const TOP_LEVEL: [&str; 7] =
    ["steps", "resource", "assume", "reliable", "network", "no", "crashes"];

/// The keywords that precede a record name.
const BEFORE_RECORDS: [&str; 4] = ["force", "append", "has", "with"];

/// Returns the span and class of every token, in order. Accepts source with errors, but returns an
/// empty list if the source is too long.
pub fn classes(source: &str) -> Vec<(Span, Class)> {
    if source.len() > Program::MAX_LENGTH {
        return Vec::new();
    }

    let protocol = parser::parse(source).protocol;
    let messages: BTreeSet<&str> = protocol.messages.iter().map(|it| it.name.text).collect();
    let states = protocol.roles.iter().flat_map(|role| &role.states);
    let states: BTreeSet<&str> = states.map(|state| state.name.text).collect();

    let mut before = "";
    let mut classes = Vec::new();
    let step_lines: BTreeSet<u32> = protocol.steps.iter().map(|line| line.span.start).collect();
    let mut depth = 0_u32;
    for token in lexer::tokens(source) {
        match token.text {
            "{" => depth += 1,
            "}" => depth = depth.saturating_sub(1),
            _ => {}
        }

        // Anywhere else, these words are ordinary names.
        let declares_design = step_lines.contains(&token.span.start)
            || (depth == 0 && TOP_LEVEL.contains(&token.text));
        let class = match token.kind {
            TokenKind::End => break,
            TokenKind::Comment => Class::Comment,
            TokenKind::Number | TokenKind::Quoted => Class::Literal,
            TokenKind::Symbol | TokenKind::Unknown => Class::Symbol,
            TokenKind::Name if declares_design => Class::Keyword,
            TokenKind::Name if messages.contains(token.text) => Class::Message,
            TokenKind::Name if states.contains(token.text) => Class::State,
            TokenKind::Name if BEFORE_RECORDS.contains(&before) => Class::Name,
            TokenKind::Name if keywords().any(|word| word == token.text) => Class::Keyword,
            TokenKind::Name => Class::Name,
        };

        before = token.text;
        classes.push((token.span, class));
    }
    classes
}

fn keywords() -> impl Iterator<Item = &'static str> {
    let tables = [&SECTIONS[..], &MEMBERS, &EVENTS, &CONNECTIVES];
    reserved().chain(tables.into_iter().flatten().copied())
}

fn words<T>(table: &'static [(&'static str, T)]) -> impl Iterator<Item = &'static str> {
    table.iter().map(|(word, _)| *word)
}

/// Returns the keywords and declared names that start with `beginning`.
pub fn completions(source: &str, beginning: &str) -> Vec<String> {
    let mut found = BTreeSet::new();
    let mut add = |word: &str| {
        if word.starts_with(beginning) && word != beginning {
            found.insert(word.to_owned());
        }
    };

    keywords().chain(STATE_CLAUSES).for_each(&mut add);
    words(PHASES).chain(words(PURPOSES)).chain(words(ROLES)).chain(words(KINDS)).for_each(&mut add);
    words(STEP_CLAUSES).chain(TOP_LEVEL).for_each(&mut add);
    words(JUDGES).chain(words(DECISIONS)).for_each(&mut add);
    words(VOTE_OUTCOMES).chain(words(STEP_OUTCOMES)).for_each(&mut add);

    if source.len() <= Program::MAX_LENGTH {
        let protocol = parser::parse(source).protocol;
        protocol.messages.iter().for_each(|message| add(message.name.text));
        protocol.records.iter().for_each(|record| add(record.name.text));
        for role in &protocol.roles {
            role.states.iter().for_each(|state| add(state.name.text));
            role.variables.iter().for_each(|variable| add(variable.name.text));
            role.timers.iter().for_each(|timer| add(timer.name.text));
            role.functions.iter().for_each(|function| add(function.name.text));
        }
    }

    found.into_iter().collect()
}

#[cfg(test)]
mod tests {
    use super::{Class, classes, completions};
    use crate::TEMPLATES;

    #[test]
    fn a_name_has_the_colour_of_what_it_names() {
        let source = TEMPLATES[0].source;
        let found = classes(source);
        let class = |word: &str| {
            let place = source.find(word).expect("the template has it") + word.len() - 1;
            let covers = |(span, _): &&(crate::Span, Class)| {
                span.start as usize <= place && place < span.end as usize
            };
            found.iter().find(covers).map(|(_, class)| *class)
        };
        assert_eq!(class("on YES"), Some(Class::Message));
        assert_eq!(class("goto WAIT"), Some(Class::State));
        assert_eq!(class("force prepare"), Some(Class::Name));
        assert_eq!(class("perform prepare"), Some(Class::Keyword));
        assert_eq!(class("// late"), Some(Class::Comment));
    }

    #[test]
    fn what_is_declared_completes_even_in_a_text_with_a_mistake() {
        let source = TEMPLATES[0].source.replace("goto WAIT", "goto");
        assert_eq!(completions(&source, "VO"), ["VOTE-REQ"]);
        assert_eq!(completions(&source, "part"), ["participant", "participants"]);
        assert_eq!(completions("", "dis"), ["disarm"]);
    }
}
