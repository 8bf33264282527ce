//! Converts a finding of the search to a scenario: its order becomes a schedule, and its faults
//! become interventions.

use alloc::{format, string::String, vec::Vec};
use core::mem;

use coordinator_design::{Act, ActKind, COPIES, Design, Message, Timeout, Witness};
use coordinator_protocols::{num::bounded, protocol::ProcessId};

use super::{Driver, Move, Simulation, without};
use crate::{
    event::MessageId,
    program::{MAX_DESIGN_STEPS, Program, RunKind, Schedule, Turn},
    scenario::{Draft, Fault, Intervention, Invalid, MessageRef, Scenario, Trigger},
    simulate::simulate,
    trace::Trace,
};

/// Whether the values that a design never reads distinguish the states of its run.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Unread {
    Compared,
    Ignored,
}

/// Returns a run of a design without faults, in which each instance of a `may` job starts once if
/// it can.
#[expect(clippy::missing_panics_doc, reason = "a design has fewer roles than a run can have")]
pub fn design_scenario(design: &Design) -> Scenario {
    draft(design, None).build().expect("a run without faults is valid")
}

/// Returns a scenario that replays the witness of the rule with this index.
///
/// # Errors
/// If the run is too long for a scenario, or its replay does not break the rule with the witness's
/// values.
pub fn witness_scenario(
    design: &Design,
    rule: usize,
    witness: &Witness,
) -> Result<Scenario, Invalid> {
    // The search may have left out unread values, and then only a run that ignores them repeats.
    match reproduce(design, rule, witness, Unread::Compared) {
        Err(_) if !design.unread().is_empty() => reproduce(design, rule, witness, Unread::Ignored),
        result => result,
    }
}

fn reproduce(
    design: &Design,
    rule: usize,
    witness: &Witness,
    unread: Unread,
) -> Result<Scenario, Invalid> {
    let failed = |why: String| {
        Invalid::Program(format!("the simulator cannot reproduce the finding: {why}"))
    };

    let draft = transcribe(design, rule, witness, unread).map_err(failed)?;
    let ignored = if unread == Unread::Ignored { design.unread() } else { Vec::new() };
    let expected = without(&ignored, &witness.values);

    let scenario = draft.build()?;
    let trace = simulate(&scenario);
    let is_reproduced = trace.design_run().is_some_and(|run| {
        run.broken_at(rule).is_some_and(|cursor| without(&ignored, run.values(cursor)) == expected)
            && run.contradiction().is_none()
            && trace.refused.is_empty()
    });

    if !is_reproduced {
        let has_halted = trace.design_run().is_some_and(|run| run.halt().is_some());
        return Err(failed(obstacle(&trace, has_halted)));
    }
    Ok(scenario)
}

/// Explains why a run did not follow a witness.
fn obstacle(trace: &Trace, has_halted: bool) -> String {
    match trace.len() {
        MAX_DESIGN_STEPS.. => format!("it has over {MAX_DESIGN_STEPS} steps"),
        _ if has_halted => "it takes too much work".into(),
        _ => "the replay ends differently".into(),
    }
}

fn draft(design: &Design, schedule: Option<Schedule>) -> Draft {
    Draft::of_program(
        &Program::with_schedule(design.clone(), schedule),
        bounded(design.roles().len()),
    )
}

fn transcribe(
    design: &Design,
    rule: usize,
    witness: &Witness,
    unread: Unread,
) -> Result<Draft, String> {
    let calm = design_scenario(design);
    let RunKind::Design(program) = calm.kind() else { unreachable!("it runs a design") };
    let mut simulation = Simulation::new(&calm);
    let mut scribe = Scribe {
        driver: Driver::begin(&mut simulation, program),
        ids: Vec::new(),
        turns: Vec::new(),
        interventions: Vec::new(),
    };

    let mut before = 0;
    for moves in [&witness.moves, &witness.cycle] {
        before = scribe.turns.len();
        if scribe.follow(&moves.concat()).is_none() {
            let has_halted = scribe.driver.budget.check().is_err();
            return Err(obstacle(&scribe.driver.simulation.trace, has_halted));
        }
    }

    let Scribe { turns, interventions, .. } = scribe;
    let ignores_unread = unread == Unread::Ignored;
    let copies = Some(design.event_copies()).filter(|&copies| copies > COPIES);
    let schedule =
        Schedule { rule: Some(rule), cycle: turns.len() - before, turns, ignores_unread, copies };
    Ok(Draft { interventions, ..draft(design, Some(schedule)) })
}

/// Steps a run through the acts of a witness, and records the turns and faults that this takes.
struct Scribe<'s, 'a> {
    driver: Driver<'s, 'a>,
    /// The id of each run in the witness and in the driver.
    ids: Vec<(u32, u32)>,
    turns: Vec<Turn>,
    interventions: Vec<Intervention>,
}

