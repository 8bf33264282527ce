//! Draws a state diagram as SVG. The page's style sheet gives it its colours.
//!
//! Every text is a fixed word or the name of a built-in process, so nothing needs escaping.

use alloc::{format, string::String, vec, vec::Vec};

use coordinator_protocols::{
    protocol::{ProcessSet, Setup},
    vocabulary::{
        commit::three_phase::PRE_COMMIT,
        sheet::{
            Phases,
            State::{self, Aborted, Committed, PreCommitted, Prepared, Start, Waiting, Working},
        },
    },
};

use super::{Cause, Move};

const WIDTH: u32 = 380;
/// The height of a line of text below the states.
const LINE: u32 = 13;
/// The largest number of databases whose tokens have names. More are counted.
const MAX_NAMES: u32 = 3;

/// The place of a state. The top row has three, and the bottom row the two on the right.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Slot {
    First,
    Second,
    Third,
    BelowSecond,
    BelowThird,
}

/// Some databases that are in the same state, and all up or all down.
pub(super) struct Token {
    text: String,
    is_up: bool,
}

struct Arrow {
    from: State,
    to: State,
    /// The label and the causes that it stands for. An arrow without them is dashed.
    textbook: Option<(&'static str, Vec<Cause>)>,
    is_lit: bool,
}

pub(super) struct Drawing {
    /// The states in the order of the slots.
    states: Vec<State>,
    /// The states that the run reaches but the textbook lacks, which are named below the drawing.
    beside: Vec<State>,
    arrows: Vec<Arrow>,
    tokens: Vec<(State, Token)>,
}

impl Token {
    pub(super) fn new(setup: &Setup, who: ProcessSet, is_up: bool) -> Self {
        let names = if setup.workers().len() <= MAX_NAMES {
            who.into_iter().map(|id| setup.abbreviated_name(id)).collect::<Vec<_>>().join(" ")
        } else {
            format!("×{}", who.len())
        };
        Self { text: if is_up { names } else { format!("{names} crashed") }, is_up }
    }
}

impl Drawing {
    pub(super) fn of_database(phases: Phases) -> Self {
        let on = |name: &'static str| (name, vec![Cause::Message(name.into())]);
        let mut arrows = vec![
            (Working, Prepared, ("votes YES", vec![Cause::OwnVote])),
            (Working, Aborted, ("NO, or timeout", vec![Cause::OwnVote, Cause::Timeout])),
            (Prepared, Aborted, on("ABORT")),
        ];
        match phases {
            Phases::Two => arrows.push((Prepared, Committed, on("COMMIT"))),
            Phases::Three => arrows.extend([
                (Prepared, PreCommitted, on(PRE_COMMIT)),
                (PreCommitted, Committed, on("COMMIT")),
            ]),
        }
        Self::new(phases, [Working, Prepared], arrows)
    }

    pub(super) fn of_coordinator(phases: Phases) -> Self {
        let mut arrows = vec![(Start, Waiting, "asks"), (Waiting, Aborted, "NO, or timeout")];
        match phases {
            Phases::Two => arrows.push((Waiting, Committed, "all YES")),
            Phases::Three => {
                arrows.extend([
                    (Waiting, PreCommitted, "all YES"),
                    (PreCommitted, Committed, "ACKs"),
                ]);
            }
        }
        let arrows = arrows.into_iter().map(|(from, to, label)| (from, to, (label, Vec::new())));
        Self::new(phases, [Start, Waiting], arrows)
    }

