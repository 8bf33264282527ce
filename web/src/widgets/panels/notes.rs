//! The editor for a run's title and step notes.

use std::rc::Rc;

use coordinator_engine::{
    scenario::{Draft, MAX_NOTE, MAX_TITLE, Note, Notes},
    simulate::Edited,
};
use yew::prelude::*;

use crate::{
    platform::focus,
    run::{
        model::{at_cursor::AtCursor, notes, run::Run},
        store::{Dispatch, Move, Transport},
    },
    widgets::controls::{
        choices::{Change, Choices, use_wrong},
        icon::{Icon, IconButton},
        text_field::{Submitted, TextField, TextKind},
    },
};

/// The styles, bundled with this code to keep them out of the first load.
const STYLE: &str = include_str!("notes.css");

/// The properties of a [`NotesPanel`].
#[derive(Clone, PartialEq, Properties)]
pub(crate) struct NotesPanelProps {
    /// The run and the step.
    pub(crate) at: Rc<AtCursor>,
    /// The action dispatcher.
    pub(crate) dispatch: Dispatch,
}

/// Renders the title field, the current step's note and the list of notes.
#[component]
pub(crate) fn NotesPanel(props: &NotesPanelProps) -> Html {
    let NotesPanelProps { at, dispatch } = props;
    let run = &at.run;
    let cursor = at.cursor;
    let wrong = use_wrong((run.clone(), None));
    let choices = Choices::new(run, wrong, dispatch);

    html! {
        <div class="panel notes">
            <style>{ STYLE }</style>
            { title(&choices) }
            { note(&choices, at, dispatch) }
            <section>
                <h2 id="notes" tabindex="-1">{ "Notes in this run" }</h2>
                if run.scenario().notes.list.is_empty() {
                    <p class="about">
                        { "No notes yet. Playback pauses at each note and shows it below the network view. The title \
                 and notes are saved in the link." }
                    </p>
                } else {
                    <ol>
                        { for notes::in_order(run).into_iter().map(|note| row(&choices, note, cursor, dispatch)) }
                    </ol>
                }
            </section>
        </div>
    }
}

/// Returns the change that replaces the run's notes.
fn change(run: &Run, control: AttrValue, notes: Notes, on_applied: Callback<()>) -> Change {
    let draft = Draft { notes, ..run.scenario().draft() };
    let edited = Ok(Edited { draft, left_out: vec![] });
    Change { control, edited, on_applied }
}

fn title(choices: &Choices) -> Html {
    const ID: &str = "run-title";
    let run = choices.run.clone();
    let (owner, value) = (run.digest.to_string(), run.scenario().notes.title.clone());
    // The default title, which applies if the run has no title of its own.
    let usual = if value.is_empty() { run.title() } else { String::new() };

    let onsubmit = choices.onchange.reform(move |Submitted { text, on_applied }| {
        let notes = Notes { title: text, ..run.scenario().notes.clone() };
        change(&run, ID.into(), notes, on_applied)
    });

    html! {
        <section>
            <label for={ID}><h2>{ "Title" }</h2></label>
            <TextField id={ID} kind={TextKind::Line} maxlength={MAX_TITLE} {owner} {value} placeholder={AttrValue::from(usual)}
                {onsubmit} ondiscard={&choices.ondiscard} />
            { error(choices, ID) }
        </section>
    }
}

/// Renders the note at the cursor. Invalid text stays in the field so that it can be fixed.
fn note(choices: &Choices, at: &AtCursor, dispatch: &Dispatch) -> Html {
    const ID: &str = "note-here";
    let run = choices.run.clone();
    let cursor = at.cursor;
    let control = format!("{ID}-{cursor}");
    let (owner, value) = (format!("{} {cursor}", run.digest), run.note_at(cursor));
    let why = error(choices, &control);

    let onsubmit = choices.onchange.reform(move |Submitted { text, on_applied }| {
        let notes = notes::with_text_at(&run, cursor, &text);
        change(&run, control.clone().into(), notes, on_applied)
    });
    // The next beat would replace the field with that of another step.
    let dispatch = dispatch.clone();
    let onfocusin = move |_: FocusEvent| dispatch.dispatch(Transport::Pause);

    html! {
        // Keyed by step, so that text typed at one step does not carry over to the next.
        <section key={cursor} {onfocusin}>
            <label for={ID}><h2>{ format!("Note at step {cursor}") }</h2></label>
            <p class="about">{ at.sentence() }</p>
            <TextField id={ID} kind={TextKind::Prose} maxlength={MAX_NOTE} {owner} {value} {onsubmit} ondiscard={&choices.ondiscard} />
            { why }
        </section>
    }
}

fn error(choices: &Choices, control: &str) -> Html {
    let Some(error) = choices.error_at(control) else { return Html::default() };
    html! { <p class="error" role="alert">{ error }</p> }
}

/// Renders a note with controls to jump to its step and to delete it.
fn row(
    choices: &Choices,
    (place, at): (usize, Option<u32>),
    cursor: u32,
    dispatch: &Dispatch,
) -> Html {
    let run = choices.run.clone();
    let text = run.scenario().notes.list[place].text.clone();

    // The press on a row may first delete another note, by applying its emptied field.
    let is_at_same_step = |note: &&Note| run.trace.cursor_of(&note.trigger) == at;
    let earlier = run.scenario().notes.list[..place].iter().filter(is_at_same_step).count();
    let key = format!("{at:?} {earlier}");

    let remove = choices.onchange.reform(move |_: MouseEvent| {
        // The button is removed with its note, so move the focus to the list.
        focus::give_first("#notes");
        let mut notes = run.scenario().notes.clone();
        notes.list.remove(place);
        change(&run, "notes".into(), notes, Callback::noop())
    });

    html! {
        <li {key} class={classes!((at == Some(cursor)).then_some("here"))}>
            if let Some(at) = at {
                <button type="button" class="plain" onclick={dispatch.on_click(Move::Seek(at))}>{ format!("Step {at}") }</button>
            } else {
                <span class="remark" title="This note is attached to an event that does not occur in this run">{ "not shown" }</span>
            }
            <p>{ &text }</p>
            <IconButton icon={Icon::Cross} name={format!("Remove: {text}")} onclick={remove} />
        </li>
    }
}
