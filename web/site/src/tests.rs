use std::{collections::BTreeMap, path::Path, sync::LazyLock};

use coordinator_learn::course::Lesson;
use pulldown_cmark::{Event, Tag, TagEnd};

use super::*;

mod answers;
mod catalogue;
mod fairness;
mod implement;
mod interview;
mod lessons;
mod manual;
mod paths;
mod review;
mod rules;
mod scope;
mod search;
mod twins;
mod why;

/// The folder of the project.
fn project() -> PathBuf {
    let package = Path::new(env!("CARGO_MANIFEST_DIR"));
    package.ancestors().nth(2).expect("the crate is in the project's `web`").into()
}

/// The course and the manual. Tests share them, because reading them simulates every run.
static SITE: LazyLock<(Site, Manual)> = LazyLock::new(|| {
    let mut site = Site::read(&project(), &Runs::default(), |_| false);
    let manual = Manual::read(&project(), &site.pages, &mut site.complaints);
    (site, manual)
});

#[test]
fn the_texts_say_what_is_so() {
    let (Site { pages, complaints, .. }, _) = &*SITE;
    assert!(complaints.is_empty(), "{}", listed(complaints));
    assert!(!pages.is_empty());
}

/// A line break or a `>` can turn a claim into text, which is then shown and never checked.
#[test]
fn no_page_shows_its_markup() {
    let (pages, _) = page::read_all(&project());
    let shows_markup = |page: &&Page| {
        let events = pulldown_cmark::Parser::new(&page.text);
        let mut is_code = false;
        pulldown_cmark::TextMergeStream::new(events).any(|event| {
            match event {
                Event::Start(Tag::CodeBlock(_)) => is_code = true,
                Event::End(TagEnd::CodeBlock) => is_code = false,
                Event::Text(text) => {
                    return !is_code && (text.contains("](") || text.contains('`'));
                }
                _ => {}
            }
            false
        })
    };

    let broken: Vec<&str> = pages.iter().filter(shows_markup).map(|page| &*page.path).collect();
    assert_eq!(broken, [""; 0]);
}

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn the_checker_bears_out_every_claim() {
    let Site { complaints, .. } = Site::read(&project(), &Runs::default(), |_| true);
    assert!(complaints.is_empty(), "{}", listed(&complaints));
}

#[test]
fn prerequisites_come_first_and_the_fast_track_includes_its_own() {
    let (pages, _) = page::read_all(&project());
    let tasks: Vec<&Page> = pages.iter().filter(|page| page.kind == Kind::Task).collect();
    let is_fast = |task: &Page| Lesson::of_page(&task.slug).is_some_and(|lesson| lesson.is_fast);
    assert!(is_fast(tasks[0]));
    for (index, task) in tasks.iter().enumerate() {
        for name in &task.front.needs {
            let mut read =
                tasks[..index].iter().filter(|earlier| is_fast(earlier) || !is_fast(task));
            assert!(read.any(|it| it.is_called(name)), "{} skips {name}", task.slug);
        }
    }
}

#[test]
fn the_aliases_of_a_mistake_find_its_run_in_the_library() {
    use coordinator_engine::{
        scenario::{Entry, LIBRARY, entry},
        text_index::TextIndex,
    };

    let index = TextIndex::new(LIBRARY.iter().map(Entry::parts));
    let (pages, _) = page::read_all(&project());
    for page in pages.iter().filter(|page| page.kind == Kind::Mistake) {
        // A page that tells its story with a run of its own is named after the library's run.
        let run = page.front.run.as_deref().filter(|run| entry(run).is_some());
        let run = run.unwrap_or(&page.slug);
        for alias in page.front.aliases.iter().filter(|alias| entry(alias).is_none()) {
            let mut found = index.find(alias).texts.into_iter().take(5);
            assert!(
                found.any(|place| LIBRARY[place].id == run),
                "add “{alias}” to the symptoms of the run of {} in library.txt",
                page.slug
            );
        }
    }
}

/// Returns the search index of the pages without their bodies.
fn directory_of_summaries() -> coordinator_learn::directory::Directory {
    let (pages, _) = page::read_all(&project());
    let pages: Vec<(Page, Body)> = pages.into_iter().map(|page| (page, Body::default())).collect();
    let manual = Manual::read(&project(), &pages, &mut Vec::new());
    directory::of(&pages, &manual)
}

