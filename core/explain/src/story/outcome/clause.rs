//! States the outcome of a run as a clause, for its headline or for a comparison with a replay.

use alloc::{format, string::String, vec::Vec};

use coordinator_engine::{analysis::verdict::Verdict, trace::Trace};
use coordinator_protocols::protocol::{Decision, ProcessId, ProtocolFamily};

use super::{Ending, are_open_ones_lost, decisions, is_shop_saga, violation};
use crate::story::words::group;

/// The grammatical mood of a clause: indicative for the run, and conditional for a replay.
#[derive(Clone, Copy)]
pub(crate) enum Mood {
    Indicative,
    Conditional,
}

/// Returns the outcome as a clause that follows "the".
pub(crate) fn clause(trace: &Trace, verdict: &Verdict, mood: Mood) -> String {
    let (info, decisions) = (trace.scenario.info(), decisions(trace, verdict));
    let is_order = is_shop_saga(trace);
    let unit = if is_order { "order" } else { info.family.info().unit };

    let verb = |present: &str, participle: &str| match mood {
        Mood::Indicative => present.into(),
        Mood::Conditional => format!("would have {participle}"),
    };
    let open = if are_open_ones_lost(trace, verdict) {
        format!("{} lost in a crash", verb("is", "been"))
    } else {
        format!("{} no outcome", verb("has", "had"))
    };
    let state = |is: &str, decision: Option<Decision>| {
        let Some(decision) = decision else { return open.clone() };
        let is_cancelled = is_order && decision == Decision::Abort;
        let ended = if is_cancelled { "cancelled" } else { info.past_tense(decision) };
        let is_passive = info.family.info().has_steps && decision == Decision::Abort;
        let been = if is_passive { "been " } else { "" };
        verb(&format!("{is} {ended}"), &format!("{been}{ended}"))
    };

    match (violation(verdict), Ending::of(trace, verdict), &decisions[..]) {
        (Some(_), ..) => format!("run {} another guarantee", verb("breaks", "broken")),
        (_, Ending::Anomaly, _) => format!("run {} an anomaly", verb("has", "had")),
        (_, Ending::Blocked, _) => {
            let who = group(&trace.of_groups().setup, verdict.blocked);
            format!("run {} {who} blocked", verb("leaves", "left"))
        }
        (_, Ending::Unknown, _) => {
            "run could not be followed to its end, so its outcome is unknown".into()
        }
        (_, Ending::Parked, [_]) => format!("{unit} {} handed to an operator", verb("is", "been")),
        (_, Ending::Parked, _) => format!("run {} a saga to an operator", verb("hands", "handed")),
        (_, Ending::ReadOnly, _) => {
            let read_only = verb("is read-only, so there is", "been read-only, with");
            format!("transaction {read_only} nothing to decide")
        }
        (.., [only]) => format!("{unit} {}", state("is", *only)),
        (.., [Some(first), ..]) if decisions.iter().all(|decision| *decision == Some(*first)) => {
            format!("{unit}s {}", state("are", Some(*first)))
        }
        _ => {
            // A client's display name does not name its transaction, as `T1` does.
            let is_client = |id| trace.setup.display_name(id) != trace.setup.name(id);
            let part = |(id, decision)| {
                let ProcessId(number) = id;
                let owner = if is_order {
                    format!("customer {}", number + 1)
                } else {
                    trace.setup.display_name(id).into()
                };
                let is_owner = info.family == ProtocolFamily::Saga || is_client(id);
                let of = if is_owner { " of" } else { "" };
                format!("{unit}{of} {owner} {}", state("is", decision))
            };
            let parts: Vec<_> =
                trace.setup.leaders().into_iter().zip(decisions).map(part).collect();
            parts.join(", and the ")
        }
    }
}
