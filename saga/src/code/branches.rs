//! Turns the branches that no run has taken into cautions.

use super::{
    accepted::source,
    recording::{Branch, Recording, Side},
};
use crate::{Caution, CautionKind, Snippet, error::printable};

/// Returns a caution for each untried side. Its names tell it from every other place and side, and
/// survive an edit that only moves its line.
pub(super) fn cautions(recording: &Recording) -> impl Iterator<Item = Caution> {
    recording.branches.iter().map(|Branch { file, line, text, nth, side }| {
        let (label, message, fix) = describe(*side);
        let place = file.as_ref().map(|file| format!("in {file}"));
        let number = nth.filter(|nth| *nth > 1).map(|nth| format!("#{nth}"));
        let names = [text, label].into_iter().chain(place.as_deref()).chain(number.as_deref());

        let caution = Caution::new(CautionKind::UntriedBranch, *line, message, fix).about(names);
        Caution { file: file.as_deref().map(printable), ..caution }
    })
}

/// Returns the name of a side in `accepted`, and the message and the fix of its caution.
const fn describe(side: Side) -> (&'static str, &'static str, &'static str) {
    const DECLARE: &str = "Declare the argument, result or error that leads there, or accept it";
    const MOVE: &str = "Make the decision in a declared call with `one_of` results, or accept it";
    match side {
        Side::True => {
            ("never true", "No run reaches the code that a test on this line guards", DECLARE)
        }
        Side::False => {
            ("never false", "No run skips the code that a test on this line guards", DECLARE)
        }
        Side::Handler => ("never entered", "No run enters this handler", DECLARE),
        Side::Clock => {
            ("reads the clock", "The outcome may depend on the time that this line reads", MOVE)
        }
        Side::Random => {
            ("reads a random number", "The outcome may depend on this random number", MOVE)
        }
    }
}

/// Returns the option that accepts the untried branches among the open cautions.
pub(super) fn snippet(recording: &Recording, cautions: &[Caution]) -> Option<Snippet> {
    let kit = recording.kit;
    let open = cautions.iter().filter(|caution| caution.is_branch());
    let entries = open.map(|caution| source(Some(kit), caution.kind, &caution.tasks));
    let code = kit.option("accepted", ['[', ']'], entries)?;

    let instruction = "If these lines cannot leave the saga half done, add this to the declaration, or its entries \
                       to an existing `accepted`, and give each a reason";
    Some(Snippet { instruction: instruction.into(), code })
}
