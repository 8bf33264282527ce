//! Top-level modules of `88da739` that have moved.

#[deprecated(note = "use `explore` and `checker`")]
pub mod check {
    pub use crate::checker::{DynSearch as Explore, Limit, SearchOutcome as Outcome};
    pub use crate::explore::{
        Condition, Exploration as Inquiry, Goal, Grain, QueryError as Unanswerable,
        QueryResult as Answer, ScheduleStep as Move, Symptom, Timing, explore as ask, shrink,
    };

    #[deprecated(note = "use `explore::Budget`")]
    pub type Budget = crate::explore::Budget;
    #[deprecated(note = "use `explore::Witness`")]
    pub type Finding = crate::explore::Witness;
    #[deprecated(note = "use `explore::Query`")]
    pub type Question = crate::explore::Query;
    #[deprecated(note = "use `explore::Envelope`")]
    pub type Letter<M> = crate::explore::Envelope<M>;
    #[deprecated(note = "use `checker::Limits`")]
    pub type Limits = crate::checker::Limits;
    #[deprecated(note = "use `checker::Progress`")]
    pub type Progress = crate::checker::Progress;
    #[deprecated(note = "use `checker::DescribedPath`")]
    pub type Told = crate::checker::DescribedPath;
    #[deprecated(note = "use `checker::Path`")]
    pub type Path<S, A> = crate::checker::Path<S, A>;
    #[deprecated(note = "use `checker::Search`")]
    pub type Search<M> = crate::checker::Search<M>;

    #[cfg(feature = "reference-model")]
    #[deprecated(note = "use `explore::reference_model`")]
    pub mod plain {
        #[deprecated(note = "use `explore::reference_model::ReferenceModel`")]
        pub type Plain<P> = crate::explore::reference_model::ReferenceModel<P>;
        #[deprecated(note = "use `explore::reference_model::State`")]
        pub type State<P> = crate::explore::reference_model::State<P>;
        #[deprecated(note = "use `explore::reference_model::Step`")]
        pub type Step<P> = crate::explore::reference_model::Step<P>;
    }

    #[deprecated(note = "use `explore::fault_matrix`")]
    pub mod table {
        pub use crate::explore::fault_matrix::{FaultClass as Class, Published, ROWS};

        #[deprecated(note = "use `explore::fault_matrix::Cell`")]
        pub type Cell = crate::explore::fault_matrix::Cell;
        #[deprecated(note = "use `explore::fault_matrix::CellSearch`")]
        pub type CellSearch = crate::explore::fault_matrix::CellSearch;
        #[deprecated(note = "use `explore::fault_matrix::SearchBounds`")]
        pub type Extent = crate::explore::fault_matrix::SearchBounds;
        #[deprecated(note = "use `explore::fault_matrix::Row`")]
        pub type Row = crate::explore::fault_matrix::Row;
    }
}

#[deprecated(note = "use `analysis::verdict`")]
pub mod judge {
    pub use crate::analysis::verdict::{Ruling, has_part};

    #[deprecated(note = "use `analysis::verdict::Property`")]
    pub type Property = crate::analysis::verdict::Property;
    #[deprecated(note = "use `analysis::verdict::Verdict`")]
    pub type Verdict = crate::analysis::verdict::Verdict;
    #[deprecated(note = "use `analysis::verdict::Monitor`")]
    pub type Watch = crate::analysis::verdict::Monitor;
}

#[deprecated(note = "use `analysis::costs`")]
pub mod measures {
    #[deprecated(note = "use `analysis::costs::Counts`")]
    pub type Counts = crate::analysis::costs::Counts;
    #[deprecated(note = "use `analysis::costs::MeasuredCosts`")]
    pub type Measures = crate::analysis::costs::MeasuredCosts;
}

#[deprecated(note = "use `checker`")]
pub mod model {
    pub use crate::checker::{Model, State};

    #[deprecated(note = "use `checker::Invariant`")]
    pub type Invariant<M> = crate::checker::Invariant<M>;
}

#[deprecated(note = "use `analysis::narrate`")]
pub mod narrate {
    pub use crate::analysis::narrate::{end, intervention, refused, sentences, step};
}

#[deprecated(note = "use `analysis::saga_progress`")]
pub mod saga {
    pub use crate::analysis::saga_progress::{Backward, Forward, Kind, SagaState, at};

    #[deprecated(note = "use `analysis::saga_progress::Row`")]
    pub type Row = crate::analysis::saga_progress::Row;
    #[deprecated(note = "use `analysis::saga_progress::SagaProgress`")]
    pub type SagaView = crate::analysis::saga_progress::SagaProgress;
}

#[deprecated(note = "use `tla_models`")]
pub mod spec {
    pub use crate::tla_models::{
        Invalid, OfInstance, RmState, Sent, Specification, TmState, Value, check,
    };

    #[deprecated(note = "use `tla_models::Instance`")]
    pub type Instance = crate::tla_models::Instance;
    #[deprecated(note = "use `tla_models::PaxosCommit`")]
    pub type PaxosCommit = crate::tla_models::PaxosCommit;
    #[deprecated(note = "use `tla_models::Seen`")]
    pub type Seen = crate::tla_models::Seen;
    #[deprecated(note = "use `tla_models::TCommit`")]
    pub type TCommit = crate::tla_models::TCommit;
    #[deprecated(note = "use `tla_models::TwoPhase`")]
    pub type TwoPhase = crate::tla_models::TwoPhase;
}

#[deprecated(note = "use `analysis::formulas`")]
pub mod theory {
    pub use crate::analysis::formulas::expected;
}
