//! The registry of built-in protocols, used by menus, tables, links, the checker and tests. Its
//! modules are the machines that run users' programs.

mod custom;
pub(crate) mod design;
mod external;
pub mod scripted;
pub(crate) mod workflow;

use alloc::{borrow::Cow, format, string::String, vec::Vec};
use core::{
    any::TypeId,
    fmt,
    hash::{Hash, Hasher},
    marker::PhantomData,
};

use coordinator_protocols::{
    kv, paxos_commit,
    protocol::{
        CUSTOM, Case, Code, Configuration, Configured, Convention, Costs, Erased, MistakeInfo,
        MistakeSetting, Options, Process, ProcessSet, Protocol, ProtocolInfo, Role, Runnable,
        Script, Setup, Variant, WORKFLOW, WorkOutcome,
    },
    quorum_commit, saga_choreographed, saga_orchestrated, three_phase,
    two_phase::{self, replicated},
    vocabulary::sheet::Wording,
};

use crate::program::{BY_PROGRAM, DESIGN, wire::EXTERNAL};
use custom::Custom;
pub use custom::InvalidProtocol;

/// Runs generic code for the protocol that an id names.
pub trait Visit {
    /// The result type.
    type Out;
    /// Runs the visitor for protocol `P`.
    fn visit<P: Runnable>(self) -> Self::Out;
}

macro_rules! protocols {
    ($($module:ident::$name:ident),* $(,)?) => {
        const ALL: &[ProtocolId] = &[$(ProtocolId::of::<$module::$name>()),*];

        impl ProtocolId {
            /// Calls `visitor` with the protocol that this id names. For a [custom](Self::custom)
            /// protocol, that is [`Erased`], which runs the code in the [`Setup`].
            pub fn with<V: Visit>(self, visitor: V) -> V::Out {
                $(
                    if self == Self::of::<$module::$name>() {
                        return visitor.visit::<$module::$name>();
                    }
                )*
                if self == Self::LAB {
                    return visitor.visit::<scripted::Scripted>();
                }
                if self == Self::EXTERNAL {
                    return visitor.visit::<external::External>();
                }
                if self == Self::WORKFLOW {
                    return visitor.visit::<workflow::Orchestration>();
                }
                if self == Self::DESIGN {
                    return visitor.visit::<design::Services>();
                }
                if self.is_custom() {
                    return visitor.visit::<Erased>();
                }
                unreachable!("an id is made only for what is in the registry, not for {self:?}")
            }
        }
    };
}

// This is the menu order. Links identify a protocol by `ProtocolInfo::id`, so the list can be
// reordered.
protocols! {
    two_phase::TwoPhase,
    three_phase::ThreePhase,
    quorum_commit::QuorumCommit,
    paxos_commit::PaxosCommit,
    replicated::Replicated,
    saga_orchestrated::SagaOrchestrated,
    saga_choreographed::SagaChoreographed,
    kv::KeyValue,
    kv::Multiversion,
}

/// Returns the rule sheet of a run with these options and votes, or `None` if its protocol has none.
///
/// This is no method of the protocols, because a handle would then link its sheet into the first load.
pub fn wording(id: ProtocolId, options: &Options, votes: &[WorkOutcome]) -> Option<Wording> {
    Some(if id.is::<two_phase::TwoPhase>() {
        two_phase::wording(Configuration::of(options), votes)
    } else if id.is::<replicated::Replicated>() {
        replicated::wording(Configuration::of(options))
    } else if id.is::<three_phase::ThreePhase>() {
        three_phase::wording(Configuration::of(options))
    } else if id.is::<quorum_commit::QuorumCommit>() {
        quorum_commit::wording(Configuration::of(options), votes.len())
    } else if id.is::<paxos_commit::PaxosCommit>() {
        paxos_commit::wording(Configuration::of(options))
    } else if id.is::<saga_orchestrated::SagaOrchestrated>() {
        saga_orchestrated::wording(Configuration::of(options))
    } else if id.is::<saga_choreographed::SagaChoreographed>() {
        saga_choreographed::wording(Configuration::of(options))
    } else {
        return None;
    })
}

