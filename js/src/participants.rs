//! The `script`, `participants` and `votes` settings of `simulate`, `check` and `Search`.

use coordinator_engine::scenario::{Draft, Invalid, Link, Notes, Scenario, TextError};
use coordinator_explain::compare::resized;
use coordinator_protocols::protocol::WorkOutcome;
use serde::Deserialize;
use serde_json::Value;
use tsify::Tsify;
use wasm_bindgen::prelude::*;

use crate::limits::{Count, settings};

#[wasm_bindgen(typescript_custom_section)]
const VOTE: &str = r#"
/** How the local work of a participant ends. */
export type Vote = "yes" | "no" | "read" | "fail";
"#;

/// Overrides the script, the size and the votes of a scenario.
#[derive(Default, Deserialize, Tsify)]
#[tsify(rename = "RunOptions")]
#[serde(default, deny_unknown_fields)]
pub(crate) struct Participants {
    /// The transactions of a store. With the name of a protocol, they run on one shard by default, or on three at
    /// `kv-shard-snapshot`.
    #[tsify(type = "string")]
    pub(crate) script: Option<String>,
    /// The number of participants. Added participants vote YES.
    #[serde(rename = "participants")]
    pub(crate) count: Option<Count>,
    /// One vote for each participant.
    #[tsify(type = "Vote[]")]
    pub(crate) votes: Option<Votes>,
}

#[derive(Deserialize)]
#[serde(try_from = "Value")]
pub(crate) enum Votes {
    All,
    Listed(Vec<WorkOutcome>),
}

impl TryFrom<Value> for Votes {
    type Error = &'static str;

    fn try_from(value: Value) -> Result<Self, Self::Error> {
        use WorkOutcome::{Done, Failed, ReadOnly, Refused};
        let is = |word: &Value, id| word.as_str().is_some_and(|it| it.eq_ignore_ascii_case(id));
        if is(&value, "all") {
            return Ok(Self::All);
        }
        let vote = |word: &Value| {
            [Done, Refused, ReadOnly, Failed].into_iter().find(|it| is(word, it.id()))
        };
        let votes = value.as_array().and_then(|words| words.iter().map(vote).collect());
        votes.map(Self::Listed).ok_or(
            "`votes` must be an array of 'yes', 'no', 'read' and 'fail', or 'all' in a search",
        )
    }
}

impl Participants {
    /// Reads the options of `simulate`.
    pub(crate) fn read(options: &JsValue) -> Result<Self, String> {
        let options = settings(options)
            .ok_or("the run options must be an object, such as { participants: 2 }")?;
        options.map_err(|why| format!("invalid run options: {why}"))
    }

    /// Applies the script. It is a new one if the scenario was given as the name of a protocol.
    pub(crate) fn with_script(&self, link: Link, is_new: bool) -> Result<Link, String> {
        let Some(script) = &self.script else { return Ok(link) };
        let store = if is_new { link.scenario.for_new_script() } else { link.scenario };
        store.with_transactions(script).map(Link::new).map_err(|why| format!("`script`: {why}"))
    }

    /// Applies the other overrides to a link. Fails if an intervention refers to a process that no longer exists.
    /// The interventions of a file are read as written, and others are translated to a new size.
    pub(crate) fn for_run(&self, link: Link, is_file: bool) -> Result<Link, String> {
        if matches!(self.votes, Some(Votes::All)) {
            return Err(
                "a run has one set of votes: list them, or use `check` to search all".into()
            );
        }
        let votes = self.votes(&link.scenario)?;
        if votes == link.scenario.votes {
            return Ok(link);
        }

        let mut changed = Link::new(if is_file || votes.len() == link.scenario.votes.len() {
            with_votes(&link.scenario, votes)?
        } else {
            resized(&link.scenario, &votes)?
        });
        changed.view.convention = link.view.convention;
        Ok(changed)
    }

    /// Applies the size and the votes for a search. Interventions are dropped if the participants or votes change.
    pub(crate) fn for_search(&self, scenario: &Scenario) -> Result<Scenario, String> {
        let mut draft = Draft { votes: self.votes(scenario)?, ..scenario.draft() };
        if draft.votes != scenario.votes {
            draft.interventions.clear();
            draft.notes = Notes::default();
            draft.environment.slow = None;
        }
        draft.build().map_err(|why| why.to_string())
    }

