//! Saves and restores the session state that is not part of the URL.

use std::rc::Rc;

use coordinator_protocols::num::bounded;

use super::{Lineage, State};
use crate::run::model::history::Visit;

impl State {
    /// Serialises the session for [`Edit::Resume`](super::Edit::Resume).
    pub(crate) fn visit(&self) -> String {
        let Self { run, cursor, furthest, by_hand, history, .. } = self.kept();
        let mut history = Rc::unwrap_or_clone(history);
        history.leave(run.scenario(), cursor);

        let interventions = run.scenario().interventions.iter().enumerate();
        let by_hand = interventions
            .filter(|(_, intervention)| by_hand.contains(intervention))
            .map(|(place, _)| bounded(place))
            .collect();
        Visit { history, by_hand, furthest, lineage: self.lineage.codes() }.into_text()
    }

    /// Restores a saved session. Invalid text is ignored.
    pub(super) fn resume(&mut self, text: &str) {
        let Some(visit) = Visit::of_text(text) else { return };
        let run = self.run.clone();
        let Some((history, is_same)) = visit.history.resumed(run.scenario(), self.cursor) else {
            return;
        };

        self.history = history.into();
        if is_same {
            self.furthest = visit.furthest.clamp(self.cursor, run.end());
            let intervention_at =
                |place: u16| run.scenario().interventions.get(usize::from(place)).cloned();
            self.by_hand = Rc::new(visit.by_hand.into_iter().filter_map(intervention_at).collect());
            self.lineage = Lineage::of_codes(&visit.lineage, &run);
        }
    }
}
