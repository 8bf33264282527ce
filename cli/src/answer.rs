//! Command results and their output to the terminal.

use std::{
    fmt::{Display, Formatter, Result as Written, Write as _},
    io::{self, ErrorKind, Write},
    process::ExitCode,
};

use coordinator_explain::report::{Unplayable, legible};
use serde::Serialize;

use crate::progress;
pub(crate) use coordinator_checker::CheckStatus as Status;

/// The output and exit status of a command.
#[derive(Debug)]
pub(crate) struct Answer {
    /// The text for standard output.
    pub(crate) text: String,
    /// A sentence for standard error about anything unexpected.
    pub(crate) note: Option<String>,
    pub(crate) status: Status,
}

impl Answer {
    /// Creates a successful result.
    pub(crate) fn fine(text: String) -> Self {
        Self { text, note: None, status: Status::Fine }
    }

    /// Creates the result of an inconclusive search, which reports only the reason.
    pub(crate) fn inconclusive(reason: impl Display) -> Self {
        let note = Some(reason.to_string());
        Self { text: String::new(), note, status: Status::Inconclusive }
    }
}

/// A command error, with one message per problem.
#[derive(Clone, Debug)]
pub(crate) struct Problem(Vec<String>);

impl Problem {
    /// Creates an error with one message.
    pub(crate) fn new(sentence: impl Display) -> Self {
        Self(vec![sentence.to_string()])
    }

    /// Creates an error with several messages.
    pub(crate) fn several(sentences: impl Iterator<Item = String>) -> Self {
        Self(sentences.collect())
    }

    /// Returns the messages as one line, without the name of the program.
    pub(crate) fn text(&self) -> String {
        self.0.join("; ")
    }
}

impl From<Unplayable> for Problem {
    fn from(why: Unplayable) -> Self {
        Self::new(why)
    }
}

impl Display for Problem {
    fn fmt(&self, f: &mut Formatter<'_>) -> Written {
        self.0.iter().try_for_each(|sentence| writeln!(f, "{}", complaint(sentence)))
    }
}

/// Formats one line per intervention, with reorderings last.
pub(crate) fn interventions(all: &[String], ordering: &[String]) -> Vec<String> {
    let (last, first): (Vec<_>, Vec<_>) = all.iter().partition(|it| ordering.contains(it));
    let mut lines: Vec<String> = first.into_iter().map(|it| format!("  {it}")).collect();
    if !last.is_empty() {
        lines.push("  Order of events:".into());
        lines.extend(last.into_iter().map(|it| format!("    {it}")));
    }
    lines
}

/// Breaks a paragraph at its spaces, into lines of at most `width` columns.
pub(crate) fn wrapped(paragraph: &str, width: usize) -> String {
    let mut lines: Vec<String> = Vec::new();
    for word in paragraph.split(' ') {
        match lines.last_mut() {
            Some(line) if line.chars().count() + word.chars().count() < width => {
                line.extend([" ", word]);
            }
            _ => lines.push(word.into()),
        }
    }
    lines.join("\n") + "\n"
}

/// Aligns the columns of a table, and indents its lines.
pub(crate) fn table<const N: usize>(rows: &[[String; N]]) -> Vec<String> {
    /// The width beyond which a cell no longer widens its column.
    const MAX_COLUMN: usize = 40;

    let widths: [usize; N] = std::array::from_fn(|column| {
        let widths = rows.iter().map(|row| row[column].chars().count());
        widths.filter(|width| *width <= MAX_COLUMN).max().unwrap_or(0)
    });
    let line = |row: &[String; N]| {
        let cells = row.iter().zip(widths).map(|(cell, width)| format!("  {cell:width$}"));
        cells.collect::<Vec<_>>().concat().trim_end().into()
    };
    rows.iter().map(line).collect()
}

/// Formats a value as JSON with a trailing newline.
pub(crate) fn json(value: &impl Serialize) -> String {
    let text = serde_json::to_string_pretty(value);
    text.expect("every key is a string") + "\n"
}

/// Escapes the characters with which a name could control a terminal, or reorder the text around it.
/// JSON keeps its value. This module applies it to everything that it prints, except a file.
pub(crate) fn printable(text: &str) -> String {
    escape(text, |character| {
        is_control(character)
            || matches!(character, '\u{61c}' | '\u{200e}' | '\u{200f}' | '\u{202a}'..='\u{202e}' | '\u{2066}'..='\u{2069}')
    })
}

/// Like [`printable`], but keeps the marks of direction, which a file may need.
pub(crate) fn escape_controls(text: &str) -> String {
    escape(text, is_control)
}

fn is_control(character: char) -> bool {
    character.is_control() && !matches!(character, '\n' | '\t')
}

fn escape(text: &str, is_unsafe: impl Fn(char) -> bool) -> String {
    let mut escaped = String::with_capacity(text.len());
    for character in text.chars() {
        if is_unsafe(character) {
            let _ = write!(escaped, "\\u{:04x}", u32::from(character));
        } else {
            escaped.push(character);
        }
    }
    escaped
}

/// Prints a result and returns its exit status.
pub(crate) fn finish(answer: Answer) -> ExitCode {
    finish_exactly(&Answer { text: printable(&answer.text), ..answer })
}

/// Like [`finish`], for a file whose bytes matter.
pub(crate) fn finish_exactly(answer: &Answer) -> ExitCode {
    if let Err(problem) = print_exactly(&answer.text) {
        return fail(&problem.to_string());
    }
    if let Some(note) = &answer.note {
        tell(&format!("{}\n", complaint(note)));
    }
    ExitCode::from(answer.status as u8)
}

/// Prints an error and returns the exit status for invalid input.
pub(crate) fn fail(text: &str) -> ExitCode {
    tell(text);
    ExitCode::from(Status::BadInput as u8)
}

/// Formats a message for standard error.
fn complaint(sentence: &str) -> String {
    let sentence = legible(sentence);
    let stop = if sentence.ends_with(['.', '?', '!']) { "" } else { "." };
    format!("coordinator: {sentence}{stop}")
}

/// Prints a part of the output before the command ends.
pub(crate) fn print(text: &str) -> Result<(), Problem> {
    print_exactly(&printable(text))
}

fn print_exactly(text: &str) -> Result<(), Problem> {
    write(io::stdout(), text)
        .map_err(|why| Problem::new(format_args!("cannot write the output: {why}")))
}

/// Prints a sentence on standard error.
pub(crate) fn note(sentence: impl Display) {
    tell(&format!("{}\n", complaint(&sentence.to_string())));
}

/// Prints a warning, after which the command continues.
pub(crate) fn warn(sentence: impl Display) {
    note(format_args!("warning: {sentence}"));
}

/// Writes to standard error. Failures are ignored because they cannot be reported.
pub(crate) fn tell(text: &str) {
    let _ = write(io::stderr(), &printable(text));
}

/// Writes all of `text`. A closed pipe, as with `head`, is not an error.
fn write(mut out: impl Write, text: &str) -> io::Result<()> {
    match progress::hidden(|| out.write_all(text.as_bytes()).and_then(|()| out.flush())) {
        Err(error) if error.kind() == ErrorKind::BrokenPipe => Ok(()),
        written => written,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn changes_of_order_stand_last_and_apart() {
        let [crash, first, heal] = ["crash C", "p1 goes first", "heal"].map(String::from);
        let all = [first.clone(), crash, heal];
        let lines = interventions(&all, &[first]);
        assert_eq!(lines, ["  crash C", "  heal", "  Order of events:", "    p1 goes first"]);
        assert_eq!(interventions(&all[1..], &[]), ["  crash C", "  heal"]);
    }
}
