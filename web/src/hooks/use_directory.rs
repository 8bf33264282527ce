//! The list of all that can be found. It is a file, which is fetched when something is first looked for.

use std::{cell::RefCell, rc::Rc};

use coordinator_learn::directory::Directory;
use wasm_bindgen_futures::spawn_local;
use yew::prelude::*;

use crate::{
    platform::{files, page},
    routes::learn::DIRECTORY,
};

thread_local! {
    static FETCHED: RefCell<Option<Rc<Directory>>> = const { RefCell::new(None) };
}

/// The directory, or why there is none, as a sentence; nothing until it has come.
#[hook]
pub fn use_directory(is_wanted: bool) -> Option<Result<Rc<Directory>, AttrValue>> {
    let directory = use_state(|| FETCHED.with_borrow(Clone::clone).map(Ok));
    {
        let directory = directory.clone();
        use_effect_with(is_wanted && directory.is_none(), move |is_missing| {
            if *is_missing {
                spawn_local(async move { directory.set(Some(fetch().await)) });
            }
        });
    }
    (*directory).clone()
}

async fn fetch() -> Result<Rc<Directory>, AttrValue> {
    let text = files::fetch(&format!("{}{DIRECTORY}", page::root())).await;
    let text = text.ok_or("The list of texts did not come: are you offline?")?;
    let directory = Directory::parse(&text).map_err(|error| format!("It cannot be read: {error}."));
    let directory = Rc::new(directory?);
    FETCHED.set(Some(directory.clone()));
    Ok(directory)
}
