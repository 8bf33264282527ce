//! Chooses the line of the learner's own code that a broken rule points to. `program/GRADING.md`
//! describes the method.
//!
//! The line of a wrong effect is often in a helper that did as it was told, and an omission has no
//! line at all. The choice therefore compares the wrong reaction with other reactions of the same
//! process, which the rules also judge.

mod near_miss;
mod outline;
mod path;

use std::{
    cmp::Reverse,
    collections::{BTreeMap, BTreeSet},
};

use coordinator_engine::program::{ProgramSource, wire::canonical};
use serde_json::Value;

use super::{
    Finding, Probe, Step,
    probe::Sample,
    process::effects_of,
    slip::{OF_STATE, UNKNOWN_NAME},
};
use crate::{Language, Session, Task};
use near_miss::NearMiss;
use outline::{Function, Line, literals};
pub(super) use path::line_of;
use path::{Behaviour, Fault, Path};

/// The maximum number of reactions for which the program is asked which functions they call.
const MAX_TRACED: usize = 1_500;

/// The place in a program that a finding points to.
pub(super) struct Mark<'a> {
    pub(super) function: Option<&'a str>,
    pub(super) line: Option<u32>,
    /// The line that would have had the missing effect, if it is known not to have run. `line` is
    /// then that of its condition.
    pub(super) skipped: Option<u32>,
    /// The learner's other functions that the handler has called in that reaction.
    pub(super) others: Vec<&'a str>,
    /// The string in `line` that is probably misspelt, if that is why the line is marked.
    pub(super) near_miss: Option<NearMiss<'a>>,
}

impl<'a> Mark<'a> {
    const fn at(function: Option<&'a str>, line: Option<u32>) -> Self {
        Self { function, line, skipped: None, others: Vec::new(), near_miss: None }
    }
}

/// The functions of a program.
#[derive(Default)]
pub(super) struct Code<'a> {
    functions: Vec<Function<'a>>,
    /// The indices of the functions that the starter does not supply in finished form.
    own: BTreeSet<usize>,
    /// Whether the program lists its calls on request. Only the kits for Python and JavaScript do,
    /// and another program might reject the request.
    has_kit: bool,
}

impl<'a> Code<'a> {
    pub(super) fn new(source: Option<&'a ProgramSource>, task: u8) -> Self {
        let (text, language) = match source.map(|source| (&source.text, &*source.language)) {
            Some((text, "python")) => (text, Language::Python),
            Some((text, "javascript")) => (text, Language::JavaScript),
            Some((text, "rust")) => (text, Language::Rust),
            _ => return Self::default(),
        };
        let fingerprints = |source| -> BTreeSet<_> {
            let functions = outline::functions(source, language);
            functions.iter().map(|function| function.fingerprint(language)).collect()
        };
        // The model answer only tells the starter's finished functions from those that are left to
        // the learner.
        let supplied = Task::numbered(task).map_or_else(
            |_| BTreeSet::new(),
            |task| &fingerprints(task.starter(language)) & &fingerprints(task.answer(language)),
        );

        let functions = outline::functions(text, language);
        let is_own = |at: &usize| !supplied.contains(&functions[*at].fingerprint(language));
        let own = (0..functions.len()).filter(is_own).collect();
        let imports = ["from coordinator import", "import coordinator", "coordinator.mjs"];
        let has_kit = language != Language::Rust && imports.iter().any(|it| text.contains(it));
        Self { functions, own, has_kit }
    }

    /// Returns the name of the function that contains the line of a reply or an effect.
    pub(super) fn function_of(&self, value: &Value) -> Option<&'a str> {
        let line = line_of(value)?;
        self.functions.iter().find(|function| function.contains(line)).map(|function| function.name)
    }

    /// Marks a finding. `cause` is the index of an earlier restart or timeout that has left the
    /// variables wrong, if one has.
    pub(super) fn mark(
        &self,
        session: &Session,
        finding: &Finding,
        cause: Option<usize>,
    ) -> Option<Mark<'a>> {
        let last = finding.history.len().checked_sub(1)?;
        let reply = &finding.history[last].reply;
        let effect = finding.breach.effect.and_then(|at| effects_of(reply).get(at));
        let wrong = effect.or_else(|| reply.get("error").map(|_| reply)).and_then(line_of);

        // An error knows its own line, and a warning is no reason to suspect a slip.
        let is_silent = reply.get("error").is_none() && !finding.breach.is_warning;
        if is_silent && let Some(mark) = self.near_miss(session, finding) {
            return Some(mark);
        }

        let mut mark = None;
        if !self.functions.is_empty() {
            session.replies().speculate_aside(&mut || {
                let mut inquiry = Inquiry { code: self, session, finding, calls: BTreeMap::new() };
                mark = inquiry.mark(cause, wrong);
            });
        }
        mark.or_else(|| {
            let step = cause.unwrap_or(last);
            let place = match effect {
                Some(effect) if step == last => effect,
                _ => &finding.history[step].reply,
            };
            Some(Mark::at(self.function_of(place), line_of(place)))
        })
    }
}

