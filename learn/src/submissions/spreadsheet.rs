//! Writes the results for a spreadsheet, in which no cell is a formula.

use super::{Assignment, Row};

impl Assignment {
    /// Formats the table as tab-separated text, for the clipboard.
    pub fn tab_separated(&self, rows: &[Row]) -> String {
        self.table(rows).map(|cells| cells.join("\t")).collect::<Vec<_>>().join("\n")
    }

    /// Formats the table as CSV (RFC 4180). Excel needs the byte order mark to read UTF-8.
    pub fn csv(&self, rows: &[Row]) -> String {
        let quoted = |cell: &String| format!("\"{}\"", cell.replace('"', "\"\""));
        let line = |cells: Vec<String>| cells.iter().map(quoted).collect::<Vec<_>>().join(",");
        self.table(rows).fold('\u{feff}'.into(), |text, cells| text + &line(cells) + "\r\n")
    }

    fn table(&self, rows: &[Row]) -> impl Iterator<Item = Vec<String>> {
        let lines = std::iter::once(self.headings()).chain(rows.iter().map(|row| self.cells(row)));
        lines.map(|cells| cells.iter().map(|cell| inert(cell)).collect())
    }

    fn headings(&self) -> Vec<String> {
        let mut headings = ["Line", "Name", "Result"].map(String::from).to_vec();
        for part in &self.parts {
            let heading = |what: &str| format!("Scene {} {what}", part.scene + 1);
            headings.extend([heading("points"), heading("faults")]);
            headings.extend((!part.task.question.is_empty()).then(|| heading("answer")));
        }
        headings.extend(["Total", "Details"].map(String::from));
        headings
    }

    fn cells(&self, row: &Row) -> Vec<String> {
        let mut cells = vec![number(row.line), row.name.clone(), row.mark().label().into()];
        for (part, result) in self.parts.iter().zip(&row.results) {
            let faults = result.replay.as_ref().map(|replay| replay.faults);
            cells.extend([number(part.points(result)), number(faults)]);
            cells.extend((!part.task.question.is_empty()).then(|| result.written.clone()));
        }
        cells.extend([number(self.total(row)), self.details(row)]);
        cells
    }
}

fn number(value: Option<impl ToString>) -> String {
    value.map_or_default(|value| value.to_string())
}

/// Makes a spreadsheet read a cell as text. Some also split pasted text at commas and semicolons.
fn inert(cell: &str) -> String {
    let mut text = String::new();
    let mut is_at_start = true;
    for character in cell.chars().map(|it| if it.is_control() { ' ' } else { it }) {
        if is_at_start && "=+-@\"＝＋－＠".contains(character) {
            text.push('\'');
        }
        is_at_start = matches!(character, ',' | ';') || (is_at_start && character.is_whitespace());
        text.push(character);
    }
    text
}
