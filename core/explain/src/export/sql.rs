//! Exports a store's run as numbered statements for `psql` sessions, with their expected results.
//!
//! A transaction has one session at each shard that it uses. The statements are listed in the order
//! in which the shards acted on them, so lost, late and repeated messages need no special case.

mod steps;
#[cfg(test)]
mod tests;

use alloc::{format, string::String, vec, vec::Vec};

use coordinator_engine::{
    analysis::history::{History, Row},
    trace::Trace,
};
use coordinator_protocols::protocol::{Level, ProcessId, Setup};
use thiserror::Error;

use steps::{Session, Steps};

/// The table that the set-up creates. Nothing else is written, and nothing is dropped.
const TABLE: &str = "coordinator_rows";

/// The reason why PostgreSQL cannot repeat a run.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Error)]
pub enum NoSql {
    /// The protocol is not a built-in store.
    #[error("only a run of a built-in key-value store has SQL; try `kv-lost-update`")]
    NotAStore,
    /// The level is [`Level::NoIsolation`].
    #[error(
        "PostgreSQL never reads uncommitted data, even at READ UNCOMMITTED; choose read committed or a snapshot level"
    )]
    NoIsolation,
    /// The level is [`Level::Serialisable`].
    #[error(
        "PostgreSQL's SERIALIZABLE takes no blocking read locks, so other statements would wait and fail; choose read \
         committed or a snapshot level"
    )]
    Serialisable,
    /// The level is [`Level::Snapshot`], and there are several shards.
    #[error(
        "PostgreSQL has no snapshot that spans databases; use one shard, or a snapshot per shard"
    )]
    GlobalSnapshot,
    /// The level is [`Level::Snapshot`], and its timestamps order the run differently from its
    /// shard.
    #[error(
        "a snapshot in this run depends on the timestamp service, which PostgreSQL does not have; choose a snapshot per \
         shard"
    )]
    Timestamps,
    /// A shard crashes.
    #[error("a shard crashes in this run, which SQL cannot repeat; remove the crash")]
    Crash,
    /// A transaction is still open at the end.
    #[error("a transaction is still open at the end of this run; repair or remove its faults")]
    Unfinished,
}

/// Exports a store's run as a set-up, numbered statements for `psql` sessions, and their expected
/// results.
///
/// Each shard commits with a plain `COMMIT`. At these levels a prepared transaction behaves like an
/// open one, and PostgreSQL disables `PREPARE TRANSACTION` by default.
///
/// ```
/// use coordinator_explain::export;
/// use coordinator_engine::{scenario, simulate::simulate};
///
/// let entry = scenario::entry("kv-lost-update").expect("it is in the library");
/// let text = export::sql(&simulate(&entry.scenario()))?;
/// assert!(text.contains("BEGIN ISOLATION LEVEL READ COMMITTED;"));
/// # Ok::<(), export::NoSql>(())
/// ```
///
/// # Errors
/// If PostgreSQL would not give the same results.
pub fn sql(trace: &Trace) -> Result<String, NoSql> {
    let setup = &trace.setup;
    let isolation = match Level::of(setup).ok_or(NoSql::NotAStore)? {
        Level::NoIsolation => return Err(NoSql::NoIsolation),
        Level::Serialisable => return Err(NoSql::Serialisable),
        Level::Snapshot if setup.participants > 1 => return Err(NoSql::GlobalSnapshot),
        Level::ReadCommitted => "READ COMMITTED",
        Level::ShardSnapshot | Level::Snapshot => "REPEATABLE READ",
    };

    let history = History::at(trace, trace.len()).ok_or(NoSql::NotAStore)?;
    let steps = Steps::of(trace, &history, isolation)?;

    let mut shards: Vec<_> = history.rows.iter().map(|row| row.shard).collect();
    shards.sort_unstable();
    shards.dedup();

    let mut blocks = vec![heading(setup, &history, isolation)];
    blocks.extend(shards.iter().map(|shard| set_up(setup, &history, *shard)));
    blocks.push(sessions(setup, &steps));
    for (number, step) in (1..).zip(&steps.list) {
        let session = session_name(setup, step.session);
        blocks.push(format!("-- {number}. In {session}\n{}", step.lines.join("\n")));
    }
    if !steps.ends_in_deadlock {
        blocks.extend(shards.iter().map(|shard| result(setup, &history, *shard)));
    }

    Ok(blocks.join("\n\n") + "\n")
}

