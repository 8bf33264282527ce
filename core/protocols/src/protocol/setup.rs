//! What every process knows about its run.

use alloc::{string::String, sync::Arc, vec::Vec};
use core::{any::Any, fmt, hash};

use super::{
    Code, Configuration, Group, Level, Options, Process, ProcessId, ProcessSet, ProgramKind,
    Protocol, ProtocolInfo, Role, Script, ScriptValues, StoryRole, UserProgram,
};
use crate::{num::bounded, words};

/// The static configuration of a run, known to every process.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Setup {
    /// The state machine that the processes execute.
    pub code: Code,
    /// The options of the protocol.
    pub options: Options,
    /// The typed form of `options`.
    pub config: Configured,
    /// The number of participants.
    pub participants: u8,
    /// The transactions. The nth process runs the nth transaction.
    pub script: Script,
    /// The user's code that the processes run, if any.
    pub program: Option<Arc<dyn UserProgram>>,
    /// The values and the order of a built-in store's script, if the scenario has them.
    pub values: Option<Arc<dyn ScriptValues>>,
    /// All processes, indexed by [`ProcessId`].
    pub processes: Vec<Process>,
}

impl Setup {
    /// Returns every process with this role.
    pub fn with_role(&self, role: Role) -> ProcessSet {
        self.ids().filter(|id| self.processes[id.index()].role == role).collect()
    }

    /// Returns the processes that perform local work. The scenario's nth work outcome belongs to
    /// the nth of them.
    pub fn workers(&self) -> ProcessSet {
        self.ids().filter(|id| self.processes[id.index()].role.works()).collect()
    }

    /// Returns every process that leads others.
    pub fn leaders(&self) -> ProcessSet {
        self.ids().filter(|id| self.processes[id.index()].role.leads()).collect()
    }

    /// Returns the acceptors of a consensus protocol.
    pub fn acceptors(&self) -> ProcessSet {
        self.with_role(Role::Acceptor)
    }

    /// Returns the process that issues timestamps, if the run has one.
    pub fn timestamp_service(&self) -> Option<ProcessId> {
        self.with_role(Role::TimestampService).into_iter().next()
    }

    /// Returns the process with this name.
    pub fn named(&self, name: &str) -> Option<ProcessId> {
        self.ids().find(|id| self.processes[id.index()].name == name)
    }

    /// Returns the process in `other` with the same name, or else with the same role and position
    /// within that role.
    pub fn counterpart(&self, id: ProcessId, other: &Self) -> Option<ProcessId> {
        other.named(self.name(id)).or_else(|| {
            let role = self.processes[id.index()].role;
            let place = self.with_role(role).into_iter().position(|it| it == id)?;
            other.with_role(role).into_iter().nth(place)
        })
    }

    /// Returns the name of a process.
    pub fn name(&self, id: ProcessId) -> &str {
        self.processes.get(id.index()).map_or("?", |process| process.name.as_ref())
    }

    /// Formats the names of a set as a list: `p1`, `p1 and p2`, `p1, p2 and p3`.
    pub fn names(&self, set: ProcessSet) -> String {
        join_names(set, &|id| self.name(id))
    }

    /// Returns every process, in order.
    #[inline]
    pub fn ids(&self) -> impl Iterator<Item = ProcessId> + use<> {
        (0..bounded(self.processes.len())).map(ProcessId)
    }

    /// Returns all processes on the same machine as `id`, including `id`.
    pub fn on_host_of(&self, id: ProcessId) -> ProcessSet {
        self.ids().filter(|other| self.share_host(id, *other)).collect()
    }

    /// Returns the processes of each machine.
    pub fn machines(&self) -> Vec<ProcessSet> {
        let machines = self.ids().map(|id| (id, self.on_host_of(id)));
        machines
            .filter(|(id, all)| all.into_iter().next() == Some(*id))
            .map(|(_, all)| all)
            .collect()
    }

    /// Returns whether two processes run on one machine.
    pub fn share_host(&self, a: ProcessId, b: ProcessId) -> bool {
        self.processes[a.index()].host == self.processes[b.index()].host
    }

    /// Returns whether the protocol is one of the registry. Searches trust only those to declare
    /// their timers and states truthfully, and to keep their logs and retries bounded.
    pub const fn is_built_in(&self) -> bool {
        self.program.is_none() && !self.is_custom()
    }

    /// Returns whether the protocol is implemented in another crate.
    pub const fn is_custom(&self) -> bool {
        self.config.custom.is_some()
    }

