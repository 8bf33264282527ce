//! Search options: the fault budget, the goal and resource limits.

use std::fmt::{self, Formatter};

use coordinator_checker::Limits;
use coordinator_engine::{
    explore::{Budget, Goal, Grain, Method, Query, SearchSettings, Timing},
    fault::{BUDGET_KINDS, BudgetInfo},
};
use coordinator_explain::job::JobBuilder;
use serde::{
    Deserialize, Deserializer,
    de::{DeserializeOwned, Error, IntoDeserializer, MapAccess, Visitor},
};
use tsify::Tsify;
use wasm_bindgen::prelude::*;

use crate::{
    participants::{Participants, Votes},
    scenario, text,
};

/// The default memory limit, in MiB.
const MEMORY: u32 = 1024;
/// The maximum memory limit, in MiB. Only 4096 are addressable, and growing a buffer copies it.
const MOST_MEMORY: u32 = 2048;

/// The settings of a check. A kind of fault, `timing`, `unbounded` or a goal other than `violated` selects a single
/// search, in which the omitted faults are 0. Otherwise the full check runs.
#[derive(Default, Tsify)]
#[tsify(rename = "Limits")]
#[serde(default)]
pub(crate) struct Asked {
    #[serde(skip)]
    budget: Budget,
    /// The kinds of fault whose counts were given.
    #[serde(skip)]
    counted: Vec<&'static BudgetInfo>,
    /// Whether to check safety with any number of crashes, recoveries, losses, duplicates, partitions and timeouts, under
    /// asynchronous timing. Any other kind of fault is unlimited if its count is 1.
    unbounded: bool,
    /// Set to `false` to search every state within the fault budget, without reductions, proofs or smaller cases.
    #[tsify(type = "boolean")]
    reduction: Option<bool>,
    /// The maximum number of timeouts; unlimited by default.
    timeouts: Option<Count>,
    /// Whether to include runs in which every process crashes at some point.
    total_failure: bool,
    /// Whether `cuts` may be one-way, separate any two groups, and overlap.
    partial_cuts: bool,
    /// The transactions of a store. With the name of a protocol, they run on one shard by default, or on three at
    /// `kv-shard-snapshot`.
    #[tsify(type = "string")]
    script: Option<String>,
    /// The number of participants. Defaults to the number in the scenario, or to 3 if only a protocol name is given.
    participants: Option<Count>,
    /// One vote for each participant, or `"all"` for every combination, which is the default of the full check
    /// and for a protocol name.
    #[tsify(type = "\"all\" | Vote[]")]
    votes: Option<Votes>,
    /// The timing model. With `"sync"`, a timer fires only if the awaited message is missing. Otherwise an armed timer
    /// may fire at any time.
    ///
    /// A violation that needs an early timeout is a warning, unless `"sync"` is given.
    #[tsify(type = "Timing")]
    timing: Option<TimingName>,
    /// The crash granularity: between any two effects (`"effect"`), or only between inputs.
    #[tsify(type = "Grain")]
    grain: GrainName,
    /// The condition to search for; by default, a property violation.
    goal: Goal,
    /// The memory limit in MiB: 1024 by default, at most 2048.
    memory: Option<Count>,
    /// The limit on the states of each search. By default, only memory limits a single search.
    states: Option<Count>,
    /// The number of times that a program's step or vote is refused before it succeeds. By default, a refusal is
    /// permanent.
    refusals: Option<Count>,
}

/// The names of the fields that come from no table of the core.
const OTHER_FIELDS: [&str; 14] = [
    "unbounded",
    "reduction",
    "timeouts",
    "total_failure",
    "partial_cuts",
    "script",
    "participants",
    "votes",
    "timing",
    "grain",
    "goal",
    "memory",
    "states",
    "refusals",
];

/// The names of all fields.
pub(crate) const FIELDS: [&str; BUDGET_KINDS.len() + OTHER_FIELDS.len()] = {
    let mut fields = [""; BUDGET_KINDS.len() + OTHER_FIELDS.len()];
    let mut place = 0;
    while place < fields.len() {
        fields[place] = if place < BUDGET_KINDS.len() {
            BUDGET_KINDS[place].key
        } else {
            OTHER_FIELDS[place - BUDGET_KINDS.len()]
        };
        place += 1;
    }
    fields
};

impl<'de> Deserialize<'de> for Asked {
    fn deserialize<D: Deserializer<'de>>(source: D) -> Result<Self, D::Error> {
        source.deserialize_map(AskedFields)
    }
}

