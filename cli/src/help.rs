//! Completes the help that clap derives from the arguments.
//!
//! `-h` fits a screen: it has the common options and the examples. `--help` has every option and the whole text of the
//! command. Both end with the command's page in the manual.

mod options;
#[cfg(test)]
mod tests;
mod topics;

use std::mem;

use clap::{Command, CommandFactory};

use crate::{args::Args, base_url::BaseUrl};
use topics::{TOPICS, Topic};

/// Longer lines are hard to read, even if the terminal has room for them.
const MAX_WIDTH: usize = 100;

/// Returns the parser of the command line.
pub(crate) fn command() -> Command {
    // An invalid URL must not hide the help. It is reported when a command runs.
    let base = BaseUrl::new(None).unwrap_or_default();
    with_help(Args::command(), "coordinator", &base).max_term_width(MAX_WIDTH)
}

/// Completes the help of the command that `path` starts, and of its subcommands.
fn with_help(mut command: Command, path: &str, base: &BaseUrl) -> Command {
    for child in command.get_subcommands_mut() {
        let path = format!("{path} {}", child.get_name());
        *child = with_help(mem::take(child), &path, base);
    }

    let command = command.mut_args(options::arrange);
    let Some(position) = TOPICS.iter().position(|topic| topic.command == path) else {
        return command;
    };

    let topic = &TOPICS[position];
    let manual = manual(topic, base);
    command
        .display_order(position)
        .after_help(format!(
            "{}\n\nUse --help for all options and details.\n{manual}",
            topic.examples()
        ))
        .after_long_help(format!("{}\n\n{manual}", topic.text()))
}

/// Returns the sentence that names a command's page in the manual.
fn manual(topic: &Topic, base: &BaseUrl) -> String {
    let (name, anchor) = topic.page.split_at(topic.page.find('#').unwrap_or(topic.page.len()));
    let url = base.page(&format!("learn/manual/{name}.html{anchor}"));
    format!("Manual: {url} on the site, or docs/{name}.md{anchor} in the source.")
}
