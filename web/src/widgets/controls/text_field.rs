//! Text fields whose input survives playback, a closed panel and a reload until it is applied.

use web_sys::{HtmlInputElement, HtmlTextAreaElement};
use yew::prelude::*;

use crate::{hooks::tab_memory, platform::typing};

/// The input of a field that has not been applied yet.
#[derive(Clone)]
pub(crate) struct Typed {
    name: String,
    update: UseForceUpdateHandle,
}

/// Returns the input that would replace the text `applied` in a field. Input belongs to both, so
/// that it does not appear in place of another text.
#[hook]
pub(crate) fn use_typed(field: &str, applied: &str) -> Typed {
    Typed { name: typed_name(field, applied), update: use_force_update() }
}

/// Returns the name of a field's input in the tab's memory.
pub(crate) fn typed_name(field: &str, applied: &str) -> String {
    format!("typed {field} {applied}")
}

impl Typed {
    pub(crate) fn text(&self) -> Option<String> {
        tab_memory::get(&self.name)
    }

    pub(crate) fn set(&self, text: Option<String>) {
        tab_memory::set(&self.name, text);
        self.update.force_update();
    }

    /// Returns the callback that records each input of a field.
    pub(crate) fn on_input(&self) -> Callback<InputEvent> {
        let typed = self.clone();
        Callback::from(move |event: InputEvent| {
            typed.set(Some(match event.target_dyn_into::<HtmlTextAreaElement>() {
                Some(area) => area.value(),
                None => event.target_unchecked_into::<HtmlInputElement>().value(),
            }));
        })
    }

    /// Returns a callback that forgets the input.
    pub(crate) fn forget<E: 'static>(&self) -> Callback<E> {
        let typed = self.clone();
        Callback::from(move |_| typed.set(None))
    }

    /// Renders the button that forgets the input, and then calls `ondiscard`.
    pub(crate) fn discard_button(&self, ondiscard: &Callback<()>) -> Html {
        let typed = self.clone();
        let onclick = ondiscard.reform(move |_: MouseEvent| typed.set(None));
        html! { <button type="button" class="plain" {onclick}>{ "Discard" }</button> }
    }
}

/// Input that the user asks to apply.
#[derive(Clone)]
pub(crate) struct Submitted {
    pub(crate) text: String,
    /// To be called once the text is applied. Rejected text stays in its field.
    pub(crate) on_applied: Callback<()>,
}

impl Submitted {
    /// Returns the text for a receiver that rejects none.
    pub(crate) fn accept(self) -> String {
        self.on_applied.emit(());
        self.text
    }
}

/// The kinds of [`TextField`].
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum TextKind {
    /// One line, which Enter also applies.
    Line,
    Prose,
    Code,
    /// One line of code, which wraps, and which Enter also applies.
    Expression,
}

/// The properties of a [`TextField`].
#[derive(PartialEq, Properties)]
pub(crate) struct TextFieldProps {
    pub(crate) id: &'static str,
    pub(crate) kind: TextKind,
    /// The run or step to which the text belongs, if the field shows the texts of several.
    #[prop_or_default]
    pub(crate) owner: String,
    /// The text that is applied.
    pub(crate) value: AttrValue,
    #[prop_or_default]
    pub(crate) maxlength: Option<usize>,
    #[prop_or_default]
    pub(crate) placeholder: Option<AttrValue>,
    pub(crate) onsubmit: Callback<Submitted>,
    #[prop_or_default]
    pub(crate) ondiscard: Callback<()>,
}

/// Renders a field that submits its input when the focus leaves, or before a press elsewhere.
#[component]
pub(crate) fn TextField(props: &TextFieldProps) -> Html {
    let TextFieldProps { id, kind, owner, value: applied, placeholder, .. } = props;
    let typed = use_typed(&format!("{id} {owner}"), applied);
    let is_typing = use_state_eq(|| false);
    let value = typed.text().map_or_else(|| applied.clone(), AttrValue::from);
    let is_left_over = value != *applied && !*is_typing;
    let has_input = is_typing.then_some("");

    let setter = is_typing.setter();
    let oninput = typed.on_input().reform(move |event| {
        setter.set(true);
        event
    });
    let submit = {
        let (typed, onsubmit) = (typed.clone(), props.onsubmit.clone());
        Callback::from(move |()| {
            is_typing.set(false);
            if let Some(text) = typed.text() {
                onsubmit.emit(Submitted { text, on_applied: typed.forget() });
            }
        })
    };
    let onchange = typing::on_change(submit.reform(|_| ()));
    let onkeydown = (*kind == TextKind::Expression).then(|| {
        let submit = submit.clone();
        Callback::from(move |event: KeyboardEvent| {
            if event.key() == "Enter" && !event.is_composing() {
                event.prevent_default();
                submit.emit(());
            }
        })
    });

    let (id, maxlength) = (*id, props.maxlength.map(|most| most.to_string()));
    html! {
        <>
            { match kind {
                TextKind::Line => html! { <input {id} type="text" {maxlength} {placeholder} {value} data-typing={has_input} {oninput} {onchange} /> },
                TextKind::Prose => html! { <textarea {id} rows="3" {maxlength} {value} data-typing={has_input} {oninput} {onchange} /> },
                TextKind::Code | TextKind::Expression => html! {
                    <textarea {id} rows={rows(&value)} autocapitalize="off" spellcheck="false" value={value.clone()}
                        data-typing={has_input} {oninput} {onchange} {onkeydown} />
                },
            } }
            if is_left_over {
                <p class="about">
                    { "This text has not been applied. " }
                    <button type="button" class="plain" onclick={submit.reform(|_| ())}>{ "Apply" }</button>{ " · " }
                    { typed.discard_button(&props.ondiscard) }
                </p>
            }
        </>
    }
}

/// Returns the height of a field for code.
pub(crate) fn rows(code: &str) -> String {
    (code.lines().count() + 1).clamp(3, 12).to_string()
}
