//! Splits a command line, which may mix the flags of several commands, into its parts.

use std::ffi::OsString;

use clap::{Arg, Command};

use super::{GROUPS, checker};
use crate::shell::word;

/// A flag as it was given, without its dashes.
pub(super) struct Flag<'a> {
    pub(super) name: &'a str,
    value: Option<&'a str>,
}

/// The parts of a command line.
pub(super) struct Line<'a> {
    program: &'a OsString,
    /// The names of the subcommands.
    pub(super) command: Vec<&'a str>,
    pub(super) flags: Vec<Flag<'a>>,
    /// The other arguments before `--`.
    pub(super) operands: Vec<&'a str>,
    /// The arguments after `--`.
    pub(super) last: Vec<&'a str>,
}

/// Returns the definition of a command's flag.
pub(super) fn find_flag<'a>(command: &'a Command, name: &str) -> Option<&'a Arg> {
    command.get_arguments().find(|flag| flag.get_long() == Some(name))
}

/// Joins arguments for a POSIX shell.
pub(super) fn quoted(words: &[&str]) -> String {
    words.iter().map(|text| word(text)).collect::<Vec<_>>().join(" ")
}

impl<'a> Line<'a> {
    /// Returns `None` if the line asks for help, is not Unicode, or has a flag that is unknown or lacks its value.
    pub(super) fn split(root: &Command, words: &'a [OsString]) -> Option<Self> {
        let (program, words) = words.split_first()?;
        let words: Vec<&str> = words.iter().map(|word| word.to_str()).collect::<Option<_>>()?;
        let mut line = Self {
            program,
            command: Vec::new(),
            flags: Vec::new(),
            operands: Vec::new(),
            last: Vec::new(),
        };

        let mut current = root;
        let mut words = words.into_iter();
        while let Some(word) = words.next() {
            if word == "--" {
                line.last.extend(&mut words);
            } else if word.starts_with('-') && word != "-" {
                let flag = word.strip_prefix("--")?;
                let (name, mut value) =
                    flag.split_once('=').map_or((flag, None), |(name, value)| (name, Some(value)));
                let checkers = GROUPS.iter().filter_map(|group| checker(root, group));
                let mut commands = [current, root].into_iter().chain(checkers);
                if needs_value(commands.find_map(|command| find_flag(command, name))?)
                    && value.is_none()
                {
                    value = Some(words.next().filter(|next| !next.starts_with("--"))?);
                }
                line.flags.push(Flag { name, value });
            } else if current.has_subcommands() {
                current = current.find_subcommand(word)?;
                line.command.push(word);
            } else {
                line.operands.push(word);
            }
        }
        Some(line)
    }

    /// Returns the line that gives the same flags and one input to the `check` of a group.
    pub(super) fn rewritten(&self, group: &str, input: &str) -> Vec<OsString> {
        let flags = self.flags.iter().map(|Flag { name, value }| match value {
            Some(value) => format!("--{name}={value}"),
            None => format!("--{name}"),
        });
        let words = [group, "check"].map(String::from).into_iter().chain(flags);
        let words = words.chain(["--", input].map(String::from));
        [self.program.clone()].into_iter().chain(words.map(OsString::from)).collect()
    }

    /// Returns the text of another command with the same flags.
    pub(super) fn start(&self, group: &str, name: &str) -> String {
        let mut words = vec![format!("coordinator {group} {name}")];
        for Flag { name, value } in &self.flags {
            words.push(format!("--{name}"));
            words.extend(value.map(word));
        }
        words.join(" ")
    }

    /// Returns the text of another command with the same flags and arguments.
    pub(super) fn suggestion(&self, group: &str, name: &str) -> String {
        let dashes: &[&str] = if self.last.is_empty() { &[] } else { &["--"] };
        let arguments = quoted(&[&self.operands[..], dashes, &self.last].concat());
        format!("{} {arguments}", self.start(group, name)).trim_end().into()
    }
}

fn needs_value(flag: &Arg) -> bool {
    flag.get_action().takes_values()
        && flag.get_num_args().is_none_or(|count| count.min_values() > 0)
}
