//! Mangles every kind of released link without losing data, and checks that the repair restores it exactly.

use std::{fs, path::Path, sync::LazyLock};

use coordinator_input::{is_link, repair_link};
use proptest::{prelude::*, sample::select, test_runner::RngSeed};

/// The kinds of link that the releases did not record.
const OTHERS: [&str; 13] = [
    "#/play/m12",
    "#/play/2pc-commit@17/2",
    "#/play/2pc-commit?autoplay",
    "#/play/2pc-coordinator-crash@30?twin=2&step=9",
    "#/present/2pc-abort@3",
    "#/check/3pc?crashes=2&goal=not(up(C))+and+a%2B1>=(2)",
    "#/table/2pc-commit?cell=2pc.F1",
    "compare.html#/compare",
    "lab.html#/lab/",
    "lab.html#/design/outbox-dual-write",
    "lab.html#/program/task/4/python",
    "lab.html#/stage/collect-votes",
    "lab.html#/saga",
];
const SITE: &str = "https://example.org/my_site/";

static LINKS: LazyLock<Vec<String>> = LazyLock::new(|| {
    let releases = Path::new(env!("CARGO_MANIFEST_DIR")).join("../tests/stored_data");
    let mut links: Vec<String> = OTHERS.map(String::from).into();
    for release in fs::read_dir(&releases).expect("the folder exists") {
        let Ok(site) = fs::read(release.expect("it is listed").path().join("site.json")) else {
            continue;
        };
        let site: serde_json::Value = serde_json::from_slice(&site).expect("it is JSON");
        let recorded = site["links"].as_object().expect("it has links").values();
        links.extend(recorded.map(|link| link.as_str().expect("it is a string").to_owned()));
    }
    assert!(links.iter().any(|link| link.contains("?review=")));

    let codes = fs::read_to_string(releases.join("links/v1.txt")).expect("the file exists");
    let codes = codes.lines().filter_map(|line| line.split_once(' '));
    links.extend(codes.take(8).map(|(code, _)| format!("#/play/{code}")));
    links.sort();
    links.dedup();
    links.iter().map(|link| format!("{SITE}{link}")).collect()
});

