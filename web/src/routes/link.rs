//! Parses the runs that the playground can play.
//!
//! The code for service designs, workflows and the Lab's templates is in a chunk of its own. Until
//! [`enable_programs`] has been called, a release build rejects their links.
//! [`Link::parse_without_program`] and `Entry::scenario` link that code, so Play and the embedded
//! player must not call them.

use std::cell::Cell;

use coordinator_engine::scenario::{Link, LinkError, entry};

type Parser = fn(&str) -> Result<Link, LinkError>;

/// The parser before any chunk has loaded. Only a release build has chunks.
const FIRST: Option<Parser> = if cfg!(in_parts) { None } else { Some(parse_playable) };
/// The length from which a part of a URL can be the code of a program, which contains its source.
const MIN_CODE_LENGTH: usize = 48;

thread_local! {
    static WITH_PROGRAMS: Cell<Option<Parser>> = const { Cell::new(FIRST) };
}

/// Parses a link to a built-in protocol, a workflow, a design, or a template that runs in Play.
pub(crate) fn parse(text: &str) -> Result<Link, LinkError> {
    WITH_PROGRAMS.get().unwrap_or(Link::parse_built_in)(text)
}

fn parse_playable(text: &str) -> Result<Link, LinkError> {
    Link::parse_without_program(text).or_else(|error| match &error {
        LinkError::Protocol(id) if id == "lab" => Link::parse_template(text).or(Err(error)),
        _ => Err(error),
    })
}

/// Makes the playground accept programs. The caller's chunk gets their code.
pub fn enable_programs() {
    WITH_PROGRAMS.set(Some(parse_playable));
}

/// Returns whether a URL, a code or a name has a program that cannot be parsed yet.
pub(crate) fn awaits_programs(address: &str) -> bool {
    WITH_PROGRAMS.get().is_none() && has_program(address)
}

/// Returns the message for an error of [`parse`].
pub(crate) fn describe(error: &LinkError) -> String {
    if lacks_code(error) {
        return "the code for this kind of run failed to load: reload the page".into();
    }
    error.to_string()
}

/// Returns whether an error of [`parse`] means only that the chunk for programs has not loaded.
pub(crate) fn lacks_code(error: &LinkError) -> bool {
    WITH_PROGRAMS.get().is_none() && needs_chunk(error)
}

fn needs_chunk(error: &LinkError) -> bool {
    matches!(error, LinkError::Protocol(id) if ["design", "workflow", "lab"].contains(&&**id))
}

fn has_program(address: &str) -> bool {
    // Other words are skipped, because building their error parses every library run.
    let may_be_run = |word: &&str| word.len() >= MIN_CODE_LENGTH || entry(word).is_some();
    let mut runs = address.split(['/', ',', '?', '@']).map(str::trim).filter(may_be_run);
    runs.any(|run| Link::parse_built_in(run).is_err_and(|error| needs_chunk(&error)))
}

#[cfg(test)]
mod tests {
    use coordinator_design::pattern_source;
    use coordinator_engine::scenario::LIBRARY;
    use coordinator_explain::design;

    use super::*;

    const FORMS: [&str; 4] =
        ["RUN", "#/play/RUN@3/1", "#/embed/RUN?show=both", "#/compare/2pc,RUN"];

    #[test]
    fn a_design_is_found_in_every_form_of_url() {
        let report = design::check(pattern_source("outbox-dual-write").unwrap()).unwrap();
        let link = report.run.link.unwrap();
        let code = link.rsplit('/').next().unwrap();
        assert!(FORMS.iter().all(|form| has_program(&form.replace("RUN", code))));
    }

    #[test]
    fn only_the_library_runs_with_a_program_wait_for_the_chunk() {
        for entry in LIBRARY {
            let scenario = entry.scenario();
            let code = Link::new(scenario.clone()).code();
            for (form, run) in FORMS.iter().flat_map(|form| [(form, entry.id), (form, &code)]) {
                let url = form.replace("RUN", run);
                assert_eq!(has_program(&url), scenario.program.is_some(), "{url}");
            }
            assert_eq!(parse(entry.id).unwrap().scenario, scenario);
        }
    }
}
