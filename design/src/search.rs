//! Decides the rules of a design by visiting all its states.
//!
//! The generic checker does not fit here: it needs states of a fixed width, visits them breadth
//! first rather than by fewest faults, and stops at the first violation.

mod endings;
mod footprint;
mod graph;
mod keys;
mod limits;
mod parts;
mod proof;
mod slice;
mod state;
mod strategy;
mod table;
mod tally;
#[cfg(test)]
mod tests;
mod witness;

use alloc::vec::Vec;

use coordinator_lab::Diagnostic;

pub use self::limits::{SearchLimits, SearchProgress};
use self::{
    graph::{Graph, Scope},
    parts::{OPERATION, Parts},
    slice::Slice,
    state::State,
    strategy::Strategy,
    table::Id,
};
use crate::{
    Budget, Design, Frame, Halt, Message, Origin, Report, Role, Value, limit::MAX_WORK,
    moves::Stack,
};

/// The number of states that [`Design::outlook`] visits. A crash map asks for many outlooks.
const MAX_OUTLOOK_STATES: usize = 50_000;

/// The state of a whole design between two moves.
#[derive(Clone, Debug)]
pub struct Situation {
    values: Vec<Vec<Value>>,
    stacks: Vec<(Origin, Vec<Frame>)>,
    waiting: Vec<Message>,
    spent: Vec<Message>,
    ignores_unread: bool,
}

impl Situation {
    /// Creates a situation from each role's values, the call stacks with their callers first, the
    /// events that wait in publishing order, and the `once` jobs that have started.
    pub fn new(
        values: Vec<Vec<Value>>,
        stacks: Vec<(Origin, Vec<Frame>)>,
        waiting: Vec<Message>,
        spent: Vec<Message>,
    ) -> Self {
        Self { values, stacks, waiting, spent, ignores_unread: false }
    }

    /// Sets whether states that differ only in [unread](Design::unread) values count as the same.
    #[must_use]
    pub fn ignoring_unread(self, ignores_unread: bool) -> Self {
        Self { ignores_unread, ..self }
    }

    fn initial(design: &Design) -> Self {
        let values = design.roles.iter().map(Role::initial).collect();
        Self::new(values, Vec::new(), Vec::new(), Vec::new())
    }

    fn number(&self, parts: &mut Parts<'_>) -> State {
        let mut state = State::default();
        for (role, values) in self.values.iter().enumerate() {
            state.values.push(parts.number_values(role, values));
        }
        for (origin, frames) in &self.stacks {
            let frames = frames.iter().map(|frame| (0, frame.clone())).collect();
            state.stacks.push(parts.number_stack(&Stack { origin: *origin, frames }));
        }
        for event in &self.waiting {
            let event = parts.number_message(event);
            state.enqueue(parts, event, false);
        }
        state.spent.extend(self.spent.iter().map(|job| parts.number_message(job)));

        state.stacks.sort_unstable();
        state.spent.sort_unstable();
        state
    }
}

/// The future of a rule if no further fault happens and no `may` job starts.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Outlook {
    /// It becomes true and stays true.
    Holds,
    /// The design can still get stuck, or has too many states to tell.
    AtRisk,
    /// The design can go on as it is forever, and the rule is then false again and again.
    Stuck,
}

impl Design {
    /// Tries every order of steps, with any number of faults. Calls `on_progress` every few thousand
    /// states.
    ///
    /// # Errors
    /// If a run reaches an error, such as a local without a value.
    pub fn search(
        &self,
        limits: SearchLimits,
        on_progress: &mut dyn FnMut(SearchProgress),
    ) -> Result<Report, Diagnostic> {
        let mut strategy = Strategy::new(self, on_progress);
        strategy.search(limits)?;
        Ok(strategy.report())
    }

    /// Searches either without any reduction, or with them however small the design is, so that
    /// tests can compare the two.
    pub fn search_one_way(&self, max_states: usize, reduces: bool) -> Result<Report, Diagnostic> {
        let limits = SearchLimits { states: max_states, ..SearchLimits::default() };
        let on_progress = &mut |_| {};
        let mut strategy = Strategy::new(self, on_progress);
        if reduces { strategy.search_reduced(limits) } else { strategy.search_plainly(limits) }?;
        Ok(strategy.report())
    }

    /// Returns the outlook of each rule, as if it were an `eventually` rule.
    ///
    /// The search may take as much work as the whole `budget`, whatever has been spent, and is then
    /// charged to it.
    pub fn outlook(&self, situation: &Situation, budget: &Budget) -> Result<Vec<Outlook>, Halt> {
        (self.engine.outlook)(self, situation, budget)
    }
}

/// Implements [`Design::outlook`].
pub(crate) fn outlook(
    design: &Design,
    situation: &Situation,
    budget: &Budget,
) -> Result<Vec<Outlook>, Halt> {
    judge_endings(design, situation, budget, |graph, endings| {
        let outlook = |rule| {
            let bad = endings.iter().filter(|it| it.iter().any(|&node| graph.is_false(node, rule)));
            match bad.map(|ending| ending[0]).min() {
                Some(0) => Outlook::Stuck,
                None if graph.limit.is_none() => Outlook::Holds,
                _ => Outlook::AtRisk,
            }
        };
        (0..design.rules.len()).map(outlook).collect()
    })
}

/// Returns whether some choice of branches makes a rule true for good, without faults and `may`
/// jobs.
pub(crate) fn can_hold(
    design: &Design,
    situation: &Situation,
    budget: &Budget,
    rule: usize,
) -> Result<bool, Halt> {
    judge_endings(design, situation, budget, |graph, endings| {
        endings.iter().any(|ending| ending.iter().all(|&node| !graph.is_false(node, rule)))
    })
}

/// Passes to `judge` the endings that a situation can reach without faults and `may` jobs.
fn judge_endings<T>(
    design: &Design,
    situation: &Situation,
    budget: &Budget,
    judge: impl FnOnce(&Graph<'_>, &[Vec<Id>]) -> T,
) -> Result<T, Halt> {
    let slice = situation.ignores_unread.then(|| Slice::whole(design));
    let limits = SearchLimits { states: MAX_OUTLOOK_STATES, ..SearchLimits::default() };
    let scope = Scope { slice: slice.as_ref(), limits, caps_numbers: true };
    let mut graph = Graph::new(design, situation, scope);
    graph.is_calm = true;

    let withheld = MAX_WORK.saturating_sub(budget.limit.saturating_mul(OPERATION));
    graph.parts.spend(withheld);
    let endings = graph.next_level(&mut |_| {}).map(|level| graph.endings(&level));
    budget.spend((graph.parts.work - withheld) / OPERATION + graph.parts.bytes / 8);
    Ok(judge(&graph, &endings?))
}
