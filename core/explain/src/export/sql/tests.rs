//! `tests/oracles/sql` runs the exported text on PostgreSQL.

use coordinator_engine::{
    scenario::{Scenario, entry},
    simulate::simulate,
};

use super::*;

fn deposits(lines: &str) -> Result<String, NoSql> {
    let text = format!(
        "protocol: kv-read-committed\nparticipants: 1\nscript: r(x) w(x); r(x) w(x)\n{lines}"
    );
    sql(&simulate(&Scenario::from_text(&text).expect("it is a scenario")))
}

#[test]
fn a_level_that_postgresql_lacks_is_refused() {
    for (id, reason) in [
        ("2pc-commit", NoSql::NotAStore),
        ("kv-no-locks", NoSql::NoIsolation),
        ("kv-two-transactions", NoSql::Serialisable),
        ("kv-snapshot-reader-waits", NoSql::GlobalSnapshot),
    ] {
        assert_eq!(
            sql(&simulate(&entry(id).expect("it is in the library").scenario())),
            Err(reason)
        );
    }
}

#[test]
fn a_fault_is_exported_only_if_sessions_can_repeat_it() {
    assert_eq!(deposits("at tick 15: crash s1"), Err(NoSql::Crash));
    assert_eq!(deposits("just after T1's 3rd message: crash T1"), Err(NoSql::Unfinished));
    let text = deposits("at tick 15: crash T1").expect("the shard gives up on T1");
    assert!(text.contains("In T1\nROLLBACK;  -- The client has crashed."), "{text}");
}

#[test]
fn an_atomic_update_is_one_statement_that_the_server_computes() {
    let text = "protocol: kv-read-committed\nparticipants: 1\n\
        script: n = 1; m = -2; w(n = n + 1); r(m) w(n = n - m if n > 0)";
    let text = sql(&simulate(&Scenario::from_text(text).expect("it is a scenario")));
    let text = text.expect("PostgreSQL has this level");
    assert!(text.contains("SET value = value + 1 WHERE key = 'n';"), "{text}");
    assert!(
        text.contains("= CASE WHEN value > 0 THEN value - (-2) ELSE value END WHERE"),
        "{text}"
    );
    assert_eq!(text.matches("UPDATE coordinator_rows").count(), 2);
    assert!(text.ends_with("-- It returns m | -2, n | 4.\n"), "{text}");
}
