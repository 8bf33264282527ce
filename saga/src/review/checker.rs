//! Searches the readings of each state machine of a file, a slice at a time.

use coordinator_workflow::{Search, SearchResult, Workflow};

use super::{MachineReview, Review, Settings, conclusion, decisions::Decisions, premises, table};
use crate::{
    Acceptance, Assumptions, Code, CodeError, Document, Error, Format, Machine, Model,
    code::{self, endings::Provenance},
};

/// A resumable check of a file.
pub struct Checker {
    document: Document,
    /// The answers and acceptances of each state machine.
    decisions: Vec<Decisions>,
    settings: Settings,
    code: Option<Code>,
    provenance: Provenance,
    doubts: code::Doubts,
    /// The results of the machines before the current one.
    reviews: Vec<MachineReview>,
    /// The results of the current machine's readings before the current one.
    results: Vec<SearchResult>,
    search: Option<Search>,
    reached_memory_limit: bool,
}

impl Checker {
    /// Reads a definition, and prepares its check.
    ///
    /// # Errors
    /// In the cases in which [`read`](crate::read) fails.
    pub fn new(source: &str, saved: &Assumptions, settings: Settings) -> Result<Self, Error> {
        let (document, answers) = crate::formats::read_with_answers(source, saved)?;
        let machines = document.machines.iter().zip(answers);
        let decisions =
            machines.map(|(it, asked)| Decisions::new(&document, it, saved, asked)).collect();
        Ok(Self::of(document, decisions, settings))
    }

    /// Prepares the check of a model without its source, such as that of a link. Its format counts
    /// as a saga file, unless it is that of code.
    pub fn of_workflow(workflow: Workflow, notes: Vec<String>, settings: Settings) -> Self {
        let (name, code) = (workflow.definition().name.clone(), Code::of(&workflow));
        let machine = Machine { notes, ..Machine::new(&name, 0, Model::Saga(workflow)) };
        Self { code, ..Self::of_machine(machine, settings) }
    }

    /// Prepares the check of a saga that is written as code, given the whole output of two
    /// processes that recorded it with the bounds in `settings`.
    ///
    /// # Errors
    /// If an output has no valid recording, or has the kit's own error instead.
    pub fn of_code(first: &str, second: &str, settings: Settings) -> Result<Self, CodeError> {
        let code::Imported { machine, code, provenance, doubts, accepted, warnings, waivers } =
            code::import(first, second, settings.bounds)?;
        let decisions = vec![Decisions { warnings, waivers, ..Decisions::of_model() }];
        Ok(Self {
            decisions,
            code: Some(code),
            provenance,
            doubts,
            ..Self::of_machine(machine, settings)
        }
        .accepting(&accepted))
    }

    fn of_machine(machine: Machine, settings: Settings) -> Self {
        let decisions = vec![Decisions::of_model()];
        let is_code = machine.workflow().and_then(Workflow::reactions).is_some();
        let format = if is_code { Format::Code } else { Format::Saga };
        let document = Document { format, machines: vec![machine] };
        Self::of(document, decisions, settings)
    }

    fn of(document: Document, decisions: Vec<Decisions>, settings: Settings) -> Self {
        Self {
            document,
            decisions,
            settings,
            code: None,
            provenance: Provenance::default(),
            doubts: code::Doubts::default(),
            reviews: Vec::new(),
            results: Vec::new(),
            search: None,
            reached_memory_limit: false,
        }
    }

    /// Sets the acceptances of every state machine.
    pub(crate) fn accepting(mut self, accepted: &[Acceptance]) -> Self {
        let clean = |it: &Acceptance| Acceptance {
            reason: crate::error::printable(&it.reason),
            ..it.clone()
        };
        for decisions in &mut self.decisions {
            decisions.accepted = accepted.iter().map(clean).collect();
        }
        self
    }

    /// Sets the answer to the question whether an alarm watches failed executions.
    pub(crate) fn with_alarm(mut self, has_alarm: Option<bool>) -> Self {
        for decisions in &mut self.decisions {
            decisions.has_alarm = has_alarm;
        }
        self
    }

    /// Sets whether the model is that of pasted code.
    pub(crate) const fn pasted(mut self, is_pasted: bool) -> Self {
        self.provenance.is_pasted = is_pasted;
        self
    }

    /// Sets the format and the assumptions from which the findings derive their advice.
    pub(crate) fn with_import(mut self, format: Format, rows: &[crate::AssumptionRow]) -> Self {
        // A link stores the format of code as `saga`.
        if self.document.format != Format::Code {
            self.document.format = format;
        }
        for machine in &mut self.document.machines {
            machine.assumptions = rows.into();
        }
        self
    }

