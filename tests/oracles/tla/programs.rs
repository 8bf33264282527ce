//! Programs of the Lab as TLA+ modules: they have as many states as the reference model, and the same mistakes.
#![expect(clippy::disallowed_types, reason = "states are only counted, and have no order")]

use std::{
    collections::{BTreeSet, HashSet},
    mem,
    path::Path,
};

use coordinator_engine::{
    explore::{
        Budget, Envelope, Query, ScheduleStep, Timing,
        reference_model::{ReferenceModel, State},
    },
    fault::{Fault, FaultKind},
    program::Program,
    registry::scripted::{Message, Scripted},
    scenario::{Draft, Scenario},
};
use coordinator_explain::export::{Tla, tla};
use coordinator_lab::TEMPLATES;
use coordinator_protocols::protocol::{
    Effect, ProcessId,
    WorkOutcome::{self, Done, ReadOnly, Refused},
};

use crate::state_space;

fn scenario(text: &str, votes: &[WorkOutcome]) -> Scenario {
    let program = Program::parse(text).unwrap_or_else(|errors| panic!("{errors:?}\n{text}"));
    let draft = Draft { votes: votes.into(), ..Draft::of_program(&program, 1) };
    draft.build().expect("it is valid")
}

fn template(id: &str) -> &'static str {
    TEMPLATES.iter().find(|template| template.id == id).expect("it is a template").source
}

/// The module with these constants.
fn module(scenario: &Scenario, budget: Budget, timing: Timing) -> Tla {
    let mut tla = tla(scenario, None).expect("it can be written in TLA+");
    for (old, new) in [
        ("Crashes = 1", format!("Crashes = {}", budget.crashes)),
        ("Restarts = 1", format!("Restarts = {}", budget.recoveries)),
        ("Losses = 0", format!("Losses = {}", budget.losses)),
        (
            "Synchronous = TRUE",
            match timing {
                Timing::Synchronous => "Synchronous = TRUE".into(),
                Timing::Asynchronous => "Synchronous = FALSE".into(),
            },
        ),
    ] {
        assert!(tla.config.contains(old), "{}", tla.config);
        tla.config = tla.config.replace(old, &new);
    }
    tla
}

/// How many states the module has.
fn theirs(folder: &str, module: &Tla) -> Result<usize, String> {
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join("programs").join(folder);
    state_space(&folder, module).map(|space| space.states)
}

/// How many states our own rules give, with a state between any two effects of a process.
fn ours(scenario: Scenario, budget: Budget, timing: Timing) -> usize {
    let query = Query::new(scenario).with_budget(budget).with_timing(timing);
    let model = ReferenceModel::<Scripted>::new(&query).expect("it can be asked");
    let first = plain(model.initial());
    let mut known = HashSet::new();
    let mut next = vec![(first, Faults::default())];
    while let Some((state, faults)) = next.pop() {
        if !known.insert((state.nodes.clone(), state.flights.clone(), faults.clone())) {
            continue;
        }
        for (step, after) in model.successors(&state) {
            // In the module, a crash keeps all appended records or none.
            if step.fault() != Some(FaultKind::Flush) {
                next.push((plain(after), faults.clone().after(&state, &step, timing)));
            }
        }
    }
    known.len()
}

/// The counterpart of the module's variable `faults`.
#[derive(Clone, Default, PartialEq, Eq, Hash)]
struct Faults {
    used: [u8; FaultKind::COUNT],
    crashed: BTreeSet<ProcessId>,
    lost: BTreeSet<(ProcessId, ProcessId)>,
}

impl Faults {
    fn after(
        mut self,
        state: &State<Scripted>,
        step: &ScheduleStep<Envelope<Message>>,
        timing: Timing,
    ) -> Self {
        if let Some(kind) = step.fault() {
            self.used[kind as usize] += 1;
        }
        match step {
            ScheduleStep::Fault(Fault::Crash(id)) | ScheduleStep::FlushAndCrash(id) => {
                self.crashed.insert(*id);
            }
            ScheduleStep::Deliver(it) if state.node(it.to).running.is_some() => {
                self.lost.remove(&(it.from, it.to));
            }
            ScheduleStep::Deliver(it) | ScheduleStep::Fault(Fault::Drop(it))
                if timing == Timing::Synchronous =>
            {
                self.lost.insert((it.from, it.to));
            }
            _ => {}
        }
        self
    }
}

