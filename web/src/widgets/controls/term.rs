//! Links terms to the glossary.

use coordinator_protocols::protocol::{Level, PropertyId};
use yew::prelude::*;

use crate::{platform::page, routes};

/// Renders a link to the glossary page with the file name `concept`.
pub(crate) fn term(concept: &str, words: impl Into<AttrValue>) -> Html {
    let href = page::root() + &routes::learn::page("concepts", concept);
    html! { <a class="term" {href}>{ words.into() }</a> }
}

/// Returns the glossary page for the property with this code.
pub(crate) fn of_property(code: &str) -> String {
    match PropertyId::of_code(code) {
        Some(PropertyId::Isolation) => "isolation".into(),
        Some(PropertyId::Serialisability) => "serializability".into(),
        Some(PropertyId::NoDirtyRead) => "dirty-read".into(),
        Some(PropertyId::Runs | PropertyId::Durability) => "property".into(),
        Some(PropertyId::ReadYourWrites) => "read-your-writes".into(),
        _ => code.to_ascii_lowercase(),
    }
}

/// Returns the glossary page for an isolation level.
pub(crate) const fn of_level(level: Level) -> &'static str {
    match level {
        Level::ReadCommitted => "read-committed",
        Level::ShardSnapshot | Level::Snapshot => "snapshot-isolation",
        Level::Serialisable => "serializability",
        Level::NoIsolation => "isolation",
    }
}

/// Returns the glossary page for a variant, or else for its protocol.
pub(crate) fn of_variant(id: &str) -> &'static str {
    let own = VARIANTS.iter().find(|(begins, _)| id.starts_with(begins));
    own.map_or("variant", |(_, concept)| concept)
}

/// Glossary pages by variant id prefix. The first match wins.
const VARIANTS: &[(&str, &str)] = &[
    ("2pc-cooperative", "cooperative-termination"),
    ("2pc-pa", "presumed-abort"),
    ("2pc-pc", "presumed-commit"),
    ("2pc-replicated", "replicated-group"),
    ("2pc-unilateral", "unilateral-abort"),
    ("2pc", "2pc"),
    ("xa", "xa"),
    ("3pc", "3pc"),
    ("q3pc", "q3pc"),
    ("e3pc", "e3pc"),
    ("paxos-commit", "paxos-commit"),
    ("faster-paxos-commit", "faster-paxos-commit"),
    ("kv", "two-phase-locking"),
    ("saga-choreographed", "choreography"),
    ("saga", "orchestration"),
    ("checkout", "e-commerce-saga"),
];

/// Returns the glossary page for a form field.
pub(crate) fn of_field(id: &str) -> Option<&'static str> {
    FIELDS.iter().find(|(field, _)| *field == id).map(|(_, concept)| *concept)
}

/// Options of protocols, times, and the settings and budgets of a search.
const FIELDS: &[(&str, &str)] = &[
    ("abort", "unilateral-abort"),
    ("business", "e-commerce-saga"),
    ("colocated", "process"),
    ("crashes", "crash"),
    ("cuts", "network-partition"),
    ("dead-letter", "dead-letter"),
    ("deadlock", "deadlock"),
    ("declined", "payment-processing"),
    ("delivery", "event-driven-architecture"),
    ("duplicates", "duplicate-message"),
    ("elections", "elected-termination"),
    ("expression", "goal"),
    ("failed-writes", "disk-fault"),
    ("failure", "fan-out"),
    ("faults", "acceptor"),
    ("force-ticks", "forced-write"),
    ("goal", "goal"),
    ("grain", "grain"),
    ("heals", "network-partition"),
    ("initiator", "initiator"),
    ("isolation", "isolation"),
    ("latency", "delay"),
    ("learners", "learner"),
    ("log-losses", "disk-fault"),
    ("log-restores", "disk-fault"),
    ("losses", "message-loss"),
    ("machines", "process"),
    ("memory", "inconclusive"),
    ("mistake", "mistake"),
    ("participants", "participant"),
    ("patience-ticks", "timeout-handling"),
    ("pivot", "pivot"),
    ("pre-commit-record", "forced-write"),
    ("presumption", "presumption"),
    ("protocol", "variant"),
    ("recovered", "failure-recovery"),
    ("recoveries", "failure-recovery"),
    ("recovery", "failure-recovery"),
    ("retriable-from", "pivot"),
    ("retries", "message-retries"),
    ("rivals", "rival"),
    ("rounds", "ballot"),
    ("rule", "timeout-handling"),
    ("rules", "elected-termination"),
    ("sagas", "saga"),
    ("script", "transactions"),
    ("seed", "run"),
    ("start-record", "write-ahead-log"),
    ("stock", "inventory-reservation"),
    ("stuck", "timeout-handling"),
    ("termination", "cooperative-termination"),
    ("terms", "replicated-group"),
    ("timeout-ticks", "timeout-handling"),
    ("timeouts", "timeout-handling"),
    ("timing", "timing"),
    ("uncertain-writes", "disk-fault"),
    ("variant", "variant"),
    ("view-rule", "view-rule"),
    ("votes", "vote"),
    ("work-failures", "work-failure"),
    ("work-ticks", "can-commit"),
];

