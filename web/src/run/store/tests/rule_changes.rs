//! Tests the choices in the rule sheet.

use coordinator_explain::{
    rule_sheet::{ChangedRule, RuleChange, RuleMarkKind, RuleSheet},
    story::{Ending, Safeguard},
};

use super::*;
use crate::run::model::{early_copy::EarlyCopy, panel::Column, system::Change};

/// Returns the action for the choice whose text begins with `then`.
fn choice(state: &State, then: &str) -> Action {
    let run = state.run.scenario();
    let sheet = RuleSheet::of(run).expect("the run has a sheet");
    let mut choices = sheet.lines().flat_map(|line| &line.choices);
    let choice = choices.find(|choice| choice.text.then.starts_with(then)).expect("it is offered");
    Action::choose_rule(choice)
}

pub(super) fn report(state: &State) -> RuleReport {
    let previous = state.before_rule_change().map(Rc::as_ref);
    RuleReport::of(&state.run, previous, &Trail::of(&state.run, &state.history))
        .expect("a rule has changed")
}

/// Removes the mistake, as its chip does.
pub(super) fn corrected(state: &Rc<State>) -> Rc<State> {
    after(state.clone(), [Action::revert_rule(&ChangedRule::all(state.run.scenario())[0])])
}

fn chosen(state: &Rc<State>, then: &str) -> Rc<State> {
    after(state.clone(), [choice(state, then)])
}

/// Returns the condition and the label of each marked line.
fn marks(state: &State, kind: RuleMarkKind) -> Vec<String> {
    let at = AtCursor::new(&state.run, state.cursor);
    let sheet = RuleSheet::of(state.run.scenario()).expect("the run has a sheet");
    let marks = state.run.firings().expect("they are found").marks(&state.run.trace, at.frame());

    let marks = marks.into_iter().filter(|mark| mark.kind == kind);
    marks
        .map(|mark| format!("{}. {}", sheet.line(mark.line).unwrap().text.when, mark.label))
        .collect()
}

fn blocked() -> Rc<State> {
    after(open("2pc-coordinator-crash"), [Action::Move(Move::End)])
}

#[test]
fn a_blocked_run_marks_the_rule_that_was_cut_short_and_the_one_that_waits() {
    let state = blocked();
    assert_eq!(
        marks(&state, RuleMarkKind::CutShort),
        ["Waiting: All vote YES. Checkout crashed before logging “commit”"]
    );
    assert_eq!(
        marks(&state, RuleMarkKind::Waits),
        ["Prepared: The decision is overdue. All three databases wait here"]
    );
}

#[test]
fn a_line_is_lit_by_its_effects_and_for_those_who_follow_it() {
    let votes =
        after(open("2pc-abort"), [Action::Move(Move::NextPhase), Action::Move(Move::NextPhase)]);
    assert_eq!(
        marks(&votes, RuleMarkKind::Acts),
        [
            "Working: VOTE-REQ, and it can commit its changes. Now: Inventory and Payment",
            "Working: VOTE-REQ, and it cannot commit. Now: Shipping"
        ]
    );
    assert_eq!(marks(&votes, RuleMarkKind::Waits), [""; 0], "a timer alone is no wait");
}

#[test]
fn a_choice_keeps_the_faults_rewinds_to_the_first_difference_and_can_be_undone() {
    let before = blocked();
    let rewound = chosen(&before, "Abort alone");
    assert_eq!(rewound.run.scenario().interventions, before.run.scenario().interventions);
    assert_eq!(caption(&rewound), "Back to just before the new rule matters.");
    assert_eq!(rewound.before_rule_change(), Some(&before.run));

    let shown = after(rewound, [Action::Transport(Transport::Tick(1))]);
    assert_eq!(
        marks(&shown, RuleMarkKind::Acts),
        ["Prepared: The decision is overdue. Now: all three databases"]
    );
    assert_eq!(
        RuleChange::of_mistake(&shown.run.trace).expect("it is a mistake").sentence,
        "This run aborts. With the correct rule, it blocks."
    );

    let undone = after(shown, [Action::Edit(Edit::Undo)]);
    assert_eq!((&undone.run, undone.cursor), (&before.run, before.cursor));
}

#[test]
fn a_rule_that_the_run_never_reaches_moves_nothing() {
    let before = after(open("2pc-commit"), [Action::Move(Move::NextPhase)]);
    let changed = chosen(&before, "Abort alone");
    assert_eq!((changed.cursor, changed.is_playing()), (before.cursor, false));

    let change = RuleChange::between(&before.run.trace, &changed.run.trace);
    assert_eq!(change.sentence, "It makes no difference to this run.");
}

#[test]
fn a_second_mistake_replaces_the_first_and_says_so() {
    let second = chosen(&chosen(&blocked(), "Abort alone"), "Vote YES, then log");
    let notice = "One mistake at a time: “Abort alone” was removed.";
    assert_eq!(said(&second), Some(notice));
}

