//! One module per page. Pages never import each other; shared views belong in [`crate::widgets`],
//! or in `editor` if only the pages with a code editor use them.

pub(crate) mod check;
pub mod compare;
#[cfg(feature = "course")]
pub(crate) mod designs;
pub(crate) mod embed;
#[cfg(feature = "course")]
pub(crate) mod lab;
#[cfg(feature = "course")]
pub mod learn;
pub mod play;
pub(crate) mod present;
#[cfg(feature = "course")]
pub(crate) mod programs;
#[cfg(feature = "course")]
pub(crate) mod sagas;
