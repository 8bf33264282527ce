use coordinator_engine::{
    analysis::verdict::Anomaly,
    scenario::{Fault, LIBRARY, Link, MessageRef, entry},
    simulate::Turns,
};
use coordinator_explain::{
    job::{Job, JobBuilder},
    rule_sheet::RuleSheet,
    story::{Fix, Safeguard},
};
use coordinator_protocols::protocol::{Level, ProcessId};
use coordinator_worker::messages::{Figures, Verdict};
use yew::Reducible;

use super::*;
use crate::run::{
    model::{next_actions, system::Change},
    store::{Action, Acts, Edit, Move, State, ViewChange},
};

fn all() -> impl Iterator<Item = &'static Challenge> {
    let listed = Family::ALL.into_iter().flat_map(|family| &Track::of(family).challenges);
    listed.flat_map(|challenge| [challenge].into_iter().chain(challenge.mistake.map(|it| it.1)))
}

fn named(id: &str) -> &'static Challenge {
    all().find(|challenge| challenge.id == id).unwrap()
}

/// A user of Play, who has only the page's actions.
struct User(Rc<State>);

impl User {
    fn at(scenario: Scenario) -> Self {
        Self(Rc::new(State::new(&Link::new(scenario))))
    }

    fn at_example(id: &str) -> Self {
        Self::at(entry(id).unwrap().scenario())
    }

    fn does(self, action: Action) -> Self {
        Self(self.0.reduce(action))
    }

    fn changes(self, change: Change) -> Self {
        match (Acts::ALL.change)(&self.0.run, change) {
            Some(action) => self.does(action),
            None => self,
        }
    }

    fn opens(self, scenario: Scenario) -> Self {
        self.does(Action::Edit(Edit::Open { link: Box::new(Link::new(scenario)), play: false }))
    }

    /// Presses a button of the conclusion that plays a variation of the run.
    fn follows(self, scenario: Scenario) -> Self {
        self.does(Action::Edit(Edit::OpenOwn { link: Box::new(Link::new(scenario)), play: false }))
    }

    /// Presses a button of the conclusion that injects a fault or a repair.
    fn accepts(self, cursor: u32, fault: Fault) -> Self {
        self.does(Action::Edit(Edit::InjectAt { cursor, fault, play: false }))
            .does(Action::View(ViewChange::Disown))
            .ends()
    }

    fn accepts_repair(self) -> Self {
        let end = self.0.run.end();
        let (_, repair) = next_actions::repairs_at(&self.0.run, end).remove(0);
        self.accepts(end, repair)
    }

    fn asks_what_if(self) -> Self {
        let scenario = what_if(&self.0.run).unwrap();
        self.follows(scenario)
    }

    /// Chooses the rule whose text begins with `then`.
    fn chooses_rule(self, then: &str) -> Self {
        let sheet = RuleSheet::of(self.0.run.scenario()).unwrap();
        let mut choices = sheet.lines().flat_map(|line| &line.choices);
        let choice = choices.find(|choice| choice.text.then.starts_with(then)).unwrap();
        self.does(Action::choose_rule(choice))
    }

    fn reloads(self) -> Self {
        Self(Rc::new(State::new(&self.0.link())))
            .does(Action::Edit(Edit::Resume(self.0.visit().into())))
    }

    fn ends(self) -> Self {
        self.does(Action::Move(Move::End))
    }

    fn steps(self, frames: usize) -> Self {
        (0..frames).fold(self, |user, _| user.does(Action::Move(Move::NextPhase)))
    }

    fn id(&self, name: &str) -> ProcessId {
        let setup = &self.0.run.trace.setup;
        setup.ids().find(|id| setup.name(*id) == name).unwrap()
    }

    fn injects(self, fault: fn(ProcessId) -> Fault, name: &str) -> Self {
        let id = self.id(name);
        self.does(Action::Edit(Edit::Intervene(fault(id))))
    }

    fn crashes(self, name: &str) -> Self {
        self.injects(Fault::Crash, name)
    }

    fn refuses(self, name: &str) -> Self {
        let id = self.id(name);
        self.does(Action::Edit(Edit::SetVote(id, WorkOutcome::Refused)))
    }

    fn isolates(self, name: &str) -> Self {
        let setup = &self.0.run.trace.setup;
        let from = setup.on_host_of(self.id(name));
        let to = setup.ids().filter(|other| !from.contains(*other)).collect();
        self.does(Action::Edit(Edit::Intervene(Fault::Cut { from, to, both_ways: true })))
    }

