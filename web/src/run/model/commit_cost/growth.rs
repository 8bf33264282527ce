//! The messages of each variant as participants are added.

use coordinator_engine::analysis::costs::Split;

use super::{Contender, counts};
use crate::routes::compare::cost::{CostSettings, FEWEST, MOST, Network};

/// The numbers of participants that are simulated, whichever is selected.
const SIZES: [u8; 5] = [FEWEST, 5, 10, 20, MOST];

/// The messages of one variant at several sizes.
#[derive(Debug, PartialEq, Eq)]
pub(crate) struct Growth {
    pub(crate) contender: &'static Contender,
    /// The number of participants and of messages in each simulated run.
    pub(crate) points: [(u32, Split); SIZES.len()],
}

impl Growth {
    /// Returns the settings with fixed values for those that do not affect the curves.
    pub(crate) fn key(settings: CostSettings) -> CostSettings {
        let plain =
            CostSettings::default().with_network(Network::Region).with_abort(settings.aborts);
        let counted = plain.with_count(settings.count());
        settings.added().fold(counted, |key, variant| key.with_variant(variant, true))
    }

    /// Simulates the curves of the variants that the settings show and that are comparable.
    pub(crate) fn all(settings: CostSettings) -> Vec<Self> {
        Contender::shown(settings)
            .filter(|contender| contender.incomparable(settings.count()).is_none())
            .map(|contender| Self::of(contender, settings))
            .collect()
    }

    fn of(contender: &'static Contender, settings: CostSettings) -> Self {
        let most = contender.most_participants();
        let sizes = if most < MOST { [FEWEST, 3, 4, 5, most] } else { SIZES };
        let points = sizes.map(|size| {
            let trace = contender.simulate(settings.with_participants(size));
            let [messages, ..] = counts(&trace, settings);
            (size.into(), messages)
        });
        Self { contender, points }
    }

    /// Returns the formula, such as `3N−1`, that gives the sum at every simulated point and also at
    /// `own`, if there is one.
    pub(crate) fn formula(&self, own: (u32, Split)) -> Option<String> {
        let signed = |(size, messages): (u32, Split)| (i64::from(size), i64::from(messages.sum()));
        let [first, .., last] = self.points.map(signed);
        let slope = (last.1 - first.1) / (last.0 - first.0);
        let offset = first.1 - slope * first.0;

        let mut points = self.points.into_iter().chain([own]).map(signed);
        if !points.all(|(size, messages)| messages == slope * size + offset) {
            return None;
        }

        let term = if slope == 1 { "N".into() } else { format!("{slope}N") };
        Some(match offset {
            0 => term,
            1.. => format!("{term}+{offset}"),
            _ => format!("{term}−{}", -offset),
        })
    }
}
