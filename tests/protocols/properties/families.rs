//! The faults of a coordinator become those of an orchestrator, and back.

use coordinator_core::{
    compare::Under,
    protocol::{ProcessId, ProcessSet},
    scenario::{Fault, Trigger},
    simulate::{edited, simulate},
    story::Ending,
    trace::Trace,
};
use coordinator_tests::{draft, library};

const LEADER: ProcessId = ProcessId(0);
const SAGA: &str = "saga-orchestrated";

fn calm(protocol: &str, size: u8) -> Trace {
    simulate(&draft(protocol, size).build().expect("it is valid"))
}

fn with_fault(trace: &Trace, cursor: u32, fault: Fault) -> Trace {
    let faulty = trace.scenario.draft().with(Trigger::Step(cursor), fault);
    simulate(&faulty.build().expect("it is valid"))
}

/// Switches the protocol, and checks that every intervention still takes effect.
fn switched(trace: &Trace, protocol: &str) -> Trace {
    let carried = edited(&trace.scenario, |own| *own = draft(protocol, trace.setup.participants));
    let other = simulate(&carried.draft.build().expect("it is valid"));

    let is_whole = carried.left_out.is_empty() && other.refused.is_empty();
    assert!(is_whole, "{}\n{}", trace.scenario.to_text(), other.scenario.to_text());
    other
}

#[test]
fn a_crash_matters_in_the_other_family_unless_it_precedes_or_follows_the_order() {
    for (from, to, ending) in [("2pc", SAGA, Ending::Undecided), (SAGA, "2pc", Ending::Blocked)] {
        for run in [1, 3].map(|size| calm(from, size)) {
            let crashed = |cursor| switched(&with_fault(&run, cursor, Fault::Crash(LEADER)), to);
            let last = run.messages.iter().rfind(|it| it.from == LEADER).expect("it sends");

            for cursor in run.messages[0].sent_in + 1..=last.sent_in + 1 {
                assert_eq!(Ending::of_run(&crashed(cursor)), ending, "{from}@{cursor}");
            }
            assert_eq!(crashed(1).messages, [], "{from}");
            assert_eq!(Ending::of_run(&crashed(run.len())), Ending::of_run(&calm(to, 3)), "{from}");
        }
    }
}

#[test]
fn a_crash_keeps_its_stage_there_and_back() {
    for (cursor, expected) in [(4, 4), (19, 22), (22, 22), (26, 23)] {
        let crashed = with_fault(&calm("2pc", 3), cursor, Fault::Crash(LEADER));
        let back = switched(&switched(&crashed, SAGA), "2pc");
        assert_eq!(back.steps.iter().position(|step| step.intervention.is_some()), Some(expected));
    }
}

#[test]
fn repairs_and_later_faults_follow_the_first_fault() {
    for protocol in ["2pc", "3pc", "paxos-commit"] {
        let run = calm(protocol, 3);
        let from = run.setup.on_host_of(LEADER);
        let to = run.setup.ids().collect::<ProcessSet>().without(from);
        let isolation = (Fault::Cut { from, to, both_ways: true }, Fault::Heal);

        for (fault, repair) in [(Fault::Crash(LEADER), Fault::Recover(LEADER)), isolation] {
            for cursor in (1..run.len()).step_by(7) {
                let faulty = with_fault(&run, cursor, fault);
                let repaired = with_fault(&faulty, faulty.len(), repair);
                let again = with_fault(&repaired, repaired.len(), fault);
                switched(&switched(&again, SAGA), protocol);
            }
        }
    }
}

#[test]
fn a_comparison_translates_as_an_edit_does() {
    let crash = library("2pc-coordinator-crash");
    let saga = Under::new(&crash, &draft(SAGA, 3)).expect("it is valid");
    assert_eq!(saga.scenario, switched(&simulate(&crash), SAGA).scenario);
}

#[test]
fn a_crash_after_the_last_commit_blocks_nobody_at_any_size() {
    let run = calm("2pc", 3);
    let last = run.messages.iter().rfind(|message| message.name == "COMMIT").expect("it commits");
    let crashed = with_fault(&run, last.sent_in + 1, Fault::Crash(LEADER));

    for size in [2, 4, 5] {
        let resized = edited(&crashed.scenario, |own| *own = draft("2pc", size));
        let trace = simulate(&resized.draft.build().expect("it is valid"));
        assert!(!trace.snapshot(trace.len()).processes[LEADER.index()].up);
        assert_eq!(trace.blocked_at(trace.len()), ProcessSet::EMPTY, "{size}");
    }
}
