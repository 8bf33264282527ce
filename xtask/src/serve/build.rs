//! Builds the parts of the site while it is served, and reports their progress in the terminal.
use std::sync::OnceLock;
use std::thread;
use std::time::Instant;

use anyhow::{Error, Result, ensure};

use super::log::Log;
use super::site::{Files, Site, Status};
use super::waiting::describe;
use crate::environment::Environment;
use crate::files;
use crate::page;
use crate::page::preview::{self, Part, Preview};
use crate::process::with_progress;
use crate::setup::{self, Purpose, shown};
use crate::stamp::Inputs;

/// A build of the site that is being served.
pub(super) struct Build<'a> {
    pub(super) site: &'a Site,
    pub(super) environment: &'a Environment,
    pub(super) start: Instant,
    pub(super) url: String,
}

impl Build<'_> {
    /// Builds Play, and then the other parts. A failure is printed, and shown in place of the pages that it affects.
    pub(super) fn run(&self) {
        let Err(error) = with_progress(|| self.report(), || self.build_all()) else {
            println!("Everything is ready after {}", shown(self.start.elapsed()));
            return;
        };
        eprintln!(
            "\nerror: {error:#}\nFix the error, then press Ctrl+C and run the command again."
        );

        // Otherwise a page would wait forever for a part that will not be started.
        for (part, status) in self.site.parts() {
            if status == Status::Queued {
                self.site.set(part, Status::Failed { error: format!("{error:#}") });
            }
        }
    }

    fn report(&self) {
        let elapsed = shown(self.start.elapsed());
        for (part, status) in self.site.parts() {
            if matches!(status, Status::Building { .. }) {
                println!("  {}: {} ({elapsed})", part.title(), describe(&status));
            }
        }
    }

    fn build_all(&self) -> Result<()> {
        let preview = Preview::open()?;
        self.build(&preview, Part::Play)?;
        println!("Play is ready after {}: {}", shown(self.start.elapsed()), self.url);

        let sources = message_sources()?;
        let pages = self.build_pages(&preview);
        match &pages {
            Ok(()) => println!("Every page is ready after {}", shown(self.start.elapsed())),
            Err(error) => eprintln!("\nerror: {error:#}\n"),
        }

        // The pages that work get the faster worker even if others have failed.
        if self.site.parts()[&Part::Application] == Status::Ready {
            let files = self.compile(&preview, Part::Worker)?;
            // The page refuses a worker that was built from other sources.
            ensure!(
                message_sources()? == sources,
                "the sources have changed during the build, so the page keeps its slower worker"
            );
            self.site.publish(Part::Worker, files);
        }
        pages?;
        self.build(&preview, Part::Runner)?;

        let copy = preview::folder();
        files::remove(&copy)?;
        preview.assemble(&Part::PAGES.concat(), &copy)?;
        preview.assemble(&Part::OPTIMISED, &copy)
    }

    /// Builds the remaining pages, and meanwhile installs the Lab's packages.
    fn build_pages(&self, preview: &Preview) -> Result<()> {
        let set_up = OnceLock::new();
        let set_up_lab = || set_up.get_or_init(|| setup::set_up_unattended(Purpose::Lab).map(drop));

        thread::scope(|scope| {
            scope.spawn(set_up_lab);
            preview::build_pages(|part| {
                if part == Part::Lab {
                    set_up_lab().as_ref().map_err(|error| self.fail(part, error, ""))?;
                }
                self.build(preview, part)
            })
        })
    }

    fn build(&self, preview: &Preview, part: Part) -> Result<()> {
        self.site.publish(part, self.compile(preview, part)?);
        Ok(())
    }

    fn compile(&self, preview: &Preview, part: Part) -> Result<Files> {
        let log = preview.folder_of(part).with_extension("log");
        let build = || {
            let environment = self.environment.logging_to(&log)?.with_progress_bar();
            let progress = |step| self.site.set(part, Status::Building { step, log: log.clone() });
            preview.build(part, &environment, &progress)?;
            page::read(&preview.folder_of(part))
        };
        let result = build();

        let diagnostics = Log::read(&log).diagnostics();
        if !diagnostics.is_empty() {
            eprintln!("{diagnostics}");
        }

        result.map_err(|error| self.fail(part, &error, &diagnostics))
    }

    /// Shows an error in place of the pages that need a part, and returns it for the terminal.
    fn fail(&self, part: Part, error: &Error, diagnostics: &str) -> Error {
        let text = format!("{diagnostics}\n\n{error:#}").trim_start().to_owned();
        self.site.set(part, Status::Failed { error: text });
        Error::msg(format!("cannot build \"{}\": {error:#}", part.title()))
    }
}

/// Returns a hash of the sources from which the workers' messages get their version.
fn message_sources() -> Result<u64> {
    let folders: Vec<&str> = include_str!("../../../web/worker/sources.txt").lines().collect();
    Ok(Inputs::new().sources(&folders)?.key())
}
