//! Tests the sources that `Design::parse` accepts, and its errors for the others.

use coordinator_design::{Design, PATTERNS, Ruling, SearchLimits, classes};
use coordinator_lab::{Class, Diagnostic, Span};

fn with_role(declarations: &str) -> String {
    format!(
        "design 1 \"T\"\nrole Shop {{\n  saved n = 0, ids = {{}}, ok = true, state = \"paid\"\n  \
         {declarations}\n}}\nalways \"r\": Shop.ok\n"
    )
}

fn with_job(statements: &str) -> String {
    with_role(&format!("on ECHO(x) {{ return x }}\n  once \"job\" {{\n    {statements}\n  }}"))
}

fn with_rule(condition: &str) -> String {
    with_job("").replace("Shop.ok", condition)
}

fn range(span: Span) -> std::ops::Range<usize> {
    span.start as usize..span.end as usize
}

fn parsed(source: &str) -> Design {
    Design::parse(source).unwrap_or_else(|errors| panic!("{source}\n{}", errors[0]))
}

fn error(source: &str) -> Diagnostic {
    Design::parse(source).map(drop).expect_err(source).remove(0)
}

/// Each row has a source with `«»` around the error, and a part of the message. Any fix must make the source valid.
fn assert_errors(wrap: fn(&str) -> String, rows: &[(&str, &str)]) {
    let mut failures = Vec::new();
    for (row, part) in rows {
        let expected = wrap(row);
        let mut source = expected.replace(['«', '»'], "");
        let (Diagnostic { span, message, fix, .. }, mut marked) = (error(&source), source.clone());
        marked.replace_range(range(span), &format!("«{}»", &source[range(span)]));
        if marked != expected || !message.contains(part) {
            failures.push(format!("{row}: at `{}`: {message}", &source[range(span)]));
        } else if let Some(fix) = fix {
            source.replace_range(range(fix.span), &fix.text);
            parsed(&source);
        }
    }
    assert!(failures.is_empty(), "{}", failures.join("\n"));
}

#[test]
fn habits_from_other_languages_get_a_remedy() {
    let rows = [
        ("if ok«&&»ok { }", "`and`"),
        ("ok = ok «||» ok", "`or`"),
        ("ok = ok «AND» (ok)", "`and`"),
        ("if«!»ok { }", "`not`"),
        ("if (n «=» 1) { }", "`==`"),
        ("if n «!==» 1 { }", "`!=`"),
        ("state = «'new'»", "straight double quotes"),
        ("state = «“can’t pay”»", "straight double quotes"),
        ("state = «\"new»", "not closed"),
        ("ids = «[»]", "Write a set"),
        ("ids«[»n] = 1", "indexing"),
        ("if ids«[»n] { }", "indexing"),
        ("ids«.»add(1)", "`set += x`"),
        ("«while» (ok) { }", "no loops"),
        ("«for» x in ids { }", "no loops"),
        ("state = «null»", "no null"),
        ("n = -1 + «-»n", "(0 - n)"),
        ("n = n «*» 2", "only arithmetic"),
        ("n«++»", "+= 1"),
        ("n = 1«.»5", "whole"),
        ("«send» ECHO(1) to Shop", "`publish"),
        ("«emit»(1)", "`publish"),
        ("«If» ok { }", "`if`"),
        ("ok = «True»", "`true`"),
        ("if ok { } «elif» ok { }", "`else if`"),
        ("«const» x = 1", "`let`"),
        ("n = «len»(ids)", "`count`"),
        ("«/*» note */", "`//`"),
        ("let caf«é» = 1", "ASCII"),
        ("«\u{1b}»", "U+001B"),
    ];
    assert_errors(with_job, &rows);
}

