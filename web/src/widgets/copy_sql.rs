//! The button that copies a store's run as SQL, and the dialog that shows the text.

use std::rc::Rc;

use coordinator_explain::export;
use yew::prelude::*;

use super::controls::share::{self, CopyButton};
use crate::{platform::focus, run::model::run::Run};

/// The styles, bundled with this code to keep them out of the first load.
const STYLE: &str = include_str!("copy_sql.css");

#[derive(PartialEq, Properties)]
pub(crate) struct CopySqlProps {
    pub(crate) run: Rc<Run>,
}

/// Renders the button, or nothing if PostgreSQL cannot repeat the run. The Share dialog then gives
/// the reason.
#[component]
pub(crate) fn CopySql(CopySqlProps { run }: &CopySqlProps) -> Html {
    let sql = use_memo(run.clone(), |run| export::sql(&run.trace));
    let is_open = use_state_eq(|| false);
    use_effect_with(*is_open, |is_open| {
        if *is_open {
            share::open();
            focus::give_first(".sql-actions button");
        }
    });

    let Ok(text) = &*sql else { return html! {} };
    let (opener, closer) = (is_open.setter(), is_open.setter());
    let about = "Paste each numbered statement into the psql session that it names.";
    let content = html! {
        <>
            <style>{ STYLE }</style>
            <div class="sql-actions"><CopyButton label="Copy SQL" text={text.clone()} {about} /></div>
            <textarea class="sql-text" aria-label="SQL" readonly=true spellcheck="false" wrap="off" value={text.clone()} />
        </>
    };

    html! {
        <>
            <button type="button" class="plain" aria-haspopup="dialog" onclick={move |_| opener.set(true)}>
                { "Copy as SQL for PostgreSQL" }
            </button>
            if *is_open {
                { share::shell("Run it in PostgreSQL", Callback::from(move |_| closer.set(false)), content) }
            }
        </>
    }
}