#[test]
fn questions_find_their_answers_among_the_first() {
    let directory = directory_of_summaries();
    for (question, address) in [
        ("why does 2PC block", "learn/interview/when-does-2pc-block.html#answer"),
        (
            "what happens if the coordinator crashes",
            "learn/interview/coordinator-crashes.html#answer",
        ),
        (
            "what if coordinator dies after commit",
            "learn/interview/coordinator-crashes.html#answer",
        ),
        ("two-phase commit blocks. Why?", "learn/interview/when-does-2pc-block.html#answer"),
        ("saga vs 2pc", "learn/interview/saga-or-2pc.html#answer"),
        ("crash after commit before send", "learn/concepts/coordinator-recovery.html"),
        ("in-doubt", "learn/concepts/in-doubt.html"),
        ("isolation", "learn/concepts/isolation.html"),
        ("what isolation level prevents a lost update", "learn/reference/isolation-levels.html"),
        ("isolation levels", "learn/reference/isolation-levels.html"),
        ("repeatable read", "learn/reference/isolation-levels.html"),
        ("for update", "learn/reference/isolation-levels.html"),
        (
            "customer charged twice",
            "learn/reference/common-mistakes.html#a-customer-is-charged-twice",
        ),
        (
            "webhook",
            "learn/reference/common-mistakes.html#a-cancelled-subscription-is-active-again",
        ),
        ("stale cache", "learn/reference/common-mistakes.html#a-cache-still-shows-the-old-price"),
        ("write skew", "learn/concepts/write-skew.html"),
        ("non-repeatable read", "learn/concepts/read-skew.html"),
        ("TCC", "learn/concepts/tcc.html"),
        ("heuristic", "learn/concepts/heuristic-decision.html"),
        ("one-phase", "learn/concepts/xa.html"),
        ("grade submissions", "learn/grade.html"),
        ("comparison", "learn/reference/comparison.html"),
        ("cheat sheet", "learn/reference/interview-sheet.html"),
        ("quiz", "learn/interview/index.html"),
        ("coordinator failure", "learn/concepts/coordinator-failure.html"),
        ("M13", "#/play/m13-fresh-voter"),
    ] {
        let found = directory.find(question);
        let first: Vec<&str> = found.entries.iter().take(3).map(|it| it.address.as_str()).collect();
        assert!(first.contains(&address), "{question}: {first:?}");
        assert_eq!(found.missing, None, "{question}");
    }
}

#[test]
fn a_term_finds_its_concept_first() {
    let directory = directory_of_summaries();
    for (query, title) in [
        ("heuristic", "Heuristic decision"),
        ("Split-brain", "Split brain"),
        ("two-phase commit", "Two-phase commit (2PC)"),
        ("coordinator", "Coordinator"),
        ("standby", "Standby"),
    ] {
        let first = directory.find(query).entries[0];
        assert_eq!((&*first.kind, &*first.title), ("Concept", title));
    }
    let missing = directory.find("raft zebra").missing.unwrap_or_default();
    assert!(missing.contains("“zebra”"), "{missing}");
}

/// Renders the chosen pages of the course, and returns their HTML by URL.
fn rendered(is_chosen: impl Fn(&Page) -> bool) -> BTreeMap<String, String> {
    let (root, runs) = (project(), Runs::default());
    let (pages, _) = page::read_all(&root);
    let references = References { pages: &pages, runs: &runs, root: &root, searches: false };
    let editions = |page| {
        // Blocks take most of the time, and affect no navigation.
        let (mut body, _) = body::read_body(page, &references);
        body.pieces.retain(|piece| matches!(piece, Piece::Html(_)));
        html::editions(page, &body, &references, &mut Figures::default(), "")
    };
    pages.iter().filter(|page| is_chosen(page)).flat_map(editions).collect()
}