    fn new(
        phases: Phases,
        [first, second]: [State; 2],
        arrows: impl IntoIterator<Item = (State, State, (&'static str, Vec<Cause>))>,
    ) -> Self {
        let states = match phases {
            Phases::Two => vec![first, second, Committed, Aborted],
            Phases::Three => vec![first, second, PreCommitted, Aborted, Committed],
        };
        let arrow = |(from, to, label)| Arrow { from, to, textbook: Some(label), is_lit: false };
        let arrows = arrows.into_iter().map(arrow).collect();
        Self { states, beside: Vec::new(), arrows, tokens: Vec::new() }
    }

    /// Returns whether an arrow stands for a move.
    pub(super) fn has(&self, made: &Move) -> bool {
        self.arrows.iter().any(|arrow| arrow.stands_for(made))
    }

    /// Adds what the textbook lacks for a state that a database reaches, and for its move there.
    pub(super) fn make_room(&mut self, state: State, by: Option<&Move>) {
        if !self.states.contains(&state) && !self.beside.contains(&state) {
            self.beside.push(state);
        }
        if let Some(made @ Move { from, to, .. }) = by
            && !self.has(made)
        {
            self.arrows.push(Arrow { from: *from, to: *to, textbook: None, is_lit: false });
        }
    }

    pub(super) fn light(&mut self, made: &Move) {
        // The textbook's arrows come first.
        if let Some(arrow) = self.arrows.iter_mut().find(|arrow| arrow.stands_for(made)) {
            arrow.is_lit = true;
        }
    }

    pub(super) fn add(&mut self, state: State, token: Token) {
        self.tokens.push((state, token));
    }

    /// Returns the SVG element, whose accessible name lists the arrows and ends with `status`.
    pub(super) fn svg(&self, status: &str) -> String {
        let mut parts: Vec<String> = self.arrows.iter().filter_map(|it| self.arrow(it)).collect();
        parts.extend(self.states.iter().filter_map(|state| self.state(*state)));

        let mut height = if self.slot(Committed) == Some(Slot::BelowThird) { 94 } else { 81 };
        for state in &self.beside {
            height += LINE;
            let (name, tokens, y) = (state.name(), self.tokens_at(*state), height - 3);
            parts.push(format!(
                r#"<text class="off-diagram" x="1" y="{y}">{name}: {tokens}</text>"#
            ));
        }

        let textbook = self.arrows.iter().filter_map(|Arrow { from, to, textbook, .. }| {
            Some(format!("{} to {} ({})", label(*from), label(*to), textbook.as_ref()?.0))
        });
        let arrows = textbook.collect::<Vec<_>>().join("; ");
        format!(
            r#"<svg class="commit-diagram" viewBox="0 0 {WIDTH} {height}" role="img" aria-label="State diagram: {arrows}.{status}">{}</svg>"#,
            parts.concat()
        )
    }

    fn slot(&self, state: State) -> Option<Slot> {
        use Slot::{BelowSecond, BelowThird, First, Second, Third};
        let place = self.states.iter().position(|known| *known == state)?;
        Some([First, Second, Third, BelowSecond, BelowThird][place])
    }

    fn state(&self, state: State) -> Option<String> {
        let has_third_below = self.slot(Committed) == Some(Slot::BelowThird);
        let (x, y, width, (token_x, token_y, anchor)) = match self.slot(state)? {
            Slot::First => (1, 15, 66, (1, 10, "start")),
            Slot::Second => (127, 15, 72, (163, 10, "middle")),
            Slot::Third => (275, 15, 104, (379, 10, "end")),
            Slot::BelowSecond if has_third_below => (127, 57, 72, (163, 91, "middle")),
            Slot::BelowSecond => (127, 57, 72, (205, 72, "start")),
            Slot::BelowThird => (275, 57, 104, (379, 91, "end")),
        };
        let tone = match state {
            Prepared | PreCommitted | Waiting => "in-doubt",
            Committed => "committed",
            _ => "plain",
        };

        let is_held = self.tokens.iter().any(|(at, token)| *at == state && token.is_up);
        let held = if is_held { " is-held" } else { "" };
        let (name, tokens) = (label(state), self.tokens_at(state));
        let (middle, baseline) = (x + width / 2, y + 15);
        Some(format!(
            r#"<g class="commit-state is-{tone}{held}"><rect x="{x}" y="{y}" width="{width}" height="22" rx="11"/><text x="{middle}" y="{baseline}" text-anchor="middle">{name}</text><text class="tokens" x="{token_x}" y="{token_y}" text-anchor="{anchor}">{tokens}</text></g>"#
        ))
    }

    fn tokens_at(&self, state: State) -> String {
        let here = self.tokens.iter().filter(|(at, _)| *at == state);
        let span = |(_, Token { text, is_up }): &(State, Token)| {
            format!(r#"<tspan class="{}">{text}</tspan>"#, if *is_up { "is-up" } else { "is-down" })
        };
        here.map(span).collect::<Vec<_>>().join(" · ")
    }

    fn arrow(&self, arrow: &Arrow) -> Option<String> {
        use Slot::{BelowSecond, BelowThird, First, Second, Third};
        let ends = (self.slot(arrow.from)?, self.slot(arrow.to)?);
        // Each route has its path, the angle of its last stretch, and its tip.
        let (path, angle, (x, y)) = match (ends, arrow.textbook.is_some()) {
            ((First, Second), _) => ("M67 26H122", 0, (127, 26)),
            ((First, BelowSecond), true) => ("M34 37V68H122", 0, (127, 68)),
            ((First, BelowSecond), false) => ("M63 34L130 55", 17, (135, 57)),
            ((Second, Third), true) => ("M199 26H270", 0, (275, 26)),
            ((Second, Third), false) => ("M196 34H273", 0, (278, 34)),
            ((Second, BelowSecond), true) => ("M163 37V52", 90, (163, 57)),
            ((Second, BelowSecond), false) => ("M150 37V52", 90, (150, 57)),
            ((Second, BelowThird), _) => ("M194 36L275 58", 15, (280, 59)),
            ((Third, BelowSecond), _) => ("M281 36L202 61", 162, (197, 62)),
            ((Third, BelowThird), true) => ("M327 37V52", 90, (327, 57)),
            ((Third, BelowThird), false) => ("M314 37V52", 90, (314, 57)),
            _ => return None,
        };

        let text = arrow.textbook.as_ref().map_or_else(String::new, |(label, _)| {
            let (x, y, anchor) = match ends {
                (First, Second) => (95, 21, "middle"),
                (First, _) => (38, 64, "start"),
                (Second, Third) => (236, 21, "middle"),
                (Second, _) => (168, 50, "start"),
                _ => (332, 50, "start"),
            };
            format!(r#"<text x="{x}" y="{y}" text-anchor="{anchor}">{label}</text>"#)
        });
        let dashed = if arrow.textbook.is_none() { " is-dashed" } else { "" };
        let lit = if arrow.is_lit { " is-lit" } else { "" };
        Some(format!(
            r#"<g class="state-arrow{dashed}{lit}"><path d="{path}"/><polygon points="0,0 -7,-3.5 -7,3.5" transform="translate({x} {y}) rotate({angle})"/>{text}</g>"#
        ))
    }
}

impl Arrow {
    fn stands_for(&self, made: &Move) -> bool {
        (self.from, self.to) == (made.from, made.to)
            && self.textbook.as_ref().is_none_or(|(_, causes)| causes.contains(&made.cause))
    }
}

const fn label(state: State) -> &'static str {
    if matches!(state, Start) { "Start" } else { state.name() }
}
