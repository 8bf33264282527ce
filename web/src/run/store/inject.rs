//! Applies the faults and the votes that the user chooses.

use std::rc::Rc;

use coordinator_engine::{
    analysis::narrate,
    scenario::{Draft, Fault, Intervention, MAX_INTERVENTIONS, Scenario, Trigger},
    simulate::anchored_at,
};
use coordinator_protocols::{
    num::bounded,
    protocol::{ProcessId, WorkOutcome},
};

use super::{Notice, Playback, Rewind, State, later_faults::LaterFaults};
use crate::run::model::{
    fault_label::fault_label,
    labels,
    rewind::{self, Moment},
    run::Run,
    vote::step_of_vote,
};

/// The result of a change. An error completes the sentence "Cannot apply this change".
pub(super) type Applied<T = ()> = Result<T, String>;

/// The condition on which playback goes on after a change.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum GoOn {
    IfPlaying,
    Always,
}

impl State {
    /// Applies a change, or reports why that is impossible.
    pub(super) fn choose(&mut self, go_on: GoOn, change: impl FnOnce(&mut Self) -> Applied) {
        // The change pauses playback, so its state must be read first.
        let goes_on = go_on == GoOn::Always || self.playback.goes_on();

        if let Err(why) = change(self) {
            self.refuse(&format!("Cannot apply this change: {why}."));
        } else if goes_on {
            self.playback.go_on();
        }
        self.release();
    }

    /// Injects a fault at the cursor, or at an earlier moment if it would change nothing there.
    pub(super) fn inject_now(&mut self, fault: Fault) -> Applied {
        let is_too_late = !self.rules.is_exercise && rewind::is_settled(&self.run, self.cursor);
        let earlier = if is_too_late { rewind::moment_for(&self.run, &fault) } else { None };
        self.inject_at(earlier.unwrap_or(self.cursor), fault)
    }

    /// Injects a fault at a cursor, and shows the picture of that cursor with the fault's effect. An
    /// earlier cursor is first shown without it.
    pub(super) fn inject_at(&mut self, cursor: u32, fault: Fault) -> Applied {
        let moment = (cursor < self.cursor).then(|| Moment::of(&self.run, cursor, &fault));
        let mut added = vec![Intervention { trigger: Trigger::Step(cursor), fault }];

        // Nothing can precede the step that starts a run.
        let effect = cursor.max(1) + 1;
        if let Fault::Crash(role) = fault
            && self.run.capabilities().needs_restarts()
        {
            added
                .push(Intervention { trigger: Trigger::Step(effect), fault: Fault::Recover(role) });
        }
        self.insert(cursor, added, effect)?;

        if let Some(moment) = moment {
            self.rewind(cursor, moment);
        }
        Ok(())
    }

    /// Shows an earlier cursor, before the current one with the change that was made there.
    pub(super) fn rewind(&mut self, earlier: u32, moment: Moment) {
        let change = self.cursor;
        if earlier < change {
            self.cursor = earlier;
            let rewind = Rewind { moment, change, goes_on: false, is_held: false };
            self.playback = Playback::Rewound(rewind);
        }
    }

    /// Schedules a fault. The cursor stays, unless the trigger is already due.
    pub(super) fn plan(&mut self, trigger: Trigger, fault: Fault) -> Applied {
        let cursor = self.cursor;
        let due = self.run.trace.cursor_of(&trigger).unwrap_or_else(|| self.run.end());
        let planned = Intervention { trigger, fault };
        let step = self.insert(due.max(cursor), vec![planned.clone()], cursor)?;

        if step <= cursor.max(1) {
            self.hold(step + 1);
        } else {
            let setup = &self.run.trace.setup;
            let what = narrate::shown_intervention(setup, self.run.scenario().info(), &planned);
            self.add_notice(Notice::that_goes(format!(
                "Scheduled for step {} ({what}).",
                step + 1
            )));
        }
        Ok(())
    }

