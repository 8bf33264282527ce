//! The vocabulary of the built-in sagas: commands for an orchestration, and events for a
//! choreography.

use alloc::{format, string::String};

use crate::protocol::{Role, Setup};

/// The assumption of the rule sheets of both kinds of saga.
pub(crate) const ASSUMPTION: &str = "These rules assume that an order arrives once (a crash before its first record drops it), \
     that logs survive crashes, that crashed processes restart, and that whatever is retried \
     forever succeeds in the end. Messages may be lost, repeated or late, and others can see a \
     half-done order.";

/// The names of each step and its compensation in a checkout, which has them in place of `T1` and
/// `C1`.
pub(crate) const CHECKOUT_NAMES: [(&str, &str); 3] = [
    ("ReserveInventory", "ReleaseReservation"),
    ("ChargePayment", "RefundPayment"),
    ("CreateShipment", "CancelShipment"),
];

/// The names of a service's facts about its step in each of two sagas.
pub const STEP_FACTS: [&str; 2] = ["saga 1", "saga 2"];

/// The ids of the options and mistakes that change the meaning of a run.
pub mod ids {
    pub const BUSINESS: &str = "business";
    pub const PIVOT: &str = "pivot";
    pub const RETRIABLE_FROM: &str = "retriable-from";
    pub const STOCK: &str = "stock";
    pub const DELIVERY: &str = "delivery";
    pub const FAILURE: &str = "failure";
    pub const NO_KEYS: &str = "M14";
    pub const NO_OUTBOX: &str = "M21";
}

/// The fact in which Inventory reports its stock.
pub const STOCK_FACT: &str = "stock";
/// The state of an orchestrator that waits for the reply to a step.
pub const EXECUTING: &str = "EXECUTING";
/// The state of an orchestrator that waits for the reply to a compensation.
pub const COMPENSATING: &str = "COMPENSATING";

/// The shop's words for one step.
struct Words {
    /// The commands for the step and its compensation.
    commands: [&'static str; 2],
    /// The events that the step was done, compensated, failed or cancelled.
    events: [&'static str; 4],
}

/// The words for each of the shop's services, in order.
const SHOP: [Words; 5] = [
    Words {
        commands: ["Reserve", "Release"],
        events: ["ItemReserved", "ItemReleased", "ReserveFailed", "CancelReserve"],
    },
    Words {
        commands: ["Charge", "Refund"],
        events: ["CardCharged", "CardRefunded", "ChargeFailed", "CancelCharge"],
    },
    Words {
        commands: ["Ship", "Recall"],
        events: ["ParcelShipped", "ParcelRecalled", "ShippingFailed", "CancelShipping"],
    },
    Words {
        commands: ["Credit", "Deduct"],
        events: ["PointsCredited", "PointsDeducted", "CreditFailed", "CancelCredit"],
    },
    Words {
        commands: ["Invoice", "Void"],
        events: ["InvoiceIssued", "InvoiceVoided", "InvoiceFailed", "CancelInvoice"],
    },
];

/// The work that a message or a record concerns. Steps count from 0.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Call {
    Step(u8),
    Compensation(u8),
    /// Releases the semantic lock of a checkout.
    Unlock,
}

/// The result of a call.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Answer {
    Done,
    Refused,
    Failed,
    Busy,
    /// In a choreography, the previous service timed out, so the step must no longer take effect.
    Cancelled,
}

/// A message of a built-in saga.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SagaMessage {
    Command(Call),
    Reply(Call, Answer),
    Event(Call, Answer),
    /// Confirms that an event need not be resent.
    Receipt(Call, Answer),
}

/// A record that a service writes about a call.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SagaRecord {
    /// The effect with its idempotency key, unless a mistake leaves keys out.
    EffectAndKey,
    /// The effect with its outgoing event, unless a mistake leaves the outbox out.
    EffectAndEvent,
    /// The effect, whose key is written later.
    Effect,
    Key,
    Refusal,
    Tombstone,
}

const ANSWERS: [(&str, Answer); 5] = [
    ("done", Answer::Done),
    ("refused", Answer::Refused),
    ("failed", Answer::Failed),
    ("busy", Answer::Busy),
    ("cancelled", Answer::Cancelled),
];

/// The text before and after the call in the name of each record.
const RECORDS: [(&str, &str, SagaRecord); 6] = [
    ("", " and its key", SagaRecord::EffectAndKey),
    ("", " and its event", SagaRecord::EffectAndEvent),
    ("", " without a key", SagaRecord::Effect),
    ("the key of ", "", SagaRecord::Key),
    ("the refusal of ", "", SagaRecord::Refusal),
    ("the tombstone of ", "", SagaRecord::Tombstone),
];

impl Answer {
    /// Decodes the last word of a reply to an orchestrator. Workflows and most programs use these
    /// three.
    pub fn of_reply(name: &str) -> Option<Self> {
        let (_, word) = name.rsplit_once(' ')?;
        ANSWERS[..3].iter().find(|it| it.0 == word).map(|it| it.1)
    }
}

