//! The order in which searches of a design are tried, cheapest first.

use alloc::{format, string::String, vec::Vec};

use coordinator_lab::Diagnostic;

use super::{
    Situation,
    graph::{Graph, Scope},
    limits::{SearchLimits, SearchProgress},
    proof::{Proof, Unfinished},
    slice::{self, Slice},
    tally::Tally,
};
use crate::{Design, Doubt, Limit, Report, Ruling};

/// The number of states up to which a design is searched whole, without any reduction.
const SMALL: usize = 20_000;

pub(super) struct Strategy<'a> {
    design: &'a Design,
    tally: Tally<'a>,
    on_progress: &'a mut dyn FnMut(SearchProgress),
    /// The name of a number that took more values than the cap allows.
    capped: Option<String>,
}

impl<'a> Strategy<'a> {
    pub(super) fn new(design: &'a Design, on_progress: &'a mut dyn FnMut(SearchProgress)) -> Self {
        Self { design, tally: Tally::new(design), on_progress, capped: None }
    }

    /// Decides the rules, and reduces the search only if the design is not small.
    pub(super) fn search(&mut self, limits: SearchLimits) -> Result<(), Diagnostic> {
        let small = SearchLimits { states: limits.states.min(SMALL), ..limits };
        self.search_whole(Scope { slice: None, limits: small, caps_numbers: true }, false)?;
        self.search_reduced(limits)
    }

    /// Searches the design as it is written, with capped numbers.
    pub(super) fn search_plainly(&mut self, limits: SearchLimits) -> Result<(), Diagnostic> {
        self.search_whole(Scope { slice: None, limits, caps_numbers: true }, true)
    }

    /// Decides the remaining rules with every reduction that applies.
    ///
    /// Numbers are capped at first, because a counter that grows without a fault would keep the
    /// search from ever trying one.
    pub(super) fn search_reduced(&mut self, limits: SearchLimits) -> Result<(), Diagnostic> {
        if self.tally.is_decided() {
            return Ok(());
        }
        let divisions = slice::divisions(self.design);
        let whole = Slice::whole(self.design);
        let scope = Scope { slice: Some(&whole), limits, caps_numbers: true };

        let is_slice_capped = matches!(self.prove(&divisions, scope), Err(Unfinished::Capped));
        self.search_whole(scope, true)?;
        if let Some(slices) = divisions.last() {
            self.search_samples(&Slice::samples(self.design, slices), scope)?;
        }
        if !self.tally.is_decided() && (self.capped.is_some() || is_slice_capped) {
            self.search_uncapped(&divisions, scope)?;
        }
        Ok(())
    }

    /// Looks for broken rules among the runs of one id at a time. The samples share the limit on
    /// states.
    fn search_samples(&mut self, samples: &[Slice], scope: Scope<'_>) -> Result<(), Diagnostic> {
        let mut work = 0;
        for sample in samples {
            if self.tally.is_decided() {
                break;
            }
            let limits =
                SearchLimits { states: scope.limits.states / samples.len(), ..scope.limits };
            let scope = Scope { slice: Some(sample), limits, ..scope };
            let mut graph = Graph::new(self.design, &Situation::initial(self.design), scope);

            graph.parts.spend(work);
            self.tally.search(&mut graph, true, self.on_progress)?;
            work = graph.parts.work;
        }
        Ok(())
    }

    fn search_uncapped(
        &mut self,
        divisions: &[Vec<Slice>],
        capped: Scope<'_>,
    ) -> Result<(), Diagnostic> {
        let scope = Scope { caps_numbers: false, ..capped };
        let limits = SearchLimits { states: scope.limits.states.min(SMALL), ..scope.limits };
        let limit = self.tally.limit.clone();
        let states = self.tally.states;

        // Rules are judged after each level, which a growing number makes endless, so a small
        // search comes first.
        let was_broken = self.tally.has_broken();
        _ = self.prove(divisions, Scope { limits, ..scope });
        let small = self.search_whole(Scope { limits, ..scope }, true);

        // A bug often lets a counter grow without end. The verdict is known then, and should not
        // wait for a long search.
        if self.tally.has_broken() {
            if !self.tally.is_decided() {
                self.tally.limit = limit;
                self.tally.states = states;
            }
            return if was_broken { Ok(()) } else { small };
        }

        small?;
        if !self.tally.is_decided() && limits != scope.limits {
            _ = self.prove(divisions, scope);
            self.search_whole(scope, true)?;
        }
        Ok(())
    }

    fn search_whole(&mut self, scope: Scope<'_>, is_final: bool) -> Result<(), Diagnostic> {
        if self.tally.is_decided() {
            return Ok(());
        }
        let mut graph = Graph::new(self.design, &Situation::initial(self.design), scope);
        self.tally.search(&mut graph, is_final, self.on_progress)?;
        self.tally.conclude(&graph);
        if scope.caps_numbers {
            self.capped = graph.capped;
        }
        Ok(())
    }

    /// Proves as many rules as it can. A coarser division has larger slices, so it is not tried
    /// after a limit.
    fn prove(&mut self, divisions: &[Vec<Slice>], scope: Scope<'_>) -> Result<(), Unfinished> {
        for slices in divisions {
            if self.tally.is_decided() {
                break;
            }
            let mut proof = Proof::new(self.design, scope.limits);
            let explored = proof.explore_all(slices, scope, &mut |progress| {
                (self.on_progress)(progress.after(self.tally.total_states));
            });
            self.tally.total_states += proof.states;
            explored?;

            // Broken rules are evaluated too, so that a proof hides no error.
            let results = self.design.rules.iter().map(|rule| proof.prove(rule));
            let results = results.collect::<Result<Vec<_>, _>>()?;

            for (rule, proven) in results.into_iter().enumerate() {
                if let (Some(proven), Ruling::Undecided) = (proven, &self.tally.rulings[rule]) {
                    self.tally.rulings[rule] = Ruling::Holds;
                    self.tally.was_false[rule] |= proven.may_be_false;
                    self.tally.coverage.add(&proof.coverage);
                    self.tally.states = proof.states;
                    self.tally.slices = slices.len();
                }
            }
        }
        Ok(())
    }

    pub(super) fn report(self) -> Report {
        let mut report = self.tally.report();
        report.advice = match report.doubt {
            Some(Doubt::Limit(Limit::States(_) | Limit::Work | Limit::Memory(_))) => {
                self.design.ways_to_shrink(self.capped.as_deref())
            }
            Some(Doubt::Limit(Limit::Waiting(_))) => {
                self.design.fewer_ids().map(|way| format!("Otherwise, {way}."))
            }
            _ => None,
        };
        report
    }
}
