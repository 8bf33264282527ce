//! Formatted text from Learn.

use yew::prelude::*;

/// Renders inline HTML that the site's build produced. It is not escaped, so never pass user input.
pub(crate) fn rich(html: &str) -> Html {
    Html::from_html_unchecked(AttrValue::from(format!("<span>{html}</span>")))
}
