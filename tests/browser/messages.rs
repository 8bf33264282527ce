//! Messages between the page and its worker decode to the encoded value, or fail with an error.

use coordinator_engine::explore::{Goal, SearchSettings};
use coordinator_explain::report::{CaseReport, CellReport, SearchResult};
use coordinator_worker::messages::{
    AnyReply, AnyRequest, Figures, Reply, Ticket, Unread, VERSION, decode, encode, request,
};
use js_sys::{Array, JSON, Object, Reflect, Uint8Array};
use wasm_bindgen::JsValue;
use wasm_bindgen_test::wasm_bindgen_test;

fn parsed(json: &str) -> JsValue {
    JSON::parse(json).expect("it is JSON")
}

#[wasm_bindgen_test]
fn worker_messages_round_trip() {
    let mut settings = SearchSettings::default();
    settings.budget.timeouts = Some(3);
    settings.goal = Goal::of_text("blocked(p1) and up(C)");
    for request in [
        request::Write { link: "1abc".into(), format: "mermaid".into() }.into(),
        request::Goal { link: "1abc".into(), settings: settings.clone() }.into(),
        request::Check { link: "1abc".into(), settings }.into(),
        request::Check { link: "1abc".into(), settings: SearchSettings::default() }.into(),
        AnyRequest::Stop(u32::MAX),
    ] {
        assert_eq!(decode(&encode(7, &request)), Ok((7, request)));
    }
    let figures =
        Figures { states: u32::MAX, transitions: u64::MAX, bytes: 3 << 30, ..Figures::default() };
    let cell = CellReport {
        protocol: "2pc".into(),
        class: "F1".into(),
        safe: Some(true),
        blocking: Some(true),
        limited: false,
        as_published: true,
        states: 9,
        why: Some("p1 waits.".into()),
        faults: vec!["C crashes".into()],
        link: Some("#/play/1b".into()),
    };
    let case = CaseReport {
        size: "2 participants".into(),
        result: SearchResult::None,
        sentence: "No process can be blocked.".into(),
        why: None,
        link: None,
    };
    assert_round_trip::<request::Check>(Reply::Failed("there is no run".into()));
    assert_round_trip::<request::Check>(Reply::Progress(figures));
    assert_round_trip::<request::Check>(Reply::Partial(vec![case]));
    assert_round_trip::<request::Goal>(Reply::Done("p1 is blocked".into()));
    assert_round_trip::<request::Cell>(Reply::Done(CellReport { link: None, ..cell.clone() }));
    assert_round_trip::<request::Cell>(Reply::Done(cell));

    let truncated = AnyReply::Done(Vec::new()).decode::<request::Cell>();
    assert_eq!(truncated, Reply::Failed(Unread::Garbled.to_string()));
}

fn assert_round_trip<R: request::Request>(reply: Reply<R>) {
    let sent = encode(Ticket::MAX, &reply.clone().encode());
    let (ticket, received) = decode::<AnyReply>(&sent).expect("it has this version");
    assert_eq!((ticket, received.decode()), (Ticket::MAX, reply));
}

#[wasm_bindgen_test]
fn decoding_distinguishes_a_version_mismatch_from_a_malformed_worker_message() {
    let message = encode(0, &AnyReply::Ready);
    Reflect::set(&message, &"version".into(), &254.into()).expect("it is an object");
    assert_eq!(decode::<AnyReply>(&message), Err(Unread::Version(254)));
    let later = format!("{{\"version\":{},\"what\":\"stands here later\"}}", VERSION ^ 1);
    assert_eq!(decode::<AnyReply>(&parsed(&later)), Err(Unread::Version(VERSION ^ 1)));
    let of_this_version = |rest: &str| parsed(&format!("{{\"version\":{VERSION}{rest}}}"));
    let with_body = |bytes: &[u8]| {
        let message = of_this_version("");
        Reflect::set(&message, &"body".into(), &Uint8Array::from(bytes)).expect("it is an object");
        message
    };
    let failed = encode(5, &AnyReply::Failed("no".into()));
    let body = Reflect::get(&failed, &"body".into()).expect("it is an object");
    let body = Uint8Array::new(&body).to_vec();
    assert_eq!(decode(&with_body(&body)), Ok((5, AnyReply::Failed("no".into()))));
    for garbage in [
        JsValue::UNDEFINED,
        JsValue::NULL,
        JsValue::from_str("Ready"),
        Object::new().into(),
        Array::new().into(),
        Uint8Array::from(&[1, 0, 0, 0, 0, 0][..]).into(),
        parsed(r#"{"version":-1}"#),
        parsed(r#"{"version":1e300}"#),
        parsed(r#"{"version":"2"}"#),
        of_this_version(""),
        of_this_version(r#","body":"Ready""#),
        of_this_version(r#","body":[0,0]"#),
        with_body(&[]),
        with_body(&[0]),
        with_body(&[0, 99]),
        with_body(&body[..body.len() - 1]),
    ] {
        assert_eq!(decode::<AnyReply>(&garbage), Err(Unread::Garbled), "{garbage:?}");
    }
}
