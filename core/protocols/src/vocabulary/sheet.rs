//! The form in which a built-in protocol words its rule sheet for one set of options.
//!
//! The text uses the words of the picture. "Log" is a forced write, "lazily log" is any other
//! write, "then" states an order that matters, and "overdue" means that a timer has fired.

mod state;

use alloc::{format, string::String, vec::Vec};

use serde::Serialize;

pub use state::{Heading, State};
pub(crate) use state::{quiet_restarts, under, under_any};

use crate::{
    protocol::{Configuration, Initiator, Options, TimerKind},
    words::times,
};

/// The choices of the process that initiates a commit.
pub(crate) const INITIATORS: [Initiator; 2] = [Initiator::Coordinator, Initiator::Participant];

/// The rules of a protocol under one set of options.
#[derive(Clone, Debug)]
pub struct Wording {
    /// The heading of each role, and its lines.
    pub roles: Vec<(String, Vec<Line>)>,
    /// The assumptions of the rules.
    pub assumption: String,
    /// Whether safety depends on a network that loses nothing, and on timers that never fire early.
    pub needs_timely_network: bool,
    /// The textbook's state diagram of the protocol, if it has one.
    pub phases: Option<Phases>,
}

/// A commit protocol whose state diagram is in the textbooks.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Phases {
    Two,
    Three,
}

impl Wording {
    pub(crate) fn assuming(assumption: impl Into<String>) -> Self {
        Self {
            roles: Vec::new(),
            assumption: assumption.into(),
            needs_timely_network: false,
            phases: None,
        }
    }

    /// Adds a role, unless none of its lines applies.
    pub(crate) fn role(
        mut self,
        heading: impl Into<String>,
        lines: impl IntoIterator<Item = Line>,
    ) -> Self {
        let lines: Vec<Line> = lines.into_iter().filter(|line| line.applies).collect();
        if !lines.is_empty() {
            self.roles.push((heading.into(), lines));
        }
        self
    }

    pub fn lines(&self) -> impl Iterator<Item = &Line> {
        self.roles.iter().flat_map(|(_, lines)| lines)
    }

    /// Returns the line that words a clause.
    pub fn line(&self, clause: u8) -> Option<&Line> {
        self.lines().find(|line| line.clause == clause || line.decisive() == Some(clause))
    }
}

/// One rule: a condition, and the action that follows.
#[derive(Clone, Debug)]
pub struct Line {
    /// The clause that identifies the line under all options.
    pub clause: u8,
    /// The states in which the line applies, if its role is described by states.
    pub heading: Option<Heading>,
    pub when: String,
    pub then: String,
    /// The states that the line can lead to. If there are none, the process stays in its state.
    pub next: Vec<State>,
    /// The words that tell the correct line from the other choices in its menu, if `then` has more.
    pub brief: Option<String>,
    pub is_rare: bool,
    /// The clause in which a process decides, presumes or takes over, and what it knows then.
    pub reason: Option<(u8, String)>,
    /// The timer that is armed while a process waits at this line.
    pub timer: Option<u8>,
    /// Whether a blocked process waits at this line if it has no timer.
    pub holds_doubt: bool,
    /// The line's part in the local work that follows it.
    pub work: WorkPart,
    /// The correct options that the line's menu offers.
    pub offers: Vec<Options>,
    /// The mistakes that the line's menu offers.
    pub mistakes: Vec<Wrong>,
    /// The property that the line gives up under these options, although it is no mistake.
    pub warning: Option<RuleWarning>,
    applies: bool,
}

/// The part of local work, such as preparing or a saga's step, that a line describes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum WorkPart {
    /// The condition includes the result of any work, so it is not met until that work ends.
    Result,
    /// The line only begins the work, whose result selects another line.
    Start,
    /// The line borrows the work of the line that is cited next, whose own condition is not met.
    Borrowed,
}

/// A property that a rule gives up by design.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub struct RuleWarning {
    /// The id of the property, such as `AC5`, or `NB` for not blocking while a process is down.
    pub property: &'static str,
    /// A sentence that says what can go wrong, and when.
    pub text: &'static str,
}

/// Creates a line that applies under all options.
pub(crate) fn line(
    clause: impl Into<u8>,
    when: impl Into<String>,
    then: impl Into<String>,
) -> Line {
    Line {
        clause: clause.into(),
        heading: None,
        when: when.into(),
        then: then.into(),
        next: Vec::new(),
        brief: None,
        is_rare: false,
        reason: None,
        timer: None,
        holds_doubt: false,
        work: WorkPart::Result,
        offers: Vec::new(),
        mistakes: Vec::new(),
        warning: None,
        applies: true,
    }
}

impl Line {
    /// Names the states that the line can lead to.
    pub(crate) fn to(self, next: &[State]) -> Self {
        Self { next: next.into(), ..self }
    }

    /// Gives the line the words that stand for it in its menu, unless it makes a mistake.
    pub(crate) fn briefly(self, brief: impl Into<String>) -> Self {
        Self { brief: Some(brief.into()), ..self }
    }

    /// Marks a line that a first reading can skip.
    pub(crate) fn rare(self) -> Self {
        Self { is_rare: true, ..self }
    }

    /// Leaves the line out unless a condition holds, without which it can never fire.
    pub(crate) fn only_if(self, applies: bool) -> Self {
        Self { applies, ..self }
    }

