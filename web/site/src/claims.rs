//! Verifies a page's inline claims: numbers, conditions and cells of the fault matrix.

use coordinator_engine::{
    explore::fault_matrix::{FaultClass, ROWS},
    goal::{Number, TraceCursor},
    scenario::Draft,
    trace::Trace,
};
use coordinator_explain::report::CellReport;
use coordinator_lab::TEMPLATES;
use coordinator_learn::judge;
use coordinator_protocols::protocol::Convention;

use crate::{page::Page, programs, runs::Runs, statements};

/// An expression, the run that it is about, and how costs are counted.
struct Claim<'a> {
    expression: &'a str,
    run: &'a str,
    convention: Convention,
}

/// Parses `EXPRESSION @ RUN in CONVENTION`. The run and the convention are optional.
fn parse<'a>(text: &'a str, usual_run: Option<&'a str>) -> Result<Claim<'a>, String> {
    let (text, convention) = match text.rsplit_once(" in ") {
        Some((text, id)) => (
            text,
            Convention::named(id.trim()).ok_or_else(|| {
                let known = Convention::ALL.map(Convention::id).join(", ");
                format!("unknown counting convention `{id}`; use one of: {known}")
            })?,
        ),
        None => (text, Convention::RStar),
    };

    let (expression, run) = match text.split_once('@') {
        Some((expression, run)) => (expression, run.trim()),
        None => match usual_run {
            Some(run) => (text, run),
            None => {
                return Err(format!("`{text}` needs a run: name one, as in `{text} @ 2pc-commit`"));
            }
        },
    };

    Ok(Claim { expression: expression.trim(), run, convention })
}

/// Returns the trace of a run. `template:NAME` is the run that the Lab shows for that template.
fn trace_of(runs: &Runs, run: &str) -> Result<std::rc::Rc<Trace>, String> {
    let Some(id) = run.strip_prefix("template:") else {
        return runs.get(run).map_err(|error| error.to_string());
    };
    let template = TEMPLATES.iter().find(|template| template.id == id);
    let template = template.ok_or_else(|| format!("the Lab has no template `{id}`"))?;
    let draft = Draft::of_program(&programs::parse(template.source)?, 3);
    Ok(runs.of(&draft.build().map_err(|error| error.to_string())?))
}

/// Evaluates a numeric claim at the end of its run. Returns the value and the run.
pub(crate) fn number(
    text: &str,
    usual_run: Option<&str>,
    runs: &Runs,
) -> Result<(String, String), String> {
    let claim = parse(text, usual_run)?;
    let trace = trace_of(runs, claim.run)?;
    if let Some(key) = claim.expression.strip_circumfix("value(", ')') {
        return Ok((statements::final_value(&trace, key)?, claim.run.to_owned()));
    }

    let number: Number =
        judge::number(claim.expression, &trace.scenario).map_err(|error| error.to_string())?;
    let moment = TraceCursor::new(&trace, trace.len(), claim.convention);
    let value = number.value(&moment).ok_or("the number is too large")?;
    Ok((value.to_string(), claim.run.to_owned()))
}

/// Verifies that a condition holds at the end of its run, and returns the run.
pub(crate) fn condition(text: &str, page: &Page, runs: &Runs) -> Result<String, String> {
    let claim = parse(text, page.front.run.as_deref())?;
    let trace = trace_of(runs, claim.run)?;
    let expression =
        judge::expression(claim.expression, &trace.scenario).map_err(|error| error.to_string())?;

    let moment = TraceCursor::new(&trace, trace.len(), claim.convention);
    match expression.failure(&moment) {
        None => Ok(claim.run.to_owned()),
        Some((part, step)) => {
            let part = part.text(&trace.setup);
            Err(format!("`{part}` does not hold in `{}`, at step {step}", claim.run))
        }
    }
}

/// Verifies `VARIANT CLASS = S NB` against the published matrix, and returns the variant and class.
pub(crate) fn cell(text: &str) -> Result<(&'static str, &'static str), String> {
    let form = || format!("invalid cell `{text}`: write it as `2pc F1 = S B`");
    let (place, value) = text.split_once('=').ok_or_else(form)?;
    let words: Vec<&str> = place.split_whitespace().collect();
    let [variant, class] = words[..] else { return Err(form()) };

    let row = ROWS.iter().find(|row| row.variant == variant).ok_or_else(|| {
        let known: Vec<&str> = ROWS.iter().map(|row| row.variant).collect();
        format!("the fault matrix has no row `{variant}`; it has {}", known.join(", "))
    })?;
    let class = FaultClass::ALL
        .into_iter()
        .find(|it| it.id() == class)
        .ok_or_else(|| format!("the fault matrix has no column `{class}`; it has F0 to F6"))?;

    let published = row.published(class);
    let safe = if published.safe { "S" } else { "U" };
    // The stored searches settle blocking in some safe cells for which no result is published.
    let blocking = match published.blocking {
        None if published.safe => CellReport::stored(row, class).and_then(|cell| cell.blocking),
        blocking => blocking,
    };
    let expected = match blocking {
        None => safe.to_owned(),
        Some(true) => format!("{safe} B"),
        Some(false) => format!("{safe} NB"),
    };

    let written = value.split_whitespace().collect::<Vec<_>>().join(" ");
    // A claim may state safety alone and omit blocking.
    if written == expected || written == safe {
        return Ok((row.variant, class.id()));
    }
    Err(format!("the cell {variant} {} is {expected}, not {written}", class.id()))
}
