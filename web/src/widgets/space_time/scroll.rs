//! Tracks the visible part of the sequence diagram and scrolls it to follow the cursor.

use core::ops::Range;
use std::rc::Rc;

use gloo_events::EventListener;
use web_sys::Element;
use yew::prelude::*;

use crate::run::diagram::{Size, space_time::Picture};

/// Returns the chunks to render, and scrolls when the cursor leaves the middle of the viewport.
///
/// The scroll position is cached, because reading it after every step would force a second layout.
#[hook]
pub(super) fn use_window(
    scroller: &NodeRef,
    picture: &Rc<Picture>,
    cursor: u32,
    room: Size,
) -> Range<i32> {
    let left = use_mut_ref(|| 0);
    let scrolled = use_state_eq(|| 0..0);

    // At the end of the run, the results are scrolled into view too.
    let (x, end) = (picture.diagram.x(cursor), picture.diagram.x(u32::MAX));
    let moment = (if x == end { picture.diagram.width() } else { x }, picture.clone(), room);
    let goal = use_memo(moment.clone(), |(x, picture, room)| {
        let (mut left, diagram) = (left.borrow_mut(), &picture.diagram);
        let visible = room.width - diagram.names_width();
        *left = followed(*left, *x, visible).min(diagram.width() - visible).max(0);
        *left
    });

    {
        let scroller = scroller.clone();
        use_effect_with(moment, move |_| {
            if let Some(scroller) = scroller.cast::<Element>() {
                scroller.set_scroll_left(*goal);
            }
        });
    }

    {
        let (scroller, left, scrolled) = (scroller.clone(), left.clone(), scrolled.setter());
        // Scroll events do not bubble, so the listener is attached to the element itself.
        use_effect_with((picture.clone(), room), move |(picture, room)| {
            let (picture, width) = (picture.clone(), room.width);
            let listening = scroller.cast::<Element>().map(|scroller| {
                let watched = scroller.clone();
                EventListener::new(&scroller, "scroll", move |_| {
                    let now = watched.scroll_left();
                    // If this hook set the scroll position itself, those chunks are already
                    // rendered.
                    if left.replace(now) != now {
                        scrolled.set(picture.chunks(&(now..now + width)));
                    }
                })
            });
            move || drop(listening)
        });
    }

    let now = *left.borrow();
    picture.chunks(&(now..now + room.width))
}

/// Returns a scroll offset that puts `x` in the middle region of the viewport, or `left` if it is
/// already there.
fn followed(left: i32, x: i32, room: i32) -> i32 {
    let place = x - left;
    if place < room / 12 || place > room * 3 / 4 { (x - room * 2 / 5).max(0) } else { left }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_window_follows_only_what_leaves_its_middle() {
        let follow = |left, x| followed(left, x, 800);
        assert_eq!(follow(0, 100), 0);
        assert_eq!(follow(1_000, 1_400), 1_000);
        assert_eq!(follow(1_000, 1_700), 1_380);
        assert_eq!(follow(1_000, 900), 580);
        assert_eq!(follow(1_000, 10), 0);
    }
}