#[test]
fn mistakes_in_statements_get_a_remedy() {
    let rows = [
        ("«publsh» ECHO(1) to Shop", "`publish`"),
        ("publish «Echo»(1) to Shop", "`ECHO`"),
        ("publish «job» to Shop", "no handler `on job`"),
        ("publish ECHO(1) to «Shops»", "`Shop`"),
        ("publish «ECHO» to Shop", "takes 1 argument, but gets 0"),
        ("«publish ECHO(1)»", "to Role"),
        ("n = «call» ECHO(1) to Shop", "let reply"),
        ("transaction { let x = «call» ECHO(1) to Shop }", "before it commits"),
        ("transaction { «publish» ECHO(1) to Shop }", "before it commits"),
        ("transaction { «transaction» { } }", "before or after"),
        ("«either» { }", "second branch"),
        ("return 1 «fail»", "must be last"),
        ("«return»\nn = 1", "must be last"),
        ("let «n» = 1", "already a value"),
        ("let «to» = 1", "keyword"),
        ("«stat» = \"new\"", "`state`"),
        ("state = «shipped»", "in quotes"),
        ("n = «Shop».n", "Only rules"),
        ("ids = {x in ids where true} n = «x»", "no value `x`"),
        ("if state == «\"payd\"» { }", "`paid`"),
        ("if «running»(ECHO) { }", "job's `when`"),
        ("ok = 0 < n «<» 2", "`and`"),
        ("n = «1000000»", "6 digits"),
        ("ids = {1, «}»", "last comma"),
        ("«assume no late calls»", "start of the role"),
        ("if ok «{»\n      n = 1", "not closed"),
    ];
    assert_errors(with_job, &rows);
}

#[test]
fn mistakes_in_declarations_get_a_remedy() {
    let roles = [
        ("on A { «later» = 1 }\nmemory later = 0", "declaration on line 5"),
        ("on A { } on «A» { }", "already has"),
        ("on A(a, a) { n = «a» }", "Two parameters"),
        ("on A «when» ok { }", "use `if`"),
        ("every «relay» { }", "double quotes"),
        ("every \"relay\" when not running(«relay») { }", "`\"relay\"`"),
        ("on A { } may \"a\" when ok and «running(A)» { }", "`not running"),
        ("on A { } may \"a\" when not (ok or not «running(A)») { }", "`not running"),
        ("on A { } may \"a\" when not «running(A) == ok» { }", "`not running"),
        ("«Memory» a = 0 on A { }", "`memory`"),
        ("saved a = «min({})»", "empty"),
        ("«assume» no crashes", "start of a role"),
    ];
    assert_errors(with_role, &roles);
    let conditions = [
        ("«ok»", "`Shop.ok`"),
        ("«1 == 1»", "reads no value"),
        ("«Shop.n»", "true or false"),
        ("Shop.state == «me»", "no role"),
        ("Shop.ok «}»", "closes nothing"),
        ("Shop.ok «role» B { }", "after the last role"),
    ];
    assert_errors(with_rule, &conditions);
    let designs = [
        ("«»", "header"),
        ("«role» A { }", "header"),
        ("design «2» @", "newer version"),
        ("design 1 \"T\" assume «no» bugs", "`no late calls`"),
        ("design 1 \"T\" role A, «A» { }", "two roles"),
        ("design 1 \"T\" role A { }«»\n", "a rule"),
        ("design 1 \"T\" role A «{»", "not closed"),
        ("design 1 \"T\" role A { saved a = true } always \"r\": «A.a»", "Add a job"),
    ];
    assert_errors(str::to_owned, &designs);
}

#[test]
fn type_errors_are_found_without_a_search() {
    let statements = [
        ("n = «state»", "is a word, but must be a number"),
        ("ok = n == «ids»", "other side is a number"),
        ("ids += «ok»", "only numbers and words"),
        ("ids = {«ids»}", "only numbers and words"),
        ("ok = «ids» in ids", "subset"),
        ("ok = «ids» <= ids", "Only numbers"),
        ("ok = «ok» & ok", "`and`"),
        ("ids = 1 + «ids»", "set on the left"),
        ("n = min(«1, state»)", "take numbers"),
        ("n = max(«ids») ids += me", "take numbers"),
        ("ids = {x in {1, me} where «x» == 1}", "can be a number or a word"),
        ("let x = call ECHO(state) to Shop n = «x»", "can be a word"),
        ("let x = call ECHO(1) to Shop else { x = false } n = «x»", "can be"),
        ("either { let x = 1 } or { let x = me } n = «x»", "can be"),
        ("let x = me if ok { x = 1 } n = «x»", "can be"),
    ];
    assert_errors(with_job, &statements);
    let roles = [
        ("saved a = 1 == «true»", "other side"),
        (
            "may \"a\" for x in ids { n = «x» } on B(y) { ids += y } on C { call B(me) to Shop }",
            "word",
        ),
        ("may \"a\" for x in «n» { }", "a set"),
        ("may \"a\" when «ids» { }", "true or false"),
    ];
    assert_errors(with_role, &roles);
}

