//! The manual: its links, errors and search entries.

use super::*;

const CONTENTS: &str = "# Manual\n\n## Guides\n\n- [First](a.md): The first.\n- [Outer](../OUTER.md): The second.\n\
                        - [Lab](../learn/course/reference/lab.md): A page of Learn.\n";

/// Publishes a small project in which `files` replace the defaults. Returns its folder and its errors.
fn publish(files: &[(&str, &str)]) -> (tempfile::TempDir, Vec<String>) {
    let folder = tempfile::tempdir().unwrap();
    let root = folder.path();
    let defaults = [
        ("docs/README.md", CONTENTS),
        ("docs/a.md", "# A\n"),
        ("docs/a.json", "{}"),
        ("docs/images/a.png", "picture"),
        (
            "learn/course/reference/lab.md",
            "+++\ntitle = \"Lab\"\nsummary = \"\"\n+++\n## Read/write\n",
        ),
        (
            "OUTER.md",
            "# Outer\n\n## `--flag`, v1.2 & é\n\n## Same\n\n## Same\n\n[back](docs/a.md#a)\n",
        ),
        ("core/README.md", "# Core\n"),
    ];
    for (name, text) in defaults.iter().chain(files) {
        fs::create_dir_all(root.join(name).parent().unwrap()).unwrap();
        fs::write(root.join(name), text).unwrap();
    }
    let Site { pages, .. } = Site::read(root, &Runs::default(), |_| false);
    let mut complaints = Vec::new();
    Manual::read(root, &pages, &mut complaints).write(&root.join("out"), "").unwrap();
    (folder, complaints.iter().map(Complaint::to_string).collect())
}

#[test]
fn a_site_without_the_source_archive_does_not_link_to_it() {
    let text =
        "# A\n\nGet [one](../coordinator-source.tar.gz) or [two](../coordinator-source.tar.gz).\n";
    let (folder, errors) = publish(&[("docs/a.md", text)]);
    let page = fs::read_to_string(folder.path().join("out/manual/a.html")).unwrap();

    assert_eq!(errors, [""; 0]);
    assert!(!page.contains("coordinator-source.tar.gz"), "{page}");
    let note = "(which this copy of the site lacks)";
    assert!(page.contains(&format!("Get one {note} or two {note}.")), "{page}");
}

