//! The radio buttons of a multiple-choice exercise.

use yew::prelude::*;

use crate::widgets::rich_text::rich;

/// Renders the choices of exercise `id`. Its question must have the id `<id>-ask`.
pub(super) fn choices<'a>(
    id: &str,
    labels: impl IntoIterator<Item = &'a str>,
    chosen: Option<usize>,
    disabled: bool,
    on_choose: &Callback<usize>,
) -> Html {
    html! {
        <div role="radiogroup" aria-labelledby={format!("{id}-ask")}>
            for (index, label) in labels.into_iter().enumerate() {
                <label key={index} class="choice">
                    <input type="radio" name={format!("{id}-choice")} {disabled} checked={chosen == Some(index)}
                        onchange={on_choose.reform(move |_| index)} />
                    { rich(label) }
                </label>
            }
        </div>
    }
}
