//! Scripts for protocols with several transactions: lists of operations, and their textbook
//! notation.

use alloc::{format, string::String, vec, vec::Vec};

use thiserror::Error;

/// The operations of each transaction in a run. Empty for protocols without scripts.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Script {
    /// The operations of each transaction, starting with T1.
    pub transactions: Vec<Vec<Operation>>,
}

/// One operation of a transaction.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub struct Operation {
    /// The action, as an index into [`ScriptInfo::verbs`].
    pub verb: u8,
    /// The target, as an index into [`ScriptInfo::objects`].
    pub object: u8,
}

/// The vocabulary and limits of a protocol's scripts.
#[derive(Clone, Copy, Debug)]
pub struct ScriptInfo {
    /// A one-sentence description of the syntax.
    pub about: &'static str,
    /// The names of the actions. Links encode their order, so only append.
    pub verbs: &'static [&'static str],
    /// The names of the targets. Links encode their order, so only append.
    pub objects: &'static [&'static str],
    /// The text of the default script.
    pub default: &'static str,
    /// The maximum number of transactions.
    pub transactions: usize,
    /// The maximum number of operations per transaction.
    pub operations: usize,
}

/// An error from parsing or validating a script.
#[derive(Clone, Debug, PartialEq, Eq, Error)]
pub enum ScriptError {
    /// The protocol does not use scripts.
    #[error("{0} does not take a script")]
    Unscripted(&'static str),
    /// The script has no transactions.
    #[error("a script needs a transaction, as in `T1: {example}`")]
    Empty {
        /// An example of a valid operation.
        example: String,
    },
    /// A transaction has no operations.
    #[error("T{transaction} is empty: add an operation such as `{example}`")]
    Idle {
        /// The transaction, counted from 1.
        transaction: usize,
        /// An example of a valid operation.
        example: String,
    },
    /// There are too many transactions.
    #[error("transaction {found} exceeds the limit of {most} transactions per script")]
    Transactions {
        /// The limit.
        most: usize,
        /// The number found before parsing stopped.
        found: usize,
    },
    /// A transaction is too long.
    #[error("T{transaction} is too long: a transaction can have at most {most} operations")]
    Operations {
        /// The transaction, counted from 1.
        transaction: usize,
        /// The limit.
        most: usize,
    },
    /// An operation is malformed.
    #[error(
        "T{transaction}, operation {place}: cannot parse `{found}`; write an operation such as `{example}`"
    )]
    Shape {
        /// The transaction, counted from 1.
        transaction: usize,
        /// The operation, counted from 1.
        place: usize,
        /// The invalid text.
        found: String,
        /// An example of a valid operation.
        example: String,
    },
    /// A verb or key is unknown.
    #[error("T{transaction}, operation {place}: unknown {kind} `{found}`; expected one of {known}")]
    Word {
        /// The transaction, counted from 1.
        transaction: usize,
        /// The operation, counted from 1.
        place: usize,
        /// `verb` or `key`.
        kind: &'static str,
        /// The invalid text.
        found: String,
        /// The valid alternatives.
        known: String,
    },
    /// The name of a transaction does not match its position.
    #[error("expected `T{expected}:`, found `{found}:`; number the transactions in order")]
    Name {
        /// The invalid text.
        found: String,
        /// The expected number.
        expected: usize,
    },
    /// A transaction without a label follows one with a label, which suggests a stray semicolon.
    #[error(
        "a semicolon or a line break before {first} starts another transaction, T{transaction}. \
         Remove it to continue T{}, or write “T{transaction}:” there",
        transaction - 1
    )]
    Unlabelled {
        /// The transaction, counted from 1.
        transaction: usize,
        /// Its first operation.
        first: String,
    },
}

/// The maximum number of characters quoted in an error.
const QUOTED: usize = 24;

impl ScriptInfo {
    /// Returns the default script.
    ///
    /// # Panics
    /// Never: a test parses the default of every protocol.
    pub fn initial(&self) -> Script {
        self.parse(self.default).expect("the default of a protocol is a script")
    }

