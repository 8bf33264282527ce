//! `saga check --exec`: checks a saga that is written as code.

use std::path::Path;

use coordinator_input::unix_line_ends;
use coordinator_saga::{Checker, CodeError, MAX_BYTES, SarifLog, Settings};

use super::{MEMORY_ADVICE, add_links, invalid, json};
use crate::{
    answer::{Answer, Problem, warn},
    args::saga as args,
    base_url::BaseUrl,
    input,
    saga::{
        problem, record,
        source::{Failure, search},
        text::Text,
    },
    shell::PYTHON,
};

/// The flags that a user may add to the end of a command line, where a kit would ignore them.
const FLAGS: [&str; 9] = [
    "--step-failures",
    "--compensation-failures",
    "--no-outage",
    "--strict",
    "--links",
    "--json",
    "--sarif",
    "--base-url",
    "--exec-timeout",
];

pub(super) fn check(args: &args::Check, base: &BaseUrl) -> Result<Answer, Problem> {
    if let Some(path) = args.paths.first() {
        return Err(problem(format_args!(
            "--exec takes no file, but `{path}` comes before `--`: write `--exec -- COMMAND`, as in \
             `--exec -- {PYTHON} main.py`"
        )));
    }

    let is_given = |flag: &&str| args.command.iter().any(|it| it.split('=').next() == Some(flag));
    for flag in FLAGS.into_iter().filter(is_given) {
        warn(format_args!(
            "{flag} is passed to the command: to use it for the check, put it before `--`"
        ));
    }

    let [first, second] = record::twice(args)?;
    let mut checker = match Checker::of_code(&first, &second, Settings::from(&args.flags.bounds)) {
        Ok(checker) => checker,
        Err(CodeError { file: Some(file), error }) => {
            let failure = Failure::Invalid { text: source(&file), file: file.clone(), error };
            return invalid(&file, failure, &args.flags);
        }
        Err(CodeError { error, .. }) => return Err(problem(error)),
    };

    let mut review = search(&mut checker);
    add_links(&mut review, checker.document(), base);
    let file = review.code.as_ref().map_or("", |it| &it.file);
    let source = source(file).unwrap_or_default();
    let verdict = review.check_verdict(args.flags.bounds.strict);

    let text = if args.flags.json {
        json::one(&review, verdict)
    } else if args.flags.sarif {
        let mut log = SarifLog::default();
        log.add_review(&super::resolved(file), &source, &review);
        log.finish()
    } else {
        Text::of_code(file, &source).verbose(args.flags.verbose).with_verdict(&review, verdict)
    };

    let note = checker.reached_memory_limit().then(|| MEMORY_ADVICE.into());
    Ok(Answer { text, note, status: verdict.status() })
}

/// Reads the user's file, from which lines are quoted. It may be missing, as when the command runs
/// in a container.
fn source(file: &str) -> Option<String> {
    // Reading a pipe or standard input would wait for its writer.
    let is_regular = file != "-" && Path::new(file).is_file();
    let bytes = is_regular.then(|| input::bytes(file, MAX_BYTES as u64))?.ok()?;
    // The interpreter has accepted the file, so a line in another encoding is still worth quoting.
    Some(unix_line_ends(&input::Decoded::lossy(bytes).text).into_owned())
}
