//! The environment in which the tools are found.
use std::ffi::{OsStr, OsString};
use std::fs::{self, File};
use std::io::Write;
use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::{Context, Result};

use crate::files::{found_in, which};
use crate::toolchain::{Toolchain, WASM};
use crate::{python, tools};

/// The syntax that `cargo xtask env` prints.
#[derive(Clone, Copy)]
pub(crate) enum Syntax {
    Posix,
    PowerShell,
}

/// The folders to prepend to the PATH. There are none if the tools are already on it.
pub(crate) struct Environment {
    folders: Vec<PathBuf>,
    /// The file that receives all output, or `None` for the terminal.
    log: Option<File>,
    /// Whether Cargo writes its progress bar to the log.
    has_progress_bar: bool,
}

impl Environment {
    /// Returns the environment with the tools that the set-up installed.
    pub(crate) fn find() -> Result<Self> {
        let mut folders = Vec::new();
        if let Some(Toolchain::Local(programs)) = Toolchain::find(WASM) {
            folders.push(programs);
        }
        for tool in tools::ALL {
            folders.extend(tool.programs_folder()?);
        }
        folders.extend(python::alias_folder());
        Ok(Self { folders, ..Self::plain() })
    }

    /// Returns the user's unmodified environment.
    pub(crate) fn plain() -> Self {
        Self { folders: Vec::new(), log: None, has_progress_bar: false }
    }

    /// Returns a copy that sends all output to a new file.
    pub(crate) fn logging_to(&self, file: &Path) -> Result<Self> {
        if let Some(folder) = file.parent() {
            fs::create_dir_all(folder)?;
        }
        let log = File::create(file).with_context(|| format!("cannot write {}", file.display()))?;
        Ok(Self { folders: self.folders.clone(), log: Some(log), ..*self })
    }

    /// Makes Cargo write its progress bar, without colours, although the output is not a terminal.
    pub(crate) fn with_progress_bar(self) -> Self {
        Self { has_progress_bar: true, ..self }
    }

    /// Returns a command that runs in the workspace root.
    pub(crate) fn command(&self, program: impl AsRef<OsStr>) -> Result<Command> {
        let (program, path) = (program.as_ref(), self.path()?);
        // On Windows, `Command` finds only `.exe` files, but npm and its tools are `.cmd` files.
        let found = match program.to_str() {
            Some(name) if cfg!(windows) => found_in(&path, name),
            _ => None,
        };
        let mut command = self.own(found.as_deref().map_or(program, Path::as_os_str))?;
        command.env("PATH", path);
        Ok(command)
    }

    /// Like `command`, but uses the user's own PATH.
    pub(crate) fn own(&self, program: impl AsRef<OsStr>) -> Result<Command> {
        let mut command = Command::new(program);
        command.current_dir(crate::files::root());
        if self.has_progress_bar {
            let settings =
                [("PROGRESS_WHEN", "always"), ("PROGRESS_WIDTH", "80"), ("COLOR", "never")];
            command.envs(settings.map(|(name, value)| (format!("CARGO_TERM_{name}"), value)));
        }
        if let Some(log) = &self.log {
            command.stdout(log.try_clone()?).stderr(log.try_clone()?);
        }
        Ok(command)
    }

    /// Like `own`, but the program gets a third of the processor time of others, if `nice` is available. At the lowest
    /// priority, any other work on the machine would starve it.
    pub(crate) fn at_low_priority(&self, program: &str) -> Result<Command> {
        if cfg!(unix)
            && let Some(nice) = which("nice")
        {
            let mut command = self.own(nice)?;
            command.args(["-n", "5", program]);
            return Ok(command);
        }
        self.own(program)
    }

    /// Prints a status message.
    pub(crate) fn say(&self, words: &str) -> Result<()> {
        match self.log.as_ref() {
            None => println!("{words}"),
            Some(mut log) => writeln!(log, "{words}")?,
        }
        Ok(())
    }

    /// Returns a shell command that adds the tools to the PATH.
    pub(crate) fn exports(&self, syntax: Syntax) -> Result<String> {
        let folders = std::env::join_paths(&self.folders)?;
        let folders = folders.into_string().ok().context("a folder's name is not text")?;
        Ok(match syntax {
            // A comment, because `Invoke-Expression` rejects an empty string.
            Syntax::PowerShell if folders.is_empty() => "# The PATH needs no change.".to_owned(),
            Syntax::Posix if folders.is_empty() => String::new(),
            Syntax::Posix => format!("export PATH='{}':\"$PATH\"", folders.replace('\'', r"'\''")),
            Syntax::PowerShell => {
                let quoted = folders.replace('\'', "''");
                format!("$env:PATH = '{quoted}' + [IO.Path]::PathSeparator + $env:PATH")
            }
        })
    }

    fn path(&self) -> Result<OsString> {
        let users = std::env::var_os("PATH").unwrap_or_default();
        let folders = self.folders.iter().cloned().chain(std::env::split_paths(&users));
        std::env::join_paths(folders).context("a folder of the PATH has a separator in its name")
    }
}

#[cfg(all(test, unix))]
mod tests {
    use super::*;

    fn of(folders: &[&str]) -> Environment {
        let folders = folders.iter().map(PathBuf::from).collect();
        Environment { folders, ..Environment::plain() }
    }

    #[test]
    fn a_shell_gets_the_folders_before_its_own_whatever_is_in_their_names() {
        let exported = of(&["/tools/bin", "/it's here"]).exports(Syntax::Posix).unwrap();
        assert_eq!(exported, r#"export PATH='/tools/bin:/it'\''s here':"$PATH""#);
        assert_eq!(of(&[]).exports(Syntax::Posix).unwrap(), "", "nothing to change");
        assert!(of(&["/a:b"]).exports(Syntax::Posix).is_err(), "no folder of a PATH has a colon");
    }

    #[test]
    fn powershell_doubles_quotes() {
        let exported = of(&["/it's"]).exports(Syntax::PowerShell).unwrap();
        assert_eq!(exported, "$env:PATH = '/it''s' + [IO.Path]::PathSeparator + $env:PATH");
    }

    #[test]
    fn a_program_is_looked_for_in_our_folders_first() {
        let path = of(&["/first", "/second"]).path().unwrap();
        let folders: Vec<PathBuf> = std::env::split_paths(&path).collect();
        assert_eq!(folders[..2], ["/first", "/second"].map(PathBuf::from));
    }
}