#[cfg(test)]
pub(crate) mod tests {
    use std::{
        fs,
        path::{Path, PathBuf},
    };

    use coordinator_engine::{
        analysis::verdict::ON_REQUEST, fault::BUDGET_KINDS, registry::ProtocolId,
    };
    use coordinator_protocols::protocol::{Level, PropertyId};

    use super::{FIELDS, of_field, of_level, of_property, of_variant};

    /// Returns whether the glossary has an entry of that file name.
    pub(crate) fn exists(concept: &str) -> bool {
        let docs = Path::new(env!("CARGO_MANIFEST_DIR")).join("../learn/course/concepts");
        docs.join(format!("{concept}.md")).is_file()
    }

    /// Returns every source file under a folder.
    fn sources(folder: &Path) -> Vec<PathBuf> {
        let entries = fs::read_dir(folder).expect("it is a folder").flatten();
        let paths = entries.map(|entry| entry.path());
        paths.flat_map(|path| if path.is_dir() { sources(&path) } else { vec![path] }).collect()
    }

    #[test]
    fn every_property_has_its_concept() {
        let of_designs = [PropertyId::Always, PropertyId::Eventually];
        for property in PropertyId::ALL.iter().filter(|it| !of_designs.contains(it)) {
            assert!(exists(&of_property(property.code())), "{property}");
        }
        for concept in
            ON_REQUEST.map(of_property).into_iter().chain(Level::ALL.map(|it| of_level(it).into()))
        {
            assert!(exists(&concept), "{concept}");
        }
    }

    #[test]
    fn every_variant_has_its_concept() {
        for variant in ProtocolId::all().flat_map(|protocol| protocol.info().variants) {
            let concept = of_variant(variant.id);
            assert!(concept != "variant" && exists(concept), "{concept}, of {}", variant.id);
        }
    }

    #[test]
    fn every_option_and_every_budget_has_its_concept() {
        for (field, concept) in FIELDS {
            assert!(exists(concept), "{concept}, of the field {field}");
        }
        let options = ProtocolId::all().flat_map(|protocol| protocol.info().options);
        for id in options.map(|option| option.id).chain(BUDGET_KINDS.iter().map(|info| info.id)) {
            assert!(of_field(id).is_some(), "{id}");
        }
    }

    #[test]
    fn every_term_of_the_page_has_its_concept() {
        let mut terms = 0;
        for file in sources(&Path::new(env!("CARGO_MANIFEST_DIR")).join("src")) {
            let text = fs::read_to_string(&file).unwrap_or_default();
            // Skip files that do not use this module, since they may have their own function called
            // `term`.
            if !text.contains("term::") {
                continue;
            }
            for rest in text.split("term(\"").skip(1) {
                let concept = rest.split('"').next().unwrap_or_default();
                assert!(exists(concept), "{concept}, in {}", file.display());
                terms += 1;
            }
        }
        assert!(terms > 5, "{terms}");
    }
}
