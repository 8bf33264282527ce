//! The findings that keep a search which has found no violation from being a plain pass.

use alloc::{format, string::String, vec::Vec};

use coordinator_checker::CheckVerdict;
use coordinator_engine::{
    analysis::verdict::BlindSpots,
    explore::{NeverCommitting, QueryResult, Transactions, full_check::judged_mistakes},
};
use coordinator_protocols::protocol::Role;
use serde::{Deserialize, Serialize};

use super::Job;
use crate::{
    report::{NoteKind, NoteReport},
    story::agree,
};

/// A way in which a protocol or a store's script may go wrong although its search has found nothing.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(
    feature = "typescript",
    derive(tsify::Tsify),
    tsify(missing_as_null, rename = "CheckCaveat")
)]
pub struct Caveat {
    /// The subject of the caveat.
    #[serde(default)]
    #[cfg_attr(feature = "typescript", tsify(type = "CheckCaveatKind"))]
    pub kind: CaveatKind,
    /// Whether the caveat is neither shown nor ruled out.
    pub undecided: bool,
    /// The caveat in words.
    pub sentence: String,
    /// A sentence explaining the run, if a search has found one.
    pub why: Option<String>,
    /// A link to the run, unless there is none or the link would be too long.
    pub link: Option<String>,
}

impl Caveat {
    /// Returns the best verdict that a check with this caveat can have.
    pub const fn verdict(&self) -> CheckVerdict {
        match self.kind {
            CaveatKind::EarlyTimeout => CheckVerdict::PassWithWarnings,
            _ if self.undecided => CheckVerdict::Inconclusive,
            _ => CheckVerdict::Fail,
        }
    }
}

impl From<Caveat> for NoteReport {
    fn from(Caveat { sentence, why, link, .. }: Caveat) -> Self {
        Self { kind: NoteKind::Caveat, sentence, why, link }
    }
}

/// The subject of a [`Caveat`].
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "typescript", derive(tsify::Tsify), tsify(rename = "CheckCaveatKind"))]
#[serde(rename_all = "kebab-case")]
pub enum CaveatKind {
    /// The pass may fail if a write with a false condition is skipped, as in SQL. The script of the run lacks that write.
    #[default]
    SkippedWrite,
    /// A timer that fires early can violate a safety property. Only a single search has this caveat,
    /// which is a warning.
    EarlyTimeout,
    /// The options make a known mistake, which neither its example nor the full check has exposed.
    KnownMistake,
    /// A process of a user's protocol can leave the transaction without entering a decided state, so
    /// the outcome on which it acts is not checked.
    UndeclaredDecision,
    /// The orchestrator or the bus of a user's saga records the effect of a step, so a step whose reply
    /// it misses is not checked.
    SecondHandRecord,
    /// A transaction of a user's store commits in no run without faults.
    NeverCommits,
}

impl Job {
    /// Returns the caveats of a search that has found nothing, except those of a store's script.
    pub(super) fn caveats(&self) -> Vec<Caveat> {
        let is_pass = self.check.result == QueryResult::None && self.query().skip == 0;
        if !is_pass || !self.has_notes || !self.check.target.is_about_properties() {
            return Vec::new();
        }

        let BlindSpots { undeclared_decider, second_hand_recorder } = self.check.blind_spots;
        let caveats = [
            self.commit_caveat(),
            undeclared_decider.map(undeclared_decision),
            second_hand_recorder.map(second_hand_record),
            self.mistake_caveat(),
            self.timeout_caveat(),
        ];
        caveats.into_iter().flatten().collect()
    }

    fn timeout_caveat(&self) -> Option<Caveat> {
        let search = self.early_timeouts.as_ref().filter(|_| !self.trusts_timers)?;
        let (query, run) = search.found.as_ref()?;
        let NoteReport { sentence, why, link, .. } = NoteReport::early_timeout(query, run);
        Some(Caveat { kind: CaveatKind::EarlyTimeout, undecided: false, sentence, why, link })
    }

    fn commit_caveat(&self) -> Option<Caveat> {
        let NeverCommitting { found, undecided: open, .. } = &self.never_committing;
        let Transactions { run, clients } = found.as_ref().or(open.as_ref())?;
        let (names, script) =
            (run.scenario.setup().display_names(*clients), run.scenario.script_text()?);
        if found.is_none() {
            let sentence = format!(
                "In the script “{script}”, the search for a run in which {names} can commit did not finish. \
                 Raise the limit on states, or check a shorter script."
            );
            return Some(undecided(CaveatKind::NeverCommits, sentence));
        }

        let sentence = format!(
            "{names} {} in no run without faults of the script “{script}”. \
             Look for a transaction that conflicts with its own locks.",
            agree(*clients, "commits", "commit"),
        );
        let link = run.link().shareable();
        Some(Caveat { undecided: false, link, ..undecided(CaveatKind::NeverCommits, sentence) })
    }

    fn mistake_caveat(&self) -> Option<Caveat> {
        let scenario = &self.full.as_ref()?.query.scenario;
        let mistake = judged_mistakes(scenario).next()?;
        let sentence = format!(
            "With these options, no run was found that exposes the known mistake {}. \
             Remove the mistake, or check its example, `{}`.",
            mistake.id, mistake.scenario
        );
        Some(undecided(CaveatKind::KnownMistake, sentence))
    }
}

pub(super) const fn undecided(kind: CaveatKind, sentence: String) -> Caveat {
    Caveat { kind, undecided: true, sentence, why: None, link: None }
}

fn undeclared_decision(role: Role) -> Caveat {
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
    undecided(CaveatKind::UndeclaredDecision, sentence)
}

pub(super) fn second_hand_record(role: Role) -> Caveat {
    let leader = if role == Role::Bus { "bus" } else { "orchestrator" };
    let sentence = format!(
        "The {leader} writes a record that `applies`, `compensates`, `reserves` or `releases`, so the check cannot see a step whose \
         reply is lost or late. Let each service write those records, and declare the {leader}'s own records `progress`."
    );
    undecided(CaveatKind::SecondHandRecord, sentence)
}
