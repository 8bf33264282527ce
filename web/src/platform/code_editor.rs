//! Bindings to the code editor in `web/editor`, which documents each method.

use wasm_bindgen::prelude::*;
use web_sys::Element;

#[wasm_bindgen]
extern "C" {
    #[derive(Clone)]
    pub(crate) type CodeEditor;

    /// Fails if the editor's script was not loaded. The closures must outlive the editor.
    #[wasm_bindgen(constructor, catch)]
    pub(crate) fn new(
        parent: &Element,
        on_change: &Closure<dyn Fn(String)>,
        complete: &Closure<dyn Fn(String, String) -> String>,
    ) -> Result<CodeEditor, JsValue>;

    #[wasm_bindgen(method, js_name = setSource)]
    pub(crate) fn set_source(this: &CodeEditor, json: &str);

    #[wasm_bindgen(method, js_name = setLines)]
    pub(crate) fn set_lines(this: &CodeEditor, json: &str);

    #[wasm_bindgen(method)]
    pub(crate) fn replace(this: &CodeEditor, from: u32, to: u32, text: &str);

    #[wasm_bindgen(method, js_name = replaceSelection)]
    pub(crate) fn replace_selection(this: &CodeEditor, text: &str);

    #[wasm_bindgen(method, js_name = isAllSelected)]
    pub(crate) fn is_all_selected(this: &CodeEditor) -> bool;

    #[wasm_bindgen(method)]
    pub(crate) fn select(this: &CodeEditor, from: u32, to: u32);

    #[wasm_bindgen(method, js_name = selectLine)]
    pub(crate) fn select_line(this: &CodeEditor, line: u32);

    #[wasm_bindgen(method)]
    pub(crate) fn follow(this: &CodeEditor, line: u32);

    #[wasm_bindgen(method)]
    pub(crate) fn centre(this: &CodeEditor, line: u32);

    #[wasm_bindgen(method)]
    pub(crate) fn reveal(this: &CodeEditor, line: u32) -> bool;

    #[wasm_bindgen(method)]
    pub(crate) fn destroy(this: &CodeEditor);
}
