//! Reads saga definitions, and reports each way in which they can end half done.
//!
//! [`review`] accepts a saga file, an AWS Step Functions definition or a Seata state machine,
//! searches the failures of each saga in it, and returns the findings and the open questions.
//! [`Checker::of_code`] checks the recordings of a saga that is written as code. The crate performs
//! no I/O.
//!
//! The supported API is [`review`], [`Review`], [`Assumptions`] and [`Settings`], with the types of
//! their fields and results. The other items serve the command line and the site, and may change.
//!
//! ```
//! use coordinator_saga::{Assumptions, CheckVerdict, Settings, review};
//!
//! let source = "
//! version: 1
//! defaults: { timeout: 30s }
//! steps:
//!   ChargeCard: {}
//!   ShipOrder: { compensation: RecallOrder }
//! ";
//! let settings = Settings::default();
//! let result = review(source, &Assumptions::default(), settings)?;
//! assert_eq!(result.check_verdict(settings.strict), CheckVerdict::Fail);
//! assert!(result.machines[0].defects[0].message.starts_with("ChargeCard stays applied"));
//! # Ok::<(), coordinator_saga::Error>(())
//! ```

mod arguments;
mod assumptions;
mod caution;
mod caveat;
mod caveat_kind;
mod code;
mod data_fact;
mod discovery;
mod edit;
mod encoding;
mod error;
mod fix;
mod flow;
mod formats;
mod import;
mod importer;
mod lasting;
mod markdown;
mod model;
mod names;
mod native;
mod premise;
mod privacy;
mod question;
mod readings;
mod report;
mod review;
mod sarif;
mod seata;
mod shared;
mod single_write;
mod skips;
mod step_functions;
pub mod table;
mod templates;
mod unsupported;
mod verdict;
mod words;
mod yaml;

pub use assumptions::{Acceptance, Assumption, AssumptionRow, Assumptions, TaskRole};
pub use caution::{Caution, CautionKind, Snippet};
pub use caveat::Caveat;
pub use caveat_kind::CaveatKind;
pub use code::{Code, CodeError, MAX_RECORDING};
pub use coordinator_checker::CheckVerdict;
pub use coordinator_workflow as workflow;
pub use discovery::{Contents, contents, resembles_definition, without_rollback};
pub use edit::Fix;
pub use error::Error;
pub use fix::{Fixed, fix_all, suggest_fixes, unified_diff};
pub use importer::describe_run;
pub use markdown::markdown;
pub use model::{Document, Format, Machine, Model};
pub use question::Question;
pub use readings::MAX_READINGS;
pub use report::{FindingReport, Verdict};
pub use review::{
    AcceptedFinding, Checker, MachineReview, Review, ServiceRequirements, Settings, read, review,
};
pub use sarif::SarifLog;
pub use shared::Attachment;
pub use templates::{TEMPLATES, Template};
pub use unsupported::{embedded_definition, is_unsupported_format};
pub use yaml::{MAX_BYTES, check_size};
