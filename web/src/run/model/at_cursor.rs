//! The state of a run at one step, computed lazily and shared between panels.

use std::{
    cell::{OnceCell, RefCell},
    rc::Rc,
};

use coordinator_core::{
    analysis::{
        consequences::{self, Consequence},
        costs::MeasuredCosts,
        narrate,
        saga_progress::{self, SagaProgress},
        verdict::Verdict,
    },
    protocol::{Convention, ProcessSet},
    simulate::{Repair, repairs},
    snapshot::Snapshot,
};

use super::{markers::MarkerKind, run::Run};

/// A run after `cursor` of its steps. Hand it on as an `Rc`, so that what one panel asked for is there for
/// the others.
#[derive(Debug)]
pub struct AtCursor {
    /// The run.
    pub run: Rc<Run>,
    /// After how many of its steps.
    pub cursor: u32,
    /// Every process, message and link.
    pub snapshot: Snapshot,
    sentence: OnceCell<String>,
    verdict: OnceCell<Verdict>,
    consequences: OnceCell<Vec<Consequence>>,
    sagas: OnceCell<Vec<SagaProgress>>,
    repairs: OnceCell<Vec<Repair>>,
    /// In the convention that was asked for last.
    costs: RefCell<Option<(Convention, Rc<MeasuredCosts>)>>,
}

/// The rest follows from these two.
impl PartialEq for AtCursor {
    fn eq(&self, other: &Self) -> bool {
        self.cursor == other.cursor && self.run == other.run
    }
}

impl Eq for AtCursor {}

impl AtCursor {
    /// The run after `cursor` of its steps.
    pub fn new(run: &Rc<Run>, cursor: u32) -> Self {
        Self {
            run: run.clone(),
            cursor,
            snapshot: run.trace.snapshot(cursor),
            sentence: OnceCell::new(),
            verdict: OnceCell::new(),
            consequences: OnceCell::new(),
            sagas: OnceCell::new(),
            repairs: OnceCell::new(),
            costs: RefCell::default(),
        }
    }

    /// The last step before the cursor, in words.
    pub fn sentence(&self) -> &str {
        self.sentence.get_or_init(|| match self.cursor.checked_sub(1) {
            None => "Nothing has happened yet.".into(),
            Some(step) => narrate::step(&self.run.trace, step),
        })
    }

    /// What an audience reads: what the author of the run says here, else what the last step was.
    pub fn caption(&self) -> String {
        let note = self.run.note_at(self.cursor);
        if note.is_empty() { self.sentence().to_owned() } else { note }
    }

    /// What matters of a run that plays, for who listens: the last decision or fault, who is blocked, and the end.
    pub fn headline(&self) -> String {
        let passed = self.run.markers.iter().take_while(|marker| marker.step < self.cursor);
        let is_made = |step: u32| self.run.trace.steps[step as usize].intervention.is_some();
        let last = passed
            .filter(|marker| marker.kind.changes_the_outcome() || is_made(marker.step))
            .last();
        let mut said =
            last.map(|marker| narrate::step(&self.run.trace, marker.step)).unwrap_or_default();
        let blocked = self.blocked();
        if !blocked.is_empty() {
            said += " Blocked: ";
            said += &self.run.trace.setup.display_names(blocked);
            said += ".";
        }
        if self.cursor == self.run.end() {
            said += " The run has ended.";
        }
        said
    }

    /// The properties, and whether each was kept so far.
    pub fn verdict(&self) -> &Verdict {
        self.verdict.get_or_init(|| Verdict::at(&self.run.trace, self.cursor))
    }

    /// Returns the verdict if a property has been violated, without computing it otherwise.
    pub fn failed_verdict(&self) -> Option<&Verdict> {
        let first = self.run.markers.iter().find(|marker| marker.kind == MarkerKind::Violated)?;
        (self.cursor > first.step).then(|| self.verdict())
    }

    /// Returns the effects of the violations so far, such as a double charge.
    pub fn consequences(&self) -> &[Consequence] {
        let Some(verdict) = self.failed_verdict() else { return &[] };
        self.consequences.get_or_init(|| consequences::at(&self.run.trace, self.cursor, verdict))
    }

    /// How far each saga is; empty in a run without sagas.
    pub fn sagas(&self) -> &[SagaProgress] {
        self.sagas.get_or_init(|| saga_progress::at(&self.run.trace, self.cursor))
    }

    /// What the run has cost so far.
    pub fn costs(&self, convention: Convention) -> Rc<MeasuredCosts> {
        let mut known = self.costs.borrow_mut();
        match &*known {
            Some((counted, costs)) if *counted == convention => costs.clone(),
            _ => {
                let costs = MeasuredCosts::of(&self.run.trace, self.cursor, convention);
                known.insert((convention, Rc::new(costs))).1.clone()
            }
        }
    }

    /// What frees those who are blocked.
    pub fn repairs(&self) -> &[Repair] {
        self.repairs.get_or_init(|| repairs(&self.run.trace, self.cursor))
    }

    /// The processes that are blocked.
    pub fn blocked(&self) -> ProcessSet {
        self.run.trace.blocked_at(self.cursor)
    }
}
