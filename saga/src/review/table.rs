//! Derives the failure table and the manual checks of a review.
//!
//! The table replays runs, and never decides a verdict.

mod advice;
pub(crate) mod build;
mod group;
mod judgement;
pub(crate) mod manual;
mod replay;
mod trials;
mod wording;

use crate::table::{
    Caller, Cell, CellKind, Column, FailureClass, FailureTable, FindingIndex, Harm, ManualCheck,
    Row,
};
