//! Runs the set-up with an empty cache and a PATH that contains only mock programs.
#![cfg(test)]
#![cfg(unix)]
#[path = "setup/system.rs"]
mod system;

use std::fs;

use system::{MIRROR, PYTHON, System};

/// Returns the contents of the log that a line of advice refers to.
fn log_in(advice: &str) -> String {
    let (_, rest) = advice.split_once("(see ").expect(advice);
    fs::read_to_string(rest.split_once("): ").expect(advice).0).unwrap()
}

#[test]
fn without_a_terminal_sudo_commands_are_shown_but_not_run() {
    let run = System::new("no-terminal").run("setup");
    for text in ["sudo apt-get update", "chromium chromium-driver", "firefox-esr", "--yes"] {
        run.assert_printed(text);
    }
    assert!(!run.succeeded && !run.called("sudo") && !run.called("apt-get"), "{}", run.calls);
}

#[test]
fn yes_runs_the_commands_that_were_shown() {
    let run = System::new("yes").run("--yes setup");
    assert!(run.called("sudo env") && run.called("apt-get install"), "{}", run.calls);
    for call in run.calls.lines().filter(|call| call.contains("apt-get")) {
        run.assert_printed(call);
    }
}

#[test]
fn sudo_runs_before_the_slow_installations() {
    let calls = System::new("order").run("setup --yes").calls;
    let last_question = calls.rfind("sudo").unwrap();
    for installer in ["cargo install", "npm ci", "-m pip"] {
        assert!(calls.find(installer).unwrap() > last_question, "{calls}");
    }
}

#[test]
fn root_is_not_asked_and_does_not_use_sudo() {
    let run = System::new("root").with("id", "echo 0").run("setup");
    assert!(run.called("apt-get install") && !run.called("sudo"), "{}", run.calls);
}

#[test]
fn a_wrong_password_fails_once() {
    let run = System::new("password").with("sudo", "exit 1").run("setup -y");
    assert_eq!(run.calls.matches("sudo").count(), 1, "{}", run.calls);
}

#[test]
fn missing_system_packages_prevent_no_other_installation() {
    let with_sudo = "run `sudo apt-get update && sudo apt-get install golang-go`, or ";
    let as_root = "run `apt-get update && apt-get install golang-go` as root, or ";
    let cases = [
        (System::new("unasked"), "setup", with_sudo),
        (System::new("refused").with("sudo", "exit 1"), "setup -y", with_sudo),
        (System::new("apt-fails").with("apt-get", "exit 100"), "setup -y", with_sudo),
        (System::new("no-sudo").without("sudo"), "setup -y", as_root),
        (System::new("no-apt").without("apt-get"), "setup -y", ""),
    ];

    for (system, words, with_apt) in cases {
        let run = system.run(words);
        let go =
            format!("missing Go 1.19 or newer: {with_apt}install Go (https://go.dev/doc/install)");
        assert!(run.advice().contains(&go.as_str()), "{}", run.output);

        run.assert_printed("installed wasm-bindgen-cli");
        run.assert_printed("installed maturin");
        assert!(system.has_packages("web/editor") && system.has_packages("tests/oracles/sql"));
    }
}

#[test]
fn the_output_of_apt_is_shown_only_after_a_failure() {
    for (name, status, is_shown) in [("apt-quiet", 0, false), ("apt-loud", 100, true)] {
        let system = System::new(name).with("apt-get", &format!("echo Unpacking; exit {status}"));
        let output = system.run("setup --for test --yes").output;
        assert_eq!(output.contains("Unpacking"), is_shown, "{output}");
    }
}

#[test]
fn a_failed_installation_names_its_log_and_does_not_stop_the_next() {
    let npm = "case $PWD in */editor) echo offline; exit 1;; esac; command -p mkdir node_modules";
    let system = System::new("npm-fails").with("npm", npm);
    let run = system.run("setup --for serve");

    assert!(log_in(run.only_advice()).contains("offline"));
    assert!(run.only_advice().ends_with("run `cargo xtask setup --for serve`"), "{}", run.output);
    assert!(system.has_packages("web/runner") && !system.has_packages("web/editor"));
}

