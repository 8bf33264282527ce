//! Browser APIs that Yew does not cover: focus, dialogs, clipboard, files, storage and workers.

pub mod chunks;
pub mod clipboard;
pub(crate) mod code_editor;
pub mod dialog;
pub mod files;
pub mod focus;
pub mod fullscreen;
pub(crate) mod handover;
pub mod keys;
pub mod media;
pub mod one_file;
pub mod outside_press;
pub mod page;
pub mod panic_banner;
pub mod pending_effects;
pub(crate) mod progress;
pub(crate) mod runner;
pub(crate) mod set_aside;
pub(crate) mod solutions;
pub mod storage;
pub(crate) mod tasks;
pub mod worker;
