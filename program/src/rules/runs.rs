//! Connects broken rules with runs of the whole program.

mod search;

use std::collections::BTreeMap;

use coordinator_engine::{
    event::Event,
    scenario::{Draft, Link, Scenario},
    simulate::{exchanges, recorded, simulate, simulate_prefix},
    trace::Trace,
};
use coordinator_explain::{
    job::{Grade, Mark},
    story::Explanation,
};
use coordinator_protocols::protocol::{FactValue, Note, PropertyId};
use serde_json::{Value, json};

use super::{
    Finding, MAX_STEPS, Probe, Step,
    process::{Watched, effects_of},
    reaction::{Breach, NOTHING_ELSE},
    slip,
};
use crate::{
    BrokenRule, Session, Task,
    job::asked_property,
    task::{Runs, checklist_of},
};
pub(crate) use search::RunSearch;

/// A run, and every breach of a rule in it.
pub(crate) struct JudgedRun {
    task: u8,
    scenario: Scenario,
    /// Each of the learner's processes at the end of the run, and its reactions.
    processes: BTreeMap<String, (Watched, Vec<Step>)>,
    /// The breaches that are more than warnings, oldest first.
    offences: Vec<Offence>,
    /// The cursor at which each reaction of any process begins.
    starts: Vec<u32>,
}

/// A breach, and its place in a run.
struct Offence {
    breach: Breach,
    name: String,
    cursor: u32,
    request: Value,
    /// The number of reactions of the process so far, including this one.
    reactions: usize,
}

impl JudgedRun {
    pub(crate) fn new(session: &Session, task: u8, run: &Scenario) -> Option<Self> {
        let scenario =
            Draft { program: Some(session.program().clone()), ..run.draft() }.build().ok()?;
        let trace = simulate_prefix(&scenario, MAX_STEPS);

        let mut judged = Self {
            task,
            scenario,
            processes: BTreeMap::new(),
            offences: Vec::new(),
            starts: Vec::new(),
        };
        for (cursor, (request, reply)) in exchanges(&trace) {
            let [request, reply] =
                [request, reply].map(|it| serde_json::from_str::<Value>(&it).unwrap_or_default());
            let name = request["node"].as_str()?;

            if cursor > 0 {
                judged.starts.push(cursor);
                let error = slip::error_of(session, &trace.setup, &request, &reply);
                judged.judge(name, cursor, &request, error.unwrap_or(reply));
            } else if let Some(mut watched) = Watched::new(task, &trace.setup, name) {
                watched.react(None, &request["input"], &reply);
                judged.processes.insert(name.into(), (watched, Vec::new()));
            }
        }
        Some(judged)
    }

    fn judge(&mut self, name: &str, cursor: u32, request: &Value, reply: Value) {
        let Some((watched, history)) =
            self.processes.get_mut(name).filter(|it| it.0.monitor.is_some())
        else {
            return;
        };
        let input = &request["input"];
        if let Some((log, last)) = input["boot"].as_array().zip(history.last()) {
            forget_unwritten(watched, &last.before, log);
        }

        let reply = watched.awaits_failure(input, &reply).unwrap_or(reply);
        history.push(Step { before: watched.clone(), input: input.clone(), reply: reply.clone() });
        let breaches = watched.react(watched.recognise(input).as_ref(), input, &reply);

        for breach in breaches.into_iter().filter(|breach| !breach.is_warning) {
            let (name, request) = (name.into(), request.clone());
            self.offences.push(Offence { breach, name, cursor, request, reactions: history.len() });
        }
    }

    /// Returns the breach that explains the run's failure: the first one in the `hinted` reactions,
    /// or else the run's first, if all wrong reactions start by breaking the same rule. Among those,
    /// a reaction that the run's explanation names comes first.
    pub(crate) fn cause(
        &self,
        session: &Session,
        hinted: &[(String, u32)],
        because: &str,
    ) -> Option<(Finding, Link)> {
        let is_hinted = |offence: &Offence| {
            hinted.iter().any(|(name, cursor)| *name == offence.name && *cursor == offence.cursor)
        };
        if self.offences.iter().any(is_hinted) {
            return self.first_named(session, because, is_hinted);
        }

        let rule = self.offences.first()?.breach.rule;
        let mut reactions = self.offences.chunk_by(|a, b| a.cursor == b.cursor && a.name == b.name);
        if reactions.any(|offences| offences[0].breach.rule != rule) {
            return None;
        }
        self.first_named(session, because, |_| true)
    }

