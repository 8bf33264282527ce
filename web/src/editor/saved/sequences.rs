//! Drives an editor's reducer in two tabs, and checks that each replaced text can be restored. The
//! Lab's language has a test of its own, which also has stages.

use std::rc::Rc;

use super::{
    Location, Memory, SavedDocument, Storage as _,
    backup::{Backup, export},
};

/// A step of a user in one tab.
pub(crate) enum Step {
    Type(String),
    /// Opens a template or an earlier version, which is given in its stored form.
    Replace(Rc<str>),
    /// Takes a source from outside, such as a link or the clipboard.
    Adopt(String),
    Refresh,
}

/// The reducer of a view of the Lab.
pub(crate) trait Editor {
    const LOCATION: Location;

    fn start(storage: &'static Memory) -> Self;

    fn perform(&mut self, storage: &'static Memory, step: Step);

    fn saved(&self) -> &SavedDocument;
}

/// Imports a backup whose document has this source. Returns the text that it displaces.
fn import(storage: &'static Memory, location: &Location, source: &str) -> Rc<str> {
    let text = || SavedDocument::open(storage, location.clone()).text().clone();
    let (other, own) = (Memory::new(), text());
    let mut theirs = SavedDocument::open(other, location.clone());
    theirs.edit(source, 0.0);
    let backup = Backup::parse(&export(other.values())).unwrap();
    assert!(storage.write_all(&backup.merge(&storage.values(), 0.0).unwrap().entries));
    if text() == own { theirs.text().clone() } else { own }
}

pub(crate) fn assert_restorable<E: Editor>() {
    let (body, location) = ("a line of the user's work\n".repeat(30), E::LOCATION);
    for seed in 0..6_u64 {
        let mut random = seed;
        let mut below = |limit: u64| {
            random = random.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1);
            usize::try_from((random >> 33) % limit).unwrap()
        };
        let storage = Memory::new();
        let mut tabs = [(); 2].map(|()| E::start(storage));
        let mut replaced = vec![];

        for number in 0..60 {
            let source = body.clone() + &format!("step {number} of an edit\n").repeat(12);
            let tab = &mut tabs[below(2)];
            match below(10) {
                0 => {
                    replaced.push(tab.saved().text().clone());
                    tab.perform(storage, Step::Replace(location.starter()));
                }
                1 => {
                    tab.perform(storage, Step::Refresh);
                    replaced.push(tab.saved().text().clone());
                    tab.perform(storage, Step::Adopt(source));
                }
                2 => replaced.push(import(storage, &location, &source)),
                3 => *tab = E::start(storage),
                4 => tab.perform(storage, Step::Refresh),
                _ => tab.perform(storage, Step::Type(source)),
            }
        }

        replaced.retain(|text| location.source(text).starts_with(&body));
        assert!(replaced.len() > 3, "seed {seed}");
        let mut tab = E::start(storage);
        for text in replaced {
            let is_listed = tab.saved().versions.all().iter().any(|it| it.text == *text);
            assert!(is_listed, "seed {seed}: {text}");
            tab.perform(storage, Step::Replace(text.clone()));
            assert_eq!(*tab.saved().text(), text);
        }
    }
}
