//! A look at another run, from which the user can return to their own.

use std::rc::Rc;

use coordinator_engine::scenario::{Intervention, Link};
use coordinator_explain::story::{Twin, Twins};
use coordinator_protocols::protocol::ProcessSet;

use super::{Action, Edit, State};
use crate::{
    routes::twin::TwinPlace,
    run::model::{history::History, run::Run},
};

/// The run that the user has left to see a counterexample or a twin. Any other change of the run ends
/// the detour.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Detour {
    pub(crate) origin: Rc<Run>,
    /// The pair that the current run belongs to, unless it is a counterexample.
    pub(crate) twins: Option<Rc<Twins>>,
    cursor: u32,
    furthest: u32,
    by_hand: Rc<Vec<Intervention>>,
    history: Rc<History>,
    /// The detour that led to the origin, if that is a counterexample.
    outer: Option<Rc<Self>>,
}

impl Action {
    /// Returns the action that puts one of `twins` on the stage.
    pub(crate) fn show_twin(twins: &Rc<Twins>, TwinPlace { index, cursor }: TwinPlace) -> Self {
        let twin = &twins.runs[index];
        let cursor = cursor.or_else(|| Some(twin.cursor()));
        let link = Link { cursor, ..Link::new(twin.scenario().clone()) }.into();
        Edit::Detour { link, play: false, twins: Some(twins.clone()) }.into()
    }
}

impl State {
    /// Returns the twin on the stage, and its pair.
    pub(crate) fn twin(&self) -> Option<(&Twin, &Rc<Twins>)> {
        let twins = self.detour.as_ref()?.twins.as_ref()?;
        Some((twins.runs.iter().find(|twin| twin.scenario() == self.run.scenario())?, twins))
    }

    /// Returns the place of the twin on the stage.
    pub(crate) fn twin_place(&self) -> Option<TwinPlace> {
        let (twin, twins) = self.twin()?;
        let cursor = if self.cursor == twin.cursor() { None } else { Some(self.cursor) };
        Some(TwinPlace { index: usize::from(*twin != twins.runs[0]), cursor })
    }

    /// Returns the processes that a twin's observers cannot see, up to the moment of its pair.
    pub(crate) fn hidden(&self) -> ProcessSet {
        match self.twin() {
            Some((twin, twins)) if self.cursor <= twin.cursor() => twins.hidden(),
            _ => ProcessSet::EMPTY,
        }
    }

    /// Returns the state that the URL and the saved session describe. In a twin, that is the state
    /// before the detour, because a reload finds the pair again from the user's run.
    pub(crate) fn kept(&self) -> Self {
        match self.detour.clone() {
            Some(Detour { origin, twins: Some(_), cursor, furthest, by_hand, history, .. })
                if self.screen.plays() =>
            {
                Self { run: origin, cursor, furthest, by_hand, history, ..self.clone() }
            }
            _ => self.clone(),
        }
    }

    pub(super) fn begin_detour(&mut self, link: &Link, play: bool, twins: Option<Rc<Twins>>) {
        // A new pair is about the current run, even if that is a counterexample.
        let continued = self.detour.take_if(|detour| twins.is_none() || detour.twins == twins);
        let detour = continued.unwrap_or_else(|| Detour {
            origin: self.run.clone(),
            twins: None,
            cursor: self.cursor,
            furthest: self.furthest,
            by_hand: self.by_hand.clone(),
            history: self.history.clone(),
            outer: self.detour.take().map(|outer| Detour { outer: None, ..outer }.into()),
        });

        self.asked_twin = None;
        self.pause();
        self.open(link, play);
        let has_left = twins.is_some() || self.run != detour.origin;
        self.detour = has_left.then_some(Detour { twins, ..detour });
    }

    pub(super) fn end_detour(&mut self) {
        let Some(Detour { origin, cursor, furthest, by_hand, history, outer, .. }) =
            self.detour.take()
        else {
            return;
        };
        self.pause();
        self.open(&Link { cursor: Some(cursor), ..Link::new(origin.scenario().clone()) }, false);
        self.furthest = furthest;
        self.by_hand = by_hand;
        self.history = history;
        self.detour = outer.map(Rc::unwrap_or_clone);
    }
}
