//! The names under which processes are shown. They come from the online shop, from a
//! protocol's own business example, or from a user's workflow.

mod shop;

use alloc::string::String;

use crate::protocol::{ProcessId, ProcessSet, Setup, StoryRole, join_names};

impl Setup {
    /// Returns the name to show for a process, such as `Payment`. Defaults to [`Setup::name`].
    pub fn display_name(&self, id: ProcessId) -> &str {
        let service = || self.program.as_ref()?.service_name(id.index().checked_sub(1)?);
        let name = self.story_role(id).map(|role| role.name);
        name.or_else(service).unwrap_or_else(|| self.name(id))
    }

    /// Returns the name to show for the group of a replica, such as `Payment` for `Payment B`. Any
    /// other process has its own display name.
    pub fn group_name(&self, id: ProcessId) -> &str {
        let Some(group) = self.group(id) else { return self.display_name(id) };
        let in_shop = self.shop_role_of_group(id).filter(|_| self.is_shop());
        in_shop.map_or(&group.name, |role| role.name)
    }

    /// Returns the display name of the process with this short name. Any other word stays.
    pub fn display_name_of<'a>(&'a self, word: &'a str) -> &'a str {
        self.named(word).map_or(word, |id| self.display_name(id))
    }

    /// Returns the start of a display name, such as `Inv.`. It ends in a consonant, and tells
    /// Inventory from Invoicing.
    pub fn abbreviated_name(&self, id: ProcessId) -> &str {
        match self.display_name(id) {
            "Inventory" => "Inv.",
            "Payment" => "Pay.",
            "Loyalty" => "Loy.",
            "Shipping" => "Ship.",
            "Checkout" => "Check.",
            "Invoicing" => "Invoic.",
            name => name,
        }
    }

    /// Returns the display names of a set as a list, such as `Inventory and Payment`.
    pub fn display_names(&self, set: ProcessSet) -> String {
        join_names(set, &|id| self.display_name(id))
    }

    /// Returns the name of a process's role, such as `participant` or `timestamp service`.
    pub fn role_name(&self, id: ProcessId) -> &'static str {
        let name = |role| {
            if self.is_shop() && self.is_order_log(role) { "order log" } else { role.name() }
        };
        self.processes.get(id.index()).map_or("", |process| name(process.role))
    }

    /// Looks up a process by name, ignoring case, or by role if only one process has that role. The
    /// name of a group means its first replica.
    pub fn meant_by(&self, word: &str) -> Option<ProcessId> {
        if let Some(exact) = self.named(word) {
            return Some(exact);
        }
        let word = word.to_ascii_lowercase();
        let word = word.strip_prefix("the ").unwrap_or(&word);
        let mut meant = self.ids().filter(|id| {
            self.name(*id).eq_ignore_ascii_case(word)
                || self.display_name(*id).eq_ignore_ascii_case(word)
                || self.shop_role(*id).is_some_and(|role| role.name.eq_ignore_ascii_case(word))
                || self.general_store_name(*id).is_some_and(|name| name.eq_ignore_ascii_case(word))
                || self.role_name(*id) == word
                || (self.group_of(*id) == *id && self.is_name_of_group(*id, word))
        });
        match (meant.next(), meant.next()) {
            (Some(only), None) => Some(only),
            _ => None,
        }
    }

    /// Returns whether a word is the short name of a replica's group, or its name in the shop.
    pub fn is_name_of_group(&self, id: ProcessId, word: &str) -> bool {
        self.group(id).is_some_and(|group| group.name.eq_ignore_ascii_case(word))
            || self.shop_role_of_group(id).is_some_and(|role| role.name.eq_ignore_ascii_case(word))
    }

    /// Returns the part that a process has in the business example of the run, if it has one.
    pub fn story_role(&self, id: ProcessId) -> Option<StoryRole> {
        let own = self.config.story.iter().find(|role| role.process == self.name(id));
        self.is_shop().then(|| self.shop_role(id)).flatten().or_else(|| own.copied())
    }
}
