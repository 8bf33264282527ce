//! Connects the fields of a form to the draft that they change.

use web_sys::{HtmlInputElement, HtmlTextAreaElement};
use yew::prelude::*;

/// A draft, and the callback that replaces it.
#[derive(Clone, PartialEq)]
pub(super) struct Form<T> {
    pub(super) draft: T,
    pub(super) set: Callback<T>,
}

impl<T: Clone + 'static> Form<T> {
    pub(super) fn on<E: 'static>(&self, change: impl Fn(&mut T, E) + 'static) -> Callback<E> {
        let draft = self.draft.clone();
        self.set.reform(move |event| {
            let mut next = draft.clone();
            change(&mut next, event);
            next
        })
    }

    pub(super) fn typed(&self, field: fn(&mut T) -> &mut String) -> Callback<InputEvent> {
        self.on(move |draft, event: InputEvent| *field(draft) = value(&event))
    }
}

/// Returns the text in the field of an event.
pub(super) fn value(event: &Event) -> String {
    match event.target_dyn_into::<HtmlTextAreaElement>() {
        Some(area) => area.value(),
        None => event.target_unchecked_into::<HtmlInputElement>().value(),
    }
}
