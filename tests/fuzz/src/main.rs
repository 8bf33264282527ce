//! The libFuzzer entry point. `cargo xtask fuzz` names the target and its folder in the environment.

#![no_main]

use std::{env, path::Path, sync::LazyLock};

use coordinator_fuzz::Target;

static TARGET: LazyLock<&Target> = LazyLock::new(|| {
    let name = env::var("FUZZ_TARGET").expect("`FUZZ_TARGET` is set");
    Target::named(&name).expect("`FUZZ_TARGET` names a target")
});

fn prepare() {
    let folder = env::var_os("FUZZ_FOLDER").expect("`FUZZ_FOLDER` is set");
    TARGET.prepare(Path::new(&folder)).expect("`FUZZ_FOLDER` is writable");
}

libfuzzer_sys::fuzz_target!(init: prepare(), |input| {
    (TARGET.run)(input);
});
