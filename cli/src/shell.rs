//! Writes the commands that the output suggests.

use std::path::{MAIN_SEPARATOR, Path};

/// The command that starts Python. Its installer for Windows provides no `python3`.
pub(crate) const PYTHON: &str = if cfg!(windows) { "python" } else { "python3" };

/// Returns a text whose commands call Python by its name on this system.
pub(crate) fn with_local_python(text: &str) -> String {
    text.replace("python3", PYTHON)
}

/// Quotes a path for a POSIX shell, in a form that no command takes for a flag.
pub(crate) fn file_argument(path: impl AsRef<Path>) -> String {
    let path = path.as_ref().to_string_lossy();
    if path.starts_with('-') { word(&format!("./{path}")) } else { word(&path) }
}

/// Joins arguments for a POSIX shell.
pub(crate) fn words(arguments: &[String]) -> String {
    arguments.iter().map(|argument| word(argument)).collect::<Vec<_>>().join(" ")
}

/// Quotes an argument for a POSIX shell, if it needs that.
pub(crate) fn word(text: &str) -> String {
    quote(text, MAIN_SEPARATOR)
}

/// Quotes an argument on a system whose paths have this separator. Windows accepts `/` too, which
/// means the same in all of its shells, whereas an escaped `\` does not.
fn quote(text: &str, separator: char) -> String {
    // The only error is a NUL, which no argument or path can contain.
    shlex::try_quote(&text.replace(separator, "/")).unwrap_or_default().into_owned()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_windows_path_needs_no_escapes() {
        for (path, expected) in [
            (r"task1\main.py", "task1/main.py"),
            (r"C:\Users\ann\Cargo.toml", "C:/Users/ann/Cargo.toml"),
            (r"C:\My Sagas\order.yaml", "'C:/My Sagas/order.yaml'"),
            (r"C:\Users\O'Neil\a.lab", "\"C:/Users/O'Neil/a.lab\""),
            (r"\\server\share\a.lab", "//server/share/a.lab"),
        ] {
            assert_eq!(quote(path, '\\'), expected);
        }
    }

    #[cfg(unix)]
    #[test]
    fn a_shell_reads_each_quoted_argument_as_it_was() {
        let arguments =
            ["", r"a\b", "it's $HOME", "*", "~", "a\nb", "`x` \"é\"!", "#a;b"].map(String::from);
        let script = format!("printf '[%s]' {}", words(&arguments));
        let output = std::process::Command::new("sh").args(["-c", &script]).output().unwrap();
        assert_eq!(
            String::from_utf8(output.stdout).unwrap(),
            format!("[{}]", arguments.join("]["))
        );
    }
}