/// Returns the errors in a page with this text.
fn complaints(text: &str) -> Vec<String> {
    let head = "+++\ntitle = \"A\"\nsummary = \"B\"\nrun = \"2pc-commit\"\n+++\n";
    let page = page::parse(Kind::Task, "a", "tasks/a.md", &format!("{head}{text}"))
        .expect("its front matter is right");
    let (pages, runs, root) = (vec![page.clone()], Runs::default(), project());
    let references = References { pages: &pages, runs: &runs, root: &root, searches: true };
    let (body, mut complaints) = body::read_body(&page, &references);
    complaints.extend(blocks_of(&page, &body, &references));
    complaints.into_iter().map(|it| format!("{}: {}", it.line, it.what)).collect()
}

#[test]
fn numbers_conditions_and_cells_are_held_against_the_runs() {
    let right = "It takes `= messages` or `= messages @ 2pc-presumed-commit`, [p1 waits](<claim: blocked(p1) @ x1>), \
                 [it blocks](<cell: 2pc F1 = S B>), [a run](run:2pc-abort), [itself](task:a), [a manual](manual:cli), \
                 [kept](test:web/site/src/tests.rs#the_texts_say_what_is_so).";
    assert_eq!(complaints(right), [""; 0]);
    for (text, wrong) in [
        (
            "`= mesages`",
            "6: `mesages`: column 1: unknown counter `mesages`. Did you mean `messages`?",
        ),
        ("a\n\n`= messages @ 9pc`", "8: cannot open the run `9pc`"),
        ("`= delays @ template:9pc`", "6: the Lab has no template `9pc`"),
        ("[x](<claim: delays = 4 @ template:percolator>)", "6: `delays = 4` does not hold"),
        ("[x](<claim: blocked(p1)>)", "6: `blocked(p1)` does not hold in `2pc-commit`"),
        ("[x](<cell: 2pc F1 = S NB>)", "6: the cell 2pc F1 is S B, not S NB"),
        ("[x](<cell: 2pc F9 = S>)", "6: the fault matrix has no column `F9`; it has F0 to F6"),
        ("[x](concept:blocking)", "6: there is no concept `blocking`"),
        (
            "[x](test:web/site/src/tests.rs#nothing)",
            "6: `web/site/src/tests.rs` has no test `nothing`",
        ),
        ("[x](manual:nothing)", "6: there is no manual `docs/nothing.md`"),
        ("[x](manual:cli#nothing)", "6: `docs/cli.md` has no heading with the anchor `#nothing`"),
        ("[x](lab:design/outbx)", "6: there is no pattern or bug `outbx`"),
        ("[x](task:a#fix-1)", "6: `tasks/a.md` has no exercise `fix-1`"),
        ("[x](lab:sagas)", "6: the Lab has no view `sagas`"),
        ("[x](elsewhere.html)", "6: unsupported link `elsewhere.html`"),
        ("<b>x</b>", "6: HTML is not allowed: write Markdown"),
        ("# A title", "6: headings begin with `##`"),
        ("```run\nrun = 3\n```", "7: invalid type: integer `3`, expected a string"),
        ("```runs\n```", "6: unknown block type `runs`"),
    ] {
        let found = complaints(text);
        assert!(found.first().is_some_and(|it| it.starts_with(wrong)), "{text}: {found:?}");
    }
}

/// A goal, reached by its solution.
const BREAK: &str = r#"
```break
start = "2pc-commit"
goal = "blocked(p1, p2, p3) and down(C) and faults <= 1"
may = ["crash"]
solution = "2pc-coordinator-crash"

[[wrong]]
run = "2pc-commit"
because = "down(C)"

[[hints]]
when = "up(C)"
nudge = "Who decides?"
```
"#;

