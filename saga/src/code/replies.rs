//! Finds the endings in which a function only passes on the error of its last step.
//!
//! If that step has taken effect, the saga is complete and only its reply is lost. The search
//! decides whether it has.

use coordinator_workflow::{TaskId, TaskSet};

use super::{
    recording::{End, Kit, Role, To},
    tree::{Edge, Event, Node, Tree},
};

/// The progress of a run towards a lost reply.
#[derive(Clone, Copy)]
enum Course {
    /// No step has failed.
    Usual,
    /// This step has failed when the function had called these steps, and had no other to call.
    Uncertain { step: TaskId, failure: u8, line: u32, called: TaskSet },
    /// The run cannot end with just a lost reply.
    Other,
}

impl Tree<'_> {
    /// Sets [`Node::lost_reply`]. Call this after [`Self::look_back`].
    pub(super) fn find_lost_replies(&mut self, kit: Kit) {
        let mut courses = vec![Course::Usual; self.nodes.len()];
        // The line of the latest call of each task, on the way to each node.
        let mut lines: Vec<Vec<(TaskId, u32)>> = vec![Vec::new(); self.nodes.len()];
        for index in 0..self.nodes.len() {
            let node = &self.nodes[index];
            let mut calls = std::mem::take(&mut lines[index]);
            calls.retain(|(task, _)| !node.tasks().contains(*task));
            calls.extend(&node.calls);
            calls.retain(|(task, _)| node.pending.contains(task));

            for edge in &node.edges {
                let To::Node(child) = edge.to else { continue };
                courses[child] = self.course(courses[index], node, edge, &calls);
                lines[child].clone_from(&calls);
            }
            self.nodes[index].lost_reply = self.lost_reply(kit, courses[index], node);
        }
    }

    /// Returns the course of a run after an edge, given the calls in progress with their lines.
    fn course(
        &self,
        before: Course,
        node: &Node<'_>,
        edge: &Edge<'_>,
        calls: &[(TaskId, u32)],
    ) -> Course {
        let Event::Failure(task, failure) = edge.event else {
            // After a lookup, the function believes that it knows the outcome.
            let is_lookup =
                matches!(edge.event, Event::Result(task, _) if self.tasks.sought(task).is_some());
            let has_decided = is_lookup && !matches!(before, Course::Usual);
            return if edge.is_fault || has_decided { Course::Other } else { before };
        };
        let request = self.tasks.get(task);
        let line = calls.iter().find(|(own, _)| *own == task).map_or(0, |(_, line)| *line);
        let is_uncertain = request.uncertain_error(failure).is_some();

        match (before, request.role()) {
            (Course::Usual, Some(Role::Step)) if is_uncertain && node.has_called_every_step() => {
                Course::Uncertain { step: task, failure, line, called: node.called }
            }
            (Course::Uncertain { step, called, .. }, _) if is_uncertain && step == task => {
                Course::Uncertain { step, failure, line, called }
            }
            (_, Some(Role::Step)) => Course::Other,
            _ => before,
        }
    }

    /// Returns the step whose own error ends the run at a node, if the function has neither undone
    /// nor added anything.
    fn lost_reply(&self, kit: Kit, course: Course, node: &Node<'_>) -> Option<TaskId> {
        let Course::Uncertain { step, failure, line, called } = course else { return None };
        let End::Failed { line: origin, detail, own_error, .. } = node.end? else { return None };
        let request = self.tasks.get(step);
        let (name, error) = (&request.declared?.name, request.uncertain_error(failure)?);

        // No other step has failed in this run, so the error of a step is that of this one.
        let is_from_call = kit == Kit::Temporal || (*origin == line && line > 0);
        let is_own =
            own_error.unwrap_or_else(|| is_from_call && describes(kit, &detail.0, name, error));

        let duties = self.duties(node);
        let is_untouched = !node.has_undone
            && node.called == called
            && duties.replaced.is_empty()
            && duties.limits.is_empty();
        (is_own && is_untouched).then_some(step)
    }
}

/// Returns whether `detail` is the text with which a kit up to 0.1.6 describes this error of a call.
///
/// Those recordings lack `own_error`. No other function may interpret a `detail`.
fn describes(kit: Kit, detail: &str, call: &str, error: &str) -> bool {
    match kit {
        // The message follows in parentheses, unless the code is pasted.
        Kit::Python => detail.split('(').next() == Some(&format!("raised {error}")),
        Kit::JavaScript => {
            detail.split_once(": ").is_some_and(|(_, message)| message == format!("{call} failed"))
        }
        Kit::Temporal => detail.starts_with(&format!("raised Exception('{call}: Activity task ")),
    }
}
