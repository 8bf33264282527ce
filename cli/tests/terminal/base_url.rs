//! `--base-url` and `COORDINATOR_BASE_URL`.

use crate::heard::{command, program, say, say_with};

const SITE: &str = "https://example.org/play/";

#[test]
fn commands_on_built_in_and_lab_protocols_prefix_all_their_links_with_the_base_url() {
    let source = command("lab new 2pc").out;
    for line in [
        "run 2pc",
        "run 2pc --json",
        "compare 2pc 3pc",
        "batch 2pc-coordinator-crash --seeds 0..2",
        "batch 3pc-naive --seeds 0..2 --search --json",
        "cost 2pc",
        "check 2pc-unilateral --participants 2 --crashes 1 --json",
        "shrink 2pc-coordinator-crash",
        "table --protocol 2PC-Unilateral --memory 4 --json",
        "export 2pc-commit --format svg",
        "export 2pc-commit --format animation",
        "export 2pc-commit --format rust-test",
        "lab run -",
        "lab check - --participants 1 --goal commit --json",
        "lab writes - --participants 1 --json",
    ] {
        let args: Vec<&str> = line.split(' ').chain(["--base-url", SITE]).collect();
        let heard = say_with(&args, &source);
        let links = heard.out.matches("#/play/").count();
        assert!(links > 0, "{line}: {}", heard.err);
        assert_eq!(heard.out.matches(&format!("{SITE}#/play/")).count(), links, "{line}");
    }
}

#[test]
fn a_base_url_is_normalised_and_the_resulting_links_are_accepted_as_input() {
    let plain = command("run 2pc --participants 4 --json");
    for (given, site) in [
        ("", ""),
        ("http://127.0.0.1:8080", "http://127.0.0.1:8080/"),
        ("HTTPS://example.org/v1.2", "https://example.org/v1.2/"),
        ("https://example.org/play/#/play/x5", SITE),
        ("http://[::1]/é/index.html?a=1&b=2", "http://[::1]/é/index.html?a=1&b=2"),
    ] {
        let heard = command(&format!("--base-url={given} run 2pc --participants 4 --json"));
        assert_eq!(heard.out, plain.out.replace("#/play/", &format!("{site}#/play/")));
        let again = say(&["run", heard.json()["link"].as_str().unwrap(), "--json"]);
        assert_eq!(again.out, plain.out);
    }
}

#[test]
fn an_invalid_base_url_is_refused() {
    for (url, why) in [
        ("example.org", "not a valid URL"),
        ("https://example.org/a b", "not a valid URL"),
        ("localhost:8080", "must start with http://"),
        ("https:///play", "no host"),
        ("http://example.org:99999", "invalid port"),
        ("https://me:secret@example.org", "password"),
    ] {
        say(&["run", "2pc", "--base-url", url]).is_refused_with(&["--base-url", why]);
    }
}

#[test]
fn the_base_url_flag_overrides_the_environment_variable() {
    let printed = |variable: &str, flags: &[&str]| {
        let mut program = program();
        program.env("COORDINATOR_BASE_URL", variable).args(["run", "2pc"]).args(flags);
        let output = program.output().unwrap();
        String::from_utf8([output.stdout, output.stderr].concat()).unwrap()
    };
    assert!(printed(SITE, &[]).contains(SITE));
    assert!(printed(SITE, &["--base-url="]).contains("Link: #/play/"));
    assert!(printed("wrong", &["--base-url", SITE]).contains(SITE));
    assert!(printed("wrong", &[]).contains("COORDINATOR_BASE_URL is not a valid URL"));
}

#[test]
fn an_exported_svg_escapes_the_base_url_and_does_not_insert_it_into_the_title() {
    let args = ["export", "-", "--format=svg", "--base-url=https://example.org/?a&b"];
    let svg = say_with(&args, "protocol: 2pc\ntitle: Like #/play/x5").out;
    assert!(svg.contains("<title>Like #/play/x5") && svg.contains("/?a&amp;b#/play/1"), "{svg}");
}
