//! Determines which expressions a search can evaluate, given that it sees one state at a time.

use alloc::vec::Vec;

use coordinator_protocols::protocol::ProcessSet;
use thiserror::Error;

use super::{Atom, Counter, Expression, Number, Predicate};

/// A part of an expression that a search cannot evaluate.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Error)]
pub enum NotSearchable {
    /// The counter with this name.
    #[error("`{0}` is a total for a whole run, but a search tests individual states: remove it")]
    Counter(&'static str),
    /// The number of faults.
    #[error("`faults` cannot be used in a search goal: set the fault budget instead")]
    Faults,
    /// A comparison of constants.
    #[error("a comparison of two constants has the same result in every state: remove it")]
    Constants,
    /// The `ever` operator.
    #[error("a search already tests every state of every run: remove `ever`")]
    Ever,
    /// The `at end` condition.
    #[error("a search tests every state, not just the final ones: remove `at end`")]
    AtEnd,
    /// A `holds` condition on the property with this id.
    #[error("`holds({0})` applies to a whole run: in a search, use `violated` or `not violated`")]
    Holds(&'static str),
    /// A `violated` condition on the property with this id.
    #[error("`violated({0})` cannot be combined with other conditions in a search: use it alone")]
    ViolatedProperty(&'static str),
}

impl Expression {
    /// Checks that the expression can be the goal of a search.
    ///
    /// # Errors
    /// Returns the first part that needs more than a single state or is meaningless in a search.
    pub fn searchable(&self) -> Result<(), NotSearchable> {
        match self {
            Self::And(parts) | Self::Or(parts) => parts.iter().try_for_each(Self::searchable),
            Self::Not(part) => part.searchable(),
            Self::Ever(_) => Err(NotSearchable::Ever),
            Self::Atom(atom) => atom.searchable(),
        }
    }

    /// Returns whether the expression involves blocking, which depends on the successors of a
    /// state.
    pub fn is_about_blocking(&self) -> bool {
        self.any_atom(&mut |atom| matches!(atom, Atom::Is(Predicate::Blocked, _)))
    }

    /// Returns whether the expression contains `violated`.
    pub fn is_about_violations(&self) -> bool {
        self.any_atom(&mut |atom| matches!(atom, Atom::Violated(_)))
    }

    /// Returns the processes that the expression names.
    pub fn processes(&self) -> ProcessSet {
        let mut named = ProcessSet::EMPTY;
        self.any_atom(&mut |atom| {
            named = named.union(atom.processes());
            false
        });
        named
    }

    /// Returns the ids of the properties that the expression names.
    pub(crate) fn properties(&self) -> Vec<&'static str> {
        let mut named = Vec::new();
        self.any_atom(&mut |atom| {
            if let Atom::Holds(id) | Atom::Violated(Some(id)) = atom {
                named.push(*id);
            }
            false
        });
        named
    }

    /// Returns whether any atom satisfies a predicate.
    pub(super) fn any_atom(&self, is_so: &mut impl FnMut(&Atom) -> bool) -> bool {
        match self {
            Self::And(parts) | Self::Or(parts) => parts.iter().any(|part| part.any_atom(is_so)),
            Self::Not(part) | Self::Ever(part) => part.any_atom(is_so),
            Self::Atom(atom) => is_so(atom),
        }
    }
}

impl Atom {
    fn searchable(&self) -> Result<(), NotSearchable> {
        match self {
            Self::Is(..) | Self::Decided(..) | Self::State(..) | Self::Violated(None) => Ok(()),
            Self::AtEnd => Err(NotSearchable::AtEnd),
            Self::Holds(id) => Err(NotSearchable::Holds(id)),
            Self::Violated(Some(id)) => Err(NotSearchable::ViolatedProperty(id)),
            Self::Compare(left, _, right) => {
                Err(match left.counter().or_else(|| right.counter()) {
                    Some(Counter::Faults) => NotSearchable::Faults,
                    Some(counter) => NotSearchable::Counter(counter.word()),
                    None => NotSearchable::Constants,
                })
            }
        }
    }

    fn processes(&self) -> ProcessSet {
        match self {
            Self::Is(_, ids) => ids.iter().copied().collect(),
            Self::Decided(_, Some(id)) | Self::State(id, _) => ProcessSet::one(*id),
            Self::Compare(left, _, right) => left.processes().union(right.processes()),
            Self::AtEnd | Self::Decided(_, None) | Self::Holds(_) | Self::Violated(_) => {
                ProcessSet::EMPTY
            }
        }
    }
}

impl Number {
    /// Returns the first counter in the expression.
    fn counter(&self) -> Option<Counter> {
        match self {
            Self::Literal(_) | Self::Participants => None,
            Self::Counted(counter, _) => Some(*counter),
            Self::Add(left, right) | Self::Subtract(left, right) | Self::Multiply(left, right) => {
                left.counter().or_else(|| right.counter())
            }
        }
    }

    fn processes(&self) -> ProcessSet {
        match self {
            Self::Literal(_) | Self::Participants | Self::Counted(_, None) => ProcessSet::EMPTY,
            Self::Counted(_, Some(id)) => ProcessSet::one(*id),
            Self::Add(left, right) | Self::Subtract(left, right) | Self::Multiply(left, right) => {
                left.processes().union(right.processes())
            }
        }
    }
}
