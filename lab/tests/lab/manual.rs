//! What the manual shows can be run, and it explains every word.

use coordinator_lab::{Program, TEMPLATES, completions, format};

use crate::{changed, program, template, told};

const MANUAL: &str = include_str!("../../../learn/course/reference/lab.md");

const TUTORIAL: &str = include_str!("../../../learn/course/reference/first-protocol.md");

/// The blocks of code behind this word.
fn blocks(info: &str) -> Vec<&'static str> {
    blocks_of(MANUAL, info)
}

fn blocks_of(text: &'static str, info: &str) -> Vec<&'static str> {
    let blocks = text.split("```").skip(1).step_by(2);
    blocks.filter_map(|block| block.strip_prefix(info)?.strip_prefix('\n')).collect()
}

#[test]
fn its_programs_run() {
    let sources = blocks("lab");
    assert_ne!(sources, [""; 0]);
    for source in sources {
        let program = program(source);
        assert_eq!(format(source).as_deref(), Ok(source));
        assert_eq!(told(program.warnings()), [""; 0]);
    }
}

#[test]
fn its_saga_and_declarations_compile_without_warnings() {
    for (info, before) in [
        ("lab saga", ""),
        ("lab steps", template("saga-orchestrated")),
        ("lab last resource", template("2pc")),
    ] {
        let source = [before, blocks(info)[0]].concat();
        assert_eq!(program(&source).warnings(), [], "{info}");
        assert_eq!(format(&source), Ok(source));
    }
}

#[test]
fn the_tutorial_shows_what_the_template_has() {
    let parts = blocks_of(TUTORIAL, "lab part");
    assert_ne!(parts, [""; 0]);
    let template = TEMPLATES.iter().find(|template| template.id == "2pc").expect("there is one");
    for part in parts {
        assert!(template.source.contains(part), "{part}");
    }
}

#[test]
fn its_statements_and_values_mean_something() {
    for statements in blocks("lab statements") {
        program(&changed(&[("    goto WAIT\n", statements)]));
    }
    let values: Vec<&str> = blocks("lab values").iter().flat_map(|block| block.lines()).collect();
    assert!(values.len() > 10);
    for value in values {
        program(&changed(&[(
            "    goto WAIT\n",
            &format!("    let value = {value}\n    goto WAIT\n"),
        )]));
    }
}

#[test]
fn it_has_every_word_and_limit() {
    for word in completions("", "") {
        let ends = |character: char| !character.is_alphanumeric() && character != '-';
        let is_there = MANUAL.split(ends).any(|known| known == word);
        let is_phrase = word.contains(' ') && MANUAL.contains(&format!("`{word}`"));
        assert!(is_there || is_phrase, "learn/course/reference/lab.md does not explain `{word}`");
    }
    assert!(MANUAL.contains(&format!("| text | {} bytes |", Program::MAX_LENGTH)));
    assert!(MANUAL.contains(&format!("(0 to {})", Program::MAX_NUMBER)));
}
