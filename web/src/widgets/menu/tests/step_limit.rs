//! Tests that no fault in Play's menus makes a default run reach the limit on steps.

use std::rc::Rc;

use coordinator_engine::{simulate::simulate_prefix, trace::End};
use coordinator_protocols::num::bounded;
use yew::Reducible as _;

use super::*;
use crate::run::store::{Edit, Move};
use crate::run::{
    model::system::{Change, Family, Variants},
    store::Acts,
};

/// The number of faults that are drawn for each variant, unless `COORDINATOR_CASES` sets another.
const CASES: usize = 16;

/// A seeded linear congruential generator.
struct Random(u64);

impl Random {
    fn below(&mut self, bound: usize) -> usize {
        self.0 = self.0.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1);
        bounded::<usize>(self.0 >> 33) % bound
    }
}

fn changed(state: &Rc<State>, change: Change) -> Rc<State> {
    let action = (Acts::ALL.change)(&state.run, change);
    action.into_iter().fold(state.clone(), State::reduce)
}

/// Returns the default run of every variant in every tab. A saga also comes with a refusal, because
/// only then is a step compensated.
fn default_runs() -> Vec<Rc<State>> {
    let mut runs = Vec::new();
    for family in Family::ALL {
        let tab = changed(&Rc::new(page(0, 0)), Change::Family(family));
        for (_, change) in Variants::of(&tab.run, family).entries {
            let run = change.map_or_else(|| tab.clone(), |change| changed(&tab, change));
            if family == Family::Saga {
                let last = run.run.trace.setup.workers().into_iter().last().unwrap();
                let refusal = offer(&run, Selection::Process(last), "vote-no");
                runs.push(Rc::new(does(&run, &refusal)));
            }
            runs.push(run);
        }
    }
    runs
}

/// Returns the entries that change the run, from the menus of all processes, links and messages.
fn faults(state: &State) -> Vec<Entry> {
    let trace = &state.run.trace;
    let messages = (0..).map(MessageId).take(trace.messages.len()).map(Selection::Message);
    let links = trace.messages.iter().map(|message| Selection::Link(message.from, message.to));
    let targets = trace.setup.ids().map(Selection::Process).chain(messages).chain(links);

    let mut entries = Vec::new();
    for target in targets {
        let request = MenuRequest::new(target, 0, 0);
        for entry in offered(state, target) {
            if let Some(Act::Turn(page)) = entry.act {
                let further = groups(&state.run, state.cursor, &request, page, None);
                entries.extend(further.into_iter().flat_map(|group| group.entries));
            }
            entries.push(entry);
        }
    }

    entries.retain(|entry| {
        let Some(Act::Do(action)) = &entry.act else { return false };
        matches!(
            **action,
            Action::Edit(
                Edit::Intervene(_) | Edit::Plan(..) | Edit::InjectAt { .. } | Edit::SetVote(..)
            )
        )
    });
    entries
}

fn assert_ends(state: &State, entry: &Entry) {
    let broken = does(state, entry);
    assert_ne!(broken.run.trace.end, End::StepLimit, "{} in {}", entry.label, state.address());
}

#[test]
#[cfg_attr(playground, ignore)]
fn no_fault_in_a_menu_reaches_the_limit_on_steps() {
    let cases = std::env::var("COORDINATOR_CASES").ok().and_then(|cases| cases.parse().ok());

    for (run, seed) in default_runs().into_iter().zip(0..) {
        let mut random = Random(seed);
        for _ in 0..cases.unwrap_or(CASES) {
            let cursor = bounded(random.below(run.run.end() as usize + 1));
            let state = run.clone().reduce(Action::Move(Move::Seek(cursor)));
            let entries = faults(&state);

            // The kind is drawn first, or the many entries of messages would crowd out the others.
            let mut kinds: Vec<_> = entries.iter().map(|entry| entry.id).collect();
            kinds.sort_unstable();
            kinds.dedup();
            let kind = kinds[random.below(kinds.len())];
            let alike: Vec<_> = entries.iter().filter(|entry| entry.id == kind).collect();
            assert_ends(&state, alike[random.below(alike.len())]);
        }
    }
}

/// A sample could miss the only fault that lasts and keeps processes busy.
#[test]
#[cfg_attr(playground, ignore)]
fn work_that_always_fails_never_reaches_the_limit_on_steps() {
    for run in default_runs() {
        let state = run.clone().reduce(Action::Move(Move::Seek(run.run.end() / 2)));
        for entry in faults(&state).iter().filter(|entry| entry.id == "fail-always") {
            assert_ends(&state, entry);
        }
    }
}

#[test]
fn the_released_link_of_an_endless_run_opens_with_a_notice() {
    let code = "1VtdzpgYAEXNhZ2Etb3JjaGVzdHJhdGVkAQIDAQEKBQEAAQALAQALwJoMDtCBhosC";
    let link = Link::parse(code).unwrap();
    assert_eq!(simulate_prefix(&link.scenario, 100).end, End::Endless);

    let state = State::new(&link);
    assert_eq!(state.cursor, state.run.end());
    assert!(state.notice.as_ref().unwrap().words.contains("repeat forever"));
    assert_eq!(State::new(&state.link()).notice, None);
}