/// The search for the mark of one finding.
struct Inquiry<'a, 'b> {
    code: &'b Code<'a>,
    session: &'b Session,
    finding: &'b Finding,
    /// The functions that the program has listed for each request.
    calls: BTreeMap<String, Vec<String>>,
}

/// Returns the parts of a request on which its reply depends.
fn stimulus(step: &Step) -> String {
    let variables = if step.is_restart() { "null" } else { step.before.process.variables.text() };
    format!("{variables} {}", step.input)
}

impl<'a, 'b> Inquiry<'a, 'b> {
    fn mark(&mut self, cause: Option<usize>, wrong: Option<u32>) -> Option<Mark<'a>> {
        let (code, history) = (self.code, &self.finding.history);
        let step = cause.map_or_else(|| history.last(), |at| history.get(at))?;
        let path = self.path(step);
        let own: Vec<_> = path.ran.iter().copied().filter(|at| code.own.contains(at)).collect();
        let outermost = *own.first()?;
        if cause.is_some() {
            return Some(self.mark_in(&path, outermost, Fault::Update));
        }

        if let Some((function, line)) = self.slip(&path, &step.reply) {
            return Some(Mark {
                line: Some(line),
                ..self.mark_in(&path, function, Fault::At(line))
            });
        }

        let has_failed = step.reply.get("error").is_some();
        let fault = wrong.map_or(Fault::Omission, Fault::At);
        let culprit = path.culprit(fault);
        // Careless indentation hides a line from the outline, but the error still names it.
        if has_failed && wrong.is_some() && culprit.is_none() {
            return None;
        }
        let failed = culprit.filter(|culprit| has_failed && own.contains(culprit));
        let function = failed.or_else(|| {
            let samples = Probe::survey(self.session, self.finding);
            let function = self.most_suspicious(&path, &own, culprit, &samples)?;
            // A function without a condition has not chosen its effect, so start from the handler.
            let branches = code.functions[function].body().iter().any(Line::branches);
            let caller = if branches { function } else { path.ran[0] };
            Some(self.shared_helper(&path, caller, culprit, &samples).unwrap_or(function))
        })?;
        Some(self.mark_in(&path, function, fault))
    }

    /// Returns the function and the line of a slip that a rejected reply cannot locate: a name that
    /// the program declares nowhere, or else the assignment of a wrong state.
    fn slip(&self, path: &Path<'_>, error: &Value) -> Option<(usize, u32)> {
        let (name, is_state) = (error[UNKNOWN_NAME].as_str(), error[OF_STATE] == true);
        let body = |at: &usize| {
            let at = *at;
            self.code.functions[at].body().iter().map(move |line| (at, line))
        };
        let rank = |(function, line): (usize, &Line<'_>)| {
            let strings = literals(line.code);
            let has_name =
                strings.iter().any(|it| name.is_some_and(|n| n.eq_ignore_ascii_case(it)));
            let (is_reported, assigns) =
                (line_of(error) == Some(line.number), line.assigns_state());
            let rank = Reverse((has_name, is_reported, assigns, strings.is_empty()));
            (has_name || (is_state && (is_reported || assigns))).then_some((
                rank,
                function,
                line.number,
            ))
        };
        let (_, function, line) = path.ran.iter().flat_map(body).filter_map(rank).min()?;
        Some((function, line))
    }

    fn mark_in(&self, path: &Path<'_>, function: usize, fault: Fault) -> Mark<'a> {
        let name = |function: usize| self.code.functions[function].name;
        let own = path.ran.iter().filter(|other| self.code.own.contains(other));
        let others = own.filter(|other| **other != function && **other != path.ran[0]);
        let line = path.line_in(function, fault);
        let condition = match (fault, line) {
            (Fault::Omission, Some(line)) => path.condition_that_skipped(function, line),
            _ => None,
        };
        Mark {
            function: Some(name(function)),
            line: condition.or(line),
            skipped: condition.and(line),
            others: others.map(|other| name(*other)).collect(),
            near_miss: None,
        }
    }

    /// Returns a helper that a function calls in several places, and whose forbidden effect occurs
    /// for every kind of input that reaches it. One test that is missing in the helper is likelier
    /// than one at each call.
    fn shared_helper(
        &mut self,
        path: &Path<'_>,
        caller: usize,
        culprit: Option<usize>,
        samples: &[Sample],
    ) -> Option<usize> {
        if !self.finding.breach.forbids_effect {
            return None;
        }

        let (code, culprit) = (self.code, culprit?);
        let helper = path.beneath(caller).into_iter().skip(1).find(|helper| {
            let body = code.functions[caller].body().iter();
            code.own.contains(helper)
                && path.beneath(*helper).contains(&culprit)
                && body.filter(|line| line.calls(code.functions[*helper].name)).count() > 1
        })?;

        let behaviour = path.behaviour(helper);
        let mut is_wrong_for: BTreeMap<String, bool> = BTreeMap::new();
        for sample in samples.iter().take(MAX_TRACED) {
            let other = self.path(&sample.step);
            if other.ran.contains(&helper) && other.behaviour(helper) == behaviour {
                *is_wrong_for.entry(other.input_words().join(" ")).or_default() |= sample.is_wrong;
            }
        }
        (is_wrong_for.len() > 1 && is_wrong_for.values().all(|it| *it)).then_some(helper)
    }

    /// Returns the function whose behaviour in a reaction is the most typical of wrong reactions,
    /// by the Ochiai coefficient. Of equals, it prefers one that leads to the wrong effect in
    /// `culprit`, and then the innermost. A function without a condition or a loop has not chosen
    /// to have a forbidden effect, so its callers go first.
    fn most_suspicious(
        &mut self,
        path: &Path<'_>,
        own: &[usize],
        culprit: Option<usize>,
        samples: &[Sample],
    ) -> Option<usize> {
        if let [only] = own {
            return Some(*only);
        }

        let mut verdicts: BTreeMap<String, (&Step, bool)> = BTreeMap::new();
        for sample in samples {
            let key = stimulus(&sample.step);
            if verdicts.len() < MAX_TRACED || verdicts.contains_key(&key) {
                verdicts.entry(key).or_insert((&sample.step, false)).1 |= sample.is_wrong;
            }
        }

        // The numbers of wrong reactions and of all reactions start with the reported one, which a
        // survey may lack.
        let mut counts: BTreeMap<Behaviour, (u32, u32)> =
            own.iter().map(|function| (path.behaviour(*function), (1, 1))).collect();
        for (step, is_wrong) in verdicts.into_values() {
            let other = self.path(step);
            for function in own.iter().filter(|function| other.ran.contains(function)) {
                if let Some((wrong, all)) = counts.get_mut(&other.behaviour(*function)) {
                    *wrong += u32::from(is_wrong);
                    *all += 1;
                }
            }
        }

        own.iter().copied().max_by_key(|function| {
            let (wrong, all) = counts[&path.behaviour(*function)];
            let coefficient = u64::from(wrong).pow(2) * 1_000_000 / u64::from(all);
            let leads_to_culprit =
                culprit.is_some_and(|culprit| path.beneath(*function).contains(&culprit));
            let has_chosen = self.finding.breach.forbids_effect
                && self.code.functions[*function].body().iter().any(Line::branches);
            (coefficient, leads_to_culprit, has_chosen)
        })
    }

    fn path<'c>(&mut self, step: &'c Step) -> Path<'c>
    where
        'b: 'c,
    {
        let (session, request) = (self.session, &self.finding.request);
        let ask = || {
            let mut request = request.clone();
            let variables = (!step.is_restart()).then(|| step.before.process.variables.value());
            request["state"] = variables.unwrap_or_default();
            request["input"] = step.input.clone();
            request["calls"] = true.into();
            let mut reply: Value =
                serde_json::from_str(&session.reply(&canonical(&request))?).ok()?;
            serde_json::from_value(reply["calls"].take()).ok()
        };

        let calls = self.calls.entry(stimulus(step));
        let calls =
            calls.or_insert_with(|| self.code.has_kit.then(ask).flatten().unwrap_or_default());
        Path::new(&self.code.functions, request["role"].as_str().unwrap_or_default(), step, calls)
    }
}
