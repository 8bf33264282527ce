//! The Branches button and its popover.

use std::rc::Rc;

use yew::prelude::*;

use super::{
    branch_list::branch_list,
    icon::{Icon, icon},
};
use crate::{
    hooks::use_popover_open::use_popover_open,
    run::{
        model::{history::History, run::Run},
        store::Dispatch,
    },
};

/// The properties of [`Branches`] and its list.
#[derive(Clone, PartialEq, Properties)]
pub(crate) struct BranchesProps {
    /// The session's history. Its copy of the open run dates from when that branch was last left.
    pub(crate) history: Rc<History>,
    /// The open run.
    pub(crate) run: Rc<Run>,
    /// The action dispatcher.
    pub(crate) dispatch: Dispatch,
}

/// The id of the list.
pub(crate) const POPOVER: &str = "branches";

/// Renders the Branches button and its list.
#[component]
pub(crate) fn Branches(props: &BranchesProps) -> Html {
    let opened = use_popover_open(POPOVER);
    html! {
        <>
            <button type="button" class="icon-button wide-only" popovertarget={POPOVER}
                aria-label="Branches" title="Branches: other versions of this run">
                { icon(Icon::Branch) }
            </button>
            <div id={POPOVER} class="popover right" popover="auto">
                if opened {
                    { branch_list(props) }
                }
            </div>
        </>
    }
}
