//! Invalid declarations are errors, and invalid effects are violations. Neither causes a panic.

use std::borrow::Cow;

use coordinator_engine::{
    registry::{ProtocolId, scripted::Scripted},
    scenario::Draft,
    simulate::simulate,
};
use coordinator_explain::{
    batch::{Batch, FaultRates},
    export::Format,
    story::{CrashMap, Ending, Explanation},
};
use coordinator_protocols::{
    kv::KeyValue,
    protocol::{
        Choice, Context, Convention, Erased, Fact, FactValue, Input, Machine, Note, OptionInfo,
        OptionKind, Outbox, Process, ProcessId, ProcessSet, Protocol, ProtocolFamily, ProtocolInfo,
        Role, Status, TimerInfo, Work,
    },
    two_phase::Wait,
};

use super::{
    check, finished, handle, scenario,
    twisted::{BASE, Event, Out, Twisted, twist},
};
use crate::examples::own_protocol::{Message, Record, State};

const STORE: &ProtocolInfo = &KeyValue::INFO;
const OPTION: OptionInfo = OptionInfo::COLOCATED;
const SLOW: TimerInfo = TimerInfo { awaits: Cow::Borrowed(""), timeouts: 255 };
const TIMER: TimerInfo = TimerInfo { awaits: Cow::Borrowed("nothing"), timeouts: 1 };

#[test]
fn invalid_metadata_is_rejected() {
    macro_rules! rejects {
        ($field:ident: $value:expr, $words:literal) => {{
            twist!(Wrong { const INFO: ProtocolInfo = ProtocolInfo { $field: $value, ..BASE }; });
            let error = ProtocolId::custom::<Twisted<Wrong>>().unwrap_err().to_string();
            assert!(error.contains($words), "{error}");
        }};
    }
    rejects!(name: "two\nlines", "`name`");
    rejects!(family: ProtocolFamily::Saga, "`family`");
    rejects!(script: STORE.script, "`script`");
    rejects!(participants: (0, 3), "(0, 3)");
    rejects!(participants: (3, 2), "(3, 2)");
    rejects!(participants: (1, 65), "(1, 65)");
    rejects!(outcomes: &[], "`outcomes`");
    rejects!(timers: Cow::Borrowed(&[TIMER; 65]), "at most 64");
    rejects!(timers: Cow::Borrowed(&[TimerInfo { timeouts: 0, ..TIMER }]), "at least 1");
    rejects!(options: &[OPTION; 17], "at most 16");
    rejects!(options: &[OPTION; 2], "two options");
    rejects!(options: &[OptionInfo { default: 2, ..OPTION }], "default");
    rejects!(options: &[OptionInfo { id: "refusals", ..OPTION }], "search option");
    rejects!(
        options: &[OptionInfo { kind: OptionKind::Choice(&[Choice { id: "", name: "" }; 257]), ..OPTION }],
        "256 choices"
    );
}