#[test]
fn a_task_is_tried_from_three_sides() {
    assert_eq!(complaints(BREAK), [""; 0]);
    for (part, instead, wrong) in [
        ("blocked(p1, p2, p3) and down(C) and ", "", "`start` already reaches the goal"),
        (
            "\"2pc-coordinator-crash\"",
            "\"2pc-participant-crash\"",
            "the solution does not reach the goal",
        ),
        ("because = \"down(C)\"", "because = \"faults <= 1\"", "wrong run 1 fails on"),
        (
            "run = \"2pc-commit\"\nbec",
            "run = \"2pc-coordinator-crash\"\nbec",
            "wrong run 1 reaches the goal",
        ),
        (
            "may = [\"crash\"]",
            "may = [\"drop\"]",
            "the solution: This exercise does not let you crash a process.",
        ),
        ("may = [\"crash\"]", "may = [\"crash\", \"bomb\"]", "`may`: unknown fault type `bomb`"),
        ("up(C)", "down(C)", "no hint applies at step 0"),
        ("up(C)", "up(X)", "`up(X)`: column 4: unknown process `X`"),
    ] {
        assert!(BREAK.contains(part), "{part}");
        let found = complaints(&BREAK.replacen(part, instead, 1));
        assert!(found.iter().any(|it| it.contains(wrong)), "{instead}: {found:?}");
    }
    let idle = "'''\nprotocol: 2pc\nparticipants: 3\njust before C's 1st log write: crash C\nat tick 5: another transaction requests the rows of p1\n'''";
    let more = BREAK
        .replace("\"2pc-coordinator-crash\"", idle)
        .replace("may = [\"crash\"]\n", "")
        .replace(" and faults <= 1", "");
    let found = complaints(&more);
    assert!(found.iter().any(|it| it.contains("does not need its intervention 2")), "{found:?}");
}

#[test]
fn a_choice_is_right_or_wrong_for_the_reason_that_is_given() {
    let fix = "```fix\nrun = \"2pc-coordinator-crash\"\nask = \"?\"\ngoal = \"not blocked and not violated\"\n\
               [[choices]]\nsay = \"a\"\nset = \"protocol: 2pc-cooperative\"\nbecause = \"not blocked\"\nwhy = \"c\"\n\
               [[choices]]\nsay = \"b\"\nset = \"protocol: 3pc\"\nwhy = \"c\"\n```\n";
    assert_eq!(complaints(fix), [""; 0]);
    assert!(complaints(&fix.replace("\"c\"", "\"\""))[0].contains("`a` needs a `why`"));
    let unreasoned = complaints(&fix.replace("because = \"not blocked\"\n", ""));
    assert!(unreasoned[0].contains("`a` does not reach the goal"), "{unreasoned:?}");
    let misjudged =
        complaints(&fix.replace("because = \"not blocked\"", "because = \"not violated\""));
    assert!(misjudged[0].contains("`a` fails on"), "{misjudged:?}");
}

#[test]
fn exactly_one_choice_of_a_prediction_holds() {
    let predict = "```predict\nrun = \"2pc-commit\"\nask = \"?\"\nwhy = \"\"\n\
                   [[choices]]\nsay = \"a\"\nif = \"messages = 4N\"\n[[choices]]\nsay = \"b\"\nif = \"blocked\"\n```\n";
    assert_eq!(complaints(predict), [""; 0]);
    let unknown = complaints(&predict.replacen("why = \"\"", "why = \"`= mesages`\"", 1));
    assert!(unknown[0].contains("unknown counter `mesages`"), "{unknown:?}");
    let both = complaints(&predict.replace("\"blocked\"", "\"not blocked\""));
    assert!(both[0].contains("exactly one choice must hold"), "{both:?}");
}

#[test]
fn every_wrong_answer_can_say_why_it_fails() {
    let predict = |rest: &str| {
        complaints(&format!(
            "```predict\nrun = \"2pc-commit\"\nask = \"?\"\nwhy = \"\"\n{rest}\n```\n"
        ))
        .concat()
    };
    let choices = "[[choices]]\nsay = \"a\"\nif = \"messages = 4N\"\n[[choices]]\nsay = \"b\"\nif = \"violated\"\n";
    assert!(predict(choices).contains("the choice `b` needs a `why`"));
    assert_eq!(predict(&format!("{choices}why = \"Nothing fails.\"")), "");
    assert!(predict(&format!("{choices}why = \"[a](run:none)\"")).contains("cannot open the run"));
    assert!(predict(&choices.replace("4N\"", "4N\"\nwhy = \"Yes.\"")).contains("`a` is correct"));
    assert!(predict("answer = \"delays\"").contains("a wrong number cannot be explained"));
}

#[test]
fn a_hunt_has_one_right_implementation_and_a_schedule_for_each_other() {
    let hunt = "```hunt\nrun = \"2pc-commit\"\ngoal = \"violated\"\nask = \"?\"\n[[suspects]]\nmistake = \"none\"\n\
                [[suspects]]\nmistake = \"m1\"\nsolution = \"m1-yes-before-force\"\n```\n";
    assert_eq!(complaints(hunt), [""; 0]);
    let other = complaints(&hunt.replace("\"m1\"", "\"m2\""));
    assert!(other[0].contains("uses a different protocol"), "{other:?}");
    let two = complaints(&hunt.replace("solution = \"m1-yes-before-force\"\n", ""));
    assert!(two[0].contains("one suspect must be correct"), "{two:?}");
}