    fn drops(self) -> Self {
        self.disturbs(Fault::Drop)
    }

    /// Injects a fault into the latest message on screen.
    fn disturbs(self, fault: fn(MessageRef) -> Fault) -> Self {
        let messages = &self.0.run.trace.messages;
        let message = messages.iter().rfind(|it| it.sent_in < self.0.cursor).unwrap().named();
        self.does(Action::Edit(Edit::Intervene(fault(message))))
    }

    fn runs_next(self, name: &str) -> Self {
        let turns = Turns::of(&self.0.run.trace).unwrap();
        let turn = Box::new(turns.given_to(self.id(name), self.0.cursor).unwrap());
        self.does(Action::Edit(Edit::TakeTurn { turn, play: false }))
    }

    fn attempt(&self, id: &str) -> Attempt {
        let State { lineage, run, cursor, .. } = &*self.0;
        named(id).judge(lineage.before(run), run, *cursor)
    }

    fn has_missed(&self, id: &str) -> bool {
        let State { lineage, run, .. } = &*self.0;
        named(id).is_missed(lineage.before(run), run)
    }
}

fn what_if(run: &Run) -> Option<Scenario> {
    let safeguard = Safeguard::all(&run.trace).into_iter().next()?;
    Some(Link::parse(&safeguard.link).unwrap().scenario)
}

/// Follows the hint of a challenge. Returns `None` for those that are expected to have no solution.
fn solve(id: &str, user: User) -> Option<User> {
    Some(match id {
        "2pc/abort" => user.ends().refuses("p2"),
        "2pc/block" | "3pc/take-over" => user.ends().crashes("C"),
        "2pc/disagree/m4" => user.steps(3).drops(),
        "3pc/block/simple-timeouts" => user.steps(2).crashes("C"),
        "3pc/disagree" => user.steps(3).isolates("C"),
        "paxos-commit/take-over" => user.ends().crashes("L"),
        "paxos-commit/block" => user.steps(2).crashes("a2").crashes("a3"),
        "paxos-commit/disagree/m12" => user.steps(1).isolates("p3"),
        "saga/roll-back" => user.ends().refuses("s3"),
        "saga/overtake" => user.steps(3).crashes("s2").ends().injects(Fault::Recover, "s2"),
        "saga/twice/m14" => user.steps(4).drops(),
        "isolation/lost-update" | "isolation/write-skew" => user.runs_next("T1").runs_next("T2"),
        _ => return None,
    })
}

#[test]
fn the_hints_solve_the_challenges_from_each_default() {
    let mut solved = 0;
    for challenge in all() {
        let Challenge { id, .. } = challenge;
        let family = Family::of(&challenge.setup()).unwrap();
        let mut user = User::at_example("2pc-commit").changes(Change::Family(family));
        if Track::of(family).needs_start(challenge, &user.0.run) {
            let start = challenge.start(user.0.run.scenario());
            user = user.opens(start);
        }
        assert!(!Track::of(family).needs_start(challenge, &user.0.run), "{id}");
        assert!(Track::of(family).listed(user.0.run.scenario()).contains(&challenge), "{id}");

        if let Some(user) = solve(id, user) {
            assert_eq!(user.ends().attempt(id), Attempt::Solved, "{id}");
            solved += 1;
        }
    }
    assert_eq!(solved, 14);
}

#[test]
#[cfg_attr(playground, ignore)]
fn the_checker_finds_a_run_exactly_where_a_user_does() {
    for challenge in all() {
        let Challenge { id, .. } = challenge;
        let (case, settings) = challenge.search();
        let mut job = JobBuilder::from(settings.of(case)).start().unwrap();
        job.finish();
        let checked = result_so_far(&job);

        let is_possible = solve(id, User::at(challenge.setup())).is_some();
        let expected = if is_possible { Mark::Shown } else { Mark::RuledOut };
        assert_eq!(mark_of(&checked), Some(expected), "{id}");

        if is_possible {
            let found = Link::parse(&checked.report.link.unwrap()).unwrap().scenario;
            assert!(challenge.is_about(&found), "{id}");

            let user = User::at(challenge.setup()).opens(found).ends();
            assert!(challenge.is_reached_in(&user.0.run.trace), "{id}");
            assert_eq!(user.attempt(id), Attempt::Open, "{id} is not the user's own");
        }
    }
}

