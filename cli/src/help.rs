//! Ends the `--help` of every command with its page in the manual.

use std::mem;

use clap::{Command, CommandFactory};

use crate::{args::Args, base_url::BaseUrl};

/// A page of the manual: the name of its file in `docs/` without `.md`, and an anchor or nothing.
type Page = (&'static str, &'static str);

/// The page of each command. A subcommand that is not listed has the page of its parent.
const PAGES: [(&str, Page); 21] = [
    ("coordinator list", ("cli", "#find-and-play-runs")),
    ("coordinator run", ("cli", "#find-and-play-runs")),
    ("coordinator compare", ("cli", "#compare-protocols-and-costs")),
    ("coordinator batch", ("cli", "#compare-protocols-and-costs")),
    ("coordinator cost", ("cli", "#compare-protocols-and-costs")),
    ("coordinator export", ("cli", "#export")),
    ("coordinator explain", ("cli", "#explain-a-run")),
    ("coordinator crash-map", ("cli", "#explain-a-run")),
    ("coordinator check", ("cli", "#search-every-schedule")),
    ("coordinator shrink", ("cli", "#search-every-schedule")),
    ("coordinator table", ("cli", "#search-every-schedule")),
    ("coordinator spec", ("cli", "#search-every-schedule")),
    ("coordinator lab", ("cli", "#write-your-own-protocol")),
    ("coordinator program", ("programs", "")),
    ("coordinator saga", ("sagas", "")),
    ("coordinator saga check", ("sagas", "#run-the-check")),
    ("coordinator saga fix", ("sagas", "#fixes")),
    ("coordinator saga run", ("cli", "#play-a-run")),
    ("coordinator saga new", ("sagas", "#choose-an-input")),
    ("coordinator design", ("designs", "")),
    ("coordinator completions", ("cli", "#shell-completions")),
];

/// Returns the parser of the command line.
pub(crate) fn command() -> Command {
    // An invalid URL must not hide the help. It is reported when a command runs.
    let base = BaseUrl::new(None).unwrap_or_default();
    with_manual(Args::command(), "coordinator", ("cli", ""), &base)
}

fn with_manual(mut command: Command, path: &str, inherited: Page, base: &BaseUrl) -> Command {
    let page = PAGES.iter().find(|(name, _)| *name == path).map_or(inherited, |(_, page)| *page);
    for child in command.get_subcommands_mut() {
        let path = format!("{path} {}", child.get_name());
        *child = with_manual(mem::take(child), &path, page, base);
    }
    let (name, anchor) = page;
    let url = base.page(&format!("learn/manual/{name}.html{anchor}"));
    let help = command.get_after_help().map(|help| format!("{help}\n\n")).unwrap_or_default();
    command.after_help(format!(
        "{help}Manual: {url} on the site, or docs/{name}.md{anchor} in the source."
    ))
}
