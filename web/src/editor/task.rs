//! Downloads the material of a stage or a task, and reveals its hints.

use std::rc::Rc;

use serde::de::DeserializeOwned;
use yew::prelude::*;

use crate::platform::{files, page};

/// Downloads a JSON file of the site. `name` describes it in the error message.
pub(crate) async fn fetch<T: DeserializeOwned>(url: &str, name: &str) -> Result<Rc<T>, String> {
    let text = files::fetch(&(page::root() + url)).await;
    let text =
        text.ok_or_else(|| format!("Could not load {name}. Check the URL and your connection."))?;
    serde_json::from_str(&text)
        .map(Rc::new)
        .map_err(|error| format!("Could not read {name}: {error}. Reload the page."))
}

/// Returns the number of hints that the user has revealed about `topic`, and the callback that
/// reveals another.
#[hook]
pub(crate) fn use_hints(topic: Option<(String, Option<String>)>) -> (usize, Callback<MouseEvent>) {
    let revealed = use_state_eq(|| (None, 0));
    let count = if revealed.0 == topic { revealed.1 } else { 0 };
    (count, Callback::from(move |_| revealed.set((topic.clone(), count + 1))))
}
