//! Downloads the official build of Node.js with `curl` and `tar`, which Linux, macOS and Windows provide.
use std::ffi::OsString;
use std::fmt::Write;
use std::fs;
use std::path::Path;
use std::process::Command;

use anyhow::{Context, Result, ensure};

use crate::files::which;
use crate::npm::lock::platform;
use crate::process::{run_logged, run_quietly};

pub(super) const VERSION: &str = "26.15.1";
/// The variable with which Node.js's own tools select a mirror of [`RELEASES`].
const MIRROR: &str = "NODEJS_ORG_MIRROR";
const RELEASES: &str = "https://nodejs.org/dist";

/// The end of each archive's name and its SHA-256 sum, which the release lists in `SHASUMS256.txt`.
const ARCHIVES: [(&str, &str); 6] = [
    ("darwin-arm64.tar.gz", "61736b6519adcc3142aba5a7cffe0763cd750f96b58a27ea4c95f109d9fe6515"),
    ("darwin-x64.tar.gz", "e03baed9ebdf74d98987bff133984d3546458ace517fe6669c6e995ff0c61a32"),
    ("linux-arm64.tar.gz", "445cbe20f8dd106dabd470c81bcb0f7758684dac81dc2b68dffcb8af6de927b5"),
    ("linux-x64.tar.gz", "1866b4e5a0116e006cdffd40c32980429760613406df18fa5e8900efd0a662cd"),
    ("win-arm64.zip", "41319cc1ed09ff2ec785fcc23343867d03e9479c5ebed3546a7fa50fb220729a"),
    ("win-x64.zip", "d2547f11d5f9b9d227c73ae32ce7c47ea9acfdf1fe77421268909c5e0c37de1e"),
];

/// Downloads and unpacks Node.js into an empty folder.
pub(super) fn download(folder: &Path) -> Result<()> {
    let (os, cpu) = platform();
    let (name, sum) =
        archive_for(os, cpu).with_context(|| format!("no archive is pinned for {os} on {cpu}"))?;
    let url = url_of(&name, std::env::var(MIRROR).ok().as_deref());
    let curl = which("curl").context("`curl` is needed to download it, but is not on the PATH")?;

    println!("set-up: downloading {url}");
    let mut curl = Command::new(curl);
    curl.args(["--fail", "--silent", "--show-error", "--location", "--retry", "2"]);
    curl.args(["--connect-timeout", "20", "--speed-time", "60", "--speed-limit", "1"]);
    curl.current_dir(folder).args(["--output", &name, "--url", &url]);
    run_logged(&mut curl, "nodejs")
        .with_context(|| format!("the download failed; {MIRROR} can name another server"))?;

    unpack(folder, &name, sum)
}

/// Returns the name and the sum of the archive for a platform, as npm names it.
fn archive_for(os: &str, cpu: &str) -> Option<(String, &'static str)> {
    let start = format!("{}-{cpu}.", if os == "win32" { "win" } else { os });
    let (end, sum) = ARCHIVES.into_iter().find(|(end, _)| end.starts_with(&start))?;
    Some((format!("node-v{VERSION}-{end}"), sum))
}

fn url_of(name: &str, mirror: Option<&str>) -> String {
    let releases = mirror.filter(|it| !it.is_empty()).unwrap_or(RELEASES);
    format!("{}/v{VERSION}/{name}", releases.trim_end_matches('/'))
}

/// Replaces the archive `name` in `folder` with the contents of its top folder, if it has this sum.
fn unpack(folder: &Path, name: &str, sum: &str) -> Result<()> {
    let file = folder.join(name);
    let found = sum_of(&fs::read(&file).with_context(|| format!("cannot read {name}"))?);
    ensure!(
        found == sum,
        "{name} has the SHA-256 sum {found} instead of {sum}; check {MIRROR} and your proxy"
    );

    let mut tar = Command::new(tar());
    tar.current_dir(folder).args(["-xf", name, "--strip-components=1", "--no-same-owner"]);
    run_quietly(&mut tar)?;
    Ok(fs::remove_file(file)?)
}

fn sum_of(bytes: &[u8]) -> String {
    hmac_sha256::Hash::hash(bytes).iter().fold(String::new(), |mut text, byte| {
        let _ = write!(text, "{byte:02x}");
        text
    })
}

/// Windows' own `tar` reads ZIP files. The one in Git Bash, which may come first on the PATH, does not.
fn tar() -> OsString {
    match std::env::var_os("SystemRoot") {
        Some(windows) if cfg!(windows) => Path::new(&windows).join(r"System32\tar.exe").into(),
        _ => "tar".into(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::files;

    #[test]
    fn each_supported_platform_has_its_own_archive() {
        let name = |os, cpu| archive_for(os, cpu).map(|(name, _)| name);
        assert_eq!(name("linux", "x64"), Some(format!("node-v{VERSION}-linux-x64.tar.gz")));
        assert_eq!(name("darwin", "arm64"), Some(format!("node-v{VERSION}-darwin-arm64.tar.gz")));
        assert_eq!(name("win32", "arm64"), Some(format!("node-v{VERSION}-win-arm64.zip")));
        assert_eq!([name("linux", "arm"), name("freebsd", "x64")], [None, None]);
    }

    #[test]
    fn a_mirror_replaces_the_official_server_unless_it_is_empty() {
        assert_eq!(url_of("a.zip", Some("mirror/dist/")), format!("mirror/dist/v{VERSION}/a.zip"));
        assert_eq!(url_of("a.zip", Some("")), format!("{RELEASES}/v{VERSION}/a.zip"));
    }

    #[test]
    fn sums_are_written_as_in_the_list_of_a_release() {
        let sum = "ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad";
        assert_eq!(sum_of(b"abc"), sum);
    }

    #[test]
    fn only_an_archive_with_the_pinned_sum_is_unpacked() {
        let folder = files::draft_of(&files::built().join("xtask/tests/node")).unwrap();
        fs::create_dir_all(folder.join("top/bin")).unwrap();
        fs::write(folder.join("top/bin/node"), "").unwrap();
        run_quietly(Command::new(tar()).args(["-czf", "a.tar.gz", "top"]).current_dir(&folder))
            .unwrap();
        let sum = sum_of(&fs::read(folder.join("a.tar.gz")).unwrap());

        assert!(unpack(&folder, "a.tar.gz", ARCHIVES[0].1).is_err());
        assert!(!folder.join("bin").exists());

        unpack(&folder, "a.tar.gz", &sum).unwrap();
        assert!(folder.join("bin/node").exists() && !folder.join("a.tar.gz").exists());
    }

    #[test]
    fn the_workflows_pin_the_same_version() {
        for name in ["advisories.yml", "ci.yml", "pages.yml", "stable.yml"] {
            let text = fs::read_to_string(files::root().join(".github/workflows").join(name));
            assert!(text.unwrap().contains(&format!("NODE_VERSION: {VERSION}")), "{name}");
        }
    }
}
