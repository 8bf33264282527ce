//! `coordinator explain` and `coordinator crash-map`: describe a run, and how a crash would change it.

use std::fmt::Display;

use coordinator_core::{
    report::Played,
    story::{CrashMap, Ending, Explanation},
};
use serde::Serialize;

use crate::{
    answer::{Answer, Problem, Status, json},
    args::explain as args,
    input,
};

/// Runs the `explain` command.
pub(crate) fn explain(args: &args::Explain) -> Result<Answer, Problem> {
    let explanation = Explanation::of(&play(&args.run)?.trace);
    let status = Status::failed_if(explanation.result == Ending::Violated);
    Ok(Answer { text: text(&explanation, &args.run), note: None, status })
}

/// Runs the `crash-map` command.
pub(crate) fn crash_map(args: &args::CrashMap) -> Result<Answer, Problem> {
    let map =
        CrashMap::of(&play(&args.run)?.trace, &args.process, args.restart).map_err(Problem::new)?;
    Ok(Answer::fine(text(&map, &args.run)))
}

fn play(args: &args::Run) -> Result<Played, Problem> {
    let (link, _) = input::run_or_protocol(&args.scenario)?;
    Ok(Played::whole(link)?.effective()?)
}

fn text(result: &(impl Serialize + Display), args: &args::Run) -> String {
    if args.json { json(result) } else { result.to_string() }
}
