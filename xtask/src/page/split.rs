//! Splits a binary of `web/src/bin` at its split points into a main module and lazily loaded chunks.
use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::Path;

use anyhow::{Result, ensure};

use crate::environment::Environment;
use crate::process::run_if_changed;

/// The file name of the script that loads the chunks.
const LOADER: &str = "__wasm_split.js";
/// The file that holds the small chunks of Play.
const PLAY_PACK: &str = "small_chunks.wasm";
/// The file that holds the other small chunks, so that the home page need not download them.
const OTHER_PACK: &str = "more_small_chunks.wasm";
/// The size in bytes below which a chunk is not worth a request of its own.
const SMALL: usize = 16_000;

/// The chunks of a binary.
pub(super) struct Chunks {
    /// The script that `wasm-split-cli` generates to load them.
    loader: String,
    /// The file that holds each small chunk, by the chunk's own file name.
    packed: BTreeMap<String, &'static str>,
}

impl Chunks {
    /// Writes `NAME.wasm`, the chunks and their loader into a folder. This needs the linker's relocations, which
    /// wasm-bindgen removes, so it has to run first.
    pub(super) fn split(
        environment: &Environment,
        name: &str,
        module: &Path,
        folder: &Path,
    ) -> Result<Self> {
        let mut command = environment.command("wasm-split-cli")?;
        command.arg(module).arg(folder).args(["--out-name", name]);
        run_if_changed(&mut command, module, &folder.join(name).with_extension("wasm"))?;
        Ok(Self { loader: fs::read_to_string(folder.join(LOADER))?, packed: BTreeMap::new() })
    }

    /// Moves the small shared chunks in a folder into two modules, where each is a custom section with the name of its file.
    pub(super) fn pack(&mut self, folder: &Path) -> Result<()> {
        let of_play = [self.of("opening")?, self.of("later")?].concat();
        let mut packs = BTreeMap::new();
        let mut packed = BTreeMap::new();
        for name in self.all().filter(|name| name.starts_with("chunk_")) {
            let chunk = fs::read(folder.join(name))?;
            if chunk.len() < SMALL {
                let file = if of_play.contains(&name) { PLAY_PACK } else { OTHER_PACK };
                let pack = packs.entry(file).or_insert_with(|| b"\0asm\x01\0\0\0".to_vec());
                pack.push(0);
                pack.extend(with_length(&[with_length(name.as_bytes()), chunk].concat()));
                fs::remove_file(folder.join(name))?;
                packed.insert(name.to_owned(), file);
            }
        }

        self.packed = packed;
        for (file, pack) in packs {
            fs::write(folder.join(file), pack)?;
        }
        Ok(())
    }

    /// Writes a loader into a folder that gets its modules from `web/modules.js`, which esbuild must know as `modules`.
    pub(super) fn write_loader(&self, folder: &Path) -> Result<()> {
        let url = |name: &str| format!(r#"new URL("./{name}", import.meta.url)"#);
        let mut loader = self.loader.replace("instantiateStreaming(src,", "instantiate(await src,");
        for name in self.all() {
            let module = if let Some(pack) = self.packed.get(name) {
                format!(r#"compilePacked({}, "{name}")"#, url(pack))
            } else {
                format!("compile({})", url(name))
            };
            loader = loader.replace(&format!("fetch({})", url(name)), &module);
        }

        let is_rewritten = !loader.contains("fetch(") && !loader.contains("Streaming(");
        ensure!(is_rewritten, "wasm-split-cli's loader has changed: update `Chunks::write_loader`");
        let import = "import { compile, compilePacked } from 'modules';";
        Ok(fs::write(folder.join(LOADER), format!("{import}\n{loader}"))?)
    }

    /// Returns the file names of all chunks.
    pub(super) fn all(&self) -> impl Iterator<Item = &str> {
        self.loader.split("new URL(\"./").skip(1).filter_map(|rest| rest.split('"').next())
    }

    /// Returns the files that a split point loads. The loader lists the users of each shared chunk in a comment.
    pub(super) fn of(&self, point: &str) -> Result<Vec<&str>> {
        let shared = self.loader.split("/* ").filter_map(|rest| {
            let (users, rest) = rest.split_once(" */\nconst __")?;
            let is_used = users.split(", ").any(|user| user == point);
            if is_used { rest.split(' ').next() } else { None }
        });
        let own = format!("split_{point}");
        let names: Vec<&str> = shared.chain([&*own]).collect();
        let mut files: Vec<&str> =
            self.all().filter(|file| names.contains(&file.trim_end_matches(".wasm"))).collect();
        ensure!(!files.is_empty(), "web/src/bin/app.rs has no split point named `{point}`");

        let packs: BTreeSet<&str> =
            files.iter().filter_map(|file| self.packed.get(*file).copied()).collect();
        files.retain(|file| !self.packed.contains_key(*file));
        Ok(packs.into_iter().chain(files).collect())
    }
}

/// Prefixes bytes with their number in LEB128, as WebAssembly does for names and sections.
fn with_length(bytes: &[u8]) -> Vec<u8> {
    let mut prefixed = Vec::new();
    let mut length = bytes.len();
    while length >= 0x80 {
        prefixed.push(length.to_le_bytes()[0] | 0x80);
        length >>= 7;
    }
    prefixed.push(length.to_le_bytes()[0]);
    prefixed.extend(bytes);
    prefixed
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_split_point_loads_its_own_file_and_the_shared_chunks_that_are_not_empty() {
        let loader = r#"/* compare, lab */
const __chunk_1 = load(new URL("./chunk_1.wasm"));
/* compare, learn */
const __chunk_12 = load(new URL("./chunk_12.wasm"));
/* lab, learn */
const __chunk_3 = empty();
export const lab = load(new URL("./split_lab.wasm"));"#;
        let chunks = Chunks { loader: loader.to_owned(), packed: BTreeMap::new() };
        assert_eq!(chunks.of("lab").unwrap(), ["chunk_1.wasm", "split_lab.wasm"]);
        assert_eq!(chunks.of("learn").unwrap(), ["chunk_12.wasm"]);
        assert!(chunks.of("la").is_err());

        let packed = BTreeMap::from([
            ("chunk_1.wasm".to_owned(), PLAY_PACK),
            ("chunk_12.wasm".to_owned(), OTHER_PACK),
        ]);
        let chunks = Chunks { packed, ..chunks };
        assert_eq!(chunks.of("compare").unwrap(), [OTHER_PACK, PLAY_PACK]);
        assert_eq!(chunks.of("lab").unwrap(), [PLAY_PACK, "split_lab.wasm"]);
    }

    #[test]
    fn a_length_has_seven_bits_in_each_byte() {
        assert_eq!(with_length(b"ab"), b"\x02ab");
        assert_eq!(with_length(&[9; 300])[..3], [0xac, 0x02, 9]);
    }
}
