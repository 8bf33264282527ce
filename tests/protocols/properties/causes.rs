//! The cause of a run is true, and names what mattered, whatever faults the run has.
//!
//! The oracles avoid the explanation's own replays: they read the trace, or replay a prefix of the run, which needs no
//! fault to be kept on its target. `CAUSE_RUNS` sets the number of runs.
#![cfg(not(playground))]

use coordinator_engine::{
    analysis::verdict::{Reason, Ruling, SagaReason, Verdict},
    event::{Event, Loss},
    fault::{Fault, Nature},
    scenario::{Draft, LIBRARY, Link, Notes, Scenario, Trigger},
    simulate::{repairs, simulate},
    trace::{Fate, MessageView, Trace},
};
use coordinator_explain::story::{Cause, Ending, Explanation, Safeguard};
use coordinator_protocols::protocol::{Decision, ProcessId, ProcessSet, WorkOutcome};

/// A seeded linear congruential generator.
pub(crate) struct Dice(pub(crate) u64);

impl Dice {
    pub(crate) fn below(&mut self, limit: usize) -> usize {
        self.0 =
            self.0.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1_442_695_040_888_963_407);
        usize::try_from(self.0 >> 33).expect("31 bits fit") % limit
    }
}

pub(crate) fn without_faults(scenario: &Scenario) -> Draft {
    Draft { interventions: vec![], notes: Notes::default(), ..scenario.draft() }
}

/// Returns a library run's protocol with two or three random faults. Triggers count messages and writes, so that they
/// name other events once an earlier fault is removed.
pub(crate) fn random_run(seed: u32) -> Trace {
    let dice = &mut Dice(u64::from(seed) << 20);
    let mut draft = without_faults(&LIBRARY[seed as usize % LIBRARY.len()].scenario());
    let mut trace = simulate(&draft.clone().build().expect("a library run is valid"));
    for _ in 0..2 + dice.below(2) {
        // An early crash can leave a run without messages.
        let place = dice.below(trace.messages.len().clamp(1, 24));
        let Some(message) = trace.messages.get(place).map(MessageView::named) else { break };
        let (process, nth) = (message.from, u16::try_from(1 + dice.below(3)).expect("it is small"));
        let tick = u32::try_from(dice.below(150)).expect("it is small");
        let moments =
            [Trigger::Sent(message), Trigger::AfterWrite { process, nth }, Trigger::Tick(tick)];
        let (moment, later) = (moments[dice.below(3)].clone(), Trigger::Tick(tick + 200));
        let (from, to) = (ProcessSet::one(message.from), ProcessSet::one(message.to));
        let cut = Fault::Cut { from, to, both_ways: true };
        let bolder = match dice.below(8) {
            0 | 1 => draft.clone().with(Trigger::Sent(message), Fault::Drop(message)),
            2 => draft.clone().with(Trigger::Sent(message), Fault::Duplicate(message)),
            3 => draft.clone().with(Trigger::Sent(message), Fault::Delay { message, ticks: 200 }),
            4 => draft.clone().with(moment, Fault::Crash(process)),
            5 => draft
                .clone()
                .with(moment, Fault::Crash(process))
                .with(later, Fault::Recover(process)),
            6 => draft.clone().with(moment, cut),
            _ => draft.clone().with(moment, cut).with(later, Fault::Heal),
        };
        if let Ok(scenario) = bolder.clone().build() {
            (draft, trace) = (bolder, simulate(&scenario));
        }
    }
    trace.with_shop_names()
}

/// Returns the intervention of the step that a statement describes, with its index.
pub(crate) fn fault_of(trace: &Trace, cause: &Cause) -> Option<(usize, Fault)> {
    if cause.is_counterfactual() {
        return None;
    }
    let place = usize::from(trace.steps[cause.step as usize - 1].intervention?);
    Some((place, trace.scenario.interventions[place].fault))
}

/// Returns whether each statement about a partition concerns a message that could have arrived.
fn partitions_matter(trace: &Trace, cause: &[Cause]) -> bool {
    cause.iter().all(|it| match fault_of(trace, it) {
        Some((_, Fault::Cut { .. })) if it.sentence.starts_with("A partition") => trace.messages.iter().any(|message| {
            matches!(message.fate, Fate::Lost(at, Loss::Cut) if at >= it.step - 1 && trace.snapshot(at).processes[message.to.index()].up)
        }) || !trace.blocked_at(trace.len()).is_empty(),
        _ => true,
    })
}

