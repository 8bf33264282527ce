//! Autoplay, with and without the preference for reduced motion.

use js_sys::{Function, Reflect};
use wasm_bindgen::JsValue;
use wasm_bindgen_test::wasm_bindgen_test;

use crate::page::{Page, window};

/// Makes `matchMedia` report a preference for reduced motion until this guard is dropped.
struct LessMotion(JsValue);

impl LessMotion {
    fn asked() -> Self {
        let real = Reflect::get(&window(), &"matchMedia".into()).expect("a window has it");
        let body = "return { matches: query.includes('reduce'), media: query, onchange: null, \
                    addEventListener() {}, removeEventListener() {} };";
        let answer = Function::new_with_args("query", body);
        Reflect::set(&window(), &"matchMedia".into(), &answer).expect("it can be replaced");
        Self(real)
    }
}

impl Drop for LessMotion {
    fn drop(&mut self) {
        Reflect::set(&window(), &"matchMedia".into(), &self.0).expect("it can be put back");
    }
}

#[wasm_bindgen_test]
async fn a_first_visit_starts_playback_automatically() {
    let page = Page::at("").await;
    page.until("it plays", |page| page.step() >= 2).await;
    Page::press(".");
    page.close().await;
}

#[wasm_bindgen_test]
async fn reduced_motion_disables_autoplay_but_not_stepping_by_keyboard() {
    let asked = LessMotion::asked();
    let page = Page::at("").await;
    assert!(page.find("[aria-label='Pause']").is_none());
    for step in 1..6 {
        Page::press("Shift+ArrowRight");
        page.until_step(step).await;
    }
    assert_eq!(page.live(), page.text(".now-words"));
    drop(asked);
    page.close().await;
}
