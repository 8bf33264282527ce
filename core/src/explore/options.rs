//! Search options that are set by name. The CLI, the JavaScript module and the Check page offer
//! every row of [`Options::ALL`], so a new option needs no edit to them.

use alloc::{borrow::ToOwned, format, string::String, vec::Vec};

use super::{Query, QueryError, SettingsError, WrongSetting};
use crate::{num::bounded, protocol};

/// The description of a search option. Its value is a whole number; a switch has the values
/// 0 and 1.
#[derive(Debug, PartialEq, Eq)]
pub struct SearchOption {
    /// The name in URLs, on the command line and in JavaScript. It is one lower-case word.
    pub id: &'static str,
    /// The label in a form.
    pub name: &'static str,
    /// A description that states the default, without a full stop.
    pub about: &'static str,
    /// The largest value.
    pub max: u32,
}

pub(super) const STATES: SearchOption = SearchOption {
    id: "states",
    name: "State limit",
    about: "The maximum number of states to store; by default, only memory limits the search",
    max: u32::MAX,
};

const REFUSALS: SearchOption = SearchOption {
    id: protocol::REFUSALS.id,
    name: protocol::REFUSALS.name,
    about: "The number of times that a program's step or vote is refused before it succeeds; by default, a refusal is \
        permanent",
    max: protocol::MAX_REFUSALS as u32,
};

/// The values of the search options. By default, none is set.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Options([Option<u32>; Self::ALL.len()]);

impl Options {
    /// Every option, in the order in which forms show them.
    pub const ALL: &'static [SearchOption] = &[STATES, REFUSALS];

    /// Returns the value of an option, or `None` if it is not set.
    pub fn get(&self, option: &SearchOption) -> Option<u32> {
        self.0[index_of(option.id)?]
    }

    /// Sets the option with this id, ignoring case. An empty value restores the default.
    ///
    /// # Errors
    /// If there is no such option, or the value is not a whole number in its range.
    pub fn set(&mut self, id: &str, value: &str) -> Result<(), SettingsError> {
        let wrong = |why| SettingsError { word: format!("{id}={value}"), why };
        let index = index_of(id).ok_or_else(|| wrong(WrongSetting::Unknown))?;
        let max = Self::ALL[index].max;

        self.0[index] = match value.trim() {
            "" => None,
            text => {
                let number = text.parse().ok().filter(|number| *number <= max);
                Some(number.ok_or_else(|| wrong(WrongSetting::OutOfBounds(0, max)))?)
            }
        };
        Ok(())
    }

    /// Reads the options in a URL's query string, and ignores everything else so that the link
    /// still opens.
    pub fn of_query(text: &str) -> Self {
        let mut options = Self::default();
        for (id, value) in text.split('&').filter_map(|word| word.split_once('=')) {
            let _ = options.set(id, value);
        }
        options
    }

    /// Appends the options that are set to a query string. The inverse of [`Self::of_query`].
    pub fn added_to(&self, query: &str) -> String {
        let word = |option: &SearchOption| Some(format!("{}={}", option.id, self.get(option)?));
        let others = Some(query.to_owned()).filter(|it| !it.is_empty());
        others.into_iter().chain(Self::ALL.iter().filter_map(word)).collect::<Vec<_>>().join("&")
    }

    /// Returns the query with the options that belong to its scenario, so that a witness replays
    /// with them. A [`Job`](crate::job::Job) does this itself.
    ///
    /// # Errors
    /// If an option does not apply to the protocol.
    pub fn applied_to(&self, query: &Query) -> Result<Query, QueryError> {
        let Some(refusals) = self.get(&REFUSALS) else { return Ok(query.clone()) };

        let mut draft = query.scenario.draft();
        let scenario = match draft.set_option(REFUSALS.id, bounded(refusals)) {
            Err(_) if refusals > 0 => None,
            _ => draft.build().ok(),
        };
        let why = "`refusals` applies only to programs, not to built-in protocols or workflows: remove it";
        let scenario = scenario.ok_or_else(|| QueryError::GoalNotApplicable(why.into()))?;
        Ok(Query { scenario, ..query.clone() })
    }
}

fn index_of(id: &str) -> Option<usize> {
    Options::ALL.iter().position(|option| option.id.eq_ignore_ascii_case(id))
}

#[cfg(test)]
mod tests {
    use alloc::string::ToString;

    use super::*;
    use crate::explore::SearchSettings;

    #[test]
    fn every_option_survives_a_url_and_has_a_free_name() {
        for option in Options::ALL {
            assert!(option.id.bytes().all(|it| it.is_ascii_lowercase()), "{}", option.id);
            let mut options = Options::default();
            options.set(&option.id.to_uppercase(), " 1 ").unwrap();
            assert_eq!(options.get(option), Some(1));
            assert_eq!(Options::of_query(&options.added_to("crashes=2")), options);
            let taken = SearchSettings::parse(&options.added_to("")).map_err(|error| error.why);
            assert_eq!(taken, Err(WrongSetting::Unknown), "{}", option.id);
            options.set(option.id, "").unwrap();
            assert_eq!(options.added_to("crashes=2"), "crashes=2");
        }
    }

    #[test]
    fn an_invalid_value_is_an_error_and_changes_nothing() {
        let mut options = Options::of_query("states=7&states=x&later=1");
        for value in ["-1", "1.5", "4294967296"] {
            let error = options.set("states", value).unwrap_err().to_string();
            assert_eq!(
                error,
                format!("`states={value}`: expected a whole number from 0 to 4294967295")
            );
        }
        assert_eq!(options.set("later", "1").unwrap_err().why, WrongSetting::Unknown);
        assert_eq!(options.get(&STATES), Some(7));
    }
}