/// Returns whether the last statement is true of the run without faults.
fn comparison_holds(
    trace: &Trace,
    calm: &Trace,
    Explanation { result, cause, .. }: &Explanation,
) -> bool {
    let Some(Cause { sentence, .. }) = cause.last().filter(|it| it.is_counterfactual()) else {
        return true;
    };
    let facts = |run: &Trace| {
        let verdict = Verdict::at(run, run.len());
        (
            Ending::of_run(run),
            verdict.property("RELEASE").map(|release| release.ruling == Ruling::Holds),
        )
    };
    let (ending, is_released) = facts(calm);
    match sentence {
        it if it.ends_with("did not change the outcome.") => facts(trace) == facts(calm),
        it if it.contains("did not change the decision") => ending == *result,
        it if it.starts_with("The same guarantee") => ending == Ending::Violated,
        it if it.contains("nothing would have gone wrong") => {
            ![Ending::Violated, Ending::Blocked].contains(&ending)
        }
        it if it.contains("would have been released") => is_released == Some(true),
        it if it.contains("would still have aborted") => {
            ending == *result
                && calm.messages.iter().any(|sent| sent.vote == Some(WorkOutcome::Refused))
        }
        it if it.contains("would still have rolled back") => {
            let refuses = |event: &Event| {
                matches!(event, Event::WorkEnded { outcome: WorkOutcome::Refused, .. })
            };
            ending == *result && calm.events.iter().any(refuses)
        }
        it if it.contains("an anomaly too") => ending == Ending::Anomaly,
        it if it.contains("would have been as if") => it.ends_with(
            Explanation::of(&calm.clone().with_shop_names())
                .outcome
                .split_once(',')
                .map_or("?", |(_, order)| order),
        ),
        it if it.ends_with("would have learned the outcome.") => {
            calm.blocked_at(calm.len()).is_empty() && decision(calm) == decision(trace)
        }
        it if it.ends_with("the transaction would have committed.") => {
            decision(trace) != Some(Decision::Commit)
        }
        _ => {
            ending != *result
                || matches!(result, Ending::Mixed | Ending::Violated | Ending::Blocked)
        }
    }
}

/// Returns the first decision of a run of a commit protocol.
fn decision(trace: &Trace) -> Option<Decision> {
    Verdict::at(trace, trace.len()).decisions.into_iter().flatten().next()
}

/// Returns whether an abort that faults caused is blamed on a fault that came before the first decision.
fn abort_has_early_fault(
    trace: &Trace,
    calm: &Trace,
    Explanation { result, cause, .. }: &Explanation,
) -> bool {
    if (*result, Ending::of_run(calm)) != (Ending::Aborted, Ending::Committed) {
        return true;
    }
    let decided =
        (0..=trace.len()).find(|it| Verdict::at(trace, *it).decisions.iter().any(Option::is_some));
    let is_fault = |it: &Cause| {
        fault_of(trace, it).is_some_and(|(_, fault)| fault.kind().info().nature != Nature::Repair)
    };
    cause.iter().any(|it| is_fault(it) && Some(it.step) <= decided)
}

/// Returns whether a blocked run names only obstacles whose repair helps, if one repair is enough.
fn obstacles_matter(trace: &Trace, cause: &[Cause]) -> bool {
    let Some((_, obstacles)) =
        cause.iter().find_map(|it| it.sentence.split_once("not learn the outcome until"))
    else {
        return true;
    };
    let all = repairs(trace, trace.len());
    let frees =
        |fault| all.iter().any(|it| it.fault == fault && it.frees == trace.blocked_at(trace.len()));
    let subjects = obstacles.split_once(" restarts").map_or("", |(subjects, _)| subjects);
    let processes: Vec<&str> = subjects.trim().split(" or ").collect();
    let is_named = |id: &ProcessId| processes.contains(&trace.setup.display_name(*id));
    let mut named = trace
        .setup
        .ids()
        .filter(is_named)
        .map(Fault::Recover)
        .chain(obstacles.contains("heals").then_some(Fault::Heal));
    !all.iter().any(|it| frees(it.fault)) || named.all(frees)
}