fn result_so_far(job: &Job) -> Checked {
    let report = job.report();
    let verdict = report.verdict(job.query(), false);
    Checked::new(report, verdict, Figures::default())
}

#[test]
fn an_unfinished_search_settles_nothing() {
    let (case, settings) = all().next().unwrap().search();
    let mut checked = result_so_far(&JobBuilder::new(case, settings).start().unwrap());
    for result in [SearchResult::Limit, SearchResult::Stopped] {
        checked.report.result = result;
        assert_eq!(mark_of(&checked), None);
    }
}

#[test]
fn a_search_with_an_open_caveat_rules_nothing_out() {
    let checked = stopped_before_skipped_writes();
    assert_eq!((checked.report.result, mark_of(&checked)), (SearchResult::None, None));
}

/// Returns a search that has found nothing, and was stopped before it had tried its script without
/// the write with `if`.
pub(crate) fn stopped_before_skipped_writes() -> Checked {
    let store = entry("kv-lost-update").unwrap().scenario().undisturbed().draft();
    let store = store.with_script("x = 0; y = 0; T1: r(x) w(x = 1 if x > 0); T2: r(y)").unwrap();
    let settings = SearchSettings::of_anomaly(Anomaly::LostUpdate);
    let mut job = JobBuilder::new(store.build().unwrap(), settings).start().unwrap();
    while job.report().check.search.result == SearchResult::Stopped {
        job.advance(1_000);
    }

    let checked = result_so_far(&job);
    assert_eq!(checked.verdict, Some(Verdict::Inconclusive), "the core leaves it open");
    checked
}

#[test]
fn a_goal_counts_only_once_it_is_on_screen() {
    let user = User::at_example("2pc-commit").refuses("p2");
    assert_eq!(user.attempt("2pc/abort"), Attempt::Open);
    assert_eq!(user.ends().attempt("2pc/abort"), Attempt::Solved);
}

#[test]
fn a_goal_that_the_opened_run_reaches_does_not_count() {
    let user = User::at_example("2pc-coordinator-crash").ends().crashes("p3").ends();
    assert_eq!(user.attempt("2pc/block"), Attempt::Open);

    // This run is blocked only until its restart.
    let user =
        User::at_example("2pc-coordinator-recovers").does(Action::Edit(Edit::Remove(1))).ends();
    assert!(user.0.run.goes_wrong());
    assert_eq!(user.attempt("2pc/block"), Attempt::Open);
}

#[test]
fn the_history_keeps_own_runs_and_opened_runs_apart() {
    let revisited =
        |user: User| user.does(Action::Edit(Edit::Undo)).does(Action::Edit(Edit::Redo)).ends();

    let own = User::at_example("2pc-commit").refuses("p2");
    assert_eq!(revisited(own).attempt("2pc/abort"), Attempt::Solved);

    let example = entry("2pc-abort").unwrap().scenario();
    let opened = User::at_example("2pc-commit").ends().crashes("p1").opens(example);
    assert_eq!(revisited(opened).attempt("2pc/abort"), Attempt::Open);
}

#[test]
fn a_challenge_can_be_solved_at_any_size_and_after_many_changes() {
    let resize = |user: User, size| user.changes(Change::Participants(size));
    let user = (4..16).fold(User::at_example("2pc-commit").refuses("p2"), resize);
    assert_eq!(user.ends().attempt("2pc/abort"), Attempt::Solved);
}

#[test]
fn a_goal_outside_the_rules_names_the_assumption() {
    let user = User::at_example("2pc-commit").steps(3).drops().crashes("C");
    let user = user.injects(Fault::LoseLog, "C").injects(Fault::Recover, "C").ends();
    let lost_log = Breach::Fault(FaultKind::LoseLog);
    assert_eq!(user.attempt("2pc/disagree"), Attempt::OutsideRules(lost_log));
    assert!(
        broken_assumption(named("2pc/disagree"), lost_log).contains("a log survives every crash")
    );

    let user = User::at_example("paxos-commit-happy").ends().isolates("p1").ends();
    let cut = Breach::Fault(FaultKind::Cut);
    assert_eq!(user.attempt("paxos-commit/block"), Attempt::OutsideRules(cut));
}

