//! The clauses of its rule sheet that a built-in protocol names while it handles an input.
//!
//! Citations are neither effects nor state, so no digest or search depends on them.
//!
//! Every effect of a built-in commit protocol or saga must follow a citation, so that Play can highlight
//! the rule that caused it. A rule's explanation states only what the process knew, so that it stays
//! true under every fault and mistake.

use arrayvec::ArrayVec;

use super::{Machine, Outbox};
use crate::num::bounded;

/// The maximum number of citations for one input. A saga's service needs the most, when it finishes
/// one request and then serves its queue.
const MAX_CITATIONS: usize = 16;

/// A clause that applies to an input. It accounts for the effects up to those of the next citation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Citation {
    /// The value of a variant of the protocol's `Clause`.
    pub clause: u8,
    /// The number of earlier sends, writes and starts of work for the same input.
    pub first_effect: u16,
}

pub(crate) type Citations = ArrayVec<Citation, MAX_CITATIONS>;

impl<M: Machine> Outbox<M> {
    /// Names the clause that the following effects carry out. A clause may have no effects.
    ///
    /// Returns the outbox, so that a match arm can cite and act in one expression.
    pub(crate) fn cite(&mut self, clause: impl Into<u8>) -> &mut Self {
        let first_effect = bounded(self.effects.iter().filter(|it| it.takes_time()).count());

        let added = self.citations.try_push(Citation { clause: clause.into(), first_effect });
        debug_assert!(added.is_ok(), "one input has more than {MAX_CITATIONS} citations");
        self
    }

    /// Names a clause whose action is to do nothing.
    pub(crate) fn ignore(&mut self, clause: impl Into<u8>) {
        self.cite(clause);
    }

    /// Returns the citations so far, in order.
    pub fn citations(&self) -> &[Citation] {
        &self.citations
    }
}

/// Defines the `Clause` enum of a protocol, which has a variant for each case that its sheet tells apart.
/// A protocol that also cites the clauses of another numbers its own `from` the end of those.
macro_rules! clauses {
    ($($(#[$doc:meta])* $clause:ident),* $(,)?) => {
        clauses! { from 0; $($(#[$doc])* $clause),* }
    };
    (from $first:expr; $($(#[$doc:meta])* $clause:ident),* $(,)?) => {
        /// A case of the protocol's rules. The sheet in this module words each one.
        #[derive(Clone, Copy)]
        pub enum Clause { $($(#[$doc])* $clause),* }

        impl From<Clause> for u8 {
            fn from(clause: Clause) -> Self {
                $first + clause as Self
            }
        }

        impl Clause {
            /// The number of clauses.
            pub const COUNT: u8 = {
                let [.., last] = [$(Self::$clause),*];
                last as u8 + 1
            };
        }
    };
}

pub(crate) use clauses;
