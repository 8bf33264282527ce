//! The Coordinator web application, built with Yew on the simulator of `coordinator-engine`.
//!
//! Data flows one way: a [`run::store::Action`] produces a new [`run::store::State`], from which
//! the page is rendered.
//!
//! The layers, from the top, are [`app`], [`pages`], `editor`, [`widgets`], [`hooks`], [`run`],
//! [`platform`] and [`routes`]. No layer imports a higher one, which `tests/tidy` checks.
#![cfg_attr(
    not(feature = "course"),
    allow(dead_code, reason = "only the Lab and Learn use some shared items")
)]
pub mod app;
#[cfg(feature = "course")]
mod editor;
pub mod hooks;
pub mod pages;
pub mod platform;
pub mod routes;
pub mod run;
pub mod widgets;

// The browser's test runner ignores `#[test]`, and reports success when it finds nothing to run.
#[cfg(all(test, target_arch = "wasm32"))]
compile_error!(
    "the tests in `web` are native, so a browser would run none of them. In the repository's root, run \
     `wasm-pack test --headless --chrome tests/browser`, or `cargo test -p coordinator-web`."
);
