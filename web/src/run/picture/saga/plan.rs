//! The card of an orchestrator: each step of its plan, with its attempts and its compensation.

use coordinator_engine::analysis::saga_progress::{
    Kind, PlanStep, Reply, Request, SagaProgress, SagaState,
};
use coordinator_protocols::{
    num::bounded,
    protocol::{Decision, OutcomeStatus, ProcessId, PropertyId},
};

use super::{Detail, is_over, service, times};
use crate::{
    routes::lab::is_workflow,
    run::{
        model::{at_cursor::AtCursor, labels, stake},
        picture::{Card, Part, Tone},
    },
};

/// The least width of a step, in tenths of the font size.
const STEP: i32 = 62;
/// The least width of a step that has a name of the user's own.
const NAMED_STEP: i32 = 100;
/// The width from which a step has room for whole phrases.
const WIDE_STEP: i32 = 125;

/// The width from which a step has room to name a compensation that has not been requested.
const FAIR_STEP: i32 = 72;

/// The width from which a program's orchestrator also shows its log.
const LOGGED: i32 = 340;

/// The space on an orchestrator's card.
#[derive(Clone, Copy)]
pub(super) struct Room {
    pub(super) detail: Detail,
    /// The width, in tenths of the font size.
    pub(super) width: i32,
}

/// An orchestrator's plan at one cursor.
pub(super) struct Plan<'a> {
    at: &'a AtCursor,
    saga: &'a SagaProgress,
    steps: Vec<PlanStep>,
    /// Whether the replies are those that the orchestrator has received, rather than what the
    /// services did.
    is_built_in: bool,
    /// Whether the run has ended with a restarted orchestrator that does nothing about its
    /// unfinished saga.
    is_stalled: bool,
}

impl<'a> Plan<'a> {
    pub(super) fn new(at: &'a AtCursor, saga: &'a SagaProgress) -> Self {
        let view = &at.snapshot.processes[saga.leader.index()];
        let is_built_in = at.run.scenario().program.is_none();
        let is_idle = view.up && view.timers.is_empty() && view.plan.is_empty();
        let is_open = saga.state == SagaState::Open;
        let is_stalled = is_built_in && is_over(at) && is_idle && is_open;
        Self { at, saga, steps: saga.plan(&at.run.trace, at.cursor), is_built_in, is_stalled }
    }

    const fn leader(&self) -> ProcessId {
        self.saga.leader
    }

    pub(super) fn card(&self, room: Room) -> Card {
        let count = self.steps.len();
        let least = if self.is_built_in { STEP } else { NAMED_STEP };
        let slots: usize = bounded(((room.width - 10) / least).max(1));
        let is_list = count > slots && count <= 3;
        let shown = if count <= slots || is_list { count } else { (slots - 1).clamp(1, 5) };
        let latest =
            self.steps.iter().position(|step| step.forward.is_latest || step.backward.is_latest);
        let first = latest.unwrap_or(0).saturating_sub(shown / 2).min(count - shown);

        let width = if is_list { 0 } else { room.width / bounded::<i32>(shown.max(1)) };
        let more = |hidden: usize, side: &str| {
            (hidden > 0).then(|| Part::text("saga-more", format!("{hidden} {side}")))
        };
        let steps = (first..first + shown).map(|nth| self.step(nth, width, is_list));
        let steps = more(first, "earlier")
            .into_iter()
            .chain(steps)
            .chain(more(count - first - shown, "later"));

        let mut body =
            vec![Part::group(if is_list { "saga-plan is-list" } else { "saga-plan" }, steps)];
        if room.detail != Detail::Tiny
            && room.width >= LOGGED
            && self.at.run.capabilities().has_source()
        {
            body.push(service::log(self.at, self.leader()).with("saga-log"));
        }
        body.extend(service::restarts(self.at, self.leader()));
        Card { class: "saga-leader", state: self.state(room), body }
    }

    /// Returns the state of an orchestrator that is mistaken about its saga.
    fn state(&self, room: Room) -> Option<(Tone, String)> {
        let view = &self.at.snapshot.processes[self.leader().index()];
        // Neither another order's read nor a wrong order of compensations contradicts the outcome.
        let mut harms = self.at.consequences().iter();
        let is_harmed = harms
            .any(|harm| !matches!(harm.property, PropertyId::Isolation | PropertyId::ReverseOrder));
        let is_alone = self.at.sagas().len() == 1 && self.is_built_in && view.up;
        let (tone, state) = match view.status.outcome_status {
            _ if self.is_stalled && view.log.is_empty() => (Tone::Wrong, "forgot the order"),
            _ if self.is_stalled => (Tone::Wrong, "never resumes"),
            _ if !is_harmed || !is_alone => return None,
            OutcomeStatus::Decided(Decision::Commit) => {
                (Tone::Committed, "believes that all went well")
            }
            OutcomeStatus::Decided(Decision::Abort) => {
                (Tone::Aborted, "believes that all is undone")
            }
            _ => return None,
        };
        let role = if room.detail == Detail::Full { "orchestrator, " } else { "" };
        Some((tone, labels::capitalized(&format!("{role}{state}"))))
    }