#[test]
fn unusual_designs_are_valid() {
    for declarations in [
        "saved memory = 0, min = 0, running = 0, late = 0, null = 0, send = 0 on A { send = min }",
        "may \"a\" for x in {1, me} { if x not in ids { ids += x } }",
        "may \"a\" for x in {1, me} & {1}, y in {1} - me { n = x + y }",
        "on A { if ok { return 1 } } on B { let x = call A to Shop n = x }",
        "on A { if ok { return 1 } return me } on B { let x = call A to Shop }",
        "on A { if ok { let x = 1 n = x } else { let x = me state = x } }",
        "on A(_, _) { call A(1, ok) to Shop else if ok { } }",
        "may \"A\" when not (running(A) or running(\"A\")) { } on A { }",
    ] {
        parsed(&with_role(declarations));
    }
}

#[test]
fn expressions_have_their_documented_meaning() {
    for condition in [
        "true or false and false",
        "not (not false and false) and not 1 == 2",
        "3 - 2 - 1 == 0",
        "{1} + {2} & {3} == {1}",
        "min(2, 1) + max({3, 4}) == 5",
        "{x in {1, 2} where {y in {1, 2} where y < x} == {}} == {1}",
        "{x in {1} where {x in {x + 1} where x == 2} == {2}} == {1}",
    ] {
        let design = parsed(&with_rule(&format!("Shop.ok == ({condition})")));
        let holds = design.rules()[0].holds(&[design.roles()[0].initial()]);
        assert!(matches!(holds, Ok(true)), "{condition}");
    }
}

#[test]
fn only_a_transaction_joins_a_test_and_a_write() {
    let holds = |body: &str| {
        let source = with_role(&format!("once \"a\" for i in {{1, 2}} {{ {body} }}"));
        let report = parsed(&source.replace("Shop.ok", "Shop.n < 2"))
            .search(SearchLimits::default(), &mut |_| {})
            .expect("no error");
        matches!(report.rules[0], Ruling::Holds)
    };
    assert!(!holds("if n == 0 { n += 1 }"));
    assert!(holds("transaction { if n == 0 { n += 1 } }"));
    assert!(!holds("transaction { n += 1 return n }"));
    assert!(holds("transaction { n += 1 fail }"));
}

#[test]
fn line_endings_and_special_spaces_do_not_matter() {
    let source = with_job("// a note\nstate = \"on hold\" ok = state == \"on\u{a0}hold\"");
    for ending in ["\n", "\r\n", "\r"] {
        let saved = format!("\u{feff}{}", source.replace('\n', ending));
        assert_eq!(parsed(&saved).source(), source);
        parsed(&saved.replace(' ', "\u{a0}"));
        let broken = saved.replace("==", "===");
        let span = error(&broken).span;
        assert_eq!((&broken[range(span)], span.at.line, span.at.column), ("===", 7, 30));
    }
}

fn repeated(count: usize, text: &str) -> String {
    (0..count).map(|index| text.replace('@', &index.to_string())).collect()
}

