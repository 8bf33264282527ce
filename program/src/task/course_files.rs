//! Recognises unedited copies of the task files that releases have shipped.
//!
//! Nothing in such a file distinguishes its outdated specification or hints from a teacher's own.

use crc::{CRC_32_ISO_HDLC, Crc, NoTable};

const CRC: Crc<u32, NoTable> = Crc::<u32, NoTable>::new(&CRC_32_ISO_HDLC);

/// The checksum of each file in `tests/stored_data/*/tasks`.
#[rustfmt::skip]
const CHECKSUMS: &[u32] = &[
    // 61d0cad4
    0x38d2_e0c7, 0x9534_6e3a, 0x0df6_20de, 0x397a_baef, 0x36dc_b874,
    0x71b9_530e, 0xeda3_68df, 0x8405_95ac, 0xd1ae_aecf, 0xde4e_c110,
    0x440b_ff00, 0xeb70_b9d1, 0x6ea1_1241, 0x8d89_e8c9, 0xbd49_2d21,
    // 1d24d1ab
    0x29e9_f75e, 0xcbb2_f4b4, 0x2b3c_a404, 0x1886_e80d, 0x0aea_d406,
    0xa129_4ff9, 0xfeb7_79d6, 0xd80c_d04c, 0x446a_15a4, 0xf24f_8948,
    0x2b86_6d8c, 0x7b61_2472, 0x11e2_7834, 0xcf22_bf57, 0xa435_ee05,
    // 2e9d9141
    0x788f_2bfc,
];

/// Returns whether a text, whose lines end in `\n`, is an unedited task file of the course.
pub(super) fn is_unedited(text: &str) -> bool {
    CHECKSUMS.contains(&checksum(text))
}

fn checksum(text: &str) -> u32 {
    CRC.checksum(text.trim_start_matches('\u{feff}').trim().as_bytes())
}

#[cfg(test)]
mod tests {
    use std::fs;

    use super::*;

    #[test]
    fn every_recorded_task_file_has_its_checksum() {
        let releases = fs::read_dir("../tests/stored_data").unwrap().flatten();
        let folders = releases.filter_map(|it| fs::read_dir(it.path().join("tasks")).ok());
        let files: Vec<_> = folders.flatten().map(|file| file.unwrap().path()).collect();

        for file in &files {
            let sum = checksum(&fs::read_to_string(file).unwrap());
            assert!(CHECKSUMS.contains(&sum), "add {sum:#010x} for {}", file.display());
        }
        assert_eq!(files.len(), CHECKSUMS.len());
    }
}
