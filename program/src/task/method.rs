//! Reads how a check is carried out from its `query`, and states the bounds of a task.

use coordinator_engine::{
    explore::{Budget, SearchSettings, Timing},
    fault::BUDGET_KINDS,
};

use super::{Task, TaskCheck};
use crate::{Error, job::sentence, rules::MAX_SIZE, words::listed};

/// The maximum number of random runs in one check.
const MAX_RUNS: u32 = 1_000_000;

/// The runs that a check tries.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Runs {
    /// Every schedule within the fault budget.
    All,
    /// This number of seeded random schedules within the fault budget.
    Random(u32),
    /// The run with these interventions, in the syntax of `--with`.
    Directed(Vec<String>),
    /// The runs with at most one fault, whose messages must stop.
    Silence,
    /// Every sequence of inputs of each process, under the rules of the course's task with this
    /// number.
    Rules(u8),
}

/// A parsed [`TaskCheck::query`].
pub(crate) struct Method {
    pub(crate) runs: Runs,
    pub(crate) settings: SearchSettings,
    /// Whether the search of a correct solution is known to need reductions.
    pub(crate) is_large: bool,
}

impl TaskCheck {
    /// Returns `None` for a check of costs.
    pub(crate) fn method(&self) -> Result<Option<Method>, Error> {
        let Some(query) = &self.query else { return Ok(None) };
        let invalid = |why: &str| Error(format!("The check `{}` {why}.", self.name));

        let (mut runs, mut others) = (Runs::All, Vec::new());
        let mut is_large = false;
        for word in query.split('&') {
            match word.split_once('=') {
                None if query == "silence" => runs = Runs::Silence,
                None if word == "large" => is_large = true,
                Some(("rules", number)) if word == query => {
                    let task = number.parse().ok().and_then(|it| Task::numbered(it).ok());
                    let fits = self.participants.iter().all(|it| *it <= MAX_SIZE);
                    let why = format!(
                        "needs a task's number for `rules`, and at most {MAX_SIZE} participants"
                    );
                    runs = match task {
                        Some(task) if fits => Runs::Rules(task.number),
                        _ => return Err(invalid(&why)),
                    };
                }
                Some(("random" | "with", _)) if runs != Runs::All => {
                    return Err(invalid("may have only one `random` or `with`"));
                }
                Some(("random", count)) => {
                    let count = count.parse().ok().filter(|it| (1..=MAX_RUNS).contains(it));
                    let why = format!("needs a number from 1 to {MAX_RUNS} for `random`");
                    runs = Runs::Random(count.ok_or_else(|| invalid(&why))?);
                }
                Some(("with", lines)) => {
                    runs = Runs::Directed(lines.split(';').map(|it| it.trim().into()).collect());
                }
                _ => others.push(word),
            }
        }

        let mut settings = SearchSettings::parse(&others.join("&")).map_err(sentence)?;
        settings.budget.all_votes = true;
        Ok(Some(Method { runs, settings, is_large }))
    }

    /// Returns the requirement as shown to the learner, with a label if the check is not
    /// exhaustive.
    pub fn labelled(&self) -> String {
        match self.method().ok().flatten().map(|it| it.runs) {
            Some(Runs::Random(runs)) => {
                let runs = u64::from(runs) * self.participants.len() as u64;
                format!("{} ({})", self.say, counted(runs, "random run"))
            }
            Some(Runs::Directed(_)) => format!("{} (directed scenario)", self.say),
            Some(Runs::Silence) => format!("{} (one run for each fault)", self.say),
            Some(Runs::All | Runs::Rules(_)) | None => self.say.clone(),
        }
    }
}

/// The largest bounds of several checks.
#[derive(Default)]
struct Widest {
    size: u8,
    budgets: Vec<Budget>,
    is_asynchronous: bool,
}

impl Widest {
    fn add(&mut self, check: &TaskCheck, settings: &SearchSettings) {
        self.size = check.participants.iter().copied().fold(self.size, u8::max);
        self.budgets.push(settings.budget);
        self.is_asynchronous |= settings.timing == Timing::Asynchronous;
    }

