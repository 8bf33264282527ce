use alloc::{format, string::String, vec};

use super::*;

/// Five counters alike that go up to a height, one at a time.
#[derive(Clone, Copy)]
struct Counters {
    height: u32,
    /// The sum that is forbidden where the last counter is 3.
    forbidden: Option<u32>,
    symmetry: bool,
    bytes: u64,
}

const COUNTERS: Counters = Counters { height: 6, forbidden: None, symmetry: false, bytes: 0 };

impl Model for Counters {
    type State = [u32; 5];
    type Action = usize;

    fn initial(&mut self, mut found: impl FnMut([u32; 5])) {
        found([0; 5]);
    }

    fn successors(&mut self, state: [u32; 5], mut found: impl FnMut(usize, [u32; 5])) {
        for place in (0..5).filter(|place| state[*place] < self.height) {
            let mut next = state;
            next[place] += 1;
            found(place, next);
        }
    }

    fn invariants(&self) -> Vec<Invariant<Self>> {
        let holds = |model: &Self, state: [u32; 5]| {
            model.forbidden != Some(state.iter().sum()) || state[4] != 3
        };
        vec![Invariant { name: "allowed", holds }]
    }

    fn describe(&self, state: [u32; 5]) -> String {
        format!("{state:?}")
    }

    fn canonical(&mut self, mut state: [u32; 5]) -> [u32; 5] {
        if self.symmetry {
            state.sort_unstable();
        }
        state
    }

    fn bytes(&self) -> u64 {
        self.bytes
    }
}

fn end<M: Model>(model: M, limits: Limits, slice: u32) -> Search<M> {
    let mut search = Search::new(model, limits);
    while search.advance(slice).outcome == SearchOutcome::Unfinished {}
    search
}

/// The number of states of at most this depth.
fn up_to(depth: u32) -> u64 {
    let all = (0..7_u32.pow(5)).map(|it| (0..5).map(|digit| it / 7_u32.pow(digit) % 7).sum());
    all.filter(|sum: &u32| *sum < depth).count() as u64
}

#[test]
fn every_state_is_found_once() {
    let progress = end(COUNTERS, Limits::default(), 1_000).progress();
    assert_eq!((progress.outcome, progress.states), (SearchOutcome::Holds, 7_u64.pow(5)));
    assert_eq!((progress.depth, progress.complete_depth, progress.frontier), (31, 31, 0));
    // Each of the five counters can increase from six of its seven values, whatever the other four
    // hold.
    assert_eq!(progress.transitions, 5 * 6 * 7_u64.pow(4));
}

#[test]
fn the_size_of_slices_changes_nothing() {
    let model = Counters { forbidden: Some(9), ..COUNTERS };
    let whole = end(model, Limits::default(), u32::MAX).counterexample();
    assert!(whole.is_some());
    for slice in [1, 7, 32, 33, 1_000] {
        assert_eq!(end(model, Limits::default(), slice).counterexample(), whole);
    }
    let mut search = Search::new(COUNTERS, Limits::default());
    assert_eq!((search.progress().states, search.progress().depth), (1, 1));
    search.advance(1);
    assert_eq!((search.progress().states, search.progress().frontier), (6, 5));
    assert_eq!(search.advance(0), search.progress());
}

#[test]
fn counterexamples_are_shortest_paths_of_the_model() {
    for symmetry in [false, true] {
        let mut model = Counters { forbidden: Some(9), symmetry, ..COUNTERS };
        let mut search = end(model, Limits::default(), 100);
        assert_eq!(search.progress().outcome, SearchOutcome::Violated("allowed"));
        let path = search.counterexample().unwrap();
        assert_eq!((path.initial, path.steps.len()), ([0; 5], 9));
        let mut before = path.initial;
        for step in path.steps {
            let mut follows = false;
            model.successors(before, |action, state| follows |= (action, state) == step);
            assert!(follows, "{step:?} does not follow {before:?}");
            before = step.1;
        }
        let broken = model.canonical(before);
        assert_eq!((broken.iter().sum::<u32>(), broken[4]), (9, 3));
    }
}

#[test]
fn an_initial_state_may_violate_an_invariant() {
    #[derive(Clone, Copy)]
    struct Still;
    impl Model for Still {
        type State = u128;
        type Action = u8;
        fn initial(&mut self, mut found: impl FnMut(u128)) {
            (0..5).for_each(&mut found);
        }
        fn successors(&mut self, _: u128, _: impl FnMut(u8, u128)) {}
        fn invariants(&self) -> Vec<Invariant<Self>> {
            vec![Invariant { name: "not three", holds: |_, state| state != 3 }]
        }
        fn describe(&self, state: u128) -> String {
            format!("{state}")
        }
    }
    let mut search = Search::new(Still, Limits::default());
    assert_eq!(search.advance(9), search.progress());
    let progress = search.progress();
    assert_eq!((progress.outcome, progress.states), (SearchOutcome::Violated("not three"), 4));
    assert_eq!((progress.depth, progress.complete_depth), (1, 0));
    assert_eq!(search.counterexample(), Some(Path { initial: 3, steps: vec![] }));
}

#[test]
fn a_limit_ends_the_search_and_the_complete_depth_is_true() {
    let all = end(COUNTERS, Limits::default(), 100).progress();
    for (limits, limit) in [
        (Limits { states: 5_000, ..Limits::default() }, Limit::States),
        (Limits { bytes: 900_000, ..Limits::default() }, Limit::Memory),
    ] {
        let mut search = end(COUNTERS, limits, 100);
        let progress = search.progress();
        assert_eq!(progress.outcome, SearchOutcome::Stopped(limit));
        assert!(progress.states <= u64::from(limits.states) && progress.states < all.states);
        assert!(progress.bytes <= limits.bytes);
        assert!(progress.states >= up_to(progress.complete_depth));
        assert!(progress.states < up_to(progress.depth));
        assert!(progress.frontier > 0);
        assert_eq!(search.counterexample(), None);
        assert_eq!(search.advance(100), progress, "it has ended");
    }
    // A search that exactly reaches its limits still finishes.
    let limits = Limits { states: 7_u32.pow(5), bytes: all.bytes };
    assert_eq!(end(COUNTERS, limits, 100).progress(), all);
}

#[test]
fn bytes_of_the_model_count() {
    let model = Counters { bytes: 1 << 20, ..COUNTERS };
    let light = end(COUNTERS, Limits::default(), 100).progress();
    let heavy = end(model, Limits::default(), 100).progress();
    assert_eq!(heavy.bytes, light.bytes + (1 << 20));
    let limits = Limits { bytes: light.bytes, ..Limits::default() };
    let outcome = end(model, limits, 100).progress().outcome;
    assert_eq!(outcome, SearchOutcome::Stopped(Limit::Memory));
    // The model alone may exceed the limit.
    let limits = Limits { bytes: 1 << 19, ..Limits::default() };
    let progress = Search::new(model, limits).progress();
    assert_eq!((progress.outcome, progress.states), (SearchOutcome::Stopped(Limit::Memory), 0));
}
