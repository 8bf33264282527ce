//! The progress and accumulated results of a batch.

use std::{
    cell::{OnceCell, RefCell},
    collections::BTreeMap,
    rc::Rc,
};

use coordinator_engine::{
    analysis::verdict::Verdict,
    scenario::{Link, Scenario},
};
use coordinator_explain::batch::{Batch, Statistics};
use coordinator_worker::messages::{CONVENTION, Reply, request};
use yew::{AttrValue, Reducible};

use crate::{
    pages::compare::name_with_changes,
    routes::compare::settings::Settings,
    run::model::{
        initiator,
        packed::{pack, unpack},
        run::Run,
    },
};

/// The results of the latest batch.
#[derive(Clone, Debug, Default)]
pub(crate) struct Counts {
    /// The batch settings, or `None` if no batch was requested.
    pub(crate) settings: Option<Settings>,
    /// The protocols, in the order in which they are compared.
    pub(crate) protocols: Vec<Counted>,
    /// Whether the workers are running.
    pub(crate) running: bool,
    /// The times of the start and of the latest reply, in milliseconds.
    begun: f64,
    heard: f64,
}

/// The runs of one protocol.
#[derive(Clone, Debug)]
pub(crate) struct Counted {
    /// The base run from the comparison.
    pub(crate) like: Scenario,
    /// The name of the variant, with its mistakes and changed rules.
    name: String,
    /// The link code of the base run with the batch's latency.
    pub(crate) link: String,
    /// The source of individual runs.
    pub(crate) runs: Rc<Runs>,
    /// The accumulated results.
    pub(super) statistics: Statistics,
    /// The sentence that says that a database starts the commit, if one does.
    pub(super) initiator: Option<String>,
    /// The error message, if some runs could not be simulated.
    pub(crate) failed: Option<String>,
}

/// Runs by their seeds.
#[derive(Debug)]
pub(crate) struct Runs {
    pub(super) batch: Batch,
    /// The verdict of one run, which lists the properties of this protocol.
    verdict: OnceCell<Verdict>,
    /// Cached URLs by seed. The cache stays small because each linked seed represents many runs.
    addresses: RefCell<BTreeMap<u32, AttrValue>>,
}

/// An update to [`Counts`]. Times are in milliseconds.
#[derive(Clone, Debug)]
#[allow(
    clippy::large_enum_variant,
    reason = "heard once and kept nowhere; large with 64-bit pointers only"
)]
pub(crate) enum News {
    /// A batch was requested.
    Asked(Settings, Vec<Counted>, f64),
    /// A worker replied about the protocol at an index.
    Heard(usize, Reply<request::Batch>, f64),
    /// The results of an earlier batch were found.
    Restored(Counts),
    /// All workers have ended.
    Ended,
}

impl Counted {
    /// Creates an empty tally for runs based on `like`.
    ///
    /// # Panics
    ///
    /// If a rate is out of range. The form and the URL parser never produce such a rate.
    pub(crate) fn new(settings: &Settings, like: Scenario) -> Self {
        let settings = settings.fitted(std::slice::from_ref(&like));
        let run = settings.apply(&like).expect("the settings were fitted to the run");
        let batch = Batch::new(&run, settings.rates, CONVENTION)
            .and_then(|batch| batch.with_machine_faults(settings.machine_faults));
        let batch = batch.expect("form and address keep the rates within their bounds");
        let runs = Rc::new(Runs { batch, verdict: OnceCell::new(), addresses: RefCell::default() });
        let base = Run::of(&like);
        let (name, initiator) = (name_with_changes(&base), initiator::note(&base));
        let link = Link::new(run).code();
        Self { like, name, link, runs, statistics: Statistics::default(), initiator, failed: None }
    }
}

impl Runs {
    /// Returns the name and code of a property, if this protocol has it.
    pub(super) fn property_title(&self, id: &str) -> Option<String> {
        let verdict = self.verdict.get_or_init(|| {
            let trace = self.batch.run(0);
            Verdict::at(&trace, trace.len())
        });
        verdict.property(id).map(|property| format!("{} ({id})", property.name))
    }

    /// Returns the Play URL of the run with `seed`.
    pub(crate) fn address(&self, seed: u32) -> AttrValue {
        let mut known = self.addresses.borrow_mut();
        let address = known.entry(seed).or_insert_with(|| {
            let trace = self.batch.run(seed);
            let check = Some(trace.digest());
            Link { check, ..Link::new(trace.scenario) }.address().into()
        });
        address.clone()
    }
}

impl Counts {
    /// Returns the name of each protocol. Equal names get their position.
    pub(super) fn names(&self) -> Vec<String> {
        let name = |(position, Counted { name, .. }): (usize, &Counted)| {
            let namesakes = self.protocols.iter().filter(|other| other.name == *name);
            if namesakes.count() > 1 { format!("{name} ({position})") } else { name.clone() }
        };
        (1..).zip(&self.protocols).map(name).collect()
    }

