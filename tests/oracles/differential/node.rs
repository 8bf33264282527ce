//! Runs the scripts that drive the reference interpreter.

use std::{
    io::Write,
    process::{Command, Stdio},
};

use serde::{Serialize, de::DeserializeOwned};

/// Runs a script of this folder, which prints a result for each case.
pub(crate) fn node<T: DeserializeOwned>(script: &str, cases: &[impl Serialize]) -> Vec<T> {
    const ADVICE: &str = "this test needs Node.js and its packages: run `cargo xtask setup`";
    let script = format!("{}/../tests/oracles/differential/{script}", env!("CARGO_MANIFEST_DIR"));
    let mut node = Command::new("node");
    let mut node =
        node.arg(script).stdin(Stdio::piped()).stdout(Stdio::piped()).spawn().expect(ADVICE);
    node.stdin.take().unwrap().write_all(&serde_json::to_vec(cases).unwrap()).expect(ADVICE);
    let output = node.wait_with_output().unwrap();
    assert!(output.status.success(), "the reference interpreter failed; {ADVICE}");
    let results: Vec<T> = serde_json::from_slice(&output.stdout).unwrap();
    assert_eq!(results.len(), cases.len());
    results
}
