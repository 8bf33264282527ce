//! `coordinator shrink`: finds the fewest interventions that lead to the same outcome.

use coordinator_engine::explore::shrink as shrunk;
use coordinator_explain::report::{Played, ShrinkReport};

use crate::{
    answer::{Answer, Problem, interventions, json},
    args::search as args,
    base_url::BaseUrl,
    input,
};

/// Shrinks a run.
pub(crate) fn shrink(args: &args::Shrink, base: &BaseUrl) -> Result<Answer, Problem> {
    let link = input::read(&args.scenario)?;
    let played = input::play(&link, Played::whole)?;
    let before = &played.trace.scenario;

    let mut report = ShrinkReport::new(before, &shrunk(before));
    base.apply([&mut report.link]);
    if args.json {
        return Ok(Answer::fine(json(&report)));
    }

    let ShrinkReport { outcome, sentence, .. } = &report;
    let mut lines = vec![format!("{sentence} Outcome: {outcome}.")];
    lines.extend(crate::run::prescribed(before));
    lines.extend(interventions(&report.interventions, &report.ordering));
    lines.push(format!("Run: {}", report.link));
    Ok(Answer::fine(lines.join("\n") + "\n"))
}
