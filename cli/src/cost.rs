//! `coordinator cost`: the measured costs of a failure-free run, and their formulas.

use coordinator_engine::{
    analysis::{
        costs::{Counts, MeasuredCosts},
        formulas::{are_derived, expected},
    },
    registry::ProtocolId,
    scenario::{Draft, Invalid, Link, Scenario, View},
    simulate::simulate,
};
use coordinator_protocols::protocol::{
    Convention, Costs, Described, Formula, Options, ProtocolInfo, Variant, WorkOutcome,
};
use serde::Serialize;

use crate::{
    answer::{Answer, Problem, json},
    args::Cost,
    base_url::BaseUrl,
    input,
};

/// The note on the costs that the model of Paxos Commit omits.
const PAXOS_COMMIT_NOTE: &str = "The model of Paxos Commit leaves out the final ACKs and the participants' forced \
    records of the outcome. `--convention gl06` leaves them out of 2PC and 3PC too, which makes the costs comparable.";

/// Measures the run that a convention describes, and prints the formulas next to the measurements.
pub(crate) fn cost(args: &Cost, base: &BaseUrl) -> Result<Answer, Problem> {
    let (protocol, variant) =
        ProtocolId::variant(&args.protocol).ok_or_else(|| unknown(&args.protocol))?;
    let scenario = described(protocol, variant, args)?;
    let trace = simulate(&scenario);
    let measures = MeasuredCosts::of(&trace, trace.len(), args.convention);
    let costs = expected(&trace, args.convention);
    let formula = Quantities::of(&costs, |formula| formula.value);
    let is_derived =
        are_derived(&scenario, args.convention) && formula.each().into_iter().any(Option::is_some);

    let view = View { convention: args.convention, ..View::default() };
    let check = Some(trace.digest());
    let link = Link { scenario, cursor: Some(trace.len()), view, check };
    let report = Report {
        protocol: variant.id,
        participants: args.participants,
        faults: faults_of(&link.scenario),
        no_votes: args.no_votes,
        read_only: args.read_only,
        fail_at: args.fail_at,
        colocated: args.colocated,
        convention: Counting::of(args.convention),
        measured: Quantities::measured(&measures.total),
        formula,
        expression: Quantities::of(&costs, |formula| formula.expression),
        substituted: Quantities::of(&costs, |formula| formula.substituted.clone()),
        is_derived,
        remark: costs.remark,
        note: (protocol.info().id == "paxos-commit").then_some(PAXOS_COMMIT_NOTE),
        link: base.join(&link.address()),
    };

    Ok(Answer::fine(if args.json { json(&report) } else { report.text(variant) }))
}

fn unknown(found: &str) -> Problem {
    if found != "-"
        && input::is_path(found)
        && let Some(problem) = input::misplaced(found, input::identify(found))
    {
        return problem;
    }

    if found.contains("#/") {
        return Problem::new(
            "`cost` takes a protocol, not a link: `coordinator run` prints the costs of a run",
        );
    }

    let variants = ProtocolId::all().flat_map(|protocol| protocol.info().variants);
    let known: Vec<String> = variants.map(|variant| format!("`{}`", variant.id)).collect();
    Problem::new(format_args!("unknown protocol `{found}`; expected one of {}", known.join(", ")))
}

/// Returns the convention's failure-free run with the requested votes.
fn described(protocol: ProtocolId, variant: &Variant, args: &Cost) -> Result<Scenario, Problem> {
    let info = protocol.info();
    let (least, greatest) = info.participants;
    let in_range = |count: &u8| (least..=greatest).contains(count);
    let Some(participants) = u8::try_from(args.participants).ok().filter(in_range) else {
        let (protocol, found) = (info.name, args.participants as usize);
        return Err(Problem::new(Invalid::Participants { protocol, least, greatest, found }));
    };

    let mut options = info.options_of(variant);
    set_faults(info, &mut options, args.faults)?;
    let Cost { convention, colocated, .. } = *args;
    (info.describe)(&mut options, Described { convention, colocated });

    let votes = votes(args)?;
    let draft = Draft { options, votes, ..Draft::new(protocol, participants) };
    draft.build().map_err(Problem::new)
}

/// Returns the number of crashes tolerated, if the protocol has such a setting.
fn faults_of(scenario: &Scenario) -> Option<u8> {
    scenario.info().option("faults").map(|place| scenario.options.get(place))
}

fn set_faults(
    info: &ProtocolInfo,
    options: &mut Options,
    faults: Option<u32>,
) -> Result<(), Problem> {
    let Some(faults) = faults else {
        return Ok(());
    };
    match info.option("faults") {
        Some(place) => {
            let value = u8::try_from(faults).ok();
            let value = value.filter(|value| info.options[place].kind.admits(*value));
            let value = value.ok_or_else(|| {
                let kind = info.options[place].kind;
                let allowed = || (0..=u8::MAX).filter(|value| kind.admits(*value));
                let (least, greatest) =
                    (allowed().min().unwrap_or(0), allowed().max().unwrap_or(0));
                Problem::new(format_args!(
                    "--faults must be {least} to {greatest} crashes for {}, not {faults}",
                    info.name
                ))
            })?;
            options.set(place, value);
            Ok(())
        }
        None if faults == 0 => Ok(()),
        None => Err(Problem::new(format_args!(
            "--faults {faults} does not apply to {}, whose fault tolerance is fixed: remove the option",
            info.name
        ))),
    }
}

