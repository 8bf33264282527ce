//! The findings of one or more searches of a design, and the report that follows from them.

use alloc::{collections::BTreeSet, vec, vec::Vec};

use coordinator_lab::Diagnostic;

use super::{graph::Graph, limits::SearchProgress, table::Id};
use crate::{
    Cutoffs, Design, Doubt, Halt, Limit, Margins, Note, Report, RuleKind, Ruling, code::OpKind,
    margins::Margin,
};

/// The code and the faults that a search has tried.
pub(super) struct Coverage {
    /// Whether each block has run.
    pub(super) ran: Vec<bool>,
    pub(super) margins: BTreeSet<Margin>,
    /// Whether faults were withheld because copies of an event had piled up.
    pub(super) was_crowded: bool,
    pub(super) cutoffs: Cutoffs,
}

impl Coverage {
    pub(super) fn none(design: &Design) -> Self {
        Self {
            ran: vec![false; design.blocks.len()],
            margins: BTreeSet::new(),
            was_crowded: false,
            cutoffs: Cutoffs::default(),
        }
    }

    pub(super) fn add(&mut self, other: &Self) {
        self.margins.extend(&other.margins);
        self.ran.iter_mut().zip(&other.ran).for_each(|(ran, other)| *ran |= other);
        self.was_crowded |= other.was_crowded;
        self.cutoffs.event_copies |= other.cutoffs.event_copies;
        self.cutoffs.merged_events |= other.cutoffs.merged_events;
        self.cutoffs.late_calls |= other.cutoffs.late_calls;
    }
}

pub(super) struct Tally<'a> {
    design: &'a Design,
    /// A rule is [`Ruling::Holds`] here once no run can break it, even if a handler is idle.
    pub(super) rulings: Vec<Ruling>,
    /// Whether each rule may be false in some state.
    pub(super) was_false: Vec<bool>,
    pub(super) coverage: Coverage,
    /// The size of the latest search.
    pub(super) states: usize,
    pub(super) total_states: usize,
    /// The number of slices in the latest division that proved a rule.
    pub(super) slices: usize,
    /// The limit that the latest search of the whole design reached.
    pub(super) limit: Option<Limit>,
}

impl<'a> Tally<'a> {
    pub(super) fn new(design: &'a Design) -> Self {
        Self {
            design,
            rulings: vec![Ruling::Undecided; design.rules.len()],
            was_false: vec![false; design.rules.len()],
            coverage: Coverage::none(design),
            states: 0,
            total_states: 0,
            slices: 0,
            limit: None,
        }
    }

    pub(super) fn is_decided(&self) -> bool {
        !self.rulings.contains(&Ruling::Undecided)
    }

    pub(super) fn has_broken(&self) -> bool {
        self.rulings.iter().any(|ruling| matches!(ruling, Ruling::Broken(_)))
    }

    /// Visits states until every rule is decided or none is left, and records what they show.
    ///
    /// A level that the limit on states cuts short may lack the run with the fewest faults, so
    /// `is_final` is false if a larger search can follow.
    pub(super) fn search(
        &mut self,
        graph: &mut Graph<'_>,
        is_final: bool,
        on_progress: &mut dyn FnMut(SearchProgress),
    ) -> Result<(), Diagnostic> {
        let earlier = self.total_states;
        match self.visit(graph, is_final, &mut |progress| on_progress(progress.after(earlier))) {
            Err(Halt::Error(error)) => return Err(*error),
            Err(Halt::Limit(limit)) => graph.limit = Some(limit),
            Ok(()) => {}
        }
        self.coverage.add(&graph.parts.coverage);
        self.total_states += graph.nodes.len();
        Ok(())
    }

    /// Records the end of a search of every run. Unless it reached a limit, the rules that it did
    /// not break hold.
    pub(super) fn conclude(&mut self, graph: &Graph<'_>) {
        self.states = graph.nodes.len();
        self.limit.clone_from(&graph.limit);

        if graph.limit.is_none() {
            let undecided = self.rulings.iter_mut().filter(|ruling| **ruling == Ruling::Undecided);
            undecided.for_each(|ruling| *ruling = Ruling::Holds);
        }
    }