    /// Returns the state machines. The runs of a machine's findings belong to its workflow.
    pub const fn document(&self) -> &Document {
        &self.document
    }

    /// Leaves out every state machine but the one with this name, and starts the check again.
    pub fn select(&mut self, name: &str) {
        let machines = self.document.machines.drain(..).zip(self.decisions.drain(..));
        (self.document.machines, self.decisions) =
            machines.filter(|(it, _)| it.name == name).unzip();
        (self.reviews, self.results, self.search) = (Vec::new(), Vec::new(), None);
        self.reached_memory_limit = false;
    }

    /// Follows up to `moves` more moves, and returns whether the check has ended.
    pub fn advance(&mut self, moves: u32) -> bool {
        let Some(machine) = self.document.machines.get(self.reviews.len()) else { return true };
        let Some(workflow) = conclusion::readings(machine).nth(self.results.len()) else {
            self.reviews.push(self.conclude(self.reviews.len(), &self.results));
            self.results.clear();
            return self.reviews.len() == self.document.machines.len();
        };

        if self.search.get_or_insert_with(|| self.settings.search(workflow)).advance(moves) {
            let is_full = self.search.as_ref().is_some_and(Search::is_out_of_memory);
            let decisions = &self.decisions[self.reviews.len()];
            let result = self.search.take().map(|search| {
                let result = decisions.result(self.document.format, workflow, &search);
                let mut lost = super::lost_replies::cautions(
                    workflow,
                    &search,
                    &result.findings,
                    &decisions.accepted,
                );
                // `select` can repeat a search.
                lost.retain(|caution| !self.doubts.cautions.contains(caution));
                self.doubts.cautions.extend(lost);
                result
            });

            self.reached_memory_limit |=
                is_full && result.as_ref().is_some_and(|it| !it.is_complete);
            self.results.extend(result);
        }
        false
    }

    /// Runs the check to its end.
    pub fn finish(mut self) -> Review {
        while !self.advance(u32::MAX) {}
        Review { format: self.document.format, code: self.code, machines: self.reviews }
    }

    /// Returns the number of state machines whose check has ended.
    pub const fn checked(&self) -> usize {
        self.reviews.len()
    }

    /// Returns the number of states that the search of the current state machine has visited.
    pub fn states(&self) -> u32 {
        let earlier = self.results.iter().map(|it| it.states);
        earlier.chain(self.search.as_ref().map(Search::states)).fold(0, u32::saturating_add)
    }

    /// Returns whether a search has stopped early because of its memory limit.
    pub const fn reached_memory_limit(&self) -> bool {
        self.reached_memory_limit
    }

    /// Returns the approximate memory in use, in bytes.
    pub fn bytes(&self) -> u64 {
        self.search.as_ref().map_or(0, Search::bytes)
    }

    /// Returns the results so far. A saga whose check has not ended is inconclusive, unless it has
    /// a certain defect.
    pub fn review(&self) -> Review {
        let current = self.reviews.len();
        let partial =
            [&self.results[..], self.search.as_ref().map(Search::result).as_slice()].concat();
        let rest = (current..self.document.machines.len())
            .map(|index| self.conclude(index, if index == current { &partial } else { &[] }));
        Review {
            format: self.document.format,
            code: self.code.clone(),
            machines: self.reviews.iter().cloned().chain(rest).collect(),
        }
    }

    fn conclude(&self, index: usize, results: &[SearchResult]) -> MachineReview {
        let machine = &self.document.machines[index];
        let origin = (self.document.format, machine);
        let decisions = &self.decisions[index];
        // Without an alarm, an outage that alerts nobody is a defect, as it is in a strict check.
        let strict = decisions.has_alarm.map_or(self.settings.strict, |has_alarm| !has_alarm);
        let settings = Settings { strict, ..self.settings };
        let mut review = conclusion::conclude(origin, settings, results, decisions);
        if self.code.is_none() {
            premises::ask_whether_saga(&mut review, machine, decisions);
            premises::ask(&mut review, decisions);
        }
        review.cautions.extend_from_slice(&self.doubts.cautions);
        review.snippets.clone_from(&self.doubts.snippets);
        review.assumed_outcomes.clone_from(&self.doubts.assumed_outcomes);
        review.has_guessed_roles = self.provenance.is_unconfirmed;
        conclusion::add_gaps(&mut review, &self.doubts.gaps);

        table::manual::add_cautions(&mut review);
        let is_searched_code = self.code.is_some() && !results.is_empty();
        if is_searched_code && let Some(workflow) = machine.workflow() {
            table::build::add(&mut review, workflow, self.settings, &self.provenance);
        }
        conclusion::withhold_pass(&mut review, self.settings);
        review
    }
}
