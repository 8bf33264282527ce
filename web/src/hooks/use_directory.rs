//! Fetches the search index on first use, and lets Enter wait for it.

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

/// Returns the search index or an error message, or `None` until the fetch completes.
#[hook]
pub(crate) fn use_directory(is_wanted: bool) -> Option<Result<Rc<Directory>, AttrValue>> {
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

/// Returns the handler of Enter in a search field. It calls `open` at once if the results are shown,
/// and otherwise as soon as they are, unless the query changes first.
#[hook]
pub(crate) fn use_first_result(query: &str, is_loading: bool, open: fn()) -> Callback<()> {
    let entered = use_mut_ref(|| None::<String>);
    {
        let entered = entered.clone();
        use_effect_with((query.to_owned(), is_loading), move |(query, is_loading)| {
            if entered.take().is_some_and(|entered| entered == *query) && !is_loading {
                open();
            }
        });
    }

    let query = query.to_owned();
    Callback::from(move |()| {
        if is_loading {
            entered.replace(Some(query.clone()));
        } else {
            open();
        }
    })
}

async fn fetch() -> Result<Rc<Directory>, AttrValue> {
    let text = files::fetch(&format!("{}{DIRECTORY}", page::root())).await;
    let text = text.ok_or("The search index failed to load. Check your connection.")?;
    let directory =
        Directory::parse(&text).map_err(|error| format!("The search index is invalid: {error}."));
    let directory = Rc::new(directory?);
    FETCHED.set(Some(directory.clone()));
    Ok(directory)
}
