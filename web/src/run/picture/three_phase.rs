//! The picture of three-phase commit: the plain cards, each with a tag that says whether it has had
//! PRE-COMMIT.

use coordinator_core::{
    analysis::pre_commits::{self, PreCommit},
    protocol::{OutcomeStatus, ProcessId, WorkOutcome},
};

use super::{Drawing, Part, Picture, Room};
use crate::run::{
    diagram::{
        Rect, Size,
        nodes::{Density, StageLayout},
    },
    model::{at_cursor::AtCursor, run::Run},
};

/// The least width of a tag beside the coordinator.
const BESIDE: i32 = 110;
const MEANING: &str = "PRE-COMMIT tells a database that everybody has voted YES.";

struct ThreePhase {
    layout: StageLayout,
}

/// Arranges the picture, if the cards form rows and have room for words.
pub(super) fn arrange(run: &Run, Room { size, whole }: Room) -> Option<Box<dyn Picture>> {
    let setup = &run.trace.setup;
    let reserved = if size.height < 340 { 14 } else { 22 };
    let above = Size { height: size.height - reserved, ..size };
    let height = above.height.max(StageLayout::least_height_in(setup, above, whole));
    let mut layout = StageLayout::new(setup, Size { height, ..size });
    layout.size.height += reserved;

    let suits = layout.is_in_rows() && layout.density <= Density::Compact;
    if !suits || (whole && layout.size.height > size.height) {
        return None;
    }
    Some(Box::new(ThreePhase { layout }))
}

impl Picture for ThreePhase {
    fn style(&self) -> (&'static str, &'static [&'static str]) {
        ("three-phase", &[include_str!("three_phase.css")])
    }

    fn layout(&self) -> &StageLayout {
        &self.layout
    }

    fn draw(&self, at: &AtCursor) -> Drawing {
        let mut drawing = Drawing::default();
        for (id, progress) in
            at.run.trace.setup.ids().zip(pre_commits::at(&at.run.trace, at.cursor))
        {
            let Some(place) = self.place(at, id) else { continue };
            // The box stays reserved, so that no label moves when a tag appears.
            drawing.taken.push(place);

            let tag = self.tag(at, id, progress).map(|tag| tag.hint(MEANING));
            let class = if place.y < self.layout.card(id).bottom() {
                "phase-tag is-beside"
            } else {
                "phase-tag"
            };
            drawing.panels.push(Part::group(class, tag).at(place));
        }
        drawing
    }
}

impl ThreePhase {
    /// Returns the box of a tag, which is below a participant and beside the coordinator.
    fn place(&self, at: &AtCursor, id: ProcessId) -> Option<Rect> {
        let StageLayout { size, font, .. } = self.layout;
        let card = self.layout.card(id);
        let height = font * 3 / 2;
        if at.run.trace.setup.workers().contains(id) {
            let height = height.min(size.height - card.bottom() - 3);
            return Some(Rect { y: card.bottom() + 3, size: Size { height, ..card.size }, ..card });
        }

        let x = card.right() + 8;
        let width = (size.width - x).min(font * 12);
        (width >= BESIDE).then_some(Rect { x, y: card.y + font, size: Size { width, height } })
    }

    /// Returns the tag of a process. PRE-COMMIT is called missing only once the process has stopped
    /// waiting for it.
    fn tag(&self, at: &AtCursor, id: ProcessId, progress: PreCommit) -> Option<Part> {
        let setup = &at.run.trace.setup;
        let view = &at.snapshot.processes[id.index()];
        let has_decided = matches!(view.status.outcome_status, OutcomeStatus::Decided(_));
        let is_over = has_decided || !view.up || at.blocked().contains(id);
        let has_no_vote = at.run.scenario().votes.contains(&WorkOutcome::Refused);
        let is_roomy = self.layout.density == Density::Full;

        let (class, words) = match progress {
            PreCommit::Accepted(from) if is_roomy && !setup.leaders().contains(from) => {
                ("is-had", format!("PRE-COMMIT from {}", setup.display_name(from)))
            }
            PreCommit::Began if is_roomy => ("is-had", "Began PRE-COMMIT".into()),
            PreCommit::Accepted(_) | PreCommit::Began => ("is-had", "Had PRE-COMMIT".into()),
            PreCommit::PreAborted => ("is-opposite", "Had PRE-ABORT".into()),
            PreCommit::Received if is_over && is_roomy => {
                ("is-missing", "Did not accept PRE-COMMIT".into())
            }
            // Without a fault, only a NO vote keeps PRE-COMMIT away, and the vote is the reason to
            // show.
            PreCommit::Missing if at.run.scenario().is_undisturbed() && has_no_vote => return None,
            PreCommit::Missing | PreCommit::Received if is_over => {
                ("is-missing", "No PRE-COMMIT".into())
            }
            _ => return None,
        };
        Some(Part::text(class, words))
    }
}

#[cfg(test)]
mod tests {
    use std::rc::Rc;

    use coordinator_core::scenario::entry;

    use super::*;

    fn tags(id: &str, cursor: u32) -> Vec<String> {
        let run = Rc::new(Run::of(&entry(id).expect("it is in the library").scenario()));
        let room = Room { size: Size { width: 907, height: 435 }, whole: true };
        let picture = arrange(&run, room).expect("it fits");
        assert_eq!(picture.layout().size, room.size);
        let drawing = picture.draw(&AtCursor::new(&run, cursor.min(run.end())));
        drawing.panels.iter().map(Part::words).collect()
    }

    #[test]
    fn the_final_screen_shows_who_had_pre_commit() {
        let [began, had, missing] = ["Began PRE-COMMIT", "Had PRE-COMMIT", "No PRE-COMMIT"];
        assert_eq!(tags("3pc-split-brain", u32::MAX), [began, had, missing, missing]);
        assert_eq!(tags("3pc-quorum-stuck", u32::MAX), [began, "Had PRE-ABORT", missing]);
        assert_eq!(
            tags("3pc-crash-in-pre-commit", u32::MAX)[2..],
            ["PRE-COMMIT from Inventory", had]
        );
        assert_eq!(tags("3pc-split-brain", 5), [""; 4]);
        assert_eq!(tags("3pc-quorum-abort", u32::MAX), [""; 4]);
    }
}
