//! The content of a process's card as plain data, so that an unchanged card is not rendered again.

use coordinator_engine::{
    analysis::verdict::Ruling, event::Planned, snapshot::Rival, trace::TallyKind,
};
use coordinator_protocols::{
    protocol::{
        Decision, OutcomeStatus, ProcessId, PropertyId, ProtocolFamily, Role, StateMeaning,
    },
    vocabulary::commit::Keyword,
};

use super::{
    Input, acceptors,
    log::Log,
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
    /// Whether the observers of a twin cannot see the process.
    pub(super) is_hidden: bool,
    pub(super) log: Option<Log>,
    /// Whether the card has a row for its data or its tally, besides any for its log.
    has_row: bool,
    /// The CSS classes and the content that the protocol's own picture gives the card, in place of
    /// its data and log.
    pub(super) own: Option<(&'static str, Vec<Part>)>,
}

/// Removes the label of a long value, for which only a full card has room.
fn fitted(mut stake: Stake, density: Density) -> Stake {
    if density != Density::Full && stake.label.len() + stake.value.len() > 11 {
        stake.label.clear();
    }
    stake
}

impl NodeModel {
    pub(super) fn new(input: &Input<'_>, id: ProcessId) -> Self {
        let at = input.at;
        let density = input.picture.map_or(input.layout.density, |picture| picture.density(id));
        let setup = &at.run.trace.setup;
        let view = &at.snapshot.processes[id.index()];
        let role = setup.processes[id.index()].role;

        let at_stake = stake_of(at, id, density).map(|stake| fitted(stake, density));
        let (mut tone, mut state) = state(at, id, density);
        if let Some(harm) = harm(at, id) {
            (tone, state) = (Tone::Wrong, if view.up { harm } else { format!("{harm}, crashed") });
        } else if tone == Tone::Idle && at_stake.as_ref().is_some_and(|stake| stake.is_changed) {
            tone = Tone::Committed;
        }

        if has_taken_over(at, id) {
            let round = round(at, id).filter(|_| tone == Tone::InDoubt);
            state = format!(
                "took over, {}",
                round.unwrap_or_else(|| brief(tone, view.up, &state, density))
            );
        }

        let is_named_by_role = setup.display_name(id).eq_ignore_ascii_case(setup.role_name(id));
        if density == Density::Full && role.leads() && !is_named_by_role && state.len() <= 18 {
            state = format!("{}, {state}", role.name());
        }

        // A low card has one row below its state. A leader's state never takes a second line.
        let card = input.layout.card(id);
        let least_height = input.layout.font * if role.leads() { 6 } else { 7 } - 1;
        let has_two_rows = density == Density::Full
            || (density == Density::Compact && card.size.height >= least_height);
        let log = Log::of(input, id, density).filter(|log| {
            log.is_essential || has_two_rows || (density == Density::Compact && role.leads())
        });
        let has_row = has_two_rows
            || (density == Density::Compact && log.as_ref().is_none_or(|log| !log.is_essential));

        let has_title = density != Density::Micro && setup.display_name(id) != setup.name(id);
        Self {
            id,
            name: setup.name(id).into(),
            title: has_title.then(|| setup.display_name(id).into()),
            role,
            role_name: setup.role_name(id),
            card,
            density,
            tone,
            state: labels::capitalized(&state),
            state_name: view.status.state.to_string(),
            note: if has_row { note(at, id) } else { None },
            stake: if has_row { at_stake } else { None },
            ring: None,
            tally: None,
            is_hidden: false,
            locks: view.status.locks
                && (view.up || view.status.outcome_status == OutcomeStatus::InDoubt),
            log,
            has_row,
            own: None,
        }
    }

    /// Returns the card with the content that a picture gives it.
    pub(super) fn showing(self, Card { class, state, body }: Card) -> Self {
        let (tone, state) = state.unwrap_or((self.tone, self.state));
        Self { tone, state, stake: None, log: None, own: Some((class, body)), ..self }
    }

    /// Marks the card as hidden in a twin. A decision that a crash has covered is the point of the
    /// twin, so the state names it.
    pub(super) fn hide(&mut self, at: &AtCursor) {
        self.is_hidden = true;
        if let (Tone::Down, Some(decision)) = (self.tone, stake::decision(at, self.id)) {
            let crash = if self.density == Density::Full { ", crashed" } else { "" };
            self.state = format!("Decided to {}{crash}", decision.name());
        }
    }

    /// Returns the card with its ring and its tally, if it has them.
    pub(super) fn with_waiting(mut self, input: &Input<'_>) -> Self {
        // On a small card, the log may reach into the corner of the ring.
        let records = self.log.as_ref().map_or(0, Log::shown);
        let is_corner_free = self.density == Density::Full
            || records <= usize::from(self.density == Density::Compact);
        if self.tone != Tone::Idle && is_corner_free {
            self.ring = Ring::of(input, self.id);
        }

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

        // On a compact card, the tally takes the row of the data, or else that of the log.
        if self.density == Density::Compact && self.has_row {
            self.stake = None;
            if self.card.size.height < font * 6 - 1 {
                self.log = None;
            }
        }
        self
    }

    /// Returns whether a tally goes on the card's top edge, because the card has no row for it.
    fn has_badge(&self) -> bool {
        self.own.is_some() || !self.has_row
    }

    /// Returns the part of the tally that stands above the card.
    pub(super) fn badge_place(&self) -> Option<Rect> {
        if !self.has_badge() {
            return None;
        }

        let badge = self.tally.as_ref()?;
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
        // The smallest card shows its state only as an icon, so the words come last.
        let is_micro = self.density == Density::Micro;
        words.extend((!is_micro).then(|| self.state.clone()));
        if let Some(Stake { label, value, .. }) = &self.stake {
            words.push(format!("{label} {value}").trim_start().into());
        }
        words.extend(self.tally.as_ref().map(Part::words));

        if let Some((_, body)) = &self.own {
            words.extend(body.iter().map(Part::words));
        }
        words.extend(self.log.iter().flat_map(Log::words));
        words.extend(self.note.clone());
        words.extend(is_micro.then(|| self.state.clone()));
        words.extend(self.tally.as_ref().and_then(|tally| tally.hint.clone()));
        words.extend(self.ring.as_ref().map(|ring| ring.words.clone()));
        if self.locks {
            words.push("holds locks".into());
        }
        words.retain(|word| !word.is_empty());
        words.join(", ")
    }
}

/// Returns a process's data, if its card needs it. Only that tells a finished service from an idle
/// one, so even a card without room for it takes its colour from it.
fn stake_of(at: &AtCursor, id: ProcessId, density: Density) -> Option<Stake> {
    let is_service = at.run.trace.setup.processes[id.index()].role == Role::Service;
    if density <= Density::Compact || is_service { Stake::of(at, id) } else { None }
}

/// Returns the colour of a process and its state in words, which are longer on a full card.
fn state(at: &AtCursor, id: ProcessId, density: Density) -> (Tone, String) {
    let roomy = density == Density::Full;
    let scenario = at.run.scenario();
    let view = &at.snapshot.processes[id.index()];
    let role = at.run.trace.setup.processes[id.index()].role;

    // The author of a program knows its states by their own names.
    let is_own = scenario.program.as_ref().is_some_and(|program| program.workflow().is_none());
    let meaning = (scenario.info().meaning)(role, &view.status);
    let name = match meaning {
        _ if is_own => view.status.state.to_string(),
        Some(StateMeaning::CollectingVotes) if roomy => {
            format!("waiting for {}", last_voter(at, id).unwrap_or("votes"))
        }
        Some(meaning) => word(meaning).into(),
        None => view.status.state.to_ascii_lowercase(),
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
        (OutcomeStatus::InDoubt, _)
            if matches!(meaning, Some(StateMeaning::Prepared)) || is_own =>
        {
            (Tone::InDoubt, qualified("in doubt"))
        }
        (OutcomeStatus::InDoubt, _) => {
            (Tone::InDoubt, if roomy { qualified("in doubt") } else { name })
        }
        (OutcomeStatus::Decided(decision), _) => {
            let tone = if decision == Decision::Commit { Tone::Committed } else { Tone::Aborted };
            (tone, scenario.info().past_tense(decision).into())
        }
        (OutcomeStatus::Undecided, _) if meaning == Some(StateMeaning::Parked) => {
            (Tone::InDoubt, name)
        }
        (OutcomeStatus::Undecided, _) if role.leads() => (Tone::Active, name),
        _ => (Tone::Idle, name),
    }
}

const fn word(meaning: StateMeaning) -> &'static str {
    match meaning {
        StateMeaning::Expecting => "expecting",
        StateMeaning::Working => "working",
        StateMeaning::CollectingVotes => "waiting",
        StateMeaning::Prepared => "prepared",
        StateMeaning::PreCommitted => "pre-committed",
        StateMeaning::PreAborted => "pre-aborted",
        StateMeaning::Asking => "asking",
        StateMeaning::Recovering => "recovering",
        StateMeaning::Idle => "idle",
        StateMeaning::NoRecord => "no record",
        StateMeaning::Finished => "finished",
        StateMeaning::Cancelled => "cancelled",
        StateMeaning::Parked => "parked",
    }
}

