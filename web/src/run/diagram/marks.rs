//! Lays out the events of each process as marks on its lane.

use std::borrow::Cow;

use coordinator_core::{
    event::Event,
    protocol::{Decision, OutcomeStatus, ProcessId},
    trace::Trace,
};

use super::{Point, columns::Columns, space_time::Lanes, spans::CutBand, text_width};
use crate::run::model::labels;

/// The shape of a mark.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum MarkKind {
    /// The transaction begins.
    Began,
    /// A forced write.
    Forced,
    /// A lazy write.
    Lazy,
    /// A vote.
    Vote,
    /// A timer fired.
    Timeout,
    /// A crash.
    Crash,
    /// A restart.
    Recovery,
    /// Another fault.
    Fault,
    /// The outcome is known.
    Decision(Decision),
    /// Another transaction waits for the rows.
    RivalWaits,
    /// Another transaction has written.
    RivalWrote,
}

impl MarkKind {
    /// Returns the CSS class.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Began => "began",
            Self::Forced => "forced",
            Self::Lazy => "lazy",
            Self::Vote => "vote",
            Self::Timeout => "timeout",
            Self::Crash => "crash",
            Self::Recovery => "recovery",
            Self::Fault => "fault",
            Self::Decision(Decision::Commit) => "commit",
            Self::Decision(Decision::Abort) => "abort",
            Self::RivalWaits => "rival-waits",
            Self::RivalWrote => "rival-wrote",
        }
    }

    /// Returns the priority among marks at the same position. The highest is shown.
    const fn weight(self) -> u8 {
        match self {
            Self::Crash => 10,
            Self::Recovery => 9,
            Self::Fault => 8,
            Self::Decision(_) => 7,
            Self::Timeout => 6,
            Self::RivalWrote => 5,
            Self::RivalWaits => 4,
            Self::Forced => 3,
            Self::Lazy => 2,
            Self::Vote => 1,
            Self::Began => 0,
        }
    }
}

/// A mark on a lane.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Mark {
    /// The step of the event.
    pub step: u32,
    /// The process at which the event occurred.
    pub process: ProcessId,
    /// The position of the mark.
    pub at: Point,
    /// The kind of event.
    pub kind: MarkKind,
    /// The label text.
    pub words: Cow<'static, str>,
    /// The left end of the label, if it fits.
    pub label: Option<Point>,
}

/// The font size of mark labels.
pub const MARK_FONT: i32 = 10;
/// The minimum lane height that fits labels.
const ROOMY_LANE: i32 = 30;

/// Lays out the marks of a run, in order.
pub fn marks(trace: &Trace, columns: &Columns, lanes: Lanes) -> Vec<Mark> {
    let mut drawn: Vec<Mark> = Vec::new();
    let mut decided: Vec<Option<Decision>> = vec![None; trace.setup.processes.len()];
    for step in 0..trace.len() {
        let first = drawn.len();
        for event in trace.events_of(step) {
            let Some((process, kind, words)) = read(event, trace, &mut decided) else {
                continue;
            };
            let shift = match kind {
                MarkKind::Decision(_) => 11,
                _ => 0,
            };
            let at = Point { x: columns.x(step + 1) + shift, y: lanes.y(process) };
            let mark = Mark { step, process, at, kind, words, label: None };
            match drawn[first..].iter_mut().find(|other| other.at == at) {
                Some(other) if other.kind.weight() < kind.weight() => *other = mark,
                Some(_) => {}
                None => drawn.push(mark),
            }
        }
    }
    if lanes.pitch >= ROOMY_LANE {
        label(&mut drawn, trace.setup.processes.len(), lanes.pitch, columns.width());
    }
    drawn
}

/// Labels each mark above or below its lane, where there is room. Decisions prefer the space below.
fn label(marks: &mut [Mark], processes: usize, pitch: i32, right: i32) {
    // Lanes that are close together share the single line of text between them.
    let lines_per_lane = if pitch < 27 + MARK_FONT { 1 } else { 2 };
    let mut ends = vec![i32::MIN; 2 * processes];
    for mark in marks {
        let line = mark.process.index() * lines_per_lane;
        let (above, below) = ((line, -9), (line + 1, 17));
        let sides = if matches!(mark.kind, MarkKind::Decision(_)) {
            [below, above]
        } else {
            [above, below]
        };
        let x = (mark.at.x - 4).min(right - mark.label_width());
        if let Some((line, offset)) = sides.into_iter().find(|(line, _)| x > ends[*line]) {
            ends[line] = x + mark.label_width() + 3;
            mark.label = Some(Point { x, y: mark.at.y + offset });
        }
    }
}

