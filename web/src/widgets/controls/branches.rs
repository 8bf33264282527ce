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

/// The properties of the [`Branches`], and of what stands in them.
#[derive(Clone, PartialEq, Properties)]
pub struct BranchesProps {
    /// The runs of this visit. The one that is open is kept there as it was when it was left last.
    pub history: Rc<History>,
    /// The one that is open.
    pub run: Rc<Run>,
    /// How to act.
    pub dispatch: Dispatch,
}

/// The id of the list.
pub const POPOVER: &str = "branches";

/// The button and the list.
#[component]
pub fn Branches(props: &BranchesProps) -> Html {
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
