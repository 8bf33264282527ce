//! Builds the failure table from the model of a recording and from its review.

use std::cmp::Reverse;

use coordinator_workflow::{Event, Role, TaskSet, Workflow};

use super::{
    Column, FailureClass, FailureTable, Harm, Row, advice,
    group::{self, Group},
    judgement::{self, Witness},
    replay::Replay,
    trials,
    wording::Wording,
};
use crate::{
    MachineReview, Settings, Verdict,
    code::endings::Provenance,
    encoding::{origin, source_name},
};

/// Adds the table to the review of code. For pasted code that passes, also derives the headline and
/// the summary from the table.
pub(crate) fn add(
    review: &mut MachineReview,
    workflow: &Workflow,
    settings: Settings,
    provenance: &Provenance,
) {
    for defect in &mut review.defects {
        if let Some(fix) = advice::to_await(workflow, &defect.run, &provenance.unawaited) {
            defect.fix = fix;
        }
    }

    let table = table(review, workflow, settings, provenance);
    if table.is_pasted && review.verdict == Verdict::Passed {
        review.headline = table.headline(review.accepted.len());
        review.summary = format!(
            "{}. The roles of the calls are assumed, and the inside of each call was not checked",
            review.headline
        );
    }
    // A function that has not run has no rows.
    review.table = Some(table).filter(|table| table.is_pasted || !table.rows.is_empty());
}

fn table(
    review: &MachineReview,
    workflow: &Workflow,
    settings: Settings,
    provenance: &Provenance,
) -> FailureTable {
    let witnesses = judgement::witnesses(workflow, review);
    let (mut runs, is_cut) = trials::runs(workflow, settings);
    for witness in &witnesses {
        if !runs.contains(&witness.replay.run) {
            runs.push(witness.replay.run.clone());
        }
    }

    let mut replays: Vec<_> =
        runs.into_iter().filter_map(|run| Replay::new(workflow, run)).collect();
    let (columns, steps): (Vec<_>, Vec<_>) = columns(workflow, replays.first()).into_iter().unzip();
    replays.sort_by_key(|replay| replay.class);

    let mut groups = Vec::new();
    for replay in &replays {
        let mut row = row(workflow, replay, &steps, &witnesses);
        if let Some(line) = provenance.endings.line(workflow, &replay.run) {
            row.caller.line = line;
        }
        if row.harm == Harm::Harmful {
            row.advice =
                advice::to_await(workflow, &replay.run, &provenance.unawaited).or(row.advice);
        }
        group::add(&mut groups, workflow, &columns, replay, row);
    }
    sort(&mut groups, workflow, &replays);

    // A link from an earlier release marks pasted code only in the names of its model.
    let is_stand_in = |task| origin(workflow, workflow.caller(task)).is_stand_in;
    let is_pasted = provenance.is_pasted || workflow.task_ids().any(is_stand_in);
    let wording = Wording::new(workflow, is_pasted);
    let mut rows: Vec<Row> = groups.into_iter().map(|group| group.into_row(&wording)).collect();
    let is_cut = is_cut || review.stopped_early || rows.len() > FailureTable::MAX_ROWS;
    rows.truncate(FailureTable::MAX_ROWS);

    // Another branch that ends well is not a failure.
    let is_failure = |replay: &&Replay| replay.culprit.is_some() || !replay.caller.is_success;
    let tried = replays.iter().filter(is_failure).count();
    let (harmless, replaced) = (harmless(workflow), provenance.replaced.clone());
    FailureTable { columns, rows, tried, is_cut, harmless, is_pasted, replaced }
}

fn row(workflow: &Workflow, replay: &Replay, steps: &[TaskSet], witnesses: &[Witness<'_>]) -> Row {
    let (harm, witness) = judgement::judge(workflow, replay, witnesses);
    // The advice for a defect may be about another failure than this row's.
    let own =
        witness.filter(|witness| harm != Harm::Harmful || witness.replay.culprit == replay.culprit);
    let advice = own
        .map(|witness| witness.report.fix.clone())
        .or_else(|| advice::to_settle(workflow, replay, harm));

    Row {
        title: String::new(),
        failures: Vec::new(),
        line: replay.line,
        class: replay.class,
        harm,
        cells: steps.iter().map(|&steps| replay.cell(workflow, steps, harm)).collect(),
        caller: replay.caller.clone(),
        advice,
        finding: witness.map(|witness| witness.index),
        run: replay.run.clone(),
    }
}

/// Sorts the worst rows first. A partly applied saga is worse than finished work that is reported
/// as a failure.
fn sort(groups: &mut [Group<'_>], workflow: &Workflow, replays: &[Replay]) {
    let successes =
        replays.iter().filter(|replay| replay.culprit.is_none() && replay.caller.is_success);
    let successes: Vec<TaskSet> = successes.map(|replay| replay.outcome.applied).collect();

    groups.sort_by_cached_key(|Group { row, shown, .. }| {
        let is_last = row.class == FailureClass::Nothing && row.harm != Harm::Harmful;
        let is_finished = shown.fails_when_finished(workflow, &successes);
        let notable = row.cells.iter().filter(|cell| cell.kind.is_notable()).count();
        (is_last, row.harm, is_finished, row.class, Reverse(notable))
    });
}

/// Returns each column with its steps, starting with those of the usual run.
fn columns(workflow: &Workflow, usual: Option<&Replay>) -> Vec<(Column, TaskSet)> {
    let events = usual.into_iter().flat_map(|replay| &replay.outcome.events);
    let called = events.filter_map(|event| match event {
        Event::Called(task) => Some(*task),
        _ => None,
    });

    let mut columns: Vec<(Column, TaskSet)> = Vec::new();
    for step in called.chain(workflow.task_ids()).filter(|task| workflow.steps().contains(*task)) {
        let state = workflow.caller(step);
        let origin = origin(workflow, state);
        let title =
            origin.items.iter().fold(origin.name.clone(), |name, item| format!("{name}[{item}]"));
        if let Some((_, steps)) = columns.iter_mut().find(|(column, _)| column.title == title) {
            steps.insert(step);
            continue;
        }

        let undo = workflow.opposites(step).iter().next();
        let undo = undo.map(|undo| source_name(workflow, workflow.caller(undo)).into());
        let column = Column { title, step: origin.name, undo, line: workflow.state(state).line };
        columns.push((column, TaskSet::one(step)));
    }
    columns
}

fn harmless(workflow: &Workflow) -> Vec<String> {
    let mut names = Vec::new();
    for task in workflow.task_ids() {
        let (own, origin) = (workflow.task(task), origin(workflow, workflow.caller(task)));
        let is_call = !origin.awaits_signal && !["Timer", "none"].contains(&&*own.service);
        if own.role == Role::NoEffect
            && is_call
            && !origin.lacks_id
            && !origin.is_compensation
            && !names.contains(&origin.name)
        {
            names.push(origin.name);
        }
    }
    names
}
