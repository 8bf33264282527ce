//! Explains why a protocol meets or fails a requirement.

use alloc::{
    format,
    string::{String, ToString},
};
use core::fmt::Display;

use coordinator_engine::{
    analysis::{costs::MeasuredCosts, verdict::Verdict},
    event::Event,
    explore::{
        Goal, Query, QueryLimit, QueryResult, Target,
        writes::{Need, WriteSearch},
    },
    fault::Fault,
    goal::Expression,
    scenario::{Link, Scenario},
    simulate::{recorded, simulate},
    trace::Trace,
};
use coordinator_protocols::{
    protocol::{Convention, Decision, PropertyId},
    words::counted,
};

/// Whether a protocol meets a [`Requirement`](super::Requirement).
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Mark {
    /// The requirement has no cases, or grading has not finished it.
    #[default]
    Skipped,
    /// The protocol meets the requirement in every case.
    Passed,
    /// The protocol does not meet the requirement.
    Failed,
    /// A search ended without a result.
    Inconclusive,
}

/// The result of testing one [`Requirement`](super::Requirement).
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Grade {
    /// Whether the requirement is met.
    pub mark: Mark,
    /// The cause of a failure: the violated property if there is one, or else the goal, the
    /// unnecessary write, or `cost`.
    pub because: String,
    /// An explanation of the failure, or of the run that was found or measured.
    pub why: Option<String>,
    /// The run that `why` describes.
    pub run: Option<Link>,
    /// The limit that made a search inconclusive.
    pub limit: Option<QueryLimit>,
    /// The part of `why` before its advice, if that advice concerns the settings of the search.
    pub(super) before_advice: Option<String>,
}

/// Returns whether a hint applies to a failure. The hint names one of its `causes` in `when`, and
/// may require the `role` that [crashed first](Grade::first_crash).
pub fn hint_applies(
    when: &str,
    role: Option<&str>,
    causes: &[&str],
    crashed: Option<&str>,
) -> bool {
    causes.contains(&when) && (role.is_none() || role == crashed)
}

