//! The assumptions, bounds and reminders of a pass, derived from the source.

use alloc::{format, string::String, vec::Vec};

use crate::{
    Assumption, Cutoffs, Design, Handler, Note, RuleKind, Trigger, Value,
    code::{Expr, ExprKind, Op, OpKind, Operator},
    limit::COPIES,
    words::list_distinct,
};

impl Expr {
    /// Returns whether the expression or any part of it passes a test.
    pub(crate) fn contains(&self, test: &impl Fn(&ExprKind) -> bool) -> bool {
        use ExprKind as E;
        test(&self.kind)
            || match &self.kind {
                E::Set(items) => items.iter().any(|item| item.contains(test)),
                E::Filter { source: a, condition: b } | E::Binary(_, a, b) => {
                    a.contains(test) || b.contains(test)
                }
                E::Not(inner) | E::Count(inner) | E::Min(inner) | E::Max(inner) => {
                    inner.contains(test)
                }
                E::Constant(_)
                | E::Variable(_)
                | E::Local(_)
                | E::Take(_)
                | E::Member(_)
                | E::Running(_) => false,
            }
    }
}

impl Design {
    /// Returns the faults and assumptions that a pass covers, and the bounds that cut off a run of its
    /// search, in a few sentences.
    pub fn scope(&self, cutoffs: Cutoffs) -> String {
        let ops = || {
            self.handlers.iter().flat_map(|handler| {
                handler.code.iter().map(move |op| (&self.roles[handler.role], &op.kind))
            })
        };
        let mut receivers = self.event_handlers().map(|handler| &self.roles[handler.role]);

        let crashes = ops().any(|(role, _)| !role.assumes(Assumption::NoCrashes));
        let timeouts = ops().any(|(_, op)| matches!(op, OpKind::Call { may_time_out: true, .. }));
        let duplicates = receivers.any(|role| !role.assumes(Assumption::NoDuplicates));
        let faults = [(crashes, "crashes"), (timeouts, "timeouts"), (duplicates, "duplicates")];
        let faults =
            list_distinct(faults.into_iter().filter(|(occurs, _)| *occurs).map(|(_, name)| name));
        let faults = if faults.is_empty() {
            "without any fault".into()
        } else {
            format!("with any number of {faults}")
        };

        let assumed = self.assumed();
        let assumed = if assumed.is_empty() { assumed } else { format!(", assuming {assumed}") };

        let bounds = [
            cutoffs
                .event_copies
                .then(|| format!("handles at most {COPIES} copies of an event at once")),
            // A duplicate makes up for a merged event, but only until faults stop.
            (cutoffs.merged_events && self.demands_progress())
                .then(|| "lets identical waiting events merge".into()),
            cutoffs.late_calls.then(|| {
                format!("lets at most {} identical calls be late at once", self.late_copies)
            }),
            cutoffs.runs.map(|runs| format!("covers at most {runs} overlapping runs")),
            cutoffs
                .combined_states
                .map(|states| format!("stops a search of combined weakenings at state {states}")),
        ];
        let bounds = list_distinct(bounds.into_iter().flatten());
        let bounds = if bounds.is_empty() { bounds } else { format!(" It {bounds}.") };

        let livelock = if self.demands_progress() {
            " It assumes that a race which is retried is won in the end, so a livelock can pass."
        } else {
            ""
        };

        format!(
            "The check covers every order of steps for the design's ids, {faults}{assumed}.{bounds}{livelock}"
        )
    }

    /// Lists the assumptions that the source states, and those that follow from it.
    fn assumed(&self) -> String {
        let mut phrases = Vec::new();
        for (assumption, phrase) in Assumption::PHRASES {
            let roles: Vec<_> = self
                .roles
                .iter()
                .filter(|role| role.assumes(assumption))
                .map(|role| role.name.as_str())
                .collect();
            if roles.len() == self.roles.len() {
                phrases.push(format!("`{phrase}`"));
            } else if !roles.is_empty() {
                phrases.push(format!("`{phrase}` ({})", roles.join(", ")));
            }
        }
        phrases
            .extend(self.patient_blocks.iter().map(|line| format!("`no timeouts` (line {line})")));

        for job in &self.handlers {
            for (index, watched) in self.handlers.iter().enumerate() {
                let watches =
                    |kind: &ExprKind| matches!(kind, ExprKind::Running(id) if *id == index);
                if job.guard.as_ref().is_some_and(|guard| guard.contains(&watches)) {
                    phrases.push(format!(
                        "that “{}” can tell whether {} is running",
                        job.name,
                        self.full_name(watched)
                    ));
                }
            }
        }

        let can_crash =
            |handler: &&Handler| !self.roles[handler.role].assumes(Assumption::NoCrashes);
        for handler in self.handlers.iter().filter(can_crash) {
            let role = &self.roles[handler.role];
            // A job that never begins cannot break an `always` rule.
            if handler.trigger == Trigger::Once && self.demands_progress() {
                phrases.push("that no crash loses the first step or call of a `once` job".into());
            }

            let calls = handler.code.iter().any(|op| matches!(op.kind, OpKind::Call { .. }));
            if calls && role.has_memory() && role.assumes(Assumption::NoLateCalls) {
                phrases.push(format!(
                    "that {} never crashes while it waits for another role",
                    role.name
                ));
            }
        }

        list_distinct(phrases)
    }

