//! Requests for the safeguard of a run.

use coordinator_engine::{
    scenario::{Link, Scenario},
    simulate::simulate,
};
use coordinator_explain::story;
use serde::{Deserialize, Serialize};

use crate::{
    job_queue::parse_scenario,
    messages::{Reply, Request},
};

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

/// Returns the request for the first of a run's [safeguards](story::Safeguard::all).
pub fn request(run: &Scenario) -> Request {
    Request::Safeguard { link: Link::new(run.clone()).code() }
}

/// Returns the safeguard in the reply to a [`request`], if it has one.
pub fn of_reply(reply: &Reply) -> Option<Safeguard> {
    let Reply::Safeguard(found) = reply else { return None };
    found.clone()
}

/// Answers a [`Request::Safeguard`].
pub(crate) fn answer(link: &str) -> Result<Reply, String> {
    let all = story::Safeguard::all(&simulate(&parse_scenario(link)?));
    Ok(Reply::Safeguard(all.into_iter().next().map(Safeguard::from)))
}

#[cfg(test)]
mod tests {
    use coordinator_engine::scenario::entry;

    use super::*;
    use crate::JobQueue;

    #[test]
    fn the_reply_links_to_the_run_without_the_safeguard() {
        let link = |id| {
            let request = request(&entry(id).expect("it is in the library").scenario());
            let (_, reply) =
                JobQueue::default().hear(1, request, 0.0).expect("it is answered at once");
            of_reply(&reply).map(|it| it.link)
        };
        assert_eq!(link("saga-events-outbox").as_deref(), Some("#/play/m21-no-outbox"));
        assert_eq!(link("2pc-commit"), None);
    }
}
