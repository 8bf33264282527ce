//! A fault is translated from the run in which it was made, whatever happens to other faults.

use coordinator_explain::rule_sheet::ChangedRule;
use coordinator_protocols::protocol::{ProcessSet, WorkOutcome};

use super::*;

const VARIANTS: [&str; 6] =
    ["2pc", "3pc", "3pc-quorum", "paxos-commit", "saga-orchestrated", "saga-choreographed"];

fn of(runs: &str) -> Rc<State> {
    open(&crate::routes::comparison(runs))
}

fn digests(state: &State) -> Vec<u32> {
    state.panes.iter().map(|pane| pane.state.run.digest).collect()
}

fn trace(state: &State, place: usize) -> &Trace {
    &state.panes[place].state.run.trace
}

fn isolation(trace: &Trace, id: ProcessId) -> Fault {
    let from = trace.setup.on_host_of(id);
    let to = trace.setup.ids().collect::<ProcessSet>().without(from);
    Fault::Cut { from, to, both_ways: true }
}

fn inject(state: &Rc<State>, place: usize, cursor: u32, fault: Fault) -> Rc<State> {
    state
        .clone()
        .reduce(Action::In(place, RunAction::Edit(Edit::InjectAt { cursor, fault, play: false })))
}

#[test]
fn removing_a_mistake_leaves_the_other_run_as_it_is() {
    let state = of("m2-commit-before-force,paxos-commit");
    let acceptor = trace(&state, 1).setup.acceptors().into_iter().last().expect("it has three");
    let state = inject(&state, 1, 1, Fault::Crash(acceptor));
    let rules = |state: &State| ChangedRule::all(&trace(state, 0).scenario);

    let corrected = state.clone().reduce(Action::In(0, RunAction::revert_rule(&rules(&state)[0])));
    assert_eq!(rules(&corrected), []);
    assert_eq!(digests(&corrected)[1], digests(&state)[1]);
}

/// A linear congruential generator.
struct Random(u64);

impl Random {
    fn below(&mut self, count: usize) -> usize {
        self.0 = self.0.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1);
        usize::try_from(self.0 >> 33).expect("it has 31 bits") % count
    }

    /// Returns a cursor, and a fault that is possible there.
    fn fault(&mut self, trace: &Trace) -> (u32, Fault) {
        let cursor = bounded(1 + self.below(trace.steps.len()));
        let now = trace.snapshot(cursor);
        let id = ProcessId(bounded(self.below(now.processes.len())));
        let flight = now.flights.iter().find(|flight| !flight.local);

        let fault = match (self.below(3), flight) {
            (0, Some(flight)) => Fault::Drop(trace.labelled(flight.id)),
            (1, _) if now.cuts.is_empty() => isolation(trace, id),
            (1, _) => Fault::Heal,
            _ if now.processes[id.index()].up => Fault::Crash(id),
            _ => Fault::Recover(id),
        };
        (cursor, fault)
    }
}

/// Makes faults in both panes, and returns how often one fitted a single pane.
fn play_randomly(mut state: Rc<State>, random: &mut Random) -> usize {
    let mut private = 0;
    for _ in 0..4 {
        let place = random.below(2);
        let (cursor, fault) = random.fault(trace(&state, place));
        let next = inject(&state, place, cursor, fault);
        let url = next.address().to_string();

        let events = trace(&state, place).events_until(cursor);
        assert!(trace(&next, place).events.starts_with(events), "the past stays in {url}");
        let made = trace(&next, place).steps[cursor as usize].intervention;
        let mut listed = next.panes[place].under.faults.iter();
        let index = listed.position(|fault| made.is_some_and(|made| fault.place == Ok(made)));

        if next.panes[1 - place].under.faults[index.expect("it happens")].place.is_err() {
            assert_eq!(digests(&next)[1 - place], digests(&state)[1 - place], "{url}");
        }
        state = next;
    }

    let url = state.address().to_string();
    let reopened = open(&url);
    assert_eq!((digests(&reopened), &reopened.notice), (digests(&state), &None), "{url}");

    for (place, pane) in state.panes.iter().enumerate() {
        for index in (0..pane.fates.len()).filter(|it| pane.under.faults[*it].place.is_err()) {
            let without = reopened.clone().reduce(Action::RemoveFault(index));
            assert_eq!(digests(&without)[place], digests(&state)[place], "{index} of {url}");
            private += 1;
        }
    }
    private
}

