//! Finds docs that say no more than the name of their item.
use crate::Complaint;
use crate::sources::Source;

/// How a doc begins that only asks for what it should say.
const QUESTIONS: [&str; 7] = ["which", "who", "whose", "what", "why", "how", "when"];

pub(crate) fn vague_docs(source: &Source) -> Vec<Complaint> {
    let is_library = ["core/", "checker/"].iter().any(|folder| source.path.starts_with(folder));
    if !is_library || !source.is("rs") {
        return Vec::new();
    }
    said(&source.text).into_iter().map(|(line, text)| source.complaint(line, &text)).collect()
}

/// What is to be said of the docs in a text, with the lines.
fn said(text: &str) -> Vec<(usize, String)> {
    let lines: Vec<&str> = text.lines().map(str::trim).collect();
    let is_doc = |place: usize| lines.get(place).is_some_and(|line| line.starts_with("///"));
    let mut complaints = Vec::new();
    for (place, line) in lines.iter().enumerate() {
        let Some(doc) = line.strip_prefix("///").or_else(|| line.strip_prefix("//!")) else {
            continue;
        };
        let doc = doc.to_lowercase();
        let alone = is_doc(place) && !is_doc(place + 1) && (place == 0 || !is_doc(place - 1));
        if alone && says_no_more_than_a_name(&doc) {
            let text = format!(
                "`{}` says no more than the name: say what it means, or its unit",
                doc.trim()
            );
            complaints.push((place + 1, text));
        }
    }
    complaints
}

/// A single word, or a question of two. A name or a sign in backticks does say something: the notation.
fn says_no_more_than_a_name(doc: &str) -> bool {
    let words: Vec<&str> = doc.split_whitespace().collect();
    match words[..] {
        [one] => !one.contains('`'),
        [first, _] => QUESTIONS.contains(&first),
        _ => false,
    }
}

#[test]
fn a_doc_that_only_repeats_a_name_is_found() {
    let lines = |text: &str| said(text).into_iter().map(|(line, _)| line).collect::<Vec<_>>();
    assert_eq!(lines("/// Which.\nwhich: u8,\n/// Which process\n/// leads.\n"), [1]);
    assert_eq!(lines("/// Whose timer.\ntimer: u8,\n/// `<=`\nAtMost,\n"), [1]);
}
