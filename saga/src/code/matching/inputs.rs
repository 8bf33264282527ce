//! Applies the inputs of a run to its ledger.

use super::{
    Matcher, Path, Pending,
    ledger::{Ledger, Progress},
};
use crate::{
    CodeError,
    code::recording::{Edge, FailureKind, Node, Role, To},
};

impl<'a> Matcher<'a> {
    /// Applies an edge of a node, and returns the new index of the call that it ends.
    pub(super) fn follow(
        &self,
        node: usize,
        edge: &Edge,
        path: &mut Path<'a>,
    ) -> Result<Option<usize>, CodeError> {
        let is_declared = |call: usize| self.declared.get(call).is_some_and(Option::is_some);
        let is_fault = match edge {
            Edge::Failure { .. } | Edge::Cancel { .. } => true,
            // A timer has fired before a pending call has returned.
            Edge::Result { call, .. } => {
                !is_declared(*call)
                    && path.pending.iter().any(|pending| is_declared(pending.matched.call))
            }
            _ => false,
        };

        if is_fault && !path.ledger.has_fault {
            self.expect(node, &mut path.ledger)?;
        }

        let (Edge::Result { call, index, to } | Edge::Failure { call, index, to }) = *edge else {
            return Ok(None);
        };
        let pending = path.finish(call)?;
        if matches!(edge, Edge::Result { .. }) {
            let child = if let To::Node(next) = to { self.recording.nodes.get(next) } else { None };
            let result = child.and_then(Node::result);
            let is_first_sample = index == 0;
            self.returned(&pending, is_first_sample, result, &mut path.ledger);
        } else if pending.is_first
            && let Some(failure) = self.recording.calls[call].failures.get(index)
            && matches!(failure.kind, FailureKind::Refusal | FailureKind::Negative)
        {
            // Only the refusal of a first attempt shows that the request has had no effect.
            let request = pending.requests[0];
            path.ledger.requests[request].progress = Progress::Refused;
        }
        Ok(Some(pending.index))
    }

    /// Records the result of a call. The first of the call's sample results is the usual one, and a
    /// later sample stands for an answer such as "still running" or "not found".
    fn returned(
        &self,
        pending: &Pending,
        is_first_sample: bool,
        result: Option<usize>,
        ledger: &mut Ledger<'a>,
    ) {
        let role = self.declared[pending.matched.call].map(|declared| declared.role);
        if role == Some(Role::NoEffect) {
            ledger.queried.extend(result);
        }
        for index in &pending.requests {
            // A lookup may have one sample result for all requests, which then stands for the
            // latest.
            if role == Some(Role::NoEffect) {
                for other in ledger.requests.iter_mut().filter(|other| other.found == result) {
                    other.found = None;
                }
            }
            let request = &mut ledger.requests[*index];
            match role {
                Some(Role::Step) => {
                    request.progress =
                        if is_first_sample { Progress::Returned } else { Progress::Polled };
                    request.results.extend(result);
                }
                Some(Role::Compensation) => request.is_undone |= !pending.matched.blind,
                _ => request.found = if is_first_sample { result } else { None },
            }
        }
    }

    /// Adds the requests that the run would make after a node without a fault. A rollback may cover
    /// those too.
    fn expect(&self, mut node: usize, ledger: &mut Ledger<'a>) -> Result<(), CodeError> {
        let mut usual = ledger.clone();
        for request in usual.requests.iter_mut().filter(|it| it.is_made()) {
            request.progress = Progress::Returned;
        }

        let nodes = &self.recording.nodes;
        while let Some(To::Node(next)) = nodes[node].edges.first().map(Edge::to)
            && (node + 1..nodes.len()).contains(&next)
        {
            node = next;
            self.spend(1 + nodes[node].starts.len())?;
            for call in &nodes[node].starts {
                if let Some(step) = self.declared[*call].filter(|it| it.role == Role::Step) {
                    self.spend(usual.requests.len())?;
                    let index = usual.request(step, &self.recording.calls[*call]);
                    ledger.requests.extend(usual.requests.get(ledger.requests.len()).cloned());
                    usual.requests[index].progress = Progress::Returned;
                }
            }
        }

        ledger.has_fault = true;
        Ok(())
    }
}
