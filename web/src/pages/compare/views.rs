//! The views of Compare, and the switch between them.

use yew::prelude::*;

use super::examples;
use crate::{
    hooks::tab_memory,
    platform::page,
    routes::{
        compare::{self, cost::is_cost, is_isolation_table, is_overview},
        is_blank,
    },
};

/// The styles, bundled with this code to keep them out of the first load.
const STYLE: &str = include_str!("views.css");

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum View {
    Failures,
    Cost,
    Isolation,
    SideBySide,
}

impl View {
    const ALL: [Self; 4] = [Self::Failures, Self::Cost, Self::Isolation, Self::SideBySide];

    /// Returns the view that a fragment opens.
    pub(super) fn of(fragment: &str) -> Self {
        if is_isolation_table(fragment) {
            Self::Isolation
        } else if is_cost(fragment) {
            Self::Cost
        } else if is_overview(fragment) {
            Self::Failures
        } else {
            Self::SideBySide
        }
    }

    const fn name(self) -> &'static str {
        match self {
            Self::Failures => "Failures",
            Self::Cost => "Cost",
            Self::Isolation => "Isolation",
            Self::SideBySide => "Side by side",
        }
    }

    /// Makes the switch return to `fragment`, if that is an address of this view.
    pub(super) fn remember(self, fragment: String) {
        if !is_blank(&fragment) && Self::of(&fragment) == self {
            tab_memory::set(self.name(), Some(fragment));
        }
    }

    /// Returns the URL of the view as the user left it.
    fn url(self) -> String {
        tab_memory::get(self.name()).unwrap_or_else(|| self.first_url())
    }

    fn first_url(self) -> String {
        match self {
            Self::Failures => compare::overview(),
            Self::Cost => compare::cost_url(3),
            Self::Isolation => compare::isolation_table(),
            Self::SideBySide => examples::first_url(),
        }
    }

    /// Renders the switch. This view is not a link.
    pub(super) fn switch(self) -> Html {
        html! {
            <nav class="view-switch" aria-label="Comparisons">
                <style>{ STYLE }</style>
                for view in Self::ALL {
                    if view == self {
                        <span aria-current="page">{ view.name() }</span>
                    } else {
                        <a href={view.url()} onclick={move |_| self.remember(page::fragment())}>{ view.name() }</a>
                    }
                }
            </nav>
        }
    }
}
