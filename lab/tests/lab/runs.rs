//! Programs answer inputs by effects, in order, and a handler that fails breaks its process.

use coordinator_lab::{
    Context, Decision, Effect, Input, Message, Note, Outbox, Outcome, Position, Processes, Program,
    Reason, Record, Role, Standing, Work,
};
use proptest::{collection::vec, prelude::*, sample::select};

use crate::{changed, program, template, world::World};

/// The coordinator of two participants.
fn coordinator() -> Context {
    let context = Context::new(0).play(Role::Coordinator, Processes::one(0));
    context.play(Role::Participant, [1, 2].into_iter().collect())
}

fn message(program: &Program, name: &str) -> Message {
    let place = program.messages().iter().position(|message| message.name == name);
    let declaration = place.and_then(|place| u8::try_from(place).ok()).expect("it is declared");
    Message { declaration, arguments: [].into() }
}

/// What a process asks for, each effect as a line of its text: `56:7 force commit`.
fn lines(program: &Program, out: &Outbox) -> Vec<String> {
    let name = |process: u8| format!("p{process}");
    let text = |effect: &Effect| match effect {
        Effect::Send { to, message, again } => {
            let verb = if *again { "repeat" } else { "send" };
            format!("{verb} {} to {}", program.message_text(message, &name), name(*to))
        }
        Effect::Force(record) => format!("force {}", program.record_text(record, &name)),
        Effect::Append(record) => format!("append {}", program.record_text(record, &name)),
        Effect::Perform(work) => format!("perform {work:?}"),
        Effect::Arm { timer, attempt } => {
            format!("arm {} {attempt}", program.timers()[usize::from(*timer)].name)
        }
        Effect::Disarm(timer) => format!("disarm {}", program.timers()[usize::from(*timer)].name),
        Effect::Note(note) => format!("{note:?}"),
    };
    out.iter().map(|emitted| format!("{} {}", emitted.at, text(&emitted.effect))).collect()
}

#[test]
fn a_coordinator_asks_counts_and_decides() {
    let program = program(template("2pc"));
    let (context, mut out) = (coordinator(), Outbox::new());
    let mut node = program.boot(&context, &[], &mut out);
    program.step(&context, &mut node, Input::Start, &mut out);
    assert_eq!(
        lines(&program, &out),
        ["38:5 send VOTE-REQ to p1", "38:5 send VOTE-REQ to p2", "39:5 arm votes 0"]
    );
    assert_eq!(program.awaits(&context, &node, 0), [1, 2].into_iter().collect());

    let yes = message(&program, "YES");
    out.clear();
    program.step(&context, &mut node, Input::Message { from: 2, message: &yes }, &mut out);
    assert_eq!(out, []);
    assert_eq!(program.awaits(&context, &node, 0), Processes::one(1));
    program.step(&context, &mut node, Input::Message { from: 1, message: &yes }, &mut out);
    assert_eq!(
        lines(&program, &out),
        [
            "53:5 disarm votes",
            "56:7 force commit",
            "57:7 send COMMIT to p1",
            "57:7 send COMMIT to p2",
            "58:7 Keeps",
            "59:7 arm acknowledgements 0",
        ]
    );
    assert_eq!(
        program.state(&node).map(|state| state.standing),
        Some(Standing::Decided(Decision::Commit))
    );
}

#[test]
fn handlers_are_a_state_diagram_and_statements_that_run() {
    let program = program(template("2pc"));
    let state = |place: usize| program.roles()[0].states[place].name.as_str();
    let transitions = program.transitions(0).into_iter().map(|it| {
        let from = it.from.map_or("*", state);
        format!("{} {from} -> {}: {}", it.at.line, state(it.to), it.inputs.join(", "))
    });
    let transitions: Vec<String> = transitions.collect();
    assert!(transitions.contains(&"36 INITIAL -> WAIT: start".to_owned()), "{transitions:?}");
    assert!(transitions.contains(&"50 WAIT -> ABORT: timeout votes".to_owned()), "{transitions:?}");

    let context = coordinator();
    let node = program.boot(&context, &[], &mut Outbox::new());
    let reached = program.reached_by_step(&context, &node, Input::Start);
    assert_eq!(reached.iter().map(|at| at.line).collect::<Vec<_>>(), [36, 37, 38, 39]);
    let end = Record { declaration: 3, arguments: [].into() };
    // `goto END` stands in the line of its handler.
    assert_eq!(program.reached_by_boot(&context, &[end]).len(), 2);
}

