//! `coordinator table`: computes the fault matrix by searching each protocol under each fault class.

use coordinator_core::{
    checker::Limits,
    explore::fault_matrix::{Cell, CellSearch, FaultClass, ROWS, Row},
    report::CellReport,
};

use crate::{
    answer::{Answer, Problem, Status, json},
    args::search::{self as args, limits},
    base_url::BaseUrl,
};

const SLICE: u32 = 100_000;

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
    let mut entries = Vec::new();
    for row in &rows {
        for class in FaultClass::ALL {
            entries.push(CellReport::new(row, class, &filled(row, class, limits)?));
        }
    }
    base.apply(entries.iter_mut().flat_map(|cell| &mut cell.link));
    let text = if args.json { json(&entries) } else { words(&entries) + &restrictions(&rows) };
    let status = Status::inconclusive_if(entries.iter().any(|cell| cell.limited));
    Ok(Answer { text, note: None, status })
}

fn filled(row: &Row, class: FaultClass, limits: Limits) -> Result<Cell, Problem> {
    let mut search = CellSearch::new(row, class, limits).map_err(Problem::new)?;
    while search.advance(SLICE).map_err(Problem::new)?.is_some() {}
    Ok(search.cell().clone())
}

/// Describes the rows that were searched with tighter bounds than their columns state.
fn restrictions(rows: &[&Row]) -> String {
    let said = |row: &&Row| row.extent.restriction().map(|why| format!("{}: {why}\n", row.variant));
    rows.iter().filter_map(said).collect()
}

fn words(entries: &[CellReport]) -> String {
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
    lines.push(format!("{:<22}{ids}states", "protocol"));
    for row in entries.chunks(FaultClass::ALL.len()) {
        let cells = row.iter().map(|cell| {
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
            format!("{:<6}", format!("{safe} {blocking}"))
        });
        let states: u64 = row.iter().map(|cell| cell.states).sum();
        let protocol = row.first().map_or("", |cell| &cell.protocol);
        lines.push(format!("{protocol:<22}{}{states}", cells.collect::<String>()));
    }
    lines.join("\n") + "\n"
}
