//! Turns form input into an edited scenario or a validation error.

use std::rc::Rc;

use coordinator_engine::{
    explore::SearchSettings,
    scenario::Draft,
    simulate::{Edited, edited},
};
use yew::prelude::*;

use crate::run::{
    model::{labels, run::Run},
    store::{Action, Dispatch, Edit},
};

/// A validation error.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Wrong {
    /// The control.
    pub(crate) control: AttrValue,
    /// The error message.
    pub(crate) why: AttrValue,
}

/// The content of a form: a run and optional search settings.
pub(crate) type Shown = (Rc<Run>, Option<SearchSettings>);

/// Returns a form's error and a callback that sets it. The error is cleared when `shown` changes.
#[hook]
pub(crate) fn use_wrong(shown: Shown) -> (Option<Wrong>, Callback<Option<Wrong>>) {
    let state = use_state(|| None::<(Shown, Wrong)>);
    let wrong = state.as_ref().filter(|(of, _)| *of == shown).map(|(_, wrong)| wrong.clone());
    let say = Callback::from(move |wrong: Option<Wrong>| {
        state.set(wrong.map(|wrong| (shown.clone(), wrong)));
    });
    (wrong, say)
}

/// An edit by a control.
pub(crate) struct Change {
    /// The control.
    pub(crate) control: AttrValue,
    /// The edited run, or an error message.
    pub(crate) edited: Result<Edited, String>,
    /// Called if the edit is valid.
    pub(crate) on_applied: Callback<()>,
}

/// The run that controls edit, and their errors.
pub(crate) struct Choices {
    /// The run.
    pub(crate) run: Rc<Run>,
    /// The error, if there is one.
    pub(crate) wrong: Option<Wrong>,
    /// Called with each change.
    pub(crate) onchange: Callback<Change>,
    /// Clears the error, once the input that caused it is discarded.
    pub(crate) ondiscard: Callback<()>,
}

impl Choices {
    /// Creates the editing context for a run. Each change produces a new run or a validation error.
    pub(crate) fn new(
        run: &Rc<Run>,
        (wrong, say): (Option<Wrong>, Callback<Option<Wrong>>),
        dispatch: &Dispatch,
    ) -> Self {
        let (dispatch, ondiscard) = (dispatch.clone(), say.reform(|()| None));
        let onchange = Callback::from(move |change: Change| {
            let built = change.edited.and_then(|Edited { draft, left_out }| {
                let scenario = draft.build().map_err(|error| error.to_string())?;
                Ok(Action::Edit(Edit::Change(Box::new(scenario), left_out.into())))
            });
            match built {
                Ok(action) => {
                    say.emit(None);
                    change.on_applied.emit(());
                    dispatch.dispatch(action);
                }
                Err(error) => say.emit(Some(Wrong {
                    control: change.control,
                    why: labels::sentence(&error).into(),
                })),
            }
        });

        Self { run: run.clone(), wrong, onchange, ondiscard }
    }

    /// Returns a control's error message, if any.
    pub(crate) fn error_at(&self, control: &str) -> Option<AttrValue> {
        self.wrong.as_ref().filter(|wrong| wrong.control == control).map(|wrong| wrong.why.clone())
    }

    /// Returns a callback that applies a control's value to a draft.
    pub(crate) fn edit<T: 'static>(
        &self,
        control: impl Into<AttrValue>,
        change: impl Fn(&mut Draft, T) + 'static,
    ) -> Callback<T> {
        self.try_edit(control, change).reform(Ok)
    }

    /// Like `edit`, but for a control that may produce an error instead of a value.
    pub(crate) fn try_edit<T: 'static>(
        &self,
        control: impl Into<AttrValue>,
        change: impl Fn(&mut Draft, T) + 'static,
    ) -> Callback<Result<T, String>> {
        let (run, onchange, control) = (self.run.clone(), self.onchange.clone(), control.into());
        Callback::from(move |value: Result<T, String>| {
            let edited = value.map(|value| edited(run.scenario(), |draft| change(draft, value)));
            onchange.emit(Change {
                control: control.clone(),
                edited,
                on_applied: Callback::noop(),
            });
        })
    }
}
