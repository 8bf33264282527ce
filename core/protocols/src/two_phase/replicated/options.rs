//! The options of replicated two-phase commit, and its known implementation mistakes.

use crate::protocol::{OptionInfo, OptionKind, mistakes, options};

options! {
    /// The options of replicated two-phase commit.
    pub struct Config {
        /// The highest term in a group.
        terms: u8 = TERMS;
        /// The enabled mistake, if any.
        mistake: Option<Mistake> = Mistake::OPTION;
    }
}

/// The limit on terms. Real systems have none.
pub(super) const TERMS: OptionInfo = OptionInfo {
    id: "terms",
    name: "Terms",
    about: "The number of terms that a group may use. Its first leader has term 1, and each election takes \
        another. Real systems have no such limit; here it keeps the number of states finite.",
    kind: OptionKind::Number { least: 1, greatest: 16 },
    default: 8,
};

mistakes! {
    YesBeforeChosen {
        id: "M38",
        choice: "m38",
        name: "Vote YES, then replicate",
        about: "A participant's leader sends YES before a majority has stored its prepare record.",
        breaks: Agreement,
        scenario: "m38-yes-before-chosen",
    }
    LeadsUnasked {
        id: "M39",
        choice: "m39",
        name: "Lead without asking a majority",
        about: "A new leader starts from its own log, without asking a majority for a newer one.",
        breaks: Agreement,
        scenario: "m39-stale-leader",
    }
}