    /// Returns the metadata of a program or a custom protocol.
    pub fn user_info(&self) -> Option<&ProtocolInfo> {
        self.program.as_deref().map(UserProgram::info).or(self.config.custom)
    }

    /// Returns the form of the user's program, if the processes run one.
    pub fn program_kind(&self) -> Option<ProgramKind> {
        self.program.as_deref().map(UserProgram::program_kind)
    }
}

/// Joins the names of a set with commas and a final "and".
pub(crate) fn join_names<'a>(set: ProcessSet, name: &dyn Fn(ProcessId) -> &'a str) -> String {
    let names: Vec<&str> = set.into_iter().map(name).collect();
    if names.is_empty() { "nobody".into() } else { words::list(&names) }
}

/// The type-erased options of a run. Comparisons ignore them, because the setup's protocol and
/// [`Options`] already determine them.
#[derive(Clone)]
pub struct Configured {
    config: Arc<dyn Any + Send + Sync>,
    pub(crate) story: &'static [StoryRole],
    pub(crate) is_shop: bool,
    pub(super) groups: Vec<Group>,
    level: Option<Level>,
    /// The metadata of the protocol, if it is a custom one.
    custom: Option<&'static ProtocolInfo>,
    pub(crate) record_label: fn(&Self, &str) -> Option<String>,
}

impl Configured {
    /// Wraps the typed options of a run.
    pub fn new<C: Configuration>(config: C) -> Self {
        Self {
            config: Arc::new(config),
            story: &[],
            is_shop: false,
            groups: Vec::new(),
            level: None,
            custom: None,
            record_label: |_, _| None,
        }
    }

    /// Stores the options together with the protocol's display names and labels.
    pub fn of<P: Protocol>(config: P::Config) -> Self {
        Self {
            story: P::story(&config),
            level: P::level(&config),
            record_label: |this, name| P::record_label(this.get(), name),
            ..Self::new(config)
        }
    }

    /// Adds the groups that the processes form.
    #[must_use]
    pub fn with_groups(self, groups: Vec<Group>) -> Self {
        Self { groups, ..self }
    }

    /// Like [`Self::of`], and marks the run as one of a custom protocol.
    pub fn of_custom<P: Protocol>(config: P::Config, info: &'static ProtocolInfo) -> Self {
        Self { custom: Some(info), level: None, ..Self::of::<P>(config) }
    }

    /// Returns the options of a run. A machine without options, such as [`Erased`](super::Erased),
    /// can run in any setup.
    pub(crate) fn get<C: 'static>(&self) -> &C {
        let none: &dyn Any = &();
        let options = none.downcast_ref().or_else(|| self.config.downcast_ref());
        options.expect("a setup holds the options of the machine that it names")
    }
}

/// Omits the values, which the setup's [`Options`] already show.
impl fmt::Debug for Configured {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Configured")
    }
}

impl PartialEq for Configured {
    fn eq(&self, _: &Self) -> bool {
        true
    }
}

impl Eq for Configured {}

impl hash::Hash for Configured {
    fn hash<H: hash::Hasher>(&self, _: &mut H) {}
}

impl Level {
    /// Returns the level that a run's store promises, or `None` if the run is not one of a built-in
    /// store.
    ///
    /// A locking store with a mistake is [`Self::Serialisable`], unless the mistake is to take no
    /// locks at all.
    pub const fn of(setup: &Setup) -> Option<Self> {
        setup.config.level
    }
}

/// A permutation of the processes of a run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Names(Vec<ProcessId>);

impl Names {
    /// Returns the identity permutation.
    pub fn same(setup: &Setup) -> Self {
        Self(setup.ids().collect())
    }

    /// Swaps the new names of two processes.
    #[must_use]
    pub fn swapped(mut self, one: ProcessId, other: ProcessId) -> Self {
        self.0.swap(one.index(), other.index());
        self
    }

    /// Returns the new name of a process.
    pub fn of(&self, id: ProcessId) -> ProcessId {
        self.0.get(id.index()).copied().unwrap_or(id)
    }

    /// Returns the new names of a set.
    pub fn of_all(&self, set: ProcessSet) -> ProcessSet {
        set.into_iter().map(|id| self.of(id)).collect()
    }

    /// Reorders a per-process list by the new names.
    pub fn reordered<T: Clone>(&self, list: &[T]) -> Vec<T> {
        let mut reordered = list.to_vec();
        for (entry, name) in list.iter().zip(&self.0) {
            reordered[name.index()] = entry.clone();
        }
        reordered
    }
}
