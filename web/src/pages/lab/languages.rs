//! The selector for the language of the Lab.

use coordinator_learn::solution::{Language, Slot};
use yew::prelude::*;

use crate::{platform::page, routes, widgets::controls::field::SelectField};

/// The id of the selector.
pub(super) const ID: &str = "lab-language";

/// Renders the selector. `open` is `None` for the Lab language, in which the tasks cannot be solved.
pub(super) fn selector(open: Option<Slot>) -> Html {
    let task = open.and_then(|slot| slot.task);
    let slots = Language::ALL.map(|language| Some(Slot { task, language }));
    let slots: Vec<Option<Slot>> =
        task.is_none().then_some(None).into_iter().chain(slots).collect();
    let name = |slot: &Option<Slot>| slot.map_or("Lab language", |slot| slot.language.name());
    let choices: Vec<AttrValue> = slots.iter().map(|slot| name(slot).into()).collect();
    let chosen = slots.iter().position(|slot| *slot == open).unwrap_or(0);
    let onchange = Callback::from(move |index: usize| {
        let slot = slots.get(index).copied().flatten();
        page::navigate(&slot.map_or_else(routes::lab::home, routes::program::url));
    });
    html! {
        <div class="lab-language">
            <label class="visually-hidden" for={ID}>{ "Language" }</label>
            <SelectField id={ID} {choices} {chosen} {onchange} />
        </div>
    }
}
