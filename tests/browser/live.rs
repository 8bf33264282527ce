//! The ARIA live region, which announces the run to screen readers.

use coordinator_engine::{analysis::narrate, scenario::entry, simulate::simulate};
use coordinator_explain::story::Beat;
use wasm_bindgen_test::wasm_bindgen_test;

use crate::page::Page;

#[wasm_bindgen_test]
async fn the_live_region_announces_each_step_and_the_caption_at_the_end_of_a_beat() {
    let run = entry("2pc-commit").expect("it is in the library").scenario();
    let trace = simulate(&run).with_shop_names();
    let page = Page::at("#/play/2pc-commit@1").await;
    for step in 1..4 {
        page.until_step(step).await;
        assert_eq!(page.live(), narrate::step(&trace, step - 1));
        Page::press("Shift+ArrowRight");
    }
    page.until_step(4).await;
    assert_eq!(page.live(), Beat::all(&trace)[0].caption);
    page.close().await;
}

#[wasm_bindgen_test]
async fn the_status_region_of_play_is_a_polite_live_region() {
    let page = Page::at("#/play/2pc-commit").await;
    assert_eq!(page.get("[role=status]").get_attribute("aria-live").as_deref(), Some("polite"));
    assert!(page.find("[role=status] ~ [role=status]").is_none());
    page.close().await;
}

#[wasm_bindgen_test]
async fn the_result_of_an_action_is_announced_before_the_step() {
    let page = Page::at("#/play/2pc-commit@5").await;
    let step = page.live();
    page.click(".share");
    page.until("the dialog is open", |page| page.find("#share-dialog[open]").is_some()).await;
    // The second button saves this step as an image. Both success and failure name the file.
    page.click(".downloads button:nth-child(2)");
    page.until("it is said", |page| page.live().contains("2pc-commit-step.png")).await;
    let said = page.live();
    assert!(said.ends_with(&step), "{said}");
    page.close().await;
}
