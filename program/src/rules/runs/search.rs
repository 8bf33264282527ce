//! Searches for a short run of the whole program in which a process breaks a rule.

#![expect(
    clippy::disallowed_types,
    reason = "JSON values have no order, and the table is never iterated"
)]

use std::{
    collections::{BTreeMap, HashMap},
    sync::{Arc, Mutex, MutexGuard, PoisonError},
};

use coordinator_checker::Limits;
use coordinator_engine::{
    explore::SearchSettings,
    program::wire::{Exchange, Replies, canonical},
    scenario::{Draft, Link},
};
use coordinator_explain::job::{Grader, Mark, Requirement};
use serde_json::{Value, json};

use super::JudgedRun;
use crate::{
    Session, Task,
    rules::{
        Finding, LONG_LOG, STORE_TASK, Step,
        process::Watched,
        reaction::{Breach, Input},
    },
};

/// The limits of one search for a run, which only illustrates a result that is already known.
const LIMITS: Limits = Limits { states: 60_000, bytes: 96 << 20 };
const RANDOM_RUNS: u32 = 300;
/// The most crashes of the process, and the most failures of its work, in such a run.
const MAX_FAULTS: usize = 2;
const MAX_WATCHED: usize = 20_000;

/// The search for a short run of the whole program in which a rule is broken.
pub(crate) struct RunSearch {
    /// The remaining searches, last first. Each allows more faults than the one before it.
    graders: Vec<Grader>,
    task: u8,
    target: Target,
    pub(crate) found: Option<(Finding, Link)>,
}

/// The breaches at which a search stops.
#[derive(Clone, Copy)]
enum Target {
    AnyRule,
    Rule(&'static str),
}

impl Target {
    fn includes(self, breach: &Breach) -> bool {
        match self {
            _ if breach.is_warning => false,
            Self::AnyRule => true,
            Self::Rule(rule) => breach.rule == rule,
        }
    }
}

impl RunSearch {
    /// Starts a search for a run in which the process of a finding breaks any rule.
    pub(crate) fn new(session: &Session, finding: &Finding) -> Self {
        Self::start(session, finding, Target::AnyRule)
    }

    /// Starts a search for a run in which the process of a finding breaks the same rule.
    pub(crate) fn for_rule(session: &Session, finding: &Finding) -> Self {
        Self::start(session, finding, Target::Rule(finding.breach.rule))
    }

    fn start(session: &Session, finding: &Finding, target: Target) -> Self {
        let count = |is_counted: fn(&Step) -> bool| {
            finding.history.iter().filter(|it| is_counted(it)).count().min(MAX_FAULTS)
        };
        let (restarts, failures) =
            (count(Step::is_restart), count(|it| it.input["outcome"] == "failed"));
        let least = format!("goal=violated(RUNS)&work-failures={failures}");

        // Each entry has the additional faults, the number of crashes of other processes, and
        // whether to sample runs instead of searching them all.
        let searches = [
            ("", 0, false),
            ("&losses=1", 0, false),
            ("&async&timeouts=2&duplicates=1", 0, false),
            ("", 1, false),
            ("&losses=1", 1, true),
            ("&async&timeouts=3&duplicates=1&losses=2", 0, true),
        ];

        let tripwire = Tripwire {
            inner: session.replies(),
            finding: finding.clone(),
            target,
            watched: Mutex::default(),
            recorded: Mutex::default(),
        };
        let draft =
            Draft { program: session.with_replies(Arc::new(tripwire)), ..finding.scenario.draft() };

        let allowed = Task::numbered(finding.task).map_or_default(Task::faults);
        let grader = |(more, others, is_random): &(&str, usize, bool)| {
            let crashes = restarts + others;
            let query = format!("{least}&crashes={crashes}&recoveries={crashes}{more}");
            let mut settings = SearchSettings::parse(&query).ok()?;
            // A run must not need a kind of fault that the specification rules out.
            if (*others > 0 && allowed.recoveries == 0)
                || (!more.is_empty() && !allowed.has_faults())
            {
                return None;
            }

            if finding.task == STORE_TASK {
                (settings.budget.losses, settings.budget.duplicates) = (0, 0);
            }
            settings.budget.all_votes = true;

            let query = settings.of(draft.clone().build().ok()?).with_limits(LIMITS);
            let requirement = Requirement::default();
            let requirement = if *is_random {
                requirement.random_runs(query, RANDOM_RUNS, false)
            } else {
                requirement.search(query, false)
            };
            Grader::new(vec![requirement]).ok()
        };

        // No search has enough crashes for a breach that takes more restarts in a row.
        let in_a_row = finding.history.iter().rev().take_while(|step| step.is_restart()).count();
        // Nor does a short run write a long log.
        let has_long_log =
            finding.history.iter().any(|step| step.before.process.log.len() >= LONG_LOG);
        let searches = if in_a_row > MAX_FAULTS || has_long_log { &[][..] } else { &searches };
        Self {
            graders: searches.iter().rev().filter_map(grader).collect(),
            task: finding.task,
            target,
            found: None,
        }
    }

