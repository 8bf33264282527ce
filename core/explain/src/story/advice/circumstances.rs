//! Words all the votes and faults of a run as one condition.

use alloc::{format, string::String, vec::Vec};

use coordinator_engine::{
    event::Event,
    fault::Nature,
    scenario::{Fault, MessageRef},
    trace::Trace,
};
use coordinator_protocols::{
    protocol::{Note, ProcessId, ProcessSet, ProtocolFamily, WorkOutcome},
    words::times,
};

use crate::story::words::{group, list, message};

/// One thing that happens, such as “Payment votes NO”.
#[derive(PartialEq, Eq)]
struct Happening {
    subject: String,
    verb: String,
}

/// Returns a clause such as `Payment votes NO and Checkout then crashes`, which names, in order,
/// every refusal, READ vote, fault and repair of a run. Returns `None` if it has none.
pub(crate) fn circumstances(trace: &Trace) -> Option<String> {
    let mut happenings = Vec::new();
    let mut is_reordered = false;
    for (step, view) in (0..).zip(&trace.steps) {
        let interventions = &trace.scenario.interventions;
        if let Some(fault) = view.intervention.map(|place| interventions[usize::from(place)].fault)
        {
            let told = of_fault(trace, fault).filter(|_| !view.is_idle_timeout);
            is_reordered |= told.is_none() && fault.nature() == Nature::Order;
            happenings.extend(told);
        }
        happenings.extend(trace.events_of(step).iter().filter_map(|event| of_work(trace, event)));
    }

    let repeats: Vec<_> = happenings.chunk_by(PartialEq::eq).collect();
    let mut clauses = Vec::new();
    for (place, equal) in repeats.iter().enumerate() {
        let Happening { subject, verb } = &equal[0];
        let then = if place > 0 && place + 1 == repeats.len() { "then " } else { "" };
        // Nobody needs the exact number of more than 255 repeats.
        let count = u8::try_from(equal.len()).unwrap_or(u8::MAX);
        let count = if count > 1 { format!(" {}", times(count)) } else { String::new() };

        // Only the last clause can drop its subject, because a comma would make that ambiguous.
        let is_known = !then.is_empty() && repeats[place - 1][0].subject == *subject;
        let subject = if is_known { String::new() } else { format!("{subject} ") };
        clauses.push(format!("{subject}{then}{verb}{count}"));
    }

    match (clauses.is_empty(), is_reordered) {
        (true, false) => None,
        (true, true) => Some("events come in an unusual order".into()),
        (false, false) => Some(list(&clauses)),
        (false, true) => Some(format!("{}, with other events in an unusual order", list(&clauses))),
    }
}

impl Happening {
    fn of(trace: &Trace, id: ProcessId, verb: &str) -> Self {
        Self { subject: trace.setup.display_name(id).into(), verb: verb.into() }
    }
}

fn of_work(trace: &Trace, event: &Event) -> Option<Happening> {
    let is_saga = trace.scenario.info().family == ProtocolFamily::Saga;
    let verb = match event {
        // A service also refuses for the shop's own reasons, without any work.
        Event::Noted { note: Note::Refused { .. }, .. } => "refuses",
        Event::WorkEnded { outcome: WorkOutcome::Failed, .. } if is_saga => "fails",
        Event::WorkEnded { outcome, .. } if !is_saga => match outcome {
            WorkOutcome::Done => return None,
            WorkOutcome::ReadOnly => "votes READ",
            WorkOutcome::Refused | WorkOutcome::Failed => "votes NO",
        },
        _ => return None,
    };
    Some(Happening::of(trace, event.process()?, verb))
}

/// Words an intervention, unless it only chooses the order of events or shows in later work.
fn of_fault(trace: &Trace, fault: Fault) -> Option<Happening> {
    let setup = &trace.setup;
    let own = |id, verb| Happening::of(trace, id, verb);
    let of_machine = |id, verb| {
        let Happening { subject, verb } = own(id, verb);
        let machine = if setup.on_host_of(id).len() > 1 { "’s machine" } else { "" };
        Happening { subject: subject + machine, verb }
    };
    let of_message = |named: MessageRef, verb: &str| {
        let name = trace.message(named).map(|id| message(trace, &trace.messages[id.index()].name));
        let (end, id) = if setup.leaders() == ProcessSet::one(named.to) {
            ("from", named.from)
        } else {
            ("to", named.to)
        };
        let name = name.unwrap_or_else(|| "a message".into());
        Happening { subject: format!("{name} {end} {}", setup.display_name(id)), verb: verb.into() }
    };
    let of_network = |verb: String| Happening { subject: "the network".into(), verb };

    Some(match fault {
        Fault::Crash(id) => of_machine(id, "crashes"),
        Fault::Recover(id) => of_machine(id, "restarts"),
        Fault::Drop(named) => of_message(named, "gets lost"),
        Fault::Duplicate(named) => of_message(named, "gets duplicated"),
        Fault::Delay { message, .. } => of_message(message, "gets delayed"),
        Fault::Fire { process, .. } => own(process, "times out early"),
        Fault::Cut { from, to, .. } => {
            of_network(format!("cuts {} off from {}", group(setup, from), group(setup, to)))
        }
        Fault::Heal => of_network("heals".into()),
        Fault::Rival(id) if setup.last_reader() == Some(id) => own(id, "reads every key back"),
        Fault::Rival(id) => Happening {
            subject: "another transaction".into(),
            verb: format!("asks {} for the same row", setup.display_name(id)),
        },
        Fault::LoseLog(id) => own(id, "loses its log"),
        Fault::SetBackLog { process, .. } => own(process, "loses part of its log"),
        Fault::FailWrite(id) | Fault::UncertainWrite(id) => own(id, "has a disk error"),
        Fault::Deliver(_)
        | Fault::Advance(_)
        | Fault::Finish(_)
        | Fault::Flush(_)
        | Fault::Fail { .. } => return None,
    })
}
