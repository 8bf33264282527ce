//! The three panes of a view: the editor, the run and the check.

use yew::prelude::*;

use super::frame;
use crate::routes::Screen;

/// A part of the page.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum Part {
    /// The source editor.
    #[default]
    Editor,
    /// The run.
    Run,
    /// The search of every schedule.
    Check,
}

impl Part {
    /// All panes, in display order.
    pub(crate) const ALL: [Self; 3] = [Self::Editor, Self::Run, Self::Check];

    /// Returns the pane that corresponds to Play or Check.
    pub(crate) fn of(screen: Screen) -> Self {
        if screen == Screen::Play { Self::Run } else { Self::Check }
    }

    /// Returns the pane's label.
    pub(crate) const fn name(self) -> &'static str {
        match self {
            Self::Editor => "Editor",
            Self::Run => "Run",
            Self::Check => "Check",
        }
    }
}

/// Renders the tabs of the editor, the run and the check.
pub(crate) fn parts(front: Part, on_choose: &Callback<Part>) -> Html {
    frame::pane_tabs(&Part::ALL.map(|it| (it.name(), it == front, on_choose.reform(move |_| it))))
}