/// Returns whether the explanation of each violation of a built-in saga speaks of that violation.
fn violations_are_told(trace: &Trace) -> bool {
    if trace.scenario.program.is_some() {
        return true;
    }

    let verdict = Verdict::at(trace, trace.len());
    verdict.properties.iter().all(|property| {
        let words: &[&str] = match property.reason {
            Reason::Saga(SagaReason::Repeated { .. }) => &["found no key", "found no record"],
            Reason::Saga(SagaReason::Late(_)) => &["had been cancelled"],
            Reason::Saga(SagaReason::Interference { .. }) => &["could still be undone", "erased"],
            _ => return true,
        };
        let cause = Explanation::about(trace, &[property.id]).cause;
        cause.iter().any(|it| words.iter().any(|words| it.sentence.contains(words)))
    })
}

/// Returns whether a commit protocol's abort is explained by a NO, if a participant refused before any decision.
fn refusal_is_told(trace: &Trace, Explanation { result, cause, .. }: &Explanation) -> bool {
    // A participant also votes NO after it has timed out, and the timeout is then the reason.
    let is_refusal = |message: &&MessageView| {
        let refuses = |event: &Event| matches!(event, Event::WorkEnded { process, outcome: WorkOutcome::Refused, .. } if *process == message.from);
        message.vote == Some(WorkOutcome::Refused)
            && trace.events_until(message.sent_in).iter().any(refuses)
    };
    let Some(refusal) = trace.messages.iter().find(is_refusal) else { return true };
    let earlier = Verdict::at(trace, refusal.sent_in).decisions;
    let is_first = trace.setup.ids().all(|id| id == refusal.from || earlier[id.index()].is_none());

    let is_told = |statement: &Cause| {
        ["NO", "could not prepare"].iter().any(|words| statement.sentence.contains(words))
    };
    *result != Ending::Aborted
        || !trace.setup.script.transactions.is_empty()
        || !is_first
        || cause.iter().any(is_told)
}

/// Returns whether a process that timed out and aborted comes with the fault that kept its request or its reply away.
fn timeouts_have_their_faults(
    trace: &Trace,
    Explanation { result, cause, .. }: &Explanation,
) -> bool {
    let is_unanswered = |statement: &&Cause| {
        let words = &statement.sentence;
        words.contains("timed out waiting for") && words.ends_with(", and aborted.")
    };
    let has_its_fault = |statement: &Cause| {
        let mut events = trace.events_until(statement.step).iter().rev();
        let Some(&Event::TimedOut { process, .. }) =
            events.find(|event| matches!(event, Event::TimedOut { .. }))
        else {
            return true;
        };

        let mut dropped =
            trace.messages.iter().filter(|message| message.to == process).filter_map(|message| {
                match message.fate {
                    Fate::Lost(at, Loss::Dropped)
                        if at < statement.step && message.vote.is_none() =>
                    {
                        Some(at)
                    }
                    _ => None,
                }
            });
        // A loss that something else followed may not be the reason.
        let is_last_word = |at: &u32| {
            !trace.messages.iter().any(|message| {
                message.to == process
                    && matches!(message.fate, Fate::Received(step) if (*at..statement.step).contains(&step))
            })
        };
        let names_loss = cause.iter().any(|other| other.sentence.contains("lost"));
        dropped.rfind(is_last_word).is_none() || names_loss
    };

    !matches!(result, Ending::Aborted | Ending::Mixed)
        || cause.iter().filter(is_unanswered).all(has_its_fault)
}

/// Returns whether a crash is named before any statement that refers to it.
fn crashes_are_introduced(cause: &[Cause]) -> bool {
    cause.iter().all(|statement| {
        let Some((who, _)) = statement.sentence.split_once(" lost its transaction") else {
            return true;
        };
        let crashed = format!("{who} crashed");
        cause.iter().any(|other| other.sentence.contains(&crashed))
    })
}

