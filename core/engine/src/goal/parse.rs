//! Parses an [`Expression`].

use alloc::{borrow::ToOwned, boxed::Box, format, string::String, vec, vec::Vec};

use coordinator_protocols::{
    protocol::{Decision, ProcessId, ProtocolInfo, Setup},
    words::alternatives,
};

use super::{
    Atom, Comparison, Counter, Expression, Number, ParseError, Predicate, role_states,
    scan::{CONDITIONS, Scanner, Token, unknown},
};
use crate::{
    analysis::verdict::{Monitor, ON_REQUEST},
    nearest::nearest,
    scenario::Scenario,
};

/// The maximum length of an expression, in bytes.
pub const MAX_LENGTH: usize = 1_000;
/// The maximum nesting depth of parentheses, `not` and `ever`.
pub const MAX_DEPTH: usize = 16;
/// The maximum number of atoms in an expression.
pub const MAX_ATOMS: usize = 64;

impl Expression {
    /// Parses an expression, resolving the names of processes, states and properties against
    /// `scenario`.
    ///
    /// # Errors
    /// If the text is longer than [`MAX_LENGTH`], nests deeper than [`MAX_DEPTH`], has more than
    /// [`MAX_ATOMS`] atoms, or is not in the grammar of [the module](super).
    pub fn parse(text: &str, scenario: &Scenario) -> Result<Self, ParseError> {
        let mut parser = Parser::bounded(text, scenario)?;
        let expression = parser.or(0)?;
        match parser.scanner.peek() {
            Token::End => Ok(expression),
            _ => Err(parser.scanner.expected("`and`, `or` or the end of the expression")),
        }
    }

    /// Returns the kind (`state` or `process`) and the name, if parsing fails on a name that the
    /// scenario does not have.
    pub fn undeclared<'a>(text: &'a str, scenario: &'a Scenario) -> Option<Name<'a>> {
        let mut parser = Parser::bounded(text, scenario).ok()?;
        parser.or(0).err().and(parser.undeclared)
    }
}

impl Number {
    /// Parses a numeric expression such as `messages` or `4N - delays(p1)`, with the limits of
    /// [`Expression::parse`].
    ///
    /// # Errors
    /// If the text is not a `number` in the grammar of [the module](super), or is too long or too
    /// deeply nested.
    pub fn parse(text: &str, scenario: &Scenario) -> Result<Self, ParseError> {
        let mut parser = Parser::bounded(text, scenario)?;
        let number = parser.number(0)?;
        match parser.scanner.peek() {
            Token::End => Ok(number),
            _ => Err(parser.scanner.expected("`+`, `-`, `*` or the end of the expression")),
        }
    }
}

/// A kind of name, and a name of that kind.
type Name<'a> = (&'static str, &'a str);

struct Parser<'a> {
    scanner: Scanner<'a>,
    scenario: &'a Scenario,
    setup: Setup,
    info: &'a ProtocolInfo,
    atoms: usize,
    /// The offset of the enclosing `ever`, if any.
    ever: Option<usize>,
    undeclared: Option<Name<'a>>,
}

impl<'a> Parser<'a> {
    /// Creates a parser after checking the length of the text.
    fn bounded(text: &'a str, scenario: &'a Scenario) -> Result<Self, ParseError> {
        let (info, scanner) = (scenario.info(), Scanner::new(text));
        if text.len() > MAX_LENGTH {
            let what = format!(
                "the expression is {} bytes long, but the limit is {MAX_LENGTH}",
                text.len()
            );
            return Err(scanner.error_at(0, what));
        }
        let setup = scenario.setup();
        Ok(Self { scanner, scenario, setup, info, atoms: 0, ever: None, undeclared: None })
    }

    fn or(&mut self, depth: usize) -> Result<Expression, ParseError> {
        let mut parts = vec![self.and(depth)?];
        while self.scanner.take_word("or") {
            parts.push(self.and(depth)?);
        }
        Ok(single_or(parts, Expression::Or))
    }

