//! Derives menu entries from the run, the step and the selected target.

use std::borrow::Cow;

use coordinator_engine::{
    fault::FaultKind,
    scenario::{Fault, Trigger},
    snapshot::{ProcessView, Snapshot},
};
use coordinator_learn::judge::VOTE;
use coordinator_protocols::protocol::{ProcessId, ProcessSet};

use super::{of_link, of_message, of_process};
use crate::run::{
    model::run::Run,
    store::{Action, Edit, MenuRequest, Selection},
};

/// A page of the menu.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum Page {
    /// The most common actions.
    #[default]
    Root,
    /// The actions that do not fit on the first page.
    More,
    /// The choice of how many messages a process sends before it crashes.
    Sends(ProcessId),
    /// The partition editor, with the processes on the target's side, including the target.
    Partition(ProcessSet),
}

impl Act {
    /// Returns the id of the action's fault kind or [`VOTE`], or `None` if it does not change the
    /// run.
    fn kind(&self) -> Option<&'static str> {
        let kind = match self {
            Self::Turn(Page::Sends(_)) => FaultKind::Crash,
            Self::Turn(Page::Partition(_)) => FaultKind::Cut,
            Self::Turn(Page::Root | Page::More) => return None,
            Self::Do(action) => match &**action {
                Action::Edit(
                    Edit::Intervene(fault) | Edit::Plan(_, fault) | Edit::InjectAt { fault, .. },
                ) => fault.kind(),
                Action::Edit(Edit::SetVote(..)) => return Some(VOTE),
                _ => return None,
            },
        };
        Some(kind.info().id)
    }
}

/// Removes the entries whose kind is not in `may`.
pub(crate) fn only(groups: Vec<Group>, may: &[String]) -> Vec<Group> {
    let is_offered =
        |entry: &Entry| entry.kind.is_none_or(|kind| may.iter().any(|allowed| allowed == kind));
    let remaining = groups.into_iter().map(|group| Group {
        entries: group.entries.into_iter().filter(is_offered).collect(),
        ..group
    });
    remaining.filter(|group| !group.entries.is_empty()).collect()
}

/// The maximum number of entries on the first page, without *More*.
const MAX_ENTRIES: usize = 6;

/// Returns the groups for `page`. If a menu has main entries, those come first and *More* leads to
/// the others.
pub(crate) fn on_page(mut groups: Vec<Group>, page: Page) -> Vec<Group> {
    let entries = || groups.iter().flat_map(|group| &group.entries);
    let main = entries().filter(|entry| entry.is_main && entry.act.is_some()).count();
    let is_short = entries().count() <= MAX_ENTRIES && !groups.iter().all(|group| group.rare);
    if main == 0 || is_short {
        return groups;
    }

    // An exercise allows few kinds of faults, which leaves room for their other entries.
    let mut room = MAX_ENTRIES.saturating_sub(main);
    let mut has_more = false;
    for group in &mut groups {
        group.entries.retain(|entry| {
            let is_enabled = entry.act.is_some();
            let fills_room = is_enabled && !entry.is_main && !group.rare && room > 0;
            room -= usize::from(fills_room);

            let is_on_first_page = (is_enabled && entry.is_main) || fills_room;
            has_more |= !is_on_first_page;
            is_on_first_page != (page == Page::More)
        });
    }

    groups.retain(|group| !group.entries.is_empty());
    if has_more && page == Page::Root {
        groups.push(Group::new("More", vec![Entry::turn("more", "More…", Page::More)]));
    }
    groups
}

/// A group of related entries.
#[derive(Clone, Debug)]
pub(crate) struct Group {
    /// The heading.
    pub(crate) title: Cow<'static, str>,
    /// The entries.
    pub(crate) entries: Vec<Entry>,
    /// Whether all but its main entries are left to the page *More*.
    pub(crate) rare: bool,
}

/// One line of the menu.
#[derive(Clone, Debug)]
pub(crate) struct Entry {
    /// The id used in tests and CSS.
    pub(crate) id: &'static str,
    /// The label.
    pub(crate) label: String,
    /// Additional information, or the reason that the entry is disabled.
    pub(crate) note: Option<String>,
    /// The checked state, or `None` if the entry is not checkable.
    pub(crate) ticked: Option<bool>,
    /// The action, or `None` if the entry is disabled.
    pub(crate) act: Option<Act>,
    /// The entry's fault kind, which is retained when it is disabled.
    kind: Option<&'static str>,
    /// Whether the entry is on the first page whenever it is enabled.
    pub(super) is_main: bool,
}

/// The action of a menu entry.
#[derive(Clone, Debug)]
pub(crate) enum Act {
    /// Acts on the run, and closes the menu.
    Do(Box<Action>),
    /// Turns to a page.
    Turn(Page),
}

impl Group {
    /// Creates a group.
    pub(crate) fn new(title: impl Into<Cow<'static, str>>, entries: Vec<Entry>) -> Self {
        Self { title: title.into(), entries, rare: false }
    }