    fn step(&self, nth: usize, width: i32, is_list: bool) -> Part {
        let is_wide = width >= WIDE_STEP;
        let PlanStep { forward, backward, .. } = &self.steps[nth];
        let (mut class, mark, mut remark) = self.progress(forward, is_wide);
        let is_next = self.steps[..nth].iter().all(|step| step.forward.reply == Some(Reply::Done));
        if self.is_stalled && is_next && forward.attempts == 0 {
            (class, remark) = ("is-missing", "never sent".into());
        }

        let undo = self.compensation(nth, is_wide);
        if backward.reply == Some(Reply::Done)
            && self.saga.state != SagaState::Ended(Decision::Commit)
        {
            class = "is-undone";
        }

        let name = forward.label.as_deref().unwrap_or_default();
        let mut lines = vec![Part::text("saga-step-name", format!("{mark}{name}")).hint(name)];
        // A step in a list has one line, for the latest news.
        let has_news = backward.attempts > 0 || undo.class.contains("is-missing");
        if !(remark.is_empty() || is_list && has_news) {
            lines.push(Part::text("saga-step-note", remark));
        }
        if has_news || (width >= FAIR_STEP && !undo.text.is_empty()) {
            lines.push(undo);
        }
        Part::group("saga-step", lines).with(class)
    }

    /// Returns the CSS class, the mark and the remark for a request.
    fn progress(&self, request: &Request, is_wide: bool) -> (&'static str, &'static str, String) {
        let Request { attempts, reply, is_latest, .. } = *request;
        let count = |words: &str| match attempts {
            2.. if is_wide && words.is_empty() => format!("at attempt {attempts}"),
            2.. if words.is_empty() => format!("attempt {attempts}"),
            2.. if is_wide => format!("{words}, {attempts} attempts"),
            _ => times(words, attempts),
        };
        let is_awaited = is_latest && self.saga.state == SagaState::Open && !self.is_stalled;
        let class = if is_awaited { "is-asked" } else { "is-unknown" };
        match reply {
            _ if attempts == 0 => ("is-idle", "", String::new()),
            Some(Reply::Done) if self.is_built_in => ("is-done", "✓ ", count("")),
            Some(Reply::Done) => ("is-done", "✓ ", count("applied")),
            Some(Reply::Refused) if !is_wide => ("is-refused", "✕ ", "refused".into()),
            Some(Reply::Refused) => ("is-refused", "✕ ", count("refused")),
            Some(Reply::Busy) => (class, "", count("locked")),
            Some(_) => (class, "", count("failed")),
            None if !self.is_built_in => (class, "", count("requested")),
            None if is_awaited && !is_over(self.at) => (class, "", times("sent", attempts)),
            None => (class, "", count("no reply")),
        }
    }

    /// Returns whether the run ends without a compensation that a step needs.
    fn is_left_in_effect(&self, nth: usize) -> bool {
        let forward = &self.steps[nth].forward;
        let row = &self.saga.rows[nth];
        let is_left = is_over(self.at)
            && self.saga.state == SagaState::Ended(Decision::Abort)
            && forward.attempts > 0
            && forward.reply != Some(Reply::Refused)
            && (self.is_built_in || forward.reply == Some(Reply::Done))
            && self.at.consequences().iter().any(|harm| harm.process == row.service);
        is_left || (self.is_stalled && self.steps[nth].needs_compensation)
    }

    /// Returns whether compensations have names. Otherwise they have only a number until they are
    /// sent.
    fn names_compensations(&self) -> bool {
        if self.is_built_in {
            stake::is_shop(&self.at.run)
        } else {
            is_workflow(self.at.run.scenario())
        }
    }

    /// Returns the line about the compensation of a step.
    fn compensation(&self, nth: usize, is_wide: bool) -> Part {
        let PlanStep { forward, backward, .. } = &self.steps[nth];
        let row = &self.saga.rows[nth];
        let line =
            |class: &str, text: String| Part::text("saga-step-undo", &text).with(class).hint(text);
        let either = |wide: String, narrow: String| if is_wide { wide } else { narrow };
        let Some(name) = backward.label.as_deref() else { return line("", "no undo".into()) };

        let is_left = self.is_left_in_effect(nth);
        let sent = times(name, backward.attempts);
        let is_named = self.names_compensations();
        match (backward.attempts, backward.reply) {
            (0, _) if row.kind == Kind::Pivot => line(
                if is_left { "is-missing" } else { "" },
                either("cannot be undone".into(), "no undo".into()),
            ),
            (0, _) if is_left => {
                line("is-missing", either(format!("{name} never sent"), format!("no {name}")))
            }
            (0, _) if forward.reply == Some(Reply::Refused) => {
                line("", either("nothing to undo".into(), String::new()))
            }
            (0, _) if !is_named || (forward.attempts == 0 && is_over(self.at)) => {
                line("", String::new())
            }
            (0, _) => line("", either(format!("to undo: {name}"), format!("undo: {name}"))),
            (_, Some(Reply::Done))
                if self.is_built_in && self.saga.state == SagaState::Ended(Decision::Commit) =>
            {
                line("is-missing", "already undone".into())
            }
            (_, Some(Reply::Done)) if !is_named => {
                line("is-done", times("undone", backward.attempts))
            }
            (_, Some(Reply::Done)) => {
                // The orchestrator does not know whether a step without a reply had anything to
                // undo.
                let done = if forward.reply == Some(Reply::Done) { "undone" } else { "cancelled" };
                line("is-done", either(format!("{done} by {name}"), done.into()))
            }
            _ if self.saga.state == SagaState::Parked && backward.is_latest => line(
                "is-unknown",
                either(format!("{sent}, left to an operator"), "undo parked".into()),
            ),
            _ if self.is_built_in
                && (!backward.is_latest || self.saga.state != SagaState::Open) =>
            {
                line("is-missing", either(format!("gave up on {sent}"), "gave up".into()))
            }
            (_, reply) if self.is_stalled => {
                let result = if reply.is_some() { "failed" } else { "no reply" };
                line("is-unknown", either(format!("{sent}: {result}"), format!("undo: {result}")))
            }
            _ => line(
                "is-asked",
                either(format!("undoing: {sent}"), times("undoing", backward.attempts)),
            ),
        }
    }
}
