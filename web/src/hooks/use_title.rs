//! Sets the document title to the name of the run.

use std::rc::Rc;

use yew::prelude::*;

use crate::{routes::Screen, run::model::run::Run};

/// Keeps the document title up to date.
#[hook]
pub(crate) fn use_title(run: &Rc<Run>, screen: Screen) {
    use_effect_with((run.clone(), screen), |(run, screen)| {
        let title = screen.title(run);
        if let Some(document) = web_sys::window().and_then(|window| window.document()) {
            document.set_title(&title);
        }
    });
}

impl Screen {
    /// Returns the document title, as shown in tabs, bookmarks and history.
    pub(crate) fn title(self, run: &Run) -> String {
        let about = match self {
            Self::Play => format!("{} · {}", run.title(), run.protocol()),
            Self::Check | Self::Present => format!("{} {}", self.name(), run.protocol()),
            Self::Table => self.name().into(),
        };
        format!("{about} · Coordinator")
    }
}
