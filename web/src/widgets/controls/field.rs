//! Form fields with labels, tooltips and error messages.

use coordinator_protocols::num::bounded;
use wasm_bindgen::JsCast;
use web_sys::{HtmlInputElement, HtmlSelectElement};
use yew::prelude::*;

use super::{
    notices::quoting,
    term::{of_field, term},
};
use crate::platform::typing;

/// Renders a control whose label links to the glossary. `about` is its tooltip.
pub(crate) fn field(
    (id, name): (&'static str, impl Into<AttrValue>),
    about: &'static str,
    error: Option<AttrValue>,
    control: Html,
) -> Html {
    let name: AttrValue = name.into();
    let name = match of_field(id) {
        Some(concept) => term(concept, name),
        None => html! { name },
    };

    html! {
        <div key={id} class={classes!("field", error.is_some().then_some("wrong"))}>
            <label for={id} title={about}>{ name }</label>
            <div class="control">{ control }</div>
            if let Some(error) = error {
                <p class="error" role="alert">{ quoting(&error) }</p>
            }
        </div>
    }
}

/// The properties of a [`SelectField`].
#[derive(Clone, PartialEq, Properties)]
pub(crate) struct SelectFieldProps {
    /// The element id.
    pub(crate) id: AttrValue,
    /// The option labels.
    pub(crate) choices: Vec<AttrValue>,
    /// The index of the selected option.
    pub(crate) chosen: usize,
    /// Called with the index of the newly selected option.
    pub(crate) onchange: Callback<usize>,
}

/// Renders a drop-down list.
#[component]
pub(crate) fn SelectField(props: &SelectFieldProps) -> Html {
    let select = use_node_ref();
    {
        // Reset the element after each render, so that a choice that the store rejected does not
        // stay selected.
        let select = select.clone();
        let chosen = props.chosen;
        use_effect(move || {
            if let Some(select) = select.cast::<HtmlSelectElement>() {
                select.set_selected_index(bounded(chosen));
            }
        });
    }

    let onchange = props.onchange.reform(|event: Event| {
        let select = event.target().and_then(|target| target.dyn_into::<HtmlSelectElement>().ok());
        // The index is -1 only for a list without choices.
        select.and_then(|select| usize::try_from(select.selected_index()).ok()).unwrap_or(0)
    });

    html! {
        <select ref={select} id={props.id.clone()} {onchange}>
            for (place, choice) in props.choices.iter().enumerate() {
                <option key={place} selected={place == props.chosen}>{ choice }</option>
            }
        </select>
    }
}

/// Renders a field that yields a number within inclusive bounds, or an error.
pub(crate) fn number_field(
    id: &'static str,
    value: u32,
    (least, greatest): (u32, u32),
    onchange: Callback<Result<u32, String>>,
) -> Html {
    let onchange = Callback::from(move |event: Event| {
        let input = event.target().and_then(|target| target.dyn_into::<HtmlInputElement>().ok());
        let Some(input) = input else {
            return;
        };

        let typed = input.value();
        let number = typed.trim().parse().ok().filter(|number| (least..=greatest).contains(number));
        input.set_value(&number.unwrap_or(value).to_string());
        onchange.emit(number.ok_or_else(|| {
            // The browser reports an empty value for input that is not a number.
            let not = if typed.is_empty() { String::new() } else { format!(", not {typed}") };
            format!("enter a whole number from {least} to {greatest}{not}")
        }));
    });
    html! { <NumberInput {id} value={value.to_string()} min={least.to_string()} max={greatest.to_string()} {onchange} /> }
}

/// The properties of a [`NumberInput`].
#[derive(PartialEq, Properties)]
pub(crate) struct NumberInputProps {
    #[prop_or_default]
    pub(crate) id: Option<&'static str>,
    /// The number that is applied, which may be empty.
    pub(crate) value: String,
    pub(crate) min: String,
    #[prop_or_default]
    pub(crate) max: Option<String>,
    /// Whether the number may have a fraction.
    #[prop_or_default]
    pub(crate) is_decimal: bool,
    /// Called once for each new input, which is the value of the event's target.
    pub(crate) onchange: Callback<Event>,
}

/// Renders the input of a number. It holds the digits while they are typed, because playback or a
/// search may render the form again.
#[component]
pub(crate) fn NumberInput(props: &NumberInputProps) -> Html {
    let NumberInputProps { id, min, max, is_decimal, .. } = props;
    // A state would be stale in a `change` that follows its `input` without a render.
    let (digits, update) = (use_mut_ref(|| None::<String>), use_force_update());
    let value = digits.borrow().clone().unwrap_or_else(|| props.value.clone());
    let has_input = digits.borrow().is_some().then_some("");

    let oninput = {
        let (digits, update) = (digits.clone(), update.clone());
        move |event: InputEvent| {
            digits.replace(Some(event.target_unchecked_into::<HtmlInputElement>().value()));
            update.force_update();
        }
    };
    let submit = props.onchange.clone();
    let onchange = typing::on_change(Callback::from(move |event| {
        if digits.take().is_some() {
            submit.emit(event);
            update.force_update();
        }
    }));

    let (inputmode, step) = if *is_decimal { ("decimal", "any") } else { ("numeric", "1") };
    html! {
        <input type="number" id={*id} {inputmode} {step} {value} min={min.clone()} max={max.clone()}
            data-typing={has_input} {oninput} {onchange} />
    }
}

/// Renders a segmented control with a label and description for each option.
pub(crate) fn segments<T: Copy + PartialEq + 'static>(
    (id, name): (&'static str, &'static str),
    choices: &[(T, &'static str, &'static str)],
    chosen: T,
    onchange: &Callback<T>,
) -> Html {
    let choice = |&(value, label, about): &(T, &'static str, &'static str)| {
        let onchange = onchange.reform(move |_: Event| value);
        html! {
            <label class="segment" key={label} title={(!about.is_empty()).then_some(about)}>
                <input type="radio" name={id} checked={value == chosen} {onchange} />
                <span>{ label }</span>
            </label>
        }
    };

    html! {
        <fieldset class="segments">
            <legend>{ name }</legend>
            <div>{ for choices.iter().map(choice) }</div>
        </fieldset>
    }
}
