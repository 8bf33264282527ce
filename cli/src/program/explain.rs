//! `coordinator program explain` and `crash-map`: like the commands of those names, but with the
//! running program, which has the replies for every replay.

use coordinator_engine::{scenario::Link, trace::Trace};
use coordinator_explain::{
    report::Played,
    story::{AdvisedExplanation, CrashMap},
};

use super::Connection;
use crate::{
    answer::{Answer, Problem},
    args::program as args,
    base_url::BaseUrl,
    explain, input,
};

pub(super) fn explain(
    connection: &Connection<'_>,
    args: &args::Explain,
    base: &BaseUrl,
) -> Result<Answer, Problem> {
    let mut explanation = AdvisedExplanation::of(&play(connection, args)?);
    base.apply(explanation.links_mut());
    connection.confirm()?;
    Ok(explain::explained(&explanation, args.json))
}

pub(super) fn crash_map(
    connection: &Connection<'_>,
    args: &args::CrashMap,
) -> Result<Answer, Problem> {
    let map = CrashMap::of(&play(connection, &args.run)?, &args.crash.process, args.crash.restart);
    connection.confirm()?;
    Ok(Answer::fine(explain::text(&map.map_err(Problem::new)?, args.run.json)))
}

fn play(connection: &Connection<'_>, args: &args::Explain) -> Result<Trace, Problem> {
    let scenario = match &args.run {
        Some(run) => connection.session.resume(&input::read(run)?.scenario)?,
        None => connection.scenario()?,
    };
    let scenario = input::faults::apply(&args.participants.for_run(&scenario)?, &args.faults.with)?;
    Ok(Played::whole(Link::new(scenario))?.effective()?.trace)
}
