//! The changes that a player lets the user make.

use std::rc::Rc;

use coordinator_engine::fault::FaultKind;
use coordinator_learn::judge::VOTE;
use coordinator_protocols::protocol::ProcessSet;

/// The changes that a player offers. By default it offers all.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Rules {
    /// The ids of the allowed fault kinds and of vote changes. `None` allows everything.
    may: Option<Rc<[String]>>,
    /// Whether the run is an exercise, in which the user finds the moment of a fault, and the given
    /// faults stay.
    pub(crate) is_exercise: bool,
    /// The processes around whose log writes and sends playback also stops.
    pub(super) watched: ProcessSet,
}

impl Rules {
    pub(crate) fn new(may: Option<&[String]>, is_exercise: bool) -> Self {
        Self { may: may.map(Rc::from), is_exercise, watched: ProcessSet::default() }
    }

    pub(crate) fn exercise(may: Option<&[String]>, watched: ProcessSet) -> Self {
        Self { watched, ..Self::new(may, true) }
    }

    pub(crate) fn read_only() -> Self {
        Self::new(Some(&[]), false)
    }

    pub(crate) fn allows(&self, kind: FaultKind) -> bool {
        self.has(kind.info().id)
    }

    pub(crate) fn allows_votes(&self) -> bool {
        self.has(VOTE)
    }

    fn has(&self, id: &str) -> bool {
        self.may.as_ref().is_none_or(|may| may.iter().any(|allowed| allowed == id))
    }
}