    /// Creates a group of rarely used entries.
    pub(crate) const fn rare(title: &'static str, entries: Vec<Entry>) -> Self {
        Self { title: Cow::Borrowed(title), entries, rare: true }
    }
}

impl Entry {
    /// Creates an entry that injects a fault at the cursor.
    pub(crate) fn now(id: &'static str, label: impl Into<String>, fault: Fault) -> Self {
        Self::act(id, label, Action::Edit(Edit::Intervene(fault)))
    }

    /// Creates an entry that schedules a fault for a trigger.
    pub(crate) fn plan(
        id: &'static str,
        label: impl Into<String>,
        trigger: Trigger,
        fault: Fault,
    ) -> Self {
        Self::act(id, label, Action::Edit(Edit::Plan(trigger, fault)))
    }

    /// Creates an entry that dispatches an action.
    pub(crate) fn act(id: &'static str, label: impl Into<String>, action: Action) -> Self {
        Self::new(id, label.into(), Act::Do(Box::new(action)))
    }

    /// Creates an entry that opens another page of the menu.
    pub(crate) fn turn(id: &'static str, label: impl Into<String>, page: Page) -> Self {
        Self::new(id, label.into(), Act::Turn(page))
    }

    fn new(id: &'static str, label: String, act: Act) -> Self {
        Self {
            id,
            label,
            note: None,
            ticked: None,
            kind: act.kind(),
            act: Some(act),
            is_main: false,
        }
    }

    /// Puts the entry on the first page.
    pub(super) const fn main(mut self) -> Self {
        self.is_main = true;
        self
    }

    /// Sets the entry's note.
    #[must_use]
    pub(crate) fn with_note(mut self, note: Option<String>) -> Self {
        self.note = note;
        self
    }

    /// Sets the entry's checked state.
    #[must_use]
    pub(crate) fn with_tick(mut self, ticked: bool) -> Self {
        self.ticked = Some(ticked);
        self
    }

    /// Disables the entry if a reason is given.
    #[must_use]
    pub(crate) fn unless(mut self, reason: Option<String>) -> Self {
        if reason.is_some() {
            self.act = None;
            self.note = reason;
        }
        self
    }
}

/// The context from which a menu is built.
pub(super) struct Around<'a> {
    /// The run.
    pub(super) run: &'a Run,
    /// The number of steps shown.
    pub(super) cursor: u32,
    /// The snapshot at the cursor.
    pub(super) world: Snapshot,
    /// The process whose causal past is shown.
    pub(super) past_of: Option<ProcessId>,
}

impl Around<'_> {
    /// Returns the name of a process.
    pub(super) fn name(&self, id: ProcessId) -> &str {
        self.run.trace.setup.display_name(id)
    }

    /// Returns the state of a process.
    pub(super) fn process(&self, id: ProcessId) -> Option<&ProcessView> {
        self.world.processes.get(id.index())
    }

    /// Returns the processes on the same machine as `id`.
    pub(super) fn machine(&self, id: ProcessId) -> ProcessSet {
        self.run.trace.setup.on_host_of(id)
    }

    /// Returns all processes.
    pub(super) fn everybody(&self) -> ProcessSet {
        self.run.trace.setup.ids().collect()
    }

    /// Formats a list of process names.
    pub(super) fn names(&self, set: ProcessSet) -> String {
        let names: Vec<_> = set.into_iter().map(|id| self.name(id)).collect();
        names.join(", ")
    }

    /// Returns the reason that a process cannot accept input, if any.
    pub(super) fn busy(&self, id: ProcessId) -> Option<String> {
        let process = self.process(id)?;
        if !process.up || process.plan.is_empty() {
            return None;
        }
        Some(format!("{} must finish its pending actions first", self.name(id)))
    }

    /// Returns the entry that heals every cut.
    pub(super) fn heal(&self) -> Entry {
        Entry::now("heal", "Heal the network", Fault::Heal)
            .unless(self.world.cuts.is_empty().then(|| "All network links are working".into()))
    }
}

/// Returns all groups of a menu, which [`on_page`] then paginates. `past_of` is the process whose
/// causal past is shown.
pub(crate) fn groups(
    run: &Run,
    cursor: u32,
    request: &MenuRequest,
    page: Page,
    past_of: Option<ProcessId>,
) -> Vec<Group> {
    let around = Around { run, cursor, world: run.trace.snapshot(cursor), past_of };
    match (page, request.target) {
        (Page::Sends(process), _) => vec![of_process::sends(&around, process)],
        (Page::Partition(side), Selection::Process(of) | Selection::Link(_, of)) => {
            vec![of_link::partition(&around, of, side)]
        }
        (Page::Partition(side), _) => vec![of_link::partition(&around, ProcessId(0), side)],
        (Page::Root | Page::More, Selection::Process(id)) => of_process::groups(&around, id),
        (Page::Root | Page::More, Selection::Message(id)) => of_message::groups(&around, id),
        (Page::Root | Page::More, Selection::Link(a, b)) => of_link::groups(&around, a, b, request),
        (Page::Root | Page::More, Selection::None) => {
            vec![Group::new("Network", vec![around.heal()])]
        }
    }
}