/// Returns the votes in the order YES, READ-ONLY, NO, then applies the vote of the named
/// participant.
fn votes(args: &Cost) -> Result<Vec<WorkOutcome>, Problem> {
    let Cost { participants, no_votes, read_only, .. } = *args;
    if args.fail_at.is_some() && (no_votes, read_only) != (0, 0) {
        return Err(Problem::new("--fail-at cannot be combined with --no-votes or --read-only"));
    }

    let yes = no_votes
        .checked_add(read_only)
        .and_then(|others| participants.checked_sub(others))
        .ok_or_else(|| {
        Problem::new(format_args!(
            "--no-votes {no_votes} and --read-only {read_only} add up to more than the {participants} participants"
        ))
    })?;

    let times = |count: u32, vote| (0..count).map(move |_| vote);
    let mut votes: Vec<WorkOutcome> = times(yes, WorkOutcome::Done)
        .chain(times(read_only, WorkOutcome::ReadOnly))
        .chain(times(no_votes, WorkOutcome::Refused))
        .collect();

    if let Some(fail_at) = args.fail_at {
        let place = usize::try_from(fail_at).ok().and_then(|place| place.checked_sub(1));
        let vote = place.and_then(|place| votes.get_mut(place)).ok_or_else(|| {
            Problem::new(format_args!(
                "--fail-at must be between 1 and {participants}, not {fail_at}"
            ))
        })?;
        *vote = WorkOutcome::Refused;
    }

    Ok(votes)
}

#[derive(Serialize)]
struct Report {
    protocol: &'static str,
    participants: u32,
    faults: Option<u8>,
    no_votes: u32,
    read_only: u32,
    fail_at: Option<u32>,
    colocated: bool,
    convention: Counting,
    measured: Quantities<u32>,
    formula: Quantities<Option<u32>>,
    expression: Quantities<Option<&'static str>>,
    substituted: Quantities<Option<String>>,
    /// Whether there are formulas, and the convention's source does not give them.
    is_derived: bool,
    remark: Option<&'static str>,
    note: Option<&'static str>,
    link: String,
}

#[derive(Serialize)]
struct Counting {
    id: &'static str,
    name: &'static str,
    about: &'static str,
}

#[derive(Serialize)]
struct Quantities<T> {
    messages: T,
    delays: T,
    forced_writes: T,
    write_delays: T,
}

impl Counting {
    const fn of(convention: Convention) -> Self {
        Self { id: convention.id(), name: convention.name(), about: convention.about() }
    }
}

impl Quantities<u32> {
    const fn measured(counts: &Counts) -> Self {
        Self {
            messages: counts.messages,
            delays: counts.delays,
            forced_writes: counts.forced_writes,
            write_delays: counts.write_delays,
        }
    }
}

impl<T> Quantities<Option<T>> {
    fn of(costs: &Costs, part: impl Fn(&Formula) -> T) -> Self {
        Self {
            messages: costs.messages.as_ref().map(&part),
            delays: costs.delays.as_ref().map(&part),
            forced_writes: costs.forced_writes.as_ref().map(&part),
            write_delays: costs.write_delays.as_ref().map(&part),
        }
    }
}

impl<T> Quantities<T> {
    fn each(&self) -> [&T; 4] {
        [&self.messages, &self.delays, &self.forced_writes, &self.write_delays]
    }
}

impl Report {
    fn text(&self, variant: &Variant) -> String {
        let Counting { id, name, about } = self.convention;
        let faults = self.faults.map_or_default(|faults| format!(", F = {faults}"));
        let machines = if self.colocated { ", on shared machines" } else { "" };
        let votes = self.fail_at.map_or_else(
            || format!("{} voting NO, {} read-only", self.no_votes, self.read_only),
            |fail_at| format!("participant {fail_at} refuses its work"),
        );
        let heading = if self.is_derived { "formula (ours)" } else { "formula" };

        let mut lines = vec![
            format!(
                "{} ({}), failure-free: N = {}{faults}, {votes}{machines}",
                variant.name, variant.id, self.participants
            ),
            format!("Counting convention {name} ({id}): {about}."),
            String::new(),
            format!("  {:14}{:>8}  {heading}", "", "measured"),
        ];

        let names = ["messages", "delays", "forced writes", "write delays"];
        let measured = self.measured.each();
        let formulas = self.formula.each();
        let expressions = self.expression.each().into_iter().zip(self.substituted.each());
        for (place, (expression, substituted)) in expressions.enumerate() {
            let (name, measured) = (names[place], measured[place]);
            let formula = formulas[place].map_or_else(
                || "none".to_string(),
                |value| {
                    let mut parts = vec![expression.unwrap_or_default().to_string()];
                    parts.extend(substituted.clone());
                    parts.push(value.to_string());
                    parts.dedup();
                    let differs = if value == *measured { "" } else { "  (differs)" };
                    format!("{}{differs}", parts.join(" = "))
                },
            );
            lines.push(format!("  {name:14}{measured:8}  {formula}"));
        }

        if self.is_derived {
            lines.push(
                "\nWe derived these formulas; the convention's source does not give them.".into(),
            );
        }
        lines.extend(self.remark.into_iter().chain(self.note).map(|text| format!("\n{text}")));
        lines.push(format!("\nLink: {}\n", self.link));
        lines.join("\n")
    }
}
