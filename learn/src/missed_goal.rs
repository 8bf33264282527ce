//! Explains a missed goal by describing how the run ended instead.

use coordinator_engine::{
    analysis::verdict::Verdict,
    goal::{Atom, Expression, Number, Predicate, TraceCursor},
    trace::Trace,
};
use coordinator_protocols::protocol::{Decision, OutcomeStatus, ProcessId, ProcessSet};

use crate::judge::{self, JudgeError};

/// Returns facts about the end of the run that contradict `goal`, as clauses without a full stop.
pub fn instead(goal: &str, trace: &Trace) -> Result<Vec<String>, JudgeError> {
    Ok(contradictions(&judge::expression(goal, &trace.scenario)?, trace))
}

pub(crate) fn contradictions(goal: &Expression, trace: &Trace) -> Vec<String> {
    let mut unique = Vec::new();
    for fact in facts(goal, trace, &TraceCursor::at_end(trace)) {
        if !unique.contains(&fact) {
            unique.push(fact);
        }
    }
    unique
}

fn facts(goal: &Expression, trace: &Trace, end: &TraceCursor<'_>) -> Vec<String> {
    let setup = &trace.setup;
    match goal {
        _ if goal.holds(end) => Vec::new(),
        Expression::And(parts) | Expression::Or(parts) => {
            parts.iter().flat_map(|part| facts(part, trace, end)).collect()
        }
        Expression::Not(part) if **part == Expression::Atom(Atom::Violated(None)) => {
            vec![violation(trace)]
        }
        Expression::Not(part) => vec![part.sentence(setup)],
        Expression::Ever(part) => vec![match &**part {
            Expression::Atom(Atom::Is(Predicate::Blocked, ids)) if ids.len() == 1 => {
                format!("{} is never blocked", setup.display_name(ids[0]))
            }
            part => format!("there is no step at which {}", part.sentence(setup)),
        }],
        Expression::Atom(atom) => atom_facts(atom, trace, end),
    }
}

fn atom_facts(atom: &Atom, trace: &Trace, end: &TraceCursor<'_>) -> Vec<String> {
    let setup = &trace.setup;
    match atom {
        Atom::Is(predicate, ids) if !ids.is_empty() => {
            let fails =
                |id: &ProcessId| !Expression::Atom(Atom::Is(*predicate, vec![*id])).holds(end);
            let ids = ids.iter().copied().filter(fails);
            if *predicate == Predicate::Down {
                return ids.map(|id| format!("{} is still up", setup.display_name(id))).collect();
            }
            outcomes(trace, ids, false)
        }
        Atom::Is(..) | Atom::Decided(_, None) => {
            vec![Expression::Not(Expression::Atom(atom.clone()).into()).sentence(setup)]
        }
        Atom::AtEnd => outcomes(trace, setup.ids(), false),
        Atom::Decided(_, Some(id)) => outcomes(trace, [*id], false),
        Atom::State(id, _) => outcomes(trace, [*id], true),
        Atom::Violated(_) => vec![violation(trace)],
        Atom::Holds(id) => {
            let verdict = Verdict::asking(trace, trace.len(), &[id]);
            verdict.property(id).iter().map(|it| it.why.trim_end_matches('.').to_owned()).collect()
        }
        Atom::Compare(left, _, right) => [left, right]
            .into_iter()
            .filter(|number| !matches!(number, Number::Literal(_)))
            .filter_map(|number| Some(format!("{} is {}", number.words(setup), number.value(end)?)))
            .collect(),
    }
}

fn violation(trace: &Trace) -> String {
    match Verdict::at(trace, trace.len()).violated() {
        Some(property) => {
            Expression::Atom(Atom::Violated(Some(property.id))).sentence(&trace.setup)
        }
        None => "no property is violated".into(),
    }
}

/// Groups processes by how they ended. With `by_state`, a decided process is described by its
/// state's name too.
fn outcomes(
    trace: &Trace,
    ids: impl IntoIterator<Item = ProcessId>,
    by_state: bool,
) -> Vec<String> {
    let snapshot = trace.snapshot(trace.len());
    if trace.scenario.info().family.info().has_steps {
        // The processes of a saga neither commit nor abort, so each is described by its state.
        let state = |id| match snapshot.status(id) {
            Some(it) => Expression::Atom(Atom::State(id, it.state.clone())).sentence(&trace.setup),
            None => format!("{} crashed", trace.setup.display_name(id)),
        };
        return ids.into_iter().map(state).collect();
    }

    let mut groups = std::collections::BTreeMap::<String, Vec<ProcessId>>::new();
    for id in ids {
        let outcome = match snapshot.status(id).map(|it| (it.outcome_status, &it.state)) {
            None => "crashed".into(),
            Some((OutcomeStatus::Decided(Decision::Commit), _)) if !by_state => "committed".into(),
            Some((OutcomeStatus::Decided(Decision::Abort), _)) if !by_state => "aborted".into(),
            Some((_, state)) => format!("ended in state {state}"),
        };
        groups.entry(outcome).or_default().push(id);
    }

    let names = |ids| trace.setup.display_names(ProcessSet::from_iter(ids));
    groups.into_iter().map(|(outcome, ids)| format!("{} {outcome}", names(ids))).collect()
}

#[cfg(test)]
mod tests {
    use coordinator_engine::simulate::simulate;

    use super::*;

    #[test]
    fn only_the_failed_parts_are_explained() {
        for (run, goal, expected) in [
            (
                "2pc-commit",
                "blocked(p1, p2) and down(C) and faults <= 1",
                "p1 and p2 committed; C is still up",
            ),
            ("2pc-commit", "violated(AC1) or violated", "no property is violated"),
            ("2pc-coordinator-crash", "up(C, p1) and not blocked(p1)", "C crashed; p1 is blocked"),
            ("2pc-coordinator-crash", "faults = 0", "the number of faults is 1"),
        ] {
            let trace = simulate(&crate::run::read(run).unwrap());
            assert_eq!(instead(goal, &trace).unwrap().join("; "), expected);
        }
    }
}
