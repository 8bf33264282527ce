//! Builds the parts of the site while it is served, and reports their progress in the terminal.
use std::time::Instant;

use anyhow::Result;

use super::log::Log;
use super::site::{Site, Status};
use super::waiting::describe;
use crate::environment::Environment;
use crate::files::{self, built};
use crate::page::{self, preview::Part, preview::Preview};
use crate::process::{in_parallel, with_progress};
use crate::setup::shown;

/// Builds Play, and then the other parts. A failure is printed, and shown in place of the pages that it affects.
pub(super) fn all(site: &Site, environment: &Environment, start: Instant, url: &str) {
    let report = || {
        for (part, status) in site.parts() {
            if matches!(status, Status::Building { .. }) {
                println!("  {}: {} ({})", part.title(), describe(&status), shown(start.elapsed()));
            }
        }
    };
    let result = with_progress(report, || -> Result<()> {
        let preview = Preview::open()?;
        one(site, &preview, environment, Part::Play)?;
        println!("Play is ready after {}: {url}", shown(start.elapsed()));
        in_parallel(Part::LATER.len(), &Part::LATER, |part| {
            one(site, &preview, environment, *part)
        })?;
        // The end-to-end tests can run against this copy.
        let copy = built().join("preview-site");
        files::remove(&copy)?;
        preview.assemble(&copy)
    });
    match result {
        Ok(()) => println!("Everything is ready after {}", shown(start.elapsed())),
        Err(error) => {
            eprintln!(
                "\nerror: {error:#}\nFix the error, then press Ctrl+C and run the command again."
            );
            // Otherwise a page would wait forever for a part that will not be started.
            for (part, _) in site.parts().into_iter().filter(|(_, it)| *it == Status::Queued) {
                site.set(part, Status::Failed { error: format!("{error:#}") });
            }
        }
    }
}

fn one(site: &Site, preview: &Preview, environment: &Environment, part: Part) -> Result<()> {
    let log = preview.folder_of(part).with_extension("log");
    let build = || {
        let environment = environment.logging_to(&log)?.with_progress_bar();
        let step = |step| site.set(part, Status::Building { step, log: log.clone() });
        preview.build(part, &environment, &step)?;
        page::read(&preview.folder_of(part))
    };
    let result = build();
    let diagnostics = Log::read(&log).diagnostics();
    if !diagnostics.is_empty() {
        eprintln!("{diagnostics}");
    }
    let files = result.inspect_err(|error| {
        let error = format!("{diagnostics}\n\n{error:#}").trim_start().to_owned();
        site.set(part, Status::Failed { error });
    })?;
    site.publish(part, files);
    Ok(())
}
