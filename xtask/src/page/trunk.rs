//! Trunk's post-build hook, which puts the site into the folder that Trunk is about to publish.
use std::env;
use std::fs;
use std::path::{Path, PathBuf};

use anyhow::{Context, Result};

use super::preview::{self, Part, Preview};
use super::release;
use crate::files;
use crate::setup::{self, Purpose};

/// Writes the release site for `--release`, and otherwise the quick build.
pub(crate) fn finish_build() -> Result<()> {
    let site = env::var_os("TRUNK_STAGING_DIR").map(PathBuf::from);
    let site = site.context("TRUNK_STAGING_DIR is not set: only Trunk runs this command")?;

    let page = fs::read_to_string(site.join("index.html"))?;
    let reloader = inline_script(&page);

    if env::var("TRUNK_PROFILE").is_ok_and(|profile| profile == "release") {
        return write_release(&site, reloader.is_some());
    }

    let environment = setup::set_up_all(&[Purpose::Play, Purpose::Lab])?;
    let mut preview = Preview::open()?;
    if let Some(reloader) = reloader {
        // The script is inline, so it takes the place of the policy, which would forbid it.
        preview = preview.with_head(reloader.to_owned());
    }

    // Trunk shows nothing until this hook ends, so the optimised workers would delay every reload by minutes.
    preview::build_pages(|part| preview.build(part, &environment, &|_| ()))?;
    preview.assemble(&Part::PAGES.concat(), &site)
}

/// Replaces Trunk's own output with the release site.
fn write_release(site: &Path, is_served: bool) -> Result<()> {
    let environment = setup::set_up(Purpose::Build)?;
    files::remove(site)?;
    fs::create_dir_all(site)?;

    // `trunk serve` would take a new `dist` for a change of the sources, and build again.
    if is_served {
        return release::write(&environment, site);
    }
    release::build(&environment)?;
    files::copy(&super::folder(), site, &[])
}

/// Returns the script with which `trunk serve` reloads a page. `trunk build` adds none.
fn inline_script(page: &str) -> Option<&str> {
    const END: &str = "</script>";
    page.get(page.find("<script")?..page.find(END)? + END.len())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::page::source;

    #[test]
    fn trunk_s_script_is_taken_from_its_page() {
        let script = "<script>reload()</script>";
        assert_eq!(inline_script(&format!("<p>{script}</p>")), Some(script));
        assert_eq!(inline_script(&source("index.html").unwrap()), None);
    }

    /// Returns the strings in the TOML array that follows `key`.
    fn array<'a>(text: &'a str, key: &str) -> Vec<&'a str> {
        let (_, rest) = text.split_once(&format!("\n{key} = [")).unwrap();
        rest.split(']').next().unwrap().split('"').skip(1).step_by(2).collect()
    }

    #[test]
    fn trunk_watches_the_crates_but_not_what_a_build_writes() {
        let (manifest, settings) = (source("Cargo.toml").unwrap(), source("Trunk.toml").unwrap());
        let watched = array(&settings, "watch");
        for member in array(&manifest, "members") {
            let folder = member.split('/').next().unwrap();
            let is_in_site = !["cli", "js", "tests"].contains(&folder);
            assert_eq!(watched.contains(&folder), is_in_site, "{member}");
        }
        for path in watched {
            assert!(files::root().join(path).exists(), "{path}");
            assert!(![".", "dist", "target"].contains(&path), "{path}");
        }
    }
}