impl Mark {
    /// Omits the label if it would cover the label of a cut.
    pub(super) fn avoid(&mut self, cuts: &[CutBand]) {
        let covers = |at: Point, cut: &CutBand| {
            cut.strips.first().is_some_and(|(top, _)| (top + 9 - at.y).abs() < MARK_FONT)
                && at.x < cut.from + 6 + text_width(&cut.words, MARK_FONT + 1)
                && cut.from < at.x + self.label_width()
        };
        self.label = self.label.filter(|at| !cuts.iter().any(|cut| covers(*at, cut)));
    }

    pub(super) fn label_width(&self) -> i32 {
        let is_bold = matches!(self.kind, MarkKind::Decision(_) | MarkKind::Crash);
        text_width(&self.words, MARK_FONT + i32::from(is_bold))
    }
}

fn read(
    event: &Event,
    trace: &Trace,
    decided: &mut [Option<Decision>],
) -> Option<(ProcessId, MarkKind, Cow<'static, str>)> {
    let mark = match event {
        Event::Wrote { process, name, forced, .. } => {
            let kind = if *forced { MarkKind::Forced } else { MarkKind::Lazy };
            (*process, kind, trace.setup.record_label(name).into_owned().into())
        }
        Event::WorkEnded { process, work, outcome } => {
            // The message and the log write beside this mark already name the task of a workflow.
            let is_workflow =
                trace.scenario.program.as_ref().is_some_and(|it| it.workflow().is_some());
            let label = if is_workflow { "".into() } else { labels::outcome(*work, *outcome) };
            (*process, MarkKind::Vote, label)
        }
        Event::TimedOut { process, timer } => {
            (*process, MarkKind::Timeout, trace.scenario.info().timer_mark(timer.kind).into())
        }
        Event::Crashed { process, .. } => {
            decided[process.index()] = None;
            (*process, MarkKind::Crash, Cow::Borrowed("crash"))
        }
        Event::Recovered { process } => (*process, MarkKind::Recovery, Cow::Borrowed("restart")),
        Event::Fault { process, fault } => {
            (*process, MarkKind::Fault, Cow::Borrowed(fault.kind().info().mark?))
        }
        Event::RivalWaits { process } => {
            (*process, MarkKind::RivalWaits, Cow::Borrowed("other waits"))
        }
        Event::RivalWrote { process } => {
            (*process, MarkKind::RivalWrote, Cow::Borrowed("other wrote"))
        }
        Event::Changed { process, status, .. } => {
            let OutcomeStatus::Decided(decision) = status.outcome_status else {
                return None;
            };
            if decided[process.index()].replace(decision) == Some(decision) {
                return None;
            }
            let word = trace.scenario.info().past_tense(decision).to_ascii_uppercase();
            (*process, MarkKind::Decision(decision), Cow::Owned(word))
        }
        Event::Began => (ProcessId(0), MarkKind::Began, Cow::Borrowed("begin")),
        Event::Planned { .. }
        | Event::Sent { .. }
        | Event::Received { .. }
        | Event::Lost { .. }
        | Event::Duplicated { .. }
        | Event::Delayed { .. }
        | Event::WorkBegan { .. }
        | Event::Armed { .. }
        | Event::Disarmed { .. }
        | Event::Cut { .. }
        | Event::Healed
        | Event::Noted { .. } => return None,
    };
    Some(mark)
}

#[cfg(test)]
mod tests {
    use coordinator_core::{
        protocols::ProtocolId,
        scenario::{Draft, Fault, Trigger},
        simulate::simulate,
    };

    use super::*;
    use crate::run::model::timeline::Timeline;

    fn draw(draft: Draft) -> Vec<Mark> {
        let trace = simulate(&draft.build().expect("it is valid"));
        let columns = Columns::new(&Timeline::of(&trace), trace.len(), 100);
        marks(&trace, &columns, Lanes::new(trace.setup.processes.len(), 400))
    }

    fn commit() -> Draft {
        Draft::new(ProtocolId::named("2pc").expect("it is in the registry"), 3)
    }

    fn count(marks: &[Mark], kind: MarkKind) -> usize {
        marks.iter().filter(|mark| mark.kind == kind).count()
    }

    #[test]
    fn a_commit_shows_its_writes_and_decisions() {
        let marks = draw(commit());
        assert_eq!(count(&marks, MarkKind::Forced), 7);
        assert_eq!(count(&marks, MarkKind::Decision(Decision::Commit)), 4);
    }

    #[test]
    fn a_crash_and_a_recovery_are_seen() {
        let who = ProcessId(1);
        let draft = commit()
            .with(Trigger::AfterWrite { process: who, nth: 1 }, Fault::Crash(who))
            .with(Trigger::Tick(100), Fault::Recover(who));
        let marks = draw(draft);
        assert_eq!(count(&marks, MarkKind::Crash), 1);
        assert_eq!(count(&marks, MarkKind::Recovery), 1);
    }
}
