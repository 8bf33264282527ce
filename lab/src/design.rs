//! Declarations that change how a protocol is judged, but not what it does: `assume`,
//! `steps { … }` and `last resource`.

use alloc::vec::Vec;

use crate::{
    Assumption, Context, Diagnostic, Node, Outbox, Processes, Program, Role, Span, code::Expression,
};

/// The maximum number of participants or services in a run. A saga has one step per service.
pub(crate) const MAX_STEPS: u8 = 64;

/// The checked declarations. In a set of steps, bit `n` stands for step `n`.
#[derive(Clone, Debug, Default)]
pub(crate) struct Design {
    pub(crate) assumptions: Vec<Assumption>,
    /// One set per `independent` line.
    pub(crate) independent: Vec<u64>,
    pub(crate) read_only: u64,
    pub(crate) retriable: u64,
    /// The steps that some line names by their numbers, rather than as `all`.
    pub(crate) numbered: u64,
    pub(crate) last_resource: Option<(Span, Expression)>,
}

const fn contains(steps: u64, step: u8) -> bool {
    step < MAX_STEPS && steps & (1 << step) != 0
}

impl Program {
    /// Returns whether the program declares an assumption.
    pub fn assumes(&self, assumption: Assumption) -> bool {
        self.design.assumptions.contains(&assumption)
    }

    /// Returns the steps that are declared `retriable`. Bit `n` stands for step `n`.
    pub const fn retriable_steps(&self) -> u64 {
        self.design.retriable
    }

    /// Returns the steps that `steps` names by their numbers. Bit `n` stands for step `n`.
    pub const fn numbered_steps(&self) -> u64 {
        self.design.numbered
    }

    /// Returns whether one `independent` line lists both steps, so that they may be compensated in
    /// either order.
    pub fn are_independent(&self, a: u8, b: u8) -> bool {
        self.design.independent.iter().any(|group| contains(*group, a) && contains(*group, b))
    }

    /// Returns whether a step is declared `read-only`: it has no effect to record or to compensate.
    pub const fn is_read_only(&self, step: u8) -> bool {
        contains(self.design.read_only, step)
    }

    /// Returns the participant that `last resource` names, or `None` if there is no such
    /// declaration or the run has no such participant. The result does not depend on
    /// [`Context::me`].
    pub fn last_resource(&self, context: &Context) -> Option<u8> {
        let (_, expression) = self.design.last_resource.as_ref()?;
        let mut node = Node::new(0);
        let mut out = Outbox::new();
        let named = self.run(context, &mut node, &[], &mut out)?.processes(expression).ok()?;
        named.into_iter().find(|process| context.with_role(Role::Participant).contains(*process))
    }

    /// Returns an error if the last resource is not a participant in a run of any size.
    pub(crate) fn last_resource_error(&self) -> Option<Diagnostic> {
        let (span, _) = self.design.last_resource.as_ref()?;
        let exists = (1..=MAX_STEPS).any(|size| self.last_resource(&self.context(size)).is_some());
        let message =
            "The last resource must be a participant, as in `last resource last(participants)`.";
        (!exists).then(|| Diagnostic::error(*span, message))
    }

    /// Returns the processes of a commit protocol, numbered in the order that runs use.
    fn context(&self, participants: u8) -> Context {
        self.roles().iter().fold(Context::new(0), |context, info| {
            let processes = match info.role {
                Role::Coordinator => Processes::one(0),
                Role::Participant => (1..=participants).collect(),
                Role::Acceptor => (participants + 1..=participants + 3).collect(),
                Role::Orchestrator | Role::Service => Processes::NONE,
            };
            context.play(info.role, processes)
        })
    }
}
