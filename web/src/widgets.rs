//! Views that pages are built from. A typical widget takes an `Rc` of the run, a
//! cursor and a [`crate::run::store::Dispatch`], and renders again only when one of them changes.
//! Its style sheet lies beside it.

pub(crate) mod causal_past;
pub(crate) mod challenges;
pub(crate) mod check_notes;
pub(crate) mod conclusion;
pub mod controls;
pub(crate) mod copy_sql;
pub(crate) mod counters;
pub(crate) mod crash_map;
pub(crate) mod dashboard;
pub(crate) mod design_guide;
pub(crate) mod design_link;
pub(crate) mod elsewhere;
pub(crate) mod fault_chips;
pub(crate) mod lazy;
pub mod menu;
pub(crate) mod outcome_line;
pub(crate) mod panels;
pub(crate) mod parting;
pub(crate) mod picture;
pub(crate) mod presentation;
pub(crate) mod rich_text;
pub(crate) mod scene;
pub mod slide;
pub(crate) mod smaller_cases;
pub mod space_time;
pub mod stage;
pub(crate) mod system_row;
pub(crate) mod task_builder;
pub(crate) mod twins;
pub(crate) mod verdict_table;
pub(crate) mod window;
