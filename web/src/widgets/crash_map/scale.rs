//! Places the moments of a crash map along its bar.

use coordinator_protocols::num::bounded;

use crate::run::model::track::{LENGTH, Track, percent};

/// The position of each cursor of the run that a map is about.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct Scale(Vec<u32>);

impl Scale {
    /// Follows the track of a run that has `steps` steps.
    pub(super) fn of(track: &Track, steps: u32) -> Self {
        Self((0..=steps).map(|cursor| track.position(cursor)).collect())
    }

    pub(super) fn position(&self, cursor: u32) -> u32 {
        self.0.get(cursor as usize).copied().unwrap_or(LENGTH)
    }

    /// Returns the step that covers a position, counted from 1.
    pub(super) fn step(&self, position: u32) -> u32 {
        let passed = self.0.partition_point(|start| *start <= position);
        bounded(passed.min(self.0.len() - 1).max(1))
    }

    /// Returns the CSS that places an element between two cursors.
    pub(super) fn span(&self, from: u32, to: u32) -> String {
        let (left, right) = (self.position(from), self.position(to));
        format!("left:{};width:{}", percent(left), percent(right - left))
    }
}
