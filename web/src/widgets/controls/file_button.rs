//! A button that reads text files.

use std::{cell::RefCell, rc::Rc};

use web_sys::HtmlInputElement;
use yew::prelude::*;

use crate::platform::files;

#[derive(PartialEq, Properties)]
pub(crate) struct FileButtonProps {
    pub(crate) label: &'static str,
    /// Whether the user may choose several files.
    #[prop_or_default]
    pub(crate) multiple: bool,
    /// Called with the texts of the files, in order and on separate lines.
    pub(crate) on_text: Callback<String>,
}

/// Renders the button, and names the files that could not be read.
#[component]
pub(crate) fn FileButton(FileButtonProps { label, multiple, on_text }: &FileButtonProps) -> Html {
    let errors = use_state_eq(String::new);
    let (set_errors, on_text) = (errors.setter(), on_text.clone());
    let on_all = Callback::from(move |results: Vec<Result<String, String>>| {
        let failed: Vec<_> = results.iter().filter_map(|it| it.clone().err()).collect();
        set_errors.set(failed.join(" "));
        let texts: Vec<_> = results.into_iter().flatten().collect();
        if !texts.is_empty() {
            on_text.emit(texts.join("\n"));
        }
    });

    let onchange = move |event: Event| {
        let input: HtmlInputElement = event.target_unchecked_into();
        let Some(list) = input.files() else { return };
        let chosen: Vec<_> = (0..list.length()).filter_map(|nth| list.get(nth)).collect();
        // Otherwise choosing the same file again would do nothing.
        input.set_value("");

        let results = Rc::new(RefCell::new(vec![None; chosen.len()]));
        for (index, file) in chosen.into_iter().enumerate() {
            let (results, on_all, name) = (results.clone(), on_all.clone(), file.name());
            let on_read = move |result: Result<String, String>| {
                results.borrow_mut()[index] = Some(result.map_err(|why| format!("{name}: {why}")));
                let all: Option<Vec<_>> = results.borrow().iter().cloned().collect();
                if let Some(all) = all {
                    on_all.emit(all);
                }
            };
            files::read(file, on_read.into());
        }
    };

    html! {
        <>
            <label class="file">
                <span>{ *label }</span>
                <input type="file" accept=".txt,.csv,.tsv,text/plain" multiple={*multiple} {onchange} />
            </label>
            if !errors.is_empty() {
                <p role="alert" class="against">{ &*errors }</p>
            }
        </>
    }
}
