//! The reasons to doubt the pass of a search.

use alloc::{format, string::String, vec::Vec};

use serde::{Deserialize, Serialize};

use super::Job;
use crate::{
    analysis::verdict::BlindSpots,
    explore::{QueryResult, Target, Timing},
    protocol::Role,
    report::{NoteReport, given_run},
    scenario::Link,
    story::agree,
};

/// A way in which a protocol or a store's script may go wrong although its search has passed.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "typescript", derive(tsify::Tsify), tsify(missing_as_null))]
pub struct ScriptCaveat {
    /// The subject of the caveat.
    #[serde(default)]
    pub kind: SearchCaveatKind,
    /// Whether the caveat is neither shown nor ruled out.
    pub undecided: bool,
    /// The caveat in words.
    pub sentence: String,
    /// A sentence explaining the run, if a search has found one, or the slip in a goal.
    pub why: Option<String>,
    /// A link to the run, unless there is none or the link would be too long.
    pub link: Option<String>,
}

/// The words between a pass and the caveat that qualifies it.
pub(super) const AS_WRITTEN_BUT: &str = " as written, but ";

impl ScriptCaveat {
    /// Returns the caveat in words, without the pass that it qualifies. Only for the command line.
    pub fn finding(&self) -> &str {
        self.sentence.split_once(AS_WRITTEN_BUT).map_or(&self.sentence, |(_, finding)| finding)
    }
}

/// The subject of a [`ScriptCaveat`].
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "typescript", derive(tsify::Tsify))]
#[serde(rename_all = "kebab-case")]
pub enum SearchCaveatKind {
    /// The pass may fail if a write with a false condition is skipped, as in SQL. The script of the run lacks that write.
    #[default]
    SkippedWrite,
    /// The scenario's own run violates a property, but lies outside the bounds of the search.
    GivenRun,
    /// A timer that fires early can violate a safety property.
    EarlyTimeout,
    /// The options make a known mistake, which another search exposes. The caveat is undecided if
    /// that search has other options too.
    KnownMistake,
    /// The goal asks a process for a state that its role lacks.
    LackingState,
    /// A process of a user's protocol can leave the transaction without entering a decided state, so
    /// the outcome on which it acts is not checked.
    UndeclaredDecision,
    /// The orchestrator or the bus of a user's saga records the effect of a step, so a step whose reply
    /// it misses is not checked.
    SecondHandRecord,
    /// A declared last resource can commit work that a crash would lose.
    VolatileCommit,
    /// A transaction of a user's store commits in no run without faults.
    NeverCommits,
}

impl Job {
    /// Returns a caveat for each known violation outside the bounds of a pass.
    pub(super) fn caveats_beyond_bounds(&self) -> Vec<ScriptCaveat> {
        if self.check.result != QueryResult::None || self.query().skip > 0 {
            return Vec::new();
        }

        let given = given_run(&self.check).map(|predicate| ScriptCaveat {
            kind: SearchCaveatKind::GivenRun,
            undecided: false,
            sentence: format!("The given run {predicate}."),
            why: None,
            link: Link::new(self.query().scenario.clone()).shareable(),
        });

        let search = if self.trusts_timers { None } else { self.early_timeouts.as_ref() };
        let early = search.and_then(|search| search.found.as_ref()).map(|(query, run)| {
            let NoteReport { sentence, why, link, .. } = NoteReport::early_timeout(query, run);
            ScriptCaveat {
                kind: SearchCaveatKind::EarlyTimeout,
                undecided: false,
                sentence,
                why,
                link,
            }
        });
        let beyond_bounds = [given, self.mistake_caveat(), early].into_iter().flatten();
        beyond_bounds.chain(self.program_caveats()).collect()
    }

    /// Returns the caveats of a pass that rests on how a user's protocol is written.
    fn program_caveats(&self) -> Vec<ScriptCaveat> {
        if !self.has_notes || !self.check.target.is_about_properties() {
            return Vec::new();
        }

        let BlindSpots { undeclared_decider, second_hand_recorder, has_volatile_commit, .. } =
            self.check.blind_spots;
        let caveats = [
            undeclared_decider.map(undeclared_decision),
            second_hand_recorder.map(second_hand_record),
            has_volatile_commit.then(volatile_commit),
            self.commit_caveat(),
        ];
        caveats.into_iter().flatten().collect()
    }

    fn commit_caveat(&self) -> Option<ScriptCaveat> {
        let clients = Some(self.never_committing.found).filter(|found| !found.is_empty())?;
        let sentence = format!(
            "{} {} in no run without faults. No property requires a commit, so a store that always aborts passes. \
             Look for a transaction that conflicts with its own locks.",
            self.query().scenario.setup().names(clients),
            agree(clients, "commits", "commit"),
        );
        Some(undecided(SearchCaveatKind::NeverCommits, sentence))
    }

    fn mistake_caveat(&self) -> Option<ScriptCaveat> {
        let (_, exposing) = self.missed_mistake()?;
        if self.trusts_timers && exposing.timing == Timing::Asynchronous {
            return None;
        }

        let NoteReport { sentence, why, link, .. } = self.mistake_note()?;
        let undecided = exposing.scenario.options != self.query().scenario.options;
        Some(ScriptCaveat { kind: SearchCaveatKind::KnownMistake, undecided, sentence, why, link })
    }

    /// Returns a caveat if the goal may be reachable, or unreachable, only by a slip.
    pub(super) fn goal_caveat(&self) -> Option<ScriptCaveat> {
        let Target::Expression(goal) = &self.check.target else { return None };
        let slips = goal.lacking_states(&self.query().scenario);
        (self.has_notes && !slips.is_empty()).then(|| ScriptCaveat {
            kind: SearchCaveatKind::LackingState,
            undecided: true,
            sentence: "The goal names a state that its process lacks. Use one of that process's own states.".into(),
            why: Some(slips.join(" ")),
            link: None,
        })
    }
}

pub(super) const fn undecided(kind: SearchCaveatKind, sentence: String) -> ScriptCaveat {
    ScriptCaveat { kind, undecided: true, sentence, why: None, link: None }
}

fn undeclared_decision(role: Role) -> ScriptCaveat {
    let subject = match role {
        Role::Participant => "A participant that has voted YES",
        Role::Client => "A client whose transaction has begun",
        Role::Orchestrator => "The orchestrator of a saga that has begun",
        Role::Bus => "The bus of a saga that has begun",
        _ => "The coordinator, after logging a decision that another process still needs,",
    };
    let sentence = format!(
        "{subject} may leave the transaction without entering a decided state, so its outcome was not checked. \
         End the handler that decides in a state that is `decided commit` or `decided abort`, \
         and declare no earlier state `not involved`."
    );
    undecided(SearchCaveatKind::UndeclaredDecision, sentence)
}

pub(super) fn second_hand_record(role: Role) -> ScriptCaveat {
    let leader = if role == Role::Bus { "bus" } else { "orchestrator" };
    let sentence = format!(
        "The {leader} writes a record that `applies`, `compensates`, `reserves` or `releases`, so the check cannot see a step whose \
         reply is lost or late. Let each service write those records, and declare the {leader}'s own records `progress`."
    );
    undecided(SearchCaveatKind::SecondHandRecord, sentence)
}

fn volatile_commit() -> ScriptCaveat {
    let sentence = "The last resource can commit without having forced a record since it prepared, \
        so a crash can lose its committed work. Use `force` for its commit record.";
    undecided(SearchCaveatKind::VolatileCommit, sentence.into())
}
