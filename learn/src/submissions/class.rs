//! Turns the graded submissions into one row for each student, and remarks on equal answers.

use std::collections::BTreeMap;

use coordinator_engine::{scenario::Scenario, simulate::simulate};

use super::{Assignment, Graded, Mark, Row, paste};

/// Returns the words of a text in lower case.
fn words(text: &str) -> Vec<String> {
    let words = text.split(|it: char| it.is_whitespace() || ",;:.\"<>\u{feff}".contains(it));
    words.filter(|word| !word.is_empty()).map(str::to_lowercase).collect()
}

/// Returns the form in which names are compared. “Doe, Jane” is “jane doe”.
fn key(name: &str) -> Vec<String> {
    let (family, given) = name.split_once(',').unwrap_or((name, ""));
    [words(given), words(family)].concat()
}

/// Returns the words of a text that are not part of a name.
pub(super) fn other_words(text: &str, name: &str) -> Vec<String> {
    let name = words(name);
    words(text).into_iter().filter(|word| !name.contains(word)).collect()
}

impl Assignment {
    /// Returns the final table. `class` has a name on each line, or is empty, and `keys` has the
    /// checker's solution to each task, as far as they are known.
    pub fn gradebook(&self, graded: &[Row], class: &str, keys: &[Option<Scenario>]) -> Vec<Row> {
        let names = class.split(paste::LINE_ENDS).map(|line| paste::name(&[line]));
        let names: Vec<String> = names.filter(|name| !key(name).is_empty()).collect();
        let mut rows = one_for_each_student(graded, !names.is_empty());
        for index in 0..self.parts.len() {
            remark_on_equal(&mut rows, index, "answers", |it| Some(it.replay.as_ref()?.digest));
            remark_on_equal(&mut rows, index, "written answers", |it| {
                Some(words(&it.written)).filter(|words| !words.is_empty())
            });
            if let Some(Some(key)) = keys.get(index) {
                remark_on_key(&mut rows, index, simulate(key).with_shop_names().digest());
            }
        }

        let missing = check_names(&mut rows, names);
        let absent = |name: &String| self.row(None, name, Err((Mark::Missing, String::new())));
        rows.extend(missing.iter().map(absent));
        rows
    }
}

/// Joins the hand-ins that have the same name. The text beside another link need not be a name.
fn one_for_each_student(graded: &[Row], has_class: bool) -> Vec<Row> {
    let mut rows: Vec<Row> = Vec::new();
    let mut places = BTreeMap::new();
    for row in graded {
        let name = Some(key(&row.name)).filter(|name| row.label.is_some() && !name.is_empty());
        let place = name.map_or(rows.len(), |name| *places.entry(name).or_insert(rows.len()));
        match rows.get_mut(place) {
            Some(first) => {
                join(first, row);
                // The list of the class says whether two students have this name.
                let labels = [first.label.as_ref(), row.label.as_ref()]
                    .map(|it| it.filter(|it| !it.is_empty()));
                if !has_class && matches!(labels, [Some(one), Some(other)] if one != other) {
                    withhold(first, "These may be two students. Paste the list of the class.");
                }
            }
            None => rows.push(row.clone()),
        }
    }
    rows
}

fn withhold(row: &mut Row, why: &str) {
    row.remark(why);
    for result in &mut row.results {
        result.mark = Mark::NeedsReview;
    }
}

/// Adds a later hand-in to a student's row. The grader cannot know which of two results counts.
fn join(first: &mut Row, later: &Row) {
    let line = later.line.unwrap_or_default();
    let mut pairs = first.results.iter().zip(&later.results);
    if pairs.all(|(one, other)| one.mark == other.mark) {
        first.remark(&format!("Handed in again on line {line}."));
    } else {
        first.remark(&format!(
            "Line {line} has another hand-in with this name and other results. Delete the line that does not count."
        ));
    }
    if !first.remarks.contains(&later.remarks) {
        first.remark(&format!("Line {line}: {}", later.remarks));
    }

    for (kept, other) in first.results.iter_mut().zip(&later.results) {
        if kept.mark != other.mark {
            kept.mark = Mark::NeedsReview;
        }
        if kept.written.is_empty() {
            kept.written.clone_from(&other.written);
        } else if !kept.written.contains(&other.written) {
            kept.written = format!("{} [Line {line}:] {}", kept.written, other.written);
        }
    }
}

/// Remarks on the results of a task that have the same `feature`. They keep their marks, because
/// a simple task has few solutions.
fn remark_on_equal<T: Ord>(
    rows: &mut [Row],
    index: usize,
    noun: &str,
    feature: fn(&Graded) -> Option<T>,
) {
    let mut groups = BTreeMap::<T, Vec<&mut Row>>::new();
    for row in rows {
        if let Some(feature) = feature(&row.results[index]) {
            groups.entry(feature).or_default().push(row);
        }
    }

    for group in groups.into_values().filter(|group| group.len() > 1) {
        let (count, first) = (group.len(), group[0].line.unwrap_or_default());
        let remark = format!("One of {count} identical {noun}, the first on line {first}.");
        for row in group {
            row.results[index].remark(&remark);
        }
    }
}

fn remark_on_key(rows: &mut [Row], index: usize, digest: u32) {
    for result in rows.iter_mut().map(|row| &mut row.results[index]) {
        if result.replay.as_ref().is_some_and(|replay| replay.digest == digest) {
            result.remark("This is the checker’s own answer key.");
        }
    }
}

/// Compares the rows with the list of the class, and returns the names that have no row.
fn check_names(rows: &mut [Row], names: Vec<String>) -> Vec<String> {
    if names.is_empty() {
        return names;
    }

    let listed: Vec<_> = names.iter().map(|name| key(name)).collect();
    let present: Vec<_> = rows.iter().map(|row| key(&row.name)).collect();
    for (row, name) in rows.iter_mut().zip(&present) {
        match listed.iter().filter(|it| *it == name).count() {
            0 => row.remark("This name is not on the list of the class."),
            1 => {}
            count => withhold(row, &format!("The list of the class has this name {count} times.")),
        }
    }

    let missing = names.into_iter().zip(listed).filter(|(_, name)| !present.contains(name));
    missing.map(|(name, _)| name).collect()
}
