//! The quick build for this machine. It has every page, but is not split, minified or cached offline.
//!
//! It has [parts](Part), so that Play can be served before the others are built. Cargo decides what to compile, and each
//! later step is skipped if its inputs are unchanged.
mod modules;
mod part;

use std::fs::{self, File};
use std::path::{Path, PathBuf};

use anyhow::Result;

use super::html::{self, POLICY, Pages};
use super::{archive, editor, runner, source, wasm};
use crate::environment::Environment;
use crate::files::{self, built};
use crate::native::Build;
use crate::process::{in_parallel, run};
use crate::stamp::{self, Inputs};
pub(crate) use modules::PROFILE;
use modules::{Module, Variant};
pub(crate) use part::Part;

const GENERATOR: &str = "coordinator-site";

/// Receives a description of each step of a build as it starts.
type Progress<'a> = &'a dyn Fn(&'static str);

/// The folder of the parts. It is locked while this value exists, because builds of one checkout share it.
pub(crate) struct Preview {
    folder: PathBuf,
    /// HTML that goes first in the head of every page.
    head: String,
    /// The build of the programs that generate pages.
    generators: Build,
    _lock: File,
}

impl Preview {
    pub(crate) fn open() -> Result<Self> {
        let folder = wasm::work_folder("preview-parts")?;
        let lock = files::lock(&folder, "another build of this checkout is running")?;
        Ok(Self { folder, head: POLICY.to_owned(), generators: Build::Quick, _lock: lock })
    }

    /// Puts other HTML in the place of the content security policy.
    pub(super) fn with_head(self, head: String) -> Self {
        Self { head, ..self }
    }

    /// Adds the prerendered first view. The prerenderer and Learn's generator then share the build of the gate's
    /// native tests.
    pub(crate) fn prerendered(self) -> Self {
        Self { generators: Build::Optimised, ..self }
    }

    /// Builds every page, and replaces the folder `site` with them.
    pub(crate) fn build_site(&self, environment: &Environment, site: &Path) -> Result<()> {
        files::remove(site)?;
        build_pages(|part| self.build(part, environment, &|_| ()))?;
        self.assemble(&Part::PAGES.concat(), site)
    }

    /// Returns the folder of a part's files, which are laid out as in the site.
    pub(crate) fn folder_of(&self, part: Part) -> PathBuf {
        self.folder.join(format!("{part:?}").to_lowercase())
    }

    /// Copies parts into one folder. The files of a later part replace those of an earlier one.
    pub(crate) fn assemble(&self, parts: &[Part], site: &Path) -> Result<()> {
        parts.iter().try_for_each(|part| files::copy(&self.folder_of(*part), site, &[]))
    }

    /// Brings a part up to date.
    pub(crate) fn build(
        &self,
        part: Part,
        environment: &Environment,
        progress: Progress<'_>,
    ) -> Result<()> {
        let folder = self.folder_of(part);
        fs::create_dir_all(&folder)?;
        progress(Part::COMPILING);

        let build = |variant, modules: &[Module], folder: &Path| {
            modules::compile(environment, variant, modules, progress)?;
            progress("Generating JavaScript bindings");
            modules::bind(environment, modules, folder)
        };

        // Each build of the application and the worker has its own name, so that a page which is loading one never mixes
        // its files with those of a later part.
        match part {
            Part::Play => {
                let app = Module { binary: "app", name: "play" };
                let worker = Module { binary: "worker", name: "play_worker" };
                build(Variant::Play, &[app, worker], &folder)?;
                self.write_pages(environment, app, worker, &folder)
            }
            Part::Application => {
                let [app, worker, embed] = ["app", "worker", "embed"].map(Module::of);
                build(Variant::Full, &[app, worker, embed], &folder)?;
                embed.write_loader(&folder)?;
                self.write_pages(environment, app, worker, &folder)
            }
            Part::Worker => {
                let worker = Module { binary: "worker", name: "optimised_worker" };
                build(Variant::Optimised, &[worker], &folder)?;
                worker.write_loader(&folder)
            }
            Part::Lab | Part::Runner => {
                let variant = if part == Part::Lab { Variant::Full } else { Variant::Optimised };
                let bindings = folder.with_extension("bindings");
                fs::create_dir_all(&bindings)?;
                build(variant, &[Module::of(runner::MODULE)], &bindings)?;

                progress("Bundling the editor and Python");
                write_lab(environment, &bindings, &folder)
            }
            Part::Learn => {
                self.generators.compile(environment, &[GENERATOR])?;
                progress("Writing the pages");
                archive::write(environment, &self.folder, &folder)?;
                self.write_learn(environment, &folder)
            }
        }
    }

    /// Writes the application's pages. This takes too little time to be worth a stamp.
    fn write_pages(
        &self,
        environment: &Environment,
        app: Module,
        worker: Module,
        folder: &Path,
    ) -> Result<()> {
        app.write_loader(folder)?;
        worker.write_loader(folder)?;
        fs::write(folder.join("style.css"), html::styles()?)?;

        // Otherwise a browser that has cached a release build at this URL would show that one forever.
        fs::write(folder.join("sw.js"), source("web/offline/retired.js")?)?;

        let (script, index_body) = match self.generators {
            Build::Quick => ("", &String::new()),
            Build::Optimised => {
                fs::write(folder.join("first_paint.js"), source("web/src/first_paint.js")?)?;
                (r#"<script src="./first_paint.js"></script>"#, &html::first_view(environment)?)
            }
        };
        self.with_pages(|pages| {
            let index_head = &format!("{}{script}", pages.index_head);
            let build = html::build(&super::hash(&fs::read(folder.join(worker.file()))?));
            let policy = &format!("{}{build}", pages.policy);
            Pages { policy, index_head, index_body, ..*pages }.write_application(folder)
        })
    }

    fn write_learn(&self, environment: &Environment, folder: &Path) -> Result<()> {
        let program = self.generators.program(GENERATOR);
        let mut generator = environment.own(&program)?;
        self.with_pages(|pages| pages.add_learn_arguments(&mut generator, folder))?;

        let arguments: Vec<_> = generator.get_args().collect();
        let has_archive = folder.join(archive::NAME).exists();
        let inputs = Inputs::new().output(&program)?.value(&(arguments, has_archive));
        let inputs = inputs.sources(&[
            "learn/course",
            "docs",
            "ARCHITECTURE.md",
            "CHANGELOG.md",
            "CONTRIBUTING.md",
            "core/RECIPES.md",
            "program/GRADING.md",
            "web/site/WRITING.md",
        ])?;

        let output = folder.join("learn");
        stamp::update(&output, &self.folder.join("learn"), &inputs, || {
            files::remove(&output)?;
            run(&mut generator)
        })
    }

    fn with_pages(&self, write: impl FnOnce(&Pages<'_>) -> Result<()>) -> Result<()> {
        let stylesheet = html::link("stylesheet", "style.css");
        let start = html::script("app_loader.js");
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

/// Bundles the editor and the runner. `bindings` is the folder of the runner's module.
fn write_lab(environment: &Environment, bindings: &Path, folder: &Path) -> Result<()> {
    let module = bindings.join(runner::WASM);
    let sources = ["web/editor", "web/runner", "program/kits", "xtask/src/page"];
    let inputs = Inputs::new().output(&module)?.sources(&sources)?;

    let output = folder.join(runner::FOLDER);
    stamp::update(&output, folder, &inputs, || {
        files::remove(folder)?;
        editor::write(environment, folder)?;
        runner::write(environment, bindings, folder)?;
        fs::copy(&module, output.join(runner::WASM))?;
        Ok(())
    })
}

/// Builds the parts that make every page work, with `build`. A failure stops only its own sequence.
pub(crate) fn build_pages(build: impl Fn(Part) -> Result<()> + Sync) -> Result<()> {
    in_parallel(Part::PAGES.len(), &Part::PAGES, |parts| parts.iter().copied().try_for_each(&build))
}

/// Returns the folder of the finished site, against which the end-to-end tests can run.
pub(crate) fn folder() -> PathBuf {
    built().join("preview-site")
}
