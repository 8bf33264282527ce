//! Copies a pasted function as a test, and explains how to run that.

use coordinator_learn::solution::Language;
use coordinator_saga::Settings;
use yew::prelude::*;

use super::{
    findings::{FindingsProps, prose},
    state::{Action, Detail, State},
};
use crate::{
    editor::{files_menu::download, frame::Command},
    platform::clipboard,
    widgets::controls::footer::manual_link,
};

/// The folder that the instructions create.
const FOLDER: &str = "saga-test";

/// Renders the button that copies the test, or downloads it if the browser blocks the clipboard.
pub(super) fn button(state: &State, dispatch: &Callback<Action>) -> Option<Html> {
    if !state.is_pasted() {
        return None;
    }

    let name = state.language()?.file_name();
    let pasted = state.check.current().and_then(|_| state.check.pasted.clone());
    let (disabled, dispatch) = (pasted.is_none(), dispatch.clone());
    let onclick = move |_| {
        let Some(test) = pasted.as_ref().map(|it| it.program()) else { return };
        let source = test.clone();
        let done = move |is_done| {
            if is_done { Command::Say("Copied the test.".into()) } else { download(name, &source) }
        };
        clipboard::copy(&test, dispatch.reform(move |is_done| done(is_done).into()));
        dispatch.emit(Action::ShowDetail(Some(Detail::Test)));
    };

    Some(html! { <button type="button" {disabled} {onclick}>{ "Copy as a test" }</button> })
}

/// Renders the instructions.
pub(super) fn instructions(props: &FindingsProps) -> Option<Html> {
    let (pasted, language) = (props.pasted()?, props.draft.as_ref()?.language()?);
    Some(html! {
        <div class="saga-card saga-scope">
            <h2>{ "Run the test" }</h2>
            <p>{ "The test has a copy of your function, its roles and the risks that you have accepted. It keeps every stand-in, so it calls nothing real." }</p>
            if !pasted.is_confirmed() {
                <p><b>{ "It cannot pass yet. Confirm the roles, and copy it again." }</b></p>
            }
            <p>{ manual_link("install", "Install the command line") }{ ", and create a folder with the kit." }</p>
            <pre class="saga-code">{ format!("coordinator saga new {} --output {FOLDER}", language.id()) }</pre>
            <p>{ prose(&format!("Replace `{FOLDER}/{}` with the test, and check it", language.file_name())) }</p>
            <pre class="saga-code">{ command(language, props.settings) }</pre>
        </div>
    })
}

/// Returns the command that checks the test with the page's settings.
fn command(language: Language, Settings { bounds, outage, strict }: Settings) -> String {
    let usual = Settings::default().bounds;
    let flags = [
        (bounds.steps != usual.steps, format!(" --step-failures {}", bounds.steps)),
        (
            bounds.compensations != usual.compensations,
            format!(" --compensation-failures {}", bounds.compensations),
        ),
        (!outage, " --no-outage".into()),
        (strict, " --strict".into()),
    ];
    let flags: String = flags.into_iter().filter(|it| it.0).map(|it| it.1).collect();

    let interpreter = if language == Language::Python { "python3" } else { "node" };
    format!(
        "coordinator saga check{flags} --exec -- {interpreter} {FOLDER}/{}",
        language.file_name()
    )
}
