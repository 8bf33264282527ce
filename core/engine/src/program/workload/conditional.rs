//! The writes with `if`, and the script that remains if they match no row.

use alloc::{format, string::String, vec::Vec};

use super::{Condition, Statement, Workload};

/// The position of a write with `if`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct ConditionalWrite {
    /// The transaction, counted from 0.
    pub transaction: usize,
    pub(crate) place: usize,
}

impl Workload {
    /// Returns the writes with `if`, in the order of the script.
    pub fn conditional_writes(&self) -> Vec<ConditionalWrite> {
        let all = self.transactions.iter().enumerate().flat_map(|(transaction, statements)| {
            (0..statements.len()).map(move |place| ConditionalWrite { transaction, place })
        });
        all.filter(|write| self.condition(*write).is_some()).collect()
    }

    pub(crate) fn condition(&self, write: ConditionalWrite) -> Option<&Condition> {
        self.transactions[write.transaction][write.place].formula()?.condition()
    }

    /// Returns a key that a condition tests after its transaction has read it without a lock. A
    /// write's own key is preferred, because that is how a version is checked.
    pub fn key_tested_after_read(&self) -> Option<u8> {
        let mut tested = Vec::new();
        for write in self.conditional_writes() {
            let statements = &self.transactions[write.transaction];
            let is_copy = |key: &u8| {
                let mut uses = statements[..write.place].iter().filter(|it| it.key() == *key);
                uses.clone().next().is_some() && uses.all(|it| matches!(it, Statement::Read(_)))
            };
            let keys = self.condition(write)?.keys().filter(is_copy);
            tested.extend(keys.map(|key| (key, key == statements[write.place].key())));
        }
        tested.into_iter().min_by_key(|(_, is_own)| !is_own).map(|(key, _)| key)
    }

    /// Names a write, as in `write of child`, or `write of child (operation 3)` if its transaction
    /// has several.
    pub fn write_name(&self, write: ConditionalWrite) -> String {
        let statements = &self.transactions[write.transaction];
        let key = statements[write.place].key();
        let writes = statements.iter().filter(|own| own.key() == key && own.formula().is_some());
        match writes.count() {
            1 => format!("write of {}", self.name(key)),
            _ => format!("write of {} (operation {})", self.name(key), write.place + 1),
        }
    }

    /// Returns a copy without an order, in which the `skipped` writes match no row. Returns `None`
    /// if a transaction would have too many statements.
    pub(crate) fn without_writes(&self, skipped: &[ConditionalWrite]) -> Option<Self> {
        let remaining = |(transaction, statements): (usize, &Vec<Statement>)| {
            let kept = self.remaining(transaction, statements.len(), skipped);
            (kept.len() <= Self::MAX_STATEMENTS).then_some(kept)
        };
        let transactions: Vec<_> =
            self.transactions.iter().enumerate().map(remaining).collect::<Option<_>>()?;

        // A retry that skips other writes than its original is a transaction of its own.
        let mut originals = self.originals;
        for (original, statements) in originals.iter_mut().zip(&transactions) {
            *original = original.filter(|original| transactions[*original] == *statements);
        }
        Some(Self { transactions, originals, order: Vec::new(), ..self.clone() })
    }

    /// Returns the first `count` statements of a transaction, without the `skipped` writes.
    ///
    /// A skipped atomic update must still look at its row, so it becomes a read, and no transaction
    /// becomes empty. It leaves no lock and gives the client no value, so the next statement on its
    /// key may be an atomic update too.
    pub(crate) fn remaining(
        &self,
        transaction: usize,
        count: usize,
        skipped: &[ConditionalWrite],
    ) -> Vec<Statement> {
        let mut kept = Vec::new();
        let mut executed = Vec::new();
        for (place, statement) in self.transactions[transaction][..count].iter().enumerate() {
            let key = statement.key();
            let is_update = statement.is_update(&executed);
            if skipped.contains(&ConditionalWrite { transaction, place }) {
                kept.extend(is_update.then_some(Statement::Read(key)));
                continue;
            }

            // After the read that replaces a skipped update, a write is atomic only with a lock of
            // its own.
            if is_update && !statement.is_update(&kept) {
                kept.push(Statement::ReadForUpdate(key));
            }
            kept.push(statement.clone());
            executed.push(statement.clone());
        }
        kept
    }
}

#[cfg(test)]
mod tests {
    use alloc::{
        format,
        string::{String, ToString},
    };

    use super::Workload;

    fn weakened(text: &str) -> Option<String> {
        let script = Workload::parse(text).expect("it is valid");
        script.without_writes(&script.conditional_writes()).as_ref().map(Workload::to_string)
    }

    #[test]
    fn a_statement_after_a_skipped_update_keeps_its_meaning_in_sql() {
        for (rest, expected) in [
            ("w(n = n + 1)", "r(n for update) w(n = n + 1)"),
            ("r(n) w(n = n + 1)", "r(n) w(n = n + 1)"),
            ("w(n = 6 if n > 8)", "r(n)"),
        ] {
            let script = weakened(&format!("T1: w(n = 5 if n > 9) {rest}"));
            assert_eq!(script, Some(format!("T1: r(n) {expected}")));
        }
    }
}
