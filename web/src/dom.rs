//! What the page asks of the browser outside of Yew: focus, dialogs, clipboard, files, media queries.

pub mod clipboard;
pub mod dialog;
pub mod files;
pub mod focus;
pub mod fullscreen;
pub mod media;
pub mod one_file;
pub mod page;
pub mod panic_banner;
pub mod pending_effects;
pub mod picture;
pub mod storage;
pub mod target;
pub mod text_area;
pub mod window;
