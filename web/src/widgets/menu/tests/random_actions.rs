//! Random actions and checks for the seeded walks over the pages' reducers.

use std::{
    fmt::Debug,
    panic::{AssertUnwindSafe, catch_unwind},
    rc::Rc,
};

use coordinator_engine::{
    analysis::causal_past::CausalPast,
    event::MessageId,
    explore::{Goal, SearchSettings, Timing},
    fault::BUDGET_KINDS,
    scenario::{Link, Scenario},
    simulate::Turns,
};
use coordinator_protocols::{
    num::bounded,
    protocol::{ProcessId, WorkOutcome},
};
use yew::Callback;

use crate::{
    hooks::target,
    run::{
        diagram::Size,
        model::{at_cursor::AtCursor, search_state::supported},
        picture::Room,
        store::{
            Action, Dispatch, Edit, FaultButton, MenuRequest, Move, Selection, State, Transport,
            ViewChange,
        },
    },
    widgets::{
        menu::{Act, Group, Page, breakable::Breakable, groups, of_button},
        outcome_line::outcome,
        panels::{node_cards::node_cards, selection::selection_strip, verdict::verdict_panel},
        scene::{Place, scene},
    },
};

/// A link for each kind of run, after its name.
const KINDS: &str = include_str!("../../../../../tests/protocols/run_kinds.txt");
/// The number of cases, unless `COORDINATOR_CASES` sets it.
const CASES: u64 = 64;
/// The number of cases that one walk counts for, since it has many steps.
const CASES_PER_WALK: u64 = 4;

/// Returns a run of each kind, with the name of that kind.
pub(crate) fn kinds() -> impl Iterator<Item = (&'static str, Link)> {
    let lines = KINDS.lines().filter_map(|line| line.split_once(' '));
    lines.map(|(name, link)| (name, Link::parse(link).unwrap()))
}

/// Takes a walk with each seed, and then fails if any of them has panicked.
pub(crate) fn walks(walk: impl Fn(&mut Random)) {
    let count = std::env::var("COORDINATOR_CASES").ok().and_then(|cases| cases.parse().ok());
    let fails = |seed: &u64| {
        println!("Seed {seed}");
        catch_unwind(AssertUnwindSafe(|| walk(&mut Random(*seed)))).is_err()
    };
    let failed: Vec<_> =
        (0..count.unwrap_or(CASES).div_ceil(CASES_PER_WALK)).filter(fails).collect();
    assert!(failed.is_empty(), "the walks with these seeds failed: {failed:?}");
}

/// Prints an action, which the test harness shows only after a failure.
pub(crate) fn logged<T: Debug>(action: T) -> T {
    println!("  {:.200}", format!("{action:?}"));
    action
}

/// Checks that a player's state refers only to parts of its run, and builds its views.
pub(crate) fn check_run(state: &State) {
    assert_within_run(state);
    render(state);
}

/// A seeded linear congruential generator.
pub(crate) struct Random(pub(super) u64);

