//! The options of orchestrated sagas, and their known implementation mistakes.

use crate::{
    protocol::{OptionInfo, OptionKind, choices, mistakes, options},
    vocabulary::saga::ids,
};

/// The number of steps in a checkout.
const CHECKOUT_STEPS: u8 = 3;

options! {
    /// The options of orchestrated sagas. Step numbers start at 1, and 0 means that no step is
    /// selected.
    pub struct Config {
        /// The business domain of the services.
        business: Business = OptionInfo {
            id: ids::BUSINESS,
            name: "Steps",
            about: "Whether the saga runs generic numbered steps or a checkout with Inventory, Payment and Shipping services.",
            kind: Business::CHOICES,
            default: 0,
        };
        /// The number of sagas that share the services.
        sagas: u8 = OptionInfo {
            id: "sagas",
            name: "Concurrent sagas",
            about: "The number of sagas that share the services, each with its own \
                    orchestrator. In the checkout example, each saga is one customer's order.",
            kind: OptionKind::Number { least: 1, greatest: 2 },
            default: 1,
        };
        /// The number of retries of a step before the saga rolls back.
        retries: u8 = OptionInfo {
            id: "retries",
            name: "Retries per step",
            about: "How many times a step is retried before the saga rolls back. This limit does not apply to \
                retriable steps or to the pivot (the step that cannot be undone): those are retried until the \
                service replies.",
            kind: OptionKind::Number { least: 0, greatest: 8 },
            default: 2,
        };
        /// The number of attempts before a compensation is parked, or 0 for no limit.
        dead_letter: u8 = OptionInfo {
            id: "dead-letter",
            name: "Dead letter after",
            about: "The number of attempts before a compensation is escalated to an operator. \
                    Use 0 to retry forever.",
            kind: OptionKind::Number { least: 0, greatest: 8 },
            default: 0,
        };
        /// The step after which the saga can no longer roll back.
        pivot: u8 = OptionInfo {
            id: ids::PIVOT,
            name: "Pivot",
            about: "The step that cannot be undone. Once that step succeeds, the saga can no longer roll back. Use 0 for no pivot.",
            kind: OptionKind::Number { least: 0, greatest: 64 },
            default: 0,
        };
        /// The first retriable step. This step and all later ones are retried until they succeed.
        retriable_from: u8 = OptionInfo {
            id: ids::RETRIABLE_FROM,
            name: "Retriable from",
            about: "The first step that is retried until it succeeds. All later steps are retried in the same way. Use 0 for \
                    no retriable steps.",
            kind: OptionKind::Number { least: 0, greatest: 64 },
            default: 0,
        };
        /// The initial stock in a checkout.
        stock: u8 = OptionInfo {
            id: ids::STOCK,
            name: "Items in stock",
            about: "The number of items in stock when the checkout starts.",
            kind: OptionKind::Number { least: 0, greatest: 9 },
            default: 2,
        };
        /// The customer whose payment is declined in a checkout.
        declined: u8 = OptionInfo {
            id: "declined",
            name: "Payment declined",
            about: "The customer whose payment is declined. Use 0 to accept every payment.",
            kind: OptionKind::Number { least: 0, greatest: 2 },
            default: 0,
        };
        /// The enabled mistake, if any.
        mistake: Option<Mistake> = Mistake::OPTION;
    }
}

choices! {
    /// The business domain, which determines the behaviour and names of the steps.
    pub enum Business {
        /// Abstract steps, named as in the papers: T1, C1.
        Steps: "steps", "T1, T2, …";
        /// The steps of a shop's checkout.
        Checkout: "checkout", "checkout: inventory, payment, shipping";
    }
}

