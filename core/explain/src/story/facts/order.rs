//! Describes the final state of a customer's order, and any harm in it.

use alloc::{format, string::String, vec::Vec};

use coordinator_engine::{event::Event, trace::Trace};
use coordinator_protocols::{
    protocol::{Decision, FactValue, Note, Status, Work},
    vocabulary::saga::STOCK_FACT,
    words::times,
};

use super::events::note_of;
use crate::story::words::list;

const ITEM: usize = 0;
const CARD: usize = 1;
const PARCEL: usize = 2;

/// The price of an order, in dollars.
const PRICE: u32 = 30;

/// The words for the data of each of the shop's databases.
pub(crate) struct Goods {
    /// The subject of a sentence about it.
    pub(crate) name: &'static str,
    /// The past participles of the change and of its compensation.
    pub(crate) verbs: [&'static str; 2],
    /// The clause for data that never changed.
    untouched: &'static str,
}

pub(crate) const GOODS: [Goods; 5] = [
    Goods { name: "item", verbs: ["reserved", "released"], untouched: "no item is reserved" },
    Goods { name: "card", verbs: ["charged", "refunded"], untouched: "the card is not charged" },
    Goods { name: "parcel", verbs: ["shipped", "recalled"], untouched: "no parcel ships" },
    Goods { name: "bonus", verbs: ["credited", "deducted"], untouched: "no bonus is credited" },
    Goods { name: "invoice", verbs: ["issued", "voided"], untouched: "no invoice is issued" },
];

/// How often a change took effect, and how often it was undone.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Count {
    pub(crate) done: u32,
    pub(crate) undone: u32,
}

impl Count {
    /// Counts the effects of a saga's step in the first `cursor` steps of a run.
    pub(crate) fn of(trace: &Trace, cursor: u32, saga: u8, step: u8) -> Self {
        let mut count = Self::default();
        for note in trace.events_until(cursor).iter().filter_map(note_of) {
            count.done += u32::from(note == Note::Applied { saga, step });
            count.undone += u32::from(note == Note::Compensated { saga, step });
        }
        count
    }

    /// Returns the number of effects that remain.
    pub(crate) const fn left(self) -> u32 {
        self.done.saturating_sub(self.undone)
    }
}

/// Returns whether a step is compensated at any time in a run.
pub(crate) fn is_undone(trace: &Trace, saga: u8, step: u8) -> bool {
    Count::of(trace, trace.len(), saga, step).undone > 0
}

/// Returns the verb and the object of a step or its compensation, if the run has the steps of the
/// shop.
pub(crate) fn shop_action(
    trace: &Trace,
    step: u8,
    undoes: bool,
) -> Option<(&'static str, &'static str)> {
    let action = trace.setup.shop_action(step, undoes)?;
    if has_usual_steps(trace) { Some(action) } else { None }
}

/// Returns whether each step is the work of the service with its number. A program may number its
/// steps otherwise.
pub fn has_usual_steps(trace: &Trace) -> bool {
    let is_usual = |event: &Event| match *event {
        Event::WorkBegan { process, work: Work::Step(step) | Work::Compensate(step) }
        | Event::Noted {
            process,
            note: Note::Applied { step, .. } | Note::Compensated { step, .. },
        } => trace.setup.workers().into_iter().nth(step.into()) == Some(process),
        _ => true,
    };
    trace.setup.is_built_in() || trace.events.iter().all(is_usual)
}

/// Returns whether the participants of a run are the shop's databases, in their usual order and
/// with their usual steps.
pub(crate) fn is_order(trace: &Trace) -> bool {
    let mut steps = (0..).zip(trace.setup.workers());
    steps.all(|(step, _)| trace.setup.shop_action(step, false).is_some()) && has_usual_steps(trace)
}

/// The changes that one order made to each database.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Order(pub(crate) Vec<Count>);

impl Order {
    /// Returns the order of a saga at the end of a run, if it is one of the shop.
    pub(crate) fn of_saga(trace: &Trace, saga: u8) -> Option<Self> {
        if !is_order(trace) {
            return None;
        }
        let steps = (0..).zip(trace.setup.workers());
        Some(Self(steps.map(|(step, _)| Count::of(trace, trace.len(), saga, step)).collect()))
    }

    fn left(&self, place: usize) -> Option<u32> {
        self.0.get(place).map(|count| count.left())
    }

