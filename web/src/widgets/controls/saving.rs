//! Downloads an export and reports the result.

use std::rc::Rc;

use wasm_bindgen_futures::spawn_local;
use yew::prelude::*;

use crate::{
    platform::files,
    run::store::{Action, Dispatch, ViewChange},
    widgets::picture,
};

/// Returns a callback that downloads text or reports an error.
pub(crate) fn text(
    file: String,
    media_type: &'static str,
    dispatch: &Dispatch,
) -> Callback<Result<String, String>> {
    let dispatch = dispatch.clone();
    Callback::from(move |answer: Result<String, String>| {
        let saved = answer.map(|text| files::download(&file, media_type, &text));
        dispatch.dispatch(told(&file, saved));
    })
}

/// Returns a callback that downloads an SVG as a PNG or reports an error.
pub(crate) fn pixels(file: String, dispatch: &Dispatch) -> Callback<Result<String, String>> {
    let (file, dispatch) = (Rc::<str>::from(file), dispatch.clone());
    Callback::from(move |answer: Result<String, String>| {
        let (file, dispatch) = (file.clone(), dispatch.clone());
        spawn_local(async move {
            let saved = match answer {
                Ok(svg) => Ok(picture::png(&svg).await.is_some_and(|png| files::save(&file, &png))),
                Err(why) => Err(why),
            };
            dispatch.dispatch(told(&file, saved));
        });
    })
}

/// Returns the action that reports the result of a download.
fn told(file: &str, saved: Result<bool, String>) -> Action {
    match saved {
        Ok(true) => Action::View(ViewChange::Say(format!("Saved {file}.").into())),
        Ok(false) => Action::View(ViewChange::Complain(
            format!("The browser could not save {file}. Check that downloads are allowed.").into(),
        )),
        Err(why) => {
            Action::View(ViewChange::Complain(format!("Could not save {file}: {why}.").into()))
        }
    }
}
