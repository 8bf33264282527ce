//! Says whether the page is built in parts: `cargo xtask` does, which can take the program apart.
fn main() {
    println!("cargo::rustc-check-cfg=cfg(in_parts)");
    println!("cargo::rerun-if-env-changed=COORDINATOR_IN_PARTS");
    if std::env::var_os("COORDINATOR_IN_PARTS").is_some() {
        println!("cargo::rustc-cfg=in_parts");
        println!("cargo::rustc-link-arg-bins=--emit-relocs");
    }
}
