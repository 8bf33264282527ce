//! Parses command-line options. A parser crate would delay every first run by its compile time.
use anyhow::{Context, Result, bail};

use crate::environment::Syntax;
use crate::setup::{GROUPS, Purpose};

/// Removes a flag, under any of its `names`, and returns whether it was present.
pub(crate) fn take_flag(words: &mut Vec<&str>, names: &[&str]) -> bool {
    words.extract_if(.., |word| names.contains(word)).count() > 0
}

/// Returns the port and whether `--release` was given.
pub(crate) fn serve(words: &[&str]) -> Result<(u16, bool)> {
    let mut words = words.to_vec();
    let release = take_flag(&mut words, &["--release"]);
    let port = only_option(&words, "--port")?.unwrap_or("8080");
    let port = port
        .parse()
        .ok()
        .with_context(|| format!("--port must be a number up to 65535, not `{port}`"))?;
    Ok((port, release))
}

/// Returns the purposes that `setup --for` selects.
pub(crate) fn purposes(words: &[&str]) -> Result<&'static [Purpose]> {
    let name = only_option(words, "--for")?.unwrap_or("all");
    let group = GROUPS.into_iter().find(|(group, _)| *group == name);
    let (_, purposes) = group
        .with_context(|| format!("--for must be serve, test, build, trunk or all, not `{name}`"))?;
    Ok(purposes)
}

/// Returns the syntax that `env --shell` selects.
pub(crate) fn shell(words: &[&str]) -> Result<Syntax> {
    Ok(match only_option(words, "--shell")? {
        None if cfg!(windows) => Syntax::PowerShell,
        None | Some("sh" | "bash" | "zsh") => Syntax::Posix,
        Some("powershell" | "pwsh") => Syntax::PowerShell,
        Some(other) => bail!("--shell must be sh or powershell, not `{other}`"),
    })
}

/// Parses `name VALUE`, `name=VALUE` or no arguments.
fn only_option<'a>(words: &[&'a str], name: &str) -> Result<Option<&'a str>> {
    let split: Vec<&str> = words.iter().flat_map(|word| word.splitn(2, '=')).collect();
    match split[..] {
        [] => Ok(None),
        [option] if option == name => bail!("{name} needs a value"),
        [option, value] if option == name => Ok(Some(value)),
        _ => bail!("unexpected arguments `{}`; see `cargo xtask help`", words.join(" ")),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn serve_options_are_accepted_in_any_order() {
        assert_eq!(serve(&[]).unwrap(), (8080, false));
        assert_eq!(serve(&["--port", "90", "--release"]).unwrap(), (90, true));
        assert_eq!(serve(&["--release", "--port=90"]).unwrap(), (90, true));
    }

    #[test]
    fn errors_name_the_bad_argument() {
        let error = |words: &[&str]| serve(words).unwrap_err().to_string();
        assert_eq!(error(&["--port"]), "--port needs a value");
        assert!(error(&["--port", "70000"]).contains("`70000`"));
        assert!(error(&["--prot", "90"]).contains("`--prot 90`"));
    }
}