    /// Changes a vote. If it has been cast, the cursor moves to the frame that shows the new vote.
    pub(super) fn set_vote(&mut self, process: ProcessId, vote: WorkOutcome) -> Applied {
        let old = self.run.clone();
        let name = old.trace.setup.display_name(process);
        let cast = step_of_vote(&old, process);
        let (mut draft, mut later) = self.split(&old, cast.unwrap_or_else(|| old.end()));

        match old.vote_place(process).and_then(|place| draft.votes.get_mut(place)) {
            Some(given) if *given != vote => *given = vote,
            _ => return Ok(()),
        }
        let run = Run::played_out(&later.append_to(&draft, 0)?);

        match cast {
            Some(step) if step < self.cursor => {
                let mut sent = run.trace.messages.iter();
                let answer =
                    sent.find(|message| message.from == process && message.sent_in >= step);
                let cursor =
                    answer.map_or(step + 1, |message| run.timeline.stop_in_flight(message));

                self.adopt(run, step, cursor, &later);
                self.rewind(step, Moment::BeforeAnswer(process));
            }
            Some(_) => self.adopt(run, self.cursor, self.cursor, &later),
            None => {
                self.adopt(run, self.cursor, self.cursor, &later);
                self.add_notice(Notice::that_goes(format!(
                    "{name} never gets to answer in this run."
                )));
            }
        }
        Ok(())
    }

    /// Inserts interventions at the cursor `at`, and moves to `shown`. Returns the step of the
    /// first.
    fn insert(&mut self, at: u32, added: Vec<Intervention>, shown: u32) -> Applied<u32> {
        let old = self.run.clone();
        let (mut draft, mut later) = self.split(&old, at);
        let place = draft.interventions.len();
        let count = bounded(added.len());
        draft.interventions.extend(added);

        let scenario = anchored_in_place(&old, later.append_to(&draft, count)?, place, at);
        let run = Run::played_out(&scenario);
        let step = run.step_of(place).ok_or_else(|| refusal(&run, place))?;

        // The same fault at a later step has moved, rather than gone.
        let new = run.scenario().interventions[place].clone();
        let label = fault_label(&run.trace, &new.fault);
        let has_moved = later.removed.extract_if(.., |removed| *removed == label).count() > 0;

        self.record_by_hand(new);
        self.adopt(run, at.min(shown), shown, &later);
        if has_moved && self.run != old {
            self.add_notice(Notice::that_goes(format!("Moved “{label}” to this earlier moment.")));
        }
        Ok(step)
    }

    fn split<'a>(&self, run: &'a Run, cursor: u32) -> (Draft, LaterFaults<'a>) {
        LaterFaults::split(run, cursor, |given| {
            !self.rules.is_exercise || self.by_hand.contains(given)
        })
    }

    /// Switches to a run that branches off at the cursor `fork`, and names the faults that it has
    /// lost.
    fn adopt(&mut self, run: Run, fork: u32, shown: u32, later: &LaterFaults<'_>) {
        self.go(fork);
        self.fork(run, shown);
        self.go(shown);
        for kept in later.own() {
            self.record_by_hand(kept.clone());
        }

        self.report_losses(later);
    }

    /// Names the faults that a change has removed, and those that are listed but do not happen.
    pub(super) fn report_losses(&mut self, later: &LaterFaults<'_>) {
        if !later.removed.is_empty() {
            let list = later.removed.join("”, “");
            let words =
                format!("Removed “{list}”, which can no longer happen. Use Undo to go back.");
            self.add_notice(Notice::that_stays(words));
        }
        if let Some(words) = labels::without_effect(&self.run.trace) {
            self.add_notice(Notice::that_stays(words));
        }
    }

    /// Records that the user has made an intervention.
    fn record_by_hand(&mut self, done: Intervention) {
        let by_hand = Rc::make_mut(&mut self.by_hand);
        by_hand.retain(|other| *other != done);
        // No run has more interventions than this, so forget the oldest entry.
        if by_hand.len() == MAX_INTERVENTIONS {
            by_hand.remove(0);
        }
        by_hand.push(done);
    }
}

/// Anchors the intervention at `place` to an event, which keeps its meaning after other edits,
/// unless that would move it before other steps of the picture at the cursor `at`.
fn anchored_in_place(old: &Run, scenario: Scenario, place: usize, at: u32) -> Scenario {
    let anchored = anchored_at(&scenario, place);
    let due = old.trace.cursor_of(&anchored.interventions[place].trigger);
    if due.is_some_and(|due| old.only_intervenes(due..at)) { anchored } else { scenario }
}

/// Returns the reason why the intervention at `place` does not happen.
fn refusal(run: &Run, place: usize) -> String {
    let setup = &run.trace.setup;
    match run.trace.refused.iter().find(|refused| usize::from(refused.intervention) == place) {
        Some(refused) => refused.why.words(setup),
        None => "it would have no effect".into(),
    }
}