    /// Encodes the results so far, unless there are none or some runs could not be simulated.
    pub(super) fn packed(&self) -> Option<String> {
        let statistics: Vec<_> = self.protocols.iter().map(|it| &it.statistics).collect();
        let is_sound = self.done() > 0 && self.protocols.iter().all(|it| it.failed.is_none());
        is_sound.then(|| pack(&(statistics, self.begun, self.heard)))
    }

    /// Decodes the results of a batch that had these settings and runs.
    pub(super) fn unpacked(text: &str, settings: Settings, like: Vec<Scenario>) -> Option<Self> {
        let (statistics, begun, heard): (Vec<Statistics>, _, _) = unpack(text)?;
        let counted = |(like, statistics)| Counted { statistics, ..Counted::new(&settings, like) };
        let protocols = like.into_iter().zip(statistics).map(counted).collect();
        Some(Self { settings: Some(settings), protocols, running: false, begun, heard })
    }

    /// Returns the number of finished runs across all protocols.
    pub(crate) fn done(&self) -> u32 {
        self.protocols.iter().map(|protocol| protocol.statistics.tally.runs).sum()
    }

    /// Returns the number of requested runs across all protocols.
    pub(crate) fn all(&self) -> u32 {
        let each = self.settings.map_or(0, |it| it.runs);
        self.protocols.iter().map(|_| each).sum()
    }

    /// Returns the number of runs simulated per second.
    pub(crate) fn per_second(&self) -> u64 {
        #[expect(
            clippy::cast_possible_truncation,
            clippy::cast_sign_loss,
            reason = "time goes forward"
        )]
        let passed = (self.heard - self.begun).max(1.0) as u64;
        u64::from(self.done()) * 1_000 / passed
    }
}

impl Reducible for Counts {
    type Action = News;

    fn reduce(self: Rc<Self>, news: News) -> Rc<Self> {
        let mut next = Rc::unwrap_or_clone(self);
        match news {
            News::Asked(settings, protocols, now) => {
                let settings = Some(settings);
                next = Self { settings, protocols, running: true, begun: now, heard: now };
            }
            News::Heard(place, answer, now) => {
                next.heard = now;
                let protocol = &mut next.protocols[place];
                match answer {
                    Reply::Progress(_) => {}
                    Reply::Partial(runs) | Reply::Done(runs) => protocol.statistics.merge(runs),
                    Reply::Failed(why) => protocol.failed = Some(why),
                }
            }
            News::Restored(counts) => next = counts,
            News::Ended => next.running = false,
        }
        next.into()
    }
}

#[cfg(test)]
mod tests {
    use coordinator_engine::scenario::entry;
    use coordinator_explain::batch::Fate;
    use coordinator_worker::JobQueue;

    use super::*;
    use crate::routes::compare::Address;

    fn asked() -> (Rc<Counts>, Settings) {
        let run = entry("2pc-commit").expect("it is in the library").scenario();
        let settings = Settings::of(&run);
        let protocols = [run.clone(), run].map(|run| Counted::new(&settings, run)).into();
        (Rc::<Counts>::default().reduce(News::Asked(settings, protocols, 0.0)), settings)
    }

    /// All replies of a worker that plays the runs of some seeds.
    fn replies(
        counts: &Counts,
        settings: &Settings,
        seeds: (u32, u32),
    ) -> Vec<Reply<request::Batch>> {
        let link = counts.protocols[0].link.clone();
        let mut queue = JobQueue::default();
        let Settings { rates, machine_faults, .. } = *settings;
        assert_eq!(
            queue.hear(1, request::Batch { link, rates, machine_faults, seeds }.into(), 0.0),
            None
        );
        let time = std::cell::Cell::new(0.0);
        let now = || {
            time.set(time.get() + 10.0);
            time.get()
        };
        let mut heard = vec![];
        while !queue.is_idle() {
            heard.extend(queue.work(now).map(|(_, reply)| reply.decode()));
        }
        heard
    }

    #[test]
    fn what_workers_count_by_parts_is_what_one_counts() {
        let (mut counts, settings) = asked();
        let all = counts.protocols[0].runs.batch.statistics(0..90);
        for seeds in [(50, 90), (0, 50)] {
            let replies = replies(&counts, &settings, seeds);
            assert!(replies.len() > 1, "it tells how far it has come");
            assert_eq!(replies.iter().filter(|it| matches!(it, Reply::Done(_))).count(), 1);
            for reply in replies {
                counts = counts.reduce(News::Heard(1, reply, 45.0));
            }
        }
        assert!(all.waits.blocked.is_some());
        assert_eq!(counts.protocols[1].statistics, all);
        assert_eq!((counts.done(), counts.all(), counts.per_second()), (90, 2_000, 2_000));
    }