impl Scribe<'_, '_> {
    fn follow(&mut self, acts: &[Act]) -> Option<()> {
        // A job starts in the step of its first effect.
        let (mut job, mut branches) = (None, Vec::new());
        for (place, act) in acts.iter().enumerate() {
            if self.driver.simulation.trace.len() > MAX_DESIGN_STEPS
                || self.driver.record.halt.is_some()
            {
                return None;
            }

            let role = ProcessId(bounded(act.role));
            if !matches!(act.kind, ActKind::TimeOut(_)) {
                while let Some(next) = self.driver.automatic() {
                    self.driver.perform(&next, &[], None);
                }
            }

            match &act.kind {
                ActKind::Start(message) => {
                    self.ids.push((act.run, self.driver.last_id + 1));
                    let is_repeated =
                        acts.get(place + 1).is_some_and(|next| next.kind == ActKind::Duplicate);
                    match self.start_of(message)? {
                        Move::Arrive(at) => self.deliver(at, is_repeated)?,
                        start => job = Some(start),
                    }
                }
                ActKind::Duplicate => {}
                ActKind::Receive(_) => _ = self.arrived(act.run)?,
                ActKind::Choose(branch) => branches.push(*branch),
                ActKind::TimeOut(timeout) => self.time_out(act.run, *timeout)?,
                ActKind::Crash(_) => {
                    let at = self.arrived(act.run)?;
                    let own = self.driver.latest_first(role);
                    let times = bounded(own.iter().position(|run| *run == at)? + 1);
                    match own.len() {
                        1 => self.restart(role)?,
                        _ => self.inject(Fault::Fail { process: role, times })?,
                    }
                }
                ActKind::Restart(_) => self.restart(role)?,
                effect => {
                    let next = job.take().or_else(|| self.arrived(act.run).map(Move::Continue))?;
                    self.take(&next, mem::take(&mut branches));
                    if let ActKind::Call { callee, .. } = effect {
                        self.ids.push((*callee, self.driver.last_id));
                    }
                }
            }
        }
        Some(())
    }

    fn take(&mut self, next: &Move, branches: Vec<usize>) {
        let turn = Turn { branches, ..self.driver.turn_of(next) };
        self.driver.perform(next, &turn.branches, None);
        self.turns.push(turn);
    }

    fn start_of(&self, message: &Message) -> Option<Move> {
        let moves = self.driver.moves().ok()?;
        moves.into_iter().find(|next| self.driver.subject(next) == (message, None))
    }

    /// Returns the index of one of the witness's runs, after delivering its request if necessary.
    fn arrived(&mut self, run: u32) -> Option<usize> {
        let &(_, id) = self.ids.iter().rfind(|(in_witness, _)| *in_witness == run)?;
        let at = self.driver.find(id)?;
        if !self.driver.runs[at].has_arrived {
            let request =
                self.driver.parcels.iter().position(|parcel| parcel.callee() == Some(id))?;
            self.take(&Move::Arrive(request), Vec::new());
        }
        Some(at)
    }

    fn deliver(&mut self, at: usize, is_repeated: bool) -> Option<()> {
        if is_repeated {
            self.duplicate(*self.driver.parcels[at].flights.first()?)?;
        }
        self.take(&Move::Arrive(at), Vec::new());
        Some(())
    }

    /// Duplicates a message. The scenario does so when it is sent, which stays possible if other
    /// faults move.
    fn duplicate(&mut self, message: MessageId) -> Option<()> {
        let trace = &self.driver.simulation.trace;
        let named = trace.labelled(message);
        let original = MessageRef { copy: 0, ..named };
        let sent_in = trace.messages[trace.message(original)?.index()].sent_in;

        self.driver.inject(0, &Fault::Duplicate(named)).ok()?;
        let (trigger, fault) = (Trigger::Sent(original), Fault::Duplicate(original));

        // The duplication is a step, which now precedes the faults since the sending.
        let steps = &self.driver.simulation.trace.steps[sent_in as usize..];
        let later = steps.iter().filter(|step| step.intervention.is_some()).count() - 1;
        for intervention in self.interventions.iter_mut().rev().take(later) {
            if let Trigger::Step(step) = &mut intervention.trigger {
                *step += 1;
            }
        }

        self.interventions.push(Intervention { trigger, fault });
        Some(())
    }

    fn time_out(&mut self, run: u32, timeout: Timeout) -> Option<()> {
        let at = self.arrived(run)?;
        let Driver { runs, parcels, simulation, .. } = &self.driver;
        let callee = runs[at].awaits?;
        let parcel = parcels.iter().find(|parcel| parcel.callee() == Some(callee))?;
        let message = simulation.trace.labelled(*parcel.flights.first()?);
        let ticks = simulation.scenario.environment.timeout_ticks.into();

        self.inject(match timeout {
            Timeout::Late => Fault::Delay { message, ticks },
            Timeout::RequestLost | Timeout::ReplyLost => Fault::Drop(message),
        })
    }

    fn restart(&mut self, role: ProcessId) -> Option<()> {
        self.inject(Fault::Crash(role))?;
        self.inject(Fault::Recover(role))
    }

    fn inject(&mut self, fault: Fault) -> Option<()> {
        let trace = &self.driver.simulation.trace;
        self.interventions.push(Intervention { trigger: trace.trigger_at(trace.len()), fault });
        self.driver.inject(0, &fault).ok()
    }
}
