//! Finds the assumptions that rule nothing out.

use alloc::{format, string::String, vec::Vec};

use crate::{
    Assumption, Design, Handler, Trigger,
    code::{Assumed, Expr, ExprKind, Op, OpKind, Place},
    words::list,
};

/// An assumption without effect. Its texts have code in backticks.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct IdleAssumption {
    /// The assumption.
    pub assumption: Assumption,
    /// The line on which it is written.
    pub line: u32,
    /// Two sentences: why it has no effect, and where it belongs.
    pub text: String,
}

/// A `call` or a `publish`.
struct Link<'a> {
    op: &'a Op,
    is_call: bool,
    from: usize,
    to: usize,
}

impl Design {
    /// Returns the assumptions that have no effect, in source order.
    ///
    /// An assumption for several roles is returned only if it has no effect on any of them.
    pub fn idle_assumptions(&self) -> Vec<IdleAssumption> {
        let links = self.links();
        let mut assumed: Vec<_> = self.assumed.iter().collect();
        assumed.sort_by_key(|assumed| assumed.span.start);

        // Roles that are declared together each have a copy.
        let written = assumed.chunk_by(|a, b| a.span.start == b.span.start);
        let idle = written.filter_map(|copies| {
            let roles = copies.iter().flat_map(|copy| match copy.place {
                Place::Design => 0..self.roles.len(),
                Place::Role(role) | Place::Block(role) => role..role + 1,
            });
            let case =
                Case { design: self, links: &links, assumed: copies[0], roles: roles.collect() };
            (!case.roles.iter().any(|&role| case.affects(role))).then(|| case.report())
        });
        idle.collect()
    }

    fn links(&self) -> Vec<Link<'_>> {
        let ops = self
            .handlers
            .iter()
            .flat_map(|handler| handler.code.iter().map(|op| (handler.role, op)));
        let links = ops.filter_map(|(from, op)| {
            let (OpKind::Call { request, .. } | OpKind::Publish(request)) = &op.kind else {
                return None;
            };
            let is_call = matches!(op.kind, OpKind::Call { .. });
            Some(Link { op, is_call, from, to: self.handlers[request.handler].role })
        });
        links.collect()
    }
}

/// One assumption as written, with the roles that it applies to.
struct Case<'a> {
    design: &'a Design,
    links: &'a [Link<'a>],
    assumed: &'a Assumed,
    roles: Vec<usize>,
}

impl Case<'_> {
    fn affects(&self, role: usize) -> bool {
        let mut handlers = self.design.handlers.iter().filter(|handler| handler.role == role);
        let receives_events = || self.links.iter().any(|link| !link.is_call && link.to == role);
        match self.assumed.assumption {
            Assumption::NoCrashes => handlers.next().is_some(),
            Assumption::NoDuplicates | Assumption::InOrder => receives_events(),
            Assumption::NoTimeouts | Assumption::NoLateCalls => {
                let extent = self.assumed.span.start..self.assumed.scope_end;
                let mut calls = self.links.iter().filter(|link| link.is_call && link.from == role);
                calls.any(|call| extent.contains(&call.op.span.start))
            }
            Assumption::OneWorker => {
                let mut jobs = handlers.filter(|handler| handler.trigger != Trigger::On);
                jobs.next().is_some_and(can_run_twice) || jobs.next().is_some() || receives_events()
            }
        }
    }

    fn report(&self) -> IdleAssumption {
        let Assumed { assumption, span, .. } = *self.assumed;
        let phrase =
            Assumption::PHRASES.iter().find(|row| row.0 == assumption).map_or("", |row| row.1);
        let text =
            format!("`{phrase}` has no effect, because {}. {}", self.reason(), self.advice());
        IdleAssumption { assumption, line: span.at.line, text }
    }

    fn reason(&self) -> String {
        let (verb, object) = match self.assumed.assumption {
            Assumption::NoCrashes => ("has", "handlers or jobs"),
            Assumption::NoDuplicates | Assumption::InOrder => ("receives", "events"),
            Assumption::NoTimeouts | Assumption::NoLateCalls => ("makes", "calls"),
            Assumption::OneWorker => ("has", "jobs or events that could overlap"),
        };

        let names = self.names(|role| self.roles.contains(&role));
        match self.assumed.place {
            Place::Design => format!("no role {verb} {object}"),
            Place::Block(_) => format!("its block {verb} no {object}"),
            Place::Role(_) if names.len() > 1 => {
                format!("each of {} {verb} no {object}", list(&names))
            }
            Place::Role(_) => format!("{} {verb} no {object}", list(&names)),
        }
    }

    fn advice(&self) -> String {
        let assumption = self.assumed.assumption;
        let is_own = |role| self.roles.contains(&role);
        let calls = |role, link: &Link<'_>| link.is_call && link.from == role && is_own(link.to);
        let receives =
            |role, link: &Link<'_>| !link.is_call && link.to == role && is_own(link.from);
        let homes = |is_linked: &dyn Fn(usize, &Link<'_>) -> bool| {
            list(&self.names(|role| {
                !is_own(role)
                    && !self.design.roles[role].assumes(assumption)
                    && self.links.iter().any(|link| is_linked(role, link))
            }))
        };

        let (subject, homes) = match assumption {
            Assumption::NoDuplicates | Assumption::InOrder => {
                ("the receiver of an event", homes(&receives))
            }
            Assumption::NoTimeouts | Assumption::NoLateCalls => ("the caller", homes(&calls)),
            Assumption::OneWorker if self.links.iter().any(|link| calls(link.from, link)) => {
                return "Calls to a role still overlap, so use a `transaction` or a lock to make them take turns."
                    .into();
            }
            Assumption::OneWorker | Assumption::NoCrashes => return "Remove it.".into(),
        };
        if homes.is_empty() {
            "Remove it.".into()
        } else {
            format!("It applies to {subject}, so move it to {homes}.")
        }
    }

    fn names(&self, is_wanted: impl Fn(usize) -> bool) -> Vec<String> {
        let roles = self.design.roles.iter().enumerate();
        roles.filter(|&(index, _)| is_wanted(index)).map(|(_, role)| role.name.clone()).collect()
    }
}

/// A repeating job counts: `one worker` states that its runs do not overlap in the real system
/// either.
fn can_run_twice(job: &Handler) -> bool {
    let is_single = |range: &Expr| matches!(&range.kind, ExprKind::Set(items) if items.len() == 1);
    let is_fixed = |range: &Expr| !range.contains(&|kind| matches!(kind, ExprKind::Variable(_)));
    !job.trigger.is_once() || !job.ranges.iter().all(|range| is_single(range) && is_fixed(range))
}
