use alloc::{format, string::String};

use super::*;

/// Returns a valid code that ends with `last`.
fn code_ending_with(last: char) -> String {
    use base64::{Engine, engine::general_purpose::URL_SAFE_NO_PAD};
    use crc::{CRC_32_ISO_HDLC, Crc};

    let code = |byte: u8| {
        let data = [7, 7, 7, 7, byte];
        let sum = Crc::<u32>::new(&CRC_32_ISO_HDLC).checksum(&data).to_le_bytes();
        format!("1{}", URL_SAFE_NO_PAD.encode([&sum[..], &data].concat()))
    };
    (0..=u8::MAX).map(code).find(|code| code.ends_with(last)).unwrap()
}

#[test]
fn additions_are_removed() {
    for (text, expected) in [
        ("#/play/m1).", "#/play/m1"),
        ("“m1”,", "m1"),
        ("**<https://a.org/#/play/m1@3/2>**!", "https://a.org/#/play/m1@3/2"),
        ("[https://a.org/#/play/m1…](https://a.org/#/play/m12)", "https://a.org/#/play/m12"),
        ("&lt;#/play/m1&gt;", "#/play/m1"),
        ("```\n#/play/m1\n```", "#/play/m1"),
        ("#/play/m1/", "#/play/m1"),
        ("#/check/m1/?async/", "#/check/m1?async"),
        ("#/lab/.", "#/lab/"),
        ("#/compare.", "#/compare"),
        ("#/play/m\u{200b}1%E2%80%8B%3E", "#/play/m1"),
        ("#%2Fplay%2Fm1%403", "#/play/m1@3"),
        ("a.html%2523%252Fplay%252Fm1", "a.html#/play/m1"),
        ("a.html?utm_id=1%23/play/m1", "a.html?utm_id=1#/play/m1"),
        ("a.html%23/compare/m1?title=a%26b", "a.html#/compare/m1?title=a%26b"),
        ("%23%2Fcompare%2Fm1%3Ftitle%3Da%2526b", "#/compare/m1?title=a%26b"),
        (
            "https://b.org/?url=https%3A%2F%2Fa.org%2F%23%2Fplay%2Fm1&data=5",
            "https://a.org/#/play/m1",
        ),
        ("#/check/m1?crashes%3D2%26async", "#/check/m1?crashes=2&async"),
        (">> #/check/m1?cra\r\n>> shes=2&amp;amp;async.", "#/check/m1?crashes=2&async"),
        ("#/check/m1?goal=a\n> +and+b\n>=1", "#/check/m1?goal=a+and+b>=1"),
        ("#/check/m1?goal=not(up(C))).", "#/check/m1?goal=not(up(C))"),
        ("#/check/m1?goal=up%28C%29%22", "#/check/m1?goal=up%28C%29"),
        ("(#/compare/m1?title=Why?).", "#/compare/m1?title=Why?"),
        ("#/play/m1?utm_source=a&FBCLID=b.", "#/play/m1"),
        ("#/play/m1&gclid=a", "#/play/m1"),
        ("#/check/m1?utm_id=a&crashes=2?fbclid=b", "#/check/m1?crashes=2"),
        ("#/play/m1?autoplay?utm_id=a", "#/play/m1?autoplay"),
        ("#/lab/x?review=1a\\_b_.", "#/lab/x?review=1a_b_"),
        ("#progress=%7B%22a%22%3A1%7D?utm_id=a", "#progress=%7B%22a%22%3A1%7D"),
    ] {
        assert_eq!(repair_link(text), expected, "{text}");
    }
}

#[test]
fn a_link_without_additions_is_unchanged() {
    for text in [
        "",
        "#",
        "#/",
        "#/lab/",
        "#/compare/",
        "#/compare/?at=1",
        "#/compare/2pc, 3pc",
        "#/compare/m1?title=Done+(really).",
        "#/compare/m1?title=a\\_%2525?utm_id=1",
        "#/compare?table=cost&region=2.5,1",
        "#/check/m1?goal=up(C)%20and%20(a%2B1>2)",
        "#q=why%3F.",
        "2PC commit",
    ] {
        assert!(matches!(repair_link(text), Cow::Borrowed(_)), "{text}: {}", repair_link(text));
    }
}

#[test]
fn signs_of_lost_data_are_left_for_the_reader() {
    for text in [
        "#/play/m1…",
        "#/play/m1...",
        "#/play/m1 2",
        "#/check/m1?crashes=1...",
        "#/play/m1?utm_source=ma…",
        "#/lab/x?review",
        "#/lab/x?review=",
        "task.html#1abc~",
    ] {
        assert_eq!(repair_link(text), text);
    }
    assert_eq!(repair_link("#/play/m1\n\n2"), "#/play/m1 2");
}

#[test]
fn a_repair_drops_no_setting_and_no_second_link() {
    for (text, kept) in [
        ("#/check/m1?utm_source=x?crashes=1", "crashes=1"),
        ("#/check/m1?utm_source=x%26crashes%3D1", "crashes=1"),
        ("[a](#/play/m1) [b](#/play/m2)", "m1) [b](#/play/m2"),
    ] {
        assert!(repair_link(text).contains(kept), "{text}: {}", repair_link(text));
    }
}

#[test]
fn the_checksum_decides_where_a_code_ends() {
    for last in ['_', '-', 'A'] {
        let link = format!("#/play/{}", code_ending_with(last));
        let (start, end) = link.split_at(12);
        for text in [
            link.clone(),
            format!("_{link}"),
            format!("_{link}_"),
            format!("{link}__."),
            link.replace('_', "\\_"),
            format!("{start}%20%3E%20{end}"),
        ] {
            assert_eq!(repair_link(&text), link, "{text}");
        }
    }
}

#[test]
fn a_document_that_contains_a_link_is_not_one() {
    for text in ["<https://a.org/#/play/\nm1>.", "lab.html%23/saga", "`#/play/m1`"] {
        assert!(is_link(text), "{text}");
    }
    for text in [
        "m1",
        "{\n\"$ref\":\"#/a\"\n}",
        "a:\n  b:#/c",
        "# https://a.org/#/play/m1\nprotocol: 2pc",
        "#/play/m1\n#/play/m2",
    ] {
        assert!(!is_link(text), "{text}");
    }
}

/// These would be slow to repair if a step were quadratic.
#[test]
fn long_repetitions_are_repaired() {
    for unit in ["(", ")", "_", "%25", ">\n", "&", "?", ",", "[", "amp;"] {
        let run = unit.repeat(1 << 14);
        for text in [format!("{run}#/play/1{run}{run}"), format!("#/check/m1?goal=({run}")] {
            assert!(repair_link(&text).len() <= text.len(), "{unit}");
        }
    }
}
