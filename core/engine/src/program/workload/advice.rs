//! Recognises SQL and other notations in a script, so that an error can say what to write instead.

use super::{error::Problem, tokens::Tokens};

const SQL: [&str; 8] =
    ["select", "update", "insert", "delete", "begin", "commit", "start", "create"];

/// Returns the problem of a line that starts with an SQL statement, with or without a label.
pub(super) fn sql(line: &str) -> Option<Problem> {
    let unlabelled = line.split_once(':').map_or(line, |(_, rest)| rest);
    [line, unlabelled].into_iter().find_map(|text| {
        let mut tokens = Tokens(text);
        let word = tokens.take();
        // A key may have the name of a statement.
        let is_sql = is_one_of(word, &SQL) && !tokens.skip("=");
        is_sql.then(|| Problem::Sql(word.into()))
    })
}

/// Returns the problem of a line that has a comment.
pub(super) fn comment(line: &str) -> Option<Problem> {
    let has_mark = ["#", "//", "/*", "-- "].iter().any(|mark| line.contains(mark));
    (has_mark || line.starts_with("--")).then_some(Problem::Comment)
}

/// Returns the end of the error for an unexpected token, which is empty unless the token is from
/// another notation.
pub(super) fn for_token(tokens: Tokens<'_>) -> &'static str {
    let word = tokens.peek();
    let rest = tokens.0.trim_start();
    let number = word.strip_prefix(['r', 'w', 'R', 'W']).map(Tokens);

    if number.is_some_and(Tokens::is_at_digit) {
        ": give each transaction a line, as in `T1: r(x) w(x)`, and interleave them with `order: T1 T2 T1`"
    } else if ["+=", "-=", "++", "--"].iter().any(|operator| rest.starts_with(operator)) {
        ": write the whole sum, as in `w(n = n + 1)`"
    } else if is_one_of(word, &["commit"]) {
        ": remove it, because a transaction commits after its last operation"
    } else if is_one_of(word, &["abort", "rollback"]) {
        ": remove it, and make a shard vote NO or crash the client instead"
    } else if is_one_of(word, &["share"]) {
        ": the only locking read is `for update`, whose lock is exclusive"
    } else if is_one_of(word, &["and", "or"]) {
        ": write one comparison after `if`, such as `x + y >= 2`, and only spaces between operations"
    } else {
        ""
    }
}

fn is_one_of(word: &str, words: &[&str]) -> bool {
    words.iter().any(|known| known.eq_ignore_ascii_case(word))
}