struct AskedFields;

impl<'de> Visitor<'de> for AskedFields {
    type Value = Asked;

    fn expecting(&self, f: &mut Formatter<'_>) -> fmt::Result {
        f.write_str("an object")
    }

    fn visit_map<A: MapAccess<'de>>(self, mut fields: A) -> Result<Asked, A::Error> {
        let mut asked = Asked::default();
        while let Some(name) = fields.next_key::<String>()? {
            let budgeted = BUDGET_KINDS.iter().find(|info| info.key == name);
            asked.counted.extend(budgeted);
            match (budgeted.and_then(|it| asked.budget.count_mut(it.kind)), name.as_str()) {
                (Some(count), name) => *count = few(name, fields.next_value()?)?,
                (None, "unbounded") => asked.unbounded = fields.next_value()?,
                (None, "reduction") => asked.reduction = Some(fields.next_value()?),
                (None, "timeouts") => asked.timeouts = fields.next_value()?,
                (None, "total_failure") => asked.total_failure = fields.next_value()?,
                (None, "partial_cuts") => asked.partial_cuts = fields.next_value()?,
                (None, "script") => asked.script = fields.next_value()?,
                (None, "participants") => asked.participants = fields.next_value()?,
                (None, "votes") => asked.votes = fields.next_value()?,
                (None, "timing") => asked.timing = Some(in_any_case(fields.next_value()?)?),
                (None, "grain") => asked.grain = in_any_case(fields.next_value()?)?,
                (None, "goal") => asked.goal = fields.next_value()?,
                (None, "memory") => asked.memory = fields.next_value()?,
                (None, "states") => asked.states = fields.next_value()?,
                (None, "refusals") => asked.refusals = fields.next_value()?,
                (None, unknown) => return Err(Error::unknown_field(unknown, &FIELDS)),
            }
        }
        asked.budget.timeouts = asked.timeouts.map(|it| few("timeouts", it)).transpose()?;
        asked.budget.total_failure = asked.total_failure;
        asked.budget.partial_cuts = asked.partial_cuts;
        asked.budget.unbounded = asked.unbounded;
        asked.conflict().map_or(Ok(asked), |why| Err(Error::custom(why)))
    }
}

impl Asked {
    /// Returns whether no field selects a single search.
    fn is_full_check(&self) -> bool {
        let settings = SearchSettings {
            budget: self.budget,
            goal: self.goal.clone(),
            // A count that is too large is reported when the job is built.
            refusals: self.refusals.map(|Count(count)| u8::try_from(count).unwrap_or(u8::MAX)),
            ..SearchSettings::default()
        };
        !settings.selects_single_search(!self.counted.is_empty() || self.timing.is_some())
    }

    /// Explains the first setting that `unbounded` would override, if there is one.
    fn conflict(&self) -> Option<String> {
        if !self.unbounded {
            return None;
        }
        let settings = [
            (self.reduction == Some(false), "needs reductions", "reduction: false"),
            (self.timeouts.is_some(), "allows any number of timeouts", "timeouts"),
            (
                matches!(self.timing, Some(TimingName::Sync)),
                "uses asynchronous timing",
                "timing: 'sync'",
            ),
            (
                matches!(self.grain, GrainName::Step),
                "allows a crash between any two effects",
                "grain: 'step'",
            ),
        ];
        if let Some((_, why, field)) = settings.iter().find(|it| it.0) {
            return Some(format!("`unbounded` {why}: remove `{field}` or `unbounded`"));
        }
        let unlimited = Budget { unbounded: true, ..Budget::NONE }.with_counts();
        self.counted.iter().find_map(|BudgetInfo { kind, key, many, .. }| {
            if unlimited.count(*kind) > 0 {
                Some(format!("`unbounded` allows any number of {many}: remove `{key}` or `unbounded`"))
            } else {
                (self.budget.count(*kind) > 1).then(|| {
                    format!("`unbounded` cannot limit the number of {many}: use `{key}: 1` to allow any number")
                })
            }
        })
    }
}

/// Reads a variant of an enum whose names are in lower case.
fn in_any_case<T: DeserializeOwned, E: Error>(mut word: String) -> Result<T, E> {
    word.make_ascii_lowercase();
    T::deserialize(word.into_deserializer())
}

fn few<E: Error>(name: &str, Count(count): Count) -> Result<u8, E> {
    let greatest = u8::MAX;
    let few = u8::try_from(count);
    few.map_err(|_| E::custom(format!("there can be at most {greatest} {name} in a search")))
}

