//! Looks for a clock in a program's source.
//!
//! Simulated time does not move a real clock, so no check reaches the code behind a deadline. A
//! program may only be logging the time, so the result is inconclusive and not a failure.

use coordinator_engine::program::ProgramSource;

/// The functions that read a clock, in each language.
const PYTHON: [&str; 16] = [
    "time",
    "monotonic",
    "perf_counter",
    "process_time",
    "thread_time",
    "clock_gettime",
    "gmtime",
    "localtime",
    "ctime",
    "asctime",
    "strftime",
    "now",
    "utcnow",
    "today",
    "default_timer",
    "times",
];
const JAVASCRIPT: [&str; 5] = ["Date", "now", "hrtime", "uptime", "Now"];
const RUST: [&str; 4] = ["now", "elapsed", "now_utc", "now_local"];
const GO: [&str; 3] = ["Now", "Since", "Until"];

/// The standard modules and types that have those functions.
const OWNERS: [&str; 11] = [
    "time",
    "timeit",
    "datetime",
    "date",
    "os",
    "Date",
    "performance",
    "process",
    "Temporal",
    "Instant",
    "SystemTime",
];
/// The keywords that define a function.
const DEFINITIONS: [&str; 4] = ["def", "fn", "func", "function"];

/// Returns the caveat that prevents a pass, if the source reads a clock.
pub(crate) fn caveat(source: &ProgramSource) -> Option<String> {
    let line = first_reading(&source.text, &source.language)?;
    Some(format!(
        "Line {line} may read a clock, and clocks were not checked. If the time affects what a process \
         does, use a timer instead, because the checks can make a timer fire but cannot advance a clock. \
         Otherwise remove the clock."
    ))
}

fn first_reading(source: &str, language: &str) -> Option<usize> {
    let readings: &[&str] = match language {
        "python" => &PYTHON,
        "javascript" => &JAVASCRIPT,
        "rust" => &RUST,
        "go" => &GO,
        _ => return None,
    };
    let code = without_prose(source, language);
    let start = readings.iter().filter_map(|name| first_use(&code, name)).min()?;
    Some(code[..start].matches('\n').count() + 1)
}

fn is_name_letter(letter: char) -> bool {
    letter.is_alphanumeric() || letter == '_'
}

fn last_word(code: &str) -> &str {
    code.trim_end().rsplit(|letter| !is_name_letter(letter)).next().unwrap_or_default()
}

/// Returns the offset at which a clock's function is first called, imported or taken from its module.
fn first_use(code: &str, name: &str) -> Option<usize> {
    let is_own = DEFINITIONS.iter().any(|keyword| code.contains(&format!("{keyword} {name}(")));
    code.match_indices(name).map(|(at, _)| at).find(|at| {
        // Most of Python's clocks have a twin that counts nanoseconds.
        let (before, after) = (&code[..*at], code[at + name.len()..].trim_start_matches("_ns"));
        if before.ends_with(is_name_letter) || after.starts_with(is_name_letter) {
            return false;
        }

        let is_call = after.starts_with('(') || last_word(before) == "new";
        match before.strip_suffix('.').or_else(|| before.strip_suffix("::")).map(last_word) {
            Some("self" | "this") => false,
            Some(owner) => is_owner(code, owner) || (is_call && !is_own),
            None => (is_call && !is_own) || after.starts_with(" as ") || is_imported(name, before),
        }
    })
}

/// Returns whether a name is that of a clock's module or type, or an alias of one.
fn is_owner(code: &str, name: &str) -> bool {
    let is_alias = |(at, keyword): (usize, &str)| {
        let alias = code[at + keyword.len()..].split(|letter| !is_name_letter(letter)).next();
        alias == Some(name) && OWNERS.contains(&last_word(&code[..at]))
    };
    OWNERS.contains(&name) || code.match_indices(" as ").any(is_alias)
}

/// Returns whether a name that follows this code is imported. Python's module `time` alone is no clock.
fn is_imported(name: &str, before: &str) -> bool {
    let line = before.rsplit(['\n', ';']).next().unwrap_or_default();
    name != "time" && line.split_whitespace().any(|word| word == "import")
}

/// Removes comments and strings, but no line breaks. The code inside a string stays.
fn without_prose(source: &str, language: &str) -> String {
    let delimiters: &[_] = match language {
        "python" => &[("#", "\n"), ("\"\"\"", "\"\"\""), ("'''", "'''"), ("\"", "\""), ("'", "'")],
        "javascript" => &[("//", "\n"), ("/*", "*/"), ("\"", "\""), ("'", "'"), ("`", "`")],
        _ => &[("//", "\n"), ("/*", "*/"), ("\"", "\"")],
    };

    let mut code = String::new();
    let mut rest = source;
    while let Some(letter) = rest.chars().next() {
        let opened = delimiters.iter().find(|(start, _)| rest.starts_with(start));
        let length = opened.and_then(|(start, end)| enclosed_length(rest, start, end));
        let (piece, after) = rest.split_at(length.unwrap_or_else(|| letter.len_utf8()));

        let is_string = opened.is_some_and(|(start, end)| start == end);
        let may_have_code = is_string && interpolates(&code, piece, language);
        if length.is_none() {
            code += piece;
        } else if may_have_code {
            code += &within_braces(piece);
        } else {
            code.extend(piece.matches('\n'));
        }
        rest = after;
    }
    code
}