#[test]
fn a_restarted_process_goes_on_from_its_log() {
    let program = program(template("2pc"));
    let (context, mut out) = (coordinator(), Outbox::new());
    let commit = Record { declaration: 1, arguments: [].into() };
    program.boot(&context, &[commit], &mut out);
    assert_eq!(
        lines(&program, &out),
        [
            "89:5 repeat COMMIT to p1",
            "89:5 repeat COMMIT to p2",
            "90:5 Keeps",
            "91:5 arm acknowledgements 0"
        ]
    );
}

#[test]
fn a_handler_that_fails_breaks_its_process() {
    let breaks = |statement: &str| {
        let program = program(&changed(&[(
            "    goto WAIT\n",
            &format!("    arm votes\n    {statement}\n    goto WAIT\n"),
        )]));
        let (context, mut out) = (coordinator(), Outbox::new());
        let mut node = program.boot(&context, &[], &mut out);
        program.step(&context, &mut node, Input::Start, &mut out);
        assert_eq!(out.len(), 1, "what came before the failure stays");
        let state = program.state(&node).map(|state| state.name.clone());
        assert_eq!(state.as_deref(), Some("INITIAL"));
        // Nothing reaches a broken process.
        program.step(&context, &mut node, Input::Start, &mut out);
        assert_eq!(out.len(), 1);
        let failure = node.failure().expect("it is broken");
        assert_eq!(failure.at, Position { line: 38, column: 5 });
        failure.reason
    };
    assert_eq!(breaks("let x = 0 - 1"), Reason::Number);
    assert_eq!(breaks("let x = 65535 + count(yes) + 1"), Reason::Number);
    assert_eq!(breaks("let p = first(yes)"), Reason::NoProcess);
    assert_eq!(breaks("let p = nth(participants, 2)"), Reason::NoProcess);
}

#[test]
fn a_handler_ends() {
    let nested = "for a in all { ".repeat(13);
    let source = changed(&[("    goto WAIT\n", &format!("    {nested}{}\n", "}".repeat(13)))]);
    // Names must differ.
    let mut names = 'a'..='z';
    let source: String = source
        .split("for a in")
        .map(str::to_owned)
        .reduce(|text, rest| format!("{text}for {}1 in{rest}", names.next().expect("thirteen")))
        .expect("there is a text");
    let program = program(&source);
    let (context, mut out) = (coordinator(), Outbox::new());
    let mut node = program.boot(&context, &[], &mut out);
    program.step(&context, &mut node, Input::Start, &mut out);
    assert_eq!(node.failure().map(|failure| failure.reason), Some(Reason::TooLong));
}

#[test]
fn values_are_worked_out() {
    let truths = [
        "1 + 2 * 3 == 7",
        "count(participants) == 2 and not (me in participants)",
        "participants - {first(participants)} == {last(participants)}",
        "before(last(participants), participants) == {nth(participants, 0)}",
        "after(me, all) == participants",
        "participants & all == all - coordinator",
        "false or 3 >= 3 and 2 < 3 and 2 != 3",
        "\"a b\" != \"b\" and \"b\" == \"b\"",
        "attempt == 0",
    ];
    for truth in truths {
        let program =
            program(&changed(&[("on start in INITIAL {", &format!("on start when {truth} {{"))]));
        let (context, mut out) = (coordinator(), Outbox::new());
        let mut node = program.boot(&context, &[], &mut out);
        program.step(&context, &mut node, Input::Start, &mut out);
        assert!(node.failure().is_none() && !out.is_empty(), "{truth}");
    }
}

#[test]
fn records_carry_what_is_needed_after_a_crash() {
    let program = program(&changed(&[
        ("commit, abort: decision", "commit(told: processes), abort(told: processes): decision"),
        ("force commit\n", "force commit(silent)\n"),
        ("force abort\n", "force abort(silent)\n"),
        ("    force commit\n", "    force commit({})\n"),
        ("    force abort\n", "    force abort({})\n"),
        (
            "  on boot when log has commit {\n    silent = participants\n",
            "  on boot when log has commit(told) and count(told) > 0 {\n    silent = told\n",
        ),
    ]));
    let (context, mut out) = (coordinator(), Outbox::new());
    let told = coordinator_lab::Value::Processes(Processes::one(2));
    let mut commit = Record { declaration: 1, arguments: [told].into() };
    commit.rename(&|process| 3 - process);
    program.boot(&context, &[commit], &mut out);
    assert_eq!(lines(&program, &out)[0], "89:5 repeat COMMIT to p1");
}

