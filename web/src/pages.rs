//! One module per page. Pages never import each other; shared views belong in [`crate::widgets`].

pub mod check;
pub mod compare;
pub mod embed;
#[cfg(feature = "course")]
pub mod lab;
#[cfg(feature = "course")]
pub mod learn;
pub mod play;
pub mod present;