impl Setup {
    pub fn is_built_in_saga(&self) -> bool {
        self.is_built_in() && !self.with_role(Role::Service).is_empty()
    }

    /// Decodes a message of a built-in saga.
    pub fn saga_message(&self, name: &str) -> Option<SagaMessage> {
        let name = self.is_built_in_saga().then_some(name)?;
        let receipt = name.strip_prefix("receipt of ");
        let Some((call, answer)) = receipt.unwrap_or(name).split_once(' ') else {
            return Call::parse(name).map(SagaMessage::Command);
        };

        let (call, &(_, answer)) = (Call::parse(call)?, ANSWERS.iter().find(|it| it.0 == answer)?);
        Some(match receipt {
            Some(_) => SagaMessage::Receipt(call, answer),
            None if self.with_role(Role::Bus).is_empty() => SagaMessage::Reply(call, answer),
            None => SagaMessage::Event(call, answer),
        })
    }

    /// Decodes a record that a service of a built-in saga writes about a call.
    pub fn saga_record(&self, name: &str) -> Option<(SagaRecord, Call)> {
        let name = self.is_built_in_saga().then_some(name)?;
        RECORDS.iter().find_map(|(before, after, record)| {
            Some((*record, Call::parse(name.strip_circumfix(before, after)?)?))
        })
    }
}

/// Returns the shop's words for a step, unless the saga has more steps than the shop has services.
fn words(setup: &Setup, step: u8) -> Option<&'static Words> {
    if setup.workers().len() as usize > SHOP.len() {
        return None;
    }
    SHOP.get(usize::from(step))
}

fn parse_step(number: &str) -> Option<u8> {
    number.parse::<u8>().ok()?.checked_sub(1)
}

impl Call {
    fn parse(name: &str) -> Option<Self> {
        let checkout = (0..).zip(CHECKOUT_NAMES).find_map(|(step, (forward, backward))| {
            let compensation = (name == backward).then_some(Self::Compensation(step));
            (name == forward).then_some(Self::Step(step)).or(compensation)
        });

        checkout.or_else(|| match name.split_at_checked(1)? {
            ("T", number) => parse_step(number).map(Self::Step),
            ("C", number) => parse_step(number).map(Self::Compensation),
            _ => (name == "ReleaseLock").then_some(Self::Unlock),
        })
    }

    /// Returns the shop's command, such as `Charge`, or else a phrase such as `Step 6`.
    pub fn label(self, setup: &Setup) -> String {
        let (step, side, plain) = match self {
            Self::Step(step) => (step, 0, "Step"),
            Self::Compensation(step) => (step, 1, "Undo"),
            Self::Unlock => return "Unlock".into(),
        };
        let plain = || format!("{plain} {}", u16::from(step) + 1);
        words(setup, step).map_or_else(plain, |it| it.commands[side].into())
    }

    fn reply(self, setup: &Setup, answer: Answer) -> String {
        let word = ANSWERS.iter().find(|it| it.1 == answer).expect("every answer has a word").0;
        format!("{} {word}", self.label(setup))
    }

    fn event(self, setup: &Setup, answer: Answer) -> String {
        let (step, kind) = match (self, answer) {
            (Self::Step(step), Answer::Done) => (step, 0),
            (Self::Compensation(step), Answer::Done) => (step, 1),
            (Self::Step(step), Answer::Failed) => (step, 2),
            (Self::Step(step), Answer::Cancelled) => (step, 3),
            _ => return self.reply(setup, answer),
        };
        words(setup, step).map_or_else(|| self.reply(setup, answer), |it| it.events[kind].into())
    }
}

impl SagaMessage {
    /// Returns the message in the shop's words.
    pub fn label(self, setup: &Setup) -> String {
        match self {
            Self::Command(call) => call.label(setup),
            Self::Reply(call, answer) => call.reply(setup, answer),
            Self::Event(call, answer) => call.event(setup, answer),
            Self::Receipt(call, answer) => format!("receipt for {}", call.event(setup, answer)),
        }
    }
}

/// Translates the name of a record. A service's record keeps its form, which its protocol then
/// shortens.
pub(super) fn record_name(setup: &Setup, name: &str) -> Option<String> {
    if let Some((record, call)) = setup.saga_record(name) {
        let (before, after, _) = RECORDS.iter().find(|it| it.2 == record)?;
        return Some(format!("{before}{}{after}", call.label(setup)));
    }
    if let Some(SagaMessage::Receipt(call, answer)) = setup.saga_message(name) {
        return Some(format!("{} delivered", call.event(setup, answer)));
    }

    if !setup.is_built_in_saga() {
        return None;
    }
    let next = match name.split_once(' ')? {
        ("step", number) => Call::Step(parse_step(number)?),
        ("compensate", number) => Call::Compensation(parse_step(number)?),
        _ => return None,
    };
    Some(format!("next: {}", next.label(setup)))
}