#[test]
fn a_rustup_failure_does_not_install_another_compiler() {
    let system = System::new("rustup").with("rustc", "").with("rustup", "echo offline; exit 1");
    let run = system.run("setup --for serve --yes");

    run.assert_printed("run `rustup target add wasm32-unknown-unknown`");
    assert!(log_in(run.only_advice()).contains("offline"));
    assert!(!run.called("sudo") && system.has_packages("web/editor"), "{}", run.calls);
}

#[test]
fn without_rustup_the_library_is_built_from_the_source_on_conda_forge() {
    let rustc = r#"case $1 in -vV) echo "host: mock"; echo "release: 1.100.1";; *) echo "$HOME/rust";; esac"#;
    let micromamba = r#"command -p mkdir -p "$8/lib/rustlib/src""#;
    let cargo = r#"
        folder="$CARGO_TARGET_DIR/wasm32-unknown-unknown/any/layout"
        command -p mkdir -p "$folder"; : > "$folder/libstd.rlib"
        echo "{\"filenames\":[\"$folder/libstd.rlib\",\"/host/libcc.rlib\"]}""#;
    let system = System::new("source")
        .with("rustc", rustc)
        .with("micromamba", micromamba)
        .with("cargo", cargo);

    let sysroot = system.folder.join("rust");
    for folder in ["bin", "lib/rustlib/mock/bin", "lib/rustlib/mock/lib"] {
        fs::create_dir_all(sysroot.join(folder)).unwrap();
    }
    for program in ["rustc", "cargo"] {
        fs::hard_link(system.folder.join(program), sysroot.join("bin").join(program)).unwrap();
    }

    let run = system.run("setup --for serve --yes");
    assert!(run.succeeded && !run.called("apt-get"), "{}", run.output);
    assert!(run.calls.contains("rust-src==1.100.1") && run.calls.contains("-Zbuild-std"));
    system.run("env").assert_printed("rust-1.100.1-layout-");
}

#[test]
fn the_quick_tests_need_only_node_python_and_a_browser() {
    // Without `ensurepip`, as on Debian without python3-venv.
    let python = r#"case "$2" in *ensurepip*) exit 1;; esac"#;
    let system = System::new("quick").with_browser().with("python3", python).with("curl", "exit 1");
    let run = system.run("setup --for test --yes");

    assert!(run.succeeded, "{}", run.output);
    assert!(!run.called("curl") && !run.called("sudo"), "{}", run.calls);
    system.run("setup --for test").assert_printed("everything is installed");
}

#[test]
fn node_comes_from_conda_forge_before_the_official_archive() {
    let system = System::new("conda-node").without("node").with("curl", "exit 1");
    let run = system.with_prebuilt("node", "echo v26.10.0").run("setup --for serve");
    assert!(run.succeeded && run.called("npm ci") && !run.called("curl"), "{}", run.output);
}

#[test]
fn a_node_archive_with_another_sum_is_not_unpacked() {
    let curl = r#"while [ "$1" != --output ]; do shift; done; echo login page > "$2""#;
    let system = System::new("node-sum").with("node", "echo v18.20.4").with("curl", curl);
    let run = system.with("tar", "").with("micromamba", "exit 1").run("setup --for serve");

    assert!(run.calls.contains(&format!("--url {MIRROR}/v26.")), "{}", run.calls);
    assert!(log_in(run.only_advice()).contains("SHA-256"));
    assert!(!run.called("tar") && !run.called("npm"), "{}", run.calls);
}

#[test]
fn without_node_the_other_tools_are_still_compiled() {
    let run = System::new("node").with("node", "echo v18.20.4").run("setup --for build --yes");

    assert!(run.only_advice().contains("install Node.js 26 or newer"), "{}", run.output);
    assert!(log_in(run.only_advice()).contains("`curl` is needed"));
    assert!(run.called("cargo install") && !run.called("sudo"), "{}", run.calls);
}

