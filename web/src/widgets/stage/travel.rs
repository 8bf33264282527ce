//! Animates messages, with one compositor animation per message.
//!
//! Each animation spans the message's send and arrival in display time. After every step, its position is compared with
//! the expected one. Small drift is corrected smoothly by adjusting the speed; only a seek resets the position.
//!
//! While paused, messages are positioned by their style instead (see [`Journey::at`]), because each animation needs a
//! compositor layer and a seek can reveal a hundred messages.

use coordinator_core::num::bounded;
use std::cell::{Cell, RefCell};

use js_sys::{Array, Object, Reflect};
use wasm_bindgen::JsValue;
use web_sys::{
    Animation, AnimationPlayState, DomRect, Element, FillMode, KeyframeEffect,
    KeyframeEffectOptions,
};
use yew::NodeRef;

use crate::run::diagram::{Point, links::Way};

/// The playback position and speed.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct Beat {
    /// The display time.
    pub(super) now_ms: u32,
    /// Whether playback is running.
    pub(super) playing: bool,
    /// The playback speed, in percent.
    pub(super) speed_percent: u32,
}

/// A message's path, with its departure and arrival in display time.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Journey {
    pub(super) way: Way,
    pub(super) times: (u32, u32),
}

/// The animations of all messages in flight.
#[derive(Default)]
pub(super) struct Choreography {
    beat: Cell<Beat>,
    next: Cell<u32>,
    dancers: RefCell<Vec<Dancer>>,
}

/// Each network view has only one instance.
impl PartialEq for Choreography {
    fn eq(&self, other: &Self) -> bool {
        core::ptr::eq(self, other)
    }
}

impl Journey {
    /// Returns the message's position at a display time.
    pub(super) fn at(&self, now_ms: u32) -> Point {
        let (leaves, arrives) = self.times;
        let whole = arrives.saturating_sub(leaves).max(1);
        let part = now_ms.saturating_sub(leaves).min(whole);
        let thousandths = u64::from(part) * 1_000 / u64::from(whole);
        let share = |from: i32, to: i32| from + (to - from) * bounded::<i32>(thousandths) / 1_000;
        let Way { from, to } = self.way;
        Point { x: share(from.x, to.x), y: share(from.y, to.y) }
    }
}

struct Dancer {
    number: u32,
    element: Element,
    /// The animation, or `None` while the message is positioned by its style.
    animation: Option<Animation>,
    journey: Journey,
    /// The playback state that the animation follows.
    follows: Beat,
}

/// The drift above which a change is treated as a seek.
const SEEK_MS: f64 = 1_500.0;
/// The drift below which the difference is imperceptible.
const UNSEEN_MS: f64 = 40.0;

impl Choreography {
    /// Sets the playback state, which [`Self::sync`] applies.
    pub(super) fn set(&self, beat: Beat) {
        self.beat.set(beat);
    }

    /// Synchronises every message with the playback state.
    pub(super) fn sync(&self) {
        let beat = self.beat.get();
        let mut dancers = self.dancers.borrow_mut();
        for dancer in dancers.iter_mut() {
            dancer.follow(beat);
        }
        // A pause may catch two messages as they cross. Their static positions never overlap.
        let is_frozen = !beat.playing && dancers.iter().any(|it| it.animation.is_some());
        if is_frozen && labels_overlap(&dancers) {
            for animation in dancers.iter_mut().filter_map(|it| it.animation.take()) {
                animation.cancel();
            }
        }
    }

    /// Registers an element for animation. Returns an id to pass to `leave`.
    pub(super) fn join(&self, node: &NodeRef, journey: Journey) -> Option<u32> {
        let element = node.cast::<Element>()?;
        let beat = self.beat.get();
        let number = self.next.get();
        self.next.set(number.wrapping_add(1));
        let mut dancer = Dancer { number, element, animation: None, journey, follows: beat };
        dancer.follow(beat);
        self.dancers.borrow_mut().push(dancer);
        Some(number)
    }

    /// Stops animating an element, returning it to its static position.
    pub(super) fn leave(&self, number: u32) {
        let mut dancers = self.dancers.borrow_mut();
        if let Some(place) = dancers.iter().position(|dancer| dancer.number == number)
            && let Some(animation) = dancers.swap_remove(place).animation
        {
            animation.cancel();
        }
    }
}

impl Dancer {
    fn follow(&mut self, beat: Beat) {
        let before = core::mem::replace(&mut self.follows, beat);
        if !beat.playing {
            // Pausing in the middle of a step freezes the animation instead of rewinding it.
            if before.playing && before.now_ms == beat.now_ms {
                if let Some(animation) = &self.animation {
                    let _ = animation.pause();
                }
            } else if before.now_ms != beat.now_ms
                && let Some(animation) = self.animation.take()
            {
                animation.cancel();
            }
            return;
        }
        let new = self.animation.is_none();
        if new {
            self.animation = animate(&self.element, self.journey);
        }
        let Some(animation) = &self.animation else {
            return;
        };
        let (leaves, arrives) = self.journey.times;
        let whole = f64::from(arrives.saturating_sub(leaves));
        let wanted = f64::from(beat.now_ms.saturating_sub(leaves)).min(whole);
        let is = animation.current_time().unwrap_or(wanted);
        let speed = f64::from(beat.speed_percent) / 100.0;
        if new || (is - wanted).abs() > SEEK_MS {
            animation.set_current_time(Some(wanted));
            animation.set_playback_rate(speed);
        } else {
            catch_up(animation, whole, wanted, is, speed);
        }
        if animation.play_state() != AnimationPlayState::Running && is < whole {
            let _ = animation.play();
        }
    }
}

/// Returns whether one message covers part of another. This forces a layout, so playback must not call it.
fn labels_overlap(dancers: &[Dancer]) -> bool {
    let mut seen: Vec<DomRect> = Vec::new();
    for label in dancers.iter().filter_map(|it| it.element.first_element_child()) {
        let a = label.get_bounding_client_rect();
        let overlaps = |b: &DomRect| {
            a.left() < b.right()
                && b.left() < a.right()
                && a.top() < b.bottom()
                && b.top() < a.bottom()
        };
        if seen.iter().any(overlaps) {
            return true;
        }
        seen.push(a);
    }
    false
}

/// Sets a speed at which a message arrives in time.
fn catch_up(animation: &Animation, whole: f64, wanted: f64, is: f64, speed: f64) {
    let rate = if (is - wanted).abs() < UNSEEN_MS || whole - wanted < UNSEEN_MS {
        speed
    } else {
        speed * ((whole - is) / (whole - wanted)).clamp(0.2, 4.0)
    };
    let now = animation.playback_rate();
    if (now - rate).abs() > speed * 0.03 {
        animation.update_playback_rate(rate);
    }
}

fn animate(element: &Element, journey: Journey) -> Option<Animation> {
    let (leaves, arrives) = journey.times;
    let frames = Array::of2(&frame(journey.way.from)?, &frame(journey.way.to)?);
    let options = KeyframeEffectOptions::new();
    options.set_duration_f64(f64::from(arrives.saturating_sub(leaves)));
    options.set_fill(FillMode::Both);
    let effect = KeyframeEffect::new_with_opt_element_and_keyframes_and_keyframe_effect_options(
        Some(element),
        Some(&frames),
        &options,
    )
    .ok()?;
    Animation::new_with_effect(Some(&effect)).ok()
}

fn frame(at: Point) -> Option<JsValue> {
    let frame = Object::new();
    let value = format!("translate({}px,{}px)", at.x, at.y);
    Reflect::set(&frame, &"transform".into(), &value.into()).ok()?;
    Some(frame.into())
}