#[test]
fn sagas_tell_what_took_effect() {
    let source = "lab 1\nprotocol \"One step\"\njudge saga\n\
        messages { DONE: forward }\n\
        records { did(step: number): applies }\n\
        role service {\n  states { IDLE; WORKED }\n\
        on start { perform step(0) }\n\
        on step(n) done in IDLE { force did(n); goto WORKED }\n\
        on boot when log has did { goto WORKED }\n}\n";
    let program = program(source);
    let context = Context::new(0).play(Role::Service, Processes::one(0));
    let mut out = Outbox::new();
    let mut node = program.boot(&context, &[], &mut out);
    let input = Input::Finished { work: Work::Step(3), outcome: Outcome::Done };
    program.step(&context, &mut node, input, &mut out);
    assert_eq!(out.last().map(|emitted| &emitted.effect), Some(&Effect::Note(Note::Applied(3))));
    assert_eq!(lines(&program, &out)[0], "9:27 force did(3)");
}

proptest! {
    /// Whatever is lost, repeated, late or down: no process commits while another has aborted, and nothing breaks.
    #[test]
    fn atomic_commitment_agrees(
        id in select(&["2pc", "2pc-pa", "2pc-decentralised"][..]),
        choices in vec(any::<u32>(), 0..120),
    ) {
        let program = program(template(id));
        let mut world = World::new(&program, 3);
        for choice in choices {
            world.happen(choice);
            prop_assert!(!(world.decided(Decision::Commit) && world.decided(Decision::Abort)));
        }
        // Once faults are over, and timers wait for messages, every process learns the outcome.
        world.settle(200);
        for process in &world.processes {
            prop_assert_eq!(process.node.failure(), None);
            let standing = world.standing(process);
            prop_assert!(matches!(standing, Standing::Decided(_) | Standing::NotInvolved));
        }
    }

    /// Three-phase commit agrees as long as silence means a crash.
    #[test]
    fn three_phase_commit_agrees_in_time(choices in vec(any::<u32>(), 0..120)) {
        let program = program(template("3pc"));
        let mut world = World::new(&program, 3);
        for choice in choices {
            world.happen_in_time(choice);
            prop_assert!(!(world.decided(Decision::Commit) && world.decided(Decision::Abort)));
        }
        world.settle(400);
        for process in &world.processes {
            prop_assert_eq!(process.node.failure(), None);
            let standing = world.standing(process);
            prop_assert!(matches!(standing, Standing::Decided(_) | Standing::NotInvolved));
        }
    }

    /// In the end every step has taken effect, or none has that was not undone; each once.
    #[test]
    fn a_saga_is_done_or_undone(choices in vec(any::<u32>(), 0..120)) {
        let program = program(template("saga-orchestrated"));
        let mut world = World::new(&program, 3);
        for choice in choices {
            world.happen(choice);
        }
        world.settle(200);
        let completed = match world.state(0) {
            "COMPLETED" => true,
            "COMPENSATED" => false,
            state => return Err(TestCaseError::fail(format!("it ends in {state}"))),
        };
        for service in 1..=3 {
            prop_assert_eq!(world.state(service) == "DONE", completed, "service {}", service);
            let step = service - 1;
            let told = |note| world.notes.iter().filter(|told| **told == (service, note)).count();
            let (applied, compensated) = (told(Note::Applied(step)), told(Note::Compensated(step)));
            prop_assert!(applied <= 1);
            prop_assert_eq!(applied - compensated, usize::from(completed));
        }
    }
}

/// The same choices find what is wrong with a wrong text.
#[test]
fn the_choices_find_a_decision_made_alone() {
    let wrong =
        ("on timeout decision in READY { inquire() }", "on timeout decision in READY { abort() }");
    let program = program(&changed(&[wrong]));
    let mut choice = 1_u32;
    let disagrees = (0..1_000).any(|_| {
        let mut world = World::new(&program, 3);
        (0..60).any(|_| {
            // Marsaglia's xorshift.
            choice ^= choice << 13;
            choice ^= choice >> 17;
            choice ^= choice << 5;
            world.happen(choice);
            world.decided(Decision::Commit) && world.decided(Decision::Abort)
        })
    });
    assert!(disagrees);
}
