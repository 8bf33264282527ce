//! The editor for a Lab document.

use std::rc::Rc;

use coordinator_worker::messages::Remark;
use yew::prelude::*;

use super::{
    code_editor::{CodeEditor, Language},
    document::Document,
};

/// The properties of an [`Editor`].
#[derive(Clone, PartialEq, Properties)]
pub(super) struct EditorProps {
    pub(super) document: Document,
    /// The one-based line that the run executed last.
    pub(super) acting: Option<u32>,
    /// The digest of that run.
    pub(super) run: u32,
    /// The one-based line that the open stage asks the learner to edit.
    pub(super) to_edit: Option<u32>,
    /// The source annotations from searches.
    pub(super) remarks: Rc<[Remark]>,
    /// Called with the source after every edit.
    pub(super) on_type: Callback<String>,
}

/// Renders the editor with the document's diagnostics.
#[component]
pub(super) fn Editor(props: &EditorProps) -> Html {
    let EditorProps { document, acting, run, to_edit, remarks, on_type } = props.clone();
    let remarks: Vec<u32> = remarks.iter().map(|remark| remark.line).collect();
    html! {
        <CodeEditor language={Language::Lab} label="Protocol" read_only={document.is_read_only()}
            text={document.text.clone()} problems={document.problems.clone()}
            {acting} {run} {to_edit} {remarks} on_change={on_type} />
    }
}
