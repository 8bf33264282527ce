//! Every text yields either errors or a program that runs, without a panic and with bounded work.

use coordinator_lab::{Program, Reason, Saving, TEMPLATES, classes, completions, format};
use proptest::{collection::vec, prelude::*, sample::select};

use crate::world::World;

/// Does everything with a text that one can do.
fn use_up(source: &str, choices: &[u32]) {
    classes(source);
    completions(source, "a");
    match Program::parse(source) {
        Err(errors) => {
            assert!(!errors.is_empty() && errors.len() <= Program::MAX_DIAGNOSTICS);
            for error in errors {
                let span = error.span.start as usize..error.span.end as usize;
                assert!(source.get(span).is_some(), "{error} is not in the text");
            }
            assert!(format(source).is_err());
        }
        Ok(program) => {
            let formatted = format(source).expect("the text has no errors");
            assert_eq!(words(&formatted), words(source));
            assert_eq!(format(&formatted).as_deref(), Ok(&*formatted));
            let again = Program::parse(&formatted).expect("the style changes no meaning");
            assert_eq!(again.warnings().len(), program.warnings().len());
            // One of its writes, since each takes as long as all the rest.
            let choice = choices.first().map_or(0, |choice| *choice as usize);
            let saving = if choice.is_multiple_of(2) { Saving::Omitted } else { Saving::Lazy };
            let write = choice / 2 % program.writes().len().max(1);
            let cheaper = program.with_saving(write, saving).expect("it is short");
            assert_eq!(cheaper.source().lines().count(), source.lines().count());
            let _ = program.tla();
            let mut world = World::new(&program, 3);
            for choice in choices {
                world.happen(*choice);
            }
        }
    }
}

/// A text without what a style may change.
fn words(source: &str) -> String {
    source.chars().filter(|character| !character.is_whitespace() && *character != ';').collect()
}

/// The words of the templates, and some that fit nowhere.
fn tokens() -> Vec<&'static str> {
    let mut tokens: Vec<&str> = TEMPLATES
        .iter()
        .flat_map(|template| template.source.split_inclusive(char::is_whitespace))
        .collect();
    tokens.extend([
        "{",
        "}",
        "(",
        ")",
        "\"",
        "//",
        "\n",
        ";",
        ",",
        "-",
        "99999999999",
        "é",
        "\u{0}",
        "\t",
    ]);
    tokens.sort_unstable();
    tokens.dedup();
    tokens
}

/// A text takes less than a run of a protocol, which `COORDINATOR_CASES` counts: so there are as many times more.
const TEXTS_A_RUN: u32 = 5;

/// How many texts each property is tried with: a few hundred, or more by the environment.
fn texts() -> ProptestConfig {
    let runs: Option<u32> = std::env::var("COORDINATOR_CASES").ok().and_then(|it| it.parse().ok());
    runs.map_or_else(ProptestConfig::default, |runs| {
        ProptestConfig::with_cases(runs.saturating_mul(TEXTS_A_RUN))
    })
}

proptest! {
    #![proptest_config(texts())]

    #[test]
    fn any_characters(source in any::<String>()) {
        use_up(&source, &[]);
    }

    #[test]
    fn any_words(words in vec(select(tokens()), 0..200)) {
        use_up(&words.concat(), &[]);
        let with_header = format!("lab 1\nprotocol \"x\"\njudge commit\n{}", words.concat());
        use_up(&with_header, &[]);
    }

    /// Templates with lines taken out, doubled or exchanged, and words replaced.
    #[test]
    fn templates_with_changes(
        template in select(TEMPLATES),
        changes in vec((any::<prop::sample::Index>(), any::<prop::sample::Index>(), 0..4), 1..4),
        word in select(tokens()),
        choices in vec(any::<u32>(), 60),
    ) {
        let mut lines: Vec<String> = template.source.lines().map(str::to_owned).collect();
        for (one, other, kind) in changes {
            let (one, other) = (one.index(lines.len()), other.index(lines.len()));
            match kind {
                0 => drop(lines.remove(one)),
                1 => lines.insert(other, lines[one].clone()),
                2 => lines.swap(one, other),
                _ => {
                    let old = lines[one].split_whitespace().last().unwrap_or_default().to_owned();
                    lines[one] = lines[one].replace(&old, word);
                }
            }
        }
        use_up(&lines.join("\n"), &choices);
    }
}

