//! Rebuilds the crate when a task changes, which `include_dir!` cannot request by itself.

fn main() {
    println!("cargo::rerun-if-changed=tasks");
}
