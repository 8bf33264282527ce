//! The parser of scripts with values.

use alloc::vec::Vec;
use core::mem;

use coordinator_protocols::{
    num::bounded,
    protocol::{ScriptError, quoted, transaction_number},
    vocabulary::store::KEYS,
};

use super::{
    Condition, Formula, Key, Operand, Statement, Sum, Term, Workload, WorkloadError, advice,
    derived,
    error::{Place, Problem},
    tokens::Tokens,
};

const EXAMPLE: &str = "r(x)";

enum Line<'a> {
    Declarations(Tokens<'a>),
    Order(Tokens<'a>),
    /// The name before the colon, if there is one, and the operations.
    Transaction(Option<&'a str>, Tokens<'a>),
}

fn texts(text: &str) -> impl Iterator<Item = &str> {
    let lines = text.trim_start_matches('\u{feff}').split([';', '\n', '\r']).map(str::trim);
    lines.filter(|line| !line.is_empty())
}

fn lines(text: &str) -> impl Iterator<Item = Line<'_>> {
    texts(text).map(|line| {
        // The first of these characters tells the kinds of lines apart.
        match line.find([':', '=', '(']).map(|at| (line[..at].trim(), line.split_at(at + 1))) {
            Some((_, (start, _))) if start.ends_with('=') => Line::Declarations(Tokens(line)),
            Some((name, (start, rest))) if start.ends_with(':') => {
                if name.eq_ignore_ascii_case("order") {
                    Line::Order(Tokens(rest))
                } else {
                    Line::Transaction(Some(name), Tokens(rest))
                }
            }
            _ => Line::Transaction(None, Tokens(line)),
        }
    })
}

pub(super) fn workload(text: &str) -> Result<Workload, WorkloadError> {
    let foreign =
        texts(text).find_map(advice::sql).or_else(|| texts(text).find_map(advice::comment));
    if let Some(problem) = foreign.or_else(|| split_transaction(text)) {
        return Err(problem.at(Place::Script));
    }

    let mut parser = Parser::default();
    for line in lines(text) {
        if let Line::Declarations(tokens) = line {
            parser.declarations(tokens)?;
        }
    }

    // The first pass only finds the keys, because indexes and default formulas depend on all of
    // them.
    parser.body(text)?;
    let usual = |key: &Key| KEYS.iter().position(|it| *it == key.name);
    if parser.keys.iter().all(|key| !key.is_declared && usual(key).is_some()) {
        for key in &mut parser.keys {
            key.index = usual(key).map_or(key.index, bounded);
        }
        parser.keys.sort_by_key(Key::index);
    }

    let (transactions, order) = parser.body(text)?;
    let unlabelled = unlabelled(text);
    let Parser { keys, originals } = parser;
    Workload { keys, originals, transactions, order: Vec::new(), unlabelled }.with_order(&order)
}

/// Returns the transactions without a label that follow one with a label.
fn unlabelled(text: &str) -> Vec<usize> {
    let labels = lines(text).filter_map(|line| match line {
        Line::Transaction(label, _) => Some(label),
        Line::Declarations(_) | Line::Order(_) => None,
    });
    let later = labels.enumerate().skip_while(|(_, label)| label.is_none());
    later.filter(|(_, label)| label.is_none()).map(|(transaction, _)| transaction).collect()
}

/// Returns the problem of the first transaction whose label is on a second line.
fn split_transaction(text: &str) -> Option<Problem> {
    let mut is_labelled = [false; Workload::MAX_TRANSACTIONS];
    lines(text).find_map(|line| {
        let Line::Transaction(Some(name), _) = line else { return None };
        let number = transaction_number(name)?;
        let is_repeated = mem::replace(is_labelled.get_mut(number.checked_sub(1)?)?, true);
        is_repeated.then_some(Problem::Split(number))
    })
}

#[derive(Default)]
struct Parser {
    keys: Vec<Key>,
    originals: [Option<usize>; Workload::MAX_TRANSACTIONS],
}

