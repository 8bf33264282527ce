//! Tests that menus offer the right entries and that each entry works.

use coordinator_engine::{
    event::MessageId,
    fault::{FAULTS, Nature},
    registry::ProtocolId,
    scenario::{Draft, Link, entry},
};
use coordinator_protocols::protocol::{ProcessId, ProcessSet};

use super::{Act, Entry, Page, groups, on_page, only};
use crate::run::store::{Action, Edit, MenuRequest, Move, Selection, State};

pub(crate) mod random_actions;
mod stale_actions;
mod step_limit;

fn page(colocated: u8, cursor: u32) -> State {
    let protocol = ProtocolId::named("2pc").expect("it is in the registry");
    let draft = Draft::new(protocol, 3).with_option("colocated", colocated);
    let scenario = draft.build().expect("it is valid");
    State::new(&Link { cursor: Some(cursor), ..Link::new(scenario) })
}

fn offered(state: &State, target: Selection) -> Vec<Entry> {
    let request = MenuRequest::new(target, 0, 0);
    let groups = groups(&state.run, state.cursor, &request, Page::Root, state.past_of);
    groups.into_iter().flat_map(|group| group.entries).collect()
}

fn offer(state: &State, target: Selection, id: &str) -> Entry {
    let entries = offered(state, target);
    let ids: Vec<_> = entries.iter().map(|entry| entry.id).collect();
    entries
        .iter()
        .find(|entry| entry.id == id)
        .unwrap_or_else(|| panic!("no {id} among {ids:?}"))
        .clone()
}

fn does(state: &State, entry: &Entry) -> State {
    use yew::Reducible as _;
    let Some(Act::Do(action)) = &entry.act else {
        panic!("{} does nothing: {:?}", entry.id, entry.note);
    };
    let before = std::rc::Rc::new(state.clone());
    (*before.reduce((**action).clone())).clone()
}

/// The first cursor at which a message is in flight.
fn in_flight(state: &State) -> (u32, MessageId) {
    let message = &state.run.trace.messages[0];
    (message.sent_in + 1, MessageId(0))
}

#[test]
fn everything_offered_on_a_message_changes_the_run() {
    let (cursor, message) = in_flight(&page(0, 0));
    let state = page(0, cursor);
    for entry in offered(&state, Selection::Message(message)) {
        let Some(Act::Do(action)) = &entry.act else {
            continue;
        };
        let after = does(&state, &entry);
        if !matches!(**action, Action::Move(Move::Seek(_))) {
            assert_ne!(after.run, state.run, "{}: {:?}", entry.id, after.notice);
        }
    }
}

#[test]
fn a_process_that_is_down_can_recover_later() {
    let c = Selection::Process(ProcessId(0));
    let state = page(0, 12);
    let down = does(&state, &offer(&state, c, "crash"));
    let later = does(&down, &offer(&down, c, "recover-in-100"));
    let is_up = |tick: u32| {
        let at = (0..later.run.end()).rfind(|cursor| later.run.trace.at(*cursor).0 <= tick);
        later.run.trace.snapshot(at.expect("it begins at once")).processes[0].up
    };
    let now = down.run.trace.at(down.cursor).0;
    assert_eq!([now, now + 99, now + 100].map(is_up), [false, false, true]);
}

#[test]
fn everything_offered_on_a_process_at_the_beginning_can_be_done() {
    let state = page(0, 4);
    for entry in offered(&state, Selection::Process(ProcessId(1))) {
        let skips = ["select", "past", "vote-yes", "heal"];
        if entry.act.is_none() || skips.contains(&entry.id) {
            continue;
        }
        if let Some(Act::Do(_)) = entry.act {
            let after = does(&state, &entry);
            assert_ne!(after.run, state.run, "{}: {:?}", entry.id, after.notice);
        }
    }
}

#[test]
fn everything_offered_on_a_link_can_be_done() {
    let state = page(0, 2);
    for entry in offered(&state, Selection::Link(ProcessId(0), ProcessId(2))) {
        if let Some(Act::Do(_)) = entry.act {
            let after = does(&state, &entry);
            assert_ne!(after.run, state.run, "{}: {:?}", entry.id, after.notice);
        }
    }
}

#[test]
fn what_cannot_be_done_says_why() {
    let state = page(0, 4);
    for target in [
        Selection::Process(ProcessId(0)),
        Selection::Process(ProcessId(2)),
        Selection::Message(MessageId(0)),
        Selection::Link(ProcessId(0), ProcessId(1)),
    ] {
        for entry in offered(&state, target) {
            assert!(entry.act.is_some() || entry.note.is_some(), "{}", entry.id);
        }
    }
}

