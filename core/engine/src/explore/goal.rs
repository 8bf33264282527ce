//! The goals of a search.

mod condition;

use alloc::{boxed::Box, format, string::String, vec::Vec};
use core::fmt;

use coordinator_protocols::protocol::{Decision, PropertyId, ProtocolFamily, ProtocolInfo, Setup};
use serde::{Deserialize, Deserializer, Serialize, Serializer};

use crate::{
    analysis::verdict::{Anomaly, Monitor, ON_REQUEST, PropertyKind, PropertySet},
    goal::{Expression, StateView},
    registry::ProtocolId,
    scenario::Scenario,
};
pub use condition::Condition;

/// The condition that a search looks for. Its text form is an id (`violated`, `blocked`, `commit`, `none-knows`,
/// `state:READY`) or an [`Expression`] such as `blocked(p1) and up(C)`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
#[cfg_attr(
    feature = "typescript",
    derive(tsify::Tsify),
    tsify(
        type = "\"violated\" | \"safety\" | \"blocked\" | \"undecided\" | \"commit\" | \"abort\" | \"all-know\" | \
            \"none-knows\" | \"one-knows\" | \"diverged\" | \"locks-orphaned\" | `state:${string}` | (string & {})"
    )
)]
pub enum Goal {
    /// A violation of any property, including termination.
    #[default]
    Violated,
    /// A process that is up, in doubt and unable to decide without a repair, or a saga that cannot end although every
    /// failure is repaired.
    Blocked,
    /// A process that never decides although every failure is repaired: a violation of AC5.
    Undecided,
    /// A process that makes this decision.
    Decided(Decision),
    /// A condition that holds after some step, even temporarily.
    Reached(Condition),
    /// The source of an [`Expression`] that holds after some step, even temporarily.
    Expression(Box<str>),
    /// A safety violation. Unlike [`Self::Violated`], this does not include failure to terminate.
    Safety,
}

/// A resolved [`Goal`], with its expression parsed against the processes and states of the run.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Target {
    /// The resolved form of [`Goal::Violated`].
    Violated,
    /// The resolved form of [`Goal::Blocked`].
    Blocked,
    /// The resolved form of [`Goal::Undecided`].
    Undecided,
    /// The resolved form of [`Goal::Decided`].
    Decided(Decision),
    /// The resolved form of [`Goal::Reached`].
    Reached(Condition),
    /// The parsed form of [`Goal::Expression`].
    Expression(Expression),
    /// The resolved form of [`Goal::Safety`].
    Safety,
    /// A violation of any of the listed properties, as in the goal `violated(SER)`.
    Properties(Vec<&'static str>),
}

/// Former goal ids, which stored URLs may contain.
const OLD_IDS: [(&str, &str); 4] = [
    ("everybody-knows", "all-know"),
    ("nobody-knows", "none-knows"),
    ("split", "diverged"),
    ("locked-out", "locks-orphaned"),
];

/// The prefix of a state goal.
const STATE: &str = "state:";

/// Returns the name in a state goal. A program's states are known only once the goal is resolved.
fn state_name(text: &str) -> Option<&str> {
    let (prefix, name) = text.split_at_checked(STATE.len())?;
    prefix.eq_ignore_ascii_case(STATE).then(|| name.trim())
}

