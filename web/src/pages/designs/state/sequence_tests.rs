use super::*;
use crate::editor::{
    document::DocumentCommand,
    saved::{
        Memory,
        sequences::{Editor, Step, assert_restorable},
    },
};

impl Editor for State {
    const LOCATION: Location = Location::Design(None);

    fn start(storage: &'static Memory) -> Self {
        Self::open(storage, &Content::Saved, false)
    }

    fn perform(&mut self, _: &'static Memory, step: Step) {
        let action = match step {
            Step::Type(text) => Action::Type(text),
            Step::Replace(text) => Action::Replace(text),
            Step::Adopt(text) => Action::Replace(text.into()),
            Step::Refresh => Command::Document(DocumentCommand::Refresh).into(),
        };
        *self = Rc::unwrap_or_clone(Rc::new(self.clone()).reduce(action));
    }

    fn saved(&self) -> &SavedDocument {
        &self.document.saved
    }
}

#[test]
fn each_replaced_document_can_be_restored_after_any_sequence() {
    assert_restorable::<State>();
}
