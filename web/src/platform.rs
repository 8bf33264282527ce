//! Browser APIs that Yew does not cover: focus, dialogs, clipboard, files, storage and workers.

pub mod chunks;
pub(crate) mod clipboard;
pub(crate) mod code_editor;
pub(crate) mod dialog;
pub(crate) mod files;
pub(crate) mod focus;
pub(crate) mod fullscreen;
pub(crate) mod handover;
pub(crate) mod keys;
pub mod media;
pub(crate) mod one_file;
pub mod outside_press;
pub mod page;
pub mod panic_banner;
pub mod pending_effects;
pub(crate) mod progress;
pub(crate) mod runner;
pub(crate) mod set_aside;
pub(crate) mod solutions;
pub(crate) mod storage;
pub(crate) mod tasks;
pub mod typing;
pub mod worker;
