//! `saga check --exec`: checks a saga that is written as code.

use std::path::Path;

use coordinator_saga::{Checker, CodeError, MAX_BYTES, SarifLog, Settings};

use super::{MEMORY_ADVICE, add_links, invalid, json, status};
use crate::{
    answer::{Answer, Problem},
    args::saga as args,
    base_url::BaseUrl,
    input,
    saga::{
        problem, record,
        source::{Failure, search},
        text::Text,
    },
};

pub(super) fn check(args: &args::Check, base: &BaseUrl) -> Result<Answer, Problem> {
    if let Some(path) = args.paths.first() {
        return Err(problem(format_args!(
            "--exec takes no file, but `{path}` comes before `--`: write `--exec -- COMMAND`, as in \
             `--exec -- python3 main.py`"
        )));
    }
    let [first, second] = record::twice(args)?;
    let mut checker = match Checker::of_code(&first, &second, Settings::from(&args.bounds)) {
        Ok(checker) => checker,
        Err(CodeError { file: Some(file), error, .. }) => {
            let failure = Failure::Invalid { text: source(&file), file: file.clone(), error };
            return invalid(&file, failure, args);
        }
        Err(CodeError { error, .. }) => return Err(problem(error)),
    };
    let mut review = search(&mut checker);
    add_links(&mut review, checker.document(), base);
    let file = review.code.as_ref().map_or("", |it| &it.file);
    let source = source(file).unwrap_or_default();
    let text = if args.json {
        json::one(&review)
    } else if args.sarif {
        let mut log = SarifLog::default();
        log.add_review(file, &source, &review);
        log.finish()
    } else {
        Text::of_code(file, &source).review(&review)
    };
    let note = checker.reached_memory_limit().then(|| MEMORY_ADVICE.into());
    Ok(Answer { text, note, status: status(&review) })
}

/// Reads the user's file, from which lines are quoted. It may be missing, as when the command runs in a container.
fn source(file: &str) -> Option<String> {
    // Reading a pipe or standard input would wait for its writer.
    let is_regular = file != "-" && Path::new(file).is_file();
    let bytes = is_regular.then(|| input::bytes(file, MAX_BYTES as u64))?.ok()?;
    Some(String::from_utf8_lossy(&bytes).into())
}
