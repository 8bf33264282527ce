//! The error for an invalid number states the unit and the valid range.

use crate::heard::{command, say};

/// A command that ends with a numeric flag, and a part of the error for a value that is no number.
const FLAGS: &str = "\
run 2pc --until | of steps from 0 to the length of the run
run 2pc --participants | of participants from 1 to 64
batch 2pc --seeds | from 0 to 4294967295
batch 2pc --latency | of ticks from 1 to 1000
batch 2pc --loss | from 0 to 1000, per 1000 messages
batch 2pc --crash | from 0 to 1000, per 1000 processes
batch 2pc --partition | from 0 to 1000, per 1000 runs: 25% is 250
batch 2pc --recover-after | of ticks from 1 to 10000000
cost 2pc --participants | of participants from 1 to 64
cost 2pc --faults | 4 for Paxos Commit
cost 2pc --no-votes | of participants from 0 to --participants
cost 2pc --read-only | of participants from 0 to --participants
cost 2pc --fail-at | from 1 to --participants
spec TCommit --resource-managers | from 1 to 32 (TCommit), 15 (TwoPhase) or 8 (PaxosCommit)
spec PaxosCommit --acceptors | of acceptors from 1 to 5
spec PaxosCommit --max-ballot | from 0 to 3
spec TCommit --memory | of MiB from 0 to
table --memory | of MiB from 0 to
check 2pc --memory | of MiB from
check 2pc --crashes | of crashes from 0 to 255
check 2pc --timeouts | of timeouts from 0 to 255
check 2pc --skip | of counterexamples from 0 to 255
check 2pc --states | of states from 0 to 4294967295
check 2pc --refusals | of refusals from 0 to 8
design check unused --memory | of MiB from 1 to
saga check unused --step-failures | of tasks from 0 to 100
saga check unused --compensation-failures | of attempts from 0 to 100
saga check unused --exec-timeout | of seconds from 1 to 65535
saga run unused --finding | from 1 to the number of findings
program run --greeting-timeout | of seconds from 1 to 65535
program run --reply-timeout | of seconds from 1 to 65535
program new --task | number from 1 to";

#[test]
fn the_error_for_an_invalid_numeric_flag_states_the_valid_range() {
    for (flag, range) in FLAGS.lines().filter_map(|row| row.split_once(" | ")) {
        for value in ["25%", "-1", "99999999999"] {
            command(&format!("{flag} {value}")).is_refused_with(&[value, range]);
        }
    }
}

#[test]
fn the_error_for_a_number_that_is_too_large_states_the_applicable_limit() {
    for (line, range) in [
        ("batch 2pc --partition 70000", "from 0 to 1000"),
        ("batch 2pc --latency 1001", "1 to 1000 ticks"),
        ("cost paxos-commit-replicated --faults 5", "0 to 4 crashes"),
        ("run 2pc --participants 300", "1 to 64 participants"),
        ("spec PaxosCommit --acceptors 6", "1 to 5 acceptors"),
        ("spec PaxosCommit --resource-managers 9", "1 to 8 resource managers"),
    ] {
        command(line).is_refused_with(&[range]);
    }
    say(&["batch", "2pc", "--slow", "participant 2, 999 times"])
        .is_refused_with(&["times from 2 to 100"]);
}

#[test]
fn the_error_for_an_invalid_number_in_a_setting_or_a_fault_states_the_valid_range() {
    for (line, range) in [
        ("timeout-ticks: 99999", "of ticks from 1 to 10000"),
        ("faults: 5", "must be 0 to 4"),
        ("at tick 1.5: crash p1", "of ticks from 0 to 10000000"),
        ("after step -1: crash p1", "of steps from 0 to 200000"),
        ("delay COMMIT to p1 by many ticks", "of ticks from 1 to 10000000"),
    ] {
        say(&["run", "paxos-commit-replicated", "--with", line]).is_refused_with(&[range]);
    }
}
