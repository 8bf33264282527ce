//! The quick build for this machine. It has every page, but is not split, minified, prerendered or cached offline.
//!
//! It has three parts, so that Play can be served before the others are built. Cargo decides what to compile, and each
//! later step is skipped if its inputs are unchanged.
use std::fs::{self, File};
use std::path::{Path, PathBuf};
use std::process::Command;
use std::thread;

use anyhow::{Context, Result};

use super::html::{self, POLICY, Pages};
use super::{archive, editor, runner, source, wasm};
use crate::environment::Environment;
use crate::files::{self, built};
use crate::process::{in_parallel, run};
use crate::setup::{self, Purpose};
use crate::stamp::{self, Inputs};

const PROFILE: &str = "preview";
/// Every compilation selects all of these, so that their dependencies have the same features and are compiled once.
const PACKAGES: [&str; 3] = ["coordinator-web", "coordinator-worker", runner::PACKAGE];

/// A program that runs during the build.
struct Tool {
    package: &'static str,
    profile: &'static str,
}

const BINDGEN: Tool = Tool { package: "xtask-bindgen", profile: "bindgen" };
const GENERATOR: Tool = Tool { package: "coordinator-site", profile: "generator" };

impl Tool {
    /// Returns the command that compiles the program.
    fn cargo(&self, environment: &Environment) -> Result<Command> {
        let mut cargo = environment.own("cargo")?;
        cargo.args(["build", "--locked", "--package", self.package, "--profile", self.profile]);
        Ok(cargo)
    }

    fn path(&self) -> PathBuf {
        let path = built().join(self.profile).join(self.package);
        path.with_extension(std::env::consts::EXE_EXTENSION)
    }
}

/// A part of the site that is built as a unit.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Part {
    /// The application and its worker, which are all that Play, Check and Compare need.
    Play,
    /// The Lab's editor and runner, and the embedded player.
    Lab,
    /// Learn, the manual and the source archive that the manual links to.
    Learn,
}

impl Part {
    pub(crate) const ALL: [Self; 3] = [Self::Play, Self::Lab, Self::Learn];
    /// The parts that can be built at the same time, once `Play` is ready.
    pub(crate) const LATER: [Self; 2] = [Self::Lab, Self::Learn];
    /// The first step of every part.
    pub(crate) const COMPILING: &str = "Compiling";

    pub(crate) const fn title(self) -> &'static str {
        match self {
            Self::Play => "Play and Compare",
            Self::Lab => "The Lab and embedded runs",
            Self::Learn => "Learn and the manual",
        }
    }

    /// Returns the parts that must be ready before the file with this relative URL is served.
    pub(crate) fn needed_by(name: &str) -> &'static [Self] {
        match name.split('/').next().unwrap_or(name) {
            // The Lab loads its tasks and examples from Learn.
            "lab.html" => &Self::ALL,
            "learn" | archive::NAME => &[Self::Play, Self::Learn],
            "editor" | runner::FOLDER => &[Self::Play, Self::Lab],
            other if other.starts_with("embed") => &[Self::Play, Self::Lab],
            _ => &[Self::Play],
        }
    }
}

/// The folder of the parts. It is locked while this value exists, because builds of one checkout share it.
pub(crate) struct Preview {
    folder: PathBuf,
    /// HTML that goes first in the head of every page.
    head: String,
    _lock: File,
}

impl Preview {
    pub(crate) fn open() -> Result<Self> {
        Self::with_head(POLICY.to_owned())
    }

    fn with_head(head: String) -> Result<Self> {
        let folder = wasm::work_folder("preview-parts")?;
        let lock = files::lock(&folder, "another build of this checkout is running")?;
        Ok(Self { folder, head, _lock: lock })
    }

    /// Returns the folder of a part's files, which are laid out as in the site.
    pub(crate) fn folder_of(&self, part: Part) -> PathBuf {
        self.folder.join(format!("{part:?}").to_lowercase())
    }

