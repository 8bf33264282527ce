//! Injects each kind of fault through the network view and its menu, by mouse and by keyboard.

mod bench;

use coordinator_engine::scenario::{Fault, Intervention, Label, MessageRef, Trigger};
use coordinator_protocols::protocol::{ProcessId, ProcessSet, WorkOutcome};
use coordinator_web::run::store::{Action, Move, Selection, ViewChange};
use gloo_timers::future::TimeoutFuture;
use wasm_bindgen::{JsCast as _, closure::Closure};
use wasm_bindgen_test::wasm_bindgen_test;
use web_sys::{Element, HtmlElement};

use bench::{Bench, HANDS, Hand, active, fire, focus, mouse, press, touch};

const C: ProcessId = ProcessId(0);
const P1: ProcessId = ProcessId(1);
const P2: ProcessId = ProcessId(2);
const P3: ProcessId = ProcessId(3);

/// Before the last VOTE-REQ leaves. A click on its link would open the menu of that message.
const TWO_ASKED: u32 = 3;
/// After the three VOTE-REQs have left, and before any arrives.
const ASKED: u32 = 4;

fn first(from: ProcessId, to: ProcessId) -> MessageRef {
    MessageRef::new(from, to, 1)
}

/// Chooses a menu item with each input method, and checks the intervention that the item adds.
async fn adds(cursor: u32, target: &str, act: &str, expected: Intervention) {
    for hand in HANDS {
        let bench = Bench::at(cursor).await;
        bench.act(target, act, hand).await;
        assert_eq!(bench.last(), expected, "{act} by {hand:?}");
        assert!(bench.state().menu.is_none(), "the menu closes");
        bench.close();
    }
}

/// Returns a reference to the VOTE-REQ for a participant.
fn request(to: ProcessId) -> MessageRef {
    MessageRef::labelled(C, to, 1, Label::new("VOTE-REQ").expect("it is a label"))
}

/// Returns an intervention that triggers when the VOTE-REQ for `asked` is sent.
fn once_asked(asked: ProcessId, fault: Fault) -> Intervention {
    Intervention { trigger: Trigger::Sent(request(asked)), fault }
}

/// Returns an intervention that triggers on the latest event at `ASKED`: the last VOTE-REQ is sent.
fn now(fault: Fault) -> Intervention {
    once_asked(ProcessId(3), fault)
}

#[wasm_bindgen_test]
async fn the_message_menu_delivers_drops_duplicates_or_delays_a_message() {
    let message = request(P2);
    let sent = |fault| once_asked(P2, fault);
    adds(ASKED, "m1", "deliver", now(Fault::Deliver(message))).await;
    adds(ASKED, "m1", "drop", sent(Fault::Drop(message))).await;
    // A duplicate takes the next message number, so its trigger is the latest send.
    adds(ASKED, "m1", "duplicate", now(Fault::Duplicate(message))).await;
    adds(ASKED, "m1", "delay-30", sent(Fault::Delay { message, ticks: 30 })).await;
    adds(ASKED, "m1", "delay", sent(Fault::Delay { message, ticks: 100 })).await;
}

#[wasm_bindgen_test]
async fn the_process_menu_adds_a_crash_now_or_at_the_next_write_or_send() {
    let planned = |when| Intervention { trigger: when, fault: Fault::Crash(P1) };
    let next = (P1, 1);
    adds(ASKED, "p1", "crash", once_asked(P1, Fault::Crash(P1))).await;
    let when = Trigger::BeforeWrite { process: next.0, nth: next.1 };
    adds(ASKED, "p1", "crash-before-write", planned(when)).await;
    let when = Trigger::AfterWrite { process: next.0, nth: next.1 };
    adds(ASKED, "p1", "crash-after-write", planned(when)).await;
    let when = Trigger::AfterSend { process: next.0, nth: next.1 };
    adds(ASKED, "p1", "crash-after-send", planned(when)).await;
}