    pub(crate) fn demands_progress(&self) -> bool {
        self.rules.iter().any(|rule| rule.kind == RuleKind::Eventually)
    }

    /// Returns a note for each `on` handler that no code names. If another role shares its code, it
    /// does not count as idle.
    pub(crate) fn unaddressed(&self) -> impl Iterator<Item = Note> {
        let is_named = |index| {
            self.handlers.iter().flat_map(|handler| &handler.code).any(|op| {
                matches!(&op.kind, OpKind::Publish(request) | OpKind::Call { request, .. } if request.handler == index)
            })
        };

        (self.handlers.iter().enumerate())
            .filter(move |&(index, handler)| handler.trigger == Trigger::On && !is_named(index))
            .map(|(_, handler)| Note::Unaddressed(self.full_name(handler), handler.line))
    }

    /// Returns a handler's name together with its role.
    pub(crate) fn full_name(&self, handler: &Handler) -> String {
        let role = &self.roles[handler.role].name;
        let name = &handler.name;
        if handler.trigger == Trigger::On {
            format!("{name} in {role}")
        } else {
            format!("“{name}” in {role}")
        }
    }

    /// Returns whether any statement assigns the value with this role and index.
    pub(crate) fn assigns(&self, (role, index): (usize, usize)) -> bool {
        let handlers = self.handlers.iter().filter(|handler| handler.role == role);
        let mut code = handlers.flat_map(|handler| &handler.code);
        code.any(|op| matches!(op.kind, OpKind::Store { variable, .. } if variable == index))
    }

    /// Returns the usual ways to pass by mistake that apply to this design.
    pub(crate) fn reminders(&self) -> Vec<Note> {
        let unless_empty = |labels: Vec<String>| (!labels.is_empty()).then_some(labels);

        let mut notes = Vec::new();
        if self.demands_progress() {
            let jobs = self.handlers.iter().filter(|job| job.trigger == Trigger::Every);
            notes.extend(
                unless_empty(jobs.map(|job| job.name.clone()).collect()).map(Note::Repairs),
            );
        } else {
            notes.push(Note::NoEventually);
        }
        notes.extend(unless_empty(self.atomic_guards()).map(Note::AtomicGuards));

        for note in
            self.sequences().into_iter().chain(self.redeliveries()).chain(self.single_processes())
        {
            if !notes.contains(&note) {
                notes.push(note);
            }
        }
        notes
    }

    /// Returns the handler of each `publish`.
    fn event_handlers(&self) -> impl Iterator<Item = &Handler> {
        self.handlers.iter().flat_map(|handler| &handler.code).filter_map(|op| match &op.kind {
            OpKind::Publish(event) => Some(&self.handlers[event.handler]),
            _ => None,
        })
    }

    fn redeliveries(&self) -> impl Iterator<Item = Note> {
        self.event_handlers().filter_map(|handler| {
            let fail = handler
                .code
                .iter()
                .find(|op| matches!(op.kind, OpKind::Fail { is_explicit: true }))?;
            Some(Note::Redelivered(handler.name.clone(), fail.span.at.line))
        })
    }

    fn single_processes(&self) -> impl Iterator<Item = Note> {
        // Roles that are declared together share their source.
        let is_single = |handler: &&Handler| {
            let span = &handler.code[0].span;
            self.handlers.iter().filter(|other| other.code[0].span == *span).count() == 1
        };

        let roles = self.handlers.iter().filter(is_single).map(|handler| &self.roles[handler.role]);
        roles.filter(|role| role.has_memory()).map(|role| Note::OneProcess(role.name.clone()))
    }

    fn sequences(&self) -> Vec<Note> {
        let mut notes = Vec::new();
        for handler in &self.handlers {
            let variables = &self.roles[handler.role].variables;
            // Only transactions use values, so the code up to the next `Begin` has no other use of
            // them.
            for transaction in handler.code.chunk_by(|_, next| !matches!(next.kind, OpKind::Begin))
            {
                for (index, variable) in variables.iter().enumerate() {
                    if matches!(variable.initial, Value::Number(_))
                        && is_sequence(transaction, index)
                    {
                        let note =
                            Note::Sequence(variable.name.clone(), transaction[0].span.at.line);
                        notes.push(note);
                    }
                }
            }
        }
        notes
    }
}

/// Returns whether a transaction adds to a number, copies it, and writes another value.
fn is_sequence(transaction: &[Op], number: usize) -> bool {
    let reads = |value: &Expr| {
        value.contains(&|kind| matches!(kind, ExprKind::Variable(index) if *index == number))
    };
    let adds =
        |value: &Expr| reads(value) && matches!(value.kind, ExprKind::Binary(Operator::Add, ..));

    let mut is_incremented = false;
    let mut is_stored = false;
    let mut is_copied = false;
    let mut writes_other = false;
    for op in transaction {
        if let OpKind::Store { value, .. } | OpKind::Let { value, .. } = &op.kind {
            let is_own = matches!(op.kind, OpKind::Store { variable, .. } if variable == number);
            is_incremented |= adds(value);
            is_stored |= is_own;
            is_copied |= !is_own && reads(value);
            writes_other |= !is_own && matches!(op.kind, OpKind::Store { .. });
        }
    }

    is_incremented && is_stored && is_copied && writes_other
}
