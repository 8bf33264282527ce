//! Installs npm packages without Node.js, using `curl` and `tar`, which Linux, macOS and Windows provide.
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::{Context, Result, ensure};
use base64::prelude::{BASE64_STANDARD, Engine};

use super::lock::{self, Package};
use crate::files;
use crate::process::run_quietly;

/// Returns the URL of the registry that the environment or the user's `.npmrc` names.
pub(super) fn registry() -> Option<String> {
    let setting = |name: &str| {
        let names = [format!("npm_config_{name}"), format!("NPM_CONFIG_{}", name.to_uppercase())];
        names.iter().find_map(|name| std::env::var(name).ok().filter(|it| !it.is_empty()))
    };
    setting("registry").or_else(|| {
        let named = setting("userconfig").map(PathBuf::from);
        let file = named.or_else(|| Some(std::env::home_dir()?.join(".npmrc")))?;
        registry_in(&fs::read_to_string(file).ok()?).map(str::to_owned)
    })
}

fn registry_in(npmrc: &str) -> Option<&str> {
    let mut settings = npmrc.lines().rev().filter_map(|line| line.split_once('='));
    let (_, url) = settings.find(|(key, _)| key.trim() == "registry")?;
    Some(url.trim().trim_matches(['"', '\'']))
}

/// Replaces `node_modules` in `folder` with the locked packages. Tarballs are cached in `cache`.
pub(super) fn install(folder: &Path, registry: &str, cache: &Path) -> Result<()> {
    let packages = lock::packages(folder)?;
    fs::create_dir_all(cache).with_context(|| format!("cannot create {}", cache.display()))?;
    files::remove(&folder.join("node_modules"))?;
    for package in &packages {
        let target = folder.join(&package.path);
        let tarball = fs::File::open(tarball(package, registry, cache)?)?;
        fs::create_dir_all(&target)?;
        // From standard input, because GNU tar takes the drive in a Windows path for a host.
        let mut tar = Command::new("tar");
        tar.args(["-xzf", "-", "--strip-components=1", "--no-same-owner"]);
        let status = tar.current_dir(&target).stdin(tarball).status();
        let status = status.context("cannot run `tar`; install it, or install Node.js")?;
        ensure!(status.success(), "cannot unpack {} ({status})", package.name);
    }
    Ok(())
}

/// Returns the path of a package's verified tarball, and downloads it if the cache lacks it.
fn tarball(package: &Package, registry: &str, cache: &Path) -> Result<PathBuf> {
    let Package { name, version, integrity, .. } = package;
    let file = cache.join(format!("{}-{version}.tgz", name.replace('/', "+")));
    let is_intact = || fs::read(&file).is_ok_and(|bytes| integrity_of(&bytes) == *integrity);
    if !is_intact() {
        let unscoped = name.rsplit('/').next().unwrap_or(name);
        let url = format!("{}/{name}/-/{unscoped}-{version}.tgz", registry.trim_end_matches('/'));
        let mut curl = Command::new("curl");
        curl.args(["--fail", "--silent", "--show-error", "--location", "--retry", "2"]);
        curl.args(["--connect-timeout", "30", "--speed-time", "60", "--speed-limit", "1"]);
        run_quietly(curl.arg("--output").arg(&file).args(["--url", &url]))
            .with_context(|| format!("cannot download {name} {version}"))?;
        ensure!(
            is_intact(),
            "{url} does not match its hash in package-lock.json; check the registry's URL"
        );
    }
    Ok(file)
}

fn integrity_of(bytes: &[u8]) -> String {
    format!("sha512-{}", BASE64_STANDARD.encode(hmac_sha512::Hash::hash(bytes)))
}

#[cfg(test)]
mod tests {
    use std::thread;

    use tiny_http::{Response, Server};

    use super::*;

    /// Creates a project that locks one package for this machine and one for another. Returns it and the tarball.
    fn project(name: &str) -> (PathBuf, Vec<u8>) {
        let folder = files::draft_of(&files::built().join("xtask/tests").join(name)).unwrap();
        fs::create_dir(folder.join("package")).unwrap();
        fs::write(folder.join("package/index.js"), "export {};").unwrap();
        let mut tar = Command::new("tar");
        run_quietly(tar.args(["-czf", "a.tgz", "package"]).current_dir(&folder)).unwrap();
        let tarball = fs::read(folder.join("a.tgz")).unwrap();
        let entry = format!(r#""version":"1.0.0","integrity":"{}""#, integrity_of(&tarball));
        let lock = format!(
            r#"{{"packages":{{"":{{}},"node_modules/@scope/a":{{{entry},"os":["{}"]}},
                "node_modules/b":{{{entry},"cpu":["other"]}}}}}}"#,
            lock::platform().0
        );
        fs::write(folder.join("package-lock.json"), lock).unwrap();
        (folder, tarball)
    }

    /// Starts a mock registry that serves one request, and returns its URL.
    fn mock_registry(tarball: Vec<u8>) -> String {
        let server = Server::http("127.0.0.1:0").unwrap();
        let url = format!("http://{}/npm/", server.server_addr());
        thread::spawn(move || {
            let request = server.recv().unwrap();
            let status = if request.url() == "/npm/@scope/a/-/a-1.0.0.tgz" { 200 } else { 404 };
            request.respond(Response::from_data(tarball).with_status_code(status))
        });
        url
    }

    #[test]
    fn the_packages_for_this_machine_are_downloaded_once() {
        let (folder, tarball) = project("npm-download");
        // The second registry would fail the integrity check.
        for served in [tarball, Vec::new()] {
            install(&folder, &mock_registry(served), &folder.join("cache")).unwrap();
            assert!(folder.join("node_modules/@scope/a/index.js").exists());
            assert!(!folder.join("node_modules/b").exists());
        }
    }

    #[test]
    fn a_tarball_with_another_hash_is_neither_unpacked_nor_reused() {
        let (folder, tarball) = project("npm-integrity");
        let install = |served| install(&folder, &mock_registry(served), &folder.join("cache"));
        let error = install([&tarball[..], &[0]].concat()).unwrap_err();
        assert!(error.to_string().contains("does not match its hash"), "{error}");
        assert!(!folder.join("node_modules/@scope/a").exists());
        install(tarball).unwrap();
    }

    #[test]
    fn the_last_unscoped_registry_of_an_npmrc_applies() {
        let npmrc = "registry=first\nregistry = \"second\"\n@scope:registry=third\n; registry=no";
        assert_eq!(registry_in(npmrc), Some("second"));
        assert_eq!(registry_in("audit=false"), None);
    }
}