/// A handle to a registered or [custom](Self::custom) protocol. Handles are equal if they refer to
/// the same code.
///
/// A handle refers only to its own protocol's code, so a binary that never consults the registry
/// links no other protocol.
#[derive(Clone, Copy)]
pub struct ProtocolId(&'static dyn Registered);

/// The operations that a run needs from its protocol. Use [`ProtocolId::with`] for all others.
trait Registered: Sync {
    fn code_id(&self) -> TypeId;
    fn info(&self) -> &'static ProtocolInfo;
    fn step_names(&self, options: &Options, step: u8) -> (Cow<'static, str>, Cow<'static, str>);
    fn processes(&self, options: &Options, participants: u8) -> (Code, Configured, Vec<Process>);
    /// Validates the processes of a run. Tests do that for the built-in protocols.
    fn check(&self, _setup: &Setup) -> Result<(), String> {
        Ok(())
    }
}

struct Of<P>(PhantomData<fn() -> P>);

impl<P: Runnable> Registered for Of<P> {
    fn code_id(&self) -> TypeId {
        TypeId::of::<Self>()
    }

    fn info(&self) -> &'static ProtocolInfo {
        const { &P::INFO }
    }

    fn step_names(&self, options: &Options, step: u8) -> (Cow<'static, str>, Cow<'static, str>) {
        P::step_names(&P::Config::of(options), step)
    }

    fn processes(&self, options: &Options, participants: u8) -> (Code, Configured, Vec<Process>) {
        let config = P::Config::of(options);
        let configured = Configured::of::<P>(config).with_groups(P::groups(participants));
        (Code::of::<P>(), configured, P::processes(&config, participants))
    }
}

impl<P: Protocol> Registered for Custom<P> {
    fn code_id(&self) -> TypeId {
        TypeId::of::<Self>()
    }

    fn info(&self) -> &'static ProtocolInfo {
        Self::INFO
    }

    fn step_names(&self, options: &Options, step: u8) -> (Cow<'static, str>, Cow<'static, str>) {
        P::step_names(&P::Config::of(options), step)
    }

    fn processes(&self, options: &Options, participants: u8) -> (Code, Configured, Vec<Process>) {
        Self::instantiate(options, participants)
    }

    fn check(&self, setup: &Setup) -> Result<(), String> {
        Self::check_setup(setup)
    }
}

impl PartialEq for ProtocolId {
    fn eq(&self, other: &Self) -> bool {
        self.code_id() == other.code_id()
    }
}

impl Eq for ProtocolId {}

impl Hash for ProtocolId {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.info().id.hash(state);
    }
}

impl fmt::Debug for ProtocolId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_tuple("ProtocolId").field(&self.info().id).finish()
    }
}

impl ProtocolId {
    /// The protocol of Lab programs. It appears in no menu, because it needs a program to run.
    pub const LAB: Self = Self::of::<scripted::Scripted>();

    /// The protocol that runs a scenario's program in another language. It is not in the registry
    /// either.
    pub const EXTERNAL: Self = Self::of::<external::External>();

    /// The protocol that runs a scenario's saga workflow. It is not in the registry either.
    pub const WORKFLOW: Self = Self::of::<workflow::Orchestration>();

    /// The protocol that runs a scenario's service design. It is not in the registry, and only the
    /// simulator can drive it.
    pub(crate) const DESIGN: Self = Self::of::<design::Services>();

    /// Returns the handle for a protocol type.
    pub(crate) const fn of<P: Runnable>() -> Self {
        Self(&Of::<P>(PhantomData))
    }

    /// Returns a handle for your own atomic commit protocol, for use in a
    /// [`Draft`](crate::scenario::Draft). `examples/own_protocol.rs` is a complete example.
    ///
    /// The handle equals only handles of the same type. Its [`info`](Self::info) has the id
    /// `custom` and one variant, whatever `P` declares. Links and files cannot contain the code, so
    /// reports have no link to a witness, and parsers reject the link, JSON and text of such a run.
    ///
    /// [`Draft::build`](crate::scenario::Draft::build) validates the processes. An invalid effect,
    /// such as a message to a process that does not exist, stops its process and violates the
    /// property `RUNS`. The methods of `P` must be deterministic, and their panics are not caught.
    ///
    /// # Errors
    /// If [`Protocol::INFO`] is inconsistent, or is not that of an atomic commit protocol.
    pub fn custom<P: Protocol>() -> Result<Self, InvalidProtocol> {
        Custom::<P>::check_info()?;
        Ok(Self(Custom::<P>::HANDLE))
    }

