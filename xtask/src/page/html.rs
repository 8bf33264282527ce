//! Writes the site's HTML pages. All but those of Learn use `index.html` as their template.
use std::fs;
use std::path::Path;
use std::process::Command;

use anyhow::{Context, Result, ensure};

use super::{archive, hash, read, source};
use crate::environment::Environment;
use crate::native::Build;
use crate::process::{output_of, run};

/// Allows nothing from another origin, and no inline script. Views set inline styles, and the icon is a `data:` URL.
pub(super) const POLICY: &str = "<meta http-equiv=\"content-security-policy\" content=\"\
    default-src 'self'; script-src 'self' 'wasm-unsafe-eval'; style-src 'self' 'unsafe-inline'; \
    img-src 'self' data:; worker-src 'self'; object-src 'none'; base-uri 'self'; form-action 'none'\">\n";

/// The program that prints the first view.
pub(super) const PRERENDERER: &str = "coordinator-prerender";

/// The parts of the pages that depend on the kind of build. All fields are HTML.
pub(super) struct Pages<'a> {
    pub(super) template: &'a str,
    /// The tags that start the head of every page.
    pub(super) policy: &'a str,
    pub(super) stylesheet: &'a str,
    /// The tag that loads the code editor.
    pub(super) editor: &'a str,
    /// Returns the tags that start the application on the named page.
    pub(super) start: &'a dyn Fn(&str) -> Result<String>,
    /// The styles and scripts of `index.html`.
    pub(super) index_head: &'a str,
    /// The prerendered view of `index.html`.
    pub(super) index_body: &'a str,
}

impl Pages<'_> {
    /// Writes every page into a folder that already holds the other files. `learn` runs `coordinator-site`.
    pub(super) fn write(&self, folder: &Path, mut learn: Command) -> Result<()> {
        // The archive changes with every commit, even if the site does not.
        let mut files = read(folder)?;
        files.remove(archive::NAME);
        let policy = &format!("{}{}", self.policy, build(&hash(&files)));

        let pages = Pages { policy, ..*self };
        pages.write_application(folder)?;
        pages.add_learn_arguments(&mut learn, folder)?;
        run(&mut learn)
    }

    /// Writes the pages that use the template into a folder.
    pub(super) fn write_application(&self, folder: &Path) -> Result<()> {
        let Self { template, policy, stylesheet, editor, start, index_head, index_body } = self;
        let write = |name: &str, attribute: &str, head: &str, body: &str| -> Result<()> {
            let page = fill(template, attribute, &format!("{policy}{head}"), body)?;
            Ok(fs::write(folder.join(format!("{name}.html")), page)?)
        };
        let icon = icon()?;
        write("index", "", &format!("{icon}{index_head}"), index_body)?;
        // Module scripts run in order, so the editor is defined before the Lab starts.
        for (name, scripts) in [("compare", ""), ("lab", editor)] {
            let head = format!("{icon}{stylesheet}{scripts}{}", start(name)?);
            write(name, &format!(r#" data-mounts="{name}""#), &head, "")?;
        }
        write("embed", "", &format!("{icon}{stylesheet}{}", script("embed_loader.js")), "")
    }

    /// Adds the arguments with which `coordinator-site` writes Learn into a folder.
    pub(super) fn add_learn_arguments(&self, learn: &mut Command, folder: &Path) -> Result<()> {
        let head = format!("{}{}{}", self.policy, self.stylesheet, (self.start)("learn")?);
        learn.arg("build").arg(folder.join("learn")).args(["--head-tags", &head]);
        Ok(())
    }
}

/// Fills the template's placeholders, and removes the `<link>` elements that are meant for Trunk or made by it.
fn fill(template: &str, attribute: &str, head: &str, body: &str) -> Result<String> {
    let lines = template.lines().filter(|line| !line.trim_start().starts_with("<link"));
    let mut page = lines.collect::<Vec<_>>().join("\n");
    let html = format!("<html{attribute}");
    for (placeholder, text) in [("<html", &*html), ("<!-- head -->", head), ("<!-- body -->", body)]
    {
        ensure!(page.contains(placeholder), "index.html must contain `{placeholder}`");
        page = page.replacen(placeholder, text, 1);
    }
    Ok(page)
}

/// Renders the first view of `index.html` with the application's own components.
pub(super) fn first_view(environment: &Environment) -> Result<String> {
    Build::Optimised.compile(environment, &[PRERENDERER])?;
    output_of(&mut Command::new(Build::Optimised.program(PRERENDERER)))
        .context("prerendering failed: run `cargo run -p coordinator-prerender` to see why")
}

/// Concatenates the style sheets that `index.html` lists.
pub(super) fn styles() -> Result<String> {
    let template = source("index.html")?;
    let links = template.split(r#"rel="css" href=""#).skip(1);
    links.filter_map(|rest| rest.split('"').next()).map(source).collect()
}

fn icon() -> Result<String> {
    let svg = source("web/offline/icon.svg")?.replace('"', "'").replace('#', "%23");
    Ok(format!("<link rel=\"icon\" href=\"data:image/svg+xml,{}\">\n", svg.replace('\n', "")))
}

/// Names the build of the workers and the runner. A page adds it to their URLs, because a reload revalidates only the
/// page itself, and saved search results are valid only for it.
pub(super) fn build(hash: &str) -> String {
    format!("<meta name=\"coordinator-build\" content=\"{hash}\">\n")
}

pub(super) fn script(path: &str) -> String {
    format!("<script type=\"module\" src=\"./{path}\"></script>\n")
}

pub(super) fn link(relation: &str, path: &str) -> String {
    format!("<link rel=\"{relation}\" href=\"./{path}\">\n")
}

pub(super) fn preload(path: &str) -> String {
    format!("<link rel=\"preload\" href=\"./{path}\" as=\"fetch\" crossorigin>\n")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_policy_follows_the_character_set_and_precedes_everything_it_restricts() {
        let head = format!("{POLICY}{}", script("start.js"));
        let page = fill(&source("index.html").unwrap(), " data-x", &head, "<p id=run>").unwrap();
        let order = ["<html data-x", "charset", "security-policy", "<script", "<base", "id=run"];
        assert!(order.map(|text| page.find(text).unwrap()).is_sorted(), "{page}");
        assert!(!page.contains("data-trunk"), "{page}");
    }

    #[test]
    fn a_missing_placeholder_is_reported() {
        let error = fill("<html><!-- head -->", "", "", "").unwrap_err();
        assert_eq!(error.to_string(), "index.html must contain `<!-- body -->`");
    }
}
