//! `cargo xtask bench sagas`: times `coordinator saga check` on ten sequential steps as code, and on nested Map states.
use std::fs;

use anyhow::Result;

use super::programs::{ROUNDS, median, prepare, seconds, seconds_to_exit};
use crate::files::root;
use crate::python;
use crate::setup::{self, Purpose};

/// Each template, with the extension of its source.
const KITS: [(&str, &str); 3] = [("python", "py"), ("javascript", "mjs"), ("temporal", "py")];
const NESTED_MAP: &str = "nested-map.json";

pub(crate) fn bench() -> Result<()> {
    let environment = setup::set_up(Purpose::SagaCode)?;
    let folder = prepare("bench-sagas")?;
    let python = python::TESTS.program("python")?.display().to_string();
    println!("ten sequential steps as code (target: about 3 s)");
    println!("wall time, median of {ROUNDS}; keep the machine quiet");
    for (kit, extension) in KITS {
        seconds(&environment, &folder, ["saga", "new", kit, "--output", kit])?;
        let main = format!("{kit}/main.{extension}");
        fs::copy(root().join(format!("xtask/bench/sagas/{kit}.{extension}")), folder.join(&main))?;
        let interpreter = if extension == "py" { &python } else { "node" };
        let check = ["saga", "check", "--exec", "--", interpreter, &main];
        let times = (0..ROUNDS).map(|_| seconds(&environment, &folder, check));
        println!("  {kit}: {:.2} s", median(times.collect::<Result<_>>()?));
    }
    println!("five tasks in two nested Map states (target: 3 s)");
    fs::copy(root().join("xtask/bench/sagas").join(NESTED_MAP), folder.join(NESTED_MAP))?;
    // The definition has defects.
    let times = (0..ROUNDS)
        .map(|_| seconds_to_exit(1, &environment, &folder, ["saga", "check", NESTED_MAP]));
    println!("  {NESTED_MAP}: {:.2} s", median(times.collect::<Result<_>>()?));
    Ok(())
}