#[test]
fn another_initiator_counts_and_another_variant_says_why_it_does_not() {
    let carried = entry("2pc-commit").unwrap().scenario();
    let paxos = named("paxos-commit/block").setup();
    let carried = carried.carried_to(paxos.protocol).build().unwrap();
    assert_ne!(carried.options, paxos.options);
    let user = User::at(carried).steps(2).crashes("a2").crashes("a3").ends();
    assert_eq!(user.attempt("paxos-commit/block"), Attempt::Solved);

    let user = User::at(Scenario::from_text("protocol: 2pc-pa").unwrap()).refuses("p2").ends();
    assert_eq!(user.attempt("2pc/abort"), Attempt::OutsideRules(Breach::Protocol));
}

#[test]
fn a_changed_rule_earns_a_challenge_or_has_a_reason() {
    let crashed =
        User::at_example("2pc-commit").refuses("p2").does(Action::Move(Move::Home)).steps(2);
    let user = crashed.crashes("C").ends().chooses_rule("Commit alone").ends();
    assert_eq!(user.attempt("2pc/disagree"), Attempt::ChangedRule);

    let user = User::at_example("2pc-commit").steps(3).drops().chooses_rule("Abort alone").ends();
    assert_eq!(user.attempt("2pc/disagree/m4"), Attempt::Solved);

    let user = User::at_example("2pc-coordinator-crash").chooses_rule("Abort alone").ends();
    assert_eq!(user.attempt("2pc/abort"), Attempt::RuleAlone);
}

#[test]
fn a_crash_from_the_map_is_the_users_own() {
    let link = Box::new(Link::new(entry("2pc-coordinator-crash").unwrap().scenario()));
    let user =
        User::at_example("2pc-commit").does(Action::Edit(Edit::OpenOwn { link, play: false }));
    assert_eq!(user.ends().attempt("2pc/block"), Attempt::Solved);
}

#[test]
fn a_suggested_fault_solves_nothing_here_or_in_another_protocol() {
    let crashed = || {
        let user = User::at_example("2pc-commit").changes(Change::Participants(4)).ends();
        let (id, cursor) = next_actions::first_crash(&user.0.run).unwrap();
        user.accepts(cursor, Fault::Crash(id))
    };
    assert_eq!(crashed().attempt("2pc/block"), Attempt::Open);
    assert_eq!(crashed().accepts_repair().attempt("2pc/abort"), Attempt::Open);

    let paxos = Fix::of(&crashed().0.run.trace).unwrap().scenario().clone();
    assert_eq!(crashed().follows(paxos).ends().attempt("paxos-commit/take-over"), Attempt::Open);

    let by_hand = crashed().does(Action::Edit(Edit::Undo)).ends().crashes("C").ends();
    assert_eq!(by_hand.attempt("2pc/block"), Attempt::Solved);
}

#[test]
fn an_own_crash_still_counts_after_the_suggested_restart() {
    let user = User::at_example("saga-completed").steps(3).crashes("s2").ends();
    assert_eq!(user.accepts_repair().attempt("saga/overtake"), Attempt::Solved);
}

#[test]
fn an_own_fault_counts_after_a_mistake_is_enabled() {
    let duplicated = || User::at_example("saga-completed").steps(3).disturbs(Fault::Duplicate);
    assert_eq!(duplicated().asks_what_if().ends().attempt("saga/twice/m14"), Attempt::Solved);

    let shared = || User::at(duplicated().0.run.scenario().clone());
    assert_eq!(shared().asks_what_if().ends().attempt("saga/twice/m14"), Attempt::RuleAlone);

    let mistaken = what_if(&shared().0.run).unwrap();
    let needless = shared().ends().injects(Fault::Flush, "s1").follows(mistaken);
    assert_eq!(needless.ends().attempt("saga/twice/m14"), Attempt::RuleAlone);
}

#[test]
fn own_changes_count_in_another_variant_family_or_level() {
    let crashed = || User::at_example("2pc-commit").ends().crashes("C");
    let simple = [Change::Family(Family::ThreePhase), Change::Variant("3pc-course")];
    let user = simple.into_iter().fold(crashed(), User::changes);
    assert_eq!(user.ends().attempt("3pc/block/simple-timeouts"), Attempt::Solved);

    let refused = User::at_example("2pc-commit").refuses("p2");
    let user = refused.changes(Change::Family(Family::Saga));
    assert_eq!(user.ends().attempt("saga/roll-back"), Attempt::Solved);

    let snapshot = User::at(named("isolation/snapshot-lost-update").setup());
    let interleaved = snapshot.runs_next("T1").runs_next("T2");
    let shared = User::at(interleaved.0.run.scenario().clone());
    for (user, expected) in [(interleaved, Attempt::Solved), (shared, Attempt::Open)] {
        let user = user.changes(Change::Level(Level::ReadCommitted));
        assert_eq!(user.ends().attempt("isolation/lost-update"), expected);
    }
}

