//! `coordinator saga fix`: prints or applies the edits that remove the findings of a file.

mod patch;

use std::io::{self, IsTerminal};

use coordinator_input::unix_line_ends;
use coordinator_saga::{Fixed, MAX_BYTES, Review, Settings, Verdict, fix_all};

use super::{
    check::MEMORY_ADVICE,
    problem,
    source::{Source, definition, errors, located, search},
    text::{Text, count, join, plain, section},
};
use crate::{
    answer::{Answer, Problem, tell},
    args::saga as args,
    output, progress,
};

pub(super) fn fix(args: &args::Fix) -> Result<Answer, Problem> {
    let args::Source { file, .. } = &args.source;
    if args.write && file == "-" {
        return Err(Problem::new("--write needs a file, not standard input"));
    }

    let source = Source::with_templates(&args.source)?.with_unix_line_ends();
    let settings = Settings::from(&args.bounds);
    let mut checker = source.checker(settings)?;

    let invalid: Vec<Problem> = errors(file, checker.document()).collect();
    if invalid.len() == checker.document().machines.len() {
        return Err(Problem::several(invalid.iter().map(Problem::text)));
    }
    for error in invalid {
        tell(&error.to_string());
    }

    let before = search(&mut checker);
    let note = checker.reached_memory_limit().then(|| MEMORY_ADVICE.into());
    let fixed = {
        let _stage = progress::Stage::named("Checking fixes");
        fix_all(&source.text, &source.saved, settings, checker)
    };
    let fixed = fixed.map_err(|error| located(file, &error))?;

    let original = &source.decoded.text;
    let edited = source.decoded.with_line_ends(&edited(&source, &fixed.source)?);

    let (report, is_changed) = (report(&source, args, &fixed), fixed.source != source.text);

    let status = |review: &Review| review.check_verdict(settings.strict).status();
    if args.write {
        if is_changed {
            write(&source, &edited)?;
        }
        return Ok(Answer { text: report, note, status: status(&fixed.review) });
    }

    tell(&report);
    let has_bare_returns = original.matches('\r').count() != original.matches("\r\n").count();
    let shown = |text: &str| {
        // To `patch`, a byte order mark is part of the first line.
        let text = source.decoded.with_mark(text);
        if has_bare_returns { unix_line_ends(&text).into_owned() } else { text }
    };
    let mut text = patch::patch(file, &shown(original), &shown(&edited));
    if io::stdout().is_terminal() {
        text = text.lines().map(|it| plain(it) + "\n").collect();
    }

    let advice = if file == "-" {
        "nothing was changed: name a file, and add --write"
    } else if has_bare_returns {
        "nothing was changed: add --write to apply this diff, because `patch` needs lines that end in a line feed"
    } else if source.decoded.is_utf16 {
        "nothing was changed: add --write to apply this diff, because `patch` cannot edit UTF-16"
    } else {
        "nothing was changed: add --write to apply this diff"
    };
    Ok(Answer { text, note: is_changed.then(|| advice.into()).or(note), status: status(&before) })
}

/// Returns the text of the file with the edits that turned its cleaned text into `fixed`.
fn edited(source: &Source<'_>, fixed: &str) -> Result<String, Problem> {
    let edited = source.pasted.with_edits(fixed);
    // The fixes were verified on the cleaned text, so the next check must read the same lines.
    if edited == fixed || definition(edited.clone()).cleaned().lines().eq(fixed.lines()) {
        return Ok(edited);
    }
    Err(problem(format_args!(
        "cannot edit `{}` without changing other text: remove its Markdown fence, the prose around it, and its non-breaking and zero-width spaces",
        source.file
    )))
}

fn write(Source { file, decoded, .. }: &Source<'_>, edited: &str) -> Result<(), Problem> {
    if decoded.with_mark(edited).len() > MAX_BYTES {
        return Err(output::unchanged(file, "it would become too large to check"));
    }
    output::edit(file, decoded, edited)
}

/// Describes the fixes, the steps that they leave to the user, and the check of the edited file.
fn report(source: &Source<'_>, args: &args::Fix, fixed: &Fixed) -> String {
    let (file, number) = (source.file, count(fixed.applied.len(), "fix", "fixes"));
    let first = match (fixed.applied.len(), args.write) {
        (0, _) => format!("There is no fix to apply to {file}."),
        (_, true) => format!("Applied {number} to {file}:"),
        (_, false) => format!("Found {number} for {file}:"),
    };

    let titles = fixed.applied.iter().map(|it| format!("  {}.", it.title));
    let mut steps: Vec<String> = Vec::new();
    for step in fixed.applied.iter().flat_map(|it| &it.remaining).map(|it| format!("  {it}.")) {
        if !steps.contains(&step) {
            steps.push(step);
        }
    }

    let mut paragraphs =
        vec![[first].into_iter().chain(titles).collect(), section("Left to do:", steps)];

    let text = Text::new(source, &args.source.selection, &args.bounds);
    let valid = fixed.review.machines.iter().filter(|it| it.verdict != Verdict::Invalid);
    for (index, machine) in valid.enumerate() {
        let heading = (index == 0 && !fixed.applied.is_empty()).then(|| "The edited file:".into());
        paragraphs.push(heading.into_iter().chain(text.answer(machine)).collect());
        paragraphs
            .extend((1..).zip(&machine.defects).map(|(number, it)| text.defect(number, it, true)));
        paragraphs.extend(text.questions(machine));
        paragraphs.push(text.caveats(machine));
    }

    join(&paragraphs)
}
