//! Shows the progress of the worker's download. It does not use Yew, so every page has it without
//! rendering anything.

use gloo_timers::callback::Timeout;
use web_sys::Element;

/// A download that ends sooner, as one from a cache does, shows nothing.
const DELAY_MS: u32 = 300;
const CONTENT: &str = concat!(
    "<style>",
    include_str!("indicator.css"),
    r#"</style><label>Downloading the tools for this <progress max="100" value="0"></progress></label>"#,
    r#"<span aria-hidden="true">0%</span>"#,
);

/// A progress bar at the top of the window, which is removed on drop.
pub(super) struct Indicator {
    /// `None` if the browser refused to create it. The download works without it.
    element: Option<Element>,
    _delay: Timeout,
}

impl Indicator {
    pub(super) fn start() -> Self {
        let element = create();
        let delayed = element.clone();
        let delay = Timeout::new(DELAY_MS, move || {
            delayed.as_ref().and_then(attach);
        });
        Self { element, _delay: delay }
    }

    /// Shows the share of the file that has arrived, from 0 to 1.
    pub(super) fn show(&self, share: f64) {
        let Some(element) = &self.element else { return };
        #[expect(
            clippy::cast_possible_truncation,
            clippy::cast_sign_loss,
            reason = "the cast saturates, and formatting a float would add its code to the page"
        )]
        let percent = ((share * 100.0) as u8).min(100).to_string();

        if let (Ok(Some(bar)), Ok(Some(number))) =
            (element.query_selector("progress"), element.query_selector("span"))
        {
            // The name of the attribute is valid.
            let _ = bar.set_attribute("value", &percent);
            number.set_text_content(Some(&format!("{percent}%")));
        }

        // A dialog may have opened or closed.
        if element.parent_node().is_some() {
            attach(element);
        }
    }
}

impl Drop for Indicator {
    fn drop(&mut self) {
        if let Some(element) = &self.element {
            element.remove();
        }
    }
}

fn create() -> Option<Element> {
    let element = web_sys::window()?.document()?.create_element("div").ok()?;
    element.set_class_name("worker-download");
    element.set_attribute("aria-live", "polite").ok()?;
    element.set_inner_html(CONTENT);
    Some(element)
}

/// Adds the element to the modal dialog, which would otherwise cover it, or else to the page.
fn attach(element: &Element) -> Option<()> {
    let document = web_sys::window()?.document()?;
    let dialog = document.query_selector("dialog:modal").ok()?;
    let parent = dialog.or_else(|| document.body().map(Element::from))?;

    if element.parent_element().as_ref() != Some(&parent) {
        parent.append_child(element).ok()?;
    }
    Some(())
}
