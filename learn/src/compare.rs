//! Compares selected rows across the tables of a page.

use serde::{Deserialize, Serialize};

use crate::blocks::Compare;

/// How many rows can be compared.
pub const CHOICES: core::ops::RangeInclusive<usize> = 2..=4;

/// What stands in a cell that says what the one above it says.
pub const DITTO: &str = "the same";

/// A table of a page.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Table {
    /// What it is about: the heading that it stands under, and what its first cell says.
    pub title: String,
    /// The heads of its columns, without the first.
    pub columns: Vec<String>,
    /// Its rows.
    pub rows: Vec<Row>,
}

/// A row of a table.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Row {
    /// What its first cell says.
    pub name: String,
    /// The others, as HTML.
    pub cells: Vec<String>,
}

/// What a column of a table says of each row that is compared.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Aspect<'a> {
    /// The title of the table.
    pub table: &'a str,
    /// The head of the column.
    pub column: &'a str,
    /// The cells, as HTML; absent where the table has no such row.
    pub cells: Vec<Option<&'a str>>,
}

impl Aspect<'_> {
    /// Whether all say the same, links and their targets aside.
    pub fn is_equal(&self) -> bool {
        let mut words = self.cells.iter().map(|cell| cell.map(plain));
        let first = words.next();
        words.all(|other| Some(other) == first)
    }
}

/// The words of a piece of HTML.
fn plain(html: &str) -> String {
    let parts = html.split('<').enumerate();
    // What comes before the first tag is all text.
    parts
        .map(|(nth, part)| if nth == 0 { part } else { part.split_once('>').map_or("", |it| it.1) })
        .collect()
}

impl Table {
    /// A cell by the name of its row and the place of its column.
    fn cell(&self, name: &str, column: usize) -> Option<&str> {
        let row = self.rows.iter().position(|row| row.name == name)?;
        let above = self.rows[..=row].iter().rev();
        above
            .filter_map(|row| row.cells.get(column))
            .find(|cell| *cell != DITTO)
            .map(String::as_str)
    }
}

impl Compare {
    /// What can be compared: the rows of the first table.
    pub fn names(&self) -> impl Iterator<Item = &str> {
        self.tables.iter().take(1).flat_map(|table| &table.rows).map(|row| row.name.as_str())
    }

    /// What the tables say of some rows. Columns that speak of one of them only compare nothing, and are left out.
    pub fn aspects(&self, chosen: &[String]) -> Vec<Aspect<'_>> {
        let columns = self.tables.iter().flat_map(|table| {
            table.columns.iter().enumerate().map(move |(place, column)| (table, place, column))
        });
        let aspects = columns.map(|(table, place, column)| Aspect {
            table: &table.title,
            column,
            cells: chosen.iter().map(|name| table.cell(name, place)).collect(),
        });
        aspects.filter(|aspect| aspect.cells.iter().flatten().count() > 1).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn compare() -> Compare {
        let row = |name: &str, cells: [&str; 2]| Row {
            name: name.into(),
            cells: cells.map(str::to_owned).into(),
        };
        let table = |title: &str, rows| Table {
            title: title.into(),
            columns: vec!["safe".into(), "costs".into()],
            rows,
        };
        let first = vec![
            row("2PC", [r#"<a href="x">yes</a>"#, "4N"]),
            row("2PC, presumed abort", ["the same", "the same"]),
            row("3PC", [r#"<a href="y">yes</a>"#, "6N"]),
        ];
        let second = vec![row("3PC", ["", "none"]), row("other", ["a", "b"])];
        Compare { choose: vec![], tables: vec![table("A", first), table("B", second)] }
    }

    #[test]
    fn rows_differ_by_their_words_and_not_by_their_links() {
        let compare = compare();
        assert_eq!(compare.names().collect::<Vec<_>>(), ["2PC", "2PC, presumed abort", "3PC"]);
        let aspects = compare.aspects(&["2PC, presumed abort".into(), "3PC".into()]);
        let told: Vec<_> = aspects
            .iter()
            .map(|it| (it.table, it.column, it.cells[0].map(plain), it.is_equal()))
            .collect();
        assert_eq!(
            told,
            [("A", "safe", Some("yes".into()), true), ("A", "costs", Some("4N".into()), false)]
        );
    }

    #[test]
    fn what_compares_nothing_is_left_out() {
        assert_eq!(compare().aspects(&["2PC".into(), "3PC".into()]).len(), 2);
        assert_eq!(compare().aspects(&["2PC".into(), "4PC".into()]), []);
    }
}
