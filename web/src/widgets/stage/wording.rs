//! The texts that the label of some messages can have.

use coordinator_engine::{
    event::{Event, Loss, MessageId},
    trace::{Fate, MessageView, Trace},
};

use super::{
    Input,
    wires::{Status, Wire},
};
use crate::run::{
    diagram::{Size, route::Route, text_width},
    picture::Picture,
};

/// The length up to which a name is short.
pub(super) const SHORT_NAME: usize = 6;
/// The least font size of the cards at which a long name has room for an arrow.
const ROOMY_FONT: i32 = 14;
/// The diameter of a dot.
const DOT: i32 = 12;
/// The least width and height of a touch target (WCAG 2.5.8).
pub(super) const TOUCH: i32 = 24;

/// The text of a label. Without one, the label is a dot.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Text {
    pub(super) name: String,
    /// Lighter text after the name, such as ` ×3`.
    pub(super) mark: String,
}

impl Text {
    pub(super) const fn is_dot(&self) -> bool {
        self.name.is_empty()
    }

    /// Returns the size of the label, given the font size of the cards.
    pub(super) fn size(&self, status: Status, font: i32) -> Size {
        if self.is_dot() {
            return Size { width: DOT, height: DOT };
        }

        let font = (font - font / 8).max(11);
        let text = text_width(&self.name, font + 1) + text_width(&self.mark, font + 3);
        // Long names in bold lower case are slightly wider than the estimate.
        let text = text + if status == Status::Delivered { 0 } else { text / 40 };
        // The padding and the sign before the name, in quarters of the font size.
        let around = match status {
            Status::Flying => 6,
            Status::Lost => 11,
            Status::Delivered => 5,
        };
        Size { width: text + font * around / 4 + 2, height: (font * 7 / 4 + 4).max(TOUCH) }
    }
}

/// The words for the messages on one or more wires.
pub(super) struct Wording {
    /// The texts that give the whole name, the longest first.
    pub(super) whole: Vec<Text>,
    /// The texts for a tighter spot, down to a dot.
    pub(super) shorter: Vec<Text>,
    /// The accessible name.
    pub(super) spoken: String,
}

impl Wording {
    /// Names the messages after the first one of the first wire.
    pub(super) fn new(input: &Input<'_>, wires: &[&Wire<'_>]) -> Self {
        let wire = wires[0];
        let setup = &input.at.run.trace.setup;
        let total: usize = wires.iter().map(|wire| wire.messages.len()).sum();
        let alike: usize = wires.iter().map(|other| other.count_like(wire, input)).sum();
        let is_crowd = alike > wire.count_like(wire, input);

        let label = setup.message_label(&wire.first.name);
        let word = label.split(' ').next().unwrap_or_default();
        let name = if input.picture.is_some_and(Picture::shortens_labels) { word } else { &label };
        let count = if is_crowd { format!("{alike} × ") } else { String::new() };

        // The label of a lost message already begins with a cross.
        let is_lost = wire.status == Status::Lost;
        let prefix = if is_lost { "" } else { &count };

        let (mut mark, mut remark) = match alike {
            _ if is_crowd && is_lost => (format!(" ×{alike}"), String::new()),
            _ if is_crowd => Default::default(),
            2.. => (format!(" ×{alike}"), format!(", {alike} times")),
            _ => history(input, wire),
        };
        if total > alike {
            // Beside a count of retries, a second number would read as a sum.
            if !is_lost {
                mark = format!("{mark} +{}", total - alike);
            }
            remark = format!("{remark}, and {} more", total - alike);
        }

        let text = |name: &str, mark: &str| Text { name: name.into(), mark: mark.into() };
        let full = format!("{prefix}{name}");
        let mut whole = Vec::new();
        // A label may hide all of a curve, and with it the direction.
        let is_roomy =
            input.layout.font >= ROOMY_FONT || label.len() <= SHORT_NAME || wire.route.is_curved();
        if total == 1 && mark.is_empty() && wire.status == Status::Flying && is_roomy {
            whole.push(text(&full, direction(wire.route)));
        }
        whole.push(text(&full, &mark));

        let mut shorter = Vec::new();
        // Without its mark, a label would understate the number of messages. Of lost ones, the name
        // matters more than the number.
        let is_counted = total == 1 || (is_crowd && total == alike);
        if is_lost || (!mark.is_empty() && is_counted) {
            shorter.push(text(if is_lost { name } else { &full }, ""));
        }
        if word != name && is_counted {
            let short = abbreviation(&input.at.run.trace, wire.first);
            shorter.push(text(&format!("{prefix}{short}"), ""));
        }
        if total > 1 && !is_lost {
            shorter.push(text(&format!("{total} messages"), ""));
            shorter.push(text(&total.to_string(), ""));
        }
        shorter.push(Text::default());

        let uncounted = if wire.first.is_uncounted() { ", not counted" } else { "" };
        let spoken = spoken(input, wire, is_crowd.then_some(&count)) + uncounted + &remark;
        Self { whole, shorter, spoken }
    }
}