/// Returns the line breaks of a string literal, and its parts in braces.
fn within_braces(literal: &str) -> String {
    let (mut code, mut depth) = (String::new(), 0_usize);
    for letter in literal.chars() {
        depth += usize::from(letter == '{');
        if depth > 0 || letter == '\n' {
            code.push(letter);
        }
        depth = depth.saturating_sub(usize::from(letter == '}'));
    }
    code
}

/// Returns whether a string literal that follows `code` is an f-string or a template with code.
fn interpolates(code: &str, literal: &str, language: &str) -> bool {
    match language {
        "python" => {
            let prefix = code.rsplit(|letter: char| !letter.is_alphanumeric()).next();
            prefix.is_some_and(|prefix| {
                ["f", "fr", "rf", "t"].iter().any(|known| prefix.eq_ignore_ascii_case(known))
            })
        }
        "javascript" => literal.starts_with('`') && literal.contains("${"),
        _ => false,
    }
}

/// Returns the length of the comment or string that a text starts with, or `None` if it is not
/// closed. The quotation mark is then probably part of something else, such as a regular expression.
fn enclosed_length(text: &str, start: &str, end: &str) -> Option<usize> {
    let mut letters = text.char_indices().skip(start.len());
    while let Some((at, letter)) = letters.next() {
        if text[at..].starts_with(end) {
            return Some(at + end.len());
        }
        match letter {
            '\\' if start == end => _ = letters.next(),
            '\n' if ["\"", "'"].contains(&end) => return None,
            _ => {}
        }
    }
    (end == "\n").then_some(text.len())
}

#[cfg(test)]
mod tests {
    use super::first_reading;

    #[test]
    fn the_usual_clocks_are_found_at_their_lines() {
        for (language, source) in [
            ("python", "import time\nstart = time.monotonic()"),
            ("python", "import time\nclock = time.time"),
            ("python", "from datetime import datetime as dt\ndef now(): return dt.now()"),
            ("python", "import timeit as t\nclock = t.default_timer"),
            ("python", "\nimport time as t; clock = t.monotonic"),
            ("python", "import datetime\nclock = datetime.datetime.today"),
            ("python", "from datetime import date\nclock = date.today"),
            ("python", "from time import time\nstart = time()"),
            ("python", "\nfrom time import sleep, time as clock"),
            ("python", "\nfrom time import perf_counter_ns as clock"),
            ("python", "import datetime as dt\nprint(f'# {dt.datetime.now(dt.UTC)}')"),
            ("python", "text = \"\"\"a\n\"\"\"; start = __import__('time').time()"),
            ("python", "# it's\nif '#\\'' and time.time_ns(): pass"),
            ("javascript", "/* a\n*/ const start = new Date();"),
            ("javascript", "const quote = /'/;\nlog('http://a', `${performance.now()}`);"),
            ("javascript", "\nconst start = process.hrtime.bigint();"),
            ("rust", "use std::time::Instant;\nfn a<'a>() { Instant::now(); b::<'a>() }"),
            ("rust", "\nlet seconds = UNIX_EPOCH.elapsed();"),
            ("go", "import \"time\"\nvar start = time.Now()"),
        ] {
            assert_eq!(first_reading(source, language), Some(2), "{source}");
        }
    }

    #[test]
    fn prose_and_similar_names_are_not_clocks() {
        for (language, source) in [
            ("python", "import time\ntime.sleep(0)  # not time.time()"),
            ("python", "\"\"\"Ballots are\nmonotonic.\"\"\"\nprint('monotonic')"),
            ("python", "\"\"\"Forces {\"type\": 1}, and is monotonic.\"\"\""),
            ("python", "monotonic = True\nif ballot.monotonic: pass"),
            ("python", "print(f'ballot {b} is not monotonic, so call time()')"),
            ("python", "def monotonic(ballots): pass\nmonotonic([])"),
            ("javascript", "let uptime = 0; log(`Date(${uptime})`);"),
            ("rust", "println!(\"{} now()\", 1);"),
            ("python", "def now(self): return self.now() + lifetime(monotonic_ballot)"),
            ("javascript", "// Date.now()\nconst lastDate = this.now('Date');"),
            ("rust", "use std::time::Duration; /* Instant::now() */"),
        ] {
            assert_eq!(first_reading(source, language), None, "{source}");
        }
    }

    #[test]
    fn no_starter_or_model_answer_reads_a_clock() {
        use crate::{Language, Task};

        let languages = [
            (Language::Python, "python"),
            (Language::JavaScript, "javascript"),
            (Language::Rust, "rust"),
        ];
        for (task, (language, name)) in
            Task::all().iter().flat_map(|task| languages.map(|pair| (task, pair)))
        {
            for source in [task.starter(language), task.answer(language)] {
                assert_eq!(first_reading(source, name), None, "task {} in {name}", task.number);
            }
        }
    }
}
