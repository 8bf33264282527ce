//! The online shop that gives names to the processes of commit protocols, sagas and stores.

use crate::{
    protocol::{ProcessId, ProgramKind, Role, Setup, StoryRole},
    vocabulary::store::{BALANCE, SHIPMENT, STOCK},
};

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

/// Lists each name of a group with the names of its replicas.
macro_rules! lettered {
    ($($name:literal),*) => {
        [$(($name, [concat!($name, " A"), concat!($name, " B"), concat!($name, " C")])),*]
    };
}

const REPLICAS: [(&str, [&str; 3]); DATABASES.len() + 1] =
    lettered!["Checkout", "Inventory", "Payment", "Shipping", "Loyalty", "Invoicing"];

/// The number of acceptors in [`OTHERS`].
const ACCEPTORS: usize = 9;

const OTHERS: [(&str, &str); 20] = [
    ("C", "Checkout"),
    ("L", "Checkout"),
    ("O", "Checkout"),
    ("O1", "Checkout 1"),
    ("O2", "Checkout 2"),
    ("O3", "Checkout 3"),
    ("L2", "Standby"),
    ("L3", "Standby 2"),
    ("L4", "Standby 3"),
    ("L5", "Standby 4"),
    ("bus", "Event bus"),
    ("a1", "Acceptor 1"),
    ("a2", "Acceptor 2"),
    ("a3", "Acceptor 3"),
    ("a4", "Acceptor 4"),
    ("a5", "Acceptor 5"),
    ("a6", "Acceptor 6"),
    ("a7", "Acceptor 7"),
    ("a8", "Acceptor 8"),
    ("a9", "Acceptor 9"),
];

/// The index of a built-in choreography's option `delivery`, which links store. Its default
/// bypasses the bus.
const DELIVERY: usize = 0;

const CLIENTS: [&str; 4] = ["Client 1", "Client 2", "Client 3", "Client 4"];
const CUSTOMERS: [&str; 4] = ["Customer 1", "Customer 2", "Customer 3", "Customer 4"];
const CLIENT_RETRIES: [&str; 3] = ["Client 1 (retry)", "Client 2 (retry)", "Client 3 (retry)"];
const CUSTOMER_RETRIES: [&str; 3] =
    ["Customer 1 (retry)", "Customer 2 (retry)", "Customer 3 (retry)"];
const SHARDS: [&str; 8] =
    ["Shard 1", "Shard 2", "Shard 3", "Shard 4", "Shard 5", "Shard 6", "Shard 7", "Shard 8"];
/// The keys of a checkout, in the order of the databases that hold them.
const CHECKOUT_KEYS: [&str; 3] = [STOCK, BALANCE, SHIPMENT];

impl Setup {
    /// Returns the part that a process has in the shop, whether or not the run shows it.
    ///
    /// Only the usual short names have one, so a program keeps the names that it chose. If there
    /// are more participants or acceptors than the shop has, all of them keep their short names.
    pub(super) fn shop_role(&self, id: ProcessId) -> Option<StoryRole> {
        let role = self.processes.get(id.index())?.role;
        if self.is_replicated() {
            let whole = self.shop_role_of_group(id)?;
            let (_, names) = REPLICAS.iter().find(|(name, _)| *name == whole.name)?;
            let place = self.replicas_of(id).into_iter().position(|other| other == id)?;
            return Some(StoryRole { name: names.get(place)?, ..whole });
        }

        match self.program_kind() {
            None | Some(ProgramKind::Lab | ProgramKind::External) => {
                self.shop_role_of_name(self.name(id), role)
            }
            Some(ProgramKind::Workflow) => {
                role.leads().then_some(StoryRole::new("", "Orchestrator", ("", "")))
            }
            Some(ProgramKind::Design) => None,
        }
    }

    /// Returns the part that the group of a replica has in the shop.
    pub(super) fn shop_role_of_group(&self, id: ProcessId) -> Option<StoryRole> {
        let role = self.processes.get(self.group_of(id).index())?.role;
        self.shop_role_of_name(&self.group(id)?.name, role)
    }

