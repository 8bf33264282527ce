//! Derives menu entries from the run, the step and the selected target.

use std::borrow::Cow;

use coordinator_core::{
    fault::FaultKind,
    protocol::{ProcessId, ProcessSet},
    scenario::{Fault, Trigger},
    snapshot::{ProcessView, Snapshot},
};
use coordinator_learn::judge::VOTE;

use super::{of_link, of_message, of_process};
use crate::run::{
    model::{labels, run::Run},
    store::{Action, MenuRequest, Selection},
};

/// A page of the menu.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Page {
    /// What is done most.
    #[default]
    Root,
    /// What the first page has no room for.
    More,
    /// After how many messages a process is to crash.
    Sends(ProcessId),
    /// Who stays connected with the process that was hit, which is one of them.
    Partition(ProcessSet),
}

impl Act {
    /// The id of the kind of fault that it brings about, or [`VOTE`]; nothing for a look around.
    fn kind(&self) -> Option<&'static str> {
        let kind = match self {
            Self::Turn(Page::Sends(_)) => FaultKind::Crash,
            Self::Turn(Page::Partition(_)) => FaultKind::Cut,
            Self::Turn(Page::Root | Page::More) => return None,
            Self::Do(action) => match &**action {
                Action::Intervene(fault)
                | Action::Plan(_, fault)
                | Action::InjectAt { fault, .. } => fault.kind(),
                Action::SetVote(..) => return Some(VOTE),
                _ => return None,
            },
        };
        Some(kind.info().id)
    }
}

/// Leaves out what is not on offer: acts of other kinds than these.
pub fn only(groups: Vec<Group>, may: &[String]) -> Vec<Group> {
    let is_offered = |entry: &Entry| entry.kind.is_none_or(|kind| may.iter().any(|it| it == kind));
    let left = groups.into_iter().map(|group| Group {
        entries: group.entries.into_iter().filter(is_offered).collect(),
        ..group
    });
    left.filter(|group| !group.entries.is_empty()).collect()
}

/// How many lines a page has room for, on a screen of 768 pixels.
const MOST_LINES: usize = 16;

/// What a page shows of its groups: rare ones have a page of their own if there are too many for one.
pub fn on_page(groups: Vec<Group>, page: Page) -> Vec<Group> {
    let lines: usize = groups.iter().map(|group| group.entries.len()).sum();
    let (rare, mut common): (Vec<_>, Vec<_>) = groups.into_iter().partition(|group| group.rare);
    match page {
        Page::More => rare,
        Page::Root if lines > MOST_LINES && !rare.is_empty() => {
            let titles: Vec<String> = rare.iter().map(|it| it.title.to_lowercase()).collect();
            let label = format!("{}…", labels::capitalized(&titles.join(", ")));
            common.push(Group::new("More", vec![Entry::turn("more", label, Page::More)]));
            common
        }
        _ => common.into_iter().chain(rare).collect(),
    }
}

/// Acts that belong together.
#[derive(Clone, Debug)]
pub struct Group {
    /// What they have in common.
    pub title: Cow<'static, str>,
    /// The acts.
    pub entries: Vec<Entry>,
    /// Whether they are wanted so seldom that they may stand on a page of their own.
    pub rare: bool,
}

/// One line of the menu.
#[derive(Clone, Debug)]
pub struct Entry {
    /// Names it in tests and style sheets.
    pub id: &'static str,
    /// What it says.
    pub label: String,
    /// What else is good to know; of a disabled entry, why it is.
    pub note: Option<String>,
    /// Whether it is ticked; absent if it is nothing to tick.
    pub ticked: Option<bool>,
    /// What it does; absent if it cannot be done now.
    pub act: Option<Act>,
    /// The kind of fault that it brings about, also where it cannot now.
    kind: Option<&'static str>,
}

/// What a line of the menu does.
#[derive(Clone, Debug)]
pub enum Act {
    /// Acts on the run, and closes the menu.
    Do(Box<Action>),
    /// Turns to a page.
    Turn(Page),
}