impl Parser {
    fn declarations(&mut self, mut tokens: Tokens<'_>) -> Result<(), WorkloadError> {
        while tokens.has_item() {
            let place = Place::Declaration(quoted(tokens.peek()));
            self.declaration(&mut tokens).map_err(|problem| problem.at(place))?;
        }
        Ok(())
    }

    fn declaration(&mut self, tokens: &mut Tokens<'_>) -> Result<(), Problem> {
        let key = self.key(tokens.name("a key")?)?;
        if key.is_declared {
            return Err(Problem::Redeclared);
        }

        tokens.require("=", "`=` and an initial value")?;
        let is_negative = tokens.skip_minus();
        let is_money = tokens.skip("$");
        let sign = if is_negative || tokens.skip_minus() { -1 } else { 1 };
        (key.initial, key.is_money, key.is_declared) = (sign * tokens.number()?, is_money, true);

        let mut next = *tokens;
        if next.has_item() && !(next.name("a key").is_ok() && next.skip("=")) {
            return Err(tokens.unexpected("a semicolon or a new line after the value"));
        }
        Ok(())
    }

    /// Returns the key with this name, and adds it if it is new.
    fn key(&mut self, name: &str) -> Result<&mut Key, Problem> {
        let name = name.to_ascii_lowercase();
        let place = self.keys.iter().position(|key| key.name == name).unwrap_or(self.keys.len());
        if place == Workload::MAX_KEYS {
            return Err(Problem::Keys(name));
        }
        if place == self.keys.len() {
            self.keys.push(derived::key(bounded(place), &name));
        }
        Ok(&mut self.keys[place])
    }

    /// Reads the transactions and the order.
    fn body(&mut self, text: &str) -> Result<(Vec<Vec<Statement>>, Vec<u8>), WorkloadError> {
        let (mut transactions, mut order) = (Vec::new(), None);
        for line in lines(text) {
            match line {
                Line::Declarations(_) => {}
                Line::Order(_) if order.is_some() => return Err(Problem::SecondOrder.in_order()),
                Line::Order(tokens) => order = Some(turns(tokens).map_err(Problem::in_order)?),
                Line::Transaction(name, tokens) => {
                    transactions.push(self.transaction(&transactions, name, tokens)?);
                }
            }
        }
        if transactions.is_empty() {
            return Err(ScriptError::Empty { example: EXAMPLE.into() }.into());
        }
        Ok((transactions, order.unwrap_or_default()))
    }

    fn transaction(
        &mut self,
        earlier: &[Vec<Statement>],
        name: Option<&str>,
        mut tokens: Tokens<'_>,
    ) -> Result<Vec<Statement>, WorkloadError> {
        let number = earlier.len() + 1;
        if number > Workload::MAX_TRANSACTIONS {
            let most = Workload::MAX_TRANSACTIONS;
            return Err(ScriptError::Transactions { most, found: number }.into());
        }
        if let Some(name) = name.filter(|name| transaction_number(name) != Some(number)) {
            return Err(ScriptError::Name { found: quoted(name), expected: number }.into());
        }
        if tokens.skip("retry") {
            let place = Place::Operation(number, 1);
            let original =
                self.retry(earlier.len(), tokens).map_err(|problem| problem.at(place))?;
            return Ok(earlier[original].clone());
        }

        let mut statements = Vec::new();
        while tokens.has_item() {
            if statements.len() == Workload::MAX_STATEMENTS {
                let most = Workload::MAX_STATEMENTS;
                return Err(ScriptError::Operations { transaction: number, most }.into());
            }
            let place = Place::Operation(number, statements.len() + 1);
            let statement = self.statement(&mut tokens, bounded(number - 1), &statements);
            statements.push(statement.map_err(|problem| problem.at(place))?);
        }
        if statements.is_empty() {
            return Err(ScriptError::Idle { transaction: number, example: EXAMPLE.into() }.into());
        }
        Ok(statements)
    }