    /// Returns whether the handle comes from [`Self::custom`].
    pub fn is_custom(self) -> bool {
        self.info().id == CUSTOM
    }

    /// Returns a value that tells apart handles with the same id.
    pub(crate) fn code_id(self) -> TypeId {
        self.0.code_id()
    }

    /// Validates the processes of a setup of this protocol.
    pub(crate) fn check(self, setup: &Setup) -> Result<(), String> {
        self.0.check(setup)
    }

    /// Returns whether the protocol's timer lengths let a leader time out before its followers. A
    /// restarted process that takes part in elections breaks that order, because it arms its timer
    /// at an arbitrary time.
    pub fn orders_timeouts(self, setup: &Setup, after_restart: bool) -> bool {
        if self == Self::of::<three_phase::ThreePhase>() {
            !after_restart || three_phase::recovers_passively(setup)
        } else {
            !after_restart && self == Self::of::<quorum_commit::QuorumCommit>()
        }
    }

    /// Returns whether the protocol needs a [program](crate::program::Program).
    pub fn takes_program(self) -> bool {
        [BY_PROGRAM, EXTERNAL, WORKFLOW, DESIGN].contains(&self.info().id)
    }

    /// Returns every protocol, in the order of the menu.
    pub fn all() -> impl Iterator<Item = Self> {
        ALL.iter().copied()
    }

    /// Returns the protocol whose [`ProtocolInfo`] has this id, ignoring case.
    pub fn named(id: &str) -> Option<Self> {
        Self::all().find(|protocol| protocol.info().id.eq_ignore_ascii_case(id))
    }

    /// Returns the variant with this id and its protocol, ignoring case.
    pub fn variant(id: &str) -> Option<(Self, &'static Variant)> {
        Self::all().find_map(|protocol| {
            let variant =
                protocol.info().variants.iter().find(|it| it.id.eq_ignore_ascii_case(id))?;
            Some((protocol, variant))
        })
    }

    /// Returns the protocol's metadata.
    pub fn info(self) -> &'static ProtocolInfo {
        self.0.info()
    }

    /// Returns the names of a saga step, counted from 0, and of its compensation.
    pub fn step_names(self, options: &Options, step: u8) -> (Cow<'static, str>, Cow<'static, str>) {
        self.0.step_names(options, step)
    }

    /// Returns the states that a role can have under any options, if the protocol is built in. They
    /// exclude IDLE and RECOVERING, which every process has.
    pub fn role_states(self, role: Role) -> Option<&'static [&'static str]> {
        if self.is::<two_phase::TwoPhase>() {
            two_phase::role_states(role)
        } else if self.is::<replicated::Replicated>() {
            replicated::role_states(role)
        } else if self.is::<three_phase::ThreePhase>() {
            three_phase::role_states(role)
        } else if self.is::<quorum_commit::QuorumCommit>() {
            quorum_commit::role_states(role)
        } else if self.is::<paxos_commit::PaxosCommit>() {
            paxos_commit::role_states(role)
        } else if self.is::<saga_orchestrated::SagaOrchestrated>() {
            saga_orchestrated::role_states(role)
        } else if self.is::<saga_choreographed::SagaChoreographed>() {
            saga_choreographed::role_states(role)
        } else if self.is::<kv::KeyValue>() || self.is::<kv::Multiversion>() {
            kv::role_states(role)
        } else {
            None
        }
    }

    /// Returns the settings that make a mistake without naming it in the option `mistake`.
    fn unnamed_mistakes(self) -> impl Iterator<Item = MistakeSetting> {
        let settings = self.is::<three_phase::ThreePhase>().then(three_phase::unnamed_mistakes);
        settings.into_iter().flatten()
    }

    /// Returns whether this is the registered protocol `P`, without linking that protocol's code.
    fn is<P: Protocol>(self) -> bool {
        self.0.code_id() == TypeId::of::<Of<P>>()
    }

    /// Returns the cost formulas for reaching the outcome of a failure-free run in which every
    /// participant votes YES. They leave out the final acknowledgements, their hop, and the
    /// participants' forced records of the outcome. A custom protocol's formulas are returned whole.
    ///
    /// # Panics
    /// If an option value is out of range.
    pub fn leading_costs(
        self,
        options: Options,
        participants: u8,
        convention: Convention,
    ) -> Costs {
        let case = Case {
            options,
            participants: participants.into(),
            no_votes: 0,
            read_only: 0,
            refused_at: None,
            convention,
        };

        if self.is::<two_phase::TwoPhase>() {
            two_phase::leading_costs(&case)
        } else if self.is::<replicated::Replicated>() {
            replicated::leading_costs(&case)
        } else if self.is::<three_phase::ThreePhase>() {
            three_phase::leading_costs(&case)
        } else if self.is::<quorum_commit::QuorumCommit>() {
            quorum_commit::leading_costs(&case)
        } else {
            (self.info().costs)(&case)
        }
    }

    /// Creates the setup of a run, with one client per scripted transaction followed by the
    /// protocol's processes.
    ///
    /// # Panics
    /// If an option value is out of range.
    pub fn setup(self, options: &Options, participants: u8, script: &Script) -> Setup {
        let (code, config, own) = self.0.processes(options, participants);
        let hosts = own.iter().map(|process| process.host + 1).max().unwrap_or(0);
        let client = |(number, host)| Process {
            name: format!("T{number}").into(),
            role: Role::Client,
            host,
        };
        let clients = (1..=script.transactions.len()).zip(hosts..).map(client);
        let processes: Vec<Process> = clients.chain(own).collect();
        debug_assert!(processes.len() <= ProcessSet::CAPACITY, "a set holds every process");
        let script = script.clone();
        Setup {
            code,
            options: *options,
            config,
            participants,
            script,
            program: None,
            values: None,
            processes,
        }
    }
}

