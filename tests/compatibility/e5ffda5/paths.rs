//! Imports every public item of `e5ffda5`, as listed by rustdoc. Frozen: do not edit.

use coordinator_checker::{DescribedPath as _, DynSearch as _, Invariant as _, Limit as _, Limits as _, Model as _, Path as _,
    Progress as _, Search as _, SearchOutcome as _, State as _};
use coordinator_core::analysis::causal_past::{CausalPast as _};
use coordinator_core::analysis::costs::{Counts as _, MeasuredCosts as _};
use coordinator_core::analysis::doubt::{details as _};
use coordinator_core::analysis::formulas::{expected as _};
use coordinator_core::analysis::narrate::{Counted as _, cut as _, end as _, fault as _, faults as _, intervention as _,
    left_out as _, no_place as _, refused as _, sentence as _, sentences as _, step as _, without_effect as _};
use coordinator_core::analysis::saga_progress::{Backward as _, Forward as _, Kind as _, Row as _, SagaProgress as _,
    SagaState as _, at as _};
use coordinator_core::analysis::verdict::{AtomicCommitReason as _, Blocking as _, Bound as _, Conflict as _, HalfDone as _,
    Monitor as _, NonTriviality as _, Place as _, ProgramReason as _, Property as _, Reason as _, Ruling as _, SagaReason as _,
    StepCounts as _, Termination as _, TransactionReason as _, Unfinished as _, Unrepaired as _, Verdict as _, has_part as _};
use coordinator_core::batch::{BadRates as _, Batch as _, Distribution as _, Ending as _, FaultRates as _, Group as _,
    Quantity as _, Tally as _, precision as _};
use coordinator_core::checker::{DescribedPath as _, DynSearch as _, Invariant as _, Limit as _, Limits as _, Model as _,
    Path as _, Progress as _, Search as _, SearchOutcome as _, State as _};
use coordinator_core::compare::{Cursors as _, FaultFate as _, ListedFault as _, Lock as _, MOST_RUNS as _, Measure as _,
    Parting as _, Side as _, Under as _, Value as _, aligned as _, as_variant as _, divergence as _, first_other_effect as _,
    measures as _};
use coordinator_core::event::{Event as _, Loss as _, MessageId as _, Planned as _, WorldFault as _};
use coordinator_core::explore::{Budget as _, Change as _, Condition as _, Envelope as _, Exploration as _, Goal as _, Grain as _,
    Queries as _, Query as _, QueryError as _, QueryLimit as _, QueryResult as _, ScheduleStep as _, SearchSettings as _,
    SettingsError as _, SmallerCase as _, Symptom as _, Target as _, Timing as _, Witness as _, WrongSetting as _,
    every_vote as _, explore as _, shrink as _};
use coordinator_core::explore::fault_matrix::{Cell as _, CellSearch as _, FaultClass as _, Published as _, ROWS as _, Row as _,
    SearchBounds as _};
use coordinator_core::explore::writes::{Need as _, Unjudged as _, WriteSearch as _};
use coordinator_core::export::{Format as _, FormatInfo as _, NoModule as _, Tla as _, svg as _, svg_at as _, svg_narrow as _,
    tla as _};
use coordinator_core::fault::{ActionError as _, BUDGETED as _, Budget as _, BudgetInfo as _, DiskFault as _, FAULTS as _,
    Fault as _, FaultInfo as _, FaultKind as _, Label as _, MAX_TICK as _, MessageRef as _, Nature as _, Target as _};
use coordinator_core::goal::{Atom as _, Comparison as _, Counter as _, Expression as _, MAX_ATOMS as _, MAX_DEPTH as _,
    MAX_LENGTH as _, NotSearchable as _, Number as _, ParseError as _, Predicate as _, TraceCursor as _};
use coordinator_core::num::{bounded as _, low_half as _};
use coordinator_core::protocol::{AnyMessage as _, AnyNode as _, AnyRecord as _, Case as _, Choice as _, Code as _,
    Configuration as _, Configured as _, Context as _, Convention as _, Costs as _, Decision as _, Described as _, Effect as _,
    Ended as _, Erased as _, Fact as _, FactValue as _, FamilyInfo as _, Formula as _, Initiator as _, Input as _,
    MAX_OPTIONS as _, Machine as _, MessageInfo as _, MistakeInfo as _, Names as _, Note as _, Operation as _, OptionInfo as _,
    OptionKind as _, OptionValue as _, Options as _, Outbox as _, OutcomeStatus as _, Phase as _, Process as _, ProcessId as _,
    ProcessSet as _, Program as _, PropertyInfo as _, Protocol as _, ProtocolFamily as _, ProtocolInfo as _, Purpose as _,
    Reached as _, RecordInfo as _, Role as _, RoleMachine as _, Script as _, ScriptError as _, ScriptInfo as _, Setup as _,
    Status as _, Timer as _, TimerInfo as _, TimerKind as _, Variant as _, Work as _, WorkOutcome as _, WorkOutcomeInfo as _};
use coordinator_core::protocols::{ProtocolId as _, Visit as _};
use coordinator_core::protocols::kv::{Config as _, KeyValue as _, Message as _, Node as _, Record as _, Request as _, Wait as _};
use coordinator_core::protocols::paxos_commit::{Accepted as _, Acceptor as _, Answers as _, Config as _, Leader as _,
    Leading as _, Message as _, Node as _, Participant as _, PaxosCommit as _, Record as _, RmState as _, Values as _, Wait as _};
