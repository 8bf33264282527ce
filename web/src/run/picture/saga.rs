//! The pictures of sagas: an orchestrator's plan above its services, or a chain of services with
//! nobody above them.

mod chain;
mod choreography;
mod grid;
mod orchestration;
mod plan;
mod service;
#[cfg(test)]
mod tests;

use coordinator_engine::trace::{End, Trace};
use coordinator_protocols::protocol::{ProcessId, Role};

use super::{Arranger, Drawing, Part, tenths};
use crate::run::{diagram::nodes::Density, model::at_cursor::AtCursor};

const STYLE: &[&str] = &[include_str!("saga.css")];

/// Returns the arranger of a saga's picture. A program that has neither shape keeps the plain view.
pub(super) fn arranger(trace: &Trace) -> Option<Arranger> {
    let setup = &trace.setup;
    let leaders = setup.leaders();
    let services = setup.workers();

    let is_alone = |id| setup.on_host_of(id).len() == 1;
    let has_a_part = |id| is_alone(id) && (leaders.contains(id) || services.contains(id));
    if leaders.is_empty() || services.is_empty() || !setup.ids().all(has_a_part) {
        return None;
    }

    if !setup.with_role(Role::Bus).is_empty() {
        return Some(choreography::arrange);
    }

    let is_star = trace
        .messages
        .iter()
        .all(|message| leaders.contains(message.from) != leaders.contains(message.to));
    is_star.then_some(orchestration::arrange)
}

/// The level of detail of a service's card.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Detail {
    /// A table of labels and values.
    Full,
    /// The same values, one below the other.
    Compact,
    /// The state and the data.
    Brief,
    /// The state.
    Tiny,
}

impl Detail {
    const fn density(self) -> Density {
        match self {
            Self::Full => Density::Full,
            Self::Compact | Self::Brief => Density::Compact,
            Self::Tiny => Density::Dense,
        }
    }

    /// Returns the font sizes to try, the largest first.
    fn fonts(self) -> impl Iterator<Item = i32> {
        match self {
            Self::Full => 12..=17,
            Self::Compact => 11..=14,
            Self::Brief => 11..=13,
            Self::Tiny => 11..=11,
        }
        .rev()
    }
}

/// Returns whether the cursor is at the end of a run that was not cut off, so that nothing more
/// will happen.
fn is_over(at: &AtCursor) -> bool {
    at.cursor == at.run.end() && at.run.trace.end != End::StepLimit
}

/// Returns whether the network view shows a message from one process to another.
fn is_busy(at: &AtCursor, from: ProcessId, to: ProcessId) -> bool {
    at.shown().any(|(_, message)| (message.from, message.to) == (from, to))
}

/// Adds a panel that the labels of messages must not cover.
fn add_panel(drawing: &mut Drawing, panel: Part) {
    drawing.taken.extend(panel.place);
    drawing.panels.push(panel);
}

/// Returns a label with the number of times that it applies, if that is more than one.
fn times(label: &str, count: u32) -> String {
    if count > 1 { format!("{label} ×{count}") } else { label.into() }
}
