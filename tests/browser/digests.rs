//! A run has the same digest in the browser as in a native build. These tests read the same lists
//! of links and digests as the native tests.

use coordinator_engine::{scenario::Link, simulate::simulate};
use wasm_bindgen_test::wasm_bindgen_test;

#[wasm_bindgen_test]
fn published_protocol_links_play_in_the_browser_as_they_play_natively() {
    let mut played = 0;
    for line in include_str!("../stored_data/links/v1.txt").lines() {
        let (code, digest) = line.split_once(' ').expect("a code and a digest");
        let link = Link::parse(code).expect("it opens");
        assert_eq!(format!("{:08x}", simulate(&link.scenario).digest()), digest, "{code}");
        played += 1;
    }
    assert!(played > 0, "the list is not empty");
}

#[wasm_bindgen_test]
fn every_released_design_link_has_the_same_digest_in_the_browser_as_natively() {
    for line in include_str!("../stored_data/links/designs.jsonl").lines() {
        let address = line.split('"').find(|it| it.starts_with("#/play/")).expect("it has a link");
        let link = Link::parse(address).expect("it opens");
        assert_eq!(Some(simulate(&link.scenario).digest()), link.check, "{address}");
    }
}
