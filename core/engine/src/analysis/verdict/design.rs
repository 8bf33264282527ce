//! Reports the rules of a service design. A property's id is static, so the rules of each kind form
//! one property.

use alloc::{format, string::String, vec, vec::Vec};

use coordinator_design::{Design, Halt, RuleKind};
use coordinator_protocols::protocol::{DESIGN_RULES, ProcessSet, PropertyInfo};

use super::{Blocking, Property, PropertySet, RUNS, Reason, Ruling, Verdict};
use crate::trace::{DesignRun, End, RuleStatus, Trace};

/// Judges the first `cursor` steps of a design's run. Returns `None` if the trace has no record of
/// its rules.
pub(super) fn verdict(trace: &Trace, design: &Design, cursor: u32) -> Option<Verdict> {
    let run = trace.design_run()?;

    let halt = if cursor == trace.len() { run.halt() } else { None };
    let (ruling, why) = match halt {
        Some(Halt::Error(error)) => (Ruling::Violated, format!("The design fails at {error}")),
        Some(Halt::Limit(limit)) => (Ruling::Pending, format!("{limit}")),
        None => (Ruling::Holds, "No role has had a runtime error.".into()),
    };
    let mut properties = vec![property(RUNS, ruling, why)];

    let because = if cursor == trace.len() { undecided_because(trace) } else { String::new() };
    let undecided = format!("is not decided{because}");
    for (info, kind) in DESIGN_RULES.into_iter().zip([RuleKind::Always, RuleKind::Eventually]) {
        let worst_first = [
            (RuleStatus::Broken, Ruling::Violated, "is broken"),
            (RuleStatus::Pending, Ruling::Pending, &*undecided),
            (RuleStatus::Holds, Ruling::Holds, "holds"),
        ];
        properties.extend(worst_first.into_iter().find_map(|(status, ruling, verb)| {
            let sentences: Vec<_> = (0..design.rules().len())
                .filter(|rule| {
                    design.rules()[*rule].kind == kind && run.status(*rule, cursor) == status
                })
                .map(|rule| sentence(design, run, rule, cursor, verb))
                .collect();
            (!sentences.is_empty())
                .then(|| property(info, ruling, sentences.join(" ") + &caveat(trace, cursor)))
        }));
    }

    Some(Verdict {
        properties,
        decisions: vec![None; design.roles().len()],
        blocked: ProcessSet::EMPTY,
        blocking: Blocking::Impossible,
        blocked_why:
            "Blocking does not apply to a design: its `eventually` rules say what must happen."
                .into(),
    })
}

/// Returns a clause that says why a whole run leaves a rule pending.
pub fn undecided_because(trace: &Trace) -> String {
    let last = trace.snapshot(trace.len());
    let down = trace.setup.ids().find(|id| !last.processes[id.index()].up);
    let why = match (down, trace.end) {
        (_, End::StepLimit) => "the run was cut off",
        (Some(id), _) => &format!("{} is still down", trace.setup.display_name(id)),
        _ if !last.cuts.is_empty() => "the network is still cut",
        (_, End::Quiet) => "the run stopped when another rule broke",
        (_, End::Patience | End::Endless) => {
            "the last steps repeat, and another order or branch could end differently"
        }
    };
    format!(", because {why}")
}

/// Returns a sentence with a leading space if a fault before the cursor contradicts an assumption.
/// Otherwise returns an empty string.
pub fn caveat(trace: &Trace, cursor: u32) -> String {
    let found = trace.design_run().and_then(DesignRun::contradiction).filter(|it| it.0 < cursor);
    let role = found.map(|it| &trace.setup.processes[it.1].name);
    role.map_or_default(|it| format!(" The run has a fault that the assumptions of {it} rule out."))
}

/// Returns which of `RUNS` and [`DESIGN_RULES`] are violated at a cursor, if the run is that of a
/// design.
pub(super) fn violated(trace: &Trace, cursor: u32) -> Option<PropertySet> {
    let run = trace.design_run()?;
    let has_failed = cursor == trace.len() && matches!(run.halt(), Some(Halt::Error(_)));
    let broken =
        (0..run.rules.len()).filter(|rule| run.status(*rule, cursor) == RuleStatus::Broken);
    let bits =
        broken.map(|rule| if run.rules[rule].kind == RuleKind::Always { 0b010 } else { 0b100 });
    Some(bits.fold(has_failed.into(), |set, bit| set | bit))
}

fn property(PropertyInfo { id, name }: PropertyInfo, ruling: Ruling, why: String) -> Property {
    let reason = Reason::Stated(ruling, why.clone().into());
    Property { key: id, id: id.code(), name, ruling, reason, why }
}

/// Describes a rule with the values that it reads, at the cursor or where it broke.
fn sentence(design: &Design, run: &DesignRun, rule: usize, cursor: u32, verb: &str) -> String {
    let values = run.values(run.broken_at(rule).map_or(cursor, |it| it.min(cursor)));
    let rule = &design.rules()[rule];
    let read = |&(role, index): &(usize, usize)| {
        let (value, owner) = (&values[role][index], &design.roles()[role]);
        format!("{}.{} is {value:#}", owner.name, owner.variables[index].name)
    };

    let reads: Vec<_> = rule.reads.iter().map(read).collect();
    let colon = if reads.is_empty() { "" } else { ": " };
    format!("“{}” {verb}{colon}{}.", rule.name, reads.join(", "))
}
