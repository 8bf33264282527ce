//! A mock system for the set-up: a checkout, a home folder and a PATH that contains only mock programs.
use std::fs;
use std::os::unix::fs::symlink;
use std::path::{Path, PathBuf};
use std::process::Command;

const PACKAGE: &str = env!("CARGO_MANIFEST_DIR");
/// The value of `NODEJS_ORG_MIRROR` in every run. Only a mock `curl` can receive it.
pub(crate) const MIRROR: &str = "file:///mock-mirror";

const TARGETS: [&str; 4] = [
    "wasm32-unknown-unknown",
    "x86_64-unknown-none",
    "x86_64-pc-windows-msvc",
    "aarch64-apple-darwin",
];

const NPM_FOLDERS: [&str; 7] = [
    "web/editor",
    "web/runner",
    "web/offline",
    "tests/e2e",
    "tests/tidy/lint",
    "tests/oracles/differential",
    "tests/oracles/sql",
];

/// Defines `provide FOLDER NAME`, with which a mock installer creates a mock program.
const PROVIDE: &str = r#"provide() { command -p mkdir -p "$1"; command -p ln -s "$0" "$1/$2"; }"#;

/// Has every subcommand, and creates the first program that `cargo install` is asked for.
const CARGO: &str = r#"
if [ "$1 $6" = "install --root" ]; then provide "$7/bin" "${8#--bin=}"; else [ "$2" = --version ]; fi"#;
const NPM: &str = r#"
if [ "$1" = ci ]; then command -p mkdir -p node_modules; else provide "$6/bin" wasm-opt; fi"#;
/// Passes every check, and creates virtual environments.
pub(crate) const PYTHON: &str = r#"
for last; do :; done
if [ "$2" = venv ]; then provide "$last/bin" python; provide "$last/bin" python3; fi"#;

/// Has an ordinary user, apt, the Rust targets, Node.js and Python, but no tools, browsers or Go.
pub(crate) struct System {
    pub(crate) folder: PathBuf,
}

pub(crate) struct Run {
    pub(crate) succeeded: bool,
    pub(crate) output: String,
    /// The calls of mock programs, one per line.
    pub(crate) calls: String,
}

impl System {
    pub(crate) fn new(name: &str) -> Self {
        let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join("setup").join(name);
        let _ = fs::remove_dir_all(&folder);
        for target in TARGETS {
            fs::create_dir_all(folder.join("lib/rustlib").join(target).join("lib")).unwrap();
        }

        let locks = NPM_FOLDERS.map(|folder| format!("{folder}/package-lock.json"));
        let others = [
            "Cargo.lock",
            "tests/browser/webdriver.json",
            "tests/tidy/lint/requirements.txt",
            "xtask/wheel/requirements.txt",
        ];
        for file in locks.iter().map(String::as_str).chain(others) {
            let copy = folder.join("checkout").join(file);
            fs::create_dir_all(copy.parent().unwrap()).unwrap();
            fs::copy(Path::new(PACKAGE).join("..").join(file), copy).unwrap();
        }

        Self { folder }
            .with("id", "echo 1000")
            .with("rustc", r#"echo "$HOME""#)
            .with("cargo", CARGO)
            .with("node", "echo v26.0.0")
            .with("npm", NPM)
            .with("python3", PYTHON)
            .knowing("python", PYTHON)
            .with("sudo", r#""$@""#)
            .with("env", r#"shift; "$@""#)
            .with("apt-get", "")
    }

    /// Adds or replaces a mock program on the PATH.
    pub(crate) fn with(self, name: &str, script: &str) -> Self {
        let program = self.folder.join(name);
        if !program.exists() {
            symlink(Path::new(PACKAGE).join("tests/mock.sh"), program).unwrap();
        }
        self.knowing(name, script)
    }

    /// Sets the behaviour of a program that a mock installer may create.
    pub(crate) fn knowing(self, name: &str, script: &str) -> Self {
        fs::write(self.folder.join(format!("{name}.sh")), format!("{PROVIDE}\n{script}")).unwrap();
        self
    }

    pub(crate) fn without(self, name: &str) -> Self {
        fs::remove_file(self.folder.join(name)).unwrap();
        self
    }

    /// Adds Chromium and its driver.
    pub(crate) fn with_browser(self) -> Self {
        self.with("chromium", "").with("chromedriver", "")
    }

    /// Adds a micromamba that installs only `program`, with this behaviour.
    pub(crate) fn with_prebuilt(self, program: &str, script: &str) -> Self {
        self.knowing(program, script).with("micromamba", &format!(r#"provide "$7/bin" {program}"#))
    }

    /// Makes Cargo report a target folder, as it does when `build.target-dir` is configured.
    pub(crate) fn with_own_target_folder(self) -> Self {
        let script =
            r#"[ "$1" = metadata ] && printf '{"target_directory":"%s/configured"}' "$HOME""#;
        self.with("cargo", script)
    }

    /// Returns whether the set-up has installed the npm packages of a folder.
    pub(crate) fn has_packages(&self, folder: &str) -> bool {
        self.folder.join("checkout").join(folder).join("node_modules/installed-from.json").exists()
    }

    pub(crate) fn run(&self, words: &str) -> Run {
        self.run_with(words, &[])
    }

    pub(crate) fn run_with(&self, words: &str, variables: &[(&str, &str)]) -> Run {
        let calls = self.folder.join("calls");
        fs::write(&calls, "").unwrap();

        let mut command = Command::new(env!("CARGO_BIN_EXE_xtask"));
        command.args(words.split(' ')).env_clear().envs(variables.iter().copied());
        command.env("PATH", &self.folder).env("HOME", &self.folder);
        command.env("CARGO_MANIFEST_DIR", self.folder.join("checkout/xtask"));
        let output = command.env("NODEJS_ORG_MIRROR", MIRROR).output().unwrap();

        Run {
            succeeded: output.status.success(),
            output: String::from_utf8([output.stdout, output.stderr].concat()).unwrap(),
            calls: fs::read_to_string(calls).unwrap(),
        }
    }
}

impl Run {
    pub(crate) fn called(&self, command: &str) -> bool {
        self.calls.lines().any(|line| line.starts_with(command))
    }

    #[track_caller]
    pub(crate) fn assert_printed(&self, text: &str) {
        assert!(self.output.contains(text), "`{text}` is not in:\n{}", self.output);
    }

    /// Returns the lines of the final error, one for each missing requirement.
    #[track_caller]
    pub(crate) fn advice(&self) -> Vec<&str> {
        let Some((_, lines)) = self.output.split_once("the set-up is incomplete:\n") else {
            panic!("the set-up did not fail:\n{}", self.output)
        };
        lines.lines().map(str::trim).collect()
    }

    /// Returns the only line of the final error.
    #[track_caller]
    pub(crate) fn only_advice(&self) -> &str {
        let lines = self.advice();
        assert_eq!(lines.len(), 1, "{lines:#?}");
        lines[0]
    }
}
