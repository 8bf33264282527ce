//! `--script`, for the built-in stores.

use crate::heard::say;

const DEPOSITS: &str = "savings = $100\r\nT1: r(savings) w(savings = savings + 10)\r\n\
    T2: r(savings) w(savings = savings + 20)";

#[test]
fn a_script_with_values_is_played_explained_and_searched() {
    let run = say(&["run", "kv", "--participants", "1", "--script", DEPOSITS]).exits(0).out;
    assert!(run.contains("READ savings"), "{run}");
    let explained = say(&["explain", "kv-no-locks", "--script", DEPOSITS]).out;
    assert!(explained.contains("savings"), "{explained}");
    say(&["check", "kv-no-locks", "--script", DEPOSITS, "--json"]).finds("SER");
    say(&["check", "kv-no-locks", "--script", "r(one); w(other = 5)"]).exits(0);
}

#[test]
fn an_invalid_script_is_refused() {
    say(&["run", "kv", "--script", "w(n = n + 1)"]).is_refused_with(&["--script: T1", "`r(n)`"]);
    say(&["check", "2pc", "--script", DEPOSITS]).is_refused_with(&["does not take a script"]);
}
