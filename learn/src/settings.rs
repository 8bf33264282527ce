//! Search settings for the course. By default, searches try every combination of votes, and Lab
//! stages are checked with both two and three participants.

use coordinator_engine::explore::{SearchSettings, SettingsError};

use crate::{
    blocks::{Check, Prove},
    stage::PARTICIPANTS,
};

/// Restricts a proof to the votes of its run.
const OWN_VOTES: &str = "votes=own";
const ALL_VOTES: &str = "votes=all";
/// Restricts a check of a stage to the smaller size.
const TWO_ONLY: &str = "participants=2";

impl Prove {
    /// Returns whether the query contains `votes=own`, which restricts the search to the run's own
    /// votes.
    pub fn keeps_votes(&self) -> bool {
        has(&self.query, OWN_VOTES)
    }

    /// Returns the query with an explicit `votes` setting, for use in a link to the Check page.
    pub fn explicit_query(&self) -> String {
        if self.keeps_votes() { self.query.clone() } else { with(&self.query, ALL_VOTES) }
    }

    /// Returns the settings of the search.
    ///
    /// # Errors
    /// If the query has an unknown or invalid setting.
    pub fn settings(&self) -> Result<SearchSettings, SettingsError> {
        parse_without(&self.explicit_query(), OWN_VOTES)
    }
}

impl Check {
    /// Returns the numbers of participants to search with, smallest first: two and three, unless
    /// the query has `participants=2`. Checking two sizes catches programs that hard-code the
    /// number of participants.
    pub fn sizes(&self) -> &'static [u8] {
        if has(&self.query, TWO_ONLY) { &[PARTICIPANTS] } else { &[PARTICIPANTS, 3] }
    }

    /// Returns this check restricted to two participants.
    #[must_use]
    pub fn with_two_only(&self) -> Self {
        Self { query: with(&self.query, TWO_ONLY), ..self.clone() }
    }

    /// Returns the settings of the search, which covers every combination of votes.
    ///
    /// # Errors
    /// If the query has an unknown or invalid setting.
    pub fn settings(&self) -> Result<SearchSettings, SettingsError> {
        let mut settings = parse_without(&self.query, TWO_ONLY)?;
        settings.budget.all_votes = true;
        Ok(settings)
    }
}

fn has(query: &str, setting: &str) -> bool {
    query.split('&').any(|word| word == setting)
}

fn with(query: &str, setting: &str) -> String {
    let others = query.split('&').filter(|word| !word.is_empty() && *word != setting);
    others.chain([setting]).collect::<Vec<_>>().join("&")
}

fn parse_without(query: &str, setting: &str) -> Result<SearchSettings, SettingsError> {
    let words: Vec<&str> = query.split('&').filter(|word| *word != setting).collect();
    SearchSettings::parse(&words.join("&"))
}
