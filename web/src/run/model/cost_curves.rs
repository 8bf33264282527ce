//! Formulas and simulated costs as a function of the number of participants. Like Compare,
//! they lead with the cost of reaching the outcome, so they leave out the closing parts.

use coordinator_engine::{
    analysis::costs::SplitCosts, registry::ProtocolId, scenario::Draft, simulate::simulate,
    trace::Trace,
};
use coordinator_protocols::protocol::{
    Convention, Described, Formula, Options, ProtocolFamily, Variant,
};

use crate::routes::variants::offered;

/// The greatest number of participants.
pub(crate) const MOST: u8 = 64;
/// The numbers of participants at which runs are simulated, whatever run is open.
pub(crate) const SIMULATED: [u8; 9] = [1, 2, 3, 5, 8, 13, 21, 34, 64];
/// The option that sets the number of tolerated faults.
const FAULTS: &str = "faults";

/// Returns the participant counts to simulate, including that of the open run.
pub(crate) fn simulated_with(own: Option<u8>) -> Vec<u8> {
    let mut numbers = SIMULATED.to_vec();
    if let Some(own) = own.filter(|own| (1..=MOST).contains(own))
        && let Err(place) = numbers.binary_search(&own)
    {
        numbers.insert(place, own);
    }
    numbers
}

/// A quantity for which there are formulas.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Quantity {
    /// Messages between machines.
    Messages,
    /// Messages on the longest causal chain.
    Delays,
    /// Forced log writes.
    ForcedWrites,
}

impl Quantity {
    /// Every quantity.
    pub(crate) const ALL: [Self; 3] = [Self::Messages, Self::Delays, Self::ForcedWrites];

    /// Returns the display name.
    pub(crate) const fn name(self) -> &'static str {
        match self {
            Self::Messages => "messages",
            Self::Delays => "hops in a row",
            Self::ForcedWrites => "forced writes",
        }
    }
}

/// The settings of the cost chart.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Question {
    /// Commit protocols, or sagas.
    pub(crate) family: ProtocolFamily,
    /// The quantity to plot.
    pub(crate) quantity: Quantity,
    /// The counting convention.
    pub(crate) convention: Convention,
    /// Whether processes share machines where the convention allows it.
    pub(crate) colocated: bool,
    /// The number of tolerated faults, for protocols with that option.
    pub(crate) faults: u8,
}

/// The cost curve of a protocol variant.
#[derive(Clone, Debug)]
pub(crate) struct Curve {
    /// The protocol.
    pub(crate) protocol: ProtocolId,
    /// The variant.
    pub(crate) variant: &'static Variant,
    /// The options of the run that the convention describes.
    pub(crate) options: Options,
    /// The formula; absent if the convention gives none.
    pub(crate) expression: Option<&'static str>,
    /// The formula's values for 1, 2, … participants.
    pub(crate) published: Vec<Option<u32>>,
    /// The index of the curve's line. Variants of equal cost share a line.
    pub(crate) line: usize,
}

/// The maximum length of a line label.
const LONGEST_NAME: usize = 20;

/// Returns a short label for each line, based on its first variant. The protocol's name alone can
/// be ambiguous: 2PC has several lines, and two protocols are called "Saga". Labels that would be
/// too long are empty.
pub(crate) fn line_names(curves: &[Curve]) -> Vec<&'static str> {
    let begins = |curve: &Curve| curve.variant.name.split(", ").next().unwrap_or_default();
    let mut names = vec![];
    for curve in curves {
        if curve.line < names.len() {
            continue;
        }

        let begin = begins(curve);
        let is_shared = names.contains(&begin)
            || curves
                .iter()
                .any(|other| other.protocol != curve.protocol && begins(other) == begin);
        let end = curve.variant.name.rsplit(", ").next().unwrap_or_default();
        let name = if is_shared { end } else { begin };
        names.push(if name.len() > LONGEST_NAME { "" } else { name });
    }
    names
}

impl Question {
    /// Returns a curve for each built-in variant with a formula.
    pub(crate) fn curves(self) -> Vec<Curve> {
        let mut curves: Vec<Curve> = Vec::new();
        let protocols = ProtocolId::all().filter(|id| id.info().family == self.family);
        for (protocol, variant) in
            protocols.flat_map(|id| offered(id.info()).map(move |variant| (id, variant)))
        {
            let known = Convention::ALL.into_iter().any(|convention| {
                let curve = Self { convention, ..self }.curve(protocol, variant);
                curve.published.iter().flatten().count() > 1
            });
            if known {
                let mut curve = self.curve(protocol, variant);
                let same = |other: &&Curve| {
                    other.expression.is_some() && other.published == curve.published
                };
                let next = curves.iter().map(|other| other.line + 1).max().unwrap_or(0);
                curve.line = curves.iter().find(same).map_or(next, |other| other.line);
                curves.push(curve);
            }
        }

        curves
    }

    /// Returns a numeric key that is equal for equal settings.
    pub(crate) fn number(self) -> u64 {
        let Self { family, quantity, convention, colocated, faults } = self;
        let [family, quantity, convention] = [family as u8, quantity as u8, convention as u8];
        u64::from_be_bytes([0, 0, 0, family, quantity, convention, colocated.into(), faults])
    }

