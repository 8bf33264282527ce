use std::rc::Rc;

use coordinator_engine::scenario::{Scenario, entry};

use super::*;
use crate::run::diagram::{Rect, Size};

fn run(id: &str) -> Rc<Run> {
    Rc::new(Run::of(&entry(id).expect("it is in the library").scenario()))
}

fn at_end(id: &str) -> AtCursor {
    let run = run(id);
    AtCursor::new(&run, run.end())
}

fn replicas(at: &AtCursor, group: u8) -> Vec<String> {
    let ids = at.run.trace.setup.replicas_of(ProcessId(group)).into_iter();
    let words = |card: Card| {
        format!("{} {}", card.state.expect("it has one").1, Part::group("", card.body).words())
    };
    ids.map(|id| words(replica(at, id, false))).collect()
}

#[test]
fn a_group_shows_what_its_new_leader_has_found() {
    let at = at_end("2pc-replicated-crash-after");
    assert_eq!(group(&at, ProcessId(0)).words(), "Checkout Committed");
    assert_eq!(group(&at, ProcessId(2)).words(), "Payment Committed Balance $70");
    assert_eq!(replicas(&at, 0), ["Down A commit", "Leader B end", "Follower C end"]);
}

#[test]
fn a_group_without_a_majority_says_so_and_the_others_keep_their_locks() {
    let at = at_end("2pc-replicated-majority-down");
    assert_eq!(group(&at, ProcessId(0)).words(), "Checkout No majority");
    assert_eq!(group(&at, ProcessId(2)).words(), "Payment Blocked Balance locked $100 → $70");
    assert_eq!(replicas(&at, 0), ["Down A commit", "Down B commit", "Candidate C commit"]);
}

#[test]
fn every_card_is_inside_the_picture_and_covers_no_other() {
    let is_inside = |inner: &Rect, outer: Rect| {
        outer.x <= inner.x
            && outer.y <= inner.y
            && inner.right() <= outer.right()
            && inner.bottom() <= outer.bottom()
    };
    for participants in 1..=8 {
        let text = format!("protocol: 2pc-replicated\nparticipants: {participants}");
        let setup = Scenario::from_text(&text).expect("it is valid").setup();
        for (width, height) in [(320, 260), (366, 300), (700, 320), (880, 400), (1_400, 700)] {
            let layout = Layout::new(&setup, Size { width, height });
            let case = format!("{participants} in {width}×{height}");
            let whole = Rect { x: 0, y: 0, size: layout.groups.size };
            for cards in [&layout.groups.cards, &layout.replicas.cards] {
                for (place, card) in cards.iter().enumerate() {
                    assert!(is_inside(card, whole), "{case}: {card:?}");
                    assert!(
                        !cards[..place].iter().any(|other| other.closer_than(*card, 0)),
                        "{case}"
                    );
                }
            }
            for id in setup.ids() {
                let (own, group) =
                    (layout.replicas.card(id), layout.groups.card(setup.group_of(id)));
                assert!(is_inside(&own, group), "{case}");
                assert!(width < 366 || own.size.width >= 24, "{case}: a touch target");
            }
        }
    }
}
