//! Moves the focus to the new content after navigation.

use yew::prelude::*;

use crate::{platform::focus, run::store::State};

/// Focuses a new screen or an import error once it is rendered. Retries when `loaded` changes,
/// since both may be loaded lazily.
#[hook]
pub(crate) fn use_focus_on_navigation(state: &State, loaded: impl Copy + PartialEq + 'static) {
    use_focus_on_screen(state.screen, loaded);
    use_effect_with((state.problem.is_some(), loaded), |(is_there, _)| {
        if *is_there {
            focus::give_first(".problem button");
        }
    });
}

/// Focuses a new screen once it is rendered.
#[hook]
pub(crate) fn use_focus_on_screen<T: Copy + PartialEq + 'static>(
    screen: T,
    loaded: impl Copy + PartialEq + 'static,
) {
    let before = use_mut_ref(|| screen);
    let is_due = use_mut_ref(|| false);
    use_effect_with((screen, loaded), move |(screen, _)| {
        let navigated = before.replace(*screen) != *screen;
        let is_due = &mut *is_due.borrow_mut();
        *is_due = (*is_due || navigated) && !focus::give_first("main");
    });
}