/// Returns whether a run without an outcome says what would let it finish, if repairing everything does.
fn stuck_run_has_remedy(trace: &Trace, explanation: &Explanation) -> bool {
    let Explanation { result, outcome, cause, .. } = explanation;
    // A run that stopped early is not known to be stuck, so it offers its continuation instead.
    if *result != Ending::Undecided || outcome.contains("The simulation stopped early") {
        return true;
    }

    let last = trace.snapshot(trace.len());
    let down = trace.setup.ids().filter(|id| !last.processes[id.index()].up);
    let all = down.map(Fault::Recover).chain((!last.cuts.is_empty()).then_some(Fault::Heal));
    let draft = all.fold(trace.scenario.draft(), |draft, repair| {
        draft.with(Trigger::Step(trace.len()), repair)
    });
    let repaired = Ending::of_run(&simulate(&draft.build().expect("repairs are valid")));

    !is_finished(repaired)
        || cause.iter().any(|statement| statement.sentence.contains("would finish if"))
}

const fn is_finished(ending: Ending) -> bool {
    matches!(ending, Ending::Committed | Ending::Aborted | Ending::Mixed)
}

/// Returns whether a built-in protocol's run that survives a fault warns of its mistake, and claims nothing else.
fn survival_is_told(trace: &Trace, Explanation { result, anomaly, .. }: &Explanation) -> bool {
    let is_fault = |place: u16| {
        let fault = trace.scenario.interventions[usize::from(place)].fault;
        fault.kind().info().nature != Nature::Repair
    };
    let has_fault = trace.steps.iter().filter_map(|step| step.intervention).any(is_fault);
    if !has_fault || !is_finished(*result) || trace.scenario.program.is_some() {
        return true;
    }

    if anomaly.is_some() {
        return Safeguard::observed(trace).is_none();
    }

    let has_mistake = trace.scenario.to_text().contains("\nmistake:");
    Safeguard::observed(trace).map_or(!has_mistake, |words| words.starts_with("The rule “"))
}

fn is_well_formed(trace: &Trace, cause: &[Cause]) -> bool {
    let has_partition = cause.iter().any(|it| it.sentence.contains("A partition"));
    let is_noise = |it: &Cause| {
        it.sentence.contains("a proposal to")
            || it.sentence.contains("Event bus started")
            || it.sentence.contains("Order log started")
            || (it.sentence.contains("until the network healed") && !has_partition)
    };
    let is_repeated = |(index, it): (usize, &Cause)| {
        cause[..index].iter().any(|other| other.sentence == it.sentence)
    };
    !cause.is_empty()
        && cause.iter().all(|it| (1..=trace.len()).contains(&it.step) && !is_noise(it))
        && cause.iter().filter(|it| !it.is_counterfactual()).is_sorted_by_key(|it| it.step)
        && !cause.iter().enumerate().any(is_repeated)
}

#[test]
fn the_cause_of_a_run_with_several_faults_is_true_and_relevant() {
    let mut failures = Vec::new();
    for seed in 0..runs() {
        let trace = random_run(seed);
        let (explanation, calm) =
            (Explanation::of(&trace), simulate(&without_faults(&trace.scenario).build().unwrap()));
        let checks = [
            ("form", is_well_formed(&trace, &explanation.cause)),
            ("partitions", partitions_matter(&trace, &explanation.cause)),
            ("comparison", comparison_holds(&trace, &calm, &explanation)),
            ("early fault", abort_has_early_fault(&trace, &calm, &explanation)),
            ("obstacles", obstacles_matter(&trace, &explanation.cause)),
            ("violations", violations_are_told(&trace)),
            ("refusal", refusal_is_told(&trace, &explanation)),
            ("timeouts", timeouts_have_their_faults(&trace, &explanation)),
            ("crashes", crashes_are_introduced(&explanation.cause)),
            ("remedy", stuck_run_has_remedy(&trace, &explanation)),
            ("survival", survival_is_told(&trace, &explanation)),
        ];
        for (name, _) in checks.iter().filter(|(_, holds)| !holds) {
            failures.push(format!(
                "{name}, seed {seed}: {}\n{}",
                Link::new(trace.scenario.clone()),
                explanation.summary()
            ));
        }
    }
    assert!(failures.is_empty(), "{} failures:\n{}", failures.len(), failures.join("\n"));
}

fn runs() -> u32 {
    let wanted = std::env::var("CAUSE_RUNS").ok().and_then(|it| it.parse().ok());
    wanted.unwrap_or_else(|| LIBRARY.len().try_into().expect("the library is small"))
}
