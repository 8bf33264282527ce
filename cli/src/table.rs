//! `coordinator table`: computes the fault matrix by searching each protocol under each fault
//! class.

mod notes;

use coordinator_checker::Limits;
use coordinator_engine::explore::{
    QueryError,
    fault_matrix::{CellSearch, FaultClass, ROWS, Row},
};
use coordinator_explain::report::CellReport;
use serde::Serialize;

use crate::{
    answer::{Answer, Problem, Status, json},
    args::search::{self as args, limits},
    base_url::BaseUrl,
    progress::{SLICE, Stage},
};

/// The result for one cell, and the assumptions under which it holds.
#[derive(Serialize)]
struct Entry {
    #[serde(flatten)]
    cell: CellReport,
    bounds: Vec<String>,
    exception: Option<&'static str>,
}

/// Searches every cell.
pub(crate) fn table(args: &args::Table, base: &BaseUrl) -> Result<Answer, Problem> {
    let wanted =
        |row: &&Row| args.protocol.as_deref().is_none_or(|id| row.variant.eq_ignore_ascii_case(id));
    let rows: Vec<&Row> = ROWS.iter().filter(wanted).collect();
    if let Some(asked) = &args.protocol
        && rows.is_empty()
    {
        let known: Vec<&str> = ROWS.iter().map(|row| row.variant).collect();
        return Err(Problem::new(format_args!(
            "the table has no protocol `{asked}`; expected one of {}",
            known.join(", ")
        )));
    }

    let limits = limits(args.memory);
    let (mut entries, mut line) = (Vec::new(), Stage::default());
    for row in &rows {
        entries.extend(search_row(row, limits, &mut line).map_err(Problem::new)?);
    }
    base.apply(entries.iter_mut().flat_map(|it| &mut it.cell.link));

    let text = if args.json {
        json(&entries)
    } else {
        words(&entries) + &restrictions(&rows) + &notes::text(&entries)
    };
    let status = Status::inconclusive_if(entries.iter().any(|it| it.cell.limited));
    Ok(Answer { text, note: None, status })
}

/// Searches the cells of one row, which share a proof of safety if there is one.
fn search_row(row: &Row, limits: Limits, line: &mut Stage) -> Result<Vec<Entry>, QueryError> {
    let (mut entries, mut previous) = (Vec::new(), None::<CellSearch>);
    for class in FaultClass::ALL {
        let mut search = match &previous {
            Some(previous) => previous.in_same_row(class)?,
            None => CellSearch::new(row, class, limits)?,
        };

        let label = format!("{} {}", row.variant, class.id());
        while let Some(progress) = search.advance(SLICE)? {
            line.show(&label, (progress.states, progress.bytes), Vec::new);
        }

        let cell = CellReport::new(row, class, search.cell());
        entries.push(Entry {
            bounds: cell.bounds(row, class),
            exception: class.exception(row),
            cell,
        });
        previous = Some(search);
    }
    Ok(entries)
}

/// Describes the rows that were searched with tighter bounds than their columns state.
fn restrictions(rows: &[&Row]) -> String {
    let said = |row: &&Row| row.extent.restriction().map(|why| format!("{}: {why}\n", row.variant));
    rows.iter().filter_map(said).collect()
}

fn words(entries: &[Entry]) -> String {
    let mut lines: Vec<String> = FaultClass::ALL
        .iter()
        .map(|class| format!("{}  {}: {}", class.id(), class.name(), class.about()))
        .collect();
    lines.push(
        "S safe, U unsafe; NB non-blocking, B can block, - not checked; ? inconclusive: the search reached a limit"
            .into(),
    );
    lines.push(String::new());

    let ids = FaultClass::ALL.map(|class| format!("{:<6}", class.id())).concat();
    let width = entries.iter().map(|it| it.cell.protocol.len() + 2).fold(22, usize::max);
    lines.push(format!("{:<width$}{ids}states", "protocol"));
    for row in entries.chunks(FaultClass::ALL.len()) {
        let cells = row.iter().map(|Entry { cell, exception, .. }| {
            let safe = match cell.safe {
                Some(true) => "S",
                Some(false) => "U",
                None => "?",
            };
            let blocking = match cell.blocking {
                Some(true) => "B",
                Some(false) => "NB",
                None if cell.limited => "?",
                None => "-",
            };
            let mark = if exception.is_some() { "*" } else { "" };
            format!("{:<6}", format!("{safe} {blocking}{mark}"))
        });

        let states: u64 = row.iter().map(|it| it.cell.states).sum();
        let protocol = row.first().map_or("", |it| &it.cell.protocol);
        lines.push(format!("{protocol:<width$}{}{states}", cells.collect::<String>()));
    }

    lines.join("\n") + "\n"
}