    fn and(&mut self, depth: usize) -> Result<Expression, ParseError> {
        let mut parts = vec![self.unary(depth)?];
        while self.scanner.take_word("and") {
            parts.push(self.unary(depth)?);
        }
        Ok(single_or(parts, Expression::And))
    }

    fn unary(&mut self, depth: usize) -> Result<Expression, ParseError> {
        if depth > MAX_DEPTH {
            return Err(self.scanner.error(format!("nesting exceeds {MAX_DEPTH} levels")));
        }

        let begin = self.scanner.token().0;
        if self.scanner.take_word("not") {
            return Ok(Expression::Not(Box::new(self.unary(depth + 1)?)));
        }

        if self.scanner.take_word("ever") {
            if self.ever.is_some() {
                return Err(self.scanner.error_at(begin, "`ever` cannot be nested".to_owned()));
            }
            self.ever = Some(begin);
            let part = self.unary(depth + 1)?;
            self.ever = None;
            return Ok(Expression::Ever(Box::new(part)));
        }

        if self.scanner.peek() == Token::Sign('(') && !self.begins_number() {
            self.scanner.take();
            let inner = self.or(depth + 1)?;
            self.close()?;
            return Ok(inner);
        }

        self.atom(depth).map(Expression::Atom)
    }

    /// Returns whether the next parenthesis opens a number, as in `(messages + 1) <= 4N`.
    fn begins_number(&self) -> bool {
        let mut ahead = Self { setup: self.setup.clone(), ever: None, ..*self };
        ahead.number(0).is_ok() && matches!(ahead.scanner.peek(), Token::Compare(_))
    }

    fn atom(&mut self, depth: usize) -> Result<Atom, ParseError> {
        self.atoms += 1;
        if self.atoms > MAX_ATOMS {
            return Err(self
                .scanner
                .error(format!("the expression has more than {MAX_ATOMS} conditions")));
        }

        let begin = self.scanner.token().0;
        let Token::Word(word) = self.scanner.operand() else {
            return self.comparison(depth);
        };
        let word = &*word.to_ascii_lowercase();

        if let Some(predicate) = Predicate::ALL.into_iter().find(|it| it.word() == word) {
            self.scanner.take();
            let processes =
                if self.scanner.peek() == Token::Sign('(') { self.processes()? } else { vec![] };
            return Ok(Atom::Is(predicate, processes));
        }

        match word {
            "at" => {
                self.scanner.take();
                if self.scanner.take_word("end") {
                    Ok(Atom::AtEnd)
                } else {
                    Err(self.scanner.expected("`end`"))
                }
            }
            "decided" => self.decided(),
            "state" => self.state(begin),
            "holds" => {
                self.scanner.take();
                self.refuse_within_ever(begin, "a property")?;
                Ok(Atom::Holds(self.property()?))
            }
            "violated" => {
                self.scanner.take();
                self.refuse_within_ever(begin, "a property")?;
                let named = self.scanner.peek() == Token::Sign('(');
                let id = if named { Some(self.property()?) } else { None };
                Ok(Atom::Violated(id))
            }
            _ if word == "n" || Counter::ALL.into_iter().any(|it| it.word() == word) => {
                self.comparison(depth)
            }
            _ => {
                let words = Predicate::ALL.into_iter().map(Predicate::word);
                let known = words
                    .chain(Counter::ALL.into_iter().map(Counter::word))
                    .chain(["decided", "state", "holds", "violated", "not", "ever", "N"]);
                let near = nearest(word, known);
                let mut why = unknown("condition", word, near);
                if near.is_none() {
                    why += CONDITIONS;
                }
                Err(self.scanner.error(why))
            }
        }
    }

    fn decided(&mut self) -> Result<Atom, ParseError> {
        self.scanner.take();
        let decisions = [Decision::Commit, Decision::Abort];
        let decision = self.one_of(&decisions.map(Decision::name), "`commit` or `abort`")?;
        let decision = decisions.into_iter().find(|it| it.name() == decision);
        let decision = decision.expect("it is one of the two");
        let by = if self.scanner.take_word("by") { Some(self.process()?) } else { None };
        Ok(Atom::Decided(decision, by))
    }