    /// Parses a script in textbook notation, such as `T1: r(x) w(y)`. Transactions are separated by
    /// newlines or `;`, and the names `T1:`, `T2:` are optional.
    ///
    /// # Errors
    /// If the script is invalid for this protocol. The error names the word and its position.
    pub fn parse(&self, text: &str) -> Result<Script, ScriptError> {
        let mut transactions = vec![];
        let lines = text.split([';', '\n']).map(str::trim).filter(|line| !line.is_empty());
        for line in lines {
            let number = transactions.len() + 1;
            if number > self.transactions {
                return Err(ScriptError::Transactions { most: self.transactions, found: number });
            }
            transactions.push(self.transaction(number, line)?);
        }

        let script = Script { transactions };
        self.check(&script)?;
        Ok(script)
    }

    fn transaction(&self, number: usize, line: &str) -> Result<Vec<Operation>, ScriptError> {
        let words = match line.split_once(':') {
            None => line,
            Some((name, words)) if transaction_number(name.trim()) == Some(number) => words,
            Some((name, _)) => {
                return Err(ScriptError::Name { found: quoted(name.trim()), expected: number });
            }
        };

        let mut operations = vec![];
        for word in words.split([' ', '\t', '\r', ',']).filter(|word| !word.is_empty()) {
            let place = operations.len() + 1;
            if place > self.operations {
                let most = self.operations;
                return Err(ScriptError::Operations { transaction: number, most });
            }
            operations.push(self.operation(number, place, word)?);
        }
        Ok(operations)
    }

    fn operation(
        &self,
        transaction: usize,
        place: usize,
        word: &str,
    ) -> Result<Operation, ScriptError> {
        let parts = word.strip_suffix(')').and_then(|rest| rest.split_once('('));
        let Some((verb, object)) = parts else {
            let (found, example) = (quoted(word), self.example());
            return Err(ScriptError::Shape { transaction, place, found, example });
        };

        let known = |kind, words: &[&str], found: &str| {
            let at = words.iter().position(|word| word.eq_ignore_ascii_case(found));
            at.and_then(|at| u8::try_from(at).ok()).ok_or_else(|| ScriptError::Word {
                transaction,
                place,
                kind,
                found: quoted(found),
                known: words.join(", "),
            })
        };
        Ok(Operation {
            verb: known("verb", self.verbs, verb)?,
            object: known("key", self.objects, object)?,
        })
    }

    /// Checks a script against the protocol's vocabulary and limits.
    ///
    /// # Errors
    /// Returns the problem and its position.
    pub fn check(&self, script: &Script) -> Result<(), ScriptError> {
        let (found, most) = (script.transactions.len(), self.transactions);
        if found == 0 {
            return Err(ScriptError::Empty { example: self.example() });
        }
        if found > most {
            return Err(ScriptError::Transactions { most, found });
        }

        for (transaction, operations) in (1..).zip(&script.transactions) {
            if operations.is_empty() {
                return Err(ScriptError::Idle { transaction, example: self.example() });
            }
            if operations.len() > self.operations {
                return Err(ScriptError::Operations { transaction, most: self.operations });
            }
            for (place, operation) in (1..).zip(operations) {
                let word = |kind, words: &[&str], found: u8| {
                    if usize::from(found) < words.len() {
                        return Ok(());
                    }
                    let (found, known) = (format!("number {found}"), words.join(", "));
                    Err(ScriptError::Word { transaction, place, kind, found, known })
                };
                word("verb", self.verbs, operation.verb)?;
                word("key", self.objects, operation.object)?;
            }
        }
        Ok(())
    }

    /// Formats a script as text that [`ScriptInfo::parse`] accepts.
    pub fn text(&self, script: &Script) -> String {
        let transaction = |(number, operations): (usize, &Vec<Operation>)| {
            let words: Vec<String> = operations.iter().map(|it| self.word(*it)).collect();
            format!("T{number}: {}", words.join(" "))
        };
        let lines: Vec<String> = (1..).zip(&script.transactions).map(transaction).collect();
        lines.join("; ")
    }

    fn word(&self, operation: Operation) -> String {
        let of = |words: &[&'static str], place: u8| words.get(usize::from(place)).copied();
        let verb = of(self.verbs, operation.verb).unwrap_or("?");
        format!("{verb}({})", of(self.objects, operation.object).unwrap_or("?"))
    }

    fn example(&self) -> String {
        self.word(Operation { verb: 0, object: 0 })
    }
}

/// Returns the number in a name such as `T2`.
pub fn transaction_number(name: &str) -> Option<usize> {
    name.strip_prefix(['T', 't'])?.parse().ok()
}

/// Returns as much of a text as an error quotes.
pub fn quoted(text: &str) -> String {
    text.chars().take(QUOTED).collect()
}