#[test]
fn the_original_crash_survives_other_changes_undo_and_a_reload() {
    let wrong = chosen(&blocked(), "Send COMMIT, then log");
    assert_eq!(report(&wrong).headline, "Your run blocked. Now it commits.");

    let second = chosen(&wrong, "Vote YES, then log");
    let undone = after(second.clone(), [Action::Edit(Edit::Undo)]);
    let reloaded =
        after(State::new(&wrong.link()).into(), [Action::Edit(Edit::Resume(wrong.visit().into()))]);
    assert_eq!(report(&reloaded).headline, report(&wrong).headline);
    for state in [second, undone, reloaded] {
        assert_eq!(corrected(&state).code(), "2pc-coordinator-crash");
    }
}

#[test]
fn a_fault_after_a_change_does_not_move_the_earlier_crash() {
    let wrong = chosen(&blocked(), "Send COMMIT, then log");
    let restart = Action::Edit(Edit::Intervene(Fault::Recover(ProcessId(0))));
    let restarted = after(wrong, [Action::Move(Move::End), restart]);

    // Checkout crashed before it had logged a decision.
    let correct = corrected(&restarted);
    assert_eq!(Ending::of_run(&correct.run.trace), Ending::Aborted);
    assert_eq!(chosen(&correct, "Send COMMIT, then log").code(), restarted.code());
}

#[test]
fn a_side_effect_leaves_with_its_mistake_unless_it_came_in_a_link() {
    let reads = |state: &State| state.run.scenario().votes.contains(&WorkOutcome::ReadOnly);
    let start = open("2pc-commit");
    let sheet = RuleSheet::of(start.run.scenario()).expect("the run has a sheet");
    let choices = sheet.lines().flat_map(|line| &line.choices);
    let mut changed = choices.map(|choice| after(start.clone(), [Action::choose_rule(choice)]));
    let wrong = changed.find(|state| reads(state)).expect("a mistake needs a READ vote");

    let crashed = after(
        wrong.clone(),
        [Action::Move(Move::Seek(9)), Action::Edit(Edit::Intervene(Fault::Crash(P1)))],
    );
    assert!(!reads(&corrected(&crashed)));
    assert!(!reads(&chosen(&wrong, "Abort alone")));
    assert!(reads(&corrected(&State::new(&wrong.link()).into())));
}

#[test]
fn a_variant_names_the_mistake_that_it_removes_and_restores_the_crash() {
    let wrong = chosen(&blocked(), "Send COMMIT, then log");
    let standard = after(wrong.clone(), (Acts::ALL.change)(&wrong.run, Change::Variant("2pc")));
    assert_eq!(said(&standard), Some("Removed the mistake “Send COMMIT, then log”."));
    assert_eq!(standard.code(), "2pc-coordinator-crash");
}

#[test]
fn a_mistake_that_has_another_name_in_the_new_variant_is_not_called_removed() {
    let keyless = open("x13-charged-twice");
    let change = (Acts::ALL.change)(&keyless.run, Change::Variant("saga-choreographed"));
    let events = after(keyless.clone(), change);
    assert!(events.run.is_violated());
    assert_eq!(said(&events), None);
}

#[test]
fn a_copy_that_reaches_a_busy_service_can_be_delivered_after_its_step() {
    let duplicated = |settings: &str| {
        let text = format!(
            "{settings}\nonce the 1st message from s1 to s2 is in flight: duplicate the 1st message from s1 to s2"
        );
        Rc::new(State::new(&Link::new(Scenario::from_text(&text).expect("it is valid"))))
    };
    let delayed = |state: Rc<State>| {
        let EarlyCopy { sentence, cursor, delay } =
            EarlyCopy::of(&state.run.trace).expect("it is early");
        assert!(sentence.contains("too early") && sentence.contains("Payment"), "{sentence}");
        assert!(!state.run.is_violated());

        let later = after(
            state,
            [
                Action::Move(Move::End),
                Action::Edit(Edit::InjectAt { cursor, fault: delay, play: false }),
            ],
        );
        assert!(EarlyCopy::of(&later.run.trace).is_none());
        later.run.clone()
    };

    for speed in ["", "\nwork-ticks: 25"] {
        let events = format!("protocol: saga-choreographed{speed}");
        assert!(delayed(duplicated(&format!("{events}\nmistake: m14"))).is_violated());
        let saved = Safeguard::all(&delayed(duplicated(&events)).trace);
        assert_eq!(saved[0].question, "What if there were no inbox?");
    }
    for id in ["saga-duplicate", "saga-events-duplicate", "m14-no-inbox"] {
        assert!(EarlyCopy::of(&open(id).run.trace).is_none(), "{id}");
    }
}

#[test]
fn the_report_warns_of_harm_that_waits_for_a_restart() {
    let crashed = after(
        open("2pc-commit"),
        [Action::Move(Move::Seek(19)), Action::Edit(Edit::Intervene(Fault::Crash(P2)))],
    );
    let details = report(&chosen(&crashed, "Vote YES, then log")).details;
    let warning = "But “Vote YES, then log” is a mistake. If Payment crashes and then restarts";
    assert!(details.starts_with("The crash moves") && details.contains(warning), "{details}");
}

