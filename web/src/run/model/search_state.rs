//! The progress and result of a model check, as reported by the worker.

use std::rc::Rc;

use coordinator_engine::{
    explore::{Change, Goal, Grain, QueryLimit, Scope, SearchSettings},
    scenario::Scenario,
};
use coordinator_explain::{
    preset::{differences, merge_change},
    report::{CaseReport, SearchResult},
};
use coordinator_worker::messages::{Checked, Reply, request};
use yew::Reducible;

use super::{job::JobState, preset::Preset};

/// The status of a search.
pub(crate) type Stage = JobState<request::Check>;

/// The page's view of a search.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct SearchState {
    /// The status.
    pub(crate) stage: Stage,
    /// The link code and settings that the user requested.
    pub(crate) asked: Option<(String, SearchSettings)>,
    /// The link code and settings actually searched, which may be a smaller case.
    pub(crate) searched: Option<(String, SearchSettings)>,
    /// The differences in the smaller case. Empty if there is none.
    pub(crate) changes: Vec<Change>,
    /// The smaller cases that the check has answered by itself, the smallest first. A conclusive
    /// result clears them.
    pub(crate) cases: Vec<CaseReport>,
    /// The largest state count reported so far. The current count decreases whenever the check
    /// starts another search.
    pub(crate) most_states: u32,
    /// The question that the search helps to answer, if any.
    pub(crate) preset: Option<Preset>,
}

/// The state count at which a search is considered long: about a minute on a slow phone.
const LONG: u32 = 300_000;

impl SearchState {
    /// Returns whether to offer a smaller case, because the search is long, was stopped or ran out
    /// of space.
    pub(crate) fn is_too_large(&self) -> bool {
        match &self.stage {
            Stage::Running(Some(_)) => self.most_states >= LONG,
            Stage::Done(checked) => {
                checked.report.result == SearchResult::Stopped
                    || matches!(checked.report.limit, Some(QueryLimit::States | QueryLimit::Memory))
            }
            Stage::Idle | Stage::Running(None) | Stage::Failed(_) => false,
        }
    }

    /// Describes the result, noting if it holds only for a smaller case. Returns `None` until the
    /// search ends.
    pub(crate) fn result(&self) -> Option<String> {
        let Stage::Done(checked) = &self.stage else {
            return None;
        };
        let scope =
            if self.holds_for_less() { " This result applies only to a smaller case." } else { "" };
        Some(format!("{}{scope}", checked.headline()))
    }

    /// Returns whether the result applies only to the smaller case. A run found with crashes
    /// between inputs is also valid for the original query.
    pub(crate) fn holds_for_less(&self) -> bool {
        match &self.stage {
            Stage::Done(Checked { report, .. }) => match report.result {
                SearchResult::Found => self.changes.iter().any(|change| *change != Change::Grain),
                SearchResult::None => !self.changes.is_empty(),
                SearchResult::Limit | SearchResult::Stopped => false,
            },
            _ => false,
        }
    }

    /// Describes how the smaller case differs, as a sentence fragment.
    pub(crate) fn differences(&self) -> String {
        differences(&self.changes)
    }
}

/// Resets the settings that a full or an unbounded check does not support.
pub(crate) fn supported(mut settings: SearchSettings) -> SearchSettings {
    if settings.scope == Scope::Full {
        (settings.goal, settings.budget.all_votes) = (Goal::Violated, true);
    } else if settings.budget.unbounded {
        // An expression may name a safety property. The checker rejects any other with an
        // explanation.
        if !matches!(settings.goal, Goal::Expression(_)) {
            settings.goal = Goal::Safety;
        }
        settings.skip = 0;
        settings.symmetry = false;
        settings.grain = Grain::Effect;
    }
    settings
}

/// Returns whether checks of two runs explore the same schedules, as those of a run and its
/// counterexample do.
pub(crate) fn is_same_search(a: &Scenario, b: &Scenario, settings: &SearchSettings) -> bool {
    let same_votes =
        if settings.budget.all_votes { a.votes.len() == b.votes.len() } else { a.votes == b.votes };
    same_votes
        && (a.protocol, &a.options, &a.script, &a.workload, &a.program)
            == (b.protocol, &b.options, &b.script, &b.workload, &b.program)
}

/// An update to a [`SearchState`].
#[derive(Clone, Debug)]
#[allow(clippy::large_enum_variant, reason = "consumed at once, never stored")]
pub(crate) enum News {
    /// A search begins.
    Asked(String, SearchSettings),
    /// A preset question is asked.
    Preset(Preset),
    /// The next search of the preset question begins.
    Continued,
    /// The search was replaced by a smaller case with these changes.
    Reduced(String, SearchSettings, Vec<Change>),
    /// The worker replied.
    Heard(Reply<request::Check>),
    /// The search was stopped before it started.
    Withdrawn,
}

impl Reducible for SearchState {
    type Action = News;

