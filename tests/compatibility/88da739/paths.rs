//! Imports every public item of `88da739`, as listed by rustdoc. Frozen: do not edit.

use coordinator_core::check::{Answer as _, Budget as _, Condition as _, Explore as _, Finding as _, Goal as _, Grain as _,
    Inquiry as _, Letter as _, Limit as _, Limits as _, Move as _, Outcome as _, Path as _, Progress as _, Question as _,
    Search as _, Symptom as _, Timing as _, Told as _, Unanswerable as _, ask as _, shrink as _};
#[cfg(feature = "stateright")]
use coordinator_core::check::plain::{Plain as _, State as _, Step as _};
use coordinator_core::check::table::{Cell as _, CellSearch as _, Class as _, Extent as _, Published as _, ROWS as _, Row as _};
use coordinator_core::event::{Event as _, Loss as _, MessageId as _, Planned as _};
use coordinator_core::export::{NoModule as _, Tla as _, mermaid as _, svg as _, tla as _};
use coordinator_core::judge::{Property as _, Ruling as _, Verdict as _, Watch as _, has_part as _};
use coordinator_core::measures::{Counts as _, Measures as _};
use coordinator_core::model::{Invariant as _, Model as _, State as _};
use coordinator_core::narrate::{end as _, intervention as _, refused as _, sentences as _, step as _};
use coordinator_core::protocol::{AnyMessage as _, AnyNode as _, AnyRecord as _, Case as _, Choice as _, Code as _, Context as _,
    Convention as _, Costs as _, Decision as _, Described as _, Effect as _, Erased as _, Fact as _, FactValue as _, Formula as _,
    Input as _, Judged as _, Logged as _, MAX_OPTIONS as _, Machine as _, MistakeSpec as _, Names as _, Note as _, Operation as _,
    OptionKind as _, OptionSpec as _, Options as _, Outbox as _, Outcome as _, OutcomeSpec as _, Phase as _, Process as _,
    ProcessId as _, ProcessSet as _, Protocol as _, Purpose as _, Role as _, Script as _, ScriptError as _, ScriptSpec as _,
    Setup as _, Spec as _, Standing as _, Status as _, Timer as _, TimerSpec as _, Variant as _, Wire as _, Work as _};
use coordinator_core::protocols::{ProtocolId as _, Visit as _};
use coordinator_core::protocols::kv::{KeyValue as _, Message as _, Node as _, Record as _, Request as _};
use coordinator_core::protocols::paxos_commit::{Accepted as _, Acceptor as _, Answers as _, Leader as _, Leading as _,
    Message as _, Node as _, Participant as _, PaxosCommit as _, Record as _, RmState as _, Values as _};
use coordinator_core::protocols::quorum_commit::{Election as _, Lean as _, Message as _, QuorumCommit as _, Record as _,
    Site as _, Stand as _};
use coordinator_core::protocols::saga_choreographed::{Event as _, Message as _, Node as _, Record as _, SagaChoreographed as _,
    What as _};
use coordinator_core::protocols::saga_orchestrated::{Body as _, Call as _, Direction as _, Message as _, Node as _, Record as _,
    SagaOrchestrated as _, Script as _};
use coordinator_core::protocols::three_phase::{Message as _, Node as _, Record as _, ThreePhase as _};
use coordinator_core::protocols::two_phase::{Message as _, Node as _, Record as _, TwoPhase as _};
use coordinator_core::report::{Decisions as _, Measured as _, Played as _, Property as _, Run as _, Search as _, Step as _,
    Unplayable as _, all_took_effect as _, has_step as _, interventions as _, legible as _, link as _, play as _};
use coordinator_core::saga::{Backward as _, Forward as _, Kind as _, Row as _, SagaState as _, SagaView as _, at as _};
use coordinator_core::scenario::{Draft as _, Entry as _, Environment as _, FileError as _, Intervention as _, Invalid as _,
    LIBRARY as _, Latency as _, Link as _, LinkError as _, MAX_INTERVENTIONS as _, MAX_STEPS as _, MAX_TICK as _, MessageRef as _,
    Scenario as _, View as _, What as _, When as _, entry as _, entry_of as _};
use coordinator_core::simulate::{simulate as _, steer as _};
use coordinator_core::snapshot::{CutView as _, FlightView as _, ProcessView as _, RecordView as _, Rival as _, Snapshot as _};
use coordinator_core::spec::{Instance as _, Invalid as _, OfInstance as _, PaxosCommit as _, RmState as _, Seen as _, Sent as _,
    Specification as _, TCommit as _, TmState as _, TwoPhase as _, Value as _, check as _};
use coordinator_core::theory::{expected as _};
use coordinator_core::trace::{End as _, Fate as _, MessageView as _, Refused as _, Step as _, Tick as _, Trace as _};
use coordinator_core::world::{Action as _, Flight as _, NOT_IN_FLIGHT as _, Network as _, Node as _, Observer as _, Refusal as _,
    Running as _, StableLog as _, World as _};