    /// Returns whether any protocol has an option for the number of tolerated faults.
    pub(crate) fn asks_for_faults(self) -> bool {
        ProtocolId::all()
            .any(|id| id.info().family == self.family && id.info().option(FAULTS).is_some())
    }

    fn curve(self, protocol: ProtocolId, variant: &'static Variant) -> Curve {
        let info = protocol.info();
        let mut options = info.options_of(variant);
        (info.describe)(
            &mut options,
            Described { convention: self.convention, colocated: self.colocated },
        );
        if let Some(place) = info.option(FAULTS) {
            options.set(place, self.faults);
        }

        let formulas: Vec<_> =
            (1..=MOST).map(|number| self.formula(protocol, options, number)).collect();
        Curve {
            protocol,
            variant,
            options,
            expression: formulas.iter().flatten().last().map(|formula| formula.expression),
            published: formulas.iter().map(|formula| Some(formula.as_ref()?.value)).collect(),
            line: 0,
        }
    }

    fn formula(self, protocol: ProtocolId, options: Options, number: u8) -> Option<Formula> {
        let info = protocol.info();
        let (least, greatest) = info.participants;
        if !(least..=greatest).contains(&number) || (info.check)(&options, number).is_err() {
            return None;
        }

        let costs = protocol.leading_costs(options, number, self.convention);
        match self.quantity {
            Quantity::Messages => costs.messages,
            Quantity::Delays => costs.delays,
            Quantity::ForcedWrites => costs.forced_writes,
        }
    }

    /// Measures the quantity over a complete run.
    pub(crate) fn measured(self, trace: &Trace) -> u32 {
        let costs = SplitCosts::of_run(trace, self.convention);
        match self.quantity {
            Quantity::Messages => costs.messages.leading,
            Quantity::Delays => costs.hops.leading,
            Quantity::ForcedWrites => costs.writes.leading,
        }
    }

    /// Simulates the failure-free run of a number of participants; `None` if the protocol does not
    /// take that many.
    pub(crate) fn simulated(self, curve: &Curve, number: u8) -> Option<u32> {
        let draft = Draft { options: curve.options, ..Draft::new(curve.protocol, number) };
        Some(self.measured(&simulate(&draft.build().ok()?)))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn every_question() -> impl Iterator<Item = Question> {
        let of = |family| {
            Quantity::ALL.into_iter().flat_map(move |quantity| {
                Convention::ALL.into_iter().flat_map(move |convention| {
                    [false, true].into_iter().flat_map(move |colocated| {
                        [1, 2].map(|faults| Question {
                            family,
                            quantity,
                            convention,
                            colocated,
                            faults,
                        })
                    })
                })
            })
        };
        of(ProtocolFamily::AtomicCommit).chain(of(ProtocolFamily::Saga))
    }

    #[test]
    #[cfg_attr(playground, ignore)]
    fn simulated_points_lie_on_the_published_lines() {
        let mut compared = 0;
        for question in every_question() {
            for curve in question.curves() {
                for number in [1, 2, 3, 8, 21] {
                    let published = curve.published[usize::from(number) - 1];
                    if let Some(published) = published {
                        let simulated = question.simulated(&curve, number);
                        let which = (curve.variant.id, question, number);
                        assert_eq!(simulated, Some(published), "{which:?}");
                        compared += 1;
                    }
                }
            }
        }
        assert!(compared > 200, "only {compared} points were compared");
    }

    #[test]
    fn whoever_costs_the_same_shares_a_line() {
        let question = Question {
            family: ProtocolFamily::AtomicCommit,
            quantity: Quantity::Messages,
            convention: Convention::RStar,
            colocated: false,
            faults: 1,
        };
        let curves = question.curves();
        let line = |id: &str| {
            let curve = curves.iter().find(|it| it.variant.id == id);
            curve.map(|it| (it.line, it.expression)).expect("it has a formula")
        };
        assert_eq!(line("2pc"), (0, Some("3N")));
        assert_eq!(line("2pc-pa"), (0, Some("3N")));
        assert_eq!(line("3pc"), (1, Some("5N")));
    }

    #[test]
    fn lines_have_short_names_of_their_own() {
        for question in every_question() {
            let curves = question.curves();
            let mut names = line_names(&curves);
            assert_eq!(names.len(), curves.iter().map(|it| it.line + 1).max().unwrap_or(0));
            names.retain(|name| !name.is_empty());
            let all = names.len();
            names.sort_unstable();
            names.dedup();
            assert!(all >= 2 && names.len() == all, "{names:?}");
        }
    }

    #[test]
    fn the_run_that_is_open_has_its_number() {
        assert_eq!(simulated_with(Some(4))[..5], [1, 2, 3, 4, 5]);
        assert_eq!(
            [None, Some(8), Some(0)].map(simulated_with),
            [(); 3].map(|()| SIMULATED.to_vec())
        );
    }

    #[test]
    fn sagas_are_apart_from_commit_protocols() {
        for question in every_question() {
            let curves = question.curves();
            assert!(!curves.is_empty(), "{question:?}");
            assert!(curves.iter().all(|it| it.protocol.info().family == question.family));
        }
    }
}
