//! The content of a process's card as plain data, so that an unchanged card is not rendered again.

use coordinator_core::{
    event::Planned,
    protocol::{Decision, OutcomeStatus, ProcessId, ProtocolFamily, Role},
    snapshot::Rival,
    trace::TallyKind,
};

use super::{
    Input, acceptors,
    waiting::{self, Ring},
};
use crate::run::{
    diagram::{Rect, Size, nodes::Density, text_width},
    model::{
        at_cursor::AtCursor,
        labels,
        stake::{self, Stake},
    },
    picture::{Card, Part, Tone},
};

/// The maximum combined length of the log records on a card. The newest is always shown.
const RECORD_LETTERS: usize = 17;
/// The font size of a tally, except in the rows of a full card.
const TALLY_FONT: i32 = 10;
/// The part of a card's top edge that a badge leaves to its own padding and the power button.
const BADGE_MARGIN: i32 = 38;

/// A process.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct NodeModel {
    pub(super) id: ProcessId,
    /// The short name.
    pub(super) name: String,
    /// The display name, if the process has one and the card has room for it.
    pub(super) title: Option<String>,
    pub(super) role: Role,
    pub(super) role_name: &'static str,
    pub(super) card: Rect,
    pub(super) density: Density,
    pub(super) tone: Tone,
    /// The state in words.
    pub(super) state: String,
    /// The protocol's name for the state, which goals use.
    pub(super) state_name: String,
    /// The process's current activity, such as a forced write.
    pub(super) note: Option<String>,
    pub(super) stake: Option<Stake>,
    pub(super) ring: Option<Ring>,
    /// The replies that the process has collected.
    pub(super) tally: Option<Part>,
    pub(super) locks: bool,
    /// The number of log records that are not shown, and the others with whether each is on disk.
    pub(super) log: (usize, Vec<(String, bool)>),
    /// The CSS classes and the content that the protocol's own picture gives the card, in place of
    /// its data and log.
    pub(super) own: Option<(&'static str, Vec<Part>)>,
}

impl NodeModel {
    pub(super) fn new(input: &Input<'_>, id: ProcessId) -> Self {
        let at = input.at;
        let density = input.picture.map_or(input.layout.density, |picture| picture.density(id));
        let setup = &at.run.trace.setup;
        let view = &at.snapshot.processes[id.index()];
        let role = setup.processes[id.index()].role;

        let mut at_stake = (density <= Density::Compact).then(|| Stake::of(at, id)).flatten();
        let (mut tone, mut state) = state(at, id, density == Density::Full);
        if let Some(harm) = harm(at, id) {
            (tone, state) = (Tone::Wrong, if view.up { harm } else { format!("{harm}, crashed") });
        } else if tone == Tone::Idle && at_stake.as_ref().is_some_and(|stake| stake.is_changed) {
            tone = Tone::Committed;
        }

        let is_named_by_role = setup.display_name(id).eq_ignore_ascii_case(setup.role_name(id));
        if density == Density::Full && role.leads() && !is_named_by_role && state.len() <= 18 {
            state = format!("{}, {state}", role.name());
        }

        // A compact card has room for the label of a short value only.
        if let Some(stake) = at_stake
            .as_mut()
            .filter(|stake| density != Density::Full && stake.label.len() + stake.value.len() > 11)
        {
            stake.label.clear();
        }

        let has_title = density != Density::Micro && setup.display_name(id) != setup.name(id);
        Self {
            id,
            name: setup.name(id).into(),
            title: has_title.then(|| setup.display_name(id).into()),
            role,
            role_name: setup.role_name(id),
            card: input.layout.card(id),
            density,
            tone,
            state: labels::capitalized(&state),
            state_name: view.status.state.to_string(),
            note: note(at, id).filter(|_| density <= Density::Compact),
            stake: at_stake,
            ring: Ring::of(input, id),
            tally: None,
            locks: view.status.locks
                && (view.up || view.status.outcome_status == OutcomeStatus::InDoubt),
            log: if density == Density::Full { log(at, id) } else { (0, vec![]) },
            own: None,
        }
    }

    /// Returns the card with the content that a picture gives it.
    pub(super) fn showing(self, Card { class, state, body }: Card) -> Self {
        let (tone, state) = state.unwrap_or((self.tone, self.state));
        Self { tone, state, stake: None, own: Some((class, body)), ..self }
    }

    /// Returns the card with its tally, if it has one.
    pub(super) fn with_tally(mut self, input: &Input<'_>) -> Self {
        let Some(tally) = waiting::tally(input.at, self.id) else { return self };
        let setup = &input.at.run.trace.setup;
        let font = input.layout.font;
        let width = self.card.size.width;

        self.tally = Some(if self.has_badge() {
            waiting::count(setup, tally, width - BADGE_MARGIN, TALLY_FONT).with("is-badge")
        } else if self.density == Density::Full {
            waiting::row(setup, tally, width - font * 3 / 2, (font * 4 / 5).max(TALLY_FONT))
        } else {
            waiting::row(setup, tally, width - 16, TALLY_FONT)
        });

        // A compact card has room for one row.
        self.stake.take_if(|_| self.density != Density::Full);
        self
    }

