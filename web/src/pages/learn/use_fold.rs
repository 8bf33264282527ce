//! Folds an exercise that is done.

use js_sys::{Array, Reflect};
use wasm_bindgen::{JsCast as _, closure::Closure};
use web_sys::{Element, IntersectionObserver, IntersectionObserverEntry};
use yew::prelude::*;

/// Returns whether an exercise is folded, and a callback that toggles it. `title` is a child of the
/// exercise's block.
///
/// An exercise that was done earlier starts folded. One that is done now stays open, so that its
/// explanation can be read, until it leaves the screen. Once the learner has toggled it, it no
/// longer folds by itself.
#[hook]
pub(super) fn use_fold(title: &NodeRef, is_done: bool) -> (bool, Callback<MouseEvent>) {
    let (automatic, chosen) = (use_state_eq(|| is_done), use_state_eq(|| None::<bool>));

    let (title, setter) = (title.clone(), automatic.setter());
    use_effect_with(is_done && !*automatic && chosen.is_none(), move |is_waiting| {
        let block = title.cast::<Element>().and_then(|title| title.parent_element());
        let block = block.filter(|block| *is_waiting && has_scroll_anchoring(block));

        let on_change = Closure::<dyn Fn(Array)>::new(move |entries: Array| {
            let latest = entries.at(-1).dyn_into::<IntersectionObserverEntry>();
            if latest.is_ok_and(|entry| !entry.is_intersecting()) {
                setter.set(true);
            }
        });
        let observer = block.and_then(|block| {
            let observer = IntersectionObserver::new(on_change.as_ref().unchecked_ref()).ok()?;
            observer.observe(&block);
            Some(observer)
        });

        move || {
            if let Some(observer) = observer {
                observer.disconnect();
            }
            drop(on_change);
        }
    });

    let is_folded = is_done && chosen.unwrap_or(*automatic);
    (is_folded, Callback::from(move |_| chosen.set(Some(!is_folded))))
}

/// Without scroll anchoring, folding a block above the screen would move the text that the learner
/// is reading.
fn has_scroll_anchoring(element: &Element) -> bool {
    let style = Reflect::get(element, &"style".into());
    style.and_then(|style| Reflect::has(&style, &"overflowAnchor".into())).unwrap_or(false)
}
