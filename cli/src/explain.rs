//! `coordinator explain` and `coordinator crash-map`: describe a run, and how a crash would change
//! it.

use std::fmt::{Display, Write};

use coordinator_engine::scenario::Link;
use coordinator_explain::{
    compare::ModelLimit,
    report::Played,
    rule_sheet::Demonstration,
    story::{AdvisedExplanation, Cause, CrashMap, Ending, Explanation},
};
use serde::Serialize;

use crate::{
    answer::{Answer, Problem, Status, json, warn},
    args::explain as args,
    base_url::BaseUrl,
    input::{self, Origin},
};

const MORE_LEADERS: &str = "\nWith `machines: replicated`, as in `paxos-commit-replicated`, every \
    majority of the acceptors' machines has a leader.\n";

/// Runs the `explain` command.
pub(crate) fn explain(args: &args::Explain, base: &BaseUrl) -> Result<Answer, Problem> {
    let trace = play(&args.run)?.trace;
    let mut explanation = AdvisedExplanation::of(&trace);
    base.apply(explanation.links_mut());
    let mut answer = explained(&explanation, args.run.json);

    let lacks_leader = explanation.explanation.model_limit() == Some(ModelLimit::Leaders);
    let is_alone = |leader| trace.setup.on_host_of(leader).len() == 1;
    if !args.run.json && lacks_leader && trace.setup.leaders().into_iter().any(is_alone) {
        answer.text.push_str(MORE_LEADERS);
    }

    if !args.run.json
        && explanation.explanation.cause.iter().any(Cause::is_about_right_rules)
        && let Some(shown) = Demonstration::of(&trace)
    {
        let link = base.join(&Link::new(shown.scenario).address());
        _ = write!(
            answer.text,
            "\nA run that needs the changed rule:\n  {}\n  Watch it: {link}?autoplay\n",
            shown.sentence
        );
    }
    Ok(answer)
}

pub(crate) fn explained(result: &AdvisedExplanation, as_json: bool) -> Answer {
    let status = Status::failed_if(result.explanation.result == Ending::Violated);
    Answer { text: text(result, as_json), note: None, status }
}

/// Runs the `crash-map` command.
pub(crate) fn crash_map(args: &args::CrashMap) -> Result<Answer, Problem> {
    let map = CrashMap::of(&play(&args.run)?.trace, &args.crash.process, args.crash.restart);
    Ok(Answer::fine(text(&map.map_err(Problem::new)?, args.run.json)))
}

/// Returns the outcome and cause of a run that a search found, unless they are beside the point: a
/// goal that holds only at one step has little to do with how a correct run ends.
pub(crate) fn summary(explanation: &Explanation, cursor: Option<u32>) -> Option<String> {
    let is_wrong = matches!(explanation.result, Ending::Violated | Ending::Blocked)
        || explanation.anomaly.is_some();
    (is_wrong || cursor.is_none()).then(|| explanation.summary())
}

fn play(args: &args::Run) -> Result<Played, Problem> {
    let input = input::run_or_protocol(&args.scenario)?;
    let scripted = args.script.apply(&args.scenario, &input.link.scenario)?;
    let mut scenario = args.participants.for_argument(&args.scenario, &scripted)?;
    if !args.faults.with.is_empty() {
        scenario = input::faults::apply(&scenario, &args.faults.with)?;
    }

    let is_sized = args.participants.is_given() || scenario.votes != input.link.scenario.votes;
    if input.origin == Origin::Lab && !is_sized {
        let count = scenario.votes.len();
        warn(format_args!(
            "a Lab file does not set the size of a run, so this one has {count} participants: use `--participants` for another number"
        ));
    }

    // A link's step and check value are valid only for the unmodified run.
    let link = if scenario == input.link.scenario { input.link } else { Link::new(scenario) };
    Ok(input::play(&link, Played::whole)?.effective()?)
}

pub(crate) fn text(result: &(impl Serialize + Display), as_json: bool) -> String {
    if as_json { json(result) } else { result.to_string() }
}
