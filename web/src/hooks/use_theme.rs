//! Applies and saves the colour theme.

use yew::prelude::*;

use crate::platform::{keys, storage};
pub(crate) use crate::routes::theme::Theme;

/// Returns the theme and a callback that selects the next one. The choice is saved if storage is
/// available.
#[hook]
pub(crate) fn use_theme() -> (Theme, Callback<()>) {
    let theme = use_state_eq(stored);
    use_effect_with(*theme, |theme| {
        apply(*theme);
        storage::keep(keys::THEME, theme.name());
    });
    let toggle = {
        let theme = theme.clone();
        Callback::from(move |()| theme.set(theme.next()))
    };
    (*theme, toggle)
}

/// Applies the saved theme.
pub fn apply_stored() {
    apply(stored());
}

/// Applies a theme to the page.
pub(crate) fn apply(theme: Theme) {
    let document = web_sys::window().and_then(|window| window.document());
    if let Some(root) = document.and_then(|document| document.document_element()) {
        // If this fails, the page uses the system theme.
        let _ = root.set_attribute("data-theme", theme.name());
    }
}

fn stored() -> Theme {
    let name = storage::read(keys::THEME);
    let named = |theme: &Theme| name.as_deref() == Some(theme.name());
    Theme::ALL.into_iter().find(named).unwrap_or(Theme::System)
}
