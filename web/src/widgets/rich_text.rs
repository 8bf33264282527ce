//! Formatted text: HTML from Learn, and plain text with amounts.

use yew::prelude::*;

/// Renders inline HTML that the site's build produced. It is not escaped, so never pass user input.
pub(crate) fn rich(html: &str) -> Html {
    Html::from_html_unchecked(AttrValue::from(format!("<span>{html}</span>")))
}

/// Renders plain text, and keeps the sign of an amount such as `−$100` on the line of its digits. A
/// browser would break between the two symbols.
pub(crate) fn with_whole_amounts(text: &str) -> Html {
    const SIGN: &str = "−$";
    let mut pieces = text.split(SIGN);
    let first = Html::from(pieces.next().unwrap_or_default());
    let after_sign =
        |rest: &str| html! { <><span style="white-space:nowrap">{ SIGN }</span>{ rest }</> };

    if text.contains(SIGN) {
        html! { <span>{ first }{ for pieces.map(after_sign) }</span> }
    } else {
        first
    }
}
