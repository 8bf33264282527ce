//! Remembers which details of a run the user has open.

use yew::prelude::*;

use crate::{
    platform::{keys::Key, storage},
    run::{
        model::panel::{Details, Panel},
        store::{Dispatch, ViewChange},
    },
};

/// Opens the details saved under `key` unless the link names its own, and saves each later change
/// of `panel`.
///
/// Details that start a search stay closed, because an idle visit must load no worker. So do the
/// settings, which would hide the story and its tab.
#[hook]
pub(crate) fn use_remembered_details(key: Key<'static>, panel: u8, dispatch: &Dispatch) {
    let is_first = use_mut_ref(|| true);
    let dispatch = dispatch.clone();
    use_effect_with(panel, move |panel| {
        if !is_first.replace(false) {
            storage::keep(key, &panel.to_string());
        } else if *panel == 0
            && let Some(saved) = storage::read(key).and_then(|text| text.parse().ok())
            && !Details::starts_search(saved)
            && saved != Panel::Setup.number()
        {
            dispatch.dispatch(ViewChange::ShowPanel(saved));
        }
    });
}