/// A new kind of fault needs an entry, but for one that only orders events.
#[test]
fn every_kind_of_fault_is_offered_at_some_step() {
    let mut offers = Vec::new();
    for id in ["2pc-participant-crash", "2pc-partition"] {
        let state = State::new(&Link::new(entry(id).expect("it is in the library").scenario()));
        for cursor in 0..state.run.trace.len() {
            let here = State { cursor, ..state.clone() };
            for target in [
                Selection::Process(ProcessId(0)),
                Selection::Process(ProcessId(2)),
                Selection::Link(ProcessId(0), ProcessId(2)),
                Selection::Message(MessageId(0)),
            ] {
                offers.extend(offered(&here, target).into_iter().filter_map(|it| match it.act {
                    Some(Act::Do(action)) => match *action {
                        Action::Edit(Edit::Intervene(fault) | Edit::Plan(_, fault)) => {
                            Some(fault.kind())
                        }
                        _ => None,
                    },
                    _ => None,
                }));
            }
        }
    }
    for info in FAULTS.iter().filter(|info| info.nature != Nature::Order) {
        assert!(offers.contains(&info.kind), "{} is offered nowhere", info.id);
    }
}

#[test]
fn nothing_is_lost_or_repeated_within_a_machine() {
    let state = page(1, 3);
    let local = state.run.trace.messages.iter().position(|message| message.local);
    let local = MessageId(u32::try_from(local.expect("C and p1 talk")).expect("few messages"));
    let cursor = state.run.trace.messages[local.index()].sent_in + 1;
    for state in [page(1, cursor - 1), page(1, cursor)] {
        for fault in ["drop", "duplicate"] {
            let entry = offer(&state, Selection::Message(local), fault);
            assert!(entry.act.is_none());
            assert!(entry.note.expect("a reason").contains("machine"));
        }
    }
    let link = Selection::Link(ProcessId(0), ProcessId(1));
    assert!(offer(&page(1, cursor), link, "cut-both").act.is_none());
}

#[test]
fn a_vote_that_was_cast_is_changed_by_rewinding() {
    let state = page(0, 0);
    let who = Selection::Process(ProcessId(1));
    assert!(offer(&state, who, "vote-no").act.is_some());
    let end = page(0, state.run.end());
    assert!(does(&end, &offer(&end, who, "vote-no")).cursor < 22);
}

#[test]
fn what_was_written_lazily_can_be_brought_to_the_disk_once() {
    let run = page(0, 0).run;
    let lazy = |cursor: &u32| {
        let world = run.trace.snapshot(*cursor);
        world.processes[0].log.iter().any(|record| !record.stable)
    };
    let cursor = (0..=run.end()).find(lazy).expect("the coordinator's END is not forced");
    let who = Selection::Process(ProcessId(0));
    assert!(offer(&page(0, cursor - 1), who, "flush").act.is_none());
    let before = page(0, cursor);
    let after = does(&before, &offer(&before, who, "flush"));
    let log = after.run.trace.snapshot(after.cursor).processes[0].log.clone();
    assert!(log.iter().all(|record| record.stable), "{:?}", after.notice);
    assert!(offer(&after, who, "flush").act.is_none());
}

#[test]
fn who_is_down_can_recover_and_nothing_else() {
    let state = page(0, 4);
    let who = Selection::Process(ProcessId(1));
    let down = does(&state, &offer(&state, who, "crash"));
    assert!(offered(&down, who).iter().all(|entry| entry.id != "crash"));
    let up = does(&down, &offer(&down, who, "recover"));
    assert!(up.run.trace.snapshot(up.cursor).processes[1].up);
}

#[test]
fn a_partition_needs_both_sides() {
    let state = page(0, 4);
    let request = MenuRequest::new(Selection::Link(ProcessId(0), ProcessId(1)), 0, 0);
    let offered = |side: ProcessSet| {
        let mut groups =
            groups(&state.run, state.cursor, &request, Page::Partition(side), state.past_of);
        groups.remove(0)
    };
    let cut = |side| offered(side).entries.last().cloned().expect("the last entry cuts");
    let alone = offered(ProcessSet::one(ProcessId(1)));
    assert_eq!(alone.title, "On the same side as Inventory");
    let labels: Vec<&str> = alone.entries.iter().map(|it| it.label.as_str()).collect();
    assert_eq!(labels, ["Checkout", "Payment", "Shipping", "Create the partition"]);
    assert!(cut(state.run.trace.setup.ids().collect()).act.is_none());
    let far: ProcessSet = [ProcessId(0), ProcessId(1)].into_iter().collect();
    let after = does(&state, &cut(far));
    let world = after.run.trace.snapshot(after.cursor);
    assert!(!world.connected(ProcessId(1), ProcessId(2)));
    assert!(world.connected(ProcessId(0), ProcessId(1)));
}

