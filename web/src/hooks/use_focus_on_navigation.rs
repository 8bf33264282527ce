//! Moves the focus to the new content after navigation.

use yew::prelude::*;

use crate::{platform::focus, run::store::State};

/// Gives the focus to a screen that was gone to, as soon as it is there, and to the explanation of what could not
/// be opened. Tries again when `loaded` changes, since both may be loaded lazily.
#[hook]
pub fn use_focus_on_navigation(state: &State, loaded: impl Copy + PartialEq + 'static) {
    use_focus_on_screen(state.screen, loaded);
    use_effect_with((state.problem.is_some(), loaded), |(is_there, _)| {
        if *is_there {
            focus::give_first(".problem button");
        }
    });
}

/// Gives the focus to a screen that was gone to, as soon as it is there.
#[hook]
pub fn use_focus_on_screen<T: Copy + PartialEq + 'static>(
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