impl Goal {
    /// Returns the ids of the properties that the goal names, if it is a valid expression for this scenario.
    pub fn properties(&self, scenario: &Scenario) -> Vec<&'static str> {
        let Self::Expression(text) = self else { return Vec::new() };
        Expression::parse(text, scenario).map_or_default(|it| it.properties())
    }

    /// All named goals, except state goals.
    pub const NAMED: &'static [Self] = &[
        Self::Violated,
        Self::Blocked,
        Self::Undecided,
        Self::Decided(Decision::Commit),
        Self::Decided(Decision::Abort),
        Self::Reached(Condition::EverybodyKnows),
        Self::Reached(Condition::NobodyKnows),
        Self::Reached(Condition::OneKnows),
        Self::Reached(Condition::Split),
        Self::Reached(Condition::LockedOut),
        Self::Safety,
    ];

    /// Returns the goals that apply to a protocol. Goals about knowing the outcome do not apply to sagas, whose
    /// services need not learn it, or to the key-value store, where each transaction has its own outcome.
    pub fn of(info: &ProtocolInfo) -> impl Iterator<Item = Self> + use<'_> {
        let family = info.family;
        // Menus list `safety` next to `violated`.
        let mut all = Self::NAMED.to_vec();
        all[1..].rotate_right(1);

        let every = all.into_iter().filter(move |it| match it {
            Self::Reached(Condition::LockedOut) => family != ProtocolFamily::Saga,
            Self::Undecided | Self::Reached(_) => family == ProtocolFamily::AtomicCommit,
            _ => true,
        });
        every.chain(info.states.iter().map(|it| Self::Reached(Condition::State(it.clone()))))
    }

    /// Returns the goals that menus offer for a protocol: those of [`Self::of`], and for a store each anomaly and `SER`.
    pub fn offered(info: &ProtocolInfo) -> Vec<Self> {
        let mut goals: Vec<Self> = Self::of(info).collect();
        if info.family == ProtocolFamily::Transactions {
            // They follow `violated` and `safety`.
            goals.splice(2..2, ON_REQUEST.map(Self::of_property));
        }
        goals
    }

    /// Returns the goal `violated(ID)`.
    pub fn of_property(id: &str) -> Self {
        Self::Expression(format!("violated({id})").into())
    }

    /// Returns the id in a goal of the form `violated(ID)`.
    fn violated_id(&self) -> Option<&str> {
        let Self::Expression(text) = self else { return None };
        let (word, id) = text.strip_suffix(')')?.split_once('(')?;
        word.trim().eq_ignore_ascii_case("violated").then(|| id.trim())
    }

    /// Returns whether the goal is an expression in which the user has typed a short name that the
    /// run shows differently.
    pub fn has_short_names(&self, setup: &Setup) -> bool {
        let Self::Expression(text) = self else { return false };
        let mut words = text.split(|it: char| !it.is_alphanumeric() && !matches!(it, '-' | '_'));
        words.any(|word| setup.display_name_of(word) != word)
    }

    /// Returns the anomaly that the goal asks for, if it asks for nothing else.
    pub fn anomaly(&self) -> Option<Anomaly> {
        Anomaly::named(self.violated_id()?)
    }

    /// Converts text to a named goal, or else to an unparsed expression.
    pub fn of_text(text: &str) -> Self {
        let text = text.trim();
        let named = Self::named(text).or_else(|| Self::named(&text.to_ascii_lowercase()));
        named.unwrap_or_else(|| Self::Expression(text.into()))
    }

    /// Returns the goal with this id. A `state:` goal may name a state of any built-in protocol.
    pub fn named(id: &str) -> Option<Self> {
        if let Some(name) = id.strip_prefix(STATE) {
            let known = |protocol: ProtocolId| {
                protocol.info().states.iter().find(|state| **state == *name).cloned()
            };
            return ProtocolId::all().find_map(known).map(|it| Self::Reached(Condition::State(it)));
        }

        let id = OLD_IDS.iter().find(|(old, _)| *old == id).map_or(id, |(_, id)| id);
        Self::NAMED.iter().find(|goal| goal.word() == id).cloned()
    }

    /// Returns the id, the prefix of a state goal, or an empty string for an expression.
    const fn word(&self) -> &'static str {
        match self {
            Self::Violated => "violated",
            Self::Safety => "safety",
            Self::Blocked => "blocked",
            Self::Undecided => "undecided",
            Self::Decided(decision) => decision.name(),
            Self::Reached(Condition::EverybodyKnows) => "all-know",
            Self::Reached(Condition::NobodyKnows) => "none-knows",
            Self::Reached(Condition::OneKnows) => "one-knows",
            Self::Reached(Condition::Split) => "diverged",
            Self::Reached(Condition::LockedOut) => "locks-orphaned",
            Self::Reached(Condition::State(_)) => STATE,
            Self::Expression(_) => "",
        }
    }

    /// Returns a short description, such as "a violated property".
    pub fn name(&self) -> String {
        let words = match self {
            Self::Violated => "a violated property",
            Self::Safety => "a violated safety property",
            Self::Blocked => "a blocked process",
            Self::Undecided => "a process that never decides, even after every failure is repaired",
            Self::Decided(Decision::Commit) => "a decision to commit",
            Self::Decided(Decision::Abort) => "a decision to abort",
            Self::Reached(Condition::EverybodyKnows) => "all processes know the outcome",
            Self::Reached(Condition::NobodyKnows) => {
                "a process is in doubt and no live process knows the outcome"
            }
            Self::Reached(Condition::OneKnows) => {
                "one process knows the outcome and all others are in doubt"
            }
            Self::Reached(Condition::Split) => "one process committed, another aborted",
            Self::Reached(Condition::LockedOut) => "locks are held while all coordinators are down",
            Self::Reached(Condition::State(state)) => return format!("a process in state {state}"),
            Self::Expression(text) if let Some(state) = state_name(text) => {
                return format!("a process in state {state}");
            }
            Self::Expression(_) if let Some(anomaly) = self.anomaly() => anomaly.phrase(),
            Self::Expression(_)
                if self.violated_id() == Some(PropertyId::Serialisability.code()) =>
            {
                "a run that is not serialisable"
            }
            Self::Expression(text) => return format!("a state in which {text}"),
        };
        words.into()
    }
}

