//! Requests for the safeguard of a run.

use coordinator_engine::simulate::simulate;
use coordinator_explain::story;
use serde::{Deserialize, Serialize};

use crate::{job_queue::parse_scenario, messages::request};

/// The rule that saves a run from its faults.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Safeguard {
    /// The rule, in one sentence.
    pub sentence: String,
    /// The question that offers the run without the rule.
    pub question: String,
    /// A link to that run.
    pub link: String,
}

impl From<story::Safeguard> for Safeguard {
    fn from(story::Safeguard { sentence, question, link, .. }: story::Safeguard) -> Self {
        Self { sentence, question, link }
    }
}

/// Returns the first of a run's [safeguards](story::Safeguard::all).
pub(crate) fn answer(
    request::Safeguard { link }: request::Safeguard,
) -> Result<Option<Safeguard>, String> {
    let all = story::Safeguard::all(&simulate(&parse_scenario(&link)?));
    Ok(all.into_iter().next().map(Safeguard::from))
}

#[cfg(test)]
mod tests {
    use coordinator_engine::scenario::{Link, entry};

    use super::*;

    #[test]
    fn the_reply_links_to_the_run_without_the_safeguard() {
        let link = |id| {
            let link = Link::new(entry(id).expect("it is in the library").scenario()).code();
            answer(request::Safeguard { link }).expect("the link is valid").map(|it| it.link)
        };
        assert_eq!(link("saga-events-outbox").as_deref(), Some("#/play/m21-no-outbox"));
        assert_eq!(link("2pc-commit"), None);
    }
}
