//! Dismisses temporary notices after a delay.

use gloo_timers::callback::Timeout;
use yew::prelude::*;

use crate::run::store::{Dispatch, Notice, ViewChange};

/// Long enough to read a sentence twice.
const READ_MS: u32 = 8_000;

/// Dismisses a temporary notice after a delay.
#[hook]
pub(crate) fn use_auto_dismiss(notice: Option<&Notice>, dispatch: &Dispatch) {
    let temporary = notice.filter(|notice| !notice.stays).map(|notice| notice.words.clone());
    let dispatch = dispatch.clone();
    use_effect_with(temporary, move |words| {
        let timer = words.clone().map(|words| {
            Timeout::new(READ_MS, move || dispatch.dispatch(ViewChange::Forget(words)))
        });
        move || drop(timer)
    });
}