    /// Searches about this number of states, and returns whether the search has finished.
    pub(crate) fn advance(&mut self, session: &Session, states: u32) -> bool {
        let Some(grader) = self.graders.last_mut() else { return true };
        if grader.advance(states) {
            let run = grader
                .unmet()
                .filter(|it| it.1.mark == Mark::Failed)
                .and_then(|it| it.1.run.clone());
            self.found = run.and_then(|run| {
                let judged = JudgedRun::new(session, self.task, &run.scenario)?;
                judged.first(session, |offence| self.target.includes(&offence.breach))
            });
            self.graders.pop();
        }
        self.found.is_some()
    }
}

/// A program that reports an error where one of its processes breaks a rule, so that a search can
/// look for that.
///
/// It adds the number of a [`Watched`] to the state of that process. A crash loses the number, so
/// after one, the process is followed only if it restarts as it does in the finding.
struct Tripwire {
    inner: Arc<dyn Replies>,
    finding: Finding,
    target: Target,
    watched: Mutex<(Vec<Watched>, HashMap<Watched, usize>)>,
    recorded: Mutex<Option<BTreeMap<Arc<str>, Arc<str>>>>,
}

fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

impl Tripwire {
    fn watch(&self, text: &str) -> Option<Arc<str>> {
        if !text.contains(&format!(r#","node":"{}","nodes":"#, self.finding.name)) {
            return self.inner.reply(text);
        }

        let mut request: Value = serde_json::from_str(text).ok()?;
        let (all, numbers) = &mut *lock(&self.watched);
        let (state, input) = (request["state"].take(), request["input"].clone());

        let restart = |input: &Value| self.finding.history.iter().rfind(|it| it.input == *input);
        let empty_boot = json!({ "boot": [] });
        let watched = if input == empty_boot {
            Watched::new(self.finding.task, &self.finding.scenario.setup(), &self.finding.name)
        } else if input.get("boot").is_some() {
            restart(&input).map(|it| it.before.clone())
        } else if state["is_blank"] == true && input.get("start").is_none() {
            // Only the missing `start` tells a restart with an empty log from the first boot.
            restart(&empty_boot).map(|it| {
                let mut watched = it.before.clone();
                watched.react(Some(&Input::Restart), &it.input, &it.reply);
                watched
            })
        } else {
            state["watched"].as_u64().and_then(|it| all.get(usize::try_from(it).ok()?)).cloned()
        };

        request["state"] = state["variables"].clone();
        let mut reply: Value =
            serde_json::from_str(&self.inner.reply(&canonical(&request))?).ok()?;

        let mut number = None;
        if let Some(mut watched) = watched {
            if watched
                .react(watched.recognise(&input).as_ref(), &input, &reply)
                .iter()
                .any(|breach| self.target.includes(breach))
            {
                return Some(r#"{"error":"A rule is broken."}"#.into());
            }

            if watched.monitor.is_some()
                && (all.len() < MAX_WATCHED || numbers.contains_key(&watched))
            {
                number = Some(*numbers.entry(watched.clone()).or_insert_with(|| {
                    all.push(watched);
                    all.len() - 1
                }));
            }
        }

        reply["state"] = json!({ "variables": reply["state"].take(), "watched": number, "is_blank": input == empty_boot });
        Some(canonical(&reply).into())
    }
}

impl Replies for Tripwire {
    fn reply(&self, request: &str) -> Option<Arc<str>> {
        let reply = self.watch(request)?;
        if let Some(recorded) = &mut *lock(&self.recorded) {
            recorded.insert(request.into(), reply.clone());
        }
        Some(reply)
    }

    fn misses(&self) -> u32 {
        self.inner.misses()
    }

    fn record(&self, work: &mut dyn FnMut()) -> Vec<Exchange> {
        *lock(&self.recorded) = Some(BTreeMap::new());
        work();
        lock(&self.recorded).take().into_iter().flatten().collect()
    }

    /// Declines, so that a search computes no tables, which the monitors would make large.
    fn speculate(&self, _work: &mut dyn FnMut()) -> bool {
        false
    }
}
