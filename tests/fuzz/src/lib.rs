//! Fuzz targets for the project's parsers, run by `cargo xtask fuzz`.
//!
//! A target parses its input, and then uses the result as the product would. It panics if a round trip or another
//! invariant fails. To add one, create a module in `targets`, and list it here and in `xtask/src/fuzz.rs`.

mod checks;
mod samples;
mod targets;

use std::{fs, io, path::Path};

use crc::{CRC_32_ISO_HDLC, Crc};
use targets::{designs, goals, lab, links, pasted, recordings, sagas, scenarios, wire};

const CRC: Crc<u32> = Crc::<u32>::new(&CRC_32_ISO_HDLC);

const TARGETS: [&Target; 9] = [
    &links::TARGET,
    &scenarios::TARGET,
    &goals::TARGET,
    &lab::TARGET,
    &wire::TARGET,
    &sagas::TARGET,
    &recordings::TARGET,
    &designs::TARGET,
    &pasted::TARGET,
];

/// A parser to fuzz.
pub struct Target {
    name: &'static str,
    /// Tests one input, and returns whether the parser accepted it.
    pub run: fn(&[u8]) -> bool,
    /// Returns the initial corpus.
    seeds: fn() -> Vec<Vec<u8>>,
    /// The files and folders of the parser's source, whose string literals form the dictionary.
    sources: &'static [&'static str],
}

impl Target {
    /// Returns the target with this name.
    pub fn named(name: &str) -> Option<&'static Self> {
        TARGETS.into_iter().find(|target| target.name == name)
    }

    /// Writes the seeds to `corpus` and the keywords to `dictionary` in a folder. Earlier inputs remain in the corpus.
    pub fn prepare(&self, folder: &Path) -> io::Result<()> {
        let corpus = folder.join("corpus");
        fs::create_dir_all(&corpus)?;
        for seed in (self.seeds)() {
            fs::write(corpus.join(format!("seed-{:08x}", CRC.checksum(&seed))), seed)?;
        }
        let words = samples::keywords(self.sources);
        let lines: String = words.iter().flat_map(|word| ["\"", word, "\"\n"]).collect();
        fs::write(folder.join("dictionary"), lines)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Fuzzing is not part of CI, so this detects samples that have moved or that a target no longer understands.
    #[test]
    fn every_target_has_keywords_and_accepts_most_of_its_seeds() {
        for Target { name, run, seeds, sources } in TARGETS {
            assert!(samples::keywords(sources).len() > 10, "{name} has few keywords");
            let seeds = seeds();
            let tried = seeds.iter().step_by(seeds.len() / 10 + 1);
            let (accepted, rejected): (Vec<_>, Vec<_>) = tried.partition(|seed| run(seed));
            assert!(accepted.len() > rejected.len(), "{name} rejects {} seeds", rejected.len());
        }
    }
}