    fn state(&mut self, begin: usize) -> Result<Atom, ParseError> {
        self.scanner.take();
        let processes = self.processes()?;
        let [process] = processes[..] else {
            return Err(self
                .scanner
                .error_at(begin, "`state` takes exactly one process".to_owned()));
        };

        if self.scanner.peek() != Token::Compare(Comparison::Equal) {
            return Err(self.scanner.expected("`=` and a state"));
        }
        self.scanner.take();

        let name = self.scanner.word("a state")?;
        let role = self.setup.processes[process.index()].role;
        let meant = role_states::meant_by(self.scenario, role, name);
        let status = if let [only] = meant[..] { only } else { name };
        let Some(state) = self.info.state_meant_by(status).cloned() else {
            self.undeclared = Some(("state", name));
            return Err(self.scanner.error(self.why_no_state(process, name, &meant)));
        };
        self.scanner.take();

        Ok(Atom::State(process, state))
    }

    /// Explains that a name denotes no status of a process, or the several that are `meant`.
    fn why_no_state(&self, process: ProcessId, name: &str, meant: &[&str]) -> String {
        let who = self.setup.name(process);
        if !meant.is_empty() {
            return format!("`{name}` is several states of {who}: write {}", alternatives(meant));
        }

        // Suggesting the state of another role would make the goal unreachable.
        let own = role_states::states_of(self.scenario, self.setup.processes[process.index()].role);
        let is_own = |state: &&str| own.as_ref().is_none_or(|own| own.contains(state));
        let states = self.info.states.iter().map(AsRef::as_ref).filter(is_own);
        let near = nearest(&name.to_ascii_uppercase(), states);

        let mut message = unknown("state", name, near);
        if let (None, Some(own)) = (near, &own) {
            message.extend([" of ", who, ": ", &role_states::in_words(own)]);
        }
        message
    }

    fn comparison(&mut self, depth: usize) -> Result<Atom, ParseError> {
        let begin = self.scanner.token().0;
        let left = self.number(depth)?;
        let Token::Compare(comparison) = self.scanner.peek() else {
            return Err(self.scanner.expected("a comparison: =, !=, <, <=, > or >="));
        };
        self.scanner.take();

        let right = self.number(depth)?;
        self.refuse_within_ever(begin, "a number")?;
        Ok(Atom::Compare(left, comparison, right))
    }

    fn number(&mut self, depth: usize) -> Result<Number, ParseError> {
        let mut sum = self.term(depth)?;
        loop {
            let make: fn(_, _) -> _ = match self.scanner.peek() {
                Token::Sign('+') => Number::Add,
                Token::Sign('-') => Number::Subtract,
                _ => return Ok(sum),
            };
            self.scanner.take();
            sum = make(Box::new(sum), Box::new(self.term(depth)?));
        }
    }

    fn term(&mut self, depth: usize) -> Result<Number, ParseError> {
        let mut product = self.factor(depth)?;
        loop {
            let next = self.scanner.operand();
            // A literal followed by `N`, as in `4N`, is a product without the `*`.
            let short = matches!((&product, next), (Number::Literal(_), Token::Word("N" | "n")));
            if self.scanner.peek() == Token::Sign('*') {
                self.scanner.take();
            } else if !short {
                return Ok(product);
            }
            product = Number::Multiply(Box::new(product), Box::new(self.factor(depth)?));
        }
    }