#[test]
fn an_old_node_package_is_left_out_of_the_system_packages() {
    // As on a fresh system, apt knows no version until its lists are updated.
    let system = System::new("old-package")
        .without("node")
        .with("apt-get", r#"echo 'echo Version: 18.20.4+dfsg-1' > "$HOME/apt-cache.sh""#)
        .with("apt-cache", "exit 100");

    let run = system.run("setup --yes");
    assert!(
        run.calls.contains(" golang-go\n") && !run.calls.contains("nodejs npm"),
        "{}",
        run.calls
    );
    assert!(!system.run("setup --for serve --yes").called("apt-get"));
}

#[test]
fn a_recent_node_package_is_installed_if_the_download_fails() {
    let system = System::new("new-package")
        .without("node")
        .with("curl", "exit 6")
        .with("apt-cache", "echo Version: 26.3.1+dfsg-1")
        .with("apt-get", r#"if [ "$1" = install ]; then provide "$HOME" node; fi"#);

    let run = system.run("setup --for serve --yes");
    assert!(
        run.succeeded && run.called("curl") && system.has_packages("web/editor"),
        "{}",
        run.output
    );
}

#[test]
fn python_is_found_under_its_other_names() {
    for name in ["python", "py"] {
        let system = System::new(name).with_browser().without("python3").with(name, PYTHON);
        let run = system.run("setup");
        run.assert_printed("installed the python3 command");
        assert!(run.called(&format!("{name} -m venv")), "{}", run.output);
    }
}

#[test]
fn on_ubuntu_the_advice_is_to_install_chrome() {
    let system = System::new("ubuntu").with("apt-cache", "echo Version: 13ubuntu10");
    let run = system.run("setup --for test --yes");

    let advice = run.only_advice();
    assert!(advice.starts_with("missing Chrome or Chromium: install Chrome"), "{advice}");
    assert!(!run.called("apt-get"), "{}", run.calls);
}

#[test]
fn chromium_needs_the_driver_of_its_distribution() {
    let run = System::new("chromium").with("chromium", "").run("setup --for test");
    assert!(run.only_advice().starts_with("missing chromedriver"), "{}", run.output);
    assert!(run.only_advice().contains("chromium-driver"), "{}", run.output);
}

#[cfg(any(target_arch = "x86_64", target_os = "macos"))]
#[test]
fn chrome_needs_no_installed_driver() {
    let run = System::new("chrome").with("google-chrome", "").run("setup --for test --yes");
    assert!(run.succeeded && !run.called("apt-get"), "{}", run.output);
}

/// Returns a system whose wasm-pack prints the capabilities that it is given.
fn with_wasm_pack(name: &str) -> System {
    let script =
        r#"echo 0.14.0; [ "$1" != test ] || command -p cat "$WASM_BINDGEN_TEST_WEBDRIVER_JSON""#;
    System::new(name).with("wasm-pack", script)
}

#[test]
fn the_component_tests_get_a_chrome_that_only_the_variable_names() {
    let system = with_wasm_pack("named").with("my browser", "").with("chromedriver", "");
    let chrome = system.folder.join("my browser").display().to_string();
    let run = system.run_with("test browser", &[("CHROME", &chrome)]);

    run.assert_printed(&format!(r#""binary":"{chrome}""#));
    run.assert_printed("--disable-gpu");
    assert!(run.succeeded && run.called("wasm-pack test --headless --chrome "), "{}", run.calls);
}

#[test]
fn the_component_tests_use_firefox_only_without_chrome_or_its_driver() {
    let cases = [
        (with_wasm_pack("firefox"), "--firefox"),
        (with_wasm_pack("no-driver").with("chromium", ""), "--firefox"),
        (with_wasm_pack("both").with_browser(), "--chrome"),
    ];
    for (system, flag) in cases {
        let run = system.with("firefox", "").run("test browser");
        assert!(run.called(&format!("wasm-pack test --headless {flag} ")), "{}", run.output);
    }
}

#[test]
fn the_documentation_calls_wasm_pack_as_the_step_does() {
    let calls = with_wasm_pack("readme").with_browser().run("test browser").calls;
    let (_, arguments) = calls.lines().last().unwrap().split_once(" tests/browser ").unwrap();
    let readme = include_str!("../../README.md");
    let contributing = include_str!("../../CONTRIBUTING.md").replace('"', "");
    let command = "wasm-pack test --headless --chrome tests/browser";

    assert!(arguments.contains(".runner="), "{arguments}");
    assert!(readme.lines().any(|line| line == command));
    assert!(contributing.contains(&format!("{command} {arguments}\n")), "{arguments}");
}

#[test]
fn a_variable_that_names_no_browser_is_reported() {
    let system = System::new("variable").with_browser();
    let run = system.run_with("setup --for test --yes", &[("CHROME", "absent")]);
    assert!(run.only_advice().contains("CHROME names no file"), "{}", run.output);
    assert!(!run.called("apt-get"), "{}", run.calls);
}

#[test]
fn another_binaryen_on_the_path_is_not_used() {
    let system = System::new("binaryen").with("wasm-opt", "echo wasm-opt version 132");
    let run = system.run("setup --for build");
    assert!(run.succeeded && run.calls.contains(" binaryen@121.0.0\n"), "{}", run.calls);
}

#[test]
fn only_the_programs_that_are_used_are_compiled() {
    let calls = System::new("programs").run("setup --for build").calls;
    let flags = "--bin=wasm-bindgen --bin=wasm-bindgen-test-runner wasm-bindgen-cli@";
    assert!(calls.contains(flags), "{calls}");
}

#[test]
fn a_suitable_installed_tool_is_preferred() {
    let system = System::new("installed").with_browser().with("micromamba", "");
    let run = system.with("wasm-pack", "echo wasm-pack 0.14.1").run("setup --for test");
    assert!(run.succeeded && !run.called("micromamba"), "{}", run.output);
}

#[test]
fn a_prebuilt_tool_is_downloaded_once_from_conda_forge() {
    let system = System::new("prebuilt").with_browser().with_prebuilt("wasm-pack", "echo 0.14.0");
    let run = system.run("setup --for test");

    assert!(run.succeeded && !run.calls.contains("wasm-pack@"), "{}", run.output);
    assert!(run.called("micromamba create --yes --override-channels --channel conda-forge"));
    assert!(!system.run("setup --for test").called("micromamba"));
}

#[test]
fn a_prebuilt_tool_that_does_not_run_is_compiled() {
    let system = System::new("broken").with_browser().with_prebuilt("wasm-pack", "exit 127");
    let run = system.run("setup --for test");
    run.assert_printed("does not run on this system");
    assert!(run.succeeded && run.calls.contains("wasm-pack@"), "{}", run.calls);
}

#[test]
fn postgres_is_installed_once() {
    let system = System::new("postgres");
    let folder = system.folder.to_str().unwrap().to_owned();
    let variables = [("POSTGRES_BIN", folder.as_str())];
    system.run_with("setup", &variables).assert_printed("missing PostgreSQL: set POSTGRES_BIN");

    let system = system.with("apt-get", r#"cd "$HOME"; command -p touch initdb pg_ctl psql"#);
    assert!(system.run_with("setup --yes", &variables).calls.contains(" postgresql\n"));
    assert!(!system.run_with("setup --yes", &variables).calls.contains(" postgresql\n"));
}

#[test]
fn a_missing_tool_skips_only_its_own_step_and_fails_in_ci() {
    let system = System::new("skipped").with("cargo", "");
    let run = system.run("test fmt go");
    run.assert_printed("skipped: missing Go 1.19 or newer: run `sudo apt-get update");
    run.assert_printed("Steps: 1 passed, 0 failed, 1 skipped (go)\n");
    assert!(run.succeeded && run.called("cargo fmt --all --check"), "{}", run.output);

    assert!(!system.run_with("test fmt go", &[("CI", "true")]).succeeded);
}

#[test]
fn the_sudo_question_comes_before_the_first_step() {
    let run = System::new("question").with("cargo", "").run("test tidy go");
    let position = |text| run.output.find(text).unwrap();
    assert!(position("sudo apt-get update") < position("=== tidy"), "{}", run.output);
}

#[test]
fn a_failed_step_fails_the_command_and_shows_its_output_and_its_counts() {
    let cargo =
        r#"[ "$1" != test ] || { echo "test result: FAILED. 4 passed; 1 failed;"; exit 1; }"#;
    let run = System::new("failed").with("cargo", cargo).run("test fmt tidy");

    run.assert_printed("test result: FAILED");
    run.assert_printed(
        "cargo xtask test tidy\n\nTests: 4 passed, 1 failed\nSteps: 1 passed, 1 failed",
    );
    assert!(!run.succeeded);
}

#[test]
fn the_target_folder_comes_from_cargo() {
    let system = System::new("target").with_own_target_folder();
    system.run("test tidy");
    assert!(system.folder.join("configured/xtask/tidy.txt").exists());
}