    /// Returns whether a tally goes on the card's top edge, because the card has no row for it.
    fn has_badge(&self) -> bool {
        self.own.is_some() || self.density > Density::Compact
    }

    /// Returns the part of the tally that stands above the card.
    pub(super) fn badge_place(&self) -> Option<Rect> {
        let badge = self.tally.as_ref().filter(|_| self.has_badge())?;
        let size = Size { width: text_width(&badge.text, TALLY_FONT) + 16, height: TALLY_FONT };
        Some(Rect { x: self.card.x, y: self.card.y - size.height, size })
    }

    /// Returns the part of the note that hangs below the card.
    pub(super) fn note_place(&self, font: i32) -> Option<Rect> {
        let small = (font * 3 / 4).max(10);
        let width = text_width(self.note.as_ref()?, small) + 2 * small;
        let size = Size { width, height: small * 3 / 4 };
        Some(Rect { x: self.card.right() - width, y: self.card.bottom(), size })
    }

    /// Returns the accessible name, which repeats the visible text in order (WCAG 2.5.3).
    pub(super) fn label(&self) -> String {
        let mut words = vec![format!("Process {}", self.name)];
        words.extend(self.title.clone());
        words.push(self.state.clone());
        if let Some(Stake { label, value, .. }) = &self.stake {
            words.push(format!("{label} {value}").trim_start().into());
        }
        words.extend(self.tally.as_ref().map(Part::words));

        if let Some((_, body)) = &self.own {
            words.extend(body.iter().map(Part::words));
        } else if self.density == Density::Full {
            let (older, records) = &self.log;
            words.push(if records.is_empty() { "Log empty" } else { "Log" }.into());
            words.extend((*older > 0).then(|| format!("+{older}")));
            words.extend(records.iter().map(|(name, _)| name.clone()));
        }

        words.extend(self.note.clone());
        words.extend(self.tally.as_ref().and_then(|tally| tally.hint.clone()));
        words.extend(self.ring.as_ref().map(|ring| ring.words.clone()));
        words.extend(self.locks.then(|| "holds locks".into()));
        words.join(", ")
    }
}

/// Returns the colour of a process and its state in words, which are longer if the card is `roomy`.
fn state(at: &AtCursor, id: ProcessId, roomy: bool) -> (Tone, String) {
    let scenario = at.run.scenario();
    let view = &at.snapshot.processes[id.index()];
    let leads = at.run.trace.setup.processes[id.index()].role.leads();

    // The author of a program knows its states by their own names.
    let is_own = scenario.user_program().is_some_and(|program| program.workflow().is_none());
    let name = match &*view.status.state {
        name if is_own => name.into(),
        "INITIAL" => "idle".into(),
        "READY" | "W" if view.status.outcome_status == OutcomeStatus::InDoubt => "prepared".into(),
        "PRECOMMITTED" | "PRECOMMIT" | "PC" => "pre-committed".into(),
        "PA" => "pre-aborted".into(),
        "WAIT" | "VOTING" if roomy => {
            format!("waiting for {}", last_voter(at, id).unwrap_or("votes"))
        }
        "UNKNOWN" => if roomy { "remembers nothing" } else { "no record" }.into(),
        "WAIT" | "VOTING" | "STANDBY" => "waiting".into(),
        "END" => "finished".into(),
        "TOMBSTONE" => "cancelled".into(),
        "DEAD LETTER" => "parked".into(),
        name => name.to_ascii_lowercase(),
    };
    let qualified = |word: &str| {
        if roomy && !name.eq_ignore_ascii_case(word) {
            format!("{name}, {word}")
        } else {
            word.into()
        }
    };

    match (view.status.outcome_status, acceptors::votes(at, id)) {
        _ if !view.up => (Tone::Down, "crashed".into()),
        _ if at.blocked().contains(id) => (Tone::Blocked, "blocked".into()),
        (_, Some(votes)) if votes.is_empty() => {
            (Tone::Idle, if roomy { "no votes held" } else { "no votes" }.into())
        }
        (_, Some(votes)) => {
            (Tone::Active, if roomy { format!("votes held: {votes}") } else { votes })
        }
        (OutcomeStatus::InDoubt, _) if name == "prepared" || is_own => {
            (Tone::InDoubt, qualified("in doubt"))
        }
        (OutcomeStatus::InDoubt, _) => {
            (Tone::InDoubt, if roomy { qualified("in doubt") } else { name })
        }
        (OutcomeStatus::Decided(decision), _) => {
            let tone = if decision == Decision::Commit { Tone::Committed } else { Tone::Aborted };
            (tone, scenario.info().past_tense(decision).into())
        }
        (OutcomeStatus::Undecided, _) if leads && name == "parked" => (Tone::InDoubt, name),
        (OutcomeStatus::Undecided, _) if leads => (Tone::Active, name),
        _ => (Tone::Idle, name),
    }
}