impl Grade {
    /// Returns the role of the first process to crash in the run.
    pub fn first_crash(&self) -> Option<&'static str> {
        let scenario = &self.run.as_ref()?.scenario;
        scenario.interventions.iter().find_map(|it| match it.fault {
            Fault::Crash(id) => Some(scenario.setup().role_name(id)),
            _ => None,
        })
    }

    /// Replaces the advice to change the settings of an inconclusive search, for a user who cannot
    /// change them.
    #[must_use]
    pub fn with_advice(mut self, advice: &str) -> Self {
        if let Some(reason) = &self.before_advice {
            self.why = Some(format!("{reason} {advice}."));
        }
        self
    }

    fn new(is_met: bool, because: impl Display, scenario: &Scenario, why: &str) -> Self {
        Self {
            mark: if is_met { Mark::Passed } else { Mark::Failed },
            because: because.to_string(),
            why: Some(format!("With {}: {why}", case(scenario))),
            ..Self::default()
        }
    }

    pub(super) fn inconclusive(why: &impl Display) -> Self {
        Self { mark: Mark::Inconclusive, why: Some(why.to_string()), ..Self::default() }
    }

    /// Grades the result of a query.
    pub(super) fn of_result(query: &Query, result: &QueryResult, must_find: bool) -> Self {
        let (scenario, goal) = (&query.scenario, &query.goal);
        match result {
            QueryResult::Found(run) => {
                let because = run.property.map_or_else(|| goal.to_string(), Into::into);
                Self { run: Some(run.link()), ..Self::new(must_find, because, scenario, &run.why) }
            }
            QueryResult::None if must_find => Self::of_missed_goal(query, &bounds(query)),
            QueryResult::None => Self { mark: Mark::Passed, ..Self::default() },
            QueryResult::Limit(limit) => {
                let saying = |why| {
                    Self::new(false, goal, scenario, &format!("The search is inconclusive: {why}."))
                };
                let is_general = limit.specific_reason(query).is_none();
                Self {
                    mark: Mark::Inconclusive,
                    limit: Some(*limit),
                    before_advice: if is_general { saying(limit.reason()).why } else { None },
                    ..saying(limit.explained(query))
                }
            }
            QueryResult::Unfinished => Self::inconclusive(&"The search was stopped."),
        }
    }

    /// Grades the result of a directed scenario, whose faults are its interventions and not its
    /// budget.
    pub(super) fn of_directed(query: &Query, result: &QueryResult, must_find: bool) -> Self {
        match result {
            QueryResult::None if must_find => Self::of_missed_goal(query, "of this scenario"),
            _ => Self::of_result(query, result, must_find),
        }
    }

    /// Explains why no run within some `bounds` reaches a required goal. A runtime error is the
    /// likeliest cause, so it is reported first.
    fn of_missed_goal(query: &Query, bounds: &str) -> Self {
        let (goal, scenario) = (&query.goal, recorded(query.scenario.clone()));
        let trace = simulate(&scenario);
        let verdict = Verdict::at(&trace, trace.len());

        let (condition, is_reached) = match query.target() {
            Ok(Target::Expression(it)) => {
                (it.sentence(&trace.setup), it.first_cursor(&trace).is_some())
            }
            Ok(Target::Decided(it)) => {
                (format!("a process decides {}", it.name()), verdict.decisions.contains(&Some(it)))
            }
            Ok(Target::Blocked) => ("a process is blocked".into(), false),
            Ok(Target::Properties(ids)) => (format!("{} is violated", ids.join(" or ")), false),
            _ => (format!("the goal `{goal}` is reached"), false),
        };

        let shown = shown_run(&trace, is_reached);
        let why = format!("There is no run {bounds} in which {condition}. {shown}");
        let grade = match verdict.violated().filter(|property| property.key == PropertyId::Runs) {
            Some(runs) => Self::new(false, runs.id, &scenario, &runs.why),
            None => Self::new(false, goal, &scenario, &why),
        };
        Self { run: Some(Link::new(scenario)), ..grade }
    }

    /// Fails a goal that names a state or process which the program does not declare. Returns
    /// `None` for any other goal.
    pub(super) fn of_undeclared_name(query: &Query) -> Option<Self> {
        let (scenario, goal) = (&query.scenario, &query.goal);
        let Goal::Expression(text) = goal else { return None };
        // The parser's own message suggests a change to the goal, which the author of the program
        // cannot make.
        let (kind, name) = Expression::undeclared(text, scenario)?;
        let why =
            format!("The check needs the {kind} `{name}`, which the program does not declare.");
        Some(Self::new(false, goal, scenario, &why))
    }

    /// Grades the costs of a run, which must commit.
    pub(super) fn of_costs(
        scenario: &Scenario,
        max_messages: Option<u32>,
        max_forced_writes: Option<u32>,
    ) -> Self {
        let scenario = recorded(scenario.clone());
        let trace = simulate(&scenario);
        let verdict = Verdict::at(&trace, trace.len());

        let grade = if let Some(property) = verdict.violated() {
            Self::new(false, property.id, &scenario, &property.why)
        } else if verdict.decisions.contains(&Some(Decision::Commit)) {
            let total = MeasuredCosts::of(&trace, trace.len(), Convention::RStar).total;
            let (messages, writes) = (total.messages, total.forced_writes);
            let is_met = max_messages.is_none_or(|max| messages <= max)
                && max_forced_writes.is_none_or(|max| writes <= max);
            let why = format!("The run takes {messages} messages and {writes} forced writes.");
            Self::new(is_met, "cost", &scenario, &why)
        } else {
            Self::new(false, "commit", &scenario, "The run without faults does not commit.")
        };

        Self { run: Some(Link::new(scenario)), ..grade }
    }

    /// Fails if a forced write could be removed or made lazy, and is inconclusive if that is
    /// unknown for one.
    pub(super) fn of_writes(search: &WriteSearch) -> Self {
        let mut grade = Self { mark: Mark::Passed, ..Self::default() };
        for (write, need) in search.writes().iter().filter(|(write, _)| write.forced) {
            let (line, because) = (write.span.at.line, format!("force {}", write.record));
            let why = match need {
                Need::Lazy => "this record does not need to be forced. Use `append`".into(),
                Need::Unreached => format!("`{because}` is never executed in any run"),
                Need::Unneeded => {
                    format!("`{because}` is unnecessary; the check passes without it")
                }
                Need::Unknown if grade.mark == Mark::Passed => {
                    grade = Self::inconclusive(&format_args!(
                        "Line {line}: the checker could not determine whether `{because}` is needed. Remove that \
                         write and run the checks again to see what happens without it."
                    ));
                    continue;
                }
                Need::Unknown | Need::Needed(_) => continue,
            };
            let why = Some(format!("Line {line}: {why}."));
            return Self { mark: Mark::Failed, because, why, ..Self::default() };
        }

        grade
    }
}

/// Describes the runs that a query allows, as in `without faults or timeouts`.
fn bounds(query: &Query) -> String {
    let budget = &query.budget;
    let timeouts = |count: u8| counted(count.into(), "timeout");
    let most_timeouts = if budget.unbounded { None } else { budget.timeouts };
    match (budget.has_faults(), most_timeouts) {
        (false, None) => "without faults".into(),
        (false, Some(0)) => "without faults or timeouts".into(),
        (false, Some(count)) => format!("without faults and with at most {}", timeouts(count)),
        (true, None) => format!("with {budget}"),
        (true, Some(0)) => format!("with {budget} and no timeouts"),
        (true, Some(count)) => format!("with {budget} and at most {}", timeouts(count)),
    }
}

/// Describes the run that is shown for a missed goal. The simulator ignores the bounds of the
/// query, so this run may reach the goal.
fn shown_run(trace: &Trace, is_reached: bool) -> String {
    let timeout = (0..trace.len()).find_map(|step| {
        trace.events_of(step).iter().find_map(|event| match event {
            Event::TimedOut { process, .. } => Some((trace.setup.display_name(*process), step + 1)),
            _ => None,
        })
    });

    match timeout {
        Some((name, step)) if is_reached => {
            format!("The run shown gets there, but {name} times out in step {step}.")
        }
        None if is_reached => "The run shown gets there, but the check does not allow it.".into(),
        _ if trace.scenario.interventions.is_empty() => "The run shown has no faults.".into(),
        _ => "The run shown follows the scenario.".into(),
    }
}

/// Names the size of a run, and its protocol if that is built in.
fn case(scenario: &Scenario) -> String {
    let noun = scenario.info().family.info().participant;
    let protocol = if scenario.is_built_in() {
        format!("the built-in {} and ", scenario.info().name.to_lowercase())
    } else {
        String::new()
    };
    format!("{protocol}{}", counted(scenario.votes.len(), noun))
}
