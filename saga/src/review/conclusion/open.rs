//! The caveats, cautions and unwatched outages that keep a saga without defects from passing.

use super::verdict::{Conclusion, count};
use crate::{MachineReview, Settings, Verdict, words::listed};

/// The points that a review has left open.
pub(crate) struct Open {
    caveats: usize,
    cautions: usize,
    has_unwatched_outage: bool,
    is_acceptable: bool,
    pub(super) is_strict: bool,
}

/// Makes a pass inconclusive if anything is open, or a failure if the check is strict.
pub(crate) fn withhold_pass(review: &mut MachineReview, settings: Settings) {
    let open = Open {
        caveats: review.caveats.len(),
        cautions: review.cautions.len(),
        has_unwatched_outage: review.has_unwatched_outage,
        is_acceptable: review.caveats.iter().all(|caveat| caveat.kind.is_acceptable()),
        is_strict: settings.strict,
    };
    let decides = match review.verdict {
        _ if review.has_caveats() => true,
        Verdict::Passed => open.caveats + open.cautions > 0 || open.has_unwatched_outage,
        // The caution would remain if the check were complete.
        Verdict::Inconclusive => settings.strict && open.cautions > 0 && !review.has_guessed_roles,
        Verdict::Defects | Verdict::NotASaga | Verdict::Invalid => false,
    };
    if decides {
        Conclusion::Open(open).write(review);
    }
}

impl Open {
    /// Returns the summary, and the headline, which names what settles the verdict.
    pub(super) fn describe(&self) -> (String, String) {
        let points = [
            (self.caveats > 0).then(|| count(self.caveats, "caveat")),
            (self.cautions > 0).then(|| count(self.cautions, "caution")),
            self.has_unwatched_outage.then(|| "an outage that alerts nobody".into()),
        ];
        let points = listed(&points.into_iter().flatten().collect::<Vec<_>>(), "and");

        let number = self.caveats + self.cautions + usize::from(self.has_unwatched_outage);
        let them = if number == 1 { "it" } else { "them" };
        let remedy = if self.caveats + self.cautions == 0 {
            "add an alert, or accept the risk".into()
        } else if self.is_acceptable {
            format!("correct or accept {them}")
        } else {
            format!("correct {them}")
        };

        if self.is_strict {
            let summary = format!("A strict check fails on {points}");
            (summary.clone(), format!("{summary}: {remedy}"))
        } else {
            (
                format!("whether the saga is sound depends on {points}"),
                format!("The verdict depends on {points}: {remedy}"),
            )
        }
    }
}