    /// Gives the reason for the line's decision, as the rest of a sentence whose subject is one or
    /// more processes. It must state only what they knew, because a mistake or a lost log can make
    /// any conclusion false.
    pub(crate) fn because(self, reason: impl Into<String>) -> Self {
        let clause = self.clause;
        self.deciding(clause, reason)
    }

    /// Like [`Self::because`], for a line that decides only under some options.
    pub(crate) fn because_if(self, decides: bool, reason: &str) -> Self {
        if decides { self.because(reason) } else { self }
    }

    /// Like [`Self::because`], for a line with a second clause, which is the only one that decides.
    pub(crate) fn deciding(self, clause: impl Into<u8>, reason: impl Into<String>) -> Self {
        Self { reason: Some((clause.into(), reason.into())), ..self }
    }

    /// Marks the line as one at which a process waits while a timer is armed.
    pub(crate) fn waits_for(self, timer: impl TimerKind) -> Self {
        Self { timer: Some(timer.place()), ..self }
    }

    /// Marks the line as the one at which a blocked process without a timer waits.
    pub(crate) fn holding_doubt(self) -> Self {
        Self { holds_doubt: true, ..self }
    }

    /// Marks the line as one that only [begins](WorkPart::Start) local work.
    pub(crate) fn starting_work(self) -> Self {
        Self { work: WorkPart::Start, ..self }
    }

    /// Marks the line as one that can [borrow](WorkPart::Borrowed) the work of another.
    pub(crate) fn borrowing_work(self) -> Self {
        Self { work: WorkPart::Borrowed, ..self }
    }

    /// Warns that the line gives up a property, if a condition on the options holds. Every choice
    /// that leads to the line has the warning too.
    pub(crate) fn gives_up_if(
        self,
        holds: bool,
        property: &'static str,
        text: &'static str,
    ) -> Self {
        if holds { Self { warning: Some(RuleWarning { property, text }), ..self } } else { self }
    }

    /// Adds correct choices to the menu. Choices that read alike count as one.
    pub(crate) fn offers(mut self, configs: impl IntoIterator<Item: Configuration>) -> Self {
        self.offers.extend(configs.into_iter().map(|config| config.options()));
        self
    }

    /// Adds a mistake to the menu. If the run makes it, `then` becomes the action.
    pub(crate) fn or_wrongly(mut self, mistake: Wrong, then: impl Into<String>) -> Self {
        if mistake.is_made {
            self.then = then.into();
        }
        self.offers_mistake(mistake)
    }

    /// Adds a mistake to the menu of a line whose text already reflects it.
    pub(crate) fn offers_mistake(mut self, mistake: Wrong) -> Self {
        self.mistakes.push(mistake);
        self
    }

    /// Removes every choice from the menu.
    pub(crate) fn without_menu(self) -> Self {
        Self { offers: Vec::new(), mistakes: Vec::new(), brief: None, ..self }
    }

    /// Returns the line's mistake, if the run makes one.
    pub fn made_mistake(&self) -> Option<&Wrong> {
        self.mistakes.iter().find(|mistake| mistake.is_made)
    }

    /// Returns the clause that has a reason.
    pub(crate) fn decisive(&self) -> Option<u8> {
        self.reason.as_ref().map(|(clause, _)| *clause)
    }

    /// Returns the states in which the line applies, or none if its role has no states.
    pub fn states(&self) -> &[State] {
        self.heading.as_ref().map_or(&[], |heading| &heading.states)
    }

    /// Returns the states in which a process can be once it has followed the line.
    pub fn states_after(&self) -> &[State] {
        if self.next.is_empty() { self.states() } else { &self.next }
    }

    pub fn reads_like(&self, other: &Self) -> bool {
        (self.states(), &self.when, &self.then, &self.next)
            == (other.states(), &other.when, &other.then, &other.next)
    }
}

/// A mistake in a menu.
#[derive(Clone, Debug)]
pub struct Wrong {
    /// Whether the run makes the mistake.
    pub is_made: bool,
    /// The run's options with this mistake, and without any other.
    pub options: Options,
    /// The id of the library run in which the mistake violates a property.
    pub example: &'static str,
    /// A sentence about the other setting that the choice changes, if it has to.
    pub side_effect: Option<&'static str>,
    /// Whether the mistake does nothing unless a participant votes READ.
    pub needs_reader: bool,
}

impl Wrong {
    pub(crate) fn new(is_made: bool, config: &impl Configuration, example: &'static str) -> Self {
        Self { is_made, options: config.options(), example, side_effect: None, needs_reader: false }
    }

    /// Replaces the options with some under which the mistake is valid and can do harm.
    pub(crate) fn needing(self, config: &impl Configuration, side_effect: &'static str) -> Self {
        let options = config.options();
        if options == self.options {
            return self;
        }
        Self { options, side_effect: Some(side_effect), ..self }
    }
}

/// Returns the numbers of retries that a menu offers: a few small ones, and the run's own.
pub(crate) fn retries(own: u8) -> impl Iterator<Item = u8> {
    (0..=3).chain([own])
}

/// Words a number of retries as a choice in a menu.
pub(crate) fn brief_retries(count: u8) -> String {
    if count == 0 { "Never retry a step".into() } else { format!("Retry a step {}", times(count)) }
}
