//! The default values of keys that are not declared, and of writes without a formula.

use alloc::{vec, vec::Vec};

use coordinator_protocols::{
    protocol::{Operation, Script},
    vocabulary::store::{BALANCE, KEYS, SHIPMENT, STOCK},
};

use super::{Formula, Key, Operand, Statement, Sum, Term, Workload};

/// The price of an order in the shop, in dollars.
const PRICE: i64 = 30;

/// Returns a key that the script does not declare.
pub(super) fn key(index: u8, name: &str) -> Key {
    let (initial, is_money) = match name {
        STOCK => (1, false),
        SHIPMENT => (0, false),
        _ => (100, true),
    };
    Key { index, name: name.into(), initial, is_money, is_declared: false }
}

/// Returns the formula of `w(key)` in a transaction, after the statements `earlier`.
pub(super) fn formula(key: &Key, keys: &[Key], transaction: u8, earlier: &[Statement]) -> Formula {
    let is_checkout = keys.iter().any(|it| [STOCK, SHIPMENT].contains(&it.name()));
    let unit = if key.is_money { 10 } else { 1 };
    // `step` is the change after a read, and `blind` is the change from the initial value without
    // one. Outside the shop, `blind` differs between transactions, so that a value identifies its
    // writer.
    let (step, blind) = match key.name() {
        STOCK => (-1, -1),
        SHIPMENT => (1, 1),
        BALANCE if is_checkout => (-PRICE, -PRICE),
        _ => (unit, 10 * unit * (i64::from(transaction) + 1)),
    };

    let number = |it: i64| Term { is_negative: it < 0, operand: Operand::Number(it.abs()) };
    let terms = if earlier.iter().any(|it| it.key() == key.index) {
        vec![Term { is_negative: false, operand: Operand::Key(key.index) }, number(step)]
    } else {
        vec![number(key.initial + blind)]
    };
    Formula { key: key.index, sum: Sum(terms), condition: None, is_derived: true }
}

/// Returns the workload of a script without values, or `None` if the script is empty or not such a
/// script.
pub(super) fn workload(script: &Script) -> Option<Workload> {
    let is_used = |index| script.transactions.iter().flatten().any(|it| it.object == index);
    let used = (0..).zip(KEYS).filter(|(index, _)| is_used(*index));
    let keys: Vec<Key> = used.map(|(index, name)| key(index, name)).collect();

    let mut transactions = Vec::new();
    for (transaction, operations) in (0..Workload::MAX_TRANSACTIONS).zip(&script.transactions) {
        let mut statements = Vec::new();
        for operation in operations {
            let key = keys.iter().find(|key| key.index == operation.object)?;
            let transaction = coordinator_protocols::num::bounded(transaction);
            statements.push(match operation.verb {
                Operation::READ => Statement::Read(key.index),
                Operation::WRITE => Statement::Write(formula(key, &keys, transaction, &statements)),
                _ => return None,
            });
        }
        transactions.push(statements);
    }

    // A read-back can exceed the limit on transactions.
    (!keys.is_empty() && transactions.len() == script.transactions.len()).then_some(Workload {
        keys,
        transactions,
        order: Vec::new(),
        originals: [None; Workload::MAX_TRANSACTIONS],
        unlabelled: Vec::new(),
    })
}
