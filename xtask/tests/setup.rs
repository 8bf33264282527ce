//! Runs the set-up with an empty cache and a PATH that contains only mock programs.
#![cfg(test)]
#![cfg(unix)]
use std::fs;
use std::os::unix::fs::symlink;
use std::path::{Path, PathBuf};
use std::process::Command;

/// A mock system with an ordinary user, both Rust targets and Node.js, but no tools or browsers.
struct System {
    folder: PathBuf,
}

struct Run {
    succeeded: bool,
    output: String,
    /// The calls of mock programs, one per line.
    calls: String,
}

impl System {
    fn new(name: &str) -> Self {
        let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join("setup").join(name);
        let _ = fs::remove_dir_all(&folder);
        for target in ["wasm32-unknown-unknown", "thumbv7em-none-eabi"] {
            fs::create_dir_all(folder.join("lib/rustlib").join(target).join("lib")).unwrap();
        }
        Self { folder }
            .with("id", "echo 1000")
            .with("rustc", r#"echo "$HOME""#)
            .with("node", "echo v22.13.0")
            .with("npm", "exit 1")
            .with("cargo", "exit 1")
            .with("sudo", r#""$@""#)
            .with("env", r#"shift; "$@""#)
            .with("apt-get", "")
    }

    /// Adds or replaces a mock program.
    fn with(self, name: &str, script: &str) -> Self {
        fs::write(self.folder.join(format!("{name}.sh")), script).unwrap();
        let program = self.folder.join(name);
        if !program.exists() {
            symlink(Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/mock.sh"), program).unwrap();
        }
        self
    }

    /// Adds a micromamba that installs a cargo-deny with this behaviour.
    fn with_prebuilt_deny(self, script: &str) -> Self {
        fs::write(self.folder.join("cargo-deny.sh"), script).unwrap();
        self.with(
            "micromamba",
            r#"command -p mkdir -p "$7/bin"; command -p ln -s "$0" "$7/bin/cargo-deny""#,
        )
    }

    /// Makes Cargo report a target folder, as it does when `build.target-dir` is configured.
    fn with_own_target_folder(self) -> Self {
        let script =
            r#"[ "$1" = metadata ] && printf '{"target_directory":"%s/configured"}' "$HOME""#;
        self.with("cargo", script)
    }

    fn run(&self, words: &str) -> Run {
        self.run_with(words, &[])
    }

    fn run_with(&self, words: &str, variables: &[(&str, &str)]) -> Run {
        let calls = self.folder.join("calls");
        fs::write(&calls, "").unwrap();
        let mut command = Command::new(env!("CARGO_BIN_EXE_xtask"));
        command.args(words.split(' ')).env_clear().envs(variables.iter().copied());
        let output = command.env("PATH", &self.folder).env("HOME", &self.folder).output().unwrap();
        Run {
            succeeded: output.status.success(),
            output: String::from_utf8([output.stdout, output.stderr].concat()).unwrap(),
            calls: fs::read_to_string(calls).unwrap(),
        }
    }
}

impl Run {
    fn called(&self, command: &str) -> bool {
        self.calls.lines().any(|line| line.starts_with(command))
    }

    #[track_caller]
    fn assert_printed(&self, text: &str) {
        assert!(self.output.contains(text), "`{text}` is not in:\n{}", self.output);
    }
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
fn a_rustup_failure_does_not_install_a_compiler_unasked() {
    let system = System::new("rustup").with("rustc", "").with("rustup", "echo offline; exit 1");
    // With Debian's compiler installed, the set-up would really build its library.
    if !Path::new("/usr/lib/rustlib/src/rust").exists() {
        let run = system.run("setup --for serve");
        run.assert_printed("offline");
        run.assert_printed("rustc-web");
        assert!(!run.succeeded && !run.called("sudo"), "{}", run.calls);
    }
}

#[test]
fn an_old_node_is_reported_before_anything_is_compiled() {
    let run = System::new("node").with("node", "echo v18.20.4").run("setup --for build --yes");
    run.assert_printed("install Node.js 20.19 or newer");
    assert!(!run.succeeded && !run.called("cargo") && !run.called("sudo"), "{}", run.calls);
}

#[test]
fn a_suitable_installed_tool_is_preferred() {
    let system = System::new("installed").with("micromamba", "");
    let run = system.with("cargo-deny", "echo cargo-deny 0.20.1").run("test deny");
    assert!(run.succeeded && !run.called("micromamba"), "{}", run.output);
}

#[test]
fn a_prebuilt_tool_is_downloaded_once_from_conda_forge() {
    let system = System::new("prebuilt").with_prebuilt_deny("echo cargo-deny 0.19.0");
    let run = system.run("test deny");
    assert!(run.succeeded && run.called("cargo-deny --workspace check"), "{}", run.output);
    assert!(run.called("micromamba create --yes --override-channels --channel conda-forge"));
    assert!(!system.run("test deny").called("micromamba"));
}

#[test]
fn a_prebuilt_tool_that_does_not_run_is_compiled() {
    let run = System::new("broken").with_prebuilt_deny("exit 127").run("test deny");
    run.assert_printed("does not run on this system");
    assert!(run.called("cargo install"), "{}", run.calls);
}

#[test]
fn a_skipped_step_fails_in_ci() {
    let system = System::new("skipped");
    assert!(system.run("test fmt").succeeded);
    assert!(!system.run_with("test fmt", &[("CI", "true")]).succeeded);
}

#[test]
fn an_old_node_package_is_not_installed() {
    // As on a fresh system, apt knows no version until its lists are updated.
    let system = System::new("old-package")
        .with("apt-get", r#"echo 'echo Version: 18.20.4+dfsg-1' > "$HOME/apt-cache.sh""#)
        .with("apt-cache", "exit 100");
    fs::remove_file(system.folder.join("node")).unwrap();
    for needs_update in [true, false] {
        let run = system.run("setup --yes");
        assert!(!run.succeeded && !run.called("apt-get install"), "{}", run.calls);
        assert_eq!(run.called("apt-get update"), needs_update);
        run.assert_printed("install Node.js 20.19 or newer");
    }
}

#[test]
fn a_failed_installation_blocks_only_the_steps_that_need_it() {
    let system = System::new("partial").with_prebuilt_deny("echo cargo-deny 0.19.0");
    let run = system.with_own_target_folder().run("test deny e2e");
    run.assert_printed("1 passed, 0 skipped, 1 failed");
    run.assert_printed("NOT RUN, since the set-up failed");
}

#[test]
fn the_target_folder_comes_from_cargo() {
    let system = System::new("target").with_own_target_folder();
    system.run("test fmt deny");
    assert!(system.folder.join("configured/xtask/fmt.txt").exists());
}

#[test]
fn the_sql_step_installs_postgres_and_is_skipped_without_it() {
    let system = System::new("postgres");
    let folder = system.folder.to_str().unwrap().to_owned();
    let variables = [("POSTGRES_BIN", folder.as_str())];
    system.run_with("test sql", &variables).assert_printed("skipped: PostgreSQL was not found");

    let system = system.with("apt-get", r#"cd "$HOME"; command -p touch initdb pg_ctl psql"#);
    let run = system.run_with("test sql --yes", &variables);
    assert!(run.calls.contains(" postgresql\n") && run.called("node --test"), "{}", run.calls);
    assert!(!system.run_with("test sql --yes", &variables).called("apt-get"));
}
