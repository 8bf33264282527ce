//! The names of the assumptions files beside definitions.

use std::path::Path;

use coordinator_saga::Assumptions;

const SUFFIXES: [&str; 2] = [Assumptions::SUFFIX, ".assumptions.yml"];

/// Returns the path of the definition that a file is named after, if it is an assumptions file.
pub(crate) fn definition_of(path: &str) -> Option<&str> {
    SUFFIXES.iter().find_map(|suffix| path.strip_suffix(suffix))
}

/// Returns the assumptions files that exist beside a definition.
pub(crate) fn beside(definition: &str) -> Vec<String> {
    let paths = SUFFIXES.iter().map(|suffix| format!("{definition}{suffix}"));
    paths.filter(|path| Path::new(path).exists()).collect()
}
