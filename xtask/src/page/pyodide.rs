//! Writes the site's copy of Pyodide, and `python.json`, which lists its files.
use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};

use anyhow::{Context, Result};
use base64::prelude::{BASE64_STANDARD, Engine};

use super::runner::SOURCES;
use super::{source, wasm};
use crate::environment::Environment;
use crate::files::root;
use crate::npm::lock;
use crate::process::run;
use crate::stamp::{self, Inputs};

/// The start of the URL of Pyodide's files, which the page downloads and caches only on request.
pub(super) const URL_PREFIX: &str = "runner/pyodide-";

/// The files that are copied from the npm package.
const UNCHANGED: [&str; 4] =
    ["pyodide.mjs", "pyodide.asm.mjs", "pyodide-lock.json", "pyodide.asm.wasm"];
const LIBRARY: &str = "python_stdlib.zip";
const BYTECODE_SCRIPT: &str = "web/runner/bytecode/write.mjs";

/// Writes Pyodide into the runner's folder of a site.
pub(super) fn write(environment: &Environment, runner: &Path) -> Result<()> {
    let packages = lock::packages(&root().join(SOURCES))?;
    let package = packages.iter().find(|package| package.name == "pyodide");
    let package = package.with_context(|| format!("{SOURCES} must depend on pyodide"))?;

    let read =
        |file: PathBuf| fs::read(&file).with_context(|| format!("cannot read {}", file.display()));
    let mut files = BTreeMap::new();
    for name in UNCHANGED {
        files.insert(name, read(root().join(SOURCES).join(&package.path).join(name))?);
    }
    files.insert(LIBRARY, read(library_with_bytecode(environment, &package.version)?)?);

    let name = folder_name(&package.version, &files);
    let folder = runner.join(&name);
    fs::create_dir_all(&folder)?;
    for (name, content) in &files {
        fs::write(folder.join(name), content)?;
    }
    let notice = source("web/runner/pyodide-notice.txt")?.replace("{version}", &package.version);
    fs::write(folder.join("NOTICE.txt"), notice)?;

    let entries: Vec<String> = files.iter().map(|(name, content)| entry(name, content)).collect();
    let manifest = format!(r#"{{"folder":"{name}","files":[{}]}}"#, entries.join(","));
    Ok(fs::write(runner.join("python.json"), manifest)?)
}

/// Adds the bytecode of the modules that a start imports to the standard library, and returns the path of the result.
fn library_with_bytecode(environment: &Environment, version: &str) -> Result<PathBuf> {
    let library = wasm::work_folder("pyodide")?.join(LIBRARY);
    // Together with the version, these files determine the list of modules.
    let inputs = Inputs::new().value(&version).sources(&[
        "web/runner/bytecode",
        "web/runner/sandbox/host.py",
        "program/kits/python/coordinator.py",
    ])?;

    stamp::update(&library, &library, &inputs, || {
        run(environment.command("node")?.arg(BYTECODE_SCRIPT).arg(&library))
    })?;
    Ok(library)
}

/// Returns a name that changes with the files, because browsers never revalidate their copy. The hash is SHA-256, so
/// that another version of Rust does not make visitors download equal files again.
fn folder_name(version: &str, files: &BTreeMap<&str, Vec<u8>>) -> String {
    let mut hash = hmac_sha256::Hash::new();
    for content in files.values() {
        hash.update(content);
    }

    let digest = hash.finalize();
    let prefix = u64::from_be_bytes(std::array::from_fn(|index| digest[index]));
    format!("pyodide-{version}-{prefix:016x}")
}

/// Returns a file's entry in `python.json`, which `web/runner/python-cache.js` reads.
fn entry(name: &str, content: &[u8]) -> String {
    // A host may rewrite the text files.
    let is_binary = Path::new(name).extension().is_some_and(|it| it == "wasm" || it == "zip");
    let checksum = if is_binary {
        format!(r#","sha256":"{}""#, BASE64_STANDARD.encode(hmac_sha256::Hash::hash(content)))
    } else {
        String::new()
    };
    format!(r#"{{"name":"{name}","bytes":{}{checksum}}}"#, content.len())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn another_library_gets_another_folder() {
        let name = |library: &[u8]| folder_name("1.0", &[(LIBRARY, library.to_vec())].into());
        assert_eq!(name(b"abc"), "pyodide-1.0-ba7816bf8f01cfea");
        assert_ne!(name(b"abd"), name(b"abc"));
    }
}
