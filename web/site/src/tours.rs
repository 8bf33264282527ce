//! Builds the built-in tours from `learn/course/tours`, and verifies their claims.

use std::{fs, path::Path};

use coordinator_engine::{
    goal::TraceCursor,
    scenario::{Link, Note, Trigger},
    trace::Trace,
};
use coordinator_learn::{
    judge,
    tour::{Content, Scene, Tour},
};
use coordinator_protocols::protocol::Convention;
use serde::Deserialize;

use crate::{claims, complaint::Complaint, runs::Runs};

/// The names of the tours, which are those of their files.
pub(crate) const NAMES: [&str; 2] = ["first", "lecture"];

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct TourSource {
    title: String,
    scenes: Vec<SceneSource>,
}

#[derive(Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
struct SceneSource {
    heading: String,
    /// The opening words. A run without any opens at its first note.
    text: String,
    run: String,
    /// The protocols that are compared with the run, separated by commas.
    compare: Option<String>,
    asks: bool,
    /// The cells of the fault matrix on which the words rely.
    cells: Vec<String>,
    notes: Vec<NoteSource>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct NoteSource {
    /// Without a moment, the note is at the first step after the previous one at which it holds.
    at: Option<Moment>,
    holds: String,
    say: String,
}

#[derive(Clone, Copy, Deserialize)]
#[serde(rename_all = "lowercase")]
enum Moment {
    /// Just before the next intervention.
    Fault,
    End,
}

/// Returns the code of a built-in tour.
pub(crate) fn code(root: &Path, name: &str, runs: &Runs) -> Result<String, Complaint> {
    let path = format!("learn/course/tours/{name}.toml");
    let text = fs::read_to_string(root.join(&path)).map_err(|error| error.to_string());
    text.and_then(|text| build(&text, runs)).map_err(|what| Complaint { path, line: 1, what })
}

fn build(text: &str, runs: &Runs) -> Result<String, String> {
    let TourSource { title, scenes } = toml::from_str(text).map_err(|error| error.to_string())?;
    let scenes = scenes.iter().zip(1..).map(|(source, number)| {
        scene(source, runs).map_err(|why| format!("scene {number}: {why}"))
    });
    let tour = Tour { title, scenes: scenes.collect::<Result<_, _>>()? };
    tour.new_code().map_err(|error| error.to_string())
}

fn scene(source: &SceneSource, runs: &Runs) -> Result<Scene, String> {
    let SceneSource { run, asks, .. } = source;
    let trace = runs.get(run).map_err(|error| error.to_string())?;
    source.cells.iter().try_for_each(|cell| claims::cell(cell).map(drop))?;

    let mut draft = trace.scenario.draft();
    let mut cursors: Vec<u32> = Vec::new();
    for note in &source.notes {
        let cursor = cursor_of(note, &trace, cursors.last().map_or(1, |last| last + 1))?;
        let text = with_numbers(&note.say, run, runs)?;
        draft.notes.list.push(Note { trigger: Trigger::Step(cursor), text });
        cursors.push(cursor);
    }

    let content = if let Some(others) = &source.compare {
        Content::Comparison(format!("#/compare/{run},{others}"))
    } else {
        let cursor = cursors.first().copied().filter(|_| source.text.is_empty());
        let link = Link { cursor, ..Link::new(draft.build().map_err(|error| error.to_string())?) };
        Content::Run { run: link.code(), asks: *asks }
    };
    let text = with_numbers(&source.text, run, runs)?;
    Ok(Scene { title: source.heading.clone(), text, content })
}

/// Returns the cursor of a note, which is at least `first`, if its claim holds there.
fn cursor_of(note: &NoteSource, trace: &Trace, first: u32) -> Result<u32, String> {
    let claim = judge::expression(&note.holds, &trace.scenario).map_err(|it| it.to_string())?;
    let holds = |cursor: &u32| claim.holds(&TraceCursor::new(trace, *cursor, Convention::RStar));
    let is_before_fault = |cursor: &u32| trace.steps[*cursor as usize].intervention.is_some();

    let cursor = match note.at {
        None => (first..=trace.len()).find(holds),
        Some(Moment::Fault) => (first..trace.len()).find(is_before_fault),
        Some(Moment::End) => Some(trace.len()),
    };
    cursor.filter(holds).ok_or_else(|| format!("`{}` does not hold at “{}”", note.holds, note.say))
}

/// Replaces each `{EXPRESSION @ RUN}` with its value at the end of the run.
fn with_numbers(text: &str, run: &str, runs: &Runs) -> Result<String, String> {
    let Some((before, rest)) = text.split_once('{') else { return Ok(text.into()) };
    let (claim, after) =
        rest.split_once('}').ok_or_else(|| format!("`{{{rest}` lacks its `}}`"))?;
    let (value, _) = claims::number(claim, Some(run), runs)?;
    Ok(format!("{before}{value}{}", with_numbers(after, run, runs)?))
}

#[cfg(test)]
mod tests {
    use coordinator_learn::run;

    use super::*;

    fn built(scene: &str) -> Result<Tour, String> {
        let text = format!("title = 'T'\n[[scenes]]\nrun = '2pc-coordinator-crash'\n{scene}");
        Ok(Tour::parse(&build(&text, &Runs::default())?).unwrap())
    }

    #[test]
    fn a_scene_without_words_opens_at_its_first_note_which_has_computed_numbers() {
        let note = "notes = [{ at = 'fault', holds = 'up(C)', say = '{messages @ 2pc-commit}!' }]";
        let Content::Run { run, .. } = &built(note).unwrap().scenes[0].content else { panic!() };
        let link = run::link(run).unwrap();
        assert_eq!(link.scenario.notes.list[0].text, "12!");
        assert_eq!(Trigger::Step(link.cursor.unwrap()), link.scenario.notes.list[0].trigger);
    }

    #[test]
    fn a_false_claim_fails_the_build() {
        for (scene, reason) in [
            ("notes = [{ at = 'fault', holds = 'down(C)', say = 'A' }]", "does not hold"),
            ("notes = [{ at = 'end', holds = 'not blocked', say = 'A' }]", "does not hold"),
            ("notes = [{ holds = 'down(p1)', say = 'A' }]", "does not hold"),
            ("cells = ['2pc F1 = S NB']", "is S B"),
            ("text = '{messages'", "lacks its"),
        ] {
            assert!(built(scene).unwrap_err().contains(reason), "{scene}");
        }
    }
}