impl Random {
    pub(crate) fn below(&mut self, limit: usize) -> usize {
        self.0 = self.0.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1);
        bounded::<usize>(self.0 >> 33) % limit.max(1)
    }

    pub(crate) fn pick<T: Clone>(&mut self, choices: &[T]) -> Option<T> {
        choices.get(self.below(choices.len())).cloned()
    }

    fn process(&mut self, state: &State) -> ProcessId {
        ProcessId(bounded(self.below(state.run.trace.setup.processes.len())))
    }

    pub(crate) fn cursor(&mut self, state: &State) -> u32 {
        bounded(self.below(state.run.end() as usize + 1))
    }

    fn request(&mut self, state: &State) -> MenuRequest {
        let target = match self.below(3) {
            0 => Selection::Process(self.process(state)),
            1 => Selection::Link(self.process(state), self.process(state)),
            _ => Selection::Message(MessageId(bounded(self.below(state.run.trace.messages.len())))),
        };
        MenuRequest::new(target, 0, 0)
    }

    /// Returns an action that the picture of `shown` or one of its menus could dispatch.
    pub(super) fn picture_action(&mut self, shown: &State) -> Option<Action> {
        let cursor = self.cursor(shown);

        Some(match self.below(13) {
            0 | 1 => Action::View(ViewChange::OpenMenu(self.request(shown))),
            2 => Action::View(ViewChange::Select(self.request(shown).target)),
            3 => Action::View(ViewChange::ShowPast(Some(self.process(shown)))),
            4 => Action::Edit(Edit::SetVote(self.process(shown), WorkOutcome::Refused)),
            5 => Action::Edit(Edit::Remove(self.below(shown.run.scenario().interventions.len()))),
            6 => Action::Move(Move::Seek(cursor)),
            7 => self.pick(&[
                Action::View(ViewChange::TogglePast),
                Action::Move(Move::Follow),
                Action::Transport(Transport::Play),
                Action::Transport(Transport::Tick(5)),
            ])?,
            8 => Action::View(ViewChange::OpenFaultMenu(
                self.pick(&FaultButton::ALL)?,
                self.request(shown),
            )),
            9 => {
                let turn = Turns::of(&shown.run.trace)?.given_to(self.process(shown), cursor)?;
                Action::Edit(Edit::TakeTurn { turn: Box::new(turn), play: true })
            }
            10 => self.entry(button_menu(shown, cursor, FaultButton::ALL[cursor as usize % 6]))?,
            _ => {
                let request = self.request(shown);
                self.entry(groups(&shown.run, cursor, &request, Page::Root, None))?
            }
        })
    }

    /// Returns an action of a player: one of its picture, its transport or its history.
    pub(crate) fn player_action(&mut self, shown: &State) -> Action {
        use Move::{
            End, Home, NextMarker, NextPhase, PrevMarker, PrevPhase, Restart, StepBack, StepOn,
        };

        let of_picture = if self.below(3) > 0 { self.picture_action(shown) } else { None };
        of_picture.unwrap_or_else(|| {
            let moves = [
                End, Home, NextMarker, NextPhase, PrevMarker, PrevPhase, Restart, StepBack, StepOn,
            ];
            let edits = [Edit::Redo, Edit::Undo, Edit::Continue { play: false }];
            let mut actions = Vec::from(moves.map(Action::Move));
            actions.extend(edits.map(Action::Edit));
            actions.extend([Transport::Pause, Transport::Toggle].map(Action::Transport));
            actions.extend([ViewChange::CloseMenu, ViewChange::Dismiss].map(Action::View));
            self.one(actions)
        })
    }

    /// Changes one control of a search form.
    pub(crate) fn search(&mut self, run: &Scenario, settings: &SearchSettings) -> SearchSettings {
        let mut settings = settings.clone();
        match self.below(8) {
            0 => settings.goal = self.one(Goal::offered(run.info())),
            1 => settings.budget.unbounded ^= true,
            2 => settings.budget.total_failure ^= true,
            3 => settings.budget.partial_cuts ^= true,
            4 => settings.timing = self.one([Timing::Synchronous, Timing::Asynchronous]),
            _ => {
                if let Some(count) = settings.budget.count_mut(self.one(BUDGET_KINDS.iter()).kind) {
                    *count = bounded(self.below(4));
                }
            }
        }
        supported(settings)
    }

    /// Returns a source as it is, or as it might be in the middle of an edit.
    pub(crate) fn edit(&mut self, source: &str) -> String {
        let mut lines: Vec<_> = source.split_inclusive('\n').collect();
        let line = self.below(lines.len());
        match self.below(4) {
            0 => lines.truncate(line),
            1 if !lines.is_empty() => _ = lines.remove(line),
            _ => {}
        }
        lines.concat()
    }

    pub(crate) fn one<T>(&mut self, choices: impl IntoIterator<Item = T>) -> T {
        let mut choices: Vec<T> = choices.into_iter().collect();
        choices.swap_remove(self.below(choices.len()))
    }

    fn entry(&mut self, menu: Vec<Group>) -> Option<Action> {
        let actions = acts(menu).filter_map(|act| match act {
            Act::Do(action) => Some(*action),
            Act::Turn(_) => None,
        });
        self.pick(&actions.collect::<Vec<_>>())
    }
}

fn acts(menu: Vec<Group>) -> impl Iterator<Item = Act> {
    menu.into_iter().flat_map(|group| group.entries).filter_map(|entry| entry.act)
}

fn button_menu(state: &State, cursor: u32, button: FaultButton) -> Vec<Group> {
    match button.message_fault() {
        Some(fault) => Breakable::new(&AtCursor::new(&state.run, cursor)).groups(fault),
        None => of_button::groups(&state.run, cursor, button),
    }
}

/// Builds the views that depend on the cursor, the selection, the causal past and the menu.
fn render(state: &State) {
    let State { run, cursor, selection, past_of, .. } = state;
    let at = Rc::new(AtCursor::new(run, *cursor));
    let dispatch = Dispatch::Pane(Callback::noop());

    drop(scene(state, &at, &dispatch, Place::Page));
    drop(outcome(&at));
    drop(verdict_panel(&at, &dispatch));
    for (width, height) in [(340, 230), (1_000, 500)] {
        let room = Room { size: Size { width, height }, whole: true };
        drop(run.picture.and_then(|arrange| arrange(run, room)).map(|picture| picture.draw(&at)));
    }

    drop(selection_strip(&at, *selection, &dispatch));
    drop(node_cards(&at, *selection, &dispatch));
    if let Some(process) = past_of {
        drop(CausalPast::of(&run.trace, *process, *cursor).told(&run.trace));
    }

    let Some(request) = &state.menu else { return };
    let page = |page| groups(run, *cursor, request, page, *past_of);
    let root = state
        .fault_button
        .map_or_else(|| page(Page::Root), |button| button_menu(state, *cursor, button));
    drop(target::name(&run.trace, request.target));
    for act in acts(root) {
        if let Act::Turn(next) = act {
            page(next);
        }
    }
}

fn assert_within_run(state: &State) {
    let trace = &state.run.trace;
    let has = |process: ProcessId| process.index() < trace.setup.processes.len();
    let targets = [Some(state.selection), state.menu.as_ref().map(|menu| menu.target)];

    for target in targets.into_iter().flatten().chain(state.past_of.map(Selection::Process)) {
        let exists = match target {
            Selection::None => true,
            Selection::Process(process) => has(process),
            Selection::Link(a, b) => has(a) && has(b),
            Selection::Message(message) => message.index() < trace.messages.len(),
        };
        assert!(exists, "{target:?} is not in the run");
    }
    assert!(state.cursor.max(state.furthest) <= state.run.end());
}
