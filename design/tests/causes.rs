//! The marks and diagnoses of broken rules, many of them in half-fixed patterns.

use coordinator_design::{Design, Ruling, SearchLimits, Story, pattern_source};

/// The story of a broken rule, and the source that it is about.
struct Told {
    source: String,
    story: Story,
}

impl Told {
    fn new(source: String, rule: usize) -> Self {
        let design = Design::parse(&source).expect("it is valid");
        let report = design.search(SearchLimits::default(), &mut |_| {}).expect("it runs");
        let Ruling::Broken(witness) = &report.rules[rule] else { panic!("the rule holds") };
        Self { story: witness.tell(&design, rule), source }
    }

    fn of(body: &str) -> Self {
        Self::new(format!("design 1 \"T\"\n{body}"), 0)
    }

    fn edited(pattern: &str, old: &str, new: &str, rule: usize) -> Self {
        let source = pattern_source(pattern).expect("it exists");
        assert!(source.contains(old));
        Self::new(source.replacen(old, new, 1), rule)
    }

    /// Asserts that the first mark is on a line that contains `code`, and that the diagnosis contains `words`.
    #[track_caller]
    fn blames(&self, code: &str, words: &str) {
        let line = self.source.lines().nth(self.story.marks[0].lines.0 as usize - 1);
        let diagnosis = self.story.diagnosis.as_deref().unwrap_or_default();
        assert!(line.is_some_and(|line| line.contains(code)), "{:#?}", self.story);
        assert!(diagnosis.contains(words), "{:#?}", self.story);
    }

    /// Asserts that the diagnosis, which is shown beside the story, does not begin with one of its sentences.
    #[track_caller]
    fn says_nothing_twice(&self) {
        let diagnosis = self.story.diagnosis.as_deref().expect("the cause is known");
        let fact = diagnosis.split(". ").next().expect("it has a sentence");
        assert!(self.story.steps.iter().all(|step| !step.text.contains(fact)), "{:#?}", self.story);
    }
}

#[test]
fn a_test_outside_its_transaction_is_blamed_if_a_retry_would_have_repaired_the_rule() {
    let fill = "transaction { if found >= newest { cached = found } }";
    Told::edited("cache", fill, "if found >= newest {\ncached = found }", 0)
        .blames("if found >= newest", "one step, with `transaction { }`");
}

#[test]
fn a_stale_read_is_blamed_although_its_set_changed_again() {
    let sell = "transaction \"sell\" {\n      if buyer in held { sold += buyer }";
    let split = "if buyer not in held { return buyer in sold }\ntransaction { sold += buyer";
    Told::edited("reservation", sell, split, 0)
        .blames("if buyer not in held", "one step, with `transaction { }`");
}

#[test]
fn two_changes_are_blamed_if_another_handler_acted_between_them() {
    let evict = "transaction { cached = 0; newest = max(newest, latest) }";
    Told::edited("cache", evict, "cached = 0\nnewest = max(newest, latest)", 0)
        .blames("newest = max", "Commit both changes together");
}

#[test]
fn a_rule_that_is_false_between_two_steps_marks_the_second() {
    Told::of(
        "role App { saved a = 1, b = 0 once \"move\" { a -= 1\nb += 1 } }
        always \"Sum\": App.a + App.b == 1",
    )
    .blames("b += 1", "Commit both changes together");

    let publish = "publish PLACED(id) to Shipping";
    let steps = format!("placed += id\n    {publish}");
    Told::edited("outbox-dual-write", &steps, &format!("{publish}\nplaced += id"), 0)
        .blames("placed += id", "before the message is sent");
}

#[test]
fn a_job_that_never_had_work_is_not_blamed_for_another_that_finished_too_early() {
    let start = "      state = \"shipping\"\n    }";
    let story = Told::edited("semantic-lock", start, "}\nstate = \"shipping\"", 1).story;
    assert_eq!(story.diagnosis, None);
    assert!(
        story.marks.iter().any(|mark| mark.text.contains("set state to “shipping”")),
        "{story:#?}"
    );
}

#[test]
fn a_caller_that_only_returns_after_a_timeout_is_diagnosed() {
    Told::edited("reservation-refund-on-timeout", "sold = false", "sold = true", 1)
        .blames("call CONFIRM", "went on after CONFIRM");
}

#[test]
fn a_late_request_is_blamed_if_its_caller_did_nothing_more() {
    Told::of(
        r#"assume no crashes
        role Client { saved asked = false
          once "book" { asked = true; call HOLD to Hotel }
          once "cancel" when asked and not running("book") { call RELEASE to Hotel } }
        role Hotel { saved held = false, released = false
          on HOLD { held = true }
          on RELEASE { transaction { held = false; released = true } } }
        always "Released for good": not (Hotel.held and Hotel.released)"#,
    )
    .blames("on HOLD", "HOLD took effect after its caller had stopped waiting");
}

#[test]
fn a_mark_does_not_give_a_value_that_had_changed_again() {
    let told = Told::of(
        r#"assume no crashes
        role App { saved state = "open", sent = false, refunded = false
          once "ship" { if state == "open" {
            state = "shipped"
            sent = true } }
          once "cancel" { transaction { if state == "open" { state = "cancelled"; refunded = true } } } }
        always "Not both": not (App.sent and App.refunded)"#,
    );
    told.blames("if state ==", "transaction");
    assert!(!told.story.marks[1].text.contains("was already “cancelled”"), "{:#?}", told.story);
}

#[test]
fn a_diagnosis_does_not_repeat_the_story() {
    Told::of(
        r#"assume no crashes
        role Shop { saved stock = 1 once "buy" for buyer in {1, 2} { if stock > 0 { stock -= 1 } } }
        always "Never oversold": Shop.stock >= 0"#,
    )
    .says_nothing_twice();

    Told::of(
        r#"role App { saved ready = false, done = false
          may "prepare" { ready = true }
          every "work" when ready { done = true } }
        eventually "Done": App.done"#,
    )
    .says_nothing_twice();
}
