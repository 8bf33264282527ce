//! The geometry of the causal past overlay in the sequence diagram.

use core::ops::Range;

use coordinator_core::{analysis::causal_past::CausalPast, trace::Trace};

use super::{arrows::Arrow, marks::Mark, space_time::Picture};

/// The causal past of a process in a diagram.
#[derive(Debug)]
pub struct PastPicture<'a> {
    /// The end of the past on each lane. Together these points form the textbook cut.
    pub ends: Vec<i32>,
    /// The messages through which the process can learn about others.
    pub received: Vec<&'a Arrow>,
    /// The messages that the process cannot know were sent.
    pub unknown: Vec<&'a Arrow>,
    /// Each process's last marks within the past, whose labels extend beyond its boundary.
    pub last: Vec<&'a Mark>,
}

/// The space reserved for a mark at the boundary.
const MARK: i32 = 9;

impl<'a> PastPicture<'a> {
    /// Lays out the overlay for a range of chunks.
    pub fn new(
        trace: &Trace,
        past: &CausalPast,
        picture: &'a Picture,
        chunks: &Range<i32>,
    ) -> Self {
        let cursor = past.until[past.process.index()];
        let now = picture.columns.x(cursor);
        let end = |until: &u32| match until {
            0 => 0,
            until => (picture.columns.x(*until) + MARK).min(now),
        };
        let arrows = chunks.clone().flat_map(|chunk| picture.arrows_of(chunk));
        let arrows = arrows.chain(picture.long_arrows(chunks));
        let (mut received, mut unknown) = (vec![], vec![]);
        for arrow in arrows {
            let message = &trace.messages[arrow.message.index()];
            if past.has_received(message) {
                received.push(arrow);
            } else if message.sent_in < cursor && !past.contains(message.from, message.sent_in) {
                unknown.push(arrow);
            }
        }
        let last = trace.setup.ids().flat_map(|id| {
            let y = picture.lanes.y(id);
            let marks = picture.marks_at(past.until[id.index()]).iter();
            marks.filter(move |mark| mark.at.y == y)
        });
        Self { ends: past.until.iter().map(end).collect(), received, unknown, last: last.collect() }
    }
}

#[cfg(test)]
mod tests {
    use coordinator_core::{protocol::ProcessId, scenario::entry, simulate::simulate};

    use super::*;
    use crate::run::model::timeline::Timeline;

    const C: ProcessId = ProcessId(0);
    const P1: ProcessId = ProcessId(1);

    #[test]
    fn each_message_is_lit_or_dimmed_by_what_the_process_can_know() {
        let trace = simulate(&entry("2pc-commit").expect("it is in the library").scenario());
        let picture = Picture::new(&trace, &Timeline::of(&trace), 100, 300);
        let chunks = picture.chunks(&(0..picture.columns.width()));
        let names = |arrows: &[&Arrow]| {
            let mut names: Vec<String> = arrows.iter().map(|it| it.name.to_string()).collect();
            names.sort();
            names.dedup();
            names
        };
        let vote = trace.messages.iter().find(|it| it.vote.is_some() && it.from == P1);
        let voted = vote.expect("it votes").sent_in + 1;
        let last_vote = trace.messages.iter().rfind(|it| it.vote.is_some());
        let all_voted = last_vote.and_then(|it| it.fate.step()).expect("it arrives") + 1;

        let past = CausalPast::of(&trace, P1, all_voted);
        let drawn = PastPicture::new(&trace, &past, &picture, &chunks);
        assert_eq!(names(&drawn.received), ["VOTE-REQ"]);
        assert_eq!(names(&drawn.unknown), ["VOTE-REQ", "YES"], "those of the others");
        assert_eq!(drawn.ends[P1.index()], picture.columns.x(all_voted));
        assert!(drawn.ends[C.index()] < picture.columns.x(voted));

        let past = CausalPast::of(&trace, C, all_voted);
        let drawn = PastPicture::new(&trace, &past, &picture, &chunks);
        assert_eq!(names(&drawn.received), ["VOTE-REQ", "YES"]);
        assert!(drawn.unknown.is_empty());
    }
}
