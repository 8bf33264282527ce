//! The output of `--help`: its width, its link to the manual and its list of JSON fields.

mod fields;

use std::fs;

use crate::heard::{Heard, command, program};

const CONTENTS: &str = include_str!("../../../docs/README.md");

/// Returns the words and the help of a command and of all its subcommands.
fn helps(words: &str) -> Vec<(String, String)> {
    let help = command(&format!("{words} --help")).exits(0).out;
    let rows = help.lines().skip_while(|line| *line != "Commands:").skip(1);
    let names = rows.map_while(|row| row.split_whitespace().next()).filter(|name| *name != "help");
    let mut all: Vec<_> = names.flat_map(|name| helps(&format!("{words} {name}"))).collect();
    all.push((words.trim().to_owned(), help));
    all
}

/// Returns the last sentence of a help text, on one line.
fn manual(help: &str) -> String {
    let start = help.rfind("\nManual:").expect(help);
    help[start..].split_whitespace().collect::<Vec<_>>().join(" ")
}

/// Returns the anchors that GitHub gives to the headings of a Markdown text.
fn anchors(text: &str) -> impl Iterator<Item = String> {
    let headings = text.lines().filter_map(|line| line.strip_prefix("##"));
    headings.map(|heading| {
        let kept = heading.chars().filter(|it| it.is_alphanumeric() || " -_".contains(*it));
        kept.collect::<String>().trim().to_lowercase().replace(' ', "-")
    })
}

#[test]
fn the_help_of_every_command_names_a_published_page_of_the_manual() {
    let helps = helps("");
    assert!(helps.len() > 30);
    for (words, help) in helps {
        let line = manual(&help);
        assert_eq!(manual(&command(&format!("{words} -h")).out), line);

        let target = line.split(' ').find_map(|word| word.strip_prefix("docs/")).expect(&help);
        let page = target.replace(".md", ".html");
        assert_eq!(
            line,
            format!("Manual: learn/manual/{page} on the site, or docs/{target} in the source.")
        );
        let (file, anchor) = target.split_once('#').unwrap_or((target, ""));
        let text = fs::read_to_string(format!("../docs/{file}")).expect(file);
        assert!(anchor.is_empty() || anchors(&text).any(|it| it == anchor), "{target}");
        assert!(CONTENTS.contains(&format!("]({file}): ")), "{file} is not in docs/README.md");
    }
}

#[test]
fn the_help_of_a_subcommand_names_its_own_manual_page_or_that_of_its_parent() {
    assert!(manual(&command("saga fix -h").out).contains("docs/sagas.md#fixes "));
    assert!(manual(&command("help program check").out).contains("docs/programs.md "));
}

#[test]
fn help_has_at_most_100_columns_in_a_pipe_or_a_wide_terminal() {
    for columns in ["", "200"] {
        let output = program().env("COLUMNS", columns).args(["check", "--help"]).output();
        let help = Heard::from(output.unwrap()).exits(0).out;
        assert!(help.lines().all(|line| line.chars().count() <= 100), "{help}");
    }
}

#[test]
fn help_gives_the_manual_page_as_a_url_if_the_base_url_is_set() {
    for (variable, site) in [
        ("http://127.0.0.1:8080", "http://127.0.0.1:8080/"),
        ("https://example.org/play/lab.html?from=a/b#/saga", "https://example.org/play/"),
        ("not a URL", ""),
    ] {
        let output = program().env("COORDINATOR_BASE_URL", variable).arg("--help").output();
        let help = Heard::from(output.unwrap()).exits(0).out;
        assert!(help.contains(&format!("\nManual: {site}learn/manual/cli.html ")), "{help}");
    }
}