#[test]
fn local_work_fails_when_it_is_told_to() {
    let who = Selection::Process(ProcessId(1));
    let state = page(0, 1);
    for id in ["fail-once", "fail-always"] {
        let after = does(&state, &offer(&state, who, id));
        assert!(after.run.trace.snapshot(after.cursor).processes[1].failing.is_some());
        assert!(offer(&after, who, id).act.is_none(), "{id} twice");
    }
}

#[test]
fn local_work_ends_when_it_is_told_to_and_only_while_it_goes_on() {
    let who = Selection::Process(ProcessId(1));
    let run = page(0, 0).run;
    let works = |cursor: &u32| !run.trace.snapshot(*cursor).processes[1].work.is_empty();
    let cursor = (0..=run.end()).find(works).expect("p1 makes ready");
    assert!(offer(&page(0, cursor - 1), who, "finish").act.is_none());
    let before = page(0, cursor);
    let after = does(&before, &offer(&before, who, "finish"));
    assert_eq!(after.run.trace.snapshot(after.cursor).processes[1].work, []);
}

#[test]
fn a_task_offers_only_what_may_be_done_in_it_and_a_look_around() {
    let state = page(0, 3);
    let offered = |target: Selection, may: &[&str]| -> Vec<&'static str> {
        let request = MenuRequest::new(target, 0, 0);
        let may: Vec<String> = may.iter().map(|&id| id.into()).collect();
        let groups =
            only(groups(&state.run, state.cursor, &request, Page::Root, state.past_of), &may);
        assert!(groups.iter().all(|group| !group.entries.is_empty()));
        groups.into_iter().flat_map(|group| group.entries).map(|entry| entry.id).collect()
    };
    let p1 = Selection::Process(ProcessId(1));
    assert_eq!(offered(p1, &[]), ["select", "past"]);
    assert_eq!(offered(p1, &["cut"]), ["isolate", "partition", "select", "past"]);
    assert_eq!(offered(p1, &["heal"]), ["heal", "select", "past"], "also while nothing is cut");
    let crashes = offered(p1, &["crash"]);
    assert!(crashes.contains(&"crash-after-sends") && !crashes.contains(&"vote-no"), "{crashes:?}");
    assert!(offered(p1, &["vote"]).iter().any(|id| id.starts_with("vote-")));
}

#[test]
fn the_first_page_is_short_and_leads_to_the_rest() {
    let state = page(0, 6);
    let request = MenuRequest::new(Selection::Process(ProcessId(1)), 0, 0);
    let all = || groups(&state.run, state.cursor, &request, Page::Root, state.past_of);
    let ids = |page| -> Vec<&str> {
        let shown = on_page(all(), page).into_iter().flat_map(|group| group.entries);
        shown.map(|entry| entry.id).collect()
    };
    let (first, more) = (ids(Page::Root), ids(Page::More));
    assert!(first.len() <= 7 && first.contains(&"crash") && first.contains(&"more"), "{first:?}");
    assert!(more.contains(&"rival"), "{more:?}");
    let lines: usize = all().iter().map(|group| group.entries.len()).sum();
    assert_eq!(first.len() - 1 + more.len(), lines, "nothing is left out");
    let few = only(all(), &["rival".into()]);
    assert!(on_page(few, Page::Root).iter().any(|group| group.title == "Locks"));
}

#[test]
fn the_same_entry_shows_a_causal_past_and_closes_it() {
    let state = page(0, 9);
    let process = Selection::Process(ProcessId(2));
    let shown = does(&state, &offer(&state, process, "past"));
    assert_eq!(shown.past_of, Some(ProcessId(2)));
    let other = offer(&shown, Selection::Process(ProcessId(1)), "past");
    assert_eq!(does(&shown, &other).past_of, Some(ProcessId(1)));
    assert_eq!(does(&shown, &offer(&shown, process, "past")).past_of, None);
}