    /// Like [`Self::first`], but prefers a reaction that the explanation names. An earlier breach
    /// may have done no harm.
    fn first_named(
        &self,
        session: &Session,
        because: &str,
        is_wanted: impl Fn(&Offence) -> bool,
    ) -> Option<(Finding, Link)> {
        // An explanation replays the run several times.
        if self.offences.iter().filter(|offence| is_wanted(offence)).count() < 2 {
            return self.first(session, is_wanted);
        }

        let trace = simulate(&self.scenario);
        let causes = Explanation::about(&trace, asked_property(because).as_slice()).cause;
        let steps: Vec<_> = causes.iter().map(|cause| cause.step).collect();
        // A cause has the last step of its reaction, which ends before the next reaction begins.
        let is_named = |offence: &Offence| {
            let next = self.starts.iter().find(|start| **start > offence.cursor);
            let reaction = offence.cursor..next.copied().unwrap_or(offence.cursor + 1);
            is_wanted(offence) && steps.iter().any(|step| reaction.contains(step))
        };
        self.first(session, is_named).or_else(|| self.first(session, &is_wanted))
    }

    /// Returns the first breach, and a link that opens the run at that reaction.
    pub(crate) fn earliest(&self, session: &Session) -> Option<(Finding, Link)> {
        self.first(session, |_| true)
    }

    fn first(
        &self,
        session: &Session,
        is_wanted: impl Fn(&Offence) -> bool,
    ) -> Option<(Finding, Link)> {
        let Offence { breach, name, cursor, request, reactions } =
            self.offences.iter().find(|offence| is_wanted(offence))?;
        let history = &self.processes.get(name)?.1[..*reactions];

        let plain = Draft { interventions: Vec::new(), ..self.scenario.draft() }.build().ok()?;
        let needs_restart = history.iter().any(Step::is_restart)
            && Probe::new(session, self.task, std::slice::from_ref(&plain))
                .passes_without_restart(session, name);
        let finding = Finding {
            task: self.task,
            request: request.clone(),
            scenario: plain,
            name: name.clone(),
            breach: breach.clone(),
            history: history.to_vec(),
            needs_restart,
        };
        let link = Link::new(recorded(self.scenario.clone()));
        Some((finding, Link { cursor: Some(*cursor), ..link }))
    }
}

/// Returns the first rule that a run breaks, and a link that opens the run at that reaction.
pub(crate) fn first_in_run(session: &Session, task: u8, run: &Scenario) -> Option<(Finding, Link)> {
    JudgedRun::new(session, task, run)?.earliest(session)
}

/// Returns the reaction to blame for a run's first error, and a link that opens the run there. If
/// a message has caused the error, and sending that message broke a rule, the sender is blamed.
pub(crate) fn cause_of_error(
    session: &Session,
    task: u8,
    run: &Scenario,
) -> Option<(Finding, Link)> {
    let error = error_in_run(session, task, run)?;
    let (receiver, end) = (&error.0.name, error.1.cursor?);
    let input = &error.0.history.last()?.input;

    let judged = JudgedRun::new(session, task, run)?;
    let has_sent_it = |offence: &Offence| {
        let reply = &judged.processes[&offence.name].1[offence.reactions - 1].reply;
        let effect = offence.breach.effect.and_then(|at| effects_of(reply).get(at));
        offence.cursor < end
            && input["src"] == *offence.name
            && effect.is_some_and(|it| it["dest"] == **receiver && it["body"] == input["body"])
    };
    judged.first(session, has_sent_it).or(Some(error))
}

