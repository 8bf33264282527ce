//! Derives a role's state diagram from its handlers.

use alloc::{
    string::{String, ToString},
    vec,
    vec::Vec,
};

use crate::{
    Position, Program,
    code::Event,
    path::paths,
    syntax::WorkKind,
    vocabulary::{STEP_OUTCOMES, VOTE_OUTCOMES, WORKS, word},
};

/// A transition between two states.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Transition {
    /// The index of the source state, or `None` for a restart.
    pub from: Option<usize>,
    /// The index of the target state.
    pub to: usize,
    /// The triggering inputs in source syntax, such as `YES` or `timeout votes`.
    pub inputs: Vec<String>,
    /// The position of the handler.
    pub at: Position,
}

impl Program {
    /// Returns the transitions of the role at index `role`, in source order. Guards may make some
    /// impossible.
    pub fn transitions(&self, role: usize) -> Vec<Transition> {
        let (Some(info), Some(code)) = (self.roles().get(role), self.code.get(role)) else {
            return vec![];
        };

        let mut transitions = vec![];
        // The current handler, and the states that its earlier paths end in, as a bit set.
        let (mut handler, mut targets) = (None, 0_u64);
        for way in paths(code) {
            if handler.replace(way.handler.span) != Some(way.handler.span) {
                targets = 0;
            }

            let Some(to) = way.entered().last().map(usize::from) else { continue };
            if targets & (1 << to) != 0 {
                continue;
            }
            targets |= 1 << to;

            let inputs: Vec<String> =
                way.handler.events.iter().map(|event| self.input(*event)).collect();
            let left = (0..info.states.len()).filter(|from| way.handler.states & (1 << from) != 0);
            let left: Vec<Option<usize>> =
                if way.boots() { vec![None] } else { left.map(Some).collect() };
            for from in left.into_iter().filter(|from| *from != Some(to)) {
                let (inputs, at) = (inputs.clone(), way.handler.span.at);
                transitions.push(Transition { from, to, inputs, at });
            }
        }

        transitions
    }

    /// Formats an input in source syntax.
    fn input(&self, event: Event) -> String {
        match event {
            Event::Boot | Event::EmptyBoot => "boot".to_string(),
            Event::Start => "start".to_string(),
            Event::Message(message) => self.messages()[usize::from(message)].name.clone(),
            Event::Timeout(timer) => ["timeout", &self.timers()[usize::from(timer)].name].join(" "),
            Event::Finished(work, outcome) => {
                let outcomes =
                    if work == WorkKind::Prepare { VOTE_OUTCOMES } else { STEP_OUTCOMES };
                [word(WORKS, &work), word(outcomes, &outcome)].join(" ")
            }
        }
    }
}
