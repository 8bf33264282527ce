//! `assume`, `steps`, `on boot when log is empty`, `last resource`, reservations and `on prepare failed`.

use coordinator_lab::{
    Assumption, Class, Context, Effect, Input, Note, Outbox, Outcome, Processes, Program, Role,
    Work, classes, completions, format,
};

use crate::{changed, program, template, told};

/// Returns a minimal saga with `declarations` on line 2.
fn saga(declarations: &str, members: &str) -> String {
    format!(
        "lab 1 protocol \"S\" judge saga\n{declarations}\nrole service {{ states {{ A }}\n{members} }}"
    )
}

/// Returns a minimal commit protocol with `declarations` on line 2.
fn commit(declarations: &str, members: &str) -> String {
    format!(
        "lab 1 protocol \"C\" judge commit\n{declarations}\nrole coordinator {{ states {{ A: undecided }} }}\n\
         role participant {{ states {{ A: undecided }}\n{members} }}"
    )
}

fn effects(source: &str, role: Role, input: Input<'_>) -> Vec<Effect> {
    let (program, mut out) = (program(source), Outbox::new());
    let context = Context::new(0).play(role, Processes::one(0));
    let mut node = program.boot(&context, &[], &mut out);
    program.step(&context, &mut node, input, &mut out);
    out.into_iter().map(|emitted| emitted.effect).collect()
}

#[test]
fn independence_holds_within_a_group_only() {
    let groups =
        program(&saga("steps { independent 0, 1; independent 1, 2; read-only 0, 63 }", ""));
    let pairs = [(0, 1), (2, 1), (0, 2), (0, 65)];
    assert_eq!(pairs.map(|(a, b)| groups.are_independent(a, b)), [true, true, false, false]);
    assert_eq!([0, 1, 63, 64].map(|step| groups.is_read_only(step)), [true, false, true, false]);
    assert!(program(&saga("steps { independent all }", "")).are_independent(0, 63));
    assert!(!program(&saga("", "")).are_independent(0, 1));
}

#[test]
fn assumptions_and_retriable_steps_are_declared_at_the_top_level() {
    let assumed = |declarations| {
        let program = program(&saga(declarations, ""));
        [Assumption::ReliableNetwork, Assumption::NoCrashes].map(|it| program.assumes(it))
    };
    assert_eq!(assumed(""), [false, false]);
    assert_eq!(assumed("assume reliable network"), [true, false]);
    assert_eq!(assumed("assume no crashes // why"), [false, true]);
    assert_eq!(assumed("assume no crashes, reliable network"), [true, true]);
    assert_eq!(program(&saga("steps { retriable 0, 2 }", "")).retriable_steps(), 0b101);
}

#[test]
fn the_words_of_assumptions_and_of_an_empty_log_remain_available_as_names() {
    for name in ["assume", "reliable", "network", "crashes", "retriable", "is", "empty"] {
        let members = format!("var {name} = 0\non start when {name} == 0 {{\n{name} = 1\n}}");
        program(&saga("", &members));
    }
}

#[test]
fn an_assumption_silences_only_the_warnings_about_its_faults() {
    let count = |assumption: &str| {
        let judge = format!("judge commit\n{assumption}");
        let source = changed(&[("judge commit", &judge), ("force prepare", "append prepare")]);
        program(&source).warnings().len()
    };
    assert_eq!(["", "assume reliable network", "assume no crashes"].map(count), [1, 1, 0]);
}

#[test]
fn a_restart_with_an_empty_log_runs_only_the_handler_that_asks_for_it() {
    let run = |handlers: &str, input| effects(&commit("", handlers), Role::Participant, input);
    let bare = "on boot { perform prepare }";
    let empty = "on boot when log is empty { perform prepare }";
    let performs = [Effect::Perform(Work::Prepare)];

    assert_eq!(run(bare, Input::EmptyRestart), []);
    assert_eq!(run(empty, Input::Start), []);
    assert_eq!(run(&format!("on boot {{}}\n{empty}"), Input::EmptyRestart), performs);
    assert_eq!(run(&empty.replace('{', "and true {"), Input::EmptyRestart), performs);
    assert_eq!(run(&empty.replace('{', "and false {"), Input::EmptyRestart), []);
}

#[test]
fn the_last_resource_depends_on_the_size_of_the_run() {
    let named = |declaration: &str, size: u8| {
        let context = Context::new(0).play(Role::Participant, (1..=size).collect());
        program(&commit(declaration, "")).last_resource(&context)
    };
    assert_eq!(named("last resource last(participants)", 3), Some(3));
    assert_eq!(named("last resource nth(participants, 1)", 3), Some(2));
    assert_eq!(named("last resource nth(participants, 1)", 1), None);
    assert_eq!(named("", 3), None);
}

