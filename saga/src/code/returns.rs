//! Reads a different result after a handover as the report of a failure, unless the user has
//! declared a test of success.

use super::{
    gaps::MAX_GAPS,
    recording::{End, Recording, Text, malformed},
    tree::Tree,
};
use crate::{Caution, CodeError};

/// Rewrites the endings that the kit has marked, if their runs are incomplete.
pub(super) fn resolve(recording: &mut Recording) -> Result<(), CodeError> {
    let is_decided = recording.judged || recording.pasted;
    if !is_decided && recording.nodes.iter().any(|node| node.differs.is_some()) {
        let nodes = unfinished(recording, &Tree::new(recording).map_err(malformed)?);
        report_failures(recording, &nodes);
    }
    Ok(())
}

/// Returns the nodes at which an incomplete run hands over, and then returns a result that no
/// successful run has.
fn unfinished(recording: &Recording, tree: &Tree<'_>) -> Vec<usize> {
    let is_unfinished = |index: &usize| {
        let node = &tree.nodes[*index];
        recording.nodes[*index].differs.is_some()
            && matches!(node.end, Some(End::Succeeded {}))
            && node.has_fault
            && node.tally.has_handover
            && !(tree.duties(node).required - node.held).is_empty()
    };
    (0..tree.nodes.len()).filter(is_unfinished).collect()
}

/// Makes these nodes end in a failure, and adds a caution for the line of each.
fn report_failures(recording: &mut Recording, nodes: &[usize]) {
    for index in nodes {
        let node = &mut recording.nodes[*index];
        let line = node.differs.unwrap_or_default();
        let label = format!("returned after a handover on line {line}");
        node.end =
            Some(End::Failed { label, line, detail: Text::default(), own_error: Some(false) });

        let caution = Caution {
            line,
            message: "The caller must treat the result that is returned here, after an alert, as a failure. \
                      Otherwise it takes a half-done saga for a complete one"
                .into(),
            fix: "Declare `succeeded`, so that it rejects this result, or raise an exception".into(),
        };
        if recording.cautions.len() < MAX_GAPS && !recording.cautions.contains(&caution) {
            recording.cautions.push(caution);
        }
    }
}