/// Returns the module with a constant `seen`. Its properties need less history than ours, so history is not compared.
fn without_history(mut tla: Tla) -> Tla {
    let freeze = |line: &str| match line.split_once("seen' = ") {
        Some((before, _)) => format!("{before}UNCHANGED seen\n"),
        None => format!("{line}\n"),
    };
    tla.module = tla.module.lines().map(freeze).collect();
    tla
}

/// A state without what makes no difference to any process: what observers are told, and whether a process that is busy has
/// armed its timers yet, since none fires before it is done.
fn plain(state: State<Scripted>) -> State<Scripted> {
    let mut state = state.unobserved();
    for running in state.nodes.iter_mut().filter_map(|node| node.running.as_mut()) {
        for mut effect in mem::take(&mut running.queue) {
            match &mut effect {
                Effect::Arm(timer) => {
                    running.timers.retain(|other| other.kind != timer.kind);
                    running.timers.push(*timer);
                    continue;
                }
                Effect::Disarm(kind) => {
                    running.timers.retain(|other| other.kind != *kind);
                    continue;
                }
                Effect::Note(_) => continue,
                Effect::Send { again, .. } => *again = false,
                Effect::Force(_) | Effect::Append(_) | Effect::Perform(_) => {}
            }
            running.queue.push_back(effect);
        }
        running.timers.sort_unstable();
    }
    state
}

/// Asserts that the module satisfies its invariants and has as many states as the reference model.
fn agrees(name: &str, text: &str, votes: &[WorkOutcome], budget: Budget, timing: Timing) {
    let scenario = scenario(text, votes);
    let module = module(&scenario, budget, timing);
    assert_eq!(theirs(name, &module).err(), None, "{name}, {votes:?}, {budget}, {timing:?}");
    let found = theirs(name, &without_history(module));
    assert_eq!(
        found,
        Ok(ours(scenario, budget, timing)),
        "{name}, {votes:?}, {budget}, {timing:?}"
    );
}

const CRASH: Budget = Budget { crashes: 1, ..Budget::NONE };
const LOSS: Budget = Budget { losses: 1, ..Budget::NONE };

#[test]
fn templates_have_the_states_of_the_reference_model() {
    for id in ["2pc", "2pc-pa", "2pc-pc", "3pc", "easycommit"] {
        agrees(id, template(id), &[Done], CRASH, Timing::Synchronous);
        agrees(id, template(id), &[Refused], LOSS, Timing::Synchronous);
    }
    // Here participants tell each other, so there have to be two.
    for id in ["2pc-linear", "2pc-decentralised"] {
        agrees(id, template(id), &[Done, Done], CRASH, Timing::Synchronous);
        agrees(id, template(id), &[Refused, Done], LOSS, Timing::Synchronous);
    }
}

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn restarts_and_slow_processes_too() {
    let restart = Budget { recoveries: 1, ..CRASH };
    for (id, votes) in [("2pc-pa", &[Done][..]), ("2pc-pc", &[Done]), ("2pc-linear", &[Done, Done])]
    {
        let folder = format!("{id}-restart");
        agrees(&folder, template(id), votes, restart, Timing::Synchronous);
    }
    agrees("2pc-slow", template("2pc"), &[Done], Budget::NONE, Timing::Asynchronous);
    agrees("2pc-pa-read", template("2pc-pa"), &[ReadOnly, Done], LOSS, Timing::Synchronous);
}