#[test]
fn a_wrong_declaration_gives_one_error_at_its_position() {
    let last = "last resource last(all)";
    for (source, expected) in [
        (saga("assume", ""), "2:7: Expected `reliable network` or `no crashes`"),
        (saga("assume no crash", ""), "2:8: Unknown assumption `no crash`. Did you mean"),
        (saga("", "assume no crashes"), "4:1: `assume` describes the whole protocol"),
        (saga("", "on boot when not log is empty {}"), "4:22: The test for an empty log"),
        (saga("", "on start when log is empty {}"), "4:19: The test for an empty log"),
        (saga("steps { independent 0 }", ""), "2:9: `independent` needs at least two"),
        (saga("steps { independent 0, 0 }", ""), "2:24: Step 0 is listed twice"),
        (saga("steps { read-only 64 }", ""), "2:19: Steps are numbered from 0 to 63."),
        (saga("steps { read-only s1 }", ""), "2:19: Expected a step number"),
        (saga("steps { readonly 0 }", ""), "Did you mean `read-only`?"),
        (saga("", "steps { read-only 0 }"), "4:1: `steps` describes the whole protocol"),
        (saga(last, ""), "2:15: `last resource` is allowed only in a commit protocol"),
        (commit("steps { read-only 0 }", ""), "2:9: `steps` is allowed only in a saga"),
        (commit("last resource", ""), "2:14: Expected a participant"),
        (commit("last resource me", ""), "2:15: The last resource must be the same"),
        (commit("last resource v", "var v = me"), "2:15: Unknown value `v`"),
        (commit("last resource participants", ""), "2:15: Expected a process"),
        (commit("last resource first(all)", ""), "2:15: The last resource must be a participant"),
        (commit(&[last, last].join("\n"), ""), "3:1: A protocol has at most one"),
        (saga("records { held: reserves }", ""), "2:11: `held` refers to a saga step"),
    ] {
        let errors = told(&Program::parse(&source).expect_err(expected));
        assert!(matches!(&errors[..], [only] if only.contains(expected)), "{expected}: {errors:?}");
    }
}

#[test]
fn the_words_of_declarations_are_also_valid_names() {
    for (word, source) in [
        ("steps", saga("steps { read-only 0 }", "var steps = 0")),
        ("read-only", saga("steps { read-only 0 }", "var read-only = 0")),
        ("independent", saga("steps { independent all }", "fn independent() {}")),
        ("resource", commit("last resource last(all)", "var resource = 0")),
    ] {
        program(&source);
        let mut found = classes(&source);
        found.retain(|(span, _)| source[span.start as usize..span.end as usize] == *word);
        assert!(matches!(found[..], [(_, Class::Keyword), (_, Class::Name)]), "{found:?}");
        assert!(completions("", &word[..3]).contains(&word.to_owned()));
    }
}

#[test]
fn steps_are_formatted_one_per_line() {
    let text = format(&saga("steps{independent 0 ,1;read-only  0\n}", "")).expect("it compiles");
    assert!(text.contains("\nsteps {\n  independent 0, 1\n  read-only 0\n}\n"), "{text}");
}

#[test]
fn reservations_are_reported_after_their_records() {
    let records = "records { held(n: number): reserves; freed(n: number): releases }";
    let source = saga(records, "on start { force held(1); append freed(1) }");
    let effects = effects(&source, Role::Service, Input::Start);
    assert_eq!(effects[1], Effect::Note(Note::Reserved(1)));
    assert_eq!(effects[3], Effect::Note(Note::Released(1)));
}

#[test]
fn a_failed_prepare_needs_its_own_handler() {
    let failed = Input::Finished { work: Work::Prepare, outcome: Outcome::Failed };
    let run = |handler| effects(&commit("", handler), Role::Participant, failed);
    assert_eq!(run("on prepare failed { perform prepare }"), [Effect::Perform(Work::Prepare)]);
    assert_eq!(run("on prepare no { perform prepare }"), []);
}

#[test]
fn contradictory_step_records_are_warned_about() {
    let tcc = template("tcc");
    for (source, expected) in [
        (
            tcc.replace(": releases", ": settles"),
            "`reserved` makes a reservation that is never released",
        ),
        (
            tcc.replace(": reserves", ": progress"),
            "`released` releases a reservation, but no record makes one",
        ),
        (
            tcc.replace("confirmed(n)", "confirmed(0)") + "steps { read-only 0 }",
            "the step is declared `read-only`",
        ),
    ] {
        let warnings = told(program(&source).warnings());
        assert!(matches!(&warnings[..], [only] if only.contains(expected)), "{warnings:?}");
    }
}

#[test]
fn a_last_resource_may_back_its_yes_with_a_commit_record() {
    let handler = "on prepare yes in PREPARING when me == last(participants) {
        force commit; send YES to coordinator; goto COMMITTED
    }\non prepare yes";
    let source = changed(&[("on prepare yes", handler)]);
    assert_eq!(program(&source).warnings(), []);
    assert_eq!(
        program(&source.replacen("force commit; send YES", "append commit; send YES", 1))
            .warnings()
            .len(),
        1
    );
    assert_eq!(program(&(source + "last resource last(participants)")).warnings(), []);
}

#[test]
fn an_ordered_awaits_or_a_last_resource_breaks_symmetry() {
    assert!(program(&commit("", "timer t awaits participants")).interchangeable());
    assert!(!program(&commit("", "timer t awaits first(participants)")).interchangeable());
    assert!(!program(&commit("last resource last(participants)", "")).interchangeable());
}

#[test]
fn keeps_is_looked_up_by_role_and_state() {
    let program = program(template("2pc"));
    assert!(program.keeps(Role::Coordinator, "COMMIT"));
    assert!(!program.keeps(Role::Coordinator, "WAIT"));
    assert!(!program.keeps(Role::Participant, "COMMIT"));
}

#[test]
fn only_a_test_for_the_end_or_an_index_counts_to_a_size() {
    let source = include_str!("../../templates/saga-orchestrated.lab");
    let counts_to_five = |test| {
        assert!(source.contains("next == count(services)"));
        Program::parse(&source.replace("next == count(services)", test)).unwrap().counts_to(5)
    };
    for test in ["next == 5", "4 == next", "next >= 5", "next > 4", "nth(services, 4) == me"] {
        assert!(counts_to_five(test), "{test}");
    }
    for test in ["next == count(services)", "next < 5", "next > 5", "next + 5 == 10"] {
        assert!(!counts_to_five(test), "{test}");
    }
}
