//! Simulates store runs for `isolation.test.mjs`, which repeats them on PostgreSQL.
//!
//! Reads a JSON array of scenarios in the text format, or of library names, and prints a JSON array of their runs.

use std::{error::Error, io};

use coordinator_engine::{
    analysis::history::{History, Statement},
    event::Event,
    scenario::{self, Scenario},
    simulate::simulate,
    trace::Trace,
};
use coordinator_explain::export;
use coordinator_protocols::protocol::{ProcessId, Role};
use serde_json::{Value, json};

fn main() -> Result<(), Box<dyn Error>> {
    let texts: Vec<String> = serde_json::from_str(&io::read_to_string(io::stdin())?)?;
    let mut runs = vec![];
    for text in texts {
        let scenario = match scenario::entry(&text) {
            Some(entry) => entry.scenario(),
            None => Scenario::from_text(&text).map_err(|why| format!("{why}\n{text}"))?,
        };
        runs.push(run(&simulate(&scenario)).ok_or("not a run of a store")?);
    }
    println!("{}", Value::Array(runs));
    Ok(())
}

fn run(trace: &Trace) -> Option<Value> {
    let history = History::at(trace, trace.len())?;
    let all = || history.transactions.iter().flat_map(|it| &it.statements);
    let mut after_waits = all().filter_map(|it| History::at(trace, it.waited_in? + 1));
    let rows = history.rows.iter().map(|row| {
        json!({
            "key": trace.setup.key_name(row.key),
            "shard": trace.setup.name(row.shard),
            "initial": row.versions[0].value,
            "value": row.current().value,
        })
    });
    let transactions = history.transactions.iter().map(|transaction| {
        let statements = transaction.statements.iter().filter(|it| it.key.is_some());
        statements.map(|it| statement(trace, &history, transaction.client, it)).collect::<Value>()
    });
    Some(json!({
        "script": format!("{:#}", history.workload),
        "actions": actions(trace),
        "statements": transactions.collect::<Value>(),
        "rows": rows.collect::<Value>(),
        "deadlock": after_waits.any(|it| !it.deadlock().is_empty()),
        "sql": export::sql(trace).ok(),
    }))
}

fn statement(trace: &Trace, history: &History, client: ProcessId, statement: &Statement) -> Value {
    // A client that has already timed out does not learn of a conflict, so take it from the shard.
    let statements = &history.transactions[client.index()].statements;
    let last = statements.iter().rfind(|it| it.key.is_some() && it.sent_in.is_some());
    let mut conflicts = trace.messages.iter().filter(|it| it.to == client && it.name == "CONFLICT");
    let conflict = if last == Some(statement) { conflicts.next() } else { None };
    json!({
        "value": statement.value,
        "failed": conflict.is_some(),
        "waitedFor": statement.waited_for.into_iter().map(|id| trace.setup.name(id)).collect::<Vec<_>>(),
        "step": statement.executed_in.or_else(|| conflict.map(|message| message.sent_in)),
    })
}

/// Lists what the shards were asked to do, in order. It leaves out their answers, which PostgreSQL must give.
fn actions(trace: &Trace) -> Vec<Value> {
    let setup = &trace.setup;
    let shards = setup.with_role(Role::Participant);
    let action = |step: u32, event: &Event| {
        let shard = event.process().filter(|it| shards.contains(*it))?;
        let (verb, client) = match event {
            Event::Received { message, .. } => {
                let message = &trace.messages[message.index()];
                let verb = match message.name.split(' ').next()? {
                    "READ" | "WRITE" | "UPDATE" => "statement",
                    "ABORT" => "rollback",
                    _ => return None,
                };
                (verb, setup.name(message.from))
            }
            Event::Sent { name, to, .. } if name == "NO" => ("rollback", setup.name(*to)),
            Event::Wrote { name, .. } => {
                name.split_once(' ').filter(|it| ["prepare", "commit"].contains(&it.0))?
            }
            _ => return None,
        };
        Some(json!({ "step": step, "verb": verb, "client": client, "shard": setup.name(shard) }))
    };
    let of_step = |step| trace.events_of(step).iter().filter_map(move |it| action(step, it));
    (0..trace.len()).flat_map(of_step).collect()
}
