//! Wallet credits two deposits, whose events can arrive repeatedly and concurrently.

use super::Kind::{Fault, Owed};
use super::{Steps, System, compare};

#[derive(Clone, Copy, Debug, Hash, PartialEq, Eq, PartialOrd, Ord)]
enum Variant {
    Fix,
    CheckThenInsert,
    MarksFirst,
}

#[derive(Clone, Copy, Debug, Default, Hash, PartialEq, Eq, PartialOrd, Ord)]
struct Deposit {
    is_published: bool,
    is_in_broker: bool,
    is_in_inbox: bool,
    /// The handlers that have found the deposit to be new, and have yet to credit it.
    crediting: u8,
}

#[derive(Clone, Debug, Hash, PartialEq, Eq, PartialOrd, Ord)]
struct Wallet {
    variant: Variant,
    deposits: [Deposit; 2],
    credits: usize,
}

impl Wallet {
    fn receive(&mut self, n: usize) {
        let deposit = &mut self.deposits[n];
        if deposit.is_in_inbox {
            return;
        }
        deposit.is_in_inbox = self.variant != Variant::CheckThenInsert;
        match self.variant {
            Variant::Fix => self.credits += 1,
            Variant::CheckThenInsert | Variant::MarksFirst => deposit.crediting += 1,
        }
    }

    fn credit(&mut self, n: usize) {
        self.deposits[n].crediting -= 1;
        self.deposits[n].is_in_inbox = true;
        self.credits += 1;
    }
}

impl System for Wallet {
    fn steps(&self, steps: &mut Steps<'_, Self>) {
        for (n, deposit) in self.deposits.iter().enumerate() {
            steps.add(Owed, !deposit.is_published, |it| {
                it.deposits[n].is_published = true;
                it.deposits[n].is_in_broker = true;
            });
            // After a duplicate, or a crash before the acknowledgement, the broker has the event.
            for kind in [Owed, Fault] {
                steps.add(kind, deposit.is_in_broker && deposit.crediting < 2, |it| {
                    it.receive(n);
                    it.deposits[n].is_in_broker = kind == Fault;
                });
                steps.add(kind, deposit.crediting > 0, |it| {
                    it.credit(n);
                    it.deposits[n].is_in_broker |= kind == Fault;
                });
            }
            steps.add(Fault, deposit.crediting > 0, |it| {
                it.deposits[n].crediting -= 1;
                it.deposits[n].is_in_broker = true;
            });
        }
    }

    fn always(&self) -> bool {
        self.credits <= self.deposits.iter().filter(|it| it.is_in_inbox).count()
    }

    fn eventually(&self) -> bool {
        self.credits >= 2
    }
}

#[test]
fn stateright_agrees() {
    let start = |variant| Wallet { variant, deposits: Default::default(), credits: 0 };
    compare("inbox", &start(Variant::Fix));
    compare("inbox-check-then-insert", &start(Variant::CheckThenInsert));
    compare("inbox-marks-first", &start(Variant::MarksFirst));
}