    fn factor(&mut self, depth: usize) -> Result<Number, ParseError> {
        if depth > MAX_DEPTH {
            return Err(self.scanner.error(format!("nesting exceeds {MAX_DEPTH} levels")));
        }

        let begin = self.scanner.token().0;
        match self.scanner.operand() {
            Token::Digits(digits) => {
                self.scanner.take();
                let value = digits.parse().map_err(|_| {
                    self.scanner.error_at(begin, format!("{digits} is larger than {}", u32::MAX))
                })?;
                Ok(Number::Literal(value))
            }
            Token::Word(word @ ("N" | "n")) => {
                self.scanner.take_operand(word);
                Ok(Number::Participants)
            }
            Token::Sign('(') => {
                self.scanner.take();
                let inner = self.number(depth + 1)?;
                self.close()?;
                Ok(inner)
            }
            Token::Word(word) => {
                let counter =
                    Counter::ALL.into_iter().find(|it| it.word().eq_ignore_ascii_case(word));
                let counter = counter.ok_or_else(|| {
                    let near = nearest(word, Counter::ALL.into_iter().map(Counter::word));
                    self.scanner.error(unknown("counter", word, near))
                })?;
                self.scanner.take_operand(word);

                if self.scanner.peek() != Token::Sign('(') {
                    return Ok(Number::Counted(counter, None));
                }

                let processes = self.processes()?;
                match processes[..] {
                    [process] if counter.is_per_process() => {
                        Ok(Number::Counted(counter, Some(process)))
                    }
                    [_] => Err(self.scanner.error_at(
                        begin,
                        format!("`{word}` applies to the whole run and does not take a process"),
                    )),
                    _ => Err(self
                        .scanner
                        .error_at(begin, format!("`{word}` takes at most one process"))),
                }
            }
            _ => Err(self.scanner.expected("a condition or a number")),
        }
    }

    /// Rejects a history-dependent condition inside `ever`, where evaluating it would take
    /// quadratic time.
    fn refuse_within_ever(&self, begin: usize, what: &str) -> Result<(), ParseError> {
        if self.ever.is_none() {
            return Ok(());
        }
        let why = format!(
            "{what} cannot be used inside `ever`, because it already includes all earlier steps: remove `ever`"
        );
        Err(self.scanner.error_at(begin, why))
    }

    /// Parses a list of processes in parentheses.
    fn processes(&mut self) -> Result<Vec<ProcessId>, ParseError> {
        self.open()?;
        let mut processes = vec![self.process()?];
        while self.scanner.peek() == Token::Sign(',') {
            self.scanner.take();
            processes.push(self.process()?);
        }
        self.close()?;
        Ok(processes)
    }

    fn process(&mut self) -> Result<ProcessId, ParseError> {
        let name = self.scanner.word("a process")?;
        let found = self.setup.meant_by(name).ok_or_else(|| {
            let everyone = self.setup.names(self.setup.ids().collect());
            self.undeclared = Some(("process", name));
            self.scanner.error(format!("unknown process `{name}`; this run has {everyone}"))
        })?;
        self.scanner.take();
        Ok(found)
    }

    /// Parses a property id in parentheses.
    fn property(&mut self) -> Result<&'static str, ParseError> {
        let properties = Monitor::new(self.info, &self.setup).asking(&ON_REQUEST).properties();
        self.one_of(
            &properties.iter().map(|(it, _)| it.id.code()).collect::<Vec<_>>(),
            "a property",
        )
    }

    fn one_of(
        &mut self,
        known: &[&'static str],
        expected: &str,
    ) -> Result<&'static str, ParseError> {
        self.open()?;
        let word = self.scanner.word(expected)?;
        let found = known.iter().find(|it| it.eq_ignore_ascii_case(word)).ok_or_else(|| {
            self.scanner.error(format!("`{word}` is not one of {}", known.join(", ")))
        })?;
        self.scanner.take();
        self.close()?;
        Ok(*found)
    }

    fn open(&mut self) -> Result<(), ParseError> {
        self.sign('(', "`(`")
    }

    fn close(&mut self) -> Result<(), ParseError> {
        self.sign(')', "`)`")
    }

    fn sign(&mut self, sign: char, expected: &str) -> Result<(), ParseError> {
        if self.scanner.peek() != Token::Sign(sign) {
            return Err(self.scanner.expected(expected));
        }
        self.scanner.take();
        Ok(())
    }
}

/// Returns the only part, or else combines the parts with `many`.
fn single_or(mut parts: Vec<Expression>, many: fn(Vec<Expression>) -> Expression) -> Expression {
    match (parts.len(), parts.pop()) {
        (1, Some(only)) => only,
        (_, last) => {
            parts.extend(last);
            many(parts)
        }
    }
}
