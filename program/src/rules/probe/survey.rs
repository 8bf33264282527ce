//! Samples the right and wrong reactions of a process that is known to break a rule.

use super::{Finding, Probe, Search, Session, Situation, Step, Watched};

/// The number of situations in which a survey tries every input.
const SITUATIONS: u32 = 250;

/// A reaction that the probe has judged.
#[derive(Clone)]
pub(in crate::rules) struct Sample {
    pub(in crate::rules) step: Step,
    pub(in crate::rules) after: Watched,
    pub(in crate::rules) is_wrong: bool,
    /// Whether it is wrong at least under a strict reading.
    pub(super) is_warned: bool,
}

impl Probe {
    /// Returns the reactions of the process of a finding to its shortest sequences of inputs.
    pub(in crate::rules) fn survey(session: &Session, finding: &Finding) -> Vec<Sample> {
        let mut probe = Self::new(session, finding.task, std::slice::from_ref(&finding.scenario));
        probe.keep_only(&finding.name);
        probe.samples = Some(Vec::new());
        probe.advance(session, SITUATIONS);

        probe.take_samples(finding)
    }

    /// Returns the reactions of the process of a finding to each input but a restart, in one
    /// situation. Returns `None` if the program has not replied.
    pub(in crate::rules) fn reactions(
        &mut self,
        session: &Session,
        finding: &Finding,
        situation: &Watched,
    ) -> Option<Vec<Sample>> {
        let (scenario, request) = (finding.scenario.clone(), finding.request.clone());
        let mut search = Search::new(scenario, request, situation.clone());
        search.may_restart = false;
        // The only input of a search's first situation is the start.
        search.situations.push(Situation { watched: situation.clone(), origin: None });

        self.samples = Some(Vec::new());
        self.expand(session, &mut search, (0, 0, 1))?;
        Some(self.take_samples(finding))
    }

    fn take_samples(&mut self, finding: &Finding) -> Vec<Sample> {
        let mut samples = self.samples.take().unwrap_or_default();
        for sample in &mut samples {
            sample.is_wrong |= sample.is_warned && finding.breach.is_warning;
        }
        samples
    }
}
