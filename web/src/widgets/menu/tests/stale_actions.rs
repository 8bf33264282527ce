//! Tests random actions from a view that still shows the previous run.

use std::rc::Rc;

use coordinator_core::{
    analysis::causal_past::CausalPast,
    event::MessageId,
    num::bounded,
    protocol::{ProcessId, WorkOutcome},
    scenario::{Link, entry},
    simulate::Turns,
};
use yew::{Callback, Reducible as _};

use crate::{
    hooks::target,
    run::{
        model::at_cursor::AtCursor,
        store::{Action, Dispatch, FaultButton, MenuRequest, Selection, State},
    },
    widgets::{
        menu::{Act, Group, Page, breakable::Breakable, groups, of_button},
        panels::{node_cards::node_cards, selection::selection_strip},
    },
};

/// A link for each kind of run, after its name.
const KINDS: &str = include_str!("../../../../../tests/protocols/run_kinds.txt");
/// A run with more processes than any of [`KINDS`].
const LARGE: &str = "paxos-commit-happy";
const ACTIONS_PER_SWITCH: usize = 12;

/// A seeded linear congruential generator.
struct Random(u64);

impl Random {
    fn below(&mut self, limit: usize) -> usize {
        self.0 = self.0.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1);
        bounded::<usize>(self.0 >> 33) % limit.max(1)
    }

    fn pick<T: Clone>(&mut self, choices: &[T]) -> Option<T> {
        choices.get(self.below(choices.len())).cloned()
    }

    fn process(&mut self, state: &State) -> ProcessId {
        ProcessId(bounded(self.below(state.run.trace.setup.processes.len())))
    }

    fn cursor(&mut self, state: &State) -> u32 {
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

    /// Returns an action that a view of `shown` could dispatch.
    fn action(&mut self, shown: &State) -> Option<Action> {
        let cursor = self.cursor(shown);

        Some(match self.below(13) {
            0 | 1 => Action::OpenMenu(self.request(shown)),
            2 => Action::Select(self.request(shown).target),
            3 => Action::ShowPast(Some(self.process(shown))),
            4 => Action::SetVote(self.process(shown), WorkOutcome::Refused),
            5 => Action::Remove(self.below(shown.run.scenario().interventions.len())),
            6 => Action::Seek(cursor),
            7 => self.pick(&[Action::TogglePast, Action::Follow, Action::Play, Action::Tick(5)])?,
            8 => Action::OpenFaultMenu(self.pick(&FaultButton::ALL)?, self.request(shown)),
            9 => {
                let turn = Turns::of(&shown.run.trace)?.given_to(self.process(shown), cursor)?;
                Action::TakeTurn { turn: Box::new(turn), play: true }
            }
            10 => self.entry(button_menu(shown, cursor, FaultButton::ALL[cursor as usize % 6]))?,
            _ => {
                let request = self.request(shown);
                self.entry(groups(&shown.run, cursor, &request, Page::Root, None))?
            }
        })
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

/// Builds the views that depend on the selection, the causal past and the menu.
fn render(state: &State) {
    let State { run, cursor, selection, past_of, .. } = state;
    let at = Rc::new(AtCursor::new(run, *cursor));
    let dispatch = Dispatch::Pane(Callback::noop());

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
    assert!(
        state.cursor.max(state.furthest).max(state.playback.until().unwrap_or(0))
            <= state.run.end()
    );
}

fn after(state: Rc<State>, action: Action) -> Rc<State> {
    // The test harness prints this line only after a failure.
    println!("{}: {:.200}", state.run.name(), format!("{action:?}"));
    let state = state.reduce(action);

    render(&state);
    assert_within_run(&state);
    state
}

#[test]
#[cfg_attr(playground, ignore)]
fn actions_from_the_previous_run_leave_a_state_that_renders() {
    let links = KINDS.lines().filter_map(|line| line.split_once(' '));
    let mut links: Vec<_> = links.map(|(_, link)| Link::parse(link).unwrap()).collect();
    links.push(Link::new(entry(LARGE).unwrap().scenario()));
    let open = |link: &Link| Action::Open { link: Box::new(link.clone()), play: false };
    let mut random = Random(1);

    for (place, first) in links.iter().enumerate() {
        let start = Rc::new(State::new(first));

        for second in links.iter().take(place) {
            let mut state = start.clone();
            let edit = Action::Edit(Box::new(second.scenario.clone()), Rc::default());
            let there = random.pick(&[open(second), edit]).unwrap();
            let back = random.pick(&[open(first), Action::Undo, Action::Switch(0)]).unwrap();

            for switch in [there, back] {
                let shown = state.clone();
                state = after(state, switch);
                for _ in 0..ACTIONS_PER_SWITCH {
                    if let Some(action) = random.action(&shown) {
                        state = after(state, action);
                    }
                }
            }
        }
    }
}
