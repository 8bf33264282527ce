//! Finds out whether a shell or `cargo test` has started the grader, and suggests commands that work
//! there.

use std::{
    env,
    fmt::Write,
    fs,
    path::{Path, PathBuf},
};

use clap::ValueEnum;
use coordinator_program::{Language, Task};

use crate::{
    answer::Problem,
    args::program::{Check, LanguageName},
    shell::file_argument,
};

/// The way in which the grader was started.
pub(super) struct Caller {
    /// The folder of the crate whose test is running.
    package: Option<PathBuf>,
    /// The file that gets the result as a web page.
    pub(super) page: Option<PathBuf>,
    is_thorough: bool,
}

impl Caller {
    pub(super) fn new(args: &Check) -> Result<Self, Problem> {
        // The file is replaced, so a slip must not be able to name the learner's source.
        let is_other = |path: &&PathBuf| path.extension().is_none_or(|ending| ending != "html");
        if let Some(path) = args.report.as_ref().filter(is_other) {
            return Err(Problem::new(format_args!(
                "--report needs a file name that ends in .html, not `{}`",
                path.display()
            )));
        }

        let (package, executable) = tested_crate(args).unzip();
        // The two tests of a crate can run at the same time.
        let extension = if args.thorough { "thorough.html" } else { "html" };
        let page = args.report.clone().or_else(|| Some(executable?.with_extension(extension)));
        Ok(Self { package, page, is_thorough: args.thorough })
    }

    /// Returns the commands to run after a pass in a task of the course.
    pub(super) fn next_steps(&self, passed: u8, language: Option<&str>) -> String {
        let mut text = if self.is_thorough { String::new() } else { self.harder() };
        let Ok(Task { number, title, .. }) = Task::numbered(passed + 1) else {
            return text + "\nThis is the last task of the course.\n";
        };

        let with_starter = |name| {
            let language = Language::from(LanguageName::from_str(name, true).ok()?);
            language.has_tasks().then_some((name, language))
        };
        let (name, language) =
            language.and_then(with_starter).unwrap_or(("python", Language::Python));
        let folder = self.course_folder(language).join(format!("task{number}"));

        let _ = writeln!(text, "\nNext is task {number}: {title}");
        let output = file_argument(&folder);
        if folder.exists() {
            return format!("{text}You already have its folder, {output}.\n");
        }
        format!(
            "{text}  coordinator program new --task {number} --language {name} --output {output}\n"
        )
    }

    fn harder(&self) -> String {
        if self.package.is_none() {
            return "To check harder, add --thorough before `--`.\n".into();
        }
        let flag = |folder: &Path| {
            format!(" --manifest-path {}", file_argument(folder.join("Cargo.toml")))
        };
        let manifest = self.package_elsewhere().map_or_default(flag);
        format!("\nTo check harder:\n  cargo test{manifest} -- --ignored\n")
    }

    /// Returns the crate's folder, unless the learner's shell is known to be in it. Cargo runs a test
    /// in that folder in any case, but leaves `PWD` unchanged.
    fn package_elsewhere(&self) -> Option<&Path> {
        let shell = env::var_os("PWD").and_then(|folder| fs::canonicalize(folder).ok());
        self.package.as_deref().filter(|folder| fs::canonicalize(folder).ok() != shell)
    }

    /// Returns the folder that holds the folder of each task.
    fn course_folder(&self, language: Language) -> &Path {
        let is_in_task = Path::new("main").with_extension(language.extension()).exists();
        let relative = Path::new(if is_in_task { ".." } else { "" });
        self.package_elsewhere().and_then(Path::parent).unwrap_or(relative)
    }
}

/// Returns the folder and the executable of the crate whose test has started the grader.
///
/// This reads Cargo's variables instead of a flag, so that a crate works with a grader of any version.
fn tested_crate(args: &Check) -> Option<(PathBuf, &Path)> {
    let folder = PathBuf::from(env::var_os("CARGO_MANIFEST_DIR")?);
    let executable = Path::new(args.launch.command.first()?);
    let is_own =
        executable.is_absolute() && executable.file_stem()? == env::var_os("CARGO_PKG_NAME")?;
    (is_own && folder.join("tests/grade.rs").is_file()).then_some((folder, executable))
}