    /// Reads the rest of a line after `retry`, and returns the earlier transaction that it names.
    fn retry(&mut self, transaction: usize, mut tokens: Tokens<'_>) -> Result<usize, Problem> {
        let original = transaction_number(tokens.peek()).and_then(|number| number.checked_sub(1));
        let original = original.ok_or_else(|| tokens.unexpected("a transaction such as `T1`"))?;
        tokens.take();
        if tokens.has_item() {
            return Err(tokens.unexpected("a semicolon or a new line after the retry"));
        }

        let earlier = &self.originals[..transaction];
        if earlier.get(original) != Some(&None) || earlier.contains(&Some(original)) {
            return Err(Problem::NotRetriable(original + 1));
        }
        self.originals[transaction] = Some(original);
        Ok(original)
    }

    fn statement(
        &mut self,
        tokens: &mut Tokens<'_>,
        transaction: u8,
        earlier: &[Statement],
    ) -> Result<Statement, Problem> {
        let writes = tokens.skip("w");
        if !writes {
            tokens.require("r", "an operation such as `r(x)` or `w(x)`")?;
        }
        tokens.require("(", "a key in parentheses")?;
        let key = self.key(tokens.name("a key")?)?.clone();

        let (statement, expected) = if writes && tokens.skip("=") {
            let formula = self.formula(tokens, &key, earlier)?;
            let has_if = formula.condition.is_some();
            (
                Statement::Write(formula),
                if has_if { "`+`, `-` or `)`" } else { "`+`, `-`, `if` or `)`" },
            )
        } else if writes {
            let formula = derived::formula(&key, &self.keys, transaction, earlier);
            (Statement::Write(formula), "`)`, or `=` and a value")
        } else if tokens.skip("for") {
            tokens.require("update", "`update` after `for`")?;
            (Statement::ReadForUpdate(key.index), "`)`")
        } else {
            (Statement::Read(key.index), "`)` or `for update`")
        };

        tokens.require(")", expected)?;
        Ok(statement)
    }

    fn formula(
        &self,
        tokens: &mut Tokens<'_>,
        key: &Key,
        earlier: &[Statement],
    ) -> Result<Formula, Problem> {
        let is_seen = |index| earlier.iter().any(|statement| statement.key() == index);
        // An atomic update reads its own key.
        let has_value = |index| index == key.index || is_seen(index);

        let sum = self.sum(tokens, &has_value)?;
        let mut condition = None;
        if tokens.skip("if") {
            let (left, comparison) = (self.sum(tokens, &has_value)?, tokens.comparison()?);
            condition = Some(Condition { left, comparison, right: self.sum(tokens, &has_value)? });
        }

        let formula = Formula { key: key.index, sum, condition, is_derived: false };
        if formula.condition.is_some() && !is_seen(key.index) && !formula.mentions(key.index) {
            return Err(Problem::NothingToKeep(key.name.clone()));
        }
        Ok(formula)
    }

    fn sum(&self, tokens: &mut Tokens<'_>, has_value: &dyn Fn(u8) -> bool) -> Result<Sum, Problem> {
        let (mut terms, mut is_negative) = (Vec::new(), tokens.skip_minus());
        while terms.len() < Workload::MAX_TERMS {
            let operand = if tokens.skip("$") || tokens.is_at_digit() {
                Operand::Number(tokens.number()?)
            } else {
                let name = tokens.name("a key or a number")?;
                let key = self.keys.iter().find(|key| key.name.eq_ignore_ascii_case(name));
                let index = key.map(Key::index).filter(|index| has_value(*index));
                Operand::Key(index.ok_or_else(|| Problem::Unread(name.into()))?)
            };
            terms.push(Term { is_negative, operand });
            is_negative = tokens.skip_minus();
            if !is_negative && !tokens.skip("+") {
                return Ok(Sum(terms));
            }
        }
        Err(Problem::Terms)
    }
}

fn turns(mut tokens: Tokens<'_>) -> Result<Vec<u8>, Problem> {
    let mut order = Vec::new();
    while tokens.has_item() {
        let number = transaction_number(tokens.peek()).and_then(|it| it.checked_sub(1));
        let turn = number.and_then(|it| u8::try_from(it).ok());
        order.push(turn.ok_or_else(|| tokens.unexpected("a transaction such as `T1`"))?);
        tokens.take();
    }
    Ok(order)
}