/// Returns the state of a database that leads, by the replies that it lacks.
fn round(at: &AtCursor, id: ProcessId) -> Option<&'static str> {
    match at.run.trace.waiting(id, at.cursor).tally?.kind {
        TallyKind::Replies => Some("collecting"),
        TallyKind::Acks => Some("settling"),
        _ => None,
    }
}

/// Returns as much of a state as fits after “took over”.
fn brief(tone: Tone, is_up: bool, state: &str, density: Density) -> &str {
    match tone {
        Tone::InDoubt => "in doubt",
        _ if density == Density::Full => state,
        _ if !is_up => "crashed",
        _ => state.split(',').next().unwrap_or_default(),
    }
}

/// Returns whether a database of three-phase commit has asked the others for their states, and has
/// not reported its own to a later leader.
fn has_taken_over(at: &AtCursor, id: ProcessId) -> bool {
    let trace = &at.run.trace;
    if trace.scenario.program.is_some() || trace.setup.leaders().contains(id) {
        return false;
    }

    let sent = trace.messages.iter().take_while(|message| message.sent_in < at.cursor);
    let own = sent.filter(|message| message.from == id).filter_map(|it| Keyword::of(&it.name));
    let is_about_state =
        |it: &Keyword| matches!(it, Keyword::Poll | Keyword::Uncertain | Keyword::State);
    own.filter(is_about_state).last() == Some(Keyword::Poll)
}

