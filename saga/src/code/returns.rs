//! Reads a special result of an incomplete run as the report of a failure, unless the user has
//! declared a test of success. That reading alone never leads to a pass.

use std::collections::BTreeSet;

use super::{
    recording::{End, Problem, Recording, Text, malformed},
    tree::{Node, Tree},
};
use crate::{Caution, CautionKind, CodeError};

/// Rewrites the endings that the kit has marked, if their runs are incomplete.
pub(super) fn resolve(recording: &mut Recording) -> Result<(), CodeError> {
    let is_decided = recording.judged || recording.pasted;
    if !is_decided && recording.nodes.iter().any(|node| node.differs.is_some()) {
        let tree = Tree::new(recording).map_err(malformed)?;
        for (index, has_handover) in unfinished(recording, &tree) {
            report_failure(recording, index, has_handover);
        }
    }
    Ok(())
}

/// Returns the nodes at which an incomplete run returns a result that no successful run has, and
/// whether each has handed over.
fn unfinished(recording: &Recording, tree: &Tree<'_>) -> Vec<(usize, bool)> {
    let is_marked = |(index, node): &(usize, &Node<'_>)| {
        recording.nodes[*index].differs.is_some() && matches!(node.end, Some(End::Succeeded {}))
    };
    let marked = tree.nodes.iter().enumerate().filter(is_marked);
    let (complete, incomplete): (Vec<_>, Vec<_>) =
        marked.partition(|(_, node)| (tree.duties(node).required - node.held).is_empty());

    // A run that calls no step may return the result of a failure without any harm.
    let successes =
        complete.iter().filter(|it| !it.1.tally.has_handover && !it.1.called.is_empty());
    let result = |index: usize| recording.nodes[index].returned.0;
    let results: BTreeSet<_> = successes.filter_map(|it| result(it.0)).collect();
    let special =
        incomplete.iter().filter(|it| result(it.0).is_none_or(|it| !results.contains(&it)));
    special.map(|(index, node)| (*index, node.has_fault && node.tally.has_handover)).collect()
}

/// Makes a node end in a failure. That is a caution if a person knows of it, and otherwise a gap.
fn report_failure(recording: &mut Recording, index: usize, has_handover: bool) {
    let node = &mut recording.nodes[index];
    let line = node.differs.unwrap_or_default();
    let label = node.returned.0.map_or_else(|| format!("line {line}"), |it| format!("result {it}"));
    node.end = Some(End::Failed { label, line, detail: Text::default(), own_error: Some(false) });

    if has_handover {
        let message = "The caller must treat the result that is returned here, after an alert, as a failure. \
                       Otherwise it takes a half-done saga for a complete one";
        let fix = "Declare `succeeded`, so that it rejects this result, or raise an exception";
        let caution = Caution::new(CautionKind::SpecialResult, line, message, fix);
        recording.cautions.insert(caution.about([&*recording.name]));
    } else {
        let message = "an incomplete run returns another result than a successful one: declare `succeeded`, \
                       to tell which results report a failure";
        recording.problems.push(Problem { line, message: Text(message.into()) });
    }
}
