//! Walks clap's tree of commands, so that a new command is tested too.

use clap::{Command, CommandFactory};

use super::MAX_WIDTH;
use crate::args::Args;

fn command() -> Command {
    Args::command()
}

/// Returns every command, with the words that start it.
fn commands() -> Vec<(String, Command)> {
    let mut found = Vec::new();
    let mut pending = vec![("coordinator".to_owned(), command())];
    while let Some((path, parent)) = pending.pop() {
        let children = parent.get_subcommands();
        pending
            .extend(children.map(|child| (format!("{path} {}", child.get_name()), child.clone())));
        found.push((path, parent));
    }
    found
}

/// Returns the help that a flag prints in a terminal of this width.
fn help(path: &str, flag: &str, columns: usize) -> String {
    let words = path.split(' ').chain([flag]);
    command().term_width(columns).try_get_matches_from(words).unwrap_err().to_string()
}

/// Returns whether the help fits a terminal of this width. Clap never wraps the usage, which may take the maximum.
fn fits(help: &str, columns: usize) -> bool {
    help.lines().all(|line| {
        line.chars().count() <= if line.starts_with("Usage:") { MAX_WIDTH } else { columns }
    })
}

#[test]
fn short_help_fits_a_screen() {
    for (path, _) in commands() {
        for (columns, lines) in [(100, 40), (80, 48)] {
            let help = help(&path, "-h", columns);
            assert!(help.lines().count() <= lines, "at {columns} columns:\n{help}");
            assert!(fits(&help, columns), "at {columns} columns:\n{help}");
            assert!(help.contains("Use --help for"), "{help}");
        }
    }
}

#[test]
fn long_help_is_wrapped_and_keeps_its_tables() {
    for (path, command) in commands() {
        let text = command.get_after_long_help().expect(&path).to_string();
        let (text, _) = text.split_once("\n\nManual:").expect(&text);
        let is_placeholder = |line: &str| line.starts_with('{') && !line.contains(' ');
        assert!(!text.lines().any(is_placeholder), "{text}");

        for columns in [80, 100] {
            let help = help(&path, "--help", columns);
            assert!(fits(&help, columns), "at {columns} columns:\n{help}");
            assert!(help.contains(text), "at {columns} columns:\n{help}");
        }
    }
}

#[test]
fn every_command_has_examples_that_parse() {
    for (path, _) in commands() {
        let help = help(&path, "-h", 80);
        let lines = help.lines().skip_while(|line| *line != "Examples:").skip(1);
        let examples: Vec<&str> = lines.take_while(|line| !line.is_empty()).collect();
        assert!((1..=3).contains(&examples.len()), "{help}");

        for example in examples {
            assert!(example.trim_start().starts_with(&path), "{path}: {example}");
            if let Err(error) = command().try_get_matches_from(shlex::split(example).unwrap()) {
                panic!("{example}: {error}");
            }
        }
    }
}

#[test]
fn the_commands_for_a_newcomer_come_first() {
    let help = help("coordinator", "-h", 100);
    let rows = help.lines().skip_while(|line| *line != "Commands:").skip(1);
    let first: Vec<&str> = rows.filter_map(|row| row.split_whitespace().next()).take(3).collect();
    assert_eq!(first, ["check", "explain", "run"]);
}

#[test]
fn program_check_does_not_offer_the_flag_that_it_refuses() {
    assert!(!help("coordinator program check", "--help", 100).contains("--symmetry"));
    assert!(help("coordinator lab check", "--help", 100).contains("--symmetry"));

    let words = "coordinator program check --symmetry -- python3".split(' ');
    assert!(command().try_get_matches_from(words).is_ok());
}
