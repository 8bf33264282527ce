//! Chooses the reasons for an anomaly, or for its absence.

use alloc::{vec, vec::Vec};

use coordinator_engine::analysis::verdict::Conflict;
use coordinator_protocols::protocol::Level;

use super::{Chain, Link, deviation::Deviation};
use crate::story::{
    beats::act::{self, Act, Kind},
    outcome::store::{Flaw, Harm, Place, Store, harm::Shape},
    statement::{
        self,
        store::{Fact, Reason},
    },
};

/// The number of reasons at which a run without harm is given no more waits and reads.
const ENOUGH: usize = 4;

impl<'a> Store<'a> {
    /// Returns the account of the harm, or else of what prevented any. `deviation` is the reaction
    /// that a mistake changed.
    pub(super) fn chain(&'a self, deviation: Option<Deviation<'a>>) -> Chain<'a> {
        let link = |(step, reason, is_harmful)| {
            Link::State(step, statement::Statement::Store(Fact { store: self, reason, is_harmful }))
        };

        if let Some(harm) = &self.harm {
            let mut essential: Vec<_> = self.reasons(harm).into_iter().map(link).collect();
            // Taking no locks is a level of its own, and changes every reaction.
            if self.level != Level::NoIsolation
                && let Some(deviation) = deviation
            {
                essential.push(Link::Reaction(deviation.reaction));
            }
            return Chain { essential, optional: vec![] };
        }

        let harmless = |(step, reason)| link((step, reason, false));
        let commits = self.history.committed().into_iter();
        let commits = commits
            .filter_map(|client| Some((self.commit_step(client)?, Reason::Committed(client))));
        Chain {
            essential: self.protections().into_iter().map(harmless).collect(),
            optional: commits.map(harmless).collect(),
        }
    }

    /// Returns the reasons for a harm, each with its step and whether it is the harmful one.
    fn reasons(&self, harm: &Harm) -> Vec<(u32, Reason, bool)> {
        let culprit = harm.culprit(self);
        let at = |place, reason| (self.step(place), reason, place == culprit);
        let is_settled = |write: Place| {
            self.commit_step(write.0).is_some_and(|commit| commit < self.step(culprit))
        };

        match (harm.shape, &harm.flaw) {
            (Shape::DirtyRead { write, read }, _) => {
                let is_end =
                    |act: &Act| act.place.0 == write.0 && matches!(act.kind, Kind::Fails(_));
                let end = Act::all(self)
                    .into_iter()
                    .find(is_end)
                    .map(|act| (act.step, Reason::Act(act), false));
                let start = [
                    at(write, Reason::Wrote(write, false)),
                    at(read, Reason::ReadUncommitted { write, read }),
                ];
                start.into_iter().chain(end).collect()
            }
            (Shape::LostUpdate { read, lost, overwrite }, _) => {
                let version = |place: Place| {
                    (self.statement(place).read_from, self.statement(place).value_read())
                };
                let mut reads = vec![read];
                if self.step(read) < self.step(lost)
                    && let Some(key) = self.statement(read).key
                {
                    let mut others = self.reads(lost.0, key).into_iter();
                    reads.extend(others.find(|place| version(*place) == version(read)));
                }
                let step = reads.iter().map(|place| self.step(*place)).max().unwrap_or_default();
                let readers = reads.iter().map(|place| place.0).collect();

                // A read between the write and its commit must not seem to follow the commit.
                let written = match self.commit_step(lost.0) {
                    Some(commit) if is_settled(lost) && step > self.step(lost) => commit,
                    _ => self.step(lost),
                };
                vec![
                    (step, Reason::Read(read, readers), false),
                    (written, Reason::Wrote(lost, is_settled(lost)), false),
                    at(overwrite, Reason::Overwrote { read, overwrite }),
                ]
            }
            (Shape::ReadSkew { old, new, writer }, _) => vec![
                at(old, Reason::ReadAround { read: old, writer, is_after: false }),
                (self.commit_step(writer).unwrap_or_default(), Reason::Committed(writer), false),
                at(new, Reason::ReadAround { read: new, writer, is_after: true }),
            ],
            (Shape::WriteSkew(sides), _) => {
                let last = sides.iter().filter_map(|(read, _)| self.commit_step(read.0)).max();
                let relied = sides.map(|(read, write)| {
                    (self.step(read).max(self.step(write)), Reason::Relied(read, write), false)
                });
                let crossed = Reason::Crossed(sides.map(|(read, _)| read.0));
                relied.into_iter().chain(last.map(|step| (step, crossed, true))).collect()
            }
            (Shape::Cycle(_), Flaw::Cycle(cycle)) => self.edges(cycle),
            (Shape::Cycle(_), Flaw::Named(_)) => vec![],
        }
    }

    /// Returns a reason for each conflict of a cycle. The latest one closes the cycle, so it is the
    /// harmful one.
    fn edges(&self, cycle: &[Conflict]) -> Vec<(u32, Reason, bool)> {
        let step = |who, key, writes| {
            self.accesses(who, key, writes).first().map(|place| self.step(*place))
        };
        let edge = |conflict: &Conflict| {
            let before = step(conflict.before, conflict.key, conflict.wrote_before);
            let later = before.max(step(conflict.after, conflict.key, conflict.wrote_after));
            (later.unwrap_or_default(), Reason::Edge(*conflict), false)
        };

        let mut edges: Vec<_> = cycle.iter().map(edge).collect();
        if let Some((.., is_harmful)) = edges.iter_mut().max_by_key(|(step, ..)| *step) {
            *is_harmful = true;
        }
        edges
    }

    /// Returns the aborts and the deadlocks. Unless there is a deadlock, the first waits and reads
    /// from a snapshot complete a short list.
    fn protections(&self) -> Vec<(u32, Reason)> {
        let (mut needed, mut waits, mut reads) = (Vec::new(), Vec::new(), Vec::new());
        let acts = Act::all(self);
        for &act in &acts {
            match act.kind {
                Kind::Fails(_) | Kind::Waits { is_deadlock: true, .. } => {
                    needed.push((act.step, Reason::Act(act)));
                }
                Kind::Waits { .. } => waits.push((act.step, Reason::Act(act))),
                Kind::Runs => {
                    let hidden = |write| (act.step, Reason::Hidden { read: act.place, write });
                    reads.extend(act::hidden_write(self, act.place).map(hidden));
                }
            }
        }

        if !acts.iter().any(|act| matches!(act.kind, Kind::Waits { is_deadlock: true, .. })) {
            needed.extend(waits.into_iter().chain(reads).take(ENOUGH.saturating_sub(needed.len())));
        }
        needed
    }
}
