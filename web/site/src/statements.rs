//! Renders a store's run as a table of statements and their results, because a sequence diagram
//! shows no values.

use std::fmt::Write;

use coordinator_engine::{
    analysis::history::{Failure, History, State, Statement, Verb},
    trace::Trace,
};

use crate::body::escaped;

/// Returns the table after step `at`, with a column for each client, or `None` if the run is not a
/// store's.
pub(crate) fn table(trace: &Trace, at: Option<u32>) -> Option<String> {
    let history = History::at(trace, at.unwrap_or(trace.len()))?;
    let (setup, clients) = (&trace.setup, &history.transactions);

    let mut html = String::from(r#"<div class="statements"><table><thead><tr><td></td>"#);
    let mut sent = Vec::new();
    for (column, transaction) in clients.iter().enumerate() {
        let name = escaped(setup.display_name(transaction.client));
        let _ = write!(html, r#"<th scope="col">{name}</th>"#);
        sent.extend(transaction.statements.iter().filter_map(|it| Some((it.number?, column, it))));
    }
    html += "</tr></thead><tbody>";

    // As on the live cards, statements are numbered as they take effect or fail. The others come
    // last.
    let moment = |statement: &Statement| statement.executed_in.or(statement.ended_in);
    sent.sort_by_key(|(sent, _, statement)| (moment(statement).unwrap_or(u32::MAX), *sent));
    for ((_, column, statement), number) in sent.into_iter().zip(1..) {
        let number = moment(statement).map_or_else(|| "–".into(), |_| format!("{number}"));
        let [before, after] = [column, clients.len() - column - 1].map(|n| "<td></td>".repeat(n));
        let cell = cell(statement, &history, trace);
        let _ = write!(html, r#"<tr><th scope="row">{number}</th>{before}{cell}{after}</tr>"#);
    }

    let values = history.rows.iter().map(|row| {
        format!("{} = {}", setup.key_name(row.key), value(&history, row.key, row.current().value))
    });
    let values = escaped(&values.collect::<Vec<_>>().join(", "));
    Some(format!("{html}</tbody></table><p>Committed values: <b>{values}</b></p></div>"))
}

/// Returns the committed value of the key `name` at the end of a run.
pub(crate) fn final_value(trace: &Trace, name: &str) -> Result<String, String> {
    let history = History::at(trace, trace.len()).ok_or("only a store's run has values")?;
    let row = history.rows.iter().find(|row| trace.setup.key_name(row.key) == name);
    let row = row.ok_or_else(|| format!("the run has no key `{name}`"))?;
    Ok(value(&history, row.key, row.current().value))
}

fn value(history: &History, key: u8, value: Option<i64>) -> String {
    let known = history.workload.key(key).zip(value);
    known.map_or_else(|| "unknown".into(), |(key, value)| key.format(value))
}

fn cell(statement: &Statement, history: &History, trace: &Trace) -> String {
    let setup = &trace.setup;
    let key = statement.key.map_or("", |key| setup.key_name(key));
    let action = match statement.verb {
        Verb::Commit => "Commit".into(),
        Verb::Write if statement.is_update => format!("Update {key}"),
        Verb::Write => format!("Write {key}"),
        Verb::ReadForUpdate => format!("Read {key} FOR UPDATE"),
        Verb::Read => format!("Read {key}"),
    };

    let (class, result) = match (statement.state, statement.key) {
        (State::Done | State::Executed, Some(key)) => ("", value(history, key, statement.value)),
        (State::Done, None) => ("is-commit", "committed".into()),
        (State::Failed(failure), _) => ("is-abort", format!("aborted{}", reason(failure))),
        (State::Waiting(_), _) => ("is-doubt", "waiting".into()),
        _ => ("is-doubt", "no result yet".into()),
    };

    let blockers = statement.waited_for.into_iter().map(|it| setup.display_name(it).to_string());
    let blockers = escaped(&blockers.collect::<Vec<_>>().join(" and "));
    let wait = if blockers.is_empty() {
        blockers
    } else {
        let verb = if matches!(statement.state, State::Waiting(_)) { "Waits" } else { "Waited" };
        format!(r#" <span class="is-doubt">{verb} for {blockers}</span>"#)
    };

    format!(r#"<td>{}: <b class="{class}">{result}</b>{wait}</td>"#, escaped(&action))
}

const fn reason(failure: Failure) -> &'static str {
    match failure {
        Failure::WaitDie => " by wait-die",
        Failure::ConcurrentUpdate => ", changed since the snapshot",
        Failure::Deadlock => " by a timeout, in a deadlock",
        Failure::Timeout => " by a timeout",
        Failure::Refused(_) => " by a shard",
        Failure::Crash(_) => " after a crash",
        Failure::Unknown => "",
    }
}

#[cfg(test)]
mod tests {
    use coordinator_engine::{scenario::entry, simulate::simulate};

    use super::*;

    fn run(id: &str) -> Trace {
        simulate(&entry(id).expect("it is in the library").scenario()).with_shop_names()
    }

    #[test]
    fn statements_are_listed_with_their_results_and_waits() {
        let html = table(&run("kv-for-update"), None).expect("it is a store's run");
        let second = r#"4</th><td></td><td>Read balance FOR UPDATE: <b class="">$110</b> <span class="is-doubt">Waited for Client 1"#;
        assert!(html.contains(second) && html.contains("balance = $120"), "{html}");
        let start = table(&run("kv-for-update"), Some(0)).expect("it is a store's run");
        assert!(start.contains("balance = $100") && !start.contains("$110"), "{start}");
        assert_eq!(table(&run("2pc-commit"), None), None);
    }

    #[test]
    fn only_a_key_of_a_store_has_a_final_value() {
        assert_eq!(final_value(&run("kv-lost-update"), "balance"), Ok("$110".into()));
        assert_eq!(final_value(&run("kv-lost-update"), "x"), Err("the run has no key `x`".into()));
        assert!(final_value(&run("2pc-commit"), "x").is_err());
    }
}