    fn reduce(self: Rc<Self>, news: News) -> Rc<Self> {
        let mut next = (*self).clone();
        match news {
            News::Asked(link, settings) => {
                let asked = Some((link, settings));
                let stage = Stage::Running(None);
                next = Self { stage, searched: asked.clone(), asked, ..Self::default() };
            }
            News::Preset(preset) => next = Self { preset: Some(preset), ..Self::default() },
            News::Continued => {
                next = Self { stage: Stage::Running(None), preset: next.preset, ..Self::default() };
            }
            News::Reduced(link, settings, changes) => {
                next.stage = Stage::Running(None);
                next.searched = Some((link, settings));
                next.cases = vec![];
                next.most_states = 0;
                for change in changes {
                    merge_change(&mut next.changes, change);
                }
            }
            News::Heard(Reply::Partial(cases)) => next.cases = cases,
            News::Heard(reply) => {
                next.stage.hear(reply);
                if let (Some(preset), Stage::Done(checked)) = (&mut next.preset, &next.stage) {
                    preset.results.push(checked.clone());
                }
                match &next.stage {
                    Stage::Running(Some(figures)) => {
                        next.most_states = next.most_states.max(figures.states);
                    }
                    Stage::Done(checked) if checked.is_conclusive() => next.cases.clear(),
                    _ => {}
                }
            }
            News::Withdrawn => next = Self::default(),
        }
        next.into()
    }
}

#[cfg(test)]
mod tests {
    use coordinator_explain::report::SearchReport;
    use coordinator_worker::messages::Figures;

    use super::*;

    fn checked(result: SearchResult) -> News {
        let report = SearchReport {
            result,
            states: 9,
            transitions: 9,
            depth: 3,
            complete_depth: 3,
            bytes: 0,
            goal: Goal::Blocked,
            limit: (result == SearchResult::Limit).then_some(QueryLimit::Memory),
            sentence: "A sentence.".into(),
            claims: vec![],
            smaller_size: None,
            covered: String::new(),
            property: None,
            why: None,
            faults: vec![],
            ordering: vec![],
            link: None,
        };
        let checked = Checked {
            report,
            properties: vec![],
            bounds: vec![],
            figures: Figures::default(),
            remarks: vec![],
            notes: vec![],
            scope: Scope::Single,
            verdict: None,
            deciding_caveat: None,
            why_inconclusive: None,
        };
        News::Heard(Reply::Done(checked))
    }

    fn case(link: &str, participants: usize) -> News {
        let change = Change::Value {
            name: "participants".into(),
            now: participants,
            before: participants + 1,
        };
        News::Reduced(link.into(), SearchSettings::default(), vec![change])
    }

    fn told(news: impl IntoIterator<Item = News>) -> Rc<SearchState> {
        news.into_iter().fold(Rc::default(), Reducible::reduce)
    }

    fn asked(link: &str) -> News {
        News::Asked(link.into(), SearchSettings::default())
    }

    #[test]
    fn what_a_smaller_case_differs_by_is_said_until_something_else_is_asked() {
        let limit = checked(SearchResult::Limit);
        let state = told([asked("1"), limit.clone()]);
        assert!(state.is_too_large());
        assert_eq!(state.result().as_deref(), Some("A sentence."));
        let state = told([asked("1"), limit.clone(), case("2", 2), limit, case("3", 1)]);
        assert!(!state.is_too_large());
        assert_eq!(state.searched.as_ref().unwrap().0, "3");
        assert_eq!(state.asked.as_ref().unwrap().0, "1");
        assert_eq!(state.differences(), "participants reduced from 3 to 1");
        let state = state.reduce(checked(SearchResult::None));
        let result = state.result().unwrap();
        assert_eq!(result, "A sentence. This result applies only to a smaller case.");
        assert_eq!(state.reduce(asked("4")).changes, []);
    }

    #[test]
    fn a_search_is_too_large_once_it_has_many_states() {
        let running = |states| {
            let figures = Figures { states, ..Figures::default() };
            told([asked("1"), News::Heard(Reply::Progress(figures))])
        };
        assert!(!running(LONG - 1).is_too_large());
        assert!(running(LONG).is_too_large());
        let restarted = News::Heard(Reply::Progress(Figures::of_states(1)));
        assert!(running(LONG).reduce(restarted).is_too_large());
    }

    #[test]
    fn smaller_cases_are_kept_until_the_check_is_conclusive() {
        let report = CaseReport {
            size: "2 participants".into(),
            result: SearchResult::None,
            sentence: "A sentence.".into(),
            why: None,
            link: None,
        };
        let running = told([asked("1"), News::Heard(Reply::Partial(vec![report]))]);
        assert_eq!((&running.stage, running.result()), (&Stage::Running(None), None));
        let kept = |news| running.clone().reduce(news).cases.len();
        assert_eq!([SearchResult::Stopped, SearchResult::Limit].map(checked).map(kept), [1, 1]);
        assert_eq!(kept(News::Heard(Reply::Failed("the worker stopped".into()))), 1);
        assert_eq!([SearchResult::None, SearchResult::Found].map(checked).map(kept), [0, 0]);
        assert_eq!([asked("2"), case("2", 2)].map(kept), [0, 0]);
    }

    #[test]
    fn an_unbounded_check_looks_for_a_safety_violation() {
        let query = |text| supported(SearchSettings::of_query(text)).query();
        assert_eq!(query("unbounded&skip=2&step&symmetry"), "goal=safety&unbounded");
        assert_eq!(query("goal=violated(AC1)&unbounded"), "goal=violated(AC1)&unbounded");
        assert_eq!(query("skip=2&step"), "skip=2&step");
    }

    #[test]
    fn what_was_found_is_gone_once_something_else_is_asked() {
        let failed = News::Heard(Reply::Failed("the worker stopped".into()));
        let state = told([asked("1"), failed]);
        assert_eq!(state.stage, Stage::Failed("the worker stopped".into()));
        let state = state.reduce(asked("2"));
        assert_eq!(state.stage, Stage::Running(None));
    }
}
