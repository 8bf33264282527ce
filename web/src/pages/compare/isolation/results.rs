//! Searches the cells of the table on a worker pool.

use std::rc::Rc;

use coordinator_engine::{
    explore::{LevelCell, SearchSettings},
    scenario::Link,
};
use coordinator_worker::messages::{Reply, request};
use yew::prelude::*;

use crate::{
    platform::worker::pool::{PoolHandle, PoolNews},
    run::model::job::JobState,
};

/// The state of one cell's search.
pub(super) type Progress = JobState<request::Check>;

/// Every cell with its progress, in the order of [`LevelCell::all`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Results(Vec<(LevelCell, Progress)>);

impl Results {
    pub(super) fn of(&self, cell: LevelCell) -> &Progress {
        self.0.iter().find(|it| it.0 == cell).map_or(&Progress::Idle, |it| &it.1)
    }
}

impl Reducible for Results {
    type Action = PoolNews<Reply<request::Check>>;

    fn reduce(self: Rc<Self>, news: Self::Action) -> Rc<Self> {
        let (place, progress) = match news {
            PoolNews::Taken(place) => (place, Progress::Running(None)),
            PoolNews::Heard(place, Reply::Done(checked)) => (place, Progress::Done(checked)),
            PoolNews::Heard(place, Reply::Failed(why)) => (place, Progress::Failed(why)),
            PoolNews::Heard(..) | PoolNews::Ended => return self,
        };
        let mut next = Rc::unwrap_or_clone(self);
        next.0[place].1 = progress;
        Rc::new(next)
    }
}

/// Returns the results so far, and searches the cells for this number of shards that have none.
#[hook]
pub(super) fn use_results(shards: u8) -> UseReducerHandle<Results> {
    let results = use_reducer(|| {
        Results(LevelCell::all().into_iter().map(|it| (it, Progress::Idle)).collect())
    });
    let (pool, known) = (use_memo((), |()| PoolHandle::default()), results.clone());
    use_effect_with(shards, move |shards| {
        let open = known.0.iter().enumerate().filter(|(_, (cell, progress))| {
            cell.shards == *shards && !matches!(progress, Progress::Done(_))
        });
        let requests = open.map(|(place, (cell, _))| {
            (
                place,
                request::Check {
                    link: Link::new(cell.example().undisturbed()).code(),
                    settings: SearchSettings::of_anomaly(cell.anomaly),
                },
            )
        });

        let dispatcher = known.dispatcher();
        pool.start(requests, move |news| dispatcher.dispatch(news));
        move || pool.stop()
    });

    results
}