    fn shop_role_of_name(&self, short: &str, role: Role) -> Option<StoryRole> {
        if !self.script.transactions.is_empty() {
            let name = self.store_name(short, role, self.is_checkout_script())?;
            return Some(StoryRole::new("", name, ("", "")));
        }
        let most = if role == Role::Acceptor { ACCEPTORS } else { DATABASES.len() };
        if self.with_role(role).len() as usize > most {
            return None;
        }

        if role.works() {
            let number: usize = short.strip_prefix(['p', 's'])?.parse().ok()?;
            let (name, verbs) = DATABASES.get(number.checked_sub(1)?)?;
            return Some(StoryRole::new("", name, *verbs));
        }

        if self.is_order_log(role) {
            return Some(StoryRole::new("", "Order log", ("", "")));
        }

        let (_, name) = OTHERS.iter().find(|(known, _)| *known == short)?;
        Some(StoryRole::new("", name, ("", "")))
    }

    /// Returns whether the shop calls a process with this role its order log: it is a bus that
    /// passes no events on, and only records the ending. A user's program may use its bus in either
    /// way.
    pub(super) fn is_order_log(&self, role: Role) -> bool {
        role == Role::Bus && self.is_built_in() && self.options.get(DELIVERY) == 0
    }

    /// Returns whether a store's script is a checkout, whose shards are the shop's databases.
    fn is_checkout_script(&self) -> bool {
        let shards = self.workers().len() as usize;
        let keys = self.script.transactions.iter().flatten().map(|it| it.object);
        shards == CHECKOUT_KEYS.len()
            && keys
                .clone()
                .all(|key| self.key_name(key) == CHECKOUT_KEYS[usize::from(key) % shards])
            && CHECKOUT_KEYS.iter().all(|name| keys.clone().any(|key| self.key_name(key) == *name))
    }

    /// Returns the name that a store's process has under any script, such as `Shard 1`.
    pub(super) fn general_store_name(&self, id: ProcessId) -> Option<&'static str> {
        let is_store = !self.script.transactions.is_empty();
        let role = self.processes.get(id.index()).filter(|_| is_store)?.role;
        self.store_name(self.name(id), role, false)
    }

    /// Returns the display name of a store's client, shard or timestamp service.
    fn store_name(&self, short: &str, role: Role, is_checkout: bool) -> Option<&'static str> {
        let place = |prefix| short.strip_prefix(prefix)?.parse::<usize>().ok()?.checked_sub(1);
        let shards = self.workers().len() as usize;
        if let Some(original) = place('T').and_then(|own| self.values.as_ref()?.original_of(own)) {
            let names = if is_checkout { CUSTOMER_RETRIES } else { CLIENT_RETRIES };
            return names.get(original).copied();
        }

        match role {
            Role::Client if is_checkout => CUSTOMERS.get(place('T')?).copied(),
            Role::Client => CLIENTS.get(place('T')?).copied(),
            Role::TimestampService => Some("Timestamps"),
            _ if is_checkout => Some(DATABASES.get(place('s')?)?.0),
            _ if shards == 1 => place('s').map(|_| "Database"),
            _ if shards > SHARDS.len() => None,
            _ => SHARDS.get(place('s')?).copied(),
        }
    }

    /// Returns the verb and the object of a saga's step or its compensation, such as
    /// `("charge", "$30")`.
    pub fn shop_action(&self, step: u8, undoes: bool) -> Option<(&'static str, &'static str)> {
        let is_store = !self.script.transactions.is_empty();
        if !self.is_shop() || is_store {
            return None;
        }

        let service = self.workers().into_iter().nth(step.into())?;
        let name = self.story_role(service)?.name;
        let (forward, backward, object) = ACTIONS[DATABASES.iter().position(|it| it.0 == name)?];
        Some((if undoes { backward } else { forward }, object))
    }

    /// Returns whether display names come from the shop.
    pub const fn is_shop(&self) -> bool {
        self.config.is_shop
    }

    /// Sets whether display names come from the shop.
    pub const fn set_shop(&mut self, is_shop: bool) {
        self.config.is_shop = is_shop;
    }
}