/// Returns the reaction in which one of the learner's processes has a run's first error, and a link
/// that opens the run there.
fn error_in_run(session: &Session, task: u8, run: &Scenario) -> Option<(Finding, Link)> {
    let scenario =
        Draft { program: Some(session.program().clone()), ..run.draft() }.build().ok()?;
    let trace = simulate_prefix(&scenario, MAX_STEPS);
    let (name, end, error) = first_error(&trace)?;
    let mut watched = Watched::new(task, &trace.setup, &name)?;

    let (mut history, mut last_request) = (Vec::new(), Value::Null);
    for (cursor, (request, reply)) in exchanges(&trace) {
        let [request, reply] =
            [request, reply].map(|text| serde_json::from_str::<Value>(&text).unwrap_or_default());
        if cursor > end || request["node"] != *name {
            continue;
        }

        let (before, input) = (watched.clone(), request["input"].clone());
        watched.react(watched.recognise(&input).as_ref(), &input, &reply);
        // The first start is listed only if the process got no further.
        history.retain(|step: &Step| !step.is_first_start());
        history.push(Step { before, input, reply });
        last_request = request;
    }

    // The reply itself has no error if the core has rejected one of its effects.
    let Step { before, input, reply } = history.last_mut()?;
    *reply = slip::error_of(session, &trace.setup, &last_request, reply).unwrap_or(error);
    let breach = before.clone().react(before.recognise(input).as_ref(), input, reply).pop();
    // No rule judges a first start, but its code is that of a restart.
    let is_listed = |rule: &&str| checklist_of(task).is_some_and(|it| it.line_of(rule).is_some());
    let restoring = before.restoring_rule().filter(|_| input.get("boot").is_some());
    let rule = restoring.filter(is_listed).unwrap_or(NOTHING_ELSE);
    let finding = Finding {
        task,
        request: last_request,
        scenario: Draft { interventions: Vec::new(), ..scenario.draft() }.build().ok()?,
        name,
        breach: breach.unwrap_or_else(|| Breach::of_error(rule)),
        history,
        needs_restart: false,
    };
    Some((finding, Link { cursor: Some(end), ..Link::new(recorded(scenario)) }))
}

/// Returns the process that has the first error of a run, the cursor after it, and the error as a
/// reply.
fn first_error(trace: &Trace) -> Option<(String, u32, Value)> {
    let mut events = (0..trace.len())
        .flat_map(|step| trace.events_of(step).iter().map(move |event| (step, event)));
    let (step, process, line, why) = events.find_map(|(step, event)| match *event {
        Event::Noted { process, note: Note::Broken { line, why, .. } } => {
            Some((step, process, line, why))
        }
        _ => None,
    })?;

    // The message is the last fact of the status with which the process stops.
    let fact = events.find_map(|(_, event)| match event {
        Event::Changed { process: id, status, .. } if *id == process => status.facts.last(),
        _ => None,
    });
    let message = match fact.map(|fact| &fact.value) {
        Some(FactValue::Word(text)) => &**text,
        _ => why,
    };
    let reply = json!({ "error": message, "line": (line > 0).then_some(line) });
    Some((trace.setup.name(process).to_string(), step + 1, reply))
}

/// Returns the rule that a run with a runtime error breaks, if one of these grades has such a run.
pub(crate) fn rule_of_error(
    session: &Session,
    task: &Task,
    grades: &[Grade],
) -> Option<BrokenRule> {
    let number = task.checks.iter().find_map(|check| match check.method().ok()??.runs {
        Runs::Rules(number) => Some(number),
        _ => None,
    })?;

    let (check, grade) =
        task.checks.iter().zip(grades).find(|(_, grade)| grade.mark == Mark::Failed)?;
    if grade.because != PropertyId::Runs.code() || check.baseline {
        return None;
    }

    let run = grade.run.as_ref()?;
    let (finding, link) = cause_of_error(session, number, &run.scenario)
        .or_else(|| first_in_run(session, number, &run.scenario))?;
    finding.report(session, Some(&link))
}

/// Takes back the last reaction if a crash prevented its forced writes.
fn forget_unwritten(watched: &mut Watched, before: &Watched, log: &[Value]) {
    let process = &watched.process;
    if !process.log[..process.stable].iter().all(|it| log.contains(it)) {
        let is_unchanged = log.iter().all(|it| before.process.log.iter().any(|old| **old == *it));
        watched.monitor = if is_unchanged { before.monitor.clone() } else { None };
    }
}