/// Cuts a message's label to its first word. A reply that would then read as its request, such as
/// `Charge done`, keeps its other words instead.
pub(super) fn abbreviation(trace: &Trace, message: &MessageView) -> String {
    let label = trace.setup.message_label(&message.name);
    let (word, rest) = label.split_once(' ').unwrap_or((&label, ""));
    let is_request = |other: &MessageView| {
        (other.from, other.to) == (message.to, message.from)
            && trace.setup.message_label(&other.name) == word
    };
    if trace.messages.iter().any(is_request) { format!("…{rest}") } else { format!("{word}…") }
}

/// Describes the first message of a wire, or the `count` of those like it on several wires.
fn spoken(input: &Input<'_>, wire: &Wire<'_>, count: Option<&String>) -> String {
    let setup = &input.at.run.trace.setup;
    let name = setup.message_label(&wire.first.name);
    let (from, to) = (setup.display_name(wire.first.from), setup.display_name(wire.first.to));

    let state = match input.at.fate_of(wire.first) {
        Fate::InFlight => "in flight",
        Fate::Received(_) => "delivered",
        Fate::Lost(..) if count.is_some() => "lost",
        Fate::Lost(_, Loss::Dropped) => "lost: dropped",
        Fate::Lost(_, Loss::Cut) => "lost: link cut",
        Fate::Lost(_, Loss::ReceiverDown) => &format!("lost: {to} is down"),
    };
    match count {
        Some(count) => format!("Messages {count}{name}, {state}"),
        None => format!("Message {name} from {from} to {to}, {state}"),
    }
}

/// Returns the mark and the spoken remark of a message that is late, a copy or a retry.
fn history(input: &Input<'_>, wire: &Wire<'_>) -> (String, String) {
    let (mark, remark) = match wire.first {
        _ if wire.status == Status::Flying && is_delayed(input, wire.messages[0]) => {
            (" late", ", delayed")
        }
        message if message.copy > 0 => (" copy", ", a copy"),
        message if message.again => (" again", ", sent again"),
        _ => ("", ""),
    };
    (mark.into(), remark.into())
}

fn is_delayed(input: &Input<'_>, id: MessageId) -> bool {
    let trace = &input.at.run.trace;
    let before = trace.events_until(input.message(id).sent_in).len();
    let since = &trace.events_until(input.at.cursor)[before..];
    !trace.scenario.is_undisturbed() && since.contains(&Event::Delayed { message: id })
}

/// Returns an arrow in the direction of a route.
fn direction(route: Route) -> &'static str {
    // The second half of a curve shows where it leads.
    let (from, to) = (route.point(50), route.to);
    let flatness = if route.is_curved() { 2 } else { 5 };
    let is_level = (to.y - from.y).abs() * flatness < (to.x - from.x).abs();
    match (is_level, to.x < from.x, to.y < from.y) {
        (true, true, _) => " ←",
        (true, false, _) => " →",
        (false, _, true) => " ↑",
        (false, _, false) => " ↓",
    }
}
