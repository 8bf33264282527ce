//! The title and the subtitle of a run.

use coordinator_engine::{analysis::narrate, scenario::FIRST};
use coordinator_explain::story::Beat;
use coordinator_protocols::protocol::{Level, ProtocolFamily};

use super::{authored, initiator, labels, run::Run, subject::Subject, system::Family};

/// The library runs whose description only introduces their family, as [`Family::problem`] does.
const INTRODUCTIONS: [&str; 3] = ["course-9-3", "paxos-commit-replicated-happy", "saga-completed"];

/// The text above a run.
#[derive(Debug, PartialEq, Eq)]
pub(crate) struct Headline {
    pub(crate) title: String,
    /// The problem that the run's family solves. A user's own protocol has none.
    pub(crate) problem: Option<&'static str>,
    /// The description of a library run or of a variation of one, or the size and faults of a user's
    /// own protocol. Any other run has none.
    pub(crate) about: String,
}

impl Headline {
    pub(crate) fn of(run: &Run) -> Self {
        let problem = Family::of(run.scenario()).map(Family::problem);
        let (title, about) = match (run.entry, &run.subject) {
            (Some(entry), _) if entry.id == FIRST.id => (
                "One order, three databases. All or nothing?".into(),
                "Watch it work. Then break it.".into(),
            ),
            (Some(entry), _) if INTRODUCTIONS.contains(&entry.id) => (run.title(), String::new()),
            (Some(entry), _) => (run.title(), in_display_words(run, entry.watch_for)),
            (None, Some(Subject { title, about: Some(about), .. })) => {
                (title.clone(), about.clone())
            }
            _ if problem.is_some() => (run.heading(), String::new()),
            (None, None) if !run.is_design() => (run.title(), setting(run)),
            _ => (run.heading(), format!("{}, {}", setting(run), narrate::faults(&run.trace))),
        };

        let about = about.strip_prefix(problem.unwrap_or_default()).unwrap_or(&about).trim().into();
        Self { title, problem, about }
    }
}

/// Returns the line that names a run in the list of recent runs.
pub(crate) fn one_line(run: &Run) -> String {
    match first_fault(run).map(Beat::heading) {
        Some(fault) => {
            format!("{fault} · {}, {}", name_with_mistakes(run), narrate::faults(&run.trace))
        }
        None if run.is_design() => run.title(),
        None => format!("{} · {}", run.title(), name_with_mistakes(run)),
    }
}

/// Names the protocol or the isolation level of a run, and its size, as in `2PC · 3 databases`.
pub(crate) fn setting(run: &Run) -> String {
    let setup = &run.trace.setup;
    match Level::of(setup).map(|level| level.name_with(setup.participants)) {
        Some(level) => format!("Isolation level: {level} · {}", participants(run)),
        None if run.is_design() => run.protocol().into(),
        None => format!("{} · {}", name_with_initiator(run), participants(run)),
    }
}

/// Names the program or the variant of a run, followed by the wrong rules of its sheet.
pub(crate) fn name_with_mistakes(run: &Run) -> String {
    if !run.has_rule_sheet() {
        return run.name().into();
    }
    run.scenario().protocol.title(run.scenario().options)
}

/// Names the variant of a run, and its initiator if that is a database.
fn name_with_initiator(run: &Run) -> String {
    let clause = initiator::database(run).map(|name| format!(", started by {name}"));
    format!("{}{}", name_with_mistakes(run), clause.unwrap_or_default())
}

/// Counts the participants of a run, such as `3 databases`.
pub(crate) fn participants(run: &Run) -> String {
    let (one, many) = match run.scenario().info().family {
        ProtocolFamily::AtomicCommit => ("database", "databases"),
        ProtocolFamily::Saga | ProtocolFamily::Design => ("service", "services"),
        ProtocolFamily::Transactions => ("shard", "shards"),
    };
    labels::count(run.scenario().votes.len(), one, many)
}

/// Returns the beat of the first fault of a run that has no title from its author.
pub(super) fn first_fault(run: &Run) -> Option<&Beat> {
    if !run.scenario().notes.title.is_empty() {
        return None;
    }
    run.beats.iter().find(|beat| run.fault_of(beat).is_some())
}

