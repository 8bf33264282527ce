//! Reports the fix or the safeguards of a run.

pub(super) mod alternative;
pub(super) mod circumstances;
pub(super) mod conclusion;
pub(super) mod fix;
pub(super) mod one_shard;
pub(super) mod retry;
pub(super) mod safeguard;
pub(super) mod twins;

use alloc::{string::String, vec::Vec};
use core::fmt;

use coordinator_engine::trace::Trace;
use serde::Serialize;

use alternative::Alternatives;
use fix::Fix;
use safeguard::Safeguard;
use twins::Twins;

/// The fix of a run that goes wrong, or the safeguards of one that survives its faults.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "typescript", derive(tsify::Tsify))]
pub struct Advice {
    /// The fix, if the run violates a property or ends blocked, and a replay confirms one.
    #[cfg_attr(feature = "typescript", tsify(type = "Fix | null"))]
    pub fix: Option<Fix>,
    /// The rules that save the run from its faults, the most direct first.
    pub safeguards: Vec<Safeguard>,
    /// The replays of a built-in store's run at the other isolation levels.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "typescript", tsify(optional))]
    pub alternatives: Option<Alternatives>,
    /// The two runs that show why blocked processes cannot decide, or why a saga's timeout says nothing about its step.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "typescript", tsify(optional))]
    pub twins: Option<Twins>,
    /// The warning about an enabled mistake that has broken nothing.
    #[serde(skip)]
    warning: Option<String>,
}

impl Advice {
    /// Finds the fix and the safeguards of a run, with a bounded number of replays.
    pub fn of(trace: &Trace) -> Self {
        let fix = Fix::of(trace);
        Self {
            warning: if fix.is_none() { Safeguard::observed(trace) } else { None },
            fix,
            safeguards: Safeguard::all(trace),
            alternatives: Alternatives::of(trace),
            twins: Twins::of(trace),
        }
    }

    /// Returns the links, which are fragments such as `#/play/…`, so that the address of a site can be added to them.
    pub fn links_mut(&mut self) -> impl Iterator<Item = &mut String> {
        let fix = self.fix.iter_mut().map(|fix| &mut fix.link);
        let rows =
            self.alternatives.iter_mut().flat_map(|table| &mut table.rows).map(|row| &mut row.link);
        let twins =
            self.twins.iter_mut().flat_map(|twins| &mut twins.runs).map(|twin| &mut twin.link);
        let safeguards = self.safeguards.iter_mut().map(|safeguard| &mut safeguard.link);
        fix.chain(safeguards).chain(rows).chain(twins)
    }
}

/// Formats the advice as a paragraph that begins with an empty line, or as nothing. Only the first safeguard has its link.
impl fmt::Display for Advice {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if let Some(twins) = &self.twins {
            write!(f, "\n{twins}")?;
        }

        // The only mistake that has alternatives is to take no locks, and its fix is one of their
        // rows.
        if self.alternatives.is_none()
            && let Some(Fix { wrong, right, link, sentence, .. }) = &self.fix
        {
            writeln!(
                f,
                "\nThe fix:\n  - {wrong}\n  + {right}\n  {sentence}\n  Watch it: {link}?autoplay"
            )?;
        }
        if let Some((first, others)) = self.safeguards.split_first() {
            let Safeguard { mistake, sentence, link, question } = first;
            writeln!(f, "\nWhat saved it:\n  {sentence}\n  {question} ({mistake}) {link}")?;
            for other in others {
                writeln!(f, "  Also: {} ({})", other.sentence, other.mistake)?;
            }
        } else if let Some(warning) = &self.warning {
            writeln!(f, "\nWarning: {warning}")?;
        }
        if let Some(alternatives) = &self.alternatives {
            write!(f, "\n{alternatives}")?;
        }
        Ok(())
    }
}
