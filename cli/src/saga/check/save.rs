//! `saga check --save-assumptions`.

use std::path::Path;

use coordinator_saga::{Assumptions, Settings};

use crate::{
    answer::Problem,
    args::saga::Selection,
    output::create,
    saga::{
        problem,
        source::{Failure, Source, errors, search},
    },
};

/// Writes the assumptions and open questions of every state machine to a new file, and returns the
/// source.
pub(super) fn assumptions<'a>(
    file: &'a str,
    selection: &'a Selection,
    settings: Settings,
) -> Result<Source<'a>, Failure> {
    let mut source = Source::without_assumptions(file, selection)?;
    let mut checker = source.checker_of_all(settings)?;
    let review = search(&mut checker);
    let document = checker.document();
    if document.machines.iter().all(|it| it.assumptions.is_empty())
        && review.machines.iter().all(|it| it.questions.is_empty())
    {
        let needless =
            || problem(format_args!("`{file}` needs no assumptions: remove --save-assumptions"));
        return Err(errors(file, document).next().unwrap_or_else(needless).into());
    }

    let path = source.assumptions_path()?.filter(|path| path != "-");
    let path = path.ok_or_else(|| Problem::new("use --assumptions to name the file to write"))?;
    if Path::new(&path).exists() {
        let advice =
            "edit it and remove --save-assumptions, or use --assumptions to write another file";
        return Err(problem(format_args!("`{path}` already exists: {advice}")).into());
    }

    let inferred = Assumptions::of(document);
    create(Path::new(&path), &inferred.to_yaml_with_questions(&review))?;
    source.saved_in = Some(path);
    Ok(source)
}