/// A whole number from 0 to 4294967295.
#[derive(Clone, Copy, Default, Deserialize, Tsify)]
#[serde(try_from = "f64")]
pub(crate) struct Count(pub(crate) u32);

/// The timing model.
#[derive(Deserialize, Tsify)]
#[tsify(rename = "Timing")]
#[serde(rename_all = "kebab-case")]
enum TimingName {
    Sync,
    Async,
}

/// The crash granularity.
#[derive(Default, Deserialize, Tsify)]
#[tsify(rename = "Grain")]
#[serde(rename_all = "kebab-case")]
enum GrainName {
    #[default]
    Effect,
    Step,
}

impl TryFrom<f64> for Count {
    type Error = String;

    fn try_from(found: f64) -> Result<Self, String> {
        let whole = whole(found).map(Self);
        whole.ok_or_else(|| format!("{found} is not a whole number from 0 to {}", u32::MAX))
    }
}

/// Converts a JavaScript number to `u32`, if it is an integer in range.
pub(crate) fn whole(number: f64) -> Option<u32> {
    let fits = number.fract() == 0.0 && (0.0..=f64::from(u32::MAX)).contains(&number);
    #[expect(
        clippy::cast_possible_truncation,
        clippy::cast_sign_loss,
        reason = "it was just seen to fit"
    )]
    fits.then_some(number as u32)
}

/// Builds the check of a run from the caller's options.
pub(crate) fn job(
    given: &JsValue,
    is_protocol: bool,
    limits: &JsValue,
) -> Result<JobBuilder, JsError> {
    let link = scenario::read(given)?;
    let asked = read(limits).map_err(|why| JsError::new(&why))?;
    let memory = asked.memory.map_or(MEMORY, |memory| memory.0);
    if memory > MOST_MEMORY {
        let why = format!("`memory` is {memory}, but the limit in WebAssembly is {MOST_MEMORY}");
        return Err(JsError::new(&why));
    }
    let is_full_check = asked.is_full_check();
    let all_votes = asked
        .votes
        .as_ref()
        .map_or(is_protocol || is_full_check, |votes| matches!(votes, Votes::All));
    let has_size = asked.participants.is_some();
    let judges_script = asked.script.is_some();
    let options =
        Participants { script: asked.script, count: asked.participants, votes: asked.votes };
    let scenario = options
        .with_script(link, scenario::names_protocol(given))
        .and_then(|link| options.for_search(&link.scenario))
        .map_err(|why| JsError::new(&why))?;
    let method = if asked.reduction == Some(false) { Method::Exact } else { Method::Automatic };
    let query = Query { method, judges_script, ..Query::new(scenario) }
        .with_budget(Budget { all_votes, ..asked.budget })
        .with_timing(match asked.timing {
            None | Some(TimingName::Sync) => Timing::Synchronous,
            Some(TimingName::Async) => Timing::Asynchronous,
        })
        .with_grain(match asked.grain {
            GrainName::Effect => Grain::Effect,
            GrainName::Step => Grain::Step,
        })
        .with_goal(asked.goal)
        .with_limits(Limits {
            states: asked.states.map_or(u32::MAX, |states| states.0),
            bytes: u64::from(memory) << 20,
        });
    if is_full_check {
        let job = JobBuilder::full(query);
        return Ok(if has_size { job.given_size() } else { job });
    }

    let timing = query.timing;
    let mut job = JobBuilder::from(query);
    if let Some(Count(refusals)) = asked.refusals {
        job = job.set("refusals", refusals)?;
    }
    Ok(if asked.timing.is_some() { job.timing(timing) } else { job })
}

fn read(limits: &JsValue) -> Result<Asked, String> {
    let settings =
        settings(limits).ok_or("the search limits must be an object, such as { crashes: 1 }")?;
    settings.map_err(|why| format!("invalid search limits: {why}"))
}

/// Reads an optional object of settings. Returns `None` if the value is of another type.
pub(crate) fn settings<T: Default + DeserializeOwned>(
    value: &JsValue,
) -> Option<Result<T, String>> {
    if value.is_undefined() || value.is_null() {
        return Some(Ok(T::default()));
    }
    let object = text(value).filter(|text| text.starts_with('{'))?;
    Some(serde_json::from_str(&object).map_err(|error| {
        // The caller never saw this JSON text, so its line and column would not help.
        let why = error.to_string();
        why.rsplit_once(" at line ").map_or(&*why, |(why, _)| why).to_owned()
    }))
}
