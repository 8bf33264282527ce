//! Buttons, fields and bars: what the screens share.

pub mod branch_list;
pub mod branches;
pub mod brand;
pub mod choices;
pub mod embed_dialog;
pub mod exports;
pub mod field;
pub mod files_menu;
pub mod help;
pub mod icon;
pub mod import;
pub mod latency;
pub mod library;
pub mod live_line;
pub mod notices;
pub mod ordering;
pub mod picker;
pub mod qr_dialog;
pub mod saving;
pub mod screens;
pub mod scrubber;
pub mod step_links;
pub mod step_preview;
pub mod term;
pub mod top_bar;
pub mod transport;