/// The mistakes that a protocol's options make.
impl ProtocolId {
    /// Returns the mistakes that options make. A mistake that the option `mistake` names comes
    /// first, followed by those of other options, such as three-phase commit's `rule: naive`. Ask here
    /// which mistakes a run has, because reading the option `mistake` would miss the others.
    pub fn mistakes(self, options: Options) -> impl Iterator<Item = &'static MistakeInfo> {
        self.mistaken_settings(options).map(|setting| setting.info)
    }

    /// Returns the names of the [mistakes](Self::mistakes) that options make, such as `Abort alone`.
    pub fn mistake_names(self, options: Options) -> impl Iterator<Item = &'static str> {
        self.mistaken_settings(options).map(|setting| setting.name)
    }

    /// Returns the name of the variant that options make, followed by each mistake that is not part
    /// of that variant, as in `2PC, vote YES, then log (a mistake)`.
    pub fn title(self, options: Options) -> String {
        let variant = self.info().variant_of(&options);
        let usual = self.info().options_of(variant);
        let mut title = String::from(variant.name);
        for setting in self.mistaken_settings(options) {
            if usual.get(setting.option) != setting.wrong {
                let (first, rest) = setting.name.split_at_checked(1).unwrap_or(("", setting.name));
                title = format!("{title}, {}{rest} (a mistake)", first.to_ascii_lowercase());
            }
        }
        title
    }

    /// Returns whether options make any [mistake](Self::mistakes).
    pub fn makes_mistake(self, options: Options) -> bool {
        self.mistakes(options).next().is_some()
    }

    /// Returns the options with every mistake corrected.
    pub fn without_mistakes(self, mut options: Options) -> Options {
        for setting in self.mistaken_settings(options) {
            options.set(setting.option, setting.right);
        }
        options
    }

    /// Returns the settings among these options that make a mistake.
    pub fn mistaken_settings(self, options: Options) -> impl Iterator<Item = MistakeSetting> {
        self.named_mistakes()
            .chain(self.unnamed_mistakes())
            .filter(move |setting| options.get(setting.option) == setting.wrong)
    }

    /// Returns the values of the option `mistake`, other than `none`.
    pub fn named_mistakes(self) -> impl Iterator<Item = MistakeSetting> {
        let option = self.info().option("mistake");
        // The option's first choice is `none`, and the others follow the catalogue.
        self.info().mistakes.iter().zip(1..=u8::MAX).filter_map(move |(info, wrong)| {
            let option = option?;
            let name = self.info().options[option].choice_name(wrong).unwrap_or(info.id);
            Some(MistakeSetting { info, name, option, wrong, right: 0 })
        })
    }
}