    /// Returns the batches that the page prepares for a URL.
    fn opened(url: &str) -> Vec<Counted> {
        let (Address { lineup, batch, .. }, _) = Address::parse(url);
        let settings = batch.unwrap_or_else(|| Settings::of(lineup.faults_of()));
        (0..lineup.runs().len())
            .map(|place| Counted::new(&settings, lineup.under(place).scenario))
            .collect()
    }

    #[test]
    fn a_slow_participant_is_dropped_once_a_run_lacks_it() {
        use crate::pages::compare::state::{Action, State};

        let state = Rc::new(State::of("#/compare/2pc-commit,3pc?runs=1000&slow=3x10"));
        let earlier = state.batch_settings();
        assert!(earlier.slow.is_some());

        let smaller = state.reduce(Action::Resize(2));
        assert_eq!(State::of(&smaller.address().to_string()).notice, None);
        assert_eq!(smaller.clone().reduce(Action::Batch(earlier)).batch_settings().slow, None);
        let counted = Counted::new(&earlier, smaller.lineup.under(0).scenario);
        assert_eq!(counted.runs.batch.statistics(0..2).tally.runs, 2);

        // The second run has two participants.
        let uneven = State::of("#/compare/2pc-commit,3pc-commit?runs=1000&slow=3x10");
        assert_eq!(uneven.batch_settings().slow, None);
    }

    /// `many-runs.test.mjs` checks all 1,000 seeds.
    #[test]
    fn by_default_only_three_phase_commit_goes_wrong() {
        let protocols = opened("#/compare/");
        let wrong = protocols.iter().map(|protocol| {
            (
                protocol.name.as_str(),
                protocol.runs.batch.statistics(0..100).fates.contains_key(&Fate::Wrong),
            )
        });
        assert_eq!(
            wrong.collect::<Vec<_>>(),
            [("2PC", false), ("3PC, elected termination", true), ("Paxos Commit", false)]
        );
    }

    #[test]
    fn each_bar_has_a_name_of_its_own_with_its_mistake() {
        let names = |url| Counts { protocols: opened(url), ..Counts::default() }.names();
        assert_eq!(
            names("#/compare/2pc-commit,m14-no-inbox"),
            ["2PC", "Saga, choreographed, handle a repeated event again (a mistake)"]
        );
        assert_eq!(names("#/compare/2pc-commit,3pc-commit,2pc-abort")[2], "2PC (3)");
    }

    #[test]
    fn asking_for_a_batch_ends_the_playback_that_holds_back_the_url() {
        use crate::{
            pages::compare::state::{Action, State},
            run::store::{Action as RunAction, Transport},
        };

        let playing = Rc::new(State::of("#/compare/2pc-commit,3pc"))
            .reduce(Action::All(RunAction::Transport(Transport::Play)));
        let settings = playing.batch_settings();
        assert!(playing.is_playing() && !playing.reduce(Action::Batch(settings)).is_playing());
    }

    /// The links come from a build without partitions.
    #[test]
    fn a_released_link_keeps_its_draws_and_its_listed_faults() {
        for (run, link) in [
            (
                "paxos-commit-replicated",
                "#/play/1rlP3VQgADHBheG9zLWNvbW1pdAICAAIDAwQCCgkKCgE1BAAKAREEBg7djd2_AQ",
            ),
            ("2pc-coordinator-crash", "#/play/19mBdrQQEAgoJCgoCAAEEAA6j24eRCw"),
        ] {
            let url = format!("#/compare/{run}?runs=1000&crash=200&loss=20");
            assert_eq!(opened(&url)[0].runs.address(10), link);
        }
    }

    #[test]
    fn a_counted_run_opens_as_it_was() {
        let (counts, _) = asked();
        let runs = &counts.protocols[0].runs;
        let blocked = runs.batch.statistics(0..500).tally.blocked.expect("crashes block some");
        let link = Link::parse(&runs.address(blocked.seed)).expect("it opens");
        let trace = coordinator_engine::simulate::simulate(&link.scenario);
        assert_eq!(link.check, Some(trace.digest()));
        assert!(!trace.blocked_at(trace.len()).is_empty());
    }

    #[test]
    fn results_come_back_after_the_page_was_left() {
        let (mut counts, settings) = asked();
        assert_eq!(counts.packed(), None);
        for reply in replies(&counts, &settings, (0, 30)) {
            counts = counts.reduce(News::Heard(1, reply, 15.0));
        }

        let like: Vec<_> = counts.protocols.iter().map(|it| it.like.clone()).collect();
        let text = counts.packed().expect("it has results");
        let back = Counts::unpacked(&text, settings, like.clone()).expect("it was packed");
        assert_eq!(back.protocols[1].statistics, counts.protocols[1].statistics);
        assert_eq!((back.done(), back.per_second(), back.running), (30, 2_000, false));
        assert!(Counts::unpacked("damaged", settings, like).is_none());
        assert_eq!(
            counts.reduce(News::Heard(0, Reply::Failed("lost".into()), 20.0)).packed(),
            None
        );
    }
}