#[wasm_bindgen_test]
async fn the_process_menu_adds_a_crash_after_a_chosen_number_of_sends() {
    for hand in HANDS {
        let bench = Bench::at(ASKED).await;
        bench.act("p0", "crash-after-sends", hand).await;
        let second = bench.root.query_selector_all("[data-act=crash-after-k]").expect("a query");
        let second: Element = second.get(1).expect("a second line").unchecked_into();
        if hand == Hand::Keyboard {
            for _ in 0..20 {
                if active() == second {
                    break;
                }
                press(&active(), "ArrowDown");
            }
            assert_eq!(active(), second);
            second.unchecked_ref::<HtmlElement>().click();
        } else {
            fire(&second, mouse("click"));
        }
        yew::scheduler::flush().await;
        // Three VOTE-REQs have left already.
        let when = Trigger::AfterSend { process: C, nth: 5 };
        assert_eq!(bench.last(), Intervention { trigger: when, fault: Fault::Crash(C) });
        bench.close();
    }
}

#[wasm_bindgen_test]
async fn the_process_menu_restarts_a_crashed_process() {
    for hand in HANDS {
        let bench = Bench::at(ASKED).await;
        bench.act("p1", "crash", hand).await;
        assert!(!bench.state().run.trace.snapshot(bench.state().cursor).processes[1].up);
        bench.act("p1", "recover", hand).await;
        assert_eq!(bench.last().fault, Fault::Recover(P1));
        assert!(bench.state().run.trace.snapshot(bench.state().cursor).processes[1].up);
        bench.close();
    }
}

#[wasm_bindgen_test]
async fn the_process_menu_fires_a_timer_starts_a_rival_transaction_or_changes_a_vote() {
    let bench = Bench::at(ASKED).await;
    let timers = &bench.state().run.trace.snapshot(ASKED).processes[1].timers;
    let kind = timers[0].kind;
    bench.close();
    adds(ASKED, "p1", "fire", once_asked(P1, Fault::Fire { process: P1, timer: kind })).await;
    adds(ASKED, "p1", "rival", once_asked(P1, Fault::Rival(P1))).await;
    for hand in HANDS {
        let bench = Bench::at(ASKED).await;
        bench.act("p2", "vote-no", hand).await;
        assert_eq!(bench.state().run.scenario().votes[1], WorkOutcome::Refused);
        bench.close();
    }
}

#[wasm_bindgen_test]
async fn the_menu_of_a_network_link_cuts_it_heals_it_or_drops_its_next_message() {
    let cut = |from, to, both_ways| {
        let (from, to) = (ProcessSet::one(from), ProcessSet::one(to));
        once_asked(P2, Fault::Cut { from, to, both_ways })
    };
    adds(TWO_ASKED, "l0-3", "cut-both", cut(C, P3, true)).await;
    adds(TWO_ASKED, "l0-3", "cut-forth", cut(C, P3, false)).await;
    adds(TWO_ASKED, "l0-3", "cut-back", cut(P3, C, false)).await;
    let vote = first(P3, C);
    let lost = Intervention { trigger: Trigger::Sent(vote), fault: Fault::Drop(vote) };
    adds(TWO_ASKED, "l0-3", "drop-back", lost).await;
    for hand in HANDS {
        let bench = Bench::at(TWO_ASKED).await;
        bench.act("l0-3", "cut-both", hand).await;
        bench.act("l0-3", "heal", hand).await;
        assert_eq!(bench.last().fault, Fault::Heal);
        bench.close();
    }
}

#[wasm_bindgen_test]
async fn the_process_menu_isolates_a_process_or_partitions_the_network() {
    let others: ProcessSet = [C, P2, ProcessId(3)].into_iter().collect();
    let isolated = Fault::Cut { from: ProcessSet::one(P1), to: others, both_ways: true };
    adds(ASKED, "p1", "isolate", now(isolated)).await;
    for hand in HANDS {
        let bench = Bench::at(ASKED).await;
        bench.act("p1", "partition", hand).await;
        // The menu has already put p1 on the far side, and this moves the coordinator there too.
        bench.choose("partition-side", hand).await;
        bench.choose("partition-cut", hand).await;
        let state = bench.state();
        let world = state.run.trace.snapshot(state.cursor);
        assert!(world.connected(C, P1) && !world.connected(C, P2), "by {hand:?}");
        bench.close();
    }
}

#[wasm_bindgen_test]
async fn a_long_press_opens_the_menu_and_the_click_on_release_is_ignored() {
    let bench = Bench::at(ASKED).await;
    let node = bench.find(".stage [data-target=p1]");
    fire(&node, touch("pointerdown"));
    for _ in 0..1_200 {
        TimeoutFuture::new(50).await;
        yew::scheduler::flush().await;
        if bench.state().menu.is_some() {
            break;
        }
    }
    let menu = bench.state().menu.clone().expect("the menu is open");
    assert_eq!(menu.target, Selection::Process(P1));
    fire(&node, touch("pointerup"));
    fire(&node, mouse("click"));
    yew::scheduler::flush().await;
    assert_eq!(bench.state().menu, Some(menu));
    bench.close();
}

