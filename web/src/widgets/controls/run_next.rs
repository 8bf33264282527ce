//! The buttons that choose which client of a store runs the next statement.

use std::rc::Rc;

use coordinator_engine::simulate::Turns;
use coordinator_protocols::protocol::Role;
use yew::prelude::*;

use crate::{
    platform::media::reduced_motion,
    run::{
        model::run::Run,
        store::{Dispatch, Edit},
    },
};

/// The properties of [`RunNext`].
#[derive(PartialEq, Properties)]
pub(crate) struct RunNextProps {
    pub(crate) run: Rc<Run>,
    pub(crate) cursor: u32,
    pub(crate) dispatch: Dispatch,
}

/// Renders a button for each client, which is enabled if the client can run the next statement.
#[component]
pub(crate) fn RunNext(RunNextProps { run, cursor, dispatch }: &RunNextProps) -> Html {
    let turns = use_memo(run.clone(), |run| Turns::of(&run.trace));
    let (setup, cursor) = (&run.trace.setup, *cursor);
    let clients = setup.with_role(Role::Client);
    // A single client leaves no order to choose.
    if clients.len() <= 1 {
        return html! {};
    }
    let Some(ready) = (*turns).as_ref().map(|turns| turns.clients_at(cursor)) else {
        return html! {};
    };

    let button = |client| {
        let (turns, dispatch, name) = (turns.clone(), dispatch.clone(), setup.display_name(client));
        let onclick = move |_| {
            if let Some(turns) = &*turns
                && let Some(turn) = turns.given_to(client, cursor)
            {
                dispatch.dispatch(Edit::TakeTurn { turn: Box::new(turn), play: !reduced_motion() });
            }
        };

        let title = if ready.contains(client) {
            format!("Run the next statement of {name}")
        } else if ready.is_empty() {
            "No statement is left. Go back to choose another order.".into()
        } else {
            format!("{name} is waiting or has ended")
        };
        // A disabled button would lose the focus when its client has to wait.
        let disabled = (!ready.contains(client)).then_some("true");
        html! { <button type="button" aria-disabled={disabled} {title} {onclick}>{ name }</button> }
    };

    html! {
        <div class="run-next" role="group" aria-label="Run next">
            <style>{ include_str!("run_next.css") }</style>
            <span aria-hidden="true">{ "Run next" }</span>
            <div>{ for clients.into_iter().map(button) }</div>
        </div>
    }
}
