//! Protocol metadata, as plain data for menus, links and tables.

use alloc::borrow::Cow;

use super::{
    Case, Costs, Decision, Described, Ended, MistakeInfo, OptionInfo, Options, ProtocolFamily,
    Role, ScriptInfo, StateMeaning, Status, TimerInfo, WorkOutcome,
};

/// The id of every custom protocol.
pub const CUSTOM: &str = "custom";

/// The protocol id of all workflows.
pub const WORKFLOW: &str = "workflow";

/// The metadata of a protocol.
#[derive(Clone, Debug)]
pub struct ProtocolInfo {
    /// The stable id used in links and on the command line.
    pub id: &'static str,
    /// The display name.
    pub name: &'static str,
    /// A one-sentence description.
    pub about: &'static str,
    /// The publication that defines the protocol.
    pub source: &'static str,
    /// The assumptions on which the guarantees depend.
    pub assumptions: &'static str,
    /// A paragraph on the protocol's failure modes.
    pub how_it_fails: &'static str,
    /// The family, which determines the properties to check.
    pub family: ProtocolFamily,
    /// Returns whether a saga's compensations are declared independent, so that their order is not
    /// guaranteed.
    pub independent: fn(&Options) -> bool,
    /// The available options, in the order of [`Options`].
    pub options: &'static [OptionInfo],
    /// Named option presets. The first is the basic protocol.
    pub variants: &'static [Variant],
    /// The retry-limit options, each paired with a value that keeps the state space small.
    pub small_search: &'static [(&'static str, u8)],
    /// The protocol's timers, indexed by kind.
    pub timers: Cow<'static, [TimerInfo]>,
    /// The number of last timers that stand for events which can come at any time, such as the
    /// deadline of a workflow.
    pub interrupts: u8,
    /// The observable states, named as in the publication. Excludes IDLE and RECOVERING, which
    /// every process has before its first observed state. The names appear in URLs.
    pub states: Cow<'static, [Cow<'static, str>]>,
    /// Returns what the status of a process means, unless the name of its state says enough.
    pub meaning: fn(Role, &Status) -> Option<StateMeaning>,
    /// The known implementation mistakes that one of the options switches on.
    pub mistakes: &'static [MistakeInfo],
    /// The possible results of local work, with the protocol's names for them. The first is the
    /// default.
    pub outcomes: &'static [WorkOutcomeInfo],
    /// The script syntax, if the protocol runs a script.
    pub script: Option<ScriptInfo>,
    /// The minimum and maximum number of participants.
    pub participants: (u8, u8),
    /// Validates a combination of options.
    pub check: fn(&Options, u8) -> Result<(), &'static str>,
    /// Sets the options that a counting convention assumes.
    pub describe: fn(&mut Options, Described),
    /// Returns the published costs of a failure-free run.
    pub costs: fn(&Case) -> Costs,
}

impl ProtocolInfo {
    /// The defaults for a custom protocol: atomic
    /// commitment with the votes YES and NO, 1 to 64 participants, and no options, timers or named
    /// states.
    pub const CUSTOM: Self = Self {
        id: CUSTOM,
        name: "Custom protocol",
        about: "",
        source: "",
        assumptions: "",
        how_it_fails: "",
        family: ProtocolFamily::AtomicCommit,
        independent: |_| false,
        options: &[],
        variants: &[Variant { id: CUSTOM, name: "Custom protocol", set: &[] }],
        small_search: &[],
        timers: Cow::Borrowed(&[]),
        interrupts: 0,
        states: Cow::Borrowed(&[]),
        meaning: |_, _| None,
        mistakes: &[],
        outcomes: &WorkOutcomeInfo::VOTES,
        script: None,
        participants: (1, 64),
        check: |_, _| Ok(()),
        describe: |_, _| {},
        costs: |_| Costs::without("There are no published cost formulas for a custom protocol."),
    };

    /// Returns the index of an option.
    pub fn option(&self, id: &str) -> Option<usize> {
        self.options.iter().position(|option| option.id == id)
    }