/// The changes that one message makes to a link, in the order in which they are applied.
#[derive(Clone, Debug)]
struct Mangling {
    tracking: &'static str,
    /// The characters that are percent-encoded, and how often.
    encoding: (&'static str, usize),
    escape: (&'static str, &'static str),
    /// An invisible character, and the distance between two.
    invisible: Option<(char, usize)>,
    /// The text around the link, which `@` stands for.
    frame: &'static str,
    punctuation: &'static str,
    /// The width of a line, its ending, and the quotation marks before it.
    wrap: Option<(usize, &'static str, &'static str)>,
}

fn manglings() -> impl Strategy<Value = Mangling> {
    let tracking = select(&["", "", "utm_source=a&utm_medium=b", "fbclid=Iw_A-", "gclid=1"][..]);
    let encoding = select(
        &[("", 0), ("", 0), ("#", 1), ("#/~@", 1), ("%:/#?&=,+@", 1), ("%:/#?&=,+@", 2)][..],
    );
    let escape = select(&[("", ""), ("&", "&amp;"), ("_", "\\_")][..]);
    let invisible = (select(&['\u{200b}', '\u{ad}', '\u{2060}', '\u{feff}'][..]), 1..60_usize);
    let frames = [
        "@", "@", "<@>", "(@)", "`@`", "\"@\"", "“@”", "_@_", "**@**", "[it](@)", "[@](@)", "(<@>)",
    ];
    let punctuation = select(&["", "", ".", ",", "?", "!", ";"][..]);
    let wrap = (
        20..80_usize,
        select(&["\n", "\r\n", " \n  "][..]),
        select(&["", "> ", ">> ", "> > "][..]),
    );

    let (invisible, wrap) = (prop::option::of(invisible), prop::option::of(wrap));
    (tracking, encoding, escape, invisible, select(frames.to_vec()), punctuation, wrap).prop_map(
        |(tracking, encoding, escape, invisible, frame, punctuation, wrap)| Mangling {
            tracking,
            encoding,
            escape,
            invisible,
            frame,
            punctuation,
            wrap,
        },
    )
}

impl Mangling {
    fn apply(&self, link: &str) -> String {
        let mut text = link.to_owned();
        if !self.tracking.is_empty() {
            let mark = if link.contains('?') { '&' } else { '?' };
            text = format!("{text}{mark}{}", self.tracking);
        }
        for _ in 0..self.encoding.1 {
            text = encoded(&text, self.encoding.0);
        }
        text = text.replace(self.escape.0, self.escape.1);
        if let Some((character, distance)) = self.invisible {
            text = chunks(&text, distance).join(&character.to_string());
        }

        text = self.frame.replace('@', &text) + self.punctuation;
        let Some((width, ending, marks)) = self.wrap else { return text };
        format!("{marks}{}{ending}", chunks(&text, width).join(&format!("{ending}{marks}")))
    }
}

fn encoded(text: &str, signs: &str) -> String {
    let encode = |character: char| {
        if signs.contains(character) {
            format!("%{:02X}", u32::from(character))
        } else {
            character.into()
        }
    };
    text.chars().map(encode).collect()
}

fn chunks(text: &str, width: usize) -> Vec<String> {
    text.chars().collect::<Vec<_>>().chunks(width).map(String::from_iter).collect()
}

/// Returns whether a link ends with a title, which keeps any punctuation that follows it.
fn ends_with_title(link: &str) -> bool {
    link.rsplit(['?', '&']).any(|it| it.starts_with("title=")) && !link.ends_with("theme=dark")
}

fn config() -> ProptestConfig {
    let cases = std::env::var("COORDINATOR_CASES").ok().and_then(|cases| cases.parse().ok());
    ProptestConfig {
        cases: cases.unwrap_or(256),
        rng_seed: RngSeed::Fixed(0),
        failure_persistence: None,
        ..ProptestConfig::default()
    }
}

#[test]
fn a_released_link_is_not_changed() {
    for link in &*LINKS {
        let fragment = &link[link.find('#').expect("it has a fragment")..];
        assert_eq!(repair_link(link), *link);
        assert_eq!(repair_link(fragment), fragment);
    }
}

proptest! {
    #![proptest_config(config())]

    #[test]
    fn a_mangled_link_is_restored(link in select(LINKS.clone()), mangling in manglings()) {
        let text = mangling.apply(&link);
        let repaired = repair_link(&text);

        let own = match repaired.strip_suffix(mangling.punctuation) {
            Some(stripped) if ends_with_title(&link) => stripped,
            _ => &repaired,
        };
        prop_assert_eq!(own, &link, "{}", text);
        prop_assert_eq!(is_link(&text), link.contains("#/"));
    }

    /// A browser passes on only the fragment, and encodes some of its characters.
    #[test]
    fn the_end_of_a_frame_is_removed_from_an_address(
        link in select(LINKS.clone()),
        end in select(&[".", ").", "%3E", "%22,", "%60", "%E2%80%9D", "%E2%80%8B", "**", "%20"][..]),
    ) {
        let fragment = &link[link.find('#').expect("it has a fragment")..];
        prop_assume!(!ends_with_title(&link));

        let text = format!("{fragment}{end}");
        prop_assert_eq!(repair_link(&text), fragment);
    }

    /// The text before an ellipsis may be a link to something else, so the readers must still see it.
    #[test]
    fn a_shortened_link_stays_shortened(
        link in select(LINKS.clone()),
        length in any::<prop::sample::Index>(),
        ellipsis in select(&["…", "..."][..]),
        frame in select(&["@", "(@)", "<@>."][..]),
    ) {
        let text = frame.replace('@', &format!("{}{ellipsis}", &link[..length.index(link.len())]));
        prop_assert!(repair_link(&text).ends_with(ellipsis), "{}", text);
    }
}
