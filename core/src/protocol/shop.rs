//! The online shop that gives names to the processes of commit protocols and sagas.

use super::{ProcessId, Setup, StoryRole};

/// The name of each database, and the past participles of its step and its compensation.
const DATABASES: [(&str, (&str, &str)); 5] = [
    ("Inventory", ("reserved", "released")),
    ("Payment", ("charged", "refunded")),
    ("Shipping", ("shipped", "recalled")),
    ("Loyalty", ("credited", "deducted")),
    ("Invoicing", ("invoiced", "voided")),
];

/// The verbs of each database's step and compensation, and their object.
const ACTIONS: [(&str, &str, &str); DATABASES.len()] = [
    ("reserve", "release", "the item"),
    ("charge", "refund", "$30"),
    ("ship", "recall", "the parcel"),
    ("credit", "deduct", "the points"),
    ("issue", "void", "the invoice"),
];

const OTHERS: [(&str, &str); 14] = [
    ("C", "Checkout"),
    ("L", "Checkout"),
    ("O", "Checkout"),
    ("O1", "Checkout 1"),
    ("O2", "Checkout 2"),
    ("O3", "Checkout 3"),
    ("L2", "Standby"),
    ("L3", "Standby 2"),
    ("bus", "Event bus"),
    ("a1", "Acceptor 1"),
    ("a2", "Acceptor 2"),
    ("a3", "Acceptor 3"),
    ("a4", "Acceptor 4"),
    ("a5", "Acceptor 5"),
];

impl Setup {
    /// Returns the part that a process has in the shop, whether or not the run shows it.
    ///
    /// Only the usual short names have one, so a program keeps the names that it chose. If there are more participants
    /// or acceptors than the shop has, all of them keep their short names.
    pub(super) fn shop_role(&self, id: ProcessId) -> Option<StoryRole> {
        let (short, process) = (self.name(id), self.processes.get(id.index())?);
        if self.workflow().is_some() {
            return process.role.leads().then_some(StoryRole::new("", "Orchestrator", ("", "")));
        }
        if !self.script.transactions.is_empty()
            || self.with_role(process.role).len() as usize > DATABASES.len()
        {
            return None;
        }
        if process.role.works() {
            let number: usize = short.strip_prefix(['p', 's'])?.parse().ok()?;
            let (name, verbs) = DATABASES.get(number.checked_sub(1)?)?;
            return Some(StoryRole::new("", name, *verbs));
        }
        let (_, name) = OTHERS.iter().find(|(known, _)| *known == short)?;
        Some(StoryRole::new("", name, ("", "")))
    }

    /// Returns the verb and the object of a saga's step or its compensation, such as `("charge", "$30")`.
    pub(crate) fn shop_action(
        &self,
        step: u8,
        undoes: bool,
    ) -> Option<(&'static str, &'static str)> {
        let service = self.workers().into_iter().nth(step.into()).filter(|_| self.is_shop())?;
        let name = self.story_role(service)?.name;
        let (forward, backward, object) = ACTIONS[DATABASES.iter().position(|it| it.0 == name)?];
        Some((if undoes { backward } else { forward }, object))
    }

    /// Returns whether display names come from the shop.
    pub(crate) const fn is_shop(&self) -> bool {
        self.config.is_shop
    }

    pub(crate) const fn set_shop(&mut self, is_shop: bool) {
        self.config.is_shop = is_shop;
    }
}
