//! The house rules, as a test: what a reviewer would otherwise have to notice. Each failure names the file
//! and the line, and says what to do.

mod crates;
mod docs;
mod layers;
mod module_layers;
mod numbers;
mod paths;
mod saga_stages;
mod shape;
mod sources;
mod storage;
mod styles;
mod words;

use sources::Source;

/// A broken rule, as a person reads it.
type Complaint = String;

/// Runs one rule over the tree and shows everything that it has to say.
fn check(rule: impl Fn(&Source) -> Vec<Complaint>) {
    show(&sources::all().iter().flat_map(rule).collect::<Vec<_>>());
}

fn show(complaints: &[Complaint]) {
    assert!(complaints.is_empty(), "\n\n{}\n", complaints.join("\n"));
}

#[test]
fn files_are_short() {
    check(shape::long_file);
}

#[test]
fn functions_fit_a_screen() {
    check(shape::long_functions);
}

#[test]
fn modules_are_named_by_their_file() {
    check(shape::module_file);
}

#[test]
fn web_imports_follow_the_layers() {
    check(layers::forbidden_imports);
}

#[test]
fn safari_keeps_every_style() {
    check(styles::dropped_by_safari);
}

#[test]
fn url_formats_are_in_routes() {
    check(layers::stray_urls);
}

#[test]
fn the_core_is_deterministic() {
    check(words::unfit_for_core);
}

#[test]
fn docs_use_the_words_of_the_field() {
    check(docs::vague_docs);
}

#[test]
fn crates_stay_in_the_folders_that_users_depend_on() {
    show(&crates::moved(&sources::all()));
}

#[test]
fn a_number_that_does_not_fit_has_a_reason() {
    check(numbers::unexplained_reserves);
}

#[test]
fn nothing_is_left_over() {
    check(words::leftovers);
}

#[test]
fn no_line_ends_in_white_space() {
    check(words::trailing_space);
}

#[test]
fn nothing_depends_on_one_machine() {
    check(words::of_one_machine);
}
