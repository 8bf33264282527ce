//! Changes a run's protocol or options while keeping its faults.

use coordinator_engine::scenario::{Scenario, TextError};

/// An edited run and the interventions that had to be dropped.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Edited {
    /// The run.
    pub scenario: Scenario,
    /// The text of the interventions that do not apply to the new run.
    pub left_out: Vec<String>,
}

/// Returns each line with its key, the text before the first `: `.
fn lines(text: &str) -> impl Iterator<Item = (&str, &str)> {
    let lines = text.lines().map(str::trim).filter(|line| !line.is_empty());
    lines.map(|line| (line.split_once(": ").map_or(line, |(key, _)| key), line))
}

/// Applies lines such as `protocol: 3pc` or `mistake: none`, each replacing any line with the same
/// key. Changing the protocol drops the lines that no longer apply.
pub fn with_lines(scenario: &Scenario, set: &str) -> Result<Edited, TextError> {
    let old = scenario.to_text();
    let sets = |key: &str| lines(set).any(|(other, _)| other == key);
    let protocol = lines(set).chain(lines(&old)).find(|(key, _)| *key == "protocol");
    let changes_protocol = sets("protocol");

    let mut text = String::new();
    for (_, line) in protocol.into_iter().chain(lines(set).filter(|(key, _)| *key != "protocol")) {
        text += line;
        text.push('\n');
    }

    // Parse the lines of `set` on their own first, so that an invalid one is reported rather than
    // dropped.
    let mut edited = Scenario::from_text_without_program(&text)?;
    let mut left_out = Vec::new();
    for (key, line) in lines(&old).filter(|(key, _)| *key != "protocol" && !sets(key)) {
        let longer = format!("{text}{line}\n");
        match Scenario::from_text_without_program(&longer) {
            Ok(scenario) => (edited, text) = (scenario, longer),
            Err(_) if changes_protocol => {
                let is_fault = key.contains(' ');
                left_out.extend(is_fault.then(|| line.to_owned()));
            }
            Err(error) => return Err(error),
        }
    }

    Ok(Edited { scenario: edited, left_out })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::run::read;

    #[test]
    fn lines_replace_lines_and_the_faults_stay() {
        let run = read("2pc-coordinator-crash").unwrap();
        let edited = with_lines(&run, "protocol: 2pc-cooperative\nparticipants: 4").unwrap();
        assert_eq!(
            edited.scenario.to_text(),
            "protocol: 2pc-cooperative\nparticipants: 4\njust before C's 1st log write: crash C\n"
        );
        assert_eq!(edited.left_out, [""; 0]);
        assert!(with_lines(&run, "participants: many").is_err());
        assert!(with_lines(&run, "protocol: 4pc").is_err());
    }

    #[test]
    fn what_has_no_place_in_another_protocol_is_left_out_and_said() {
        let run = read("2pc-coordinator-crash").unwrap();
        let edited = with_lines(&run, "protocol: saga-orchestrated").unwrap();
        assert_eq!(edited.scenario.interventions, []);
        assert_eq!(edited.left_out, ["just before C's 1st log write: crash C"]);
    }
}