    fn visit(
        &mut self,
        graph: &mut Graph<'_>,
        is_final: bool,
        on_progress: &mut dyn FnMut(SearchProgress),
    ) -> Result<(), Halt> {
        while !self.is_decided() {
            let level = graph.next_level(on_progress)?;
            if level.is_empty() {
                break;
            } else if !is_final {
                graph.check_size()?;
            }
            self.judge(graph, &level)?;
        }
        Ok(())
    }

    /// Finds the rules that the states of one level break.
    fn judge(&mut self, graph: &mut Graph<'_>, level: &[Id]) -> Result<(), Halt> {
        let mut endings = None;
        for (index, rule) in self.design.rules.iter().enumerate() {
            if self.rulings[index] != Ruling::Undecided {
                continue;
            }
            let Some(&first) = level.iter().find(|&&node| graph.is_false(node, index)) else {
                continue;
            };
            self.was_false[index] = true;

            let breach = match rule.kind {
                RuleKind::Always => Some((first, [].as_slice())),
                // A story is clearest if it ends with no handler in progress.
                RuleKind::Eventually => (endings
                    .get_or_insert_with(|| graph.endings(level))
                    .iter())
                .flat_map(|ending| ending.iter().map(|&node| (node, ending.as_slice())))
                .filter(|&(node, _)| graph.is_false(node, index))
                .min_by_key(|&(node, _)| (graph.state(node).stacks.len(), graph.cost(node), node)),
            };
            if let Some((node, ending)) = breach {
                self.rulings[index] = Ruling::Broken(graph.witness(node, ending)?);
            }
        }
        Ok(())
    }

    pub(super) fn report(mut self) -> Report {
        let is_pass = self.is_decided() && !self.has_broken();
        let doubt = if is_pass {
            self.idle_handlers()
        } else if self.is_decided() {
            // A limit casts no doubt once every rule has a ruling.
            None
        } else {
            self.limit.take().map(Doubt::Limit)
        };

        let mut notes = Vec::new();
        match (is_pass, &doubt) {
            (true, None) => notes = self.notes(),
            (true, Some(_)) => self.rulings.fill(Ruling::Undecided),
            (false, _) => {}
        }
        if self.coverage.was_crowded && self.rulings.contains(&Ruling::Holds) {
            notes.insert(0, Note::Crowded);
        }

        let margins = Margins::new(&self.design.source, &self.coverage.margins);
        let Self {
            states, total_states, slices, rulings, coverage: Coverage { cutoffs, .. }, ..
        } = self;
        Report {
            states,
            total_states,
            slices,
            rules: rulings,
            doubt,
            advice: None,
            notes,
            cutoffs,
            margins,
        }
    }

    fn idle_handlers(&self) -> Option<Doubt> {
        let ran = &self.coverage.ran;
        let idle = (self.design.handlers.iter())
            .filter(|handler| matches!(handler.code[0].kind, OpKind::Block(body) if !ran[body]));
        let idle: Vec<_> =
            idle.map(|handler| (self.design.full_name(handler), handler.line)).collect();
        (!idle.is_empty()).then_some(Doubt::Idle(idle))
    }

    /// Returns the reasons why a pass may mean less than it seems to.
    fn notes(&self) -> Vec<Note> {
        let design = self.design;
        let dead = design.blocks.iter().zip(&self.coverage.ran).filter(|(_, ran)| !**ran);
        let mut notes: Vec<_> = dead.map(|(&line, _)| Note::DeadBranch(line)).collect();
        notes.dedup();

        for (rule, was_false) in design.rules.iter().zip(&self.was_false) {
            if rule.kind == RuleKind::Eventually && !was_false {
                notes.push(Note::NeverFalse(rule.name.clone(), rule.lines.0));
            }
            let is_constant = rule.reads.iter().all(|&value| !design.assigns(value));
            if rule.kind == RuleKind::Always && is_constant {
                notes.push(Note::Constant(rule.name.clone(), rule.lines.0));
            }
        }

        notes.extend(design.unaddressed());
        notes.extend(design.reminders());
        notes
    }
}
