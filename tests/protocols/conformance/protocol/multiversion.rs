//! Restarts of the multiversion store: what a shard loses, what it restores, and that every transaction ends.

use coordinator_engine::{
    analysis::verdict::{Ruling, Verdict},
    scenario::{Fault, Intervention, Scenario, Trigger},
    simulate::simulate,
    trace::{End, Trace},
};
use coordinator_protocols::protocol::Decision;
use coordinator_tests::draft;

const LEVELS: [&str; 3] = ["kv-read-committed", "kv-shard-snapshot", "kv-snapshot"];

/// Plays a script on one shard, which restarts at a trigger.
fn restarted(variant: &str, script: &str, trigger: &str, faults: &str) -> Trace {
    let text = format!(
        "protocol: {variant}\nparticipants: 1\nscript: {script}\n\
         {trigger}: crash s1\njust after s1's 1st crash: recover s1\n{faults}"
    );
    let trace = simulate(&Scenario::from_text(&text).expect("it is a scenario"));
    assert!(trace.refused.is_empty(), "{variant}: {:?}", trace.refused);
    trace
}

fn decisions(trace: &Trace) -> Vec<Option<Decision>> {
    Verdict::at(trace, trace.len()).decisions[..2].to_vec()
}

fn has_sent(trace: &Trace, name: &str) -> bool {
    trace.messages.iter().any(|it| it.name == name)
}

/// The prepare record lists only writes, so this lock is restored from the script.
#[test]
fn a_prepared_read_for_update_keeps_its_lock_across_a_restart() {
    for variant in LEVELS {
        let script = "T1: r(x for update); T2: w(x); order: T1 T2";
        let vote = "once the 1st YES from s1 to T1 is in flight";
        let faults = "just before T1's 1st log write: crash T1\n\
            once the 1st WRITE x from T2 to s1 is in flight: delay the 1st WRITE x from T2 to s1 by 100 ticks";
        let trace = restarted(variant, script, vote, faults);
        assert!(!has_sent(&trace, "OK"), "{variant}: T2 took the lock of T1, which is in doubt");
    }
}

#[test]
fn a_transaction_whose_snapshot_is_lost_aborts_before_it_reads_again() {
    for variant in LEVELS {
        let script = "T1: r(x) r(x); T2: w(x); order: T1 T2 T2 T1 T1";
        let trace = restarted(variant, script, "once the 1st ACK from s1 to T2 is in flight", "");
        assert_eq!(decisions(&trace), [Some(Decision::Abort), Some(Decision::Commit)], "{variant}");
        assert!(!has_sent(&trace, "VALUE x by T2"), "{variant}");
    }
}

/// T1 takes its start timestamp at another shard, so it survives the restart of s1.
#[test]
fn commit_timestamps_survive_a_restart() {
    for (last, decision, answer) in
        [("r(x)", Decision::Commit, "VALUE x"), ("w(x)", Decision::Abort, "CONFLICT")]
    {
        let text = format!(
            "protocol: kv-snapshot\nparticipants: 2\nscript: T1: r(y) {last}; T2: w(x); order: T1 T2 T2 T1 T1\n\
             once the 1st ACK from s1 to T2 is in flight: crash s1\njust after s1's 1st crash: recover s1"
        );
        let trace = simulate(&Scenario::from_text(&text).expect("it is a scenario"));
        assert_eq!(decisions(&trace), [Some(decision), Some(Decision::Commit)], "{last}");
        assert!(trace.refused.is_empty() && has_sent(&trace, answer), "{last}");
    }
}

#[test]
fn a_reader_waits_for_a_prepared_writer_after_a_restart() {
    let text = "protocol: kv-snapshot\nparticipants: 2\nscript: T1: w(x) w(y); T2: r(x) r(y); order: T1 T1 T1 T2\n\
        once the 1st COMMIT from T1 to s1 is in flight: crash T1\n\
        just after T1's 1st crash: crash s2\njust after s2's 1st crash: recover s2";
    let trace = simulate(&Scenario::from_text(text).expect("it is a scenario"));
    assert!(trace.refused.is_empty() && has_sent(&trace, "VALUE x by T1"));
    assert!(has_sent(&trace, "READ y") && !has_sent(&trace, "VALUE y"));
}

#[test]
#[cfg_attr(playground, ignore)]
fn every_transaction_ends_whichever_process_restarts_at_whichever_step() {
    for variant in LEVELS {
        let script = "T1: r(x for update) w(y); T2: r(y) w(x)";
        let mut base = draft(variant, 2).with_script(script).expect("it is a script");
        base.environment.patience_ticks = 5_000;
        let steps = simulate(&base.clone().build().expect("it is valid")).len();
        for (process, step) in base.setup().ids().flat_map(|id| (1..steps).map(move |it| (id, it)))
        {
            let mut draft = base.clone();
            draft.interventions = vec![
                Intervention { trigger: Trigger::Step(step), fault: Fault::Crash(process) },
                Intervention { trigger: Trigger::Tick(300), fault: Fault::Recover(process) },
            ];
            let trace = simulate(&draft.build().expect("it is valid"));
            assert_eq!(trace.end, End::Quiet, "{variant} {process:?} {step}");
            for it in Verdict::at(&trace, trace.len()).properties {
                assert_eq!(it.ruling, Ruling::Holds, "{variant} {process:?} {step}: {}", it.why);
            }
        }
    }
}
