//! One module per page. Pages never import each other; shared views belong in [`crate::widgets`].

pub mod check;
pub mod compare;
pub mod embed;
pub mod lab;
pub mod learn;
pub mod play;
pub mod present;