use coordinator_core::protocols::quorum_commit::{Config as _, Election as _, Lean as _, Message as _, Node as _,
    QuorumCommit as _, Record as _, Site as _, Stand as _, Wait as _};
use coordinator_core::protocols::saga_choreographed::{Config as _, Event as _, Message as _, Node as _, Record as _,
    SagaChoreographed as _, Wait as _, What as _};
use coordinator_core::protocols::saga_orchestrated::{Body as _, Call as _, Config as _, Direction as _, Message as _, Node as _,
    Record as _, SagaOrchestrated as _, Wait as _};
use coordinator_core::protocols::scripted::{Described as _, Message as _, NoOptions as _, Record as _, Scripted as _};
use coordinator_core::protocols::three_phase::{Config as _, Message as _, Node as _, Record as _, ThreePhase as _, Wait as _};
use coordinator_core::protocols::two_phase::{Config as _, Message as _, Node as _, Record as _, TwoPhase as _, Wait as _};
use coordinator_core::report::{CellReport as _, Comparison as _, Decisions as _, EVERY_VOTE as _, Measured as _, Played as _,
    Property as _, Run as _, SearchReport as _, SearchResult as _, ShrinkReport as _, Step as _, Unplayable as _,
    WriteReport as _, WritesReport as _, goal_in_words as _, grouped as _, interventions as _, legible as _, ordering as _};
use coordinator_core::scenario::{Draft as _, Entry as _, Environment as _, FIRST as _, Fault as _, FileError as _,
    Intervention as _, Invalid as _, InvalidNotes as _, LIBRARY as _, Label as _, Latency as _, LeftOut as _, Link as _,
    LinkError as _, MAX_INTERVENTIONS as _, MAX_NOTE as _, MAX_NOTES as _, MAX_NOTES_BYTES as _, MAX_STEPS as _, MAX_TICK as _,
    MAX_TITLE as _, MOST_TIMES_SLOWER as _, MessageRef as _, NoPlace as _, Note as _, Notes as _, Scenario as _, Slow as _,
    TextError as _, Trigger as _, View as _, WorkOutcomes as _, entry as _, entry_of as _, find as _, first_run as _, title as _};
use coordinator_core::scenario::query::{decoded as _, escaped as _, unescaped as _};
use coordinator_core::simulate::{Edited as _, Repair as _, anchored as _, anchored_at as _, edited as _, repairs as _,
    simulate as _, steer as _};
use coordinator_core::snapshot::{CutView as _, FlightView as _, ProcessView as _, RecordView as _, Rival as _, Snapshot as _};
use coordinator_core::text_index::{Found as _, Part as _, TextIndex as _};
use coordinator_core::tla_models::{Instance as _, Invalid as _, OfInstance as _, PaxosCommit as _, RmState as _, Seen as _,
    Sent as _, Specification as _, TCommit as _, TmState as _, TwoPhase as _, Value as _, check as _};
use coordinator_core::trace::{Cut as _, End as _, Fate as _, MessageView as _, Refused as _, Step as _, Tick as _, Trace as _};
use coordinator_core::world::{Action as _, Flight as _, Network as _, Node as _, Observer as _, Running as _, StableLog as _,
    World as _};
use coordinator_lab::{Class as _, Context as _, Decision as _, Diagnostic as _, Effect as _, Emitted as _, Failure as _, Fix as _,
    Input as _, Judge as _, Kind as _, Message as _, MessageInfo as _, Node as _, Note as _, Outbox as _, Outcome as _,
    Parameter as _, Phase as _, Position as _, Processes as _, ProcessesIter as _, Program as _, Purpose as _, Reached as _,
    Reason as _, Record as _, RecordInfo as _, Role as _, RoleInfo as _, Saving as _, Severity as _, Span as _, Standing as _,
    StateInfo as _, TEMPLATES as _, Template as _, TimerInfo as _, Transition as _, Value as _, VariableInfo as _, Vote as _,
    Work as _, Write as _, classes as _, completions as _, format as _};
use coordinator_learn::blocks::{Block as _, Break as _, Check as _, Choice as _, Compare as _, Figure as _, Fix as _, Hint as _,
    Hunt as _, Predict as _, Prove as _, Repair as _, Suspect as _, Write as _, Wrong as _, WrongAnswer as _};
use coordinator_learn::compare::{Aspect as _, CHOICES as _, DITTO as _, Row as _, Table as _};
use coordinator_learn::directory::{Answer as _, Directory as _, Entry as _, OtherVersion as _};
use coordinator_learn::drill::{Card as _, DAYS as _, Deck as _};
use coordinator_learn::edit::{Edited as _, with_lines as _};
use coordinator_learn::judge::{JudgeError as _, Judged as _, Part as _, Score as _, VOTE as _, expression as _, goal as _,
    number as _, offer as _};
use coordinator_learn::progress::{Change as _, Record as _, RecordError as _};
use coordinator_learn::run::{RunError as _, address as _, read as _};
use coordinator_learn::stage::{Failure as _, KnownMistake as _, NextStage as _, PARTICIPANTS as _, Stage as _, StageSearch as _};
use coordinator_learn::task_link::{MAX_LENGTH as _, MAX_TEXT as _, TaskLink as _, TaskLinkError as _};