#[test]
fn a_protocol_that_declares_more_timers_than_its_timer_type_has_is_rejected() {
    #[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
    struct FewTimers;

    impl Protocol for FewTimers {
        const INFO: ProtocolInfo = ProtocolInfo { timers: Cow::Borrowed(&[TIMER; 64]), ..BASE };

        fn processes((): &(), _: u8) -> Vec<Process> {
            Vec::new()
        }
    }

    impl Machine for FewTimers {
        type Config = ();
        type Node = ();
        type Message = Message;
        type Record = Record;
        type Timer = Wait;

        fn boot(_: Context<'_, Self>, _: &[Record], _: &mut Outbox<Self>) {}

        fn step(_: Context<'_, Self>, (): &mut (), _: Input<Message, Wait>, _: &mut Outbox<Self>) {}

        fn status(_: Context<'_, Self>, (): &()) -> Status {
            unreachable!("it never runs")
        }

        fn awaits(_: Context<'_, Self>, (): &(), _: Wait) -> ProcessSet {
            ProcessSet::EMPTY
        }
    }

    let error = ProtocolId::custom::<FewTimers>().unwrap_err().to_string();
    assert!(error.contains("`TimerKind::at("), "{error}");
}

#[test]
fn an_invalid_list_of_processes_is_rejected() {
    macro_rules! rejects {
        ($change:expr, $words:literal) => {{
            twist!(Wrong {
                fn processes(processes: &mut Vec<Process>) {
                    let change: fn(&mut Vec<Process>) = $change;
                    change(processes);
                }
            });
            let draft = Draft::new(handle::<Wrong>(), 2);
            assert!(draft.setup().processes.is_empty());
            let error = draft.build().unwrap_err().to_string();
            assert!(error.contains($words), "{error}");
        }};
    }
    rejects!(Vec::clear, "returned 0 for 2");
    rejects!(|it| it[0].role = Role::Participant, "returned 3 for 2");
    rejects!(|it| it.resize(300, it[0].clone()), "at most 128");
    rejects!(|it| it[0].name = "".into(), "needs a name");
    rejects!(|it| it[0].name = "a: b".into(), "needs a name");
    rejects!(|it| it[0].name = "P1".into(), "two processes");
    rejects!(|it| it[0].role = Role::Bus, "must be a coordinator");
    rejects!(|it| it[0].role = Role::TimestampService, "must be a coordinator");
    rejects!(|it| it[0].host = u8::MAX, "below 128");
    rejects!(|it| it[0].host = 1, "of its own");
}

#[test]
fn the_erased_and_scripted_state_machines_are_rejected_as_custom_protocols() {
    for protocol in [ProtocolId::custom::<Erased>(), ProtocolId::custom::<Scripted>()] {
        assert!(protocol.ok().is_none_or(|it| Draft::new(it, 2).build().is_err()));
    }
}

#[test]
fn a_protocol_that_has_effects_before_its_start_input_is_rejected() {
    twist!(Eager {
        fn boot(_: &[Record], out: &mut Out) {
            out.arm(0);
        }
    });
    let error = Draft::new(handle::<Eager>(), 2).build().unwrap_err().to_string();
    assert!(error.contains("`Input::Start`"), "{error}");
}

#[test]
fn an_invalid_effect_violates_the_runs_property() {
    macro_rules! fails {
        ($effect:expr, $words:literal) => {{
            const EFFECT: fn(&mut Out) = $effect;
            twist!(AtStart {
                fn step(_: ProcessId, _: &mut State, input: Event, out: &mut Out) -> Option<Event> {
                    if input == Input::Start {
                        EFFECT(out);
                    }
                    Some(input)
                }
            });
            twist!(AtRestart {
                fn boot(log: &[Record], out: &mut Out) {
                    if !log.is_empty() {
                        EFFECT(out);
                    }
                }
            });
            for scenario in [scenario::<AtStart>(1), scenario::<AtRestart>(1)] {
                let job = finished(&check(scenario, "crashes=1 recoveries=1").goal_only());
                let witness = job.witness().expect($words);
                assert_eq!(witness.property, Some("RUNS"));
                let outcome = Explanation::of(&simulate(&witness.scenario)).outcome;
                assert!(outcome.contains($words), "{outcome}");
            }
        }};
    }
    fails!(|out| out.send(ProcessId(200), Message::Prepare), "`processes` did not return");
    fails!(|out| out.arm(2), "does not declare");
    fails!(|out| out.disarm(u8::MAX), "does not declare");
    fails!(|out| out.perform(Work::Step(9)), "`Work::Prepare`");
    fails!(|out| out.note(Note::Applied { saga: 9, step: 9 }), "a note");
}

#[test]
fn a_protocol_with_no_leader_an_empty_state_name_and_duplicate_timers_can_be_analysed() {
    twist!(Odd {
        const INFO: ProtocolInfo = ProtocolInfo {
            name: "é <&>",
            small_search: &[("missing", 0), ("mistake", 200)],
            options: &[OptionInfo { id: "mistake", default: 1, ..OPTION }],
            timers: Cow::Borrowed(&[SLOW; 2]),
            ..ProtocolInfo::CUSTOM
        };

        // There is no leader.
        fn processes(processes: &mut Vec<Process>) {
            processes[0] = Process { name: "p99".into(), role: Role::Acceptor, host: 127 };
        }

        fn status(status: &mut Status) {
            status.state = "".into();
            status.facts.push(Fact::new("", FactValue::Processes(ProcessSet::from_bits(u128::MAX))));
        }
    });
    assert_eq!(Explanation::of(&simulate(&scenario::<Odd>(64))).result, Ending::Committed);
    let job = finished(&check(scenario::<Odd>(2), "crashes=1 goal=blocked"));
    assert!(job.report().check.search.sentence.contains("blocked"));
    let trace = simulate(&job.witness().expect("a crash blocks it").scenario).with_shop_names();
    assert_eq!(Explanation::of(&trace).result, Ending::Blocked);
    assert!(CrashMap::of(&trace, "p1", true).is_ok());
    assert!(Format::ALL.iter().all(|format| !format.write(&trace).is_empty()));
    let rates = FaultRates { lost: 200, crashed: 300, recover_after: Some(50) };
    let batch = Batch::new(&scenario::<Odd>(2), rates, Convention::RStar);
    assert_eq!(batch.unwrap().statistics(0..20).tally.runs, 20);
}
