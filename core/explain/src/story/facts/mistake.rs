//! Finds, enables and removes the known mistakes of a built-in protocol.

mod rules;

use coordinator_engine::{registry::ProtocolId, scenario::Draft, trace::Trace};
use coordinator_protocols::{
    num::bounded,
    protocol::{Level, MistakeSetting, OptionKind, ProtocolInfo},
};

/// The words for one mistake. They hold for every run.
#[derive(Debug, PartialEq, Eq)]
pub(crate) struct Rules {
    /// The id in the protocol's catalogue, such as `M1`.
    pub(crate) id: &'static str,
    /// The right rule, as an instruction that is read after the mistake's name.
    pub(crate) right: &'static str,
    /// The right rule as a sentence that stands alone.
    pub(crate) safeguard: &'static str,
    /// The question that follows `safeguard` and offers the mistake.
    pub(crate) question: &'static str,
}

/// A mistake, and the setting that enables it.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Mistake {
    pub(crate) rules: &'static Rules,
    setting: MistakeSetting,
}

impl Mistake {
    fn of(protocol: ProtocolId, setting: MistakeSetting) -> Option<Self> {
        Some(Self { rules: rules_of(protocol.info(), setting.info.id)?, setting })
    }

    /// Returns the wrong rule, as an instruction.
    pub(crate) const fn name(self) -> &'static str {
        self.setting.name
    }

    /// Returns the run with this mistake.
    pub(crate) fn added_to(self, run: &Draft) -> Draft {
        let mut run = run.clone();
        run.options.set(self.setting.option, self.setting.wrong);
        run
    }

    /// Returns the run without this mistake.
    pub(crate) fn removed_from(self, run: &Draft) -> Draft {
        let mut run = run.clone();
        run.options.set(self.setting.option, self.setting.right);
        run
    }
}

/// Returns the mistakes in a protocol's catalogue.
pub(crate) fn all(protocol: ProtocolId) -> impl Iterator<Item = Mistake> {
    protocol.named_mistakes().filter_map(move |setting| Mistake::of(protocol, setting))
}

/// Returns the mistakes that a run makes.
pub(crate) fn enabled(run: &Draft) -> impl Iterator<Item = Mistake> {
    let settings = run.protocol.mistaken_settings(run.options);
    settings.filter_map(|setting| Mistake::of(run.protocol, setting))
}

/// Returns the run without any mistake.
pub(crate) fn without_any(run: &Draft) -> Draft {
    Draft { options: run.protocol.without_mistakes(run.options), ..run.clone() }
}

/// Returns whether a run has a mistake other than a store's lack of locks, which is a level of its own.
pub(crate) fn has_bug(trace: &Trace) -> bool {
    enabled(&trace.scenario).next().is_some() && Level::of(&trace.setup) != Some(Level::NoIsolation)
}

/// Returns whether the participants of two-phase commit wait to be contacted, as in XA.
pub(crate) fn never_asks(run: &Draft) -> bool {
    let passive = setting(run.info(), "termination", "nobody");
    run.info().id == "2pc" && passive.is_some_and(|(place, value)| run.options.get(place) == value)
}

/// Returns the index of an option, and the value of one of its choices.
fn setting(info: &ProtocolInfo, option: &str, choice: &str) -> Option<(usize, u8)> {
    let option = info.option(option)?;
    let OptionKind::Choice(choices) = info.options[option].kind else { return None };
    Some((option, bounded(choices.iter().position(|known| known.id == choice)?)))
}

fn rules_of(info: &ProtocolInfo, id: &str) -> Option<&'static Rules> {
    let (_, rules) = rules::RULES.iter().find(|(protocol, _)| *protocol == info.id)?;
    rules.iter().find(|rule| rule.id == id)
}

#[cfg(test)]
mod tests {
    use alloc::vec::Vec;

    use coordinator_engine::scenario::{Entry, LIBRARY, entry};

    use super::*;

    #[test]
    fn every_mistake_has_rules_and_is_found_in_its_run() {
        for info in ProtocolId::all().map(ProtocolId::info) {
            for mistake in info.mistakes {
                let run = entry(mistake.scenario).expect("it is in the library").scenario();
                let found: Vec<_> = enabled(&run).map(|it| it.rules.id).collect();
                assert!(found.contains(&mistake.id), "add {} to mistake/rules.rs", mistake.id);
                assert_eq!(enabled(&without_any(&run)).count(), 0);
            }
        }
    }

    #[test]
    fn all_rules_belong_to_a_mistake_in_the_library() {
        let runs: Vec<_> = LIBRARY.iter().map(Entry::scenario).collect();
        let made: Vec<_> = runs.iter().flat_map(|run| enabled(run)).collect();
        for rules in rules::RULES.iter().flat_map(|(_, rules)| *rules) {
            assert!(made.iter().any(|mistake| mistake.rules == rules), "{}", rules.id);
        }
    }
}
