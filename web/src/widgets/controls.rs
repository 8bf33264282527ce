//! Buttons, fields and toolbars shared by the screens.

pub(crate) mod branch_list;
pub(crate) mod branches;
pub(crate) mod brand;
pub(crate) mod choices;
pub(crate) mod export_formats;
pub(crate) mod exports;
pub(crate) mod field;
pub(crate) mod file_button;
pub(crate) mod files_menu;
pub(crate) mod footer;
pub(crate) mod header;
pub(crate) mod help;
pub(crate) mod icon;
pub(crate) mod import;
pub(crate) mod latency;
pub(crate) mod levels;
pub(crate) mod library;
pub(crate) mod live_line;
pub(crate) mod notices;
pub(crate) mod ordering;
pub(crate) mod picker;
pub(crate) mod run_next;
pub(crate) mod saving;
pub(crate) mod screens;
pub(crate) mod scrubber;
pub(crate) mod share;
pub(crate) mod step_links;
pub(crate) mod tab_keys;
pub(crate) mod term;
pub(crate) mod text_field;
pub(crate) mod top_bar;
pub(crate) mod transport;

pub use share::tour;