#[test]
fn a_loop_is_the_same_as_what_it_does() {
    let (whole, loops) = (
        "    send VOTE-REQ to participants\n",
        "    for p in participants { send VOTE-REQ to p }\n",
    );
    let text = template("2pc").replace(whole, loops);
    assert_ne!(text, template("2pc"));
    agrees("loop", &text, &[Done, Done], Budget::NONE, Timing::Synchronous);
}

#[test]
fn a_mistake_in_a_program_is_found() {
    let text = template("2pc").replace("if yes == participants {", "if yes != {} {");
    let wrong = scenario(&text, &[Done, Refused]);
    let why = theirs("mistake", &module(&wrong, Budget::NONE, Timing::Synchronous));
    let why = why.expect_err("it commits against a NO");
    assert!(why.contains(r#""invariant_name": "AC"#), "{why}");
}

#[test]
fn a_mistake_at_a_later_attempt_is_found() {
    for limit in ["3", "count(all) + 1"] {
        let handler = "on timeout decision in READY";
        let gives_up = format!("{handler} when attempt == {limit} {{ abort() }}\n{handler}");
        let wrong = scenario(&template("2pc").replace(handler, &gives_up), &[Done]);
        let why = theirs("attempt", &module(&wrong, CRASH, Timing::Synchronous));
        let why = why.expect_err("it aborts alone at its fourth timeout");
        assert!(why.contains(r#""invariant_name": "AC1"#), "{why}");
    }
}

#[test]
fn a_decision_that_a_handler_passes_through_counts() {
    let wrong = include_str!("../../protocols/verdicts/wrong/aborts-alone.lab");
    let why = theirs("passed", &module(&scenario(wrong, &[Done]), LOSS, Timing::Synchronous));
    let why = why.expect_err("it aborts alone");
    assert!(why.contains(r#""invariant_name": "AC1"#), "{why}");

    let correct = include_str!("../../protocols/verdicts/correct/overwrites-a-default.lab");
    agrees("default", correct, &[ReadOnly, Done], Budget::NONE, Timing::Synchronous);
}

fn assert_violates(name: &str, text: &str, votes: &[WorkOutcome], budget: Budget, id: &str) {
    let why = theirs(name, &module(&scenario(text, votes), budget, Timing::Synchronous));
    let why = why.expect_err(name);
    assert!(why.contains(&format!(r#""invariant_name": "{id}"#)), "{name}: {why}");
}

#[test]
fn a_commit_counts_as_a_vote_only_after_a_forced_record() {
    let linear = include_str!("../../protocols/verdicts/textbook/linear.lab");
    let restart = Budget { recoveries: 1, ..CRASH };
    agrees("own-vote", linear, &[Done, Done], restart, Timing::Synchronous);

    let lazy = linear.replace("force commit", "append commit");
    let early = lazy.replace("on YES in IDLE {", "on YES in IDLE { force yes;");
    assert_violates("own-vote-lazy", &lazy, &[Done, Done], Budget::NONE, "AC3");
    assert_violates("own-vote-early", &early, &[Done, Done], Budget::NONE, "AC3");

    let declared = lazy.replace("judge commit", "judge commit\nlast resource last(participants)");
    agrees("own-vote-declared", &declared, &[Done, Done], Budget::NONE, Timing::Synchronous);
}

#[test]
fn a_last_resource_is_exported_with_its_planted_bug() {
    agrees("last-resource", template("last-resource"), &[Done, Done], LOSS, Timing::Synchronous);
    assert_violates("last-resource-bug", template("last-resource-bug"), &[Done], LOSS, "AC1");
}

#[test]
fn a_decision_is_skipped_only_in_the_handler_that_sends_read() {
    let reader = |body| template("2pc-pa").replace("goto DONE; send READ to coordinator", body);
    let commits = reader("goto COMMITTED; send READ to coordinator");
    agrees("reader-commits", &commits, &[ReadOnly, Refused], CRASH, Timing::Synchronous);

    let votes_yes = reader("goto ABORTED; send YES to coordinator");
    assert_violates("reader-votes-yes", &votes_yes, &[ReadOnly, Done], Budget::NONE, "AC");
}