#[test]
fn no_follow_up_makes_an_example_the_users_own() {
    for example in LIBRARY {
        let start = User::at(example.scenario()).0;
        let run = &start.run;
        let variations = [
            what_if(run),
            Fix::of(&run.trace).map(|fix| fix.scenario().clone()),
            next_actions::in_another_protocol(run).map(|(_, other)| other),
        ];
        let followed = variations.into_iter().flatten().map(|it| User(start.clone()).follows(it));
        let switched = Family::ALL.map(|it| User(start.clone()).changes(Change::Family(it)));

        for user in followed.chain(switched).map(User::ends) {
            let scenario = user.0.run.scenario();
            let listed = Family::of(scenario).map(|family| Track::of(family).listed(scenario));
            for Challenge { id, .. } in listed.into_iter().flatten() {
                let is_open = matches!(user.attempt(id), Attempt::Open | Attempt::RuleAlone);
                assert!(is_open && !user.has_missed(id), "{}: {id}", example.id);
            }
        }
    }
}

#[test]
fn an_own_run_stays_own_after_a_look_at_another() {
    let user = User::at_example("2pc-commit").refuses("p2");
    let own = user.0.run.scenario().clone();
    let user = user.opens(entry("2pc-partition").unwrap().scenario()).opens(own);
    assert_eq!(user.ends().attempt("2pc/abort"), Attempt::Solved);
}

#[test]
fn only_an_own_fault_that_fails_is_a_miss() {
    let fresh = || User::at_example("2pc-commit");
    assert!(fresh().ends().crashes("C").has_missed("2pc/disagree"));
    assert!(fresh().ends().crashes("C").has_missed("2pc/abort"));
    assert!(!fresh().ends().crashes("C").has_missed("2pc/block"));

    assert!(!fresh().changes(Change::Participants(2)).has_missed("2pc/disagree"));
    assert!(!User::at_example("2pc-coordinator-crash").has_missed("2pc/disagree"));

    let id = "isolation/snapshot-lost-update";
    assert!(User::at(named(id).setup()).runs_next("T1").runs_next("T2").has_missed(id));
}

#[test]
fn every_challenge_can_start_from_every_example_of_its_family() {
    for scenario in LIBRARY.iter().map(coordinator_engine::scenario::Entry::scenario) {
        let Some(family) = Family::of(&scenario) else { continue };
        for challenge in Track::of(family).listed(&scenario) {
            assert_eq!(challenge.breach(&challenge.start(&scenario)), None, "{}", challenge.id);
        }
    }
}

#[test]
fn both_placements_solve_a_challenge_but_a_model_limit_does_not() {
    let attempt = |example, second| {
        let user = User::at_example(example).steps(2).crashes("L").crashes(second);
        user.ends().attempt("paxos-commit/block")
    };

    assert_eq!(attempt("paxos-commit-happy", "L2"), Attempt::AtModelLimit);
    assert_eq!(attempt("paxos-commit-happy", "a2"), Attempt::Solved);
    assert_eq!(attempt("paxos-commit-replicated-happy", "L2"), Attempt::Solved);
}

#[test]
fn a_reload_changes_nothing_about_whose_fault_it_was() {
    let crashed = || User::at_example("2pc-commit").does(Action::Move(Move::Seek(19))).crashes("C");
    assert_eq!(crashed().reloads().reloads().ends().attempt("2pc/block"), Attempt::Solved);

    let suggested = crashed().does(Action::View(ViewChange::Disown));
    assert_eq!(suggested.reloads().ends().attempt("2pc/block"), Attempt::Open);
}

#[test]
fn only_a_user_who_chose_a_challenge_hears_that_a_run_does_not_count() {
    let challenge = named("2pc/block");
    let other_system = Attempt::OutsideRules(Breach::Protocol);
    assert_eq!(other_system.warning(challenge, false), None);
    assert!(other_system.warning(challenge, true).unwrap().contains("does not count"));

    let near_miss = Attempt::OutsideRules(Breach::Fault(FaultKind::Cut)).warning(challenge, false);
    assert!(near_miss.unwrap().starts_with("This run shows the goal, but the challenge assumes"));
}
