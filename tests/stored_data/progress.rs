//! Opens the progress in Learn, as it was exported and as the browser stored it.

use coordinator_learn::progress::{Change, Record};
use serde_json::{Value, json};

use crate::{
    releases::{Release, parse, releases_with},
    subset::missing,
};

fn local_storage(release: &Release, key: &str) -> String {
    let site: Value = parse(&release.text("site.json"));
    site["local"][key].as_str().expect(key).into()
}

#[test]
fn progress_keeps_every_exercise_card_answer_and_program() {
    let file = "coordinator-progress.json";
    let exported = releases_with(file).into_iter().map(|it| it.text(file));
    let stored = releases_with("site.json").into_iter();
    for text in exported.chain(stored.map(|it| local_storage(&it, "coordinator-learn"))) {
        let record = Record::parse(&text).expect("the progress opens");
        // The web crate imports the documents of an export, and tests that itself.
        let mut progress: Value = parse(&text);
        progress.as_object_mut().expect("it is a record").remove("work");
        assert_eq!(missing(&progress, &parse(&record.text())), None);
    }
}

#[test]
fn the_last_import_keeps_what_undo_needs() {
    let undo = local_storage(&Release::of("e5ffda5"), "coordinator-learn-change");
    assert_eq!(missing(&parse(&undo), &json!(parse::<Change>(&undo))), None);
}
