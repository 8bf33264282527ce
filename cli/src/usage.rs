//! Puts clap's errors into one line, like every other error of the command.

use clap::{
    Command, CommandFactory, Error,
    error::{ContextKind, ContextValue, ErrorKind},
};

use crate::{answer::Problem, args::Args};

/// The number of commands that an error names for a misplaced flag.
const MAX_COMMANDS: usize = 3;

/// Returns the error for a command line that clap has rejected.
pub(crate) fn problem(error: &Error) -> Problem {
    let root = Args::command();
    if error.kind() == ErrorKind::DisplayHelpOnMissingArgumentOrSubcommand {
        let names: Vec<&str> = root.get_subcommands().map(Command::get_name).collect();
        let names = names.join(", ");
        return Problem::new(format_args!("missing command; expected one of {names}; see `-h`"));
    }

    // Clap's first paragraph states the error. The usage that follows is also in `-h`.
    let text = error.render().to_string();
    let text = text.strip_prefix("error: ").unwrap_or(&text);
    let lines: Vec<&str> = text.lines().map(str::trim).take_while(|it| !it.is_empty()).collect();
    let statement = lines.join(" ");

    let advice = match (owners(&root, error), spelling(error)) {
        (Some(owners), Some(spelling)) => format!("{owners}; {spelling}"),
        (owners, spelling) => owners.or(spelling).unwrap_or_else(|| "see `-h`".into()),
    };
    Problem::new(format_args!("{statement}; {advice}"))
}

/// Returns clap's suggestion for a misspelt command, flag or value.
fn spelling(error: &Error) -> Option<String> {
    let kinds =
        [ContextKind::SuggestedSubcommand, ContextKind::SuggestedArg, ContextKind::SuggestedValue];
    let nearest = match kinds.into_iter().find_map(|kind| error.get(kind))? {
        ContextValue::String(name) => name,
        // Clap sorts them from the least similar to the most.
        ContextValue::Strings(names) => names.last()?,
        _ => return None,
    };
    Some(format!("did you mean `{nearest}`?"))
}

/// Names the commands that have a flag which the current one lacks.
fn owners(root: &Command, error: &Error) -> Option<String> {
    let (ErrorKind::UnknownArgument, ContextValue::String(flag)) =
        (error.kind(), error.get(ContextKind::InvalidArg)?)
    else {
        return None;
    };

    let mut paths = Vec::new();
    find_owners(root, root.get_name(), flag.strip_prefix("--")?, &mut paths);
    let is_useful = (1..=MAX_COMMANDS).contains(&paths.len());
    is_useful.then(|| format!("it is a flag of `{}`", paths.join("` and `")))
}

fn find_owners(command: &Command, path: &str, flag: &str, paths: &mut Vec<String>) {
    if command.get_arguments().any(|own| own.get_long() == Some(flag) && !own.is_hide_set()) {
        paths.push(path.into());
    }
    for child in command.get_subcommands() {
        find_owners(child, &format!("{path} {}", child.get_name()), flag, paths);
    }
}