#[wasm_bindgen_test]
async fn arrow_keys_focus_processes_messages_and_links_and_closing_a_menu_restores_the_focus() {
    let bench = Bench::at(ASKED).await;
    focus(&bench.find(".stage [data-target=p0]"));
    yew::scheduler::flush().await;
    let mut visited = vec![];
    for _ in 0..8 {
        press(&active(), "ArrowRight");
        yew::scheduler::flush().await;
        visited.extend(active().get_attribute("data-target"));
    }
    assert_eq!(visited, ["p1", "p2", "p3", "m0", "m1", "m2", "l0-1", "l0-2"]);
    let link = active();
    press(&link, "Enter");
    yew::scheduler::flush().await;
    assert_eq!(active().get_attribute("role").as_deref(), Some("menuitem"));
    press(&active(), "Escape");
    yew::scheduler::flush().await;
    assert!(bench.state().menu.is_none());
    assert_eq!(active(), link, "the focus is back");
    bench.close();
}

#[wasm_bindgen_test]
async fn the_focus_moves_to_the_receiver_when_the_focused_message_disappears() {
    let bench = Bench::at(ASKED).await;
    bench.act("m1", "drop", Hand::Keyboard).await;
    yew::scheduler::flush().await;
    assert_eq!(active().get_attribute("data-target").as_deref(), Some("m1"), "it stays as lost");
    // The message leaves the picture when its receiver has stopped waiting for it.
    bench.store().dispatch(Action::Move(Move::End));
    for _ in 0..1_200 {
        yew::scheduler::flush().await;
        if bench.root.query_selector(".stage-landing").expect("a query").is_none() {
            break;
        }
        TimeoutFuture::new(50).await;
    }
    let code = active().get_attribute("data-target");
    assert_eq!(code.as_deref(), Some("p2"));
    bench.close();
}

#[wasm_bindgen_test]
async fn the_focus_moves_from_a_removed_message_to_its_receiver_despite_a_second_render() {
    let bench = Bench::at(ASKED).await;
    let message = bench.find(".stage [data-target=m1]");
    focus(&message);
    yew::scheduler::flush().await;

    // On a slow machine, a resize causes such a render.
    let store = bench.store();
    let render_again = Closure::once_into_js(move || {
        store.dispatch(Action::View(ViewChange::Select(Selection::Process(P1))));
    });
    message.unchecked_ref::<HtmlElement>().set_onblur(Some(render_again.unchecked_ref()));
    bench.store().dispatch(Action::Move(Move::End));
    yew::scheduler::flush().await;

    assert_eq!(active().get_attribute("data-target").as_deref(), Some("p2"));
    bench.close();
}

#[wasm_bindgen_test]
async fn messages_links_and_processes_have_accessible_names() {
    let bench = Bench::at(ASKED).await;
    let name = |query: &str| bench.find(query).get_attribute("aria-label").unwrap_or_default();
    assert_eq!(
        name(".stage [data-target=m1]"),
        "Message VOTE-REQ from Checkout to Payment, in flight"
    );
    assert_eq!(name(".stage [data-target=l0-1]"), "Link between Checkout and Inventory");
    assert!(name(".stage [data-target=p1]").starts_with("Process p1, Inventory, Working"));
    bench.close();
}

#[wasm_bindgen_test]
async fn a_click_in_the_sequence_diagram_selects_a_message_or_seeks_to_an_event() {
    let bench = Bench::at(ASKED).await;
    fire(&bench.find(".space-time [data-target=m2] .st-hit"), mouse("click"));
    yew::scheduler::flush().await;
    assert!(matches!(bench.state().selection, Selection::Message(id) if id.0 == 2));
    let mark = bench.find(".space-time .st-mark-forced");
    let cursor = mark.get_attribute("data-cursor").and_then(|it| it.parse().ok());
    fire(&mark, mouse("click"));
    yew::scheduler::flush().await;
    assert_eq!(Some(bench.state().cursor), cursor);
    bench.close();
}