    /// Returns a phrase such as `up to 3 participants, 1 crash or early timeouts`.
    fn phrase(&self, noun: &str) -> String {
        let mut parts = vec![counted(self.size.into(), noun)];
        for info in BUDGET_KINDS.iter().filter(|it| !["recoveries", "heals"].contains(&it.id)) {
            match self.budgets.iter().map(|it| it.count(info.kind)).max() {
                Some(1) => parts.push(format!("1 {}", info.one)),
                Some(count @ 2..) => parts.push(format!("{count} {}", info.many)),
                _ => {}
            }
        }
        parts.extend(self.is_asynchronous.then(|| "early timeouts".into()));

        match parts.as_slice() {
            [size] => format!("up to {size} and no faults"),
            [] => String::new(),
            _ => format!("up to {}", listed(&parts, "or")),
        }
    }
}

impl Task {
    /// Returns the first check of rules, and the number of the course's task that has those rules.
    pub(crate) fn rules_check(&self) -> Option<(u8, &TaskCheck)> {
        self.checks.iter().find_map(|check| match check.method().ok()??.runs {
            Runs::Rules(number) => Some((number, check)),
            _ => None,
        })
    }

    /// Returns a budget that has each kind of message fault, and restarts, if some check does.
    pub(crate) fn faults(&self) -> Budget {
        let methods = self.checks.iter().filter_map(|it| it.method().ok().flatten());
        let budgets = methods.filter(|it| it.runs == Runs::All).map(|it| it.settings.budget);
        budgets.fold(Budget::default(), |mut all, it| {
            all.losses = all.losses.max(it.losses);
            all.duplicates = all.duplicates.max(it.duplicates);
            all.recoveries = all.recoveries.max(it.recoveries);
            all
        })
    }

    /// Returns whether a search or the random runs of some check may crash a process.
    pub fn has_crashes(&self) -> bool {
        let mut methods = self.checks.iter().filter_map(|check| check.method().ok().flatten());
        methods.any(|method| {
            matches!(method.runs, Runs::All | Runs::Random(_)) && method.settings.budget.crashes > 0
        })
    }

    /// Returns the word for the processes whose number a check sets.
    pub(crate) fn participant_noun(&self) -> &'static str {
        match self.judge.as_deref() {
            Some("saga") => "service",
            Some("store") => "shard",
            _ => "participant",
        }
    }

    /// Returns one sentence that states the bounds of a pass.
    pub fn bounds(&self) -> String {
        let (mut searched, mut sampled) = (Widest::default(), Widest::default());
        let (mut random, mut directed, mut proofs) = (0, 0, 0);

        for check in self.checks.iter().filter(|it| !it.baseline && !it.finds) {
            let Ok(Some(Method { runs, settings, .. })) = check.method() else { continue };
            let sizes = check.participants.len() as u64;
            match runs {
                Runs::All if settings.budget.unbounded => proofs += 1,
                Runs::All => searched.add(check, &settings),
                Runs::Random(runs) => {
                    random += u64::from(runs) * sizes;
                    sampled.add(check, &settings);
                }
                Runs::Directed(_) => directed += 1,
                Runs::Silence | Runs::Rules(_) => {}
            }
        }

        let noun = self.participant_noun();
        let mut parts = Vec::new();
        if searched.size > 0 {
            parts.push(format!(
                "every schedule of the listed cases, with {}",
                searched.phrase(noun)
            ));
        }
        if proofs > 0 {
            parts.push(format!("{} for any number of faults", counted(proofs, "safety proof")));
        }
        if random > 0 {
            parts.push(format!("{} with {}", counted(random, "random run"), sampled.phrase(noun)));
        }
        parts.extend((directed > 0).then(|| counted(directed, "directed scenario")));

        if parts.is_empty() {
            return "Checked: only the listed runs.".into();
        }
        format!("Checked: {}.", parts.join("; "))
    }
}

/// Returns a number with its noun, such as `2,000 random runs`.
fn counted(count: u64, noun: &str) -> String {
    let mut digits = count.to_string();
    for at in (1..digits.len()).rev().skip(2).step_by(3) {
        digits.insert(at, ',');
    }
    format!("{digits} {noun}{}", if count == 1 { "" } else { "s" })
}
