//! Requests for the safeguard of a run.
//!
//! [`Request`] is released and cannot gain a variant, so a safeguard is written like an export, in a format of its own.

use coordinator_core::{
    scenario::{Link, Scenario},
    simulate::simulate,
    story,
};
use serde::{Deserialize, Serialize};

use crate::messages::{Reply, Request};

const FORMAT: &str = "safeguard";

/// The rule that saves a run from its faults.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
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
    Request::Write { link: Link::new(run.clone()).code(), format: FORMAT.into() }
}

/// Returns the safeguard in the reply to a [`request`], if it has one.
pub fn of_reply(reply: &Reply) -> Option<Safeguard> {
    let Reply::Written(json) = reply else { return None };
    serde_json::from_str(json).ok()?
}

/// Finds the safeguard, or returns `None` if `format` does not ask for one.
pub(crate) fn answer(run: &Scenario, format: &str) -> Option<Result<Reply, String>> {
    (format == FORMAT).then(|| {
        let first = story::Safeguard::all(&simulate(run)).into_iter().next().map(Safeguard::from);
        serde_json::to_string(&first).map(Reply::Written).map_err(|error| error.to_string())
    })
}

#[cfg(test)]
mod tests {
    use coordinator_core::scenario::entry;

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
