//! Makes the names of a module's imports compress well.
//!
//! wasm-bindgen ends each name with a hash, which is stored in both the module and its script. The hashes do not
//! compress, and make up a fiftieth of the first load.
use std::collections::BTreeMap;
use std::fs;
use std::path::Path;

use anyhow::Result;

const PREFIX: &[u8] = b"__wbg_";
const HASH_LENGTH: usize = 16;

/// Replaces each hash with a number of the same length, so that no offset in the module changes.
pub(super) fn replace_hashes(script: &Path, module: &Path) -> Result<()> {
    let mut hashes = Hashes::new();
    for file in [script, module] {
        let mut bytes = fs::read(file)?;
        number_hashes(&mut bytes, &mut hashes);
        fs::write(file, bytes)?;
    }
    Ok(())
}

/// The hashes that have followed each name, in order of appearance.
type Hashes = BTreeMap<Vec<u8>, Vec<Vec<u8>>>;

fn number_hashes(bytes: &mut [u8], hashes: &mut Hashes) {
    for start in 0..bytes.len() {
        if !bytes[start..].starts_with(PREFIX) {
            continue;
        }

        // In a module, the kind of an import follows its name, and is no letter or digit.
        let is_in_name = |byte: &&u8| byte.is_ascii_alphanumeric() || **byte == b'_';
        let length = bytes[start..].iter().take_while(is_in_name).count();
        let (stem, hash) =
            bytes[start..start + length].split_at_mut(length.saturating_sub(HASH_LENGTH));
        if !stem.ends_with(b"_") || !hash.iter().all(u8::is_ascii_hexdigit) {
            continue;
        }

        let known = hashes.entry(stem.to_vec()).or_default();
        let number = known.iter().position(|other| other == hash).unwrap_or_else(|| {
            known.push(hash.to_vec());
            known.len() - 1
        });
        hash.copy_from_slice(format!("{number:0HASH_LENGTH$}").as_bytes());
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn both_files_get_the_same_distinct_names() {
        let mut hashes = Hashes::new();
        let mut numbered = |text: &str| {
            let mut bytes = text.as_bytes().to_vec();
            number_hashes(&mut bytes, &mut hashes);
            String::from_utf8(bytes).unwrap()
        };

        assert_eq!(
            numbered("{__wbg_get_c25d447a39f5578f:f,__wbg_get_a6dfe792ff282f10:g}"),
            "{__wbg_get_0000000000000000:f,__wbg_get_0000000000000001:g}"
        );
        assert_eq!(numbered("__wbg_get_a6dfe792ff282f10\0"), "__wbg_get_0000000000000001\0");
        for other in ["__wbg_ptr", "__wbg_get_imports_of_a_long_name()", "get_a6dfe792ff282f10"] {
            assert_eq!(numbered(other), other);
        }
    }
}