/// Returns the name of the only participant whose vote a process still lacks.
fn last_voter(at: &AtCursor, id: ProcessId) -> Option<&str> {
    let tally = at.run.trace.waiting(id, at.cursor).tally?;
    let is_last = tally.kind == TallyKind::Votes && tally.missing.len() == 1;
    let voter = tally.missing.into_iter().next().filter(|_| is_last)?;
    Some(at.run.trace.setup.display_name(voter))
}

/// Describes what a violation has done to a process.
fn harm(at: &AtCursor, id: ProcessId) -> Option<String> {
    if let Some(consequence) = at.consequences().iter().find(|harm| harm.process == id) {
        return Some(consequence.text.clone());
    }

    let decisions = &at.failed_verdict()?.decisions;
    if at.run.scenario().info().family != ProtocolFamily::AtomicCommit {
        return None;
    }

    // In a disagreement, those who abort are marked, because they leave the order incomplete.
    let is_split = decisions.contains(&Some(Decision::Commit));
    (is_split && stake::decision(at, id) == Some(Decision::Abort))
        .then(|| "aborted, disagrees".into())
}

fn note(at: &AtCursor, id: ProcessId) -> Option<String> {
    let view = &at.snapshot.processes[id.index()];

    Some(match (view.rival, view.plan.front()) {
        (Rival::Waiting, _) => "other waits".into(),
        (Rival::Wrote, _) => "other wrote".into(),
        // Unfinished work is the subject of the next frame, so it is shown only between frames.
        _ if at.run.timeline.is_stop(at.cursor) && !at.run.timeline.is_single_step(at.cursor) => {
            return None;
        }
        _ if at.fired_timer(id).is_some() => "timeout".into(),
        (_, Some(Planned::Write { forced: true, .. })) => "writing…".into(),
        _ if !view.work.is_empty() => "working…".into(),
        // A store's client has a send pending whenever it waits for its turn, and its card shows
        // that statement.
        _ if at.run.trace.setup.processes[id.index()].role == Role::Client => return None,
        (_, Some(_)) => format!("{} pending", view.plan.len()),
        _ => return None,
    })
}

/// Returns the number of log records that do not fit on a card, and the latest ones that do.
fn log(at: &AtCursor, id: ProcessId) -> (usize, Vec<(String, bool)>) {
    let log = &at.snapshot.processes[id.index()].log;

    let mut letters = 0;
    let mut records = Vec::new();
    for record in log.iter().rev() {
        let label = at.run.trace.setup.record_label(&record.name).into_owned();
        letters += label.chars().count() + 2;
        if letters > RECORD_LETTERS && !records.is_empty() {
            break;
        }
        records.insert(0, (label, record.stable));
    }

    (log.len() - records.len(), records)
}

#[cfg(test)]
mod tests {
    use std::rc::Rc;

    use coordinator_core::scenario::entry;

    use super::*;
    use crate::run::{diagram::nodes::StageLayout, model::run::Run};

    fn cards(id: &str, cursor: u32) -> Vec<(Tone, String)> {
        let run = Rc::new(Run::of(&entry(id).expect("it is in the library").scenario()));
        let layout = StageLayout::new(&run.trace.setup, Size { width: 1_000, height: 500 });
        let at = AtCursor::new(&run, cursor.min(run.end()));
        let input = Input { at: &at, layout: &layout, picture: None, is_expiring: false };
        run.trace
            .setup
            .ids()
            .map(|id| NodeModel::new(&input, id))
            .map(|it| (it.tone, it.state))
            .collect()
    }

    #[test]
    fn states_are_in_words_and_harm_is_red() {
        assert_eq!(cards("2pc-commit", 22)[1], (Tone::InDoubt, "Prepared, in doubt".into()));
        let blocked = cards("2pc-coordinator-crash", u32::MAX);
        assert_eq!(
            blocked[..2],
            [(Tone::Down, "Coordinator, crashed".into()), (Tone::Blocked, "Blocked".into())]
        );
        let tones: Vec<_> = cards("3pc-split-brain", u32::MAX).into_iter().map(|it| it.0).collect();
        assert_eq!(tones, [Tone::Committed, Tone::Committed, Tone::Wrong, Tone::Wrong]);
        assert_eq!(
            cards("course-19-3-4-as-taught", u32::MAX)[2],
            (Tone::Wrong, "Charged, never refunded".into())
        );
    }
}
