//! Presets the check for the templates that have a planted bug.

use coordinator_core::{explore::SearchSettings, fault::Budget, lab::TEMPLATES, protocol::Program};

use super::{State, first_settings};

/// One lost message exposes each planted bug, with a simpler counterexample than a crash does.
const BUDGET: Budget = Budget { losses: 1, all_votes: true, ..Budget::NONE };

/// Returns whether a program is such a template. It is identified by name, so that an edited copy
/// is checked the same way.
fn has_planted_bug(program: &Program) -> bool {
    TEMPLATES.iter().any(|it| it.id.ends_with("-bug") && it.name == program.checked().name())
}

/// Returns the settings of a program's first check.
pub(super) fn settings_for(program: &Program) -> SearchSettings {
    let settings = first_settings(program.info().family);
    if has_planted_bug(program) { SearchSettings { budget: BUDGET, ..settings } } else { settings }
}

/// Applies the preset when such a template opens, and removes it afterwards unless the user has
/// changed it.
pub(super) fn update_settings(before: &State, after: &mut State) {
    let Some(program) = &after.run.run.scenario().program else { return };
    let had_bug = before.run.run.scenario().program.as_ref().is_some_and(has_planted_bug);
    if had_bug != has_planted_bug(program) && (!had_bug || after.settings.budget == BUDGET) {
        after.settings = settings_for(program);
    }
}

#[cfg(test)]
mod tests {
    use std::rc::Rc;

    use yew::Reducible;

    use super::*;
    use crate::{
        editor::versions::Versions,
        pages::lab::{document::Document, state::Action},
        routes::lab,
    };

    #[test]
    #[cfg_attr(playground, ignore)]
    fn the_preset_applies_only_while_a_template_with_a_bug_is_open() {
        let open = |state: &Rc<State>, id: &str| {
            state.clone().reduce(Action::Open(lab::parse(&format!("#/lab/{id}"))))
        };
        let first = Rc::new(State::new(Document::new(None, Versions::default())));
        let planted = open(&first, "percolator-bug");
        assert_eq!(planted.settings.budget, BUDGET);
        assert_eq!(open(&planted, "2pc").settings, first.settings);

        let reloaded = Document::new(Some(&planted.document.text), Versions::default());
        assert_eq!(State::new(reloaded).settings.budget, BUDGET);

        let budget = Budget { crashes: 2, ..BUDGET };
        let changed =
            planted.reduce(Action::Ask(SearchSettings { budget, ..first.settings.clone() }));
        assert_eq!(open(&changed, "2pc").settings.budget, budget);
    }
}
