//! Transactions that repeat an earlier one, as in `T3: retry T2`.

use super::Workload;

impl Workload {
    /// Returns the earlier transaction that `transaction` retries, if the script says so.
    pub fn original_of(&self, transaction: usize) -> Option<usize> {
        self.originals.get(transaction).copied().flatten()
    }

    /// Returns the transaction that retries `transaction`, if any.
    pub fn retry_of(&self, transaction: usize) -> Option<usize> {
        self.originals.iter().position(|original| *original == Some(transaction))
    }

    /// Returns a copy that ends with a retry of `original`. Returns `None` if the script is full,
    /// or if `original` is a retry or already has one.
    pub fn with_retry(&self, original: usize) -> Option<Self> {
        let statements = self.transactions.get(original)?;
        if self.original_of(original).or_else(|| self.retry_of(original)).is_some() {
            return None;
        }

        let mut copy = self.clone();
        *copy.originals.get_mut(self.transactions.len())? = Some(original);
        copy.transactions.push(statements.clone());
        Some(copy)
    }

    /// Returns a copy without the retries at the end of the script, or `None` if it does not end
    /// with one.
    pub fn without_retries(&self) -> Option<Self> {
        let count = self.transactions.len();
        let kept = self.originals[..count].iter().rposition(Option::is_none)? + 1;

        let mut copy = (kept < count).then(|| self.clone())?;
        copy.transactions.truncate(kept);
        copy.originals[kept..].fill(None);
        copy.order.retain(|turn| usize::from(*turn) < kept);
        copy.unlabelled.retain(|transaction| *transaction < kept);
        Some(copy)
    }
}
