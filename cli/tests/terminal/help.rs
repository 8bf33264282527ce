//! The page of the manual that `--help` names.

use crate::heard::{Heard, command, program};

/// `tests/tidy` checks that each file and anchor in this list exists.
const PRINTED: &str = include_str!("../../../tests/tidy/printed.txt");
const CONTENTS: &str = include_str!("../../../docs/README.md");

/// Returns the help of a command and of all its subcommands.
fn helps(words: &str) -> Vec<String> {
    let help = command(&format!("{words} --help")).exits(0).out;
    let rows = help.lines().skip_while(|line| *line != "Commands:").skip(1);
    let names = rows.map_while(|row| row.split_whitespace().next()).filter(|name| *name != "help");
    let mut all: Vec<String> = names.flat_map(|name| helps(&format!("{words} {name}"))).collect();
    all.push(help);
    all
}

#[test]
fn every_command_names_a_published_page() {
    let helps = helps("");
    assert!(helps.len() > 30);
    for help in helps {
        let line = help.lines().last().unwrap();
        let target = line.split(' ').find_map(|word| word.strip_prefix("docs/")).expect(&help);
        let page = target.replace(".md", ".html");
        assert_eq!(
            line,
            format!("Manual: learn/manual/{page} on the site, or docs/{target} in the source.")
        );
        let is_listed = PRINTED.lines().any(|it| it.strip_prefix("docs/") == Some(target));
        assert!(is_listed, "add docs/{target} to tests/tidy/printed.txt");
        let file = target.split('#').next().unwrap();
        assert!(CONTENTS.contains(&format!("]({file}): ")), "{file} is not in docs/README.md");
    }
}

#[test]
fn a_subcommand_has_its_own_page_or_that_of_its_parent() {
    let help = command("saga fix -h").out;
    assert!(help.contains("Exit status: ") && help.contains("docs/sagas.md#fixes "), "{help}");
    assert!(command("help program check").out.contains("docs/programs.md "));
}

#[test]
fn the_page_is_a_url_if_the_site_is_known() {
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