/// Short ones, so that there can be many: half of them get as far as the declarations.
#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn many_texts_are_read() {
    let tokens = tokens();
    let mut seed = 1_u64;
    let mut draw = |below: usize| {
        seed = seed.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1);
        usize::try_from(seed >> 40).expect("24 bits fit") % below
    };
    for text in 0..200_000 {
        let header = if text % 2 == 0 { "" } else { "lab 1\nprotocol \"x\"\njudge commit\n" };
        let words = (0..draw(24)).map(|_| tokens[draw(tokens.len())]);
        let source: String = core::iter::once(header).chain(words).collect();
        if let Err(errors) = Program::parse(&source) {
            assert!(!errors.is_empty(), "{source}");
        }
    }
}

/// Returns a program with these handlers, in which a call of `f7` runs `body` 40^7 times.
fn with_nested_calls(body: &str, handlers: &str) -> String {
    let function =
        |level| format!("fn f{level}() {{ {} }}\n", format!("f{}(); ", level - 1).repeat(40));
    let functions: String = (1..8).map(function).collect();
    format!(
        "lab 1\nprotocol \"x\"\njudge commit\nmessages {{ A: recovery }}\nrole participant {{\n\
         states {{ S: undecided; T: undecided }}\nvar x = {{}}\nfn f0() {{ {body} }}\n\
         {functions}{handlers}}}\n"
    )
}

#[test]
fn a_handler_with_exponentially_many_calls_stops_at_a_limit() {
    for (body, limit) in [("x += me", Reason::TooLong), ("send A to me", Reason::TooManyEffects)] {
        let program = Program::parse(&with_nested_calls(body, "on start { f7() }\n")).unwrap();
        let failure = World::new(&program, 1).processes[0].node.failure();
        assert_eq!(failure.map(|failure| failure.reason), Some(limit));
    }
}

#[test]
fn the_errors_for_a_repetitive_text_are_short() {
    let conditions = format!("on boot when log has {}\n", "a and log has ".repeat(4_000));
    let pieces = ["{", "(", "a-", "\"", "if ", "on A { "];
    let texts = pieces.map(|piece| piece.repeat(60_000 / piece.len()));
    for text in texts.into_iter().chain([with_nested_calls("", &conditions)]) {
        use_up(&text, &[]);
        let errors = Program::parse(&text).unwrap_err();
        let longest = errors.iter().map(|error| error.message.len()).max().unwrap();
        assert!(longest <= 300, "an error for `{text:.20}…` has {longest} bytes");
    }
}

#[test]
fn the_output_for_exponentially_many_paths_is_linear_in_the_source() {
    let branches = "if x == {} { x += me; goto T } else { x -= me }\n".repeat(1_000);
    for handlers in [
        "on start { f7() }\n".into(),
        format!("on start {{\n{branches}}}\n"),
        "on A in S when x == {} { f1() }\n".repeat(1_000),
    ] {
        let source = with_nested_calls("x += me; goto T", &handlers);
        use_up(&source, &[0; 20]);
        let program = Program::parse(&source).unwrap();
        assert!(program.warnings().len() <= Program::MAX_DIAGNOSTICS);
        assert!(program.transitions(0).len() <= handlers.matches("on ").count());
        assert!(format(&source).unwrap().len() <= 2 * source.len());
        let module = program.tla().unwrap();
        assert!(module.len() <= 20 * source.len(), "{} bytes of TLA+", module.len());
    }
}

#[test]
fn the_formatter_never_makes_a_source_too_long_to_parse() {
    let source = with_nested_calls("", &"//\n".repeat(20_000));
    assert!(Program::parse(&source).is_ok());
    let errors = format(&source).unwrap_err();
    assert!(errors[0].message.starts_with("The formatted source would be"), "{}", errors[0]);
}

#[test]
fn a_handler_has_one_transition_for_each_pair_of_states() {
    let states: Vec<String> = (0..64).map(|state| format!("S{state}: undecided")).collect();
    let handlers = "on A when x { if x { goto S0 } else { goto S0 } }\n".repeat(1_200);
    let source = format!(
        "lab 1\nprotocol \"x\"\njudge commit\nmessages {{ A: recovery }}\nrole participant {{\n\
         states {{ {} }}\nvar x = true\n{handlers}}}\n",
        states.join("; ")
    );
    assert_eq!(Program::parse(&source).unwrap().transitions(0).len(), 1_200 * 63);
}
