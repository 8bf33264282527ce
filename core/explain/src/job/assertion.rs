//! Fails a Rust test unless a job passes.

use alloc::{format, string::String, vec::Vec};

use coordinator_engine::simulate::simulate;

use super::Job;
use crate::{
    report::{NoteKind, SearchResult},
    story::Explanation,
};

impl Job {
    /// Searches to the end, and asserts that no run reaches the goal. By default, that goal is a
    /// violated property.
    ///
    /// ```
    /// # use coordinator_explain::job::Job;
    /// # use coordinator_engine::{registry::ProtocolId, scenario::Draft};
    ///
    /// let protocol = ProtocolId::named("2pc").expect("it is in the registry");
    /// let scenario = Draft::new(protocol, 2).build()?;
    /// Job::check(scenario).start()?.assert_passes();
    /// # Ok::<(), Box<dyn std::error::Error>>(())
    /// ```
    ///
    /// # Panics
    /// If a run reaches the goal, the check is inconclusive or skips runs, or a single search has a
    /// warning about an early timeout. The message has the cause, and a link to each run. A
    /// custom protocol has no links, so its counterexample is printed as a text scenario.
    #[track_caller]
    pub fn assert_passes(&mut self) {
        let report = self.finish();
        let is_pass = report.check.search.result == SearchResult::None && report.caveats.is_empty();
        if is_pass && self.query().skip == 0 {
            return;
        }

        let search = report.check.search;
        let mut paragraphs = Vec::from([search.sentence.clone()]);
        paragraphs.extend(search.claims.iter().cloned());
        if let Some(witness) = self.witness() {
            let asked = search.asked_properties(&witness.scenario);
            paragraphs.push(witness.why.clone());
            paragraphs.push(Explanation::about(&simulate(&witness.scenario), &asked).summary());
            paragraphs.push(search.link.map_or_else(|| witness.scenario.to_text(), labelled));
        }
        let advice = report.notes.into_iter().filter(|note| note.kind == NoteKind::Assumption);
        paragraphs.extend(advice.map(|note| note.sentence));
        if self.query().skip > 0 {
            paragraphs.push("The setting `skip` leaves runs out, so remove it.".into());
        }
        for caveat in report.caveats {
            paragraphs.push(caveat.sentence);
            paragraphs.extend(caveat.why);
            paragraphs.extend(caveat.link.map(labelled));
        }
        panic!("The check did not pass. {}", paragraphs.join("\n\n"));
    }
}

fn labelled(link: impl AsRef<str>) -> String {
    format!("Run: {}", link.as_ref())
}