#[test]
fn the_report_keeps_a_moved_crash_but_drops_the_ordinary_ending() {
    let details = report(&chosen(&blocked(), "Send COMMIT, then log")).details;
    assert!(details.starts_with("In this run, Checkout sends more messages"), "{details}");
    assert_eq!(details.matches("the item is").count(), 1, "{details}");
}

#[test]
fn the_report_says_once_that_a_run_still_blocks() {
    let RuleReport { headline, details, .. } = report(&chosen(&blocked(), "Wait, and ask nobody"));
    assert_eq!(headline, "Your run still blocks.");
    assert_eq!(details, "In total, apart from retries, this run takes 6 messages instead of 9.");
}

#[test]
fn a_phone_is_told_the_harm_of_a_mistake() {
    let sheet = RuleSheet::of(blocked().run.scenario()).expect("the run has a sheet");
    let mut choices = sheet.lines().flat_map(|line| &line.choices);
    let alone = choices.find(|choice| choice.label == "Commit alone").expect("it is offered");

    let state = after(blocked(), [Action::choose_rule_with_notice(alone)]);
    let notice = said(&state).expect("there is a notice");
    assert!(notice.contains("is a mistake. If Inventory votes NO and Checkout"), "{notice}");
}

#[test]
fn notes_survive_a_change_and_its_removal() {
    let wrong = chosen(&blocked(), "Abort alone");
    let wrong = after(wrong.clone(), [noted(&wrong, &[4])]);
    assert_eq!(corrected(&wrong).run.note_at(4), "Look.");
    assert_eq!(chosen(&wrong, "Send COMMIT, then log").run.note_at(4), "Look.");
}

#[test]
fn a_choice_from_the_view_of_another_run_is_ignored() {
    let saga = open("saga-refused");
    assert_eq!(after(saga.clone(), [choice(&blocked(), "Abort alone")]).code(), "saga-refused");
}

#[test]
fn only_a_change_of_the_rules_that_undo_reverts_is_reported() {
    let there_and_back =
        chosen(&chosen(&blocked(), "Wait, and ask nobody"), "Keep sending INQUIRY to Checkout");
    assert!(there_and_back.before_rule_change().is_some());
    assert_eq!(
        after(there_and_back, [Action::Edit(Edit::Undo), Action::Edit(Edit::Undo)])
            .before_rule_change(),
        None
    );

    let shop = open("checkout");
    let sold_out =
        shop.run.scenario().draft().with_option("stock", 0).build().expect("it is valid");
    assert_eq!(
        after(shop, [Action::Edit(Edit::Change(Box::new(sold_out), [].into()))])
            .before_rule_change(),
        None
    );
}

#[test]
fn an_orchestrator_waits_for_the_pivot_at_the_line_that_never_gives_up() {
    let text = "protocol: saga-orchestrated\npivot: 2\nretriable-from: 3\nat tick 1: crash s2";
    let state = Rc::new(State::new(&Link::new(Scenario::from_text(text).expect("it is valid"))));
    let at = |cursor| {
        marks(&after(state.clone(), [Action::Move(Move::Seek(cursor))]), RuleMarkKind::Waits)
    };

    let waits: Vec<_> = (0..=state.run.end()).flat_map(at).collect();
    assert!(
        !waits.is_empty() && waits.iter().all(|mark| mark.contains("from step 2 on")),
        "{waits:?}"
    );
}

#[test]
fn a_decision_that_nobody_is_told_has_a_reason_too() {
    let run = Scenario::from_text("protocol: 2pc-pa\nvotes: no, no").expect("it is valid");
    let run = Run::of(&run);
    let reason = run.firings().and_then(|firings| firings.reason(&run.trace, 0..run.end()));
    assert!(reason.is_some_and(|reason| reason.starts_with("Checkout lacked a YES")));
}

#[test]
fn a_run_without_a_sheet_shows_its_story_in_place_of_the_tab() {
    let rules = || Action::View(ViewChange::ShowPanel(Column::Rules.details().number()));
    assert_eq!(after(open("saga-refused"), [rules()]).column(), Column::Rules);
    assert_eq!(after(open("kv-lost-update"), [rules()]).column(), Column::Story);
}

#[test]
#[cfg_attr(playground, ignore)]
fn the_page_expects_a_sheet_exactly_where_there_is_one() {
    for entry in LIBRARY {
        let run = Run::of(&entry.scenario());
        assert_eq!(run.has_rule_sheet(), run.firings().is_some(), "{}", entry.id);
    }
}

#[test]
fn the_first_run_gains_its_reasons_when_their_code_arrives() {
    let first = Rc::new(State::first_visit(false));
    assert!(first.run.firings().is_none());
    assert!(after(first, [Action::View(ViewChange::Enable(Acts::ALL))]).run.firings().is_some());
}