/// Replaces the short names of processes and of a saga's commands with those that the picture
/// shows.
pub(super) fn in_display_words(run: &Run, text: &str) -> String {
    let setup = &run.trace.setup;
    let words = authored::in_prose(text, setup);
    if run.scenario().info().family != ProtocolFamily::Saga {
        return words;
    }

    let is_separator = |character: char| !character.is_alphanumeric();
    let mut translated = String::new();
    for piece in words.split_inclusive(is_separator) {
        let word = piece.trim_end_matches(is_separator);
        translated.push_str(&setup.message_label(word));
        translated.push_str(&piece[word.len()..]);
    }
    translated
}

#[cfg(test)]
mod tests {
    use coordinator_engine::{
        scenario::{Link, Scenario, entry},
        simulate::at_level,
    };

    use super::*;
    use crate::run::model::samples;

    #[test]
    fn a_library_run_keeps_its_description_in_the_words_of_the_picture() {
        let run = Run::of(&entry("m18").expect("it is in the library").scenario());
        let Headline { title, about, .. } = Headline::of(&run);
        assert_eq!(title, "A step that times out is assumed to have failed");
        assert!(about.contains("Charge takes effect") && !about.contains("T2"), "{about}");
    }

    #[test]
    #[cfg_attr(playground, ignore)]
    fn a_family_states_its_problem_once_whatever_the_faults() {
        for (name, run) in samples::runs() {
            let Headline { problem, about, .. } = Headline::of(&run);
            assert_eq!(problem, Family::of(run.scenario()).map(Family::problem), "{name}");
            assert!(problem.is_none_or(|problem| !about.contains(problem)), "{name}");
        }
    }

    #[test]
    fn a_run_at_another_level_has_the_words_that_fit_every_level() {
        let at = |id, level| {
            let run = Run::of(&entry(id).expect("it is in the library").scenario());
            let edited = at_level(&run.trace, level).expect("it is a store");
            Headline::of(&Run::of(&edited.draft.build().expect("it is valid"))).title
        };
        assert_eq!(at("kv-first-updater-wins", Level::NoIsolation), "Two deposits at once");
        assert_eq!(at("kv-uncommitted-read", Level::Snapshot), "A deposit that fails");
        assert!(!at("kv-no-locks", Level::Serialisable).contains("lost update"));
    }

    #[test]
    fn a_timeout_calls_a_client_by_the_name_in_the_picture() {
        // The lost update, with Client 2 cut off after its read.
        let link = "#/play/138hKsQYAEWt2LXJlYWQtY29tbWl0dGVkAQEKCAIBBwIFARFHjYw7CsAgEESvMkWKSJpdS0NukQv460RhG6_\
            votjbDI_hzQRffI0ZHy4mevGzg9xhtQZ9owqbHjAZNe2p2SRlcXqtm5kL7AALEQ7E_LLRBQ";
        let run = Run::of(&Link::parse(link).expect("it is valid").scenario);

        let captions = run
            .beats
            .iter()
            .flat_map(|beat| [beat.caption.as_str(), beat.description()])
            .collect::<String>();
        let steps = (0..run.end()).map(|step| narrate::step(&run.trace, step)).collect::<String>();
        for text in [captions, steps] {
            assert!(text.contains("waiting for word from Client 2"), "{text}");
        }
    }

    #[test]
    fn an_edited_run_is_named_after_its_first_fault_and_counts_a_delay() {
        let message = "the 1st message from p2 to C";
        let text = format!(
            "protocol: 2pc\nparticipants: 3\nonce {message} is in flight: delay {message} by 100 ticks\n"
        );
        let run = Run::of(&Scenario::from_text(&text).expect("it is valid"));
        let Headline { title, about, .. } = Headline::of(&run);
        assert!(title.contains("YES from Payment"), "{title}");
        assert_eq!(about, "");
        assert_eq!(one_line(&run), format!("{title} · 2PC, 1 delay"));
    }
}
