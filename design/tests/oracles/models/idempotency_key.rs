//! Client retries a payment through Api, which calls Bank.

use super::Kind::{Fault, Owed};
use super::{Steps, System, compare};

/// The indices of the request for which Client waits, and of one that it has abandoned.
const AWAITED: usize = 0;
const ABANDONED: usize = 1;

#[derive(Clone, Copy, Debug, Default, Hash, PartialEq, Eq, PartialOrd, Ord)]
enum Variant {
    #[default]
    Fix,
    NotPassedOn,
    ClaimNeverFreed,
}

/// The next step of a request to Api.
#[derive(Clone, Copy, Debug, Hash, PartialEq, Eq, PartialOrd, Ord)]
enum Next {
    LookUp,
    Claim,
    Charge,
    Record,
    GiveUp,
    ReplyPaid,
}

#[derive(Clone, Debug, Default, Hash, PartialEq, Eq, PartialOrd, Ord)]
#[expect(clippy::struct_excessive_bools, reason = "they vary independently")]
struct Payment {
    variant: Variant,
    requests: [Option<Next>; 2],
    is_paid: bool,
    is_claimed: bool,
    is_done: bool,
    has_late_charge: bool,
    /// At most 2, since no rule distinguishes larger numbers.
    charges: u8,
}

impl Payment {
    fn charge(&mut self) {
        if self.charges == 0 || self.variant == Variant::NotPassedOn {
            self.charges = (self.charges + 1).min(2);
        }
    }

    fn advance(&mut self, n: usize, next: Next) {
        self.requests[n] = match next {
            Next::LookUp if self.is_done => Some(Next::ReplyPaid),
            Next::LookUp if self.variant == Variant::ClaimNeverFreed => Some(Next::Claim),
            Next::Claim if self.is_claimed => None,
            Next::LookUp | Next::Claim => Some(Next::Charge),
            Next::Charge => Some(Next::Record),
            Next::Record => Some(Next::ReplyPaid),
            Next::GiveUp | Next::ReplyPaid => None,
        };
        match next {
            Next::LookUp => {}
            Next::Claim => self.is_claimed = true,
            Next::Charge => self.charge(),
            Next::Record => self.is_done = true,
            Next::GiveUp => self.is_claimed = false,
            Next::ReplyPaid => self.is_paid |= n == AWAITED,
        }
    }
}

impl System for Payment {
    fn steps(&self, steps: &mut Steps<'_, Self>) {
        let is_waiting = self.requests[AWAITED].is_some();
        steps.add(Owed, !is_waiting && !self.is_paid, |it| {
            it.requests[AWAITED] = Some(Next::LookUp);
        });
        // Client times out or crashes.
        steps.add(Fault, is_waiting && self.requests[ABANDONED].is_none(), |it| {
            it.requests.swap(AWAITED, ABANDONED);
        });
        for (n, request) in self.requests.into_iter().enumerate() {
            let Some(next) = request else { continue };
            steps.add(Owed, true, |it| it.advance(n, next));
            // Api crashes, or a message between it and Client is lost.
            steps.add(Fault, true, |it| it.requests[n] = None);
            // Bank crashes, or a message between it and Api is lost.
            steps.add(Fault, matches!(next, Next::Charge | Next::Record), |it| {
                it.requests[n] = Some(Next::GiveUp);
            });
            // Api crashes or times out, and its request lives on.
            for after in [None, Some(Next::GiveUp)] {
                steps.add(Fault, next == Next::Charge && !self.has_late_charge, |it| {
                    (it.requests[n], it.has_late_charge) = (after, true);
                });
            }
        }
        steps.add(Owed, self.has_late_charge, |it| {
            it.has_late_charge = false;
            it.charge();
        });
        steps.add(Fault, self.has_late_charge, |it| it.has_late_charge = false);
    }

    fn always(&self) -> bool {
        self.charges <= 1
    }

    fn eventually(&self) -> bool {
        self.is_paid && self.charges > 0
    }
}

#[test]
fn stateright_agrees() {
    let start = |variant| Payment { variant, ..Payment::default() };
    compare("idempotency-key", &start(Variant::Fix));
    compare("idempotency-key-not-passed-on", &start(Variant::NotPassedOn));
    compare("idempotency-key-claim-never-freed", &start(Variant::ClaimNeverFreed));
}
