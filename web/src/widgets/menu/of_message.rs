//! Menu entries for a message.

use coordinator_engine::{
    event::MessageId,
    scenario::{Fault, Trigger},
    trace::{Fate, MessageView, Trace},
};

use super::entries::{Around, Entry, Group};
use crate::run::{
    model::at_cursor::AtCursor,
    store::{Action, Edit, MenuRequest, MessageFault, Move, Selection, ViewChange},
};

/// The shorter of the two delays, in ticks.
const SHORT_DELAY: u32 = 30;

pub(super) fn groups(around: &Around<'_>, id: MessageId) -> Vec<Group> {
    let Some(message) = around.run.trace.messages.get(id.index()) else {
        return vec![];
    };

    let faults = if message.sent_in >= around.cursor {
        let when_sent = |fault| Action::Edit(Edit::Plan(Trigger::Sent(message.named()), fault));
        Some(Group::rare("When it is sent", faults(message, when_sent)))
    } else if around.world.flight(id).is_some() {
        let mut entries = faults(message, |it| Edit::Intervene(it).into());
        let deliver = Entry::now("deliver", "Deliver now", Fault::Deliver(message.named()));
        entries
            .push(deliver.with_note(what_becomes(around, message)).unless(around.busy(message.to)));
        Some(Group::rare("In flight", entries))
    } else if matches!(message.fate, Fate::Received(_)) {
        let cursor = around.run.timeline.stop_in_flight(message);
        let rewound = |fault| Action::Edit(Edit::InjectAt { cursor, fault, play: false });
        Some(Group::rare("It has arrived, so the run rewinds", faults(message, rewound)))
    } else {
        None
    };

    faults.into_iter().chain([Group::rare("Go to", go_to(around, message))]).collect()
}

/// Returns the faults of a message, each applied by `action`.
fn faults(message: &MessageView, action: impl Fn(Fault) -> Action) -> Vec<Entry> {
    let entry = |kind: MessageFault| {
        let fault = kind.of(message.named());
        let is_impossible = message.local && kind != MessageFault::Delay;
        let why = is_impossible
            .then(|| "Messages within one machine cannot be lost or duplicated".into());
        Entry::act(fault.kind().info().id, kind.name(), action(fault)).unless(why).main()
    };

    let delay = action(Fault::Delay { message: message.named(), ticks: SHORT_DELAY });
    let short = Entry::act("delay-30", format!("Delay by only {SHORT_DELAY} ticks"), delay);
    MessageFault::ALL.into_iter().map(entry).chain([short]).collect()
}

/// Returns the choice among the messages that a label stands for. Each entry opens the menu of one.
pub(super) fn which(at: &AtCursor, messages: &[MessageId], request: &MenuRequest) -> Vec<Group> {
    let trace = &at.run.trace;
    let mut groups = ["In flight", "Lost", "Delivered"].map(|title| Group::new(title, Vec::new()));

    let mut messages = messages.to_vec();
    messages.sort_unstable();
    for id in messages {
        let Some(message) = trace.messages.get(id.index()) else { continue };
        let group = match at.fate_of(message) {
            Fate::InFlight => 0,
            Fate::Lost(..) => 1,
            Fate::Received(_) => 2,
        };
        let own = MenuRequest::new(Selection::Message(id), request.x, request.y);
        groups[group].entries.push(entry_for(
            trace,
            message,
            "which",
            Action::View(ViewChange::OpenMenu(own)),
        ));
    }
    groups.into_iter().filter(|group| !group.entries.is_empty()).collect()
}

/// Returns an entry that names a message and its ends.
pub(super) fn entry_for(
    trace: &Trace,
    message: &MessageView,
    id: &'static str,
    action: Action,
) -> Entry {
    let from = trace.setup.display_name(message.from);
    let to = trace.setup.display_name(message.to);
    let label = format!("{} from {from} to {to}", trace.setup.message_label(&message.name));

    let note =
        if message.copy > 0 { Some("A copy") } else { message.again.then_some("Sent again") };
    Entry::act(id, label, action).with_note(note.map(String::from))
}

/// Describes the result of a delivery that cannot succeed.
fn what_becomes(around: &Around<'_>, message: &MessageView) -> Option<String> {
    let name = around.name(message.to);
    if !message.local && !around.world.connected(message.from, message.to) {
        return Some("The network link is cut, so the message will be lost".into());
    }
    if !around.process(message.to)?.up {
        return Some(format!("{name} is down, so the message will be lost"));
    }
    None
}

fn go_to(around: &Around<'_>, message: &MessageView) -> Vec<Entry> {
    let sent = message.sent_in + 1;
    let here =
        |cursor: u32| (around.cursor == cursor).then(|| "This is the current step".to_string());

    let mut entries = vec![
        Entry::act("go-sent", "The step where it is sent", Action::Move(Move::Seek(sent)))
            .unless(here(sent)),
    ];
    if let Some(step) = message.fate.step() {
        let label = match message.fate {
            Fate::Lost(..) => "The step where it is lost",
            Fate::Received(_) | Fate::InFlight => "The step where it arrives",
        };
        entries.push(
            Entry::act("go-end", label, Action::Move(Move::Seek(step + 1))).unless(here(step + 1)),
        );
    }
    entries
}
