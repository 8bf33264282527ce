//! Checks Lab programs against a stage, and finds unreachable code and unnecessary log writes.

use coordinator_engine::{
    explore::{
        Query,
        writes::{Need, WriteSearch},
    },
    program::{Program, Reached, SetupExt},
    scenario::Audience,
};
use coordinator_explain::report::WritesReport;
use coordinator_lab::Span;
use coordinator_learn::stage::{KnownMistake, StageSearch};
use coordinator_protocols::{num::bounded, protocol::Setup};

use super::{SLICE, Work, parse_scenario};
use crate::messages::{Figures, Judged, Remark, Reply, Weighed, request};

fn remark(Span { at, start, end }: Span, words: String) -> Remark {
    Remark { line: at.line, start, end, words }
}

/// Returns remarks for the code that no schedule reached.
pub(super) fn unreached(program: &Program, reached: &Reached) -> Vec<Remark> {
    let unreached = program.lab().into_iter().flat_map(|source| source.unreached(reached));
    unreached.map(|span| remark(span, "This code never ran during the check.".into())).collect()
}

/// Returns remarks for the conditions that the number of participants alone decided.
pub(super) fn size_conditions(setup: &Setup, reached: &Reached) -> Vec<Remark> {
    let advise = |(span, size)| {
        let words = format!(
            "The size alone decides a condition here. To try its other side, set N to {size} and check again."
        );
        remark(span, words)
    };
    setup.size_conditions(reached).into_iter().map(advise).collect()
}

/// A job that checks a program against a stage.
pub(super) struct Judging {
    program: Program,
    mistakes: Vec<KnownMistake>,
    search: StageSearch,
}

impl Judging {
    pub(super) fn new(request: request::Judge) -> Result<Self, String> {
        let request::Judge { text, checks, mistakes } = request;
        let program = Program::parse(&text)
            .map_err(|errors| errors.first().map_or_else(String::new, ToString::to_string))?;
        let search = StageSearch::new(&program, &checks, Audience::Page)?;
        Ok(Self { program, mistakes, search })
    }
}

impl Work for Judging {
    type Request = request::Judge;

    fn advance(
        &mut self,
        figures: &mut Figures,
        _: &dyn Fn() -> u64,
    ) -> Option<Reply<request::Judge>> {
        let result = self.search.advance(SLICE);
        *figures = Figures::of_states(self.search.states());

        Some(match result {
            Err(why) => Reply::Failed(why),
            Ok(None) => return None,
            Ok(Some(Ok(()))) => Reply::Done(Judged {
                failure: None,
                mistake: None,
                remarks: unreached(&self.program, self.search.reached()),
            }),
            Ok(Some(Err(failure))) => Reply::Done(Judged {
                mistake: failure.mistake(&self.mistakes),
                failure: Some(failure),
                remarks: vec![],
            }),
        })
    }
}

/// A job that tests a program without each of its log writes in turn.
pub(super) struct Weighing {
    query: Query,
    search: WriteSearch,
}

impl Weighing {
    pub(super) fn new(request::Writes { link, settings }: request::Writes) -> Result<Self, String> {
        let query = settings.of(parse_scenario(&link)?);
        let search =
            WriteSearch::new(std::slice::from_ref(&query)).map_err(|why| why.to_string())?;
        Ok(Self { query, search })
    }
}

impl Work for Weighing {
    type Request = request::Writes;

    fn advance(
        &mut self,
        figures: &mut Figures,
        _: &dyn Fn() -> u64,
    ) -> Option<Reply<request::Writes>> {
        let result = self.search.advance(SLICE);
        *figures = Figures::of_states(self.search.states());

        match result {
            Err(why) => Some(Reply::Failed(why.to_string())),
            Ok(false) => None,
            Ok(true) => Some(self.stopped(*figures)),
        }
    }

    /// Returns the results so far.
    fn stopped(&self, _: Figures) -> Reply<request::Writes> {
        let report = WritesReport::new(&self.query, &self.search);
        let writes = self.search.writes();
        let unknown = writes.iter().filter(|(_, need)| *need == Need::Unknown).count();
        let needless = writes.iter().zip(report.writes).filter_map(|((write, need), report)| {
            let is_needless = matches!(need, Need::Unneeded | Need::Lazy);
            is_needless.then(|| remark(write.span, report.sentence))
        });

        Reply::Done(Weighed {
            writes: bounded(writes.len()),
            unknown: bounded(unknown),
            remarks: needless.collect(),
            covered: report.covered,
        })
    }
}
