//! Explains that the command of a program must follow `--`.

use coordinator_input::Kind;

use crate::{answer::Problem, args::Given, input, shell};

/// Returns the error for a `program` command whose arguments do not follow `--`.
pub(super) fn missing(given: &Given, arguments: &[String]) -> Problem {
    let suggest = |command: String| {
        Problem::new(format_args!(
            "the command that starts the program must follow `--`: use `{given} -- {command}`"
        ))
    };
    let as_typed = || suggest(shell::words(arguments));

    match arguments {
        [path] if input::is_path(path) => match input::identify(path) {
            Kind::Program(language) => suggest(input::launch(path, language)),
            kind @ Kind::Code(language) => Problem::new(format_args!(
                "{}. If it is a protocol nevertheless, use `{given} -- {}`",
                input::misplaced(path, kind).unwrap_or_else(as_typed).text(),
                input::launch(path, language)
            )),
            kind => input::misplaced(path, kind).unwrap_or_else(as_typed),
        },
        [address] if address.contains("#/") => input::instead_of_file(address),
        _ => as_typed(),
    }
}