    /// Returns the state of each database, except the `hidden` ones, as a sentence without its full
    /// stop.
    pub(crate) fn state(&self, hidden: &[usize]) -> String {
        let (mut changed, mut others) = (Vec::new(), Vec::new());
        // The databases after the third are only mentioned if they differ from it.
        let is_shown = |place: &usize| {
            !hidden.contains(place) && (*place <= PARCEL || self.0[*place] != self.0[PARCEL])
        };
        let is_changed = |place: &usize| self.0[*place].done != self.0[*place].undone;
        let (first, last): (Vec<_>, Vec<_>) =
            (0..self.0.len()).filter(is_shown).partition(is_changed);

        for (number, place) in first.into_iter().chain(last).enumerate() {
            let (Count { done, undone }, goods) = (self.0[place], &GOODS[place]);
            let (the, name, [did, undid]) =
                (if number == 0 { "The" } else { "the" }, goods.name, goods.verbs);
            let clause = match (done, undone) {
                (0, 0) if number == 0 => format!("The {name} is not {did}"),
                (0, 0) => goods.untouched.into(),
                (1, 0) if place == CARD => format!("{the} card is charged ${PRICE}"),
                (1, 0) => format!("{the} {name} is {did}"),
                (_, 0) => format!("{the} {name} is {did} {}", times(done)),
                (0, _) => format!("{the} {name} is {undid} without being {did}"),
                (1, 2..) => format!("{the} {name} is {undid} {}", times(undone)),
                _ if done == undone => format!("{the} {name} is {undid}"),
                _ => format!("{the} {name} is {did} {} and {undid} {}", times(done), times(undone)),
            };
            if done == undone { &mut others } else { &mut changed }.push(clause);
        }

        let but = if changed.is_empty() || others.is_empty() { "" } else { ", but " };
        format!("{}{but}{}", list(&changed), list(&others))
    }

    /// Returns the result for one of several customers, as a predicate such as `pays nothing`.
    pub(crate) fn share(&self) -> String {
        match (self.left(CARD).unwrap_or(0) * PRICE, self.left(PARCEL)) {
            (0, Some(1..)) => "gets a parcel without paying".into(),
            (0, _) => "pays nothing".into(),
            (paid, Some(0)) => format!("pays ${paid} and gets no parcel"),
            (paid, Some(_)) => format!("pays ${paid} and gets a parcel"),
            (paid, None) => format!("pays ${paid}"),
        }
    }

    /// Returns the worst result of a step or a compensation that took effect more than once.
    pub(crate) fn repetition(&self, step: u8, undoes: bool) -> Option<Harm> {
        let (place, count) = (usize::from(step), *self.0.get(usize::from(step))?);
        Some(match (place, undoes) {
            (CARD, false) if count.left() > 1 => Harm::Overpaid(count.left()),
            (CARD, true) if count.undone > count.done => Harm::OverRefunded(count),
            _ => Harm::Repeated {
                place,
                undoes,
                count: if undoes { count.undone } else { count.done },
            },
        })
    }

    /// Returns the worst result of an order that is half done, given how its saga ended.
    pub(crate) fn half_done(&self, ended: Option<Decision>) -> Option<Harm> {
        let paid = self.left(CARD).unwrap_or(0);
        let kept = (0..self.0.len()).find(|place| self.0[*place].left() > 0);
        let missing = (0..self.0.len()).find(|place| self.0[*place].left() == 0);

        Some(match (paid, self.0.get(PARCEL), ended) {
            (1.., _, Some(Decision::Abort)) => Harm::NotRefunded(paid),
            (1.., Some(Count { done: 0, .. }), _) => Harm::NeverShips(paid),
            (0, Some(parcel), _) if parcel.left() > 0 => Harm::Unpaid,
            (.., Some(Decision::Commit)) => Harm::Missing(missing?),
            (.., None) if missing.is_none() => return None,
            _ => Harm::Kept { place: kept?, is_cancelled: ended.is_some() },
        })
    }
}