impl Group {
    /// Acts under a title.
    pub fn new(title: impl Into<Cow<'static, str>>, entries: Vec<Entry>) -> Self {
        Self { title: title.into(), entries, rare: false }
    }

    /// Acts that are seldom wanted, under a title.
    pub const fn rare(title: &'static str, entries: Vec<Entry>) -> Self {
        Self { title: Cow::Borrowed(title), entries, rare: true }
    }
}

impl Entry {
    /// Something that happens at the cursor.
    pub fn now(id: &'static str, label: impl Into<String>, fault: Fault) -> Self {
        Self::act(id, label, Action::Intervene(fault))
    }

    /// Something that happens when its trigger comes.
    pub fn plan(
        id: &'static str,
        label: impl Into<String>,
        trigger: Trigger,
        fault: Fault,
    ) -> Self {
        Self::act(id, label, Action::Plan(trigger, fault))
    }

    /// An act on the page.
    pub fn act(id: &'static str, label: impl Into<String>, action: Action) -> Self {
        Self::new(id, label.into(), Act::Do(Box::new(action)))
    }

    /// Turns to a page.
    pub fn turn(id: &'static str, label: impl Into<String>, page: Page) -> Self {
        Self::new(id, label.into(), Act::Turn(page))
    }

    fn new(id: &'static str, label: String, act: Act) -> Self {
        Self { id, label, note: None, ticked: None, kind: act.kind(), act: Some(act) }
    }

    /// Adds what is good to know.
    #[must_use]
    pub fn with_note(mut self, note: Option<String>) -> Self {
        self.note = note;
        self
    }

    /// Shows whether it holds.
    #[must_use]
    pub fn with_tick(mut self, ticked: bool) -> Self {
        self.ticked = Some(ticked);
        self
    }

    /// Cannot be done if there is a reason.
    #[must_use]
    pub fn unless(mut self, reason: Option<String>) -> Self {
        if reason.is_some() {
            self.act = None;
            self.note = reason;
        }
        self
    }
}

/// What a menu is made from.
pub(super) struct Around<'a> {
    /// The run.
    pub(super) run: &'a Run,
    /// After how many of its steps.
    pub(super) cursor: u32,
    /// The world there.
    pub(super) world: Snapshot,
    /// The process whose causal past is shown.
    pub(super) past_of: Option<ProcessId>,
}

impl Around<'_> {
    /// What a process is called.
    pub(super) fn name(&self, id: ProcessId) -> &str {
        self.run.trace.setup.display_name(id)
    }

    /// A process.
    pub(super) fn process(&self, id: ProcessId) -> Option<&ProcessView> {
        self.world.processes.get(id.index())
    }

    /// The processes on the machine of one.
    pub(super) fn machine(&self, id: ProcessId) -> ProcessSet {
        self.run.trace.setup.on_host_of(id)
    }

    /// Everybody.
    pub(super) fn everybody(&self) -> ProcessSet {
        self.run.trace.setup.ids().collect()
    }

    /// Names in a list.
    pub(super) fn names(&self, set: ProcessSet) -> String {
        let names: Vec<_> = set.into_iter().map(|id| self.name(id)).collect();
        names.join(", ")
    }

    /// Why a process cannot take anything in, if it cannot.
    pub(super) fn busy(&self, id: ProcessId) -> Option<String> {
        let process = self.process(id)?;
        (process.up && !process.plan.is_empty())
            .then(|| format!("{} must finish its pending actions first", self.name(id)))
    }

    /// Mends every cut.
    pub(super) fn heal(&self) -> Entry {
        Entry::now("heal", "Heal the network", Fault::Heal)
            .unless(self.world.cuts.is_empty().then(|| "No link is cut".into()))
    }
}

/// All that a menu offers; [`on_page`] says what its first page has room for. `past_of` is the process whose causal past
/// is shown.
pub fn groups(
    run: &Run,
    cursor: u32,
    request: MenuRequest,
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
        (Page::Root | Page::More, Selection::Link(a, b)) => of_link::groups(&around, a, b),
        (Page::Root | Page::More, Selection::None) => {
            vec![Group::new("Network", vec![around.heal()])]
        }
    }
}
