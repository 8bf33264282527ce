//! `cargo xtask bench sagas`: times `coordinator saga check --exec` on ten sequential steps.
use std::fs;

use anyhow::Result;

use super::programs::{ROUNDS, median, prepare, seconds};
use crate::files::root;
use crate::python;
use crate::setup::{self, Purpose};

/// Each template, with the extension of its source.
const KITS: [(&str, &str); 3] = [("python", "py"), ("javascript", "mjs"), ("temporal", "py")];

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
    Ok(())
}
