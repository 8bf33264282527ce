//! Groups the options under headings, and leaves the rare ones out of `-h`.
//!
//! The tables name flags, separated by spaces, so that a flag has the same place in every command that takes it.

use clap::Arg;
use coordinator_core::fault::BUDGET_KINDS;

const FAULTS: &str = "Faults";

/// The flags under each heading. The kinds of a fault budget are under [`FAULTS`], and all others under "Options".
pub(super) const GROUPS: [(&str, &str); 7] = [
    ("Scenario", "script participants votes faults no-votes read-only fail-at colocated"),
    (FAULTS, "with partial-cuts timeouts total-failure loss crash recover-after"),
    (
        "Search",
        "timing grain symmetry memory unbounded no-reduction goal skip states refusals expect engine",
    ),
    (
        "Failures",
        "step-failures compensation-failures no-outage fail choose cancel-during deadline-during finding",
    ),
    ("Definition", "machine assumptions save-assumptions template only-sagas"),
    ("Program", "trace-wire no-source greeting-timeout reply-timeout"),
    ("Code", "exec exec-timeout"),
];

/// The flags that only `--help` lists.
pub(super) const RARE: &str = "\
    assumptions base-url cancel-during colocated deadline-during engine exec-timeout failed-writes grain \
    greeting-timeout heals link links log-losses log-restores machine memory no-outage no-reduction no-source \
    partial-cuts refusals reply-timeout rivals skip slow states symmetry template thorough timeouts total-failure \
    trace-wire unbounded uncertain-writes work-failures";

/// Gives an option its heading, unless it has one, and hides it from `-h` if it is rare.
pub(super) fn arrange(option: Arg) -> Arg {
    let Some(flag) = option.get_long() else { return option };
    let is_rare = lists(RARE, flag);
    let heading = option.get_help_heading().is_none().then(|| heading(flag)).flatten();

    let option = option.hide_short_help(is_rare);
    match heading {
        Some(heading) => option.help_heading(heading),
        None => option,
    }
}

fn heading(flag: &str) -> Option<&'static str> {
    if BUDGET_KINDS.iter().any(|kind| kind.id == flag) {
        return Some(FAULTS);
    }
    GROUPS.iter().find(|(_, flags)| lists(flags, flag)).map(|(heading, _)| *heading)
}

fn lists(flags: &str, flag: &str) -> bool {
    flags.split_whitespace().any(|listed| listed == flag)
}
