use coordinator_worker::design;

use super::*;
use crate::{
    editor::saved::Memory,
    routes::{LAB_PAGE, lab::Opened},
};

const SHOP: &str = r#"design 1 "Shop"
role Shop {
  saved stock = 1
  once "buy" { stock -= 1 }
}
always "Never oversold": Shop.stock >= 0
"#;

fn checked(state: Rc<State>) -> Rc<State> {
    let reply = design::answer(state.document.text(), || 0.0, |_| {});
    let heard = Action::Heard(state.document.revision(), reply.into());
    state.reduce(heard)
}

#[test]
fn a_link_gives_the_verdict_of_the_current_text_at_every_stage_of_its_check() {
    let own = Rc::new(State::open(Memory::new(), &Content::Saved, false));
    let earlier = checked(own.reduce(Action::Type(SHOP.into())));
    let text = SHOP.replace("stock = 1", "stock = 0");
    let pending = earlier.clone().reduce(Action::Type(text));
    let (stopped, done) = (pending.clone().reduce(Action::Stop), checked(pending.clone()));
    let invalid = earlier.clone().reduce(Action::Type("design 1 oops".into()));
    assert!(done.report().is_some() && done.check != earlier.check);

    for (sent, expected) in
        [(&pending, &done), (&stopped, &done), (&done, &done), (&invalid, &invalid)]
    {
        let url = sent.share().unwrap().0;
        let Opened::Design(content) = lab::parse(url.trim_start_matches(LAB_PAGE)) else {
            panic!("{url}")
        };
        let opened = checked(State::open(Memory::new(), &content, false).into());
        assert_eq!(
            (opened.document.text(), &opened.check),
            (sent.document.text(), &expected.check)
        );
        assert!(opened.document.is_read_only());
    }
}