impl fmt::Display for Goal {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.word())?;
        match self {
            Self::Reached(Condition::State(state)) => f.write_str(state),
            Self::Expression(text) => f.write_str(text),
            _ => Ok(()),
        }
    }
}

impl Serialize for Goal {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_str(self)
    }
}

impl<'de> Deserialize<'de> for Goal {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        String::deserialize(deserializer).map(|text| Self::of_text(&text))
    }
}

impl Target {
    /// Returns whether the goal involves blocking, which can only be evaluated once all states are known.
    pub fn is_about_blocking(&self) -> bool {
        match self {
            Self::Blocked | Self::Undecided => true,
            Self::Expression(expression) => expression.is_about_blocking(),
            Self::Violated
            | Self::Safety
            | Self::Properties(_)
            | Self::Decided(_)
            | Self::Reached(_) => false,
        }
    }

    /// Returns whether the search looks for a property violation.
    pub const fn is_about_properties(&self) -> bool {
        matches!(self, Self::Violated | Self::Safety | Self::Properties(_))
    }

    /// Returns whether the target is a condition on a state, rather than the failure of a guarantee.
    /// Its search always lets a crash interrupt a broadcast in any order of its receivers.
    pub const fn is_condition(&self) -> bool {
        matches!(self, Self::Decided(_) | Self::Reached(_) | Self::Expression(_))
    }

    /// Returns the ids of the properties that the target names, which the protocol need not promise.
    pub(crate) fn asked(&self) -> &[&'static str] {
        if let Self::Properties(ids) = self { ids } else { &[] }
    }

    /// Returns the monitor with which a search for this target begins.
    pub(super) fn monitor(&self, scenario: &Scenario, setup: &Setup) -> Monitor {
        Monitor::new(scenario.info(), setup).asking(self.asked())
    }

    /// Returns whether a violation of this property counts.
    pub(super) fn covers(&self, id: PropertyId) -> bool {
        match self {
            Self::Properties(ids) => ids.contains(&id.code()),
            Self::Undecided => id == PropertyId::Termination,
            _ => true,
        }
    }

    /// Returns the properties of a monitor that the target [covers](Self::covers).
    pub(super) fn covered(&self, monitor: &Monitor) -> PropertySet {
        let properties = monitor.properties();
        properties
            .iter()
            .rev()
            .fold(0, |set, (it, _)| set << 1 | PropertySet::from(self.covers(it.id)))
    }

    /// Returns whether the target includes liveness violations.
    pub const fn is_about_liveness(&self) -> bool {
        matches!(self, Self::Violated | Self::Properties(_) | Self::Undecided)
    }

    /// Returns whether the target is a violation, and every run that shows it does so after finitely many steps.
    pub(super) fn is_about_safety_only(&self, scenario: &Scenario) -> bool {
        let properties = self.monitor(scenario, &scenario.setup()).properties();
        let mut asked = properties.iter().filter(|(info, _)| self.covers(info.id));
        *self == Self::Safety
            || matches!(self, Self::Properties(_)) && asked.all(|it| it.1 == PropertyKind::Safety)
    }

    /// Returns whether a state satisfies the target.
    pub(super) fn is_reached(&self, state: &impl StateView) -> bool {
        match self {
            Self::Violated | Self::Safety | Self::Properties(_) => state.is_violated(),
            Self::Blocked => !state.blocked().is_empty(),
            // This depends on the successors of a state, so the backward pass decides it.
            Self::Undecided => false,
            Self::Decided(decision) => !state.deciders(*decision).is_empty(),
            Self::Reached(condition) => condition.holds(state.setup(), |id| state.status(id)),
            Self::Expression(expression) => expression.holds_in(state),
        }
    }
}

#[cfg(test)]
mod tests {
    use alloc::string::ToString;

    use super::*;

    #[test]
    fn every_goal_comes_back_from_its_id_and_its_old_one() {
        for (old, id) in OLD_IDS {
            assert_eq!(Goal::named(old).map(|goal| format!("{goal}")).as_deref(), Some(id));
        }
        for goal in ProtocolId::all().flat_map(|protocol| Goal::of(protocol.info())) {
            assert_eq!(Goal::named(&format!("{goal}")), Some(goal));
        }
        #[cfg(feature = "typescript")]
        for id in Goal::NAMED.iter().map(|goal| format!("\"{goal}\"")) {
            assert!(<Goal as tsify::Tsify>::DECL.contains(&id), "{id}");
        }
        for text in ["blocked(p1) and up(C)", "down", "anything"] {
            let goal = Goal::of_text(&format!(" {text} "));
            assert_eq!((goal.to_string().as_str(), Goal::named(text)), (text, None));
        }
        for id in ["", "state:", "state:NOWHERE", "READY", "Blocked"] {
            assert_eq!(Goal::named(id), None, "{id}");
        }
    }
}
