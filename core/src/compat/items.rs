//! Old items of modules that still exist, grouped by the module that re-exports them.

pub(crate) mod export {
    use alloc::string::String;

    use crate::{export::Format, trace::Trace};

    #[deprecated(note = "use `Format::Mermaid.write`")]
    pub fn mermaid(trace: &Trace) -> String {
        Format::Mermaid.write(trace)
    }
}

pub(crate) mod fault {
    use crate::fault::{BUDGET_KINDS, BudgetInfo};

    #[deprecated(note = "use `BUDGET_KINDS`, which includes the newer kinds of fault")]
    pub const BUDGETED: [BudgetInfo; 11] =
        *BUDGET_KINDS.first_chunk().expect("kinds are only appended");
}

pub(crate) mod protocol {
    pub use crate::protocol::{
        MessageInfo as Wire, OutcomeStatus as Standing, ProtocolFamily as Judged,
        RecordInfo as Logged, WorkOutcome as Outcome,
    };

    #[deprecated(note = "use `protocol::MistakeInfo`")]
    pub type MistakeSpec = crate::protocol::MistakeInfo;
    #[deprecated(note = "use `protocol::OptionInfo`")]
    pub type OptionSpec = crate::protocol::OptionInfo;
    #[deprecated(note = "use `protocol::WorkOutcomeInfo`")]
    pub type OutcomeSpec = crate::protocol::WorkOutcomeInfo;
    #[deprecated(note = "use `protocol::ScriptInfo`")]
    pub type ScriptSpec = crate::protocol::ScriptInfo;
    #[deprecated(note = "use `protocol::ProtocolInfo`")]
    pub type Spec = crate::protocol::ProtocolInfo;
    #[deprecated(note = "use `protocol::TimerInfo`")]
    pub type TimerSpec = crate::protocol::TimerInfo;
}

pub(crate) mod saga_orchestrated {
    pub use crate::protocols::saga_orchestrated::Business as Script;
}

pub(crate) mod scenario {
    pub use crate::scenario::{Fault as What, Trigger as When};
}

pub(crate) mod world {
    #[deprecated(note = "use `fault::ActionError`")]
    pub type Refusal = crate::fault::ActionError;
    #[deprecated(note = "use `ActionError::NotInFlight`")]
    pub const NOT_IN_FLIGHT: Refusal = Refusal::NotInFlight;
}