    /// Brings a part up to date. `step` receives a description of each step as it starts.
    pub(crate) fn build(
        &self,
        part: Part,
        environment: &Environment,
        step: &dyn Fn(&'static str),
    ) -> Result<()> {
        let folder = self.folder_of(part);
        fs::create_dir_all(&folder)?;
        step(Part::COMPILING);
        match part {
            Part::Play => {
                // The log should have only the application's progress bar.
                let mut cargo = BINDGEN.cargo(environment)?;
                cargo.env("CARGO_TERM_PROGRESS_WHEN", "never");
                thread::scope(|scope| {
                    let bindgen = scope.spawn(|| run(&mut cargo));
                    compile(environment, &["app", "worker"])?;
                    bindgen.join().expect("errors are returned")
                })?;
                step("Generating JavaScript bindings");
                self.bind(environment, &["app", "worker"], &folder)?;
                self.write_application(&folder)
            }
            Part::Lab => {
                compile(environment, &["embed", runner::MODULE])?;
                step("Generating JavaScript bindings");
                self.bind(environment, &["embed", runner::MODULE], &self.folder)?;
                step("Bundling the editor and Python");
                self.write_lab(environment, &folder)
            }
            Part::Learn => {
                run(&mut GENERATOR.cargo(environment)?)?;
                step("Writing the pages");
                archive::write(environment, &self.folder, &folder)?;
                self.write_learn(environment, &folder)
            }
        }
    }

    /// Copies the parts into one folder.
    pub(crate) fn assemble(&self, site: &Path) -> Result<()> {
        Part::ALL.iter().try_for_each(|part| files::copy(&self.folder_of(*part), site, &[]))
    }

    fn bind(&self, environment: &Environment, names: &[&str], folder: &Path) -> Result<()> {
        in_parallel(names.len(), names, |name| {
            let (tool, module) = (BINDGEN.path(), wasm::compiled(PROFILE, name));
            let inputs = Inputs::new().output(&tool)?.output(&module)?;
            let output = folder.join(format!("{name}_bg.wasm"));
            stamp::update(&output, &self.folder.join(name), &inputs, || {
                run(environment.own(&tool)?.arg(&module).arg(folder))
            })
        })
    }

    /// Writes the application's pages. This takes too little time to be worth a stamp.
    fn write_application(&self, folder: &Path) -> Result<()> {
        for name in ["app", "worker", "embed"] {
            wasm::write_loader(name, folder)?;
        }
        fs::write(folder.join("style.css"), html::styles()?)?;
        // Otherwise a browser that has cached a release build at this URL would show that one forever.
        fs::write(folder.join("sw.js"), source("web/offline/retired.js")?)?;
        self.with_pages(|pages| pages.write_application(folder))
    }

    fn write_lab(&self, environment: &Environment, folder: &Path) -> Result<()> {
        let copies = [("embed.js", ""), ("embed_bg.wasm", ""), (runner::WASM, runner::FOLDER)];
        let mut inputs = Inputs::new().output(&std::env::current_exe()?)?;
        for (name, _) in copies {
            inputs = inputs.output(&self.folder.join(name))?;
        }
        let inputs = inputs.sources(&["web/editor", "web/runner", "program/kits"])?;
        let output = folder.join(runner::FOLDER);
        stamp::update(&output, &self.folder.join("lab"), &inputs, || {
            files::remove(folder)?;
            editor::write(environment, folder)?;
            runner::write(environment, &self.folder, folder)?;
            for (name, inner) in copies {
                fs::copy(self.folder.join(name), folder.join(inner).join(name))?;
            }
            Ok(())
        })
    }

    fn write_learn(&self, environment: &Environment, folder: &Path) -> Result<()> {
        let mut generator = environment.own(GENERATOR.path())?;
        self.with_pages(|pages| pages.add_learn_arguments(&mut generator, folder))?;
        let arguments: Vec<_> = generator.get_args().collect();
        let inputs = Inputs::new().output(&GENERATOR.path())?.value(&arguments);
        let inputs = inputs.sources(&["docs", "ARCHITECTURE.md", "CONTRIBUTING.md"])?;
        let output = folder.join("learn");
        stamp::update(&output, &self.folder.join("learn"), &inputs, || {
            files::remove(&output)?;
            run(&mut generator)
        })
    }

    fn with_pages(&self, write: impl FnOnce(&Pages<'_>) -> Result<()>) -> Result<()> {
        let (stylesheet, start) =
            (html::link("stylesheet", "style.css"), html::script("app_loader.js"));
        write(&Pages {
            template: &source("index.html")?,
            policy: &self.head,
            stylesheet: &stylesheet,
            editor: &html::script(editor::SCRIPT),
            start: &|_| Ok(start.clone()),
            index_head: &format!("{stylesheet}{start}"),
            index_body: "",
        })
    }
}

fn compile(environment: &Environment, binaries: &[&str]) -> Result<()> {
    let mut cargo = wasm::compile(environment, PROFILE, &PACKAGES)?;
    run(cargo.args(binaries.iter().map(|name| format!("--bin={name}"))))
}

/// Trunk's post-build hook: builds every part, and adds it to the folder that Trunk is about to serve.
pub(crate) fn finish_trunk_build() -> Result<()> {
    let site = std::env::var_os("TRUNK_STAGING_DIR").map(PathBuf::from);
    let site = site.context("TRUNK_STAGING_DIR is not set: only Trunk runs this command")?;
    let environment = setup::set_up(Purpose::Serve)?;
    // The script that reloads the page is inline, so it takes the place of the policy, which would forbid it.
    let page = fs::read_to_string(site.join("index.html"))?;
    let preview = Preview::with_head(inline_script(&page).to_owned())?;
    let build = |part: &Part| preview.build(*part, &environment, &|_| ());
    build(&Part::Play)?;
    in_parallel(Part::LATER.len(), &Part::LATER, build)?;
    preview.assemble(&site)
}

/// Returns the first script element of a page, or an empty string if it has none, as after `trunk build`.
fn inline_script(page: &str) -> &str {
    const END: &str = "</script>";
    let bounds = page.find("<script").zip(page.find(END));
    bounds.and_then(|(start, end)| page.get(start..end + END.len())).unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn trunk_s_script_is_taken_from_its_page() {
        assert_eq!(inline_script("<p><script>reload()</script></p>"), "<script>reload()</script>");
        assert_eq!(inline_script(&source("index.html").unwrap()), "");
    }
}
