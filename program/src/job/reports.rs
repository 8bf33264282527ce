//! Checks that a key-value store reports its reads and writes. One that reported nothing would be trivially serialisable.

use coordinator_core::{
    analysis::verdict::Verdict,
    event::Event,
    protocol::{Decision, Note},
    scenario::{Draft, Scenario},
    simulate::simulate,
};

use crate::{Error, Session};

impl Session {
    /// Checks that each transaction that commits in a run without faults has all its operations reported. Programs
    /// with another judge than `store` always pass.
    ///
    /// # Errors
    /// If a report is missing, or the session has failed.
    pub fn check_reports(&self, scenario: &Scenario) -> Result<(), Error> {
        let Some(info) = scenario.info().script else { return Ok(()) };
        let plain = Draft { interventions: Vec::new(), ..scenario.draft() }.build();
        let trace = simulate(plain.as_ref().unwrap_or(scenario));
        self.check()?;
        let reported = |client: u8, verb: &str, object: u8| {
            trace.events.iter().any(|event| match *event {
                Event::Noted { note: Note::Read { transaction, key, .. }, .. } => {
                    (transaction, "r", key) == (client, verb, object)
                }
                Event::Noted { note: Note::Wrote { transaction, key }, .. } => {
                    (transaction, "w", key) == (client, verb, object)
                }
                _ => false,
            })
        };
        let decisions = Verdict::at(&trace, trace.len()).decisions;
        let clients = (0..).zip(&scenario.script.transactions).zip(decisions);
        for ((client, operations), _) in clients.filter(|it| it.1 == Some(Decision::Commit)) {
            for operation in operations {
                let verb = info.verbs[usize::from(operation.verb)];
                if !reported(client, verb, operation.object) {
                    let key = info.objects[usize::from(operation.object)];
                    return Err(Error(format!(
                        "T{} commits, but its operation {verb}({key}) was never reported, so isolation cannot be \
                         checked. Report every read and write.",
                        client + 1
                    )));
                }
            }
        }
        Ok(())
    }
}