/// Returns the name of the only participant whose vote a process still lacks.
fn last_voter(at: &AtCursor, id: ProcessId) -> Option<&str> {
    let tally = at.run.trace.waiting(id, at.cursor).tally?;
    if tally.kind != TallyKind::Votes || tally.missing.len() != 1 {
        return None;
    }

    let voter = tally.missing.into_iter().next()?;
    Some(at.run.trace.setup.display_name(voter))
}

/// Describes what a violation has done to a process.
fn harm(at: &AtCursor, id: ProcessId) -> Option<String> {
    if let Some(consequence) = at.consequences().iter().find(|harm| harm.process == id) {
        return Some(consequence.text.clone());
    }

    let verdict = at.failed_verdict()?;
    if at.run.scenario().info().family != ProtocolFamily::AtomicCommit {
        return None;
    }

    // In a disagreement, a commit is marked if the votes did not allow it. Otherwise an abort is,
    // because it leaves the order incomplete.
    let lacks_votes = verdict
        .property(PropertyId::CommitValidity)
        .is_some_and(|ac3| ac3.ruling == Ruling::Violated);
    let (marked, opposite, words) = if lacks_votes {
        (Decision::Commit, Decision::Abort, "committed, disagrees")
    } else {
        (Decision::Abort, Decision::Commit, "aborted, disagrees")
    };

    let is_split = verdict.decisions.contains(&Some(opposite));
    (is_split && stake::decision(at, id) == Some(marked)).then(|| words.into())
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

#[cfg(test)]
mod tests;