#[test]
fn limits_are_exact_and_fit_a_webassembly_stack() {
    type Build = fn(usize) -> String;
    let rows: [(usize, Build); 11] = [
        (8, |n| with_job("").replace("role", &format!("role {}", repeated(n - 1, "R@,")))),
        (64, |n| with_role(&repeated(n, "on M@ { }"))),
        (32, |n| with_role(&(repeated(n - 4, "saved v@ = 0 ") + "on A { }"))),
        (32, |n| with_job(&repeated(n, "let x@ = 0 "))),
        (32, |n| with_job("") + &repeated(n - 1, "always \"@\": Shop.ok ")),
        (32, |n| with_job(&("if ok {".repeat(n) + &"}".repeat(n)))),
        (32, |n| with_rule(&format!("{}Shop.ok{}", "true and (".repeat(n), ")".repeat(n)))),
        (32, |n| with_rule(&("not ".repeat(n) + "Shop.ok"))),
        (100, |n| with_job(&format!("n = 0{}", "+0".repeat(n)))),
        (100, |n| with_job(&format!("ok = ok{}", " and ok".repeat(n)))),
        (16, |n| format!("{:1$}", with_job(""), n * 1024)),
    ];
    let check = move || {
        for (limit, build) in rows {
            parsed(&build(limit))
                .search(SearchLimits { states: 10, ..SearchLimits::default() }, &mut |_| {})
                .expect("no error");
            assert!(error(&build(limit + 1)).message.contains(&format!("at most {limit} ")));
        }
        parsed(&with_job(&("if ok{}else ".repeat(1300) + "{}")));
        let deepest = format!("ok = {}ok{}", "not ".repeat(31), " and ok".repeat(100));
        parsed(&with_job(&deepest)).search(SearchLimits::default(), &mut |_| {}).expect("no error");
    };
    let thread = std::thread::Builder::new().stack_size(1 << 20).spawn(check);
    thread.expect("a thread").join().expect("no panic");
}

#[test]
fn broken_text_is_highlighted() {
    let source = "role A, B { assume no late calls memory min = min(1 # c\non GO { late = \"open";
    let of = |class| {
        let spans = classes(source).into_iter().filter(|it| it.1 == class);
        spans.map(|it| &source[range(it.0)]).collect::<Vec<_>>().join(" ")
    };
    assert_eq!(of(Class::Keyword), "role assume no late calls memory min on");
    let others = [Class::State, Class::Message, Class::Name, Class::Literal, Class::Comment];
    assert_eq!(others.map(of), ["A B", "GO", "min late", "1 \"open", "# c"]);
}

/// `DESIGN_EDITS` sets the number of edited sources.
#[test]
fn edited_patterns_never_panic() {
    const STRAY: [&str; 12] = ["", "\"", "“", "é", "\r", "\0", "{", "}", "me", "1", "{}", "true"];
    let mut seed = 1_u32;
    let mut below = |bound: usize| {
        seed = seed.wrapping_mul(1_664_525).wrapping_add(1_013_904_223);
        (seed >> 8) as usize % bound
    };
    for _ in 0..std::env::var("DESIGN_EDITS").map_or(2000, |it| it.parse().expect("a number")) {
        let original = PATTERNS[below(PATTERNS.len())].fix;
        let (tokens, mut source) = (classes(original), original.to_owned());
        let [target, other] = [(); 2].map(|()| range(tokens[below(tokens.len())].0));
        match below(8) {
            0 => source.truncate(target.end),
            1 => source.insert_str(target.start, &format!("{} ", &original[other])),
            2..5 => source.replace_range(target, STRAY[below(STRAY.len())]),
            _ => source.replace_range(target, &original[other]),
        }
        assert!(classes(&source).iter().all(|it| source.get(range(it.0)).is_some()), "{source}");
        let searched = Design::parse(&source).map(|design| {
            design.search(SearchLimits { states: 50, ..SearchLimits::default() }, &mut |_| {}).err()
        });
        if let Some(error) = searched.unwrap_or_else(|mut errors| errors.pop()) {
            assert!(source.get(range(error.span)).is_some(), "{source}");
            assert!(!error.message.contains("wrong type"), "{source}");
        }
    }
}

#[test]
fn words_cannot_be_joined() {
    let rows = [
        (r#"let id = "a"  ids += «id» + ":mail""#, "Words cannot be joined"),
        (r#"ids += n + «":mail"»"#, "Words cannot be joined"),
        (r#"ids = «"a"» + ids"#, "set. To add or remove a member"),
    ];
    assert_errors(with_job, &rows);
}