#[test]
fn links_are_rewritten_and_attachments_are_copied() {
    let cases = [
        ("[x](README.md#guides)", r#"<a href="index.html#guides">x</a>"#),
        ("[x](../OUTER.md#same-1)", r#"<a href="outer.html#same-1">x</a>"#),
        ("[x](./../OUTER.md#--flag-v12--é)", r#"href="outer.html#--flag-v12--%C3%A9""#),
        ("<a id=\"old\"></a>[x](#old)", r#"<span id="old"></span><a href="a.html#old">"#),
        (
            "[x](../learn/course/reference/lab.md#readwrite)",
            r#"href="../reference/lab.html#read-write""#,
        ),
        ("[x](a.json)", r#"<a href="a.json">"#),
        ("![x](images/a.png)", r#"<img src="images/a.png" alt="x""#),
        ("[x](../coordinator-source.tar.gz)", r#"<a href="../../coordinator-source.tar.gz">x"#),
        (
            "[x](https://example.org)",
            r#"href="https://example.org" rel="external noreferrer">x</a>"#,
        ),
        (
            "`http://127.0.0.1:8080/#/play/x1@2`",
            r#"<a href="../../#/play/x1@2"><code class="short">#/play/x1@2</code></a>"#,
        ),
        ("`#/check/2pc?a&b`", r#"<a href="../../#/check/2pc?a&amp;b"><code"#),
        ("`lab.html#/saga`", r#"<a href="../../lab.html#/saga"><code"#),
        ("[`#/lab`](https://example.org)", r#"noreferrer"><code class="short">#/lab</code></a>"#),
        ("`#/play/`", r#"<p><code class="short">#/play/</code>"#),
        ("`#/compare/…`", r#"<p><code class="short">#/compare/…</code>"#),
        ("`http://127.0.0.1:8080/`", r#"<p><code class="short">http://127.0.0.1:8080/</code>"#),
        ("<!-- a\nnote -->\n\n`<b>`", r#"<code class="short">&lt;b&gt;</code>"#),
        ("```rust,no_run\nfn a() {}\n```", r#"<span class="code-keyword">fn</span>"#),
    ];
    let text = format!("# A\n\n{}\n", cases.map(|(markdown, _)| markdown).join("\n\n"));
    let (folder, errors) = publish(&[("docs/a.md", &text), ("coordinator-source.tar.gz", "")]);
    assert_eq!(errors, [""; 0]);
    let read =
        |name: &str| fs::read_to_string(folder.path().join("out/manual").join(name)).unwrap();
    let page = read("a.html");
    for (markdown, html) in cases {
        assert!(page.contains(html), "{markdown}: {page}");
    }
    assert!(!page.contains("note --"));
    assert!(read("outer.html").contains(r#"<a href="a.html#a">back</a>"#));
    assert!(read("index.html").contains(r#"<a href="../reference/lab.html">Lab</a>"#));
    assert!(read("lab.html").contains("url=../reference/lab.html"));
    assert_eq!([read("a.json"), read("images/a.png")], ["{}", "picture"]);
}

#[test]
fn an_error_in_a_manual_names_its_file_and_line() {
    for (markdown, error) in [
        ("[x](docs/b.md)", "broken link `docs/b.md`: there is no file `docs/b.md`"),
        ("[x](#nothing)", "`OUTER.md` has no heading with the anchor `#nothing`"),
        ("[x](docs/a.md#b)", "`docs/a.md` has no heading"),
        (
            "[x](learn/course/reference/lab.md#read-write)",
            "`learn/course/reference/lab.md` has no heading",
        ),
        ("[x](core/README.md)", "`core/README.md` is not published"),
        ("[x](core/)", "`core` is not published"),
        ("[x](../OUTER.md)", "unsupported link"),
        ("[x](/OUTER.md)", "unsupported link"),
        ("[x](javascript:a)", "unsupported link"),
        ("![x](docs/b.png)", "broken link"),
        ("![x](https://example.org/a.png)", "the image"),
        ("Replace <name>.", "HTML is not allowed"),
        ("<div>\na\n</div>", "HTML is not allowed"),
        ("<a id=\"a\" href=\"b\"></a>", "HTML is not allowed"),
        ("## Text", "the page's layout uses the anchor `#text`"),
    ] {
        let (_, errors) = publish(&[("OUTER.md", &format!("# Outer\n\n{markdown}\n"))]);
        let expected = format!("OUTER.md:3: {error}");
        assert!(errors.len() == 1 && errors[0].starts_with(&expected), "{markdown}: {errors:?}");
    }
}

#[test]
fn a_search_result_shows_the_opening_sentence_or_the_description_of_its_page() {
    let text = "# A\n\n## One\n\nRun `a . b` now. Wait.\n\n## Two\n\n```\nb\n```\n\nIt runs.\n";
    let (folder, _) = publish(&[("docs/a.md", text)]);
    let manual = Manual::read(folder.path(), &[], &mut Vec::new());
    let entries = crate::manual::search::entries(&manual);
    let about = |title: &str| entries.iter().find(|it| it.0.title == title).map(|it| &*it.0.about);
    assert_eq!(about("First › One"), Some("Run a . b now."));
    assert_eq!(about("First › Two"), Some("The first."));
}

#[test]
fn the_contents_list_every_manual_once() {
    let with = |entry: &str| format!("{CONTENTS}- {entry}\n");
    for (file, text, error) in [
        ("docs/b.md", "# B\n".into(), "docs/b.md:1: the manual's contents omit this file"),
        ("docs/index.md", "# B\n".into(), "docs/index.md:1: the manual's contents omit this file"),
        ("docs/outer.md", "# B\n".into(), "docs/outer.md:1: the manual's contents omit this file"),
        ("docs/a.md", String::new(), "docs/a.md:1: missing title"),
        ("docs/README.md", with("[B](b.md): B."), "docs/README.md:8: cannot read `docs/b.md`"),
        ("docs/README.md", with("[A](a.md): A."), "docs/README.md:8: another page is also"),
        ("docs/README.md", with("[A](a.json): A."), "docs/README.md:8: write each entry as"),
        ("docs/README.md", with("Only text"), "docs/README.md:8: write each entry as"),
    ] {
        let (_, errors) = publish(&[(file, &text)]);
        assert!(errors.first().is_some_and(|it| it.starts_with(error)), "{text}: {errors:?}");
    }
}

/// Returns the pages of Learn, with their Markdown in place of their words, which saves simulating their runs.
fn course() -> Vec<(Page, Body)> {
    let (pages, _) = page::read_all(&project());
    let with_body = |page: Page| {
        let body = Body { words: page.text.clone(), ..Body::default() };
        (page, body)
    };
    pages.into_iter().map(with_body).collect()
}

#[test]
fn search_finds_the_manual_and_keeps_the_course_first() {
    let pages = course();
    let manual = Manual::read(&project(), &pages, &mut Vec::new());
    let directory = directory::of(&pages, &manual);
    for (query, start) in [
        ("manual", "index.html"),
        ("install", "install.html"),
        ("CLI manual", "cli.html"),
        ("command line", "cli.html"),
        ("exit status", "cli.html#exit-statuses"),
        ("SARIF", "sagas.html#sarif"),
        ("check a saga in CI", "tutorial-saga-in-ci.html"),
    ] {
        let found = directory.find(query);
        let first: Vec<&str> = found.entries.iter().take(3).map(|it| it.address.as_str()).collect();
        let start = format!("learn/manual/{start}");
        assert!(first.iter().any(|it| it.starts_with(&start)), "{query}: {first:?}");
        assert_eq!(found.missing, None, "{query}");
    }
    for query in ["saga", "sagas", "timeout", "crash", "lost message", "refund runs twice"] {
        let first = &directory.find(query).entries[..3];
        assert!(first.iter().all(|it| it.kind != "Manual"), "{query}: {first:?}");
    }
}

#[test]
fn the_manuals_that_the_generator_links_to_exist() {
    let manual = Manual::read(&project(), &course(), &mut Vec::new());
    for name in ["install", "cli", "programs", "tutorial-solve-a-task"] {
        let address = format!("manual/{name}.html");
        assert!(manual.items().any(|item| item.address() == address), "{address}");
    }
}

#[test]
fn the_address_of_a_removed_page_leads_to_its_replacement() {
    let learn = tempfile::tempdir().unwrap();
    Manual::read(&project(), &course(), &mut Vec::new()).write(learn.path(), "").unwrap();
    let read = |name: &str| fs::read_to_string(learn.path().join("manual").join(name)).unwrap();

    for (former, current, title) in [
        ("upgrading.html", "changelog.html", "Changelog"),
        ("saga-paste.html", "saga-code.html", "Sagas as code"),
    ] {
        let refresh = format!(r#"http-equiv="refresh" content="0; url=../manual/{current}""#);
        assert!(read(former).contains(&refresh), "{former}");
        assert!(read(current).contains(&format!(">{title}</h1>")), "{current}");
    }
}