fn heading(setup: &Setup, history: &History, isolation: &str) -> String {
    let mut lines = vec![format!("-- A run of Coordinator, for PostgreSQL at {isolation}:")];
    lines.extend(format!("{:#}", history.workload).lines().map(|it| format!("--   {it}")));
    lines.push(
        "-- Paste it piece by piece. As one script in one session, it gives other results.".into(),
    );
    if setup.participants > 1 {
        lines.push(
            "-- Each shard is a database. Two-phase commit would run PREPARE TRANSACTION in each before\n\
             -- committing any. That changes no result here, and needs max_prepared_transactions > 0."
                .into(),
        );
    }
    lines.join("\n")
}

/// Returns the database of a shard, or `None` if there is only one shard, which can be in any
/// database.
fn database(setup: &Setup, shard: ProcessId) -> Option<String> {
    (setup.participants > 1).then(|| format!("coordinator_{}", setup.name(shard)))
}

fn session_name(setup: &Setup, Session { client, shard }: Session) -> String {
    let client = setup.name(client);
    if setup.participants > 1 {
        format!("{client} at {}", setup.name(shard))
    } else {
        client.into()
    }
}

fn rows(history: &History, shard: ProcessId) -> impl Iterator<Item = &Row> {
    history.rows.iter().filter(move |row| row.shard == shard)
}

/// Returns the name of a key as a string literal. A name has only letters, digits and underscores.
fn literal(setup: &Setup, key: u8) -> String {
    format!("'{}'", setup.key_name(key))
}

/// Returns a value, which is always known for a built-in store.
fn number(value: Option<i64>) -> i64 {
    value.expect("a built-in store reports each read before the writes that use it")
}

fn set_up(setup: &Setup, history: &History, shard: ProcessId) -> String {
    let connect = database(setup, shard).map_or(String::new(), |name| {
        format!(
            "SELECT 'CREATE DATABASE {name}'\n  \
             WHERE NOT EXISTS (SELECT FROM pg_database WHERE datname = '{name}') \\gexec\n\\connect {name}\n"
        )
    });

    let row =
        |row: &Row| format!("({}, {})", literal(setup, row.key), number(row.versions[0].value));
    let values: Vec<_> = rows(history, shard).map(row).collect();
    format!(
        "-- Set up in psql. To start again, close the sessions and repeat this.\n{connect}\
         CREATE TABLE IF NOT EXISTS {TABLE} (key text PRIMARY KEY, value bigint NOT NULL);\n\
         INSERT INTO {TABLE} VALUES {}\n  ON CONFLICT (key) DO UPDATE SET value = excluded.value;",
        values.join(", ")
    )
}

fn sessions(setup: &Setup, steps: &Steps<'_>) -> String {
    let mut sessions: Vec<_> = steps.list.iter().map(|it| it.session).collect();
    sessions.sort_unstable();
    sessions.dedup();
    let mut lines = vec!["-- Open a terminal for each session:".into()];
    lines.extend(sessions.into_iter().map(|it| {
        let database = database(setup, it.shard).map_or(String::new(), |name| format!(" {name}"));
        format!("--   {}: psql{database}", session_name(setup, it))
    }));
    lines.join("\n")
}

fn result(setup: &Setup, history: &History, shard: ProcessId) -> String {
    let connect = database(setup, shard).map_or(String::new(), |it| format!("\\connect {it}\n"));
    let mut rows: Vec<_> = rows(history, shard).collect();
    rows.sort_by_key(|row| setup.key_name(row.key));

    let keys: Vec<_> = rows.iter().map(|row| literal(setup, row.key)).collect();
    let row = |row: &&Row| format!("{} | {}", setup.key_name(row.key), number(row.current().value));
    let values: Vec<_> = rows.iter().map(row).collect();
    // Other collations order underscores differently.
    format!(
        "-- Finally, in any session\n{connect}\
         SELECT * FROM {TABLE} WHERE key IN ({}) ORDER BY key COLLATE \"C\";\n-- It returns {}.",
        keys.join(", "),
        values.join(", ")
    )
}