#[test]
fn a_fault_that_fits_one_pane_changes_no_other_and_the_link_keeps_every_trace() {
    let cases = std::env::var("COORDINATOR_CASES").ok().and_then(|cases| cases.parse().ok());
    let pairs = VARIANTS.iter().flat_map(|one| VARIANTS.map(|other| format!("{one},{other}")));
    let mut random = Random(1);

    let mut private = 0;
    for pair in pairs.cycle().take(cases.unwrap_or(256) / 2) {
        let size = bounded(2 + random.below(4));
        let state = of(&pair).reduce(Action::Resize(size));
        private += play_randomly(state, &mut random);
    }
    assert!(private > 0);
}

/// Cuts Shipping off in 2PC while its vote is in flight, and then crashes an acceptor.
fn with_two_origins() -> Rc<State> {
    let state = of("2pc-commit,3pc,paxos-commit");
    let state = inject(&state, 0, 19, isolation(trace(&state, 0), ProcessId(3)));

    let paxos = trace(&state, 2);
    let crash = Fault::Crash(paxos.setup.named("a2").expect("it is an acceptor"));
    inject(&state, 2, paxos.len(), crash)
}

#[test]
fn removing_a_pane_keeps_its_faults_or_names_them() {
    let state = with_two_origins();

    let without_first = state.clone().reduce(Action::Remove(0));
    assert_eq!(
        (&digests(&without_first)[..], &without_first.notice),
        (&digests(&state)[1..], &None)
    );
    assert_eq!(digests(&open(&without_first.address().to_string())), digests(&without_first));

    let without_paxos = state.clone().reduce(Action::Remove(2));
    assert_eq!(digests(&without_paxos), digests(&state)[..2]);
    assert!(
        without_paxos.notice.as_ref().is_some_and(|it| it.words.contains("Acceptor 2 crashes"))
    );
    assert!(without_paxos.panes.iter().all(|pane| pane.difference.is_none()));
}

#[test]
fn a_change_of_size_and_back_gives_the_same_runs() {
    let state = with_two_origins();
    let larger = state.clone().reduce(Action::Resize(5));
    for place in [0, 2] {
        let run = trace(&larger, place);
        assert_eq!(run.setup.names(run.blocked_at(run.len())), "p3");
    }
    assert_eq!(digests(&larger.reduce(Action::Resize(3))), digests(&state));
}

#[test]
fn a_link_whose_origins_are_cut_short_gets_a_notice() {
    let url =
        with_two_origins().reduce(Action::All(RunAction::Move(Move::Home))).address().to_string();
    let start = url.find("origins=").expect("it has two");
    for end in (start + 1..url.len()).step_by(7).chain(url.rfind(',')) {
        assert!(open(&url[..end]).notice.is_some(), "{}", &url[..end]);
    }
}

#[test]
fn a_saga_gets_the_crash_unless_it_has_no_orchestrator() {
    let state = of("2pc-coordinator-crash,saga-orchestrated,saga-choreographed");
    let differences: Vec<_> = state.panes.iter().map(|pane| pane.difference.as_deref()).collect();

    assert_eq!(differences, [None, None, Some("Saga (choreographed) has no coordinator")]);
    assert_ne!(outcomes(&state)[1], outcomes(&state)[2]);
}

#[test]
fn a_pane_without_the_refusal_of_another_says_so() {
    let state = of("2pc-abort,3pc-commit");
    assert!(state.panes[1].difference.as_ref().is_some_and(|why| why.contains("does not refuse")));

    let refuse = RunAction::Edit(Edit::SetVote(ProcessId(2), WorkOutcome::Refused));
    let state = of("2pc-commit,saga-orchestrated").reduce(Action::In(1, refuse));
    assert_eq!(outcomes(&state), ["aborted", "compensated"]);
}

#[test]
fn a_crash_does_not_cancel_one_that_was_made_in_another_pane() {
    let state = inject(&of("2pc-commit,saga-orchestrated"), 0, 7, Fault::Crash(ProcessId(3)));
    let state = inject(&state, 1, 11, CRASH);
    for pane in &state.panes {
        assert!(matches!(*pane.fates, [FaultFate::Happens(_), FaultFate::Happens(_)]));
    }

    // The orchestrator crashes before the third service has its turn.
    let reasons: Vec<_> = state.panes.iter().filter_map(|pane| pane.difference.as_ref()).collect();
    assert!(matches!(reasons[..], [why] if why.contains("another order")), "{reasons:?}");
}

#[test]
fn a_restart_shows_in_every_pane_at_once() {
    let state = of("2pc-coordinator-crash,paxos-commit,saga-orchestrated");
    let state = inject(&state, 0, trace(&state, 0).len(), Fault::Recover(ProcessId(0)));
    for pane in &state.panes {
        assert!(pane.state.run.trace.snapshot(pane.state.cursor).processes[0].up);
    }
}
