//! Buttons, fields and toolbars shared by the screens.

pub mod branch_list;
pub mod branches;
pub mod brand;
pub mod choices;
pub mod export_formats;
pub mod exports;
pub mod field;
pub mod files_menu;
pub(crate) mod footer;
pub mod header;
pub mod help;
pub mod icon;
pub mod import;
pub mod latency;
pub(crate) mod levels;
pub mod library;
pub mod live_line;
pub mod notices;
pub mod ordering;
pub mod picker;
pub(crate) mod run_next;
pub mod saving;
pub mod screens;
pub mod scrubber;
pub(crate) mod share;
pub mod step_links;
pub(crate) mod tab_keys;
pub mod term;
pub(crate) mod text_field;
pub mod top_bar;
pub mod transport;

pub use share::homework;