    /// Looks up a state by name. If there is no exact match, ignores case and treats underscores as
    /// spaces.
    pub fn state_meant_by(&self, name: &str) -> Option<&Cow<'static, str>> {
        let similar =
            |state: &str| state.replace(' ', "_").eq_ignore_ascii_case(&name.replace(' ', "_"));
        let exact = self.states.iter().find(|state| **state == *name);
        exact.or_else(|| self.states.iter().find(|state| similar(state)))
    }

    /// Returns the protocol's name for a result of local work.
    pub fn outcome(&self, outcome: WorkOutcome) -> &'static str {
        let known = self.outcomes.iter().find(|known| known.outcome == outcome);
        known.map_or_else(|| outcome.vote(), |known| known.name)
    }

    /// Returns the terms for the outcomes. A workflow that fails may not have been compensated,
    /// unlike other sagas.
    pub fn ended(&self) -> Ended {
        let ended = self.family.info().ended;
        if self.id == WORKFLOW { Ended { abort: "failed", ..ended } } else { ended }
    }

    /// Returns the term in [`Self::ended`] for a decision.
    pub fn past_tense(&self, decision: Decision) -> &'static str {
        match decision {
            Decision::Commit => self.ended().commit,
            Decision::Abort => self.ended().abort,
        }
    }

    /// Returns whether a timer is one of the [interrupts](Self::interrupts).
    pub fn is_interrupt(&self, timer: u8) -> bool {
        let first = self.timers.len().saturating_sub(self.interrupts.into());
        (first..self.timers.len()).contains(&timer.into())
    }

    /// Returns the word that marks the firing of a timer in diagrams.
    pub fn timer_mark(&self, timer: u8) -> &'static str {
        if self.is_interrupt(timer) { "interrupted" } else { "timeout" }
    }

    /// Returns the default options.
    pub fn defaults(&self) -> Options {
        self.options.iter().map(|option| option.default).collect()
    }

    /// Returns the default options with a variant's settings applied.
    ///
    /// # Panics
    /// If the variant belongs to another protocol and sets an option that this one lacks.
    pub fn options_of(&self, variant: &Variant) -> Options {
        let mut options = self.defaults();
        for (id, value) in variant.set {
            options.set(self.option(id).expect("a variant sets options that there are"), *value);
        }
        options
    }

    /// Returns the most specific variant that matches these options.
    pub fn variant_of(&self, options: &Options) -> &'static Variant {
        let holds = |variant: &&Variant| {
            variant.set.iter().all(|(id, value)| {
                self.option(id).is_some_and(|place| options.get(place) == *value)
            })
        };
        let mut best = &self.variants[0];
        for variant in self.variants.iter().filter(holds) {
            if variant.set.len() > best.set.len() {
                best = variant;
            }
        }
        best
    }
}

/// Makes the list of [`ProtocolInfo::states`].
#[macro_export]
macro_rules! states {
    ($($state:expr),* $(,)?) => {
        alloc::borrow::Cow::Borrowed(&[$(alloc::borrow::Cow::Borrowed($state)),*])
    };
}

pub use states;

/// A possible result of local work, and its name.
#[derive(Clone, Copy, Debug)]
pub struct WorkOutcomeInfo {
    /// The result.
    pub outcome: WorkOutcome,
    /// The protocol's name for the result.
    pub name: &'static str,
}

impl WorkOutcomeInfo {
    /// The votes of atomic commitment: YES and NO.
    pub const VOTES: [Self; 2] = [
        Self { outcome: WorkOutcome::Done, name: "YES" },
        Self { outcome: WorkOutcome::Refused, name: "NO" },
    ];
}

/// A named setting of the options.
#[derive(Clone, Copy, Debug)]
pub struct Variant {
    /// The stable id used on the command line and in tables.
    pub id: &'static str,
    /// The display name.
    pub name: &'static str,
    /// The options that differ from the defaults, by id.
    pub set: &'static [(&'static str, u8)],
}