/// The harm to the customer or the shop. An unnamed number is a count of charges or an index into
/// [`GOODS`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Harm {
    Overpaid(u32),
    OverRefunded(Count),
    Repeated {
        place: usize,
        undoes: bool,
        count: u32,
    },
    NeverShips(u32),
    NotRefunded(u32),
    Unpaid,
    Missing(usize),
    Kept {
        place: usize,
        is_cancelled: bool,
    },
    /// A step took effect after its compensation.
    Late(u8),
    /// The first step was undone before the second.
    WrongOrder(u8, u8),
    /// The saga first ended with this decision, and later with the other.
    Reversed(Decision),
    WrongStock {
        shown: u32,
        right: u32,
    },
    /// The saga was refused because of a reservation that was then undone.
    FalselySoldOut,
}

fn customer(trace: &Trace, saga: u8) -> String {
    let is_alone = trace.setup.leaders().len() == 1;
    if is_alone { "The customer".into() } else { format!("Customer {}", saga + 1) }
}

/// Returns the name of a database's data, and the past participle of its change or its
/// compensation.
fn words(place: usize, undoes: bool) -> (&'static str, &'static str) {
    (GOODS[place].name, GOODS[place].verbs[usize::from(undoes)])
}

impl Harm {
    pub(crate) fn sentence(self, trace: &Trace, saga: u8) -> String {
        let customer = customer(trace, saga);
        match self {
            Self::Overpaid(count) => {
                format!("{customer} paid ${} for a ${PRICE} order.", count * PRICE)
            }
            Self::OverRefunded(Count { done, undone }) => {
                format!("{customer} paid ${}, and was refunded ${}.", done * PRICE, undone * PRICE)
            }
            Self::Repeated { place, undoes, count } => {
                let (name, did) = words(place, undoes);
                format!("The {name} was {did} {} for one order.", times(count))
            }
            Self::NeverShips(count) => {
                format!("{customer} paid ${}, and the parcel never ships.", count * PRICE)
            }
            Self::NotRefunded(count) => format!(
                "{customer} paid ${} for a cancelled order, and never gets it back.",
                count * PRICE
            ),
            Self::Unpaid => format!("{customer} got the parcel, and paid nothing."),
            Self::Missing(place) => {
                let (name, did) = words(place, false);
                format!("The order was completed, but the {name} is not {did}.")
            }
            Self::Kept { place, is_cancelled } => {
                let ((name, did), end) = (
                    words(place, false),
                    if is_cancelled { "was cancelled" } else { "never finishes" },
                );
                format!("The {name} stays {did} for an order that {end}.")
            }
            Self::Late(step) => {
                let (name, did) = words(step.into(), false);
                format!("The {name} was {did} after that step had been cancelled.")
            }
            Self::WrongOrder(first, second) => {
                let [(name, undid), (other, also)] =
                    [first, second].map(|step| words(step.into(), true));
                format!("The {name} was {undid} too early, before the {other} was {also}.")
            }
            Self::Reversed(Decision::Commit) => {
                "The order was completed, and later cancelled.".into()
            }
            Self::Reversed(Decision::Abort) => {
                "The order was cancelled, and later completed.".into()
            }
            Self::WrongStock { shown, right } => {
                format!("The stock count is {shown}, but should be {right}.")
            }
            Self::FalselySoldOut => {
                format!("{customer} was told “sold out”, but the item is still in stock.")
            }
        }
    }
}

/// The stock count of a checkout at the end of a run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Stock {
    pub(crate) shown: u32,
    /// The initial count, less the reservations that remain.
    pub(crate) right: u32,
}

impl Stock {
    pub(crate) fn of(trace: &Trace) -> Option<Self> {
        if !trace.setup.is_built_in() {
            return None;
        }

        let inventory = trace.setup.workers().into_iter().next()?;
        let mut counts = trace.events.iter().filter_map(|event| match event {
            Event::Changed { process, status, .. } if *process == inventory => stock_in(status),
            _ => None,
        });
        let (initial, last) = (counts.next()?, counts.next_back());

        let reserved = |(saga, _)| Order::of_saga(trace, saga)?.left(ITEM);
        let reserved = (0..).zip(trace.setup.leaders()).map(reserved).sum::<Option<u32>>()?;
        Some(Self { shown: last.unwrap_or(initial), right: initial.checked_sub(reserved)? })
    }
}

/// Returns the stock count that a service reports.
pub(crate) fn stock_in(status: &Status) -> Option<u32> {
    let fact = status.facts.iter().find(|fact| fact.name == STOCK_FACT)?;
    if let FactValue::Number(count) = fact.value { Some(count) } else { None }
}
