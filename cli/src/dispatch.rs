//! Turns `coordinator check FILE` into the command that checks that kind of file.
//!
//! The command line is rewritten before it is parsed, so the other command applies its own defaults and validation.

mod flags;
mod line;

use std::{ffi::OsString, path::Path};

use clap::{Command, CommandFactory};
use coordinator_input::Kind;

use crate::{
    answer::Problem,
    args::Args,
    input::{self, ROUTE},
};
use line::{Line, find_flag};

/// The commands that have a `check` of their own.
const GROUPS: [&str; 4] = ["saga", "design", "lab", "program"];

/// Returns the command line to parse, or an error that names the right command for the input.
pub(crate) fn command_line(words: Vec<OsString>) -> Result<Vec<OsString>, Problem> {
    let root = Args::command();
    let Some(line) = Line::split(&root, &words) else { return Ok(words) };
    match line.command[..] {
        ["check"] => Ok(check(&root, &line)?.unwrap_or_else(|| words.clone())),
        ["program", name] if name != "new" && line.last.is_empty() && !line.operands.is_empty() => {
            Err(without_dashes(name, &line))
        }
        _ => Ok(words),
    }
}

/// Returns the `check` subcommand of a group.
fn checker<'a>(root: &'a Command, group: &str) -> Option<&'a Command> {
    root.find_subcommand(group)?.find_subcommand("check")
}

/// Returns the command line of another checker, or `None` if the input is for `check` itself.
fn check(root: &Command, line: &Line<'_>) -> Result<Option<Vec<OsString>>, Problem> {
    let first_unknown = |command: Option<&Command>| {
        let mut names = line.flags.iter().map(|flag| flag.name);
        names.find(|name| {
            command.into_iter().chain([root]).all(|own| find_flag(own, name).is_none())
        })
    };
    let foreign = first_unknown(root.find_subcommand("check"));
    let use_instead = |why: &str, group| {
        Problem::new(format_args!("{why}: use `{}`", line.suggestion(group, "check")))
    };
    if line.operands.is_empty() && line.flags.iter().any(|flag| flag.name == "exec") {
        return Err(use_instead("`check` never runs code", "saga"));
    }

    let inputs = [&line.operands[..], &line.last].concat();
    let Some(&first) = inputs.first() else { return Ok(None) };
    let kind = kind_of(first);
    let group = match kind {
        Kind::SagaDefinition => "saga",
        Kind::Design => "design",
        Kind::Lab if foreign.is_some() && inputs.len() == 1 => "lab",
        Kind::Lab | Kind::Scenario | Kind::Unknown if inputs.len() > 1 => return Err(one_input()),
        Kind::Lab | Kind::Scenario | Kind::Unknown => {
            return foreign.map_or(Ok(None), |flag| Err(flags::of_another_command(root, flag)));
        }
        _ => return input::misplaced(first, kind).map_or(Ok(None), Err),
    };

    let is_alike = |other| other == kind || other == Kind::Assumptions && group == "saga";
    if !inputs[1..].iter().all(|other| is_alike(kind_of(other))) {
        return Err(one_input());
    }
    if let Some(flag) = first_unknown(checker(root, group)) {
        return Err(flags::inapplicable(root, flag, kind, group));
    }
    if let Some(flag) = foreign {
        return Err(use_instead(&format!("--{flag} is a flag of `{group} check`"), group));
    }
    if inputs.len() > 1 || is_folder(first) {
        return Err(use_instead("`check` takes one file, not several or a folder", group));
    }

    // Only `check` takes the bare code of a link.
    let route = if input::is_path(first) || first.contains("#/") { "" } else { ROUTE };
    Ok(Some(line.rewritten(group, &format!("{route}{first}"))))
}

/// Returns the kind of an argument. Only `saga check` searches folders.
fn kind_of(argument: &str) -> Kind {
    if is_folder(argument) { Kind::SagaDefinition } else { input::identify(argument) }
}

fn is_folder(argument: &str) -> bool {
    argument != "-" && input::is_path(argument) && Path::new(argument).is_dir()
}

fn one_input() -> Problem {
    Problem::new(
        "`check` takes one input: run it once for each, and quote an argument that has spaces",
    )
}

/// Returns the error for a `program` command whose arguments do not follow `--`.
fn without_dashes(name: &str, line: &Line<'_>) -> Problem {
    let start = line.start("program", name);
    let with = |command: String| {
        Problem::new(format_args!(
            "`program {name}` takes the command that starts a program, after `--`: use `{start} -- {command}`"
        ))
    };
    let as_typed = || with(line::quoted(&line.operands));
    match line.operands[..] {
        [path] if input::is_path(path) => match input::identify(path) {
            Kind::Program(language) => with(input::launch(path, language)),
            kind @ Kind::Code(language) => Problem::new(format_args!(
                "{}. If it is a protocol nevertheless, use `{start} -- {}`",
                input::misplaced(path, kind).unwrap_or_else(as_typed).text(),
                input::launch(path, language)
            )),
            kind => input::misplaced(path, kind).unwrap_or_else(as_typed),
        },
        [address] if address.contains("#/") => input::instead_of_file(address),
        _ => as_typed(),
    }
}