#[test]
fn a_claim_over_every_schedule_is_searched() {
    let prove = "```prove\nrun = \"2pc-commit\"\nquery = \"crashes=1&goal=blocked\"\nfinds = true\nclaim = \"?\"\n```\n";
    assert_eq!(complaints(prove), [""; 0]);
    for (part, instead, wrong) in [
        ("true", "false", "`finds` is false, but the search found a run. "),
        ("crashes=1", "crashes=0", "`finds` is true, but the search found no run"),
        ("crashes=1", "crash=1", "`query`: `crash=1`: unknown search setting"),
        ("goal=blocked", "goal=blocked&timeouts=1", "`query`: goal `blocked` needs unlimited"),
        ("goal=blocked", "goal=state:PRECOMMITTED", "`query`: goal `state:PRECOMMITTED` does not"),
        ("crashes=1", "crashes=9&losses=9&async", "`query`: no answer after"),
    ] {
        let found = complaints(&prove.replace(part, instead));
        assert!(found.iter().any(|it| it.contains(wrong)), "{instead}: {found:?}");
    }
}

#[test]
fn front_matter_is_read_or_its_line_is_named() {
    let parse = |text: &str| page::parse(Kind::Concept, "a", "concepts/a.md", text);
    for (text, line, wrong) in [
        ("title", 1, "missing front matter"),
        ("+++\ntitle = 3\n+++\n", 2, "invalid type"),
        ("+++\ntitle = \"a\"\nsumary = \"b\"\n+++\n", 3, "unknown field `sumary`"),
    ] {
        let complaint = parse(text).expect_err(text);
        assert_eq!(complaint.line, line, "{text}");
        assert!(complaint.what.starts_with(wrong), "{}", complaint.what);
    }
}

#[test]
fn a_protocol_to_write_is_tried_from_three_sides() {
    let page = fs::read_to_string(project().join("learn/course/stages/collect-votes.md"))
        .expect("it is there");
    let block = page.find("```write").map(|start| &page[start..]).expect("it has one");
    assert_eq!(complaints(block), [""; 0]);
    for (part, instead, wrong) in [
        (
            "start = \"votes-ignored\"",
            "start = \"votes-counted\"",
            "`start` already passes every check",
        ),
        ("answer = \"votes-counted\"", "answer = \"votes-ignored\"", "the answer does not pass"),
        (
            "because = \"AC3\"",
            "because = \"AC1\"",
            "wrong answer 1 fails on `AC3`, but `because` says `AC1`",
        ),
        (
            "with = \"if yes != {} {\"",
            "with = \"if yes == participants {\"",
            "wrong answer 1 passes",
        ),
        ("replace = \"if yes == ", "replace = \"if no == ", "0 times, not once"),
        ("\"votes-counted\"", "\"votes\"", "there is no `learn/course/stages/votes.lab`"),
    ] {
        assert!(block.contains(part), "{part}");
        let found = complaints(&block.replacen(part, instead, 1));
        assert!(found.iter().any(|it| it.contains(wrong)), "{instead}: {found:?}");
    }
}

#[test]
fn a_reported_quotation_needs_a_source() {
    let report = |text| complaints(&format!("## The symptom\n\n{text}\n"));
    for text in [
        "The coordinator's log grows.",
        "[\"It hangs.\"](https://example.org/1)",
        "It hangs.\n\n## The fix\n\nAnswer \"refused\".",
    ] {
        assert_eq!(report(text), [""; 0], "{text}");
    }
    for text in [
        "\"It hangs.\"",
        "“It hangs.”",
        "'It hangs.'",
        "> It hangs.",
        "[Another report](https://example.org/1) exists. \"It hangs.\"",
        "[\"It hangs.\"](run:2pc-commit)",
    ] {
        let found = report(text);
        assert_eq!(found.len(), 1, "{text}");
        assert!(found[0].starts_with("8: this quotation has no source"), "{found:?}");
    }
}
