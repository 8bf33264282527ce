//! The names and vertical positions of the lanes.

use alloc::{string::String, vec::Vec};
use core::ops::Range;

use coordinator_engine::trace::Trace;
use coordinator_protocols::{
    num::bounded,
    protocol::{ProcessId, Setup},
};

use super::text::{shortened, width};

/// The height of the axis of beats.
pub(super) const AXIS: i32 = 24;
/// The space between the axis and the first lane, and the space below the last.
const ABOVE: i32 = 22;
const BELOW: i32 = 28;
/// The minimum distance between two lanes that leaves room for a label.
const ROOMY: i32 = 36;
/// The distance between the lanes of a large run, and the number of lanes above which it applies.
const COMPACT: (i32, usize) = (22, 12);
/// The width below which a diagram saves space.
const NARROW: i32 = 520;

/// Returns the processes from top to bottom. The replicas of a group are together.
pub(super) fn in_lanes(setup: &Setup) -> Vec<ProcessId> {
    if setup.is_replicated() {
        return setup.groups().iter().flat_map(|group| group.replicas).collect();
    }
    setup.ids().collect()
}

/// Returns the place of a process in [`in_lanes`].
pub(super) fn lane_of(setup: &Setup, id: ProcessId) -> usize {
    let mut replicas = setup.groups().iter().flat_map(|group| group.replicas);
    replicas.position(|replica| replica == id).unwrap_or_else(|| id.index())
}

#[derive(Clone, Debug)]
pub(super) struct Lanes {
    pub(super) processes: Vec<ProcessId>,
    ys: Vec<i32>,
    /// The display name of each process, and its short name if that differs.
    pub(super) names: Vec<(String, Option<String>)>,
    pub(super) names_width: i32,
    pub(super) height: i32,
}

impl Lanes {
    /// Spreads the lanes over `height`, or at a comfortable distance if there is none.
    pub(super) fn new(trace: &Trace, picture_width: i32, height: Option<i32>) -> Self {
        let (setup, count) = (&trace.setup, trace.setup.processes.len());
        let between = bounded::<i32>(count).max(2) - 1;
        let pitch = match height {
            Some(height) => ((height - AXIS - ABOVE - BELOW) / between).clamp(ROOMY, 96),
            None if picture_width < NARROW => (126 / between).clamp(ROOMY, 48),
            None => (168 / between).clamp(ROOMY + 2, 60),
        };

        let mut ys = Vec::from([AXIS + ABOVE]);
        let processes = in_lanes(setup);
        for (nth, pair) in processes.windows(2).enumerate() {
            // In a large run, labels go between different roles or groups, where most messages cross.
            let role = |place: usize| setup.processes[pair[place].index()].role;
            let is_alike = role(0) == role(1) || setup.are_peers(pair[0], pair[1]);
            let is_compact = count > COMPACT.1 && is_alike;
            ys.push(ys[nth] + if is_compact { COMPACT.0 } else { pitch });
        }

        let most = (picture_width / 4).clamp(60, 130);
        let name = |id| {
            let (name, short) = (setup.display_name(id), setup.name(id));
            (shortened(name, most), (name != short).then(|| shortened(short, most)))
        };
        let names: Vec<_> = processes.iter().copied().map(name).collect();
        let needed = |(name, short): &(String, Option<String>)| {
            // Names are bold. The short name is below the name, or beside it in a large run.
            let (name, short) = (width(name) * 8 / 7, short.as_deref().map_or(0, width));
            if count > COMPACT.1 { name + 4 + short } else { name.max(short) }
        };
        let names_width = 12 + names.iter().map(needed).max().unwrap_or(0).max(16);

        let height = (ys[ys.len() - 1] + BELOW).max(height.unwrap_or(0));
        Self { processes, ys, names, names_width, height }
    }

    pub(super) const fn len(&self) -> usize {
        self.names.len()
    }

    pub(super) const fn is_compact(&self) -> bool {
        self.len() > COMPACT.1
    }

    pub(super) fn y(&self, lane: usize) -> i32 {
        self.ys[lane.min(self.ys.len() - 1)]
    }

    /// Returns the middle of the gap below a lane.
    pub(super) fn gap_y(&self, gap: usize) -> i32 {
        let y = self.y(gap);
        y.midpoint(self.ys.get(gap + 1).copied().unwrap_or(y + ROOMY))
    }

    pub(super) fn extent(&self, lane: usize) -> Range<i32> {
        lane.checked_sub(1).map_or(AXIS + 2, |it| self.gap_y(it))..self.gap_y(lane)
    }

    /// Returns the gaps between two lanes that have room for a label. For one lane, this is the gap
    /// below it.
    pub(super) fn gaps(&self, a: usize, b: usize) -> impl Iterator<Item = usize> {
        let gaps = a.min(b)..a.max(b).max(a.min(b) + 1);
        gaps.filter(|gap| self.gap_y(*gap) - self.y(*gap) >= ROOMY / 2)
    }

    /// Returns the lane of a process.
    pub(super) fn of(&self, process: ProcessId) -> usize {
        self.processes.iter().position(|id| *id == process).unwrap_or_default()
    }
}
