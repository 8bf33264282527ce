//! The keyboard shortcuts for playback.

use coordinator_engine::{scenario::entry, simulate::simulate};
use wasm_bindgen::JsCast;
use wasm_bindgen_test::wasm_bindgen_test;
use web_sys::HtmlSelectElement;

use crate::page::Page;

fn steps(name: &str) -> u32 {
    simulate(&entry(name).expect("it is in the library").scenario()).len()
}

#[wasm_bindgen_test]
async fn arrow_keys_seek_by_beat_shift_arrows_by_step_and_the_m_key_by_key_event() {
    let page = Page::at("#/play/2pc-coordinator-crash").await;
    for (key, step) in [
        ("ArrowRight", 4),
        ("ArrowRight", 19),
        ("ArrowLeft", 4),
        ("Shift+ArrowRight", 5),
        ("Shift+ArrowLeft", 4),
    ] {
        Page::press(key);
        page.until_step(step).await;
    }
    Page::press("m");
    page.until("the crash is said", |page| page.live().contains("crashes")).await;
    Page::press("Shift+M");
    page.until_step(0).await;
    page.close().await;
}

#[wasm_bindgen_test]
async fn the_home_and_end_keys_seek_to_the_first_and_last_step() {
    let page = Page::at("#/play/2pc-commit@7").await;
    Page::press("End");
    page.until_step(steps("2pc-commit")).await;
    Page::press("Home");
    page.until_step(0).await;
    page.close().await;
}

#[wasm_bindgen_test]
async fn the_space_key_starts_playback_and_the_full_stop_key_pauses_it() {
    let page = Page::at("#/play/2pc-commit").await;
    let body = crate::page::document().body().expect("a body");
    assert!(!Page::press_in(&body, " "), "space must not scroll");
    page.until("it plays", |page| page.find("[aria-label='Pause']").is_some()).await;
    page.until("it has gone on", |page| page.step() >= 3).await;
    Page::press(".");
    page.until("it has stopped", |page| page.find("[aria-label='Play']").is_some()).await;
    page.close().await;
}

#[wasm_bindgen_test]
async fn the_bracket_keys_change_the_playback_speed() {
    let page = Page::at("#/play/2pc-commit@0/9").await;
    let speed = |page: &Page| {
        let select: HtmlSelectElement = page.get("#speed").dyn_into().expect("it is a select");
        select.selected_index()
    };
    let before = speed(&page);
    Page::press("]");
    page.until("it is faster", |page| speed(page) == before + 1).await;
    Page::press("[");
    Page::press("[");
    page.until("it is slower", |page| speed(page) == before - 1).await;
    page.close().await;
}

#[wasm_bindgen_test]
async fn rewinding_to_the_start_with_the_r_key_can_be_undone_and_redone() {
    let page = Page::at("#/play/2pc-commit@9").await;
    Page::press("r");
    page.until_step(0).await;
    Page::press("Control+z");
    page.until_step(9).await;
    Page::press("Shift+Control+z");
    page.until_step(0).await;
    page.close().await;
}

#[wasm_bindgen_test]
async fn shortcuts_are_ignored_in_a_text_field() {
    let page = Page::at("#/play/2pc-commit@9/4").await;
    page.until("the choices are there", |page| page.find("#participants").is_some()).await;
    let field = page.get("#participants");
    for key in ["ArrowLeft", "Home", " ", "r", "."] {
        assert!(Page::press_in(&field, key), "{key} belongs to the field");
    }
    yew::scheduler::flush().await;
    assert_eq!(page.step(), 9);
    page.close().await;
}

#[wasm_bindgen_test]
async fn shortcuts_are_ignored_in_a_drop_down_list() {
    let page = Page::at("#/play/2pc-commit@9/4").await;
    page.until("the votes are there", |page| page.find("#vote-1").is_some()).await;
    for key in ["r", ".", "[", "?", "ArrowLeft", "+"] {
        assert!(Page::press_in(&page.get("#vote-1"), key), "{key} belongs to the list of choices");
    }
    yew::scheduler::flush().await;
    assert_eq!(page.step(), 9);
    page.close().await;
}

#[wasm_bindgen_test]
async fn clicking_an_event_seeks_to_it_and_shortcuts_work_in_the_event_list() {
    let page = Page::at("#/play/2pc-commit@0/9").await;
    page.click("#event-11");
    page.until_step(12).await;
    let row = page.get("#event-11");
    assert_eq!(row.get_attribute("aria-selected").as_deref(), Some("true"));
    Page::press_in(&row, "Shift+ArrowRight");
    page.until_step(13).await;
    Page::press_in(&page.get("#event-12"), "Home");
    page.until_step(0).await;
    page.close().await;
}