mistakes! {
    NoKeys {
        id: ids::NO_KEYS,
        choice: "m14",
        name: "Do a repeated request again",
        about: "Steps and compensations are not idempotent: a repeated command takes effect again.",
        breaks: AtMostOnce,
        scenario: "m14-refunded-twice",
    }
    NoDirectionInKey {
        id: "M15",
        choice: "m15",
        name: "Take an undo for a repeat",
        about: "A step and its compensation use the same idempotency key, so a refund is \
                mistaken for a repeated charge.",
        breaks: AllOrNone,
        scenario: "m15-no-direction",
    }
    KeyAfterEffect {
        id: "M16",
        choice: "m16",
        name: "Log a step’s key separately",
        about: "The idempotency key is stored in a separate transaction, after the step takes effect.",
        breaks: AtMostOnce,
        scenario: "m16-key-after-effect",
    }
    NoTombstone {
        id: "M17",
        choice: "m17",
        name: "Log no tombstone",
        about: "If a compensation arrives before the step it undoes, the service does not record it, so the late step still runs.",
        breaks: NoLateStep,
        scenario: "m17-no-tombstone",
    }
    NoReplyIsNoEffect {
        id: "M18",
        choice: "m18",
        name: "Never undo an unanswered step",
        about: "The orchestrator assumes that a step with no reply was never executed.",
        breaks: AllOrNone,
        scenario: "m18-unknown-not-undone",
    }
    ForwardOrder {
        id: "M19",
        choice: "m19",
        name: "Undo the first step first",
        about: "Compensations run in the same order as the steps, not in reverse.",
        breaks: ReverseOrder,
        scenario: "m19-forward-order",
    }
    GivesUp {
        id: "M20",
        choice: "m20",
        name: "Skip an undo silently",
        about: "The orchestrator abandons a compensation after a few retries without alerting anyone.",
        breaks: AllOrNone,
        scenario: "m20-gives-up",
    }
    NoSemanticLock {
        id: "M22",
        choice: "m22",
        name: "Take no semantic lock",
        about: "Other sagas can read and change the data of an unfinished saga.",
        breaks: Isolation,
        scenario: "checkout-no-lock",
    }
    NoRetryAfterPivot {
        id: "M23",
        choice: "m23",
        name: "Give up after the pivot",
        about: "Steps after the pivot (the step that cannot be undone) are not retried.",
        breaks: AllOrNone,
        scenario: "m23-after-the-pivot",
    }
    LogInMemory {
        id: "X16",
        choice: "x16",
        name: "Log only in memory",
        about: "The saga log is kept only in memory.",
        breaks: SagaTermination,
        scenario: "x16-log-in-memory",
    }
    UndoOvertakesWork {
        id: "M28",
        choice: "m28",
        name: "Undo a step while it runs",
        about: "A compensation does not wait for a step that is still running.",
        breaks: NoLateStep,
        scenario: "m28-undo-overtakes-work",
    }
    UndoneSaysDone {
        id: "M29",
        choice: "m29",
        name: "Reply “done” to an undone step",
        about: "A service that receives a repeated command reports success even though it has already undone the step.",
        breaks: AllOrNone,
        scenario: "m29-undone-says-done",
    }
    LogNotResumed {
        id: "M30",
        choice: "m30",
        name: "Do nothing after a restart",
        about: "The orchestrator logs its progress but does not resume the saga after a restart.",
        breaks: SagaTermination,
        scenario: "m30-log-not-resumed",
    }
}

impl Config {
    /// Returns whether a step, counted from 0, always succeeds eventually, and so is retried until
    /// it does.
    pub(super) fn is_retriable(self, step: u8) -> bool {
        let from = self.retriable_from;
        from != 0 && step + 1 >= from && !self.makes(Mistake::NoRetryAfterPivot)
    }

    /// Returns whether a step, counted from 0, is the pivot: once it is done the saga only goes
    /// forward.
    pub(super) fn is_pivot(self, step: u8) -> bool {
        step + 1 == self.pivot
    }

    /// Returns whether the shop protects the data of an unfinished saga with a semantic lock.
    pub(super) fn has_lock(self) -> bool {
        self.business == Business::Checkout && !self.makes(Mistake::NoSemanticLock)
    }

    /// Validates the combination of options.
    pub(super) fn check(self, participants: u8) -> Result<(), &'static str> {
        let Self { pivot, retriable_from: retriable, .. } = self;
        let checkout = self.business == Business::Checkout;
        if checkout && participants != CHECKOUT_STEPS {
            return Err("a checkout has three steps: set the number of participants to 3");
        }
        if checkout && (1..CHECKOUT_STEPS).contains(&retriable) {
            return Err(
                "in a checkout, only shipping can be retriable: set `retriable-from` to 3 (the shipping step) or 0 (no retriable steps)",
            );
        }

        if pivot > participants {
            return Err("`pivot` cannot exceed the number of steps, which is one per participant");
        }
        if retriable > participants {
            return Err(
                "`retriable-from` cannot exceed the number of steps, which is one per participant",
            );
        }
        if retriable != 0 && pivot > retriable {
            return Err(
                "the pivot cannot come after the first retriable step, because by then the saga can no longer roll back: set `pivot` no higher than `retriable-from`",
            );
        }
        if pivot != 0 && pivot < participants && !(1..=pivot + 1).contains(&retriable) {
            return Err(
                "every step after the pivot has to be retriable, since the saga can no longer \
                 roll back: set `retriable-from` to the step after the pivot",
            );
        }

        match self.mistake {
            Some(Mistake::NoSemanticLock) if !checkout => {
                Err("mistake M22 applies only to the checkout: set `business` to checkout")
            }
            Some(Mistake::NoRetryAfterPivot) if pivot == 0 || pivot == participants => {
                Err("mistake M23 needs a step after the pivot: set `pivot` and `retriable-from`")
            }
            _ => Ok(()),
        }
    }
}