    fn votes(&self, scenario: &Scenario) -> Result<Vec<WorkOutcome>, String> {
        let count = self.count.map(|count| count.0 as usize);
        let mut votes = match (&self.votes, count) {
            (Some(Votes::Listed(votes)), Some(count)) if votes.len() != count => {
                return Err(format!(
                    "`participants` is {count}, but `votes` lists {}: give one vote for each participant",
                    votes.len()
                ));
            }
            (Some(Votes::Listed(votes)), _) => votes.clone(),
            _ => scenario.votes.clone(),
        };
        let found = count.unwrap_or(votes.len());
        let (protocol, (least, greatest)) = (scenario.info().name, scenario.info().participants);
        // Checked before resizing, so that a huge number allocates nothing.
        if !(usize::from(least)..=usize::from(greatest)).contains(&found) {
            return Err(Invalid::Participants { protocol, least, greatest, found }.to_string());
        }
        votes.resize(found, WorkOutcome::Done);
        Ok(votes)
    }
}

/// Replaces the votes, and keeps the interventions as they are written.
fn with_votes(scenario: &Scenario, votes: Vec<WorkOutcome>) -> Result<Scenario, String> {
    // Process numbers depend on the size. The text form refers to processes by name instead.
    let votes: Vec<&str> = votes.into_iter().map(WorkOutcome::id).collect();
    let text = format!("{}votes: {}\n", scenario.to_text(), votes.join(","));
    Scenario::from_text(&text).map_err(|why| match why {
        TextError::Line { why, .. } => why,
        why => why.to_string(),
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn options(json: &str) -> Participants {
        serde_json::from_str(json).expect("the options are valid")
    }

    fn link(name: &str) -> Link {
        Link::parse(name).expect("it is in the library")
    }

    #[test]
    fn a_resized_run_keeps_its_votes_and_faults() {
        let four = options(r#"{"participants": 4}"#);
        let run = |name| four.for_run(link(name), false).expect("it can be resized").scenario;
        let votes: Vec<&str> = run("m15").votes.iter().map(|it| it.id()).collect();
        assert_eq!(votes, ["yes", "yes", "no", "yes"]);
        assert_eq!(run("2pc-coordinator-crash").interventions.len(), 1);

        assert!(run("m2").to_text().contains("the 1st COMMIT from C to p1"));
        let file = four.for_run(link("m2"), true).expect("it can be resized").scenario;
        assert_eq!(file.interventions, link("m2").scenario.interventions);
    }

    #[test]
    fn only_a_search_may_remove_a_participant_that_a_fault_names() {
        let (one, run) = (options(r#"{"votes": ["no"]}"#), link("m16"));
        assert!(one.for_search(&run.scenario).is_ok_and(|it| it.votes == [WorkOutcome::Refused]));
        assert_eq!(options("{}").for_search(&run.scenario).as_ref(), Ok(&run.scenario));
        assert!(one.for_run(run, false).is_err_and(|why| why.contains("s2")));
    }

    #[test]
    fn only_a_new_script_gets_one_shard() {
        let scripted = options(r#"{"script": "T1: r(x)\nT2: w(x)"}"#);
        let shards = |is_new| {
            let run = scripted.with_script(link("kv-no-locks"), is_new).expect("it is a store");
            assert_eq!(run.scenario.script_text().as_deref(), Some("T1: r(x); T2: w(x)"));
            run.scenario.votes.len()
        };
        assert_eq!((shards(true), shards(false)), (1, 2));
        assert!(scripted.with_script(link("2pc-commit"), true).is_err());
    }

    #[test]
    fn invalid_sizes_and_votes_are_rejected() {
        for (json, expected) in [
            (r#"{"participants": 4e9}"#, "1 to 64 participants"),
            (r#"{"votes": []}"#, "1 to 64 participants"),
            (r#"{"participants": 2, "votes": ["yes"]}"#, "one vote for each"),
            (r#"{"votes": "all"}"#, "one set of votes"),
        ] {
            let why = options(json).for_run(link("2pc-commit"), false).expect_err(json);
            assert!(why.contains(expected), "{json}: {why}");
        }
        assert!(serde_json::from_str::<Votes>(r#"["maybe"]"#).is_err());
    }
}
